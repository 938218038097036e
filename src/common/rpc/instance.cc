#include "rpc/instance.h"

#include <algorithm>
#include <functional>
#include <optional>
#include <utility>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "base/check.h"
#include "base/status.h"
#include "rpc/health.h"
#include "telemetry/log.h"
#include "telemetry/throttle.h"

namespace bookstore::rpc {
namespace {

using failure_policy::Guard;
using failure_policy::TrafficClass;
using resilience::CircuitBreaker;

constexpr base::DurationMs kFailedLogIntervalMs = 5'000;  // Log throttle, per peer.

// gRPC also returns RESOURCE_EXHAUSTED for a message that is too large, which the input causes.
bool is_shed(const absl::Status& status) {
  return absl::IsResourceExhausted(status) &&
         !absl::StrContains(status.message(), "message larger than max");
}

// Only unavailability, overload, timeouts and internal errors count against a peer. A rejection of
// the request shows that the peer works, and counts as a success.
CircuitBreaker::Outcome outcome_of(const Guards::CallResult& result) {
  if (result.cancelled_locally) return CircuitBreaker::Outcome::kIgnored;
  if (absl::IsDeadlineExceeded(result.status))
    return result.deadline_near ? CircuitBreaker::Outcome::kIgnored
                                : CircuitBreaker::Outcome::kTimeout;
  if (is_shed(result.status)) return CircuitBreaker::Outcome::kOverloaded;
  return is_instance_failure(result.status) ? CircuitBreaker::Outcome::kFailure
                                            : CircuitBreaker::Outcome::kSuccess;
}

Guard guard_of(const Client::Config& config, TrafficClass traffic_class) {
  return Guard({config.role.empty() ? config.peer : config.role, traffic_class}, *config.policies);
}

}  // namespace

bool is_instance_failure(const absl::Status& status) {
  if (!absl::IsUnavailable(status)) return absl::IsInternal(status) || absl::IsUnknown(status);
  const auto detail = error_detail_of(status);
  return !detail || detail->code != kNoLeader;
}

Guards::Guards(const Client::Config& config, Client::Peer peer, const base::Clock& clock,
               base::Random& random)
    : config_(config),
      peer_(std::move(peer)),
      clock_(clock),
      random_(random),
      entries_{{{guard_of(config, TrafficClass::kCheckout)},
                {guard_of(config, TrafficClass::kExecution)},
                {guard_of(config, TrafficClass::kBrowse)},
                {guard_of(config, TrafficClass::kBackground)},
                {guard_of(config, TrafficClass::kConsensus)}}} {}

Guards::Entry& Guards::of(TrafficClass traffic_class) {
  Entry& entry = entries_[static_cast<size_t>(traffic_class)];
  if (!entry.used.load(std::memory_order_relaxed)) entry.used = true;
  return entry;
}

bool Guards::would_admit(TrafficClass traffic_class, base::SteadyMs now_ms) const {
  return entries_[static_cast<size_t>(traffic_class)].guard.breaker().would_admit(now_ms);
}

void Guards::report(Entry& entry, CallResult result) {
  const base::SteadyMs now_ms = clock_.steady_ms();
  auto outcome = outcome_of(result);
  if (outcome != CircuitBreaker::Outcome::kSuccess &&
      outcome != CircuitBreaker::Outcome::kIgnored) {
    const base::DurationMs duration_ms = now_ms - result.permit.started_at_ms;
    telemetry::Throttle("call_failed", peer_.name, kFailedLogIntervalMs)
        .log(telemetry::Level::kWarning, {{"peer", peer_.name},
                                          {"method", std::string(result.method)},
                                          {"order_id", std::string(result.order_id)},
                                          {"status", base::describe(result.status)},
                                          {"attempts", std::to_string(result.attempts)},
                                          {"duration_ms", std::to_string(duration_ms)}});
  }
  // The instance may only be slow. It is ejected, but must remain usable if the others are slow
  // too.
  if (result.shortened && outcome == CircuitBreaker::Outcome::kTimeout)
    outcome = CircuitBreaker::Outcome::kIgnored;
  if (result.long_poll && outcome == CircuitBreaker::Outcome::kSuccess)
    result.permit.started_at_ms = now_ms;
  const auto change = entry.guard.breaker().report(result.permit, outcome, now_ms, random_);
  if (!change) return;
  entry.changes.record({peer_.name, entry.guard.target().second}, clock_.wall_ms(), *change,
                       result.status);
}

std::vector<BreakerReport> Guards::reports() {
  const base::SteadyMs now_ms = clock_.steady_ms();
  const auto forced = config_.policies->overrides();
  std::vector<BreakerReport> reports;
  for (Entry& entry : entries_) {
    const TrafficClass traffic_class = entry.guard.target().second;
    const bool by_operator = forced.contains(entry.guard.target());
    // Every process receives every override, but only executors make execution calls. Report an
    // unused breaker only if its override applies to this kind of process.
    const bool override_applies =
        by_operator && (traffic_class == TrafficClass::kExecution) ==
                           (config_.main_traffic_class == TrafficClass::kExecution);
    if (!entry.used && traffic_class != config_.main_traffic_class && !override_applies) continue;
    entry.guard.refresh(now_ms);
    BreakerReport report{.peer = config_.peer,
                         .name = peer_.name,
                         .address = peer_.address,
                         .traffic_class = traffic_class,
                         .snapshot = entry.guard.breaker().snapshot(now_ms),
                         .by_operator = by_operator,
                         .changes = entry.changes.latest()};
    if (report.snapshot.since_ms)
      report.since_ms = clock_.wall_ms() - (now_ms - *report.snapshot.since_ms);
    reports.push_back(std::move(report));
  }
  return reports;
}

Instance::Instance(const Client::Config& client, const Client::Peer& peer, Counters& totals,
                   const base::Clock& clock, base::Random& random)
    : counters(totals),
      peer_(peer),
      allowed_(is_dns_name(peer.address) ? check_resolved(peer.address)
                                         : client.transport->allows(peer.address)),
      clock_(clock),
      guards_(client, peer, clock, random),
      channel_({.address = peer.address,
                .role = client.role.empty() ? client.peer : client.role,
                .reconnect_max_ms = client.reconnect_max_ms,
                .transport = client.transport},
               clock) {
  if (!absl::IsFailedPrecondition(allowed_)) return;
  telemetry::log(telemetry::Level::kError, "peer_plaintext_forbidden",
                 {{"peer", peer_.name}, {"reason", base::str(allowed_.message())}});
}

void Instance::update_reachability(const absl::Status& status) {
  if (absl::IsCancelled(status)) return;  // A local cancellation is no evidence of reachability.
  const bool reachable = status.ok() || channel_.connected();
  base::SteadyMs lost_at_ms = lost_at_ms_;
  if (reachable == (lost_at_ms == 0)) return;
  const base::SteadyMs now_ms = clock_.steady_ms();
  if (!lost_at_ms_.compare_exchange_strong(lost_at_ms, reachable ? 0 : now_ms)) return;
  if (reachable) {
    telemetry::log(telemetry::Level::kInfo, "peer_recovered",
                   {{"peer", peer_.name},
                    {"address", peer_.address},
                    {"down_ms", std::to_string(now_ms - lost_at_ms)}});
  } else {
    telemetry::log(
        telemetry::Level::kWarning, "peer_unreachable",
        {{"peer", peer_.name}, {"address", peer_.address}, {"error", base::describe(status)}});
  }
}

Availability Instance::availability() {
  if (!allowed_.ok() || !channel_.connect()) return Availability::kDisconnected;
  if (!ejection_->ejected()) return Availability::kAvailable;
  if (ejection_->start_check(clock_.steady_ms())) {
    start_health_check(channel_.get(), Ejection::kCheckIntervalMs,
                       [ejection = ejection_](const grpc::Status&, bool serving) {
                         if (serving) ejection->check_succeeded();
                       });
  }
  return Availability::kEjected;
}

std::future<bool> Instance::check_health() {
  if (!allowed_.ok()) return std::async(std::launch::deferred, [] { return false; });
  auto result = start_health_check(channel_.get(), Ejection::kCheckIntervalMs);
  return std::async(std::launch::deferred, [this, result = std::move(result)]() mutable {
    const auto [status, serving] = result.get();
    channel_.record(status);
    if (!serving && channel_.connected()) ejection_->call_failed(clock_.steady_ms());
    // Without calls, nothing else would end the ejection.
    if (serving) availability();
    return serving;
  });
}

Instances::Instances(const Client::Config& client, const base::Clock& clock, base::Random& random)
    : client_(client),
      has_dns_name_(std::ranges::any_of(client.addresses, is_dns_name)),
      clock_(clock),
      random_(random) {
  BOOKSTORE_CHECK(!client.addresses.empty(), client.peer);
  discovery_.emplace(client.addresses, client.discovery, std::bind_front(&Instances::update, this));
}

void Instances::update(const std::vector<std::string>& addresses) {
  const auto before = known();  // Keeps dropped instances alive until the lock is released.
  List current, known;
  {
    const std::lock_guard lock(mutex_);
    remove_locked(addresses);
    for (const std::string& address : addresses) add_locked(address);
    for (const Slot& slot : slots_) {
      if (slot.instance) known.push_back(slot.instance);
      if (slot.instance && !slot.removed_at_ms) current.push_back(slot.instance);
    }
    current_ = std::make_shared<const List>(current);
    known_ = std::make_shared<const List>(std::move(known));
  }
  // A fixed address connects on the first call instead, because its server may not have started.
  if (!has_dns_name_) return;
  for (const auto& instance : current) instance->availability();
}

// Marks the instances that are not in `addresses` as removed, and drops those removed long ago.
void Instances::remove_locked(const std::vector<std::string>& addresses) {
  const base::SteadyMs now_ms = clock_.steady_ms();
  size_t removed = 0;
  for (Slot& slot : slots_) {
    if (!slot.instance) continue;
    const std::string& address = slot.instance->address();
    if (std::ranges::find(addresses, address) != addresses.end()) continue;
    if (!slot.removed_at_ms) {
      slot.removed_at_ms = now_ms;
      telemetry::log(telemetry::Level::kInfo, "peer_removed",
                     {{"peer", slot.name}, {"address", address}});
    }
    if (is_dns_name(address) || now_ms - *slot.removed_at_ms >= Client::kRemovedKeptMs ||
        ++removed > Discovery::kAddressesMax)
      slot.instance.reset();
  }
}

void Instances::add_locked(const std::string& address) {
  auto slot = std::ranges::find_if(
      slots_, [&](const Slot& one) { return one.instance && one.instance->address() == address; });
  if (slot != slots_.end() && !slot->removed_at_ms) return;
  if (slot == slots_.end())
    slot = std::ranges::find_if(slots_, [](const Slot& one) { return !one.instance; });
  if (slot == slots_.end()) {
    const bool numbered = has_dns_name_ || client_.addresses.size() > 1;
    const std::string name = absl::StrCat(client_.peer, "-", slots_.size() + 1);
    slots_.emplace_back().name = numbered ? name : client_.peer;
    slot = std::prev(slots_.end());
  }
  slot->removed_at_ms.reset();
  if (!slot->instance) {
    slot->instance = std::make_shared<Instance>(client_, Client::Peer{slot->name, address},
                                                slot->counters, clock_, random_);
  }
  if (!has_dns_name_ || is_dns_name(address)) return;
  telemetry::log(telemetry::Level::kInfo, "peer_added",
                 {{"peer", slot->name}, {"address", address}});
}

std::shared_ptr<const Instances::List> Instances::current() const {
  const std::lock_guard lock(mutex_);
  return current_;
}

std::shared_ptr<const Instances::List> Instances::known() const {
  const std::lock_guard lock(mutex_);
  return known_;
}

std::shared_ptr<Instance> Instances::find(std::string_view address) const {
  if (address.empty()) return nullptr;
  for (const auto all = known(); const auto& instance : *all) {
    if (instance->address() == address) return instance;
  }
  return nullptr;
}

std::shared_ptr<Instance> Instances::choose(failure_policy::TrafficClass traffic_class,
                                            const Instance* avoid) {
  const auto all = known();
  if (all->size() == 1) return all->front();
  List choices = *current();
  const auto available = [](const auto& instance) {
    return instance->availability() == Availability::kAvailable;
  };
  // A removed instance serves until one of its replacements is connected.
  if (choices.size() < all->size() && std::ranges::none_of(choices, available) &&
      std::ranges::any_of(*all, available))
    choices = *all;
  const base::SteadyMs now_ms = clock_.steady_ms();
  std::vector<Candidate> candidates;
  std::optional<size_t> avoided;
  for (const auto& instance : choices) {
    if (instance.get() == avoid) avoided = candidates.size();
    candidates.push_back({.would_admit = instance->guards().would_admit(traffic_class, now_ms),
                          .in_flight = instance->in_flight,
                          .availability = instance->availability()});
  }
  return choices[rpc::choose(candidates, avoided, random_)];
}

std::vector<std::string> Instances::names() const {
  const std::lock_guard lock(mutex_);
  std::vector<std::string> names;
  names.reserve(slots_.size());
  for (const Slot& slot : slots_) names.push_back(slot.name);
  return names;
}

const Instance::Counters& Instances::counters(size_t name) const {
  const std::lock_guard lock(mutex_);
  return slots_.at(name).counters;
}

}  // namespace bookstore::rpc
