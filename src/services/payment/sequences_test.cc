// Model-based test with random call sequences. Payments and the sandbox must return the same
// results and leave the same rows as a model built on decide(). InMemoryPayments and
// InMemoryProvider, which the simulators use, must return the same results too.
//
// Each order receives its own sequence of Prepare, Commit and Abort, in random order and batches,
// with retries, stale fencing tokens, lost provider requests and responses, and restarts of
// Payments. BOOKSTORE_SEQUENCES sets the number of orders. BOOKSTORE_SEED replays a run: which
// calls are lost depends only on the seed and the idempotency key.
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
#include "tests/fakes/payment/in_memory_payments.h"
#include "tests/fakes/payment/in_memory_provider.h"
#include "tests/fakes/payment/intent_sequences.h"
#include "tests/fakes/payment/test_fixture.h"

namespace bookstore::payment {
namespace {

const base::Money kSequencesPrice{"EUR", 2599};

uint64_t env_or(const char* variable, uint64_t fallback) {
  const char* text = std::getenv(variable);
  return text == nullptr ? fallback : std::strtoull(text, nullptr, 10);
}

// Wraps a provider and drops 10% of the requests and 10% of the responses. With equal seeds, the
// n-th call for a key is treated the same in every instance, regardless of the calling thread.
class LossyProvider final : public Provider {
 public:
  LossyProvider(Provider& provider, uint64_t seed) : provider_(provider), seed_(seed) {}

  absl::StatusOr<TokeniseResponse> tokenise(const Card& card, std::string_view cvc,
                                            base::Deadline deadline) override {
    return provider_.tokenise(card, cvc, deadline);
  }
  absl::StatusOr<ProviderResponse> authorise(const std::string& token, const base::Money& amount,
                                             const std::string& key, const std::string& key_hash,
                                             base::Deadline call_deadline) override {
    return maybe_drop("authorise", key, [&] {
      return provider_.authorise(token, amount, key, key_hash, call_deadline);
    });
  }
  absl::StatusOr<ProviderResponse> capture(const std::string& authorisation,
                                           const base::Money& amount, const std::string& key,
                                           base::Deadline call_deadline) override {
    return maybe_drop("capture", key,
                      [&] { return provider_.capture(authorisation, amount, key, call_deadline); });
  }
  absl::StatusOr<ProviderResponse> void_authorisation(const std::string& authorisation,
                                                      const std::string& key,
                                                      base::Deadline call_deadline) override {
    return maybe_drop("void", key, [&] {
      return provider_.void_authorisation(authorisation, key, call_deadline);
    });
  }
  absl::StatusOr<ProviderResponse> lookup(const std::string& key,
                                          base::Deadline call_deadline) override {
    return maybe_drop("lookup", key, [&] { return provider_.lookup(key, call_deadline); });
  }
  absl::StatusOr<ProviderResponse> cancel(const std::string& key,
                                          base::Deadline call_deadline) override {
    return maybe_drop("cancel", key, [&] { return provider_.cancel(key, call_deadline); });
  }

 private:
  template <class Call>
  absl::StatusOr<ProviderResponse> maybe_drop(const std::string& operation_name,
                                              const std::string& key, Call call) {
    uint64_t roll;
    {
      const std::lock_guard lock(mutex_);
      const std::string name = operation_name + "/" + key;
      base::SeededRandom random(base::hash64(name, seed_ + calls_[name]++));
      roll = random.below(10);
    }
    if (roll == 0) return absl::UnavailableError("request lost");
    auto result = call();
    if (roll == 1) return absl::DeadlineExceededError("response lost");
    return result;
  }

  Provider& provider_;
  const uint64_t seed_;
  std::mutex mutex_;  // Guards calls_.
  std::map<std::string, uint64_t> calls_;
};

std::string token_of(bool declines) {
  return declines ? "sbx_insufficient_funds.1" : "sbx_approved.1";
}

struct ModelRow {
  State state = State::kNone;
  std::string reason;
  uint64_t fence = 0;
  std::map<std::string, Outcome> ledger;  // By step.
};

// Reference model of Payments, built from decide() and the functions of provider_steps.h.
class Model {
 public:
  explicit Model(Provider& provider) : provider_(provider) {}
  std::map<std::string, ModelRow> rows;

