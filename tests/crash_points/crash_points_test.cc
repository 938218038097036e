// Kills a process with SIGKILL immediately before and after every durable write, in every order
// scenario. Checks that retries with the same idempotency key get the same response and that no
// effect is lost or duplicated. Run with `./bookstore test --suite crash-points`.
#include <gtest/gtest.h>

#include <algorithm>
#include <chrono>
#include <fstream>
#include <thread>

#include "after_payment.h"
#include "checkout_client.h"
#include "cli/audit/audit.h"
#include "crash_platform.h"
#include "ids/ids.h"
#include "json/json.h"
#include "operator.h"
#include "result_table.h"
#include "scenario_spec.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::crash_points {
namespace {

using postgres::Statement;

constexpr base::DurationMs kResponseTimeoutMs = 60'000;
constexpr base::DurationMs kQueryTimeoutMs = 10'000;
constexpr base::DurationMs kCrashTimeoutMs = 30'000;
constexpr base::DurationMs kSweepTimeoutMs = 30'000;

// Expires the leases on the shopper's orders, so that recovery from an orchestrator crash starts
// immediately.
constexpr Statement kExpireLeases{
    "UPDATE orders.orders SET lease_until = now() - interval '1 millisecond' "
    "WHERE customer_email = $1 AND state IN ('received', 'awaiting_payment', 'submitting')"};
// Selects the shopper's orders and whether the idempotency key refers to each. AfterPayment may
// have changed the address.
constexpr Statement kOrders{
    "SELECT o.order_id, o.state, o.state IN ('rejected', 'failed') AS bought_nothing, "
    "k.order_id IS NOT NULL AS has_key "
    "FROM orders.orders o LEFT JOIN orders.idempotency_key k USING (order_id) "
    "WHERE customer_email IN ($1, 'new.' || $1) ORDER BY o.order_id"};

// Ends the sweeper's back-off, for the same reason.
constexpr Statement kExpireSweepBackoff{
    "UPDATE payment.participant SET sweep_after = NULL WHERE order_id = $1 AND sweep_after > "
    "now()"};
constexpr Statement kExpirePayment{
    "UPDATE orders.orders SET pay_until = now(), payment_due_at = now() WHERE order_id = $1"};
constexpr Statement kAddVoucher{
    "INSERT INTO orders.voucher (code, currency, amount_minor, uses_max) VALUES ($1, 'EUR', $2, "
    "1)"};
// Sums up the provider's own records of the shopper's orders. An intent that is not canceled has an
// authorisation that is open or approved.
constexpr Statement kProviderTotals{
    "SELECT count(*) FILTER (WHERE kind = 'authorise') AS not_canceled, "
    "count(*) FILTER (WHERE kind = 'capture') AS captures, "
    "coalesce(sum(amount_minor) FILTER (WHERE kind = 'capture'), 0)::bigint AS captured_minor "
    "FROM sandbox.published_ledger l JOIN orders.orders o ON starts_with(l.key, o.order_id || ':') "
    "WHERE customer_email IN ($1, 'new.' || $1) AND l.outcome IN ('open', 'approved')"};

// Sets the stock of a book, as a recount does.
constexpr Statement kSetStock{
    "SELECT FROM inventory.import_stock(ARRAY[$1::text], ARRAY[$2::bigint], recount => true)"};

// Checks the replay for an order that has left `awaiting_payment`, which shows the current state
// instead of the first response (docs/api.md).
void expect_completed_order(const std::string& replay_body, const json::Value& first) {
  const auto replay = json::parse(replay_body);
  ASSERT_OK(replay) << replay_body;
  EXPECT_EQ(cli::text_at(*replay, "/status"), "completed");
  EXPECT_EQ(cli::text_at(*replay, "/payment/status"), "captured");
  for (const char* member : {"id", "created_at", "totals", "customer_token"})
    EXPECT_EQ(json::write(replay->at(member)), json::write(first.at(member))) << member;
}

class CrashPoints : public ::testing::TestWithParam<Case> {
 protected:
  static void TearDownTestSuite() {
    if (platform_ != nullptr) {
      const absl::Status swept = platform_->wait_vault_swept(kSweepTimeoutMs);
      EXPECT_OK(swept);
      expect_no_sanitizer_report();
    }
    platform_.reset();
    if (is_full_run()) write_table();
  }

  void SetUp() override {
    const std::string skip = integration::TestPlatform::reason_to_skip();
    if (!skip.empty()) GTEST_SKIP() << skip;
    if (platform_ != nullptr) return;
    platform_ = std::make_unique<CrashPlatform>();
    const absl::Status started = platform_->start();
    ASSERT_OK(started);
  }

