// Follows each field of a checkout request to the stored order and to the request's fingerprint.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <map>
#include <set>

#include "base/member_count.h"
#include "checkout/api/request.h"
#include "orchestrator/gateway/openapi.h"
#include "tests/fakes/orchestrator/api_fixture.h"

namespace bookstore::orchestrator {
namespace {

struct RequestField {
  std::string pointer;  // In the request.
  json::Value value, other_value;
  std::string stored_at;  // In the operator's view of the order.
};

// Fields that an order stores as they were sent.
const std::vector<RequestField> kStoredFields = {
    {"/items/0/book_id", "dune", "emma", "/lines/0/book_id"},
    {"/items/0/quantity", 3, 4, "/lines/0/quantity"},
    {"/customer/name", "Ada Byron", "Ada King", "/operator/customer/name"},
    {"/customer/email", "byron@example.org", "king@example.org", "/operator/customer/email"},
    {"/billing_address/line1", "1 Road", "2 Road", "/operator/billing_address/line1"},
    {"/billing_address/line2", "Flat 1", "Flat 2", "/operator/billing_address/line2"},
    {"/billing_address/city", "Dover", "Deal", "/operator/billing_address/city"},
    {"/billing_address/region", "Kent", "Essex", "/operator/billing_address/region"},
    {"/billing_address/postal_code", "CT16 1AA", "CT14 6AA",
     "/operator/billing_address/postal_code"},
    {"/billing_address/country", "GB", "IE", "/operator/billing_address/country"},
    {"/shipping_address/name", "Grace", "Mary", "/operator/shipping_address/name"},
    {"/shipping_address/line1", "Weg 1", "Weg 2", "/operator/shipping_address/line1"},
    {"/shipping_address/line2", "Hof 1", "Hof 2", "/operator/shipping_address/line2"},
    {"/shipping_address/city", "Kassel", "Fulda", "/operator/shipping_address/city"},
    {"/shipping_address/region", "Hessen", "Bayern", "/operator/shipping_address/region"},
    {"/shipping_address/postal_code", "34117", "36037", "/operator/shipping_address/postal_code"},
    {"/shipping_address/country", "DE", "FR", "/operator/shipping_address/country"},
    {"/shipping_class", "express", "standard", "/shipping_class"},
};

// Fields that only select the payment or the price. The security code may differ in a retry.
const std::vector<RequestField> kPaymentFields = {
    {"/card/number", "4242424242424242", "5555555555554444"},
    {"/card/expiry_month", 1, 2},
    {"/card/expiry_year", 2098, 2099},
    {"/card/name", "A Byron", "A King"},
    {"/payment/method", "pm_card_visa", "pm_card_amex"},
    {"/voucher", "SPRING", "SUMMER"},
    {"/expected_total/currency", "EUR", "GBP"},
    {"/expected_total/minor", 100, 101},
};

void set_field(json::Value& body, const std::string& pointer, const json::Value& value) {
  const size_t slash = pointer.rfind('/');
  const std::string parent = pointer.substr(0, slash);
  if (std::error_code error; body.find_pointer(parent, error) == nullptr)
    set_field(body, parent, json::Object());
  body.at_pointer(parent).as_object()[pointer.substr(slash + 1)] = value;
}

json::Value with_fields(json::Value body, const std::vector<RequestField>& fields) {
  for (const RequestField& field : fields) set_field(body, field.pointer, field.value);
  return body;
}

// Returns the pointers of the scalar fields that `schema` allows below `pointer`.
std::set<std::string> fields_of(const json::Value& document, const json::Value& schema,
                                const std::string& pointer) {
  const json::Object& rules = schema.as_object();
  if (const auto* reference = rules.if_contains("$ref"))
    return fields_of(document, document.at_pointer(reference->as_string().subview(1)), pointer);
  if (rules.contains("anyOf")) return fields_of(document, rules.at("anyOf").at(0), pointer);
  if (rules.contains("items")) return fields_of(document, rules.at("items"), pointer + "/0");
  if (!rules.contains("properties")) return {pointer};
  std::set<std::string> fields;
  for (const auto& member : rules.at("properties").as_object())
    fields.merge(fields_of(document, member.value(), pointer + "/" + std::string(member.key())));
  return fields;
}

using RequestFields = ApiTest;

TEST_F(RequestFields, ListsMatchSchema) {
  std::set<std::string> listed = {"/card/cvc"};
  for (const auto& fields : {kStoredFields, kPaymentFields})
    for (const RequestField& field : fields) listed.insert(field.pointer);
  const json::Value document =
      json::parse(schemas_text(), {.max_bytes = 1 << 20, .max_depth = 32}).value();
  EXPECT_THAT(fields_of(document, document.at_pointer("/components/schemas/CheckoutRequest"), ""),
              testing::ContainerEq(listed))
      << "list a new field in schemas.json and in kStoredFields";
}

TEST_F(RequestFields, ListsMatchStructs) {
  std::map<std::string, size_t> members;  // By the request's top-level field.
  for (const auto& fields : {kStoredFields, kPaymentFields}) {
    for (const RequestField& field : fields)
      ++members[field.pointer.substr(0, field.pointer.find('/', 1))];
  }
  SCOPED_TRACE("list a new member in kStoredFields");
  EXPECT_EQ(members.size(), base::kMemberCount<checkout::CheckoutRequest> - 1)
      << "all but canonical_body";
  EXPECT_EQ(members["/items"], base::kMemberCount<checkout::Item>);
  EXPECT_EQ(members["/customer"], base::kMemberCount<orders::Customer>);
  EXPECT_EQ(members["/billing_address"], base::kMemberCount<orders::Address>);
  EXPECT_EQ(members["/shipping_address"],
            base::kMemberCount<orders::ShippingAddress> - 1 + base::kMemberCount<orders::Address>);
}

TEST_F(RequestFields, OrderStoresEachField) {
  const http::Response placed = checkout(with_fields(cart(), kStoredFields).as_object());
  ASSERT_EQ(placed.status, 202) << placed.body;
  const http::Response order =
      get("/admin/v1/orders/" + id_of(placed), {{"Authorization", operator_bearer()}});
  ASSERT_EQ(order.status, 200) << order.body;
  const json::Value shown = json::parse(order.body).value();
  for (const RequestField& field : kStoredFields) {
    std::error_code error;
    EXPECT_THAT(shown.find_pointer(field.stored_at, error), testing::Pointee(field.value))
        << field.pointer;
  }
}

// A changed request would otherwise replay the earlier order (docs/protocol.md K1).
TEST_F(RequestFields, EachFieldChangesCanonicalBody) {
  const auto canonical = [](const RequestField& field, const json::Value& value) {
    json::Value body = with_fields(with_fields(cart(), kStoredFields), kPaymentFields);
    body.as_object().erase(field.pointer.starts_with("/card/") ? "payment" : "card");
    set_field(body, field.pointer, value);
    const auto parsed = checkout::parse_request(json::write(body));
    const auto* request = std::get_if<checkout::CheckoutRequest>(&parsed);
    EXPECT_NE(request, nullptr) << "rejected: " << body;
    return request != nullptr ? request->canonical_body : "";
  };
  for (const auto& fields : {kStoredFields, kPaymentFields}) {
    for (const RequestField& field : fields)
      EXPECT_NE(canonical(field, field.value), canonical(field, field.other_value))
          << field.pointer;
  }
}

}  // namespace
}  // namespace bookstore::orchestrator
