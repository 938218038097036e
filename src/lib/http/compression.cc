#include "http/compression.h"

#include <zlib.h>

#include <limits>

#include "base/check.h"
#include "http/accept.h"

namespace bookstore::http {
namespace {

// A smaller response fits into one or two packets even without compression.
constexpr size_t kMinBodyBytes = 1'024;
constexpr int kGzipWindowBits = 15 + 16;  // Adding 16 selects the gzip header and checksum.
constexpr int kMemoryLevel = 8;
constexpr std::string_view kEtagSuffix = "-gzip\"";

// Removes the gzip suffix from all entity tags in the header `name`. Returns true if it found any.
bool strip_etag_suffixes(Headers& headers, std::string_view name) {
  std::string tags(headers.get(name));
  bool found = false;
  for (size_t at = 0; (at = tags.find(kEtagSuffix, at)) != std::string::npos; found = true) {
    tags.replace(at, kEtagSuffix.size(), "\"");
  }
  if (found) headers.set(name, std::move(tags));
  return found;
}

void add_etag_suffix(Headers& headers) {
  const std::string etag(headers.get("ETag"));
  if (!etag.ends_with('"') || etag.starts_with("W/")) return;  // A weak tag covers both codings.
  headers.set("ETag", etag.substr(0, etag.size() - 1) + std::string(kEtagSuffix));
}

}  // namespace

bool compressible(std::string_view media_type) {
  const bool raster_image =
      media_type.starts_with("image/") && !media_type.starts_with("image/svg");
  return !raster_image && !media_type.starts_with("font/");
}

// kGzipFastest compresses a list of 100 books to 37% in 0.8 ms. zlib's default level 6 reaches 32%
// in 2.3 ms.
std::string gzip(std::string_view text, int level) {
  BOOKSTORE_CHECK(text.size() <= std::numeric_limits<uInt>::max(), text.size());
  z_stream stream{};
  BOOKSTORE_CHECK(deflateInit2(&stream, level, Z_DEFLATED, kGzipWindowBits, kMemoryLevel,
                               Z_DEFAULT_STRATEGY) == Z_OK);
  std::string compressed(deflateBound(&stream, text.size()), '\0');
  // zlib does not modify it.
  stream.next_in = reinterpret_cast<Bytef*>(const_cast<char*>(text.data()));
  stream.avail_in = static_cast<uInt>(text.size());
  stream.next_out = reinterpret_cast<Bytef*>(compressed.data());
  stream.avail_out = static_cast<uInt>(compressed.size());
  const int result = deflate(&stream, Z_FINISH);
  compressed.resize(stream.total_out);
  deflateEnd(&stream);
  BOOKSTORE_CHECK(result == Z_STREAM_END, result);
  return compressed;
}

void add_vary(Headers& response_headers, std::string_view name) {
  std::string names(response_headers.get("Vary"));
  if (!names.empty()) names += ", ";
  response_headers.set("Vary", names + std::string(name));
}

Compression::Compression(Request& request)
    : accepts_gzip_(accepts_encoding(request.headers, "gzip")) {
  strip_etag_suffixes(request.headers, "If-Match");
  client_has_gzip_etag_ = strip_etag_suffixes(request.headers, "If-None-Match");
}

void Compression::apply(Response& response) const {
  Headers& headers = response.headers;
  if (response.status == 304) {
    add_vary(headers, "Accept-Encoding");
    if (client_has_gzip_etag_) add_etag_suffix(headers);
    return;
  }
  const bool compressed = headers.has("Content-Encoding");
  const bool worth_compressing =
      response.body.size() >= kMinBodyBytes && compressible(headers.get("Content-Type"));
  if (!compressed && !worth_compressing) return;
  add_vary(headers, "Accept-Encoding");
  if (!compressed) {
    if (!accepts_gzip_) return;
    response.body = gzip(response.body);
    headers.set("Content-Encoding", "gzip");
  }
  if (headers.get("Content-Encoding") == "gzip") add_etag_suffix(headers);
}

}  // namespace bookstore::http
