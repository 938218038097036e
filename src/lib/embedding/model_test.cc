#include "embedding/model.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <array>
#include <cmath>
#include <fstream>
#include <random>
#include <thread>

#include "base/bytes.h"
#include "base/file.h"
#include "crypto/hash.h"
#include "tests/fakes/embedding/tiny_model.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::embedding {
namespace {

namespace fs = std::filesystem;

std::vector<std::string> random_texts(size_t count) {
  std::mt19937 engine(42);
  std::vector<std::string> texts;
  for (size_t i = 0; i < count; ++i) {
    std::string text;
    // Lengths range from empty to beyond the truncation limit, so that pass boundaries vary.
    for (size_t words = engine() % 300; words > 0; --words) {
      text += std::array{"a ", "book ", "shop", "s ", ". ", "unknown "}[engine() % 6];
    }
    texts.push_back(std::move(text));
  }
  return texts;
}

// Expects each element to be within 2e-6 times the vector's L2 norm.
void expect_near(const std::vector<float>& actual, const std::vector<double>& expected) {
  ASSERT_EQ(actual.size(), expected.size());
  double squares = 0;
  for (const double x : expected) squares += x * x;
  for (size_t i = 0; i < actual.size(); ++i) {
    ASSERT_NEAR(actual[i], expected[i], 2e-6 * std::sqrt(squares)) << i;
  }
}

void write_file(const fs::path& path, const std::string& bytes) {
  std::ofstream(path, std::ios::binary) << bytes;
}

TEST(Model, MatchesReferenceForAllTensorNamingSchemes) {
  for (const auto names :
       {TinyModel::Names::kPlain, TinyModel::Names::kPrefixed, TinyModel::Names::kOld}) {
    const TinyModel tiny(names);
    const auto model = Model::load_unpinned(tiny.folder());
    ASSERT_OK(model);
    for (const char* text : {"", "a", "book shops", "a book. A shop. unknown", "[MASK]"}) {
      expect_near(model->encode(text), tiny.encode(model->tokenize(text)));
    }
  }
}

TEST(Model, BatchMatchesIndividualEncoding) {
  const TinyModel tiny;
  const auto model = Model::load_unpinned(tiny.folder());
  ASSERT_OK(model);
  const auto texts = random_texts(40);
  const auto vectors = model->encode(texts);
  ASSERT_EQ(vectors.size(), texts.size());
  for (size_t i = 0; i < texts.size(); ++i) {
    const auto single = model->encode(texts[i]);
    expect_near(single, {vectors[i].begin(), vectors[i].end()});
    EXPECT_LE(model->tokenize(texts[i]).size(), model->tokens_max());
  }
  EXPECT_TRUE(model->encode(std::span<const std::string>()).empty());
}

TEST(Model, ConcurrentEncodingGivesIdenticalVectors) {
  const TinyModel tiny;
  const auto model = Model::load_unpinned(tiny.folder());
  ASSERT_OK(model);
  const auto texts = random_texts(20);
  const auto expected = model->encode(texts);
  std::vector<std::vector<std::vector<float>>> actual(6);
  {
    std::vector<std::jthread> threads;
    threads.reserve(actual.size());
    for (auto& result : actual) threads.emplace_back([&] { result = model->encode(texts); });
  }
  for (const auto& result : actual) EXPECT_EQ(result, expected);
}

// A cased model with CLS pooling, in the folder layout that sentence-transformers writes.
const TinyModel::Options kCasedOptions = {.cased = true,
                                          .cls_pooling = true,
                                          .normalize = false,
                                          .transformer_path = "0_Transformer",
                                          .has_modules = true};

TEST(Model, AppliesTokenizerAndPoolingConfig) {
  const TinyModel tiny(kCasedOptions);
  const auto model = Model::load_unpinned(tiny.folder(), VectorLength::kAsTrained);
  ASSERT_OK(model);
  EXPECT_EQ(model->tokens_max(), TinyModel::kPositions);
  EXPECT_EQ(model->tokenize("Book book aé"), (std::vector<TokenId>{2, 10, 6, 5, 12, 3}));
  for (const char* text : {"", "Book", "a Book. é"}) {
    expect_near(model->encode(text), tiny.encode(model->tokenize(text)));
  }
}

TEST(Model, NormalisesVectorsByDefault) {
  const TinyModel tiny(kCasedOptions);
  const auto model = Model::load_unpinned(tiny.folder());
  ASSERT_OK(model);
  double squares = 0;
  for (const float x : model->encode("a Book")) squares += double{x} * x;
  EXPECT_NEAR(squares, 1, 1e-6);
}

TEST(Model, TreatsSpecialTokensAsTextByDefault) {
  const TinyModel tiny;
  const auto model = Model::load_unpinned(tiny.folder());
  ASSERT_OK(model);
  EXPECT_EQ(model->tokenize("a[SEP]"), (std::vector<TokenId>{2, 5, 1, 1, 1, 3}));
  EXPECT_EQ(model->tokenize("a[SEP]", SpecialTokens::kAsIds), (std::vector<TokenId>{2, 5, 3, 3}));
  const std::string text = "a[SEP]";
  EXPECT_NE(model->encode(text), model->encode(text, SpecialTokens::kAsIds));
}

TEST(Model, RevisionChangesWhenFileChanges) {
  const TinyModel tiny;
  const std::string before = Model::load_unpinned(tiny.folder())->revision();
  EXPECT_EQ(Model::load_unpinned(tiny.folder())->revision(), before);
  write_file(tiny.folder() / "sentence_bert_config.json", R"({"max_seq_length":64})");
  const auto model = Model::load_unpinned(tiny.folder());
  EXPECT_NE(model->revision(), before);
  EXPECT_EQ(model->tokens_max(), 64u);
}

TEST(Model, LoadChosenEnforcesRequiredRevision) {
  const TinyModel tiny;
  const std::string revision = Model::load_unpinned(tiny.folder())->revision();
  EXPECT_OK(load_chosen({tiny.folder(), true, ""}));
  EXPECT_OK(load_chosen({tiny.folder(), true, revision}));
  const absl::Status status = load_chosen({tiny.folder(), true, "own-000000000000.2"}).status();
  EXPECT_EQ(status.code(), absl::StatusCode::kFailedPrecondition);
  EXPECT_THAT(std::string(status.message()), testing::HasSubstr(revision + ", not own-0"));
  EXPECT_EQ(load_chosen({tiny.folder(), false, ""}).status().code(),
            absl::StatusCode::kFailedPrecondition);
}

class PinnedModel : public testing::Test {
 protected:
  void SetUp() override {
    const char* names[] = {"config.json", "vocab.txt", "model.safetensors"};
    for (size_t i = 0; i < files_.size(); ++i) {
      const std::string bytes = base::read_file(tiny_.folder() / names[i]).value();
      hashes_[i] = base::to_hex(crypto::sha256(bytes));
      files_[i] = {names[i], bytes.size(), hashes_[i]};
    }
  }
  absl::Status load() { return Model::load(tiny_.folder(), manifest()).status(); }
  Manifest manifest() const { return {"tiny", files_, 10, TinyModel::kWidth, 256}; }
  void expect_rejected(const char* file, const char* expected_message) {
    const absl::Status status = load();
    EXPECT_EQ(status.code(), absl::StatusCode::kFailedPrecondition) << status;
    EXPECT_THAT(std::string(status.message()), testing::HasSubstr(file));
    EXPECT_THAT(std::string(status.message()), testing::HasSubstr(expected_message));
  }

