#pragma once

#include <filesystem>
#include <map>
#include <string>
#include <vector>

namespace bookstore::embedding {

// A two-layer BERT with random weights for tests, with a reference implementation in double
// precision. The constructor writes it to a temporary folder for Model::load_unpinned(), and the
// destructor deletes the folder.
class TinyModel {
 public:
  // Tensor naming. kPrefixed adds "bert."; kOld also uses gamma and beta for LayerNorm.
  enum class Names { kPlain, kPrefixed, kOld };

  // Variants of the model. `cased`, `cls_pooling`, `normalize` and `transformer_path` are written
  // to the sentence-transformers configuration files, which exist only if `has_modules` is set.
  struct Options {
    Names names = Names::kPlain;
    bool cased = false;
    bool cls_pooling = false;  // CLS pooling instead of mean pooling.
    bool normalize = true;     // Scales the embedding to unit length.
    // Sub-folder named in modules.json. If not empty, the vocabulary is written to tokenizer.json
    // instead of vocab.txt.
    std::string transformer_path;
    bool has_modules = false;
  };

  explicit TinyModel(Names names = Names::kPlain) : TinyModel(Options{.names = names}) {}
  explicit TinyModel(const Options& options);
  ~TinyModel();
  TinyModel(const TinyModel&) = delete;
  TinyModel& operator=(const TinyModel&) = delete;

  const std::filesystem::path& folder() const { return folder_; }
  // Reference implementation: returns the embedding (kWidth values) of at most kPositions token
  // ids, computed naively in double precision.
  std::vector<double> encode(const std::vector<int32_t>& ids) const;

  // Hidden size, attention heads, feed-forward size, layers and maximum tokens.
  static constexpr size_t kWidth = 64, kHeads = 2, kInner = 96, kLayers = 2, kPositions = 256;

 private:
  using Matrix = std::vector<std::vector<double>>;

  void add_tensor(const std::string& name, std::vector<size_t> shape, float scale, float offset);
  void write_files() const;
  void write_modules() const;
  void write_vocabulary() const;
  void write_weights() const;
  std::filesystem::path transformer_folder() const { return folder_ / options_.transformer_path; }
  double at(const std::string& name, size_t index) const { return tensors_.at(name).values[index]; }
  Matrix linear(const Matrix& rows, const std::string& name, size_t out) const;
  void norm(Matrix& rows, const std::string& name) const;
  Matrix attend(const Matrix& q, const Matrix& k, const Matrix& v) const;

  struct Tensor {
    std::vector<size_t> shape;
    std::vector<float> values;
  };
  Options options_;
  std::filesystem::path folder_;
  std::vector<std::string> vocabulary_;
  std::map<std::string, Tensor> tensors_;
};

}  // namespace bookstore::embedding
