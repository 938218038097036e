#include "orchestrator/storefront/site_response.h"

#include "base/bytes.h"
#include "http/cross_origin.h"
#include "orchestrator/middleware/request_headers.h"

namespace bookstore::orchestrator {

Site site_for(const RouteContext& context, const http::Request& request) {
  Site site = context.site;
  if (!site.url.origin.empty()) return site;
  constexpr size_t kHostBytesMax = 260;  // A DNS name and a port. A sitemap repeats it per book.
  const std::string scheme = context.trusted_proxies.is_https(request) ? "https://" : "http://";
  const std::string_view host = request.header("Host");
  if (host.size() <= kHostBytesMax)
    site.url.origin = http::normalise_origin(scheme + std::string(host));
  if (site.url.origin.empty()) site.url.origin = scheme + "localhost";
  return site;
}

http::Response site_response(const RouteContext& context, const http::Request& request,
                             http::Response response) {
  if (response.status == 200) {
    const http::Headers headers = response.headers;
    const std::string etag = "\"" + std::to_string(base::hash64(response.body)) + "\"";
    response = conditional_response(request, etag, std::move(response));
    // A browser replaces the cached headers with those of a 304, which would otherwise have the
    // API's Content-Security-Policy.
    for (const auto& [name, value] : headers) response.headers.set(name, value);
  }
  response.headers.set("Cache-Control",
                       context.site.url.origin.empty() ? "no-cache, private" : "no-cache");
  return response;
}

}  // namespace bookstore::orchestrator
