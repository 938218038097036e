#pragma once

#include <string>
#include <string_view>

#include "http/message.h"

namespace bookstore::http {

inline constexpr int kGzipFastest = 1;   // zlib level for dynamic responses.
inline constexpr int kGzipSmallest = 9;  // zlib level for content that is compressed once.
// Returns `text` compressed in the gzip format at the given zlib level. Thread-safe.
std::string gzip(std::string_view text, int level = kGzipFastest);

// Returns false for fonts and for images other than SVG, which are already compressed.
bool compressible(std::string_view media_type);

// Appends the request header `name` to the Vary header, as in "Vary: Origin, Accept-Encoding".
void add_vary(Headers& response_headers, std::string_view name);

// Applies gzip content coding (RFC 9110, 8.4) to the response of one request.
//
// Each coding of a resource needs its own strong entity tag (RFC 9110, 8.8.3.3), or caches would
// confuse the two. The tag of a compressed response ends in "-gzip". This class strips the suffix
// from the request and adds it to the response, so handlers see only the plain tag.
class Compression {
 public:
  // Reads Accept-Encoding and strips the suffix from the If-Match and If-None-Match headers.
  explicit Compression(Request& request);

  // Compresses the body if the client accepts gzip, and updates Vary and ETag. Skips bodies below 1
  // KiB and media types that are not compressible(). A body that already has a Content-Encoding is
  // not compressed again.
  void apply(Response& response) const;

 private:
  bool accepts_gzip_ = false;
  bool client_has_gzip_etag_ = false;  // If-None-Match contained the tag of a compressed response.
};

}  // namespace bookstore::http
