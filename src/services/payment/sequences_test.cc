// Model-based test with random call sequences. Payments and the sandbox must return the same
// results and leave the same rows as a model built on decide(). InMemoryPayments and
// InMemoryIntents, which the simulators use, must return the same results too.
//
// Each order receives its own sequence of Prepare, Commit and Abort, in random order and batches,
// with retries, stale fencing tokens, lost provider requests and responses, and restarts of
// Payments. BOOKSTORE_SEQUENCES sets the number of orders. BOOKSTORE_SEED replays a run: which
// calls are lost depends only on the seed and the order's number.
#include <gtest/gtest.h>

#include <cstdlib>
#include <map>
#include <mutex>
#include <set>

#include "absl/strings/str_cat.h"
#include "base/bytes.h"
#include "payment/calls.h"
#include "payment/payments.h"
#include "tests/fakes/payment/flaky_intents.h"
#include "tests/fakes/payment/in_memory_intents.h"
#include "tests/fakes/payment/in_memory_payments.h"
#include "tests/fakes/payment/intent_sequences.h"
#include "tests/fakes/payment/test_fixture.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::payment {
namespace {

const money::Money kSequencesPrice{"EUR", 2599};

uint64_t env_or(const char* variable, uint64_t fallback) {
  const char* text = std::getenv(variable);
  return text == nullptr ? fallback : std::strtoull(text, nullptr, 10);
}

// Drops 10% of the requests and 10% of the responses for the intents in `order_numbers`. With equal
// seeds, an order's n-th call is treated the same in every instance, regardless of the thread.
struct LossyProvider {
  LossyProvider(Provider& provider, uint64_t seed) : flaky(provider) {
    flaky.fault = [this, seed](std::string_view, const std::string& id) {
      const std::lock_guard lock(mutex);
      if (!order_numbers.contains(id)) return FlakyIntents::Fault::kNone;
      base::SeededRandom random(
          base::hash64(std::to_string(order_numbers[id]), seed + calls[id]++));
      const uint64_t roll = random.below(10);
      return static_cast<FlakyIntents::Fault>(roll <= 2 ? roll : 0);
    };
  }

  FlakyIntents flaky;
  std::mutex mutex;  // Guards the maps, which are by intent id.
  std::map<std::string, uint64_t> order_numbers, calls;
};

struct ModelRow {
  State state = State::kNone;
  std::string reason;
  uint64_t fence = 0;
  std::map<std::string, Outcome> ledger;  // By step.
  ProviderTask task = {};
};

// Reference model of Payments, built from decide() and the functions of intent_steps.h.
class Model {
 public:
  explicit Model(Provider& provider) : provider_(provider) {}
  std::map<std::string, ModelRow> rows;

  void authorise(const std::string& order, const std::string& method) {
    ModelRow& row = rows[order];
    row.task = {.amount = kSequencesPrice, .payment_method_id = method};
    const auto store = [&](const std::string& id) { return row.task.intent_id = id; };
    const auto result = run_authorise_intent(provider_, {{order, kSequencesPrice, method}}, store,
                                             {base::Deadline::at(0)});
    row.task.held = result->status == AuthorisationStatus::kAuthorised;
    row.state = row.task.held ? State::kPrepared : State::kPreparing;
    row.ledger["authorise"] = row.task.held ? Outcome::kApproved : Outcome::kUnknown;
    row.fence = highest_;
  }

  OrderResult execute(Phase phase, uint64_t fence, const OrderCall& call) {
    OrderResult result{.order_id = call.order_id};
    highest_ = std::max(highest_, fence);
    if (fence < highest_) {
      result.code = ResultCode::kStaleFence;
      return result;
    }
    const auto found = rows.find(call.order_id);
    ModelRow row = found == rows.end() ? ModelRow{} : found->second;
    const State before = row.state;
    Decision decision = step(phase, row, result);
    if (decision.next == State::kNone) return result;
    row.fence = fence;
    if (decision.action != ProviderAction::kNone) {
      add_ledger_entries(decision.action, row);
      row.task.action = decision.action;
      row.task.is_retry = decision.next == before;
      const auto step_results = run_intent_task(provider_, call.order_id, row.task,
                                                std::to_string(++tries_), base::Deadline::at(0))
                                    .value_or(std::vector<StepResult>{});
      for (const StepResult& step_result : step_results) {
        Outcome& stored = row.ledger[step_result.key.substr(step_result.key.find(':') + 1)];
        if (stored != Outcome::kUnknown) continue;
        stored = step_result.outcome;
      }
      step(phase, row, result);
    }
    rows[call.order_id] = row;
    return result;
  }

