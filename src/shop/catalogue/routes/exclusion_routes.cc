#include "catalogue/routes/exclusion_routes.h"

#include "absl/strings/str_cat.h"
#include "ids/ids.h"
#include "postgres/decode.h"

namespace bookstore::catalogue_routes {
namespace {

constexpr api::Route kListSuggestionExclusions{
    .method = "GET",
    .path = "/admin/v1/suggestions/exclusions",
    .id = "listSuggestionExclusions",
    .summary = "List the books that are excluded from suggestions",
    .description = "Returns the exclusions, ordered by book id.",
    .scope = operators::kRead,
    .audit = "suggestions.list_excluded",
    .parameters = {api::kCursor, api::page_limit(kExclusionsMax, kExclusionsMax)},
    .responses = {{200, "The exclusions.", "ExclusionList"}},
};

struct Exclusion {
  std::string book_id;
  std::optional<std::string> title;  // Nullopt if the book is no longer in the catalogue.
  base::WallMs excluded_at_ms = 0;
};
BOOST_DESCRIBE_STRUCT(Exclusion, (), (book_id, title, excluded_at_ms))

constexpr postgres::Statement kSelectExclusions{
    "SELECT book_id, b.title, e.excluded_at "
    "FROM catalogue.suggestion_exclusion e LEFT JOIN catalogue.book b USING (book_id) "
    "WHERE book_id COLLATE \"C\" > $1 ORDER BY book_id COLLATE \"C\" LIMIT $2"};

api::JsonResult list_exclusions(api::Call& call) {
  const std::string after = call.parameter("cursor").value_or("");
  if (!after.empty() && !ids::valid_book_id(after)) return api::invalid_cursor();
  BOOKSTORE_ASSIGN_OR_RETURN(const int64_t limit, call.number("limit"));
  BOOKSTORE_ASSIGN_OR_RETURN(
      const auto rows, postgres::all<Exclusion>(call.query(kSelectExclusions, {after, limit + 1})));
  return api::page(rows, limit, &Exclusion::book_id);
}

constexpr api::Route kExcludeFromSuggestions{
    .method = "POST",
    .path = "/admin/v1/suggestions/exclusions/{id}",
    .id = "excludeFromSuggestions",
    .summary = "Exclude a book from suggestions",
    .description =
        "Immediately removes a book from similar books, checkout suggestions and customers' "
        "recommendations. It remains searchable and for sale. The exclusion outlasts imports and "
        "the deletion of the book. Repeating the request changes nothing.",
    .scope = operators::kCatalogue,
    .audit = "suggestions.exclude",
    .parameters = {{"id", "BookId"}},
    .responses = {{204, "The book is excluded."}, {409, "5,000 books are excluded already."}},
    .problems = {"no_such_book", "action_refused"},
};

struct ExclusionFacts {
  bool known = false, excluded = false, has_room = false;
};
BOOST_DESCRIBE_STRUCT(ExclusionFacts, (), (known, excluded, has_room))

constexpr postgres::Statement kAddExclusion{
    "WITH found AS (SELECT EXISTS (SELECT FROM catalogue.book WHERE book_id = $1) AS known, "
    "  EXISTS (SELECT FROM catalogue.suggestion_exclusion WHERE book_id = $1) AS excluded, "
    "  (SELECT count(*) FROM catalogue.suggestion_exclusion) < $2 AS has_room), "
    "added AS (INSERT INTO catalogue.suggestion_exclusion (book_id) "
    " SELECT $1 FROM found WHERE known AND has_room ON CONFLICT DO NOTHING) "
    "SELECT known, excluded, has_room FROM found"};

absl::Status exclude_book(api::Call& call) {
  const std::string& book_id = call.path("id");
  if (!ids::valid_book_id(book_id)) return api::problem("no_such_book");
  BOOKSTORE_ASSIGN_OR_RETURN(const auto facts, postgres::one<ExclusionFacts>(call.query(
                                                   kAddExclusion, {book_id, kExclusionsMax})));
  if (facts.excluded) return absl::OkStatus();
  if (!facts.known) return api::problem("no_such_book");
  if (facts.has_room) return absl::OkStatus();
  return api::problem("action_refused",
                      absl::StrCat("At most ", kExclusionsMax,
                                   " books can be excluded. Include another book first."));
}

constexpr api::Route kIncludeInSuggestions{
    .method = "DELETE",
    .path = "/admin/v1/suggestions/exclusions/{id}",
    .id = "includeInSuggestions",
    .summary = "Suggest an excluded book again",
    .description =
        "Removes the exclusion, if there is one. Cached lists can omit the book for another "
        "minute.",
    .scope = operators::kCatalogue,
    .audit = "suggestions.include",
    .parameters = {{"id", "BookId"}},
    .responses = {{204, "The book is not excluded."}},
    .problems = {"no_such_book"},
};

constexpr postgres::Statement kRemoveExclusion{
    "WITH removed AS (DELETE FROM catalogue.suggestion_exclusion WHERE book_id = $1 RETURNING 1) "
    "SELECT EXISTS (SELECT FROM removed) "
    " OR EXISTS (SELECT FROM catalogue.book WHERE book_id = $1) AS known"};

absl::Status include_book(api::Call& call) {
  const std::string& book_id = call.path("id");
  if (!ids::valid_book_id(book_id)) return api::problem("no_such_book");
  BOOKSTORE_ASSIGN_OR_RETURN(const bool known,
                             postgres::one<bool>(call.query(kRemoveExclusion, {book_id})));
  return known ? absl::OkStatus() : api::problem("no_such_book");
}

}  // namespace

void add_exclusion_routes(api::Routes& routes) {
  routes.add(kListSuggestionExclusions, list_exclusions);
  routes.add(kExcludeFromSuggestions, exclude_book);
  routes.add(kIncludeInSuggestions, include_book);
}

}  // namespace bookstore::catalogue_routes