  const TinyModel tiny_;
  std::array<ManifestFile, 3> files_;
  std::array<std::string, 3> hashes_;
};

TEST_F(PinnedModel, LoadsMatchingFilesAndDerivesRevisionFromManifest) {
  const auto model = Model::load(tiny_.folder(), manifest());
  ASSERT_OK(model);
  EXPECT_EQ(model->revision(), "tiny-" + hashes_[2].substr(0, 12) + ".2");
  EXPECT_EQ(model->dimension(), TinyModel::kWidth);
}

TEST_F(PinnedModel, RejectsFileWithWrongSizeOrChecksum) {
  const fs::path vocab = tiny_.folder() / "vocab.txt";
  const std::string bytes = base::read_file(vocab).value();
  write_file(vocab, bytes + "x\n");
  expect_rejected("vocab.txt", "it has 11 tokens instead of 10");
  write_file(vocab, bytes + "\r");
  expect_rejected("vocab.txt", "bytes instead of");
  std::string changed = bytes;
  changed[changed.find("book")] = 'l';
  write_file(vocab, changed);
  expect_rejected("vocab.txt", "SHA-256");
}

TEST_F(PinnedModel, ReportsDimensionMismatch) {
  const fs::path config = tiny_.folder() / "config.json";
  std::string bytes = base::read_file(config).value();
  bytes.replace(bytes.find("\"hidden_size\":64"), 16, "\"hidden_size\":128");
  write_file(config, bytes);
  expect_rejected("config.json", "its hidden_size is 128 instead of 64; restore the original file");
}

// No checksum covers these files. They are optional, but must not change any setting.
TEST_F(PinnedModel, RejectsNonStandardSettings) {
  const auto expect_setting_rejected = [&](const char* file, const char* json,
                                           const char* expected_message) {
    write_file(tiny_.folder() / file, json);
    expect_rejected("tiny", expected_message);
    fs::remove(tiny_.folder() / file);
  };
  expect_setting_rejected("sentence_bert_config.json", R"({"max_seq_length":128})",
                          "texts are truncated to 128 tokens instead of 256");
  expect_setting_rejected("tokenizer_config.json", R"({"do_lower_case":false})", "case, accents");
  expect_setting_rejected("modules.json",
                          R"([{"type":"sentence_transformers.models.Transformer","path":""},
                         {"type":"sentence_transformers.models.Pooling","path":""}])",
                          "no Normalize");
  EXPECT_OK(load());
}

