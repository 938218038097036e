#pragma once

#include <string>
#include <vector>

#include "http/message.h"

namespace bookstore::http {

// Whether the Accept fields of a request (RFC 9110, 12.5.1) let an answer of one of these media
// types through: of the ranges that match a type the most specific decides, and q=0 forbids. No
// Accept accepts everything; a range that cannot be read accepts nothing.
bool acceptable(const Headers& headers, const std::vector<std::string>& media_types);

// Whether the Accept-Encoding fields (RFC 9110, 12.5.3) name gzip, and do not like the body better
// as it is. Who says nothing gets it as it is: scripts read the bytes they get.
bool wants_gzip(const Headers& headers);

}  // namespace bookstore::http
