#include "tests/fakes/embedding/tiny_model.h"

#include <stdlib.h>

#include <cmath>
#include <fstream>
#include <random>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_replace.h"
#include "base/bytes.h"
#include "base/check.h"

namespace bookstore::embedding {

TinyModel::TinyModel(const Options& options) : options_(options) {
  std::string pattern = (std::filesystem::temp_directory_path() / "tiny-model-XXXXXX").string();
  BOOKSTORE_CHECK(::mkdtemp(pattern.data()) != nullptr);
  folder_ = pattern;
  vocabulary_ = {"[PAD]", "[UNK]", "[CLS]", "[SEP]", "[MASK]", "a", "book", "shop", "##s", "."};
  if (options_.cased) vocabulary_.insert(vocabulary_.end(), {"Book", "é", "##é"});
  add_tensor("embeddings.word_embeddings.weight", {vocabulary_.size(), kWidth}, 1, 0);
  add_tensor("embeddings.position_embeddings.weight", {kPositions, kWidth}, 1, 0);
  add_tensor("embeddings.token_type_embeddings.weight", {2, kWidth}, 1, 0);
  const auto add_norm = [&](const std::string& name) {
    add_tensor(name + ".weight", {kWidth}, 0.2f, 1);
    add_tensor(name + ".bias", {kWidth}, 0.2f, 0);
  };
  const auto add_linear = [&](const std::string& name, size_t in, size_t out) {
    add_tensor(name + ".weight", {out, in}, 0.3f, 0);
    add_tensor(name + ".bias", {out}, 0.3f, 0);
  };
  add_norm("embeddings.LayerNorm");
  for (size_t i = 0; i < kLayers; ++i) {
    const std::string layer = absl::StrCat("encoder.layer.", i, ".");
    for (const char* part : {"query", "key", "value"}) {
      add_linear(layer + "attention.self." + part, kWidth, kWidth);
    }
    add_linear(layer + "attention.output.dense", kWidth, kWidth);
    add_norm(layer + "attention.output.LayerNorm");
    add_linear(layer + "intermediate.dense", kWidth, kInner);
    add_linear(layer + "output.dense", kInner, kWidth);
    add_norm(layer + "output.LayerNorm");
  }
  write_files();
}

TinyModel::~TinyModel() {
  std::filesystem::remove_all(folder_);
}

void TinyModel::add_tensor(const std::string& name, std::vector<size_t> shape, float scale,
                           float offset) {
  size_t count = 1;
  for (const size_t dimension : shape) count *= dimension;
  std::mt19937 engine(static_cast<uint32_t>(base::hash64(name)));
  std::normal_distribution<float> distribution(offset, scale);
  Tensor tensor{std::move(shape), std::vector<float>(count)};
  for (float& value : tensor.values) value = distribution(engine);
  tensors_[name] = std::move(tensor);
}

void TinyModel::write_files() const {
  std::filesystem::create_directories(transformer_folder());
  if (options_.has_modules) write_modules();
  write_vocabulary();
  std::ofstream(transformer_folder() / "config.json")
      << R"({"model_type":"bert","hidden_act":"gelu","layer_norm_eps":1e-12,"type_vocab_size":2,)"
      << absl::StrCat("\"vocab_size\":", vocabulary_.size(), ",\"hidden_size\":", kWidth,
                      ",\"num_hidden_layers\":", kLayers, ",\"num_attention_heads\":", kHeads,
                      ",\"intermediate_size\":", kInner,
                      ",\"max_position_embeddings\":", kPositions, "}");
  write_weights();
}

void TinyModel::write_modules() const {
  std::string modules = absl::StrCat(
      R"([{"type":"sentence_transformers.models.Transformer","path":")", options_.transformer_path,
      R"("},{"type":"sentence_transformers.models.Pooling","path":"1_Pooling"})");
  if (options_.normalize) {
    modules += R"(,{"type":"sentence_transformers.models.Normalize","path":"2_Normalize"})";
  }
  std::ofstream(folder_ / "modules.json") << modules << "]";
  std::filesystem::create_directory(folder_ / "1_Pooling");
  std::ofstream(folder_ / "1_Pooling" / "config.json") << absl::StrCat(
      "{\"pooling_mode_cls_token\":", options_.cls_pooling ? "true" : "false",
      ",\"pooling_mode_mean_tokens\":", options_.cls_pooling ? "false" : "true", "}");
  // The transformers library writes this model_max_length to mean "no limit".
  std::ofstream(transformer_folder() / "tokenizer_config.json")
      << R"({"tokenizer_class":"BertTokenizer","unk_token":{"content":"[UNK]"},)"
      << R"("model_max_length":1000000000000000019884624838656,"do_lower_case":)"
      << (options_.cased ? "false" : "true") << "}";
}

void TinyModel::write_vocabulary() const {
  if (options_.transformer_path.empty()) {
    std::ofstream(folder_ / "vocab.txt") << absl::StrJoin(vocabulary_, "\n") << "\n";
    return;
  }
  std::string entries;
  for (size_t id = 0; id < vocabulary_.size(); ++id) {
    absl::StrAppend(&entries, id == 0 ? "" : ",", "\"", vocabulary_[id], "\":", id);
  }
  std::ofstream(transformer_folder() / "tokenizer.json")
      << R"({"added_tokens":[{"id":0,"content":"[PAD]"}],"model":{"type":"WordPiece","vocab":{)"
      << entries << "}}}";
}

