#include "json/field.h"

#include <gtest/gtest.h>

namespace bookstore::json {
namespace {

int64_t sum_sizes(Field file) {
  int64_t sum = 0;
  for (Field& item : file["items"].elements()) sum += item["size"].integer(1, 9);
  if (file["negate"].is_set() && file["negate"].flag()) sum = -sum;
  file.check_no_unknown_fields();
  return sum;
}

TEST(JsonField, ValidDocumentGivesResult) {
  EXPECT_EQ(
      read_fields(R"({"items":[{"size":1},{"size":9}],"negate":null})", {}, sum_sizes).value(), 10);
}

TEST(JsonField, FirstErrorNamesFileAndPointer) {
  const std::pair<std::string, std::string> cases[] = {
      {"[]", "/: must be an object"},
      {"{}", "/items: is missing"},
      {R"({"items":null})", "/items: must be an array"},
      {R"({"items":[{"size":1},{"size":10},7]})",
       "/items/1/size: must be a whole number from 1 to 9"},
      {R"({"items":[],"negate":1})", "/negate: must be true or false"},
      {R"({"items":[],"negate":true,"a\n":1})",
       R"(/: has an unknown field "a\n"; the allowed fields are items, negate)"},
  };
  for (const auto& [text, error] : cases) {
    EXPECT_EQ(read_fields(text, {}, sum_sizes, "a.json").status(),
              absl::InvalidArgumentError("a.json: " + error));
  }
}

}  // namespace
}  // namespace bookstore::json
