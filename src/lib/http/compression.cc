#include "http/compression.h"

#include <zlib.h>

#include <limits>

#include "base/check.h"
#include "http/accept.h"

namespace bookstore::http {
namespace {

// A smaller response fits into one or two packets even without compression.
constexpr size_t kBytesMin = 1'024;
constexpr int kGzipWindowBits = 15 + 16;  // Adding 16 selects the gzip header and checksum.
constexpr int kMemoryLevel = 8;
constexpr std::string_view kMark = "-gzip\"";

// Removes the gzip suffix from all entity tags in the header `name`. Returns true if it found any.
bool take_off_marks(Headers& headers, std::string_view name) {
  std::string tags(headers.get(name));
  bool found = false;
  for (size_t at = 0; (at = tags.find(kMark, at)) != std::string::npos; found = true) {
    tags.replace(at, kMark.size(), "\"");
  }
  if (found) headers.set(name, std::move(tags));
  return found;
}

void mark(Headers& headers) {
  const std::string etag(headers.get("ETag"));
  if (!etag.ends_with('"') || etag.starts_with("W/")) return;  // A weak tag covers both codings.
  headers.set("ETag", etag.substr(0, etag.size() - 1) + std::string(kMark));
}

}  // namespace

bool compressible(std::string_view media_type) {
  const bool picture = media_type.starts_with("image/") && !media_type.starts_with("image/svg");
  return !picture && !media_type.starts_with("font/");
}

// kGzipFastest compresses a list of 100 books to 37% in 0.8 ms. zlib's default level 6 reaches 32%
// in 2.3 ms.
std::string gzip(std::string_view text, int effort) {
  BOOKSTORE_CHECK(text.size() <= std::numeric_limits<uInt>::max(), text.size());
  z_stream stream{};
  BOOKSTORE_CHECK(deflateInit2(&stream, effort, Z_DEFLATED, kGzipWindowBits, kMemoryLevel,
                               Z_DEFAULT_STRATEGY) == Z_OK);
  std::string packed(deflateBound(&stream, text.size()), '\0');
  // zlib does not modify it.
  stream.next_in = reinterpret_cast<Bytef*>(const_cast<char*>(text.data()));
  stream.avail_in = static_cast<uInt>(text.size());
  stream.next_out = reinterpret_cast<Bytef*>(packed.data());
  stream.avail_out = static_cast<uInt>(packed.size());
  const int result = deflate(&stream, Z_FINISH);
  packed.resize(stream.total_out);
  deflateEnd(&stream);
  BOOKSTORE_CHECK(result == Z_STREAM_END, result);
  return packed;
}

void vary_by(Headers& answer, std::string_view name) {
  std::string names(answer.get("Vary"));
  if (!names.empty()) names += ", ";
  answer.set("Vary", names + std::string(name));
}

Compression::Compression(Request& request) : wanted_(wants_gzip(request.headers)) {
  take_off_marks(request.headers, "If-Match");
  has_compressed_ = take_off_marks(request.headers, "If-None-Match");
}

void Compression::apply(Response& response) const {
  Headers& headers = response.headers;
  if (response.status == 304) {
    vary_by(headers, "Accept-Encoding");
    if (has_compressed_) mark(headers);
    return;
  }
  const bool compressed = headers.has("Content-Encoding");
  const bool worth_it =
      response.body.size() >= kBytesMin && compressible(headers.get("Content-Type"));
  if (!compressed && !worth_it) return;
  vary_by(headers, "Accept-Encoding");
  if (!compressed) {
    if (!wanted_) return;
    response.body = gzip(response.body);
    headers.set("Content-Encoding", "gzip");
  }
  mark(headers);
}

}  // namespace bookstore::http
