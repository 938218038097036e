#pragma once

#include <string>
#include <string_view>

#include "process/options.h"

namespace bookstore::process {

// Returns the vector clock host of the instance `name` of the service `role`, such as "fraud". The
// result is `role` or starts with "ROLE-", by which timelines recognise the service, and has room
// for a suffix of five characters such as "#c12". A name that is too long or has other characters
// than [a-z0-9_-], such as most pod names, is replaced with a hash of five characters.
std::string clock_host(std::string_view role, std::string_view name);

// Returns clock_host() for --clock-host, and logs the result if it differs from the given name.
std::string read_clock_host(const Options& options, std::string_view role);

}  // namespace bookstore::process
