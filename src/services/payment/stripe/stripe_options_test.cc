#include "payment/stripe/stripe_options.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <unistd.h>

#include "base/file.h"
#include "base/status.h"

namespace bookstore::payment::stripe {
namespace {

class StripeOptionsTest : public ::testing::Test {
 protected:
  ~StripeOptionsTest() override { std::filesystem::remove(file_); }
  absl::StatusOr<std::optional<Config>> load(const char* key) {
    EXPECT_TRUE(base::write_file(file_, key, {.mode = 0600, .durable = false}).ok());
    return options_.load();
  }
  std::string error(const char* key) { return base::str(load(key).status().message()); }

  const std::string file_ = ::testing::TempDir() + "stripe-key-" + std::to_string(getpid());
  Options options_{.payment_provider = "stripe", .secret_key_file = file_};
};

TEST_F(StripeOptionsTest, KeySelectsModeAndRate) {
  const Config config = load(" rk_live_1a\r\n").value().value();
  EXPECT_EQ(config.secret_key.reveal(), "rk_live_1a");
  EXPECT_EQ(config.mode, shop::PaymentProvider::kStripeLive);
  EXPECT_EQ(config.requests_per_second, 80);
  EXPECT_EQ(load("sk_test_1a").value()->requests_per_second, 20);
}

TEST_F(StripeOptionsTest, WrongKindOfKeyIsNamedButNotQuoted) {
  using ::testing::HasSubstr, ::testing::Not, ::testing::AllOf;
  EXPECT_THAT(error("pk_live_xyz"), AllOf(HasSubstr("publishable key"), Not(HasSubstr("xyz"))));
  EXPECT_THAT(error("whsec_xyz"), HasSubstr("signing secret"));
  EXPECT_THAT(error("sk_test_xyz\nsk_live_xyz"), HasSubstr("exactly one key"));
  options_.secret_key_file = "sk_live_xyz";
  EXPECT_THAT(error(""), AllOf(HasSubstr("path of a file"), Not(HasSubstr("xyz"))));
}

TEST_F(StripeOptionsTest, PlainHttpIsAllowedOnlyOnLoopback) {
  for (const char* url :
       {"https://a.example/", "http://127.0.0.1:1/a", "http://[::1]:1", "http://localhost"}) {
    options_.api_url = url;
    EXPECT_TRUE(options_.check().ok()) << url;
  }
  for (const char* url :
       {"http://api.stripe.com", "http://localhost.example", "http://127.0.0.1@a.example",
        "http://10.0.0.1", "https://api.stripe.com/v1", "file:///a", ""}) {
    options_.api_url = url;
    EXPECT_FALSE(options_.check().ok()) << url;
  }
}

TEST_F(StripeOptionsTest, KeyWithTheSandboxIsAnError) {
  options_.payment_provider = "sandbox";
  EXPECT_THAT(error("sk_test_1a"), ::testing::HasSubstr("--payment-provider stripe"));
  EXPECT_FALSE(Options().load().value().has_value());
}

}  // namespace
}  // namespace bookstore::payment::stripe
