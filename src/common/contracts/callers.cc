#include "contracts/callers.h"

#include <algorithm>

namespace bookstore::contracts {
namespace {

constexpr std::string_view kDomain = ".bookstore.internal";

}  // namespace

std::string certificate_name(std::string_view role) {
  return std::string(role) + std::string(kDomain);
}

std::string_view role_of(std::string_view certificate_name) {
  if (!certificate_name.ends_with(kDomain)) return {};
  certificate_name.remove_suffix(kDomain.size());
  const auto* found = std::find(kRoles.begin(), kRoles.end(), certificate_name);
  return found == kRoles.end() ? std::string_view() : *found;
}

}  // namespace bookstore::contracts
