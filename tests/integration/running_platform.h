#pragma once

#include <gtest/gtest.h>

#include <memory>
#include <string>
#include <vector>

#include "base/file.h"
#include "cli/audit/causality_check.h"
#include "cli/demo/shop_client.h"
#include "ids/ids.h"
#include "json/json.h"
#include "test_platform.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::integration {

// Base fixture of the integration tests. Starts one TestPlatform per test suite and creates a shop
// client per test. Skips the tests if no platform can run. Tests share the platform, so they must
// use their own shoppers and must not assume a stock level for kPlenty and kAlsoPlenty.
class RunningPlatform : public ::testing::Test {
 protected:
  static void SetUpTestSuite() { start_platform(1); }
  static void start_platform(int orchestrators) {
    start_platform(TestPlatform::Settings{.orchestrators = orchestrators});
  }
  static void start_platform(TestPlatform::Settings settings) {
    if (!TestPlatform::reason_to_skip().empty()) return;
    platform_ = std::make_unique<TestPlatform>(std::move(settings));
    started_ = platform_->start();
  }
  // Validates all timelines, stops the platform and fails on any sanitizer report. A sanitizer
  // writes its report to stderr, at the latest when the service exits.
  static void TearDownTestSuite() {
    if (platform_ == nullptr) return;
    if (started_.ok()) check_all_timelines();
    platform_->stop();
    const std::string printed = platform_->combined_output();
    for (const char* report : {"Sanitizer", "runtime error: "}) {
      const size_t at = printed.find(report);
      EXPECT_EQ(at, std::string::npos) << printed.substr(at == printed.npos ? 0 : at, 4'000);
    }
    platform_.reset();
  }

  void SetUp() override {
    if (platform_ == nullptr) GTEST_SKIP() << TestPlatform::reason_to_skip();
    ASSERT_OK(started_);
    shop_ = std::make_unique<cli::ShopClient>(platform_->endpoints(), platform_->clock());
    platform_->enforce_contract(*shop_);
  }

  // Checks that the vector clocks of every order are consistent, and that complete timelines have
  // the required causal order. A timeline is incomplete if a killed process lost events.
  static void check_all_timelines() {
    std::vector<std::string> ids;
    const auto rows = platform_->pool().query(
        {"SELECT order_id FROM orders.orders WHERE state <> 'received'"}, {}, within(10'000));
    ASSERT_OK(rows);
    for (const postgres::Row& row : rows->rows_or_die()) ids.push_back(row.text("order_id"));
    const auto report = check(ids);
    ASSERT_OK(report);
    for (const std::string& problem : report->problems) ADD_FAILURE() << problem;
  }
  static absl::StatusOr<cli::CausalityReport> check(const std::vector<std::string>& order_ids) {
    const auto port = static_cast<uint16_t>(platform_->endpoints().http_port_of(1));
    return cli::check_causality(
        {"http://127.0.0.1:" + std::to_string(port), platform_->endpoints().admin_token_file},
        order_ids, "", platform_->clock(), within(5'000));
  }

  // Returns an order's vector clock, which only the admin API shows.
  static json::Object vector_clock_of(const std::string& order_id) {
    const auto& endpoints = platform_->endpoints();
    const std::string token = base::read_file(endpoints.admin_token_file).value().substr(0, 64);
    http::Client client("127.0.0.1", endpoints.http_port, platform_->clock());
    const auto response = client.request("GET", "/admin/v1/orders/" + order_id,
                                         {{"Authorization", "Bearer " + token}}, "", within(5'000));
    return json::parse(response.value().body).value().at("vector_clock").as_object();
  }

  static TestPlatform& platform() { return *platform_; }
  cli::ShopClient& shop() { return *shop_; }
  static cli::Shopper shopper() {
    return cli::make_shopper(platform_->clock(), platform_->random());
  }
  static std::string new_key() {
    return "it-" + ids::make_ulid(platform_->clock(), platform_->random());
  }
  static base::Deadline within(base::DurationMs duration_ms) {
    return base::Deadline::after(platform_->clock(), duration_ms);
  }

  // Waits up to 60 s until the order is final or needs attention. Returns its status and reason,
  // e.g. "completed" or "failed out_of_stock", or an error message.
  std::string wait_for_outcome(const std::string& order_id) {
    const auto order = shop().wait_for_end(order_id, within(60'000));
    if (!order.ok()) return std::string(order.status().message());
    // The API shows the reason only to the client that placed the order.
    const std::string reason = order->as_object().contains("lines")
                                   ? cli::text_at(*order, "/reason")
                                   : stored_reason(order_id);
    return cli::text_at(*order, "/status") + (reason.empty() ? "" : " " + reason);
  }

 private:
  static std::string stored_reason(const std::string& order_id) {
    const auto rows = platform_->pool().query(
        {"SELECT coalesce(reason, '') AS reason FROM orders.orders WHERE order_id = $1"},
        {order_id}, within(10'000));
    return rows.ok() ? rows->row_or_die().text("reason") : rows.status().ToString();
  }

  static inline std::unique_ptr<TestPlatform> platform_;
  static inline absl::Status started_;
  std::unique_ptr<cli::ShopClient> shop_;
};

// Returns the field at JSON Pointer `pointer` of the response body as text. Returns an error
// message if the request failed or the body is not JSON.
inline std::string text_of(const absl::StatusOr<http::Response>& response, const char* pointer) {
  if (!response.ok()) return std::string(response.status().message());
  const auto body = json::parse(response->body);
  return body.ok() ? cli::text_at(*body, pointer) : "invalid JSON: " + response->body;
}

// Expects that a replay has the order and token of the first response (docs/protocol.md C4).
inline void expect_same_order(const absl::StatusOr<http::Response>& replay,
                              const absl::StatusOr<http::Response>& first) {
  for (const char* field : {"/id", "/created_at", "/customer_token"})
    EXPECT_EQ(text_of(replay, field), text_of(first, field));
}

}  // namespace bookstore::integration
