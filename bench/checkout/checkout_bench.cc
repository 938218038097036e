#include "bench/checkout/checkout_bench.h"

#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cstdio>
#include <map>
#include <optional>

#include "base/status.h"
#include "bench/checkout/checkout_report.h"
#include "bench/load/disk_probe.h"
#include "bench/load/load.h"
#include "bench/load/order_ends.h"
#include "catalogue/import/import.h"
#include "catalogue/store.h"
#include "json/json.h"
#include "platform/os/ports.h"
#include "platform/platform.h"

namespace bookstore::bench {
namespace {

constexpr base::DurationMs kQueryMs = 30'000;
constexpr base::DurationMs kEndMs = 60'000;
constexpr base::DurationMs kTellEveryMs = 10'000;  // When the output is not a terminal.
constexpr int64_t kLeadUs = 20'000;  // Delay that lets the first order start on time.

// Selects moderately priced books, so that no order goes to manual review for its amount.
constexpr postgres::Statement kEverydayBooks{
    "SELECT book_id, free FROM inventory.published_stock "
    "JOIN catalogue.published_books USING (book_id) "
    "WHERE price_minor BETWEEN 500 AND 2500 ORDER BY book_id LIMIT 200"};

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
        ends_(endpoints_.database, clock_) {}

  absl::StatusOr<BenchReport> run() {
    BOOKSTORE_ASSIGN_OR_RETURN(const std::vector<platform::Address> orchestrators,
                               choose_orchestrators());
    BOOKSTORE_ASSIGN_OR_RETURN(book_ids_, provide_stock());
    BOOKSTORE_RETURN_IF_ERROR(ends_.start());
    if (options_.warm_up_s > 0) {
      BOOKSTORE_RETURN_IF_ERROR(
          load("warm-up", orchestrators, options_.warm_up_s, {}, [](auto, auto&) {}));
    }
    report_.rate_per_s = options_.rate_per_s;
    report_.load_s = static_cast<double>(options_.load_s);
    report_.orchestrators = static_cast<int>(orchestrators.size());
    report_.seconds.resize(static_cast<size_t>(options_.load_s));
    report_.books = book_ids_.size();
    BOOKSTORE_ASSIGN_OR_RETURN(report_.before, read_platform(state_, endpoints_, pool_, clock_));
    DiskProbe probe(state_.path());
    BOOKSTORE_RETURN_IF_ERROR(load("orders", orchestrators, options_.load_s, options_.flood,
                                   [this](size_t, const Purchase& order) { note(order); }));
    report_.syncs = probe.stop();
    ends_.wait_for_all(base::Deadline::after(clock_, kEndMs));
    BOOKSTORE_ASSIGN_OR_RETURN(report_.after, read_platform(state_, endpoints_, pool_, clock_));
    ends_.stop();
    judge_ends();
    cli::wait_for_rest(pool_, base::Deadline::after(clock_, kEndMs))
        .IgnoreError();  // The audit reports any unfinished orders.
    BOOKSTORE_ASSIGN_OR_RETURN(
        report_.audit, cli::audit(pool_, base::Deadline::after(clock_, kQueryMs), promised_));
    if (options_.check_causality || !options_.timelines.empty()) {
      BOOKSTORE_ASSIGN_OR_RETURN(
          report_.causality,
          cli::check_causality(orchestrators.front(), promised_, options_.timelines, clock_,
                               base::Deadline::after(clock_, kEndMs)));
    }
    return std::move(report_);
  }

 private:
  absl::StatusOr<std::vector<platform::Address>> choose_orchestrators() const {
    std::vector<platform::Address> orchestrators;
    for (const std::string& url : options_.orchestrators) {
      BOOKSTORE_ASSIGN_OR_RETURN(platform::Address address, platform::parse_address(url));
      orchestrators.push_back(std::move(address));
    }
    for (int i = 1; options_.orchestrators.empty() && i <= endpoints_.orchestrators; ++i)
      orchestrators.push_back({"127.0.0.1", endpoints_.http_port_of(i)});
    return orchestrators;
  }

