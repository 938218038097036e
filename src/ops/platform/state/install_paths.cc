#include "platform/state/install_paths.h"

#include <cstdlib>

#include "base/installation.h"

namespace bookstore::platform {
namespace {

bool is_installed() {
  return !base::install_prefix().empty();
}

std::filesystem::path user_state_folder() {
  if (const char* state = std::getenv("XDG_STATE_HOME"); state != nullptr && *state == '/')
    return state;
  const char* const home = std::getenv("HOME");
  return std::filesystem::path(home != nullptr ? home : "/") / ".local/state";
}

}  // namespace

std::filesystem::path binary_folder() {
  return std::filesystem::read_symlink("/proc/self/exe").parent_path();
}

std::filesystem::path service_folder() {
  return is_installed() ? base::install_prefix() / "libexec/bookstore" : binary_folder();
}

std::filesystem::path project_root() {
  if (is_installed()) return base::install_prefix() / "share/bookstore";
  if (const char* root = std::getenv("BOOKSTORE_ROOT"); root != nullptr) return root;
  return binary_folder().parent_path().parent_path().parent_path();
}

std::filesystem::path pages_folder() {
  return project_root() / (is_installed() ? "web" : "build/web");
}

bool has_pages() {
  std::error_code ignored;
  return std::filesystem::exists(pages_folder() / "routes.json", ignored);
}

std::filesystem::path default_state_folder() {
  if (is_installed()) return user_state_folder() / "bookstore";
  std::error_code ignored;
  const bool in_project_root = std::filesystem::equivalent(project_root(), ".", ignored);
  return in_project_root ? std::filesystem::path("var") : project_root() / "var";
}

}  // namespace bookstore::platform
