// Calls the operations in the OpenAPI document on a real platform. TestPlatform::enforce_contract()
// fails the test for any response that does not match the document.
#include <gmock/gmock.h>

#include <map>
#include <regex>
#include <set>

#include "base/file.h"
#include "eventually.h"
#include "platform/os/ports.h"
#include "running_platform.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::integration {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsSupersetOf;

// Returns the number at `pointer` of the response body in decimal.
std::string number_of(const http::Response& response, const char* pointer) {
  return json::write(json::parse(response.body).value().at_pointer(pointer));
}

class Responses : public RunningPlatform {
 protected:
  http::Response send(const std::string& method, const std::string& target,
                      http::Headers headers = {}, const std::string& body = "") {
    http::Client client("127.0.0.1", platform().endpoints().http_port, platform().clock());
    platform().enforce_contract(client);
    if (!body.empty()) headers.set("Content-Type", "application/json");
    const auto response = client.request(method, target, headers, body, within(20'000));
    EXPECT_OK(response);
    return response.value_or(http::Response{.status = 0});
  }

  json::Value served_document() {
    return *json::parse(send("GET", "/openapi.json").body, {.max_bytes = 1 << 20, .max_depth = 40});
  }

  // Sends a request below /admin/v1 with the operator's token, and expects that it succeeds.
  http::Response admin(const std::string& method, const std::string& path,
                       const std::string& body = "") {
    const std::string token =
        base::read_file(platform().endpoints().admin_token_file).value().substr(0, 64);
    const http::Response response =
        send(method, "/admin/v1" + path,
             {{"Authorization", "Bearer " + token}, {"Idempotency-Key", new_key()}}, body);
    EXPECT_EQ(response.status / 100, 2) << method << " " << path << ": " << response.body;
    return response;
  }

  // Stores one record of each kind, so that responses are not empty. Returns the ids by collection.
  std::map<std::string, std::string> create_records() {
    const std::string id =
        text_of(shop().checkout(cli::checkout_body(shopper(), {kPlenty.id, 2}), new_key()), "/id");
    EXPECT_EQ(wait_for_outcome(id), "completed");
    const std::string order = "/orders/" + id;
    const auto with_version = [&](json::Object body) {
      body["version"] = number_of(admin("GET", order + "/fulfilment"), "/version");
      return json::write(body);
    };
    const json::Array lines(1, json::Object{{"book_id", kPlenty.id}, {"quantity", 1}});
    admin("POST", order + "/shipments", with_version({{"carrier", "DHL"}, {"lines", lines}}));
    admin("POST", order + "/refunds", with_version({{"amount", 1}, {"reason", "Late"}}));
    admin("POST", order + "/label", R"({"label":"genuine","source":"review"})");
    admin("POST", "/fraud/lists/block/email", R"({"value":"blocked@example.org","days":1})");
    admin("POST", "/suggestions/exclusions/" + std::string(kAlsoPlenty.id));
    const http::Response voucher = admin(
        "POST", "/vouchers",
        R"({"amount":{"currency":"EUR","minor":100},"minimum":{"currency":"EUR","minor":900},)"
        R"("expires_at":"2099-01-01T00:00:00Z","uses_max":5,"used_only":true,)"
        R"("excluded_books":[{"id":")" +
            std::string(kPlenty.id) + R"("}]})");
    // A worker creates the messages after the order has changed.
    EXPECT_TRUE(eventually([&] {
      return !json::parse(admin("GET", "/messages").body).value().at("items").as_array().empty();
    }));
    return {{"orders", id},
            {"books", kPlenty.id},
            {"vouchers", number_of(voucher, "/id")},
            {"messages", number_of(admin("GET", "/messages"), "/items/0/id")}};
  }

  // Returns the admin paths that have `method`, without their prefix. `ids` replace the parameters.
  std::vector<std::string> admin_paths(const char* method,
                                       const std::map<std::string, std::string>& ids) {
    constexpr std::string_view kPrefix = "/admin/v1";
    const json::Value document = served_document();
    std::vector<std::string> paths;
    for (const auto& [pattern, operations] : document.at("paths").as_object()) {
      if (!pattern.starts_with(kPrefix) || !operations.as_object().contains(method)) continue;
      std::string& path = paths.emplace_back(pattern.substr(kPrefix.size()));
      if (const size_t at = path.find("/{id}"); at != std::string::npos)
        path.replace(at + 1, 4, ids.at(path.substr(1, at - 1)));
    }
    return paths;
  }
};

