#pragma once

#include <optional>
#include <string>
#include <string_view>

// Converts HTML to plain text with the Gumbo HTML5 parser. All functions are pure.
namespace bookstore::markup {

// Returns true if `text` contains a known HTML tag or a character reference. "a < b" and
// "<unknown author>" do not.
bool looks_like_html(std::string_view text);

// Returns the text that a browser would show for the UTF-8 fragment `html`. An empty line separates
// paragraphs; <br> and list items start a line. Scripts, styles and comments are dropped. If the
// fragment has no tags that structure it, its own line breaks are kept. Reads at most 64 KiB and
// 2,000 tags, because the parser takes quadratic time on deeply nested input.
std::string html_to_text(std::string_view html);

// Returns the text of a named character reference ("eacute"), or nullopt if HTML has no such name.
std::optional<std::string> named_entity(std::string_view name);

// Escapes `text` for the content or a quoted attribute of an HTML or XML element.
std::string escape(std::string_view text);

}  // namespace bookstore::markup
