#include "embedding/bulk.h"

#include <gtest/gtest.h>

#include <array>
#include <random>

#include "tests/fakes/embedding/tiny_model.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::embedding {
namespace {

std::vector<std::string> short_random_texts(size_t count) {
  std::mt19937 engine(7);
  std::vector<std::string> texts(count);
  for (std::string& text : texts) {
    for (size_t words = engine() % 40; words > 0; --words) {
      text += std::array{"a ", "book ", "shop", "s ", ". ", "unknown "}[engine() % 6];
    }
  }
  return texts;
}

class Bulk : public testing::Test {
 protected:
  const TinyModel tiny_;
  const Model model_ = *Model::load_unpinned(tiny_.folder());
};

TEST_F(Bulk, MatchesSingleEncodingForAnyThreadCount) {
  // More than kWindowTexts, so that a second window starts in the middle of the input.
  const auto texts = short_random_texts(5'000);
  std::vector<std::vector<float>> expected;
  for (size_t i = 0; i < texts.size(); i += 97) expected.push_back(model_.encode(texts[i]));
  for (const size_t threads : {1, 4}) {
    const auto vectors = encode_all(model_, texts, threads);
    ASSERT_OK(vectors);
    ASSERT_EQ(vectors->size(), texts.size());
    for (size_t i = 0; i < texts.size(); i += 97) {
      for (size_t d = 0; d < model_.dimension(); ++d) {
        ASSERT_NEAR((*vectors)[i][d], expected[i / 97][d], 2e-6) << i;
      }
    }
  }
}

TEST_F(Bulk, ReportsMonotonicProgressUpToTotal) {
  const auto texts = short_random_texts(4'200);
  size_t reported = 0;
  const auto vectors = encode_all(model_, texts, 2, [&](const BulkProgress& progress) {
    EXPECT_EQ(progress.total, texts.size());
    EXPECT_GE(progress.done, reported);
    reported = progress.done;
    return true;
  });
  EXPECT_OK(vectors);
  EXPECT_EQ(reported, texts.size());
}

TEST_F(Bulk, IsCancelledWhenProgressCallbackReturnsFalse) {
  const auto texts = short_random_texts(4'200);
  size_t reported = 0;
  const auto vectors = encode_all(model_, texts, 2, [&](const BulkProgress& progress) {
    reported = progress.done;
    return false;
  });
  EXPECT_EQ(vectors.status().code(), absl::StatusCode::kCancelled);
  EXPECT_LT(reported, texts.size());
}

TEST_F(Bulk, ReturnsNoVectorsForEmptyInput) {
  const auto vectors = encode_all(model_, {}, 3);
  ASSERT_OK(vectors);
  EXPECT_TRUE(vectors->empty());
}

}  // namespace
}  // namespace bookstore::embedding
