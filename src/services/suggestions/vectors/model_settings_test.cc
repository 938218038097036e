#include "suggestions/vectors/model_settings.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "base/file.h"
#include "tests/fakes/embedding/tiny_model.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::suggestions {
namespace {

class ModelSettingsFile : public testing::Test {
 protected:
  absl::StatusOr<ModelSettings> read(std::string_view contents) {
    EXPECT_OK(base::write_file(model_.folder() / kModelSettingsFile, contents));
    return read_model_settings(model_.folder(), "own-1.2");
  }
  const embedding::TinyModel model_;
};

TEST_F(ModelSettingsFile, MissingFileGivesBuiltInSettingsOfRevision) {
  const auto own = read_model_settings(model_.folder(), "own-1.2");
  const auto multilingual =
      read_model_settings(model_.folder(), "paraphrase-multilingual-MiniLM-L12-v2-1-int8.2");
  ASSERT_OK(own);
  ASSERT_OK(multilingual);
  EXPECT_EQ(own->thresholds, catalogue::SimilarityThresholds());
  EXPECT_EQ(own->empty_text_weight, 0);
  EXPECT_NE(multilingual->thresholds, own->thresholds);
  EXPECT_GT(multilingual->empty_text_weight, 0);
}

TEST_F(ModelSettingsFile, FileOverridesOnlyItsFields) {
  const auto settings =
      read(R"({"top_min": 0.8, "hit_min": 0, "empty_text_weight": 1.5, "unrelated_cosine": 0.75})");
  ASSERT_OK(settings);
  EXPECT_EQ(settings->thresholds, (catalogue::SimilarityThresholds{.top_min = 0.8, .hit_min = 0}));
  EXPECT_EQ(settings->empty_text_weight, 1.5);
  EXPECT_EQ(settings->unrelated_cosine, 0.75);
}

TEST_F(ModelSettingsFile, ByteOrderMarkIsIgnored) {
  EXPECT_OK(read("\xEF\xBB\xBF{}"));
}

TEST_F(ModelSettingsFile, MalformedFileGivesErrorWithFileAndField) {
  for (const auto& [contents, field] : {std::pair{R"({"top_min": 1.5})", "top_min"},
                                        {R"({"hit_min": "high"})", "hit_min"},
                                        {R"({"top_mim": 0.5})", "top_mim"},
                                        {R"({"empty_text_weight": -1})", "empty_text_weight"},
                                        {"[]", "object"}}) {
    const std::string message(read(contents).status().message());
    EXPECT_THAT(message, testing::HasSubstr(kModelSettingsFile)) << contents;
    EXPECT_THAT(message, testing::HasSubstr(field)) << contents;
  }
}

TEST(SubtractComponent, KeepsOrthogonalPartWithoutNormalising) {
  const std::vector<float> direction = {0, 1};
  EXPECT_THAT(subtract_component({0.6f, 0.8f}, direction, 1), testing::ElementsAre(0.6f, 0));
  EXPECT_THAT(subtract_component({0.6f, 0.8f}, direction, 0), testing::ElementsAre(0.6f, 0.8f));
}

}  // namespace
}  // namespace bookstore::suggestions
