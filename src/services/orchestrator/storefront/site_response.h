#pragma once

#include <string>

#include "http/message.h"
#include "orchestrator/route_context.h"
#include "orchestrator/storefront/site.h"

namespace bookstore::orchestrator {

// Returns `context.site`. Without --public-url, the origin comes from the request's Host header and
// a trusted proxy's X-Forwarded-Proto.
Site site_for(const RouteContext& context, const http::Request& request);

// Adds cache headers to a response that was built with site_for(), and turns a 200 into a 304 if
// the client's copy is current. A response that depends on the Host header, which the client
// chooses, is kept out of shared caches.
http::Response site_response(const RouteContext& context, const http::Request& request,
                             http::Response response);

}  // namespace bookstore::orchestrator
