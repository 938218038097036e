#pragma once

#include <array>
#include <cstddef>
#include <string_view>

#include "base/check.h"

namespace bookstore::transaction_verification {

// One wrong field of POST /v1/checkout. `pointer` is an RFC 6901 pointer into that body, or into
// one address of it; `code` is stable; neither they nor `detail` ever carry the value: all three
// are constants of ours.
struct FieldError {
  std::string_view pointer;
  std::string_view code;
  std::string_view detail;

  friend bool operator==(const FieldError&, const FieldError&) = default;
};

// The failed fields of one check, in the order of the checks. Lives where it is made: a check
// allocates nothing.
class FieldErrors {
 public:
  // One error a field, and no check looks at more fields than an address with its customer has.
  static constexpr size_t kMax = 12;

  void push_back(const FieldError& error) {
    BOOKSTORE_CHECK(size_ < kMax, "more failed fields than there are fields");
    errors_[size_++] = &error;
  }
  void push_back(FieldError&&) = delete;  // only constants live long enough
  size_t size() const { return size_; }
  bool empty() const { return size_ == 0; }
  const FieldError& operator[](size_t at) const { return *errors_[at]; }

  class Iterator {
   public:
    explicit Iterator(const FieldError* const* at) : at_(at) {}
    const FieldError& operator*() const { return **at_; }
    Iterator& operator++() {
      ++at_;
      return *this;
    }
    friend bool operator==(const Iterator&, const Iterator&) = default;

   private:
    const FieldError* const* at_;
  };
  Iterator begin() const { return Iterator(errors_.data()); }
  Iterator end() const { return Iterator(errors_.data() + size_); }

 private:
  std::array<const FieldError*, kMax> errors_;  // the first size_, each a constant
  size_t size_ = 0;
};

}  // namespace bookstore::transaction_verification
