#include "embedding/kernels/linear.h"

#include <gtest/gtest.h>

#include <cmath>

#include "embedding/kernels/byte_linear.h"
#include "embedding/kernels/float_linear.h"
#include "embedding/kernels/panel_linear.h"
#include "tests/fakes/embedding/plain_product.h"

namespace bookstore::embedding {
namespace {

constexpr size_t kIn = 96, kOut = 80;

void expect_the_product(const Linear& linear, After after, const std::vector<float>& weight,
                        const std::vector<float>& bias) {
  Linear::Scratch scratch;
  for (const size_t rows : {1, 2, 5, 6, 7, 13, 63, 64, 65, 140, 512}) {
    const auto source = random_floats(rows * kIn, 3);
    auto destination = random_floats(rows * kOut, 4);
    const auto wanted = plain_product(source, kIn, weight, bias, after, destination);
    linear.run(source.data(), rows, destination.data(), scratch);
    for (size_t i = 0; i < wanted.size(); ++i) {
      ASSERT_NEAR(destination[i], wanted[i], 2e-5) << rows << ' ' << i;
    }
  }
}

TEST(FloatLinear, MatchesReferenceForAllRowCountsAndPostOps) {
  const auto weight = random_floats(kIn * kOut, 1), bias = random_floats(kOut, 2);
  WeightArena arena(1 << 20);
  for (const auto after : {After::kNothing, After::kGelu, After::kAddToDestination}) {
    const auto linear = make_float_linear({kIn, kOut, after}, weight, bias, arena);
    ASSERT_TRUE(linear.ok()) << linear.status();
    expect_the_product(**linear, after, weight, bias);
  }
}

// Tested directly because make_float_linear() selects oneDNN on most CPUs.
TEST(PanelLinear, MatchesReferenceForAllRowCountsAndPostOps) {
  const auto weight = random_floats(kIn * kOut, 1), bias = random_floats(kOut, 2);
  WeightArena arena(1 << 20);
  for (const auto after : {After::kNothing, After::kGelu, After::kAddToDestination}) {
    expect_the_product(*make_panel_linear({kIn, kOut, after}, weight, bias, arena), after, weight,
                       bias);
  }
}

// The error bound allows half a quantisation step for the activation and the weight of every term.
TEST(ByteLinear, MatchesReferenceWithinQuantisationError) {
  const auto weight = random_floats(kIn * kOut, 1), bias = random_floats(kOut, 2);
  WeightArena arena(1 << 20);
  Linear::Scratch scratch;
  for (const auto after : {After::kNothing, After::kGelu, After::kAddToDestination}) {
    const auto linear = make_byte_linear({kIn, kOut, after}, weight, bias, {}, arena);
    for (const size_t rows : {1, 2, 5, 6, 7, 12, 65}) {
      const auto source = random_floats(rows * kIn, 3);
      auto destination = random_floats(rows * kOut, 4);
      const auto wanted = plain_product(source, kIn, weight, bias, after, destination);
      linear->run(source.data(), rows, destination.data(), scratch);
      const double off_max = kIn * (0.5 * 2 / 255 + 0.5 / 127);
      double squares = 0;
      for (size_t i = 0; i < wanted.size(); ++i) {
        ASSERT_NEAR(destination[i], wanted[i], off_max) << rows << ' ' << i;
        squares += std::pow(destination[i] - wanted[i], 2);
      }
      // Rounding errors mostly cancel, so the RMS error is far below the bound.
      EXPECT_LE(std::sqrt(squares / double(wanted.size())), off_max / 10) << rows;
    }
  }
}

TEST(ByteLinear, OutlierColumnPreservesPrecisionOfOtherColumns) {
  constexpr size_t kRows = 4, kHuge = 17;
  auto weight = random_floats(kIn * kOut, 1), bias = random_floats(kOut, 2);
  auto source = random_floats(kRows * kIn, 3);
  for (size_t row = 0; row < kRows; ++row) source[row * kIn + kHuge] = 1000;
  const auto wanted = plain_product(source, kIn, weight, bias, After::kNothing, {});
  const auto worst = [&](std::vector<size_t> kept) {
    WeightArena arena(1 << 16);
    Linear::Scratch scratch;
    std::vector<float> got(kRows * kOut);
    make_byte_linear({kIn, kOut, After::kNothing}, weight, bias, kept, arena)
        ->run(source.data(), kRows, got.data(), scratch);
    double off = 0;
    for (size_t i = 0; i < got.size(); ++i) off = std::max(off, std::abs(got[i] - wanted[i]));
    return off;
  };
  EXPECT_GT(worst({}), 1);
  EXPECT_LE(worst({kHuge}), 0.1);
}

}  // namespace
}  // namespace bookstore::embedding
