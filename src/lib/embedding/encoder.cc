#include "embedding/encoder.h"

#include <algorithm>
#include <cmath>
#include <numeric>
#include <string>
#include <utility>

#include "absl/strings/str_cat.h"
#include "base/check.h"
#include "base/status.h"
#include "embedding/batching.h"
#include "embedding/kernels/linear.h"

namespace bookstore::embedding {
namespace {

// A call with at least this many passes has paged in most of the word embedding table (45 MB for
// MiniLM), which queries do not need, so the pages are released afterwards. Paging them in again
// costs such a call a few milliseconds.
constexpr size_t kBulkPasses = 2;
// A larger word embedding table (384 MB for the multilingual model) is released after every call,
// because queries would page it in over time.
constexpr size_t kResidentTableBytesMax = 64 << 20;
// Workspaces kept for reuse. Additional concurrent calls allocate and free their own.
constexpr size_t kIdleWorkspacesMax = 4;
// Number of LayerNorm output columns that stay in fp32 under int8. BERT has a few outlier columns
// whose values are ten times larger than the rest. Each costs one fused multiply-add per output
// element; eight columns gave no measurable gain over four.
constexpr size_t kOutlierColumns = 4;

// Returns an upper bound on the size of all layers' weights in any layout. A layout pads the
// columns by at most one panel.
size_t arena_bytes(const ModelConfig& config, Precision precision) {
  constexpr size_t kPanelMax = 64, kMatrices = 4;
  const auto element_count = [](size_t in, size_t out) { return in * (out + kPanelMax); };
  const size_t width = config.hidden_size, intermediate = config.intermediate_size;
  return config.layers *
         ((precision == Precision::kInt8 ? 1 : sizeof(float)) *
              (element_count(width, 3 * width) + element_count(width, width) +
               element_count(width, intermediate) + element_count(intermediate, width)) +
          kMatrices * WeightArena::kAlignment);
}

}  // namespace

// Buffers for one forward pass.
struct Encoder::Workspace {
  std::vector<float> rows;  // [rows × width], the residual stream
  std::vector<float>
      activations;  // [rows × 3·width] and [rows × width], or [rows × intermediate_size]
  std::vector<float> scratch;    // For attention.
  Linear::Scratch int8_scratch;  // For int8 layers.

  void grow(const ModelConfig& config, size_t row_count, size_t text_tokens_max) {
    const size_t middle_width = std::max(4 * config.hidden_size, config.intermediate_size);
    const auto at_least = [](std::vector<float>& buffer, size_t size) {
      if (buffer.size() < size) buffer.resize(size);
    };
    at_least(rows, row_count * config.hidden_size);
    at_least(activations, row_count * middle_width);
    at_least(scratch, attention_scratch(text_tokens_max, config.head_width()));
  }
};

// Loads tensors by the names that BERT checkpoints use.
class Encoder::Weights {
 public:
  Weights(const SafeTensors& tensors, Precision precision, WeightArena& arena)
      : tensors_(tensors),
        precision_(precision),
        arena_(arena),
        prefix_(tensors.find("embeddings.word_embeddings.weight") == nullptr ? "bert." : "") {}

  absl::StatusOr<std::span<const float>> get(const std::string& name,
                                             const std::vector<uint64_t>& shape) const {
    return tensors_.floats(prefix_ + name, shape);
  }

  absl::StatusOr<LayerNorm> norm(const std::string& name, uint64_t width) const {
    // Checkpoints converted from TensorFlow name these tensors gamma and beta.
    const bool old_names = tensors_.find(prefix_ + name + ".gamma") != nullptr;
    BOOKSTORE_ASSIGN_OR_RETURN(const auto weight,
                               get(name + (old_names ? ".gamma" : ".weight"), {width}));
    BOOKSTORE_ASSIGN_OR_RETURN(const auto bias,
                               get(name + (old_names ? ".beta" : ".bias"), {width}));
    return LayerNorm{{weight.begin(), weight.end()}, {bias.begin(), bias.end()}};
  }

  // `input_norm` is the LayerNorm that produces this layer's input, or null.
  absl::StatusOr<LinearPtr> linear(const std::string& name, const Linear::Shape& shape,
                                   const LayerNorm* input_norm) const {
    BOOKSTORE_ASSIGN_OR_RETURN(const auto weight, get(name + ".weight", {shape.out, shape.in}));
    BOOKSTORE_ASSIGN_OR_RETURN(const auto bias, get(name + ".bias", {shape.out}));
    return make_linear(shape, weight, bias, input_norm);
  }

  // Fuses the query, key and value projections into one matrix multiplication.
  absl::StatusOr<LinearPtr> qkv(const std::string& name, uint64_t width,
                                const LayerNorm& input_norm) const {
    std::vector<float> weight, bias;
    for (const char* part : {"query", "key", "value"}) {
      BOOKSTORE_ASSIGN_OR_RETURN(const auto w, get(name + part + ".weight", {width, width}));
      BOOKSTORE_ASSIGN_OR_RETURN(const auto b, get(name + part + ".bias", {width}));
      weight.insert(weight.end(), w.begin(), w.end());
      bias.insert(bias.end(), b.begin(), b.end());
    }
    return make_linear({width, 3 * width, PostOp::kNone}, weight, bias, &input_norm);
  }

