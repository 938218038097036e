#include <gmock/gmock.h>

#include "tests/fakes/orchestrator/api_fixture.h"

namespace bookstore::orchestrator {
namespace {

class SandboxRouteTest : public ApiTest {
 protected:
  http::Response simulate(const std::string& order_id, const std::string& body) {
    return send("POST", "/admin/v1/orders/" + order_id + "/sandbox",
                {{"Authorization", operator_bearer()}}, body);
  }
};

TEST_F(SandboxRouteTest, InvalidEventNamesItsFieldAndUnknownOrderReturns404) {
  const std::string order_id = id_of(checkout(cart()));
  EXPECT_EQ(simulate(order_id, R"({"event":"open_dispute","amount":5})").status, 204);
  EXPECT_EQ(simulate(order_id, R"({"event":"webhook"})").status, 204);
  EXPECT_THAT(simulate(order_id, R"({"event":"x"})").body, ::testing::HasSubstr("\"/event\""));
  EXPECT_THAT(simulate(order_id, R"({"event":"dashboard_refund","amount":0})").body,
              ::testing::HasSubstr("\"/amount\""));
  EXPECT_EQ(simulate(kNoOrder, R"({"event":"webhook"})").status, 404);
}

}  // namespace
}  // namespace bookstore::orchestrator