void TinyModel::write_weights() const {
  std::string header, buffer;
  for (const auto& [plain_name, tensor] : tensors_) {
    std::string name = options_.names == Names::kPlain ? plain_name : "bert." + plain_name;
    if (options_.names == Names::kOld) {
      name = absl::StrReplaceAll(
          name, {{"LayerNorm.weight", "LayerNorm.gamma"}, {"LayerNorm.bias", "LayerNorm.beta"}});
    }
    const size_t bytes = tensor.values.size() * sizeof(float);
    absl::StrAppend(&header, header.empty() ? "{" : ",", "\"", name,
                    "\":{\"dtype\":\"F32\",\"shape\":[", absl::StrJoin(tensor.shape, ","),
                    "],\"data_offsets\":[", buffer.size(), ",", buffer.size() + bytes, "]}");
    buffer.append(reinterpret_cast<const char*>(tensor.values.data()), bytes);
  }
  header += "}";
  header.resize((header.size() + 7) / 8 * 8, ' ');
  base::ByteWriter length;
  length.u64(header.size());
  std::ofstream(transformer_folder() / "model.safetensors", std::ios::binary)
      << length.bytes() << header << buffer;
}

TinyModel::Matrix TinyModel::linear(const Matrix& rows, const std::string& name, size_t out) const {
  Matrix result;
  for (const auto& row : rows) {
    std::vector<double>& values = result.emplace_back(out);
    for (size_t o = 0; o < out; ++o) {
      values[o] = at(name + ".bias", o);
      for (size_t i = 0; i < row.size(); ++i) {
        values[o] += row[i] * at(name + ".weight", o * row.size() + i);
      }
    }
  }
  return result;
}

void TinyModel::norm(Matrix& rows, const std::string& name) const {
  for (auto& row : rows) {
    double mean = 0, variance = 0;
    for (const double x : row) mean += x / kWidth;
    for (const double x : row) variance += (x - mean) * (x - mean) / kWidth;
    for (size_t i = 0; i < kWidth; ++i) {
      row[i] = (row[i] - mean) / std::sqrt(variance + 1e-12) * at(name + ".weight", i) +
               at(name + ".bias", i);
    }
  }
}

TinyModel::Matrix TinyModel::attend(const Matrix& q, const Matrix& k, const Matrix& v) const {
  constexpr size_t kHeadWidth = kWidth / kHeads;
  Matrix result(q.size(), std::vector<double>(kWidth));
  for (size_t row = 0; row < q.size(); ++row) {
    for (size_t first = 0; first < kWidth; first += kHeadWidth) {
      std::vector<double> weights;
      double total = 0;
      for (size_t other = 0; other < k.size(); ++other) {
        double score = 0;
        for (size_t d = first; d < first + kHeadWidth; ++d) score += q[row][d] * k[other][d];
        weights.push_back(std::exp(score / std::sqrt(double{kHeadWidth})));
        total += weights.back();
      }
      for (size_t other = 0; other < k.size(); ++other) {
        for (size_t d = first; d < first + kHeadWidth; ++d) {
          result[row][d] += weights[other] / total * v[other][d];
        }
      }
    }
  }
  return result;
}

std::vector<double> TinyModel::encode(const std::vector<int32_t>& ids) const {
  Matrix rows;
  const auto add = [](Matrix& to, const Matrix& addend) {
    for (size_t r = 0; r < to.size(); ++r) {
      for (size_t i = 0; i < kWidth; ++i) to[r][i] += addend[r][i];
    }
  };
  for (size_t position = 0; position < ids.size(); ++position) {
    auto& row = rows.emplace_back(kWidth);
    for (size_t i = 0; i < kWidth; ++i) {
      row[i] = at("embeddings.word_embeddings.weight", ids[position] * kWidth + i) +
               at("embeddings.position_embeddings.weight", position * kWidth + i) +
               at("embeddings.token_type_embeddings.weight", i);
    }
  }
  norm(rows, "embeddings.LayerNorm");
  for (size_t i = 0; i < kLayers; ++i) {
    const std::string layer = absl::StrCat("encoder.layer.", i, ".");
    const std::string self = layer + "attention.self.";
    const Matrix context =
        attend(linear(rows, self + "query", kWidth), linear(rows, self + "key", kWidth),
               linear(rows, self + "value", kWidth));
    add(rows, linear(context, layer + "attention.output.dense", kWidth));
    norm(rows, layer + "attention.output.LayerNorm");
    Matrix inner = linear(rows, layer + "intermediate.dense", kInner);
    for (auto& row : inner) {
      for (double& x : row) x = 0.5 * x * (1 + std::erf(x / std::sqrt(2.0)));
    }
    add(rows, linear(inner, layer + "output.dense", kWidth));
    norm(rows, layer + "output.LayerNorm");
  }
  if (options_.cls_pooling) rows.resize(1);
  std::vector<double> mean(kWidth);
  double squares = 0;
  for (const auto& row : rows) {
    for (size_t i = 0; i < kWidth; ++i) mean[i] += row[i] / double(rows.size());
  }
  for (const double x : mean) squares += x * x;
  if (options_.normalize) {
    for (double& x : mean) x /= std::sqrt(squares);
  }
  return mean;
}

}  // namespace bookstore::embedding
