#include "embedding/kernels/kernels.h"

#include <gtest/gtest.h>

#include <cmath>
#include <random>
#include <vector>

#include "embedding/kernels/isa.h"
#include "tests/fakes/embedding/plain_product.h"

namespace bookstore::embedding {
namespace {

std::vector<const Kernels*> runnable_kernels() {
  std::vector<const Kernels*> result = {&kBaselineKernels};
#if defined(__x86_64__)
  if (isa_enabled(Isa::kAvx2)) result.push_back(&kAvx2Kernels);
  if (isa_enabled(Isa::kAvx512)) result.push_back(&kAvx512Kernels);
#endif
  return result;
}

// Reference implementation of scaled dot-product attention in double precision.
std::vector<double> reference_attention(const std::vector<float>& qkv,
                                        const AttentionShape& shape) {
  const size_t width = shape.heads * shape.head_width;
  std::vector<double> out(shape.tokens * width);
  for (size_t head = 0; head < shape.heads; ++head) {
    for (size_t row = 0; row < shape.tokens; ++row) {
      std::vector<double> weights(shape.tokens);
      double total = 0;
      for (size_t other = 0; other < shape.tokens; ++other) {
        double score = 0;
        for (size_t d = 0; d < shape.head_width; ++d) {
          score += double{qkv[row * 3 * width + head * shape.head_width + d]} *
                   qkv[other * 3 * width + width + head * shape.head_width + d];
        }
        total += weights[other] = std::exp(score / std::sqrt(double(shape.head_width)));
      }
      for (size_t other = 0; other < shape.tokens; ++other) {
        for (size_t d = 0; d < shape.head_width; ++d) {
          out[row * width + head * shape.head_width + d] +=
              weights[other] / total *
              qkv[other * 3 * width + 2 * width + head * shape.head_width + d];
        }
      }
    }
  }
  return out;
}

TEST(Kernels, AttentionMatchesReferenceForAllLengths) {
  for (const Kernels* kernels : runnable_kernels()) {
    for (const size_t tokens : {1, 2, 3, 4, 5, 31, 32, 33, 64, 65, 256}) {
      for (const size_t head_width : {32, 64}) {
        const AttentionShape shape{tokens, 3, head_width};
        const size_t width = shape.heads * head_width;
        const auto qkv = random_floats(tokens * 3 * width, 7, 3);
        const auto expected = reference_attention(qkv, shape);
        std::vector<float> actual(tokens * width), scratch(attention_scratch(tokens, head_width));
        kernels->attention(qkv.data(), shape, scratch.data(), actual.data());
        for (size_t i = 0; i < actual.size(); ++i) {
          ASSERT_NEAR(actual[i], expected[i], 2e-5) << kernels->name << ' ' << tokens << ' ' << i;
        }
      }
    }
  }
}

TEST(Kernels, AttentionDoesNotOverflowOnLargeScores) {
  for (const Kernels* kernels : runnable_kernels()) {
    const AttentionShape shape{5, 1, 32};
    const auto qkv = random_floats(5 * 96, 3, 1000);
    std::vector<float> actual(5 * 32), scratch(attention_scratch(5, 32));
    kernels->attention(qkv.data(), shape, scratch.data(), actual.data());
    for (const float value : actual) ASSERT_TRUE(std::isfinite(value)) << kernels->name;
  }
}

TEST(Kernels, LayerNormMatchesReference) {
  constexpr size_t kRows = 3, kWidth = 384;
  for (const Kernels* kernels : runnable_kernels()) {
    auto rows = random_floats(kRows * kWidth, 1, 10);
    const auto input = rows;
    const auto weight = random_floats(kWidth, 2), bias = random_floats(kWidth, 3);
    kernels->layer_norm(rows.data(), kRows, kWidth, weight.data(), bias.data(), 1e-12f);
    for (size_t row = 0; row < kRows; ++row) {
      double mean = 0, variance = 0;
      for (size_t i = 0; i < kWidth; ++i) mean += input[row * kWidth + i] / double(kWidth);
      for (size_t i = 0; i < kWidth; ++i) {
        variance += std::pow(input[row * kWidth + i] - mean, 2) / double(kWidth);
      }
      for (size_t i = 0; i < kWidth; ++i) {
        const double expected =
            (input[row * kWidth + i] - mean) / std::sqrt(variance) * weight[i] + bias[i];
        ASSERT_NEAR(rows[row * kWidth + i], expected, 1e-5) << kernels->name;
      }
    }
  }
}

TEST(Kernels, ExpMeetsDocumentedErrorBound) {
  for (const Kernels* kernels : runnable_kernels()) {
    double worst = 0;
    for (int step = 0; step < 235; ++step) {
      const float first = -0.37f * float(step);
      std::vector<float> values(16);
      for (size_t i = 0; i < 16; ++i) values[i] = std::max(first - 0.023f * float(i), -86.9f);
      const auto input = values;
      kernels->exp_of_negative(values.data(), values.size());
      for (size_t i = 0; i < 16; ++i) {
        const double expected = std::exp(double{input[i]});
        worst = std::max(worst, std::abs(values[i] - expected) / expected);
      }
    }
    EXPECT_LE(worst, 2e-7) << kernels->name;
    std::vector<float> deep(16, -INFINITY);
    kernels->exp_of_negative(deep.data(), deep.size());
    for (const float value : deep) EXPECT_EQ(value, 0) << kernels->name;
  }
}

TEST(Kernels, GeluMeetsDocumentedErrorBound) {
  for (const Kernels* kernels : runnable_kernels()) {
    double worst = 0;
    std::vector<float> values(1 << 16);
    for (size_t i = 0; i < values.size(); ++i) {
      values[i] = (float(i) - float(values.size()) / 2) * (24.0f / float(values.size()));
    }
    const auto input = values;
    kernels->gelu(values.data(), values.size());
    for (size_t i = 0; i < values.size(); ++i) {
      const double x = input[i], expected = 0.5 * x * std::erfc(-x / std::sqrt(2.0));
      worst = std::max(worst, std::abs(values[i] - expected) / std::max(1.0, std::abs(x)));
    }
    EXPECT_LE(worst, 3e-7) << kernels->name;
    EXPECT_GT(worst, 0) << kernels->name;
    std::vector<float> far = {1e30f, -1e30f, 100, -100, 0, -0.0f, 12, -12,
                              20,    -20,    30,  -30,  1, -1,    2,  -2};
    kernels->gelu(far.data(), far.size());
    EXPECT_EQ(far[0], 1e30f);
    EXPECT_EQ(far[2], 100);
    EXPECT_NEAR(far[3], 0, 3e-5) << kernels->name;
    EXPECT_EQ(far[4], 0);
  }
}

TEST(Kernels, MultiplyHandlesAllPanelWidthsAndStaysInBounds) {
  constexpr size_t kDepth = 32, kColumns = 176;
  const auto weight = random_floats(kDepth * kColumns, 1), bias = random_floats(kColumns, 2);
  for (const size_t panel : {16, 48, 64, 176}) {
    const size_t panels = (kColumns + panel - 1) / panel;
    std::vector<float> laid_out(panels * panel * kDepth);
    for (size_t k = 0; k < kDepth; ++k) {
      for (size_t c = 0; c < kColumns; ++c) {
        laid_out[(c / panel * kDepth + k) * panel + c % panel] = weight[c * kDepth + k];
      }
    }
    const PanelMatrix matrix{laid_out.data(), kDepth, kColumns, panel};
    for (const Kernels* kernels : runnable_kernels()) {
      for (size_t rows = 1; rows <= 14; ++rows) {
        const auto source = random_floats(rows * kDepth, 3);
        auto destination = random_floats((rows + 1) * kColumns, 4);
        const auto before = destination;
        const PostOp post_op = rows % 2 == 0 ? PostOp::kAddToDestination : PostOp::kNone;
        const auto expected = reference_product(source, kDepth, weight, bias, post_op, before);
        kernels->multiply(source.data(), rows, matrix, bias.data(), post_op, destination.data());
        for (size_t i = 0; i < destination.size(); ++i) {
          if (i < expected.size()) {
            ASSERT_NEAR(destination[i], expected[i], 1e-5) << kernels->name << ' ' << panel;
          } else {
            ASSERT_EQ(destination[i], before[i]) << kernels->name << ' ' << panel;
          }
        }
      }
    }
  }
}

}  // namespace
}  // namespace bookstore::embedding
