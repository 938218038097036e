#include "cli/recovery/reconcile_plan.h"

#include <algorithm>
#include <initializer_list>
#include <utility>

#include "absl/strings/str_cat.h"
#include "base/check.h"
#include "orders/order.h"
#include "payment/calls.h"

namespace bookstore::cli::reconcile {
namespace {

using orders::State;
using payment::kAuthoriseStep;
using payment::kCancelStep;
using payment::kCaptureStep;
using payment::kVoidStep;

constexpr std::string_view kCompletedWithoutCapture =
    "a log has it as completed, but the provider has no capture (its ledger may have been restored "
    "with the database)";

template <class T>
bool among(T value, std::initializer_list<T> values) {
  return std::find(values.begin(), values.end(), value) != values.end();
}

bool has_outcome(const Operation& operation) {
  return !among(operation.outcome, {Outcome::kUnknown, Outcome::kNotNeeded});
}

bool approved(const Operation& operation) {
  return among(operation.outcome, {Outcome::kApproved, Outcome::kAmountMismatch});
}

std::string text_of(State state) {
  return std::string(orders::to_text(state));
}

Operation operation_of(const OrderRecords& order, std::string_view step) {
  for (const Operations* source : {&order.provider, &order.ledger}) {
    if (const auto found = source->find(step); found != source->end()) return found->second;
  }
  return {};
}

// The records of one order, and what follows from them.
struct Facts : OrderRecords {
  explicit Facts(const OrderRecords& order)
      : OrderRecords(order),
        authorisation(operation_of(order, kAuthoriseStep)),
        capture(operation_of(order, kCaptureStep)),
        voiding(operation_of(order, kVoidStep)) {
    if (row && log && log->index < row->executor_index) log.reset();
    // A capture that the shop has not recorded and that was refunded in full counts as a
    // cancellation (docs/protocol.md A7).
    if (capture.reason == "refunded" && payment != PaymentState::kCommitted) {
      authorisation.outcome = provider["authorise"].outcome = Outcome::kClosed;
      capture.outcome = provider["capture"].outcome = Outcome::kClosed;
      if (payment == PaymentState::kAborted) provider.erase("capture");  // Needs no ledger entry.
    }
  }

  bool captured() const { return approved(capture) || payment == PaymentState::kCommitted; }
  bool authorisation_open() const {
    if (captured()) return false;
    if (!authorisation.intent_id.empty()) return authorisation.outcome != Outcome::kClosed;
    if (payment == PaymentState::kAborted) return false;
    return approved(authorisation) && !has_outcome(voiding);
  }
  // False if the provider has an intent whose id the database has lost, so that payment could
  // neither capture nor cancel it.
  bool intent_stored() const {
    return authorisation.intent_id.empty() || authorisation.intent_id == intent_id;
  }
  bool authorisation_closed() const {
    return authorisation.closed || authorisation.outcome == Outcome::kClosed ||
           operation_of(*this, kCancelStep).outcome == Outcome::kClosed || has_outcome(voiding);
  }
  bool called_participant() const {
    if (hold != HoldState::kNone) return true;
    // A payment is authorised before the executor receives the order.
    if (payment == PaymentState::kPrepared && executable()) return false;
    return payment != PaymentState::kNone || !provider.empty();
  }
  // True if a participant can never commit the order.
  bool participant_refuses() const {
    return among(hold, {HoldState::kVotedNo, HoldState::kAborted}) ||
           among(payment, {PaymentState::kVotedNo, PaymentState::kCaptureDeclined,
                           PaymentState::kAborting, PaymentState::kAborted});
  }
  bool completed_in_log() const { return log && log->state == State::kCompleted; }
  bool ended_in_log() const {
    return log && (log->abort_decided || among(log->state, {State::kFailed, State::kCanceled}));
  }
  // True if the order has not ended and its row has everything that an execution needs.
  bool executable() const {
    return row && row->state != State::kReceived && !orders::terminal(row->state);
  }
  bool before_executor() const {
    return row && among(row->state, {State::kAwaitingPayment, State::kInReview});
  }
  bool left_to_executor() const { return executable() && !before_executor(); }
  bool ended_unsold() const {
    return row && among(row->state, {State::kRejected, State::kFailed, State::kCanceled});
  }
  // True if a participant has rejected the decision, which no action of an operator can repair.
  bool contradicted() const {
    if (!row || row->state != State::kNeedsAttention) return false;
    const std::string_view reason = row->reason;
    return among<std::string_view>(
        reason.substr(reason.find(' ') + 1),
        {"unknown_order", "not_prepared", "was_refused", "was_aborted", "was_committed"});
  }
  std::string key_hash() const {
    if (row) return row->key_hash;
    return authorisation.key_hash.empty() && lost ? lost->key_hash : authorisation.key_hash;
  }

