#include "platform/state/install_paths.h"

#include <cstdlib>

namespace bookstore::platform {

std::filesystem::path binary_folder() {
  return std::filesystem::read_symlink("/proc/self/exe").parent_path();
}

std::filesystem::path project_root() {
  if (const char* root = std::getenv("BOOKSTORE_ROOT"); root != nullptr) return root;
  return binary_folder().parent_path().parent_path().parent_path();
}

std::filesystem::path pages_folder() {
  return project_root() / "build" / "web";
}

bool has_pages() {
  std::error_code ignored;
  return std::filesystem::exists(pages_folder() / "routes.json", ignored);
}

std::filesystem::path default_state_folder() {
  std::error_code ignored;
  const bool in_project_root = std::filesystem::equivalent(project_root(), ".", ignored);
  return in_project_root ? std::filesystem::path("var") : project_root() / "var";
}

}  // namespace bookstore::platform
