#include "validation/card_brand.h"

#include <algorithm>
#include <array>
#include <initializer_list>
#include <iterator>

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

}  // namespace bookstore::validation
