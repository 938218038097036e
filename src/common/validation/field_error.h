#pragma once

#include <array>
#include <cstddef>
#include <string_view>

#include "base/check.h"

namespace bookstore::validation {

// A validation error for one field of POST /v1/checkout. `pointer` is an RFC 6901 JSON pointer into
// the request body or into one of its addresses, `code` is stable, and `detail` is a message for
// the shopper. All three are static strings and never contain the input.
struct FieldError {
  std::string_view pointer;
  std::string_view code;
  std::string_view detail;

  friend bool operator==(const FieldError&, const FieldError&) = default;
};

// The errors of one check, in the order in which they were found. Stores pointers to static
// FieldError constants in an inline array, so it does not allocate. Not thread-safe.
class FieldErrors {
 public:
  // A field has at most one error, and no check has more fields than an address plus a customer.
  static constexpr size_t kMax = 12;

  // `error` must outlive this object. CHECK-fails beyond kMax errors.
  void push_back(const FieldError& error) {
    BOOKSTORE_CHECK(size_ < kMax, "too many field errors for FieldErrors::kMax");
    errors_[size_++] = &error;
  }
  // Only the address is stored, so a temporary would dangle.
  void push_back(FieldError&&) = delete;
  size_t size() const { return size_; }
  bool empty() const { return size_ == 0; }
  const FieldError& operator[](size_t position) const { return *errors_[position]; }

  class Iterator {
   public:
    explicit Iterator(const FieldError* const* position) : position_(position) {}
    const FieldError& operator*() const { return **position_; }
    Iterator& operator++() {
      ++position_;
      return *this;
    }
    friend bool operator==(const Iterator&, const Iterator&) = default;

   private:
    const FieldError* const* position_;
  };
  Iterator begin() const { return Iterator(errors_.data()); }
  Iterator end() const { return Iterator(errors_.data() + size_); }

 private:
  std::array<const FieldError*, kMax> errors_;  // The first size_ entries are valid.
  size_t size_ = 0;
};

}  // namespace bookstore::validation
