#include "checkout/api/request.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <rapidcheck.h>

#include "json/json.h"

namespace bookstore::checkout {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::Not;

constexpr char kValidBody[] = R"({
  "items": [{"book_id": "bk_0001", "quantity": 2}, {"book_id": "bk_0002", "quantity": 1}],
  "customer": {"name": "Ada Lovelace", "email": "ada@example.org"},
  "billing_address": {"line1": "12 St James's Square", "city": "London", "postal_code": "SW1Y 4JH",
                      "country": "GB"},
  "card": {"number": "4242 4242-4242 4242", "expiry_month": 12, "expiry_year": 2030, "cvc": "123",
           "name": "A Lovelace"},
  "shipping_class": "express",
  "expected_total": {"currency": "EUR", "minor": 2599}
})";

json::Value valid_body() {
  return *json::parse(kValidBody);
}

CheckoutRequest accepted(const json::Value& body) {
  auto parsed = parse_request(json::write(body));
  EXPECT_TRUE(std::holds_alternative<CheckoutRequest>(parsed)) << json::write(body);
  return std::move(std::get<CheckoutRequest>(parsed));
}

BadRequest rejected(const std::string& body) {
  auto parsed = parse_request(body);
  EXPECT_TRUE(std::holds_alternative<BadRequest>(parsed)) << body;
  return std::get<BadRequest>(parsed);
}

// Returns one entry per invalid field, e.g. "/items/0/quantity out_of_range".
std::vector<std::string> field_errors(const json::Value& body) {
  const BadRequest bad = rejected(json::write(body));
  EXPECT_EQ(bad.status, 422);
  std::vector<std::string> errors;
  errors.reserve(bad.errors.size());
  for (const FieldError& error : bad.errors) errors.push_back(error.pointer + " " + error.code);
  return errors;
}

TEST(CheckoutRequest, ParsesValidBody) {
  const CheckoutRequest request = accepted(valid_body());
  ASSERT_EQ(request.items.size(), 2u);
  EXPECT_EQ(request.items[0].book_id, "bk_0001");
  EXPECT_EQ(request.items[0].quantity, 2u);
  EXPECT_EQ(request.customer.email, "ada@example.org");
  EXPECT_EQ(request.billing_address.country, "GB");
  EXPECT_EQ(request.billing_address.region, "");
  EXPECT_EQ(request.card.number, "4242424242424242");
  EXPECT_EQ(request.card.expiry_year, 2030u);
  EXPECT_EQ(request.shipping_class, orders::ShippingClass::kExpress);
  EXPECT_EQ(request.expected_total, (money::Money{"EUR", 2599}));
}

TEST(CheckoutRequest, ReportsAllInvalidFields) {
  json::Value body = valid_body();
  json::Object& object = body.as_object();
  object["items"].as_array()[1].as_object()["quantity"] = 100;
  object["customer"].as_object().erase("email");
  object["billing_address"].as_object()["line1"] = "  ";
  object["card"].as_object()["expiry_month"] = 13;
  object["card"].as_object()["number"] = "4242x";
  object["shipping_class"] = "drone";
  object["total"] = 1;
  EXPECT_THAT(field_errors(body),
              ElementsAre("/items/1/quantity out_of_range", "/customer/email required",
                          "/billing_address/line1 required", "/card/number not_digits",
                          "/card/expiry_month out_of_range", "/shipping_class not_allowed",
                          "/total unknown_field"));
}

TEST(CheckoutRequest, RejectsClientPriceAsUnknownField) {
  json::Value body = valid_body();
  body.as_object()["items"].as_array()[0].as_object()["price"] = 1;
  EXPECT_THAT(field_errors(body), ElementsAre("/items/0/price unknown_field"));
}

TEST(CheckoutRequest, EmptyObjectReportsAllRequiredFields) {
  EXPECT_THAT(field_errors(json::Object()),
              ElementsAre("/items required", "/customer required", "/billing_address required",
                          "/card required"));
}

// Returns the valid body with `value` set at `pointer`, e.g. "/items/0/quantity".
json::Value with(std::string_view pointer, const json::Value& value) {
  json::Value body = valid_body();
  json::Value* place = &body;
  while (!pointer.empty()) {
    pointer.remove_prefix(1);
    const std::string_view name = pointer.substr(0, pointer.find('/'));
    pointer.remove_prefix(name.size());
    place = place->is_array() ? &place->as_array()[static_cast<size_t>(name[0] - '0')]
                              : &place->as_object()[name];
  }
  *place = value;
  return body;
}

