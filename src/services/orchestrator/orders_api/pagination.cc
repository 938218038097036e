#include "orchestrator/orders_api/pagination.h"

#include "ids/ids.h"
#include "orchestrator/middleware/request_headers.h"

namespace bookstore::orchestrator {
namespace {

constexpr int64_t kOrdersMax = 100;

}  // namespace

void parse_pagination(const http::Request& request, std::string& after, size_t& limit,
                      std::vector<http::ProblemError>& errors) {
  if (const auto cursor = request.query_value("cursor")) {
    const auto id = ids::parse_order_id(*cursor);
    if (!id)
      errors.push_back(
          {"query:cursor", "invalid", "Must be the next_cursor value of a previous page."});
    if (id) after = id->value;
  }
  if (const auto text = request.query_value("limit")) {
    const auto number = parse_number(*text, 1, kOrdersMax);
    if (!number) errors.push_back({"query:limit", "out_of_range", "From 1 to 100."});
    if (number) limit = static_cast<size_t>(*number);
  }
}

}  // namespace bookstore::orchestrator
