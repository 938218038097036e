#pragma once

#include <optional>
#include <string>

#include "http/router.h"

namespace bookstore::api {

// A 200 response that is constant for the lifetime of the process, such as a static file. The body
// is compressed once in the constructor, because handlers run on the HTTP thread and must not delay
// other requests. Immutable and thread-safe.
class StaticResponse {
 public:
  // Compresses `body` only if `content_type` is compressible. `brotli_body` is the same body
  // compressed with Brotli, or empty.
  StaticResponse(std::string content_type, std::string body, std::string cache_control,
                 http::Headers headers = {}, std::string brotli_body = "");

  // Sends the response, compressed if the client accepts that, or 304 if its ETag matches. Both
  // include the constructor's `headers`.
  void respond(http::Exchange& exchange) const;

 private:
  http::Response plain_;
  std::optional<http::Response> gzipped_;  // Set only if smaller than plain_.
  std::optional<http::Response> brotli_;
  std::string etag_, brotli_etag_;
  const std::string cache_control_;
  const http::Headers headers_;
};

}  // namespace bookstore::api
