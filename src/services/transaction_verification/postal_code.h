#pragma once

#include <array>
#include <string_view>

#include "transaction_verification/country.h"
#include "transaction_verification/field_error.h"
#include "transaction_verification/postal_pattern.h"

namespace bookstore::transaction_verification {

// What a code says however it is typed: its letters, in capitals, and digits. Blanks, hyphens and
// dots are left out, and so is Japan's 〒; full-width digits are digits. "?" for what is no code.
class PlainCode {
 public:
  explicit PlainCode(std::string_view typed);
  std::string_view text() const { return {text_.data(), size_}; }

 private:
  void take(std::string_view ascii);

  std::array<char, kPostalCodeBytesMax> text_;
  size_t size_ = 0;
};

// With or without the letters of its country before it ("LV-", "D-").
bool is_postal_code_of(const AddressRule& rule, std::string_view plain_code);

// At most one error. Zeros alone mean that there is no code: people type them where a form insists.
void check_postal_code(const AddressRule& rule, std::string_view typed, std::string_view region,
                       FieldErrors& errors);

}  // namespace bookstore::transaction_verification
