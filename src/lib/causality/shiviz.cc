#include "causality/shiviz.h"

#include <charconv>
#include <map>
#include <optional>
#include <set>

namespace bookstore::causality {
namespace {

constexpr std::string_view kDefaultParser = R"((?<event>.*)\n(?<host>\S*) (?<clock>{.*}))";
constexpr size_t kErrorsMax = 100;

std::string with_line_number(size_t number, std::string_view message) {
  return "line " + std::to_string(number) + ": " + std::string(message);
}

// Parses a clock such as {"a":1, "b":2}: strict JSON whose values are non-negative integers.
class ClockReader {
 public:
  explicit ClockReader(std::string_view text) : text_(text) {}

  // Returns an error message, or null on success.
  const char* read(VectorClock& clock) {
    if (!take('{')) return "clock is not a JSON object";
    if (!take('}')) {
      do {
        const auto host = name();
        if (!host) return "invalid clock: expected a host name";
        if (!take(':')) return "invalid clock: expected ':'";
        const auto count = number();
        if (!count) return "invalid clock: expected a counter";
        if (clock.at(*host) != 0) return "invalid clock: duplicate host";
        if (*count == 0) continue;  // ShiViz ignores zero counters.
        if (!clock.set(*host, *count)) return "clock has over 16 hosts or an invalid host name";
      } while (take(','));
      if (!take('}')) return "invalid clock: expected '}'";
    }
    skip_spaces();
    return text_.empty() ? nullptr : "invalid clock: unexpected text after '}'";
  }

 private:
  void skip_spaces() {
    while (!text_.empty() && (text_[0] == ' ' || text_[0] == '\t')) text_.remove_prefix(1);
  }
  bool take(char c) {
    skip_spaces();
    if (text_.empty() || text_[0] != c) return false;
    text_.remove_prefix(1);
    return true;
  }
  std::optional<std::string_view> name() {
    if (!take('"')) return std::nullopt;
    const size_t end = text_.find('"');
    if (end == std::string_view::npos) return std::nullopt;
    const std::string_view host = text_.substr(0, end);
    text_.remove_prefix(end + 1);
    if (!HostName::of(host)) return std::nullopt;
    return host;
  }
  std::optional<uint64_t> number() {
    skip_spaces();
    uint64_t value = 0;
    const auto [end, error] = std::from_chars(text_.data(), text_.data() + text_.size(), value);
    if (error != std::errc()) return std::nullopt;
    const auto length = static_cast<size_t>(end - text_.data());
    if (length > 1 && text_[0] == '0') return std::nullopt;
    text_.remove_prefix(length);
    return value;
  }

  std::string_view text_;
};

class Reader {
 public:
  explicit Reader(std::string_view text) : text_(text) {}

  ShivizLog read() {
    if (text_.find('\r') != std::string_view::npos) {
      report_error(1, "ShiViz cannot parse carriage returns; use LF line endings");
    }
    const std::string_view parser = line();
    const std::string_view delimiter = line();
    if (parser != kShivizParser && parser != kDefaultParser) {
      report_error(1, "unsupported regular expression for events");
      return std::move(log_);
    }
    if (!delimiter.empty() && delimiter != kShivizDelimiter) {
      report_error(2, "unsupported execution delimiter");
      return std::move(log_);
    }
    host_first_ = parser == kShivizParser;
    delimited_ = !delimiter.empty();
    if (!delimited_) begin("");
    while (!text_.empty()) next();
    end();
    if (log_.executions.empty()) report_error(number_, "log contains no execution");
    return std::move(log_);
  }

 private:
  std::string_view line() {
    const size_t end = text_.find('\n');
    const std::string_view taken = text_.substr(0, end);
    text_.remove_prefix(end == std::string_view::npos ? text_.size() : end + 1);
    ++number_;
    return taken;
  }
  void report_error(size_t number, std::string_view message) {
    if (log_.errors.size() < kErrorsMax) log_.errors.push_back(with_line_number(number, message));
  }

  void next() {
    const std::string_view first = line();
    if (delimited_ && first.starts_with("=== ") && first.ends_with(" ===") && first.size() > 8) {
      begin(std::string(first.substr(4, first.size() - 8)));
      return;
    }
    if (first.empty() && text_.empty()) return;
    const size_t number = number_;
    if (text_.empty() && !host_first_) return report_error(number, "event has no clock line");
    const std::string_view second = line();
    const std::string_view head = host_first_ ? first : second;
    const std::string_view event = host_first_ ? second : first;
    const size_t space = head.find(" {");
    if (space == std::string_view::npos || !head.ends_with('}')) {
      return report_error(number, "expected 'host {clock}'");
    }
    if (log_.executions.empty()) return report_error(number, "event before the first delimiter");
    add(number, head.substr(0, space), head.substr(space + 1), event);
  }

