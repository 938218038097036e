#include <algorithm>

#include "base/ids.h"
#include "base/status.h"
#include "cli/admin_client.h"
#include "cli/commands.h"
#include "cli/demo/shop_client.h"
#include "cli/orders/order_text.h"
#include "cli/orders/order_trace.h"
#include "cli/orders/orders_command.h"
#include "cli/orders/override_periods.h"
#include "platform/state/state_dir.h"
#include "telemetry/log_parser.h"
#include "terminal/console.h"

namespace bookstore::cli {
namespace {

constexpr base::DurationMs kWhyMs = 5'000;

// The order's data as reported by the running platform.
struct Known {
  std::string refusal;  // why the platform could not be queried; empty on success
  bool no_such_order = false;
  json::Value order;  // null if it could not be read
  std::vector<ClockEvent> events;
};

absl::StatusOr<std::vector<ClockEvent>> read_events(const AdminTarget& target,
                                                    const std::string& order_id,
                                                    const base::Clock& clock) {
  http::Client client(target.address.host, target.address.port, clock);
  const auto response = client.request("GET", "/v1/orders/" + order_id + "/timeline", {}, "",
                                       base::Deadline::after(clock, kWhyMs));
  if (!response.ok()) return absl::UnavailableError("the orchestrator is not responding");
  if (response->status == 404) return absl::NotFoundError(order_id);
  const auto timeline = json::parse(response->body, {.bytes_max = response->body.size()});
  if (response->status != 200 || !timeline.ok())
    return absl::UnavailableError("the orchestrator returned HTTP " +
                                  std::to_string(response->status));
  std::vector<ClockEvent> events;
  for (const json::Value& event : timeline->at("events").as_array())
    events.push_back({text_at(event, "/host"), text_at(event, "/event"), {}});
  return events;
}

// Timeline events have no timestamps. Copies the order's creation and last update times to the
// corresponding events.
void add_times(Known& known) {
  if (known.events.empty()) return;
  if (known.events.front().text == "received")
    known.events.front().time = text_at(known.order, "/created_at");
  const std::string state = text_at(known.order, "/status");
  for (auto event = known.events.rbegin(); event != known.events.rend(); ++event) {
    if (event->text != state) continue;
    event->time = text_at(known.order, "/updated_at");
    return;
  }
}

Known ask_platform(const std::filesystem::path& state, const std::string& order_id,
                   const base::Clock& clock) {
  Known known;
  const auto target = find_admin({.state = state, .url = {}, .token_file = {}}, clock);
  if (!target.ok()) {
    known.refusal = base::str(target.status().message());
    return known;
  }
  auto events = read_events(*target, order_id, clock);
  known.no_such_order = absl::IsNotFound(events.status());
  if (!events.ok()) {
    if (!known.no_such_order) known.refusal = base::str(events.status().message());
    return known;
  }
  known.events = *std::move(events);
  auto admin = AdminClient::open(*target, clock);
  if (!admin.ok()) return known;
  auto order = admin->get("/orders/" + order_id);
  if (order.ok() && order->ok()) known.order = std::move(order->body);
  add_times(known);
  return known;
}

// Returns the period in which the order was in flight: from its creation or the first log line that
// names it, to its end or the last such line.
std::pair<std::string, std::string> its_time(const std::vector<LogLine>& lines,
                                             const json::Value& order) {
  std::string from = text_at(order, "/created_at");
  std::string until = text_at(order, "/updated_at");
  const std::string state = text_at(order, "/status");
  const bool ended =
      state == "completed" || state == "failed" || state == "rejected" || state == "canceled";
  if (!until.empty() && !ended) until = "9";  // still in flight; "9" sorts after any timestamp
  for (const LogLine& line : lines) {
    if (line.field("order_id").empty()) continue;
    if (from.empty() || line.time < from) from = line.time;
    if (until < line.time) until = line.time;
  }
  return {from, until};
}

// The log lines and breaker overrides from the period in which the order was in flight.
struct Meanwhile {
  std::vector<LogLine> lines;
  std::vector<Hold> holds;  // includes those that began before the order was created
};

Meanwhile meanwhile_of(const json::Value& order, std::vector<LogLine> lines) {
  const auto time = its_time(lines, order);
  std::vector<Hold> holds = holds_in(lines);
  lines = without_echoes(std::move(lines), holds);
  std::erase_if(holds, [&](const Hold& hold) { return !hold.overlaps(time.first, time.second); });
  std::erase_if(lines, [&](const LogLine& line) {
    return line.field("order_id").empty() && (line.time < time.first || line.time > time.second);
  });
  return {std::move(lines), std::move(holds)};
}

// Returns the summary that is printed above the trace. It must make sense on its own.
std::vector<std::string> summary_of(const Known& known, const Meanwhile& meanwhile) {
  std::vector<std::string> sentences;
  if (!known.refusal.empty()) {
    sentences.push_back("Based on the logs only: " + known.refusal + ".");
  } else if (known.no_such_order) {
    sentences.emplace_back("The order was not found on the platform, but appears in the logs.");
  } else if (known.order.is_object()) {
    sentences = order_sentences(known.order);
  }
  for (const Hold& hold : meanwhile.holds)
    sentences.push_back("Breaker forced open by an operator: " + to_text(hold) + " (UTC).");
  for (const std::string& away : who_was_away(meanwhile.lines))
    sentences.push_back("Unavailable during this order: " + away + " (UTC).");
  return sentences;
}

void print_story_json(const std::string& order_id, const Known& known,
                      const std::vector<std::string>& summary,
                      const std::vector<StoryLine>& story) {
  const auto text_or_null = [](const std::string& text) {
    return text.empty() ? json::Value(nullptr) : json::Value(text);
  };
  json::Array told;
  for (const StoryLine& line : story) {
    told.push_back(json::Object{{"time", text_or_null(line.time)},
                                {"service", line.who},
                                {"event", line.text},
                                {"warning", line.warning}});
  }
  json::Array sentences;
  for (const std::string& sentence : summary) sentences.emplace_back(sentence);
  const json::Object object{{"order_id", order_id},
                            {"status", text_or_null(text_at(known.order, "/status"))},
                            {"reason", text_or_null(text_at(known.order, "/reason"))},
                            {"from_logs_only", known.events.empty()},
                            {"summary", std::move(sentences)},
                            {"trace", std::move(told)}};
  std::puts(json::write(object).c_str());
}

void print_story(const std::vector<std::string>& summary, const std::vector<StoryLine>& story) {
  terminal::Console console(stdout);
  for (const std::string& sentence : summary) console.line(sentence);
  console.line("");
  std::vector<std::vector<terminal::Cell>> rows;
  for (const StoryLine& line : story) {
    const std::string time = line.time.size() < 23 ? line.time : line.time.substr(11, 12);
    rows.push_back(
        {{time, terminal::Colour::kDim},
         {line.who},
         {line.text, line.warning ? terminal::Colour::kYellow : terminal::Colour::kPlain}});
  }
  console.table({"time (UTC)", "service", "event"}, rows);
}

}  // namespace

int logs_why(const std::filesystem::path& state, const std::string& order_id, bool as_json) {
  if (!base::parse_order_id(order_id)) {
    terminal::fail(
        "'" + order_id +
        "' is not a full order id (ord_…); search by id suffix or customer name with "
        "'./bookstore orders find'");
    return kCtlUsage;
  }
  const base::SystemClock clock;
  const Known known = ask_platform(state, order_id, clock);
  std::vector<LogLine> lines =
      telemetry::read_log_directory(platform::StateDir(state).logs(),
                                    [&](const LogLine& line) { return concerns(line, order_id); });
  const bool named = std::any_of(lines.begin(), lines.end(), [](const LogLine& line) {
    return !line.field("order_id").empty();
  });
  if (known.events.empty() && !known.order.is_object() && !named) {
    if (known.no_such_order) {
      terminal::fail("order " + order_id + " not found in " + state.string());
      return kCtlNoSuchOrder;
    }
    terminal::fail("no log line mentions " + order_id +
                   ", and the platform is unavailable: " + known.refusal);
    return kCtlUnreachable;
  }
  const Meanwhile meanwhile = meanwhile_of(known.order, std::move(lines));
  const std::vector<std::string> summary = summary_of(known, meanwhile);
  const std::vector<StoryLine> story = tell_story(known.events, meanwhile.lines);
  as_json ? print_story_json(order_id, known, summary, story) : print_story(summary, story);
  return kCtlDone;
}

}  // namespace bookstore::cli
