#include "orders/history_compression.h"

#include <gtest/gtest.h>

#include <random>

namespace bookstore::orders {
namespace {

TEST(HistoryCompression, ConcatenatedStreamsOfAnyBytesRoundTrip) {
  std::mt19937 random(1);
  std::string plain, streams;
  for (const size_t size : {0, 1, 100, 4096, 0, 4097, 50'000}) {
    EXPECT_EQ(decompress_history(streams), plain);
    std::string part(size, '\0');
    for (char& byte : part) byte = static_cast<char>(random());
    plain += part;
    streams += compress_history(part);
  }
  EXPECT_EQ(decompress_history(streams), plain);
}

TEST(HistoryCompression, TruncatedCorruptOrOversizedStreamIsRejected) {
  const std::string stream = compress_history("send Seal, recv Seal reply");
  for (size_t size = 1; size < stream.size(); ++size) {
    EXPECT_EQ(decompress_history(stream + stream.substr(0, size)), std::nullopt) << size;
    std::string corrupt = stream;
    corrupt[size] = static_cast<char>(~corrupt[size]);
    EXPECT_EQ(decompress_history(corrupt), std::nullopt) << size;
  }
  EXPECT_EQ(decompress_history(compress_history(std::string((16 << 20) + 1, 'x'))), std::nullopt);
}

}  // namespace
}  // namespace bookstore::orders