  void begin(std::string label) {
    end();
    if (!labels_.insert(label).second) report_error(number_, "duplicate label '" + label + "'");
    log_.executions.push_back({std::move(label), {}, {}});
    lines_.clear();
  }

  void add(size_t number, std::string_view host, std::string_view json, std::string_view text) {
    if (!HostName::of(host)) return report_error(number, "invalid host name");
    Event event{std::string(host), {}, std::string(text)};
    if (const char* error = ClockReader(json).read(event.clock)) return report_error(number, error);
    if (event.clock.at(host) == 0)
      return report_error(number, "clock does not include its own host");
    if (host == kShivizCommentHost) log_.executions.back().comments.push_back(event.text);
    log_.executions.back().events.push_back(std::move(event));
    lines_.push_back(number);
  }

  // Runs the checks that need the whole execution.
  void end() {
    if (log_.executions.empty()) return;
    const std::vector<Event>& events = log_.executions.back().events;
    std::map<std::string_view, std::map<uint64_t, const Event*>> by_host;
    std::map<std::string_view, size_t> events_of;
    for (size_t i = 0; i < events.size(); ++i) {
      const Event& event = events[i];
      ++events_of[event.host];
      if (!by_host[event.host].emplace(event.clock.at(event.host), &event).second) {
        report_error(lines_[i], "duplicate counter for host " + event.host);
      }
    }
    for (const auto& [host, numbered] : by_host) {
      if (numbered.size() == events_of[host] && numbered.rbegin()->first != numbered.size()) {
        report_error(number_, "the counters of " + std::string(host) + " have a gap");
      }
    }
    for (size_t i = 0; i < events.size(); ++i) check(events[i], lines_[i], by_host);
    for (const auto& [host, numbered] : by_host) {
      const Event* previous = nullptr;
      for (const auto& [counter, event] : numbered) {
        if (previous != nullptr && !previous->clock.covered_by(event->clock)) {
          report_error(number_, "event " + std::to_string(counter) + " of " + std::string(host) +
                                    " does not cover the clock of the previous event");
        }
        previous = event;
      }
    }
  }

  void check(const Event& event, size_t number,
             const std::map<std::string_view, std::map<uint64_t, const Event*>>& by_host) {
    for (const VectorClock::Entry& entry : event.clock) {
      const auto host = by_host.find(entry.host());
      if (host == by_host.end()) {
        report_error(number, "host " + std::string(entry.host()) + " has no events");
        continue;
      }
      if (entry.count > host->second.rbegin()->first) {
        report_error(number, "clock refers to a missing event of " + std::string(entry.host()));
        continue;
      }
      const auto referenced = host->second.find(entry.count);
      if (referenced == host->second.end()) continue;  // The gap was already reported.
      if (!referenced->second->clock.covered_by(event.clock)) {
        report_error(number, "clock does not cover the clock of event " +
                                 std::to_string(entry.count) + " of " + std::string(entry.host()));
      }
      if (referenced->second != &event && event.clock.covered_by(referenced->second->clock)) {
        report_error(number, "causal cycle: two events happen before each other");
      }
    }
  }

  std::string_view text_;
  size_t number_ = 0;  // Number of the last line read.
  bool host_first_ = true;
  bool delimited_ = false;
  ShivizLog log_;
  std::set<std::string> labels_;
  std::vector<size_t> lines_;  // Line of each event in the current execution.
};

void append_event(std::string& text, std::string_view host, const std::string& clock,
                  std::string_view event) {
  text += host;
  text += ' ';
  text += clock;
  text += '\n';
  for (const char c : event) text += c == '\n' || c == '\r' ? ' ' : c;
  text += '\n';
}

}  // namespace

std::string shiviz_header() {
  return std::string(kShivizParser) + "\n" + std::string(kShivizDelimiter) + "\n";
}

std::string shiviz_execution(std::string_view label, const Timeline& timeline) {
  std::string text = "=== " + std::string(label) + " ===\n";
  if (!timeline.complete()) {
    append_event(text, kShivizCommentHost, "{\"" + std::string(kShivizCommentHost) + "\":1}",
                 missing_text(timeline));
  }
  for (const Event& event : timeline.events) {
    append_event(text, event.host, event.clock.to_json(), event.text);
  }
  return text;
}

ShivizLog read_shiviz(std::string_view text) {
  return Reader(text).read();
}

}  // namespace bookstore::causality
