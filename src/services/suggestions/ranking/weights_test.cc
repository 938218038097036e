#include "suggestions/ranking/weights.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "base/status.h"
#include "json/json.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::suggestions {
namespace {

TEST(WeightsFile, WrittenWeightsAreParsedUnchanged) {
  Weights weights;
  for (size_t i = 0; i < kFeatures; ++i) weights[i] = 0.25 * static_cast<double>(i) - 1;
  EXPECT_EQ(parse_weights(json::write(weights_json(weights))).value_or(Weights{}), weights);
}

TEST(WeightsFile, ByteOrderMarkIsIgnored) {
  EXPECT_OK(parse_weights("\xEF\xBB\xBF" + json::write(weights_json(default_weights()))));
}

TEST(WeightsFile, InvalidDocumentIsRejectedWithItsLineOrField) {
  const auto error_of = [](const std::string& text) {
    return base::str(parse_weights(text).status().message());
  };
  const auto error_with = [&](const char* name, const json::Value& value) {
    json::Object document = weights_json(default_weights());
    document["weights"].as_object()[name] = value;
    return error_of(json::write(document));
  };
  using testing::HasSubstr;
  EXPECT_THAT(error_with("same_author", "1"), HasSubstr("weights.same_author: must be a number"));
  EXPECT_THAT(error_with("same_author", -1'001), HasSubstr("weights.same_author: must be a num"));
  EXPECT_THAT(error_with("colour", 1), HasSubstr("weights.colour: unknown feature"));
  EXPECT_THAT(error_of(R"({"version": 1, "weights": {}})"), HasSubstr("co_purchase: missing"));
  EXPECT_THAT(error_of(R"({"version": 2, "weights": {}})"), HasSubstr("version: must be 1"));
  EXPECT_THAT(error_of(R"({"version": 1, "weights": []})"), HasSubstr("weights: must be an obj"));
  EXPECT_THAT(error_of(R"({"version": 1, "note": 1})"), HasSubstr("note: unknown field"));
  EXPECT_THAT(error_of(json::write(weights_json({}))), HasSubstr("at least one"));
  EXPECT_THAT(error_of("{\n\"version\": 1,\n}"), HasSubstr("line 3"));
  EXPECT_THAT(error_of("[]"), HasSubstr("expected an object"));
}

}  // namespace
}  // namespace bookstore::suggestions
