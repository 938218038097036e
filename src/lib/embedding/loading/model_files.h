#pragma once

#include <filesystem>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "embedding/loading/manifest.h"
#include "embedding/loading/mapped_file.h"
#include "embedding/loading/model_config.h"
#include "embedding/tokenizer/tokenizer_config.h"

namespace bookstore::embedding {

// The files of a sentence-transformers folder that determine the model's output, used by Model
// while loading. They are mapped once, so verification and loading read the same bytes.
// config.json, model.safetensors and one of sentencepiece.bpe.model, tokenizer.json and vocab.txt
// are required; the others have defaults. Not thread-safe.
class ModelFiles {
 public:
  // Maps the files. Returns NotFound or a similar status with the path, or InvalidArgument for an
  // unsupported modules.json.
  static absl::StatusOr<ModelFiles> open(const std::filesystem::path& folder);

  // Returns FailedPrecondition, with the difference and the remedy, unless the files match the
  // manifest's sizes and checksums.
  absl::Status check(const Manifest& manifest) const;
  // Returns the hex SHA-256 of the names and contents of all files.
  std::string digest() const;

  // The following functions parse the files. They return InvalidArgument for
  // invalid or unsupported contents.
  absl::StatusOr<ModelConfig> config() const;  // Includes the settings of the modules.
  // Returns the vocabulary, indexed by token id.
  absl::StatusOr<std::vector<std::string>> tokens() const;
  TokenizerKind tokenizer_kind() const;
  // `options` apply only to WordPiece. Also returns the errors of SentencePieceTokenizer::parse().
  absl::StatusOr<std::unique_ptr<const Tokenizer>> tokenizer(const TokenizerOptions& options) const;
  // Tokenizer options and maximum sequence length.
  struct SequenceConfig {
    TokenizerOptions options;
    size_t tokens_max = 0;
  };
  // `tokens_max` applies if the files specify no length. The length is capped at
  // max_position_embeddings.
  absl::StatusOr<SequenceConfig> sequence_config(const ModelConfig& config,
                                                 size_t tokens_max) const;
  // Transfers ownership of the weights file. Call at most once.
  MappedFile take_weights() { return std::move(files_.find(kWeights)->second); }

  static constexpr std::string_view kWeights = "model.safetensors";

 private:
  ModelFiles(std::filesystem::path folder, Modules modules)
      : folder_(std::move(folder)), modules_(std::move(modules)) {}

  absl::Status add(const std::string& name, const std::filesystem::path& relative_path,
                   bool required);
  bool has(std::string_view name) const { return files_.find(name) != files_.end(); }
  std::string_view text(std::string_view name) const;  // Empty if the file is absent.
  absl::Status check(const ManifestFile& expected, const Manifest& manifest) const;

  std::filesystem::path folder_;
  Modules modules_;
  std::map<std::string, MappedFile, std::less<>> files_;  // Keyed by the name used in manifests.
};

}  // namespace bookstore::embedding
