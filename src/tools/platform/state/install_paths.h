#pragma once

#include <filesystem>

namespace bookstore::platform {

// Returns the folder of the running executable, which also holds the service binaries.
std::filesystem::path binary_folder();
// Returns the project root: BOOKSTORE_ROOT, which the `bookstore` script sets, or else the third
// parent of the binary folder (<root>/build/<preset>/bin).
std::filesystem::path project_root();

// Returns the folder of the built web pages.
std::filesystem::path pages_folder();
// Returns true if the web pages are built. Without them, the platform serves only the API.
bool has_pages();

// Returns the default for --state: `var` in the project root, regardless of the working directory.
std::filesystem::path default_state_folder();

}  // namespace bookstore::platform
