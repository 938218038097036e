#include "catalogue/lists.h"

#include <algorithm>
#include <set>
#include <tuple>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "base/check.h"
#include "base/status.h"
#include "catalogue/search/filter_sql.h"
#include "postgres/decode.h"

namespace bookstore::catalogue {

BOOST_DESCRIBE_STRUCT(Hit, (), (id, work_id, available, used, popularity_rank))
BOOST_DESCRIBE_STRUCT(WorkSummary, (),
                      (book_id, offers, new_count, new_from_minor, used_count, used_from_minor))

namespace {

constexpr postgres::Statement kFindBook{"SELECT 1 FROM catalogue.book WHERE book_id = $1"};

// Ties of `key` are broken by title and id. Books without a year sort last in both directions.
struct ListOrder {
  std::string key;  // Empty for the order by title.
  bool descending = false;

  std::string order_by() const {
    const char* const direction = descending ? " DESC" : "";
    if (key.empty())
      return absl::StrCat("sort_title", direction, ", book_id COLLATE \"C\"", direction);
    return absl::StrCat(key, direction, ", sort_title, book_id COLLATE \"C\"");
  }

  // Returns the condition for the books after the one with the id $3.
  std::string after_cursor() const {
    const auto last = [](const std::string& value) {
      return "(SELECT " + value + " FROM catalogue.book WHERE book_id = $3)";
    };
    const std::string beyond = descending ? " <" : " >";
    std::string by_title =
        absl::StrCat("(sort_title, book_id COLLATE \"C\")", key.empty() ? beyond : " >", " (",
                     last("sort_title"), ", $3)");
    if (key.empty()) return by_title;
    return absl::StrCat(key, beyond, "= ", last(key), " AND (", key, beyond, last(key), " OR ",
                        by_title, ")");
  }
};

ListOrder order_of(const BrowseRequest& request) {
  switch (request.sort) {
    case Sort::kPrice:
    case Sort::kPriceDescending:
      return {"price_minor", request.sort == Sort::kPriceDescending};
    case Sort::kYear:
      return {"coalesce(year, 9999)"};
    case Sort::kYearDescending:
    case Sort::kFeatured:
      return {"coalesce(year, -9999)", true};
    case Sort::kDefault:
      return {request.filters.series ? "catalogue.volume_order(volume)" : ""};
    case Sort::kAvailable:
    case Sort::kTitle:
    case Sort::kTitleDescending:
      break;
  }
  return {"", request.sort == Sort::kTitleDescending};
}

// Returns the condition that no better offer of the book's work matches the filters.
std::string represents_work_sql() {
  const auto rank = [](const std::string& alias) {
    return absl::StrReplaceAll(
        "(NOT " + available_sql("%") + ", %.condition <> 'new', %.price_minor, %.book_id)",
        {{"%", alias}});
  };
  return "(b.work_id IS NULL OR NOT EXISTS (SELECT FROM (SELECT * FROM catalogue.book other "
         "WHERE other.work_id = b.work_id AND " +
         rank("other") + " < " + rank("b") + " OFFSET 0) b WHERE true FILTERS))";
}

// Reads the books in the order of the subquery `ids`, so that only they are read in full.
std::string books_in_order_sql(const std::string& ids) {
  return absl::StrCat(
      "SELECT ", std::string(Store::read_columns()), "FROM unnest(ARRAY(", ids,
      ")) WITH ORDINALITY AS page (id, place), "
      "LATERAL (SELECT * FROM catalogue.book WHERE book_id = id OFFSET 0) b ORDER BY place");
}

// $1: limit, $2: offset, $3: the id of the previous page's last book, or "".
std::string page_sql(const BrowseRequest& request, bool has_last_book, bool few_match) {
  const ListOrder order = order_of(request);
  const auto ids = [&](const std::string& condition) {
    // The planner assumes that filters are independent. If few books match, OFFSET 0 keeps it from
    // searching the whole catalogue for them in the order of the list.
    return absl::StrCat("(SELECT book_id FROM (SELECT * FROM catalogue.book b WHERE true FILTERS",
                        few_match ? " OFFSET 0" : "", ") b WHERE ",
                        has_last_book ? order.after_cursor() : "$3 = ''", condition,
                        request.filters.by_work ? " AND " + represents_work_sql() : "",
                        " ORDER BY ", order.order_by(), " LIMIT $1::bigint + $2::bigint)");
  };
  const std::string parts = lists_available_first(request.sort) && !request.filters.in_stock
                                ? ids(" AND AVAILABLE") + " UNION ALL " + ids(" AND NOT AVAILABLE")
                                : ids("");
  return books_in_order_sql("SELECT * FROM (" + parts + ") parts LIMIT $1 OFFSET $2");
}

// $1: limit. The offers of one ISBN can tie, and then the new one comes first.
std::string highlight_sql(Highlight kind) {
  const auto ids = [](const char* books, const std::string& condition, const char* order) {
    return absl::StrCat("(SELECT book_id FROM ", books, " WHERE ", condition, " FILTERS ORDER BY ",
                        order, ", condition <> 'new', price_minor, book_id LIMIT $1)");
  };
  const std::string allowed = "book_id NOT IN (SELECT book_id FROM catalogue.suggestion_exclusion)";
  if (kind == Highlight::kPicks)
    return ids("catalogue.book b", "staff_pick", "updated_at DESC, sort_title");
  if (kind == Highlight::kNewBooks) {
    return ids("catalogue.book b", allowed + " AND year IS NOT NULL AND " + represents_work_sql(),
               "coalesce(year, -9999) DESC, publication_date DESC, sort_title");
  }
  return ids("suggestions.published_demand JOIN catalogue.book b USING (book_id)", allowed,
             "demand DESC") +
         " UNION ALL " +
         ids("catalogue.book b", allowed + " AND sales_rank IS NOT NULL", "sales_rank");
}

}  // namespace

void sort_books(std::vector<ListedBook>& books, Sort sort) {
  if (sort == Sort::kDefault) return;
  const auto leading_key = [&](const Book& book) -> int64_t {
    if (sort == Sort::kPrice) return book.price.minor;
    if (sort == Sort::kPriceDescending) return -book.price.minor;
    if (sort == Sort::kYear) return book.year.value_or(9999);
    return sort == Sort::kYearDescending ? -book.year.value_or(-9999) : 0;
  };
  const auto sort_key = [&](const ListedBook& listed) {
    return std::tuple<int64_t, std::string_view, std::string_view>(
        leading_key(listed.book), listed.sort_title, listed.book.id);
  };
  std::sort(books.begin(), books.end(), [&](const ListedBook& a, const ListedBook& b) {
    return sort == Sort::kTitleDescending ? sort_key(b) < sort_key(a) : sort_key(a) < sort_key(b);
  });
}

absl::StatusOr<Page> list_books(postgres::Pool& pool, const BrowseRequest& request,
                                base::Deadline deadline, bool few_match) {
  const size_t limit = request.limit;
  BOOKSTORE_CHECK(limit >= 1 && limit <= kPageSizeMax && request.page >= 1,
                  "limit or page out of range; limit ", limit);
  // A sale moves a book in these orders, so their cursor is an offset.
  const bool by_offset = lists_available_first(request.sort);
  const std::string last_book = by_offset ? "" : request.cursor;
  auto offset = static_cast<uint32_t>(request.cursor.empty() ? (request.page - 1) * limit : 0);
  if (by_offset && !request.cursor.empty() && !absl::SimpleAtoi(request.cursor, &offset))
    return absl::InvalidArgumentError("unknown cursor");
  const FilteredStatement statement(page_sql(request, !last_book.empty(), few_match), "b", 4);
  // Fetches one extra row to detect whether there is a next page.
  BOOKSTORE_ASSIGN_OR_RETURN(
      const auto rows,
      statement.run_with_custom_plan(pool, request.filters, {limit + 1, int64_t{offset}, last_book},
                                     deadline));
  // An empty page is valid because the remaining books may have sold out or been deleted.
  if (rows.empty() && !last_book.empty()) {
    BOOKSTORE_ASSIGN_OR_RETURN(const auto known, pool.query(kFindBook, {last_book}, deadline));
    if (known.empty()) return absl::InvalidArgumentError("unknown cursor");
  }
  Page page{.books = postgres::undamaged(rows, Store::read_book)};
  if (rows.rows() <= limit) return page;
  BOOKSTORE_ASSIGN_OR_RETURN(const auto ids,
                             postgres::all<std::string>(rows));  // Also of the damaged books.
  std::erase_if(page.books, [&](const ListedBook& listed) { return listed.book.id == ids[limit]; });
  page.next_cursor = by_offset ? std::to_string(offset + limit) : ids[limit - 1];
  return page;
}

absl::StatusOr<std::vector<ListedBook>> list_highlights(postgres::Pool& pool, Highlight kind,
                                                        size_t limit, base::Deadline deadline) {
  constexpr size_t kOffersPerWork = 3;  // Read in case that several offers of a work qualify.
  const FilteredStatement statement(books_in_order_sql(highlight_sql(kind)), "b", 2);
  BOOKSTORE_ASSIGN_OR_RETURN(
      const auto rows,
      statement.run_with_custom_plan(pool, {.in_stock = true}, {kOffersPerWork * limit}, deadline));
  std::vector<ListedBook> books;
  std::set<std::string> works;
  for (ListedBook& listed : postgres::undamaged(rows, Store::read_book)) {
    if (books.size() < limit &&
        works.insert(listed.work_id.empty() ? listed.book.id : listed.work_id).second)
      books.push_back(std::move(listed));
  }
  return books;
}

absl::StatusOr<std::vector<Hit>> read_hits(postgres::Pool& pool,
                                           const std::vector<std::string>& book_ids,
                                           base::Deadline deadline) {
  static const std::string sql = "SELECT " + available_sql("b") + R"( AS available,
      book_id AS id, coalesce(work_id, book_id) AS work_id, condition <> 'new' AS used,
      rank() OVER (ORDER BY (SELECT demand FROM suggestions.published_demand d
                             WHERE d.book_id = b.book_id) DESC NULLS LAST, sales_rank) AS popularity_rank
    FROM catalogue.book b WHERE book_id = ANY($1::text[]) AND status = 'on_sale'
    ORDER BY array_position($1, book_id))";
  return postgres::all<Hit>(pool.query({sql}, {book_ids}, deadline));
}

absl::StatusOr<std::vector<WorkSummary>> summarize_works(postgres::Pool& pool,
                                                         const std::vector<std::string>& book_ids,
                                                         base::Deadline deadline) {
  static const std::string sql = R"(
    SELECT b.book_id, count(*) AS offers,
      count(*) FILTER (WHERE is_new AND available) AS new_count,
      coalesce(min(price) FILTER (WHERE is_new AND available), 0) AS new_from_minor,
      count(*) FILTER (WHERE NOT is_new) AS used_count,
      coalesce(min(price) FILTER (WHERE NOT is_new), 0) AS used_from_minor
    FROM catalogue.book b, LATERAL (
      SELECT o.price_minor AS price, o.condition = 'new' AS is_new, )" +
                                 available_sql("o") + R"( AS available
      FROM catalogue.book o WHERE o.work_id = b.work_id AND o.currency = b.currency OFFSET 0) offer
    WHERE b.book_id = ANY($1::text[]) AND (is_new OR available)
    GROUP BY b.book_id HAVING count(*) > 1)";
  return postgres::all<WorkSummary>(pool.query({sql}, {book_ids}, deadline));
}

}  // namespace bookstore::catalogue
