// Simulated calls from the executors to inventory and payment, and from payment to the provider.
#include <algorithm>
#include <utility>

#include "base/check.h"
#include "payment/calls.h"
#include "tests/sim/shop.h"

namespace bookstore::sim {
namespace {

using order_executor::OutgoingCall;
using order_executor::Participant;

constexpr uint64_t kCallDeadlineUs = 2 * kSecond;
// How long payment waits for the provider in one call.
constexpr uint64_t kProviderWaitUs = 1'500 * kMs;

size_t number_of(Participant participant) {
  return static_cast<size_t>(participant);
}

}  // namespace

// Wraps the provider. Drops some requests and responses, and delivers some requests after the
// caller has timed out.
class ShopSimulation::LossyProvider final : public payment::Provider {
 public:
  explicit LossyProvider(ShopSimulation& shop)
      : simulation_(shop), provider_(shop.participants_.provider()) {}

  using IntentCall = payment::IntentCall;
  using Response = absl::StatusOr<payment::IntentResponse>;

  selling::PaymentProvider name() const override { return provider_.name(); }
  absl::StatusOr<std::optional<payment::PaymentMethod>> read_payment_method(
      const std::string& id, IntentCall by) override {
    return provider_.read_payment_method(id, by);
  }
  Response create_intent(const payment::NewPaymentIntent& intent, const std::string& key,
                         IntentCall by) override {
    return call_with_faults([=, &to = provider_] { return to.create_intent(intent, key, by); });
  }
  absl::StatusOr<payment::PaymentIntent> read_intent(const std::string& id,
                                                     IntentCall by) override {
    return call_with_faults([=, &to = provider_] { return to.read_intent(id, by); });
  }
  Response confirm_intent(const std::string& id, const std::string& key, IntentCall by) override {
    return call_with_faults([=, &to = provider_] { return to.confirm_intent(id, key, by); });
  }
  Response capture_intent(const std::string& id, const std::string& key, IntentCall by) override {
    return call_with_faults([=, &to = provider_] { return to.capture_intent(id, key, by); });
  }
  Response cancel_intent(const std::string& id, const std::string& key, IntentCall by) override {
    return call_with_faults([=, &to = provider_] { return to.cancel_intent(id, key, by); });
  }

 private:
  template <class Call>
  std::invoke_result_t<Call> call_with_faults(const Call& call) {
    absl::Status timed_out = absl::DeadlineExceededError("timed out");
    if (!simulation_.chance(simulation_.conditions_.lost_percent)) return call();
    switch (simulation_.random_.below(3)) {
      case 0:
        return timed_out;
      case 1:
        call().IgnoreError();
        return timed_out;
      default:
        simulation_.schedule(simulation_.random_up_to(5 * kSecond),
                             [call] { call().IgnoreError(); });
        return timed_out;
    }
  }

