#include "platform/config/settings.h"

#include <gmock/gmock.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/file.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::platform {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;

class SellingOptions : public ::testing::Test {
 protected:
  ~SellingOptions() override { std::filesystem::remove(file_); }

  std::string check(const std::string& publishable_key, const std::string& secret_key,
                    mode_t mode = 0600) {
    settings_["stripe-publishable-key"] = {publishable_key};
    EXPECT_OK(base::write_file(file_, secret_key + "\n", {.durable = false}));
    chmod(file_.c_str(), mode);
    const auto summary = check_selling_options(settings_, 0);
    return summary.value_or(std::string(summary.status().message()));
  }
  std::vector<std::string> arguments(const std::string& role) const {
    SubprocessSpec child;
    forward_settings(settings_, role, child);
    return child.argv;
  }

  const std::string file_ =
      std::filesystem::temp_directory_path() / ("stripe-" + std::to_string(getpid()));
  Settings settings_ = {{"payment-provider", {"stripe"}}, {"stripe-secret-key-file", {file_}}};
};

TEST_F(SellingOptions, KeysMustBePrivateAndOfOneModeAndLiveModeNeedsOwnSettings) {
  EXPECT_THAT(check("pk_test_a", "sk_test_b"), HasSubstr("test mode (no real money)"));
  EXPECT_THAT(check("pk_test_a", "sk_test_b", 0644), HasSubstr("chmod 600"));
  EXPECT_THAT(check("pk_test_a", "sk_live_b"), HasSubstr("same mode"));
  EXPECT_THAT(check("pk_test_a", "pk_test_a"), HasSubstr("starts with sk_"));
  EXPECT_THAT(check("pk_live_a", "sk_live_b"), HasSubstr("does not start on the example"));
  settings_.erase("payment-provider");
  EXPECT_THAT(check("pk_test_a", "sk_test_b"), HasSubstr("--payment-provider stripe"));
}

TEST_F(SellingOptions, OnlyPaymentGetsTheSecretKeyAndOnlyWithStripe) {
  EXPECT_THAT(arguments("payment"),
              ElementsAre("--payment-provider=stripe", "--stripe-secret-key-file", file_));
  EXPECT_THAT(arguments("orchestrator"), ElementsAre("--payment-provider=stripe"));
  EXPECT_THAT(arguments("inventory"), ElementsAre());
  settings_["payment-provider"] = {"sandbox"};
  EXPECT_THAT(arguments("payment"), ElementsAre("--payment-provider=sandbox"));
}

TEST_F(SellingOptions, SecretInPlaceOfAnOptionIsRejectedWithoutBeingQuoted) {
  const std::string key = "sk_live_" + std::string(24, 'x');
  for (const char* name :
       {"stripe-secret-key-file", "stripe-publishable-key", "payment.stripe-secret-key-file"}) {
    const std::string error = setting_error(name, {key});
    EXPECT_NE(error, "") << name;
    EXPECT_THAT(error, ::testing::Not(HasSubstr(key)));
  }
}

}  // namespace
}  // namespace bookstore::platform
