#include "postgres/param.h"

#include <charconv>

namespace bookstore::postgres {
namespace {

std::string real_text(double value) {
  char buffer[40];
  // Shortest exact form.
  const auto end = std::to_chars(buffer, buffer + sizeof buffer, value).ptr;
  return std::string(buffer, end);
}

void append_quoted(std::string& out, std::string_view text) {
  out += '"';
  for (const char c : text) {
    if (c == '"' || c == '\\') out += '\\';
    out += c;
  }
  out += '"';
}

void append_big_endian(std::string& out, uint32_t word) {
  for (int shift = 24; shift >= 0; shift -= 8) out += static_cast<char>(word >> shift);
}

template <class Values, class Append>
std::string joined(const Values& values, Append append) {
  std::string out = "{";
  for (const auto& value : values) {
    if (out.size() > 1) out += ',';
    append(out, value);
  }
  return out += '}';
}

}  // namespace

Param::Param(double value) : text_(real_text(value)) {}

Param::Param(const std::vector<int64_t>& values)
    : text_(joined(values, [](std::string& out, int64_t v) { out += std::to_string(v); })) {}

Param::Param(const std::vector<std::string>& values) : text_(array_text(values)) {}

Param::Param(const std::vector<std::string_view>& values) : text_(joined(values, append_quoted)) {}

Param::Param(const std::vector<std::optional<std::string>>& values)
    : text_(joined(values, [](std::string& out, const std::optional<std::string>& v) {
        v.has_value() ? append_quoted(out, *v) : void(out += "NULL");
      })) {}

Param::Param(const std::vector<double>& values)
    : text_(joined(values, [](std::string& out, double v) { out += real_text(v); })) {}

// Uses PostgreSQL's binary array format (array_send in its source). The text form would be twice as
// long and be parsed character by character.
Param::Param(const std::vector<Bytes>& values) : text_(std::string()), binary_(true) {
  constexpr uint32_t kByteaOid = 17;
  const uint32_t dimensions = values.empty() ? 0 : 1;
  for (const uint32_t word : {dimensions, 0U, kByteaOid}) append_big_endian(*text_, word);
  if (values.empty()) return;
  append_big_endian(*text_, static_cast<uint32_t>(values.size()));
  append_big_endian(*text_, 1);  // Lower bound of the array.
  for (const Bytes& value : values) {
    append_big_endian(*text_, static_cast<uint32_t>(value.value.size()));
    *text_ += value.value;
  }
}

std::string array_text(const std::vector<std::string>& values) {
  return joined(values, append_quoted);
}

}  // namespace bookstore::postgres