  // Stops the services and checks their output. Sanitizers report on stderr, at the latest on exit.
  static void expect_no_sanitizer_report() {
    processes().stop();
    const std::string printed = processes().combined_output();
    for (const char* report : {"Sanitizer", "runtime error: "}) {
      const size_t at = printed.find(report);
      EXPECT_EQ(at, std::string::npos) << printed.substr(at == printed.npos ? 0 : at, 4'000);
    }
  }

  // Discards the platform after a failure, so that the failure cannot affect the next case.
  void TearDown() override {
    if (platform_ == nullptr) return;
    if (HasFailure()) {
      results_[GetParam().name()] = "**FAILED**";
      std::printf("replay it with: BOOKSTORE_CRASH_ONLY=%s ./bookstore test --suite crash-points\n",
                  GetParam().name().c_str());
      platform_.reset();
    } else {
      platform_->disarm();
    }
  }

  // Performs the shopper's part of a challenge. Called after each poll of an order that awaits its
  // payment. In the other scenarios the shopper has closed the page.
  void run_challenge(CheckoutClient& client, const std::string& order_id) {
    if (spec_.challenge == ChallengeAction::kNone) return;
    // The page's calls could otherwise end the wait before an orchestrator has leased the order.
    if (GetParam().point.write == crash::DurableWrite::kPaymentLease && fired_ == 0) return;
    challenge_shown_ = challenge_shown_ || client.post(order_id, "payment") == "action_required";
    if (!challenge_shown_ || challenge_ended_) return;
    if (spec_.challenge == ChallengeAction::kAbandon) {
      execute(kExpirePayment, {order_id});
    } else if (spec_.challenge == ChallengeAction::kCancelOrder) {
      client.post(order_id, "cancel");
    } else {
      const char* result = spec_.challenge == ChallengeAction::kPass ? "passed" : "failed";
      const std::string status = client.post(
          order_id, "payment", json::write(json::Object{{"sandbox_challenge", result}}));
      challenge_ended_ = status == "authorised" || status == "failed";
    }
  }

  // Performs the operator actions of the scenario. Called after each poll of an unfinished order.
  void run_operator(const std::string& order_id, const std::string& state) {
    make_progress(state);
    Operator admin(processes().endpoints(), processes().clock(), platform_->admin_token());
    const Scenario scenario = GetParam().scenario;
    if (state == "in_review") {
      admin.act(spec_.review_declines ? "decline" : "approve", order_id);
    } else if (state == "needs_attention" && (scenario == Scenario::kCaptureDeclined ||
                                              scenario == Scenario::kMethodCaptureDeclined)) {
      // Retries once; the provider declines the capture again.
      if (!retried_) {
        retried_ = admin.act("retry", order_id) == 200;
      } else {
        admin.act("abort", order_id);
      }
    } else if (state == "needs_attention" && scenario == Scenario::kResolved) {
      admin.act("resolve", order_id);
    } else if (state == "executing" && spec_.sells_out() && !stock_cleared_) {
      set_stock(0);
      stock_cleared_ = true;
      processes().allow_restart("inventory");
    } else if (state == "executing" && scenario == Scenario::kAborted) {
      // 409 also counts: an earlier abort took effect but its response was lost.
      const int status = admin.act("abort", order_id);
      if (status == 200 || status == 409) processes().allow_restart("inventory");
    }
  }

  // Lets the scenario make progress after a non-final response: expires the leases of a crashed
  // orchestrator and restarts an executor that was kept down.
  void make_progress(const std::string& received) {
    const size_t fired = platform_->fired();
    if (fired > fired_) {
      fired_ = fired;
      const auto& crashed = fired <= GetParam().prerequisites.size()
                                ? GetParam().prerequisites[fired - 1]
                                : GetParam().point;
      if (info(crashed.write).process == "orchestrator") execute(kExpireLeases, {shopper_.email});
    }
    if (received == "503 no_leader") processes().allow_restart("executor");
  }

  void execute(const Statement& statement, std::vector<postgres::Param> params) {
    const auto result = processes().pool().query(statement, std::move(params), query_deadline());
    EXPECT_OK(result);
  }
  void set_stock(int copies) { execute(kSetStock, {integration::kSoldOut.id, copies}); }

  // Kills the service and prevents the supervisor from restarting it.
  void stop_service(const std::string& service) {
    processes().suspend_restart(service);
    const absl::Status killed = processes().kill_service(service);
    ASSERT_OK(killed);
    ++expected_exits_;
    if (service != "executor") return;
    const absl::Status noticed = platform_->wait_unready(kCrashTimeoutMs);
    ASSERT_OK(noticed);
    // Checkouts are refused only after the time of an election (docs/protocol.md A12).
    cli::ShopClient shop(processes().endpoints(), processes().clock());
    std::string received;
    for (const auto deadline = within(kCrashTimeoutMs);
         received != "503 no_leader" && !deadline.passed(processes().clock());) {
      const cli::Shopper other_shopper =
          cli::make_shopper(processes().clock(), processes().random());
      received = describe(
          shop.checkout(cli::checkout_body(other_shopper, {integration::kPlenty.id, 1}),
                        "other-" + ids::make_ulid(processes().clock(), processes().random())));
    }
    ASSERT_EQ(received, "503 no_leader");
  }

  // Waits for crash points that fire after the final response. Returns false on timeout.
  bool wait_until_fired(size_t count) {
    const auto deadline = within(kCrashTimeoutMs);
    while (platform_->fired() < count) {
      if (deadline.passed(processes().clock())) return false;
      std::this_thread::sleep_for(std::chrono::milliseconds(10));
    }
    return true;
  }

  // Waits for the supervisor to count the exits. The marker file appears slightly earlier.
  void wait_for_exits(int exits) {
    const auto deadline = within(kCrashTimeoutMs);
    while (platform_->exits() < exits && !deadline.passed(processes().clock()))
      std::this_thread::sleep_for(std::chrono::milliseconds(10));
  }

  // Checks that the key refers to exactly this order and that the shopper's other orders failed or
  // were rejected.
  void check_orders(const std::string& order_id) {
    const auto rows = processes().pool().query(kOrders, {shopper_.email}, query_deadline());
    ASSERT_OK(rows);
    int named = 0;
    for (const postgres::Row& row : rows->rows_or_die()) {
      named += row.boolean("has_key") ? 1 : 0;
      if (row.boolean("has_key")) {
        EXPECT_EQ(row.text("order_id"), order_id) << row.text("state");
      }
      EXPECT_TRUE(row.boolean("has_key") || row.boolean("bought_nothing")) << row.text("state");
    }
    EXPECT_EQ(named, 1) << "number of orders that the idempotency key refers to";
  }

  void check_invariants(const std::vector<std::string>& accepted_ids) {
    // Also waits for the other shoppers' orders: one whose Submit was lost is taken over when its
    // lease expires.
    const absl::Status drained =
        cli::wait_until_idle(processes().pool(), within(kResponseTimeoutMs));
    ASSERT_OK(drained);
    const auto report = cli::audit(processes().pool(), query_deadline(), accepted_ids);
    ASSERT_OK(report);
    EXPECT_TRUE(report->ok()) << report->to_string();
    const auto needs_attention = report->counts.find("orders needs_attention");
    EXPECT_TRUE(needs_attention == report->counts.end())
        << "orders that need attention: " << needs_attention->second;
  }

  // Checks, independently of the audit, that every intent is canceled except a purchase's, which is
  // captured in full.
  void check_intents(bool bought) {
    const auto totals =
        processes().pool().query(kProviderTotals, {shopper_.email}, query_deadline());
    ASSERT_OK(totals);
    EXPECT_EQ(totals->row_or_die().int64("not_canceled"), bought ? 1 : 0);
    EXPECT_EQ(totals->row_or_die().int64("captures"), bought ? 1 : 0);
    const int excess_minor = GetParam().scenario == Scenario::kResolved ? 1 : 0;
    EXPECT_EQ(totals->row_or_die().int64("captured_minor"),
              bought ? spec_.total_minor() + excess_minor : 0);
  }

  static integration::TestPlatform& processes() { return platform_->processes(); }
  base::Deadline within(base::DurationMs duration_ms) const {
    return base::Deadline::after(processes().clock(), duration_ms);
  }
  base::Deadline query_deadline() const { return within(kQueryTimeoutMs); }

  static void write_table() {
    const std::string file = std::string(BOOKSTORE_SOURCE_DIR) + "/build/crash-points.md";
    std::ofstream(file) << render_table(results_);
    std::printf("result table: %s\n", file.c_str());
  }

  static inline std::unique_ptr<CrashPlatform> platform_;
  static inline Results results_;

  const ScenarioSpec spec_ = spec_of(GetParam().scenario);
  cli::Shopper shopper_;
  size_t fired_ = 0;
  int expected_exits_ = 0;
  bool retried_ = false;
  bool stock_cleared_ = false;
  bool challenge_shown_ = false;
  bool challenge_ended_ = false;
};

TEST_P(CrashPoints, NoEffectIsLostOrDuplicated) {
  const Case& test_case = GetParam();
  shopper_ = cli::make_shopper(processes().clock(), processes().random());
  const std::string voucher = ids::make_ulid(processes().clock(), processes().random());
  if (spec_.has_voucher) execute(kAddVoucher, {voucher, kVoucherMinor});
  const std::string valid_body = checkout_body(spec_, shopper_, voucher);
  if (!spec_.card.empty()) shopper_.card_number = spec_.card;
  CheckoutClient client(processes().endpoints(), processes().clock(),
                        checkout_body(spec_, shopper_, voucher),
                        "crash-" + ids::make_ulid(processes().clock(), processes().random()));
  const int exits_before = platform_->exits();
  expected_exits_ = static_cast<int>(test_case.prerequisites.size()) + 1;
  if (test_case.scenario == Scenario::kNoLeader) {
    ASSERT_NO_FATAL_FAILURE(stop_service("executor"));
  }
  if (spec_.sells_out()) set_stock(1);
  if (test_case.scenario == Scenario::kAborted || spec_.sells_out()) {
    ASSERT_NO_FATAL_FAILURE(stop_service("inventory"));
  }
  std::optional<AfterPayment> after_payment;
  if (test_case.scenario >= Scenario::kReturned) after_payment.emplace(*platform_);
  platform_->arm(test_case);

  const auto step = [&](const std::string& received) {
    make_progress(received);
    if (test_case.scenario == Scenario::kSuperseded) client.correct(valid_body);
  };
  auto response = client.buy(within(kResponseTimeoutMs), step);
  if (test_case.scenario == Scenario::kCorrected && response.ok()) {
    EXPECT_EQ(response->status, 422) << response->body;
    client.correct(valid_body);
    response = client.buy(within(kResponseTimeoutMs), step);
  }
  ASSERT_OK(response);
  EXPECT_EQ(response->status, spec_.status) << response->body;
  const auto body = json::parse(response->body);
  ASSERT_TRUE(body.ok()) << response->body;
  const bool accepted = response->status == 202;
  const std::string order_id = cli::text_at(*body, accepted ? "/id" : "/order_id");
  std::string end = "rejected";
  if (accepted) {
    const auto ended =
        client.wait_for_end(order_id, within(kResponseTimeoutMs), [&](const std::string& state) {
          run_operator(order_id, state);
          if (state == "awaiting_payment") run_challenge(client, order_id);
        });
    ASSERT_OK(ended);
    end = *ended;
  }
  EXPECT_EQ(end, spec_.end);
  if (after_payment) after_payment->run(spec_, client, order_id);
  ASSERT_TRUE(wait_until_fired(test_case.prerequisites.size() + 1))
      << "not reached: " << test_case.plan();
  wait_for_exits(exits_before + expected_exits_);
  execute(kExpireSweepBackoff, {order_id});
  const absl::Status idle = platform_->wait_idle(kResponseTimeoutMs);
  ASSERT_OK(idle);
  EXPECT_EQ(platform_->exits() - exits_before, expected_exits_) << processes().unexpected_exits();
  if (after_payment) after_payment->check(spec_);

  // Checks the replay only for completed orders. After a failed order, the same key starts a new
  // attempt.
  const bool bought = end == "completed";
  for (int again = 0; bought && again < 2; ++again) {
    const auto replay = client.buy(within(kResponseTimeoutMs), step);
    ASSERT_OK(replay);
    EXPECT_EQ(replay->status, response->status);
    expect_completed_order(replay->body, *body);
    EXPECT_EQ(replay->headers.get("Idempotency-Replayed"), "true");
  }
  check_orders(order_id);
  const bool ends_rejected = std::string_view(spec_.end).starts_with("rejected");
  check_invariants(accepted && !ends_rejected ? std::vector{order_id} : std::vector<std::string>{});
  check_intents(bought);
  if (!HasFailure()) {
    results_[test_case.name()] =
        end.substr(0, end.find(' ')) + (end == "completed" ? ", 1 capture" : ", 0 captures");
  }
}

INSTANTIATE_TEST_SUITE_P(All, CrashPoints, ::testing::ValuesIn(chosen_cases()),
                         [](const auto& test_info) {
                           std::string name = test_info.param.name();
                           std::replace(name.begin(), name.end(), '.', '_');
                           std::replace(name.begin(), name.end(), '/', '_');
                           return name;
                         });

}  // namespace
}  // namespace bookstore::crash_points
