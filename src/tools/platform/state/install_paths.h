#pragma once

#include <filesystem>

namespace bookstore::platform {

// Where the binaries lie: the folder of the running program.
std::filesystem::path binary_folder();
// The project: BOOKSTORE_ROOT, which the script sets, else three folders above the binary
// (<root>/build/<preset>/bin).
std::filesystem::path project_root();

// Where the build puts the web pages, and whether it has: a platform serves its API without them.
std::filesystem::path pages_folder();
bool has_pages();

// Where the platform keeps its data unless --state says otherwise: `var` of the project, from
// whatever folder the command is given.
std::filesystem::path default_state_folder();

}  // namespace bookstore::platform
