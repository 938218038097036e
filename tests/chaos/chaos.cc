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
#include "bench/load/load.h"
#include "bench/load/order_ends.h"
#include "bench/load/own_platform.h"
#include "catalogue/import/import.h"
#include "cli/audit/audit.h"
#include "cli/audit/causality_check.h"
#include "json/json.h"
#include "terminal/console.h"
#include "tests/chaos/chaos_book.h"
#include "tests/chaos/faults.h"
#include "tests/chaos/victims.h"
#include "tests/history/check.h"
#include "tests/history/recorder.h"

namespace bookstore::chaos {
namespace {

constexpr int kBroken = 2;
constexpr base::DurationMs kReadyMs = 60'000;
constexpr base::DurationMs kRestMs = 120'000;
constexpr base::DurationMs kAuditMs = 60'000;
constexpr int64_t kPromptUs = 2'000'000;  // Response time that is acceptable to a shopper.
// Clients stop retrying after this time, which is much longer than any injected outage.
constexpr base::DurationMs kInsistMs = 90'000;
constexpr base::DurationMs kTryAgainMs = 400;
constexpr base::DurationMs kLoadMaxMs = 3'600'000;
constexpr base::DurationMs kMinuteMs = 60'000;
constexpr int kBooks = 9;
constexpr int kPlenty = 1'000'000;
constexpr int kScarce = 100;  // Sells out early, so later orders for this book fail.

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
                    900 + 100 * number, ",EUR,", number == 0 ? kScarce : kPlenty, "\n");
  return csv;
}

void pause(base::DurationMs duration_ms) {
  std::this_thread::sleep_for(std::chrono::milliseconds(duration_ms));
}

// One run of the chaos test. Owns the platform, the load generator and the nemesis.
class Chaos {
 public:
  explicit Chaos(const ChaosOptions& options)
      : options_(options), console_(options.as_json ? stderr : stdout) {}

  absl::Status run() {
    BOOKSTORE_ASSIGN_OR_RETURN(
        platform_,
        bench::OwnPlatform::make({options_.model, options_.own_model, options_.orchestrators},
                                 clock_, random_));
    BOOKSTORE_RETURN_IF_ERROR(choose_victims());
    console_.line("starting a platform with " + std::to_string(options_.orchestrators) +
                  " orchestrators in " + platform_->state().path().string());
    BOOKSTORE_RETURN_IF_ERROR(platform_->up());
    BOOKSTORE_ASSIGN_OR_RETURN(endpoints_, platform_->endpoints());
    faults_->look_again(endpoints_);
    BOOKSTORE_RETURN_IF_ERROR(stock_up());
    ends_.emplace(endpoints_.database, clock_);
    BOOKSTORE_RETURN_IF_ERROR(ends_->start());
    if (!options_.history.empty()) {
      BOOKSTORE_ASSIGN_OR_RETURN(
          recorder_, history::Recorder::start({options_.history}, endpoints_, clock_, random_));
    }
    BOOKSTORE_RETURN_IF_ERROR(strike_under_load());
    if (recorder_ != nullptr) BOOKSTORE_RETURN_IF_ERROR(judge_history(*recorder_));
    BOOKSTORE_RETURN_IF_ERROR(look_at_rest());
    note_ends();
    return absl::OkStatus();
  }

  // Stops the platform. Keeps its state folder after a failure or with --keep.
  void clean_up(bool all_well) {
    if (platform_ == nullptr) return;
    recorder_.reset();
    platform_->down().IgnoreError();
    faults_.reset();  // Unmounts the small disk.
    if (all_well && !options_.keep)
      platform_->remove();
    else
      console_.line("data and logs are kept in " + platform_->state().path().string());
  }

  bool sound() const { return book_.violations().empty(); }
  void tell();

 private:
  // Parses the fault specs in the given order and prepares the nemesis for them.
  absl::Status choose_victims() {
    std::vector<std::string> texts = options_.processes;
    if (texts.empty() && options_.minutes > 0) {
      texts = platform_->processes();
      const std::vector<std::string> more = all_faults();
      texts.insert(texts.end(), more.begin(), more.end());
    }
    BOOKSTORE_ASSIGN_OR_RETURN(victims_, read_victims(texts, platform_->processes()));
    if (options_.minutes > 0 || options_.seed != 0)
      console_.line(absl::StrCat("--seed ", seed_, " replays the order of faults"));
    faults_.emplace(*platform_, options_.model, clock_, random_, choices_);
    for (const std::string& sentence : faults_->prepare(victims_)) console_.line(sentence);
    return absl::OkStatus();
  }

  absl::Status judge_history(history::Recorder& recorder) {
    BOOKSTORE_RETURN_IF_ERROR(recorder.finish().status());
    std::ifstream file(options_.history);
    BOOKSTORE_ASSIGN_OR_RETURN(const history::History calls, history::read_history(file));
    history_ = history::check(calls);
    if (history_->verdict != history::Verdict::kLinearizable)
      book_.violation_of(
          "", "executor history: " + history::describe(*history_, false));
    return absl::OkStatus();
  }

