#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "inventory/participant.h"
#include "inventory/stock.h"
#include "money/money.h"
#include "orders/state.h"
#include "payment/participant.h"

// Decides what `reconcile` and `cluster force-new` do with each order, given the records of the
// database, the surviving Raft logs and the payment provider. Performs no I/O.

namespace bookstore::cli::reconcile {

using HoldState = ::bookstore::inventory::State;
using Line = ::bookstore::inventory::Line;
using Outcome = ::bookstore::payment::Outcome;
using PaymentState = ::bookstore::payment::State;

// The order's row in orders.orders.
struct StoredOrder {
  orders::State state = orders::State::kAccepted;
  std::string reason = {};
  int64_t revision = 0;
  uint64_t executor_index = 0;
  std::string key_hash = {};
  money::Money amount = {};
  std::vector<Line> lines = {};
  bool has_card = true;  // payment's vault has the order's card
};

// The order's newest state in any surviving log.
struct LoggedOrder {
  orders::State state = orders::State::kAccepted;
  std::string reason = {};
  uint64_t index = 0;
  bool abort_decided = false;
  money::Money amount = {};      // empty if the log no longer has it
  std::vector<Line> lines = {};  // likewise
};

// One step of a payment, at the provider or in payment.ledger.
struct Operation {
  Outcome outcome = Outcome::kUnknown;
  std::string reason = {};
  money::Money amount = {};
  bool closed = false;        // provider only: the authorisation can no longer be captured
  std::string key_hash = {};  // provider only; may be empty
  // Provider only: the PaymentIntent. An authorisation has
  // the outcome kUnknown while the intent can still be confirmed.
  std::string intent_id = {};
};
using Operations = std::map<std::string, Operation, std::less<>>;  // by step, such as "capture"

// A row of orders.lost_order.
struct LostOrder {
  bool charged = false;
  std::string key_hash = {};  // empty if unknown
  money::Money amount = {};   // empty if unknown
  std::string items = {};     // "2 x BOOK, 1 x BOOK"; empty if unknown
  std::string source = {};    // "provider" or "log"
  std::string cause = {};
  bool charge_unknown = false;  // a log has it as completed, but the provider has no capture
};

struct OrderRecords {
  std::optional<StoredOrder> row = {};
  std::optional<LoggedOrder> log = {};
  HoldState hold = HoldState::kNone;
  PaymentState payment = PaymentState::kNone;
  std::string refusal = {};  // the reason of a participant's no vote
  Operations provider = {};  // may omit operations whose outcome is in `ledger`
  Operations ledger = {};
  std::optional<LostOrder> lost = {};  // from an earlier run; only `charged` and `key_hash` are set
  std::string intent_id = {};          // as stored in the payment row
};

struct Records {
  // Every order that is unfinished or lost, or whose records may disagree, by order id.
  std::map<std::string, OrderRecords> orders = {};
  std::map<std::string, int64_t> free_stock = {};  // of these orders' books, by book id
  bool checkout_open = false;  // a leader executes orders and has found no mismatch
  std::string provider = "sandbox";
  // Orders with a refund at the provider that the database lacks or has in another status.
  std::set<std::string> differing_refunds = {};
};

enum class Action {
  kResubmit,  // queued in the new cluster
  kContinue,  // executed again from Prepare; it can no longer be canceled
  kComplete,  // as kContinue, for an order whose payment is captured
  kAbort,     // ended without a charge
  kCancel,
  kRecordLost,
  kRepair,  // the order is finished; only the participants' rows or the ledger change
  kReport,  // nothing changes
};
std::string_view name_of(Action action);

struct RowChange {
  orders::State state;
  std::string reason = {};
  friend bool operator==(const RowChange&, const RowChange&) = default;
};

struct OrderPlan {
  std::string order_id;
  Action action = Action::kReport;
  std::string explanation = {};

  // The authorisation must be voided, and the plan made again, before anything is written. The void
  // fails if a capture in flight reaches the provider first.
  bool void_first = false;

  std::optional<RowChange> row = {};
  int64_t revision = 0;  // of the row that the plan is based on
  std::optional<HoldState> hold = {};
  std::optional<PaymentState> payment = {};
  Operations ledger = {};  // outcomes to write
  std::optional<LostOrder> lost = {};
  std::string intent_id = {};  // at the provider; to void, or to store with a committed payment

  bool changes_anything() const {
    return void_first || row || hold || payment || !ledger.empty() || lost;
  }
};

struct Plan {
  // If false, nothing is to be changed and `orders` has only reports.
  bool needs_new_cluster = false;
  std::vector<OrderPlan> orders = {};  // sorted by id; omits orders whose records agree
  std::string provider = "sandbox";    // of the payment rows that the plan adds
  // As in Records. These orders need a refund sync, with or without a new cluster.
  std::set<std::string> differing_refunds = {};
};

// Returns the plan. It never aborts a captured order, never lets an order proceed to a charge if
// another order with its Idempotency-Key is captured, and leaves no authorisation open that nothing
// would capture or void. While checkout is open, an executor's normal lag is not a reason to act.
Plan make_plan(const Records& records);

}  // namespace bookstore::cli::reconcile
