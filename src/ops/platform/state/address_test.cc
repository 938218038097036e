#include "platform/state/address.h"

#include <gtest/gtest.h>

namespace bookstore::platform {
namespace {

TEST(Address, ParsesUrlAndHostPortAndRejectsOtherForms) {
  EXPECT_EQ(parse_address("http://127.0.0.1:8080/")->port, 8080);
  EXPECT_EQ(parse_address("http://shop.example.org")->port, 80);
  EXPECT_EQ(parse_address("localhost:81")->host, "127.0.0.1");
  for (const char* wrong : {"", "http://127.0.0.1:", "127.0.0.1:80x", "a:0", "http://a:80/orders"})
    EXPECT_FALSE(parse_address(wrong).ok()) << wrong;
}

}  // namespace
}  // namespace bookstore::platform
