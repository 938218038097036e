#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

#include "fulfilment/record.h"

// What is left to ship, return and refund of an order (docs/protocol.md B1, B6). All functions are
// pure.
namespace bookstore::fulfilment {

enum class Status : uint8_t {
  kUnshipped,
  kPartlyShipped,
  kShipped,   // Nothing is left to ship, and at least one copy was shipped.
  kCanceled,  // Every copy was refunded before it was shipped.
};

// Return the names that the API and the database use, such as "partly_shipped".
std::string_view to_text(Status status);
std::string_view to_text(RefundStatus status);
std::string_view to_text(DisputeStatus status);

// The counts are copies of one order line.
struct LineBalance {
  uint32_t shipped = 0;
  uint32_t refunded_unshipped = 0;
  uint32_t returned = 0;    // Shipped, then refunded.
  uint32_t to_ship = 0;     // quantity - shipped - refunded_unshipped
  uint32_t returnable = 0;  // shipped - returned
  shop::Part goods_left;    // Not yet refunded.
  shop::Part delivery_left;
};

struct Balance {
  std::vector<LineBalance> lines;  // Parallel to record.order.lines.
  Status status = Status::kUnshipped;
  shop::Part refunded;    // All refunds, whatever their status.
  shop::Part refundable;  // The total less `refunded` and the amount written off.
  shop::Part delivery_refundable;
  bool disputed = false;  // A dispute is open or lost, which blocks shipments and refunds (B5).
};

// Meaningful for a completed order. An amount that was written off is taken from all parts in
// proportion, before any refund.
Balance balance_of(const Record& record);

}  // namespace bookstore::fulfilment
