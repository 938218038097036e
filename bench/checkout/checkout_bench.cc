#include "bench/checkout/checkout_bench.h"

#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cstdio>
#include <map>
#include <optional>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "base/status.h"
#include "bench/checkout/checkout_report.h"
#include "bench/load/disk_probe.h"
#include "bench/load/load_generator.h"
#include "bench/load/outcome_poller.h"
#include "catalogue/import/import.h"
#include "catalogue/store.h"
#include "cli/demo/demo.h"
#include "json/json.h"
#include "orders/order.h"
#include "platform/os/ports.h"
#include "platform/platform.h"

namespace bookstore::bench {
namespace {

constexpr base::DurationMs kQueryTimeoutMs = 30'000;
constexpr base::DurationMs kDrainTimeoutMs = 60'000;
constexpr base::DurationMs kRetryWindowMs = 10'000;       // Only in a closed loop.
constexpr base::DurationMs kProgressIntervalMs = 10'000;  // When the output is not a terminal.
constexpr int64_t kStartDelayUs = 20'000;  // Delay that lets the first order start on time.

constexpr int64_t kFullAuditBytesMax = 500'000'000;  // Size of the database.
constexpr base::DurationMs kClockSkewMaxMs = 60'000;

constexpr base::DurationMs kBackgroundPollIntervalMs = 100;
constexpr base::DurationMs kBackgroundTimeoutMs = 10'000;  // Other customers may keep a shop busy.
constexpr base::DurationMs kBatchDelayMaxMs = 1'200;  // Of the writers that queue rows in memory.
constexpr size_t kAccountOrdersMax = 100'000;         // Bounds the WAL that the server must keep.

// Selects moderately priced books, so that no order goes to manual review for its amount.
constexpr postgres::Statement kModeratelyPricedBooks{
    "SELECT book_id, free FROM inventory.published_stock "
    "JOIN catalogue.published_books USING (book_id) "
    "WHERE price_minor BETWEEN 500 AND 2500 ORDER BY book_id LIMIT 200"};

// Returns a row while a finished order awaits its clean-up, the deletion of its card or the relay.
constexpr postgres::Statement kBackgroundWork{
    "SELECT FROM (SELECT order_id FROM orders.cleanup_pending"
    "  UNION ALL SELECT order_id FROM payment.vault"
    "  UNION ALL SELECT order_id FROM orders.change WHERE position IS NULL) pending "
    "WHERE (SELECT state FROM orders.orders o WHERE o.order_id = pending.order_id)"
    "  IN ('completed', 'failed', 'canceled', 'rejected') LIMIT 1"};

// The load needs the sandbox's cards, and the restocking would make a real shop oversell.
absl::Status require_sandbox(const platform::StateDir& state) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto endpoints, platform::running_endpoints(state));
  const base::SystemClock clock;
  cli::ShopClient client(endpoints, clock);
  BOOKSTORE_ASSIGN_OR_RETURN(const auto provider, cli::read_payment_provider(client));
  if (provider == selling::PaymentProvider::kSandbox) return absl::OkStatus();
  return absl::FailedPreconditionError(
      "this shop uses Stripe, and the benchmark would add stock that does not exist; "
      "omit --state to measure a temporary platform");
}

// Figures per order are undefined without an accepted order.
absl::Status require_accepted_order(const BenchReport& report) {
  if (report.accepted > 0) return absl::OkStatus();
  if (report.posted == 0)
    return absl::InvalidArgumentError("no order was sent; increase --rate or --seconds");
  return absl::UnavailableError("no order was accepted (responses: " +
                                absl::StrJoin(report.responses, ", ", absl::PairFormatter(" x ")) +
                                "); check './bookstore status' and --orchestrators-urls");
}

