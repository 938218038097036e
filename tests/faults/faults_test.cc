// Places one order with a payment method for each line of matrix.txt with that fault injected.
// Checks the checkout response, the order state during and after the fault, the audit, and the log
// event that an operator would search for. Run with `./bookstore test --suite faults`.
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <cstdlib>
#include <fstream>
#include <sstream>
#include <thread>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "base/file.h"
#include "bench/load/quoted_book.h"
#include "cli/admin_client.h"
#include "cli/audit/audit.h"
#include "fault_injector.h"
#include "matrix.h"
#include "platform/cluster_startup.h"
#include "running_platform.h"
#include "tests/chaos/executor_cluster.h"
#include "tests/chaos/retrying_client.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::faults {
namespace {

using postgres::Statement;

constexpr base::DurationMs kRequestTimeoutMs = 8'000;  // The default of --request-time.
constexpr base::DurationMs kResponseTimeoutMs = kRequestTimeoutMs + 2'000;
constexpr base::DurationMs kSettleMs = 1'500;  // Lets cached state from before the fault expire.
// For the expected order state during the fault. Two failed authorisations add up to 6 s of backoff
// and polling.
constexpr base::DurationMs kStateTimeoutMs = 10'000;
constexpr base::DurationMs kRecoveryTimeoutMs =
    30'000;                                         // For the expected order state after the fault.
constexpr base::DurationMs kLogTimeoutMs = 12'000;  // A call for an accepted order may take 10 s.
constexpr base::DurationMs kReadyTimeoutMs = 8'000;  // Longer than an election.
constexpr base::DurationMs kRestartMs = 500;         // Simulated database restart time.
constexpr base::DurationMs kPollIntervalMs = 25;

constexpr Statement kNewestOrder{
    "SELECT order_id, concat_ws(' ', state, nullif(reason, '')) AS fate FROM orders.orders "
    "WHERE customer_email = $1 ORDER BY order_id DESC LIMIT 1"};
// Clears the faults of the sandbox provider.
constexpr Statement kClearProviderFaults{"UPDATE sandbox.fault SET calls = 0"};

// Blocks the write of the outcome, so that a fault can begin between the checks and the
// authorisation.
constexpr char kDeferPayments[] =
    "CREATE OR REPLACE FUNCTION orders.defer_payment() RETURNS trigger LANGUAGE plpgsql AS "
    "$$ BEGIN PERFORM pg_advisory_xact_lock_shared(1); RETURN NEW; END $$;"
    "CREATE OR REPLACE TRIGGER defer_payment BEFORE UPDATE ON orders.orders FOR EACH ROW "
    "WHEN (NEW.state = 'awaiting_payment') EXECUTE FUNCTION orders.defer_payment();"
    "SELECT pg_advisory_lock(1)";
constexpr Statement kDeferredPayments{
    "SELECT FROM pg_locks WHERE locktype = 'advisory' AND objid = 1 AND NOT granted"};

// Returns the SQL that arms `fault` in the sandbox provider (see src/services/payment/README.md).
std::string provider_fault_sql(const std::string& fault, const std::string& order_id) {
  static const std::map<std::string, std::string> kRows = {
      {"down", "('any', 'silent', 120000)"},
      {"slow", "('authorise', 'slow', 2500)"},
      {"errors", "('capture', 'refused', 0)"},
      {"garbage", "('authorise', 'other_amount', 0)"},
      {"reset", "('authorise', 'lost_before', 200)"},
      {"restarted", "('authorise', 'lost_after', 200), ('lookup', 'lost_before', 200)"},
      {"dead", "('capture', 'lost_after', 200)"}};
  return absl::StrCat("INSERT INTO sandbox.fault (authorisation, step, kind, delay_ms) SELECT '",
                      order_id, ":authorise', * FROM (VALUES ", kRows.at(fault), ") AS fault");
}

// Writes the default policy with a longer deadline for suggestions, and returns the file's path. A
// busy host misses that optional call's 150 ms, which would change the response of any case.
std::string write_policy() {
  json::Value policy =
      json::parse(base::read_file(BOOKSTORE_SOURCE_DIR "/data/failure_policy.json").value())
          .value();
  policy.at_pointer("/calls/suggestions/checkout/deadline_ms") = 600;
  const std::string file =
      std::filesystem::temp_directory_path() / absl::StrCat("faults-policy-", getpid(), ".json");
  std::ofstream(file) << json::write(policy);
  return file;
}

std::vector<Cell> chosen_cells() {
  const std::string text = base::read_file(BOOKSTORE_SOURCE_DIR "/tests/faults/matrix.txt").value();
  std::vector<Cell> cells = read_matrix(text).value();
  if (const char* seed = std::getenv("BOOKSTORE_SLICE"); seed != nullptr && *seed != '\0')
    cells = slice(cells, seed);
  // Sorts by fault so that consecutive cases target different services. The log suppresses an event
  // that repeats within a short time.
  std::stable_sort(cells.begin(), cells.end(), [](const Cell& a, const Cell& b) {
    const auto rank = [](const Cell& cell) {
      return std::find(std::begin(kFaults), std::end(kFaults), cell.fault);
    };
    return rank(a) < rank(b);
  });
  return cells;
}

// Returns true if the fault persists, and false if it is triggered once by the order's own call.
bool is_persistent(const std::string& fault) {
  return fault != "reset" && fault != "restarted" && fault != "dead";
}

// An orchestrator is ready if it accepts new orders and can submit them.
bool stays_ready(const Cell& cell) {
  return cell.response.starts_with("202") && cell.component != "authorise" &&
         cell.state_during_fault != "submitting";
}

void pause(base::DurationMs duration_ms) {
  std::this_thread::sleep_for(std::chrono::milliseconds(duration_ms));
}

class FaultMatrix : public integration::RunningPlatform,
                    public ::testing::WithParamInterface<Cell> {
 protected:
  static void SetUpTestSuite() {
    start_platform({.environment = {"BOOKSTORE_FAILURE_POLICY=" + write_policy()},
                    .executors = platform::kDefaultExecutors,
                    .interceptor = [](const auto& chunk, std::string& bytes) {
                      return injector().intercept(chunk, bytes);
                    }});
  }
  static FaultInjector& injector() {
    static const base::SystemClock clock;
    static FaultInjector instance(clock);
    return instance;
  }

  static void run_sql(const std::string& sql) {
    const auto connection = platform().pool().acquire(within(kStateTimeoutMs));
    ASSERT_OK(connection);
    const absl::Status status = (*connection)->run(sql, within(kStateTimeoutMs));
    ASSERT_OK(status);
  }

  // Only the first case requests a quote, because the others start while the platform recovers.
  std::string body_of(const cli::Shopper& buyer) {
    static const bench::QuotedBook kBook =
        bench::quote_books(shop(), {integration::kPlenty.id}).value().front();
    return bench::payment_method_body(buyer, kBook);
  }

  void TearDown() override {
    heal();
    if (HasFailure())
      std::printf("found: %s  %s  %s  %s  %s\n", GetParam().component.c_str(),
                  GetParam().fault.c_str(), actual_.response.c_str(),
                  actual_.state_during_fault.c_str(), actual_.final_state.c_str());
  }

  // Maps a component of the matrix to the called service and the callers whose traffic is affected.
  FaultInjector::Target target_of(const std::string& component) {
    if (component == "vault" || component == "authorise") return {"payment", "orchestrator"};
    if (component == "payment") return {"payment", "executor"};
    if (component == "postgresql") return {"postgres", ""};
    if (component != "leader" && component != "follower") return {component, ""};
    chaos::ExecutorCluster cluster(platform().endpoints(), platform().clock(), platform().random());
    const std::string leader = cluster.leader().value_or("");
    if (component == "leader") return {leader, "orchestrator"};
    for (const std::string& member : cluster.members())
      if (member != leader) return {member, ""};
    return {};
  }

  void kill(bool permanently) {
    if (permanently) platform().suspend_restart(target_.service);
    EXPECT_OK(platform().kill_service(target_.service));
  }
  void cut_off_database(base::DurationMs duration_ms) {
    injector().begin_outage(duration_ms);
    platform().network().close_connections(target_.service);
  }

  // Returns the thread that injects the fault once the next order has passed its checks.
  std::jthread inject_before_authorisation() {
    const auto deadline = within(kRecoveryTimeoutMs);
    auto lease = platform().pool().acquire(deadline).value();
    EXPECT_EQ(lease->run(kDeferPayments, deadline), absl::OkStatus());
    return std::jthread([this, deadline, connection = std::move(lease)](std::stop_token stop) {
      while (!stop.stop_requested() &&
             connection->query(kDeferredPayments, {}, deadline).value().empty())
        continue;
      inject(GetParam().fault);
      EXPECT_EQ(connection->run("SELECT pg_advisory_unlock(1)", deadline), absl::OkStatus());
    });
  }

  // Injects the fault before the checkout or, if it concerns the authorisation, after the checks.
  absl::StatusOr<http::Response> checkout_with_fault(const std::string& body,
                                                     const std::string& key) {
    const Cell& cell = GetParam();
    std::jthread injection;
    target_ = target_of(cell.component);
    injector().track_shopper(buyer_.email);
    if (cell.component == "authorise" || cell.component == "provider") {
      injection = inject_before_authorisation();
    } else {
      inject(cell.fault);
      if (is_persistent(cell.fault)) pause(kSettleMs);
    }
    const base::SteadyMs start_ms = platform().clock().steady_ms();
    auto response = shop().checkout(body, key);
    EXPECT_LT(platform().clock().steady_ms() - start_ms, kResponseTimeoutMs)
        << "the response took too long";
    return response;
  }

  void inject(const std::string& fault) {
    if (target_.service == "provider") return run_sql(provider_fault_sql(fault, order_id()));
    const bool database = target_.service == "postgres";
    // "payment" fails only for the executor. The orchestrator still needs it, so it is not killed.
    const bool process = !database && GetParam().component != "payment";
    const auto trigger = [this, database, permanently = fault == "dead"] {
      if (database) return cut_off_database(permanently ? kRecoveryTimeoutMs : kRestartMs);
      kill(permanently);
    };
    if (fault == "down" && process) return kill(/*permanently=*/true);
    if (fault == "slow") {
      for (const std::string& caller : callers()) {
        stalled_routes_.push_back({target_.service, caller});
        platform().network().delay_link(stalled_routes_.back());
      }
      return;
    }
    using Mode = FaultInjector::Mode;
    injector().begin(target_,
                     fault == "down"        ? Mode::kDown
                     : fault == "errors"    ? Mode::kErrors
                     : fault == "garbage"   ? Mode::kGarbage
                     : fault == "reset"     ? Mode::kTruncateResponse
                     : fault == "restarted" ? Mode::kTriggerOnRequest
                                            : Mode::kTriggerOnResponse,
                     trigger);
    if (fault == "down" || (fault == "errors" && database))
      platform().network().close_connections(target_.service);
  }
  // Returns the callers' names as the fault proxy expects them. "" matches all callers.
  std::vector<std::string> callers() const {
    std::vector<std::string> names;
    for (int member = 1; target_.caller == "executor" && member <= platform::kDefaultExecutors;
         ++member)
      names.push_back(platform::executor_name(member));
    return names.empty() ? std::vector{target_.caller} : names;
  }

  void heal() {
    if (target_.service.empty()) return;
    injector().end();
    for (const auto& route : stalled_routes_) platform().network().restore_link(route);
    stalled_routes_.clear();
    // Resets the connections, because corrupted bytes leave their peers in a bad protocol state.
    platform().network().close_connections(target_.service);
    platform().allow_restart(target_.service);
    if (GetParam().component == "provider") {
      EXPECT_OK(platform().pool().query(kClearProviderFaults, {}, within(kStateTimeoutMs)));
    }
    target_ = {};
  }

  // Waits until another shopper's order completes and the executor cluster is healthy.
  void expect_healthy() {
    for (const auto deadline = within(kRecoveryTimeoutMs);;) {
      const auto response = shop().checkout(body_of(shopper()), new_key());
      if (format_response(response) == "202" &&
          wait_for_outcome(integration::text_of(response, "/id")) == "completed")
        break;
      ASSERT_FALSE(deadline.passed(platform().clock())) << format_response(response);
      pause(kPollIntervalMs);
    }
    chaos::ExecutorCluster cluster(platform().endpoints(), platform().clock(), platform().random());
    const absl::Status healthy = cluster.wait_healthy(within(kRecoveryTimeoutMs));
    ASSERT_OK(healthy);
  }

  // Formats a checkout response in the notation of matrix.txt.
  static std::string format_response(const absl::StatusOr<http::Response>& response) {
    if (!response.ok()) return std::string(response.status().message());
    std::string text = chaos::describe_response(*response);
    const auto parsed = json::parse(response->body);
    if (!parsed.ok() || !parsed->is_object()) return text + " with a non-JSON body";
    const json::Object& body = parsed->get_object();
    if (const json::Value* services = body.if_contains("degraded"))
      for (const json::Value& service : services->as_array())
        absl::StrAppend(&text, " without ", std::string(service.as_string()));
    const json::Value* retryable = body.if_contains("retryable");
    if (retryable == nullptr) return text;
    const bool has_retry_after = !response->headers.get("Retry-After").empty();
    if (has_retry_after != retryable->as_bool()) text += " with a wrong Retry-After";
    return text + (retryable->as_bool() ? " retryable" : "");
  }

  // Returns a column of the shopper's newest order, or "none" if there is no order.
  std::string newest(const char* column) {
    const auto rows =
        platform().pool().query(kNewestOrder, {buyer_.email}, within(kStateTimeoutMs));
    if (!rows.ok()) return std::string(rows.status().message());
    return rows->empty() ? "none" : rows->row_or_die().text(column);
  }
  std::string order_state() { return newest("fate"); }
  std::string order_id() { return newest("order_id"); }
  void wait_for_state(const std::string& expected, base::DurationMs timeout_ms) {
    const auto deadline = within(timeout_ms);
    while (order_state() != expected && !deadline.passed(platform().clock()))
      pause(kPollIntervalMs);
  }

  // Aborts the order through the admin API if it needs attention, as an operator would.
  void abort_if_needs_attention() {
    if (!order_state().starts_with("needs_attention")) return;
    const platform::Endpoints& endpoints = platform().endpoints();
    auto admin = cli::AdminClient::open({endpoints.http_url(), endpoints.admin_token_file});
    ASSERT_OK(admin);
    const auto aborted =
        admin->post("/orders/" + order_id() + "/abort", {{"reason", "faults test suite"}}, "");
    ASSERT_OK(aborted);
    EXPECT_TRUE(aborted->ok()) << json::write(aborted->body);
  }

  // Expects /readyz to report, within kReadyTimeoutMs, the `expected` readiness.
  void expect_ready(bool expected) {
    http::Client client("127.0.0.1", platform().endpoints().orchestrator_metrics_port(),
                        platform().clock());
    const auto ready = [&] {
      return client.request("GET", "/readyz", {}, "", within(kResponseTimeoutMs));
    };
    auto response = ready();
    for (const auto deadline = within(kReadyTimeoutMs);
         response.ok() && (response->status == 200) != expected &&
         !deadline.passed(platform().clock());
         response = ready())
      pause(kPollIntervalMs);
    ASSERT_OK(response);
    EXPECT_EQ(response->status, expected ? 200 : 503) << response->body;
  }

  // Returns true if the log line has the wanted event and fields, and has either this order's id or
  // none. Lines of other orders do not count, because suppressed repeats are logged late.
  static bool line_matches(const std::string& line, const std::string& wanted,
                           const std::string& order) {
    const std::vector<std::string> words = absl::StrSplit(wanted, ' ');
    const auto has = [&](const std::string& word) {
      return absl::StrCat(line, " ").find(absl::StrCat(" ", word, " ")) != std::string::npos;
    };
    return has("event=" + words[0]) && std::all_of(words.begin() + 1, words.end(), has) &&
           (line.find(" order_id=") == line.npos || has("order_id=" + order));
  }
  // Waits for the wanted event in the output after offset `since`. Returns "" if it appears, and
  // otherwise a message that lists the warnings logged instead.
  std::string missing_in_log(const std::string& wanted, size_t since) {
    if (wanted == "-") return "";
    const std::string order = order_id();
    for (const auto deadline = within(kLogTimeoutMs);;) {
      std::string warnings;
      const std::vector<std::string> lines =
          absl::StrSplit(platform().combined_output().substr(since), '\n');
      for (const std::string& line : lines) {
        if (line_matches(line, wanted, order)) return "";
        if (line.find(" level=info ") == line.npos) absl::StrAppend(&warnings, line, "\n");
      }
      if (deadline.passed(platform().clock())) return "event not logged; warnings:\n" + warnings;
      pause(4 * kPollIntervalMs);
    }
  }

  void expect_audit_passes(const std::vector<std::string>& accepted) {
    const absl::Status drained =
        cli::wait_until_idle(platform().pool(), within(kRecoveryTimeoutMs), accepted);
    ASSERT_OK(drained);
    const auto report = cli::audit(platform().pool(), within(kRecoveryTimeoutMs), accepted);
    ASSERT_OK(report);
    EXPECT_TRUE(report->ok()) << report->to_string();
    const std::vector<std::string> ends = absl::StrSplit(platform().unexpected_exits(), '\n');
    for (const std::string& end : ends)
      EXPECT_TRUE(end.empty() || end.find("signal 9") != end.npos) << end;
  }

  Cell actual_;
  cli::Shopper buyer_;
  FaultInjector::Target target_;
  std::vector<platform::FaultProxy::Link> stalled_routes_;
};

TEST_P(FaultMatrix, ResponseOrderStateAndLogMatchMatrix) {
  const Cell& cell = GetParam();
  ASSERT_NO_FATAL_FAILURE(expect_healthy());
  const size_t printed = platform().combined_output().size();
  buyer_ = shopper();
  std::string body = body_of(buyer_);
  const std::string key = new_key();
  const auto response = checkout_with_fault(body, key);
  actual_.response = format_response(response);
  EXPECT_EQ(actual_.response, cell.response);
  wait_for_state(cell.state_during_fault, kStateTimeoutMs);
  EXPECT_EQ(missing_in_log(cell.log, printed), "") << cell.log;
  actual_.state_during_fault = order_state();
  EXPECT_EQ(actual_.state_during_fault, cell.state_during_fault) << "during the fault";
  if (is_persistent(cell.fault)) expect_ready(stays_ready(cell));

  heal();
  // The same request would receive the decline again (docs/protocol.md K2).
  const bool declined = cell.state_during_fault == "rejected card_declined";
  if (declined) absl::StrReplaceAll({{"pm_card_visa", "pm_card_mastercard"}}, &body);
  chaos::RetryingClient client(platform().endpoints(), platform().clock(), platform().random());
  const auto bought = client.buy(body, key, within(kRecoveryTimeoutMs));
  ASSERT_OK(bought);
  EXPECT_EQ(bought->response.status, 202) << bought->response.body;
  EXPECT_EQ(bought->missing_retry_hints, 0) << "retryable errors without retry hints";
  ASSERT_NO_FATAL_FAILURE(abort_if_needs_attention());
  wait_for_state(cell.final_state, kRecoveryTimeoutMs);
  actual_.final_state = order_state();
  EXPECT_EQ(actual_.final_state, cell.final_state) << "after the fault";
  const std::string bought_id = integration::text_of(bought->response, "/id");
  if (cell.response.starts_with("202") && !declined) {
    EXPECT_EQ(bought_id, integration::text_of(response, "/id")) << "the first order was lost";
  }
  expect_audit_passes({bought_id});
}

INSTANTIATE_TEST_SUITE_P(Each, FaultMatrix, ::testing::ValuesIn(chosen_cells()),
                         [](const auto& test_info) { return test_info.param.name(); });

}  // namespace
}  // namespace bookstore::faults
