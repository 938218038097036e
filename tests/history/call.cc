#include "tests/history/call.h"

#include <array>

#include "absl/strings/str_cat.h"
#include "base/status.h"
#include "json/json.h"

namespace bookstore::history {
namespace {

using orders::State;

constexpr size_t kLineMax = 1'000;
constexpr std::string_view kUnknown = "unknown";
constexpr std::array<Op, 3> kOps = {Op::kSubmit, Op::kRead, Op::kCancel};

absl::Status wrong(std::string_view field, std::string_view rule) {
  return absl::InvalidArgumentError(
      absl::StrCat("'", base::absl_view(field), "' ", base::absl_view(rule)));
}

const json::Value& field(const json::Object& object, std::string_view name) {
  static const json::Value kNull;
  const json::Value* const value = object.if_contains(name);
  return value != nullptr ? *value : kNull;
}

absl::StatusOr<int64_t> whole_number(const json::Object& object, std::string_view name) {
  const json::Value& value = field(object, name);
  if (value.is_int64() && value.get_int64() >= 0) return value.get_int64();
  return wrong(name, "must be a non-negative integer");
}

absl::StatusOr<Op> read_op(const json::Object& object) {
  const json::Value& value = field(object, "op");
  for (const Op op : kOps) {
    if (value.is_string() && std::string_view(value.get_string()) == to_text(op)) return op;
  }
  return wrong("op", "must be one of submit, read, cancel");
}

// Accepts only the states that the executor's API can return.
absl::Status read_state(const json::Object& object, Call& call) {
  const json::Value& value = field(object, "state");
  const std::string_view text = value.is_string() ? std::string_view(value.get_string()) : "";
  if (text == kUnknown) {
    if (call.op == Op::kRead) return absl::OkStatus();
    return wrong("state", "cannot be unknown after a successful submit or cancel");
  }
  call.state = orders::state_from_text(text);
  if (call.state && (*call.state == State::kAccepted || legal_path(State::kAccepted, *call.state)))
    return absl::OkStatus();
  return wrong("state",
               "must be one of unknown, accepted, executing, completed, failed, needs_attention, "
               "canceled");
}

absl::Status read_answer(const json::Object& object, Call& call) {
  BOOKSTORE_ASSIGN_OR_RETURN(call.return_ns, whole_number(object, "return_ns"));
  if (*call.return_ns < call.call_ns) return wrong("return_ns", "is before 'call_ns'");
  const json::Value& ok = field(object, "ok");
  if (!ok.is_bool()) return wrong("ok", "must be true or false");
  call.ok = ok.get_bool();
  // The state in a failure response may be stale, so it is ignored.
  return call.ok ? read_state(object, call) : absl::OkStatus();
}

absl::Status read_call(std::string_view line, History& history) {
  BOOKSTORE_ASSIGN_OR_RETURN(const json::Value document, json::parse(line));
  const json::Object* const object = document.if_object();
  if (object == nullptr) return absl::InvalidArgumentError("not a JSON object");
  const json::Value& order = field(*object, "order");
  if (!order.is_string() || order.get_string().empty()) return wrong("order", "must be a non-empty string");
  Call call{.line = history.calls + 1};
  BOOKSTORE_ASSIGN_OR_RETURN(const int64_t client, whole_number(*object, "client"));
  call.client = static_cast<uint64_t>(client);
  BOOKSTORE_ASSIGN_OR_RETURN(call.op, read_op(*object));
  BOOKSTORE_ASSIGN_OR_RETURN(call.call_ns, whole_number(*object, "call_ns"));
  if (!object->contains("return_ns")) return wrong("return_ns", "is missing");
  if (!field(*object, "return_ns").is_null()) BOOKSTORE_RETURN_IF_ERROR(read_answer(*object, call));
  history.orders[std::string(order.get_string())].push_back(call);
  return absl::OkStatus();
}

}  // namespace

std::string_view to_text(Op op) {
  switch (op) {
    case Op::kSubmit:
      return "submit";
    case Op::kRead:
      return "read";
    case Op::kCancel:
      break;
  }
  return "cancel";
}

std::string write_call(const std::string& order, const Call& call) {
  json::Object object{{"client", call.client},   {"op", to_text(call.op)}, {"order", order},
                      {"call_ns", call.call_ns}, {"return_ns", nullptr},   {"ok", nullptr},
                      {"state", nullptr}};
  if (call.return_ns) {
    object["return_ns"] = *call.return_ns;
    object["ok"] = call.ok;
    if (call.ok) object["state"] = call.state ? orders::to_text(*call.state) : kUnknown;
  }
  return json::write(object);
}

absl::StatusOr<History> read_history(std::istream& lines, size_t calls_max) {
  History history;
  std::array<char, kLineMax + 2> line;
  while (lines.getline(line.data(), line.size())) {
    if (history.calls == calls_max) {
      return absl::ResourceExhaustedError(
          absl::StrCat("more than ", calls_max, " operations: record for a shorter time"));
    }
    const absl::Status read = read_call(line.data(), history);
    if (!read.ok()) return base::annotate(read, absl::StrCat("line ", history.calls + 1));
    ++history.calls;
  }
  // getline() stops before the end of the file if a line does not fit into the buffer.
  if (!lines.eof()) {
    return absl::InvalidArgumentError(
        absl::StrCat("line ", history.calls + 1, " is longer than ", kLineMax, " characters"));
  }
  if (history.calls == 0) return absl::InvalidArgumentError("the history is empty");
  return history;
}

}  // namespace bookstore::history
