#pragma once

#include <cstddef>
#include <filesystem>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "base/file.h"
#include "base/status.h"
#include "base/text/utf8.h"
#include "json/field.h"

// The parts that the parsers of rules files and model files share. Every error is InvalidArgument.
namespace bookstore::fraud_detection {

inline constexpr size_t kScorerFileBytesMax = 1 << 20;

// Parses JSON text and passes its root to `read`. An error names the line or the field.
template <class Result>
absl::StatusOr<Result> parse_scorer(std::string_view text, Result (*read)(json::Field)) {
  return json::read_fields(base::without_byte_order_mark(text),
                           {.max_bytes = kScorerFileBytesMax, .report_line_number = true}, read);
}

// Reads `file` and passes its text to `parse`. A parse error is prefixed with the file name.
template <class Result>
absl::StatusOr<Result> read_scorer_file(const std::filesystem::path& file,
                                        absl::StatusOr<Result> (*parse)(std::string_view)) {
  const auto text = base::read_file(file, kScorerFileBytesMax);
  if (!text.ok()) return absl::InvalidArgumentError(text.status().message());
  absl::StatusOr<Result> result = parse(*text);
  if (result.ok()) return result;
  return absl::InvalidArgumentError(file.string() + ": " + base::str(result.status().message()));
}

// Returns true if `text` has 1 to 48 characters from a-z, 0-9, '_', '-' and '.'.
bool is_scorer_name(std::string_view text);

// Reads a text that satisfies is_scorer_name().
std::string read_scorer_name(const json::Field& field);
// Reads an array of 1 to `size_max` elements.
std::vector<json::Field> read_scorer_array(const json::Field& field, size_t size_max);
// Reads the fields of these names, which must be in (0, 1) and in this order.
void read_thresholds(json::Field& file, double& review_from, double& reject_from);

}  // namespace bookstore::fraud_detection
