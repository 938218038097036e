#include "cli/audit/causality_check.h"

#include <chrono>
#include <deque>
#include <thread>

#include "base/file.h"
#include "base/status.h"
#include "causality/shiviz.h"
#include "checkers/required_order.h"
#include "json/json.h"

namespace bookstore::cli {
namespace {

constexpr base::DurationMs kTimelinePollIntervalMs = 200;  // between polls of incomplete timelines
// Time after an order's clean-up by which every process has stored its remaining events.
constexpr base::DurationMs kFlushDelayMs = 2'000;
constexpr size_t kProblemsMax = 50;

// An order whose timeline is not complete.
struct PendingOrder {
  std::string order_id;
  base::SteadyMs cleaned_up_ms = 0;  // when the clean-up was first observed; 0 if not yet
};

absl::StatusOr<std::string> read_timeline(AdminClient& client, const std::string& order_id,
                                          const std::string& query) {
  auto text = client.get_text("/orders/" + order_id + "/timeline" + query);
  if (text.ok()) return text;
  return base::annotate(text.status(), "timeline of " + order_id);
}

// Returns true once the timeline can no longer grow. Events still missing were lost in a crash.
bool is_final(AdminClient& client, PendingOrder& order, const base::Clock& clock) {
  const base::SteadyMs now_ms = clock.steady_ms();
  if (order.cleaned_up_ms != 0) return now_ms - order.cleaned_up_ms >= kFlushDelayMs;
  const auto text = read_timeline(client, order.order_id, "");
  if (!text.ok()) return false;
  auto timeline = json::parse(*text, {.max_bytes = text->size()});
  if (timeline.ok() && timeline->is_object() && timeline->get_object()["cleaned_up"] == true)
    order.cleaned_up_ms = now_ms;
  return false;
}

// Returns the first problem in `log`, or "". Sets `complete` if no event is missing.
std::string validate_log(const causality::ShivizLog& log, bool& complete) {
  complete = false;
  if (!log.errors.empty()) return log.errors.front();
  // An empty timeline is incomplete: its events are not stored yet, and it would pass vacuously.
  complete = log.executions.at(0).comments.empty() && !log.executions[0].events.empty();
  if (!complete) return "";
  const auto broken = checkers::find_order_violations(log.executions[0].events);
  return broken.empty() ? "" : broken.front();
}

std::string without_header(const std::string& log) {
  const size_t first = log.find('\n');
  const size_t second = first == std::string::npos ? first : log.find('\n', first + 1);
  return second == std::string::npos ? "" : log.substr(second + 1);
}

}  // namespace

absl::StatusOr<CausalityReport> check_causality(const AdminTarget& orchestrator,
                                                const std::vector<std::string>& order_ids,
                                                const std::filesystem::path& export_to,
                                                const base::Clock& clock, base::Deadline deadline) {
  BOOKSTORE_ASSIGN_OR_RETURN(AdminClient client, AdminClient::open(orchestrator));
  CausalityReport report;
  report.order_count = order_ids.size();
  std::string exported = causality::shiviz_header();
  std::deque<PendingOrder> waiting;
  for (const std::string& order_id : order_ids) waiting.push_back({order_id});
  size_t in_a_row = 0;  // consecutive incomplete timelines
  while (!waiting.empty()) {
    PendingOrder order = std::move(waiting.front());
    waiting.pop_front();
    const auto text = read_timeline(client, order.order_id, "?format=shiviz");
    const bool last_attempt = deadline.passed(clock);
    if (!text.ok() && last_attempt) return text.status();
    bool complete = false;
    causality::ShivizLog log;
    std::string problem;
    if (text.ok()) {
      log = causality::read_shiviz(*text);
      problem = validate_log(log, complete);
    }
    if (!complete && problem.empty() && !last_attempt && !is_final(client, order, clock)) {
      waiting.push_back(std::move(order));
      if (++in_a_row < waiting.size()) continue;
      in_a_row = 0;
      std::this_thread::sleep_for(std::chrono::milliseconds(kTimelinePollIntervalMs));
      continue;
    }
    in_a_row = 0;
    if (!problem.empty() && report.problems.size() < kProblemsMax) {
      report.problems.push_back(order.order_id + ": " + problem);
    }
    ++(complete ? report.complete_count : report.incomplete_count);
    if (!log.executions.empty()) report.event_count += log.executions[0].events.size();
    if (!export_to.empty()) exported += without_header(*text);
  }
  if (!export_to.empty()) BOOKSTORE_RETURN_IF_ERROR(base::write_file(export_to, exported));
  return report;
}

std::string causality_summary(const CausalityReport& report) {
  std::string text = std::to_string(report.order_count) + " orders, " +
                     std::to_string(report.event_count) + " events: ";
  text += report.valid() ? "causality holds" : std::to_string(report.problems.size()) + " problems";
  if (report.incomplete_count > 0) {
    text += "; " + std::to_string(report.incomplete_count) + " have events missing";
  }
  return text;
}

}  // namespace bookstore::cli
