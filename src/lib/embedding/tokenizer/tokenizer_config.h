#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "embedding/tokenizer/tokenizer.h"

namespace bookstore::embedding {

// What the files beside a BERT's vocabulary say about its texts, as sentence-transformers reads
// them: tokenizer_config.json decides (its absent members have the defaults of an uncased BERT) and
// the normaliser of tokenizer.json is not asked; sentence_bert_config.json may lower the case on
// top and sets the length.
struct TokenizerConfig {
  TokenizerOptions options;
  // Ids of a text, [CLS] and [SEP] included, after which it is cut; empty: nothing says so.
  std::optional<size_t> tokens_max;
};

// A file that is not there is empty text. InvalidArgument with one sentence that names the file
// when the tokenizer is not a BERT's or has a form that ours has not.
absl::StatusOr<TokenizerConfig> parse_tokenizer_config(std::string_view tokenizer_config_json,
                                                       std::string_view sentence_bert_config_json);

// The tokens of tokenizer.json in the order of their ids. InvalidArgument when it is not WordPiece
// with BERT's rules, when ids are missing, or when it adds tokens to BERT's five.
absl::StatusOr<std::vector<std::string>> parse_tokenizer_json(std::string_view tokenizer_json);

}  // namespace bookstore::embedding
