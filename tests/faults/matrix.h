#pragma once

#include <ostream>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"

// Parses and renders tests/faults/matrix.txt, which gives the expected checkout response, order
// state and log event for each dependency and each kind of fault.
namespace bookstore::faults {

// One line of the matrix.
struct Cell {
  std::string component;  // For example "verification" or "leader".
  std::string fault;      // One of kFaults.
  std::string response;   // For example "202" or "503 verification_unavailable retryable".
  std::string
      state_during_fault;   // State during the fault, e.g. "rejected unavailable", or "none".
  std::string final_state;  // State after the fault has ended and the client has retried.
  std::string log;          // Expected event and fields, e.g. "call_failed peer=fraud", or "-".

  // Returns a valid GoogleTest parameter name, e.g. "verification_down".
  std::string name() const;
};

// Prints the cell in GoogleTest messages.
inline void PrintTo(const Cell& cell, std::ostream* to) {
  *to << cell.name();
}

inline constexpr std::string_view kFaults[] = {"down",  "slow",      "errors", "garbage",
                                               "reset", "restarted", "dead"};

// Parses one cell per line. Columns are separated by at least two spaces, and lines that start with
// '#' are comments. Returns InvalidArgument for the first malformed line.
absl::StatusOr<std::vector<Cell>> read_matrix(std::string_view text);

// Returns one cell per component, chosen by `seed`.
std::vector<Cell> slice(const std::vector<Cell>& cells, std::string_view seed);

// Returns the Markdown table for docs/failure-model.md. Faults of a component that have the same
// result share a row.
std::string render_matrix(const std::vector<Cell>& cells);

}  // namespace bookstore::faults
