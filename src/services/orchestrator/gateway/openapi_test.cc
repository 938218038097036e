#include "orchestrator/gateway/openapi.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <set>

#include "api/problem_kinds.h"
#include "catalogue/book_names.h"
#include "catalogue/routes/book_json.h"
#include "checkout/api/response.h"
#include "executor_client/cluster_report.h"
#include "orders/routes/order_json.h"
#include "tests/fakes/orchestrator/platform.h"

namespace bookstore::orchestrator {
namespace {

using ::testing::ContainerEq;
using ::testing::IsSupersetOf;

const json::Value& document() {
  static const json::Value served = [] {
    const base::SystemClock clock;
    // The document describes the admin routes even if they are disabled.
    const Platform platform(kNoDatabase, clock, Platform::AdminRoutes::kDisabled);
    const auto exchange = serve(platform.router, {.method = "GET", .path = "/openapi.json"});
    return json::parse(exchange->response().body, {.max_bytes = 1 << 20, .max_depth = 32}).value();
  }();
  return served;
}

const json::Object& schema(const std::string& name) {
  return document().at("components").at("schemas").at(name).as_object();
}

std::set<std::string> texts(const json::Value& array) {
  std::set<std::string> texts;
  for (const auto& text : array.as_array()) texts.emplace(text.as_string());
  return texts;
}

std::set<std::string> keys(const json::Value& object) {
  std::set<std::string> keys;
  for (const auto& member : object.as_object()) keys.emplace(member.key());
  return keys;
}

template <class Visit>
void visit_all(const json::Value& value, const Visit& visit) {
  visit(value);
  if (value.is_object()) {
    for (const auto& member : value.get_object()) visit_all(member.value(), visit);
  } else if (value.is_array()) {
    for (const auto& element : value.get_array()) visit_all(element, visit);
  }
}

template <class Visit>
void visit_operations(const Visit& visit) {
  for (const auto& path : document().at("paths").as_object()) {
    for (const auto& operation : path.value().as_object()) {
      visit(std::string(operation.key()) + " " + std::string(path.key()), operation.value());
    }
  }
}

class RoutesTest : public ::testing::Test {
 protected:
  base::SystemClock clock_;
  Platform platform_{kNoDatabase, clock_};
  const http::Router& router_ = platform_.router;
};

TEST_F(RoutesTest, DocumentListsExactlyTheServedRoutes) {
  std::set<std::string> served, described;
  for (const http::Route& route : router_.routes()) {
    std::string method = route.method;
    for (char& c : method) c = static_cast<char>(std::tolower(c));
    served.insert(method + " " + route.pattern);
  }
  visit_operations([&](const std::string& name, const json::Value&) { described.insert(name); });
  EXPECT_THAT(described, ContainerEq(served));
}

TEST_F(RoutesTest, ServesDocument) {
  const auto response = serve(router_, {.method = "GET", .path = "/openapi.json"})->response();
  EXPECT_EQ(response.status, 200);
  EXPECT_EQ(*json::parse(response.body, {.max_bytes = 1 << 20, .max_depth = 32}), document());
}

TEST_F(RoutesTest, NoAdminRoutesWithoutAdminToken) {
  const Platform platform(kNoDatabase, clock_, Platform::AdminRoutes::kDisabled);
  for (const http::Route& route : platform.router.routes()) {
    EXPECT_FALSE(route.pattern.starts_with("/admin")) << route.pattern;
  }
}

TEST_F(RoutesTest, RejectsUndocumentedQueryParameter) {
  const auto get = [&](const std::string& path, const std::string& parameter) {
    http::Request request{.method = "GET", .path = path};
    request.query = {{parameter, "1"}};
    return serve(router_, std::move(request))->response();
  };
  const auto rejected = get("/v1/books", "per_page");
  EXPECT_EQ(rejected.status, 400);
  EXPECT_THAT(rejected.body, ::testing::HasSubstr("\"pointer\":\"query:per_page\""));
  EXPECT_THAT(rejected.body,
              ::testing::HasSubstr("Unknown parameter per_page. Valid parameters: q,"));
  for (const char* path : {"/v1/books/b1", "/v1/books/b1/similar", "/v1/orders/x", "/openapi.json"})
    EXPECT_EQ(get(path, "per_page").status, 400) << path;
  EXPECT_EQ(get("/v1/books", "\xff\"").status, 400);
  EXPECT_EQ(get("/healthz", "now").status, 200) << "health probes may add any parameter";
}

TEST_F(RoutesTest, DocumentWithMatchingEtagReturns304) {
  const auto first = serve(router_, {.method = "GET", .path = "/openapi.json"})->response();
  http::Request again{.method = "GET", .path = "/openapi.json"};
  again.headers.add("If-None-Match", std::string(first.headers.get("ETag")));
  EXPECT_EQ(serve(router_, std::move(again))->response().status, 304);
}

// Client generators do not resolve a reference into the middle of a schema.
TEST(OpenApi, ReferencesOnlyNamedComponents) {
  visit_all(document(), [](const json::Value& value) {
    const json::Value* reference =
        value.is_object() ? value.get_object().if_contains("$ref") : nullptr;
    if (reference == nullptr) return;
    EXPECT_THAT(std::string(reference->as_string()),
                ::testing::MatchesRegex("#/components/[^/]+/[^/]+"));
  });
}

// Client generators wrap a value of several types in a class, and then reject the plain value.
TEST(OpenApi, NoSchemaHasSeveralTypesBesidesNull) {
  const json::Value null_schema = json::Object{{"type", "null"}};
  visit_all(document(), [&](const json::Value& value) {
    for (const char* keyword : {"type", "anyOf", "oneOf"}) {
      const json::Value* types =
          value.is_object() ? value.get_object().if_contains(keyword) : nullptr;
      if (types == nullptr || !types->is_array()) continue;
      const auto is_not_null = [&](const json::Value& type) {
        return type != "null" && type != null_schema;
      };
      EXPECT_EQ(std::ranges::count_if(types->get_array(), is_not_null), 1) << json::write(value);
    }
  });
}

TEST(OpenApi, EveryOperationListsCommonServerResponses) {
  visit_operations([&](const std::string& where, const json::Value& operation) {
    std::set<std::string> codes;
    for (const auto& response : operation.at("responses").as_object()) {
      EXPECT_TRUE(response.value().at("headers").as_object().contains("X-Request-Id")) << where;
      if (!response.value().as_object().contains("x-problem-codes")) continue;
      codes.merge(texts(response.value().at("x-problem-codes")));
    }
    for (const std::string_view code : http::kServerProblemCodes) {
      if (code == "no_such_route") continue;
      EXPECT_TRUE(codes.count(std::string(code))) << where << " " << code;
    }
  });
}

TEST(OpenApi, EveryReferenceResolves) {
  int references = 0;
  visit_all(document(), [&](const json::Value& value) {
    if (!value.is_object() || !value.get_object().contains("$ref")) return;
    const std::string reference(value.at("$ref").as_string());
    ASSERT_EQ(reference.substr(0, 2), "#/");
    boost::system::error_code missing;
    EXPECT_NE(document().find_pointer(reference.substr(1), missing), nullptr) << reference;
    ++references;
  });
  EXPECT_GT(references, 50);
}

TEST(OpenApi, EveryOperationHasIdDescriptionAndPathParameters) {
  std::set<std::string> names;
  visit_operations([&](const std::string& where, const json::Value& operation) {
    EXPECT_TRUE(names.emplace(operation.at("operationId").as_string()).second) << where;
    EXPECT_TRUE(operation.as_object().contains("description")) << where;
    std::set<std::string> in_path;
    if (operation.as_object().contains("parameters")) {
      for (const auto& parameter : operation.at("parameters").as_array()) {
        const json::Object& fields = parameter.as_object();
        if (fields.contains("in") && fields.at("in") == "path") {
          in_path.insert("{" + std::string(fields.at("name").as_string()) + "}");
        }
      }
    }
    for (const std::string& name : in_path) EXPECT_THAT(where, ::testing::HasSubstr(name));
    EXPECT_EQ(in_path.size(), static_cast<size_t>(std::count(where.begin(), where.end(), '{')))
        << where;
  });
}

TEST(OpenApi, EveryProblemCodeIsDocumentedWithItsStatus) {
  std::set<std::string> ours(std::begin(http::kServerProblemCodes),
                             std::end(http::kServerProblemCodes));
  std::map<std::string, int> statuses;
  for (const auto& kind : api::problem_kinds()) statuses[std::string(kind.code)] = kind.status;
  for (const auto& [code, status] : statuses) ours.insert(code);
  EXPECT_THAT(texts(schema("Problem").at("properties").at("code").at("enum")), ContainerEq(ours));

  std::set<std::string> described = {"no_such_route"};  // Belongs to no operation.
  visit_operations([&](const std::string& where, const json::Value& operation) {
    for (const auto& response : operation.at("responses").as_object()) {
      if (!response.value().as_object().contains("x-problem-codes")) continue;
      for (const std::string& code : texts(response.value().at("x-problem-codes"))) {
        described.insert(code);
        const auto status = statuses.find(code);
        if (status == statuses.end()) continue;
        EXPECT_EQ(std::to_string(status->second), std::string(response.key()))
            << where << " " << code;
      }
    }
  });
  EXPECT_THAT(described, ContainerEq(ours));
}

TEST(OpenApi, OperationFollowsFromItsDeclaration) {
  const json::Value& operation =
      document().at("paths").at("/admin/v1/suggestions/exclusions/{id}").at("post");
  EXPECT_EQ(json::write(operation.at("security")), R"([{"operator":[]}])");
  EXPECT_EQ(operation.at("x-scope"), "catalogue");
  EXPECT_EQ(operation.at_pointer("/parameters/0/schema/$ref"), "#/components/schemas/BookId");
  const json::Value& responses = operation.at("responses");
  EXPECT_FALSE(responses.at("204").as_object().contains("content"));
  EXPECT_EQ(json::write(responses.at_pointer("/403/x-problem-codes")),
            R"(["token_wrong","scope_missing","console_header_missing"])");
  EXPECT_EQ(responses.at_pointer("/404/description"), "There is no such book (`no_such_book`).");
  EXPECT_EQ(responses.at_pointer("/409/description"), "5,000 books are excluded already.");
  EXPECT_TRUE(responses.at_pointer("/503/headers").as_object().contains("Retry-After"));
}

TEST(OpenApi, OrderStatesMatchCode) {
  std::set<std::string> states;
  for (const orders::State state : orders::kStates) states.emplace(orders::to_text(state));
  EXPECT_THAT(texts(schema("OrderStatus").at("enum")), ContainerEq(states));
}

TEST(OpenApi, OrderMatchesSchema) {
  orders::Order order;
  order.id = {"ord_01J0000000000000000000000A"};
  order.reason = "x";
  order.total = {"EUR", 1};
  order.lines = {{"b1",
                  "T",
                  1,
                  1,
                  "good",
                  orders::LineParts{},
                  {"S", {"A"}, "Series", "1", "P", "2nd", "audio", "en", "9780306406157", "N"}}};
  order.terms = {.voucher_code = "SPRING"};
  order.card_brand = "visa";
  order.card_last4 = "4242";
  const json::Value body =
      *json::parse(checkout::with_customer_token(checkout::order_response(order), "v1.x.1.0").body);
  EXPECT_THAT(keys(body), ContainerEq(keys(schema("Order").at("properties"))));
  EXPECT_THAT(keys(body), IsSupersetOf(texts(schema("Order").at("required"))));
  EXPECT_THAT(keys(body.at("payment")), ContainerEq(keys(schema("OrderPayment").at("properties"))));
  EXPECT_THAT(keys(body.at("lines").at(0)),
              ContainerEq(keys(schema("OrderLine").at("properties"))));
  EXPECT_THAT(keys(body.at("lines").at(0).at("offer")),
              ContainerEq(keys(schema("OrderedOffer").at("properties"))));
  for (const auto& [pointer, name] : {std::pair("/totals", "OrderTotals"),
                                      {"/totals/taxes/0", "TaxAtRate"},
                                      {"/lines/0/parts", "LineParts"}}) {
    EXPECT_THAT(keys(body.at_pointer(pointer)), ContainerEq(keys(schema(name).at("properties"))));
  }
}

TEST(OpenApi, AdminOrderMatchesSchema) {
  const json::Object shown = order_routes::operator_json({}, absl::UnavailableError("unavailable"));
  EXPECT_THAT(keys(shown.at("operator")),
              ContainerEq(keys(schema("OperatorView").at("properties"))));
  EXPECT_THAT(keys(order_routes::listed_json({})),
              ContainerEq(keys(schema("ListedOrder").at("properties"))));
}

TEST(OpenApi, ClusterMatchesSchema) {
  const json::Object cluster = executor_client::to_json(executor_client::report_cluster(
      {{.address = "a", .status = absl::UnavailableError("unavailable")}}));
  EXPECT_THAT(keys(cluster), ContainerEq(keys(schema("Cluster").at("properties"))));
  EXPECT_THAT(keys(cluster.at("members").at(0)),
              ContainerEq(keys(schema("ClusterMember").at("properties"))));
}

TEST(OpenApi, EveryDocumentedBookListParameterIsParsed) {
  const json::Value& operation = document().at("paths").at("/v1/books").at("get");
  for (const json::Value& parameter : operation.at("parameters").as_array()) {
    if (!parameter.as_object().contains("name")) continue;
    const std::string name(parameter.at("name").as_string());
    const auto read = catalogue::read_browse_request(
        std::vector<std::pair<std::string, std::string>>{{name, "\xff"}});
    EXPECT_TRUE(std::holds_alternative<catalogue::BadParameter>(read)) << name;
  }
}

TEST(OpenApi, BookEnumerationsMatchSchemas) {
  const auto expect = [](const char* name, const auto& values) {
    std::set<std::string> names(values.begin(), values.end());
    names.erase("");
    EXPECT_THAT(texts(schema(name).at("enum")), ContainerEq(names));
  };
  expect("ContributorRole", catalogue::kNames<catalogue::Role>);
  expect("Binding", catalogue::kNames<catalogue::Binding>);
  expect("Condition", catalogue::kNames<catalogue::Condition>);
  expect("SupplierAvailability", catalogue::kNames<catalogue::Availability>);
}

// The console's editor is checked against this schema, and PUT clears what the editor omits.
TEST(OpenApi, BookRecordHasEveryField) {
  const auto& names = catalogue::kNames<catalogue::Field>;
  std::set<std::string> fields(names.begin(), names.end());
  fields.erase("volume");  // A member of `series`.
  EXPECT_THAT(keys(schema("BookRecord").at("properties")), IsSupersetOf(fields));
}

TEST(OpenApi, BookAndSuggestionMatchSchemas) {
  catalogue::Book book;
  book.isbn13 = "9780000000002";
  book.year = 1965;
  book.page_count = 412;
  book.edition = book.on_sale_date = "x";
  book.cover = {"0123456789abcdef0123456789abcdef", 300, 450};
  book.subtitle = book.publisher = book.series = book.publication_date = book.condition_note = "x";
  book.other_titles = book.barcodes = {"x"};
  book.contributors = {{"x"}};
  book.binding = catalogue::Binding::kOther;
  book.availability = catalogue::Availability::kAvailable;
  json::Object whole = catalogue_routes::book_json(book, 1);
  json::Object suggestion = catalogue_routes::suggestion_json({});
  // Added by the routes.
  suggestion["book"] = nullptr;
  for (const char* name : {"other_offers", "work", "related"}) whole[name] = nullptr;
  EXPECT_THAT(keys(whole), ContainerEq(keys(schema("Book").at("properties"))));
  EXPECT_THAT(keys(catalogue_routes::offer_json(book, 1)),
              ContainerEq(keys(schema("Offer").at("properties"))));
  EXPECT_THAT(keys(suggestion), ContainerEq(keys(schema("Suggestion").at("properties"))));
}

}  // namespace
}  // namespace bookstore::orchestrator
