#include <algorithm>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "base/status.h"
#include "catalogue/book_names.h"
#include "catalogue/import/text_encoding.h"
#include "catalogue/routes/book_json.h"
#include "catalogue/routes/routes.h"
#include "catalogue/search/trade_numbers.h"
#include "postgres/decode.h"

namespace bookstore::catalogue_routes {
namespace {

constexpr size_t kStockQueryLengthMax = 200;
// A filter that few books match reads the whole catalogue.
constexpr base::DurationMs kStockListTimeoutMs = 15'000;

constexpr api::Route kListStock{
    .method = "GET",
    .path = "/admin/v1/books",
    .id = "listStock",
    .summary = "List the books with their stock",
    .description = "Unlike `listBooks`, it is never cached and returns only exact matches.",
    .scope = operators::kRead,
    .audit = "book.list",
    .parameters =
        {{"q", R"({"type": "string", "maxLength": 200})",
          "An id, ISBN or barcode, or words of the title, series, people, subjects and publisher."},
         {"stock", R"({"type": "string", "enum": ["available", "low", "sold_out"]})",
          "At least one, at most three, or no available copies."},
         {"condition", R"({"type": "string", "enum": ["new", "used"]})",
          "Only new or only used books."},
         {"status", R"({"type": "string", "enum": ["on_sale", "off_sale"]})",
          "`off_sale` includes the delisted books."},
         {"cover", R"({"type": "string", "enum": ["missing"]})", "Only books without an image."},
         {"sort", R"({"type": "string", "default": "title", "enum": ["title", "-title", "price",
                      "-price", "on_hand", "-on_hand", "available", "-available"]})",
          "A leading `-` reverses the order."},
         api::page_limit(100, 25),
         api::kCursor},
    .responses = {{200, "A page of books.", "StockList"}},
};

// Returns a parameter that must be one of `choices`, or an empty string if it is absent.
absl::StatusOr<std::string> chosen_value(const api::Call& call, std::string_view name,
                                         const std::vector<std::string>& choices) {
  const auto value = call.parameter(name);
  if (!value || std::ranges::find(choices, *value) != choices.end()) return value.value_or("");
  return api::invalid_parameter(name, "invalid",
                                "Must be one of " + absl::StrJoin(choices, ", ") + ".");
}

// $7: the query, $8 and $9: the ids and codes that it may be. A word of three or more characters
// also matches as a prefix. OFFSET 0 keeps the planner from searching in the order of the list.
constexpr char kSearchedBooks[] = R"((
  SELECT * FROM catalogue.book
  WHERE book_id = ANY($8::text[]) OR isbn13 = ANY($9::text[])
    OR (barcodes <> '{}' AND catalogue.barcode_keys(barcodes) &&
        ARRAY(SELECT catalogue.barcode_key(unnest($9::text[]))))
    OR search @@ (
      SELECT string_agg(quote_literal(word) || CASE WHEN length(word) < 3 THEN ':ABC' ELSE ':*ABC' END,
                        ' & ')::tsquery
      FROM unnest(tsvector_to_array(catalogue.query_words($7))) AS word)
  OFFSET 0))";

