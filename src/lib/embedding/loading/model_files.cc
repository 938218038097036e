#include "embedding/loading/model_files.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "base/bytes.h"
#include "base/status.h"
#include "crypto/hash.h"
#include "embedding/loading/config_file.h"
#include "embedding/tokenizer/sentence_piece.h"
#include "embedding/tokenizer/word_piece.h"

namespace bookstore::embedding {
namespace {

namespace fs = std::filesystem;

constexpr char kConfig[] = "config.json";
constexpr char kModules[] = "modules.json";
constexpr char kPooling[] = "pooling";
constexpr char kVocabulary[] = "vocab.txt";
constexpr char kTokenizer[] = "tokenizer.json";
constexpr char kSentencePiece[] = "sentencepiece.bpe.model";
constexpr char kTokenizerConfig[] = "tokenizer_config.json";
constexpr char kSentenceConfig[] = "sentence_bert_config.json";
constexpr char kLibraryConfig[] = "config_sentence_transformers.json";

// Rejects a default prompt, which sentence-transformers would prepend to every text.
absl::Status check_prompt(std::string_view library_config_json) {
  if (library_config_json.empty()) return absl::OkStatus();
  const auto has_prompt =
      read_config_file(kLibraryConfig, library_config_json,
                       [](json::Field file) { return file["default_prompt_name"].is_set(); });
  if (!has_prompt.value_or(false)) return has_prompt.status();
  return absl::InvalidArgumentError(
      absl::StrCat(kLibraryConfig, ": a default prompt is not supported"));
}

// Describes how a file differs from the manifest in dimension or vocabulary size. Returns "" if
// neither explains the checksum mismatch.
std::string describe_mismatch(std::string_view name, std::string_view bytes,
                              const Manifest& manifest) {
  if (name == kConfig) {
    const auto config = parse_model_config(bytes);
    if (config.ok() && config->hidden_size != manifest.dimension) {
      return absl::StrCat("its hidden_size is ", config->hidden_size, " instead of ",
                          manifest.dimension);
    }
  }
  if (name == kVocabulary) {
    const auto vocabulary = Vocabulary::parse(bytes);
    if (vocabulary.ok() && vocabulary->size() != manifest.vocab_size) {
      return absl::StrCat("it has ", vocabulary->size(), " tokens instead of ",
                          manifest.vocab_size);
    }
  }
  return "";
}

// Adds the file to `hash`, without making the whole file resident.
void hash_file(const MappedFile& file, crypto::Sha256& hash) {
  constexpr size_t kChunkBytes = 16 << 20;
  for (size_t offset = 0; offset < file.bytes().size(); offset += kChunkBytes) {
    hash.update(file.bytes().substr(offset, kChunkBytes));
    file.release_pages();
  }
}

std::string hex_sha256(const MappedFile& file) {
  crypto::Sha256 hash;
  hash_file(file, hash);
  return base::to_hex(hash.finish());
}

absl::StatusOr<SentencePieceTokenizer> parse_sentence_piece(std::string_view model) {
  auto tokenizer = SentencePieceTokenizer::parse(model);
  if (!tokenizer.ok()) return base::annotate(tokenizer.status(), kSentencePiece);
  return tokenizer;
}

}  // namespace

absl::StatusOr<ModelFiles> ModelFiles::open(const fs::path& folder) {
  Modules modules;
  std::map<std::string, MappedFile, std::less<>> found;
  if (fs::exists(folder / kModules)) {
    BOOKSTORE_ASSIGN_OR_RETURN(auto file, MappedFile::open(folder / kModules));
    BOOKSTORE_ASSIGN_OR_RETURN(modules, parse_modules(file.bytes()));
    found.emplace(kModules, std::move(file));
  }
  ModelFiles files(folder, modules);
  files.files_ = std::move(found);
  const fs::path transformer = files.modules_.transformer_path;
  BOOKSTORE_RETURN_IF_ERROR(files.add(kConfig, transformer / kConfig, true));
  BOOKSTORE_RETURN_IF_ERROR(files.add(kTokenizer, transformer / kTokenizer, false));
  BOOKSTORE_RETURN_IF_ERROR(files.add(kSentencePiece, transformer / kSentencePiece, false));
  BOOKSTORE_RETURN_IF_ERROR(files.add(kVocabulary, transformer / kVocabulary,
                                      !files.has(kTokenizer) && !files.has(kSentencePiece)));
  for (const char* name : {kTokenizerConfig, kSentenceConfig}) {
    BOOKSTORE_RETURN_IF_ERROR(files.add(name, transformer / name, false));
  }
  BOOKSTORE_RETURN_IF_ERROR(files.add(kLibraryConfig, kLibraryConfig, false));
  if (!modules.pooling_path.empty()) {
    BOOKSTORE_RETURN_IF_ERROR(files.add(kPooling, fs::path(modules.pooling_path) / kConfig, true));
  }
  BOOKSTORE_RETURN_IF_ERROR(files.add(std::string(kWeights), transformer / kWeights, true));
  return files;
}

absl::Status ModelFiles::add(const std::string& name, const fs::path& relative_path,
                             bool required) {
  if (!required && !fs::exists(folder_ / relative_path)) return absl::OkStatus();
  BOOKSTORE_ASSIGN_OR_RETURN(auto file, MappedFile::open(folder_ / relative_path));
  files_.emplace(name, std::move(file));
  return absl::OkStatus();
}

std::string_view ModelFiles::text(std::string_view name) const {
  const auto found = files_.find(name);
  return found == files_.end() ? std::string_view() : found->second.bytes();
}

absl::Status ModelFiles::check(const ManifestFile& expected, const Manifest& manifest) const {
  const auto make_error = [&](const std::string& difference) {
    return absl::FailedPreconditionError(
        absl::StrCat((folder_ / expected.name).string(), " does not match ",
                     base::absl_view(manifest.name), ": ", difference,
                     "; restore the original file, or start with --own-model to use this one"));
  };
  const auto found = files_.find(expected.name);
  if (found == files_.end()) return make_error("it is missing");
  const std::string_view bytes = found->second.bytes();
  const bool same_size = bytes.size() == expected.bytes;
  if (same_size && hex_sha256(found->second) == expected.sha256) return absl::OkStatus();
  const std::string description = describe_mismatch(expected.name, bytes, manifest);
  if (!description.empty()) return make_error(description);
  if (same_size) return make_error("its SHA-256 differs");
  return make_error(absl::StrCat("it has ", bytes.size(), " bytes instead of ", expected.bytes));
}

absl::Status ModelFiles::check(const Manifest& manifest) const {
  for (const ManifestFile& expected : manifest.files) {
    BOOKSTORE_RETURN_IF_ERROR(check(expected, manifest));
  }
  return absl::OkStatus();
}

std::string ModelFiles::digest() const {
  crypto::Sha256 all;
  for (const auto& [name, file] : files_) {
    base::ByteWriter frame;  // Length prefixes keep the file boundaries unambiguous.
    frame.string(name);
    frame.u64(file.bytes().size());
    all.update(frame.bytes());
    hash_file(file, all);
  }
  return base::to_hex(all.finish());
}

absl::StatusOr<ModelConfig> ModelFiles::config() const {
  BOOKSTORE_ASSIGN_OR_RETURN(auto config, parse_model_config(text(kConfig)));
  config.normalize = modules_.normalize;
  if (has(kPooling)) {
    const std::string name = (fs::path(modules_.pooling_path) / kConfig).string();
    BOOKSTORE_ASSIGN_OR_RETURN(config.pooling, parse_pooling(name, text(kPooling)));
  }
  return config;
}

absl::StatusOr<std::vector<std::string>> ModelFiles::tokens() const {
  if (has(kSentencePiece)) {
    BOOKSTORE_ASSIGN_OR_RETURN(const auto parsed, parse_sentence_piece(text(kSentencePiece)));
    return parsed.tokens();
  }
  if (has(kTokenizer)) return parse_tokenizer_json(text(kTokenizer));
  return split_vocabulary(text(kVocabulary));
}

TokenizerKind ModelFiles::tokenizer_kind() const {
  return has(kSentencePiece) ? TokenizerKind::kSentencePiece : TokenizerKind::kWordPiece;
}

absl::StatusOr<std::unique_ptr<const Tokenizer>> ModelFiles::tokenizer(
    const TokenizerOptions& options) const {
  if (has(kSentencePiece)) {
    BOOKSTORE_ASSIGN_OR_RETURN(auto parsed, parse_sentence_piece(text(kSentencePiece)));
    return std::make_unique<const SentencePieceTokenizer>(std::move(parsed));
  }
  BOOKSTORE_ASSIGN_OR_RETURN(const auto all, tokens());
  BOOKSTORE_ASSIGN_OR_RETURN(auto vocabulary, Vocabulary::make(all));
  return std::make_unique<const WordPieceTokenizer>(std::move(vocabulary), options);
}

absl::StatusOr<ModelFiles::SequenceConfig> ModelFiles::sequence_config(const ModelConfig& config,
                                                                       size_t tokens_max) const {
  BOOKSTORE_RETURN_IF_ERROR(check_prompt(text(kLibraryConfig)));
  if (config.max_position_embeddings < 2) {
    return absl::InvalidArgumentError("config.json: max_position_embeddings must be at least 2");
  }
  BOOKSTORE_ASSIGN_OR_RETURN(
      const auto tokenizer_config,
      parse_tokenizer_config(text(kTokenizerConfig), text(kSentenceConfig), tokenizer_kind()));
  return SequenceConfig{
      tokenizer_config.options,
      std::min(tokenizer_config.tokens_max.value_or(tokens_max), config.max_position_embeddings)};
}

}  // namespace bookstore::embedding
