#include "payment/payments.h"

#include <algorithm>
#include <limits>
#include <set>

#include "absl/strings/str_cat.h"
#include "base/check.h"
#include "base/crash_point.h"
#include "base/ids.h"
#include "base/status.h"
#include "payment/provider_steps.h"
#include "telemetry/throttle.h"

namespace bookstore::payment {
namespace {

using postgres::Transaction;

constexpr size_t kTokenMax = 64;
constexpr base::DurationMs kLateWriteMs = 5'000;
// Part of the caller's deadline that is reserved for the second transaction and the reply.
constexpr base::DurationMs kFinishReserveMs = 300;
constexpr int kProviderLinesASecond = 5;  // More than one, because each line names an order.

bool valid_amount(const base::Money& amount) {
  if (amount.minor <= 0 || amount.currency.size() != 3) return false;
  for (const char c : amount.currency) {
    if (c < 'A' || c > 'Z') return false;
  }
  return true;
}

absl::Status check_shape(Ask ask, uint64_t fence, const std::vector<OrderCall>& orders) {
  std::vector<std::string_view> order_ids;
  for (const OrderCall& order : orders) order_ids.push_back(order.order_id);
  BOOKSTORE_RETURN_IF_ERROR(participant::check_call(fence, order_ids));
  for (const OrderCall& order : orders) {
    if (ask == Ask::kPrepare && (order.token.empty() || order.token.size() > kTokenMax)) {
      return absl::InvalidArgumentError(
          absl::StrCat("order ", order.order_id, " has a missing or oversized card token"));
    }
    if (ask != Ask::kAbort && !valid_amount(order.amount)) {
      return absl::InvalidArgumentError(absl::StrCat(
          "order ", order.order_id, " needs a positive amount and a three-letter currency code"));
    }
  }
  return absl::OkStatus();
}

bool has_ended(const OrderAnswer& answer) {
  return answer.answer == Answer::kCommitted || answer.answer == Answer::kAborted ||
         answer.answer == Answer::kRefused;
}

// Return the crash injection points of a call's first and second transaction.
constexpr base::DurableWrite intent_of(Ask ask) {
  using base::DurableWrite;
  if (ask == Ask::kPrepare) return DurableWrite::kAuthoriseIntent;
  return ask == Ask::kCommit ? DurableWrite::kCaptureIntent : DurableWrite::kVoidIntent;
}
constexpr base::DurableWrite outcome_of(Ask ask) {
  using base::DurableWrite;
  if (ask == Ask::kPrepare) return DurableWrite::kAuthorised;
  return ask == Ask::kCommit ? DurableWrite::kCaptured : DurableWrite::kVoided;
}

std::vector<Fact> flatten(std::vector<std::vector<Fact>> facts) {
  std::vector<Fact> all;
  for (auto& some : facts) all.insert(all.end(), some.begin(), some.end());
  return all;
}

// Logs that a provider action failed with an unknown outcome, or that its retry got a response.
void tell(const std::string& order_id, Work work, const absl::Status& answer,
          base::DurationMs took_ms) {
  const std::string_view step = work == Work::kAuthorise ? kAuthoriseStep
                                : work == Work::kCapture ? kCaptureStep
                                                         : kCancelStep;
  telemetry::Throttle(answer.ok() ? "provider_responded" : "provider_timed_out", "", 1'000,
                      kProviderLinesASecond)
      .log(answer.ok() ? telemetry::Level::kInfo : telemetry::Level::kWarning,
           {{"order_id", order_id},
            {"step", std::string(step)},
            {"duration_ms", std::to_string(took_ms)},
            {"error", answer.ok() ? "" : base::describe(answer)}});
}

}  // namespace

Payments::Payments(postgres::Pool& pool, Provider& provider, Config config)
    : pool_(pool),
      provider_(provider),
      config_(std::move(config)),
      provider_calls_(pool.clock(), config_.provider_threads, config_.provider_queue,
                      config_.provider_ms, [this](const std::vector<Fact>& facts) {
                        // A failed write is harmless: the next call looks up the same key.
                        write_facts(pool_, facts,
                                    base::Deadline::after(pool_.clock(), kLateWriteMs))
                            .IgnoreError();
                      }) {
  BOOKSTORE_CHECK(causality::HostName::of(config_.host).has_value(), config_.host);
}

absl::StatusOr<std::vector<OrderAnswer>> Payments::call(Ask ask, uint64_t fence,
                                                        const std::vector<OrderCall>& orders,
                                                        base::Deadline deadline) {
  auto answers = answer(ask, fence, orders, deadline);
  if (answers.ok() && std::any_of(answers->begin(), answers->end(), has_ended)) {
    config_.payment_ended();
  }
  return answers;
}

absl::StatusOr<std::vector<OrderAnswer>> Payments::answer(Ask ask, uint64_t fence,
                                                          const std::vector<OrderCall>& orders,
                                                          base::Deadline deadline) {
  BOOKSTORE_RETURN_IF_ERROR(check_shape(ask, fence, orders));
  const auto term = static_cast<int64_t>(fence);
  const base::Clock& clock = pool_.clock();
  const auto pending_at = base::Deadline::at(
      std::min(base::Deadline::after(clock, config_.pending_after_ms).steady_ms(),
               deadline.steady_ms() - kFinishReserveMs));
  Begun begun;
  if (orders.empty()) return begun.answers;
  BOOKSTORE_CRASH_BEFORE_ONE(intent_of(ask));
  BOOKSTORE_RETURN_IF_ERROR(
      postgres::in_transaction(pool_, deadline, [&](Transaction& transaction) {
        begun = {};
        return begin(transaction, ask, term, orders, begun);
      }));
  BOOKSTORE_CRASH_AFTER_ONE(intent_of(ask));
  if (begun.tasks.empty()) return begun.answers;

  const std::vector<Fact> facts = ask_provider(orders, begun.tasks, pending_at);
  std::vector<OrderAnswer> answers;
  BOOKSTORE_CRASH_BEFORE_ONE(outcome_of(ask));
  BOOKSTORE_RETURN_IF_ERROR(
      postgres::in_transaction(pool_, deadline, [&](Transaction& transaction) {
        answers = begun.answers;
        return finish(transaction, ask, term, orders, begun.tasks, facts, answers);
      }));
  BOOKSTORE_CRASH_AFTER_ONE(outcome_of(ask));
  return answers;
}

absl::Status Payments::begin(Transaction& transaction, Ask ask, int64_t fence,
                             const std::vector<OrderCall>& orders, Begun& begun) {
  std::vector<std::string> order_ids;
  std::vector<std::string> tokens;
  for (const OrderCall& order : orders) {
    order_ids.push_back(order.order_id);
    if (ask == Ask::kPrepare) tokens.push_back(order.token);
  }
  BOOKSTORE_ASSIGN_OR_RETURN(LockedRows locked,
                             lock_rows(transaction, fence, order_ids, tokens, {}));
  Writes writes;
  begun = begin_call(config_.host, ask, static_cast<uint64_t>(fence), orders, locked, writes);
  return write_and_commit(transaction, fence, writes);
}

absl::Status Payments::finish(Transaction& transaction, Ask ask, int64_t fence,
                              const std::vector<OrderCall>& orders, const std::vector<Task>& tasks,
                              std::span<const Fact> facts, std::vector<OrderAnswer>& answers) {
  std::vector<std::string> order_ids;
  for (const Task& task : tasks) order_ids.push_back(orders[task.index].order_id);
  BOOKSTORE_ASSIGN_OR_RETURN(LockedRows locked,
                             lock_rows(transaction, fence, order_ids, {}, facts));
  Writes writes;
  finish_call(config_.host, ask, static_cast<uint64_t>(fence), orders, tasks, locked, writes,
              answers);
  return write_and_commit(transaction, fence, writes);
}

std::vector<Fact> Payments::ask_provider(const std::vector<OrderCall>& orders,
                                         const std::vector<Task>& tasks, base::Deadline until) {
  std::vector<std::shared_ptr<ProviderCalls::Ticket>> tickets;
  for (const Task& task : tasks) {
    const std::string& order_id = orders[task.index].order_id;
    // The key includes the action, so that a cancel does not join an in-flight authorisation. The
    // two may race; the provider serialises them.
    const auto name = absl::StrCat(order_id, ":", static_cast<int>(task.work));
    tickets.push_back(provider_calls_.start(name, task.asked_before, job_for(order_id, task)));
  }
  return flatten(provider_calls_.wait(tickets, until));
}

ProviderCalls::Job Payments::job_for(const std::string& order_id, const Task& task) {
  return [&provider = provider_, keys = step_keys(order_id), order_id, task,
          &clock = pool_.clock()](base::Deadline deadline) {
    const base::SteadyMs started_ms = clock.steady_ms();
    auto facts = payment::ask_provider(provider, keys, task, deadline);
    if (!facts.ok() || task.asked_before)
      tell(order_id, task.work, facts.status(), clock.steady_ms() - started_ms);
    return facts;
  };
}

}  // namespace bookstore::payment
