#include "cli/recovery/lost_orders.h"

#include "base/status.h"
#include "postgres/decode.h"

namespace bookstore::cli::reconcile {

BOOST_DESCRIBE_STRUCT(LostOrder, (),
                      (charged, key_hash, amount, items, source, cause, charge_unknown))
BOOST_DESCRIBE_STRUCT(UnresolvedOrder, (), (order_id, lost))

namespace {

constexpr postgres::Statement kUnresolvedLostOrders{
    "SELECT order_id, charged, coalesce(key_hash, '') AS key_hash, currency, amount_minor, items, "
    "source, cause, charge_unknown FROM orders.lost_order "
    "WHERE resolved_at IS NULL ORDER BY order_id"};
constexpr postgres::Statement kResolveLostOrder{
    "UPDATE orders.lost_order SET resolved_at = now(), note = $2 "
    "WHERE order_id = $1 AND resolved_at IS NULL"};
constexpr postgres::Statement kResolutionNote{
    "SELECT note FROM orders.lost_order WHERE order_id = $1 AND note IS NOT NULL"};

}  // namespace

absl::StatusOr<std::vector<UnresolvedOrder>> unresolved_lost_orders(postgres::Pool& pool,
                                                                    base::Deadline deadline) {
  return postgres::all<UnresolvedOrder>(pool.query(kUnresolvedLostOrders, {}, deadline));
}

absl::Status resolve_lost_order(postgres::Pool& pool, const std::string& order_id,
                                const std::string& note, base::Deadline deadline) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto rows,
                             pool.query(kResolveLostOrder, {order_id, note}, deadline));
  if (rows.affected() == 1) return absl::OkStatus();
  BOOKSTORE_ASSIGN_OR_RETURN(const auto earlier, postgres::maybe_one<std::string>(pool.query(
                                                     kResolutionNote, {order_id}, deadline)));
  if (earlier)
    return absl::FailedPreconditionError(order_id + " was already resolved, with the note '" +
                                         *earlier + "'; nothing was changed");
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
