#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "catalogue/store.h"
#include "http/message.h"
#include "http/public_url.h"
#include "selling/settings/settings.h"

// Renders the HTML that crawlers, link previews and browsers without JavaScript read. The shop's
// script replaces the content. All functions are pure, and escape every value that they insert.
namespace bookstore::catalogue_routes {

// The shop's identity: the options --shop-name and --public-url.
struct Site {
  std::string name;
  http::PublicUrl url;  // The origin is empty if the option is not set.
};

// The shop's interface texts in one language, by key (web/shop/messages).
using Messages = std::map<std::string, std::string>;

// What a page depends on besides its content.
struct PageSettings {
  Site site;             // With an origin.
  std::string language;  // Of `messages`.
  const Messages& messages;
  const selling::Appearance& appearance;

  // Returns the message, or an empty string if there is none.
  std::string message(const std::string& key) const;
};

struct HtmlPage {
  std::string title = {};        // Without the shop's name. Empty for the home page.
  std::string description = {};  // Empty selects the shop's description.
  // The canonical path and query, without the base path. Empty keeps the page out of search
  // indexes.
  std::string canonical = {};
  std::optional<catalogue::CoverImage> image = {};
  std::string open_graph_type = "website";
  std::string head_html = {};
  std::string content_html = {};
  bool needs_script = true;  // Adds a request to turn on JavaScript.
};

inline constexpr char kLogoPath[] = "/logo";  // Without the base path.

// Returns the style sheet that render_html() embeds for the shop's colour, 0xRRGGBB. Text on that
// colour is black or white, of which the better has a contrast above 4.5:1 (WCAG 2.2, 1.4.3).
std::string colour_style(uint32_t colour);

// Returns the path of a book's web page, without the base path.
std::string book_page_path(const std::string& book_id);

// Returns the page of a book, with schema.org data. `available` is the number of copies, if known.
HtmlPage book_html(const PageSettings& settings, const catalogue::Book& book,
                   std::optional<int64_t> available);

// Returns a page that links to `books` and, unless it is empty, to `next_path`. Without a `title`,
// it is the home page and has the shop's introduction.
HtmlPage book_list_html(const PageSettings& settings, const std::string& title,
                        std::span<const catalogue::ListedBook> books, const std::string& next_path);

// Returns a page that shows only the message `key` and is not indexed.
HtmlPage notice_html(const PageSettings& settings, const std::string& key);

// Returns the ids of the legal pages (imprint, terms, privacy and returns) that the owner has
// written, in the order of their links.
std::vector<std::string> legal_page_ids(const selling::Settings& shop);

// Returns the path of a legal page, without the base path.
std::string legal_page_path(const std::string& id);

// Returns the owner's text, the seller's contact and links to the other pages, or nullopt if there
// is no such page. The query parameter `language`, or else Accept-Language, selects a translation.
std::optional<HtmlPage> legal_page_html(const PageSettings& settings, const selling::Settings& shop,
                                        const std::string& id, const http::Request& request);

// Replaces {{language}}, {{name}}, {{logo_or_name}}, {{base}}, {{head}} and {{content}} in
// `html_template`.
std::string render_html(const std::string& html_template, const PageSettings& settings,
                        const HtmlPage& page);

}  // namespace bookstore::catalogue_routes
