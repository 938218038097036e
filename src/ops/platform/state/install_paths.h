#pragma once

#include <filesystem>

// Locates the programs and their data, both in a source tree and in a tree that `cmake --install`
// wrote (base/installation.h).
namespace bookstore::platform {

// Returns the folder of the running executable.
std::filesystem::path binary_folder();
// Returns the folder of the services' executables.
std::filesystem::path service_folder();
// Returns the folder that contains `db` and `data`. If installed, that is PREFIX/share/bookstore.
// Otherwise it is BOOKSTORE_ROOT, which the `bookstore` script sets, or else the third parent of
// the binary folder (<root>/build/<preset>/bin).
std::filesystem::path project_root();

// Returns the folder of the built web pages.
std::filesystem::path pages_folder();
// Returns true if the web pages are built. Without them, the platform serves only the API.
bool has_pages();

// Returns the default for --state, regardless of the working directory: `var` in a source tree, and
// `bookstore` in the user's XDG state folder if installed.
std::filesystem::path default_state_folder();

}  // namespace bookstore::platform
