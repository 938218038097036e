#pragma once

#include <memory>
#include <mutex>

#include "absl/status/statusor.h"
#include "base/clock.h"
#include "contracts/methods.h"
#include "crypto/secret.h"
#include "fraud_detection/active_rules.h"
#include "fraud_detection/counters.h"
#include "fraud_detection/history.h"
#include "fraud_detection/ip_countries.h"
#include "fraud_detection/scorer.h"
#include "fraud_detection/state/assessment_writer.h"
#include "fraud_detection/state/stored_state.h"
#include "fraud_detection/subject_keys.h"
#include "rpc/server.h"
#include "telemetry/metrics.h"

namespace bookstore::fraud_detection {

// The FraudDetection gRPC service, which scores the fraud risk of each checkout. Init counts the
// purchase attempt and scores the order, and Report counts card declines. The velocity counters
// (recent attempts and declines per card, e-mail, address, network and recipient) are in memory and
// are optionally persisted in the attempt history (history.h), so no call blocks on the database.
// Thread-safe once registered.
//
// An Attempt (counters.h) is one purchase attempt by a shopper. It is counted once, even if Init is
// repeated in several epochs, which are the (order attempt, restart) pairs of a checkout. A shadow
// model, or else a shadow rule set, also scores each order. That score is stored and counted, but
// never affects a verdict.
class Service {
 public:
  struct Config {
    Counters::Config counters = {};
  };
  // All referenced objects must outlive the service, and the service must outlive the server.
  struct Dependencies {
    const base::Clock& clock;
    telemetry::Registry& metrics;
    const crypto::Secret& fraud_key;  // Secret under which identifiers are hashed.
    ActiveRules& rules;
    const IpCountries& ip_countries;
  };
  Service(Config config, Dependencies dependencies);

  void register_on(rpc::Server& server);
  // Adds a page from the attempt history to the counters. May be called while the service is
  // serving.
  void load(const History::Page& page);
  // Writes attempts and declines to `history`, and marks scores as degraded while it is
  // unavailable. Call before register_on(). `history` must outlive the last RPC.
  void use_history(History& history) { history_ = &history; }
  // Scores with the labels, lists and models of `stored`, and passes each assessment to `writer`.
  // Call before register_on(). Both must outlive the last RPC.
  void use_store(const StoredState& stored, AssessmentWriter& writer) {
    stored_ = &stored;
    writer_ = &writer;
  }
  const SubjectKeys& keys() const { return keys_; }
  // Logs and counts the result of a rules reload.
  void on_rules_reloaded(const absl::Status& status);
  // Hashes identifiers under `fraud_key` from now on. A different key restarts the counters.
  void replace_key(const crypto::Secret& fraud_key) { keys_.replace(fraud_key); }

 private:
  using InitRequest = contracts::fraud::InitRequest;
  using InitReply = contracts::fraud::InitReply;
  using OrderScore = contracts::fraud::OrderScore;
  using ReportRequest = contracts::fraud::ReportRequest;
  using ReportReply = contracts::fraud::ReportReply;

  absl::StatusOr<InitReply> init(const rpc::ServerCall& call, const InitRequest& request);
  absl::StatusOr<ReportReply> report(const ReportRequest& request);
  Attempt attempt_of(const InitRequest& request) const;
  // Returns the current time for the velocity counters: the wall time at startup plus the elapsed
  // monotonic time. A step of the wall clock therefore cannot inflate a window.
  base::WallMs counter_time_ms() const;
  OrderScore score_order(const InitRequest& request, const Attempt& attempt);
  Features features_of(const InitRequest& request, const Attempt& attempt,
                       const EvidenceIndex& evidence, const RuleSet& rules);

  const base::Clock& clock_;
  const base::WallMs started_wall_ms_ = clock_.wall_ms();
  const base::SteadyMs started_ms_ = clock_.steady_ms();
  SubjectKeys keys_;
  ActiveRules& rules_;
  const IpCountries& ip_countries_;
  History* history_ = nullptr;
  const StoredState* stored_ = nullptr;
  AssessmentWriter* writer_ = nullptr;
  std::mutex counters_mutex_;  // Guards counters_.
  Counters counters_;
  // Orders scored by the active and by the shadow scorer, indexed by verdict.
  std::array<telemetry::Counter*, 3> scored_{};
  std::array<telemetry::Counter*, 3> shadow_scored_{};
  telemetry::Counter& shadow_differs_;
  telemetry::Counter& declines_;
  telemetry::Counter& degraded_;
  telemetry::Counter& reloads_;
  telemetry::Counter& rejected_reloads_;
};

}  // namespace bookstore::fraud_detection
