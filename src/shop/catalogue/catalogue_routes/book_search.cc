#include "orchestrator/catalogue_api/book_search.h"

#include <algorithm>
#include <mutex>
#include <set>
#include <unordered_map>

#include "catalogue/book_names.h"
#include "catalogue/search/keyword_search.h"
#include "catalogue/search/rank_fusion.h"
#include "catalogue/search/trade_numbers.h"
#include "contracts/methods.h"
#include "orchestrator/catalogue_api/book_page.h"
#include "telemetry/throttle.h"

namespace bookstore::orchestrator {
namespace {

using KeywordResult = absl::StatusOr<catalogue::KeywordSearch::Result>;
using SemanticResult = absl::StatusOr<contracts::suggestions::SearchReply>;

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
                               .known_term_share = (*results.keyword)->known_term_share};
  if (!results.semantic || !results.semantic->ok()) return lists;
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
  BookSearch(const RouteContext& context, std::shared_ptr<http::Exchange> exchange,
             catalogue::BrowseRequest request, catalogue::SearchPosition position)
      : context_(context),
        exchange_(std::move(exchange)),
        request_(std::move(request)),
        position_(position),
        deadline_(context.deadline_after(RouteContext::kReadTimeoutMs)),
        semantic_wanted_(request_.mode != catalogue::SearchMode::kKeyword &&
                         !catalogue::read_trade_numbers(request_.query).certain),
        semantic_requested_(semantic_wanted_ && position_.semantic),
        unfiltered_requested_(request_.filters.any() && request_.page == 1 &&
                              request_.cursor.empty()) {}

  void start() {
    if (semantic_requested_ && unfiltered_requested_)
      start_semantic_search({}, &BookSearch::unfiltered_);
    if (semantic_requested_) start_semantic_search(request_.filters, &BookSearch::filtered_);
    run_on_catalogue_thread(context_, exchange_, [self = shared_from_this()] {
      const auto search = [&](const catalogue::Filters& filters) {
        return catalogue::KeywordSearch(self->context_.search_pool)
            .search(self->request_.query, filters, self->deadline_);
      };
      if (self->unfiltered_requested_)
        self->store_result(&BookSearch::unfiltered_, search({}), std::nullopt);
      KeywordResult keyword = search(self->request_.filters);
      if (self->store_result(&BookSearch::filtered_, std::move(keyword), std::nullopt))
        self->respond();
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
    context_.suggestions.call(
        contracts::suggestions::kSearch, request,
        {.deadline = context_.deadline_after(kSemanticTimeoutMs),
         .traceparent = exchange_->request().traceparent,
         .idempotent = true},
        [self = shared_from_this(), destination](SemanticResult semantic) {
          if (!self->store_result(destination, std::nullopt, std::move(semantic))) return;
          run_on_catalogue_thread(self->context_, self->exchange_, [self] { self->respond(); });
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

  // Ranks the results and responds. Runs on a database thread after all results have arrived, so it
  // needs no lock.
  void respond() {
    if (!filtered_.keyword->ok())
      return respond_database_error(*exchange_, filtered_.keyword->status());
    if (filtered_.semantic && !filtered_.semantic->ok()) {
      telemetry::Throttle("semantic_search_failed", "", 5'000)
          .log(telemetry::Level::kWarning, {{"reason", filtered_.semantic->status().ToString()}});
    }
    BookPage page{.degraded = std::vector<std::string>(),
                  .corrected_query = (*filtered_.keyword)->corrected_query};
    catalogue::SearchLists lists = lists_of(std::move(filtered_));
    position_.semantic = lists.semantic.has_value();
    const bool degraded = semantic_wanted_ && !(lists.semantic && lists.semantic_complete);
    const auto near_miss_ids = catalogue::near_misses(lists, kNearMissesMax);
    std::set<std::string> keyword_matches(lists.exact_matches.begin(), lists.exact_matches.end());
    for (const catalogue::ScoredBook& found : lists.keyword) keyword_matches.insert(found.id);
    auto ranked = catalogue::rank_results(request_.mode, std::move(lists));
    // With an explicit sort order, drop semantic-only matches. Otherwise a loosely related book
    // could come first, for example because it is the cheapest.
    if (request_.sort != catalogue::Sort::kDefault && !keyword_matches.empty())
      std::erase_if(ranked, [&](const std::string& id) { return !keyword_matches.contains(id); });
    if (degraded) page.degraded->push_back("semantic");
    count(ranked, page);
    if (!read_page(ranked, ranked.empty() ? near_miss_ids : std::vector<std::string>(), page))
      return;
    respond_with_page(context_, exchange_, request_, page, deadline_);
  }

  // Counts the filter values among the results of the unfiltered search.
  void count(const std::vector<std::string>& ranked, BookPage& page) {
    if (unfiltered_requested_ && !unfiltered_.keyword->ok()) return;
    page.counts = counts_or_none(
        context_, request_,
        unfiltered_requested_
            ? catalogue::rank_results(request_.mode, lists_of(std::move(unfiltered_)))
            : ranked,
        deadline_);
    if (page.counts) page.counts->total = static_cast<int64_t>(ranked.size());
  }

  // Loads the books of the requested page. On a database error, responds and returns false.
  bool read_page(const std::vector<std::string>& ranked,
                 const std::vector<std::string>& near_miss_ids, BookPage& page) {
    const size_t first = std::min(position_.offset, ranked.size());
    const size_t last = std::min(first + request_.limit, ranked.size());
    const bool all = request_.sort != catalogue::Sort::kDefault;  // Sorting needs all books.
    std::vector<std::string> ids = all ? ranked : slice(ranked, first, last);
    auto books = read_books(ids);
    auto near_books = read_books(near_miss_ids);
    if (!books || !near_books) return false;
    if (all) {
      catalogue::sort_books(*books, request_.sort);
      *books = slice(*books, first, last);
    }
    page.books = std::move(*books);
    page.near_misses = std::move(*near_books);
    if (last < ranked.size())
      page.next_cursor = catalogue::write_cursor({last, position_.semantic}, request_);
    return true;
  }

  template <class T>
  static std::vector<T> slice(const std::vector<T>& all, size_t first, size_t last) {
    const auto at = [&](size_t index) {
      return all.begin() + static_cast<ptrdiff_t>(std::min(index, all.size()));
    };
    return {at(first), at(last)};
  }

  std::optional<std::vector<catalogue::ListedBook>> read_books(
      const std::vector<std::string>& ids) {
    if (ids.empty()) return std::vector<catalogue::ListedBook>();
    auto books = context_.catalogue.get_all(ids, deadline_);
    if (books.ok()) return in_order_of(ids, std::move(*books));
    respond_database_error(*exchange_, books.status());
    return std::nullopt;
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

  const RouteContext& context_;
  const std::shared_ptr<http::Exchange> exchange_;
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

void search_books(const RouteContext& context, const std::shared_ptr<http::Exchange>& exchange,
                  catalogue::BrowseRequest request) {
  catalogue::SearchPosition position{.offset = (request.page - 1) * request.limit};
  if (!request.cursor.empty()) {
    const auto read = catalogue::read_cursor(request.cursor, request);
    if (!read) return respond_invalid_cursor(*exchange);
    position = *read;
  }
  std::make_shared<BookSearch>(context, exchange, std::move(request), position)->start();
}

}  // namespace bookstore::orchestrator
