#pragma once

#include <gtest/gtest.h>

#include <functional>
#include <future>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "catalogue/store.h"
#include "checkout/runner.h"
#include "crypto/secret.h"
#include "executor_client/client.h"
#include "json/json.h"
#include "keys/platform_key.h"
#include "orders/history.h"
#include "orders/store.h"
#include "rpc/client.h"
#include "tests/fakes/checkout/fake_services.h"
#include "tests/fakes/postgres/delete_rows.h"
#include "tests/fakes/postgres/test_database.h"
#include "tests/harness/assert_ok.h"

// Fixture for end-to-end checkout tests: a Runner (which executes checkouts), fake services over
// real gRPC, and a real database. Tests wait on responses and latches instead of sleeping.
namespace bookstore::checkout {

using orders::State;
using postgres::TestDatabase;

inline constexpr char kCardNumber[] = "4242424242424242";
inline constexpr char kCvc[] = "739";
inline constexpr char kKey[] = "a-shopper-s-key-1";  // Default Idempotency-Key.
inline constexpr int kThreads = 16;                  // Maximum concurrent checkouts.
// Request timeout for tests that must wait for it, because the executor is retried until the
// deadline.
inline constexpr base::DurationMs kShortRequestMs = 1'500;

// A Runner and its dependencies, optionally with second instances of verification and fraud
// detection.
struct Platform {
  Platform(Runner::Config config, size_t checkouts_max, bool two_instances)
      : services(clock),
        second(two_instances ? std::make_unique<FakeServices>(clock, "-2") : nullptr),
        verification({"verification", addresses_of(&FakeServices::verification)}, clock, random),
        fraud({"fraud", addresses_of(&FakeServices::fraud)}, clock, random),
        suggestions({"suggestions", {services.suggestions}}, clock, random),
        payment({"payment", {services.payment}}, clock, random),
        executor({.members = {services.executor}, .leader_wait_ms = 50}, clock, random),
        orders(TestDatabase::shared().pool()),
        histories({}, TestDatabase::shared().pool()),
        catalogue(TestDatabase::shared().pool()),
        threads("checkout", checkouts_max, 0),
        runner(std::move(config), runner_services()) {}

  Runner::Services runner_services() {
    return {.verification = verification,
            .fraud = fraud,
            .suggestions = suggestions,
            .payment = payment,
            .executor = executor,
            .orders = orders,
            .histories = histories,
            .pool = TestDatabase::shared().pool(),
            .platform_key = key,
            .threads = threads,
            .clock = clock,
            .random = random,
            .metrics = metrics};
  }

  std::vector<std::string> addresses_of(std::string FakeServices::*service) const {
    std::vector<std::string> addresses = {services.*service};
    if (second) addresses.push_back(*second.*service);
    return addresses;
  }

