#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "base/clock.h"
#include "documents/shop.h"
#include "money/money.h"

namespace bookstore::documents {

// Formats values with the `format.` texts of one language. Immutable and thread-safe.
class Formats {
 public:
  // If `language` has no texts, uses the default language of the legal pages, or else English.
  // `shop.templates` must outlive this object.
  Formats(const Shop& shop, std::string_view language);

  const std::string& language() const { return language_; }
  std::string text(std::string_view key) const { return templates_.text(language_, key); }

  // Requires an amount that is not negative.
  std::string money(const money::Money& amount) const;
  std::string percent(int32_t basis_points) const;
  // Returns the date in UTC.
  std::string date(base::WallMs time_ms) const;

 private:
  // Replaces the separators of a number such as "1234.50".
  std::string number(std::string digits) const;

  const Templates& templates_;
  std::string language_ = "en";
};

// Returns "7" for 700 and "5.5" for 550.
std::string percent_digits(int32_t basis_points);

}  // namespace bookstore::documents
