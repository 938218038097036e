#pragma once

#include <string>
#include <string_view>
#include <utility>
#include <vector>

// The types that the server and the client share.
namespace bookstore::http {

// Compares two header names, ignoring ASCII case.
bool header_names_equal(std::string_view a, std::string_view b);

// An ordered list of HTTP header fields with case-insensitive names. Not thread-safe.
class Headers {
 public:
  Headers() = default;
  Headers(std::initializer_list<std::pair<std::string, std::string>> fields) : fields_(fields) {}

  // Appends a field, keeping existing fields of the same name.
  void add(std::string name, std::string value);
  // Replaces all fields named `name` with one new field.
  void set(std::string_view name, std::string value);
  // Returns the value of the first field named `name`, or an empty string if there is none.
  std::string_view get(std::string_view name) const;
  bool has(std::string_view name) const;
  size_t count(std::string_view name) const;

  auto begin() const { return fields_.begin(); }
  auto end() const { return fields_.end(); }

 private:
  std::vector<std::pair<std::string, std::string>> fields_;
};

// An HTTP response. The server adds Date, Content-Length, Connection and default security headers.
struct Response {
  int status = 200;
  Headers headers;
  std::string body;
};

}  // namespace bookstore::http
