// Fuzzes check_card(). The result must be deterministic, errors must not contain the card number,
// and an accepted number must have a valid length and check digit.
#include <cstdint>
#include <cstring>
#include <string>
#include <string_view>

#include "expect.h"
#include "validation/card.h"

namespace {

using bookstore::validation::Card;
using bookstore::validation::CardVerdict;

// The first 12 bytes of the input supply these fields. The card number follows up to a NUL byte,
// and the rest is the holder name.
struct Input {
  uint32_t month = 0;
  uint32_t year = 0;
  uint32_t cvc_length = 0;
  int64_t now_ms = 0;
};

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  Input input;
  if (size < 12) return 0;
  uint16_t small[4];
  std::memcpy(small, data, sizeof small);
  input.month = small[0];
  input.year = small[1];
  input.cvc_length = small[2] % 8;
  uint32_t days = 0;
  std::memcpy(&days, data + 8, sizeof days);
  input.now_ms = int64_t{days % 365'000} * 86'400'000;
  const std::string_view rest(reinterpret_cast<const char*>(data) + 12, size - 12);
  const std::string number(rest.substr(0, rest.find('\0')));
  const std::string name(number.size() == rest.size() ? std::string_view()
                                                      : rest.substr(number.size() + 1));
  const Card card{.number = number,
                  .expiry_month = input.month,
                  .expiry_year = input.year,
                  .cvc_length = input.cvc_length,
                  .holder_name = name};
  const CardVerdict verdict = check_card(card, input.now_ms);
  const CardVerdict again = check_card(card, input.now_ms);
  FUZZ_EXPECT(verdict.errors.size() == again.errors.size());
  const bool number_like =
      number.size() >= 6 && number.find_first_not_of("0123456789") == std::string::npos;
  bool number_failed = false;
  for (size_t i = 0; i < verdict.errors.size(); ++i) {
    FUZZ_EXPECT(verdict.errors[i] == again.errors[i]);
    // Arbitrary input can match a word of an error message, so only digit strings are checked.
    FUZZ_EXPECT(!number_like || verdict.errors[i].detail.find(number) == std::string_view::npos);
    number_failed |= verdict.errors[i].pointer == "/card/number";
  }
  if (!number_failed) {
    const auto* range = bookstore::validation::find_iin_range(number);
    const bool luhn = bookstore::validation::luhn_valid(number);
    FUZZ_EXPECT(number.size() >= 12 && number.size() <= 19);
    FUZZ_EXPECT(range != nullptr ? range->allows_length(number.size()) : luhn);
    FUZZ_EXPECT(range == nullptr || !range->brand->luhn || luhn);
    FUZZ_EXPECT(verdict.brand == (range == nullptr ? "" : range->brand->name));
  }
  return 0;
}