TEST(CheckoutRequest, NormalisesWhitespaceCaseAndDigits) {
  json::Value body = valid_body();
  json::Object& customer = body.as_object()["customer"].as_object();
  customer["name"] = " Ada\u00a0Lovelace\t";
  customer["email"] = "Ada@Example.ORG\u200b ";
  json::Object& address = body.as_object()["billing_address"].as_object();
  address["line1"] = "12  St James's Square\r\n";
  address["postal_code"] = " sw1y 4jh";
  address["country"] = "gb ";
  json::Object& card = body.as_object()["card"].as_object();
  card["number"] = "４２４２\u00a04242\u20104242\u200b 4242";
  card["cvc"] = " 123";
  card["name"] = nullptr;
  body.as_object()["shipping_class"] = "Express";
  body.as_object()["expected_total"].as_object()["currency"] = "eur";
  const CheckoutRequest request = accepted(body);
  EXPECT_EQ(request.customer.name, "Ada Lovelace");
  EXPECT_EQ(request.customer.email, "ada@example.org");
  EXPECT_EQ(request.billing_address.line1, "12 St James's Square");
  EXPECT_EQ(request.billing_address.postal_code, "SW1Y 4JH");
  EXPECT_EQ(request.billing_address.country, "GB");
  EXPECT_EQ(request.card.number, "4242424242424242");
  EXPECT_EQ(request.card.cvc, "123");
  EXPECT_EQ(request.shipping_class, orders::ShippingClass::kExpress);
  EXPECT_EQ(request.expected_total, (money::Money{"EUR", 2599}));
}

TEST(CheckoutRequest, OptionalFieldsMayBeAbsentNullOrBlank) {
  for (const json::Value& nothing : {json::Value(nullptr), json::Value(""), json::Value(" ")}) {
    json::Value body = valid_body();
    json::Object& address = body.as_object()["billing_address"].as_object();
    for (const char* name : {"line2", "region", "city", "postal_code"}) address[name] = nothing;
    body.as_object()["card"].as_object()["name"] = nothing;
    body.as_object()["shipping_class"] = nothing;
    EXPECT_EQ(accepted(body).shipping_class, orders::ShippingClass::kStandard);
    EXPECT_EQ(accepted(body).billing_address.city, "")
        << "verification decides if a city is required";
  }
  json::Value body = valid_body();
  for (const char* name : {"shipping_class", "expected_total"}) body.as_object().erase(name);
  for (const char* name : {"city", "postal_code"}) {
    body.as_object()["billing_address"].as_object().erase(name);
  }
  EXPECT_EQ(accepted(body).shipping_class, orders::ShippingClass::kStandard);
  EXPECT_EQ(accepted(with("/expected_total", nullptr)).expected_total, std::nullopt);
  EXPECT_THAT(field_errors(with("/customer/email", nullptr)),
              ElementsAre("/customer/email required"));
  EXPECT_THAT(field_errors(with("/card", "")), ElementsAre("/card required"));
}

// Forms, spreadsheets and parseInt convert between numbers and strings.
TEST(CheckoutRequest, AcceptsNumbersAndNumericStrings) {
  for (const json::Value& year :
       {json::Value(30), json::Value("30"), json::Value("2030"), json::Value(" 2030 ")}) {
    EXPECT_EQ(accepted(with("/card/expiry_year", year)).card.expiry_year, 2030u);
  }
  for (const char* month : {"7", "07", "\u200b07"}) {
    EXPECT_EQ(accepted(with("/card/expiry_month", month)).card.expiry_month, 7u);
  }
  EXPECT_EQ(accepted(with("/card/cvc", 123)).card.cvc, "123");
  EXPECT_EQ(accepted(with("/card/number", 4242424242424242)).card.number, "4242424242424242");
  EXPECT_EQ(accepted(with("/items/0/quantity", "2")).items[0].quantity, 2u);
  EXPECT_EQ(accepted(with("/billing_address/postal_code", 50090)).billing_address.postal_code,
            "50090");
  EXPECT_THAT(field_errors(with("/card/expiry_year", 130)),
              ElementsAre("/card/expiry_year out_of_range"));
  EXPECT_THAT(field_errors(with("/card/expiry_month", "12/30")),
              ElementsAre("/card/expiry_month wrong_type"));
}

