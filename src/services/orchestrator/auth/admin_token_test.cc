#include "orchestrator/auth/admin_token.h"

#include <gtest/gtest.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>

#include "base/bytes.h"
#include "crypto/platform_key.h"

namespace bookstore::orchestrator {
namespace {

using Verdict = AdminToken::Verdict;

TEST(AdminToken, AcceptsOnlyExactBearerToken) {
  const std::string bytes(32, '\xa7');
  const AdminToken token{crypto::Secret(bytes)};
  const std::string hex = base::to_hex(bytes);
  EXPECT_EQ(token.verify("Bearer " + hex), Verdict::kValid);
  EXPECT_EQ(token.verify("bearer " + hex), Verdict::kValid) << "the scheme is case-insensitive";
  EXPECT_EQ(token.verify(""), Verdict::kMissing);
  EXPECT_EQ(token.verify("Basic " + hex), Verdict::kMissing);
  EXPECT_EQ(token.verify("Bearer"), Verdict::kMissing);
  EXPECT_EQ(token.verify(hex), Verdict::kMissing);
  EXPECT_EQ(token.verify("Bearer "), Verdict::kWrong);
  EXPECT_EQ(token.verify("Bearer " + hex.substr(1)), Verdict::kWrong);
  EXPECT_EQ(token.verify("Bearer " + hex + "0"), Verdict::kWrong);
  for (size_t at = 0; at < hex.size(); ++at) {
    std::string other = hex;
    other[at] = other[at] == '0' ? '1' : '0';
    EXPECT_EQ(token.verify("Bearer " + other), Verdict::kWrong) << at;
  }
}

TEST(AdminToken, LoadRejectsWorldReadableFile) {
  const auto file =
      std::filesystem::temp_directory_path() / ("admin-token-" + std::to_string(getpid()));
  std::ofstream(file) << std::string(64, 'a') << "\n";
  std::filesystem::permissions(file, std::filesystem::perms(0644));
  EXPECT_FALSE(AdminToken::load(file).ok());
  std::filesystem::permissions(file, std::filesystem::perms(0600));
  const auto token = AdminToken::load(file);
  ASSERT_TRUE(token.ok()) << token.status();
  EXPECT_EQ((*token)->verify("Bearer " + std::string(64, 'a')), Verdict::kValid);
  std::filesystem::remove(file);
  EXPECT_FALSE(AdminToken::load(file).ok());
}

}  // namespace
}  // namespace bookstore::orchestrator
