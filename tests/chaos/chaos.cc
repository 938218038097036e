#include "tests/chaos/chaos.h"

#include <algorithm>
#include <atomic>
#include <chrono>
#include <fstream>
#include <memory>
#include <optional>
#include <thread>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/strip.h"
#include "base/status.h"
#include "bench/load/load_generator.h"
#include "bench/load/outcome_poller.h"
#include "bench/load/temporary_platform.h"
#include "catalogue/files/import_file.h"
#include "cli/audit/audit.h"
#include "cli/audit/causality_check.h"
#include "json/json.h"
#include "terminal/console.h"
#include "tests/chaos/chaos_stats.h"
#include "tests/chaos/fault_spec.h"
#include "tests/chaos/nemesis.h"
#include "tests/history/check.h"
#include "tests/history/recorder.h"

namespace bookstore::chaos {
namespace {

constexpr int kViolationExitCode = 2;
constexpr base::DurationMs kRecoveryTimeoutMs = 60'000;
constexpr base::DurationMs kDrainTimeoutMs = 120'000;
constexpr base::DurationMs kAuditTimeoutMs = 60'000;
constexpr int64_t kFastResponseUs = 2'000'000;  // Response time that is acceptable to a shopper.
// Clients stop retrying after this time, which is much longer than any injected outage.
constexpr base::DurationMs kRetryTimeoutMs = 90'000;
constexpr base::DurationMs kRetryDelayMs = 400;
constexpr base::DurationMs kLoadMaxMs = 3'600'000;
constexpr base::DurationMs kMinuteMs = 60'000;
constexpr int kBooks = 9;
constexpr int kLargeStock = 1'000'000;
constexpr int kSmallStock = 100;  // Sells out early, so later orders for this book fail.

std::string book_id(int number) {
  return absl::StrCat("chaos_", number);
}

// Returns the test catalogue as CSV. Book 0 has little stock; the others never sell out.
std::string catalogue() {
  std::string csv =
      "id,isbn13,title,authors,year,language,subjects,description,price_minor,currency,stock\n";
  for (int number = 0; number <= kBooks; ++number)
    absl::StrAppend(&csv, book_id(number), ",,Chaos ", number,
                    ",A. Uthor,2001,en,chaos,A book that is bought while things fall.,",
                    900 + 100 * number, ",EUR,", number == 0 ? kSmallStock : kLargeStock, "\n");
  return csv;
}

void pause(base::DurationMs duration_ms) {
  std::this_thread::sleep_for(std::chrono::milliseconds(duration_ms));
}

// One run of the chaos test. Owns the platform, the load generator and the nemesis.
class ChaosRun {
 public:
  explicit ChaosRun(const ChaosOptions& options)
      : options_(options), console_(options.as_json ? stderr : stdout) {}

  absl::Status run() {
    BOOKSTORE_ASSIGN_OR_RETURN(
        platform_,
        bench::TemporaryPlatform::make({options_.model, options_.own_model, options_.orchestrators},
                                       clock_, random_));
    BOOKSTORE_RETURN_IF_ERROR(choose_faults());
    console_.line("starting a platform with " + std::to_string(options_.orchestrators) +
                  " orchestrators in " + platform_->state().path().string());
    BOOKSTORE_RETURN_IF_ERROR(platform_->up());
    BOOKSTORE_ASSIGN_OR_RETURN(endpoints_, platform_->endpoints());
    nemesis_->set_endpoints(endpoints_);
    BOOKSTORE_RETURN_IF_ERROR(import_catalogue());
    BOOKSTORE_ASSIGN_OR_RETURN(books_, quote_catalogue());
    ends_.emplace(endpoints_.database, clock_);
    BOOKSTORE_RETURN_IF_ERROR(ends_->start());
    if (!options_.history.empty()) {
      BOOKSTORE_ASSIGN_OR_RETURN(
          recorder_, history::Recorder::start({options_.history}, endpoints_, clock_, random_));
    }
    BOOKSTORE_RETURN_IF_ERROR(inject_under_load());
    if (recorder_ != nullptr) BOOKSTORE_RETURN_IF_ERROR(check_history(*recorder_));
    BOOKSTORE_RETURN_IF_ERROR(audit_after_drain());
    record_order_ends();
    return absl::OkStatus();
  }

