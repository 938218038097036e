#pragma once

#include <memory>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "base/clock.h"
#include "base/expiring_map.h"
#include "checkers/order_lifecycle.h"
#include "contracts/methods.h"
#include "rpc/server.h"
#include "suggestions/recommender.h"
#include "suggestions/vectors/store.h"
#include "telemetry/metrics.h"

namespace bookstore::suggestions {

// Implements the recommendation RPCs of bookstore.suggestions.v1.Suggestions (for Search, see
// search_service.h):
// - Init stores the cart of a checkout in memory, and Suggest returns recommendations for it.
// - Similar returns recommendations for one book, and Recommend for a customer's past purchases.
// - IndexStatus returns how many books have an up-to-date embedding.
//
// A cart has 1 to 100 books, and a request's limit is 1 to 20. All RPCs except Init block on the
// database. Thread-safe. All arguments must outlive the service, which must outlive the server.
class Service {
 public:
  struct Config {
    // A cart's lifetime; exceeds any checkout deadline.
    base::DurationMs order_lifetime_ms = 60'000;
    size_t orders_max = 100'000;  // Carts held; Init fails at this limit.
    // Lifetime of cached replies for anonymous shoppers. A cached reply is not used if one of its
    // books has sold out, but it may contain outdated book details.
    base::DurationMs cache_lifetime_ms = 60'000;
    size_t cache_entries_max = 2'000;     // At this limit, new replies are not cached.
    Store* multilingual_store = nullptr;  // For IndexStatus; null without a multilingual model.
  };
  Service(Config config, Store& store, Recommender recommender, const base::Clock& clock,
          telemetry::Registry& metrics);

  void register_on(rpc::Server& server);
  // Drops the cart that Init stored, if any. Called when the order's checkout has ended. `epoch`
  // distinguishes separate checkout runs of the same order.
  void forget(const std::string& order_id, checkers::Epoch epoch);

 private:
  using InitRequest = contracts::suggestions::InitRequest;
  using InitReply = contracts::suggestions::InitReply;
  using SuggestRequest = contracts::suggestions::SuggestRequest;
  using SimilarRequest = contracts::suggestions::SimilarRequest;
  using RecommendRequest = contracts::suggestions::RecommendRequest;
  using SuggestReply = contracts::suggestions::SuggestReply;
  using IndexStatusReply = contracts::suggestions::IndexStatusReply;
  struct Cart {
    std::vector<std::string> books;
    std::string customer_id;
  };

  absl::StatusOr<InitReply> init(const rpc::ServerCall& call, const InitRequest& request);
  absl::StatusOr<SuggestReply> suggest(const rpc::ServerCall& call, const SuggestRequest& request);
  absl::StatusOr<SuggestReply> similar(const rpc::ServerCall& call, const SimilarRequest& request);
  absl::StatusOr<IndexStatusReply> index_status(const rpc::ServerCall& call);
  absl::StatusOr<SuggestReply> recommend(const rpc::ServerCall& call,
                                         const RecommendRequest& request);
  absl::StatusOr<SuggestReply> cached_reply(const Recommender::Query& query,
                                            base::Deadline deadline);
  absl::StatusOr<SuggestReply> compute_reply(const Recommender::Query& query,
                                             base::Deadline deadline);
  bool still_sellable(const SuggestReply& reply, base::Deadline deadline);

  Store& store_;
  Store* const multilingual_store_;
  Recommender recommender_;
  const base::Clock& clock_;
  base::ExpiringMap<std::shared_ptr<const Cart>> carts_;
  base::ExpiringMap<std::shared_ptr<const SuggestReply>> reply_cache_;
  telemetry::Counter& succeeded_;
  telemetry::Counter& empty_;
  telemetry::Counter& failed_;
  telemetry::Histogram& recommend_seconds_;
};

}  // namespace bookstore::suggestions
