#pragma once

#include <cstddef>
#include <filesystem>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "embedding/kernels/precision.h"
#include "embedding/loading/manifest.h"
#include "embedding/tokenizer/tokenizer.h"

namespace bookstore::embedding {

// What the vectors of a model that was trained without a normalising module look like.
enum class VectorLength {
  kUnit,       // of length 1 all the same: the inner product is the cosine
  kAsTrained,  // as the folder's modules leave them
};

// Texts to vectors: a sentence-transformers BERT, run on the CPU.
// Immutable after load(); any thread may call, and each call computes on its own thread alone.
class Model {
 public:
  // The model that the manifest names. FailedPrecondition with one sentence when a file, or what a
  // file says about texts and pooling, is not the manifest's; NotFound and the like when one cannot
  // be read.
  static absl::StatusOr<Model> load(const std::filesystem::path& folder,
                                    const Manifest& manifest = kAllMiniLmL6V2,
                                    Precision precision = Precision::kFloat32);
  // Any BERT sentence-transformers folder, for those who bring their own model: any WordPiece
  // vocabulary, cased or not, mean or first-token pooling. InvalidArgument with one sentence for
  // what is not supported.
  static absl::StatusOr<Model> load_unpinned(const std::filesystem::path& folder,
                                             VectorLength length = VectorLength::kUnit,
                                             Precision precision = Precision::kFloat32);
  Model(Model&&) noexcept;
  Model& operator=(Model&&) noexcept;
  ~Model();

  // One vector of width() a text, of length 1 (but see VectorLength). Special tokens that a text
  // spells are text unless the caller says otherwise, which only comparisons with the reference do.
  // On one core some 2.5 ms for a short query and 59 ms for 256 tokens. Texts are computed some 500
  // tokens at a time, so the batch does not decide the memory.
  std::vector<std::vector<float>> encode(std::span<const std::string> texts,
                                         SpecialTokens specials = SpecialTokens::kAsText) const;
  std::vector<float> encode(const std::string& text,
                            SpecialTokens specials = SpecialTokens::kAsText) const;

  // The same for what tokenise() gave.
  std::vector<std::vector<float>> encode_ids(std::span<const std::vector<TokenId>> texts) const;

  // The ids that encode() feeds to the network: [CLS] … [SEP], at most tokens_max().
  std::vector<TokenId> tokenise(std::string_view text,
                                SpecialTokens specials = SpecialTokens::kAsText) const;

  // For the end of a bulk run: gives back the pages of the embedding table that it has mapped.
  void release_pages() const;

  size_t width() const;
  size_t tokens_max() const;
  const Tokenizer& tokenizer() const;
  // Names the weights, the vocabulary and our way of using them. Vectors of two revisions are not
  // comparable: it is stored beside each.
  const std::string& revision() const;
  // What one token costs in the linear layers, where nearly all of the work is.
  double linear_flops_per_token() const;
  // Which instruction sets are used, for the log.
  std::string implementation() const;

 private:
  struct Impl;
  explicit Model(std::unique_ptr<const Impl> impl);

  std::unique_ptr<const Impl> impl_;
};

// Which model an operator wants.
struct ModelChoice {
  std::filesystem::path folder;
  bool own = false;                // any folder, not only the pinned model's
  std::string revision;            // empty: any
  std::string precision = "fp32";  // or "int8"
};
// InvalidArgument for another word as precision. FailedPrecondition with one sentence, too, when
// the model is of another revision.
absl::StatusOr<Model> load_chosen(const ModelChoice& choice);

}  // namespace bookstore::embedding
