#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "api/call.h"
#include "api/customer_auth.h"
#include "checkout/api/field_reader.h"
#include "ids/ids.h"
#include "orders/customer_orders.h"
#include "orders/store.h"

namespace bookstore::order_routes {

// --- The order ---

// Returns the path parameter `id`, or `no_such_order` if it is not an order id.
absl::StatusOr<ids::OrderId> order_id_of(const api::Call& call);

// Returns the result of reading an order, with `no_such_order` in place of NOT_FOUND.
template <class T>
absl::StatusOr<T> or_no_such_order(absl::StatusOr<T> result) {
  if (absl::IsNotFound(result.status())) return api::problem("no_such_order");
  return result;
}

// Returns OK if the order exists, and otherwise `no_such_order` or the database's error. Blocks.
absl::Status require_order(orders::Store& orders, const api::Call& call,
                           const ids::OrderId& order_id);

// --- The buyer ---

// The caller of a request for one order. The default is an anonymous one.
struct Viewer {
  std::string customer_id = {};  // For an order link, it is valid for this one order only.
  bool by_link = false;

  bool owns(const orders::Order& order) const {
    return !customer_id.empty() && customer_id == order.customer_id;
  }
  // Returns the JSON of `order` that this caller may see.
  std::string body_of(orders::Order order) const;
};

// Calls orders::find_link_access(), which blocks. Fails with `customer_token_invalid` if the link's
// order has been erased.
absl::StatusOr<orders::LinkAccess> require_link_access(const api::Call& call,
                                                       const api::Shopper& shopper,
                                                       const ids::OrderId& requested);

// Returns the shopper as the viewer of `order_id`. For an order link, blocks and fails like
// require_link_access().
absl::StatusOr<Viewer> viewer_of_order(const api::Call& call, const api::Shopper& shopper,
                                       const ids::OrderId& order_id);

// --- Query parameters ---

// Parses `cursor` (the id of the previous page's last order, into `after`) and `limit`, whose range
// the route must declare. Appends invalid parameters to `errors`.
void parse_pagination(const api::Call& call, std::string& after, size_t& limit,
                      std::vector<http::ProblemError>& errors);

// The schema of the parameters `from` and `to`.
inline constexpr std::string_view kDateSchema = R"({"type": "string", "format": "date"})";

// A period of whole days. An unset bound is open.
struct DateRange {
  std::optional<base::WallMs> from_ms;   // The start of the first day.
  std::optional<base::WallMs> until_ms;  // The start of the day after the last.
};

// Parses the optional query parameters `from` and `to`, which are inclusive dates such as
// 2026-03-31. Appends invalid parameters to `errors`.
DateRange parse_date_range(const http::Request& request, const std::string& time_zone,
                           std::vector<http::ProblemError>& errors);

// --- The body ---

using ReadFields = std::function<void(checkout::FieldReader&)>;

// Calls `read` on the JSON object in the request body, which may be absent, and rejects the fields
// that were not read. Fails like Call::json_body(), or with `validation_failed`.
absl::Status read_body_fields(api::Call& call, const ReadFields& read);

// Parameters of an operator action, such as approving an order or overriding a breaker.
struct ActionRequest {
  // Free text of up to 500 characters; may be empty.
  std::string reason;
  // The name of the caller's token.
  std::string by;
  // Expected order revision, from If-Match. Unset if the header is absent or `*`; 0, which matches
  // no order, if it is malformed.
  std::optional<int64_t> revision;
};

// Parses the optional JSON body and the If-Match header. `read_more` may read further fields. Fails
// like read_body_fields().
absl::StatusOr<ActionRequest> read_action(api::Call& call, const ReadFields& read_more = nullptr);

}  // namespace bookstore::order_routes
