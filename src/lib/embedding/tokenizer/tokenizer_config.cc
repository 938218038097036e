#include "embedding/tokenizer/tokenizer_config.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <functional>

#include "absl/strings/str_cat.h"
#include "base/status.h"
#include "embedding/loading/config_file.h"

namespace bookstore::embedding {
namespace {

// Exceeds any model's position count. A larger length means "no limit".
constexpr double kLengthMax = 1 << 20;
constexpr size_t kVocabularyMax = 1 << 20;
constexpr std::array<std::string_view, 5> kSpecials = {"[PAD]", "[UNK]", "[CLS]", "[SEP]",
                                                       "[MASK]"};

bool is_bert_class(std::string_view name) {
  return name == "BertTokenizer" || name == "BertTokenizerFast";
}

bool flag_or(const json::Field& field, bool unset) {
  return field.is_set() ? field.flag() : unset;
}

std::optional<size_t> read_length(const json::Field& field) {
  if (!field.is_set()) return std::nullopt;
  const double length = field.number();
  if (length > kLengthMax) return std::nullopt;
  if (length >= 2 && length == std::floor(length)) return static_cast<size_t>(length);
  field.fail("must be an integer of at least 2");
  return std::nullopt;
}

// Checks that the special tokens are BERT's. Each is a string or an object with "content".
void check_special_names(json::Field& file) {
  constexpr std::array<const char*, 5> kKeys = {"pad_token", "unk_token", "cls_token", "sep_token",
                                                "mask_token"};
  for (size_t i = 0; i < kKeys.size(); ++i) {
    json::Field token = file[kKeys[i]];
    if (!token.is_set()) continue;
    if (token.value().is_object()) token = token["content"];
    if (token.present() && token.text() != kSpecials[i])
      token.fail("must be " + std::string(kSpecials[i]));
  }
}

void read_word_piece_options(json::Field& file, TokenizerOptions& options) {
  const json::Field name = file["tokenizer_class"];
  if (name.is_set() && !is_bert_class(name.text()))
    name.fail(name.text() + " is not BertTokenizer");
  check_special_names(file);
  if (!flag_or(file["do_basic_tokenize"], true))
    file["do_basic_tokenize"].fail("false is not supported");
  options.do_lower_case = flag_or(file["do_lower_case"], true);
  // If unspecified, strip_accents follows do_lower_case.
  options.strip_accents = flag_or(file["strip_accents"], options.do_lower_case);
  options.tokenize_chinese_chars = flag_or(file["tokenize_chinese_chars"], true);
}

void check_sentence_piece_class(const json::Field& field) {
  if (!field.is_set()) return;
  const std::string name = field.text();
  if (!name.starts_with("XLMRobertaTokenizer") && name != "PreTrainedTokenizerFast")
    field.fail(name + " is not XLMRobertaTokenizer");
}

TokenizerConfig read_tokenizer_config(TokenizerKind kind, json::Field file) {
  TokenizerConfig config;
  if (kind == TokenizerKind::kWordPiece) {
    read_word_piece_options(file, config.options);
  } else {
    check_sentence_piece_class(file["tokenizer_class"]);
  }
  config.tokens_max = read_length(file["model_max_length"]);
  return config;
}

TokenizerConfig read_sentence_config(TokenizerKind kind, TokenizerConfig config, json::Field file) {
  if (const json::Field lower = file["do_lower_case"]; flag_or(lower, false)) {
    if (kind == TokenizerKind::kSentencePiece)
      lower.fail("is not supported with a SentencePiece tokenizer");
    config.options.do_lower_case = true;
  }
  if (const auto length = read_length(file["max_seq_length"])) config.tokens_max = length;
  return config;
}

void check_if_present(const json::Field& field, const json::Value& expected) {
  if (field.present() && field.value() != expected) field.fail("must be " + json::write(expected));
}

void check_added_tokens(const json::Field& added) {
  if (!added.is_set()) return;
  for (json::Field& token : added.elements()) {
    const std::string text = token["content"].text();
    if (std::find(kSpecials.begin(), kSpecials.end(), text) == kSpecials.end())
      token.fail(text + " is not a BERT special token");
  }
}

std::vector<std::string> read_vocabulary_tokens(json::Field file) {
  json::Field model = file["model"];
  check_if_present(model["type"], "WordPiece");
  check_if_present(model["continuing_subword_prefix"], "##");
  check_if_present(model["max_input_chars_per_word"], 100);
  check_added_tokens(file["added_tokens"]);
  const json::Field vocabulary = model["vocab"];
  const json::Object* entries = vocabulary.value().if_object();
  if (entries == nullptr || entries->size() > kVocabularyMax) {
    vocabulary.fail(absl::StrCat("must be an object of at most ", kVocabularyMax, " tokens"));
    return {};
  }
  std::vector<std::string> tokens(entries->size());
  for (const auto& entry : *entries) {
    const int64_t* id = entry.value().if_int64();
    if (id == nullptr || *id < 0 || static_cast<size_t>(*id) >= tokens.size() ||
        !tokens[static_cast<size_t>(*id)].empty()) {
      vocabulary.fail("the ids must be unique and consecutive from 0");
      return {};
    }
    tokens[static_cast<size_t>(*id)] = std::string(entry.key());
  }
  return tokens;
}

}  // namespace

absl::StatusOr<TokenizerConfig> parse_tokenizer_config(std::string_view tokenizer_config_json,
                                                       std::string_view sentence_bert_config_json,
                                                       TokenizerKind kind) {
  TokenizerConfig config;
  if (!tokenizer_config_json.empty()) {
    BOOKSTORE_ASSIGN_OR_RETURN(config,
                               read_config_file("tokenizer_config.json", tokenizer_config_json,
                                                std::bind_front(read_tokenizer_config, kind)));
  }
  if (sentence_bert_config_json.empty()) return config;
  return read_config_file("sentence_bert_config.json", sentence_bert_config_json,
                          std::bind_front(read_sentence_config, kind, config));
}

absl::StatusOr<std::vector<std::string>> parse_tokenizer_json(std::string_view tokenizer_json) {
  return read_config_file("tokenizer.json", tokenizer_json, read_vocabulary_tokens);
}

}  // namespace bookstore::embedding
