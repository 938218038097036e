#include "platform/postgres/postgres_versions.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <unistd.h>

#include "base/file.h"
#include "base/status.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::platform {
namespace {

namespace fs = std::filesystem;
using ::testing::HasSubstr;

class PostgresVersionsTest : public ::testing::Test {
 protected:
  PostgresVersionsTest() { fs::create_directories(data_); }
  ~PostgresVersionsTest() override { fs::remove_all(data_); }

  void write_pg_version(const std::string& version) {
    ASSERT_OK(base::write_file(data_ / "PG_VERSION", version + "\n"));
  }

  const fs::path data_ =
      fs::temp_directory_path() / ("postgres_versions_test." + std::to_string(getpid()));
  const PostgresVersions installed_ = {{9, "/nine"}, {14, "/fourteen"}, {16, "/sixteen"}};
};

TEST_F(PostgresVersionsTest, NewDatabaseUsesNewestVersion) {
  EXPECT_EQ(*choose_postgres(installed_, data_), "/sixteen");
}

TEST_F(PostgresVersionsTest, ExistingDatabaseUsesItsOwnVersion) {
  write_pg_version("14");
  EXPECT_EQ(*choose_postgres(installed_, data_), "/fourteen");
}

TEST_F(PostgresVersionsTest, MissingVersionErrorNamesPackageToInstall) {
  for (const char* version : {"13", "18"}) {  // one older and one newer than the newest installed
    write_pg_version(version);
    const absl::Status status = choose_postgres(installed_, data_).status();
    ASSERT_EQ(status.code(), absl::StatusCode::kFailedPrecondition);
    const std::string message = base::str(status.message());
    EXPECT_THAT(message, HasSubstr(data_.string()));
    EXPECT_THAT(message, HasSubstr("installed: 9, 14, 16"));
    EXPECT_THAT(message, HasSubstr("package postgresql-" + std::string(version)));
  }
}

TEST_F(PostgresVersionsTest, NamedProgramsCreateNewDatabasesAndDoNotHideOtherVersions) {
  constexpr char kVariable[] = "BOOKSTORE_POSTGRES_BIN";
  const std::string before = std::getenv(kVariable) != nullptr ? std::getenv(kVariable) : "";
  ASSERT_OK(
      base::write_file(data_ / "postgres", "#!/bin/sh\necho '(PostgreSQL) 7.4'", {.mode = 0700}));
  unsetenv(kVariable);
  PostgresVersions expected = installed_postgres().value_or(PostgresVersions());
  expected[7] = data_;
  setenv(kVariable, data_.c_str(), 1);
  EXPECT_EQ(installed_postgres().value(), expected);
  EXPECT_EQ(*choose_postgres({{7, data_}, {16, "/sixteen"}}, data_), data_);
  setenv(kVariable, before.c_str(), 1);
}

TEST(ChooseClientVersion, ReturnsOldestVersionThatCanReadTheServer) {
  const PostgresVersions installed = {{15, "a"}, {17, "b"}};
  EXPECT_EQ(*choose_client_version(installed, 15), 15);
  EXPECT_EQ(*choose_client_version(installed, 16), 17);
  EXPECT_TRUE(absl::IsFailedPrecondition(choose_client_version(installed, 18).status()));
}

}  // namespace
}  // namespace bookstore::platform
