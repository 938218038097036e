#include "platform/options.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace bookstore::platform {
namespace {

using ::testing::ElementsAre;
using ::testing::IsEmpty;

TEST(PlatformOptions, KeepsExternalDatabaseUnlessAnotherIsGiven) {
  const Endpoints last{.database = "postgresql://db1,db2/shop", .database_is_external = true};
  EXPECT_EQ(external_database_url({}, last), last.database);
  EXPECT_EQ(external_database_url({.database = "postgresql://db3/shop"}, last),
            "postgresql://db3/shop");
  EXPECT_EQ(external_database_url({.database = kPrivateDatabase}, last), "");
}

TEST(PlatformOptions, DoesNotTreatPreviousEmbeddedDatabaseAsExternal) {
  EXPECT_EQ(external_database_url({}, {.database = "postgresql:///bookstore?host=/run/x"}), "");
}

TEST(PlatformOptions, ReportsOmittedOptionsButNotChangedOnes) {
  const PlatformOptions before{.checkers = 2,
                               .tls = true,
                               .allowed_origins = {"https://shop.example"},
                               .trusted_proxies = {"10.1.0.0/16"}};
  const Endpoints last{.options = non_persistent_options(before)};
  EXPECT_THAT(omitted_options(before, last), IsEmpty());
  EXPECT_THAT(
      omitted_options({.checkers = 3}, last),
      ElementsAre("--tls", "--allow-origin https://shop.example", "--trusted-proxy 10.1.0.0/16"));
}

}  // namespace
}  // namespace bookstore::platform