  Operation authorisation, capture, voiding;
};

Operations missing_ledger_entries(const Facts& order) {
  Operations missing;
  for (auto [step, operation] : order.provider) {
    const auto known = order.ledger.find(step);
    if (known != order.ledger.end() && (has_outcome(known->second) || !has_outcome(operation)))
      continue;
    if (order.row && approved(operation) && operation.amount != order.row->amount) {
      operation.outcome = Outcome::kAmountMismatch;
      operation.reason = "approved " + money::format_money(operation.amount) + " instead";
    }
    if (order.row) operation.amount = order.row->amount;  // the ledger has the requested amount
    missing.emplace(step, std::move(operation));
  }
  return missing;
}

// Payment commits a ledger entry before each provider call (docs/protocol.md M1), so an operation
// without one proves a rollback.
bool lacks_ledger_entry(const Facts& order) {
  return std::any_of(order.provider.begin(), order.provider.end(),
                     [&](const auto& step) { return !order.ledger.contains(step.first); });
}

// True if the orchestrators or payment's sweeper will finish this uncaptured order without help.
// They read the intent's status themselves (docs/protocol.md A2, A5).
bool finishes_without_executor(const Facts& order) {
  if (!order.intent_stored() || lacks_ledger_entry(order) ||
      among(order.hold, {HoldState::kPrepared, HoldState::kCommitted}))
    return false;
  const bool open = among(order.payment, {PaymentState::kPreparing, PaymentState::kPrepared});
  if (order.before_executor()) return !order.log && (open || order.payment == PaymentState::kNone);
  return order.ended_unsold() &&
         (open || order.payment == PaymentState::kAborting ||
          (order.payment == PaymentState::kAborted && !order.authorisation_open()));
}

void record_lost(const Facts& order, std::string cause, OrderPlan& plan) {
  if (order.lost && (order.lost->charged || !order.captured())) return;
  LostOrder lost{.charged = order.captured(), .key_hash = order.key_hash()};
  if (order.log) lost.amount = order.log->amount;
  if (order.row) lost.amount = order.row->amount;
  if (approved(order.authorisation) || !order.authorisation.intent_id.empty())
    lost.amount = order.authorisation.amount;
  if (approved(order.capture)) lost.amount = order.capture.amount;
  if (order.row || order.log) {
    for (const Line& line : order.row ? order.row->lines : order.log->lines) {
      absl::StrAppend(&lost.items, lost.items.empty() ? "" : ", ", line.quantity, " x ",
                      line.book_id);
    }
  }
  lost.source = lost.charged || approved(order.authorisation) ? "provider" : "log";
  lost.cause = std::move(cause);
  lost.charge_unknown = !lost.charged && order.completed_in_log();
  if (lost.charge_unknown) lost.cause.append("; ").append(kCompletedWithoutCapture);
  plan.action = Action::kRecordLost;
  plan.explanation = (lost.charged          ? "charged, but "
                      : lost.charge_unknown ? "charge unknown; "
                                            : "not charged; ") +
                     lost.cause;
  plan.lost = std::move(lost);
}

struct Abort {
  std::string reason, explanation;
};

// Returns why an executable order that is not captured has already failed, if it has.
std::optional<Abort> earlier_failure(const Facts& order) {
  const auto failure = [](const std::string& reason, const char* explanation) {
    return Abort{reason.empty() ? "aborted" : reason, explanation};
  };
  if (order.row->state == State::kExecuting && !order.row->reason.empty())
    return failure(order.row->reason, "it was being aborted");
  // In needs_attention, the reason describes the protocol violation and not the abort.
  if (order.ended_in_log()) {
    return failure(order.log->state == State::kNeedsAttention ? "" : order.log->reason,
                   "a log has ended it without a charge");
  }
  if (order.capture.outcome == Outcome::kDeclined)
    return failure("capture_declined", "the provider declined the capture");
  if (order.participant_refuses()) return failure(order.refusal, "a participant has ended it");
  return std::nullopt;
}

class Planner {
 public:
  explicit Planner(const Records& records) : free_(records.free_stock) {
    for (const auto& [id, order] : records.orders) {
      const Facts facts(order);
      if (facts.captured() && !facts.key_hash().empty()) captured_.emplace(facts.key_hash(), id);
    }
  }