  // Stops the platform. Keeps its state folder after a failure or with --keep.
  void clean_up(bool passed) {
    if (platform_ == nullptr) return;
    recorder_.reset();
    platform_->down().IgnoreError();
    nemesis_.reset();  // Unmounts the small disk.
    if (passed && !options_.keep)
      platform_->remove();
    else
      console_.line("data and logs are kept in " + platform_->state().path().string());
  }

  bool invariants_hold() const { return stats_.violations().empty(); }
  void print_report();

 private:
  // Parses the fault specs in the given order and prepares the nemesis for them.
  absl::Status choose_faults() {
    std::vector<std::string> texts = options_.processes;
    if (texts.empty() && options_.minutes > 0) {
      texts = platform_->processes();
      const std::vector<std::string> cluster_faults = all_faults();
      texts.insert(texts.end(), cluster_faults.begin(), cluster_faults.end());
    }
    BOOKSTORE_ASSIGN_OR_RETURN(specs_, parse_fault_specs(texts, platform_->processes()));
    if (options_.minutes > 0 || options_.seed != 0)
      console_.line(absl::StrCat("--seed ", seed_, " replays the order of faults"));
    nemesis_.emplace(*platform_, options_.model, clock_, random_, choices_);
    for (const std::string& warning : nemesis_->prepare(specs_)) console_.line(warning);
    return absl::OkStatus();
  }

  absl::Status check_history(history::Recorder& recorder) {
    BOOKSTORE_RETURN_IF_ERROR(recorder.finish().status());
    std::ifstream file(options_.history);
    BOOKSTORE_ASSIGN_OR_RETURN(const history::History recorded, history::read_history(file));
    history_ = history::check(recorded);
    if (history_->verdict != history::Verdict::kLinearizable)
      stats_.record_order_violation("", "executor history: " + history::describe(*history_, false));
    return absl::OkStatus();
  }

  void record_order_ends() {
    ends_->stop();
    std::map<std::string, int64_t> end_us;
    for (const auto& [id, end] : ends_->outcomes()) {
      end_us[id] = end.at_us;
      if (end.state != "completed" && end.reason != "out_of_stock")
        stats_.record_order_violation(
            id, absl::StrCat(id, " was accepted but ended as ", end.state, " ", end.reason));
    }
    stats_.record_order_ends(end_us);
  }

  absl::Status import_catalogue() {
    postgres::Pool pool({.conninfo = endpoints_.database, .connections_max = 1}, clock_);
    return catalogue::import_text(catalogue(), pool, clock_).status();
  }

  absl::StatusOr<std::vector<bench::QuotedBook>> quote_catalogue() const {
    std::vector<std::string> ids;
    for (int number = 0; number <= kBooks; ++number) ids.push_back(book_id(number));
    cli::ShopClient shop(endpoints_, clock_);
    return bench::quote_books(shop, ids);
  }

  absl::Status inject_under_load() {
    std::atomic<bool> running = true;
    absl::Status load_status;
    std::thread load([&] { load_status = run_load(running); });
    const absl::Status injected = inject_all();
    running = false;
    load.join();
    BOOKSTORE_RETURN_IF_ERROR(injected);
    return load_status;
  }

  absl::Status run_load(const std::atomic<bool>& running) {
    bench::LoadConfig config;
    for (int instance = 1; instance <= endpoints_.orchestrators; ++instance)
      config.orchestrators.push_back({"127.0.0.1", endpoints_.http_port_of(instance)});
    config.rate_per_s = options_.rate_per_s;
    config.duration_ms = kLoadMaxMs;
    config.books = books_;
    config.raw_cards = options_.raw_cards;
    config.retry_window_ms = kRetryTimeoutMs;
    config.retry_delay_ms = kRetryDelayMs;
    config.on_retry = [this](const bench::OrderResult& purchase) {
      stats_.record_error(describe_error(purchase), bench::steady_us());
    };
    bench::LoadGenerator load(config, clock_, random_);
    return load.run(
        bench::steady_us(),
        [this](size_t, const bench::OrderResult& purchase) { record_purchase(purchase); },
        [&] { return running.load(); });
  }

  static std::string describe_error(const bench::OrderResult& purchase) {
    if (purchase.status == 0) return "no connection";
    return absl::StrCat(purchase.status, purchase.code.empty() ? "" : " ", purchase.code);
  }

