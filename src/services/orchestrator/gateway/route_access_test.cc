// Calls every route of the router with every kind of credential. The expectations are written by
// hand and must not be derived from the declarations.
#include <gtest/gtest.h>

#include <map>
#include <set>

#include "absl/strings/str_cat.h"
#include "crypto/hash.h"
#include "orchestrator/gateway/operator_auth.h"
#include "tests/fakes/orchestrator/platform.h"

namespace bookstore::orchestrator {
namespace {

// The callers are "anonymous", "customer", and TOKEN + " " + FORM, such as "orders bearer".
using Callers = std::set<std::string>;
constexpr const char* kScopeNames[] = {"read", "orders", "catalogue", "cluster"};
constexpr const char* kTokenNames[] = {"read",    "orders",  "catalogue", "cluster",
                                       "expired", "revoked", "unknown"};
// A "forged" request has the cookie but not the CSRF header.
constexpr const char* kCredentialForms[] = {"bearer", "cookie", "forged"};

Callers callers_with(std::span<const char* const> tokens, const std::vector<std::string>& forms,
                     Callers callers = {}) {
  for (const std::string token : tokens) {
    for (const std::string& form : forms) callers.insert(absl::StrCat(token, " ", form));
  }
  return callers;
}

std::map<std::string, Callers> expected_callers() {
  const Callers everyone =
      callers_with(kTokenNames, {"bearer", "cookie", "forged"}, {"anonymous", "customer"});
  // These routes ignore cookies, and reject a bearer token that is not a customer's.
  const Callers shoppers =
      callers_with(kTokenNames, {"cookie", "forged"}, {"anonymous", "customer"});
  const Callers customer = {"customer"};
  const Callers read = {"read bearer", "read cookie", "read forged"};
  const Callers orders = {"orders bearer", "orders cookie"};
  const Callers catalogue = {"catalogue bearer", "catalogue cookie"};
  const Callers cluster = {"cluster bearer", "cluster cookie"};
  return {
      {"GET /healthz", everyone},
      {"GET /readyz", everyone},
      {"GET /readyz/local", everyone},
      {"GET /openapi.json", everyone},
      {"GET /v1/books", everyone},
      {"GET /v1/highlights", everyone},
      {"GET /v1/books/{id}", everyone},
      {"GET /v1/books/{id}/similar", shoppers},
      {"GET /v1/suggestions", shoppers},
      {"GET /v1/covers/{name}", everyone},
      {"GET /v1/countries", everyone},
      {"GET /v1/shop", everyone},
      {"GET /v1/delivery", everyone},
      {"POST /v1/checkout", everyone},
      {"POST /v1/quotes", everyone},
      {"POST /v1/webhooks/stripe", everyone},
      {"GET /v1/checkout", everyone},
      {"GET /v1/orders/{id}", shoppers},
      {"GET /v1/orders/{id}/events", shoppers},
      {"POST /v1/orders/{id}/cancel", customer},
      {"GET /v1/orders/{id}/fulfilment", customer},
      {"POST /v1/orders/{id}/withdrawal", customer},
      {"GET /v1/orders/{id}/receipt", customer},
      {"POST /v1/orders/{id}/receipt", customer},
      {"POST /v1/order-links", everyone},
      {"POST /v1/orders/{id}/payment", customer},
      {"GET /v1/customers/me/orders", customer},
      {"GET /v1/customers/me/recommendations", customer},
      {"GET /v1/orders/{id}/timeline", {"read bearer"}},
      {"POST /admin/v1/session", callers_with(kScopeNames, {"bearer"})},
      {"GET /admin/v1/session", callers_with(kScopeNames, {"bearer", "cookie", "forged"})},
      {"DELETE /admin/v1/session", callers_with(kScopeNames, {"bearer", "cookie"})},
      {"GET /admin/v1/audit-log", read},
      {"GET /admin/v1/breakers", read},
      {"GET /admin/v1/changes", read},
      {"GET /admin/v1/messages", read},
      {"GET /admin/v1/messages/{id}", {"orders bearer", "orders cookie", "orders forged"}},
      {"POST /admin/v1/messages/{id}/retry", orders},
      {"POST /admin/v1/messages/retry", orders},
      {"GET /admin/v1/webhooks", read},
      {"POST /admin/v1/webhooks", cluster},
      {"DELETE /admin/v1/webhooks/{id}", cluster},
      {"GET /admin/v1/cluster", read},
      {"GET /admin/v1/tasks", read},
      {"GET /admin/v1/packing", read},
      {"GET /admin/v1/packing/pick-list", read},
      {"GET /admin/v1/packing/slips", read},
      {"GET /admin/v1/orders/{id}/receipt", read},
      {"GET /admin/v1/sales/export", read},
      {"GET /admin/v1/sales/summary", read},
      {"GET /admin/v1/events", read},
      {"GET /admin/v1/faults", read},
      {"GET /admin/v1/fraud/labels", read},
      {"GET /admin/v1/fraud/lists", read},
      {"GET /admin/v1/fraud/models", read},
      {"GET /admin/v1/leaders", read},
      {"GET /admin/v1/orders", read},
      {"GET /admin/v1/orders/{id}", read},
      {"GET /admin/v1/orders/{id}/attempts", read},
      {"GET /admin/v1/orders/{id}/fraud", read},
      {"GET /admin/v1/orders/{id}/log", read},
      {"GET /admin/v1/orders/{id}/timeline", read},
      {"GET /admin/v1/policy", read},
      {"POST /admin/v1/orders/{id}/abort", orders},
      {"POST /admin/v1/orders/{id}/approve", orders},
      {"POST /admin/v1/orders/{id}/decline", orders},
      {"POST /admin/v1/orders/{id}/resolve", orders},
      {"POST /admin/v1/orders/{id}/retry", orders},
      {"POST /admin/v1/orders/{id}/sandbox", orders},
      {"GET /admin/v1/orders/{id}/fulfilment", read},
      {"POST /admin/v1/orders/{id}/shipments", orders},
      {"POST /admin/v1/orders/{id}/shipments/{shipment}/tracking", orders},
      {"POST /admin/v1/orders/{id}/shipments/{shipment}/void", orders},
      {"POST /admin/v1/orders/{id}/recipient", orders},
      {"POST /admin/v1/orders/{id}/refunds", orders},
      {"POST /admin/v1/orders/{id}/withdrawal/close", orders},
      {"POST /admin/v1/refunds/{id}/retry", orders},
      {"POST /admin/v1/refunds/{id}/paid-outside", orders},
      {"POST /admin/v1/refunds/{id}/assign", orders},
      {"POST /admin/v1/orders/{id}/label", orders},
      {"DELETE /admin/v1/orders/{id}/label", orders},
      {"POST /admin/v1/fraud/labels/import", orders},
      {"POST /admin/v1/fraud/lists/{list}/{subject}", orders},
      {"DELETE /admin/v1/fraud/lists/{entry}", orders},
      {"POST /admin/v1/customers/erase", orders},
      {"POST /admin/v1/customers/export", orders},
      {"POST /admin/v1/catalogue/import", catalogue},
      {"GET /admin/v1/books", read},
      {"POST /admin/v1/books/{id}/cover", catalogue},
      {"DELETE /admin/v1/books/{id}/cover", catalogue},
      {"POST /admin/v1/books", catalogue},
      {"GET /admin/v1/books/{id}", read},
      {"PUT /admin/v1/books/{id}", catalogue},
      {"DELETE /admin/v1/books/{id}", catalogue},
      {"GET /admin/v1/catalogue/export", read},
      {"GET /admin/v1/suggestions/exclusions", read},
      {"POST /admin/v1/suggestions/exclusions/{id}", catalogue},
      {"DELETE /admin/v1/suggestions/exclusions/{id}", catalogue},
      {"GET /admin/v1/vouchers", {"catalogue bearer", "catalogue cookie", "catalogue forged"}},
      {"GET /admin/v1/vouchers/{id}", {"catalogue bearer", "catalogue cookie", "catalogue forged"}},
      {"POST /admin/v1/vouchers", catalogue},
      {"PUT /admin/v1/vouchers/{id}", catalogue},
      {"DELETE /admin/v1/vouchers/{id}", catalogue},
      {"POST /admin/v1/breakers/{target}/{traffic_class}/{mode}", cluster},
      {"POST /admin/v1/fraud/models/{version}/promote", cluster},
      {"POST /admin/v1/fraud/models/demote", cluster},
      {"POST /admin/v1/faults", cluster}};
}

class RouteAccessTest : public ::testing::Test {
 protected:
  RouteAccessTest() {
    std::vector<operators::Token> tokens;
    for (const char* scope : kScopeNames) tokens.push_back(token(scope, {scope}));
    tokens.push_back(token("expired", operators::all_scopes()));
    tokens.back().expires_ms = clock_.wall_ms() - 1;
    tokens.push_back(token("revoked", operators::all_scopes()));
    tokens.back().revoked_ms = clock_.wall_ms() - 1;
    access_.authenticator().set_tokens(std::move(tokens));
  }
  static operators::Token token(const std::string& name, std::vector<std::string> scopes) {
    return {
        .name = name, .hash = crypto::sha256(crypto::sha256(name)), .scopes = std::move(scopes)};
  }

