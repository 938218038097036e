#include "contracts/callers.h"

#include <gtest/gtest.h>

namespace bookstore::contracts {
namespace {

TEST(Callers, CertificateNameMapsToExactlyOneRole) {
  for (const std::string_view role : kRoles) EXPECT_EQ(role_of(certificate_name(role)), role);
  for (const char* other :
       {"", "executor", ".bookstore.internal", "*.bookstore.internal", "x.bookstore.internal",
        "executor.bookstore.internal.example.org", "fraud.executor.bookstore.internal"}) {
    EXPECT_EQ(role_of(other), "") << other;
  }
}

}  // namespace
}  // namespace bookstore::contracts
