#pragma once

#include <array>
#include <functional>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/enum_names.h"

// The column names and trade words of other programs, as layouts.json lists them. README.md
// describes that file. All functions are thread-safe.
namespace bookstore::catalogue::tables {

// The meaning of a column.
enum class Column {
  // These describe an edition, so they may also be custom attributes of a web shop.
  kIsbn13,
  kBarcodes,
  kSubtitle,
  kAuthors,
  kGivenName,
  kFamilyName,
  kCoAuthors,
  kContributors,
  kContributorRoles,
  kEditors,
  kTranslators,
  kIllustrators,
  kNarrators,
  kPublisher,
  kBinding,
  kSeries,
  kVolume,
  kOtherTitles,
  kYear,
  kPublicationDate,
  kLanguage,
  kSubjects,
  kEdition,
  kPageCount,
  kCondition,
  kConditionNote,
  kJacket,
  // A variant also inherits these from its product.
  kTitle,
  kDescription,
  kCover,
  kAvailability,
  kEmbargoDate,
  kSalesRank,
  kStaffPick,
  kCurrency,
  kStatus,
  kHidden,   // True for a product that is not for sale.
  kSold,     // Like kHidden, but no copy is left.
  kOnline,   // Like kStatus, but only in a file in which some product is online.
  kShipped,  // False for a product that is not shipped.
  kGiftCard,
  // These belong to one row.
  kId,
  kRecordId,  // The program's own number, which identifies a row without an SKU or an ISBN.
  kPrice,
  kPriceMinor,
  kListPrice,  // Used only if the file has no other price column.
  kSalePrice,
  kSaleStart,
  kSaleEnd,
  kShelfLocation,
  kProtectedFields,
  kReleaseFields,
  kStock,
  kInStock,
  kExportedStock,
  kSigned,       // A flag or a statement, which is added to the condition note.
  kAuthorRole,   // The role of the people in kAuthors.
  kPublication,  // A citation that contains the publisher.
  kType,
  kHandle,  // Shared by the rows of one product.
  kParent,
  kVariant,
  kAttributeName,
  kAttributeValue,
  kOptionValue,  // Like kAttributeValue, but it names the variant if the attribute is unknown.
  kIgnore
};

// The names in layouts.json and in a mapping, in the order of Column.
// clang-format off
inline constexpr auto kColumnNames = std::to_array<std::string_view>({
    "isbn13", "barcodes", "subtitle", "authors", "author_given_name", "author_family_name",
    "co_authors", "contributors", "contributor_roles", "editors", "translators", "illustrators",
    "narrators", "publisher", "binding", "series", "volume", "other_titles", "year",
    "publication_date", "language", "subjects", "edition", "page_count", "condition",
    "condition_note", "jacket", "title", "description", "cover_url", "supplier_availability",
    "embargo_date", "sales_rank", "staff_pick", "currency", "status", "hidden", "is_sold", "online",
    "requires_shipping", "gift_card", "id", "record_id", "price", "price_minor", "list_price",
    "sale_price", "sale_start", "sale_end", "shelf_location", "protected_fields",
    "release_fields", "stock", "in_stock", "exported_stock", "signed", "author_role",
    "publication", "product_type", "handle", "parent", "variant", "attribute_name",
    "attribute_value", "option_value", "ignore"});
// clang-format on
static_assert(base::names_match<Column>(kColumnNames,
                                        {Column::kGivenName, Column::kFamilyName, Column::kCover,
                                         Column::kAvailability, Column::kSold, Column::kShipped,
                                         Column::kType}));

inline std::string column_name(Column column) {
  return std::string(kColumnNames[static_cast<size_t>(column)]);
}
std::optional<Column> column_named(std::string_view name);
constexpr bool describes_edition(Column column) {
  return column <= Column::kJacket;
}
constexpr bool is_inherited(Column column) {
  return column >= Column::kSubtitle && column <= Column::kGiftCard;
}

// Returns the form in which names and words are compared: their case-folded letters and digits,
// and the sign of a negative number.
std::string key_of(std::string_view text);

// Among the columns with one meaning, the one with the lowest rank takes precedence.
struct Meaning {
  Column column = Column::kIgnore;
  int rank = 0;
};
// The rank of a column that has the field's own name. A layout's names rank before it.
inline constexpr int kCanonicalRank = 100;

struct Layout {
  template <class Value>
  using ByKey = std::map<std::string, Value, std::less<>>;

  // Returns the meaning of a column name in this layout, or else in the generic one.
  std::optional<Meaning> meaning_of(std::string_view column) const;
  // Returns what `text` means in a vocabulary such as "binding", or an empty view.
  std::string_view word(std::string_view vocabulary, std::string_view text) const;
  // Like word(), but returns the meanings of all phrases in `text`, from left to right.
  std::vector<std::string_view> phrases(std::string_view vocabulary, std::string_view text) const;
  bool is_generic() const { return signatures.empty(); }

  std::string name;
  std::vector<std::vector<std::string>> signatures;  // Sets of column keys; any one identifies it.
  ByKey<Meaning> columns, numbered_columns, column_prefixes;
  ByKey<ByKey<std::string>> words;
  std::vector<std::pair<Column, std::string>> defaults;  // For rows without such a cell.
  std::string id_prefix;                                 // Precedes a Column::kRecordId.
  std::string unapplied;   // Starts the key of columns for changes that are not yet in effect.
  bool literal = false;    // Cells are exact values, and an empty cell clears its field.
  bool unquoted = false;   // A quotation mark is an ordinary character.
  bool escaped = false;    // Commas separate list items; "\," and "\n" are escape sequences.
  bool sum_stock = false;  // There is one stock column for each location.
};

const Layout& generic_layout();
// Returns the first layout whose signature is among the column `names`, or the generic one.
const Layout& find_layout(std::span<const std::string> names);

// Returns the text of layouts.json.
std::string_view layouts_document();

}  // namespace bookstore::catalogue::tables
