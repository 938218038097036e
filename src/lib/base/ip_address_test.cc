#include "base/ip_address.h"

#include <gtest/gtest.h>

namespace bookstore::base {
namespace {

IpAddress ip(std::string_view text) {
  return IpAddress::parse(text).value();
}

TEST(IpAddress, Ipv4EqualsItsMappedForm) {
  EXPECT_EQ(ip("192.0.2.1"), ip("::ffff:192.0.2.1"));
  EXPECT_TRUE(ip("::ffff:192.0.2.1").is_ipv4());
  EXPECT_FALSE(ip("2001:db8::1").is_ipv4());
  EXPECT_EQ(ip("2001:DB8:0:0::1"), ip("2001:db8::1"));
}

TEST(IpAddress, RejectsMalformedAddresses) {
  for (const std::string_view text :
       {"", " ", "1", "1.2.3", "1.2.3.4.5", "256.1.1.1", "01.2.3.4x", "1.2.3.4 ", " 1.2.3.4",
        "1.2.3.4:80", "[::1]", "::1%eth0", ":::", "12345::", "unknown", "_hidden",
        "1.2.3.4, 5.6.7.8", "::ffff:1.2.3.4.5"}) {
    EXPECT_FALSE(IpAddress::parse(text)) << text;
  }
  EXPECT_FALSE(IpAddress::parse(std::string_view("1.2.3.4\0", 8)));
}

TEST(IpAddress, NetworkClearsHostBits) {
  EXPECT_EQ(ip("203.0.113.77").network(24), ip("203.0.113.0"));
  EXPECT_EQ(ip("203.0.113.77").network(32), ip("203.0.113.77"));
  EXPECT_EQ(ip("203.0.113.77").network(20), ip("203.0.112.0"));
  EXPECT_EQ(ip("2001:db8:1:2:3::4").network(48), ip("2001:db8:1::"));
  EXPECT_EQ(ip("2001:db8:1:2:3::4").network(0), ip("::"));
}

TEST(IpAddress, IsLocalMatchesOnlyNonPublicRanges) {
  for (const std::string_view text :
       {"127.0.0.1", "0.0.0.0", "10.1.2.3", "172.16.0.1", "172.31.255.1", "192.168.1.1",
        "169.254.0.1", "::", "::1", "fe80::1", "febf::1", "fc00::1", "fd12::1",
        "::ffff:127.0.0.1"}) {
    EXPECT_TRUE(ip(text).is_local()) << text;
  }
  for (const std::string_view text : {"8.8.8.8", "172.15.0.1", "172.32.0.1", "198.51.100.7",
                                      "2001:db8::1", "fec0::1", "::ffff:8.8.8.8", "::2"}) {
    EXPECT_FALSE(ip(text).is_local()) << text;
  }
}

TEST(IpNetwork, ContainsOnlyAddressesInPrefix) {
  const IpNetwork loopback = IpNetwork::parse("127.0.0.0/8").value();
  EXPECT_TRUE(loopback.contains(ip("127.9.9.9")));
  EXPECT_TRUE(loopback.contains(ip("::ffff:127.0.0.1")));
  EXPECT_FALSE(loopback.contains(ip("128.0.0.1")));
  EXPECT_FALSE(loopback.contains(ip("::1")));
  const IpNetwork all = IpNetwork::parse("::/0").value();
  EXPECT_TRUE(all.contains(ip("2001:db8::1")));
  EXPECT_FALSE(all.contains(ip("192.0.2.1"))) << "an IPv6 network must not contain IPv4 addresses";
  EXPECT_EQ(IpNetwork::parse("::1"), IpNetwork::parse("::1/128"));
}

TEST(IpNetwork, RejectsMalformedNetworks) {
  for (const std::string_view text : {"", "/8", "10.0.0.0/", "10.0.0.0/33", "10.0.0.0/-1",
                                      "10.0.0.1/8", "2001:db8::/129", "10.0.0.0/8x", "10/8"}) {
    EXPECT_FALSE(IpNetwork::parse(text)) << text;
  }
}

}  // namespace
}  // namespace bookstore::base
