#pragma once

#include <optional>
#include <string>
#include <vector>

#include "http/message.h"
#include "orchestrator/storefront/page_html.h"
#include "shop/settings/settings.h"

// The pages imprint, terms, privacy and returns. All functions are pure.
namespace bookstore::orchestrator {

inline constexpr char kLegalPagePattern[] = "/legal/{id}";

// Returns the ids of the pages that the owner has written, in the order of their links.
std::vector<std::string> legal_page_ids(const shop::Settings& shop);

// Returns the path of a page, without the base path.
std::string legal_page_path(const std::string& id);

// Returns the owner's text, the seller's contact and links to the other pages, or nullopt if there
// is no such page. The query parameter `language`, or else Accept-Language, selects a translation.
std::optional<HtmlPage> legal_page_html(const PageSettings& settings, const shop::Settings& shop,
                                        const std::string& id, const http::Request& request);

}  // namespace bookstore::orchestrator