  void note_ends() {
    ends_->stop();
    std::vector<int64_t> at_us;
    for (const auto& [id, end] : ends_->ends()) at_us.push_back(end.at_us);
    book_.ended(std::move(at_us));
  }

  absl::Status stock_up() {
    postgres::Pool pool({.conninfo = endpoints_.database, .connections_max = 1}, clock_);
    return catalogue::import_csv(catalogue(), pool, clock_, [](const base::Progress&) {}).status();
  }

  absl::Status strike_under_load() {
    std::atomic<bool> go_on = true;
    absl::Status loaded;
    std::thread load([&] { loaded = run_load(go_on); });
    const absl::Status struck = strike_all();
    go_on = false;
    load.join();
    BOOKSTORE_RETURN_IF_ERROR(struck);
    return loaded;
  }

  absl::Status run_load(const std::atomic<bool>& go_on) {
    bench::LoadConfig config;
    for (int instance = 1; instance <= endpoints_.orchestrators; ++instance)
      config.orchestrators.push_back({"127.0.0.1", endpoints_.http_port_of(instance)});
    config.rate_per_s = options_.rate_per_s;
    config.duration_ms = kLoadMaxMs;
    for (int number = 0; number <= kBooks; ++number) config.book_ids.push_back(book_id(number));
    config.insist_ms = kInsistMs;
    config.try_again_ms = kTryAgainMs;
    config.on_refusal = [this](const bench::Purchase& purchase) {
      book_.refused(described(purchase), bench::steady_us());
    };
    bench::Load load(config, clock_, random_);
    return load.run(
        bench::steady_us(), [this](size_t, const bench::Purchase& purchase) { note(purchase); },
        [&] { return go_on.load(); });
  }

  static std::string described(const bench::Purchase& purchase) {
    if (purchase.status == 0) return "no connection";
    return absl::StrCat(purchase.status, purchase.code.empty() ? "" : " ", purchase.code);
  }

  void note(const bench::Purchase& purchase) {
    ++posted_;
    // Rejected before the order was accepted.
    const bool sold_out = purchase.code == "out_of_stock";
    if (purchase.status == 202 || sold_out) {
      if (purchase.answered_us - purchase.intended_us <= kPromptUs) ++prompt_;
      if (sold_out) return;
      ends_->expect(purchase.order_id);
      return book_.accepted(purchase.order_id, purchase.intended_us, purchase.answered_us);
    }
    book_.violation_at(purchase.intended_us, "a valid checkout ended with " + described(purchase) +
                                                 " after " + std::to_string(purchase.tries) +
                                                 " attempts");
  }

  absl::Status strike_all() {
    pause(options_.calm_ms);
    const base::Deadline end = base::Deadline::after(clock_, options_.minutes * kMinuteMs);
    const auto goes_on = [&](int round) {
      return options_.minutes > 0 ? !end.passed(clock_) : round <= options_.rounds;
    };
    for (int round = 1; goes_on(round); ++round) {
      if (options_.minutes > 0 || options_.seed != 0) shuffle();
      for (const Victim& victim : victims_) {
        if (!goes_on(round)) break;
        BOOKSTORE_RETURN_IF_ERROR(base::annotate(strike(victim, round), "after " + victim.text));
      }
    }
    return absl::OkStatus();
  }

  // Fisher-Yates shuffle. std::shuffle is not reproducible across standard libraries.
  void shuffle() {
    for (size_t last = victims_.size(); last > 1; --last)
      std::swap(victims_[last - 1], victims_[choices_.below(last)]);
  }

