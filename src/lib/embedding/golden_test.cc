#include <gtest/gtest.h>

#include <cmath>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <optional>
#include <string>

#include "embedding/model.h"
#include "json/json.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::embedding {
namespace {

namespace fs = std::filesystem;

// Returns the folder named by the environment variable, or else the first of `defaults` that
// contains `file`.
std::optional<fs::path> find_folder(const char* variable,
                                    std::initializer_list<const char*> defaults, const char* file) {
  if (const char* named = std::getenv(variable); named != nullptr && *named != '\0') return named;
  for (const char* relative : defaults) {
    fs::path folder = fs::path(BOOKSTORE_SOURCE_DIR) / relative;
    if (fs::exists(folder / file)) return folder;
  }
  return std::nullopt;
}

struct GoldenLine {
  std::string text;
  std::vector<int32_t> ids;
  std::vector<double> embedding;
};

GoldenLine parse_line(const std::string& line) {
  const auto value = json::parse(line, {.max_bytes = 1 << 20});
  EXPECT_OK(value);
  const auto& object = value->get_object();
  GoldenLine golden{std::string(object.at("text").get_string()), {}, {}};
  for (const auto& id : object.at("ids").get_array()) golden.ids.push_back(id.to_number<int32_t>());
  for (const auto& x : object.at("embedding").get_array()) {
    golden.embedding.push_back(x.to_number<double>());
  }
  return golden;
}

double cosine(const std::vector<float>& a, const std::vector<double>& b) {
  double dot = 0, aa = 0, bb = 0;
  for (size_t i = 0; i < a.size(); ++i) {
    dot += a[i] * b[i];
    aa += double{a[i]} * a[i];
    bb += b[i] * b[i];
  }
  return dot / std::sqrt(aa * bb);
}

// Compares the real model with the output of the reference implementation. The texts come from
// outside the project and must not be used for tuning.
class Golden : public testing::Test {
 protected:
  void SetUp() override {
    const auto folder = find_folder("BOOKSTORE_GOLDEN", {"../shared/golden"}, "embeddings.jsonl");
    if (!folder) {
      GTEST_SKIP() << "set BOOKSTORE_GOLDEN to a folder with embeddings.jsonl, made with the "
                      "Python package sentence-transformers; see tests/README.md#outside-data";
    }
    const auto model_folder =
        find_folder("BOOKSTORE_MODEL_DIR", {".cache/model", "var/model"}, "model.safetensors");
    if (!model_folder)
      GTEST_SKIP()
          << "no model: use ./bookstore test, which downloads it, or set BOOKSTORE_MODEL_DIR";
    model_folder_ = *model_folder;
    auto model = Model::load(model_folder_);
    ASSERT_OK(model);
    model_.emplace(std::move(*model));
    std::ifstream file(*folder / "embeddings.jsonl");
    for (std::string line; std::getline(file, line);) lines_.push_back(parse_line(line));
    ASSERT_GT(lines_.size(), 200u);
  }

  fs::path model_folder_;
  std::optional<Model> model_;
  std::vector<GoldenLine> lines_;
};

TEST_F(Golden, TokenIdsAndVectorsMatchReference) {
  constexpr double kCosineMin = 0.99999;
  double worst = 1;
  for (const GoldenLine& line : lines_) {
    EXPECT_EQ(model_->tokenize(line.text, SpecialTokens::kAsIds), line.ids) << line.text;
    const auto vector = model_->encode(line.text, SpecialTokens::kAsIds);
    ASSERT_EQ(vector.size(), line.embedding.size());
    const double similarity = cosine(vector, line.embedding);
    EXPECT_GE(similarity, kCosineMin) << line.text;
    worst = std::min(worst, similarity);
  }
  std::cout << "smallest cosine: 1 - " << 1 - worst << "\n";
}

TEST_F(Golden, BatchEncodingMatchesReference) {
  std::vector<std::string> texts;
  texts.reserve(lines_.size());
  for (const GoldenLine& line : lines_) texts.push_back(line.text);
  const auto vectors = model_->encode(texts, SpecialTokens::kAsIds);
  ASSERT_EQ(vectors.size(), lines_.size());
  for (size_t i = 0; i < vectors.size(); ++i) {
    EXPECT_GE(cosine(vectors[i], lines_[i].embedding), 0.99999) << texts[i];
  }
}

// Checks that int8 embeddings stay close to the reference vectors.
TEST_F(Golden, Int8MeetsDocumentedCosineSimilarity) {
  const auto model = Model::load(model_folder_, kAllMiniLmL6V2, Precision::kInt8);
  ASSERT_OK(model);
  EXPECT_EQ(model->revision(), model_->revision().substr(0, model_->revision().rfind('.')) +
                                   "-int8" +
                                   model_->revision().substr(model_->revision().rfind('.')));
  double total = 0, worst = 1;
  for (const GoldenLine& line : lines_) {
    const double similarity =
        cosine(model->encode(line.text, SpecialTokens::kAsIds), line.embedding);
    total += similarity;
    worst = std::min(worst, similarity);
  }
  const double mean = total / static_cast<double>(lines_.size());
  EXPECT_GE(mean, 0.99);
  EXPECT_GE(worst, 0.97);
  std::cout << "int8 cosine: mean " << mean << ", smallest " << worst << "\n";
}

}  // namespace
}  // namespace bookstore::embedding
