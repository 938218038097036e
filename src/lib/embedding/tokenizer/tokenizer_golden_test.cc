#include <gtest/gtest.h>

#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <set>
#include <string>

#include "embedding/loading/model_files.h"
#include "embedding/tokenizer/word_piece.h"
#include "json/json.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::embedding {
namespace {

namespace fs = std::filesystem;

std::vector<TokenId> read_ids(const json::Value& value) {
  std::vector<TokenId> ids;
  for (const auto& id : value.get_array()) ids.push_back(id.to_number<TokenId>());
  return ids;
}

// testdata/tokenizer_cases.jsonl holds edge cases with the ids that the Hugging Face tokenizers
// library produces for all-MiniLM-L6-v2. "ids_as_text" is present where SpecialTokens::kAsText
// gives different ids. `tools/reference_tokenizer.py --cases` fills in the ids.
TEST(TokenizerGolden, AllCasesMatchReferenceIds) {
  const char* folder = std::getenv("BOOKSTORE_MODEL_DIR");
  if (folder == nullptr)
    GTEST_SKIP()
        << "no model: use ./bookstore test, which downloads it, or set BOOKSTORE_MODEL_DIR";
  const auto files = ModelFiles::open(folder);
  ASSERT_OK(files);
  ASSERT_OK(files->check(kAllMiniLmL6V2)) << "the expected ids apply only to the pinned model";
  const auto tokens = files->tokens();
  ASSERT_OK(tokens);
  const WordPieceTokenizer tokenizer(*Vocabulary::make(*tokens));

  std::ifstream file(fs::path(BOOKSTORE_SOURCE_DIR) /
                     "src/lib/embedding/testdata/tokenizer_cases.jsonl");
  size_t cases = 0;
  std::set<std::string> categories;
  for (std::string line; std::getline(file, line); ++cases) {
    const auto value = json::parse(line);
    ASSERT_TRUE(value.ok()) << value.status() << ": " << line;
    const json::Object& object = value->get_object();
    const std::string text(object.at("text").get_string());
    const std::string category(object.at("why").get_string());
    categories.insert(category);
    EXPECT_EQ(tokenizer.encode(text, 256, SpecialTokens::kAsIds), read_ids(object.at("ids")))
        << category << ": " << line;
    const auto* as_text = object.if_contains("ids_as_text");
    EXPECT_EQ(tokenizer.encode(text, 256, SpecialTokens::kAsText),
              read_ids(as_text == nullptr ? object.at("ids") : *as_text))
        << category << ": " << line;
  }
  EXPECT_GE(cases, 250u);
  EXPECT_GE(categories.size(), 30u);
}

}  // namespace
}  // namespace bookstore::embedding
