#include "platform/certificates.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <unistd.h>

#include "base/file.h"
#include "base/status.h"
#include "contracts/callers.h"
#include "crypto/certificate.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::platform {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;

class CertificatesTest : public ::testing::Test {
 protected:
  ~CertificatesTest() override { std::filesystem::remove_all(folder_); }
  std::string text(const std::string& file) const {
    return base::read_file(folder_ / file).value();
  }

  const base::SystemClock clock_;
  const std::filesystem::path folder_ =
      std::filesystem::temp_directory_path() / ("certificates_test." + std::to_string(getpid()));
};

TEST_F(CertificatesTest, IssuesOwnerOnlyCertificateForEveryRole) {
  ASSERT_OK(issue_certificates(folder_, 90));
  for (const std::string_view role : contracts::kRoles) {
    const auto files = certificate_files(folder_, role);
    EXPECT_OK(crypto::check_identity(files.authorities, files.certificate, files.key));
    EXPECT_THAT(crypto::read_certificate(files.certificate)->dns_names,
                ElementsAre(contracts::certificate_name(role)));
  }
  for (const auto& entry : std::filesystem::directory_iterator(folder_)) {
    if (entry.path().filename() == "ca.pem") continue;  // public
    EXPECT_EQ(entry.status().permissions(), std::filesystem::perms(0600)) << entry.path();
  }
}

TEST_F(CertificatesTest, RenewsExpiringCertificatesWithSameCa) {
  ASSERT_OK(issue_certificates(folder_, 90));
  const std::string authority = text("ca.pem"), executor = text("executor.pem");
  ASSERT_OK(ensure_certificates(folder_, clock_));
  EXPECT_EQ(text("executor.pem"), executor);
  ASSERT_OK(issue_certificates(folder_, 10));
  const std::string short_lived = text("executor.pem");
  ASSERT_OK(ensure_certificates(folder_, clock_));
  EXPECT_NE(text("executor.pem"), short_lived);
  EXPECT_EQ(text("ca.pem"), authority);
}

TEST_F(CertificatesTest, DoesNotReplaceCaWhoseKeyIsMissing) {
  ASSERT_OK(issue_certificates(folder_, 90));
  const std::string authority = text("ca.pem");
  std::filesystem::remove(folder_ / "ca.key");
  EXPECT_THAT(base::str(issue_certificates(folder_, 90).message()), HasSubstr("no ca.key"));
  EXPECT_EQ(text("ca.pem"), authority);
}

}  // namespace
}  // namespace bookstore::platform
