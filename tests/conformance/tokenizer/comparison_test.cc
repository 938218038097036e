#include "tests/conformance/tokenizer/comparison.h"

#include <gtest/gtest.h>

#include <fstream>

#include "tests/harness/assert_ok.h"

namespace bookstore::conformance {
namespace {

namespace fs = std::filesystem;

// A fake reference that returns "[CLS] a [SEP]" for every text.
constexpr char kConstantReference[] = R"(import struct, sys
def read(n):
  data = sys.stdin.buffer.read(n)
  if len(data) < n: sys.exit(0)
  return data
while True:
  flags, length, count = struct.unpack("<3I", read(12))
  for _ in range(count): read(struct.unpack("<I", read(4))[0])
  sys.stdout.buffer.write(struct.pack("<I3i", 3, 2, 5, 3) * count)
  sys.stdout.buffer.flush()
)";

const std::vector<std::string> kTokens = {"[PAD]", "[UNK]", "[CLS]", "[SEP]", "[MASK]", "a", "b"};

class ComparisonTest : public testing::Test {
 protected:
  void SetUp() override { ASSERT_TRUE(fs::exists(kPython)); }
  void TearDown() override { fs::remove(script_); }
  // Compares "a", "b" and "A" against a reference that runs `script`.
  absl::StatusOr<ComparedTexts> compare_with(const std::string& script) {
    std::ofstream(script_) << script;
    auto reference = ReferenceTokenizer::start(kPython, script_, "/model");
    if (!reference.ok()) return reference.status();
    TokenizerComparison comparison(
        *reference, clock_, [this](const base::Progress& progress) { seen_ = progress.done; });
    constexpr const char* kTexts[] = {"a", "b", "", "A"};
    const embedding::WordPieceTokenizer ours(*embedding::Vocabulary::make(kTokens));
    auto result = comparison.compare("letters", ours, {}, 4, [&](uint64_t number) {
      const std::string text = kTexts[number];
      return text.empty() ? std::nullopt : std::optional(text);
    });
    differences_ = comparison.differences();
    return result;
  }

  static constexpr char kPython[] = BOOKSTORE_PYTHON;
  const fs::path script_ =
      fs::path(testing::TempDir()) / ("reference-" + std::to_string(::getpid()) + ".py");
  const base::SystemClock clock_;
  uint64_t seen_ = 0;
  std::vector<TokenizerDifference> differences_;
};

TEST_F(ComparisonTest, ReportsOnlyDifferingText) {
  const auto result = compare_with(kConstantReference);
  ASSERT_OK(result);
  EXPECT_EQ(result->texts, 3u);
  EXPECT_EQ(result->differences, 1u);
  EXPECT_EQ(seen_, 4u);
  ASSERT_EQ(differences_.size(), 1u);
  EXPECT_EQ(differences_[0].text, "b");
  EXPECT_EQ(differences_[0].ours, (std::vector<embedding::TokenId>{2, 6, 3}));
  EXPECT_EQ(differences_[0].theirs, (std::vector<embedding::TokenId>{2, 5, 3}));
}

TEST_F(ComparisonTest, FailsIfReferenceExits) {
  EXPECT_EQ(compare_with("import sys; sys.exit(3)").status().code(),
            absl::StatusCode::kUnavailable);
}

TEST_F(ComparisonTest, FailsIfReferenceResponseIsMalformed) {
  EXPECT_EQ(compare_with("import sys; sys.stdout.buffer.write(b'\\xff' * 64); sys.stdout.flush(); "
                         "sys.stdin.buffer.read()")
                .status()
                .code(),
            absl::StatusCode::kDataLoss);
}

}  // namespace
}  // namespace bookstore::conformance
