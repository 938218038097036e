#include "cli/orders/order_trace.h"

#include <algorithm>
#include <map>

#include "cli/orders/event_descriptions.h"

namespace bookstore::cli {
namespace {

// Returns the participant RPC that triggers this provider step.
std::string method_of_step(const std::string& step) {
  if (step == "authorise") return "Prepare";
  if (step == "capture") return "Commit";
  return step.empty() ? "" : "Abort";
}

// Returns the RPC method that the line refers to, or "".
std::string call_of(const LogLine& line) {
  if (line.event == "submit_unknown") return "Submit";
  return line.field("method") + method_of_step(line.field("step"));
}

bool explains(const LogLine& line, const ClockEvent& event) {
  if (service_of(event.host) != service_of(line.service)) return false;
  if (event.text == line.event) return true;
  if (line.event == "order_needs_attention") return event.text == "needs_attention";
  const std::string call = call_of(line);
  // A failed Authorise has no events unless it ended the wait.
  if (call == "Authorise" && event.text == "awaiting_payment") return true;
  if (line.field("step") == "authorise" && event.text == "recv Authorise") return true;
  return !call.empty() &&
         (event.text == "recv " + call || event.text.starts_with(call + " failed"));
}

// Returns true if a log line reports this failed call. The line is preferred, because it names the
// error and the number of failures.
bool is_covered_by_log(const ClockEvent& event, const std::vector<LogLine>& lines) {
  return is_failed_call(event) && std::any_of(lines.begin(), lines.end(), [&](const LogLine& line) {
           return line.event == "call_failed" && explains(line, event);
         });
}

void sort_by_time(std::vector<LogLine>& lines) {
  std::stable_sort(lines.begin(), lines.end(),
                   [](const LogLine& a, const LogLine& b) { return a.time < b.time; });
}

// Returns, for each line, the index of the event that it follows, or -1 if it precedes all events.
std::vector<int> line_positions(const std::vector<ClockEvent>& events,
                                const std::vector<LogLine>& lines) {
  const int end = static_cast<int>(events.size());
  std::vector<int> result;
  std::map<std::string, int> explained;  // per service, the last event matched to a line
  int last = -1;
  for (const LogLine& line : lines) {
    const auto before = explained.find(line.service);
    int at = before == explained.end() ? 0 : before->second + 1;
    while (at < end && !explains(line, events[static_cast<size_t>(at)])) ++at;
    if (at < end) {
      explained[line.service] = at;
      last = std::max(last, at);
    } else if (!call_of(line).empty() && !line.field("order_id").empty() &&
               std::none_of(events.begin(), events.end(),
                            [&](const ClockEvent& event) { return explains(line, event); })) {
      // The call's events are stored only when it ends, so the line is newer than all events.
      last = end - 1;
    }
    // A line never precedes an event with an earlier timestamp.
    for (int known = last + 1; known < end; ++known) {
      const std::string& time = events[static_cast<size_t>(known)].time;
      if (!time.empty() && time <= line.time) last = known;
    }
    result.push_back(last);
  }
  return result;
}

// Collects trace lines and collapses consecutive repetitions into one line with a count.
class TraceBuilder {
 public:
  void add(TraceLine line) {
    if (line.text.empty()) return;
    const bool repeated = !lines_.empty() && line.time.empty() && lines_.back().time.empty() &&
                          lines_.back().service == line.service && last_text_ == line.text;
    times_ = repeated ? times_ + 1 : 1;
    last_text_ = line.text;
    if (repeated) {
      lines_.back().text = last_text_ + " (" + std::to_string(times_) + " times)";
    } else {
      lines_.push_back(std::move(line));
    }
  }
  std::vector<TraceLine> take() { return std::move(lines_); }

