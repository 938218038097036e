#include "catalogue/import/book_csv.h"

#include <algorithm>

#include "base/text/clean_text.h"
#include "catalogue/import/book_fields.h"
#include "catalogue/price.h"

namespace bookstore::catalogue {
namespace {

// A column's canonical name and the aliases that booksellers' software uses. Names are compared
// after normalize_name(). Ambiguous names such as "name" and "cost" are deliberately omitted.
struct ColumnNames {
  std::string_view canonical;
  std::vector<std::string_view> aliases;
};
const std::array<ColumnNames, kColumnKinds>& column_names() {
  static const std::array<ColumnNames, kColumnKinds> names = {{
      {"id",
       {"book_id", "sku", "product_id", "item_id", "item_no", "article_no", "artikelnummer",
        "artikelnr", "artikel_nr", "art_nr", "référence", "reference", "code_article"}},
      {"isbn13", {"isbn", "isbn10", "ean", "ean13", "gtin", "gtin13", "barcode", "strichcode"}},
      {"title", {"book_title", "titel", "titre", "título", "titulo", "titolo", "pealkiri"}},
      {"authors",
       {"author", "writer", "writers", "autor", "autor_in", "autoren", "verfasser", "auteur",
        "auteurs", "autore", "autori", "autores"}},
      {"year",
       {"publication_year", "year_of_publication", "year_published", "pub_year", "jahr",
        "erscheinungsjahr", "année", "año", "anno", "jaar", "aasta"}},
      {"language",
       {"languages", "lang", "language_code", "sprache", "langue", "idioma", "lingua", "taal",
        "keel"}},
      {"subjects",
       {"subject", "genre", "genres", "category", "categories", "keywords", "thema", "kategorie",
        "catégorie", "categoría", "categoria"}},
      {"description",
       {"blurb", "summary", "synopsis", "annotation", "beschreibung", "descripción", "descrizione",
        "omschrijving"}},
      {"currency",
       {"currency_code", "währung", "waehrung", "devise", "moneda", "valuta", "valuuta"}},
      {"price_minor", {"price_cents", "price_in_cents"}},
      {"price",
       {"retail_price", "selling_price", "sale_price", "unit_price", "rrp", "preis",
        "verkaufspreis", "vk_preis", "vk", "ladenpreis", "prix", "prix_ttc", "precio", "pvp",
        "prezzo", "prijs", "hind"}},
      {"stock",
       {"quantity", "qty", "on_hand", "copies", "stock_level", "bestand", "lagerbestand", "anzahl",
        "menge", "quantité", "existencias", "quantità", "voorraad", "laoseis"}},
      {"cover_url", {"cover", "cover_image", "cover_image_url", "image_url", "image_link"}},
  }};
  return names;
}

// Lowercases ASCII letters and drops ASCII punctuation and spaces, so that "Price_Minor", "price
// minor" and "Price-Minor" compare equal.
std::string normalize_name(std::string_view name) {
  std::string normalized;
  for (const char c : base::clean_code(name)) {
    if (c >= 'A' && c <= 'Z') normalized += static_cast<char>(c - 'A' + 'a');
    if ((c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') || (c & 0x80) != 0) normalized += c;
  }
  return normalized;
}

constexpr size_t kCanonicalRank = 0;
constexpr size_t kNameBytesMax = 200;  // Longer values are not used as row labels.
constexpr size_t kQuotedBytesMax = 60;
// Prefixes of the read_field() errors that state a requirement; see format_field_error().
constexpr std::array<std::string_view, 4> kRequirementPrefixes = {"is a ", "is at most ",
                                                                  "is 1 to ", "is more than "};

struct NamedColumn {
  size_t column = kColumnKinds;  // kColumnKinds if the name is not recognized.
  size_t rank = kCanonicalRank;  // Position in the column's list of names.
};

NamedColumn column_named(const std::string& normalized) {
  for (size_t column = 0; column < kColumnKinds; ++column) {
    const ColumnNames& names = column_names()[column];
    if (normalized == normalize_name(names.canonical)) return {column, kCanonicalRank};
    for (size_t i = 0; i < names.aliases.size(); ++i)
      if (normalized == normalize_name(names.aliases[i])) return {column, i + 1};
  }
  return {};
}

// A header name split from its currency suffix, as in "Price (EUR)", "Preis in €" or "price_usd".
struct NameAndCurrency {
  std::string_view name;
  std::optional<std::string> currency;
};
NameAndCurrency split_currency(std::string_view name) {
  while (name.ends_with(')') || name.ends_with(']') || name.ends_with(' ')) name.remove_suffix(1);
  const size_t before = name.find_last_of(" ([_-/");
  if (before == std::string_view::npos) return {name, std::nullopt};
  NameAndCurrency split{name.substr(0, before), read_currency(name.substr(before + 1))};
  while (split.name.ends_with(' ')) split.name.remove_suffix(1);
  if (split.name.ends_with(" in")) split.name.remove_suffix(3);
  return split;
}

NamedColumn resolve_column(std::string_view name) {
  const NamedColumn known = column_named(normalize_name(name));
  if (known.column != kColumnKinds) return known;
  const NameAndCurrency split = split_currency(name);
  const NamedColumn money =
      split.currency ? column_named(normalize_name(split.name)) : NamedColumn{};
  const bool price = money.column == static_cast<size_t>(Column::kPrice) ||
                     money.column == static_cast<size_t>(Column::kPriceMinor);
  return price ? money : known;
}

std::string quoted(std::string_view name) {
  return "'" + base::clean_text(name) + "'";
}

// Turns a requirement such as `is a whole number` into `must be a whole number, not "some"`,
// quoting `field` unless it is too long. Returns other errors unchanged.
std::string format_field_error(std::string error, const std::string& field) {
  const bool is_requirement =
      std::any_of(kRequirementPrefixes.begin(), kRequirementPrefixes.end(),
                  [&](std::string_view prefix) { return error.starts_with(prefix); });
  if (!is_requirement) return error;
  const std::string value = base::clean_text(field);
  error = "must be" + error.substr(std::string_view("is").size());
  if (value.empty()) return error + ", but is empty";
  return value.size() > kQuotedBytesMax ? error : error + ", not \"" + value + "\"";
}

}  // namespace

std::variant<BookCsvParser, std::string> BookCsvParser::read_header(
    std::span<const std::string> names, std::string currency) {
  BookCsvParser parser;
  parser.currency_ = std::move(currency);
  parser.field_count_ = names.size();
  std::array<size_t, kColumnKinds> ranks{};
  for (size_t at = 0; at < names.size(); ++at) {
    if (normalize_name(names[at]).empty()) continue;
    const NamedColumn resolved = resolve_column(names[at]);
    if (resolved.column == kColumnKinds) {
      parser.ignored_.push_back(base::clean_text(names[at]));
      continue;
    }
    size_t& position = parser.positions_[resolved.column];
    size_t& rank = ranks[resolved.column];
    if (position == kAbsent) {
      position = at;
      rank = resolved.rank;
      continue;
    }
    // Two headers map to the same column. The canonical name wins over an alias, and ISBN aliases
    // are ranked by their order in the list. Any other duplicate is an error.
    const bool one_is_canonical = (rank == kCanonicalRank) != (resolved.rank == kCanonicalRank);
    const bool isbn = resolved.column == static_cast<size_t>(Column::kIsbn13);
    if (rank == resolved.rank || !(one_is_canonical || isbn)) {
      return "the columns " + quoted(names[position]) + " and " + quoted(names[at]) +
             " both mean " + std::string(column_names()[resolved.column].canonical) +
             ": rename or remove one";
    }
    const size_t ignored_position = resolved.rank < rank ? position : at;
    parser.ignored_.push_back(base::clean_text(names[ignored_position]));
    if (ignored_position == position) {
      position = at;
      rank = resolved.rank;
    }
  }
  if (parser.has(Column::kPriceMinor) && parser.has(Column::kPrice)) {
    parser.ignored_.push_back(base::clean_text(names[parser.positions_[size_t(Column::kPrice)]]));
    parser.positions_[size_t(Column::kPrice)] = kAbsent;
  }
  for (const Column price : {Column::kPriceMinor, Column::kPrice}) {
    if (!parser.has(price)) continue;
    const auto header_currency =
        split_currency(names[parser.positions_[static_cast<size_t>(price)]]).currency;
    if (header_currency) parser.currency_ = *header_currency;
  }
  if (std::string missing = parser.missing_columns(); !missing.empty()) {
    std::string error = "the first line must name the columns, but is missing " + missing +
                        "; example: id,isbn13,title,authors,price,currency,stock";
    for (size_t i = 0; i < parser.ignored_.size(); ++i)
      error += (i == 0 ? ". Unrecognized columns: " : ", ") + quoted(parser.ignored_[i]);
    return error;
  }
  return parser;
}

std::string BookCsvParser::missing_columns() const {
  std::string names;
  const auto require = [&](bool present, std::string_view name) {
    if (!present) names += (names.empty() ? "" : ", ") + std::string(name);
  };
  require(has(Column::kId) || has(Column::kIsbn13), "id (or isbn13)");
  const auto known = std::count_if(positions_.begin(), positions_.end(),
                                   [](size_t position) { return position != kAbsent; });
  require(known != 1, "a column with book data, such as stock");
  require(has(Column::kCurrency) || !has(Column::kPriceMinor) || !currency_.empty(), "currency");
  return names;
}

std::variant<BookRow, BadRow> BookCsvParser::read(std::span<const std::string> fields) const {
  if (fields.size() > field_count_ && blank(fields.subspan(field_count_)))
    fields = fields.first(field_count_);
  if (fields.size() != field_count_) {
    return BadRow{"", "has " + std::to_string(fields.size()) + " fields, but the first line has " +
                          std::to_string(field_count_)};
  }
  BookRow row;
  row.book.language = "und";
  row.book.price.currency = currency_;
  for (size_t column = 0; column < kColumnKinds; ++column) {
    const auto kind = static_cast<Column>(column);
    if (!has(kind)) continue;
    const std::string& field = fields[positions_[column]];
    if (kind == Column::kPriceMinor && row.book.price.currency.empty() && !blank({&field, 1}))
      return BadRow{"currency", "is empty; write a code such as EUR"};
    std::string error = read_field(kind, field, row);
    if (!error.empty())
      return BadRow{std::string(column_names()[column].canonical),
                    format_field_error(std::move(error), field)};
  }
  if (!has(Column::kId)) {
    if (!row.book.isbn13) return BadRow{"isbn13", "is required because the file has no id column"};
    row.book.id = *row.book.isbn13;
    row.by_isbn = true;
  }
  row.book.initial_stock = row.stock.value_or(0);
  return row;
}

std::string BookCsvParser::row_label(std::span<const std::string> fields) const {
  for (const Column column : {Column::kTitle, Column::kIsbn13, Column::kId}) {
    if (!has(column) || positions_[static_cast<size_t>(column)] >= fields.size()) continue;
    std::string name = base::clean_text(fields[positions_[static_cast<size_t>(column)]]);
    if (!name.empty() && name.size() <= kNameBytesMax) return name;
  }
  return "";
}

std::string BookCsvParser::describe_names() {
  std::string text;
  for (const ColumnNames& names : column_names()) {
    std::string line = "  " + std::string(names.canonical);
    line.resize(16, ' ');
    for (size_t i = 0; i < names.aliases.size(); ++i)
      line += (i == 0 ? "" : ", ") + std::string(names.aliases[i]);
    text += line + "\n";
  }
  return text;
}

bool blank(std::span<const std::string> fields) {
  return std::all_of(fields.begin(), fields.end(),
                     [](const std::string& field) { return base::clean_code(field).empty(); });
}

}  // namespace bookstore::catalogue
