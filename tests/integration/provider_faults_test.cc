// End-to-end test of payment provider faults. Places one order with each scenario card in
// src/services/payment/README.md, lets them execute concurrently, and checks that each has the
// documented outcome and that the audit passes. Then ends every kind of order that needs attention.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <map>
#include <thread>
#include <vector>

#include "cli/audit/audit.h"
#include "payment/sandbox.h"
#include "running_platform.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::integration {
namespace {

struct Scenario {
  const char* card;
  const char* outcome;
};
// Scenario 06 times out for two minutes, so src/services/payment/faults_test.cc covers it instead.
// Scenario 13 has a test of its own.
constexpr Scenario kScenarios[] = {
    {"4000009901000003", "completed"},
    {"4000009902000002", "completed"},
    {"4000009903000001", "completed"},
    {"4000009904000000", "completed"},
    {"4000009905000009", "completed"},
    {"4000009907000007", "completed"},
    {"4000009908000006", "completed"},
    {"4000009909000005", "completed"},
    {"4000009910000002", "needs_attention payment: capture_declined"},
    {"4000009911000001", "needs_attention payment: capture_declined"},
    {"4000009912000000", "rejected card_declined"},
    {"4000009914000008", "rejected do_not_honor"},
    {"4000009915000007", "completed"}};

class ProviderFaults : public RunningPlatform {
 protected:
  absl::StatusOr<http::Response> admin(const std::string& method, const std::string& path,
                                       const std::string& body = "") {
    const platform::Endpoints& endpoints = platform().endpoints();
    http::Client client("127.0.0.1", endpoints.http_port, platform().clock());
    platform().enforce_contract(client);
    const std::string token = base::read_file(endpoints.admin_token_file).value().substr(0, 64);
    http::Headers headers{{"Authorization", "Bearer " + token}, {"Idempotency-Key", new_key()}};
    if (!body.empty()) headers.set("Content-Type", "application/json");
    return client.request(method, "/admin/v1/orders/" + path, headers, body, within(20'000));
  }
  json::Value admin_json(const std::string& path) {
    return json::parse(admin("GET", path).value().body).value();
  }
  // Waits until the text at `pointer` of the admin API's response for `path` is `expected`.
  void expect_eventually(const std::string& path, const char* pointer,
                         const std::string& expected) {
    for (const auto deadline = within(20'000);
         text_of(admin("GET", path), pointer) != expected && !deadline.passed(platform().clock());)
      std::this_thread::yield();
    EXPECT_EQ(text_of(admin("GET", path), pointer), expected);
  }
  void act(const std::string& action, const std::string& id) {
    const auto response = admin("POST", id + "/" + action, R"({"reason": "a test"})").value();
    EXPECT_EQ(response.status, 200) << response.body;
  }
  // TearDownTestSuite() also validates the resulting timeline.
  void abort_order(const std::string& id) {
    act("abort", id);
    expect_eventually(id, "/status", "failed");
    EXPECT_EQ(wait_for_outcome(id), "failed aborted_by_operator");
  }
  // Waits for `discrepancy`, which must fail the audit, and resolves
  // it twice. Returns the captured, refunded and written-off amounts.
  std::vector<int64_t> resolve(const std::string& id, const std::string& discrepancy,
                               const std::string& final_status) {
    expect_eventually(id, "/operator/payment_discrepancy", discrepancy);
    EXPECT_EQ(admin_json(id).at("operator").at("actions").at(0), "resolve");
    EXPECT_FALSE(audit(cli::AuditMode::kUnderLoad).ok());
    act("resolve", id);
    expect_eventually(id, "/status", final_status);
    act("resolve", id);
    const json::Value view = admin_json(id).at("operator");
    EXPECT_EQ(view.at("actions"), json::Value(json::Array()));
    std::vector<int64_t> minors;
    for (const char* field : {"captured", "refunded", "written_off"})
      minors.push_back(view.at("payment_resolution").at(field).at("minor").as_int64());
    return minors;
  }
  // Refunds all that is left, and returns that amount once the provider has refunded it.
  int64_t refund_all(const std::string& id) {
    const std::string path = id + "/fulfilment";
    const json::Object request{
        {"version", admin_json(path).at("version")}, {"reason", "a test"}, {"all", true}};
    const auto response = admin("POST", id + "/refunds", json::write(request)).value();
    EXPECT_EQ(response.status, 202) << response.body;
    expect_eventually(path, "/refunds/0/status", "succeeded");
    const json::Value fulfilment = admin_json(path);
    EXPECT_EQ(fulfilment.at("unmatched_refunds"), json::Value(json::Array()));
    return fulfilment.at("refunded").at("minor").as_int64();
  }

  std::string place_with_card(const char* number) {
    cli::Shopper buyer = shopper();
    buyer.card_number = number;
    return text_of(shop().checkout(cli::checkout_body(buyer, {kAlsoPlenty.id, 1}), new_key()),
                   "/id");
  }
  // Returns an order whose PaymentIntent waits for a challenge.
  std::string place_challenged() {
    json::Object body =
        json::parse(cli::checkout_body(shopper(), {kAlsoPlenty.id, 1})).value().as_object();
    const json::Object cart{{"items", body["items"]},
                            {"shipping_address", body["billing_address"]}};
    const auto quote = shop().request("POST", "/v1/quotes", json::write(cart));
    body["expected_total"] = json::parse(quote.value().body).value().at("totals").at("grand");
    body.erase("card");
    body["payment"] = json::Object{{"method", "pm_card_threeDSecure2Required"}};
    const std::string id = text_of(shop().checkout(json::write(body), new_key()), "/id");
    for (const auto deadline = within(20'000);
         text_of(check_payment(id, "{}"), "/client_secret").empty() &&
         !deadline.passed(platform().clock());)
      std::this_thread::yield();
    return id;
  }
  absl::StatusOr<http::Response> check_payment(const std::string& id, const std::string& body) {
    return shop().request("POST", "/v1/orders/" + id + "/payment", body, id);
  }
  int64_t total_of(const std::string& id) {
    return admin_json(id).at("totals").at("grand").at("minor").as_int64();
  }
  void execute(postgres::Statement statement, std::vector<postgres::Param> params) {
    const auto result = platform().pool().query(statement, std::move(params), within(10'000));
    EXPECT_OK(result);
  }
  void arm(const std::string& id, const std::string& step, const std::string& kind) {
    execute({"INSERT INTO sandbox.fault (authorisation, step, kind) VALUES ($1, $2, $3)"},
            {id + ":authorise", step, kind});
  }
  cli::AuditReport audit(cli::AuditMode mode = cli::AuditMode::kIdle) {
    return cli::audit(platform().pool(), within(20'000), {}, mode).value();
  }
  void TearDown() override {
    if (IsSkipped()) return;
    const cli::AuditReport report = audit();
    EXPECT_TRUE(report.ok()) << report.to_string();
  }
};

TEST_F(ProviderFaults, EveryScenarioCardHasDocumentedOutcome) {
  std::map<std::string, const Scenario*> placed;
  std::vector<std::string> accepted;
  for (const Scenario& scenario : kScenarios) {
    cli::Shopper buyer = shopper();
    buyer.card_number = scenario.card;
    const auto response =
        shop().checkout(cli::checkout_body(buyer, {kAlsoPlenty.id, 1}), new_key());
    ASSERT_OK(response);
    ASSERT_EQ(response->status, 202) << scenario.card << " " << response->body;
    const std::string id = text_of(response, "/id");
    placed[id] = &scenario;
    if (!std::string(scenario.outcome).starts_with("rejected")) accepted.push_back(id);
  }
  for (const auto& [id, scenario] : placed)
    EXPECT_EQ(wait_for_outcome(id), scenario->outcome) << scenario->card;
  for (const auto& [id, scenario] : placed) {
    if (std::string(scenario->outcome).starts_with("needs_attention")) abort_order(id);
  }

  postgres::Pool pool({.conninfo = platform().endpoints().database, .connections_max = 1},
                      platform().clock());
  ASSERT_EQ(cli::wait_until_idle(pool, within(20'000)), absl::OkStatus());
  const auto report = cli::audit(pool, within(20'000), accepted);
  ASSERT_OK(report);
  EXPECT_TRUE(report->ok()) << report->to_string();
  EXPECT_EQ(platform().unexpected_exits(), "");
}

TEST_F(ProviderFaults, ResolvedExcessCaptureCompletesAndRefundsOnlyTheExcess) {
  const int64_t stock = shop().available_stock(kAlsoPlenty.id).value();
  const std::string id = place_with_card("4000009913000009");
  ASSERT_EQ(wait_for_outcome(id), "needs_attention payment: capture_differs");
  EXPECT_EQ(text_of(admin("POST", id + "/abort", R"({"reason": "a test"})"), "/errors/0/code"),
            "decided_commit");
  EXPECT_THAT(resolve(id, "capture_differs", "completed"),
              ::testing::ElementsAre(total_of(id) + 1, 1, 0));
  EXPECT_EQ(shop().available_stock(kAlsoPlenty.id).value(), stock - 1);
  EXPECT_EQ(refund_all(id), total_of(id));
}

TEST_F(ProviderFaults, ResolvedShortCaptureCompletesAndLimitsRefunds) {
  const std::string id = place_challenged();
  EXPECT_EQ(text_of(admin("POST", id + "/resolve"), "/errors/0/code"), "nothing_to_resolve");
  arm(id, "capture", "other_amount");
  ASSERT_OK(check_payment(id, R"({"sandbox_challenge": "passed"})"));
  EXPECT_THAT(resolve(id, "capture_differs", "completed"),
              ::testing::ElementsAre(total_of(id) - 1, 0, 1));
  EXPECT_EQ(refund_all(id), total_of(id) - 1);
}

TEST_F(ProviderFaults, ResolvedCaptureOfUnsoldOrderIsRefundedInFull) {
  const std::string id = place_challenged();
  const auto capture_in_dashboard = [](payment::PaymentIntent& intent) {
    payment::apply_sandbox_request(payment::IntentRequest::kPassChallenge, intent);
    return payment::apply_sandbox_request(payment::IntentRequest::kCapture, intent);
  };
  ASSERT_EQ(payment::SandboxProvider(platform().pool(), platform().random())
                .change_from_outside(text_of(admin("GET", id), "/operator/payment_intent"),
                                     capture_in_dashboard, within(10'000)),
            absl::OkStatus());
  EXPECT_THAT(resolve(id, "unsold_capture", "rejected"),
              ::testing::ElementsAre(total_of(id), total_of(id), 0));

  // A refund can fail after it has succeeded. The audit in TearDown() requires its replacement.
  EXPECT_EQ(admin("POST", id + "/sandbox", R"({"event": "fail_refund"})").value().status, 204);
  EXPECT_THAT(audit().to_string(), ::testing::HasSubstr("resolved " + id));
  act("resolve", id);
}

}  // namespace
}  // namespace bookstore::integration