  // Returns the headers of each caller. The sessions are new, because a route may end them.
  std::map<std::string, http::Headers> credentials() {
    const std::string customer = platform_.backends.customer_tokens.issue(
        "cus_01J0000000000000000000000A", clock_.wall_ms());
    std::map<std::string, http::Headers> callers;
    callers["anonymous"].set(kConsoleHeader, "1");
    callers["customer"].set("Authorization", "Bearer " + customer);
    const operators::Authenticator& authenticator = access_.authenticator();
    for (const std::string name : kTokenNames) {
      for (const std::string form : kCredentialForms) {
        http::Headers& headers = callers[absl::StrCat(name, " ", form)];
        if (form == "bearer") {
          headers.set("Authorization", "Bearer " + base::to_hex(crypto::sha256(name)));
          continue;
        }
        headers.set("Cookie", authenticator.cookie_name() + "=" +
                                  authenticator.issue_cookie(
                                      token(name, {}), access_.begin_session(), clock_.wall_ms()));
        if (form == "cookie") headers.set(kConsoleHeader, "1");
      }
    }
    return callers;
  }

  // There is no database, so most permitted requests fail for another reason.
  bool is_permitted(const http::Route& route, const http::Headers& headers) {
    static const std::set<std::string> denials = {
        "token_missing",          "token_wrong",
        "scope_missing",          "console_header_missing",
        "customer_token_missing", "customer_token_invalid"};
    std::string path = route.pattern;
    if (const size_t at = path.find("{id}"); at != std::string::npos)
      path.replace(at, 4, "ord_01J0000000000000000000000A");
    const auto exchange =
        serve(platform_.router, {.method = route.method, .path = path, .headers = headers});
    const http::Response response = exchange->response();
    exchange->disconnect_client();
    EXPECT_NE(response.status, 0);
    return !denials.contains(code(response));
  }

