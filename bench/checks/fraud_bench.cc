#include "bench/checks/fraud_bench.h"

#include <unistd.h>

#include <atomic>
#include <chrono>
#include <condition_variable>
#include <cstring>
#include <filesystem>
#include <memory>
#include <mutex>
#include <string>
#include <thread>

#include "absl/strings/str_format.h"
#include "base/deadline.h"
#include "base/random.h"
#include "base/status.h"
#include "bench/checks/service_under_test.h"
#include "bench/load/latency_histogram.h"
#include "contracts/methods.h"
#include "json/json.h"
#include "platform/postgres/embedded_postgres.h"
#include "platform/postgres/temporary_database.h"
#include "platform/state/install_paths.h"
#include "platform/state/state_dir.h"
#include "postgres/migrate.h"
#include "postgres/pool.h"
#include "rpc/client.h"
#include "terminal/console.h"

namespace bookstore::bench {
namespace {

namespace fraud = contracts::fraud;
using Clock = std::chrono::steady_clock;

constexpr base::DurationMs kCallTimeoutMs = 5'000;
constexpr base::DurationMs kMigrateTimeoutMs = 60'000;
constexpr uint64_t kShoppers = 20'000;  // Returning shoppers.
constexpr uint64_t kNetworks = 4'000;

struct Report {
  LatencyHistogram score;
  uint64_t scored = 0, failures = 0, degraded = 0, stored = 0;
  double scored_per_s = 0, core_share = 0;
};

// Open-loop load of Init calls. Latency is measured from the order's scheduled start.
class Load {
 public:
  Load(rpc::Client& client, const base::Clock& clock, base::Random& random)
      : client_(client), clock_(clock), random_(random) {}

  void run(double rate_per_s, std::chrono::seconds duration) {
    const auto start = Clock::now();
    const auto orders = static_cast<uint64_t>(rate_per_s * static_cast<double>(duration.count()));
    for (uint64_t i = 0; i < orders; ++i) {
      const auto scheduled =
          start + std::chrono::duration_cast<Clock::duration>(
                      std::chrono::duration<double>(static_cast<double>(i) / rate_per_s));
      std::this_thread::sleep_until(scheduled);
      begin(scheduled);
    }
    std::unique_lock lock(mutex_);
    all_finished_.wait(lock, [this] { return running_ == 0; });
  }

  Report report;  // Access only while run() is not in progress.

 private:
  struct Order {
    contracts::common::OrderKey key;
    rpc::OrderScope scope;
    Clock::time_point scheduled_at;
  };
  using OrderPtr = std::shared_ptr<Order>;

  static int64_t us_since(Clock::time_point start) {
    return std::chrono::duration_cast<std::chrono::microseconds>(Clock::now() - start).count();
  }

