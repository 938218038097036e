#include "embedding/tokenizer/word_piece.h"

#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>

#include <string>

#include "base/text/utf8.h"
#include "embedding/tokenizer/unicode.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::embedding {
namespace {

// Returns a small vocabulary. Token ids are zero-based line numbers.
Vocabulary small_vocabulary() {
  std::string text;
  for (const char* token :
       {"[PAD]", "[UNK]",    "[CLS]", "[SEP]", "[MASK]", "a",     "book",    "shop",
        "##s",   "##shop",   "##e",   "##é",   "e",      "etude", "strasse", "straße",
        "i",     "istanbul", "!",     ".",     "中",     "文",    "ᄒ",      "##ᅡ",
        "##ᆫ",   "я",        "σ",     "##σ",   "##a"}) {
    text += token;
    text += '\n';
  }
  auto vocabulary = Vocabulary::parse(text);
  EXPECT_OK(vocabulary);
  return std::move(*vocabulary);
}

enum Id : TokenId { kPad, kUnk, kCls, kSep, kMask, kA, kBook, kShop, kS, kShopPart };

class TokenizerTest : public testing::Test {
 protected:
  std::vector<TokenId> ids(std::string_view text, size_t length_max = 256) const {
    return tokenizer_.encode(text, length_max, SpecialTokens::kAsIds);
  }
  std::vector<TokenId> ids_of_user_text(std::string_view text) const {
    return tokenizer_.encode(text, 256, SpecialTokens::kAsText);
  }
  // Expects both texts to produce the same token ids.
  void expect_same(std::string_view a, std::string_view b) const { EXPECT_EQ(ids(a), ids(b)) << a; }

