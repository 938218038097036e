// Simulated calls from the executors to inventory and payment, and from payment to the provider.
#include <algorithm>
#include <utility>

#include "base/check.h"
#include "payment/provider_steps.h"
#include "tests/sim/shop.h"

namespace bookstore::sim {
namespace {

using order_executor::OutgoingCall;
using order_executor::Participant;

constexpr uint64_t kCallDeadlineUs = 2 * kSecond;
// How long payment waits for the provider in one call.
constexpr uint64_t kProviderPatienceUs = 1'500 * kMs;

size_t number_of(Participant participant) {
  return static_cast<size_t>(participant);
}

}  // namespace

// Wraps the provider. Drops some requests and responses, and delivers some requests after the
// caller has timed out.
class Shop::ProviderLine final : public payment::Provider {
 public:
  explicit ProviderLine(Shop& shop) : shop_(shop), provider_(shop.participants_.provider()) {}

  absl::StatusOr<payment::TokeniseAnswer> tokenise(const payment::Card& card, std::string_view cvc,
                                                   base::Deadline by) override {
    return provider_.tokenise(card, cvc, by);
  }
  absl::StatusOr<payment::ProviderAnswer> authorise(const std::string& token,
                                                    const base::Money& amount,
                                                    const std::string& key,
                                                    base::Deadline by) override {
    return over([=, &to = provider_] { return to.authorise(token, amount, key, by); });
  }
  absl::StatusOr<payment::ProviderAnswer> capture(const std::string& of, const base::Money& amount,
                                                  const std::string& key,
                                                  base::Deadline by) override {
    return over([=, &to = provider_] { return to.capture(of, amount, key, by); });
  }
  absl::StatusOr<payment::ProviderAnswer> void_authorisation(const std::string& of,
                                                             const std::string& key,
                                                             base::Deadline by) override {
    return over([=, &to = provider_] { return to.void_authorisation(of, key, by); });
  }
  absl::StatusOr<payment::ProviderAnswer> lookup(const std::string& key,
                                                 base::Deadline by) override {
    return over([=, &to = provider_] { return to.lookup(key, by); });
  }
  absl::StatusOr<payment::ProviderAnswer> cancel(const std::string& key,
                                                 base::Deadline by) override {
    return over([=, &to = provider_] { return to.cancel(key, by); });
  }

 private:
  template <class Call>
  absl::StatusOr<payment::ProviderAnswer> over(Call call) {
    const absl::Status silence = absl::DeadlineExceededError("timed out");
    if (!shop_.chance(shop_.conditions_.lost_percent)) return call();
    switch (shop_.random_.below(3)) {
      case 0:
        return silence;
      case 1:
        call().IgnoreError();
        return silence;
      default:
        shop_.at(shop_.within(5 * kSecond), [call] { call().IgnoreError(); });
        return silence;
    }
  }

  Shop& shop_;
  payment::InMemoryProvider& provider_;
};

void Shop::call(Node& node, Replica::OutgoingList list) {
  judge_call(node, list.call);
  const auto asked = std::make_shared<Asked>(Asked{&node, node.life, std::move(list)});
  at(node, kCallDeadlineUs,
     [this, asked] { end(asked, absl::DeadlineExceededError("timed out")); });
  if (chance(conditions_.lost_percent)) return;
  // A slow call can outlive the leader that sent it.
  const bool slow = now_us_ < node.slow_calls_until_us || chance(2);
  at(within(slow ? 4 * kSecond : 4 * kMs), [this, asked] { arrive(asked); });
}

void Shop::arrive(const AskedPtr& asked) {
  const OutgoingCall& call = asked->list.call;
  if (now_us_ < away_until_us_[number_of(call.participant)]) return;
  if (call.participant == Participant::kPayment) return pay(asked);
  const uint64_t newest = newest_fence_[number_of(call.participant)];
  Answers answers = participants_.ask_inventory(call);
  judge_answers(call, newest, answers);
  reply(asked, std::move(answers));
}

// Runs payment's two transactions, with the provider calls between them.
void Shop::pay(const AskedPtr& asked) {
  const OutgoingCall& call = asked->list.call;
  const uint64_t newest = newest_fence_[number_of(call.participant)];
  const auto begun = std::make_shared<order_executor::FakeParticipants::PaymentCall>(
      participants_.begin_payment(call));
  if (begun->begun.tasks.empty()) {
    Answers answers = participants_.finish_payment(*begun);
    judge_answers(call, newest, answers);
    return reply(asked, std::move(answers));
  }
  uint64_t ends_at_us = 0;
  for (const payment::Task& task : begun->begun.tasks) {
    ends_at_us = std::max(ends_at_us, converse(*begun, task));
  }
  at(std::min(ends_at_us - now_us_, kProviderPatienceUs), [this, asked, begun] {
    const OutgoingCall& asked_for = asked->list.call;
    if (now_us_ < away_until_us_[number_of(asked_for.participant)]) return;
    const uint64_t newest_now = newest_fence_[number_of(asked_for.participant)];
    Answers answers = participants_.finish_payment(*begun);
    // Check only the orders with a task; the first transaction produced the other results.
    Answers finished;
    for (const payment::Task& task : begun->begun.tasks) finished.push_back(answers[task.index]);
    judge_answers(asked_for, newest_now, finished);
    reply(asked, std::move(answers));
  });
}

// Starts a provider job and returns its end time. At most one job runs per order and step; a
// repeated call waits for the running one.
uint64_t Shop::converse(const order_executor::FakeParticipants::PaymentCall& call,
                        const payment::Task& task) {
  const std::string& order_id = call.orders[task.index].order_id;
  const std::string name = order_id + ":" + std::to_string(static_cast<int>(task.work));
  const auto [conversation, fresh] = conversations_.try_emplace(name);
  if (!fresh) return conversation->second;
  const uint64_t takes_us = within(chance(3) ? 4 * kSecond : 30 * kMs);
  at(takes_us, [this, name, order_id, task] {
    conversations_.erase(name);
    ProviderLine line(*this);
    const auto facts = payment::ask_provider(line, payment::step_keys(order_id), task,
                                             base::Deadline::at(now_ms() + 5'000));
    if (facts.ok()) participants_.learn(*facts);
  });
  return conversation->second = now_us_ + takes_us;
}

void Shop::reply(const AskedPtr& asked, Answers answers) {
  for (const auto& order : asked->list.call.orders) {
    const std::string wrong = participants_.audit(order.id);
    if (!wrong.empty()) violated(wrong);
  }
  const std::string wrong = participants_.audit();
  if (!wrong.empty()) violated(wrong);
  if (chance(conditions_.lost_percent)) return;
  at(within(4 * kMs), [this, asked, answers = std::move(answers)] { end(asked, answers); });
}

void Shop::end(const AskedPtr& asked, const absl::StatusOr<Answers>& answers) {
  Node& node = *asked->node;
  if (node.life != asked->life || node.replica == nullptr || asked->ended) return;
  if (node.paused_until_us > now_us_) {
    return at(node, 0, [this, asked, answers] { end(asked, answers); });
  }
  asked->ended = true;
  node.replica->on_reply(asked->list.send, asked->list.coordinator, answers, now_ms());
  turn(node);
}

}  // namespace bookstore::sim
