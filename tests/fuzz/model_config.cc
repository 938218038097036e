// Fuzzes the parsers for the untrusted JSON files of a model folder. An input must be rejected with
// InvalidArgument or yield a usable configuration.
#include "embedding/loading/model_config.h"

#include <cstdint>

#include "embedding/tokenizer/tokenizer_config.h"
#include "expect.h"

namespace bookstore::embedding {
namespace {

template <class Parsed>
bool accepted(const absl::StatusOr<Parsed>& parsed) {
  if (parsed.ok()) return true;
  FUZZ_EXPECT(parsed.status().code() == absl::StatusCode::kInvalidArgument);
  FUZZ_EXPECT(!parsed.status().message().empty());
  return false;
}

void check_network(std::string_view text) {
  const auto config = parse_model_config(text);
  if (!accepted(config)) return;
  FUZZ_EXPECT(config->heads > 0 && config->hidden_size % config->heads == 0);
  FUZZ_EXPECT(config->head_width() == 32 || config->head_width() == 64);
  FUZZ_EXPECT(config->max_position_embeddings > 0 && config->vocab_size > 0 && config->layers > 0);
}

void check_modules(std::string_view text) {
  const auto modules = parse_modules(text);
  if (!accepted(modules)) return;
  for (const std::string& path : {modules->transformer_path, modules->pooling_path}) {
    FUZZ_EXPECT(!path.starts_with('/') && !path.starts_with("../"));
    FUZZ_EXPECT(path != ".." && path.find("/../") == path.npos && !path.ends_with("/.."));
  }
}

void check_texts(std::string_view text) {
  const size_t middle = text.find('\0');
  for (const auto kind : {TokenizerKind::kWordPiece, TokenizerKind::kSentencePiece}) {
    const auto config = parse_tokenizer_config(
        text.substr(0, middle), middle == text.npos ? std::string_view() : text.substr(middle + 1),
        kind);
    if (accepted(config) && config->tokens_max) FUZZ_EXPECT(*config->tokens_max >= 2);
  }
}

void check_vocabulary(std::string_view text) {
  const auto tokens = parse_tokenizer_json(text);
  if (!accepted(tokens)) return;
  const auto vocabulary = Vocabulary::make(*tokens);
  FUZZ_EXPECT(!vocabulary.ok() || vocabulary->size() == tokens->size());
}

}  // namespace
}  // namespace bookstore::embedding

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  using namespace bookstore::embedding;
  if (size == 0) return 0;
  const std::string_view text(reinterpret_cast<const char*>(data) + 1, size - 1);
  switch (data[0]) {
    case 'c':
      check_network(text);
      break;
    case 'm':
      check_modules(text);
      break;
    case 'p':
      accepted(parse_pooling("pooling", text));
      break;
    case 't':
      check_texts(text);
      break;
    case 'v':
      check_vocabulary(text);
      break;
    default:
      break;
  }
  return 0;
}
