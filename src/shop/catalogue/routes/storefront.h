#pragma once

#include <map>
#include <memory>
#include <string>

#include "api/call.h"
#include "catalogue/routes/page_html.h"
#include "http/router.h"
#include "http/trusted_proxies.h"
#include "selling/payment_provider.h"
#include "selling/settings/settings.h"

namespace bookstore::catalogue_routes {

inline constexpr char kDefaultPageLanguage[] = "en";

// The parts of the web build that are rendered for each request.
struct WebPages {
  http::Headers headers;                         // Sent with every page.
  std::map<std::string, std::string> templates;  // HTML by route pattern.
  std::map<std::string, Messages> messages;  // By language. Always contains kDefaultPageLanguage.
};

// What the pages depend on besides the catalogue. The functions that add routes copy it.
struct Storefront {
  Site site;
  http::TrustedProxies trusted_proxies;     // Peers whose X-Forwarded-Proto is trusted.
  const selling::ActiveSettings& settings;  // Must outlive the server.
  selling::PaymentProvider payment_provider;
};

// Adds the web pages (docs/adr/0086), of which the home page and the book pages contain data from
// the catalogue. Also adds GET /logo, GET /robots.txt (RFC 9309) and GET /sitemap.xml
// (https://www.sitemaps.org/protocol.html), an index of the sitemaps /sitemap.xml?page=N with at
// most 5,000 books each.
void add_page_routes(api::Routes& routes, const Storefront& storefront,
                     const std::shared_ptr<const WebPages>& pages);

// Middleware that replaces the body of a page's 429 or 503 with the page without data, whose script
// retries. The home page exists even then, so its 503 becomes a 200. A path with a trailing slash
// is redirected, and a browser gets a page with status 404 for an unknown path. Call it after the
// gateway has added the routes to `router`.
void add_error_pages(http::Router& router, const Storefront& storefront,
                     const std::shared_ptr<const WebPages>& pages);

// Adds cache headers to a response that contains the shop's URL, and turns a 200 into a 304 if
// the client's copy is current. A response that depends on the Host header, which the client
// chooses, is kept out of shared caches.
http::Response site_response(const Storefront& storefront, const http::Request& request,
                             http::Response response);

}  // namespace bookstore::catalogue_routes