TEST(CheckoutRequest, RejectsValuesOfWrongType) {
  json::Value body = valid_body();
  json::Object& object = body.as_object();
  object["items"].as_array()[0].as_object()["quantity"] = "two";
  object["items"].as_array()[1] = "bk_0002";
  object["customer"] = 1;
  object["billing_address"].as_object()["line1"] = 12;
  object["billing_address"].as_object()["country"] = "United Kingdom";
  object["card"].as_object()["cvc"] = 12.5;
  object["card"].as_object()["expiry_year"] = 2030.5;
  object["expected_total"] = json::Array();
  EXPECT_THAT(field_errors(body),
              ElementsAre("/items/0/quantity wrong_type", "/items/1 wrong_type",
                          "/customer wrong_type", "/billing_address/line1 wrong_type",
                          "/billing_address/country invalid", "/card/expiry_year wrong_type",
                          "/card/cvc wrong_type", "/expected_total wrong_type"));
  EXPECT_THAT(field_errors(json::Array()), ElementsAre(" wrong_type"));
}

TEST(CheckoutRequest, RejectsCardNumberInStoredFields) {
  const json::Value number = "4012 8888 8888 1881";
  for (const char* pointer :
       {"/customer/name", "/customer/email", "/billing_address/line1", "/billing_address/line2",
        "/billing_address/city", "/billing_address/region", "/card/name"}) {
    EXPECT_THAT(field_errors(with(pointer, number)),
                ElementsAre(std::string(pointer) + " card_number"));
  }
  EXPECT_THAT(field_errors(with("/billing_address/postal_code", "4012888888881881")),
              ElementsAre("/billing_address/postal_code card_number"));
}

json::Object gift() {
  return {{"name", "Rosa Lind"},
          {"line1", "Rua do Mar 3"},
          {"city", "Faro"},
          {"postal_code", "8000-100"},
          {"country", "pt"}};
}

TEST(CheckoutRequest, NormalisedVoucherIsInCanonicalBody) {
  const std::string without = accepted(valid_body()).canonical_body;
  EXPECT_EQ(accepted(with("/voucher", "")).canonical_body, without);
  const std::string spring = accepted(with("/voucher", "SPRING")).canonical_body;
  EXPECT_NE(spring, without);
  EXPECT_EQ(accepted(with("/voucher", " spring ")).canonical_body, spring);
}

TEST(CheckoutRequest, ParsesSeparateShippingAddress) {
  const auto shipping = accepted(with("/shipping_address", gift())).shipping_address;
  ASSERT_TRUE(shipping);
  EXPECT_EQ(shipping->name, "Rosa Lind");
  EXPECT_EQ(shipping->address, (orders::Address{"Rua do Mar 3", "", "Faro", "", "8000-100", "PT"}));
  json::Object to_work = gift();
  to_work.erase("name");
  EXPECT_EQ(accepted(with("/shipping_address", to_work)).shipping_address->name, "Ada Lovelace");
  json::Object invalid_address = gift();
  invalid_address["country"] = "Portugal";
  invalid_address["line1"] = "";
  invalid_address["floor"] = 3;
  EXPECT_THAT(field_errors(with("/shipping_address", invalid_address)),
              ElementsAre("/shipping_address/line1 required", "/shipping_address/country invalid",
                          "/shipping_address/floor unknown_field"));
}

// Clients may send an empty shipping form or repeat the billing address.
TEST(CheckoutRequest, IgnoresEmptyOrDuplicateShippingAddress) {
  const std::string canonical = accepted(valid_body()).canonical_body;
  const json::Value same = valid_body().at("billing_address");
  for (const json::Value& none :
       {json::Value(nullptr), json::Value(""), json::Value(json::Object()),
        json::Value{{"name", ""}, {"line1", " "}, {"country", nullptr}},
        json::Value{{"line1", ""}, {"country", "DE"}}, same}) {
    const CheckoutRequest request = accepted(with("/shipping_address", none));
    EXPECT_FALSE(request.shipping_address) << json::write(none);
    EXPECT_EQ(request.canonical_body, canonical);
  }
}

