#pragma once

#include <filesystem>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "embedding/loading/manifest.h"
#include "embedding/loading/mapped_file.h"
#include "embedding/loading/model_config.h"
#include "embedding/loading/modules.h"
#include "embedding/tokenizer/tokenizer.h"

namespace bookstore::embedding {

// The files of a sentence-transformers folder that decide what its vectors are, mapped: what was
// checked is what is used. config.json, model.safetensors and one of tokenizer.json and vocab.txt
// must be there; the others have defaults. One thread.
class ModelFiles {
 public:
  // NotFound and the like with the path; InvalidArgument for a modules.json that we cannot run.
  static absl::StatusOr<ModelFiles> open(const std::filesystem::path& folder);

  // FailedPrecondition with one sentence, what differs and what to do, unless the files are the
  // manifest's byte for byte.
  absl::Status check(const Manifest& manifest) const;
  // SHA-256 over names and bytes of all files, in hex.
  std::string digest() const;

  // The rest is what the files say; InvalidArgument with one sentence when they cannot be used.
  absl::StatusOr<ModelConfig> config() const;  // with what the modules add
  // The vocabulary in the order of its ids.
  absl::StatusOr<std::vector<std::string>> tokens() const;
  // The length is at most the network's positions. `tokens_max` is for a folder that says nothing.
  struct Texts {
    TokenizerOptions options;
    size_t tokens_max = 0;
  };
  absl::StatusOr<Texts> texts(const ModelConfig& config, size_t tokens_max) const;
  MappedFile take_weights() { return std::move(files_.find(kWeights)->second); }

  static constexpr std::string_view kWeights = "model.safetensors";

 private:
  ModelFiles(std::filesystem::path folder, Modules modules)
      : folder_(std::move(folder)), modules_(std::move(modules)) {}

  absl::Status add(const std::string& name, const std::filesystem::path& below, bool required);
  bool has(std::string_view name) const { return files_.find(name) != files_.end(); }
  std::string_view text(std::string_view name) const;  // empty when there is none
  absl::Status check(const ManifestFile& wanted, const Manifest& manifest) const;

  std::filesystem::path folder_;
  Modules modules_;
  std::map<std::string, MappedFile, std::less<>> files_;  // by name in the manifest's sense
};

}  // namespace bookstore::embedding
