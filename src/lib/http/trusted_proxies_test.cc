#include "http/trusted_proxies.h"

#include <gtest/gtest.h>

namespace bookstore::http {
namespace {

std::string client_address(const TrustedProxies& proxies, const std::string& peer,
                           const std::vector<std::string>& forwarded_for) {
  Request request;
  request.remote_address = peer;
  for (const std::string& value : forwarded_for) request.headers.add("x-forwarded-for", value);
  return proxies.client_address(request);
}

TEST(TrustedProxies, IgnoresHeaderFromUntrustedPeer) {
  EXPECT_EQ(client_address({}, "198.51.100.7", {"203.0.113.9"}), "198.51.100.7");
  EXPECT_EQ(client_address({}, "2001:db8::7", {"203.0.113.9"}), "2001:db8::7");
}

TEST(TrustedProxies, TrustsLoopbackByDefault) {
  EXPECT_EQ(client_address({}, "127.0.0.1", {}), "127.0.0.1");
  EXPECT_EQ(client_address({}, "127.0.0.1", {"203.0.113.9"}), "203.0.113.9");
  EXPECT_EQ(client_address({}, "::1", {"2001:db8::9"}), "2001:db8::9");
  EXPECT_EQ(client_address({}, "::ffff:127.0.0.1", {"203.0.113.9"}), "203.0.113.9");
}

// A client can forge the leading hops. Each trusted proxy appends the address of its peer.
TEST(TrustedProxies, UsesRightmostUntrustedHop) {
  const auto proxies = TrustedProxies::parse("127.0.0.0/8, 10.0.0.0/8,2001:db8:ff::/48").value();
  EXPECT_EQ(client_address(proxies, "10.0.0.1", {"8.8.8.8, 203.0.113.9, 10.2.3.4"}), "203.0.113.9");
  EXPECT_EQ(
      client_address(proxies, "10.0.0.1", {"8.8.8.8", "203.0.113.9", "10.2.3.4,2001:db8:ff::1"}),
      "203.0.113.9");
  EXPECT_EQ(client_address(proxies, "10.0.0.1", {"10.9.9.9, 10.2.3.4"}), "10.9.9.9")
      << "all hops are trusted";
}

TEST(TrustedProxies, IgnoresMalformedHopAndHopsToItsLeft) {
  EXPECT_EQ(client_address({}, "127.0.0.1", {"unknown"}), "127.0.0.1");
  EXPECT_EQ(client_address({}, "127.0.0.1", {""}), "127.0.0.1");
  EXPECT_EQ(client_address({}, "127.0.0.1", {"203.0.113.9,"}), "127.0.0.1");
  EXPECT_EQ(client_address({}, "127.0.0.1", {"8.8.8.8, 999.1.1.1"}), "127.0.0.1");
  EXPECT_EQ(client_address({}, "127.0.0.1", {"_hidden, 203.0.113.9"}), "203.0.113.9");
  EXPECT_EQ(client_address({}, "127.0.0.1", {"8.8.8.8, x, 127.0.0.2"}), "127.0.0.2");
}

TEST(TrustedProxies, AcceptsHopWithPort) {
  EXPECT_EQ(client_address({}, "127.0.0.1", {"203.0.113.9:4711"}), "203.0.113.9");
  EXPECT_EQ(client_address({}, "127.0.0.1", {"[2001:db8::9]:4711"}), "2001:db8::9");
  EXPECT_EQ(client_address({}, "127.0.0.1", {"[2001:db8::9]"}), "2001:db8::9");
}

TEST(TrustedProxies, LimitsNumberOfHopsExamined) {
  std::string chain = "8.8.8.8";
  for (int i = 0; i < 2'000; ++i) chain += ",127.0.0.2";
  EXPECT_EQ(client_address({}, "127.0.0.1", {chain}), "127.0.0.2");
}

TEST(TrustedProxies, AcceptsEmptyListAndRejectsMalformedList) {
  EXPECT_EQ(client_address(TrustedProxies::parse("").value(), "127.0.0.1", {"203.0.113.9"}),
            "127.0.0.1");
  for (const std::string_view list : {"localhost", "127.0.0.1,", ",127.0.0.1", "10.0.0.1/8", "*"}) {
    EXPECT_FALSE(TrustedProxies::parse(list)) << list;
  }
}

}  // namespace
}  // namespace bookstore::http