TEST(CheckoutRequest, EnforcesItemCountAndQuantityLimits) {
  const auto with_lines = [](int lines, int quantity) {
    json::Value body = valid_body();
    json::Array items;
    for (int i = 0; i < lines; ++i) {
      items.push_back({{"book_id", "b" + std::to_string(i)}, {"quantity", quantity}});
    }
    body.as_object()["items"] = items;
    return body;
  };
  EXPECT_EQ(accepted(with_lines(100, 99)).items.size(), 100u);
  EXPECT_THAT(field_errors(with_lines(101, 1)), ElementsAre("/items too_many"));
  EXPECT_THAT(field_errors(with_lines(0, 1)), ElementsAre("/items too_few"));
  EXPECT_THAT(field_errors(with_lines(1, 0)), ElementsAre("/items/0/quantity out_of_range"));
}

TEST(CheckoutRequest, CountsLengthInCharactersAndRejectsControlCharacters) {
  json::Value body = valid_body();
  std::string name;
  for (int i = 0; i < 200; ++i) name += "é";
  body.as_object()["customer"].as_object()["name"] = name;
  EXPECT_EQ(accepted(body).customer.name, name);
  body.as_object()["customer"].as_object()["name"] = name + "é";
  EXPECT_THAT(field_errors(body), ElementsAre("/customer/name too_long"));
  body.as_object()["customer"].as_object()["name"] = std::string("a\0b", 3);
  EXPECT_THAT(field_errors(body), ElementsAre("/customer/name invalid"));
}