  // Call this for the captured orders last, so that they can use the stock that others release.
  OrderPlan plan(const std::string& id, const Facts& order) {
    const bool repeated = order.before_executor() && !captured_duplicate(id, order).empty();
    if (!order.captured() && !repeated && finishes_without_executor(order)) return {.order_id = id};
    OrderPlan plan{.order_id = id,
                   .ledger = missing_ledger_entries(order),
                   .intent_id = order.authorisation.intent_id};
    if (order.row) plan.revision = order.row->revision;
    const bool unauthorised = order.row && order.row->state == State::kAwaitingPayment &&
                              order.payment != PaymentState::kPrepared;
    if (order.row && order.row->state == State::kCompleted) {
      plan_completed(order, plan);
    } else if (order.captured()) {
      plan_captured(order, plan);
    } else if (order.executable() && !unauthorised) {
      plan_unfinished(order, plan);
    } else {
      plan_unexecutable(order, plan);
    }
    if (plan.row && *plan.row == RowChange{order.row->state, order.row->reason}) plan.row.reset();
    if (plan.action == Action::kReport && plan.changes_anything()) {
      plan.action = Action::kRepair;
      if (plan.explanation.empty()) plan.explanation = "its stock or payment rows are out of date";
    }
    return plan;
  }

  // Returns the id of another captured order with the same Idempotency-Key, or an empty string.
  std::string captured_duplicate(const std::string& id, const Facts& order) const {
    const auto [first, last] = captured_.equal_range(order.key_hash());
    const auto other = std::find_if(first, last, [&](const auto& one) { return one.second != id; });
    return other == last ? "" : other->second;
  }

 private:
  void plan_completed(const Facts& order, OrderPlan& plan) {
    if (!order.captured()) {
      plan.explanation = "completed, but the provider has no capture; do not ship it unpaid";
    } else if (order.participant_refuses() || !take_stock(order)) {
      plan.explanation =
          "completed and charged, but a participant cannot commit it; recount its books";
    } else {
      if (order.hold != HoldState::kCommitted) plan.hold = HoldState::kCommitted;
      if (order.payment != PaymentState::kCommitted) plan.payment = PaymentState::kCommitted;
    }
  }

  void plan_captured(const Facts& order, OrderPlan& plan) {
    if (std::string obstacle = reserve_or_explain(order); !obstacle.empty()) {
      record_lost(order, std::move(obstacle), plan);
      end_participants(order, plan);
      if (order.row) {
        const State ended =
            order.row->state == State::kReceived ? State::kRejected : State::kFailed;
        plan.row = {orders::terminal(order.row->state) ? order.row->state : ended,
                    std::string(orders::kReasonLost)};
      }
    } else {
      plan.action = Action::kComplete;
      plan.explanation = "the provider has captured it";
      plan.row = {State::kExecuting};
      // Otherwise another order could take the last copy before the new cluster prepares this one.
      if (order.hold == HoldState::kNone) plan.hold = HoldState::kPrepared;
      // The new cluster then starts with the decision COMMIT, so an operator cannot abort it.
      if (order.payment != PaymentState::kCommitted) plan.payment = PaymentState::kCommitted;
    }
    const std::string other = captured_duplicate(plan.order_id, order);
    if (!other.empty() && !plan.explanation.empty())
      plan.explanation += "; the same purchase was also charged as " + other + ", so refund one";
  }

