// Places one order for each line of matrix.txt with that fault injected. Checks the checkout
// response, the order state during and after the fault, the audit, and the log event that an
// operator would search for. Run with `./bookstore test --suite faults`.
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <cstdlib>
#include <fstream>
#include <sstream>
#include <thread>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "base/file.h"
#include "cli/admin_client.h"
#include "cli/audit/audit.h"
#include "fault_injector.h"
#include "matrix.h"
#include "platform/cluster_bootstrap.h"
#include "resilience/built_in_policy.h"
#include "resilience/policy_file.h"
#include "running_platform.h"
#include "tests/chaos/group.h"
#include "tests/chaos/patient_buyer.h"

namespace bookstore::faults {
namespace {

using postgres::Statement;

constexpr base::DurationMs kRequestMs = 4'000;  // Checkout deadline.
constexpr int kMorePatient = 4;  // Multiplies the built-in call deadlines.
constexpr base::DurationMs kAnswerMs = kRequestMs + 2'000;
constexpr base::DurationMs kSettledMs = 1'500;  // Lets cached state from before the fault expire.
constexpr base::DurationMs kFateMs = 5'000;  // For the expected order state during the fault.
constexpr base::DurationMs kHealedMs = 30'000;  // For the expected order state after the fault.
constexpr base::DurationMs kLogMs = 12'000;  // A call for an accepted order may take 10 s.
constexpr base::DurationMs kReadyMs = 8'000;  // Longer than an election.
constexpr base::DurationMs kRestartMs = 500;  // Simulated database restart time.
constexpr base::DurationMs kLookAgainMs = 25;

constexpr Statement kNewest{
    "SELECT order_id, concat_ws(' ', state, nullif(reason, '')) AS fate FROM orders.orders "
    "WHERE customer_email = $1 ORDER BY order_id DESC LIMIT 1"};
// Clears the faults of the sandbox provider.
constexpr Statement kProviderIsWell{"UPDATE sandbox.fault SET calls = 0"};

// Returns the sandbox card that triggers `fault` (see src/services/payment/README.md).
std::string card_of(const std::string& fault) {
  static const std::map<std::string, std::string> kCards = {
      {"down", "4000009906000008"},   {"slow", "4000009904000000"},
      {"errors", "4000009910000002"}, {"garbage", "4000009912000000"},
      {"reset", "4000009901000003"},  {"restarted", "4000009915000007"},
      {"dead", "4000009908000006"}};
  return kCards.at(fault);
}

// Writes a failure policy with longer checkout call deadlines, so that a loaded machine does not
// cause spurious timeouts. Returns the file's path.
std::string patient_policy() {
  resilience::FailurePolicy policy = resilience::built_in_failure_policy();
  for (auto& [target, call] : policy.calls) {
    if (target.second == resilience::Work::kCheckout) call.deadline_ms *= kMorePatient;
  }
  const std::string file =
      std::filesystem::temp_directory_path() / absl::StrCat("faults-policy-", getpid(), ".json");
  std::ofstream(file) << json::write(resilience::to_json(policy));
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
    const auto place = [](const Cell& cell) {
      return std::find(std::begin(kFaults), std::end(kFaults), cell.fault);
    };
    return place(a) < place(b);
  });
  return cells;
}

// Returns true if the fault persists, and false if it is triggered once by the order's own call.
bool lasts(const std::string& fault) {
  return fault != "reset" && fault != "restarted" && fault != "dead";
}

void pause(base::DurationMs duration_ms) {
  std::this_thread::sleep_for(std::chrono::milliseconds(duration_ms));
}

