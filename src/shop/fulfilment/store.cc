#include "fulfilment/store.h"

#include <algorithm>

#include "base/random.h"
#include "base/status.h"
#include "crash/crash_point.h"
#include "fulfilment/record.h"
#include "fulfilment/record_json.h"
#include "fulfilment/rows.h"
#include "postgres/decode.h"

namespace bookstore::fulfilment {
namespace {

using postgres::Statement;

constexpr Statement kLockOrder{"SELECT FROM orders.orders WHERE order_id = $1 FOR NO KEY UPDATE"};
// updated_at stays the time of completion, from which the retention periods run.
constexpr Statement kNextVersion{
    "UPDATE orders.orders SET revision = revision + 1, fulfilment = $2 WHERE order_id = $1 "
    "RETURNING pg_notify('order_changed', order_id)"};
constexpr Statement kRecordChange{"SELECT orders.record_change($1, $2, $3::jsonb)"};
constexpr Statement kUpdateRefund{
    "UPDATE orders.refund SET status = $2, failure = $3, attempt_ids = $4, "
    "assigned_refund_ids = $5, attempt_amounts = $6, amount_minor = $7, net_of_disputes = $8, "
    "overpaid_minor = $9, status_changed_at = now() WHERE refund_id = $1"};

// A row of Command::find_key.
struct UsedKey {
  std::string id;
  bool same = false;
};
BOOST_DESCRIBE_STRUCT(UsedKey, (), (id, same))

// Returns the outcome of a command that ends before its decision, or nullopt if it may proceed.
std::optional<Outcome> check_command(const Command& command, const Record& record,
                                     const std::optional<UsedKey>& key) {
  if (record.order.state != orders::State::kCompleted)
    return Outcome{Rejection{"order_not_completed", ""}};
  if (record.hidden)
    return Outcome{Rejection{"action_refused", "This trial order was not paid with real money."}};
  if (key) {
    if (key->same) return Outcome{.id = key->id};
    return Outcome{Rejection{"key_reused", "Use a new key for another request.",
                             "header:Idempotency-Key", "reused"}};
  }
  auto stale = check_version(record, command.version.value_or(record.order.revision));
  if (stale) return Outcome{std::move(stale)};
  return std::nullopt;
}

absl::StatusOr<Outcome> commit_change(postgres::Transaction& transaction, const Command& command,
                                      Change& change) {
  const std::string& order_id = command.order_id.value;
  change.writes.add(kNextVersion, {order_id, to_text(balance_of(change.order).status)});
  for (const auto& [type, data] : change.entries)
    change.writes.add(kRecordChange, {order_id, type, json::write(data)});
  const size_t reads = add_record_reads(change.writes, {order_id});
  BOOKSTORE_CRASH_BEFORE_ONE(command.write);
  BOOKSTORE_ASSIGN_OR_RETURN(const auto results, transaction.commit(std::move(change.writes)));
  BOOKSTORE_CRASH_AFTER_ONE(command.write);
  BOOKSTORE_ASSIGN_OR_RETURN(Record record, record_of(std::span(results).subspan(reads)));
  return Outcome{.id = change.id, .record = std::move(record)};
}

absl::StatusOr<Outcome> try_command(
    postgres::Transaction& transaction, const Command& command,
    const std::function<std::optional<Rejection>(Change&)>& decide) {
  const std::string& order_id = command.order_id.value;
  postgres::Batch batch = transaction.batch();
  batch.add(kLockOrder, {order_id});
  const size_t reads = add_record_reads(batch, {order_id});
  if (command.find_key != nullptr) {
    batch.add(*command.find_key,
              {order_id, postgres::Bytes{command.key.key}, postgres::Bytes{command.key.request}});
  }
  BOOKSTORE_ASSIGN_OR_RETURN(const auto results, batch.run(transaction.deadline()));
  if (results.front().empty()) return Outcome{Rejection{"no_such_order", ""}};
  BOOKSTORE_ASSIGN_OR_RETURN(Record record, record_of(std::span(results).subspan(reads)));
  Change change{std::move(record), transaction.batch()};
  std::optional<UsedKey> key;
  if (command.find_key != nullptr) {
    BOOKSTORE_ASSIGN_OR_RETURN(key, postgres::maybe_one<UsedKey>(results.back()));
  }
  std::optional<Outcome> outcome = check_command(command, change.order, key);
  if (!outcome) {
    std::optional<Rejection> rejection = decide(change);
    if (!rejection && !change.writes.empty()) return commit_change(transaction, command, change);
    outcome = {std::move(rejection), change.id};
  }
  outcome->record = std::move(change.order);
  return *std::move(outcome);
}

}  // namespace

void Change::record(std::string type, json::Object data) {
  entries.emplace_back(std::move(type), std::move(data));
}

void Change::update_refund(const Refund& refund) {
  std::vector<std::string> ids, assigned;
  std::vector<int64_t> amounts;
  for (const RefundAttempt& attempt : refund.attempts) {
    ids.push_back(attempt.id);
    assigned.push_back(attempt.assigned_refund_id);
    amounts.push_back(attempt.amount_minor);
  }
  writes.add(kUpdateRefund,
             {refund.id, to_text(refund.status), refund.failure, ids, assigned, amounts,
              refund.amount.gross_minor, refund.net_of_disputes, refund.overpaid_minor});
}

void Change::record_refund(std::string_view event, const Refund& refund) {
  record("refund." + std::string(event),
         {{"refund_id", refund.id}, {"amount", money_json(order, refund.amount.gross_minor)}});
}

absl::StatusOr<Outcome> run_command(
    postgres::Pool& pool, const Command& command, base::Deadline deadline,
    const std::function<std::optional<Rejection>(Change&)>& decide) {
  Outcome outcome;
  BOOKSTORE_RETURN_IF_ERROR(postgres::in_transaction(
      pool, deadline, [&](postgres::Transaction& transaction) -> absl::Status {
        BOOKSTORE_ASSIGN_OR_RETURN(outcome, try_command(transaction, command, decide));
        return absl::OkStatus();
      }));
  return outcome;
}

namespace {

using crash::DurableWrite;
using postgres::Bytes;

constexpr Statement kFindShipmentKey{
    "SELECT shipment_id AS id, request_hash IS NOT DISTINCT FROM sha256($3) AS same "
    "FROM orders.shipment WHERE order_id = $1 AND request_key = sha256($2)"};
constexpr Statement kFindRefundKey{
    "SELECT refund_id AS id, request_hash IS NOT DISTINCT FROM sha256($3) AS same "
    "FROM orders.refund WHERE order_id = $1 AND request_key = sha256($2)"};

constexpr Statement kInsertShipment{
    "INSERT INTO orders.shipment (shipment_id, order_id, carrier, tracking_number, tracking_url, "
    "book_ids, quantities, request_key, request_hash) "
    "VALUES ($1, $2, $3, $4, $5, $6, $7, sha256($8), sha256($9))"};
constexpr Statement kUpdateTracking{
    "UPDATE orders.shipment SET carrier = $2, tracking_number = $3, tracking_url = $4 "
    "WHERE shipment_id = $1"};
constexpr Statement kVoidShipment{"UPDATE orders.shipment SET voided = $2 WHERE shipment_id = $1"};
constexpr Statement kUpdateDestination{
    "UPDATE orders.orders SET shipping_address = ARRAY[$2, $3, $4, $5, $6, $7, $8] "
    "WHERE order_id = $1"};
constexpr Statement kUpdateEmail{
    "UPDATE orders.orders SET customer_email = $2, email_version = email_version + 1 "
    "WHERE order_id = $1"};
// A refund that was separated from the refund $13 directly follows it, so that the totals of past
// days do not change.
constexpr Statement kInsertRefund{R"(
  INSERT INTO orders.refund (refund_id, order_id, reason, amount_minor, status, failure, attempt_ids,
    assigned_refund_ids, names_book, net_of_disputes, overpaid_minor, request_key, request_hash,
    created_at)
  VALUES ($1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $14, sha256(nullif($11::bytea, '')),
    sha256(nullif($12::bytea, '')), coalesce(
      (SELECT created_at + interval '1 microsecond' FROM orders.refund WHERE refund_id = $13),
      clock_timestamp())))"};
constexpr Statement kStoreRefundPart{
    "INSERT INTO orders.refund_part (refund_id, book_id, unshipped, returned, restocked, "
    "goods_minor, goods_tax_minor, delivery_minor, delivery_tax_minor) "
    "VALUES ($1, $2, $3, $4, $5, $6, $7, $8, $9) ON CONFLICT (refund_id, book_id) DO UPDATE "
    "SET goods_minor = $6, goods_tax_minor = $7, delivery_minor = $8, delivery_tax_minor = $9"};
constexpr Statement kAdjustStock{
    "SELECT inventory.adjust_stock($1, $2, $3::text[], $4::bigint[], $5::bigint[])"};
constexpr Statement kRequestSync{"SELECT orders.request_refund_sync($1)"};
constexpr Statement kDeleteUnmatched{
    "DELETE FROM orders.unmatched_refund WHERE order_id = $1 AND provider_refund_id = $2"};
constexpr Statement kInsertWithdrawal{
    "INSERT INTO orders.withdrawal (order_id, number, note) VALUES ($1, $2, $3)"};
constexpr Statement kCloseWithdrawal{
    "UPDATE orders.withdrawal SET closed_at = coalesce(closed_at, now()) WHERE order_id = $1"};

std::string new_id(const char* prefix, const base::Clock& clock) {
  base::SystemRandom random;
  return prefix + ids::make_ulid(clock, random);
}

// Names the refund's newest attempt if it is new, and requests a sync of the order.
void submit_attempt(Change& change, Refund& refund, const base::Clock& clock) {
  if (refund.attempts.empty()) return;
  RefundAttempt& attempt = refund.attempts.back();
  if (attempt.id.empty()) attempt.id = new_id("rat_", clock);
  const std::string& order_id = change.order.order.id.value;
  if (!attempt.assigned_refund_id.empty())
    change.writes.add(kDeleteUnmatched, {order_id, attempt.assigned_refund_id});
  change.writes.add(kRequestSync, {order_id});
}

void close_open_withdrawal(Change& change) {
  if (!change.order.has_open_withdrawal()) return;
  change.writes.add(kCloseWithdrawal, {change.order.order.id.value});
  change.record("withdrawal.closed");
}

void store_parts(Change& change, const Refund& refund) {
  for (const RefundPart& part : refund.parts) {
    change.writes.add(kStoreRefundPart,
                      {refund.id, part.book_id, part.unshipped, part.returned, part.restocked,
                       part.goods.gross_minor, part.goods.tax_minor, part.delivery.gross_minor,
                       part.delivery.tax_minor});
  }
}

// An unshipped copy that is not restocked is written off.
void adjust_stock(Change& change, const Refund& refund) {
  std::vector<std::string> book_ids;
  std::vector<int64_t> on_hand, committed;
  for (const RefundPart& part : refund.parts) {
    if (part.restocked == 0 && part.unshipped == 0) continue;
    book_ids.push_back(part.book_id);
    on_hand.push_back(int64_t{part.restocked} - part.unshipped);
    committed.push_back(-int64_t{part.unshipped});
  }
  if (!book_ids.empty())
    change.writes.add(kAdjustStock, {"refund", refund.id, book_ids, on_hand, committed});
}

std::vector<std::string> book_ids_of(const Shipment& shipment) {
  std::vector<std::string> book_ids;
  book_ids.reserve(shipment.lines.size());
  for (const ShipmentLine& line : shipment.lines) book_ids.push_back(line.book_id);
  return book_ids;
}

std::vector<int64_t> quantities_of(const Shipment& shipment, int64_t factor = 1) {
  std::vector<int64_t> quantities;
  quantities.reserve(shipment.lines.size());
  for (const ShipmentLine& line : shipment.lines) quantities.push_back(factor * line.quantity);
  return quantities;
}

// Names and stores a new refund. `origin_id` is the refund from which it was separated, if any.
void insert_refund(Change& change, Refund& refund, const RequestKey& key,
                   const std::string& origin_id, const base::Clock& clock) {
  refund.id = new_id("ref_", clock);
  submit_attempt(change, refund, clock);
  std::vector<std::string> attempt_ids, assigned;
  for (const RefundAttempt& attempt : refund.attempts) {
    attempt_ids.push_back(attempt.id);
    assigned.push_back(attempt.assigned_refund_id);
  }
  change.writes.add(kInsertRefund,
                    {refund.id, change.order.order.id.value, refund.reason,
                     refund.amount.gross_minor, to_text(refund.status), refund.failure, attempt_ids,
                     assigned, refund.names_book, refund.net_of_disputes, Bytes{key.key},
                     Bytes{key.request}, origin_id, refund.overpaid_minor});
  store_parts(change, refund);
  change.order.refunds.push_back(refund);
}

void store_new_refund(Change& change, const RequestKey& key, RefundPlan plan,
                      const base::Clock& clock) {
  for (const Refund& reduced : plan.reduced) store_changed_refund(change, {reduced}, clock);
  insert_refund(change, plan.refund, key, "", clock);
  change.id = plan.refund.id;
  adjust_stock(change, plan.refund);
  change.record_refund("created", plan.refund);
  if (plan.rest) {
    insert_refund(change, *plan.rest, {}, plan.refund.id, clock);
    change.record_refund("created", *plan.rest);
  }
  // The shop cannot tell which books a withdrawal covers, so the owner closes a partial one.
  const Balance left = balance_of(change.order);
  if (!has_copies_left(left) && left.refundable.gross_minor == 0) close_open_withdrawal(change);
}

std::optional<Rejection> add_refund(Change& change, const RequestKey& key,
                                    const RefundRequest& request, const base::Clock& clock) {
  auto planned = plan_refund(change.order, request);
  if (const auto* rejection = std::get_if<Rejection>(&planned)) return *rejection;
  store_new_refund(change, key, std::get<RefundPlan>(std::move(planned)), clock);
  return std::nullopt;
}

// Like run_command(), for a shipment that can still be corrected.
absl::StatusOr<Outcome> correct_shipment(
    postgres::Pool& pool, const Command& command, const std::string& shipment_id,
    base::Deadline deadline,
    const std::function<std::optional<Rejection>(Change&, Shipment&)>& decide) {
  return run_command(pool, command, deadline, [&](Change& change) -> std::optional<Rejection> {
    const auto found = std::ranges::find(change.order.shipments, shipment_id, &Shipment::id);
    if (found == change.order.shipments.end()) return Rejection{"no_such_shipment", ""};
    if (found->voided) return Rejection{"action_refused", "The shipment has been voided."};
    if (change.order.anonymised)
      return Rejection{"action_refused", "The order's address has been erased."};
    change.id = shipment_id;
    return decide(change, *found);
  });
}

}  // namespace

void store_changed_refund(Change& change, RefundPlan plan, const base::Clock& clock) {
  Refund& refund = plan.refund;
  Refund& stored = *std::ranges::find(change.order.refunds, refund.id, &Refund::id);
  submit_attempt(change, refund, clock);
  change.update_refund(refund);
  if (refund.amount != stored.amount) store_parts(change, refund);
  if (refund.status == RefundStatus::kPaidOutside && refund.status != stored.status)
    change.record_refund("paid_outside", refund);
  stored = refund;
  if (plan.rest) insert_refund(change, *plan.rest, {}, refund.id, clock);
}

absl::StatusOr<Outcome> ship(postgres::Pool& pool, const Target& target, const RequestKey& key,
                             const ShipmentRequest& request, base::Deadline deadline) {
  const Command command{DurableWrite::kShipment, target.order_id, target.version, &kFindShipmentKey,
                        key};
  return run_command(pool, command, deadline, [&](Change& change) -> std::optional<Rejection> {
    const auto planned = plan_shipment(change.order, request);
    if (const auto* rejection = std::get_if<Rejection>(&planned)) return *rejection;
    const Shipment& shipment = change.order.shipments.emplace_back(std::get<Shipment>(planned));
    change.id = new_id("shp_", pool.clock());
    const std::vector<std::string> book_ids = book_ids_of(shipment);
    change.writes.add(kInsertShipment,
                      {change.id, target.order_id.value, shipment.carrier, shipment.tracking_number,
                       shipment.tracking_url, book_ids, quantities_of(shipment), Bytes{key.key},
                       Bytes{key.request}});
    const std::vector<int64_t> removed = quantities_of(shipment, -1);
    change.writes.add(kAdjustStock, {"shipment", change.id, book_ids, removed, removed});
    change.record("shipment.created", {{"shipment_id", change.id}});
    return std::nullopt;
  });
}

absl::StatusOr<Outcome> correct_tracking(postgres::Pool& pool, const Target& target,
                                         const std::string& shipment_id,
                                         const ShipmentRequest& request, base::Deadline deadline) {
  const Command command{DurableWrite::kTracking, target.order_id, target.version};
  return correct_shipment(pool, command, shipment_id, deadline, [&](Change& change, Shipment& old) {
    if (old.carrier != request.carrier || old.tracking_number != request.tracking_number ||
        old.tracking_url != request.tracking_url) {
      change.writes.add(kUpdateTracking, {shipment_id, request.carrier, request.tracking_number,
                                          request.tracking_url});
      change.record("shipment.updated", {{"shipment_id", shipment_id}});
    }
    return std::nullopt;
  });
}

absl::StatusOr<Outcome> void_shipment(postgres::Pool& pool, const Target& target,
                                      const std::string& shipment_id, std::string_view reason,
                                      base::Deadline deadline) {
  const auto decide = [&](Change& change, Shipment& shipment) -> std::optional<Rejection> {
    if (auto rejection = check_void(change.order, shipment)) return rejection;
    shipment.voided = reason;
    change.writes.add(kVoidShipment, {shipment_id, reason});
    const std::vector<int64_t> on_hand = quantities_of(shipment, reason == kNeverSent ? 1 : 0);
    change.writes.add(kAdjustStock, {reason, shipment_id, book_ids_of(shipment), on_hand,
                                     quantities_of(shipment)});
    change.record("shipment.voided", {{"shipment_id", shipment_id}, {"reason", reason}});
    return std::nullopt;
  };
  return correct_shipment(pool, {DurableWrite::kShipmentVoid, target.order_id, target.version},
                          shipment_id, deadline, decide);
}

absl::StatusOr<Outcome> correct_recipient(postgres::Pool& pool, const Target& target,
                                          const RecipientRequest& request,
                                          const selling::Settings& settings,
                                          base::Deadline deadline) {
  const Command command{DurableWrite::kRecipient, target.order_id, target.version};
  return run_command(pool, command, deadline, [&](Change& change) -> std::optional<Rejection> {
    if (auto rejection = check_recipient(change.order, request, settings)) return rejection;
    if (request.destination && request.destination != change.order.destination) {
      const auto& [name, to] = *request.destination;
      change.writes.add(kUpdateDestination, {target.order_id.value, to.line1, to.line2, to.city,
                                             to.region, to.postal_code, to.country, name});
      change.record("order.recipient_changed");
    }
    if (request.email && request.email != change.order.customer.email) {
      change.writes.add(kUpdateEmail, {target.order_id.value, *request.email});
      change.record("order.email_changed");
    }
    return std::nullopt;
  });
}

absl::StatusOr<Outcome> refund(postgres::Pool& pool, const Target& target, const RequestKey& key,
                               const RefundRequest& request, base::Deadline deadline) {
  return run_command(
      pool, {DurableWrite::kRefund, target.order_id, target.version, &kFindRefundKey, key},
      deadline, [&](Change& change) { return add_refund(change, key, request, pool.clock()); });
}

absl::StatusOr<Outcome> act_on_refund(postgres::Pool& pool, const Target& target,
                                      const std::string& refund_id, const RefundAction& action,
                                      base::Deadline deadline) {
  const Command command{DurableWrite::kRefundAction, target.order_id, target.version};
  return run_command(pool, command, deadline, [&](Change& change) -> std::optional<Rejection> {
    const auto found = std::ranges::find(change.order.refunds, refund_id, &Refund::id);
    if (found == change.order.refunds.end()) return Rejection{"no_such_refund", ""};
    auto planned = plan_refund_action(change.order, *found, action, pool.clock().wall_ms());
    if (const auto* rejection = std::get_if<Rejection>(&planned)) return *rejection;
    change.id = refund_id;
    RefundPlan& plan = std::get<RefundPlan>(planned);
    if (plan.refund.id.empty()) {
      store_new_refund(change, {}, std::move(plan), pool.clock());
    } else {
      store_changed_refund(change, std::move(plan), pool.clock());
    }
    return std::nullopt;
  });
}

absl::StatusOr<Outcome> cancel_by_buyer(postgres::Pool& pool, const ids::OrderId& order_id,
                                        base::Deadline deadline) {
  const Command command{DurableWrite::kRefund, order_id};
  return run_command(pool, command, deadline, [&](Change& change) -> std::optional<Rejection> {
    const Balance balance = balance_of(change.order);
    if (balance.status == Status::kCanceled) return std::nullopt;
    if (!change.order.shipments.empty())
      return Rejection{"too_late_to_cancel", "The order has been shipped."};
    if (balance.dispute_open ||
        (balance.charged_back_minor > 0 && dispute_blocks_shipments(balance)))
      return Rejection{"order_disputed", "Contact the shop."};
    const RefundRequest all{std::string(kReasonCanceledByBuyer), /*all=*/true, /*restock=*/true};
    if (auto rejection = add_refund(change, {}, all, pool.clock())) return rejection;
    change.record("order.canceled_after_payment", {{"refund_id", change.id}});
    return std::nullopt;
  });
}

absl::StatusOr<Outcome> declare_withdrawal(postgres::Pool& pool, const ids::OrderId& order_id,
                                           const std::string& note, base::Deadline deadline) {
  const Command command{DurableWrite::kWithdrawal, order_id};
  return run_command(pool, command, deadline, [&](Change& change) -> std::optional<Rejection> {
    const std::string stored_note = change.order.anonymised ? "" : note;
    if (repeats_withdrawal(change.order, stored_note)) return std::nullopt;
    if (!can_withdraw(change.order)) {
      return Rejection{
          "action_refused",
          "The order has no book to return, or too many withdrawals. Contact the shop."};
    }
    const size_t number = change.order.withdrawals.size() + 1;
    change.writes.add(kInsertWithdrawal, {order_id.value, number, stored_note});
    change.record("withdrawal.declared", {{"withdrawal", number}});
    return std::nullopt;
  });
}

absl::StatusOr<Outcome> close_withdrawal(postgres::Pool& pool, const Target& target,
                                         base::Deadline deadline) {
  const Command command{DurableWrite::kWithdrawal, target.order_id, target.version};
  return run_command(pool, command, deadline, [](Change& change) -> std::optional<Rejection> {
    close_open_withdrawal(change);
    if (!change.writes.empty()) return std::nullopt;
    return Rejection{"action_refused", "The order has no open withdrawal."};
  });
}

}  // namespace bookstore::fulfilment
