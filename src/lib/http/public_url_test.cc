#include "http/public_url.h"

#include <gtest/gtest.h>

#include "http/client.h"
#include "tests/fakes/http/server_fixture.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::http {
namespace {

TEST(PublicUrl, ValidUrlIsSplitAndNormalised) {
  const auto url = parse_public_url("HTTPS://Example.COM:443/de/Shop/");
  ASSERT_OK(url);
  EXPECT_EQ(url->origin, "https://example.com");
  EXPECT_EQ(url->base_path, "/de/Shop");
  EXPECT_EQ(parse_public_url("http://[::1]:81/")->text(), "http://[::1]:81");
  EXPECT_EQ(parse_public_url("https://a.example/v10")->base_path, "/v10");
}

TEST(PublicUrl, UnsafeOrReservedUrlIsRejected) {
  for (const char* text :
       {"", "/", "shop.example", "/shop", "ftp://a.example", "https://", "https://u:p@a.example",
        "https://a.example?x", "https://a.example/a?x", "https://a.example/a#x",
        "https://a.example//", "https://a.example/a/../b", "https://a.example/a;b",
        "https://a.example/\"", "https://a.example/admin", "https://a.example/v1/x"})
    EXPECT_FALSE(parse_public_url(text).ok()) << text;
}

TEST(PublicUrl, BasePathIsOptionalEvenIfARouteStartsWithIt) {
  Router router;
  for (const char* pattern : {"/", "/books/{id}", "/cart"})
    router.add("GET", pattern, [](const std::shared_ptr<Exchange>&) {});
  for (const auto& [path, local] :
       {std::pair("/books", "/"), std::pair("/books/", "/"), std::pair("/books/cart", "/cart"),
        std::pair("/cart", "/cart"), std::pair("/books/books/emma", "/books/emma"),
        std::pair("/books/emma", "/books/emma"), std::pair("/bookstall", "/bookstall"),
        std::pair("/books/cart/", "/cart/")})
    EXPECT_EQ(local_path(router, "/books", path), local) << path;
}

TEST_F(ServerTest, BasePathIsRemovedForRoutesAndBodyLimits) {
  config_.base_path = "/shop";
  config_.max_body_bytes = 10;
  config_.body_limit_override = [](const Request& request) -> size_t {
    return request.path == "/echo/x" ? 100 : 0;
  };
  start();
  Client client("127.0.0.1", port_, clock_);
  const std::string body(50, 'b');
  for (const char* path : {"/shop/echo/x", "/echo/x"})
    EXPECT_EQ(client.request("POST", path, {}, body, test_deadline())->body, "x:" + body);
}

}  // namespace
}  // namespace bookstore::http
