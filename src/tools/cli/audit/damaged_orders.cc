#include "cli/audit/damaged_orders.h"

#include "base/status.h"
#include "contracts/methods.h"
#include "fulfilment/store.h"
#include "orders/operator_view.h"
#include "orders/store.h"
#include "postgres/decode.h"

namespace bookstore::cli {
namespace {

using DamagedOrders = std::map<std::string, absl::Status>;

constexpr size_t kDamagedOrdersMax = 100;
constexpr base::DurationMs kDamagePageTimeoutMs = 30'000;

// Anonymisation clears both encoded columns.
constexpr postgres::Statement kEncodedColumns{R"(
  SELECT order_id, response_status, coalesce(response_body, '') AS response_body,
    CASE WHEN state IN ('awaiting_payment', 'submitting') THEN submit_bytes END AS submit_bytes
  FROM orders.orders WHERE order_id = ANY($1::text[]) AND anonymised_at IS NULL)"};

struct EncodedColumns {
  base::OrderId order_id;
  std::optional<int> response_status;
  std::string response_body;
  std::optional<std::string> submit_bytes;
};
BOOST_DESCRIBE_STRUCT(EncodedColumns, (), (order_id, response_status, response_body, submit_bytes))

absl::Status check_encodings(const EncodedColumns& order) {
  if (order.submit_bytes &&
      !contracts::executor::SubmitRequest().ParseFromString(*order.submit_bytes))
    return postgres::damaged_row_error(order.order_id.value, "submit_bytes", "is not a Submit");
  if (!order.response_status) return absl::OkStatus();
  return orders::check_replayable(order.order_id, {*order.response_status, order.response_body});
}

absl::Status check_page(postgres::Pool& pool, const std::vector<orders::ListedOrder>& page,
                        base::Deadline deadline, DamagedOrders& damaged) {
  std::vector<base::OrderId> ids;
  std::vector<std::string_view> id_texts;
  for (const orders::ListedOrder& order : page) {
    if (!order.damage.empty()) damaged.emplace(order.id.value, absl::DataLossError(order.damage));
    ids.push_back(order.id);
    id_texts.push_back(order.id.value);
  }
  BOOKSTORE_ASSIGN_OR_RETURN(auto records, fulfilment::read_records(pool, ids, deadline));
  damaged.merge(records.damaged);
  BOOKSTORE_ASSIGN_OR_RETURN(const auto encoded, postgres::all<EncodedColumns>(pool.query(
                                                     kEncodedColumns, {id_texts}, deadline)));
  for (const EncodedColumns& order : encoded) {
    if (const absl::Status status = check_encodings(order); !status.ok())
      damaged.emplace(order.order_id.value, status);
  }
  return absl::OkStatus();
}

}  // namespace

absl::StatusOr<DamagedOrders> find_damaged_orders(postgres::Pool& pool,
                                                  const std::string& first_order_id) {
  DamagedOrders damaged;
  orders::ListQuery query{.limit = fulfilment::kReadRecordsMax};
  while (damaged.size() < kDamagedOrdersMax) {
    const auto deadline = base::Deadline::after(pool.clock(), kDamagePageTimeoutMs);
    BOOKSTORE_ASSIGN_OR_RETURN(auto page,
                               orders::list_orders(pool, query, deadline));  // Newest first.
    std::erase_if(page.orders, [&](const auto& order) { return order.id.value < first_order_id; });
    if (page.orders.empty()) break;
    BOOKSTORE_RETURN_IF_ERROR(check_page(pool, page.orders, deadline, damaged));
    query.after = page.orders.back().id.value;
  }
  return damaged;
}

}  // namespace bookstore::cli
