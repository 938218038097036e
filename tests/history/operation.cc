#include "tests/history/operation.h"

#include <array>

#include "absl/strings/str_cat.h"
#include "base/status.h"
#include "json/json.h"

namespace bookstore::history {
namespace {

using orders::State;

constexpr size_t kMaxLineLength = 1'000;
constexpr std::string_view kUnknown = "unknown";
constexpr std::array<OpType, 3> kOps = {OpType::kSubmit, OpType::kRead, OpType::kCancel};

absl::Status invalid_field(std::string_view field, std::string_view rule) {
  return absl::InvalidArgumentError(
      absl::StrCat("'", base::absl_view(field), "' ", base::absl_view(rule)));
}

const json::Value& field(const json::Object& object, std::string_view name) {
  static const json::Value kNull;
  const json::Value* const value = object.if_contains(name);
  return value != nullptr ? *value : kNull;
}

absl::StatusOr<int64_t> read_non_negative(const json::Object& object, std::string_view name) {
  const json::Value& value = field(object, name);
  if (value.is_int64() && value.get_int64() >= 0) return value.get_int64();
  return invalid_field(name, "must be a non-negative integer");
}

absl::StatusOr<OpType> read_op(const json::Object& object) {
  const json::Value& value = field(object, "op");
  for (const OpType op : kOps) {
    if (value.is_string() && std::string_view(value.get_string()) == to_text(op)) return op;
  }
  return invalid_field("op", "must be one of submit, read, cancel");
}

// Accepts only the states that the executor's API can return.
absl::Status read_state(const json::Object& object, Operation& operation) {
  const json::Value& value = field(object, "state");
  const std::string_view text = value.is_string() ? std::string_view(value.get_string()) : "";
  if (text == kUnknown) {
    if (operation.op == OpType::kRead) return absl::OkStatus();
    return invalid_field("state", "cannot be unknown after a successful submit or cancel");
  }
  operation.state = orders::state_from_text(text);
  if (operation.state &&
      (*operation.state == State::kAccepted || legal_path(State::kAccepted, *operation.state)))
    return absl::OkStatus();
  return invalid_field(
      "state",
      "must be one of unknown, accepted, executing, completed, failed, needs_attention, "
      "canceled");
}

absl::Status read_response(const json::Object& object, Operation& operation) {
  BOOKSTORE_ASSIGN_OR_RETURN(operation.return_ns, read_non_negative(object, "return_ns"));
  if (*operation.return_ns < operation.call_ns)
    return invalid_field("return_ns", "is before 'call_ns'");
  const json::Value& ok = field(object, "ok");
  if (!ok.is_bool()) return invalid_field("ok", "must be true or false");
  operation.ok = ok.get_bool();
  // The state in a failure response may be stale, so it is ignored.
  return operation.ok ? read_state(object, operation) : absl::OkStatus();
}

absl::Status read_operation(std::string_view line, History& history) {
  BOOKSTORE_ASSIGN_OR_RETURN(const json::Value document, json::parse(line));
  const json::Object* const object = document.if_object();
  if (object == nullptr) return absl::InvalidArgumentError("not a JSON object");
  const json::Value& order = field(*object, "order");
  if (!order.is_string() || order.get_string().empty())
    return invalid_field("order", "must be a non-empty string");
  Operation operation{.line = history.operations + 1};
  BOOKSTORE_ASSIGN_OR_RETURN(const int64_t client, read_non_negative(*object, "client"));
  operation.client = static_cast<uint64_t>(client);
  BOOKSTORE_ASSIGN_OR_RETURN(operation.op, read_op(*object));
  BOOKSTORE_ASSIGN_OR_RETURN(operation.call_ns, read_non_negative(*object, "call_ns"));
  if (!object->contains("return_ns")) return invalid_field("return_ns", "is missing");
  if (!field(*object, "return_ns").is_null())
    BOOKSTORE_RETURN_IF_ERROR(read_response(*object, operation));
  history.orders[std::string(order.get_string())].push_back(operation);
  return absl::OkStatus();
}

}  // namespace

std::string_view to_text(OpType op) {
  switch (op) {
    case OpType::kSubmit:
      return "submit";
    case OpType::kRead:
      return "read";
    case OpType::kCancel:
      break;
  }
  return "cancel";
}

std::string format_operation(const std::string& order, const Operation& operation) {
  json::Object object{{"client", operation.client},
                      {"op", to_text(operation.op)},
                      {"order", order},
                      {"call_ns", operation.call_ns},
                      {"return_ns", nullptr},
                      {"ok", nullptr},
                      {"state", nullptr}};
  if (operation.return_ns) {
    object["return_ns"] = *operation.return_ns;
    object["ok"] = operation.ok;
    if (operation.ok)
      object["state"] = operation.state ? orders::to_text(*operation.state) : kUnknown;
  }
  return json::write(object);
}

absl::StatusOr<History> read_history(std::istream& lines, size_t max_operations) {
  History history;
  std::array<char, kMaxLineLength + 2> line;
  while (lines.getline(line.data(), line.size())) {
    if (history.operations == max_operations) {
      return absl::ResourceExhaustedError(
          absl::StrCat("more than ", max_operations, " operations: record for a shorter time"));
    }
    const absl::Status read = read_operation(line.data(), history);
    if (!read.ok()) return base::annotate(read, absl::StrCat("line ", history.operations + 1));
    ++history.operations;
  }
  // getline() stops before the end of the file if a line does not fit into the buffer.
  if (!lines.eof()) {
    return absl::InvalidArgumentError(absl::StrCat(
        "line ", history.operations + 1, " is longer than ", kMaxLineLength, " characters"));
  }
  if (history.operations == 0) return absl::InvalidArgumentError("the history is empty");
  return history;
}

}  // namespace bookstore::history
