#pragma once

#include <functional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"

namespace bookstore::platform {

// Runs a program with BOOKSTORE_TEST_DATABASE set to a private PostgreSQL that is made for it and
// goes with it. The exit code is the program's.
int with_database(const std::vector<std::string>& command);

// The same for work of this process: it gets the URL of an empty database.
absl::StatusOr<int> beside_database(
    const std::function<absl::StatusOr<int>(const std::string& url)>& work);

}  // namespace bookstore::platform