  // Returns the ids of the books to order. Restocks, through an import, each book that has fewer
  // free copies than twice its share of the orders plus 100.
  absl::StatusOr<std::vector<std::string>> provide_stock() {
    const base::Deadline deadline = base::Deadline::after(clock_, kQueryMs);
    BOOKSTORE_ASSIGN_OR_RETURN(const auto rows, pool_.query(kEverydayBooks, {}, deadline));
    if (rows.empty()) return absl::FailedPreconditionError("no book has a price between 5 and 25; import a catalogue first");
    std::vector<std::string> all;
    for (const postgres::Row row : rows) all.push_back(row.text("book_id"));
    const size_t orders = Schedule{options_.rate_per_s,
                                   (options_.load_s + options_.warm_up_s) * 1'000, options_.flood}
                              .orders();
    const int64_t wanted =
        100 + 2 * static_cast<int64_t>(orders) / static_cast<int64_t>(all.size());
    std::vector<std::string> short_ones;
    std::map<std::string, int64_t> free_copies;
    for (const postgres::Row row : rows) {
      free_copies[row.text("book_id")] = row.int64("free");
      if (row.int64("free") < wanted) short_ones.push_back(row.text("book_id"));
    }
    catalogue::Store store(pool_);
    BOOKSTORE_ASSIGN_OR_RETURN(auto listed, store.get_all(short_ones, deadline));
    std::vector<catalogue::BookRow> books;
    for (auto& [book, revision] : listed) {
      const int64_t free = std::max<int64_t>(0, free_copies[book.id]);
      books.push_back({std::move(book), free + wanted});
    }
    if (!books.empty()) {
      BOOKSTORE_RETURN_IF_ERROR(
          catalogue::import_books(books, {.recount = true}, pool_, deadline).status());
      console_.line("restocked " + std::to_string(books.size()) + " books by " +
                    std::to_string(wanted) + " copies each");
    }
    return all;
  }

  absl::Status load(const char* what, const std::vector<platform::Address>& orchestrators,
                    int64_t duration_s, const Flood& flood, const Load::OnAnswer& on_answer) {
    LoadConfig config{.orchestrators = orchestrators,
                      .rate_per_s = options_.rate_per_s,
                      .duration_ms = duration_s * 1'000,
                      .flood = flood,
                      .book_ids = book_ids_,
                      .seed = options_.seed,
                      .connections_max = static_cast<size_t>(options_.connections_max)};
    const uint64_t total = config.schedule().orders();
    Load load(std::move(config), clock_, random_);
    uint64_t answered = 0;
    const int64_t start_us = steady_us() + kLeadUs;
    start_us_ = start_us;
    const auto tick = [&] {
      tell_progress({what, answered, total, (steady_us() - start_us) / 1'000});
      return !stop_.requested();
    };
    BOOKSTORE_RETURN_IF_ERROR(load.run(
        start_us,
        [&](size_t index, const Purchase& order) {
          ++answered;
          if (order.status == 202) {
            ends_.expect(order.order_id);
            promised_.push_back(order.order_id);
          }
          on_answer(index, order);
        },
        tick));
    console_.end_progress();
    report_.connections = load.connections_opened();
    if (stop_.requested()) return absl::CancelledError("stopped");
    return absl::OkStatus();
  }

  void tell_progress(const base::Progress& progress) {
    console_.progress(progress);
    if (console_.terminal() || progress.elapsed_ms - told_ms_ < kTellEveryMs) return;
    told_ms_ = progress.elapsed_ms;
    console_.line(terminal::format_progress(progress));
  }

  Stretch& second_of(int64_t at_us) {
    // Outcomes are timed by the database's clock, which may lag slightly behind ours.
    return report_.seconds.at(
        static_cast<size_t>(std::max<int64_t>(0, at_us - start_us_) / 1'000'000));
  }

  void note(const Purchase& order) {
    ++report_.posted;
    ++second_of(order.intended_us).due;
    const std::string status = order.status == 0 ? "none" : std::to_string(order.status);
    ++report_.answers[status + (order.code.empty() ? "" : " " + order.code)];
    if (order.status != 0) report_.post.record(order.answered_us - order.intended_us);
    if (order.status != 202) return;
    ++report_.accepted;
    second_of(order.intended_us).accepted.record(order.answered_us - order.intended_us);
    intended_us_[order.order_id] = order.intended_us;
  }

  void judge_ends() {
    const int64_t load_end_us = start_us_ + options_.load_s * 1'000'000;
    int64_t last_us = load_end_us;
    for (const auto& [id, intended_us] : intended_us_) {
      const auto end = ends_.ends().find(id);
      if (end == ends_.ends().end()) continue;
      const OrderEnds::End& how = end->second;
      ++report_.ends[how.state + (how.reason.empty() ? "" : " " + how.reason)];
      report_.completion.record(how.at_us - intended_us);
      if (how.state == "completed" && how.at_us < load_end_us) {
        ++report_.completed_in_time;
        ++second_of(how.at_us).completed;
      }
      last_us = std::max(last_us, how.at_us);
    }
    report_.never_ended = ends_.missing();
    report_.drain_s = static_cast<double>(last_us - load_end_us) / 1'000'000.0;
  }

  const BenchOptions& options_;
  const platform::StateDir state_;
  const platform::Endpoints endpoints_;
  terminal::Console& console_;
  platform::StopSignal& stop_;
  base::Random& random_;
  const base::SystemClock clock_;
  postgres::Pool pool_;
  OrderEnds ends_;
  std::vector<std::string> book_ids_;
  std::vector<std::string> promised_;  // Orders that got a 202, including the warm-up.
  std::unordered_map<std::string, int64_t> intended_us_;
  int64_t start_us_ = 0;  // Start of the current load.
  base::DurationMs told_ms_ = 0;
  BenchReport report_;
};

}  // namespace

absl::StatusOr<std::unique_ptr<BenchedPlatform>> BenchedPlatform::open(const BenchOptions& options,
                                                                       terminal::Console& console) {
  std::unique_ptr<BenchedPlatform> benched(new BenchedPlatform(console));
  benched->state_ = options.state;
  if (options.state.empty()) BOOKSTORE_RETURN_IF_ERROR(benched->start_own(options));
  return benched;
}

absl::Status BenchedPlatform::start_own(const BenchOptions& options) {
  if (options.model.empty())
    return absl::FailedPreconditionError(
        "a temporary platform needs --model DIR; './bookstore bench' passes it");
  BOOKSTORE_ASSIGN_OR_RETURN(const auto port, platform::choose_free_ports({{"http", 0}}, random_));
  std::string folder = "/tmp/bookstore-bench-XXXXXX";
  if (mkdtemp(folder.data()) == nullptr) return absl::UnavailableError("cannot create " + folder);
  chmod(folder.c_str(), 0755);  // The PostgreSQL user must be able to traverse it.
  state_ = folder;
  own_.emplace(platform::PlatformOptions{.state = folder,
                                         .http_port = port.at("http"),
                                         .model = options.model,
                                         .own_model = options.own_model,
                                         .default_state = false},
               console_, stop_);
  return own_->start();
}

BenchedPlatform::~BenchedPlatform() {
  if (!own_) return;
  own_->stop();
  std::error_code ignored;
  std::filesystem::remove_all(state_, ignored);
}

absl::StatusOr<BenchReport> BenchedPlatform::measure(const BenchOptions& options) {
  const platform::StateDir state(state_);
  BOOKSTORE_ASSIGN_OR_RETURN(platform::Endpoints endpoints, platform::running_endpoints(state));
  return Bench(options, state, std::move(endpoints), console_, stop_, random_).run();
}

absl::StatusOr<BenchReport> measure_checkout(const BenchOptions& options,
                                             terminal::Console& console) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto benched, BenchedPlatform::open(options, console));
  return benched->measure(options);
}

int bench_checkout(const BenchOptions& options) {
  terminal::Console console(options.as_json ? stderr : stdout);
  const auto report = measure_checkout(options, console);
  if (!report.ok()) return terminal::fail(report.status());
  if (options.as_json) {
    std::puts(json::write(to_json(*report)).c_str());
  } else {
    tell(*report, console);
  }
  return report->exit_code();
}

}  // namespace bookstore::bench
