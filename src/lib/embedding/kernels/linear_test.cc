#include "embedding/kernels/linear.h"

#include <gtest/gtest.h>

#include <cmath>

#include "tests/fakes/embedding/plain_product.h"

namespace bookstore::embedding {
namespace {

constexpr size_t kIn = 96, kOut = 80;

void expect_matches_reference(const Linear& linear, PostOp post_op,
                              const std::vector<float>& weight, const std::vector<float>& bias) {
  Linear::Scratch scratch;
  for (const size_t rows : {1, 2, 5, 6, 7, 13, 63, 64, 65, 95, 96, 97, 140, 512}) {
    const auto source = random_floats(rows * kIn, 3);
    auto destination = random_floats(rows * kOut, 4);
    const auto expected = reference_product(source, kIn, weight, bias, post_op, destination);
    linear.run(source.data(), rows, destination.data(), scratch);
    for (size_t i = 0; i < expected.size(); ++i) {
      ASSERT_NEAR(destination[i], expected[i], 2e-5) << rows << ' ' << i;
    }
  }
}

TEST(FloatLinear, MatchesReferenceForAllRowCountsAndPostOps) {
  const auto weight = random_floats(kIn * kOut, 1), bias = random_floats(kOut, 2);
  WeightArena arena(1 << 20);
  for (const auto post_op : {PostOp::kNone, PostOp::kGelu, PostOp::kAddToDestination}) {
    expect_matches_reference(*make_float_linear({kIn, kOut, post_op}, weight, bias, arena), post_op,
                             weight, bias);
  }
}

// The error bound allows half a quantisation step for the activation and the weight of every term.
TEST(ByteLinear, MatchesReferenceWithinQuantisationError) {
  const auto weight = random_floats(kIn * kOut, 1), bias = random_floats(kOut, 2);
  WeightArena arena(1 << 20);
  Linear::Scratch scratch;
  for (const auto post_op : {PostOp::kNone, PostOp::kGelu, PostOp::kAddToDestination}) {
    const auto linear = make_byte_linear({kIn, kOut, post_op}, weight, bias, {}, arena);
    for (const size_t rows : {1, 2, 5, 6, 7, 12, 65}) {
      const auto source = random_floats(rows * kIn, 3);
      auto destination = random_floats(rows * kOut, 4);
      const auto expected = reference_product(source, kIn, weight, bias, post_op, destination);
      linear->run(source.data(), rows, destination.data(), scratch);
      const double max_error = kIn * (0.5 * 2 / 255 + 0.5 / 127);
      double squares = 0;
      for (size_t i = 0; i < expected.size(); ++i) {
        ASSERT_NEAR(destination[i], expected[i], max_error) << rows << ' ' << i;
        squares += std::pow(destination[i] - expected[i], 2);
      }
      // Rounding errors mostly cancel, so the RMS error is far below the bound.
      EXPECT_LE(std::sqrt(squares / double(expected.size())), max_error / 10) << rows;
    }
  }
}

TEST(ByteLinear, OutlierColumnPreservesPrecisionOfOtherColumns) {
  constexpr size_t kRows = 4, kHuge = 17;
  auto weight = random_floats(kIn * kOut, 1), bias = random_floats(kOut, 2);
  auto source = random_floats(kRows * kIn, 3);
  for (size_t row = 0; row < kRows; ++row) source[row * kIn + kHuge] = 1000;
  const auto expected = reference_product(source, kIn, weight, bias, PostOp::kNone, {});
  const auto worst = [&](std::vector<size_t> outliers) {
    WeightArena arena(1 << 16);
    Linear::Scratch scratch;
    std::vector<float> actual(kRows * kOut);
    make_byte_linear({kIn, kOut, PostOp::kNone}, weight, bias, outliers, arena)
        ->run(source.data(), kRows, actual.data(), scratch);
    double error = 0;
    for (size_t i = 0; i < actual.size(); ++i)
      error = std::max(error, std::abs(actual[i] - expected[i]));
    return error;
  };
  EXPECT_GT(worst({}), 1);
  EXPECT_LE(worst({kHuge}), 0.1);
}

}  // namespace
}  // namespace bookstore::embedding