 private:
  std::vector<TraceLine> lines_;
  std::string last_text_;
  int times_ = 0;
};

struct Outage {
  std::string from, until;
  bool recovered = false;  // true if the last line reported recovery
};

// Returns the service whose availability the line concerns, or "".
std::string affected_service(const LogLine& line) {
  const bool note = line.event == kSupervisorNote;
  if (line.event == "database_lost" || line.event == "database_recovered" ||
      (note && line.service == "postgres"))
    return "the database";
  return note ? line.service : line.field("peer") + line.field("participant");
}

std::string to_text(const Outage& outage) {
  const std::string from = time_of_day(outage.from), until = time_of_day(outage.until);
  if (from == until) return "at " + from;
  return "from " + from + (outage.recovered ? " to " : " to at least ") + until;
}

}  // namespace

std::string time_of_day(const std::string& time) {
  return time.substr(std::string_view("2026-12-20T").size(), std::string_view("06:36:02").size());
}

bool is_relevant(const LogLine& line, std::string_view order_id) {
  const std::string named = line.field("order_id");
  if (!named.empty()) return named == order_id;
  // These warnings cannot delay an order.
  if (line.event == "statement_slow" || line.event == "cover_download_failed") return false;
  return line.warning() || is_platform_event(line.event);
}

std::vector<TraceLine> build_trace(const std::vector<ClockEvent>& events,
                                   std::vector<LogLine> lines) {
  sort_by_time(lines);
  const std::vector<int> positions = line_positions(events, lines);
  TraceBuilder trace;
  size_t next_line = 0;
  for (int at = -1; at < static_cast<int>(events.size()); ++at) {
    if (at >= 0) {
      const ClockEvent& event = events[static_cast<size_t>(at)];
      if (!is_covered_by_log(event, lines))
        trace.add({event.time, service_of(event.host), describe(event), is_failed_call(event)});
    }
    for (; next_line < lines.size() && positions[next_line] == at; ++next_line) {
      const LogLine& line = lines[next_line];
      trace.add({line.time, line.service, describe(line), line.warning()});
    }
  }
  return trace.take();
}

std::vector<std::string> describe_outages(std::vector<LogLine> lines) {
  sort_by_time(lines);
  std::map<std::string, std::vector<Outage>> outages_by_service;
  for (const LogLine& line : lines) {
    const std::string service = affected_service(line);
    if (service.empty() || (!line.warning() && !outages_by_service.contains(service))) continue;
    std::vector<Outage>& outages = outages_by_service[service];
    if (outages.empty() || (line.warning() && outages.back().recovered))
      outages.push_back({.from = line.time});
    outages.back().until = line.time;
    outages.back().recovered = !line.warning();
  }
  std::vector<std::string> messages;
  for (const auto& [service, outages] : outages_by_service) {
    std::string message = service;
    for (const Outage& outage : outages) message += ", " + to_text(outage);
    messages.push_back(std::move(message));
  }
  return messages;
}

std::vector<OverridePeriod> find_override_periods(std::vector<LogLine> lines) {
  std::erase_if(lines, [](const LogLine& line) { return line.event != "breaker_set"; });
  std::ranges::stable_sort(lines, {}, &LogLine::time);
  std::vector<OverridePeriod> periods;
  for (const LogLine& line : lines) {
    const std::string peer = line.field("peer"), traffic_class = line.field("traffic_class");
    const auto active = std::ranges::find_if(periods, [&](const OverridePeriod& period) {
      return period.peer == peer && period.traffic_class == traffic_class && period.until.empty();
    });
    const bool forced_open = line.field("mode") == "forced_open";
    if (forced_open && active == periods.end())
      periods.push_back({peer, traffic_class, line.time, ""});
    else if (!forced_open && active != periods.end())
      active->until = line.time;
  }
  return periods;
}

std::vector<LogLine> remove_override_lines(std::vector<LogLine> lines,
                                           const std::vector<OverridePeriod>& periods) {
  std::erase_if(lines, [&](const LogLine& line) {
    if (line.event == "breaker_set" || line.field("action") == "breaker") return true;
    return line.event == "participant_paused" &&
           std::ranges::any_of(periods, [&](const OverridePeriod& period) {
             return period.peer == line.field("participant") &&
                    period.traffic_class == "execution" && period.overlaps(line.time, line.time);
           });
  });
  return lines;
}

std::string to_text(const OverridePeriod& period) {
  const std::string name = period.peer + "/" + period.traffic_class;
  if (period.until.empty()) return name + ", since " + time_of_day(period.from);
  return name + ", from " + time_of_day(period.from) + " to " + time_of_day(period.until);
}

}  // namespace bookstore::cli
