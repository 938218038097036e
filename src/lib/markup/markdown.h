#pragma once

#include <string>
#include <string_view>

#include "absl/status/statusor.h"

namespace bookstore::markup {

// Converts CommonMark to an HTML fragment with libcmark. Links with schemes such as javascript:
// lose their target. Pure.
//
// Returns InvalidArgument, starting with "LINE: ", for invalid UTF-8 and for raw HTML, which the
// library would otherwise drop without notice.
absl::StatusOr<std::string> markdown_to_html(std::string_view markdown);

}  // namespace bookstore::markup
