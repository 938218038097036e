#pragma once

#include <functional>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "crash/durable_writes.h"
#include "fulfilment/store.h"
#include "json/json.h"

// The statements and the transaction that this module's commands share. Internal to the module.
namespace bookstore::fulfilment {

// Appends the statements that read the orders, and returns the index of the first.
size_t add_record_reads(postgres::Batch& batch, const std::vector<std::string>& order_ids);
// Converts the results of those statements for one order. Returns NotFound or DataLoss if the order
// is missing or damaged.
absl::StatusOr<Record> record_of(std::span<const postgres::Result> results);

// The writes of one command to a locked, completed order.
struct Change {
  // Appends an entry to the change feed.
  void record(std::string type, json::Object data = {});
  // Stores the status, amount and attempts of an existing refund, but not its parts.
  void update_refund(const Refund& refund);
  // Records the change "refund.EVENT".
  void record_refund(std::string_view event, const Refund& refund);

  Record order;            // As read under the lock. A command adds its new shipment or refund.
  postgres::Batch writes;  // If it stays empty, the order is unchanged.
  std::string id = {};     // Becomes Outcome::id.
  std::vector<std::pair<std::string, json::Object>> entries = {};
};

// Stores an existing refund as an action or a reversed dispute has changed it.
void store_changed_refund(Change& change, RefundPlan plan, const base::Clock& clock);

struct Command {
  crash::DurableWrite write;
  ids::OrderId order_id;
  std::optional<int64_t> version = {};  // Unset accepts any version.
  // If set, looks up `key` with the parameters (order id, key, request). Returns `id` and `same`.
  const postgres::Statement* find_key = nullptr;
  RequestKey key = {};
};

// Locks and reads the order, checks its state, the key and the version, and calls `decide`. Then
// commits the writes with the order's new version and status, unless `decide` returned a rejection.
// `decide` runs again if the transaction is retried.
absl::StatusOr<Outcome> run_command(postgres::Pool& pool, const Command& command,
                                    base::Deadline deadline,
                                    const std::function<std::optional<Rejection>(Change&)>& decide);

}  // namespace bookstore::fulfilment
