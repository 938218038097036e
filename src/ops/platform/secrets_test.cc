#include "platform/secrets.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <unistd.h>

#include "base/file.h"
#include "base/status.h"
#include "crypto/certificate.h"
#include "keys/platform_key.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::platform {
namespace {

class SecretsTest : public ::testing::Test {
 protected:
  void SetUp() override { ASSERT_OK(ensure_secrets(folder_, {})); }
  ~SecretsTest() override { std::filesystem::remove_all(folder_); }
  std::string text(const std::string& file) const {
    return base::read_file(folder_ / file).value();
  }
  std::string error() const { return base::str(ensure_secrets(folder_, {}).status().message()); }

  const std::filesystem::path folder_ =
      std::filesystem::temp_directory_path() / ("secrets_test." + std::to_string(getpid()));
};

TEST_F(SecretsTest, NewFolderHasUsableKeysAndMatchingPasswords) {
  const auto files = certificate_files(folder_ / "payment", "payment");
  EXPECT_OK(crypto::check_identity(files.authorities, files.certificate, files.key));
  EXPECT_OK(keys::load_platform_key_file(folder_ / "orchestrator/platform.key"));
  EXPECT_OK(keys::load_key_file(folder_ / "fraud/fraud.key"));
  EXPECT_EQ(read_role_passwords(folder_ / "database")->at("payment"),
            text("payment/database.password"));
  EXPECT_NE(text("payment/database.password"), text("operator/database.password"));
}

TEST_F(SecretsTest, SecondRunWritesNothingAndNeedsNoCaKey) {
  std::filesystem::remove(folder_ / "ca.key");
  EXPECT_THAT(ensure_secrets(folder_, {}).value(), ::testing::IsEmpty());
}

TEST_F(SecretsTest, RenewalReplacesOnlyCertificates) {
  const std::string key = text("orchestrator/platform.key"), ca = text("fraud/ca.pem"),
                    certificate = text("fraud/fraud.pem");
  ASSERT_OK(ensure_secrets(folder_, {.renew = true}));
  EXPECT_EQ(text("orchestrator/platform.key"), key);
  EXPECT_EQ(text("fraud/ca.pem"), ca);
  EXPECT_NE(text("fraud/fraud.pem"), certificate);
}

TEST_F(SecretsTest, MissingCopyIsRestoredAndDifferingCopyIsRejected) {
  std::filesystem::remove(folder_ / "database/owner.password");
  ASSERT_OK(ensure_secrets(folder_, {}));
  EXPECT_EQ(text("database/owner.password"), text("operator/database.password"));
  ASSERT_OK(base::write_file(folder_ / "database/owner.password", "other"));
  EXPECT_THAT(error(), ::testing::HasSubstr("differ"));
}

TEST_F(SecretsTest, DamagedKeyOrCertificateIsNamed) {
  for (const std::string file :
       {"orchestrator/platform.key", "fraud/fraud.key", "payment/ca.pem"}) {
    const std::string original = text(file);
    ASSERT_OK(base::write_file(folder_ / file, "junk"));
    EXPECT_THAT(error(), ::testing::HasSubstr(file + " is damaged"));
    ASSERT_OK(base::write_file(folder_ / file, original));
  }
}

TEST_F(SecretsTest, MissingCaIsNotReplacedForOneRole) {
  for (const char* file : {"ca.pem", "ca.key", "fraud/fraud.pem"})
    std::filesystem::remove(folder_ / file);
  EXPECT_THAT(error(), ::testing::HasSubstr("ca.pem is missing"));
}

}  // namespace
}  // namespace bookstore::platform
