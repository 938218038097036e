#include "orchestrator/catalogue_api/book_search.h"

#include <algorithm>
#include <mutex>
#include <set>
#include <unordered_map>

#include "catalogue/isbn.h"
#include "catalogue/search/keyword_search.h"
#include "catalogue/search/rank_fusion.h"
#include "catalogue/search/search_cursor.h"
#include "contracts/methods.h"
#include "orchestrator/catalogue_api/book_page.h"
#include "telemetry/throttle.h"

namespace bookstore::orchestrator {
namespace {

using Words = absl::StatusOr<catalogue::KeywordSearch::Answer>;
using Meaning = absl::StatusOr<contracts::suggestions::SearchReply>;

constexpr size_t kNearMissesMax = 5;
constexpr base::DurationMs kMeaningMs = 500;  // After this, only the keyword results are used.

// Results of the two search methods. Each is empty until it arrives.
struct Heard {
  std::optional<Words> words;
  std::optional<Meaning> meaning;
};

catalogue::SearchLists lists_of(Heard heard) {
  catalogue::SearchLists lists{.named = std::move((*heard.words)->named),
                               .words = std::move((*heard.words)->found),
                               .known = (*heard.words)->known};
  if (!heard.meaning || !heard.meaning->ok()) return lists;
  lists.meaning.emplace();
  for (const auto& hit : (*heard.meaning)->hits())
    lists.meaning->push_back({hit.book_id(), hit.similarity()});
  lists.meaning_complete = (*heard.meaning)->complete();
  return lists;
}

// State of one search in flight. The keyword and semantic results arrive on different threads, and
// the last to arrive triggers the response. If filters are set, the first page also runs the search
// without them, which is needed to count the matches for the other filter values.
class BookSearch : public std::enable_shared_from_this<BookSearch> {
 public:
  BookSearch(const Shop& shop, std::shared_ptr<http::Exchange> exchange,
             catalogue::BrowseRequest request, catalogue::SearchPosition position)
      : shop_(shop),
        exchange_(std::move(exchange)),
        request_(std::move(request)),
        position_(position),
        deadline_(shop.within(Shop::kReadMs)),
        meaning_wanted_(request_.mode != catalogue::SearchMode::kKeyword &&
                        !catalogue::read_isbn(request_.question)),
        meaning_asked_(meaning_wanted_ && position_.semantic),
        wide_asked_(request_.filters.any() && request_.page == 1 && request_.cursor.empty()) {}

  void start() {
    if (meaning_asked_ && wide_asked_) ask_for_meaning({}, &BookSearch::wide_);
    if (meaning_asked_) ask_for_meaning(request_.filters, &BookSearch::found_);
    on_database(shop_, exchange_, [self = shared_from_this()] {
      const auto search = [&](const catalogue::Filters& filters) {
        return catalogue::KeywordSearch(self->shop_.searches)
            .search(self->request_.question, filters, self->deadline_);
      };
      if (self->wide_asked_) self->arrived(&BookSearch::wide_, search({}), std::nullopt);
      Words words = search(self->request_.filters);
      if (self->arrived(&BookSearch::found_, std::move(words), std::nullopt)) self->answer();
    });
  }

 private:
  void ask_for_meaning(const catalogue::Filters& filters, Heard BookSearch::*where) {
    contracts::suggestions::SearchRequest request;
    request.set_question(request_.question);
    request.set_limit(catalogue::kListDepth);
    if (filters.language) request.set_language(*filters.language);
    if (filters.subject) request.set_subject(*filters.subject);
    if (filters.price_minor_max) request.set_price_minor_max(*filters.price_minor_max);
    if (filters.author) request.set_author(*filters.author);
    request.set_in_stock(filters.in_stock);
    shop_.suggestions.call(contracts::suggestions::kSearch, request,
                           {.deadline = shop_.within(kMeaningMs),
                            .traceparent = exchange_->request().traceparent,
                            .idempotent = true},
                           [self = shared_from_this(), where](Meaning meaning) {
                             if (!self->arrived(where, std::nullopt, std::move(meaning))) return;
                             on_database(self->shop_, self->exchange_, [self] { self->answer(); });
                           });
  }

  // Stores a result. Returns true if no other result is outstanding.
  bool arrived(Heard BookSearch::*where, std::optional<Words> words,
               std::optional<Meaning> meaning) {
    const std::lock_guard lock(mutex_);
    Heard& heard = this->*where;
    if (words) heard.words = std::move(words);
    if (meaning) heard.meaning = std::move(meaning);
    const auto complete = [this](const Heard& all) {
      return all.words && (all.meaning || !meaning_asked_);
    };
    return complete(found_) && (!wide_asked_ || complete(wide_));
  }

