#include "operator.h"

namespace bookstore::crash_points {
namespace {

constexpr base::DurationMs kActionTimeoutMs = 5'000;

}  // namespace

int Operator::act(const std::string& action, const std::string& order_id) {
  return post("/orders/" + order_id + "/" + action, R"({"reason": "crash-points test suite"})");
}

int Operator::post(const std::string& path, const std::string& body, const std::string& key) {
  http::Headers headers = {{"Authorization", authorization_}, {"Content-Type", "application/json"}};
  if (!key.empty()) headers.set("Idempotency-Key", key);
  const auto response = http_.request("POST", "/admin/v1" + path, headers, body,
                                      base::Deadline::after(clock_, kActionTimeoutMs));
  return response.ok() ? response->status : 0;
}

}  // namespace bookstore::crash_points
