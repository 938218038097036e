#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "contracts/methods.h"

namespace bookstore::orchestrator {

// The labels of a CSV file, and the line of each.
struct LabelFile {
  static constexpr size_t kLabelsMax = 5'000;  // The limit of PutLabels.

  contracts::fraud::PutLabelsRequest request;
  std::vector<size_t> lines;
};

// Parses a CSV file with the columns order_id, label, source and optionally known_at, and ignores
// other columns. Returns INVALID_ARGUMENT with the line and column of the first error. The message
// quotes no field, because a payment provider's report may hold card data.
absl::StatusOr<LabelFile> parse_label_file(std::string contents);

// Describes the first of the errors in `reply` with its line, and counts the others. Returns "" if
// there are none.
std::string describe_label_errors(const std::vector<size_t>& lines,
                                  const contracts::fraud::PutLabelsReply& reply);

}  // namespace bookstore::orchestrator