  const WordPieceTokenizer tokenizer_{small_vocabulary()};
};

TEST_F(TokenizerTest, MatchesLongestPieceFirst) {
  EXPECT_EQ(ids("bookshop"), (std::vector<TokenId>{kCls, kBook, kShopPart, kSep}));
  EXPECT_EQ(ids("book shops"), (std::vector<TokenId>{kCls, kBook, kShop, kS, kSep}));
  EXPECT_EQ(ids(""), (std::vector<TokenId>{kCls, kSep}));
}

TEST_F(TokenizerTest, WordWithUnknownPieceBecomesSingleUnk) {
  EXPECT_EQ(ids("bookx a"), (std::vector<TokenId>{kCls, kUnk, kA, kSep}));
}

TEST_F(TokenizerTest, WordOver100CharactersBecomesUnk) {
  EXPECT_EQ(ids(std::string(100, 'a')).size(), 102u);
  EXPECT_EQ(ids(std::string(101, 'a')), (std::vector<TokenId>{kCls, kUnk, kSep}));
  // The length is measured after accents are stripped.
  std::string accented;
  for (int i = 0; i < 100; ++i) accented += "a\u0301";
  EXPECT_EQ(ids(accented).size(), 102u);
}

TEST_F(TokenizerTest, AsIdsExtractsSpecialTokensBeforeNormalisation) {
  EXPECT_EQ(ids("[MASK]book"), (std::vector<TokenId>{kCls, kMask, kBook, kSep}));
  EXPECT_EQ(ids("a[SEP][PAD]a"), (std::vector<TokenId>{kCls, kA, kSep, kPad, kA, kSep}));
  EXPECT_EQ(ids("[mask]"), (std::vector<TokenId>{kCls, kUnk, kUnk, kUnk, kSep}));
}

TEST_F(TokenizerTest, AsTextTreatsSpecialTokensAsText) {
  EXPECT_EQ(ids_of_user_text("a[SEP]book"), ids("a [ SEP ] book"));
  EXPECT_EQ(ids_of_user_text("[CLS]"), (std::vector<TokenId>{kCls, kUnk, kUnk, kUnk, kSep}));
  EXPECT_EQ(ids_of_user_text("a book"), ids("a book"));
}

TEST_F(TokenizerTest, CasedModelKeepsCaseAndAccents) {
  const auto vocabulary =
      Vocabulary::parse("[PAD]\n[UNK]\n[CLS]\n[SEP]\n[MASK]\nA\né\ni\u0307\na\n");
  const auto encode = [&](std::string_view text, TokenizerOptions options) {
    return WordPieceTokenizer(*vocabulary, options).encode(text, 16, SpecialTokens::kAsText).at(1);
  };
  const TokenizerOptions cased = {.strip_accents = false, .do_lower_case = false};
  EXPECT_EQ(encode("A", cased), 5);
  EXPECT_EQ(encode("é", cased), 6);
  EXPECT_EQ(encode("e\u0301", cased), kUnk);  // The tokenizer never composes characters.
  EXPECT_EQ(encode("A", {.strip_accents = false}), 8);
  // The only capital letter whose lowercase form has two code points.
  EXPECT_EQ(encode("\u0130", {.strip_accents = false}), 7);
  EXPECT_EQ(encode("\u0130", {.strip_accents = false, .do_lower_case = false}), kUnk);
}

TEST_F(TokenizerTest, SplitsCjkOnlyWhenEnabled) {
  const WordPieceTokenizer joining(small_vocabulary(), {.tokenize_chinese_chars = false});
  EXPECT_EQ(ids("中文").size(), 4u);
  EXPECT_EQ(joining.encode("中文", 16, SpecialTokens::kAsText),
            (std::vector<TokenId>{kCls, kUnk, kSep}));
}

TEST_F(TokenizerTest, UncasedModelIgnoresAccentsCaseAndComposition) {
  expect_same("\u00C9tude", "etude");
  expect_same("E\u0301TUDE", "etude");
  expect_same("\u0130stanbul", "istanbul");  // Dotted I decomposes into I and a combining mark.
  expect_same("STRASSE", "strasse");
  EXPECT_NE(ids("straße"), ids("strasse"));     // Sharp s is not expanded.
  expect_same("\uD55C", "\u1112\u1161\u11AB");  // A Hangul syllable decomposes into jamo.
  expect_same("\u03A3\u03A3", "\u03C3\u03C3");  // No final-sigma rule.
}

TEST_F(TokenizerTest, DropsInvisibleCharactersAndSplitsAtWhitespace) {
  expect_same("bo\u00ADok", "book");  // soft hyphen
  expect_same("bo\u200D\uFEFFok", "book");
  expect_same(std::string_view("bo\0ok", 5), "book");
  expect_same("a\u3000a\u2028a\ta", "a a a a");
  expect_same("bo\xFFok", "book");  // not UTF-8
}

TEST_F(TokenizerTest, SplitsAroundPunctuationAndCjk) {
  expect_same("a!a.", "a ! a .");
  expect_same("a中文a", "a 中 文 a");
}

TEST_F(TokenizerTest, TruncationKeepsClsAndSep) {
  EXPECT_EQ(ids("a a a a", 4), (std::vector<TokenId>{kCls, kA, kA, kSep}));
  EXPECT_EQ(ids("bookshop", 3), (std::vector<TokenId>{kCls, kBook, kSep}));
  EXPECT_EQ(ids("a", 2), (std::vector<TokenId>{kCls, kSep}));
}

TEST(Vocabulary, RejectsInvalidVocabulary) {
  const std::string specials = "[PAD]\n[UNK]\n[CLS]\n[SEP]\n[MASK]\n";
  EXPECT_OK(Vocabulary::parse(specials));
  EXPECT_FALSE(Vocabulary::parse("").ok());
  EXPECT_FALSE(Vocabulary::parse("[PAD]\n[UNK]\n[CLS]\n[SEP]\n").ok());
  EXPECT_FALSE(Vocabulary::parse(specials + "a\n\nb\n").ok());
  EXPECT_FALSE(Vocabulary::parse(specials + "a\nb\na\n").ok());
  EXPECT_OK(Vocabulary::parse(specials + "a\n##a"));
  EXPECT_EQ(Vocabulary::parse("[PAD]\r\n[UNK]\r\n[CLS]\r\n[SEP]\r\n[MASK]\r\n")->size(), 5u);
}

RC_GTEST_PROP(Unicode, DecodedArbitraryBytesRoundTrip, (const std::string& bytes)) {
  const std::u32string text = base::utf8::decode(bytes);
  RC_ASSERT(text.size() <= bytes.size());
  std::string again;
  for (const char32_t c : text) base::utf8::append(c, again);
  RC_ASSERT(base::utf8::decode(again) == text);
}

RC_GTEST_PROP(Unicode, DecomposeIsIdempotent, ()) {
  std::u32string text;
  // Mostly letters with combining marks, where order and composition matter.
  const auto code_point = rc::gen::oneOf(
      rc::gen::inRange<uint32_t>(0x41, 0x250), rc::gen::inRange<uint32_t>(0x300, 0x370),
      rc::gen::inRange<uint32_t>(0x1E00, 0x2000), rc::gen::inRange<uint32_t>(0xAC00, 0xD7B0),
      rc::gen::inRange<uint32_t>(0x1D100, 0x1D200));
  for (const auto c : *rc::gen::container<std::vector<uint32_t>>(code_point)) text.push_back(c);
  decompose(text);
  std::u32string again = text;
  decompose(again);
  RC_ASSERT(again == text);
}

// No special token appears between the leading [CLS] and the trailing [SEP].
RC_GTEST_PROP(WordPieceTokenizer, UserTextCannotInjectSpecialTokens, ()) {
  static const WordPieceTokenizer tokenizer(small_vocabulary());
  const auto parts = *rc::gen::container<std::vector<std::string>>(rc::gen::element<std::string>(
      "[SEP]", "[CLS]", "[MASK]", "[PAD]", "[", "]", "SEP", "[SE\u00ADP]", "a", " ", "book"));
  std::string text;
  for (const std::string& part : parts) text += part;
  const auto ids = tokenizer.encode(text, 256, SpecialTokens::kAsText);
  for (const TokenId special : {kPad, kCls, kSep, kMask}) {
    RC_ASSERT(std::count(ids.begin() + 1, ids.end() - 1, special) == 0);
  }
}

// The inserted characters are not ASCII, so this also checks that the ASCII fast path and the
// general path produce the same ids.
RC_GTEST_PROP(WordPieceTokenizer, InvisibleCharactersDoNotChangeIds, ()) {
  const auto options = *rc::gen::element(
      TokenizerOptions{}, TokenizerOptions{.strip_accents = false, .do_lower_case = false});
  const WordPieceTokenizer tokenizer(small_vocabulary(), options);
  const auto parts = *rc::gen::container<std::vector<std::string>>(rc::gen::oneOf(
      rc::gen::map(rc::gen::arbitrary<char>(), [](char c) { return std::string(1, c & 0x7F); }),
      rc::gen::element<std::string>("book", "Shop", "s", " ", "a", ".", "\u00E9", "e\u0301\u0323",
                                    "\u4E2D", "\u3000", "[SEP]")));
  std::string plain, interrupted;
  for (const std::string& part : parts) {
    plain += part;
    interrupted += part + *rc::gen::element<std::string>("", "\u200B", "\uFEFF");
  }
  const auto length = *rc::gen::inRange<size_t>(2, 40);
  RC_ASSERT(tokenizer.encode(plain, length, SpecialTokens::kAsText) ==
            tokenizer.encode(interrupted, length, SpecialTokens::kAsText));
}

RC_GTEST_PROP(WordPieceTokenizer, TruncatedOutputIsPrefixOfFullOutput, (const std::string& text)) {
  static const WordPieceTokenizer tokenizer(small_vocabulary());
  const auto specials = *rc::gen::element(SpecialTokens::kAsText, SpecialTokens::kAsIds);
  const auto whole = tokenizer.encode(text, 256, specials);
  const auto length = *rc::gen::inRange<size_t>(2, 20);
  auto part = tokenizer.encode(text, length, specials);
  RC_ASSERT(part.size() == std::min(length, whole.size()));
  RC_ASSERT(part.back() == kSep);
  part.pop_back();
  RC_ASSERT(std::equal(part.begin(), part.end(), whole.begin()));
}

}  // namespace
}  // namespace bookstore::embedding
