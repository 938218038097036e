#include "selling/vouchers/voucher.h"

#include <algorithm>

#include "absl/strings/ascii.h"

namespace bookstore::selling {

std::optional<std::string> normalise_voucher_code(std::string_view text) {
  std::string code(text);
  absl::StripAsciiWhitespace(&code);
  absl::AsciiStrToUpper(&code);
  const auto is_allowed = [](char c) {
    return absl::ascii_isalnum(static_cast<unsigned char>(c)) || c == '-' || c == '_';
  };
  if (code.size() < kVoucherCodeLengthMin || code.size() > kVoucherCodeLengthMax ||
      !std::ranges::all_of(code, is_allowed))
    return std::nullopt;
  return code;
}

std::string make_voucher_code(base::Random& random) {
  constexpr std::string_view kAlphabet = "23456789ABCDEFGHJKLMNPQRSTUVWXYZ";
  std::string code(12, ' ');
  for (char& character : code) character = kAlphabet[random.below(kAlphabet.size())];
  return code;
}

}  // namespace bookstore::selling