  OrderResult execute(Phase phase, uint64_t fence, const OrderCall& call, bool declines) {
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
      const auto step_results =
          call_provider(decision.action, call.order_id, declines, decision.next == before);
      for (const StepResult& step_result : step_results) {
        Outcome& stored = row.ledger[step_result.key.substr(step_result.key.find(':') + 1)];
        if (stored != Outcome::kUnknown) continue;
        stored = step_result.outcome;
        if (step_result.key.ends_with(":authorise"))
          authorise_reasons_[call.order_id] = step_result.reason;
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
    if (decision.resolved == State::kVotedNo && row.state != State::kVotedNo) {
      row.reason = authorise_reasons_[result.order_id];
    }
    result.code = decision.code;
    result.reason =
        decision.code == ResultCode::kVotedNo ? row.reason : std::string(decision.reason);
    row.state = decision.next;
    return decision;
  }
  static void add_ledger_entries(ProviderAction action, ModelRow& row) {
    if (action == ProviderAction::kAuthorise)
      row.ledger.try_emplace("authorise", Outcome::kUnknown);
    if (action == ProviderAction::kCapture) row.ledger.try_emplace("capture", Outcome::kUnknown);
    if (action != ProviderAction::kCancelAndVoid) return;
    row.ledger.try_emplace("cancel", Outcome::kUnknown);
    row.ledger.try_emplace("void", Outcome::kUnknown);
  }
  std::vector<StepResult> call_provider(ProviderAction action, const std::string& order,
                                        bool declines, bool is_retry) {
    const StepKeys keys = step_keys(order);
    const auto never = base::Deadline::at(0);
    absl::StatusOr<std::vector<StepResult>> step_results;
    if (action == ProviderAction::kAuthorise) {
      step_results =
          run_authorise(provider_, keys, token_of(declines), kSequencesPrice, is_retry, never);
    }
    if (action == ProviderAction::kCapture)
      step_results = run_capture(provider_, keys, kSequencesPrice, is_retry, never);
    if (action == ProviderAction::kCancelAndVoid)
      step_results = run_cancel_and_void(provider_, keys, never);
    return step_results.ok() ? *step_results : std::vector<StepResult>{};
  }

  Provider& provider_;
  uint64_t highest_ = 0;
  std::map<std::string, std::string> authorise_reasons_;
};

std::vector<OrderResult> send_batch(InMemoryPayments& payments, Provider& provider, Phase phase,
                                    uint64_t fence, const std::vector<OrderCall>& calls) {
  const BeginResult begin_result = payments.begin(phase, fence, calls);
  for (const ProviderTask& task : begin_result.tasks) {
    const auto keys = step_keys(calls[task.index].order_id);
    const auto step_results = run_provider_task(provider, keys, task, base::Deadline::at(0));
    if (step_results.ok()) payments.record_step_results(*step_results);
  }
  return begin_result.tasks.empty() ? begin_result.results
                                    : payments.finish(phase, fence, calls, begin_result);
}

class PaymentSequences : public PaymentFixture {
 protected:
  void restart(Provider& provider) {
    payments_.reset();
    payments_ =
        std::make_unique<Payments>(*pool_, provider, Payments::Config{.pending_after_ms = 15'000});
  }
  void expect_same_rows(const Model& model, const std::vector<OrderCall>& batch) {
    std::vector<std::string> ids;
    for (const OrderCall& call : batch) ids.push_back(call.order_id);
    std::map<std::string, ModelRow> rows;
    for (const auto row :
         sql({"SELECT order_id, state, reason, fencing_token FROM payment.participant "
              "WHERE order_id = ANY ($1::text[])"},
             {ids})) {
      rows[row.text("order_id")] = {parse_state(row.raw("state")).value_or(State::kNone),
                                    row.text("reason"),
                                    static_cast<uint64_t>(row.int64("fencing_token")),
                                    {}};
    }
    for (const auto row : sql({"SELECT order_id, step, outcome FROM payment.ledger "
                               "WHERE order_id = ANY ($1::text[])"},
                              {ids})) {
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
  void expect_same_operations(const InMemoryProvider& model) {
    std::map<std::string, std::string> at_sandbox, expected;
    for (const auto row :
         sql({"SELECT key, outcome, reason, closed::text FROM sandbox.operation"})) {
      at_sandbox[row.text("key")] =
          absl::StrCat(row.text("outcome"), " ", row.text("reason"), " ", row.text("closed"));
    }
    for (const auto& [key, operation] : model.operations()) {
      const std::string_view outcome = name_of(operation.outcome);
      expected[key] = std::string(outcome) + " " + operation.reason + " " +
                      (operation.closed ? "true" : "false");
    }
    EXPECT_EQ(at_sandbox, expected);
  }

  std::unique_ptr<Payments> payments_;
};

TEST_F(PaymentSequences, PaymentsAndFakesMatchModel) {
  const uint64_t seed = env_or("BOOKSTORE_SEED", 20261122);
  const uint64_t sequences = env_or("BOOKSTORE_SEQUENCES", 500);
  SCOPED_TRACE(absl::StrCat("BOOKSTORE_SEED=", seed, " BOOKSTORE_SEQUENCES=", sequences));
  base::SeededRandom random(seed);
  constexpr size_t kActiveOrders = 24;
  // Derives ids and tokens from the seed only, so that a replay uses the same idempotency keys.
  base::SeededRandom ids(seed + 1);
  LossyProvider provider(*sandbox_, seed);
  InMemoryProvider model_provider;
  LossyProvider lossy_model_provider(model_provider, seed);
  Model model(lossy_model_provider);
  restart(provider);
  InMemoryPayments in_memory;
  InMemoryProvider in_memory_provider;
  LossyProvider lossy_in_memory_provider(in_memory_provider, seed);

  struct ActiveOrder {
    OrderCall call;
    bool declines;
  };
  std::vector<ActiveOrder> active, last_batch;
  Phase last_phase = Phase::kPrepare;
  uint64_t created = 0;
  uint64_t term = 1;
  std::map<State, int> final_states;
  std::map<ResultCode, int> result_counts;
  while (created < sequences || !active.empty()) {
    while (created < sequences && active.size() < kActiveOrders) {
      const bool declines = random.below(4) == 0;
      std::string id = "ord_";
      for (int i = 0; i < 26; ++i)
        id += "0123456789ABCDEFGHJKMNPQRSTVWXYZ"[ids.below(i == 0 ? 8 : 32)];
      sql({"INSERT INTO payment.vault (token, order_id, attempt, restart, provider_token,"
           " brand, last4, clock) VALUES ($1::text || ':t', $1, 1, 0, $2, 'visa', '4242', '')"},
          {id, token_of(declines)});
      in_memory.add_card(id + ":t", {id, token_of(declines)});
      active.push_back({{id, id + ":t", kSequencesPrice, {}}, declines});
      ++created;
    }
    if (random.below(30) == 0) ++term;
    if (random.below(60) == 0) restart(provider);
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
    for (const ActiveOrder& order : batch) calls.push_back(order.call);
    const auto results = payments_->call(last_phase, fence, calls, deadline());
    ASSERT_TRUE(results.ok()) << results.status();
    const auto in_memory_results =
        send_batch(in_memory, lossy_in_memory_provider, last_phase, fence, calls);
    const bool reply_lost = random.below(20) == 0;
    for (size_t i = 0; i < batch.size(); ++i) {
      const OrderResult expected =
          model.execute(last_phase, fence, batch[i].call, batch[i].declines);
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
  // The audit view checks that only committed orders were captured, that no aborted order has an
  // open authorisation, and that the payment ledger matches the provider's.
  for (const auto row : sql({"SELECT name, subject, found FROM payment.published_audit "
                             "UNION ALL SELECT name, subject, found FROM "
                             "payment.audit_provider('sandbox.published_ledger')"})) {
    ADD_FAILURE() << row.text("name") << " " << row.text("subject") << " " << row.text("found");
  }
  // Checks coverage: sequences ended in every state except kCaptureDeclined, and every result code
  // occurred.
  EXPECT_EQ(final_states.size(), 8u);
  EXPECT_EQ(result_counts.size(), participant::kResultCodes.size());
}

TEST_F(PaymentSequences, EmptyBatchDoesNotRaiseFencingToken) {
  restart(*sandbox_);
  InMemoryPayments in_memory;
  InMemoryProvider provider;
  const std::vector<OrderCall> orders = {{new_order(), "", kSequencesPrice, {}}};

  ASSERT_TRUE(payments_->call(Phase::kAbort, 2, {}, deadline()).ok());
  EXPECT_TRUE(send_batch(in_memory, provider, Phase::kAbort, 2, {}).empty());

  const auto results = payments_->call(Phase::kAbort, 1, orders, deadline());
  ASSERT_TRUE(results.ok()) << results.status();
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
  FlakyIntents flaky(*sandbox_intents_);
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
