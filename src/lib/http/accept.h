#pragma once

#include <optional>
#include <string>
#include <vector>

#include "http/message.h"

namespace bookstore::http {

// Returns true if the Accept-Encoding headers (RFC 9110, 12.5.3) allow a content coding, such as
// "gzip", and do not prefer identity. Returns false without the header, because simple scripts do
// not decompress responses.
bool accepts_encoding(const Headers& headers, std::string_view wanted);

// Returns the one of `languages`, such as "de", that the Accept-Language header (RFC 9110, 12.5.4)
// ranks highest, or nullopt if it lists none. A range with a region, such as "de-AT", also matches.
std::optional<std::string> preferred_language(const Headers& headers,
                                              const std::vector<std::string>& languages);

}  // namespace bookstore::http
