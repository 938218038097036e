#include "http/response.h"

#include <algorithm>

#include "absl/strings/match.h"
#include "base/status.h"

namespace bookstore::http {

bool header_names_equal(std::string_view a, std::string_view b) {
  return absl::EqualsIgnoreCase(base::absl_view(a), base::absl_view(b));
}

void Headers::add(std::string name, std::string value) {
  fields_.emplace_back(std::move(name), std::move(value));
}

void Headers::set(std::string_view name, std::string value) {
  std::erase_if(fields_, [&](const auto& field) { return header_names_equal(field.first, name); });
  fields_.emplace_back(std::string(name), std::move(value));
}

std::string_view Headers::get(std::string_view name) const {
  for (const auto& [field, value] : fields_) {
    if (header_names_equal(field, name)) return value;
  }
  return {};
}

bool Headers::has(std::string_view name) const {
  return count(name) > 0;
}

size_t Headers::count(std::string_view name) const {
  return static_cast<size_t>(std::count_if(fields_.begin(), fields_.end(), [&](const auto& field) {
    return header_names_equal(field.first, name);
  }));
}

}  // namespace bookstore::http
