#include "covers/public_address.h"

#include <gtest/gtest.h>

namespace bookstore::covers {
namespace {

bool is_public_text(const char* text) {
  return is_public(base::IpAddress::parse(text).value());
}

TEST(PublicAddress, AcceptsGloballyRoutableAddresses) {
  for (const char* address : {"1.1.1.1", "93.184.215.14", "100.63.255.255", "100.128.0.1",
                              "198.20.0.1", "2606:4700::1111", "2a00:1450:4001:82f::200e"}) {
    EXPECT_TRUE(is_public_text(address)) << address;
  }
}

TEST(PublicAddress, RejectsLocalAndSpecialPurposeAddresses) {
  for (const char* address : {"127.0.0.1",
                              "127.9.9.9",
                              "0.0.0.0",
                              "10.0.0.1",
                              "172.16.0.1",
                              "172.31.255.255",
                              "192.168.1.1",
                              "169.254.169.254",
                              "100.100.100.200",
                              "192.0.0.192",
                              "198.19.0.1",
                              "224.0.0.1",
                              "255.255.255.255",
                              "::1",
                              "::",
                              "fe80::1",
                              "fc00::1",
                              "fd00:ec2::254",
                              "fec0::1",
                              "ff02::1",
                              "::ffff:127.0.0.1",
                              "::ffff:10.0.0.1",
                              "::7f00:1",
                              "64:ff9b::7f00:1",
                              "2002:7f00:1::",
                              "2001:0:1::1"}) {
    EXPECT_FALSE(is_public_text(address)) << address;
  }
}

}  // namespace
}  // namespace bookstore::covers