  base::SystemClock clock_;
  Platform platform_{kNoDatabase, clock_};
  operators::Access& access_ = *platform_.backends.operator_access;
};

TEST_F(RouteAccessTest, EveryRoutePermitsExactlyTheExpectedCallers) {
  std::map<std::string, Callers> expected = expected_callers();
  for (const http::Route& route : platform_.router.routes()) {
    const std::string name = route.method + " " + route.pattern;
    SCOPED_TRACE(name);
    const auto expectation = expected.extract(name);
    ASSERT_FALSE(expectation.empty()) << "add the route to expected_callers()";
    Callers permitted;
    for (const auto& [caller, headers] : credentials()) {
      if (is_permitted(route, headers)) permitted.insert(caller);
    }
    EXPECT_EQ(permitted, expectation.mapped());
  }
  for (const auto& [name, callers] : expected) ADD_FAILURE() << name << " is not served";
}

// The gateway does not enforce Caller::kCustomer. This test and the previous one together fail if
// the handler does not either, whatever expected_callers() lists for the route.
TEST_F(RouteAccessTest, RouteIsDeclaredForCustomersExactlyIfOnlyTheyAreExpected) {
  std::map<std::string, Callers> expected = expected_callers();
  for (const api::Routes::Entry& entry : platform_.routes.entries()) {
    const api::Route& route = *entry.route;
    const std::string name = std::string(route.method) + " " + std::string(route.path);
    EXPECT_EQ(route.caller == api::Caller::kCustomer, expected[name] == Callers{"customer"})
        << name;
  }
}

TEST_F(RouteAccessTest, EveryAdminRequestExceptPermittedGetIsAudited) {
  int64_t token_id = 0;
  for (const http::Route& route : platform_.router.routes()) {
    if (!route.pattern.starts_with("/admin")) continue;
    for (const std::string scope : kScopeNames) {
      // Each request has its own token, because a token's audited denials are rate-limited.
      operators::Token caller = token(scope, {scope});
      caller.id = ++token_id;
      access_.authenticator().set_tokens({caller});
      const size_t before = access_.pending_entries();
      const bool permitted = is_permitted(route, credentials().at(scope + " bearer"));
      EXPECT_EQ(access_.pending_entries() - before, permitted && route.method == "GET" ? 0U : 1U)
          << route.method << " " << route.pattern << " with scope " << scope;
    }
  }
}

}  // namespace
}  // namespace bookstore::orchestrator