TEST(CheckoutRequest, InvalidJsonReturns400) {
  for (const char* body : {"", "{", "{\"items\":1,\"items\":2}", "[1] 2"}) {
    EXPECT_EQ(rejected(body).status, 400) << body;
  }
  EXPECT_EQ(rejected("{\"a\":" + std::string(70'000, ' ') + "1}").status, 400);
}

TEST(CheckoutRequest, ErrorsDoNotEchoValuesOrUnusualFieldNames) {
  json::Value body = valid_body();
  body.as_object()["card"].as_object()["number"] = "4242424242424242!";
  body.as_object()["4242424242424242"] = "x";
  for (const FieldError& error : rejected(json::write(body)).errors) {
    EXPECT_THAT(error.pointer + error.code + error.detail, Not(HasSubstr("4242")));
  }
  EXPECT_THAT(field_errors(body), ElementsAre("/card/number not_digits", " unknown_field"));
}

TEST(CheckoutRequest, LimitsNumberOfErrors) {
  json::Value body = valid_body();
  for (int i = 0; i < 500; ++i) body.as_object()["x" + std::to_string(i)] = i;
  EXPECT_EQ(rejected(json::write(body)).errors.size(), 50u);
}

TEST(CanonicalBody, IgnoresFieldOrderWhitespaceAndCvc) {
  json::Value body = valid_body();
  const std::string canonical = accepted(body).canonical_body;
  EXPECT_THAT(canonical, Not(HasSubstr("cvc")));
  body.as_object()["card"].as_object()["cvc"] = "999";
  json::Value email = body.as_object()["customer"].as_object()["email"];
  body.as_object()["customer"].as_object().erase("email");
  body.as_object()["customer"].as_object()["email"] = email;
  EXPECT_EQ(accepted(body).canonical_body, canonical);
}

TEST(CanonicalBody, IsEqualForEquivalentInput) {
  json::Value body = valid_body();
  body.as_object()["shipping_class"] = "standard";
  const std::string canonical = accepted(body).canonical_body;
  body.as_object().erase("shipping_class");
  body.as_object()["customer"].as_object()["email"] = "Ada@example.org ";
  body.as_object()["billing_address"].as_object()["line2"] = nullptr;
  body.as_object()["billing_address"].as_object()["line1"] = "12 St\u00a0James's  Square";
  body.as_object()["card"].as_object()["number"] = "4242424242424242";
  body.as_object()["card"].as_object()["expiry_year"] = "30";
  EXPECT_EQ(accepted(body).canonical_body, canonical);
}

// The database and the key would otherwise suffice to find the number by enumeration.
TEST(CanonicalBody, DistinguishesMistypedCardNumberButNotValidOnesWithSameEnding) {
  const auto with_card = [](const char* number) { return accepted(with("/card/number", number)); };
  const CheckoutRequest request = with_card("4242424242424242");
  EXPECT_EQ(with_card("4000000000024242").canonical_body, request.canonical_body);
  EXPECT_NE(with_card("4242425242424242").canonical_body, request.canonical_body);
  EXPECT_NE(with_card("42424242424242").canonical_body, request.canonical_body);
}

// Orders store a hash of this text, so a retry across an upgrade matches only if it stays the same.
TEST(CanonicalBody, OfExistingRequestNeverChanges) {
  const json::Value recipient = {{"name", "Grace"}, {"line1", "1 Yard"}, {"country", "US"}};
  EXPECT_EQ(accepted(with("/shipping_address", recipient)).canonical_body,
            R"({"billing_address":{"city":"London","country":"GB","line1":"12 St James's Square",)"
            R"("line2":"","postal_code":"SW1Y 4JH","region":""},"card":{"expiry_month":12,)"
            R"("expiry_year":2030,"name":"A Lovelace","number":"visa 16 4242 0"},)"
            R"("customer":{"email":"ada@example.org","name":"Ada Lovelace"},)"
            R"("expected_total":{"currency":"EUR","minor":2599},)"
            R"("items":[{"book_id":"bk_0001","quantity":2},{"book_id":"bk_0002","quantity":1}],)"
            R"("shipping_address":{"city":"","country":"US","line1":"1 Yard","line2":"",)"
            R"("postal_code":"","region":""},"shipping_class":"express","shipping_name":"Grace",)"
            R"("voucher":""})")
      << "serialise a new field only if it is set";
}

TEST(CanonicalBody, DiffersWhenAnyOtherFieldDiffers) {
  const std::string canonical = accepted(valid_body()).canonical_body;
  const auto changed = [](auto change) {
    json::Value body = valid_body();
    change(body.as_object());
    return accepted(body).canonical_body;
  };
  EXPECT_NE(changed([](json::Object& o) { o["shipping_class"] = "economy"; }), canonical);
  EXPECT_NE(changed([](json::Object& o) { o.erase("expected_total"); }), canonical);
  EXPECT_NE(changed([](json::Object& o) { o["shipping_address"] = gift(); }), canonical);
  EXPECT_NE(changed([](json::Object& o) { o["card"].as_object()["number"] = "4000000000000002"; }),
            canonical);
  EXPECT_NE(changed([](json::Object& o) { o["items"].as_array()[0].as_object()["quantity"] = 3; }),
            canonical);
}

// Collects the path of every object member in `value`, recursively.
void collect_paths(const json::Value& value, std::vector<std::string> path,
                   std::vector<std::vector<std::string>>& paths) {
  if (!path.empty()) paths.push_back(path);
  if (value.is_object()) {
    for (const auto& member : value.get_object()) {
      path.push_back(std::string(member.key()));
      collect_paths(member.value(), path, paths);
      path.pop_back();
    }
  }
}

TEST(CheckoutRequest, ArbitraryFieldValueIsAcceptedOrReportedAtItsPointer) {
  std::vector<std::vector<std::string>> paths;
  collect_paths(valid_body(), {}, paths);
  const json::Array strange = {nullptr,
                               true,
                               -1,
                               0.5,
                               "",
                               "x",
                               json::Array(),
                               json::Object(),
                               boost::json::string(300, 'x')};
  EXPECT_TRUE(rc::check([&] {
    const auto path = *rc::gen::elementOf(paths);
    json::Value body = valid_body();
    json::Value* place = &body;
    std::string pointer;
    for (const std::string& name : path) {
      place = &place->as_object()[name];
      pointer += "/" + name;
    }
    *place = strange[static_cast<size_t>(*rc::gen::inRange(0, static_cast<int>(strange.size())))];
    const auto parsed = parse_request(json::write(body));
    if (std::holds_alternative<CheckoutRequest>(parsed)) return;
    const auto& bad = std::get<BadRequest>(parsed);
    RC_ASSERT(bad.status == 422);
    RC_ASSERT(!bad.errors.empty());
    for (const FieldError& error : bad.errors) RC_ASSERT(error.pointer.starts_with(pointer));
  }));
}

}  // namespace
}  // namespace bookstore::checkout