// $1: limit, $2: offset, $3 to $6: the filters. They are parameters, so that there are few
// statements to prepare. Only the books of the page are read in full.
std::string stock_list_sql(std::string_view sort, bool searched, bool filters_stock) {
  const std::string direction = sort.starts_with('-') ? " DESC" : "";
  const std::string key = sort.ends_with("price")       ? "price_minor"
                          : sort.ends_with("on_hand")   ? "on_hand"
                          : sort.ends_with("available") ? "available"
                                                        : "sort_title";
  const bool is_indexed = key != "on_hand" && key != "available";
  // coalesce() rules out the key's index. If few books pass a stock filter, a hash join is several
  // times faster than a lookup for each book in the order of that index.
  const std::string order = " ORDER BY " +
                            (filters_stock && is_indexed ? "coalesce(" + key + ")" : key) +
                            direction + ", b.book_id COLLATE \"C\"" + direction;
  return absl::StrCat("SELECT on_hand, committed, available, ",
                      std::string(catalogue::Store::read_columns()), R"(
    FROM (
      SELECT b.book_id, coalesce(s.on_hand, 0) AS on_hand, coalesce(s.committed, 0) AS committed,
        coalesce(s.available, 0) AS available
      FROM )",
                      searched ? kSearchedBooks : "catalogue.book", R"( b
      LEFT JOIN inventory.published_counts s ON s.book_id = b.book_id
      WHERE CASE $3::text WHEN 'available' THEN s.available > 0
                          WHEN 'low' THEN coalesce(s.available, 0) <= 3
                          WHEN 'sold_out' THEN coalesce(s.available, 0) = 0 ELSE true END
        AND CASE $4::text WHEN '' THEN true ELSE (b.condition = 'new') = ($4 = 'new') END
        AND CASE $6::text WHEN '' THEN true ELSE (b.status = 'on_sale') = ($6 = 'on_sale') END
        AND CASE $5::text WHEN '' THEN true
            ELSE (SELECT name FROM catalogue.cover c WHERE c.book_id = b.book_id) IS NULL END)",
                      order, R"( LIMIT $1 OFFSET $2) page,
    LATERAL (SELECT * FROM catalogue.book WHERE book_id = page.book_id OFFSET 0) b)",
                      order);
}

json::Object stocked_book_json(const postgres::Row& row) {
  const catalogue::Book book = catalogue::Store::read_book(row).book;
  return {{"book", book_json(book, std::nullopt)},
          {"status", std::string(name_of(book.status))},
          {"on_hand", row.int64("on_hand")},
          {"committed", row.int64("committed")},
          {"available", row.int64("available")}};
}

// The cursor is an offset, because the owner edits the sort keys while paging.
absl::StatusOr<json::Object> list_stock(api::Call& call) {
  BOOKSTORE_ASSIGN_OR_RETURN(const int64_t limit, call.number("limit"));
  BOOKSTORE_ASSIGN_OR_RETURN(const auto cursor, call.id_cursor());
  const int64_t offset = cursor.value_or(0);
  if (offset > INT32_MAX) return api::invalid_cursor();
  BOOKSTORE_ASSIGN_OR_RETURN(const auto stock,
                             chosen_value(call, "stock", {"available", "low", "sold_out"}));
  BOOKSTORE_ASSIGN_OR_RETURN(const auto condition,
                             chosen_value(call, "condition", {"new", "used"}));
  BOOKSTORE_ASSIGN_OR_RETURN(const auto status,
                             chosen_value(call, "status", {"on_sale", "off_sale"}));
  BOOKSTORE_ASSIGN_OR_RETURN(const auto cover, chosen_value(call, "cover", {"missing"}));
  BOOKSTORE_ASSIGN_OR_RETURN(
      const auto sort, chosen_value(call, "sort",
                                    {"title", "-title", "price", "-price", "on_hand", "-on_hand",
                                     "available", "-available"}));
  const std::string query = call.parameter("q").value_or("");
  if (catalogue::count_characters(query).value_or(SIZE_MAX) > kStockQueryLengthMax)
    return api::invalid_parameter("q", "invalid", "Must be at most 200 printable characters.");

  std::vector<postgres::Param> params = {limit + 1, offset, stock, condition, cover, status};
  if (!query.empty()) {
    const catalogue::TradeNumbers numbers = catalogue::read_trade_numbers(query);
    params.insert(params.end(), {query, numbers.ids, numbers.codes});
  }
  const std::string sql = stock_list_sql(sort, !query.empty(), !stock.empty());
  BOOKSTORE_ASSIGN_OR_RETURN(
      const auto rows,
      call.pool().query({sql}, std::move(params), call.deadline_after(kStockListTimeoutMs)));
  json::Array items;
  int64_t position = 0;
  // A damaged book is omitted, as in the shop's lists.
  postgres::read_each(rows, [&](const postgres::Row& row) {
    json::Object item = stocked_book_json(row);
    if (++position <= limit && row.status().ok()) items.push_back(std::move(item));
  }).IgnoreError();
  return api::page(std::move(items), position > limit ? std::to_string(offset + limit) : "");
}

}  // namespace

void add_stock_list_route(api::Routes& routes) {
  routes.add(kListStock, list_stock);
}

}  // namespace bookstore::catalogue_routes