class FaultMatrix : public integration::RunningPlatform,
                    public ::testing::WithParamInterface<Cell> {
 protected:
  static void SetUpTestSuite() {
    start_platform({.environment = {"BOOKSTORE_FAILURE_POLICY=" + patient_policy(),
                                    absl::StrCat("BOOKSTORE_REQUEST_TIME=", kRequestMs, "ms")},
                    .executors = platform::kExecutorsByDefault,
                    .meddler = [](const auto& passage, std::string& bytes) {
                      return spoiler().pass(passage, bytes);
                    }});
  }
  static Spoiler& spoiler() {
    static const base::SystemClock clock;
    static Spoiler spoiler(clock);
    return spoiler;
  }

  void TearDown() override {
    mend();
    if (HasFailure())
      std::printf("found: %s  %s  %s  %s  %s\n", GetParam().who.c_str(), GetParam().fault.c_str(),
                  found_.answer.c_str(), found_.order.c_str(), found_.healed.c_str());
  }

  // Maps a component of the matrix to the called service and the callers whose traffic is affected.
  Spoiler::Target target_of(const std::string& who) {
    if (who == "vault") return {"payment", "orchestrator"};
    if (who == "payment") return {"payment", "executor"};
    if (who == "postgresql") return {"postgres", ""};
    if (who != "leader" && who != "follower") return {who, ""};
    chaos::Group group(platform().endpoints(), platform().clock(), platform().random());
    const std::string leader = group.leader().value_or("");
    if (who == "leader") return {leader, "orchestrator"};
    for (const std::string& member : group.members())
      if (member != leader) return {member, ""};
    return {};
  }

  void kill(bool for_good) {
    if (for_good) platform().keep_down(target_.service);
    EXPECT_TRUE(platform().kill_service(target_.service).ok());
  }
  void cut_off_database(base::DurationMs for_ms) {
    spoiler().be_gone(for_ms);
    platform().network().hang_up(target_.service);
  }

  void spoil(const std::string& fault) {
    const bool database = target_.service == "postgres";
    // "payment" fails only for the executor. The orchestrator still needs it, so it is not killed.
    const bool process = !database && GetParam().who != "payment";
    const auto strike = [this, database, for_good = fault == "dead"] {
      if (database) return cut_off_database(for_good ? kHealedMs : kRestartMs);
      kill(for_good);
    };
    if (fault == "down" && process) return kill(/*permanently=*/true);
    if (fault == "slow") {
      for (const std::string& caller : callers()) {
        held_up_.push_back({target_.service, caller});
        platform().network().hold_up(held_up_.back());
      }
      return;
    }
    using Way = Spoiler::Way;
    spoiler().begin(target_,
                    fault == "down"        ? Way::kGone
                    : fault == "errors"    ? Way::kErrors
                    : fault == "garbage"   ? Way::kGarbage
                    : fault == "reset"     ? Way::kCutAnswer
                    : fault == "restarted" ? Way::kStrikeAtRequest
                                           : Way::kStrikeAtAnswer,
                    strike);
    if (fault == "down" || (fault == "errors" && database))
      platform().network().hang_up(target_.service);
  }
  // Returns the callers' names as the fault proxy expects them. "" matches all callers.
  std::vector<std::string> callers() const {
    std::vector<std::string> names;
    for (int member = 1; target_.caller == "executor" && member <= platform::kExecutorsByDefault;
         ++member)
      names.push_back(platform::executor_name(member));
    return names.empty() ? std::vector{target_.caller} : names;
  }

  void mend() {
    if (target_.service.empty()) return;
    spoiler().end();
    for (const auto& way : held_up_) platform().network().let_through(way);
    held_up_.clear();
    // Resets the connections, because corrupted bytes leave their peers in a bad protocol state.
    platform().network().hang_up(target_.service);
    platform().let_up(target_.service);
    if (GetParam().who == "provider") {
      EXPECT_TRUE(platform().pool().query(kProviderIsWell, {}, within(kFateMs)).ok());
    }
    target_ = {};
  }

  // Waits until another shopper's order completes and the executor cluster is healthy.
  void expect_whole() {
    for (const auto deadline = within(kHealedMs);;) {
      const auto answer =
          shop().checkout(cli::checkout_body(shopper(), {integration::kPlenty.id, 1}), new_key());
      if (heard(answer) == "202" && end_of(integration::text_of(answer, "/id")) == "completed")
        break;
      ASSERT_FALSE(deadline.passed(platform().clock())) << heard(answer);
      pause(kLookAgainMs);
    }
    chaos::Group group(platform().endpoints(), platform().clock(), platform().random());
    const absl::Status whole = group.wait_whole(within(kHealedMs));
    ASSERT_TRUE(whole.ok()) << whole;
  }

  // Formats a checkout response in the notation of matrix.txt.
  static std::string heard(const absl::StatusOr<http::Response>& answer) {
    if (!answer.ok()) return std::string(answer.status().message());
    std::string text = chaos::describe_answer(*answer);
    const auto parsed = json::parse(answer->body);
    if (!parsed.ok() || !parsed->is_object()) return text + " with a non-JSON body";
    const json::Object& body = parsed->get_object();
    if (const json::Value* services = body.if_contains("degraded"))
      for (const json::Value& service : services->as_array())
        absl::StrAppend(&text, " without ", std::string(service.as_string()));
    const json::Value* retryable = body.if_contains("retryable");
    if (retryable == nullptr) return text;
    const bool says_when = !answer->headers.get("Retry-After").empty();
    if (says_when != retryable->as_bool()) text += " with a wrong Retry-After";
    return text + (retryable->as_bool() ? " retryable" : "");
  }

  // Returns a column of the shopper's newest order, or "none" if there is no order.
  std::string newest(const char* column) {
    const auto rows = platform().pool().query(kNewest, {buyer_.email}, within(kFateMs));
    if (!rows.ok()) return std::string(rows.status().message());
    return rows->empty() ? "none" : (*rows)[0].text(column);
  }
  std::string fate() { return newest("fate"); }
  std::string order_id() { return newest("order_id"); }
  void wait_for_fate(const std::string& expected, base::DurationMs within_ms) {
    const auto deadline = within(within_ms);
    while (fate() != expected && !deadline.passed(platform().clock())) pause(kLookAgainMs);
  }

  // Aborts the order through the admin API if it needs attention, as an operator would.
  void give_up_if_parked() {
    if (!fate().starts_with("needs_attention")) return;
    const platform::Endpoints& endpoints = platform().endpoints();
    auto admin = cli::AdminClient::open(
        {{"127.0.0.1", endpoints.http_port}, endpoints.admin_token_file}, platform().clock());
    ASSERT_TRUE(admin.ok()) << admin.status();
    const auto aborted =
        admin->post("/orders/" + order_id() + "/abort", {{"reason", "faults test suite"}}, "");
    ASSERT_TRUE(aborted.ok()) << aborted.status();
    EXPECT_TRUE(aborted->ok()) << json::write(aborted->body);
  }

  // Expects /readyz to report, within kReadyMs, whether checkouts succeed.
  void expect_ready(bool yes) {
    http::Client client("127.0.0.1", platform().endpoints().http_port, platform().clock());
    const auto ready = [&] { return client.request("GET", "/readyz", {}, "", within(kAnswerMs)); };
    auto answer = ready();
    for (const auto deadline = within(kReadyMs);
         answer.ok() && (answer->status == 200) != yes && !deadline.passed(platform().clock());
         answer = ready())
      pause(kLookAgainMs);
    ASSERT_TRUE(answer.ok()) << answer.status();
    EXPECT_EQ(answer->status, yes ? 200 : 503) << answer->body;
  }

  // Returns true if the log line has the wanted event and fields, and has either this order's id or
  // none. Lines of other orders do not count, because suppressed repeats are logged late.
  static bool says(const std::string& line, const std::string& wanted, const std::string& order) {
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
    for (const auto deadline = within(kLogMs);;) {
      std::string warnings;
      const std::vector<std::string> lines =
          absl::StrSplit(platform().everything_printed().substr(since), '\n');
      for (const std::string& line : lines) {
        if (says(line, wanted, order)) return "";
        if (line.find(" level=info ") == line.npos) absl::StrAppend(&warnings, line, "\n");
      }
      if (deadline.passed(platform().clock())) return "event not logged; warnings:\n" + warnings;
      pause(4 * kLookAgainMs);
    }
  }

  void expect_books_agree(const std::vector<std::string>& accepted) {
    const absl::Status rest = cli::wait_for_rest(platform().pool(), within(kHealedMs));
    ASSERT_TRUE(rest.ok()) << rest;
    const auto report = cli::audit(platform().pool(), within(kHealedMs), accepted);
    ASSERT_TRUE(report.ok()) << report.status();
    EXPECT_TRUE(report->ok()) << report->to_string();
    const std::vector<std::string> ends = absl::StrSplit(platform().unexpected_ends(), '\n');
    for (const std::string& end : ends)
      EXPECT_TRUE(end.empty() || end.find("signal 9") != end.npos) << end;
  }

  Cell found_;
  cli::Shopper buyer_;
  Spoiler::Target target_;
  std::vector<platform::PlayNetwork::Way> held_up_;
};

