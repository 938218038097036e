#pragma once

#include <string>
#include <string_view>

#include "absl/status/statusor.h"

namespace bookstore::markup {

// Converts CommonMark to an HTML fragment with libcmark. Links with schemes such as javascript:
// lose their target. Relative links are resolved against `base_url`, an absolute URL that ends in a
// slash, unless it is empty. Pure.
//
// Returns InvalidArgument, starting with "LINE: ", for invalid UTF-8 and for raw HTML, which the
// library would otherwise drop without notice.
absl::StatusOr<std::string> markdown_to_html(std::string_view markdown,
                                             const std::string& base_url = "");

// Converts CommonMark to plain text without its markup. Keeps the numbers of lists, and writes the
// target of a link after its text. `base_url` is as above. Pure.
std::string markdown_to_text(std::string_view markdown, const std::string& base_url = "");

}  // namespace bookstore::markup