  ShopSimulation& simulation_;
  payment::Provider& provider_;
};

void ShopSimulation::call(Node& node, Replica::OutgoingBatch batch) {
  check_call(node, batch.call);
  batch.call.cluster_id = node.member->cluster_id();
  const auto pending =
      std::make_shared<PendingCall>(PendingCall{&node, node.incarnation, std::move(batch)});
  schedule(node, kCallDeadlineUs,
           [this, pending] { end(pending, absl::DeadlineExceededError("timed out")); });
  if (chance(conditions_.lost_percent)) return;
  // A slow call can outlive the leader that sent it.
  const bool slow = now_us_ < node.slow_calls_until_us || chance(2);
  schedule(random_up_to(slow ? 4 * kSecond : 4 * kMs), [this, pending] { arrive(pending); });
}

// Responds as the participants do to a call from another cluster than the database's.
bool ShopSimulation::rejects_cluster(const PendingCallPtr& pending) {
  if (database_.accepts(pending->batch.call.cluster_id)) return false;
  Results results;
  for (const auto& order : pending->batch.call.orders) {
    results.push_back({{order.id, order_executor::ParticipantState::kStaleFence, ""}, ""});
  }
  reply(pending, std::move(results));
  return true;
}

void ShopSimulation::arrive(const PendingCallPtr& pending) {
  const OutgoingCall& call = pending->batch.call;
  if (now_us_ < down_until_us_[number_of(call.participant)]) return;
  if (rejects_cluster(pending)) return;
  database_.highest_fence = std::max(database_.highest_fence, call.fence);
  if (call.participant == Participant::kPayment) return pay(pending);
  const uint64_t newest = newest_fence_[number_of(call.participant)];
  Results results = participants_.call_inventory(call);
  for (const auto& order : call.orders) {
    row_of(order.id).known_to_inventory =
        participants_.inventory_state(order.id) != inventory::State::kNone;
  }
  check_fencing(call, newest, results);
  reply(pending, std::move(results));
}

// Runs payment's two transactions, with the provider calls between them.
void ShopSimulation::pay(const PendingCallPtr& pending) {
  const OutgoingCall& call = pending->batch.call;
  const uint64_t newest = newest_fence_[number_of(call.participant)];
  LossyProvider lossy_provider(*this);
  const auto begun = std::make_shared<order_executor::FakeParticipants::PaymentCall>(
      participants_.begin_payment(call, lossy_provider));
  for (const auto& order : call.orders) {
    database_.orders.at(order.id).known_to_payment =
        participants_.payment_state(order.id) != payment::State::kNone;
  }
  if (begun->begin_result.tasks.empty()) {
    Results results = participants_.finish_payment(*begun);
    check_fencing(call, newest, results);
    return reply(pending, std::move(results));
  }
  uint64_t ends_at_us = 0;
  for (const payment::ProviderTask& task : begun->begin_result.tasks) {
    ends_at_us = std::max(ends_at_us, start_provider_job(*begun, task));
  }
  schedule(std::min(ends_at_us - now_us_, kProviderWaitUs), [this, pending, begun] {
    const OutgoingCall& outgoing = pending->batch.call;
    if (now_us_ < down_until_us_[number_of(outgoing.participant)] || rejects_cluster(pending))
      return;
    const uint64_t newest_now = newest_fence_[number_of(outgoing.participant)];
    Results results = participants_.finish_payment(*begun);
    // Check only the orders with a task; the first transaction produced the other results.
    Results finished;
    for (const payment::ProviderTask& task : begun->begin_result.tasks)
      finished.push_back(results[task.index]);
    check_fencing(outgoing, newest_now, finished);
    reply(pending, std::move(results));
  });
}

// Starts a provider job and returns its end time. At most one job runs per order and step; a
// repeated call waits for the running one.
uint64_t ShopSimulation::start_provider_job(
    const order_executor::FakeParticipants::PaymentCall& call, const payment::ProviderTask& task) {
  const std::string& order_id = call.orders[task.index].order_id;
  const std::string name = order_id + ":" + std::to_string(static_cast<int>(task.action));
  const auto [job, inserted] = provider_jobs_.try_emplace(name);
  if (!inserted) return job->second;
  const uint64_t duration_us = random_up_to(chance(3) ? 4 * kSecond : 30 * kMs);
  schedule(duration_us, [this, name, order_id, task] {
    provider_jobs_.erase(name);
    LossyProvider lossy_provider(*this);
    participants_.run_task(lossy_provider, order_id, task);
  });
  return job->second = now_us_ + duration_us;
}

void ShopSimulation::reply(const PendingCallPtr& pending, Results results) {
  for (const auto& order : pending->batch.call.orders) {
    const std::string violation = participants_.audit(order.id);
    if (!violation.empty()) report_violation(violation);
  }
  const std::string violation = participants_.audit();
  if (!violation.empty()) report_violation(violation);
  if (chance(conditions_.lost_percent)) return;
  schedule(random_up_to(4 * kMs),
           [this, pending, results = std::move(results)] { end(pending, results); });
}

void ShopSimulation::end(const PendingCallPtr& pending, const absl::StatusOr<Results>& results) {
  Node& node = *pending->node;
  if (node.incarnation != pending->incarnation || node.member == nullptr || pending->ended) return;
  if (node.paused_until_us > now_us_) {
    return schedule(node, 0, [this, pending, results] { end(pending, results); });
  }
  pending->ended = true;
  node.replica().on_reply(pending->batch.request, pending->batch.coordinator, results, now_ms());
  run_iteration(node);
}

}  // namespace bookstore::sim