 private:
  Decision step(Phase phase, ModelRow& row, OrderResult& result) {
    const auto step_result = [&](const char* step) {
      const auto found = row.ledger.find(step);
      return found == row.ledger.end() ? Outcome::kUnknown : found->second;
    };
    const StepOutcomes step_results{step_result("authorise"), step_result("capture"),
                                    step_result("cancel"), step_result("void")};
    const Decision decision = decide(row.state, phase, {.outcomes = step_results});
    if (decision.next == State::kVotedNo) row.reason = "unknown_token";
    result.code = decision.code;
    result.reason =
        decision.code == ResultCode::kVotedNo ? row.reason : std::string(decision.reason);
    row.state = decision.next;
    return decision;
  }
  static void add_ledger_entries(ProviderAction action, ModelRow& row) {
    if (action == ProviderAction::kCapture) row.ledger.try_emplace("capture", Outcome::kUnknown);
    if (action != ProviderAction::kCancelAndVoid) return;
    row.ledger.try_emplace("cancel", Outcome::kUnknown);
    row.ledger.try_emplace("void", Outcome::kUnknown);
  }

  Provider& provider_;
  uint64_t highest_ = 0;
  uint64_t tries_ = 0;
};

std::vector<OrderResult> send_batch(InMemoryPayments& payments, Provider& provider, Phase phase,
                                    uint64_t fence, const std::vector<OrderCall>& calls) {
  const BeginResult begin_result = payments.begin(phase, fence, calls);
  for (const ProviderTask& task : begin_result.tasks) {
    payments.run_task(provider, calls[task.index].order_id, task);
  }
  return begin_result.tasks.empty() ? begin_result.results
                                    : payments.finish(phase, fence, calls, begin_result);
}

class PaymentSequences : public IntentFixture {
 protected:
  void expect_same_rows(const Model& model, const std::vector<OrderCall>& batch) {
    std::vector<std::string> ids;
    ids.reserve(batch.size());
    for (const OrderCall& call : batch) ids.push_back(call.order_id);
    std::map<std::string, ModelRow> rows;
    for (const auto& row :
         sql({"SELECT order_id, state, reason, fencing_token FROM payment.participant "
              "WHERE order_id = ANY ($1::text[])"},
             {ids})
             .rows_or_die()) {
      rows[row.text("order_id")] = {parse_state(row.raw("state")).value_or(State::kNone),
                                    row.text("reason"),
                                    static_cast<uint64_t>(row.int64("fencing_token")),
                                    {}};
    }
    for (const auto& row : sql({"SELECT order_id, step, outcome FROM payment.ledger "
                                "WHERE order_id = ANY ($1::text[])"},
                               {ids})
                               .rows_or_die()) {
      rows[row.text("order_id")].ledger[row.text("step")] =
          parse_outcome(row.raw("outcome")).value_or(Outcome::kUnknown);
    }
    for (const std::string& id : ids) {
      const auto expected = model.rows.find(id);
      ASSERT_EQ(rows.contains(id), expected != model.rows.end()) << id;
      if (expected == model.rows.end()) continue;
      ASSERT_EQ(name_of(rows[id].state), name_of(expected->second.state)) << id;
      ASSERT_EQ(rows[id].reason, expected->second.reason) << id;
      ASSERT_EQ(rows[id].fence, expected->second.fence) << id;
      ASSERT_EQ(rows[id].ledger, expected->second.ledger) << id;
    }
  }
  // Compares the sandbox's entire ledger with `model`, key by key.
  void expect_same_operations(InMemoryIntents& model) {
    const auto outcomes = [&](ProviderLedger& ledger) {
      std::map<std::string, std::string> by_key;
      const auto page = ledger.list_operations("", 1'000'000, deadline()).value();
      for (const auto& operation : page.operations) by_key[operation.key] = operation.outcome;
      return by_key;
    };
    EXPECT_EQ(outcomes(*sandbox_), outcomes(model));
  }
};

TEST_F(PaymentSequences, PaymentsAndFakesMatchModel) {
  const uint64_t seed = env_or("BOOKSTORE_SEED", 20261122);
  const uint64_t sequences = env_or("BOOKSTORE_SEQUENCES", 500);
  SCOPED_TRACE(absl::StrCat("BOOKSTORE_SEED=", seed, " BOOKSTORE_SEQUENCES=", sequences));
  base::SeededRandom random(seed);
  constexpr size_t kActiveOrders = 24;
  LossyProvider provider(*sandbox_, seed);
  InMemoryIntents model_provider;
  LossyProvider lossy_model_provider(model_provider, seed);
  Model model(lossy_model_provider.flaky);
  start(provider.flaky);
  InMemoryPayments in_memory;
  InMemoryIntents in_memory_provider;
  LossyProvider lossy_in_memory_provider(in_memory_provider, seed);

  struct ActiveOrder {
    OrderCall call;
  };
  std::vector<ActiveOrder> active, last_batch;
  Phase last_phase = Phase::kPrepare;
  uint64_t created = 0;
  uint64_t term = 1;
  std::map<State, int> final_states;
  std::map<ResultCode, int> result_counts;
  while (created < sequences || !active.empty()) {
    while (created < sequences && active.size() < kActiveOrders) {
      constexpr std::array kMethods = {"pm_card_visa", "pm_card_visa", "pm_card_chargeDeclined",
                                       "pm_card_captureDeclined"};
      const std::string method = kMethods[random.below(kMethods.size())];
      const AuthoriseCall order = place(method);
      const std::string& id = order.order_id;
      active.push_back({{id, order.token, order.amount, {}}});
      ++created;
      if (random.below(5) == 0) continue;  // A restore has lost the authorisation.
      in_memory.add_card(order.token, {id, method});
      in_memory.set_order_status(id, OrderStatus::kAwaitingPayment);
      ASSERT_EQ(in_memory.authorise(in_memory_provider, order).status, authorise(order).status);
      model.authorise(id, method);
      provider.order_numbers[intent_id(order)] = created;
      lossy_model_provider.order_numbers[model_provider.intent_of(id)->id] = created;
      lossy_in_memory_provider.order_numbers[in_memory_provider.intent_of(id)->id] = created;
    }
    if (random.below(30) == 0) ++term;
    if (random.below(60) == 0) start(provider.flaky);
    const uint64_t fence = random.below(12) == 0 && term > 1 ? term - 1 : term;
    const bool retry = !last_batch.empty() && random.below(6) == 0;
    std::vector<ActiveOrder> batch = last_batch;
    if (!retry) {
      batch.clear();
      for (const ActiveOrder& order : active) {
        if (random.below(3) == 0 && batch.size() < kBatchOrdersMax) batch.push_back(order);
      }
      last_phase = static_cast<Phase>(random.below(3));
    }
    last_batch = batch;
    if (random.below(20) == 0) continue;  // Simulates a lost coordinator request.
    std::vector<OrderCall> calls;
    calls.reserve(batch.size());
    for (const ActiveOrder& order : batch) calls.push_back(order.call);
    const auto results = payments_->call(last_phase, fence, calls, deadline());
    ASSERT_OK(results);
    const auto in_memory_results =
        send_batch(in_memory, lossy_in_memory_provider.flaky, last_phase, fence, calls);
    const bool reply_lost = random.below(20) == 0;
    for (size_t i = 0; i < batch.size(); ++i) {
      const OrderResult expected = model.execute(last_phase, fence, batch[i].call);
      ++result_counts[expected.code];
      ASSERT_EQ(name_of(in_memory_results[i].code), name_of((*results)[i].code));
      ASSERT_EQ(in_memory_results[i].reason, (*results)[i].reason);
      if (reply_lost) continue;
      ASSERT_EQ(name_of((*results)[i].code), name_of(expected.code))
          << name_of(last_phase) << " of " << batch[i].call.order_id;
      ASSERT_EQ((*results)[i].reason, expected.reason) << batch[i].call.order_id;
    }
    ASSERT_NO_FATAL_FAILURE(expect_same_rows(model, calls));
    std::erase_if(active, [&](const ActiveOrder& order) {
      if (random.below(10) != 0) return false;
      const auto row = model.rows.find(order.call.order_id);
      ++final_states[row == model.rows.end() ? State::kNone : row->second.state];
      return true;
    });
  }
  expect_same_operations(model_provider);
  stop();
  // Only committed orders may be captured, and no aborted order may have an open intent.
  for (const auto& row : sql({"SELECT name, subject, found FROM payment.published_audit "
                              "UNION ALL SELECT state, order_id, status FROM payment.participant "
                              "JOIN sandbox.intent USING (order_id) WHERE state <> 'committing' "
                              "AND ((state = 'committed') <> (status = 'succeeded') "
                              "OR (state = 'aborted' AND status <> 'canceled'))"})
                             .rows_or_die()) {
    ADD_FAILURE() << row.text("name") << " " << row.text("subject") << " " << row.text("found");
  }
  // Checks coverage: sequences ended in every state, and every result code
  // occurred.
  EXPECT_EQ(final_states.size(), 9u);
  EXPECT_EQ(result_counts.size(), participant::kResultCodes.size());
}

TEST_F(PaymentSequences, EmptyBatchDoesNotRaiseFencingToken) {
  start(*sandbox_);
  InMemoryPayments in_memory;
  InMemoryIntents provider;
  const std::vector<OrderCall> orders = {{new_order(), "", kSequencesPrice, {}}};

  ASSERT_OK(payments_->call(Phase::kAbort, 2, {}, deadline()));
  EXPECT_TRUE(send_batch(in_memory, provider, Phase::kAbort, 2, {}).empty());

  const auto results = payments_->call(Phase::kAbort, 1, orders, deadline());
  ASSERT_OK(results);
  EXPECT_EQ((*results)[0].code, ResultCode::kAborted);
  EXPECT_EQ(send_batch(in_memory, provider, Phase::kAbort, 1, orders)[0].code,
            ResultCode::kAborted);
}

// Runs a twentieth of BOOKSTORE_SEQUENCES, because each order takes about 30 transactions.
TEST_F(IntentSequences, FaultySandboxCapturesOnlyCompletedOrdersAndKeepsNoHold) {
  const uint64_t seed = env_or("BOOKSTORE_SEED", 1);
  const uint64_t sequences = env_or("BOOKSTORE_SEQUENCES", 500);
  SCOPED_TRACE(absl::StrCat("BOOKSTORE_SEED=", seed, " BOOKSTORE_SEQUENCES=", sequences));
  base::SeededRandom random(seed);
  FlakyIntents flaky(*sandbox_);
  flaky.fault = [&](std::string_view, const std::string&) {
    const uint64_t roll = random.below(24);
    return static_cast<FlakyIntents::Fault>(roll <= 6 ? roll : 0);
  };
  Options options{.orders = sequences / 20, .seed = seed};
  options.payment_methods.push_back("pm_card_captureDeclined");
  options.end_faults = [&] { flaky.fault = [](auto&&...) { return FlakyIntents::Fault::kNone; }; };
  auto final_states = run_sequences(flaky, *sandbox_, options);
  stop();
  EXPECT_GT(final_states["committed"], 0);
  EXPECT_GT(final_states["aborted"], 0);
}

}  // namespace
}  // namespace bookstore::payment