TEST_F(Responses, OnlyTheOpenApiDocumentIsUntyped) {
  EXPECT_THAT(Contract(served_document()).untyped_places(),
              ElementsAre("get /openapi.json 200 /*"));
}

// Returns the names of the parameters of `operation`.
std::set<std::string> parameter_names(const Contract& contract, const json::Value& operation) {
  std::set<std::string> names;
  for (const json::Value& parameter : operation.at("parameters").as_array())
    names.emplace(contract.resolve(parameter).at("name").as_string());
  return names;
}

TEST_F(Responses, EveryAdminListHasItemsAndNextCursor) {
  const Contract contract(served_document());
  int lists = 0;
  for (const auto& [path, operations] : contract.document().at("paths").as_object()) {
    if (!path.starts_with("/admin/")) continue;
    SCOPED_TRACE(std::string(path));
    for (const auto& [method, operation] : operations.as_object()) {
      std::error_code absent;
      const json::Value* body =
          operation.find_pointer("/responses/200/content/application~1json/schema", absent);
      if (body == nullptr) continue;
      const json::Value& schema = contract.resolve(*body);
      const json::Object& fields = schema.at("properties").as_object();
      const std::set<std::string> parameters = parameter_names(contract, operation);
      const bool is_list = operation.at("operationId").as_string().starts_with("list") ||
                           parameters.contains("limit") || fields.contains("items") ||
                           fields.contains("next_cursor");
      if (!is_list) continue;
      ++lists;
      ASSERT_THAT(schema.at("required").as_array(), IsSupersetOf({"items", "next_cursor"}));
      EXPECT_EQ(fields.at("items").at("type"), "array");
      EXPECT_EQ(parameters.contains("cursor"), parameters.contains("limit"));
    }
  }
  EXPECT_GE(lists, 17);
}

TEST_F(Responses, AdminResponsesWithRecordsMatchContract) {
  const auto ids = create_records();
  for (const std::string& path : admin_paths("get", ids)) {
    // The first is an endless stream, and the second needs the supervisor.
    if (path == "/events" || path == "/faults") continue;
    admin("GET", path == "/sales/export" ? path + "?from=2020-01-01&to=2200-01-01" : path);
  }
  json::Object customer;
  customer["email"] =
      text_of(admin("GET", "/orders/" + ids.at("orders")), "/operator/customer/email");
  EXPECT_EQ(text_of(admin("POST", "/customers/export", json::write(customer)), "/items/0/id"),
            ids.at("orders"));
}

TEST_F(Responses, EveryPutAcceptsTheBodyOfItsGetAndKeepsTheRecord) {
  const auto without_version = [](const http::Response& response) {
    json::Object record = json::parse(response.body).value().as_object();
    for (const char* name : {"version", "revision"}) record.erase(name);
    return record;
  };
  const std::vector<std::string> paths = admin_paths("put", create_records());
  EXPECT_GE(paths.size(), 2u);
  for (const std::string& path : paths) {
    const http::Response before = admin("GET", path);
    admin("PUT", path, before.body);
    EXPECT_EQ(without_version(admin("GET", path)), without_version(before));
  }
}

TEST_F(Responses, EveryGetOperationMatchesContract) {
  const json::Value document = served_document();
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
  EXPECT_EQ(text_of(send("POST", "/v1/orders/" + id + "/cancel", customer), "/fulfilment/status"),
            "canceled");
}

}  // namespace
}  // namespace bookstore::integration
