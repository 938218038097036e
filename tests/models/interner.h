#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <unordered_map>
#include <vector>

namespace bookstore::models {

// Assigns one number and one stored object to each distinct canonical encoding. A model state can
// then hold small numbers instead of large production objects. References to values stay valid for
// the interner's lifetime. Not thread-safe.
template <class Value>
class Interner {
 public:
  // Returns the number for `bytes`. Calls `make()` to create the value if the bytes are new.
  template <class Make>
  uint32_t intern(const std::string& bytes, Make make) {
    const auto [found, inserted] =
        numbers_.try_emplace(bytes, static_cast<uint32_t>(values_.size()));
    if (inserted) values_.push_back(std::make_unique<const Value>(make()));
    return found->second;
  }
  const Value& operator[](uint32_t number) const { return *values_[number]; }
  size_t size() const { return values_.size(); }

 private:
  std::unordered_map<std::string, uint32_t> numbers_;
  std::vector<std::unique_ptr<const Value>> values_;
};

}  // namespace bookstore::models
