#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/clock.h"
#include "base/random.h"

namespace bookstore::selling {

inline constexpr size_t kVoucherCodeLengthMin = 6;
inline constexpr size_t kVoucherCodeLengthMax = 32;
// A claim counts up to this many orders while it holds the voucher's lock.
inline constexpr int64_t kVoucherUsesMax = 100'000;
inline constexpr size_t kExcludedBooksMax = 500;

// A discount that a shopper obtains with a code. Exactly one of `amount_minor` and
// `percentage_basis_points` is above 0.
struct Voucher {
  std::string code;  // As returned by normalise_voucher_code().
  // The currency of `amount_minor` and `minimum_minor`. Empty only for a percentage without a
  // minimum, which applies in every currency.
  std::string currency;
  int64_t amount_minor = 0;
  int32_t percentage_basis_points = 0;  // 1,000 is 10%.
  int64_t minimum_minor = 0;            // Of all lines, before the discount.
  std::optional<base::WallMs> expires_at_ms = {};
  std::optional<int64_t> uses_max = {};
  std::vector<std::string> excluded_book_ids = {};
  bool used_only = false;  // Excludes new copies, whose price may be fixed by law.
  bool disabled = false;
  // Orders that name the voucher and are not rejected, failed or canceled, when it was read. This
  // is advisory: only the claim of an order decides whether a use is left.
  int64_t uses = 0;
};

// Returns `text` in upper case and without surrounding spaces, or nullopt if no voucher can have
// that code. A code consists of the letters A to Z, digits, "-" and "_".
std::optional<std::string> normalise_voucher_code(std::string_view text);

// Returns a code with 60 random bits and without the easily confused characters 0, O, 1 and I.
std::string make_voucher_code(base::Random& random);

}  // namespace bookstore::selling
