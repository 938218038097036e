#include "embedding/tokenizer/tokenizer_config.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "absl/strings/str_cat.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::embedding {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;

TokenizerOptions options(std::string_view tokenizer_config, std::string_view sentence_config = "") {
  const auto config = parse_tokenizer_config(tokenizer_config, sentence_config);
  EXPECT_OK(config);
  return config.ok() ? config->options : TokenizerOptions();
}

TEST(TokenizerConfig, DefaultsToUncasedBert) {
  EXPECT_EQ(options(""), TokenizerOptions());
  EXPECT_EQ(options("{}"), TokenizerOptions());
  EXPECT_EQ(options(R"({"strip_accents":null,"tokenizer_class":"BertTokenizerFast"})"),
            TokenizerOptions());
}

TEST(TokenizerConfig, StripAccentsDefaultsToDoLowerCase) {
  EXPECT_EQ(options(R"({"do_lower_case":false})"),
            (TokenizerOptions{.strip_accents = false, .do_lower_case = false}));
  EXPECT_EQ(options(R"({"do_lower_case":false,"strip_accents":true})"),
            (TokenizerOptions{.strip_accents = true, .do_lower_case = false}));
  EXPECT_EQ(options(R"({"strip_accents":false,"tokenize_chinese_chars":false})"),
            (TokenizerOptions{.tokenize_chinese_chars = false, .strip_accents = false}));
  // sentence-transformers lowercases the text before a cased tokenizer, which keeps the accents.
  EXPECT_EQ(options(R"({"do_lower_case":false})", R"({"do_lower_case":true})"),
            (TokenizerOptions{.strip_accents = false}));
}

TEST(TokenizerConfig, MaxSeqLengthOverridesModelMaxLength) {
  const auto length = [](std::string_view tokenizer_config, std::string_view sentence_config) {
    return parse_tokenizer_config(tokenizer_config, sentence_config)->tokens_max;
  };
  EXPECT_EQ(length("", ""), std::nullopt);
  EXPECT_EQ(length(R"({"model_max_length":512})", ""), 512u);
  EXPECT_EQ(length(R"({"model_max_length":512})", R"({"max_seq_length":256})"), 256u);
  EXPECT_EQ(length(R"({"model_max_length":512})", R"({"max_seq_length":null})"), 512u);
  EXPECT_EQ(length(R"({"model_max_length":1000000000000000019884624838656})", ""), std::nullopt);
}

TEST(TokenizerConfig, RejectsUnsupportedTokenizer) {
  for (const auto& [json, expected_message] :
       std::initializer_list<std::pair<const char*, const char*>>{
           {R"({"tokenizer_class":"MPNetTokenizer"})", "MPNetTokenizer is not BertTokenizer"},
           {R"({"unk_token":"<unk>"})", "/unk_token: must be [UNK]"},
           {R"({"cls_token":{"content":"<s>"}})", "/cls_token/content: must be [CLS]"},
           {R"({"do_basic_tokenize":false})", "do_basic_tokenize"},
           {R"({"do_lower_case":"yes"})", "/do_lower_case: must be true or false"},
           {R"({"model_max_length":1})", "/model_max_length: must be an integer"},
           {"[]", "/: must be an object"},
           {"{", "tokenizer_config.json: "}}) {
    const auto status = parse_tokenizer_config(json, "").status();
    EXPECT_EQ(status.code(), absl::StatusCode::kInvalidArgument) << json;
    EXPECT_THAT(std::string(status.message()), HasSubstr(expected_message)) << json;
  }
  EXPECT_FALSE(parse_tokenizer_config("", R"({"max_seq_length":2.5})").ok());
}

TEST(TokenizerConfig, SentencePieceIgnoresBertOptionsAndRejectsLowerCasing) {
  const auto parse = [](std::string_view tokenizer_config, std::string_view sentence_config) {
    return parse_tokenizer_config(tokenizer_config, sentence_config, TokenizerKind::kSentencePiece);
  };
  const auto config = parse(R"({"tokenizer_class":"PreTrainedTokenizerFast","unk_token":"<unk>"})",
                            R"({"max_seq_length":128})");
  ASSERT_OK(config);
  EXPECT_EQ(config->tokens_max, 128u);
  EXPECT_FALSE(parse(R"({"tokenizer_class":"T5Tokenizer"})", "").ok());
  EXPECT_FALSE(parse("", R"({"do_lower_case":true})").ok());
}

std::string tokenizer_json(std::string_view vocabulary, std::string_view more = "") {
  return absl::StrCat(R"({"added_tokens":[{"id":0,"content":"[PAD]"}],"model":{"type":"WordPiece")",
                      std::string(more), R"(,"vocab":)", std::string(vocabulary), "}}");
}

TEST(TokenizerJson, ReturnsTokensIndexedById) {
  const auto tokens = parse_tokenizer_json(
      tokenizer_json(R"({"b":1,"a":0,"\u00e9":2})", R"(,"max_input_chars_per_word":100)"));
  ASSERT_OK(tokens);
  EXPECT_THAT(*tokens, ElementsAre("a", "b", "é"));
}

TEST(TokenizerJson, RejectsNonBertTokenizer) {
  for (const std::string& json :
       {tokenizer_json(R"({"a":1})"), tokenizer_json(R"({"a":0,"b":0})"),
        tokenizer_json(R"({"a":-1})"), tokenizer_json(R"({"a":0.5})"), tokenizer_json("[]"),
        tokenizer_json(R"({"a":0})", R"(,"continuing_subword_prefix":"@@")"),
        tokenizer_json(R"({"a":0})", R"(,"max_input_chars_per_word":50)"),
        std::string(R"({"model":{"type":"BPE","vocab":{}}})"), std::string("{}"),
        std::string(R"({"added_tokens":[{"content":"[NEW]"}],"model":{"vocab":{"a":0}}})"),
        std::string(R"({"added_tokens":[7],"model":{"vocab":{"a":0}}})")}) {
    const auto status = parse_tokenizer_json(json).status();
    EXPECT_EQ(status.code(), absl::StatusCode::kInvalidArgument) << json;
    EXPECT_THAT(std::string(status.message()), HasSubstr("tokenizer.json: ")) << json;
  }
}

}  // namespace
}  // namespace bookstore::embedding
