#pragma once

#include <cstdint>
#include <istream>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "orders/state.h"

// Operations on the order executor's API, the history that they form, and its JSON Lines file
// format. Recorder writes histories, and check() verifies that they are linearizable.
namespace bookstore::history {

enum class OpType : uint8_t { kSubmit, kRead, kCancel };
std::string_view to_text(OpType op);

// An invocation and its response. Times are nanoseconds on a single monotonic clock.
struct Operation {
  uint64_t client = 0;
  OpType op = OpType::kRead;
  int64_t call_ns = 0;
  // Empty if the outcome is indeterminate: the operation may take effect at any time after its
  // invocation, or never.
  std::optional<int64_t> return_ns = {};
  bool ok = false;  // Valid if there is a response. False: it definitely had no effect.
  // The order's state in an ok response. Empty if the executor has no such order.
  std::optional<orders::State> state = {};
  size_t line = 0;  // 1-based line number in the history file.

  friend bool operator==(const Operation&, const Operation&) = default;
};

struct History {
  std::map<std::string, std::vector<Operation>> orders;  // By order id, in file order.
  size_t operations = 0;
};

// Returns one line of a history file, without the newline:
// {"client":1,"op":"submit","order":"ord_1","call_ns":100,"return_ns":180,"ok":true,"state":"accepted"}
// `ok` and `state` are null if `return_ns` is null. `state` is "unknown" for an unknown order.
std::string format_operation(const std::string& order, const Operation& operation);

inline constexpr size_t kMaxOperations = 5'000'000;

// Parses a history file. Returns InvalidArgument if it is empty or has a malformed line (the
// message gives the line number), and ResourceExhausted if it has more than `max_operations` lines.
absl::StatusOr<History> read_history(std::istream& lines, size_t max_operations = kMaxOperations);

}  // namespace bookstore::history
