#include "operator.h"

namespace bookstore::crash_points {
namespace {

constexpr base::DurationMs kActionTimeoutMs = 5'000;

}  // namespace

int Operator::act(const std::string& action, const std::string& order_id) {
  const auto response = http_.request(
      "POST", "/admin/v1/orders/" + order_id + "/" + action,
      {{"Authorization", authorization_}, {"Content-Type", "application/json"}},
      R"({"reason": "crash-points test suite"})", base::Deadline::after(clock_, kActionTimeoutMs));
  return response.ok() ? response->status : 0;
}

}  // namespace bookstore::crash_points
