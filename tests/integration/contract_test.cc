// Tests the OpenAPI response validator that the integration tests rely on.
#include "contract.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace bookstore::integration {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;

const Contract& contract() {
  static const Contract& instance = *new Contract(*json::parse(R"({
    "paths": {
      "/things/{id}": {"get": {"responses": {
        "200": {
          "headers": {"ETag": {"schema": {"pattern": "^\"[0-9]+\"$"}}, "Age": {"schema": {"type": "integer", "minimum": 1}}},
          "content": {"application/json": {"schema": {"$ref": "#/components/schemas/Thing"}}}},
        "304": {},
        "404": {"content": {"application/problem+json": {"schema": {"type": "object"}}}, "x-problem-codes": ["gone"]}}}},
      "/things/all": {"get": {"responses": {"200": {"content": {"text/plain": {}}}}}}},
    "components": {"schemas": {"Thing": {
      "type": "object", "required": ["id"], "additionalProperties": false,
      "properties": {"id": {"type": "string", "minLength": 1, "maxLength": 3}, "kind": {"enum": ["a", "b"]},
        "count": {"type": ["integer", "null"], "minimum": 0, "maximum": 9},
        "size": {"oneOf": [{"type": "integer"}, {"type": "number"}, {"type": "array"}]}, "any": {},
        "tags": {"type": "array", "maxItems": 2, "items": {"type": "string"}}}}}}})",
                                                               {.max_depth = 40}));
  return instance;
}

std::vector<std::string> violations(const std::string& body, http::Headers headers = {},
                                    int status = 200) {
  headers.set("Content-Type", status == 404 ? "application/problem+json" : "application/json");
  return contract().validate("GET", "/things/1?x=y", {status, headers, body});
}

TEST(Contract, AcceptsConformingResponses) {
  EXPECT_THAT(violations(R"({"id":"é1","kind":"a","count":null,"size":1.5,"tags":["x"]})",
                         {{"ETag", "\"7\""}, {"Age", "1"}}),
              IsEmpty());
  EXPECT_THAT(violations(R"({"code":"gone"})", {}, 404), IsEmpty());
  EXPECT_THAT(
      contract().validate("GET", "/things/all", {200, {{"Content-Type", "text/plain"}}, "x"}),
      IsEmpty());
}

TEST(Contract, ReportsEachViolation) {
  for (const char* body :
       {R"({})", R"([])", R"({"id":1})", R"({"id":""})", R"({"id":"four"})",
        R"({"id":"1","more":1})", R"({"id":"1","kind":"c"})", R"({"id":"1","count":-1})",
        R"({"id":"1","count":10})", R"({"id":"1","count":1.5})", R"({"id":"1","count":"1"})",
        R"({"id":"1","tags":[1]})", R"({"id":"1","tags":["a","b","c"]})", R"({"id":"1","size":1})",
        R"({"id":"1","size":"x"})", "no JSON", ""}) {
    EXPECT_EQ(violations(body).size(), 1u) << body;
  }
  EXPECT_THAT(violations(R"({"id":"1"})", {{"ETag", "7"}}), ElementsAre(HasSubstr("ETag")));
  EXPECT_THAT(violations(R"({"id":"1"})", {{"Age", "0"}}), ElementsAre(HasSubstr("Age")));
  EXPECT_THAT(violations(R"({"id":"1"})", {{"Server", "x"}}), ElementsAre(HasSubstr("Server")));
  EXPECT_THAT(violations(R"({"code":"other"})", {}, 404), ElementsAre(HasSubstr("other")));
  EXPECT_THAT(violations("{}", {}, 500), ElementsAre(HasSubstr("status is not documented")));
  EXPECT_THAT(violations("{}", {}, 304), ElementsAre(HasSubstr("a body is not documented")));
  EXPECT_THAT(contract().validate("POST", "/things/1", {200, {}, ""}),
              ElementsAre(HasSubstr("operation")));
}

TEST(Contract, FindsUntypedValuesArraysAndObjects) {
  EXPECT_THAT(contract().untyped_places(),
              ElementsAre("get /things/{id} 200 /size/*", "get /things/{id} 200 /any",
                          "get /things/{id} 404 /*"));
}

}  // namespace
}  // namespace bookstore::integration