  void record_purchase(const bench::OrderResult& purchase) {
    ++posted_;
    // Rejected before the order was accepted.
    const bool sold_out = purchase.code == "out_of_stock";
    if (purchase.status == 202 || sold_out) {
      if (purchase.responded_us - purchase.scheduled_us <= kFastResponseUs) ++fast_responses_;
      if (sold_out) return;
      ends_->expect(purchase.order_id);
      return stats_.record_accepted(purchase.order_id, purchase.scheduled_us,
                                    purchase.responded_us);
    }
    stats_.record_violation_at(purchase.scheduled_us,
                               "a valid checkout ended with " + describe_error(purchase) +
                                   " after " + std::to_string(purchase.attempts) + " attempts");
  }

  absl::Status inject_all() {
    pause(options_.pause_ms);
    const base::Deadline end = base::Deadline::after(clock_, options_.minutes * kMinuteMs);
    const auto should_continue = [&](int round) {
      return options_.minutes > 0 ? !end.passed(clock_) : round <= options_.rounds;
    };
    for (int round = 1; should_continue(round); ++round) {
      if (options_.minutes > 0 || options_.seed != 0) shuffle();
      for (const FaultSpec& spec : specs_) {
        if (!should_continue(round)) break;
        BOOKSTORE_RETURN_IF_ERROR(
            base::annotate(inject_and_recover(spec, round), "after " + spec.text));
      }
    }
    return absl::OkStatus();
  }

  // Fisher-Yates shuffle. std::shuffle is not reproducible across standard libraries.
  void shuffle() {
    for (size_t last = specs_.size(); last > 1; --last)
      std::swap(specs_[last - 1], specs_[choices_.below(last)]);
  }

