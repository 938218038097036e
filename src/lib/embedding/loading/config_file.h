#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "json/json.h"

namespace bookstore::embedding {

// One JSON file of a model folder. Every error is InvalidArgument and begins with the file's name.
class ConfigFile {
 public:
  static absl::StatusOr<ConfigFile> parse(std::string name, std::string_view text);

  // Empty when the member is missing or null; an error when it has another type.
  absl::StatusOr<std::optional<bool>> flag(const char* key) const;
  absl::StatusOr<std::optional<std::string>> string(const char* key) const;
  absl::StatusOr<std::optional<double>> number(const char* key) const;
  // Null when the member is missing or null.
  const json::Value* find(const char* key) const;

  const json::Value& value() const { return value_; }
  absl::Status refuse(std::string_view what) const;

 private:
  ConfigFile(std::string name, json::Value value)
      : name_(std::move(name)), value_(std::move(value)) {}

  std::string name_;
  json::Value value_;
};

}  // namespace bookstore::embedding