  base::SystemClock clock;
  base::SystemRandom random;
  telemetry::Registry metrics;
  FakeServices services;
  std::unique_ptr<FakeServices> second;
  rpc::Client verification, fraud, suggestions, payment;
  executor_client::Client executor;
  orders::Store orders;
  orders::HistoryWriter histories;
  catalogue::Store catalogue;
  keys::KeyRing key{keys::PlatformKey(crypto::Secret(std::string(32, 'k'))), clock};
  base::WorkerPool threads;
  Runner runner;
};

class RunnerTest : public testing::Test {
 protected:
  void SetUp() override {
    if (!TestDatabase::available()) GTEST_SKIP() << TestDatabase::kSkipReason;
    sql(postgres::delete_rows_sql(
        "orders.orders, orders.event, orders.cleanup_pending, catalogue.book"));
    // Use a long timeout, so that slow machines do not cause failures.
    start_platform(/*request_ms=*/15'000);
    const std::vector<catalogue::Book> books = {book("dune", 1'299), book("emma", 850)};
    ASSERT_OK(platform_->catalogue.upsert(books, deadline()));
  }

  void start_platform(base::DurationMs request_ms, size_t checkouts_max = kThreads,
                      bool two_instances = false) {
    Runner::Config config;
    config.request_ms = request_ms;
    config.lease_ms = 20'000;
    config.recovery_interval_ms = 20;
    config.unconfirmed_cards_max = unconfirmed_cards_max_;
    config.payment_provider = payment_provider_;
    platform_.reset();
    platform_.emplace(config, checkouts_max, two_instances);
  }

  static base::Deadline deadline() { return TestDatabase::shared().deadline(); }
  static postgres::Result sql(const std::string& text) {
    auto rows = TestDatabase::shared().pool().query({text}, {}, deadline());
    EXPECT_TRUE(rows.ok()) << rows.status() << " in " << text;
    return rows.ok() ? std::move(*rows) : postgres::Result();
  }
  // Expires each order's lease (its time-limited reservation for one orchestrator), so that the
  // order can be taken over.
  static void expire_leases() {
    sql("UPDATE orders.orders SET lease_until = lease_until - interval '1 minute'");
  }
  static catalogue::Book book(const std::string& id, int64_t price_minor) {
    return {id,   std::nullopt, "Title of " + id, {"Its Author"},       1965,
            "en", {},           "It happens.",    {"EUR", price_minor}, 10};
  }

  static CheckoutRequest cart(uint32_t dunes = 2) {
    CheckoutRequest request;
    request.items = {{"dune", dunes}};
    request.customer = {"Ada Lovelace", "Ada@Example.org"};
    request.billing_address = {"12 St James's Square", "", "London", "", "SW1Y 4JH", "GB"};
    request.card = {kCardNumber, 12, 2031, kCvc, "Ada Lovelace"};
    request.canonical_body = "dunes " + std::to_string(dunes);
    return request;
  }
  // Starts a checkout without waiting for its response.
  std::future<Response> begin(CheckoutRequest request, const std::string& key = kKey) {
    auto promise = std::make_shared<std::promise<Response>>();
    auto future = promise->get_future();
    platform_->runner.run(
        std::move(request), {key, "", "203.0.113.9"},
        [promise](Response response) { promise->set_value(std::move(response)); });
    return future;
  }
  Response checkout(CheckoutRequest request = cart(), const std::string& key = kKey) {
    return begin(std::move(request), key).get();
  }
  static std::string header(const Response& response, const std::string& name) {
    for (const auto& [field, value] : response.headers) {
      if (field == name) return value;
    }
    return "";
  }
  static json::Object parse(const Response& response) {
    auto value = json::parse(response.body);
    EXPECT_TRUE(value.ok()) << value.status() << ": " << response.body;
    return value.ok() ? value->as_object() : json::Object();
  }
  static std::string text(const json::Object& object, const char* name) {
    const auto* member = object.if_contains(name);
    return member != nullptr && member->is_string() ? std::string(member->as_string()) : "";
  }
  // Returns the problem code of an error response, or an empty string.
  static std::string code(const Response& response) { return text(parse(response), "code"); }

  static std::string status_of(const Response& response) { return text(parse(response), "status"); }
  // Returns what a replay must preserve: all but the time of the last update.
  static json::Object replayed_part(const Response& response) {
    json::Object body = parse(response);
    body.erase("updated_at");
    return body;
  }

  // Returns the only order in the database. Fails the test unless there is exactly one.
  orders::Order only_order() {
    const auto rows = sql("SELECT order_id FROM orders.orders");
    EXPECT_EQ(rows.rows(), 1u);
    if (rows.rows() != 1) return {};
    const auto order = platform_->orders.read({rows.row_or_die().text("order_id")}, deadline());
    EXPECT_OK(order);
    return order.value_or(orders::Order{});
  }
  static int64_t count(const std::string& table) {
    return sql("SELECT count(*) AS n FROM " + table).row_or_die().int64("n");
  }
  void set(const std::function<void(FakeServices::Handlers&)>& change) {
    platform_->services.set(change);
  }
  FakeServices& services() { return platform_->services; }

  // The fake executor completes no order, so the default card budget would soon be used up.
  int64_t unconfirmed_cards_max_ = 10'000;
  selling::PaymentProvider payment_provider_ = selling::PaymentProvider::kSandbox;
  std::optional<Platform> platform_;
};

inline absl::Status unavailable_error() {
  return absl::UnavailableError("down");
}

}  // namespace bookstore::checkout
