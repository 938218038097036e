#include "orchestrator/admin_api/delete_book_route.h"

#include <gtest/gtest.h>

#include "tests/fakes/orchestrator/api_fixture.h"

namespace bookstore::orchestrator {
namespace {

class DeleteBookRouteTest : public ApiTest {
 protected:
  int remove(const std::string& book_id, const std::string& bearer) {
    return send("DELETE", "/admin/v1/books/" + book_id, {{"Authorization", bearer}}).status;
  }
};

TEST_F(DeleteBookRouteTest, DeletedBookReturns404Immediately) {
  EXPECT_EQ(send("GET", "/v1/books/dune").status, 200);
  EXPECT_EQ(remove("dune", "Bearer wrong"), 403);
  EXPECT_EQ(remove("dune", operator_bearer()), 204);
  EXPECT_EQ(send("GET", "/v1/books/dune").status, 404);
  EXPECT_EQ(remove("dune", operator_bearer()), 404);
}

}  // namespace
}  // namespace bookstore::orchestrator
