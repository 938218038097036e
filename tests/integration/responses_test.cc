// Calls the operations in the OpenAPI document on a real platform. TestPlatform::enforce_contract()
// fails the test for any response that does not match the document.
#include <gmock/gmock.h>

#include <regex>

#include "base/file.h"
#include "platform/os/ports.h"
#include "running_platform.h"

namespace bookstore::integration {
namespace {

using ::testing::HasSubstr;

class Responses : public RunningPlatform {
 protected:
  http::Response send(const std::string& method, const std::string& target,
                      http::Headers headers = {}, const std::string& body = "") {
    http::Client client("127.0.0.1", platform().endpoints().http_port, platform().clock());
    platform().enforce_contract(client);
    if (!body.empty()) headers.set("Content-Type", "application/json");
    const auto response = client.request(method, target, headers, body, within(20'000));
    EXPECT_TRUE(response.ok()) << response.status();
    return response.value_or(http::Response{.status = 0});
  }
};

TEST_F(Responses, EveryGetOperationMatchesContract) {
  const json::Value document =
      *json::parse(send("GET", "/openapi.json").body, {.max_bytes = 1 << 20, .max_depth = 40});
  const std::string body = cli::checkout_body(shopper(), {kPlenty.id, 1});
  const std::string id = text_of(shop().checkout(body, new_key()), "/id");
  int checked = 0;
  for (const auto& [path, operations] : document.at("paths").as_object()) {
    if (!operations.as_object().contains("get")) continue;
    std::string target(path);
    if (const size_t at = target.find("{id}"); at != std::string::npos) {
      target.replace(at, 4, target.find("orders") != std::string::npos ? id : kPlenty.id);
    }
    send("GET", target);
    send("GET", target, {{"Accept", "image/png"}});
    send("GET", target + "?limit=0&cursor=none");
    ++checked;
  }
  EXPECT_GE(checked, 10);
}

TEST_F(Responses, MetricsUsedByAlertsAreExported) {
  http::Client orchestrator("127.0.0.1", platform().endpoints().orchestrator_metrics_port(),
                            platform().clock());
  std::string pages = orchestrator.request("GET", "/metrics", {}, "", within(5'000))->body;
  for (const char* service : {"executor", "payment"}) {
    const auto port = static_cast<uint16_t>(platform().endpoints().grpc.at(service) +
                                            platform::kMetricsPortOffset);
    http::Client client("127.0.0.1", port, platform().clock());
    pages += client.request("GET", "/metrics", {}, "", within(5'000))->body;
  }
  const std::string rules = base::read_file("data/alerts.yml").value();
  const std::regex metric_name("bookstore_[a-z_]+");
  int checked = 0;
  for (std::sregex_iterator it(rules.begin(), rules.end(), metric_name), end; it != end;
       ++it, ++checked) {
    // These exist only with TLS and only under `up`. The suite `recovery` checks them.
    if (it->str() == "bookstore_certificate_expiry_timestamp_seconds" ||
        it->str() == "bookstore_supervisor_heartbeat_timestamp_seconds") {
      continue;
    }
    // These exist only with Stripe. The suite `stripe` checks them.
    if (it->str() == "bookstore_payment_stripe_requests_total" ||
        it->str() == "bookstore_payment_provider_differences") {
      continue;
    }
    EXPECT_THAT(pages, HasSubstr("# TYPE " + it->str() + " "));
  }
  EXPECT_GE(checked, 7);
}

TEST_F(Responses, OrderEndpointsAgreeAndCustomerRoutesRequireToken) {
  const std::string key = new_key();
  const http::Headers with_key = {{"Idempotency-Key", key}};
  EXPECT_EQ(send("GET", "/v1/checkout", with_key).status, 404);
  const http::Response bought =
      send("POST", "/v1/checkout", with_key, cli::checkout_body(shopper(), {kPlenty.id, 1}));
  ASSERT_EQ(bought.status, 202) << bought.body;
  const std::string id = text_of(bought, "/id");
  const http::Headers customer = {
      {"Authorization", "Bearer " + text_of(bought, "/customer_token")}};

  const http::Response events = send("GET", "/v1/orders/" + id + "/events");
  EXPECT_THAT(events.body, HasSubstr("\"status\":\"completed\""))
      << "the stream should end with the final state";
  EXPECT_THAT(events.body, HasSubstr("data: " + send("GET", "/v1/orders/" + id).body + "\n\n"));
  EXPECT_EQ(text_of(send("GET", "/v1/checkout", with_key), "/status"), "completed");

  const http::Response mine = send("GET", "/v1/customers/me/orders", customer);
  EXPECT_EQ(text_of(mine, "/items/0/id"), id);
  EXPECT_THAT(mine.body, HasSubstr("\"shipping_address\""));
  EXPECT_EQ(send("POST", "/v1/orders/" + id + "/cancel").status, 401);
  EXPECT_EQ(text_of(send("POST", "/v1/orders/" + id + "/cancel", customer), "/fulfillment/status"),
            "canceled");
}

}  // namespace
}  // namespace bookstore::integration