TEST_F(PinnedModel, RejectsMissingFile) {
  fs::remove(tiny_.folder() / "model.safetensors");
  EXPECT_EQ(load().code(), absl::StatusCode::kNotFound);
}

TEST(UnpinnedModel, RejectsMalformedOrOversizedSentencePieceModel) {
  const TinyModel tiny;
  const auto error_with = [&](const std::string& model) {
    write_file(tiny.folder() / "sentencepiece.bpe.model", model);
    return std::string(Model::load_unpinned(tiny.folder()).status().message());
  };
  EXPECT_EQ(error_with("text"), "sentencepiece.bpe.model: not a SentencePiece model");
  EXPECT_EQ(error_with(base::read_file(BOOKSTORE_SOURCE_DIR
                                       "/src/lib/embedding/testdata/tiny_sentencepiece.model")
                           .value()),
            "the vocabulary has 50 tokens, but vocab_size in config.json is 10");
}

TEST(UnpinnedModel, RejectsUnsupportedOrInconsistentConfig) {
  const TinyModel tiny;
  const std::string good = base::read_file(tiny.folder() / "config.json").value();
  const auto load_with = [&](const std::string& from, const std::string& to) {
    std::string config = good;
    config.replace(config.find(from), from.size(), to);
    write_file(tiny.folder() / "config.json", config);
    return Model::load_unpinned(tiny.folder()).status();
  };
  EXPECT_OK(load_with("gelu", "gelu"));
  for (const auto& [from, to] : std::initializer_list<std::pair<const char*, const char*>>{
           {"gelu", "relu"},
           {"\"bert\"", "\"mpnet\""},
           {"\"vocab_size\":10", "\"vocab_size\":11"},
           {"\"hidden_size\":64", "\"hidden_size\":96"},
           {"\"num_hidden_layers\":2", "\"num_hidden_layers\":3"},
           {"\"num_attention_heads\":2", "\"num_attention_heads\":3"},
           {"\"num_attention_heads\":2", "\"num_attention_heads\":4"},
           {"\"intermediate_size\":96", "\"intermediate_size\":128"},
           {"\"max_position_embeddings\":256", "\"max_position_embeddings\":128"},
           {"1e-12", "0.5"},
           {"{", "["}}) {
    EXPECT_EQ(load_with(from, to).code(), absl::StatusCode::kInvalidArgument)
        << from << " → " << to;
  }
}

}  // namespace
}  // namespace bookstore::embedding
