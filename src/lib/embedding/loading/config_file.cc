#include "embedding/loading/config_file.h"

#include <utility>

#include "absl/strings/str_cat.h"
#include "base/status.h"

namespace bookstore::embedding {
namespace {

// A tokenizer.json with a million tokens is about 30 MB.
constexpr size_t kBytesMax = 64 << 20;

}  // namespace

absl::StatusOr<ConfigFile> ConfigFile::parse(std::string name, std::string_view text) {
  auto value = json::parse(text, {.max_bytes = kBytesMax, .round_large_numbers = true});
  if (!value.ok()) return base::annotate(value.status(), name);
  return ConfigFile(std::move(name), std::move(*value));
}

const json::Value* ConfigFile::find(const char* key) const {
  const json::Object* object = value_.if_object();
  const json::Value* member = object == nullptr ? nullptr : object->if_contains(key);
  return member == nullptr || member->is_null() ? nullptr : member;
}

absl::StatusOr<std::optional<bool>> ConfigFile::flag(const char* key) const {
  const json::Value* member = find(key);
  if (member == nullptr) return std::nullopt;
  if (!member->is_bool()) return error(absl::StrCat(key, " is not a boolean"));
  return member->get_bool();
}

absl::StatusOr<std::optional<std::string>> ConfigFile::string(const char* key) const {
  const json::Value* member = find(key);
  if (member == nullptr) return std::nullopt;
  if (!member->is_string()) return error(absl::StrCat(key, " is not a string"));
  return std::string(member->get_string());
}

absl::StatusOr<std::optional<double>> ConfigFile::number(const char* key) const {
  const json::Value* member = find(key);
  if (member == nullptr) return std::nullopt;
  if (!member->is_number()) return error(absl::StrCat(key, " is not a number"));
  return member->to_number<double>();
}

absl::Status ConfigFile::error(std::string_view message) const {
  return absl::InvalidArgumentError(absl::StrCat(name_, ": ", base::absl_view(message)));
}

}  // namespace bookstore::embedding