class Bench {
 public:
  Bench(const BenchOptions& options, platform::StateDir state, platform::Endpoints endpoints,
        terminal::Console& console, platform::StopSignal& stop, base::Random& random)
      : options_(options),
        state_(std::move(state)),
        endpoints_(std::move(endpoints)),
        console_(console),
        stop_(stop),
        random_(random),
        pool_({.conninfo = endpoints_.database, .connections_max = 1}, clock_),
        poller_(endpoints_.database, clock_) {}

  absl::StatusOr<BenchReport> run() {
    BOOKSTORE_ASSIGN_OR_RETURN(const std::vector<platform::Address> orchestrators,
                               choose_orchestrators());
    BOOKSTORE_ASSIGN_OR_RETURN(const std::vector<std::string> book_ids, ensure_stock());
    cli::ShopClient shop(endpoints_, clock_);
    BOOKSTORE_ASSIGN_OR_RETURN(books_, quote_books(shop, book_ids));
    BOOKSTORE_RETURN_IF_ERROR(poller_.start());
    auto account_probe = open_account_probe();
    if (options_.warm_up_s > 0) {
      BOOKSTORE_RETURN_IF_ERROR(
          load("warm-up", orchestrators, options_.warm_up_s, {}, [](auto, auto&) {}));
      if (options_.account) BOOKSTORE_RETURN_IF_ERROR(wait_for_background_writes());
    }
    report_.rate_per_s = options_.rate_per_s;
    report_.load_s = static_cast<double>(options_.load_s);
    report_.orchestrators = static_cast<int>(orchestrators.size());
    report_.seconds.resize(static_cast<size_t>(options_.load_s));
    report_.books = books_.size();
    if (account_probe.ok()) {
      if (absl::Status started = (*account_probe)->start(); !started.ok()) account_probe = started;
    }
    BOOKSTORE_ASSIGN_OR_RETURN(report_.before, sample_platform(state_, endpoints_, pool_, clock_));
    DiskProbe probe(state_.path());
    BOOKSTORE_RETURN_IF_ERROR(
        load("orders", orchestrators, options_.load_s, options_.burst,
             [this](size_t, const OrderResult& order) { record_response(order); }));
    report_.syncs = probe.stop();
    if (options_.account) BOOKSTORE_RETURN_IF_ERROR(require_accepted_order(report_));
    poller_.wait_for_all(base::Deadline::after(clock_, kDrainTimeoutMs));
    BOOKSTORE_ASSIGN_OR_RETURN(report_.after, sample_platform(state_, endpoints_, pool_, clock_));
    poller_.stop();
    record_outcomes();
    if (options_.account) BOOKSTORE_RETURN_IF_ERROR(finish_account(account_probe));
    BOOKSTORE_RETURN_IF_ERROR(check_invariants(orchestrators.front()));
    return std::move(report_);
  }

 private:
  absl::Status check_invariants(const platform::Address& orchestrator) {
    cli::wait_until_idle(pool_, base::Deadline::after(clock_, kDrainTimeoutMs), accepted_ids_)
        .IgnoreError();  // The audit reports any unfinished orders.
    std::string first_order_id;
    if (report_.after.database.size_bytes > kFullAuditBytesMax) {
      first_order_id = orders::id_bound_at(started_ms_ - kClockSkewMaxMs);
      console_.line("the database is large, so the audit covers only recent orders");
    }
    BOOKSTORE_ASSIGN_OR_RETURN(
        report_.audit, cli::audit(pool_, base::Deadline::after(clock_, kQueryTimeoutMs),
                                  accepted_ids_, cli::AuditMode::kIdle, {}, first_order_id));
    if (options_.check_causality || !options_.timelines.empty()) {
      BOOKSTORE_ASSIGN_OR_RETURN(
          report_.causality,
          cli::check_causality({absl::StrCat("http://", orchestrator.host, ":", orchestrator.port),
                                endpoints_.admin_token_file},
                               accepted_ids_, options_.timelines, clock_,
                               base::Deadline::after(clock_, kDrainTimeoutMs)));
    }
    return absl::OkStatus();
  }

