#pragma once

#include <memory>
#include <mutex>

#include "absl/status/statusor.h"
#include "base/clock.h"
#include "base/expiring_map.h"
#include "causality/order_lifecycle.h"
#include "contracts/methods.h"
#include "crypto/secret.h"
#include "fraud_detection/active_rules.h"
#include "fraud_detection/counters.h"
#include "fraud_detection/history.h"
#include "fraud_detection/ip_countries.h"
#include "fraud_detection/scorer.h"
#include "fraud_detection/subject_keys.h"
#include "rpc/server.h"
#include "telemetry/metrics.h"

namespace bookstore::fraud_detection {

// The rules behind gRPC. Init counts the attempt, ScoreOrder judges it, Report counts a decline.
// An order's data is kept from Init to its score; the counters are in memory, and in the history if
// there is one. Nothing here waits for a database.
class Service {
 public:
  struct Config {
    base::DurationMs order_lifetime_ms = 60'000;  // longer than any checkout's deadline
    size_t orders_max = 100'000;                  // then Init is refused
    Counters::Config counters = {};
  };
  // All references outlive the service, the service the server.
  struct Parts {
    const base::Clock& clock;
    telemetry::Registry& metrics;
    const crypto::Secret& platform_key;
    RulesBook& rules;
    const IpCountries& ip_countries;
  };
  Service(Config config, Parts parts);

  void register_on(rpc::Server& server);
  // What the history read; before serving or while it runs.
  void load(const History::Page& page);
  // From now on attempts are written through, and without it scores say that they are degraded.
  // Before register_on; outlives the service's last call.
  void use_history(History& history) { history_ = &history; }
  // For the metrics of reloads.
  void reloaded(const absl::Status& status);
  // The order's work is over: drops what Init brought. Any thread.
  void forget(const std::string& order_id, causality::Epoch epoch);

 private:
  using InitRequest = contracts::fraud::InitRequest;
  using InitReply = contracts::fraud::InitReply;
  using ScoreOrderRequest = contracts::fraud::ScoreOrderRequest;
  using ScoreOrderReply = contracts::fraud::ScoreOrderReply;
  using ReportRequest = contracts::fraud::ReportRequest;
  using ReportReply = contracts::fraud::ReportReply;

  // Between Init and its score.
  struct Pending {
    InitRequest request;
    Attempt attempt;
  };

  absl::StatusOr<InitReply> init(const rpc::ServerCall& call, InitRequest request);
  absl::StatusOr<ScoreOrderReply> score_order(const rpc::ServerCall& call,
                                              const ScoreOrderRequest& request);
  absl::StatusOr<ReportReply> report(const ReportRequest& request);
  Attempt attempt_of(const InitRequest& request) const;
  // Now, for counting how often in how long: a wall clock that is set makes nobody look busy.
  base::WallMs counted_at_ms() const;
  ScoreOrderReply judge(const Pending& pending);
  Features features_of(const Pending& order);
  void count_verdicts(const Score& score, const Score* shadow);

  const Config config_;
  const base::Clock& clock_;
  const base::WallMs started_wall_ms_ = clock_.wall_ms();
  const base::SteadyMs started_ms_ = clock_.steady_ms();
  const SubjectKeys keys_;
  RulesBook& rules_;
  const IpCountries& ip_countries_;
  History* history_ = nullptr;
  base::ExpiringMap<std::shared_ptr<const Pending>> orders_;
  std::mutex counters_mutex_;  // guards counters_
  Counters counters_;
  // By verdict; of the rules and of the shadow.
  std::array<telemetry::Counter*, 3> scored_{};
  std::array<telemetry::Counter*, 3> shadow_scored_{};
  telemetry::Counter& shadow_differs_;
  telemetry::Counter& declines_;
  telemetry::Counter& degraded_;
  telemetry::Counter& reloads_;
  telemetry::Counter& bad_reloads_;
};

// What the history counts, as metrics. Both outlive the last render.
void export_metrics(const History& history, telemetry::Registry& metrics);

}  // namespace bookstore::fraud_detection
