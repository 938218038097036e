#pragma once

#include <cstddef>
#include <memory>
#include <mutex>
#include <span>
#include <vector>

#include "absl/status/statusor.h"
#include "embedding/kernels/kernels.h"
#include "embedding/kernels/linear.h"
#include "embedding/kernels/precision.h"
#include "embedding/loading/mapped_file.h"
#include "embedding/loading/model_config.h"
#include "embedding/loading/safetensors.h"
#include "embedding/tokenizer/tokenizer.h"

namespace bookstore::embedding {

// BERT encoder with pooling and optional L2 normalisation, used by Model. Runs in fp32, or with
// int8 linear layers.
//
// The tokens of several texts are packed into one matrix without padding, so each linear layer is
// one matrix multiplication. Only attention runs per text. The three embedding tables are read
// directly from the mapped file; all other weights are copied at load time.
//
// Thread-safe. Each call computes on the calling thread only.
class Encoder {
 public:
  // Builds the encoder from a safetensors `file` and takes ownership of it. Returns InvalidArgument
  // if a tensor that `config` requires is missing or has the wrong shape.
  static absl::StatusOr<Encoder> make(const ModelConfig& config, Precision precision,
                                      MappedFile file);
  Encoder(Encoder&&) noexcept;
  ~Encoder();

  // Returns one vector per text. CHECKs that each text has 1 to max_position_embeddings token ids,
  // all below vocab_size.
  std::vector<std::vector<float>> encode(std::span<const std::vector<TokenId>> texts) const;

  // Releases the resident pages of the embedding tables (up to 45 MB for MiniLM). They are paged in
  // again on demand. Safe to call concurrently with encode().
  void release_pages() const { file_.release_pages(); }

  const ModelConfig& config() const { return config_; }
  // Returns the instruction sets in use, for logging. Examples: "avx512, panels of 64" and
  // "avx512, int8 avx512_vnni".
  std::string implementation() const;

 private:
  struct LayerNorm {
    std::vector<float> weight, bias;
  };
  using LinearPtr = std::unique_ptr<const Linear>;
  struct Layer {
    LinearPtr qkv, attention_out, intermediate, output;
    LayerNorm attention_norm, output_norm;
  };
  struct Workspace;
  class Weights;

  Encoder(const ModelConfig& config, Precision precision, MappedFile file);

  std::unique_ptr<Workspace> acquire_workspace() const;
  void release_workspace(std::unique_ptr<Workspace> workspace) const;
  void encode_pass(std::span<const std::vector<TokenId>> texts, size_t tokens, Workspace& workspace,
                   std::vector<std::vector<float>>& out) const;
  void embed(std::span<const std::vector<TokenId>> texts, float* rows) const;
  void run_layer(const Layer& layer, std::span<const std::vector<TokenId>> texts, size_t rows,
                 Workspace& workspace) const;
  std::vector<float> pool(const float* rows, size_t tokens) const;

  ModelConfig config_;
  Precision precision_;
  const Kernels* kernels_;
  MappedFile file_;  // Backs the three spans below.
  std::span<const float> word_embeddings_, position_embeddings_, token_type_embeddings_;
  LayerNorm embedding_norm_;
  WeightArena arena_;  // Backs the weights of layers_.
  std::vector<Layer> layers_;
  std::unique_ptr<std::mutex> mutex_;  // Guards idle_.
  mutable std::vector<std::unique_ptr<Workspace>> idle_;
};

}  // namespace bookstore::embedding