  absl::Status inject_and_recover(const FaultSpec& spec, int round) {
    stats_.record_fault_start(spec.text, bench::steady_us());
    BOOKSTORE_ASSIGN_OR_RETURN(const Nemesis::Injection injected, nemesis_->inject(spec));
    stats_.record_fault_end(injected.end_us);
    const base::Deadline deadline = base::Deadline::after(clock_, kRecoveryTimeoutMs);
    for (const std::string& process : injected.affected)
      BOOKSTORE_RETURN_IF_ERROR(platform_->wait_ready(process, deadline));
    BOOKSTORE_RETURN_IF_ERROR(refresh_endpoints());
    BOOKSTORE_RETURN_IF_ERROR(nemesis_->wait_healthy(deadline));
    BOOKSTORE_RETURN_IF_ERROR(platform_->wait_orchestrators(deadline));
    const int64_t ready_us = bench::steady_us();
    stats_.record_recovery(ready_us);
    console_.line(absl::StrCat("round ", round, ": ", injected.description, "; recovered after ",
                               terminal::format_duration((ready_us - injected.end_us) / 1'000)));
    pause(options_.pause_ms);
    return absl::OkStatus();
  }

  // Reloads the endpoints, which a fault may have changed.
  absl::Status refresh_endpoints() {
    BOOKSTORE_ASSIGN_OR_RETURN(platform::Endpoints now, platform_->endpoints());
    if (now == endpoints_) return absl::OkStatus();
    endpoints_ = std::move(now);
    nemesis_->set_endpoints(endpoints_);
    if (recorder_ != nullptr) recorder_->set_endpoints(endpoints_);
    return absl::OkStatus();
  }

  // Waits until no order is in flight, then runs the audit and the optional causality check.
  absl::Status audit_after_drain() {
    BOOKSTORE_ASSIGN_OR_RETURN(const platform::Endpoints now, platform_->endpoints());
    postgres::Pool pool({.conninfo = now.database, .connections_max = 1}, clock_);
    if (const auto drained = cli::wait_until_idle(
            pool, base::Deadline::after(clock_, kDrainTimeoutMs), stats_.accepted_ids());
        !drained.ok())
      stats_.record_order_violation("", base::str(drained.message()));
    BOOKSTORE_ASSIGN_OR_RETURN(
        audit_,
        cli::audit(pool, base::Deadline::after(clock_, kAuditTimeoutMs), stats_.accepted_ids()));
    for (const cli::AuditFinding& finding : audit_.findings)
      stats_.record_order_violation(
          finding.subject.substr(0, finding.subject.find(':')),
          absl::StrCat(finding.invariant, " ", finding.subject, ": expected ", finding.expected,
                       ", found ", finding.found));
    if (!options_.check_causality && options_.timelines.empty()) return absl::OkStatus();
    BOOKSTORE_ASSIGN_OR_RETURN(
        causality_, cli::check_causality({now.http_url(), now.admin_token_file},
                                         stats_.accepted_ids(), options_.timelines, clock_,
                                         base::Deadline::after(clock_, kAuditTimeoutMs)));
    for (const std::string& problem : causality_->problems)
      stats_.record_order_violation(problem.substr(0, problem.find(':')), problem);
    return absl::OkStatus();
  }

  json::Object to_json() const;

  const ChaosOptions options_;
  terminal::Console console_;
  const base::SystemClock clock_;
  base::SystemRandom random_;
  std::unique_ptr<bench::TemporaryPlatform> platform_;
  platform::Endpoints endpoints_;
  std::vector<bench::QuotedBook> books_;
  std::vector<FaultSpec> specs_;
  const uint64_t seed_ = options_.seed != 0 ? options_.seed : 1 + random_.below(1'000'000);
  base::SeededRandom choices_{seed_};
  std::optional<Nemesis> nemesis_;
  std::unique_ptr<history::Recorder> recorder_;
  std::optional<bench::OutcomePoller> ends_;
  ChaosStats stats_;
  int64_t posted_ = 0, fast_responses_ = 0;  // Used only by the load thread until it is joined.
  std::optional<history::Report> history_;
  cli::AuditReport audit_;
  std::optional<cli::CausalityReport> causality_;
};

json::Object ChaosRun::to_json() const {
  json::Object errors;
  for (const auto& [description, count] : stats_.errors()) errors[description] = count;
  json::Array violations;
  for (const std::string& description : stats_.violations()) violations.emplace_back(description);
  return {{"ok", invariants_hold()},
          {"rounds", options_.rounds},
          {"minutes", options_.minutes},
          {"seed", seed_},
          {"rate_per_s", options_.rate_per_s},
          {"orchestrators", options_.orchestrators},
          {"orders", posted_},
          {"accepted", stats_.accepted_ids().size()},
          {"responses_within_2_s", fast_responses_},
          {"history", history_ ? json::Value(history::to_json(*history_)) : json::Value(nullptr)},
          {"faults", chaos_json(stats_.rows())},
          {"retryable_errors", errors},
          {"violations", violations},
          {"audit", audit_.to_json()}};
}

void ChaosRun::print_report() {
  if (options_.as_json) {
    std::puts(json::write(to_json()).c_str());
    return;
  }
  console_.table({"fault", "count", "mean recovery", "max recovery", "longest stall",
                  "slowest order", "accepted during fault", "violations", "errors during fault"},
                 chaos_cells(stats_.rows()));
  for (const auto& [description, count] : stats_.errors())
    console_.line(absl::StrCat("retried after: ", description, " x", count));
  for (const std::string& description : stats_.violations())
    console_.line("VIOLATION: " + description);
  console_.line(absl::StrFormat("%d of %d orders received a response within 2 s (%.2f %%)",
                                fast_responses_, posted_,
                                100.0 * static_cast<double>(fast_responses_) /
                                    static_cast<double>(std::max<int64_t>(posted_, 1))));
  if (history_) console_.line(std::string(absl::StripSuffix(describe(*history_, false), "\n")));
  if (causality_) console_.line(cli::causality_summary(*causality_));
  console_.line(absl::StrCat(
      posted_, " orders, ", stats_.accepted_ids().size(), " accepted; ",
      audit_.counts["orders completed"], " completed, ", audit_.counts["orders failed"],
      " failed, ", audit_.counts["provider capture approved"], " captures; ",
      invariants_hold() ? "every invariant holds"
                        : absl::StrCat(stats_.violations().size(), " violations")));
}

}  // namespace

int chaos(const ChaosOptions& options) {
  ChaosRun run(options);
  const absl::Status status = run.run();
  if (status.ok()) run.print_report();
  run.clean_up(status.ok() && run.invariants_hold());
  if (!status.ok()) return terminal::fail(status);
  return run.invariants_hold() ? 0 : kViolationExitCode;
}

}  // namespace bookstore::chaos