  // Ranks the results and responds. Runs on a database thread after all results have arrived, so it
  // needs no lock.
  void answer() {
    if (!found_.words->ok()) return refuse_read(*exchange_, found_.words->status());
    if (found_.meaning && !found_.meaning->ok()) {
      telemetry::Throttle("semantic_search_failed", "", 5'000)
          .log(telemetry::Level::kWarning, {{"reason", found_.meaning->status().ToString()}});
    }
    BookPage page{.degraded = std::vector<std::string>(), .read_as = (*found_.words)->read_as};
    catalogue::SearchLists lists = lists_of(std::move(found_));
    position_.semantic = lists.meaning.has_value();
    const bool degraded = meaning_wanted_ && !(lists.meaning && lists.meaning_complete);
    const auto near = catalogue::near_misses(lists, kNearMissesMax);
    std::set<std::string> worded(lists.named.begin(), lists.named.end());
    for (const catalogue::Found& found : lists.words) worded.insert(found.id);
    auto ranked = catalogue::rank_answers(request_.mode, std::move(lists));
    // With an explicit sort order, drop semantic-only matches. Otherwise a loosely related book
    // could come first, for example because it is the cheapest.
    if (request_.sort != catalogue::Sort::kUsual && !worded.empty())
      std::erase_if(ranked, [&](const std::string& id) { return !worded.contains(id); });
    if (degraded) page.degraded->push_back("semantic");
    count(ranked, page);
    if (!read_page(ranked, ranked.empty() ? near : std::vector<std::string>(), page)) return;
    answer_page(shop_, exchange_, request_, page, deadline_);
  }

  // Counts the filter values among the results of the unfiltered search.
  void count(const std::vector<std::string>& ranked, BookPage& page) {
    if (wide_asked_ && !wide_.words->ok()) return;
    page.counts = counts_or_none(
        shop_, request_,
        wide_asked_ ? catalogue::rank_answers(request_.mode, lists_of(std::move(wide_))) : ranked,
        deadline_);
    if (page.counts) page.counts->total = static_cast<int64_t>(ranked.size());
  }

  // Loads the books of the requested page. On a database error, responds and returns false.
  bool read_page(const std::vector<std::string>& ranked, const std::vector<std::string>& near,
                 BookPage& page) {
    const size_t first = std::min(position_.offset, ranked.size());
    const size_t last = std::min(first + request_.limit, ranked.size());
    const bool all = request_.sort != catalogue::Sort::kUsual;  // Sorting needs all books.
    std::vector<std::string> ids = all ? ranked : slice(ranked, first, last);
    auto books = read_books(ids);
    auto near_books = read_books(near);
    if (!books || !near_books) return false;
    if (all) {
      catalogue::sort_books(*books, request_.sort);
      *books = slice(*books, first, last);
    }
    page.books = std::move(*books);
    page.near = std::move(*near_books);
    if (last < ranked.size())
      page.next_cursor = catalogue::write_cursor({last, position_.semantic}, request_);
    return true;
  }

  template <class T>
  static std::vector<T> slice(const std::vector<T>& all, size_t first, size_t last) {
    const auto at = [&](size_t place) {
      return all.begin() + static_cast<ptrdiff_t>(std::min(place, all.size()));
    };
    return {at(first), at(last)};
  }

  std::optional<std::vector<catalogue::ListedBook>> read_books(
      const std::vector<std::string>& ids) {
    if (ids.empty()) return std::vector<catalogue::ListedBook>();
    auto books = shop_.catalogue.get_all(ids, deadline_);
    if (books.ok()) return in_order_of(ids, std::move(*books));
    refuse_read(*exchange_, books.status());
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

  const Shop& shop_;
  const std::shared_ptr<http::Exchange> exchange_;
  const catalogue::BrowseRequest request_;
  catalogue::SearchPosition position_;
  const base::Deadline deadline_;
  const bool meaning_wanted_;  // The mode includes it and the query is not an ISBN.
  const bool meaning_asked_;  // Wanted, and the previous page used it too.
  const bool wide_asked_;  // Also search without the filters.
  std::mutex mutex_;  // Guards the results until all have arrived.
  Heard found_, wide_;
};

}  // namespace

void search_books(const Shop& shop, const std::shared_ptr<http::Exchange>& exchange,
                  catalogue::BrowseRequest request) {
  catalogue::SearchPosition position{.offset = (request.page - 1) * request.limit};
  if (!request.cursor.empty()) {
    const auto read = catalogue::read_cursor(request.cursor, request);
    if (!read) return refuse_cursor(*exchange);
    position = *read;
  }
  std::make_shared<BookSearch>(shop, exchange, std::move(request), position)->start();
}

}  // namespace bookstore::orchestrator
