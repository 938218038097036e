#include "payment/stripe/stripe_options.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <unistd.h>

#include "base/file.h"
#include "base/status.h"
#include "configuration/option_table.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::payment::stripe {
namespace {

class StripeOptionsTest : public ::testing::Test {
 protected:
  ~StripeOptionsTest() override { std::filesystem::remove(file_); }
  absl::StatusOr<std::optional<Config>> load(const char* key) {
    EXPECT_OK(base::write_file(file_, key, {.mode = 0600, .durable = false}));
    return read_config(options_);
  }
  std::string error(const char* key) { return base::str(load(key).status().message()); }

  const std::string file_ = ::testing::TempDir() + "stripe-key-" + std::to_string(getpid());
  process::Options options_ = configuration::options_of(configuration::kPayment)
                                  .set("payment-provider", "stripe")
                                  .set("stripe-secret-key-file", file_);
};

TEST_F(StripeOptionsTest, KeySelectsModeAndRate) {
  const Config config = load(" rk_live_1a\r\n").value().value();
  EXPECT_EQ(config.secret_key.reveal(), "rk_live_1a");
  EXPECT_EQ(config.mode, selling::PaymentProvider::kStripeLive);
  EXPECT_EQ(config.requests_per_second, 80);
  EXPECT_EQ(load("sk_test_1a").value()->requests_per_second, 20);
}

TEST_F(StripeOptionsTest, WrongKindOfKeyIsNamedButNotQuoted) {
  using ::testing::HasSubstr, ::testing::Not, ::testing::AllOf;
  EXPECT_THAT(error("pk_live_xyz"), AllOf(HasSubstr("publishable key"), Not(HasSubstr("xyz"))));
  EXPECT_THAT(error("whsec_xyz"), HasSubstr("signing secret"));
  EXPECT_THAT(error("sk_test_xyz\nsk_live_xyz"), HasSubstr("exactly one key"));
}

TEST_F(StripeOptionsTest, KeyWithTheSandboxIsAnError) {
  options_.set("payment-provider", "sandbox");
  EXPECT_THAT(error("sk_test_1a"), ::testing::HasSubstr("--payment-provider stripe"));
  EXPECT_FALSE(read_config(configuration::options_of(configuration::kPayment)).value().has_value());
}

}  // namespace
}  // namespace bookstore::payment::stripe
