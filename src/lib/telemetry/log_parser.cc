#include "telemetry/log_parser.h"

#include <algorithm>
#include <utility>

#include "base/file.h"

namespace bookstore::telemetry {
namespace {

// Twice the size at which the supervisor rotates a log file.
constexpr size_t kMaxLogFileBytes = 16 << 20;

// Removes a plain or quoted value and the following space from the front of `text`, and returns
// the decoded value. This is the inverse of append_value() in log.cc.
std::string consume_value(std::string_view& text) {
  std::string value;
  size_t end = 1;
  if (text.starts_with('"')) {
    for (; end < text.size() && text[end] != '"'; ++end) {
      const bool escaped = text[end] == '\\' && end + 1 < text.size();
      if (escaped) ++end;
      value += escaped && text[end] == 'n' ? '\n' : text[end];
    }
    ++end;
  } else {
    value = text.substr(0, text.find(' '));
    end = value.size();
  }
  text.remove_prefix(std::min(end + 1, text.size()));
  return value;
}

// If `text` starts with `prefix` ("ts="), removes that field and returns its value; otherwise "".
std::string consume_field(std::string_view& text, std::string_view prefix) {
  if (!text.starts_with(prefix)) return "";
  text.remove_prefix(prefix.size());
  return consume_value(text);
}

}  // namespace

std::map<std::string, std::string> LogLine::fields() const {
  if (event == kSupervisorNote) return {{"note", text}};
  std::map<std::string, std::string> result;
  for (std::string_view rest = text;;) {
    const size_t equals = rest.find_first_of("= ");
    if (equals == 0 || equals == std::string_view::npos || rest[equals] != '=') return result;
    const std::string name(rest.substr(0, equals));
    rest.remove_prefix(equals + 1);
    result[name] = consume_value(rest);
  }
}

std::string LogLine::field(const std::string& name) const {
  return fields()[name];
}

std::optional<LogLine> parse_log_line(const std::string& service, std::string_view text) {
  LogLine line;
  line.service = service;
  if (text.starts_with("-- ")) {
    line.time = consume_field(text, "-- ");
    if (line.time.size() != std::string_view("2026-12-20T06:36:22.400Z").size() ||
        !line.time.ends_with('Z'))
      return std::nullopt;
    line.level = "warning";
    line.event = kSupervisorNote;
  } else {
    line.time = consume_field(text, "ts=");
    line.level = consume_field(text, "level=");
    consume_field(text, "service=");
    line.event = consume_field(text, "event=");
    if (line.time.empty() || line.level.empty() || line.event.empty()) return std::nullopt;
  }
  line.text = text;
  return line;
}

std::vector<LogLine> read_log_directory(const std::filesystem::path& directory,
                                        const std::function<bool(const LogLine&)>& keep) {
  std::vector<LogLine> lines;
  std::error_code error;
  for (std::filesystem::directory_iterator file(directory, error), end; !error && file != end;
       file.increment(error)) {
    const std::string name = file->path().filename();
    const std::string service = name.substr(0, name.find(".log"));
    if (service == "platform") continue;
    const std::string contents = base::read_file(file->path(), kMaxLogFileBytes).value_or("");
    for (std::string_view rest = contents; !rest.empty();) {
      const std::string_view text = rest.substr(0, rest.find('\n'));
      rest.remove_prefix(std::min(text.size() + 1, rest.size()));
      auto line = parse_log_line(service, text);
      if (line && keep(*line)) lines.push_back(*std::move(line));
    }
  }
  return lines;
}

}  // namespace bookstore::telemetry
