#include "selling/vouchers/voucher.h"

#include <gtest/gtest.h>

#include <set>

namespace bookstore::selling {
namespace {

TEST(VoucherCode, IgnoresCaseAndSurroundingSpaces) {
  EXPECT_EQ(normalise_voucher_code(" spring-25_a\n"), "SPRING-25_A");
  EXPECT_EQ(normalise_voucher_code("save10"), "SAVE10");
  EXPECT_EQ(normalise_voucher_code(std::string(32, 'a')), std::string(32, 'A'));
}

TEST(VoucherCode, RejectsWrongLengthAndOtherCharacters) {
  for (const std::string& text : std::vector<std::string>{
           "", " SAVE5 ", std::string(33, 'A'), "TEN OFF", "GRÜSSE", std::string("SAVE10\0", 7)})
    EXPECT_EQ(normalise_voucher_code(text), std::nullopt) << text;
}

TEST(VoucherCode, GeneratedCodesAreValidDistinctAndUse32Characters) {
  base::SeededRandom random(1);
  std::set<std::string> codes;
  std::set<char> characters;
  for (int i = 0; i < 1'000; ++i) {
    const std::string code = make_voucher_code(random);
    ASSERT_EQ(normalise_voucher_code(code), code);
    ASSERT_EQ(code.size(), 12u);
    ASSERT_EQ(code.find_first_of("0O1I"), std::string::npos) << code;
    codes.insert(code);
    characters.insert(code.begin(), code.end());
  }
  EXPECT_EQ(codes.size(), 1'000u);
  EXPECT_EQ(characters.size(), 32u);
}

}  // namespace
}  // namespace bookstore::selling