  // Takes the stock for a captured order, or returns why the order cannot complete.
  std::string reserve_or_explain(const Facts& order) {
    if (!order.row) return "the database does not have the order";
    if (!order.executable()) return "the database has it as " + text_of(order.row->state);
    if (order.participant_refuses()) return "a participant has ended it";
    if (order.payment == PaymentState::kNone && !order.row->has_card)
      return "the database does not have its card";
    return take_stock(order) ? "" : "there are not enough copies";
  }

  void plan_unfinished(const Facts& order, OrderPlan& plan) {
    const State state = order.row->state;
    const bool begun =
        among(state, {State::kExecuting, State::kNeedsAttention}) || order.called_participant();
    const std::string other = captured_duplicate(plan.order_id, order);
    if (!begun && order.log && order.log->state == State::kCanceled) {
      plan.action = Action::kCancel;
      plan.explanation = "a log has its cancellation";
      plan.row = {State::kCanceled, order.log->reason};
    } else if (const auto failure = earlier_failure(order)) {
      plan_abort(order, *failure, plan);
    } else if (!other.empty()) {
      plan_abort(order, {std::string(orders::kReasonSuperseded), charged_as(other)}, plan);
    } else if (order.authorisation_closed()) {
      plan_abort(order, {"aborted", "the provider has closed its authorisation"}, plan);
    } else if (begun || (order.log && order.log->state != State::kAccepted)) {
      plan.action = Action::kContinue;
      plan.explanation =
          order.completed_in_log() ? kCompletedWithoutCapture : "its execution had begun";
      plan.row = {State::kExecuting};
    } else if (!order.before_executor() || order.log) {
      plan.action = Action::kResubmit;
      plan.explanation = order.before_executor() ? "a log has it as approved" : "it was waiting";
      if (order.before_executor()) plan.row = {State::kAccepted};
    }
  }

  void plan_abort(const Facts& order, const Abort& abort, OrderPlan& plan) {
    plan.action = Action::kAbort;
    plan.explanation = abort.explanation + " (" + abort.reason + ")";
    plan.row = {State::kExecuting, abort.reason};
    plan.void_first =
        order.authorisation_open() &&
        !among(order.payment, {PaymentState::kPreparing, PaymentState::kPrepared,
                               PaymentState::kCaptureDeclined, PaymentState::kAborting});
    // Payment rejects an Abort while it is committing.
    if (order.payment == PaymentState::kCommitting) plan.payment = PaymentState::kAborting;
    release_stock(order, plan);
  }

  // Handles an order that is not captured and has no row, has no stored authorisation or has ended.
  void plan_unexecutable(const Facts& order, OrderPlan& plan) {
    const bool received =
        order.row && among(order.row->state, {State::kReceived, State::kAwaitingPayment});
    const std::string other = captured_duplicate(plan.order_id, order);
    if (received && !other.empty()) {
      plan.action = Action::kAbort;
      plan.explanation = charged_as(other);
      plan.row = {State::kRejected, std::string(orders::kReasonSuperseded)};
    } else if (received && (order.log || order.called_participant())) {
      plan.action = Action::kAbort;
      plan.explanation = "it has ended without a charge";
      plan.row = {State::kRejected, std::string(orders::kReasonAbandoned)};
    }
    end_participants(order, plan);
    if (order.hold == HoldState::kCommitted)
      plan.explanation = "its books are counted as sold, but it was not charged; recount them";
    // The shopper can see the end of a failed or canceled order in its row.
    if (order.row && among(order.row->state, {State::kFailed, State::kCanceled})) return;
    // Retention deletes rejected orders, but not their payment rows.
    if (order.ended_unsold() || (order.payment == PaymentState::kAborted && !order.log)) return;
    const bool accepted = approved(order.authorisation) || approved(order.voiding) ||
                          (order.log && !order.ended_in_log());
    if (accepted) {
      record_lost(order,
                  order.row ? "the database has it as " + text_of(order.row->state)
                            : "the database does not have the order",
                  plan);
    } else if (!order.row && !order.lost && (order.log || plan.changes_anything())) {
      plan.explanation = "it has ended without a charge, and the database does not have it";
    }
  }