  absl::StatusOr<std::unique_ptr<AccountProbe>> open_account_probe() const {
    if (!options_.account) return report_.account.status();
    if (Schedule{options_.rate_per_s, options_.load_s * 1'000}.orders() > kAccountOrdersMax)
      return absl::OutOfRangeError("the run has more than " + std::to_string(kAccountOrdersMax) +
                                   " orders");
    return AccountProbe::open(endpoints_, /*vacuum=*/options_.state.empty(), clock_);
  }

  absl::Status wait_for_background_writes() {
    const base::Deadline give_up = base::Deadline::after(clock_, kBackgroundTimeoutMs);
    while (!give_up.passed(clock_) && !stop_.wait_ms(kBackgroundPollIntervalMs)) {
      BOOKSTORE_ASSIGN_OR_RETURN(
          const auto pending,
          pool_.query(kBackgroundWork, {}, base::Deadline::after(clock_, kQueryTimeoutMs)));
      if (pending.empty()) break;
    }
    return stop_.wait_ms(kBatchDelayMaxMs) ? absl::CancelledError("stopped") : absl::OkStatus();
  }

  // Extends the database's measurement to the background writes. RPCs and CPU time keep the shorter
  // period, so that they include no heartbeats of an idle platform.
  absl::Status finish_account(const absl::StatusOr<std::unique_ptr<AccountProbe>>& probe) {
    BOOKSTORE_RETURN_IF_ERROR(wait_for_background_writes());
    BOOKSTORE_ASSIGN_OR_RETURN(const PlatformSample last,
                               sample_platform(state_, endpoints_, pool_, clock_));
    report_.after.database = last.database;
    const AccountProbe::Run run{report_.before.database.wal_bytes, last.database.wal_bytes,
                                report_.accepted, accepted_ids_.size()};
    report_.account = probe.ok() ? (*probe)->finish(run) : probe.status();
    return absl::OkStatus();
  }

  absl::StatusOr<std::vector<platform::Address>> choose_orchestrators() const {
    std::vector<platform::Address> orchestrators;
    for (const std::string& url : options_.orchestrators) {
      BOOKSTORE_ASSIGN_OR_RETURN(platform::Address address, platform::parse_address(url));
      orchestrators.push_back(std::move(address));
    }
    for (int i = 1; options_.orchestrators.empty() && i <= endpoints_.orchestrators; ++i)
      orchestrators.push_back({endpoints_.http_host(), endpoints_.http_port_of(i)});
    return orchestrators;
  }

  // Returns the ids of the books to order. Restocks, through an import, each book that has fewer
  // free copies than twice its share of the orders plus 100.
  absl::StatusOr<std::vector<std::string>> ensure_stock() {
    const base::Deadline deadline = base::Deadline::after(clock_, kQueryTimeoutMs);
    BOOKSTORE_ASSIGN_OR_RETURN(const auto rows, pool_.query(kModeratelyPricedBooks, {}, deadline));
    if (rows.empty())
      return absl::FailedPreconditionError(
          "no book has a price between 5 and 25; import a catalogue first");
    std::vector<std::string> all;
    for (const postgres::Row& row : rows.rows_or_die()) all.push_back(row.text("book_id"));
    const size_t orders = Schedule{options_.rate_per_s,
                                   (options_.load_s + options_.warm_up_s) * 1'000, options_.burst}
                              .orders();
    const int64_t copies_needed =
        100 + 2 * static_cast<int64_t>(orders) / static_cast<int64_t>(all.size());
    std::vector<std::string> low_stock_ids;
    std::map<std::string, int64_t> free_copies;
    for (const postgres::Row& row : rows.rows_or_die()) {
      free_copies[row.text("book_id")] = row.int64("free");
      if (row.int64("free") < copies_needed) low_stock_ids.push_back(row.text("book_id"));
    }
    catalogue::Store store(pool_);
    BOOKSTORE_ASSIGN_OR_RETURN(auto listed, store.get_all(low_stock_ids, deadline));
    std::vector<catalogue::BookRow> books;
    for (auto& each : listed) {
      catalogue::Book& book = each.book;
      const int64_t free = std::max<int64_t>(0, free_copies[book.id]);
      books.push_back({std::move(book), free + copies_needed});
    }
    if (!books.empty()) {
      BOOKSTORE_RETURN_IF_ERROR(
          catalogue::import_books(books, {.recount = true}, pool_, deadline).status());
      console_.line("restocked " + std::to_string(books.size()) + " books by " +
                    std::to_string(copies_needed) + " copies each");
    }
    return all;
  }

  absl::Status load(const char* label, const std::vector<platform::Address>& orchestrators,
                    int64_t duration_s, const Burst& burst,
                    const LoadGenerator::OnResult& on_result) {
    LoadConfig config{
        .orchestrators = orchestrators,
        .rate_per_s = options_.rate_per_s,
        .duration_ms = duration_s * 1'000,
        .burst = burst,
        .books = books_,
        .raw_cards = options_.raw_cards,
        .seed = options_.seed,
        .connections_max = static_cast<size_t>(options_.connections_max),
        .clients = options_.clients,
        // A rejected client pauses and retries. Otherwise its next orders would overload the shop.
        .retry_window_ms = options_.clients > 0 ? kRetryWindowMs : 0};
    const uint64_t total = config.schedule().orders();
    LoadGenerator load(std::move(config), clock_, random_);
    uint64_t finished = 0;
    const int64_t start_us = steady_us() + kStartDelayUs;
    start_us_ = start_us;
    const auto tick = [&] {
      // The number of orders of a closed loop is not known in advance.
      if (options_.clients == 0)
        report_progress({label, finished, total, (steady_us() - start_us) / 1'000});
      return !stop_.requested();
    };
    BOOKSTORE_RETURN_IF_ERROR(load.run(
        start_us,
        [&](size_t index, const OrderResult& order) {
          ++finished;
          if (order.status == 202) {
            poller_.expect(order.order_id);
            accepted_ids_.push_back(order.order_id);
          }
          on_result(index, order);
        },
        tick));
    console_.end_progress();
    report_.connections = load.connections_opened();
    if (stop_.requested()) return absl::CancelledError("stopped");
    return absl::OkStatus();
  }

  void report_progress(const base::Progress& progress) {
    console_.progress(progress);
    if (console_.terminal() || progress.elapsed_ms - last_progress_ms_ < kProgressIntervalMs)
      return;
    last_progress_ms_ = progress.elapsed_ms;
    console_.line(terminal::format_progress(progress));
  }

  IntervalStats& stats_at(int64_t at_us) {
    // Outcomes are timed by the database's clock, which may lag slightly behind ours.
    return report_.seconds.at(
        static_cast<size_t>(std::max<int64_t>(0, at_us - start_us_) / 1'000'000));
  }

  void record_response(const OrderResult& order) {
    ++report_.posted;
    ++stats_at(order.scheduled_us).scheduled;
    const std::string status = order.status == 0 ? "none" : std::to_string(order.status);
    ++report_.responses[status + (order.code.empty() ? "" : " " + order.code)];
    if (order.status != 0) report_.post.record(order.responded_us - order.scheduled_us);
    if (order.status != 202) return;
    ++report_.accepted;
    stats_at(order.scheduled_us).accepted.record(order.responded_us - order.scheduled_us);
    scheduled_us_[order.order_id] = order.scheduled_us;
  }

  void record_outcomes() {
    const int64_t load_end_us = start_us_ + options_.load_s * 1'000'000;
    int64_t last_us = load_end_us;
    for (const auto& [id, scheduled_us] : scheduled_us_) {
      const auto end = poller_.outcomes().find(id);
      if (end == poller_.outcomes().end()) continue;
      const OutcomePoller::Outcome& outcome = end->second;
      ++report_.outcomes[outcome.state + (outcome.reason.empty() ? "" : " " + outcome.reason)];
      report_.completion.record(outcome.at_us - scheduled_us);
      if (outcome.state == "completed" && outcome.at_us < load_end_us) {
        ++report_.completed_in_time;
        ++stats_at(outcome.at_us).completed;
      }
      last_us = std::max(last_us, outcome.at_us);
    }
    report_.unfinished = poller_.pending();
    report_.drain_s = static_cast<double>(last_us - load_end_us) / 1'000'000.0;
  }

  const BenchOptions& options_;
  const platform::StateDir state_;
  const platform::Endpoints endpoints_;
  terminal::Console& console_;
  platform::StopSignal& stop_;
  base::Random& random_;
  const base::SystemClock clock_;
  const base::WallMs started_ms_ = clock_.wall_ms();
  postgres::Pool pool_;
  OutcomePoller poller_;
  std::vector<QuotedBook> books_;
  std::vector<std::string> accepted_ids_;  // Orders that got a 202, including the warm-up.
  std::unordered_map<std::string, int64_t> scheduled_us_;
  int64_t start_us_ = 0;  // Start of the current load.
  base::DurationMs last_progress_ms_ = 0;
  BenchReport report_;
};

}  // namespace

absl::StatusOr<std::unique_ptr<PlatformUnderTest>> PlatformUnderTest::open(
    const BenchOptions& options, terminal::Console& console) {
  std::unique_ptr<PlatformUnderTest> target(new PlatformUnderTest(console));
  target->state_ = options.state;
  BOOKSTORE_RETURN_IF_ERROR(options.state.empty()
                                ? target->start_temporary(options)
                                : require_sandbox(platform::StateDir(options.state)));
  return target;
}

absl::Status PlatformUnderTest::start_temporary(const BenchOptions& options) {
  if (options.model.empty())
    return absl::FailedPreconditionError(
        "a temporary platform needs --model DIR; './bookstore bench' passes it");
  BOOKSTORE_ASSIGN_OR_RETURN(const auto port, platform::choose_free_ports({{"http", 0}}, random_));
  std::string folder = "/tmp/bookstore-bench-XXXXXX";
  if (mkdtemp(folder.data()) == nullptr) return absl::UnavailableError("cannot create " + folder);
  chmod(folder.c_str(), 0755);  // The PostgreSQL user must be able to traverse it.
  state_ = folder;
  temporary_.emplace(platform::PlatformOptions{.state = folder,
                                               .http_port = port.at("http"),
                                               .model = options.model,
                                               .own_model = options.own_model,
                                               .default_state = false},
                     console_, stop_);
  return temporary_->start();
}

PlatformUnderTest::~PlatformUnderTest() {
  if (!temporary_) return;
  temporary_->stop();
  std::error_code ignored;
  std::filesystem::remove_all(state_, ignored);
}

absl::StatusOr<BenchReport> PlatformUnderTest::measure(const BenchOptions& options) {
  const platform::StateDir state(state_);
  BOOKSTORE_ASSIGN_OR_RETURN(platform::Endpoints endpoints, platform::running_endpoints(state));
  return Bench(options, state, std::move(endpoints), console_, stop_, random_).run();
}

absl::StatusOr<BenchReport> measure_checkout(const BenchOptions& options,
                                             terminal::Console& console) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto target, PlatformUnderTest::open(options, console));
  return target->measure(options);
}

int bench_checkout(BenchOptions options) {
  options.account = true;
  terminal::Console console(options.as_json ? stderr : stdout);
  const auto report = measure_checkout(options, console);
  if (!report.ok()) return terminal::fail(report.status());
  if (options.as_json) {
    std::puts(json::write(to_json(*report)).c_str());
  } else {
    print_report(*report, console);
  }
  return report->exit_code();
}

}  // namespace bookstore::bench
