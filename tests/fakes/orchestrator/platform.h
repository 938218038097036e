#pragma once

#include <gtest/gtest.h>

#include <algorithm>
#include <memory>
#include <optional>
#include <string>

#include "base/bytes.h"
#include "configuration/option_table.h"
#include "crypto/secret.h"
#include "http/server.h"
#include "json/json.h"
#include "orchestrator/backends.h"
#include "tests/fakes/checkout/fake_services.h"
#include "tests/fakes/orchestrator/fake_exchange.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::orchestrator {

// A conninfo with which every connection fails.
inline constexpr char kNoDatabase[] = "host=/nowhere";

// Returns settings with which an order's total is the sum of its lines, in any country and
// currency.
inline selling::Settings free_delivery_settings() {
  selling::Zone zone{.name = "World", .countries = {"*"}};
  for (const char* shipping_class : {"express", "standard", "economy"})
    zone.methods.push_back({shipping_class, 1, 3, {{"*", {}}}});
  return {.seller = {"Test Books", {"Main Street 1"}, "DE", "shop@test.example"},
          .zones = {zone},
          .tax_rates = {{.country = "*", .rate_millipercent = 7'000}}};
}

// Returns the problem code of `response`, or "no code" if it has none.
inline std::string code(const http::Response& response) {
  const auto body = json::parse(response.body);
  if (!body.ok() || !body->is_object() || !body->as_object().contains("code")) return "no code";
  return std::string(body->at("code").as_string());
}

// Fails the running test if a route responds with a problem or a status that it does not declare.
class DeclarationCheck final : public http::ForwardingExchange {
 public:
  DeclarationCheck(const api::Route& route, std::shared_ptr<http::Exchange> exchange)
      : ForwardingExchange(std::move(exchange)), route_(route) {}

  void respond(http::Response response) override {
    if (response.headers.get("Content-Type") == "application/problem+json") {
      EXPECT_EQ(std::ranges::count(route_.all_problems(), code(response)), 1)
          << route_.method << " " << route_.path << " does not declare " << code(response);
    } else {
      EXPECT_EQ(std::ranges::count(route_.responses, response.status, &api::Response::status), 1)
          << route_.method << " " << route_.path << " does not declare " << response.status;
    }
    ForwardingExchange::respond(std::move(response));
  }

 private:
  const api::Route& route_;
};

// A complete in-process orchestrator for tests, with all routes and backends. The other services
// are replaced by checkout::FakeServices.
struct Platform {
  enum class AdminRoutes { kEnabled, kDisabled };

  Platform(const std::string& conninfo, const base::Clock& clock_in,
           AdminRoutes admin_routes = AdminRoutes::kEnabled, const std::string& fault_server = "")
      : clock(clock_in),
        services(clock),
        backends(options(services, conninfo, fault_server, settings), key,
                 admin_routes == AdminRoutes::kDisabled
                     ? std::nullopt
                     : std::optional(crypto::Secret(std::string(32, 't'))),
                 readiness, clock, random, metrics) {
    backends.export_metrics(metrics);
    gateway.serve(routes);
    router.wrap_handlers([this](const http::Route& served,
                                const http::Handler& handler) -> http::Handler {
      const auto entry = std::ranges::find_if(routes.entries(), [&](const auto& candidate) {
        return candidate.route->method == served.method && candidate.route->path == served.pattern;
      });
      return [route = entry->route, handler](std::shared_ptr<http::Exchange> exchange) {
        handler(std::make_shared<DeclarationCheck>(*route, std::move(exchange)));
      };
    });
  }

  static Options options(const checkout::FakeServices& services, const std::string& conninfo,
                         const std::string& fault_server, const selling::ActiveSettings& settings) {
    process::Options values = configuration::options_of(configuration::kOrchestrator);
    values.set("fault-server", fault_server)
        .set("database", conninfo)
        .set("verification", services.verification)
        .set("fraud", services.fraud)
        .set("suggestions", services.suggestions)
        .set("payment", services.payment)
        .set("executor", services.executor)
        .set("checkouts", "32")
        .set("database-threads", "4");
    Options options = read_options(values).value();
    options.runner.settings = &settings;
    // Generous timeouts keep tests from failing on a slow machine.
    checkout::Runner::Config& runner = options.runner;
    runner.request_ms = 15'000;
    runner.lease_ms = 20'000;
    return options;
  }
  // Starts an HTTP server on a free port and returns the port.
  int listen() {
    server = std::make_unique<http::Server>(http::Server::Config{.listen = "127.0.0.1:0"}, router,
                                            clock, random, &metrics);
    const auto bound = server->start();
    EXPECT_OK(bound);
    return bound.value_or(0);
  }

  const base::Clock& clock;
  base::SystemRandom random;
  checkout::FakeServices services;
  keys::KeyRing key{keys::PlatformKey(crypto::Secret(std::string(32, 'k'))), clock};
  process::Readiness readiness;
  selling::ActiveSettings settings{free_delivery_settings()};
  telemetry::Registry metrics;
  Backends backends;
  const api::Routes routes = backends.api_routes(readiness, metrics);
  http::Router router;
  Gateway gateway{router, backends.gateway_config(), backends.options.limits, metrics};
  std::unique_ptr<http::Server> server;
};

// Returns the Authorization header value that Platform's admin routes accept.
inline std::string operator_bearer() {
  return "Bearer " + base::to_hex(std::string(32, 't'));
}

// Signs in with an Authorization header value and returns the Cookie header that a browser would
// send afterwards.
inline std::string sign_in(const http::Router& router, const std::string& bearer) {
  const http::Response response =
      serve(router,
            {.method = "POST", .path = "/admin/v1/session", .headers = {{"Authorization", bearer}}})
          ->response();
  EXPECT_EQ(response.status, 204);
  const std::string_view cookie = response.headers.get("Set-Cookie");
  return std::string(cookie.substr(0, cookie.find(';')));
}

}  // namespace bookstore::orchestrator
