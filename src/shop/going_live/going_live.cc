#include "going_live/going_live.h"

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "base/status.h"
#include "catalogue/import/samples.h"
#include "catalogue/tables/table_source.h"
#include "postgres/decode.h"

namespace bookstore::going_live {
namespace {

constexpr base::DurationMs kStepTimeoutMs = 60'000;

constexpr postgres::Statement kWasLive{"SELECT FROM catalogue.live_mode"};
// The CASE keeps a shop that was never live from scanning its orders.
constexpr postgres::Statement kHasSoldLive{R"(
  SELECT WHERE CASE WHEN EXISTS (SELECT FROM catalogue.live_mode)
    THEN EXISTS (SELECT FROM orders.orders WHERE live AND state = 'completed')
      AND NOT EXISTS (SELECT FROM executor.published_cluster WHERE closed_code = 'drill') END)"};
// An order in the state `received` holds nothing and expires.
constexpr postgres::Statement kUnfinishedTrialOrders{R"(
  SELECT order_id || ' (' || state || ')' AS name FROM orders.orders WHERE NOT live
    AND state NOT IN ('received', 'completed', 'failed', 'rejected', 'canceled')
  ORDER BY order_id LIMIT 5)"};

// Hides one batch. The provider is tested too, because the processes of a shop may have had
// different keys during a rolling update.
constexpr postgres::Statement kHideTrialOrders{R"(
  UPDATE orders.orders SET hidden = true WHERE order_id = ANY (ARRAY(
    SELECT order_id FROM orders.orders o
    WHERE NOT live AND NOT hidden AND state IN ('completed', 'failed', 'rejected', 'canceled')
      AND (SELECT provider FROM payment.published_payments p
           WHERE p.order_id = o.order_id COLLATE "C") IS DISTINCT FROM 'stripe_live'
    ORDER BY order_id LIMIT 500 FOR NO KEY UPDATE))
  RETURNING order_id)"};
constexpr postgres::Statement kReleaseStock{R"(
  SELECT inventory.adjust_stock('trial', ($1::text[])[1], array_agg(book_id), array_agg(0::bigint),
                                array_agg(-copies))
  FROM (
    SELECT book_id, sum(quantity)::bigint AS copies FROM (
      SELECT order_id, book_id, quantity FROM orders.order_line JOIN orders.orders USING (order_id)
      WHERE state = 'completed'
      UNION ALL
      SELECT order_id, book_id, -quantity
      FROM orders.shipment, unnest(book_ids, quantities) AS line (book_id, quantity)
      WHERE voided IS NULL
      UNION ALL
      SELECT order_id, book_id, -unshipped
      FROM orders.refund JOIN orders.refund_part USING (refund_id)) entry
    WHERE order_id = ANY ($1::text[]) GROUP BY book_id) unshipped
  WHERE copies > 0)"};
constexpr postgres::Statement kEndBackgroundWork{R"(
  WITH syncs AS (DELETE FROM orders.refund_sync WHERE order_id = ANY ($1::text[])),
  mails AS (
    UPDATE orders.message SET status = 'kept'
    WHERE order_id = ANY ($1::text[]) AND destination_id = 0 AND status IN ('pending', 'failed'))
  SELECT suggestions.forget_purchases($1::text[], '{}'))"};

absl::Status check_first_start(postgres::Pool& pool, const ShopOptions& options) {
  const auto deadline = base::Deadline::after(pool.clock(), kStepTimeoutMs);
  BOOKSTORE_ASSIGN_OR_RETURN(const auto was_live, pool.query(kWasLive, {}, deadline));
  if (!was_live.empty()) return absl::OkStatus();
  BOOKSTORE_ASSIGN_OR_RETURN(const auto unfinished, postgres::all<std::string>(pool.query(
                                                        kUnfinishedTrialOrders, {}, deadline)));
  std::string causes = missing_options(options);
  if (!unfinished.empty()) {
    absl::StrAppend(&causes, causes.empty() ? "" : "; ", "trial orders are unfinished, such as ",
                    absl::StrJoin(unfinished, ", "),
                    ": start with the previous payment options and end them in the console");
  }
  if (causes.empty()) return absl::OkStatus();
  return absl::FailedPreconditionError(
      "the shop is not ready for real payments (docs/going-live.md): " + causes);
}

// Returns the number of orders.
absl::StatusOr<size_t> hide_trial_orders(postgres::Pool& pool) {
  std::vector<std::string> batch;
  const auto hide_batch = [&](postgres::Transaction& transaction) -> absl::Status {
    BOOKSTORE_ASSIGN_OR_RETURN(batch,
                               postgres::all<std::string>(transaction.query(kHideTrialOrders)));
    if (batch.empty()) return absl::OkStatus();
    BOOKSTORE_RETURN_IF_ERROR(transaction.query(kReleaseStock, {batch}).status());
    return transaction.query(kEndBackgroundWork, {batch}).status();
  };
  size_t orders = 0;
  do {
    BOOKSTORE_RETURN_IF_ERROR(postgres::in_transaction(
        pool, base::Deadline::after(pool.clock(), kStepTimeoutMs), hide_batch));
    orders += batch.size();
  } while (!batch.empty());
  return orders;
}

}  // namespace

std::string missing_options(const ShopOptions& options) {
  std::vector<std::string> missing;
  if (options.shop_name.empty() || options.shop_name == "Bookstore")
    missing.emplace_back("--shop-name (your own name for pages and e-mails)");
  const std::string& url = options.public_url;
  // Browsers treat loopback as a secure context.
  if (!url.starts_with("https://") && !url.starts_with("http://localhost:") &&
      !url.starts_with("http://127.0.0.1:"))
    missing.emplace_back("--public-url (with https, for payments and the links in e-mails)");
  if (options.smtp_url.empty()) missing.emplace_back("--smtp-url (no e-mail is sent without it)");
  return missing.empty() ? "" : "live mode needs " + absl::StrJoin(missing, ", ");
}

absl::StatusOr<std::vector<std::string>> prepare(postgres::Pool& pool, const ShopOptions& options) {
  BOOKSTORE_RETURN_IF_ERROR(check_first_start(pool, options));
  // The orders come first, so that clearing a sample's stock causes no shortfall.
  BOOKSTORE_ASSIGN_OR_RETURN(const size_t orders, hide_trial_orders(pool));
  BOOKSTORE_ASSIGN_OR_RETURN(const std::string samples,
                             catalogue::withdraw_samples(*catalogue::open_sample_table(), pool));
  std::vector<std::string> lines;
  if (orders > 0) {
    lines.push_back(absl::StrCat("live mode hides the trial orders (", orders,
                                 ") and releases their unshipped copies; count again any book that "
                                 "you shipped or wrote off in the trial"));
  }
  if (!samples.empty()) lines.push_back(samples);
  return lines;
}

absl::Status check_trial_mode(postgres::Pool& pool) {
  BOOKSTORE_ASSIGN_OR_RETURN(
      const auto sold,
      pool.query(kHasSoldLive, {}, base::Deadline::after(pool.clock(), kStepTimeoutMs)));
  if (sold.empty()) return absl::OkStatus();
  return absl::FailedPreconditionError(
      "this shop has sold for real money, so it starts only with Stripe's live keys; use another "
      "state folder or database for a trial");
}

}  // namespace bookstore::going_live