  void begin(Clock::time_point scheduled) {
    {
      const std::lock_guard lock(mutex_);
      ++running_;
    }
    auto order = std::make_shared<Order>();
    order->scheduled_at = scheduled;
    order->key.set_order_id(absl::StrFormat("ord_%026d", ++orders_));
    order->key.set_attempt(1);
    order->scope = {
        order->key.order_id(), {1, 0}, std::make_shared<causality::Recorder>("orchestrator-1")};
    const uint64_t shopper = random_.below(kShoppers);
    fraud::InitRequest request;
    *request.mutable_order() = order->key;
    request.set_issued_at_ms(clock_.wall_ms());
    request.set_customer_email("shopper" + std::to_string(shopper) + "@example.com");
    request.mutable_billing_address()->set_line1(std::to_string(shopper) + " Main Street");
    request.mutable_billing_address()->set_postal_code("10115");
    request.mutable_billing_address()->set_country("DE");
    request.mutable_amount()->set_currency("EUR");
    request.mutable_amount()->set_minor(static_cast<int64_t>(500 + random_.below(9'000)));
    request.add_lines()->set_quantity(1);
    // Stand-ins for HMACs; the service treats them as opaque bytes.
    std::string bytes(32, '\0');
    const uint64_t card = (shopper + 1) * 0x9e3779b97f4a7c15;
    std::memcpy(bytes.data(), &card, sizeof card);
    request.set_card_fingerprint(bytes);
    const uint64_t intent = random_.next();
    std::memcpy(bytes.data(), &intent, sizeof intent);
    request.set_intent(bytes);
    request.set_card_bin("453201");
    const uint64_t network = random_.below(kNetworks);
    request.set_client_ip(absl::StrFormat("100.%d.%d.9", 64 + network / 256, network % 256));
    client_.call(fraud::kInit, request, options(order),
                 [this, order](const absl::StatusOr<fraud::InitReply>& reply) {
                   const int64_t elapsed_us = us_since(order->scheduled_at);
                   if (reply.ok()) {
                     const std::lock_guard lock(mutex_);
                     report.score.record(elapsed_us);
                     ++report.scored;
                     report.degraded += reply->score().counters_degraded() ? 1 : 0;
                   }
                   end(reply.ok());
                 });
  }

  rpc::CallOptions options(const OrderPtr& order) const {
    return {.deadline = base::Deadline::after(clock_, kCallTimeoutMs), .order = order->scope};
  }

  void end(bool success) {
    const std::lock_guard lock(mutex_);
    if (!success) ++report.failures;
    if (--running_ == 0) all_finished_.notify_all();
  }

  rpc::Client& client_;
  const base::Clock& clock_;
  base::Random& random_;
  std::atomic<uint64_t> orders_{0};
  std::mutex mutex_;  // Guards `running_` and `report`.
  std::condition_variable all_finished_;
  int64_t running_ = 0;
};

absl::Status migrate(const std::string& database, const base::Clock& clock) {
  const auto deadline = base::Deadline::after(clock, kMigrateTimeoutMs);
  BOOKSTORE_RETURN_IF_ERROR(platform::ensure_vector_extension(database, clock, deadline));
  BOOKSTORE_ASSIGN_OR_RETURN(const auto connection,
                             postgres::Connection::open(database, clock, deadline));
  return postgres::migrate(*connection, platform::project_root() / "db" / "migrations", deadline)
      .status();
}

absl::StatusOr<Report> measure(const BenchFraudOptions& options, const std::string& database) {
  const base::SystemClock clock;
  base::SystemRandom random;
  BOOKSTORE_RETURN_IF_ERROR(migrate(database, clock));
  if (usable_cores() > 1) BOOKSTORE_RETURN_IF_ERROR(pin_to_core(kLoadCore));
  const std::string key_file = "/tmp/bookstore-bench-fraud-" + std::to_string(getpid()) + ".key";
  BOOKSTORE_RETURN_IF_ERROR(platform::ensure_key_file(key_file));
  const auto service = ServiceUnderTest::start(
      {.binary = "fraud_detection",
       // The load does not clean up its orders.
       .arguments = {"--subjects-max", "100000", "--intents-max", "400000", "--orders-max",
                     "4000000"},
       .environment = {"BOOKSTORE_DATABASE=" + database, "BOOKSTORE_KEY_FILE=" + key_file},
       .core = kServiceCore},
      clock, random);
  std::filesystem::remove(key_file);
  if (!service.ok()) return service.status();
  rpc::Client client({"fraud", {(*service)->address()}}, clock, random);
  Load load(client, clock, random);
  load.run(options.rate_per_s, std::chrono::seconds(1));  // Warm-up.
  load.report = Report();
  const int64_t cpu_before_us = (*service)->cpu_us();
  const auto start = Clock::now();
  load.run(options.rate_per_s, std::chrono::seconds(options.seconds));
  const double seconds = std::chrono::duration<double>(Clock::now() - start).count();
  Report report = std::move(load.report);
  report.core_share =
      static_cast<double>((*service)->cpu_us() - cpu_before_us) / 1'000'000 / seconds;
  report.scored_per_s = static_cast<double>(report.scored) / seconds;
  postgres::Pool pool({database, 1}, clock);
  BOOKSTORE_ASSIGN_OR_RETURN(const auto rows,
                             pool.query({"SELECT count(*) AS n FROM fraud.attempt"}, {},
                                        base::Deadline::after(clock, kMigrateTimeoutMs)));
  report.stored = static_cast<uint64_t>(rows.row_or_die().int64("n"));
  return report;
}

std::string milliseconds(int64_t us) {
  return absl::StrFormat("%.2f ms", static_cast<double>(us) / 1'000);
}

void print_report(const Report& report, bool as_json, terminal::Console& console) {
  if (as_json) {
    std::puts(json::write(json::Object{{"scored_per_s", report.scored_per_s},
                                       {"score_p50_us", report.score.quantile_us(0.5)},
                                       {"score_p99_us", report.score.quantile_us(0.99)},
                                       {"score_p999_us", report.score.quantile_us(0.999)},
                                       {"service_core_share", report.core_share},
                                       {"stored", report.stored},
                                       {"degraded", report.degraded},
                                       {"failures", report.failures}})
                  .c_str());
    return;
  }
  const auto quantiles = [](const LatencyHistogram& times) {
    return milliseconds(times.quantile_us(0.5)) + ", " + milliseconds(times.quantile_us(0.99)) +
           ", " + milliseconds(times.quantile_us(0.999));
  };
  console.table({"metric", "value"},
                {{{"orders scored per second"}, {absl::StrFormat("%.0f", report.scored_per_s)}},
                 {{"Init p50, p99, p99.9, from scheduled start"}, {quantiles(report.score)}},
                 {{"core utilisation"}, {absl::StrFormat("%.0f %%", report.core_share * 100)}},
                 {{"attempts stored"}, {std::to_string(report.stored)}},
                 {{"scored with degraded counters"}, {std::to_string(report.degraded)}},
                 {{"failed orders"}, {std::to_string(report.failures)}}});
}

}  // namespace

int bench_fraud(const BenchFraudOptions& options) {
  terminal::Console console(options.as_json ? stderr : stdout);
  const auto work = [&](const std::string& database) -> absl::StatusOr<int> {
    BOOKSTORE_ASSIGN_OR_RETURN(const Report report, measure(options, database));
    print_report(report, options.as_json, console);
    return report.failures == 0 ? 0 : 2;
  };
  const absl::StatusOr<int> code =
      options.database.empty() ? platform::with_temporary_database(work) : work(options.database);
  return code.ok() ? *code : terminal::fail(code.status());
}

}  // namespace bookstore::bench
