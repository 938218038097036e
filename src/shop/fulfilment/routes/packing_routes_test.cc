#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "documents/documents.h"
#include "documents/example.h"
#include "fulfilment/routes/routes.h"
#include "tests/fakes/orchestrator/api_fixture.h"

namespace bookstore::orchestrator {
namespace {

using fulfilment_routes::document_response;
using ::testing::HasSubstr;

class PackingRoutesTest : public ApiTest {
 protected:
  std::string order_to_pack() {
    const std::string id = id_of(checkout(cart()));
    project(id, orders::State::kCompleted);
    return id;
  }
  http::Response read(const std::string& path, const std::string& accept = "*/*") {
    return get("/admin/v1/" + path, {{"Authorization", operator_bearer()}, {"Accept", accept}});
  }
  json::Value read_json(const std::string& path) { return *json::parse(read(path).body); }
};

TEST_F(PackingRoutesTest, CompletedOrdersAppearInListsDocumentsAndExport) {
  sql("UPDATE catalogue.book SET isbn13 = '9780441172719'");
  const std::string one = order_to_pack(), other = order_to_pack();
  const auto& [first, second] = std::minmax(one, other);
  EXPECT_EQ(read_json("tasks").at("to_pack"), 2);
  const json::Value page = read_json("packing?limit=1");
  EXPECT_EQ(page.at("next_cursor"), first.c_str());
  EXPECT_EQ(page.at("items").at(0).at("lines").at(0).at("isbn13"), "9780441172719");
  EXPECT_EQ(page.at("items").at(0).at("shipping_address").at("name"), "Ada");
  EXPECT_TRUE(read_json("packing?limit=1&cursor=" + first).at("next_cursor").is_null());

  sql("UPDATE catalogue.book SET shelf_location = 'Attic'");
  EXPECT_THAT(read("packing/pick-list").body, HasSubstr("Attic"));
  EXPECT_THAT(read("packing/slips").body, ::testing::Not(HasSubstr("Attic")));
  EXPECT_THAT(read("packing/pick-list").body, HasSubstr("Orders: 2. Copies: 4."));
  const http::Response slips = read("packing/slips?orders=" + second + "," + second);
  EXPECT_THAT(slips.body, HasSubstr(second));
  EXPECT_THAT(slips.body, ::testing::Not(HasSubstr(first)));
  EXPECT_THAT(std::string(slips.headers.get("Content-Security-Policy")),
              ::testing::StartsWith("default-src 'none'; style-src"));
  EXPECT_EQ(read_json("orders/" + first + "/receipt").at("totals").at("grand").at("minor"), 2598);
  EXPECT_THAT(read("orders/" + first + "/receipt?language=de", "text/html").body,
              HasSubstr("25,98"));

  const std::string day(page.at("items").at(0).at("created_at").as_string().subview(0, 10));
  const std::string days = "from=" + day + "&to=9999-12-31";
  EXPECT_THAT(read("sales/export?" + days).body, HasSubstr(first + ",,,GB,GB,7,24.28,1.70,25.98"));
  EXPECT_EQ(
      read_json("orders?fulfilment=unshipped&" + days).at_pointer("/items/1/fulfilment/status"),
      "unshipped");
  EXPECT_THAT(read("orders?to=" + day).body, HasSubstr(first));
  EXPECT_TRUE(read_json("orders?to=2020-01-01").at("items").as_array().empty());
}

// A browser converts CRLF to LF before it computes the hash.
TEST(DocumentResponse, PolicyAllowsAStyleWithAttributesAndCrlfLineEnds) {
  const documents::Shop shop = documents::example_shop(
      documents::Templates::create({{"page.html", "<style media=all>\r\np {}\r\n</style>"}})
          .value());
  const http::Response response =
      document_response(documents::receipt_html(shop, documents::example_record(), ""));
  EXPECT_THAT(std::string(response.headers.get("Content-Security-Policy")),
              HasSubstr("'sha256-V5i3HfNMY6na5UUBK5kiCDR/vie+o/ohM9UXAoezoi0='"));
}

TEST_F(PackingRoutesTest, InvalidParameterIsNamed) {
  std::string too_many = kNoOrder;
  for (int i = 100; i < 200; ++i) too_many += ",ord_01J00000000000000000000" + std::to_string(i);
  for (const auto& [path, name] : std::vector<std::pair<std::string, std::string>>{
           {"packing?limit=101", "limit"},
           {"packing/slips?orders=", "orders"},
           {"packing/pick-list?orders=" + too_many, "orders"},
           {"sales/export?from=2026-03-01", "to"},
           {"sales/export?from=2026-02-30&to=2026-03-31", "from"},
           {"sales/export?from=2026-03-02&to=2026-03-01", "to"},
           {"orders?from=1969-12-31", "from"},
           {"orders?to=2026-3-1%0D%0A", "to"},
           {"orders?fulfilment=sent", "fulfilment"}}) {
    const http::Response response = read(path);
    EXPECT_EQ(code(response), "invalid_parameter") << path;
    EXPECT_THAT(response.body, HasSubstr("\"query:" + name + "\"")) << path;
  }
}

TEST_F(PackingRoutesTest, UnknownOrUnfinishedOrderHasNoDocuments) {
  const std::string unknown = kNoOrder, accepted = id_of(checkout(cart()));
  EXPECT_EQ(code(read("packing/slips?orders=" + unknown)), "no_such_order");
  EXPECT_EQ(code(read("orders/" + unknown + "/receipt")), "no_such_order");
  EXPECT_EQ(code(read("orders/" + accepted + "/receipt")), "order_not_completed");
  EXPECT_THAT(read("packing/slips?orders=" + accepted).body, HasSubstr("is left out"));
}

}  // namespace
}  // namespace bookstore::orchestrator