  absl::StatusOr<Layer> layer(size_t index, const ModelConfig& config,
                              const LayerNorm& input_norm) const {
    const std::string name = absl::StrCat("encoder.layer.", index, ".");
    const uint64_t width = config.hidden_size, intermediate = config.intermediate_size;
    Layer layer;
    BOOKSTORE_ASSIGN_OR_RETURN(layer.qkv, qkv(name + "attention.self.", width, input_norm));
    BOOKSTORE_ASSIGN_OR_RETURN(layer.attention_out,
                               linear(name + "attention.output.dense",
                                      {width, width, PostOp::kAddToDestination}, nullptr));
    BOOKSTORE_ASSIGN_OR_RETURN(layer.attention_norm,
                               norm(name + "attention.output.LayerNorm", width));
    BOOKSTORE_ASSIGN_OR_RETURN(layer.intermediate,
                               linear(name + "intermediate.dense",
                                      {width, intermediate, PostOp::kGelu}, &layer.attention_norm));
    BOOKSTORE_ASSIGN_OR_RETURN(
        layer.output,
        linear(name + "output.dense", {intermediate, width, PostOp::kAddToDestination}, nullptr));
    BOOKSTORE_ASSIGN_OR_RETURN(layer.output_norm, norm(name + "output.LayerNorm", width));
    return layer;
  }

 private:
  LinearPtr make_linear(const Linear::Shape& shape, std::span<const float> weight,
                        std::span<const float> bias, const LayerNorm* input_norm) const {
    if (precision_ == Precision::kFloat32) return make_float_linear(shape, weight, bias, arena_);
    const auto outliers =
        input_norm == nullptr ? std::vector<size_t>() : largest_columns(*input_norm);
    return make_byte_linear(shape, weight, bias, outliers, arena_);
  }

  // Returns the columns in which the LayerNorm's output can be largest, assuming that normalised
  // values rarely exceed 4.
  static std::vector<size_t> largest_columns(const LayerNorm& norm) {
    const auto max_magnitude = [&](size_t column) {
      return 4 * std::abs(norm.weight[column]) + std::abs(norm.bias[column]);
    };
    std::vector<size_t> columns(norm.weight.size());
    std::iota(columns.begin(), columns.end(), size_t{0});
    std::partial_sort(columns.begin(), columns.begin() + kOutlierColumns, columns.end(),
                      [&](size_t a, size_t b) { return max_magnitude(a) > max_magnitude(b); });
    columns.resize(kOutlierColumns);
    return columns;
  }

