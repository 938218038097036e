#include "embedding/kernels/byte_kernels.h"

#include <gtest/gtest.h>

#include <cmath>
#include <random>
#include <vector>

#include "embedding/kernels/isa.h"
#include "tests/fakes/embedding/plain_product.h"

namespace bookstore::embedding {
namespace {

std::vector<const ByteKernels*> runnable_byte_kernels() {
  std::vector<const ByteKernels*> result = {&kBaselineByteKernels};
#if defined(__x86_64__)
  if (isa_enabled(Isa::kAvx2)) result.push_back(&kAvx2ByteKernels);
  if (isa_enabled(Isa::kAvx512Vnni)) result.push_back(&kAvx512VnniByteKernels);
#endif
  return result;
}

// With scales of 1 and no bias, the output equals the integer sum.
TEST(ByteKernels, SumsAreExactIncludingExtremeValues) {
  constexpr size_t kDepth = 48, kColumns = 112;
  std::mt19937 engine(5);
  for (const bool extreme : {false, true}) {
    std::vector<int8_t> weight(kDepth * 2 * kBytePanel);  // [panel][depth / 4][column][4]
    std::vector<int32_t> sums(kColumns);
    const auto offset_of = [](size_t k, size_t column) {
      return (column / kBytePanel * kDepth + k / kByteGroup * kByteGroup) * kBytePanel +
             column % kBytePanel * kByteGroup + k % kByteGroup;
    };
    for (size_t column = 0; column < kColumns; ++column) {
      for (size_t k = 0; k < kDepth; ++k) {
        const int value = extreme ? (column % 2 ? 127 : -127) : int(engine() % 255) - 127;
        weight[offset_of(k, column)] = static_cast<int8_t>(value);
        sums[column] += value;
      }
    }
    const std::vector<float> ones(kColumns, 1), zeros(kColumns, 0);
    const ByteMatrix matrix{weight.data(), kDepth,       kColumns, ones.data(),
                            sums.data(),   zeros.data(), nullptr,  0};
    for (size_t rows = 1; rows <= 13; ++rows) {
      std::vector<uint8_t> bytes(rows * kDepth);
      for (uint8_t& byte : bytes) byte = extreme ? 255 : static_cast<uint8_t>(engine());
      std::vector<float> scales(rows, 1), outliers(rows);
      std::vector<int32_t> zero(rows);
      for (int32_t& value : zero) value = static_cast<int32_t>(engine() % 256);
      for (const ByteKernels* kernels : runnable_byte_kernels()) {
        std::vector<float> actual((rows + 1) * kColumns, -7);
        kernels->multiply({bytes.data(), scales.data(), zero.data(), outliers.data()}, rows, matrix,
                          PostOp::kNone, actual.data());
        for (size_t row = 0; row < rows; ++row) {
          for (size_t column = 0; column < kColumns; ++column) {
            int64_t expected = 0;
            for (size_t k = 0; k < kDepth; ++k) {
              expected +=
                  int64_t{bytes[row * kDepth + k] - zero[row]} * weight[offset_of(k, column)];
            }
            ASSERT_EQ(actual[row * kColumns + column], float(expected))
                << kernels->name << ' ' << rows;
          }
        }
        for (size_t i = rows * kColumns; i < actual.size(); ++i) ASSERT_EQ(actual[i], -7);
      }
    }
  }
}

TEST(ByteKernels, QuantisationErrorIsWithinHalfStep) {
  constexpr size_t kDepth = 64, kOutlier = 9;
  const size_t outlier_columns[] = {kOutlier};
  std::vector<float> mask(kDepth, 1);
  mask[kOutlier] = 0;
  for (const ByteKernels* kernels : runnable_byte_kernels()) {
    for (uint32_t seed = 0; seed < 300; ++seed) {
      auto row = random_floats(kDepth, seed, std::pow(10.0f, float(seed % 9) - 4));
      // Covers all-negative, all-positive, all-zero and mixed rows.
      for (float& value : row) {
        value = seed % 4 == 0 ? -std::abs(value) : seed % 4 == 1 ? std::abs(value) : value;
        if (seed % 50 == 3) value = 0;
      }
      row[kOutlier] = 1e6f;
      std::vector<uint8_t> bytes(kDepth);
      float scale = -1, outliers = -1;
      int32_t zero = -1;
      kernels->quantise(row.data(), 1, kDepth, {outlier_columns, 1, mask.data()},
                        {bytes.data(), &scale, &zero, &outliers});
      EXPECT_EQ(outliers, row[kOutlier]);
      EXPECT_EQ(bytes[kOutlier], zero) << "an outlier column must quantise to the zero point";
      ASSERT_TRUE(zero >= 0 && zero <= 255) << zero;
      for (size_t i = 0; i < kDepth; ++i) {
        if (i == kOutlier) continue;
        // The error can reach a full step at the ends of the range, because the zero point is
        // rounded too.
        ASSERT_NEAR((bytes[i] - zero) * scale, row[i], scale * 1.001)
            << kernels->name << ' ' << seed << ' ' << i;
        if (bytes[i] != 0 && bytes[i] != 255) {
          ASSERT_NEAR((bytes[i] - zero) * scale, row[i], scale * 0.501) << kernels->name;
        }
      }
    }
  }
}

}  // namespace
}  // namespace bookstore::embedding
