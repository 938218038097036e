#include "api/static_response.h"

#include <utility>

#include "api/request_headers.h"
#include "base/bytes.h"
#include "http/accept.h"
#include "http/compression.h"

namespace bookstore::api {

StaticResponse::StaticResponse(std::string content_type, std::string body,
                               std::string cache_control, http::Headers headers,
                               std::string brotli_body)
    : plain_{200, headers, ""},
      cache_control_(std::move(cache_control)),
      headers_(std::move(headers)) {
  base::ByteWriter hash;
  hash.u64(base::hash64(body));
  etag_ = "\"" + base::to_hex(hash.bytes()) + "\"";
  const bool compressible = http::compressible(content_type);
  plain_.headers.set("Content-Type", std::move(content_type));
  if (std::string gzipped = compressible ? http::gzip(body, http::kGzipSmallest) : body;
      gzipped.size() < body.size()) {
    gzipped_ = plain_;
    gzipped_->headers.set("Content-Encoding", "gzip");
    gzipped_->body = std::move(gzipped);
  }
  if (!brotli_body.empty()) {
    brotli_ = http::Response{200, plain_.headers, std::move(brotli_body)};
    brotli_->headers.set("Content-Encoding", "br");
    brotli_etag_ = "\"" + base::to_hex(hash.bytes()) + "-br\"";
  }
  plain_.body = std::move(body);
}

void StaticResponse::respond(http::Exchange& exchange) const {
  const http::Request& request = exchange.request();
  const bool gzipped = gzipped_ && http::accepts_encoding(request.headers, "gzip");
  const bool brotli = brotli_ && http::accepts_encoding(request.headers, "br");
  http::Response response =
      brotli ? conditional_response(request, brotli_etag_, *brotli_)
             : conditional_response(request, etag_, gzipped ? *gzipped_ : plain_);
  response.headers.set("Cache-Control", cache_control_);
  // Browsers replace cached headers with those of a 304 (RFC 9111, 3.2). If the page's
  // Content-Security-Policy were missing, the API's default policy would block its scripts.
  for (const auto& [name, value] : headers_) response.headers.set(name, value);
  exchange.respond(std::move(response));
}

}  // namespace bookstore::api
