#include "checkout/cleanup/worker.h"

#include <algorithm>
#include <chrono>
#include <latch>
#include <map>
#include <utility>

#include "absl/strings/str_cat.h"
#include "base/backoff.h"
#include "base/status.h"
#include "checkout/cleanup/protocol.h"
#include "contracts/methods.h"
#include "crash/crash_point.h"
#include "orders/cleanup_rows.h"
#include "postgres/outage_log.h"
#include "rpc/client.h"
#include "telemetry/throttle.h"

namespace bookstore::checkout {
namespace {

namespace wire = contracts::clean_up;
using causality::VectorClock;
using orders::CleanupClaim;
using orders::CleanupStep;
using orders::HistoryRow;
using telemetry::Level;

constexpr size_t kBatchMax = 32;
// Longer than all calls and commits of one batch.
constexpr base::DurationMs kLeaseMs = 15'000;
// Keeps a batch within its lease if the failure policy allows longer calls.
constexpr base::DurationMs kCallTimeoutMaxMs = kLeaseMs / 3;
constexpr base::Backoff kCleanupBackoff{.initial_ms = 100, .max_ms = 5'000};
// Polling interval for orders that this process was not notified of.
constexpr base::DurationMs kPollIntervalMs = 1'000;
// This many tries take about a minute (retry_delay_ms). A longer delay is logged as a warning.
constexpr int kDelayWarningTries = 17;
// This many tries take about 40 s, which is longer than a DNS cache usually keeps a result.
constexpr int kUnknownInstanceTries = 13;

VectorClock clock_of(const std::string& bytes) {
  return VectorClock::decode(bytes).value_or(VectorClock());
}

CleanupProtocol::Seal result_of(wire::SealOutcome outcome) {
  switch (outcome) {
    case wire::SEAL_OUTCOME_SEALED:
      return CleanupProtocol::Seal::kSealed;
    case wire::SEAL_OUTCOME_CLEARED:
    case wire::SEAL_OUTCOME_UNKNOWN:
      return CleanupProtocol::Seal::kAbsent;
    default:
      return CleanupProtocol::Seal::kRetryLater;
  }
}

CleanupProtocol::Clear result_of(wire::ClearOutcome outcome) {
  switch (outcome) {
    case wire::CLEAR_OUTCOME_CLEARED:
    case wire::CLEAR_OUTCOME_UNKNOWN:
      return CleanupProtocol::Clear::kAbsent;
    case wire::CLEAR_OUTCOME_CONFLICT:
      return CleanupProtocol::Clear::kConflict;
    default:
      return CleanupProtocol::Clear::kRetryLater;
  }
}

// A checker instance that may hold state for an order.
struct Target {
  rpc::Client* service = nullptr;
  std::string address;
};

bool is_known(const rpc::Client& service, const std::string& address) {
  const auto peers = service.known_peers();
  return std::ranges::find(peers, address, &rpc::Client::Peer::address) != peers.end();
}

// Runs the cleanup protocol for one batch of claimed orders.
class CleanupBatch {
 public:
  CleanupBatch(Context& context, std::vector<CleanupClaim> claims)
      : context_(context), claims_(std::move(claims)) {
    for (const CleanupClaim& claim : claims_) {
      targets_.push_back(targets_of(claim));
      // The host's name has room for three digits, and the number of tries is unlimited.
      orders_.emplace_back(
          absl::StrCat(context_.config.host, "#c", static_cast<uint32_t>(claim.tries) % 1'000),
          clock_of(claim.clock), targets_.back().size(), clock_of(claim.final_clock));
    }
  }

  // Returns the delay until the first unfinished order is due again, or nullopt if all are
  // finished.
  std::optional<base::DurationMs> run() {
    seal();
    if (!write_sealed()) return kLeaseMs;
    clear();
    return write_cleared();
  }

 private:
  using Groups = std::map<std::pair<rpc::Client*, std::string>, std::vector<size_t>>;

  // Returns the instances listed in the row, or all instances if the list is empty because the
  // checks never finished. An unknown instance is skipped, since its state was only in memory. With
  // a DNS name, it first counts as not responding for a while, because the orchestrator that used
  // it may have resolved it earlier than this one.
  std::vector<Target> targets_of(const CleanupClaim& claim) const {
    std::vector<Target> targets;
    const Runner::Services& services = context_.services;
    for (rpc::Client* service : {&services.verification, &services.fraud, &services.suggestions}) {
      if (claim.instances.empty()) {
        for (const auto& [name, address] : service->known_peers())
          targets.push_back({service, address});
      }
      const std::string prefix = service->peer() + "=";
      const bool may_appear = service->has_dns_name() && claim.tries < kUnknownInstanceTries;
      for (const std::string& instance : claim.instances) {
        if (!instance.starts_with(prefix)) continue;
        const std::string address = instance.substr(prefix.size());
        if (rpc::is_dns_name(address)) continue;  // No call was sent.
        if (may_appear || is_known(*service, address)) targets.push_back({service, address});
      }
    }
    return targets;
  }

  size_t target_at(size_t order, const Groups::key_type& instance) const {
    const auto& targets = targets_[order];
    return static_cast<size_t>(std::find_if(targets.begin(), targets.end(),
                                            [&](const Target& target) {
                                              return target.service == instance.first &&
                                                     target.address == instance.second;
                                            }) -
                               targets.begin());
  }

  template <class Needs>
  Groups group(Needs needs) const {
    Groups groups;
    for (size_t order = 0; order < orders_.size(); ++order) {
      for (size_t target = 0; target < targets_[order].size(); ++target) {
        if (!needs(orders_[order], target)) continue;
        groups[{targets_[order][target].service, targets_[order][target].address}].push_back(order);
      }
    }
    std::erase_if(groups,
                  [](const auto& one) { return !is_known(*one.first.first, one.first.second); });
    return groups;
  }

  // Sends one call per instance, in parallel, and waits for all of them.
  template <class M, class Fill, class Read>
  void call_all(const M& method, const Groups& groups, Fill fill, Read read) {
    std::vector<absl::StatusOr<typename M::Reply>> replies(
        groups.size(), absl::UnknownError("call not completed"));
    std::latch ended(static_cast<ptrdiff_t>(groups.size()));
    size_t at = 0;
    for (const auto& [instance, members] : groups) {
      typename M::Request request;
      for (const size_t order : members) fill(order, instance.first->peer(), *request.add_orders());
      // The call has no vector clock of its own; each entry carries its order's clock.
      instance.first->call(
          method, request,
          {.deadline = base::Deadline::after(context_.services.clock, kCallTimeoutMaxMs),
           .idempotent = true,
           .instance = instance.second},
          [&replies, &ended, at](absl::StatusOr<typename M::Reply> reply) {
            replies[at] = std::move(reply);
            ended.count_down();
          });
      context_.counters.cleanup_calls.increment();
      ++at;
    }
    ended.wait();
    at = 0;
    for (const auto& [instance, members] : groups) {
      const auto& reply = replies[at++];
      if (!reply.ok()) continue;
      std::map<std::string, size_t> by_id;
      for (const size_t order : members) by_id[claims_[order].order_id.value] = order;
      for (const auto& result : reply->orders()) {
        const auto order = by_id.find(result.order_id());
        if (order == by_id.end()) continue;
        read(order->second, target_at(order->second, instance), result);
      }
    }
  }

  void seal() {
    const Groups groups =
        group([](const CleanupProtocol& order, size_t target) { return order.needs_seal(target); });
    call_all(
        wire::kSeal, groups,
        [this](size_t order, const std::string& peer, wire::SealOrder& out) {
          out.set_order_id(claims_[order].order_id.value);
          out.set_attempt(static_cast<uint32_t>(claims_[order].checked_attempt));
          out.set_clock(orders_[order].send_seal(peer).encode());
        },
        [this](size_t order, size_t target, const wire::SealedOrder& result) {
          const auto clock = VectorClock::decode(result.clock());
          const auto events = causality::decode_events(result.host(), result.events());
          const auto verdict = result_of(result.outcome());
          if (!clock || !events) return;  // Treat a malformed entry as no response.
          orders_[order].on_seal(target, targets_[order][target].service->peer(), verdict, *clock);
          if (verdict != CleanupProtocol::Seal::kSealed) return;
          histories_.push_back({claims_[order].order_id.value, claims_[order].checked_attempt,
                                result.host(), result.events()});
        });
  }

  // Makes the final clocks and events durable, which must happen before the first Clear. Returns
  // false if the write failed or another worker has taken over one of the claims.
  bool write_sealed() {
    std::vector<CleanupStep> steps;
    for (size_t i = 0; i < orders_.size(); ++i) {
      if (!claims_[i].final_clock.empty()) continue;
      steps.push_back({claims_[i].order_id, claims_[i].tries,
                       orders_[i].is_final() ? orders_[i].final_clock().encode() : std::string(),
                       orders_[i].is_final() ? 0 : retry_delay_ms(claims_[i])});
      histories_.push_back({claims_[i].order_id.value, claims_[i].checked_attempt,
                            orders_[i].host(), orders_[i].take_events()});
    }
    if (steps.empty()) return true;
    BOOKSTORE_CRASH_BEFORE(kFinalClock);
    const auto owned_ids = orders::write_cleanup(context_.services.pool, steps,
                                                 std::exchange(histories_, {}), deadline());
    if (!owned_ids.ok()) {
      log_failure(owned_ids.status());
      return false;
    }
    BOOKSTORE_CRASH_AFTER(kFinalClock);
    return owned_ids->size() == steps.size();
  }

  void clear() {
    const Groups groups = group(
        [](const CleanupProtocol& order, size_t target) { return order.needs_clear(target); });
    call_all(
        wire::kClear, groups,
        [this](size_t order, const std::string& /*peer*/, wire::ClearOrder& out) {
          out.set_order_id(claims_[order].order_id.value);
          out.set_attempt(static_cast<uint32_t>(claims_[order].checked_attempt));
          out.set_final_clock(orders_[order].final_clock().encode());
        },
        [this](size_t order, size_t target, const wire::ClearedOrder& result) {
          orders_[order].on_clear(target, result_of(result.outcome()));
        });
  }

  std::optional<base::DurationMs> write_cleared() {
    std::vector<std::string> done;
    std::vector<CleanupStep> retries;
    std::optional<base::DurationMs> due_ms;
    for (size_t i = 0; i < orders_.size(); ++i) {
      if (orders_[i].is_cleared()) {
        done.push_back(claims_[i].order_id.value);
        continue;
      }
      const base::DurationMs wait_ms = retry_delay_ms(claims_[i]);
      due_ms = std::min(due_ms.value_or(wait_ms), wait_ms);
      if (!orders_[i].is_final()) continue;  // Already written by write_sealed().
      if (orders_[i].has_conflict()) context_.counters.cleanup_conflicts.increment();
      retries.push_back(
          {claims_[i].order_id, claims_[i].tries,
           orders_[i].has_conflict() ? std::string() : orders_[i].final_clock().encode(), wait_ms});
    }
    log_if_delayed();
    if (!done.empty()) {
      BOOKSTORE_CRASH_BEFORE(kCleanedUp);
      const auto finished = orders::finish_cleanup(context_.services.pool, done, deadline());
      if (finished.ok()) {
        BOOKSTORE_CRASH_AFTER(kCleanedUp);
        context_.counters.cleaned_up.increment(done.size());
      } else {
        log_failure(finished);
      }
    }
    if (!retries.empty()) {
      const auto written = orders::write_cleanup(context_.services.pool, retries, {}, deadline());
      if (!written.ok()) log_failure(written.status());
    }
    return due_ms;
  }

  void log_if_delayed() const {
    size_t delayed = 0;
    std::string checker;
    for (size_t i = 0; i < orders_.size(); ++i) {
      if (orders_[i].is_cleared() || claims_[i].tries < kDelayWarningTries) continue;
      ++delayed;
      for (size_t target = 0; target < targets_[i].size(); ++target) {
        if (!orders_[i].needs_seal(target) && !orders_[i].needs_clear(target)) continue;
        checker =
            absl::StrCat(targets_[i][target].service->peer(), "=", targets_[i][target].address);
      }
    }
    if (delayed == 0) return;
    telemetry::Throttle("cleanup_delayed", "", 60'000)
        .log(Level::kWarning, {{"orders", std::to_string(delayed)}, {"checker", checker}});
  }

  static base::DurationMs retry_delay_ms(const CleanupClaim& claim) {
    return kCleanupBackoff.delay_ms(claim.tries - 1);
  }
  base::Deadline deadline() const {
    return base::Deadline::after(context_.services.clock, kDatabaseTimeoutMs);
  }
  static void log_failure(const absl::Status& status) {
    telemetry::Throttle("cleanup_write_failed", "", 60'000)
        .log(Level::kWarning, {{"error", base::describe(status)}});
  }

  Context& context_;
  const std::vector<CleanupClaim> claims_;
  std::vector<std::vector<Target>> targets_;  // Indexed like claims_.
  std::vector<CleanupProtocol> orders_;
  std::vector<HistoryRow> histories_;
};

postgres::OutageLog& cleanup_outages() {
  static auto& log = *new postgres::OutageLog("cleanup_claim_failed", "cleanup_resumed");
  return log;
}

}  // namespace

CleanupWorker::CleanupWorker(Context& context) : context_(context), thread_([this] { run(); }) {}

CleanupWorker::~CleanupWorker() {
  context_.cleanup_trigger.stop();
  thread_.join();
}

void CleanupWorker::run() {
  base::DurationMs wait_ms = kPollIntervalMs;
  while (context_.cleanup_trigger.wait(wait_ms, context_.config.cleanup_linger_ms, kBatchMax)) {
    wait_ms = kPollIntervalMs;
    while (!context_.cleanup_trigger.stopped()) {
      BOOKSTORE_CRASH_BEFORE(kCleanUpClaim);
      auto claims =
          orders::claim_cleanup(context_.services.pool, kBatchMax, kLeaseMs,
                                base::Deadline::after(context_.services.clock, kDatabaseTimeoutMs));
      cleanup_outages().record("", claims.status(), context_.services.clock.steady_ms());
      if (!claims.ok()) break;
      const size_t claimed = claims->size();
      if (claimed == 0) break;
      BOOKSTORE_CRASH_AFTER(kCleanUpClaim);
      const auto due_ms = CleanupBatch(context_, *std::move(claims)).run();
      if (due_ms) wait_ms = std::min(wait_ms, *due_ms);
      if (claimed < kBatchMax) break;
    }
  }
}

}  // namespace bookstore::checkout
