// Stress test of the clean-up protocol. Runs 10,000 orders over real gRPC and PostgreSQL while 20%
// of the checker calls are dropped, 20% are duplicated, checkers restart and orchestrators are
// killed at random times, including between Seal and Clear. Then checks that no state was cleared
// too early, recreated or left behind.
// In a build with crash points, it first crashes an orchestrator before and after each durable
// write of the clean-up.
#include <signal.h>
#include <sys/wait.h>
#include <unistd.h>

#include <atomic>
#include <chrono>
#include <condition_variable>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <map>
#include <set>
#include <string>
#include <thread>
#include <vector>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "base/check.h"
#include "base/random.h"
#include "base/status.h"
#include "catalogue/store.h"
#include "causality/shiviz.h"
#include "checkout/runner.h"
#include "crash/crash_point.h"
#include "crypto/secret.h"
#include "executor_client/client.h"
#include "instrumented_checker.h"
#include "keys/platform_key.h"
#include "lossy_proxy.h"
#include "orders/history.h"
#include "orders/store.h"
#include "rpc/client.h"
#include "tests/fakes/checkout/fake_services.h"
#include "tests/fakes/postgres/test_database.h"

namespace bookstore::clean_up {
namespace {

using std::chrono::milliseconds;

constexpr int kInFlight = 24;  // Concurrent checkouts per orchestrator.
constexpr int kOrchestrators = 2;
constexpr base::DurationMs kQueryTimeoutMs = 10'000;
constexpr base::DurationMs kCleanUpTimeoutMs = 120'000;
constexpr base::DurationMs kCrashTimeoutMs = 30'000;  // Timeout for reaching an armed crash point.

struct Options {
  int orders = 10'000;
  uint64_t seed = 1;
  int tombstone_seconds = 30;
  // Set only in orchestrator child processes: the process name and its dependencies' addresses.
  std::string orchestrate, database, addresses;
};

void pause(base::DurationMs duration_ms) {
  std::this_thread::sleep_for(milliseconds(duration_ms));
}

// --- Orchestrator child process ------------------------------------------------------------------

checkout::CheckoutRequest make_request(uint64_t number) {
  checkout::CheckoutRequest request;
  request.items = {{"dune", 1}};
  request.customer = {"Ada Lovelace", absl::StrCat("ada", number, "@example.org")};
  request.billing_address = {"12 St James's Square", "", "London", "", "SW1Y 4JH", "GB"};
  request.card = {"4242424242424242", 12, 2031, "739", "Ada Lovelace"};
  request.canonical_body = absl::StrCat("cart ", number);
  return request;
}

std::atomic<bool> placing{true};

// Places orders until SIGTERM, then runs only the background workers until it is killed.
int orchestrate(const Options& options) {
  signal(SIGTERM, [](int) { placing = false; });
  const std::vector<std::string> addresses = absl::StrSplit(options.addresses, ',');
  const base::SystemClock clock;
  base::SystemRandom random;
  telemetry::Registry metrics;
  postgres::Pool pool({options.database, 12}, clock);
  orders::Store orders(pool);
  orders::HistoryWriter histories({}, pool);
  const keys::KeyRing key(keys::PlatformKey(crypto::Secret(std::string(32, 'k'))), clock);
  base::WorkerPool threads("checkout", kInFlight, kInFlight);
  rpc::Client verification({"verification", {addresses[0]}}, clock, random);
  rpc::Client fraud({"fraud", {addresses[1]}}, clock, random);
  rpc::Client suggestions({"suggestions", {addresses[2]}}, clock, random);
  rpc::Client payment({"payment", {addresses[3]}}, clock, random);
  executor_client::Client executor({.members = {addresses[4]}, .leader_wait_ms = 50}, clock,
                                   random);
  checkout::Runner::Config config;
  config.host = options.orchestrate;
  config.recovery_interval_ms = 100;
  checkout::Runner runner(config, {.verification = verification,
                                   .fraud = fraud,
                                   .suggestions = suggestions,
                                   .payment = payment,
                                   .executor = executor,
                                   .orders = orders,
                                   .histories = histories,
                                   .pool = pool,
                                   .platform_key = key,
                                   .threads = threads,
                                   .clock = clock,
                                   .random = random,
                                   .metrics = metrics});
  runner.start_workers();
  std::mutex mutex;
  std::condition_variable ended;
  int in_flight = 0;
  std::unique_lock lock(mutex);
  for (uint64_t number = 0;; ++number) {
    if (!placing) {
      lock.unlock();
      for (;;) pause(1'000);  // The workers keep cleaning up.
    }
    ended.wait_for(lock, milliseconds(100), [&] { return in_flight < kInFlight; });
    if (in_flight >= kInFlight) continue;
    ++in_flight;
    lock.unlock();
    runner.run(make_request(number),
               {absl::StrCat(options.orchestrate, "-", getpid(), "-", number), "", "203.0.113.9"},
               [&](const checkout::Response&) {
                 const std::lock_guard done(mutex);
                 --in_flight;
                 ended.notify_all();
               });
    lock.lock();
  }
}

// --- Test driver ---------------------------------------------------------------------------------

class StressTest {
 public:
  explicit StressTest(const Options& options)
      : options_(options), random_(options.seed), database_(postgres::TestDatabase::shared()) {
    using Kind = InstrumentedChecker::Kind;
    uint64_t seed = options.seed;
    for (const Kind kind : {Kind::kVerification, Kind::kFraud, Kind::kSuggestions}) {
      checkers_.push_back(
          std::make_unique<InstrumentedChecker>(kind, options.tombstone_seconds * 1'000, clock_));
      proxies_.push_back(std::make_unique<LossyProxy>(
          LossyProxy::Config{.upstream = checkers_.back()->address(), .seed = ++seed}));
    }
    children_.resize(kOrchestrators, -1);
  }
  ~StressTest() {
    for (const pid_t child : children_) {
      if (child > 0) kill_child(child);
    }
  }

  int run() {
    import_catalogue();
#ifdef BOOKSTORE_CRASH_POINTS
    if (!crash_at_each_write()) return 1;
#endif
    for (int i = 0; i < kOrchestrators; ++i) spawn(i);
    inject_crashes();
    for (const auto& proxy : proxies_) proxy->disable_faults();
    for (const pid_t child : children_) kill(child, SIGTERM);
    const bool cleaned_up = wait_for_clean_up();
    const bool verified = verify();
    return cleaned_up && verified ? 0 : 1;
  }

 private:
  base::Deadline deadline() const { return base::Deadline::after(clock_, kQueryTimeoutMs); }
  postgres::Result sql(const char* text) {
    auto rows = database_.pool().query({text}, {}, deadline());
    BOOKSTORE_CHECK(rows.ok(), rows.status().ToString());
    return *std::move(rows);
  }
  int64_t count(const char* text) { return sql(text).row_or_die().int64("n"); }

  void import_catalogue() {
    catalogue::Store catalogue(database_.pool());
    const std::vector<catalogue::Book> books = {{"dune",
                                                 std::nullopt,
                                                 "Dune",
                                                 {"Frank Herbert"},
                                                 1965,
                                                 "en",
                                                 {},
                                                 "Sand.",
                                                 {"EUR", 1'299},
                                                 10}};
    BOOKSTORE_CHECK(catalogue.upsert(books, deadline()).ok());
  }

  void spawn(int index) {
    const std::string addresses = absl::StrCat(
        proxies_[0]->address(), ",", proxies_[1]->address(), ",", proxies_[2]->address(), ",",
        fake_services_.payment, ",", fake_services_.executor);
    const std::string name = absl::StrCat("orchestrator-", index + 1);
    const std::string database = database_.conninfo();
    const pid_t child = fork();
    BOOKSTORE_CHECK(child >= 0, "fork");
    if (child == 0) {
      execl("/proc/self/exe", "clean_up_stress", "--orchestrate", name.c_str(), "--database",
            database.c_str(), "--addresses", addresses.c_str(), nullptr);
      _exit(127);
    }
    children_[static_cast<size_t>(index)] = child;
  }

  static void kill_child(pid_t child) {
    kill(child, SIGKILL);
    waitpid(child, nullptr, 0);
  }

#ifdef BOOKSTORE_CRASH_POINTS
  // Runs one orchestrator at a time, so that it must be the one that reaches the crash point.
  // Returns false if any point was not reached.
  bool crash_at_each_write() {
    using enum crash::DurableWrite;
    std::string folder = "/tmp/bookstore-clean-up-XXXXXX";
    BOOKSTORE_CHECK(mkdtemp(folder.data()) != nullptr, folder);
    setenv("BOOKSTORE_CRASH_FOLDER", folder.c_str(), 1);
    bool all_passed = true;
    for (const crash::DurableWrite write : {kCleanUpClaim, kFinalClock, kCleanedUp}) {
      for (const crash::CrashSide side : {crash::CrashSide::kBefore, crash::CrashSide::kAfter}) {
        const std::string point = crash::name_of({write, side});
        std::filesystem::remove(crash::CrashInjector::fired_file(folder, 1));
        std::ofstream(crash::CrashInjector::plan_file(folder)) << point << "\n";
        spawn(0);
        const bool crashed = wait_for_crash(children_[0]);
        std::printf("%-22s %s\n", point.c_str(), crashed ? "crashed" : "NOT REACHED");
        all_passed = all_passed && crashed;
        ++killed_;
      }
    }
    unsetenv("BOOKSTORE_CRASH_FOLDER");
    std::filesystem::remove_all(folder);
    return all_passed;
  }

  bool wait_for_crash(pid_t& child) {
    const auto until = base::Deadline::after(clock_, kCrashTimeoutMs);
    int status = 0;
    while (waitpid(child, &status, WNOHANG) == 0) {
      if (until.passed(clock_)) {
        kill_child(child);
        break;
      }
      pause(20);
    }
    child = -1;
    return WIFSIGNALED(status) && WTERMSIG(status) == SIGKILL;
  }
#endif

  // Kills an orchestrator about once a second and restarts a checker about every two seconds, until
  // all orders have been placed.
  void inject_crashes() {
    int64_t placed = 0;
    for (int round = 1; placed < options_.orders; ++round) {
      pause(500 + static_cast<base::DurationMs>(random_.below(1'000)));
      const auto target = static_cast<int>(random_.below(kOrchestrators));
      kill_child(children_[static_cast<size_t>(target)]);
      ++killed_;
      if (round % 2 == 0) {
        checkers_[random_.below(checkers_.size())]->restart();
        ++restarted_;
      }
      spawn(target);
      placed = count("SELECT count(*) AS n FROM orders.orders");
      std::fprintf(stderr, "\r%lld of %d orders, %d orchestrators and %d checkers killed ",
                   static_cast<long long>(placed), options_.orders, killed_, restarted_);
    }
    std::fprintf(stderr, "\n");
  }

  // Waits until all orders are cleaned up and the tombstones have expired. Returns false on
  // timeout. Orders of a killed orchestrator are abandoned only after ten minutes, so this
  // backdates their leases.
  bool wait_for_clean_up() {
    const auto until = base::Deadline::after(clock_, kCleanUpTimeoutMs);
    while (!until.passed(clock_)) {
      pause(500);
      sql("UPDATE orders.orders SET lease_until = lease_until - interval '11 minutes' "
          "WHERE state = 'received' AND lease_until < now()");
      if (count("SELECT count(*) AS n FROM orders.orders WHERE state = 'received'") == 0 &&
          count("SELECT count(*) AS n FROM orders.cleanup_pending") == 0) {
        std::fprintf(stderr, "all orders cleaned up; waiting %d s for tombstones to expire\n",
                     options_.tombstone_seconds);
        pause(options_.tombstone_seconds * 1'000 + 1'000);
        return true;
      }
    }
    std::printf("NOT CLEANED UP: %lld orders pending\n",
                static_cast<long long>(count("SELECT count(*) AS n FROM orders.cleanup_pending")));
    return false;
  }

  // Prints the results for each checker. Returns true if all checks pass.
  bool verify() {
    bool passed = true;
    std::printf("%-13s %7s %7s %10s %7s %9s %9s %8s %10s %6s %10s\n", "checker", "calls", "dropped",
                "duplicated", "starts", "conflicts", "premature", "compared", "late calls",
                "states", "tombstones");
    for (size_t i = 0; i < checkers_.size(); ++i) {
      InstrumentedChecker& checker = *checkers_[i];
      const auto remaining = checker.remaining();
      uint64_t compared = 0;
      const uint64_t premature = count_premature_clears(checker, compared);
      std::printf("%-13s %7llu %7llu %10llu %7llu %9llu %9llu %8llu %10llu %6zu %10zu\n",
                  checker.host().c_str(), as_ull(proxies_[i]->calls()),
                  as_ull(proxies_[i]->dropped()), as_ull(proxies_[i]->duplicated()),
                  as_ull(checker.starts()), as_ull(remaining.counters.conflicts), as_ull(premature),
                  as_ull(compared), as_ull(checker.late_calls()), remaining.orders,
                  remaining.tombstones);
      passed = passed && premature == 0 && compared > 0 && checker.late_calls() == 0 &&
               remaining.orders == 0 && remaining.tombstones == 0 && remaining.counters.idle == 0;
    }
    const uint64_t invalid = count_invalid_timelines();
    std::printf(
        "%lld orders, %d orchestrators killed, %d checkers killed: %llu invalid timelines, "
        "%s\n",
        static_cast<long long>(count("SELECT count(*) AS n FROM orders.orders")), killed_,
        restarted_, as_ull(invalid),
        passed && invalid == 0 ? "no state cleared early, recreated or leaked" : "FAILED");
    return passed && invalid == 0;
  }

  static unsigned long long as_ull(uint64_t value) { return value; }

  // Returns the number of order attempts that the checker cleared before all of their events were
  // stored, and adds the number of attempts checked to `compared`.
  // The stored history must have a receive event and a reply event for every call in the call log.
  // It may have more: a call that arrives after its deadline is recorded but reaches no handler. If
  // the checker restarted in between, it lost its events, so nothing is stored and the attempt is
  // skipped.
  uint64_t count_premature_clears(const InstrumentedChecker& checker, uint64_t& compared) {
    // A set, because two clean-up claims may have stored the same events.
    std::map<std::string, std::set<uint64_t>> stored;
    const auto rows = sql("SELECT order_id, attempt, compressed FROM orders.event");
    for (const postgres::Row& row : rows.rows_or_die()) {
      const auto bundles = orders::decompress_history(row.text("compressed"));
      const auto events = bundles ? causality::decode_bundles(*bundles) : std::nullopt;
      BOOKSTORE_CHECK(events.has_value(), "a stored history is corrupt");
      for (const causality::Event& event : *events) {
        const size_t mark = event.host.find('#');
        if (event.host.substr(0, mark) != checker.host()) continue;
        const std::string restart = mark == std::string::npos ? "0" : event.host.substr(mark + 1);
        auto& stored_events =
            stored[absl::StrCat(row.text("order_id"), "/", row.int64("attempt"), "/", restart)];
        if (event.text.find("Seal") == std::string::npos)
          stored_events.insert(event.clock.at(event.host));
      }
    }
    uint64_t premature = 0;
    for (const auto& [key, logged] : checker.call_log()) {
      const auto known = stored.find(key);
      if (known == stored.end()) continue;
      ++compared;
      const size_t stored_events = known->second.size();
      if (stored_events % 2 == 0 && stored_events >= 2 * static_cast<size_t>(logged.calls))
        continue;
      ++premature;
      std::printf("%s at %s: %zu events stored for %d calls\n", key.c_str(), checker.host().c_str(),
                  stored_events, logged.calls);
    }
    return premature;
  }

  // Returns the number of orders whose stored timeline fails the ShiViz log validation.
  uint64_t count_invalid_timelines() {
    uint64_t invalid = 0;
    const auto rows = sql("SELECT order_id FROM orders.orders");
    for (const postgres::Row& row : rows.rows_or_die()) {
      const auto stored =
          orders::read_timeline(database_.pool(), {row.text("order_id")}, deadline());
      BOOKSTORE_CHECK(stored.ok(), stored.status().ToString());
      if (stored->timeline.events.empty()) continue;  // No events were recorded.
      const auto log = causality::read_shiviz(
          causality::shiviz_header() +
          causality::shiviz_execution(row.text("order_id"), stored->timeline));
      if (log.errors.empty()) continue;
      if (++invalid <= 5) {
        std::printf("%s: %s\n", row.text("order_id").c_str(), log.errors.front().c_str());
      }
    }
    return invalid;
  }

  const Options options_;
  const base::SystemClock clock_;
  base::SeededRandom random_;
  postgres::TestDatabase& database_;
  checkout::FakeServices fake_services_{clock_};  // Payment and executor, which never fail here.
  std::vector<std::unique_ptr<InstrumentedChecker>> checkers_;
  std::vector<std::unique_ptr<LossyProxy>> proxies_;
  std::vector<pid_t> children_;
  int killed_ = 0, restarted_ = 0;
};

int usage() {
  std::fputs(
      "clean_up_stress [--orders N] [--seed S] [--tombstone-seconds T]\n"
      "  Requires BOOKSTORE_TEST_DATABASE. Exit code: 0 passed, 1 failed, 2 usage error\n",
      stderr);
  return 2;
}

int run(int argc, char** argv) {
  Options options;
  for (int i = 1; i + 1 < argc; i += 2) {
    const std::string name = argv[i];
    const char* const value = argv[i + 1];
    if (name == "--orders") {
      if (!absl::SimpleAtoi(value, &options.orders)) return usage();
    } else if (name == "--seed") {
      options.seed = std::strtoull(value, nullptr, 10);
    } else if (name == "--tombstone-seconds") {
      if (!absl::SimpleAtoi(value, &options.tombstone_seconds)) return usage();
    } else if (name == "--orchestrate") {
      options.orchestrate = value;
    } else if (name == "--database") {
      options.database = value;
    } else if (name == "--addresses") {
      options.addresses = value;
    } else {
      return usage();
    }
  }
  if (argc % 2 == 0 || options.orders < 1 || options.tombstone_seconds < 1) return usage();
  if (!options.orchestrate.empty()) return orchestrate(options);
  if (!postgres::TestDatabase::available()) {
    std::fprintf(stderr, "clean_up_stress: %s\n", postgres::TestDatabase::kSkipReason);
    return 1;
  }
  return StressTest(options).run();
}

}  // namespace
}  // namespace bookstore::clean_up

int main(int argc, char** argv) {
  return bookstore::clean_up::run(argc, argv);
}
