#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "checkout/api/field_reader.h"
#include "http/router.h"
#include "ids/ids.h"
#include "orchestrator/route_context.h"

namespace bookstore::orchestrator {

// Returns the revision in If-Match, or nullopt if any revision is acceptable. Returns 0, which
// matches nothing, if the header is malformed.
std::optional<int64_t> required_revision(const http::Request& request);

// Parses the request's body; an empty one is an empty object. Responds with an error and returns
// nullopt if it is not JSON.
std::optional<json::Value> read_json_body(http::Exchange& exchange);

// Parameters of an operator action, such as approving an order or overriding a breaker.
struct ActionRequest {
  // Free text of up to 500 characters; may be empty.
  std::string reason;
  // The operator's self-reported name, up to 100 characters, or else the name of the token.
  std::string by;
  // Expected order revision, from If-Match. Unset if the header is absent or `*`; 0, which matches
  // no order, if it is malformed.
  std::optional<int64_t> revision;
};

using ReadFields = std::function<void(checkout::FieldReader&)>;

// Calls `read` on the JSON object in the request body, which may be absent, and rejects the fields
// that were not read. If the body is invalid, sends an error response and returns false.
bool read_body_fields(http::Exchange& exchange, const ReadFields& read);
// Reads the optional field `by`, like ActionRequest::by.
std::string read_operator_name(http::Exchange& exchange, checkout::FieldReader& reader);

// Parses the optional JSON body and the If-Match header. `read_more` may read further fields. If
// the body is invalid, sends an error response and returns nullopt.
std::optional<ActionRequest> parse_action_request(http::Exchange& exchange,
                                                  const ReadFields& read_more = nullptr);

using OrderHandler =
    std::function<void(const std::shared_ptr<http::Exchange>&, const ids::OrderId&)>;
// Passes the path parameter `id` to `handler`, or responds with 404 if it is not an order id.
http::Handler with_order_id(OrderHandler handler);
// Returns true if the order exists, and otherwise sends an error response. Blocks.
bool require_order(const RouteContext& context, http::Exchange& exchange,
                   const ids::OrderId& order_id);

}  // namespace bookstore::orchestrator
