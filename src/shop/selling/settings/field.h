#pragma once

#include <toml++/toml.h>

#include <cstdint>
#include <initializer_list>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/status.h"
#include "base/clock.h"

namespace bookstore::selling {

// A value of a TOML document, possibly absent, with its position for error messages.
//
// An accessor that finds an absent or invalid value records an error and returns an empty value.
// Only the document's first error is kept, so a caller can read everything and then check once.
class Field {
 public:
  // Returns the root. The arguments must outlive all fields; `error` receives the first error.
  Field(const toml::table& document, const std::string& file, absl::Status& error)
      : node_(&document), file_(&file), error_(&error) {}

  bool present() const { return node_ != nullptr; }
  bool is_table() const { return present() && node_->is_table(); }
  const std::string& key() const { return key_; }
  Field operator[](std::string_view key) const;

  // Records the error "FILE:LINE: FIELD: message".
  void fail(const std::string& message) const;

  // Requires a table that has no other keys than `known`.
  void allow_keys(std::initializer_list<std::string_view> known) const;
  // Return the 1 to `count_max` members of a table or elements of an array.
  std::vector<Field> members(size_t count_max) const;
  std::vector<Field> elements(size_t count_max) const;

  bool flag() const;
  int64_t integer(int64_t min, int64_t max) const;
  // Returns one line of 1 to `bytes_max` bytes.
  std::string text(size_t bytes_max = 300) const;
  std::string choice(const std::vector<std::string_view>& choices) const;
  // Returns a quoted decimal number such as "3.95", multiplied by 10^`decimals`. TOML's own
  // fractions are binary floating-point numbers, so they are rejected.
  int64_t decimal(int decimals, int64_t max) const;
  // Returns a date, which starts at midnight in `time_zone`, or a time with an offset.
  base::WallMs time_ms(const std::string& time_zone) const;

 private:
  Field child(const toml::node* node, std::string key, std::string path) const;
  void expected(const std::string& what) const;

  const toml::node* node_;
  const std::string* file_;
  absl::Status* error_;
  std::string key_, path_;
  uint32_t line_ = 1;  // Of the enclosing table if the value is absent.
};

}  // namespace bookstore::selling
