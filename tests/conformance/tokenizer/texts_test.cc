#include "tests/conformance/tokenizer/texts.h"

#include <gtest/gtest.h>

#include <set>

#include "base/text/utf8.h"
#include "embedding/tokenizer/unicode.h"

namespace bookstore::conformance {
namespace {

const std::vector<std::string> kShopTokens = {"[PAD]", "[UNK]", "a", "book", "##shop", "é"};

TEST(TokenizerTexts, TextDependsOnlyOnSeedAndNumber) {
  const TokenizerTexts once(kShopTokens, 7), again(kShopTokens, 7), other(kShopTokens, 8);
  std::set<std::string> distinct;
  size_t changed = 0;
  for (uint64_t number = 0; number < 500; ++number) {
    const std::string text = once.text(number);
    EXPECT_EQ(text, again.text(number));
    changed += text != other.text(number);
    distinct.insert(text);
  }
  EXPECT_GT(changed, 450u);
  EXPECT_GT(distinct.size(), 450u);
}

TEST(TokenizerTexts, TextsAreValidUtf8AndCoverEdgeCases) {
  const TokenizerTexts texts(kShopTokens, 1);
  size_t special = 0, mark = 0, joiner = 0, cjk = 0, private_use = 0, long_line = 0, control = 0;
  for (uint64_t number = 0; number < 4000; ++number) {
    const std::string text = texts.text(number);
    const std::u32string points = base::utf8::decode(text);
    std::string back;
    for (const char32_t c : points) base::utf8::append(c, back);
    EXPECT_EQ(back, text) << number;
    special += text.find("[SEP]") != text.npos;
    mark += points.find(U'\x301') != points.npos;
    joiner += points.find(U'\x200D') != points.npos;
    control += points.find(U'\x1B') != points.npos;
    for (const char32_t c : points) {
      cjk += embedding::is_cjk(c);
      private_use += c >= 0xE000 && c <= 0xF8FF;
    }
    long_line += points.size() > 1000;
  }
  for (const size_t count : {special, mark, joiner, cjk, private_use, long_line, control}) {
    EXPECT_GT(count, 10u);
  }
}

TEST(TokenizerTexts, EscapeTextEscapesAllButPrintableAscii) {
  EXPECT_EQ(escape_text("a b\\\u00e9\u200d\n"), "a b\\u{5c}\\u{e9}\\u{200d}\\u{a}");
}

}  // namespace
}  // namespace bookstore::conformance
