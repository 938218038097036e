#include "validation/card.h"

#include <algorithm>

#include "base/text/utf8.h"
#include "validation/card_brand.h"
#include "validation/text.h"

namespace bookstore::validation {
namespace {

constexpr base::DurationMs kHourMs = 3'600'000;
constexpr size_t kNumberDigitsMin = 12;  // The shortest Maestro numbers.
constexpr size_t kNumberDigitsMax = 19;  // ISO/IEC 7812-1
constexpr int kYearsAheadMax = 20;
constexpr size_t kHolderNameCharactersMax = 200;
// A name with more digits is probably a card number in the wrong field and must not be passed on.
constexpr int kHolderNameDigitsMax = 7;

constexpr FieldError kNumberRequired{"/card/number", "required", "The card number is required."};
constexpr FieldError kNumberNotDigits{"/card/number", "not_digits",
                                      "The card number must contain only digits."};
constexpr FieldError kNumberUnknownBrand{"/card/number", "unknown_brand",
                                         "No payment card begins with a zero."};
constexpr FieldError kNumberWrongLength{
    "/card/number", "wrong_length",
    "The card number has the wrong length. Check for a missing or repeated digit."};
constexpr FieldError kNumberLuhn{"/card/number", "luhn_failed",
                                 "The card number is not valid. Check for a mistyped digit."};
constexpr FieldError kMonthOutOfRange{"/card/expiry_month", "out_of_range",
                                      "The month must be from 1 to 12."};
constexpr FieldError kYearOutOfRange{"/card/expiry_year", "out_of_range",
                                     "The year must have four digits, such as 2030."};
constexpr FieldError kMonthExpired{"/card/expiry_month", "expired", "The card has expired."};
constexpr FieldError kYearExpired{"/card/expiry_year", "expired", "The card has expired."};
constexpr FieldError kPaymentMethodExpired{"/payment/method", "expired", "The card has expired."};
constexpr FieldError kYearTooFar{"/card/expiry_year", "too_far_ahead",
                                 "No card is valid for that long."};
constexpr FieldError kCvcRequired{"/card/cvc", "required", "The security code is required."};
constexpr FieldError kCvcWrongLength{"/card/cvc", "wrong_length",
                                     "The security code has three digits, or four on American "
                                     "Express cards."};
constexpr FieldError kNameTooLong{"/card/name", "too_long", "The name is too long."};
constexpr FieldError kNameInvalid{"/card/name", "invalid",
                                  "Enter the name as it appears on the card."};

bool all_digits(std::string_view text) {
  return std::all_of(text.begin(), text.end(), [](char c) { return c >= '0' && c <= '9'; });
}

// `range` is null for an unknown brand, which may have any standard length. Card networks add IIN
// ranges every month, so the payment provider decides whether it accepts such a card.
bool is_valid_length(size_t digits, const IinRange* range) {
  if (digits < kNumberDigitsMin || digits > kNumberDigitsMax) return false;
  return range == nullptr || range->allows_length(digits);
}

void check_number(std::string_view number, const IinRange*& range, FieldErrors& errors) {
  if (number.empty()) {
    errors.push_back(kNumberRequired);
  } else if (!all_digits(number)) {
    errors.push_back(kNumberNotDigits);
  } else if (number.front() == '0') {
    errors.push_back(kNumberUnknownBrand);  // ISO/IEC 7812-1 assigns 0 to no card issuer.
  } else if (range = find_iin_range(number); !is_valid_length(number.size(), range)) {
    errors.push_back(kNumberWrongLength);
  } else if ((range == nullptr || range->brand->luhn) && !luhn_valid(number)) {
    errors.push_back(kNumberLuhn);
  }
}

// Converts a year and month to one comparable number.
constexpr int month_index(int year, int month) {
  return year * 12 + month;
}
int month_index(base::WallMs wall_ms) {
  const base::CivilTime civil = base::civil_from_wall(wall_ms);
  return month_index(civil.year, civil.month);
}

void check_expiry(uint32_t month, uint32_t year, base::WallMs now_ms, FieldErrors& errors) {
  const bool month_ok = month >= 1 && month <= 12;
  if (!month_ok) errors.push_back(kMonthOutOfRange);
  const uint32_t full_year = year < 100 ? 2000 + year : year;
  if (full_year < 2000 || full_year > 2999) return errors.push_back(kYearOutOfRange);
  const int card_year = static_cast<int>(full_year);
  // Time zones range from UTC-12 to UTC+14. If the month is invalid, the year is checked with the
  // most favourable month. The date at UTC+14 is computed only for a card that seems too far ahead.
  const int earliest = month_index(now_ms - 12 * kHourMs);
  const int card_month = static_cast<int>(month);
  const int first_month = month_index(card_year, month_ok ? card_month : 1);
  constexpr int kMonthsAheadMax = 12 * kYearsAheadMax;
  if (month_index(card_year, month_ok ? card_month : 12) < earliest) {
    const bool year_expired = month_index(card_year, 12) < earliest;
    errors.push_back(year_expired ? kYearExpired : kMonthExpired);
  } else if (first_month > earliest + kMonthsAheadMax &&
             first_month > month_index(now_ms + 14 * kHourMs) + kMonthsAheadMax) {
    errors.push_back(kYearTooFar);
  }
}

void check_cvc(uint32_t length, const IinRange* range, FieldErrors& errors) {
  if (length == 0) return errors.push_back(kCvcRequired);
  const bool valid = range != nullptr ? length == static_cast<uint32_t>(range->brand->cvc_length)
                                      : length == 3 || length == 4;
  if (!valid) errors.push_back(kCvcWrongLength);
}

void check_holder_name(std::string_view name, FieldErrors& errors) {
  if (name.empty()) return;
  if (base::utf8::count(name) > kHolderNameCharactersMax) {
    errors.push_back(kNameTooLong);
  } else if (has_control_characters(name) || name.find_first_not_of(" -0123456789") == name.npos ||
             std::count_if(name.begin(), name.end(), is_digit) > kHolderNameDigitsMax) {
    errors.push_back(kNameInvalid);
  }
}

}  // namespace

bool luhn_valid(std::string_view number) {
  constexpr int kDoubledDigitSum[] = {0, 2, 4, 6, 8,
                                      1, 3, 5, 7, 9};  // Digit sum of twice the index.
  int sum = 0;
  size_t i = number.size();
  for (; i >= 2; i -= 2) sum += number[i - 1] - '0' + kDoubledDigitSum[number[i - 2] - '0'];
  if (i == 1) sum += number[0] - '0';
  return !number.empty() && sum % 10 == 0;
}

std::string_view last_four_digits(std::string_view number) {
  const bool possible = is_valid_length(number.size(), nullptr) && all_digits(number);
  return possible ? number.substr(number.size() - 4) : std::string_view();
}

CardVerdict check_card(const Card& card, base::WallMs now_ms) {
  CardVerdict verdict;
  if (card.held_by_provider) {
    FieldErrors expiry;
    check_expiry(card.expiry_month, card.expiry_year, now_ms, expiry);
    // The provider has accepted the date, but possibly long ago.
    for (const FieldError& error : expiry)
      if (error.code == kPaymentMethodExpired.code) verdict.errors.push_back(kPaymentMethodExpired);
    return verdict;
  }
  const IinRange* range = nullptr;
  check_number(card.number, range, verdict.errors);
  check_expiry(card.expiry_month, card.expiry_year, now_ms, verdict.errors);
  check_cvc(card.cvc_length, range, verdict.errors);
  check_holder_name(card.holder_name, verdict.errors);
  if (range != nullptr) verdict.brand = range->brand->name;
  return verdict;
}

}  // namespace bookstore::validation