TEST_P(FaultMatrix, ResponseOrderStateAndLogMatchMatrix) {
  const Cell& cell = GetParam();
  ASSERT_NO_FATAL_FAILURE(expect_whole());
  const size_t printed = platform().everything_printed().size();
  buyer_ = shopper();
  target_ = target_of(cell.who);
  if (cell.who == "provider") {
    buyer_.card_number = card_of(cell.fault);
  } else {
    spoiler().expect(buyer_.email);
    spoil(cell.fault);
    if (lasts(cell.fault)) pause(kSettledMs);
  }

  const std::string form = cli::checkout_body(buyer_, {integration::kPlenty.id, 1});
  const std::string key = new_key();
  const base::SteadyMs begun_ms = platform().clock().steady_ms();
  const auto answer = shop().checkout(form, key);
  EXPECT_LT(platform().clock().steady_ms() - begun_ms, kAnswerMs) << "the response took too long";
  found_.answer = heard(answer);
  EXPECT_EQ(found_.answer, cell.answer);
  wait_for_fate(cell.order, kFateMs);
  EXPECT_EQ(missing_in_log(cell.log, printed), "") << cell.log;
  found_.order = fate();
  EXPECT_EQ(found_.order, cell.order) << "during the fault";
  if (lasts(cell.fault)) expect_ready(answer.ok() && answer->status == 202);

  mend();
  chaos::PatientBuyer client(platform().endpoints(), platform().clock(), platform().random());
  const auto bought = client.buy(form, key, within(kHealedMs));
  ASSERT_TRUE(bought.ok()) << bought.status();
  EXPECT_EQ(bought->answer.status, 202) << bought->answer.body;
  EXPECT_EQ(bought->dishonest, 0) << "retryable errors without retry hints";
  ASSERT_NO_FATAL_FAILURE(give_up_if_parked());
  wait_for_fate(cell.healed, kHealedMs);
  found_.healed = fate();
  EXPECT_EQ(found_.healed, cell.healed) << "after the fault";
  expect_books_agree({integration::text_of(bought->answer, "/id")});
}

INSTANTIATE_TEST_SUITE_P(Each, FaultMatrix, ::testing::ValuesIn(chosen_cells()),
                         [](const auto& tried) { return tried.param.name(); });

}  // namespace
}  // namespace bookstore::faults
