#include "orders/history_compression.h"

#include <gtest/gtest.h>

#include <random>

#include "absl/strings/escaping.h"
#include "causality/history.h"

namespace bookstore::orders {
namespace {

// The clean-up's row of one order, as migration 0074 first stored it.
std::string stored_clean_up() {
  return absl::HexStringToBytes("48a8b1e6bf201b2d5a468b96c153b40000776797b6");
}

TEST(HistoryCompression, StoredHistoryRemainsReadableAndIsSmall) {
  const auto bundles = decompress_history(stored_clean_up());
  ASSERT_TRUE(bundles.has_value()) << "the dictionary has changed";
  const auto events = causality::decode_bundles(*bundles);
  ASSERT_TRUE(events.has_value());
  EXPECT_EQ(events->back().text, "recv Seal reply");
  EXPECT_LT(compress_history(*bundles).size(), bundles->size() / 5);
}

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
  const std::string stream = stored_clean_up();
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