  const SafeTensors& tensors_;
  const Precision precision_;
  WeightArena& arena_;
  const std::string prefix_;
};

Encoder::Encoder(const ModelConfig& config, Precision precision, MappedFile file)
    : config_(config),
      precision_(precision),
      kernels_(&best_kernels()),
      file_(std::move(file)),
      arena_(arena_bytes(config, precision)),
      mutex_(std::make_unique<std::mutex>()) {}
Encoder::Encoder(Encoder&&) noexcept = default;
Encoder::~Encoder() = default;

absl::StatusOr<Encoder> Encoder::make(const ModelConfig& config, Precision precision,
                                      MappedFile file) {
  BOOKSTORE_ASSIGN_OR_RETURN(const SafeTensors tensors, SafeTensors::parse(file.bytes()));
  Encoder encoder(config, precision, std::move(file));
  const Weights weights(tensors, precision, encoder.arena_);
  const uint64_t width = config.hidden_size;
  const auto table = [&](const char* name, uint64_t rows) {
    return weights.get(absl::StrCat("embeddings.", name, "_embeddings.weight"), {rows, width});
  };
  BOOKSTORE_ASSIGN_OR_RETURN(encoder.word_embeddings_, table("word", config.vocab_size));
  BOOKSTORE_ASSIGN_OR_RETURN(encoder.position_embeddings_,
                             table("position", config.max_position_embeddings));
  BOOKSTORE_ASSIGN_OR_RETURN(encoder.token_type_embeddings_,
                             table("token_type", config.type_vocab_size));
  BOOKSTORE_ASSIGN_OR_RETURN(encoder.embedding_norm_, weights.norm("embeddings.LayerNorm", width));
  for (size_t index = 0; index < config.layers; ++index) {
    const LayerNorm& input_norm =
        index == 0 ? encoder.embedding_norm_ : encoder.layers_.back().output_norm;
    BOOKSTORE_ASSIGN_OR_RETURN(auto layer, weights.layer(index, config, input_norm));
    encoder.layers_.push_back(std::move(layer));
  }
  // The layer weights have been copied. Only the embedding rows in use will be paged in again.
  encoder.file_.release_pages();
  return encoder;
}

std::unique_ptr<Encoder::Workspace> Encoder::acquire_workspace() const {
  const std::lock_guard lock(*mutex_);
  if (idle_.empty()) return std::make_unique<Workspace>();
  auto workspace = std::move(idle_.back());
  idle_.pop_back();
  return workspace;
}

void Encoder::release_workspace(std::unique_ptr<Workspace> workspace) const {
  const std::lock_guard lock(*mutex_);
  if (idle_.size() < kIdleWorkspacesMax) idle_.push_back(std::move(workspace));
}

std::vector<std::vector<float>> Encoder::encode(std::span<const std::vector<TokenId>> texts) const {
  std::vector<std::vector<float>> result;
  result.reserve(texts.size());
  auto workspace = acquire_workspace();
  size_t passes = 0;
  for (; !texts.empty(); ++passes) {
    size_t count = 0, tokens = 0;
    do {
      tokens += texts[count++].size();
    } while (count < texts.size() && tokens + texts[count].size() <= kPassTokens);
    encode_pass(texts.first(count), tokens, *workspace, result);
    texts = texts.subspan(count);
  }
  release_workspace(std::move(workspace));
  if (passes >= kBulkPasses || word_embeddings_.size_bytes() > kResidentTableBytesMax)
    file_.release_pages();
  return result;
}

void Encoder::encode_pass(std::span<const std::vector<TokenId>> texts, size_t tokens,
                          Workspace& workspace, std::vector<std::vector<float>>& out) const {
  size_t text_tokens_max = 0;
  for (const auto& text : texts) {
    BOOKSTORE_CHECK(!text.empty() && text.size() <= config_.max_position_embeddings, text.size());
    text_tokens_max = std::max(text_tokens_max, text.size());
  }
  const size_t rows = tokens;
  workspace.grow(config_, rows, text_tokens_max);
  embed(texts, workspace.rows.data());
  for (const Layer& layer : layers_) run_layer(layer, texts, rows, workspace);
  const float* first = workspace.rows.data();
  for (const auto& text : texts) {
    out.push_back(pool(first, text.size()));
    first += text.size() * config_.hidden_size;
  }
}

void Encoder::embed(std::span<const std::vector<TokenId>> texts, float* rows) const {
  const size_t width = config_.hidden_size;
  size_t count = 0;
  for (const auto& text : texts) {
    for (size_t position = 0; position < text.size(); ++position, ++count) {
      float* const row = rows + count * width;
      const size_t id = static_cast<size_t>(text[position]);
      BOOKSTORE_CHECK(id < config_.vocab_size, id);
      const float* word = &word_embeddings_[id * width];
      const float* position_embedding = &position_embeddings_[position * width];
      for (size_t i = 0; i < width; ++i)
        row[i] = word[i] + position_embedding[i] + token_type_embeddings_[i];
    }
  }
  kernels_->layer_norm(rows, count, width, embedding_norm_.weight.data(),
                       embedding_norm_.bias.data(), config_.layer_norm_eps);
}

void Encoder::run_layer(const Layer& layer, std::span<const std::vector<TokenId>> texts,
                        size_t rows, Workspace& workspace) const {
  const size_t width = config_.hidden_size;
  float* x = workspace.rows.data();
  float* activations = workspace.activations.data();
  const auto normalise = [&](const LayerNorm& norm) {
    kernels_->layer_norm(x, rows, width, norm.weight.data(), norm.bias.data(),
                         config_.layer_norm_eps);
  };
  float* context = activations + rows * 3 * width;
  layer.qkv->run(x, rows, activations, workspace.int8_scratch);
  size_t row = 0;
  for (const auto& text : texts) {
    kernels_->attention(activations + row * 3 * width,
                        {text.size(), config_.heads, config_.head_width()},
                        workspace.scratch.data(), context + row * width);
    row += text.size();
  }
  layer.attention_out->run(context, rows, x, workspace.int8_scratch);
  normalise(layer.attention_norm);
  layer.intermediate->run(x, rows, activations, workspace.int8_scratch);
  layer.output->run(activations, rows, x, workspace.int8_scratch);
  normalise(layer.output_norm);
}

std::vector<float> Encoder::pool(const float* rows, size_t tokens) const {
  const size_t pooled = config_.pooling == Pooling::kCls ? 1 : tokens;
  std::vector<double> mean(config_.hidden_size);
  for (size_t token = 0; token < pooled; ++token) {
    for (size_t i = 0; i < config_.hidden_size; ++i)
      mean[i] += rows[token * config_.hidden_size + i];
  }
  double squares = 0;
  for (double& value : mean) {
    value /= static_cast<double>(pooled);
    squares += value * value;
  }
  const double length = config_.normalize ? std::max(std::sqrt(squares), 1e-12) : 1;
  std::vector<float> result(config_.hidden_size);
  for (size_t i = 0; i < result.size(); ++i) result[i] = static_cast<float>(mean[i] / length);
  return result;
}

std::string Encoder::implementation() const {
  return absl::StrCat(kernels_->name, ", ", layers_.front().qkv->implementation());
}

}  // namespace bookstore::embedding