  absl::Status strike(const Victim& victim, int round) {
    book_.began(victim.text, bench::steady_us());
    BOOKSTORE_ASSIGN_OR_RETURN(const Faults::Struck struck, faults_->strike(victim));
    book_.over(struck.over_us);
    const base::Deadline deadline = base::Deadline::after(clock_, kReadyMs);
    for (const std::string& process : struck.gone)
      BOOKSTORE_RETURN_IF_ERROR(platform_->wait_ready(process, deadline));
    BOOKSTORE_RETURN_IF_ERROR(find_again());
    BOOKSTORE_RETURN_IF_ERROR(faults_->wait_whole(deadline));
    BOOKSTORE_RETURN_IF_ERROR(platform_->wait_orchestrators(deadline));
    const int64_t ready_us = bench::steady_us();
    book_.ready(ready_us);
    console_.line(absl::StrCat("round ", round, ": ", struck.story, "; recovered after ",
                               terminal::format_duration((ready_us - struck.over_us) / 1'000)));
    pause(options_.calm_ms);
    return absl::OkStatus();
  }

  // Reloads the endpoints, which a fault may have changed.
  absl::Status find_again() {
    BOOKSTORE_ASSIGN_OR_RETURN(platform::Endpoints now, platform_->endpoints());
    if (now == endpoints_) return absl::OkStatus();
    endpoints_ = std::move(now);
    faults_->look_again(endpoints_);
    if (recorder_ != nullptr) recorder_->moved(endpoints_);
    return absl::OkStatus();
  }

  // Waits until no order is in flight, then runs the audit and the optional causality check.
  absl::Status look_at_rest() {
    BOOKSTORE_ASSIGN_OR_RETURN(const platform::Endpoints now, platform_->endpoints());
    postgres::Pool pool({.conninfo = now.database, .connections_max = 1}, clock_);
    if (const auto rest = cli::wait_for_rest(pool, base::Deadline::after(clock_, kRestMs));
        !rest.ok())
      book_.violation_of("", base::str(rest.message()));
    BOOKSTORE_ASSIGN_OR_RETURN(
        audit_, cli::audit(pool, base::Deadline::after(clock_, kAuditMs), book_.accepted_ids()));
    for (const cli::AuditFinding& finding : audit_.findings)
      book_.violation_of(finding.subject.substr(0, finding.subject.find(':')),
                         absl::StrCat(finding.name, " ", finding.subject, ": expected ",
                                      finding.expected, ", found ", finding.found));
    if (!options_.check_causality && options_.timelines.empty()) return absl::OkStatus();
    BOOKSTORE_ASSIGN_OR_RETURN(
        causality_,
        cli::check_causality({"127.0.0.1", now.http_port_of(1)}, book_.accepted_ids(),
                             options_.timelines, clock_, base::Deadline::after(clock_, kAuditMs)));
    for (const std::string& problem : causality_->problems)
      book_.violation_of(problem.substr(0, problem.find(':')), problem);
    return absl::OkStatus();
  }

  json::Object to_json() const;

  const ChaosOptions options_;
  terminal::Console console_;
  const base::SystemClock clock_;
  base::SystemRandom random_;
  std::unique_ptr<bench::OwnPlatform> platform_;
  platform::Endpoints endpoints_;
  std::vector<Victim> victims_;
  const uint64_t seed_ = options_.seed != 0 ? options_.seed : 1 + random_.below(1'000'000);
  base::SeededRandom choices_{seed_};
  std::optional<Faults> faults_;
  std::unique_ptr<history::Recorder> recorder_;
  std::optional<bench::OrderEnds> ends_;
  ChaosBook book_;
  int64_t posted_ = 0, prompt_ = 0;  // Used only by the load thread until it is joined.
  std::optional<history::Report> history_;
  cli::AuditReport audit_;
  std::optional<cli::CausalityReport> causality_;
};

json::Object Chaos::to_json() const {
  json::Object refusals;
  for (const auto& [what, count] : book_.refusals()) refusals[what] = count;
  json::Array violations;
  for (const std::string& what : book_.violations()) violations.emplace_back(what);
  return {{"ok", sound()},
          {"rounds", options_.rounds},
          {"minutes", options_.minutes},
          {"seed", seed_},
          {"rate_per_s", options_.rate_per_s},
          {"orchestrators", options_.orchestrators},
          {"orders", posted_},
          {"accepted", book_.accepted_ids().size()},
          {"responses_within_2_s", prompt_},
          {"history", history_ ? json::Value(history::to_json(*history_)) : json::Value(nullptr)},
          {"faults", chaos_json(book_.rows())},
          {"retryable_errors", refusals},
          {"violations", violations},
          {"audit", audit_.to_json()}};
}

void Chaos::tell() {
  if (options_.as_json) {
    std::puts(json::write(to_json()).c_str());
    return;
  }
  console_.table({"fault", "count", "mean recovery", "max recovery", "longest stall",
                  "accepted during fault", "violations", "errors during fault"},
                 chaos_cells(book_.rows()));
  for (const auto& [what, count] : book_.refusals())
    console_.line(absl::StrCat("retried after: ", what, " x", count));
  for (const std::string& what : book_.violations()) console_.line("VIOLATION: " + what);
  console_.line(absl::StrFormat(
      "%d of %d orders received a response within 2 s (%.2f %%)", prompt_, posted_,
      100.0 * static_cast<double>(prompt_) / static_cast<double>(std::max<int64_t>(posted_, 1))));
  if (history_) console_.line(std::string(absl::StripSuffix(describe(*history_, false), "\n")));
  if (causality_) console_.line(cli::causality_sentence(*causality_));
  console_.line(absl::StrCat(
      posted_, " orders, ", book_.accepted_ids().size(), " accepted; ",
      audit_.figures["orders completed"], " completed, ", audit_.figures["orders failed"],
      " failed, ", audit_.figures["provider capture approved"], " captures; ",
      sound() ? "every invariant holds" : absl::StrCat(book_.violations().size(), " violations")));
}

}  // namespace

int chaos(const ChaosOptions& options) {
  Chaos run(options);
  const absl::Status done = run.run();
  if (done.ok()) run.tell();
  run.clean_up(done.ok() && run.sound());
  if (!done.ok()) return terminal::fail(done);
  return run.sound() ? 0 : kBroken;
}

}  // namespace bookstore::chaos
