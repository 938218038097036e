#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "json/json.h"

namespace bookstore::embedding {

// A parsed JSON configuration file of a model folder, with typed accessors. All errors are
// InvalidArgument and start with the file name. Immutable and thread-safe.
class ConfigFile {
 public:
  static absl::StatusOr<ConfigFile> parse(std::string name, std::string_view text);

  // Return nullopt if the member is missing or null, and an error if it has the wrong type.
  absl::StatusOr<std::optional<bool>> flag(const char* key) const;
  absl::StatusOr<std::optional<std::string>> string(const char* key) const;
  absl::StatusOr<std::optional<double>> number(const char* key) const;
  // Returns nullptr if the member is missing or null.
  const json::Value* find(const char* key) const;

  const json::Value& value() const { return value_; }
  // Returns InvalidArgument with `message`, prefixed by the file name.
  absl::Status error(std::string_view message) const;

 private:
  ConfigFile(std::string name, json::Value value)
      : name_(std::move(name)), value_(std::move(value)) {}

  std::string name_;
  json::Value value_;
};

}  // namespace bookstore::embedding
