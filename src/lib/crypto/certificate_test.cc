#include "crypto/certificate.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <unistd.h>

#include <fstream>

#include "base/status.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::crypto {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;

constexpr base::DurationMs kDayMs = 86'400'000;

class CertificateTest : public ::testing::Test {
 protected:
  CertificateTest() { std::filesystem::create_directories(folder_); }
  ~CertificateTest() override { std::filesystem::remove_all(folder_); }

  std::filesystem::path write(const std::string& name, std::string_view text) const {
    const auto path = folder_ / name;
    std::ofstream(path) << text;
    std::filesystem::permissions(path, std::filesystem::perms(0600));
    return path;
  }
  std::string identity_error(const std::filesystem::path& authorities,
                             const std::filesystem::path& certificate,
                             const std::filesystem::path& key) const {
    return base::str(check_identity(authorities, certificate, key).message());
  }

  const std::filesystem::path folder_ =
      std::filesystem::temp_directory_path() / ("certificate_test." + std::to_string(getpid()));
  const Identity authority_ = make_authority("Test shop", 10).value();
};

TEST_F(CertificateTest, IssuedCertificateIsTrustedByItsAuthority) {
  const Identity issued = issue(authority_, "fraud.bookstore.internal", 5).value();
  const auto authorities = write("ca.pem", authority_.certificate);
  const auto bundle = write("fraud.pem", std::string(issued.key.reveal()) + issued.certificate);
  EXPECT_EQ(identity_error(authorities, bundle, bundle), "");
  const auto info = read_certificate(bundle);
  ASSERT_OK(info);
  EXPECT_THAT(info->dns_names, ElementsAre("fraud.bookstore.internal"));
  const base::WallMs in_5_days_ms = base::SystemClock().wall_ms() + 5 * kDayMs;
  EXPECT_NEAR(static_cast<double>(info->valid_until_ms), static_cast<double>(in_5_days_ms), 60'000);
}

TEST_F(CertificateTest, EachMisconfigurationHasSpecificError) {
  const Identity other_authority = make_authority("Another shop", 10).value();
  const Identity issued = issue(authority_, "fraud.bookstore.internal", 5).value();
  const auto authorities = write("ca.pem", authority_.certificate);
  const auto certificate = write("fraud.pem", issued.certificate);
  const auto key = write("fraud.key", issued.key.reveal());
  EXPECT_EQ(identity_error(authorities, certificate, key), "");
  EXPECT_THAT(
      identity_error(authorities, certificate, write("other.key", other_authority.key.reveal())),
      HasSubstr("does not match the certificate"));
  EXPECT_THAT(identity_error(authorities, certificate, certificate),
              HasSubstr("contains no PEM private key"));
  EXPECT_THAT(identity_error(authorities, key, key), HasSubstr("contains no PEM certificate"));
  EXPECT_THAT(identity_error(folder_ / "none", certificate, key), HasSubstr("No such file"));
  EXPECT_THAT(identity_error(write("stranger.pem", other_authority.certificate), certificate, key),
              HasSubstr("is not trusted by"));
  std::filesystem::permissions(key, std::filesystem::perms(0440));
  EXPECT_EQ(check_identity(authorities, certificate, key).ok(), geteuid() == 0);
  std::filesystem::permissions(key, std::filesystem::perms(0644));
  EXPECT_THAT(identity_error(authorities, certificate, key), HasSubstr("chmod 600"));
}

TEST_F(CertificateTest, LeafCannotOutliveOrActAsAuthority) {
  const Identity issued = issue(authority_, "fraud.bookstore.internal", 100).value();
  EXPECT_EQ(read_certificate(write("long.pem", issued.certificate))->valid_until_ms,
            read_certificate(write("ca.pem", authority_.certificate))->valid_until_ms);
  const Identity forged = issue(issued, "executor.bookstore.internal", 5).value();
  const auto bundle = write(
      "forged.pem", std::string(forged.key.reveal()) + forged.certificate + issued.certificate);
  EXPECT_THAT(identity_error(folder_ / "ca.pem", bundle, bundle), HasSubstr("is not trusted by"));
}

}  // namespace
}  // namespace bookstore::crypto
