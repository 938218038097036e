#include "embedding/loading/model_config.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/harness/assert_ok.h"

namespace bookstore::embedding {
namespace {

using testing::HasSubstr;

std::string chain(std::initializer_list<const char*> types) {
  std::string json = "[";
  for (const char* type : types) {
    json += json.size() > 1 ? "," : "";
    json += std::string(R"({"type":")") + type + R"(","path":"p"})";
  }
  return json + "]";
}

constexpr char kTransformer[] = "sentence_transformers.models.Transformer";
constexpr char kPooling[] = "sentence_transformers.models.Pooling";
constexpr char kNormalize[] = "sentence_transformers.models.Normalize";

TEST(Modules, ParsesSupportedPipelines) {
  const auto modules = parse_modules(chain({kTransformer, kPooling, kNormalize}));
  ASSERT_OK(modules);
  EXPECT_TRUE(modules->normalize);
  EXPECT_EQ(modules->transformer_path, "p");
  EXPECT_FALSE(parse_modules(chain({kTransformer, kPooling}))->normalize);
  // Newer sentence-transformers versions use other packages but the same class names.
  EXPECT_OK(parse_modules(chain({"sentence_transformers.base.modules.transformer.Transformer",
                                 "sentence_transformers.sentence_transformer.modules.Pooling"})));
}

TEST(Modules, RejectsUnsupportedPipelines) {
  const auto error_message = [](const std::string& json) {
    const auto status = parse_modules(json).status();
    EXPECT_EQ(status.code(), absl::StatusCode::kInvalidArgument) << json;
    return std::string(status.message());
  };
  EXPECT_THAT(error_message(chain({kTransformer, kPooling, "sentence_transformers.models.Dense"})),
              HasSubstr("modules.json: /2: the module Dense is not supported at position 3"));
  EXPECT_THAT(error_message(chain({kTransformer, kPooling, "my.own.Module"})),
              HasSubstr("my.own.Module"));
  EXPECT_THAT(error_message(chain({kTransformer})), HasSubstr("Transformer followed by a Pooling"));
  EXPECT_THAT(error_message(chain({kTransformer, kPooling, kNormalize, kNormalize})),
              HasSubstr("position 4"));
  EXPECT_THAT(error_message("{}"), HasSubstr("/: must be an array"));
  EXPECT_THAT(error_message("[{}]"), HasSubstr("/0/type: is missing"));
  for (const char* path : {"../x", "/etc", "a/../../b"}) {
    EXPECT_THAT(error_message(R"([{"type":"sentence_transformers.models.Transformer","path":")" +
                              std::string(path) + "\"}]"),
                HasSubstr("is outside the model folder"));
  }
}

TEST(Modules, ParsesBothPoolingFormats) {
  const auto pooling = [](const char* json) {
    return parse_pooling("1_Pooling/config.json", json);
  };
  EXPECT_EQ(*pooling(R"({"pooling_mode":"mean"})"), Pooling::kMean);
  EXPECT_EQ(*pooling(R"({"pooling_mode":"cls"})"), Pooling::kCls);
  EXPECT_EQ(*pooling(R"({"pooling_mode_mean_tokens":true,"pooling_mode_cls_token":false})"),
            Pooling::kMean);
  EXPECT_EQ(*pooling(R"({"pooling_mode_cls_token":true})"), Pooling::kCls);
  for (const char* json :
       {R"({"pooling_mode":"max"})", R"({"pooling_mode":["mean","cls"]})", "{}", "[]",
        R"({"pooling_mode_mean_tokens":true,"pooling_mode_cls_token":true})",
        R"({"pooling_mode_mean_tokens":true,"pooling_mode_lasttoken":true})",
        R"({"pooling_mode_mean_tokens":1})"}) {
    EXPECT_THAT(std::string(pooling(json).status().message()), HasSubstr("1_Pooling/config.json: "))
        << json;
  }
}

}  // namespace
}  // namespace bookstore::embedding
