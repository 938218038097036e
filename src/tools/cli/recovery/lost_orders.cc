#include "cli/recovery/lost_orders.h"

#include "base/status.h"

namespace bookstore::cli::reconcile {
namespace {

constexpr postgres::Statement kUnresolvedLostOrders{
    "SELECT order_id, charged, key_hash, currency, amount_minor, items, source, cause, "
    "charge_unknown FROM orders.lost_order WHERE resolved_at IS NULL ORDER BY order_id"};
constexpr postgres::Statement kResolveLostOrder{
    "UPDATE orders.lost_order SET resolved_at = now(), note = $2 "
    "WHERE order_id = $1 AND resolved_at IS NULL"};
constexpr postgres::Statement kResolutionNote{
    "SELECT note FROM orders.lost_order WHERE order_id = $1 AND note IS NOT NULL"};

}  // namespace

absl::StatusOr<std::vector<UnresolvedOrder>> unresolved_lost_orders(postgres::Pool& pool,
                                                                    base::Deadline deadline) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto rows, pool.query(kUnresolvedLostOrders, {}, deadline));
  std::vector<UnresolvedOrder> unresolved;
  for (const postgres::Row row : rows) {
    unresolved.push_back({row.text("order_id"),
                          {.charged = row.boolean("charged"),
                           .key_hash = row.maybe_bytes("key_hash").value_or(""),
                           .amount = {row.text("currency"), row.int64("amount_minor")},
                           .items = row.text("items"),
                           .source = row.text("source"),
                           .cause = row.text("cause"),
                           .charge_unknown = row.boolean("charge_unknown")}});
  }
  return unresolved;
}

absl::Status resolve_lost_order(postgres::Pool& pool, const std::string& order_id,
                                const std::string& note, base::Deadline deadline) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto rows,
                             pool.query(kResolveLostOrder, {order_id, note}, deadline));
  if (rows.affected() == 1) return absl::OkStatus();
  BOOKSTORE_ASSIGN_OR_RETURN(const auto earlier, pool.query(kResolutionNote, {order_id}, deadline));
  if (!earlier.empty())
    return absl::FailedPreconditionError(order_id + " was already resolved, with the note '" +
                                         earlier[0].text("note") + "'; nothing was changed");
  return absl::NotFoundError(order_id +
                             " is not a lost order; './bookstore reconcile --dry-run' lists them");
}

std::string remedy_for(const LostOrder& lost) {
  if (lost.charge_unknown)
    return "it was completed, but the provider has no capture: find out whether it was paid; a "
           "repeated checkout is charged";
  if (!lost.charged) return "do not ship it; the shopper can order again";
  return std::string("refund it at the provider or ship it, and recount the stock") +
         (lost.key_hash.empty() ? "; its key is unknown, so a repeated checkout is charged again"
                                : "");
}

}  // namespace bookstore::cli::reconcile
