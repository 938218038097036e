#pragma once

#include <string>
#include <string_view>

#include "documents/templates.h"
#include "fulfilment/record.h"
#include "http/message.h"
#include "orchestrator/route_context.h"

namespace bookstore::orchestrator {

// Returns the shop's name, URL and templates with its current settings.
documents::Shop document_shop(const RouteContext& context);

// Returns a 200 response with a printable page that may not run scripts and is not cached.
http::Response document_response(std::string html);

// Returns the receipt of a completed order: as a page if the Accept header names text/html, and as
// JSON otherwise. The query parameter `language` overrides the order's language.
http::Response receipt_response(const RouteContext& context, const http::Request& request,
                                const fulfilment::Record& record);

}  // namespace bookstore::orchestrator
