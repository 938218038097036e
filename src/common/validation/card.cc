#include "validation/card.h"

#include <algorithm>
#include <array>
#include <initializer_list>
#include <iterator>

#include "base/text/utf8.h"
#include "validation/text.h"

namespace bookstore::validation {
namespace {

constexpr uint32_t lengths(std::initializer_list<int> values) {
  uint32_t mask = 0;
  for (const int value : values) mask |= 1u << value;
  return mask;
}

constexpr Brand kVisa{"visa", 3, true};
constexpr Brand kMastercard{"mastercard", 3, true};
constexpr Brand kAmex{"amex", 4, true};
constexpr Brand kDiscover{"discover", 3, true};
constexpr Brand kDiners{"diners", 3, true};
constexpr Brand kJcb{"jcb", 3, true};
constexpr Brand kUnionPay{"unionpay", 3, false};
constexpr Brand kMaestro{"maestro", 3, true};
constexpr Brand kMir{"mir", 3, true};
constexpr Brand kElo{"elo", 3, true};
constexpr Brand kHiper{"hiper", 3, true};
constexpr Brand kHipercard{"hipercard", 3, true};
constexpr Brand kRuPay{"rupay", 3, true};
constexpr Brand kTroy{"troy", 3, true};
constexpr Brand kVerve{"verve", 3, true};
constexpr Brand kNaranja{"naranja", 3, true};

constexpr uint32_t k16 = lengths({16});
constexpr uint32_t k16To19 = lengths({16, 17, 18, 19});
// Visa issued 13-digit numbers until the 1990s, and some public test numbers still have that
// length.
constexpr uint32_t kVisaLengths = lengths({13, 16, 18, 19});
constexpr uint32_t kAmexLengths = lengths({15});
constexpr uint32_t kDinersLengths = lengths({14, 15, 16, 17, 18, 19});
constexpr uint32_t kHipercardLengths = lengths({16, 19});
// 2131 and 1800 are JCB's old fifteen-digit numbers.
constexpr uint32_t kJcbOldLengths = lengths({15, 16, 17, 18, 19});
constexpr uint32_t kUnionPayLengths = lengths({14, 15, 16, 17, 18, 19});
constexpr uint32_t kMaestroLengths = lengths({12, 13, 14, 15, 16, 17, 18, 19});
constexpr uint32_t kVerveLengths = lengths({16, 18, 19});

constexpr auto kRanges = std::to_array<IinRange>({
// clang-format off
#include "validation/iin_ranges.inc"
    // clang-format on
});

constexpr size_t kPrefixDigitsMax = 8;  // IIN length since 2022 (ISO/IEC 7812-1).

constexpr bool sorted_without_overlap() {
  for (size_t i = 0; i < kRanges.size(); ++i) {
    if (kRanges[i].from > kRanges[i].to) return false;
    if (i == 0) continue;
    const IinRange& before = kRanges[i - 1];
    if (before.digits < kRanges[i].digits) return false;
    if (before.digits == kRanges[i].digits && before.to >= kRanges[i].from) return false;
  }
  return true;
}
static_assert(sorted_without_overlap(), "IIN ranges must be sorted and must not overlap");

// The ranges flattened into disjoint intervals of eight-digit prefixes, for binary search. An
// interval extends to the start of the next and points to the most specific range that covers it.
struct Interval {
  uint32_t start;
  const IinRange* range;  // Null if no range covers the interval.
};

constexpr uint32_t scaled(uint32_t prefix, int digits) {
  for (; digits < static_cast<int>(kPrefixDigitsMax); ++digits) prefix *= 10;
  return prefix;
}

constexpr auto starts() {
  std::array<uint32_t, 2 * kRanges.size() + 1> all{};
  size_t size = 1;  // The first interval starts at zero.
  for (const IinRange& range : kRanges) {
    all[size++] = scaled(range.from, range.digits);
    all[size++] = scaled(range.to + 1, range.digits);
  }
  std::sort(all.begin(), all.end());
  return all;
}

constexpr const IinRange* most_specific(uint32_t eight_digits) {
  for (const IinRange& range : kRanges) {  // Longest prefixes come first.
    if (scaled(range.from, range.digits) <= eight_digits &&
        eight_digits < scaled(range.to + 1, range.digits)) {
      return &range;
    }
  }
  return nullptr;
}

// A boundary shared by two ranges yields an empty interval, which the search never returns.
constexpr auto kIntervals = [] {
  constexpr auto kStarts = starts();
  std::array<Interval, kStarts.size()> intervals{};
  for (size_t i = 0; i < kStarts.size(); ++i) {
    intervals[i] = {kStarts[i], most_specific(kStarts[i])};
  }
  return intervals;
}();

}  // namespace

std::span<const IinRange> iin_ranges() {
  return kRanges;
}

const IinRange* find_iin_range(std::string_view number) {
  const size_t digits = std::min(number.size(), kPrefixDigitsMax);
  uint32_t prefix = 0;
  for (size_t i = 0; i < digits; ++i) prefix = prefix * 10 + static_cast<uint32_t>(number[i] - '0');
  const auto after = std::upper_bound(
      kIntervals.begin(), kIntervals.end(), scaled(prefix, static_cast<int>(digits)),
      [](uint32_t value, const Interval& interval) { return value < interval.start; });
  return std::prev(after)->range;
}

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
