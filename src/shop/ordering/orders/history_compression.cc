#include "orders/history_compression.h"

#define ZLIB_CONST
#include <zlib.h>

#include <array>

#include "base/check.h"

namespace bookstore::orders {
namespace {

// A 4 KiB window covers a typical history. zlib's defaults would allocate and
// clear 256 KiB for each call.
constexpr int kWindowBits = 12;
constexpr int kMemoryLevel = 4;
constexpr size_t kHistoryBytesMax = 16 << 20;

z_stream stream_over(std::string_view input) {
  z_stream stream{};
  stream.next_in = reinterpret_cast<const Bytef*>(input.data());
  stream.avail_in = static_cast<uInt>(input.size());
  return stream;
}

}  // namespace

std::string compress_history(std::string_view bundles) {
  z_stream stream = stream_over(bundles);
  BOOKSTORE_CHECK(deflateInit2(&stream, Z_DEFAULT_COMPRESSION, Z_DEFLATED, kWindowBits,
                               kMemoryLevel, Z_DEFAULT_STRATEGY) == Z_OK);
  std::string compressed(deflateBound(&stream, stream.avail_in), '\0');
  stream.next_out = reinterpret_cast<Bytef*>(compressed.data());
  stream.avail_out = static_cast<uInt>(compressed.size());
  BOOKSTORE_CHECK(deflate(&stream, Z_FINISH) == Z_STREAM_END);
  compressed.resize(stream.total_out);
  deflateEnd(&stream);
  return compressed;
}

std::optional<std::string> decompress_history(std::string_view streams) {
  std::string bundles;
  if (streams.empty()) return bundles;
  z_stream stream = stream_over(streams);
  BOOKSTORE_CHECK(inflateInit2(&stream, kWindowBits) == Z_OK);
  std::array<Bytef, 4096> buffer;
  int result = Z_OK;
  while (result == Z_OK && bundles.size() <= kHistoryBytesMax) {
    stream.next_out = buffer.data();
    stream.avail_out = buffer.size();
    result = inflate(&stream, Z_NO_FLUSH);
    bundles.append(buffer.data(), stream.next_out);
    if (result == Z_STREAM_END && stream.avail_in > 0) result = inflateReset(&stream);
  }
  inflateEnd(&stream);
  if (result != Z_STREAM_END || bundles.size() > kHistoryBytesMax) return std::nullopt;
  return bundles;
}

}  // namespace bookstore::orders
