#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "http/message.h"
#include "json/json.h"

namespace bookstore::integration {

// Validates HTTP responses against an OpenAPI document: status, media type, headers and JSON body.
// TestPlatform applies it to the responses that the integration tests receive.
//
// Supports only the JSON Schema keywords that the document uses. Any other keyword is reported as a
// violation, so that no constraint is silently ignored. Thread-safe.
class Contract {
 public:
  explicit Contract(json::Value document) : document_(std::move(document)) {}

  // Returns one message per violation, or an empty list if `response` matches the document.
  // `target` is the request path with an optional query string.
  std::vector<std::string> validate(std::string_view method, std::string_view target,
                                    const http::Response& response) const;

  // Returns the places in the document's JSON responses that allow a value of unknown type, or an
  // object with unknown fields, as "METHOD PATH STATUS POINTER". Schemas must not be recursive.
  std::vector<std::string> untyped_places() const;

  const json::Value& document() const { return document_; }
  // Follows `$ref`, if `value` has one.
  const json::Value& resolve(const json::Value& value) const;

 private:
  const json::Object* find_operation(std::string_view method, std::string_view path) const;
  void find_untyped(const json::Value& schema, const std::string& where,
                    std::vector<std::string>& places) const;
  void check_headers(const json::Object& spec, const http::Response& response,
                     std::vector<std::string>& violations) const;
  void check_body(const json::Object& spec, const http::Response& response,
                  std::vector<std::string>& violations) const;
  void check(const json::Value& schema, const json::Value& value, const std::string& where,
             std::vector<std::string>& violations) const;
  void check_object(const json::Object& schema, const json::Object& object,
                    const std::string& where, std::vector<std::string>& violations) const;

  const json::Value document_;
};

}  // namespace bookstore::integration
