#include "catalogue/import/book_csv.h"

#include <algorithm>

#include "base/text/clean_text.h"
#include "catalogue/import/book_fields.h"
#include "catalogue/price.h"

namespace bookstore::catalogue {
namespace {

// A column's canonical name and the aliases that booksellers' software uses. Names are compared
// after normalize_name(). Ambiguous names such as "name" and "cost" are deliberately omitted.
struct Names {
  std::string_view own;
  std::vector<std::string_view> others;
};
const std::array<Names, kColumnKinds>& all_names() {
  static const std::array<Names, kColumnKinds> names = {{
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
std::string plain_name(std::string_view name) {
  std::string plain;
  for (const char c : base::clean_code(name)) {
    if (c >= 'A' && c <= 'Z') plain += static_cast<char>(c - 'A' + 'a');
    if ((c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') || (c & 0x80) != 0) plain += c;
  }
  return plain;
}

constexpr size_t kOwnName = 0;
constexpr size_t kNameBytesMax = 200;  // Longer values are not used as row labels.
constexpr size_t kQuotedBytesMax = 60;
// Prefixes of the read_field() errors that state a requirement; see format_field_error().
constexpr std::array<std::string_view, 4> kAsks = {"is a ", "is at most ", "is 1 to ",
                                                   "is more than "};

struct NamedColumn {
  size_t column = kColumnKinds;  // kColumnKinds if the name is not recognized.
  size_t rank = kOwnName;  // Position in the column's list of names.
};

NamedColumn column_named(const std::string& plain) {
  for (size_t column = 0; column < kColumnKinds; ++column) {
    const Names& names = all_names()[column];
    if (plain == plain_name(names.own)) return {column, kOwnName};
    for (size_t i = 0; i < names.others.size(); ++i)
      if (plain == plain_name(names.others[i])) return {column, i + 1};
  }
  return {};
}

// A header name split from its currency suffix, as in "Price (EUR)", "Preis in €" or "price_usd".
struct MoneyName {
  std::string_view name;
  std::optional<std::string> currency;
};
MoneyName split_currency(std::string_view name) {
  while (name.ends_with(')') || name.ends_with(']') || name.ends_with(' ')) name.remove_suffix(1);
  const size_t before = name.find_last_of(" ([_-/");
  if (before == std::string_view::npos) return {name, std::nullopt};
  MoneyName split{name.substr(0, before), read_currency(name.substr(before + 1))};
  while (split.name.ends_with(' ')) split.name.remove_suffix(1);
  if (split.name.ends_with(" in")) split.name.remove_suffix(3);
  return split;
}

NamedColumn meaning_of(std::string_view name) {
  const NamedColumn known = column_named(plain_name(name));
  if (known.column != kColumnKinds) return known;
  const MoneyName split = split_currency(name);
  const NamedColumn money = split.currency ? column_named(plain_name(split.name)) : NamedColumn{};
  const bool price = money.column == static_cast<size_t>(Column::kPrice) ||
                     money.column == static_cast<size_t>(Column::kPriceMinor);
  return price ? money : known;
}

std::string quoted(std::string_view name) {
  return "'" + base::clean_text(name) + "'";
}

// Turns a requirement such as `is a whole number` into `must be a whole number, not "some"`,
// quoting `field` unless it is too long. Returns other errors unchanged.
std::string demand(std::string wrong, const std::string& field) {
  const bool asks = std::any_of(kAsks.begin(), kAsks.end(),
                                [&](std::string_view ask) { return wrong.starts_with(ask); });
  if (!asks) return wrong;
  const std::string seen = base::clean_text(field);
  wrong = "must be" + wrong.substr(std::string_view("is").size());
  if (seen.empty()) return wrong + ", but is empty";
  return seen.size() > kQuotedBytesMax ? wrong : wrong + ", not \"" + seen + "\"";
}

}  // namespace

std::variant<BookTable, std::string> BookTable::read_header(std::span<const std::string> names,
                                                            std::string currency) {
  BookTable table;
  table.currency_ = std::move(currency);
  table.width_ = names.size();
  std::array<size_t, kColumnKinds> ranks{};
  for (size_t at = 0; at < names.size(); ++at) {
    if (plain_name(names[at]).empty()) continue;
    const NamedColumn meaning = meaning_of(names[at]);
    if (meaning.column == kColumnKinds) {
      table.ignored_.push_back(base::clean_text(names[at]));
      continue;
    }
    size_t& place = table.places_[meaning.column];
    size_t& rank = ranks[meaning.column];
    if (place == kNowhere) {
      place = at;
      rank = meaning.rank;
      continue;
    }
    // Two headers map to the same column. The canonical name wins over an alias, and ISBN aliases
    // are ranked by their order in the list. Any other duplicate is an error.
    const bool one_is_own = (rank == kOwnName) != (meaning.rank == kOwnName);
    const bool isbn = meaning.column == static_cast<size_t>(Column::kIsbn13);
    if (rank == meaning.rank || !(one_is_own || isbn)) {
      return "the columns " + quoted(names[place]) + " and " + quoted(names[at]) + " both mean " +
             std::string(all_names()[meaning.column].own) + ": rename or remove one";
    }
    const size_t loser = meaning.rank < rank ? place : at;
    table.ignored_.push_back(base::clean_text(names[loser]));
    if (loser == place) {
      place = at;
      rank = meaning.rank;
    }
  }
  if (table.has(Column::kPriceMinor) && table.has(Column::kPrice)) {
    table.ignored_.push_back(base::clean_text(names[table.places_[size_t(Column::kPrice)]]));
    table.places_[size_t(Column::kPrice)] = kNowhere;
  }
  for (const Column price : {Column::kPriceMinor, Column::kPrice}) {
    if (!table.has(price)) continue;
    const auto said = split_currency(names[table.places_[static_cast<size_t>(price)]]).currency;
    if (said) table.currency_ = *said;
  }
  if (std::string missing = table.missing(); !missing.empty()) {
    std::string wrong = "the first line must name the columns, but is missing " + missing +
                        "; example: id,isbn13,title,authors,price,currency,stock";
    for (size_t i = 0; i < table.ignored_.size(); ++i)
      wrong += (i == 0 ? ". Unrecognized columns: " : ", ") + quoted(table.ignored_[i]);
    return wrong;
  }
  return table;
}

std::string BookTable::missing() const {
  std::string names;
  const auto need = [&](bool there, std::string_view name) {
    if (!there) names += (names.empty() ? "" : ", ") + std::string(name);
  };
  need(has(Column::kId) || has(Column::kIsbn13), "id (or isbn13)");
  const auto known =
      std::count_if(places_.begin(), places_.end(), [](size_t place) { return place != kNowhere; });
  need(known != 1, "a column with book data, such as stock");
  need(has(Column::kCurrency) || !has(Column::kPriceMinor) || !currency_.empty(), "currency");
  return names;
}

std::variant<BookRow, BadRow> BookTable::read(std::span<const std::string> fields) const {
  if (fields.size() > width_ && blank(fields.subspan(width_))) fields = fields.first(width_);
  if (fields.size() != width_) {
    return BadRow{"", "has " + std::to_string(fields.size()) + " fields, but the first line has " +
                          std::to_string(width_)};
  }
  BookRow row;
  row.book.language = "und";
  row.book.price.currency = currency_;
  for (size_t column = 0; column < kColumnKinds; ++column) {
    const auto kind = static_cast<Column>(column);
    if (!has(kind)) continue;
    const std::string& field = fields[places_[column]];
    if (kind == Column::kPriceMinor && row.book.price.currency.empty() && !blank({&field, 1}))
      return BadRow{"currency", "is empty; write a code such as EUR"};
    std::string wrong = read_field(kind, field, row);
    if (!wrong.empty())
      return BadRow{std::string(all_names()[column].own), demand(std::move(wrong), field)};
  }
  if (!has(Column::kId)) {
    if (!row.book.isbn13) return BadRow{"isbn13", "is required because the file has no id column"};
    row.book.id = *row.book.isbn13;
    row.by_isbn = true;
  }
  row.book.initial_stock = row.stock.value_or(0);
  return row;
}

std::string BookTable::name_of(std::span<const std::string> fields) const {
  for (const Column column : {Column::kTitle, Column::kIsbn13, Column::kId}) {
    if (!has(column) || places_[static_cast<size_t>(column)] >= fields.size()) continue;
    std::string name = base::clean_text(fields[places_[static_cast<size_t>(column)]]);
    if (!name.empty() && name.size() <= kNameBytesMax) return name;
  }
  return "";
}

std::string BookTable::describe_names() {
  std::string text;
  for (const Names& names : all_names()) {
    std::string line = "  " + std::string(names.own);
    line.resize(16, ' ');
    for (size_t i = 0; i < names.others.size(); ++i)
      line += (i == 0 ? "" : ", ") + std::string(names.others[i]);
    text += line + "\n";
  }
  return text;
}

bool blank(std::span<const std::string> fields) {
  return std::all_of(fields.begin(), fields.end(),
                     [](const std::string& field) { return base::clean_code(field).empty(); });
}

}  // namespace bookstore::catalogue
