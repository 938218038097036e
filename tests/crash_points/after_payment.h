#pragma once

#include <functional>
#include <map>
#include <mutex>
#include <string>

#include "checkout_client.h"
#include "crash_platform.h"
#include "http/server.h"
#include "operator.h"
#include "scenario_spec.h"

namespace bookstore::crash_points {

// Performs and checks the steps of a scenario that follow the order's completion, and receives the
// shop's webhooks. Reports failures through GoogleTest. Not thread-safe.
class AfterPayment {
 public:
  // Registers a webhook endpoint, so create it before the crash plan is armed.
  explicit AfterPayment(CrashPlatform& platform);
  ~AfterPayment();

  // Repeats each request of the scenario until it has a final response, and waits until
  // the messages are sent.
  void run(const ScenarioSpec& spec, CheckoutClient& buyer, const std::string& order_id);
  // Checks that there is one refund, one restocking and one e-mail of each
  // kind, and that the endpoint has received every change.
  void check(const ScenarioSpec& spec);

 private:
  void wait_until(const char* event, const std::function<bool()>& has_happened);
  void wait_for_refund(const std::string& status);
  // Posts `body` with the order's current version and a new idempotency key.
  void post(const std::string& path, json::Object body);
  // Returns the first value that a query about the order returns.
  std::string query(const postgres::Statement& statement);

  CrashPlatform& platform_;
  integration::TestPlatform& processes_;
  Operator admin_;
  std::string order_id_;
  size_t crashes_seen_ = 0;
  std::mutex mutex_;
  std::map<std::string, std::string> received_bodies_;  // By webhook-id. Guarded by mutex_.
  http::Router router_;
  http::Server receiver_;
};

}  // namespace bookstore::crash_points
