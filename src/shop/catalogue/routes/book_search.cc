#include "catalogue/routes/book_search.h"

#include <algorithm>
#include <mutex>
#include <set>
#include <unordered_map>

#include "absl/strings/str_cat.h"
#include "api/request_headers.h"
#include "base/bytes.h"
#include "base/status.h"
#include "catalogue/book_names.h"
#include "catalogue/lists.h"
#include "catalogue/routes/book_json.h"
#include "catalogue/search/keyword_search.h"
#include "catalogue/search/rank_fusion.h"
#include "catalogue/search/trade_numbers.h"
#include "contracts/methods.h"
#include "json/json.h"
#include "postgres/decode.h"
#include "telemetry/throttle.h"

namespace bookstore::catalogue_routes {
namespace {

constexpr postgres::Statement kReadAvailable{
    "SELECT book_id, greatest(free, 0) FROM inventory.published_stock "
    "WHERE book_id = ANY($1::text[])"};

// One page of a book listing or of search results.
struct BookPage {
  std::vector<catalogue::ListedBook> books;
  std::string next_cursor;  // Empty on the last page.
  // Contains "semantic" if semantic search was unavailable or incomplete. Unset for a listing.
  std::optional<std::vector<std::string>> degraded;
  std::string corrected_query;                     // Empty if the query was used as given.
  std::vector<catalogue::ListedBook> near_misses;  // Closest books if there is no match.
  std::optional<catalogue::FacetCounts> counts;    // Books per filter value; first page only.
  std::set<std::string> matches = {};  // Of a search, on all pages. Its other books are related.
  bool more_matches = false;
};

json::Object filter_count_json(std::string_view value, int64_t books) {
  return {{"value", value}, {"count", books}};
}

template <class Value>
json::Array filter_counts_json(const catalogue::FacetCounts::CountsByValue<Value>& counts) {
  json::Array array;
  for (const auto& [value, books] : counts)
    array.push_back(filter_count_json(absl::StrCat(value), books));
  return array;
}

// The keys are the names of the filters' query parameters.
json::Object counts_json(const catalogue::FacetCounts& counts) {
  return {{"language", filter_counts_json(counts.languages)},
          {"subject", filter_counts_json(counts.subjects)},
          {"binding", filter_counts_json(counts.bindings)},
          {"condition", filter_counts_json(counts.conditions)},
          {"max_price", filter_counts_json(counts.prices)},
          {"in_stock", json::Array{filter_count_json("true", counts.in_stock)}}};
}

json::Object work_json(const catalogue::WorkSummary& work, const std::string& currency) {
  json::Object object{{"offers", work.offers}};
  const auto add = [&](const char* name, int64_t count, int64_t from_minor) {
    if (count > 0)
      object[name] = {{"count", count}, {"from", json::encode(money::Money{currency, from_minor})}};
  };
  add("new", work.new_count, work.new_from_minor);
  add("used", work.used_count, work.used_from_minor);
  return object;
}

bool is_first_page(const catalogue::BrowseRequest& request) {
  return request.page == 1 && request.cursor.empty();
}

// After a database error, the response has no counts.
std::optional<catalogue::FacetCounts> counts_or_none(
    absl::StatusOr<catalogue::FacetCounts> counts) {
  if (counts.ok()) return *std::move(counts);
  telemetry::Throttle("filter_count_failed", "", 5'000)
      .log(telemetry::Level::kWarning, {{"reason", base::describe(counts.status())}});
  return std::nullopt;
}

// Returns the page with its ETag and a Link header for the next page. Blocks on the database.
http::Response page_response(const api::Call& call, const catalogue::BrowseRequest& request,
                             const BookPage& page, base::Deadline deadline) {
  json::Array items = books_json(call.pool(), page.books, request.filters.by_work, deadline);
  for (size_t i = 0; !request.query.empty() && i < items.size(); ++i)
    if (!page.matches.contains(page.books[i].book.id)) items[i].as_object()["related"] = true;
  json::Array near_misses;
  for (const json::Value& book : books_json(call.pool(), page.near_misses, false, deadline))
    near_misses.push_back(json::Object{{"reason", "near in meaning"}, {"book", book}});
  json::Object body = api::page(std::move(items), page.next_cursor);
  if (page.counts) {
    body["total"] = page.counts->total;
    body["counts"] = counts_json(*page.counts);
    if (page.counts->approximate) body["approximate"] = true;
  }
  if (!request.query.empty()) body["matches"] = page.matches.size();
  if (page.more_matches) body["more_matches"] = true;
  if (page.degraded) body["degraded"] = json::encode(*page.degraded);
  if (!page.corrected_query.empty()) body["did_you_mean"] = page.corrected_query;
  if (!near_misses.empty()) body["suggestions"] = std::move(near_misses);
  http::Response response = http::json_response(200, body);
  if (!page.next_cursor.empty()) {
    response.headers.set(
        "Link", "</v1/books?" + catalogue::browse_parameters(request, http::percent_encode) +
                    "&cursor=" + http::percent_encode(page.next_cursor) + ">; rel=\"next\"");
  }
  base::ByteWriter hash;
  hash.u64(base::hash64(response.body));
  return api::conditional_response(call.request(), "\"" + base::to_hex(hash.bytes()) + "\"",
                                   std::move(response));
}

using KeywordResult = absl::StatusOr<catalogue::KeywordSearch::Result>;
using SemanticResult = absl::StatusOr<contracts::suggestions::SearchReply>;

// Sorting these costs less than scanning an index for them.
constexpr int64_t kFewMatchesMax = 400;
constexpr size_t kNearMissesMax = 5;
constexpr base::DurationMs kSemanticTimeoutMs =
    500;  // After this, only the keyword results are used.

// Results of the two search methods. Each is empty until it arrives.
struct SearchResults {
  std::optional<KeywordResult> keyword;
  std::optional<SemanticResult> semantic;
};

catalogue::ModelHits model_hits_of(const contracts::suggestions::SearchReply& reply) {
  catalogue::ModelHits model{.complete = reply.complete()};
  for (const auto& hit : reply.hits()) model.hits.push_back({hit.book_id(), hit.similarity()});
  if (reply.has_thresholds()) {
    model.thresholds = {.top_min = reply.thresholds().top_min(),
                        .unknown_query_top_min = reply.thresholds().unknown_query_top_min(),
                        .hit_min = reply.thresholds().hit_min()};
  }
  return model;
}

catalogue::SearchLists lists_of(SearchResults results) {
  catalogue::SearchLists lists{.exact_matches = std::move((*results.keyword)->exact_matches),
                               .keyword = std::move((*results.keyword)->matches),
                               .has_known_term = (*results.keyword)->has_known_term,
                               .known_term_share = (*results.keyword)->known_term_share,
                               .identified = (*results.keyword)->identified};
  if (!results.semantic || !results.semantic->ok() || (*results.keyword)->by_phrase) return lists;
  const contracts::suggestions::SearchReply& reply = **results.semantic;
  std::optional<catalogue::ModelHits> multilingual;
  if (reply.has_multilingual()) multilingual = model_hits_of(reply.multilingual());
  catalogue::set_semantic_hits(lists, model_hits_of(reply), std::move(multilingual));
  return lists;
}

// State of one search in flight. The keyword and semantic results arrive on different threads, and
// the last to arrive triggers the response. If filters are set, the first page also runs the search
// without them, which is needed to count the matches for the other filter values.
class BookSearch : public std::enable_shared_from_this<BookSearch> {
 public:
  BookSearch(const Services& services, api::Call& call, catalogue::BrowseRequest request,
             catalogue::SearchPosition position)
      : services_(services),
        call_(call.shared_from_this()),
        request_(std::move(request)),
        position_(position),
        deadline_(call.deadline()),
        semantic_wanted_(request_.mode != catalogue::SearchMode::kKeyword &&
                         !catalogue::read_trade_numbers(request_.query).certain),
        semantic_requested_(semantic_wanted_ && position_.semantic),
        unfiltered_requested_(request_.filters.any() && is_first_page(request_)) {}

  void start() {
    if (semantic_requested_ && unfiltered_requested_)
      start_semantic_search({}, &BookSearch::unfiltered_);
    if (semantic_requested_) start_semantic_search(request_.filters, &BookSearch::filtered_);
    call_->dispatch([self = shared_from_this()](api::Call& call) {
      const auto search = [&](const catalogue::Filters& filters) {
        return catalogue::KeywordSearch(call.pool())
            .search(self->request_.query, filters, self->deadline_);
      };
      if (self->unfiltered_requested_)
        self->store_result(&BookSearch::unfiltered_,
                           search({.by_work = self->request_.filters.by_work}), std::nullopt);
      KeywordResult keyword = search(self->request_.filters);
      if (self->store_result(&BookSearch::filtered_, std::move(keyword), std::nullopt))
        call.reply(self->response());
      return api::Deferred();
    });
  }

 private:
  void start_semantic_search(const catalogue::Filters& filters,
                             SearchResults BookSearch::*destination) {
    contracts::suggestions::SearchRequest request;
    request.set_query(request_.query);
    request.set_limit(catalogue::kListDepth);
    if (filters.language) request.set_language(*filters.language);
    if (filters.subject) request.set_subject(*filters.subject);
    if (filters.price_minor_max) request.set_price_minor_max(*filters.price_minor_max);
    if (filters.author) request.set_author(*filters.author);
    if (filters.publisher) request.set_publisher(*filters.publisher);
    if (filters.series) request.set_series(*filters.series);
    if (filters.binding) request.set_binding(std::string(name_of(*filters.binding)));
    if (filters.condition) request.set_condition(std::string(name_of(*filters.condition)));
    if (filters.availability) request.set_availability(std::string(name_of(*filters.availability)));
    request.set_in_stock(filters.in_stock);
    services_.suggestions.call(
        contracts::suggestions::kSearch, request,
        {.deadline = call_->deadline_after(kSemanticTimeoutMs),
         .traceparent = call_->request().traceparent,
         .idempotent = true},
        [self = shared_from_this(), destination](SemanticResult semantic) {
          if (!self->store_result(destination, std::nullopt, std::move(semantic))) return;
          self->call_->dispatch([self](api::Call&) { return self->response(); });
        });
  }

  // Stores a result. Returns true if no other result is outstanding.
  bool store_result(SearchResults BookSearch::*destination, std::optional<KeywordResult> keyword,
                    std::optional<SemanticResult> semantic) {
    const std::lock_guard lock(mutex_);
    SearchResults& results = this->*destination;
    if (keyword) results.keyword = std::move(keyword);
    if (semantic) results.semantic = std::move(semantic);
    const auto complete = [this](const SearchResults& all) {
      return all.keyword && (all.semantic || !semantic_requested_);
    };
    return complete(filtered_) && (!unfiltered_requested_ || complete(unfiltered_));
  }

  // Ranks the results. Runs on a database thread after all results have arrived, so it
  // needs no lock.
  api::Result response() {
    BOOKSTORE_RETURN_IF_ERROR(filtered_.keyword->status());
    if (filtered_.semantic && !filtered_.semantic->ok()) {
      telemetry::Throttle("semantic_search_failed", "", 5'000)
          .log(telemetry::Level::kWarning, {{"reason", filtered_.semantic->status().ToString()}});
    }
    BookPage page{.degraded = std::vector<std::string>(),
                  .corrected_query = (*filtered_.keyword)->corrected_query};
    const bool needs_semantic = semantic_wanted_ && !(*filtered_.keyword)->by_phrase;
    catalogue::SearchLists lists = lists_of(std::move(filtered_));
    position_.semantic = lists.semantic.has_value();
    const bool degraded = needs_semantic && !(lists.semantic && lists.semantic_complete);
    if (degraded) page.degraded->push_back("semantic");
    const auto near_miss_ids = catalogue::near_misses(lists, kNearMissesMax);
    const auto offers = catalogue::rank_results(request_.mode, lists);
    BOOKSTORE_ASSIGN_OR_RETURN(const auto ranked, arrange(offers, lists, page));
    if (is_first_page(request_)) page.counts = count(std::move(lists));
    if (page.counts) page.counts->total = std::ssize(ranked);
    BOOKSTORE_RETURN_IF_ERROR(read_page(ranked, page));
    if (ranked.empty()) {
      BOOKSTORE_ASSIGN_OR_RETURN(page.near_misses, read_books(near_miss_ids));
    }
    return page_response(*call_, request_, page, deadline_);
  }

  // Returns the ids to show, and records the matches among them.
  absl::StatusOr<std::vector<std::string>> arrange(const std::vector<std::string>& offers,
                                                   const catalogue::SearchLists& lists,
                                                   BookPage& page) {
    BOOKSTORE_ASSIGN_OR_RETURN(auto hits, catalogue::read_hits(call_->pool(), offers, deadline_));
    std::vector<std::string> ids;
    for (const catalogue::Hit& hit :
         catalogue::arrange_hits(std::move(hits), lists, request_.filters.by_work)) {
      ids.push_back(hit.id);
      if (hit.match != catalogue::Match::kRelated) page.matches.insert(hit.id);
    }
    page.more_matches = lists.keyword.size() == catalogue::kListDepth &&
                        std::ranges::count(lists.keyword, catalogue::Match::kRelated,
                                           &catalogue::ScoredBook::match) == 0;
    // Otherwise a loosely related book could come first, for example because it is the cheapest.
    if (request_.sort != catalogue::Sort::kDefault && !page.matches.empty()) {
      const std::string best = ids.front();
      std::erase_if(
          ids, [&](const std::string& id) { return id != best && !page.matches.contains(id); });
    }
    return ids;
  }

  // Counts the filter values among the results of the unfiltered search. A grouped search counts
  // only its matches, if it has any.
  std::optional<catalogue::FacetCounts> count(catalogue::SearchLists lists) {
    if (unfiltered_requested_) {
      if (!unfiltered_.keyword->ok()) return std::nullopt;
      lists = lists_of(std::move(unfiltered_));
    }
    std::vector<std::string> offers = catalogue::rank_results(request_.mode, lists);
    const auto is_related = [&](const std::string& id) {
      return match_of(lists, id) == catalogue::Match::kRelated;
    };
    if (request_.filters.by_work && !std::ranges::all_of(offers, is_related))
      std::erase_if(offers, is_related);
    return counts_or_none(services_.facet_counter.count_among(offers, request_.filters, deadline_));
  }

  // Loads the books of the requested page.
  absl::Status read_page(const std::vector<std::string>& ranked, BookPage& page) {
    const size_t first = std::min(position_.offset, ranked.size());
    const size_t last = std::min(first + request_.limit, ranked.size());
    const bool all = request_.sort != catalogue::Sort::kDefault;  // Sorting needs all books.
    BOOKSTORE_ASSIGN_OR_RETURN(page.books, read_books(all ? ranked : slice(ranked, first, last)));
    if (all) {
      catalogue::sort_books(page.books, request_.sort);
      page.books = slice(page.books, first, last);
    }
    if (last < ranked.size())
      page.next_cursor = catalogue::write_cursor({last, position_.semantic}, request_);
    return absl::OkStatus();
  }

  template <class T>
  static std::vector<T> slice(const std::vector<T>& all, size_t first, size_t last) {
    const auto at = [&](size_t index) {
      return all.begin() + static_cast<ptrdiff_t>(std::min(index, all.size()));
    };
    return {at(first), at(last)};
  }

  absl::StatusOr<std::vector<catalogue::ListedBook>> read_books(
      const std::vector<std::string>& ids) {
    if (ids.empty()) return std::vector<catalogue::ListedBook>();
    BOOKSTORE_ASSIGN_OR_RETURN(auto books, services_.store.get_all(ids, deadline_));
    return in_order_of(ids, std::move(books));
  }

  // Returns `books` in the order of `ids`, skipping books that have been deleted.
  static std::vector<catalogue::ListedBook> in_order_of(const std::vector<std::string>& ids,
                                                        std::vector<catalogue::ListedBook> books) {
    std::unordered_map<std::string, catalogue::ListedBook*> by_id;
    for (auto& listed : books) by_id[listed.book.id] = &listed;
    std::vector<catalogue::ListedBook> ordered;
    for (const std::string& id : ids) {
      const auto found = by_id.find(id);
      if (found != by_id.end()) ordered.push_back(std::move(*found->second));
    }
    return ordered;
  }

  const Services services_;
  const api::CallPtr call_;
  const catalogue::BrowseRequest request_;
  catalogue::SearchPosition position_;
  const base::Deadline deadline_;
  const bool semantic_wanted_;       // The mode includes it and the query is not a number.
  const bool semantic_requested_;    // Wanted, and the previous page used it too.
  const bool unfiltered_requested_;  // Also search without the filters.
  std::mutex mutex_;                 // Guards the results until all have arrived.
  SearchResults filtered_, unfiltered_;
};

}  // namespace

std::map<std::string, int64_t> available_or_none(postgres::Pool& pool,
                                                 const std::vector<std::string>& book_ids,
                                                 base::Deadline deadline) {
  auto available = postgres::by_key<int64_t>(pool.query(kReadAvailable, {book_ids}, deadline));
  return available.ok() ? std::move(*available) : std::map<std::string, int64_t>{};
}

std::optional<int64_t> find_available(const std::map<std::string, int64_t>& available,
                                      const std::string& book_id) {
  const auto found = available.find(book_id);
  return found == available.end() ? std::nullopt : std::optional(found->second);
}

json::Array books_json(postgres::Pool& pool, const std::vector<catalogue::ListedBook>& books,
                       bool by_work, base::Deadline deadline) {
  if (books.empty()) return {};
  std::vector<std::string> book_ids, grouped_ids;
  for (const catalogue::ListedBook& listed : books) {
    book_ids.push_back(listed.book.id);
    if (by_work && !listed.work_id.empty()) grouped_ids.push_back(listed.book.id);
  }
  const auto available = available_or_none(pool, book_ids, deadline);
  std::vector<catalogue::WorkSummary> works;
  if (!grouped_ids.empty())
    works = catalogue::summarize_works(pool, grouped_ids, deadline).value_or(works);
  json::Array items;
  for (const catalogue::ListedBook& listed : books) {
    json::Object item = book_json(listed.book, find_available(available, listed.book.id));
    const auto work = std::ranges::find(works, listed.book.id, &catalogue::WorkSummary::book_id);
    if (work != works.end()) item["work"] = work_json(*work, listed.book.price.currency);
    items.push_back(std::move(item));
  }
  return items;
}

api::Result browse_books(const Services& services, api::Call& call,
                         const catalogue::BrowseRequest& request) {
  const auto deadline = call.deadline();
  auto counts = counts_or_none(services.facet_counter.count(request.filters, deadline));
  const bool few_match = request.filters.any() && counts && counts->total <= kFewMatchesMax;
  auto page = catalogue::list_books(call.pool(), request, deadline, few_match);
  if (absl::IsInvalidArgument(page.status())) return api::invalid_cursor();
  BOOKSTORE_RETURN_IF_ERROR(page.status());
  return page_response(call, request,
                       {.books = std::move(page->books),
                        .next_cursor = std::move(page->next_cursor),
                        .counts = is_first_page(request) ? std::move(counts) : std::nullopt},
                       deadline);
}

api::DeferredResult search_books(const Services& services, api::Call& call,
                                 catalogue::BrowseRequest request) {
  catalogue::SearchPosition position{.offset = (request.page - 1) * request.limit};
  if (!request.cursor.empty()) {
    const auto read = catalogue::read_cursor(request.cursor, request);
    if (!read) return api::invalid_cursor();
    position = *read;
  }
  std::make_shared<BookSearch>(services, call, std::move(request), position)->start();
  return api::Deferred();
}

}  // namespace bookstore::catalogue_routes