  // Ends the participants' rows of an order that no executor will finish.
  void end_participants(const Facts& order, OrderPlan& plan) {
    release_stock(order, plan);
    const bool in_flight =
        order.payment == PaymentState::kPreparing && !has_outcome(order.authorisation);
    plan.void_first = order.authorisation_open() || (in_flight && !order.captured());
    if (among(order.payment,
              {PaymentState::kPreparing, PaymentState::kPrepared, PaymentState::kCommitting})) {
      plan.payment = order.captured() ? PaymentState::kCommitted : PaymentState::kAborted;
    } else if (among(order.payment, {PaymentState::kCaptureDeclined, PaymentState::kAborting})) {
      plan.payment = PaymentState::kAborted;
    }
  }

  void release_stock(const Facts& order, OrderPlan& plan) {
    if (order.hold != HoldState::kPrepared) return;
    plan.hold = HoldState::kAborted;
    if (!order.row) return;
    for (const Line& line : order.row->lines) free_[line.book_id] += line.quantity;
  }

  // Returns false, and takes nothing, if the order holds no stock and too few copies are free.
  bool take_stock(const Facts& order) {
    if (order.hold != HoldState::kNone) return true;
    for (const Line& line : order.row->lines) {
      if (free_[line.book_id] < line.quantity) return false;
    }
    for (const Line& line : order.row->lines) free_[line.book_id] -= line.quantity;
    return true;
  }

  static std::string charged_as(const std::string& other) {
    return "the same purchase was charged as " + other;
  }

  std::map<std::string, int64_t> free_;
  std::multimap<std::string, std::string> captured_;  // order ids by key hash
};

}  // namespace

std::string_view name_of(Action action) {
  switch (action) {
    case Action::kResubmit:
      return "resubmit";
    case Action::kContinue:
      return "continue";
    case Action::kComplete:
      return "complete";
    case Action::kAbort:
      return "abort";
    case Action::kCancel:
      return "cancel";
    case Action::kRecordLost:
      return "record_lost";
    case Action::kRepair:
      return "repair";
    case Action::kReport:
      return "none";
  }
  BOOKSTORE_CHECK(false, "invalid reconciliation action");
}

Plan make_plan(const Records& records) {
  Plan plan{.needs_new_cluster = !records.checkout_open,
            .provider = records.provider,
            .differing_refunds = records.differing_refunds};
  Planner planner(records);
  for (const bool captured : {false, true}) {
    for (const auto& [id, order_records] : records.orders) {
      const Facts order(order_records);
      if (order.captured() != captured) continue;
      OrderPlan order_plan = planner.plan(id, order);
      if (order_plan.explanation.empty()) continue;
      // The row of an order in a running executor normally lags behind the log and the provider.
      const bool running = order.left_to_executor() && !lacks_ledger_entry(order) &&
                           !order_plan.lost && !order.contradicted() &&
                           (captured || planner.captured_duplicate(id, order).empty());
      plan.needs_new_cluster |= !running && order_plan.changes_anything();
      plan.orders.push_back(std::move(order_plan));
    }
  }
  if (!plan.needs_new_cluster)
    std::erase_if(plan.orders, [](const OrderPlan& one) { return one.action != Action::kReport; });
  std::sort(plan.orders.begin(), plan.orders.end(),
            [](const OrderPlan& a, const OrderPlan& b) { return a.order_id < b.order_id; });
  return plan;
}

}  // namespace bookstore::cli::reconcile
