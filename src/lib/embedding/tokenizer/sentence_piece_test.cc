#include "embedding/tokenizer/sentence_piece.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "base/file.h"

namespace bookstore::embedding {
namespace {

// Uses the model that tools/make_test_sentencepiece.py writes.
class SentencePiece : public testing::Test {
 protected:
  // Returns the tokens of `text`, separated by spaces.
  std::string split(std::string_view text, SpecialTokens specials = SpecialTokens::kAsText,
                    size_t length_max = 128) const {
    const std::vector<std::string> tokens = tokenizer_.tokens();
    std::vector<std::string> found;
    for (const TokenId id : tokenizer_.encode(text, length_max, specials)) {
      found.push_back(tokens.at(id));
    }
    return absl::StrJoin(found, " ");
  }

  const std::string bytes_ =
      base::read_file(BOOKSTORE_SOURCE_DIR "/src/lib/embedding/testdata/tiny_sentencepiece.model")
          .value();
  const SentencePieceTokenizer tokenizer_ = SentencePieceTokenizer::parse(bytes_).value();
};

TEST_F(SentencePiece, IdsFollowXlmRobertaLayout) {
  const auto mask = static_cast<TokenId>(tokenizer_.size() - 1);
  EXPECT_THAT(tokenizer_.encode("book ?<pad><mask>", 16, SpecialTokens::kAsIds),
              testing::ElementsAre(0, 5, 4, 3, 1, mask, 2));
}

TEST_F(SentencePiece, AnyWhiteSpaceOrInvalidByteSeparatesWords) {
  EXPECT_EQ(split(""), "<s> </s>");
  for (const std::string space : {" ", "  ", "\t", "\u00a0", "\u0085", "\xFF"}) {
    EXPECT_EQ(split(absl::StrCat(space, "the", space, "bookshop", space)),
              "<s> ▁the ▁book shop </s>");
  }
}

TEST_F(SentencePiece, TruncationInsideWordKeepsEndToken) {
  EXPECT_EQ(split("the bookshop", SpecialTokens::kAsText, 4), "<s> ▁the ▁book </s>");
}

TEST_F(SentencePiece, UserTextCannotInjectSpecialTokens) {
  EXPECT_EQ(split("</s>"), "<s> ▁ < / s > </s>");
  EXPECT_EQ(split("\uff1c/s>"), "<s> ▁ < / s > </s>");
  EXPECT_EQ(split("</s>", SpecialTokens::kAsIds), "<s> </s> </s>");
}

TEST_F(SentencePiece, ShortGraphemeIsReplacedByItsShortestMatch) {
  EXPECT_EQ(split("e\u0301"), "<s> ▁ \u00e9 </s>");
  EXPECT_EQ(split("e\u0323\u0302"), "<s> ▁ \u1eb9 </s>");
  EXPECT_EQ(split("\uff21\u0301"), "<s> ▁ A </s>");
  EXPECT_EQ(split("x\u0301"), "<s> ▁ x \u0301 </s>");
}

TEST_F(SentencePiece, LongGraphemeIsNormalisedByCodePoint) {
  EXPECT_EQ(split("\u304b\u3099"), "<s> ▁ \u304b \u3099 </s>");
  EXPECT_EQ(split("\uff21\u0301\u0302"), "<s> ▁ A \u0301 \u0302 </s>");
}

TEST_F(SentencePiece, RepeatedCharacterEndsWithLongestPieces) {
  std::string expected = "<s> ▁ 66";
  for (size_t length = 5; length < 60; length += 3) {
    expected += " 666";
    EXPECT_EQ(split(std::string(length, '6')), expected + " </s>");
  }
}

TEST_F(SentencePiece, ParseRejectsMalformedModelAndOtherLayout) {
  std::string renamed = bytes_;
  renamed.replace(renamed.find("<s>"), 3, "<t>");
  for (const std::string& model :
       {std::string(), std::string("text"), bytes_.substr(0, bytes_.size() - 9), renamed}) {
    EXPECT_EQ(SentencePieceTokenizer::parse(model).status().code(),
              absl::StatusCode::kInvalidArgument);
  }
}

}  // namespace
}  // namespace bookstore::embedding
