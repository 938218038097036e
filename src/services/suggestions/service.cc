#include "suggestions/service.h"

#include <set>
#include <utility>

#include "base/status.h"
#include "ids/ids.h"
#include "rpc/call_context.h"
#include "rpc/clean_up.h"
#include "suggestions/ranking/reason.h"

namespace bookstore::suggestions {
namespace {

namespace api = contracts::suggestions;

constexpr uint32_t kLimitMax = 20;
constexpr int kCartMax = 100;  // Maximum number of lines in a checkout.
constexpr size_t kCustomerIdMax = 64;
constexpr size_t kCachedCartMax = 8;  // Larger carts rarely repeat and are not cached.

absl::Status check_limit(uint32_t limit) {
  if (limit >= 1 && limit <= kLimitMax) return absl::OkStatus();
  return rpc::make_error(absl::StatusCode::kInvalidArgument, "bad_limit", "limit must be 1 to 20");
}

absl::Status bad_book_id() {
  return rpc::make_error(absl::StatusCode::kInvalidArgument, "bad_book_id",
                         "a book id must be 1 to 64 letters, digits or _.-");
}

// Returns the distinct ids.
absl::StatusOr<std::vector<std::string>> read_cart(
    const google::protobuf::RepeatedPtrField<std::string>& book_ids) {
  if (book_ids.empty() || book_ids.size() > kCartMax) {
    return rpc::make_error(absl::StatusCode::kInvalidArgument, "bad_cart",
                           "a cart must have 1 to 100 books");
  }
  std::vector<std::string> books;
  std::set<std::string> seen;
  for (const std::string& id : book_ids) {
    if (!ids::valid_book_id(id)) return bad_book_id();
    if (seen.insert(id).second) books.push_back(id);
  }
  return books;
}

telemetry::Counter& request_counter(telemetry::Registry& metrics, const char* result) {
  return metrics.counter("bookstore_suggestions_requests_total",
                         "Recommendation requests, by result.", {{"result", result}});
}

absl::Status check_customer(const std::string& customer_id) {
  if (customer_id.size() <= kCustomerIdMax) return absl::OkStatus();
  return rpc::make_error(absl::StatusCode::kInvalidArgument, "bad_customer_id",
                         "a customer id must be at most 64 characters");
}

api::Reason::Kind kind_of(Reason::Kind kind) {
  switch (kind) {
    case Reason::Kind::kBoughtTogether:
      return api::Reason::KIND_BOUGHT_TOGETHER;
    case Reason::Kind::kSimilar:
      return api::Reason::KIND_SIMILAR;
    case Reason::Kind::kBecauseYouBought:
      return api::Reason::KIND_BECAUSE_YOU_BOUGHT;
    case Reason::Kind::kPopular:
      return api::Reason::KIND_POPULAR;
  }
  return api::Reason::KIND_UNSPECIFIED;
}

void fill(Reason reason, api::Reason& out) {
  out.set_kind(kind_of(reason.kind));
  out.set_book_id(std::move(reason.book_id));
  out.set_title(std::move(reason.title));
  out.set_customers(static_cast<uint64_t>(reason.buyers));
  for (std::string& subject : reason.subjects) out.add_subjects(std::move(subject));
  out.set_author(std::move(reason.author));
  out.set_next_volume(reason.next_volume);
}

api::SuggestReply reply_of(std::vector<Suggestion> suggestions) {
  api::SuggestReply reply;
  for (Suggestion& suggestion : suggestions) {
    api::Suggestion* out = reply.add_suggestions();
    out->set_book_id(std::move(suggestion.book.id));
    out->set_title(std::move(suggestion.book.title));
    for (std::string& author : suggestion.book.authors) out->add_authors(std::move(author));
    out->set_score(suggestion.score);
    out->set_reason(format_reason(suggestion.reason));
    fill(std::move(suggestion.reason), *out->mutable_because());
  }
  return reply;
}

}  // namespace

Service::Service(Config config, Store& store, Recommender recommender, const base::Clock& clock,
                 telemetry::Registry& metrics)
    : store_(store),
      multilingual_store_(config.multilingual_store),
      recommender_(std::move(recommender)),
      clock_(clock),
      carts_({.lifetime_ms = config.order_lifetime_ms, .capacity = config.orders_max}),
      reply_cache_({.lifetime_ms = config.cache_lifetime_ms, .capacity = config.cache_entries_max}),
      succeeded_(request_counter(metrics, "ok")),
      empty_(request_counter(metrics, "empty")),
      failed_(request_counter(metrics, "failed")),
      recommend_seconds_(
          metrics.histogram("bookstore_suggestions_recommend_duration_seconds",
                            "Time to retrieve and rank recommendations on a cache miss.")) {
  telemetry::Gauge& orders = metrics.gauge("bookstore_suggestions_orders",
                                           "Orders whose cart is held in memory for Suggest.");
  metrics.on_collect([this, &orders] { orders.set(static_cast<double>(carts_.size())); });
}

void Service::register_on(rpc::Server& server) {
  // Init only stores ids in memory, so it runs inline. The other methods block on the database.
  server.handle_async(api::kInit, [this](const auto& call, const InitRequest& request,
                                         const auto& respond) { respond(init(*call, request)); });
  server.handle(api::kSuggest, [this](rpc::ServerCall& call, const SuggestRequest& request) {
    return suggest(call, request);
  });
  server.handle(api::kSimilar, [this](rpc::ServerCall& call, const SimilarRequest& request) {
    return similar(call, request);
  });
  server.handle(api::kRecommend, [this](rpc::ServerCall& call, const RecommendRequest& request) {
    return recommend(call, request);
  });
  server.handle(api::kIndexStatus, [this](rpc::ServerCall& call, const api::IndexStatusRequest&) {
    return index_status(call);
  });
}

void Service::forget(const std::string& order_id, checkers::Epoch epoch) {
  carts_.erase(rpc::key_text(order_id, epoch));
}

absl::StatusOr<Service::InitReply> Service::init(const rpc::ServerCall& call,
                                                 const InitRequest& request) {
  BOOKSTORE_RETURN_IF_ERROR(rpc::check_same_order(call, request.order()));
  BOOKSTORE_ASSIGN_OR_RETURN(auto books, read_cart(request.book_ids()));
  BOOKSTORE_RETURN_IF_ERROR(check_customer(request.customer_id()));
  Cart cart{.books = std::move(books), .customer_id = request.customer_id()};
  const bool cached = carts_.put(rpc::key_text(request.order()),
                                 std::make_shared<const Cart>(std::move(cart)), clock_.steady_ms());
  if (!cached) return rpc::too_many_orders();
  return InitReply();
}

absl::StatusOr<Service::SuggestReply> Service::suggest(const rpc::ServerCall& call,
                                                       const SuggestRequest& request) {
  BOOKSTORE_RETURN_IF_ERROR(rpc::check_same_order(call, request.order()));
  BOOKSTORE_RETURN_IF_ERROR(check_limit(request.limit()));
  const auto cart = carts_.find(rpc::key_text(request.order()), clock_.steady_ms());
  if (!cart) return rpc::unknown_order();
  const Cart& stored_cart = **cart;
  return cached_reply({.books = stored_cart.books,
                       .customer_id = stored_cart.customer_id,
                       .use_history = true,
                       .limit = request.limit()},
                      call.deadline());
}

absl::StatusOr<Service::SuggestReply> Service::similar(const rpc::ServerCall& call,
                                                       const SimilarRequest& request) {
  BOOKSTORE_RETURN_IF_ERROR(check_limit(request.limit()));
  BOOKSTORE_RETURN_IF_ERROR(check_customer(request.customer_id()));
  if (!ids::valid_book_id(request.book_id())) return bad_book_id();
  return cached_reply({.books = {request.book_id()},
                       .customer_id = request.customer_id(),
                       .use_history = false,
                       .limit = request.limit()},
                      call.deadline());
}

absl::StatusOr<Service::SuggestReply> Service::recommend(const rpc::ServerCall& call,
                                                         const RecommendRequest& request) {
  BOOKSTORE_RETURN_IF_ERROR(check_limit(request.limit()));
  BOOKSTORE_RETURN_IF_ERROR(check_customer(request.customer_id()));
  Recommender::Query query{.books = {},
                           .customer_id = request.customer_id(),
                           .use_history = true,
                           .limit = request.limit()};
  if (request.book_ids().empty()) return compute_reply(query, call.deadline());
  BOOKSTORE_ASSIGN_OR_RETURN(query.books, read_cart(request.book_ids()));
  return cached_reply(query, call.deadline());
}

// Serves small anonymous carts from the cache. Popular books are in many carts, and computing
// recommendations is the most expensive part of a checkout.
absl::StatusOr<Service::SuggestReply> Service::cached_reply(const Recommender::Query& query,
                                                            base::Deadline deadline) {
  if (!query.customer_id.empty() || query.books.size() > kCachedCartMax) {
    return compute_reply(query, deadline);
  }
  std::string key = (query.use_history ? "cart " : "page ") + std::to_string(query.limit);
  for (const std::string& book_id : query.books) key += ' ' + book_id;
  const auto cached = reply_cache_.find(key, clock_.steady_ms());
  if (cached && still_sellable(**cached, deadline)) {
    ((*cached)->suggestions().empty() ? empty_ : succeeded_).increment();
    return **cached;
  }
  auto found = compute_reply(query, deadline);
  if (found.ok()) {
    // A full cache is harmless: the reply is computed again next time.
    static_cast<void>(
        reply_cache_.put(key, std::make_shared<const SuggestReply>(*found), clock_.steady_ms()));
  }
  return found;
}

bool Service::still_sellable(const SuggestReply& reply, base::Deadline deadline) {
  std::vector<std::string> book_ids;
  for (const auto& suggestion : reply.suggestions()) book_ids.push_back(suggestion.book_id());
  if (book_ids.empty()) return true;
  const auto sellable = recommender_.sellable(book_ids, deadline);
  return sellable.ok() && sellable->size() == book_ids.size();
}

absl::StatusOr<Service::SuggestReply> Service::compute_reply(const Recommender::Query& query,
                                                             base::Deadline deadline) {
  const base::SteadyMs started_ms = clock_.steady_ms();
  auto found = recommender_.suggest(query, deadline);
  recommend_seconds_.observe(static_cast<double>(clock_.steady_ms() - started_ms) / 1'000);
  if (!found.ok()) {
    if (!absl::IsNotFound(found.status())) failed_.increment();
    return found.status();
  }
  (found->empty() ? empty_ : succeeded_).increment();
  return reply_of(*std::move(found));
}

absl::StatusOr<Service::IndexStatusReply> Service::index_status(const rpc::ServerCall& call) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto status, store_.index_status(call.deadline()));
  IndexStatusReply reply;
  reply.set_books(status.book_count);
  reply.set_indexed(status.indexed);
  reply.set_model_revision(store_.model_revision());
  if (multilingual_store_ == nullptr) return reply;
  BOOKSTORE_ASSIGN_OR_RETURN(const auto multilingual,
                             multilingual_store_->index_status(call.deadline()));
  reply.set_multilingual_indexed(multilingual.indexed);
  return reply;
}

}  // namespace bookstore::suggestions
