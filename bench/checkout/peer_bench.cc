#include "bench/checkout/peer_bench.h"

#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cmath>
#include <cstdio>

#include "absl/strings/str_cat.h"
#include "base/status.h"
#include "json/json.h"
#include "platform/postgres/postgres_versions.h"
#include "platform/supervisor/subprocess.h"

namespace bookstore::bench {
namespace {

constexpr char kPeerDatabase[] = "bookstore_pgbench";
constexpr base::DurationMs kServerTimeoutMs = 60'000;
constexpr base::DurationMs kExitPollIntervalMs = 100;
constexpr size_t kOutputBytesMax = 65'536;  // The capacity of a pipe.
constexpr double kRateMaxPerS = 5'000;      // Bounds the closed loop, and sizes the stock.

// pgbench and its database on the platform's server. The destructor drops the database.
class Pgbench {
 public:
  explicit Pgbench(platform::StopSignal& stop) : stop_(stop) {}
  ~Pgbench() {
    if (!server_url_.empty()) drop_database().IgnoreError();
  }

  absl::Status initialise(const platform::StateDir& state) {
    BOOKSTORE_ASSIGN_OR_RETURN(const auto endpoints, platform::running_endpoints(state));
    BOOKSTORE_ASSIGN_OR_RETURN(url_, superuser_url(endpoints, kPeerDatabase));
    BOOKSTORE_ASSIGN_OR_RETURN(server_url_, superuser_url(endpoints, "postgres"));
    BOOKSTORE_ASSIGN_OR_RETURN(const auto installed, platform::installed_postgres());
    BOOKSTORE_ASSIGN_OR_RETURN(bin_, platform::choose_postgres(installed, state.database()));
    BOOKSTORE_RETURN_IF_ERROR(drop_database());  // A killed benchmark leaves it behind.
    BOOKSTORE_RETURN_IF_ERROR(run_on_server(absl::StrCat("CREATE DATABASE ", kPeerDatabase)));
    return run({"--initialize", "--scale=10", "--quiet"}).status();
  }

  absl::StatusOr<double> transactions_per_s(int64_t duration_s) {
    BOOKSTORE_ASSIGN_OR_RETURN(const std::string output,
                               run({"--builtin=tpcb-like", "--client=16", "--jobs=2",
                                    "--protocol=prepared", absl::StrCat("--time=", duration_s)}));
    const size_t at = output.find("\ntps = ");
    double rate = 0;
    // NOLINTNEXTLINE(bugprone-unchecked-string-to-number-conversion): the count is checked.
    if (at == std::string::npos || std::sscanf(output.c_str() + at, "\ntps = %lf", &rate) != 1 ||
        rate <= 0)
      return absl::UnavailableError("pgbench reported no transactions: " + output);
    return rate;
  }

 private:
  absl::Status drop_database() {
    return run_on_server(absl::StrCat("DROP DATABASE IF EXISTS ", kPeerDatabase, " (FORCE)"));
  }

  absl::Status run_on_server(const std::string& sql) {
    const base::Deadline deadline = base::Deadline::after(clock_, kServerTimeoutMs);
    BOOKSTORE_ASSIGN_OR_RETURN(const auto server,
                               postgres::Connection::open(server_url_, clock_, deadline));
    return server->run(sql, deadline);
  }

  // Returns the output of pgbench, or Cancelled after a stop signal.
  absl::StatusOr<std::string> run(std::vector<std::string> arguments) {
    arguments.insert(arguments.begin(), (bin_ / "pgbench").string());
    arguments.push_back(url_);
    BOOKSTORE_ASSIGN_OR_RETURN(const platform::Subprocess child,
                               platform::spawn({.argv = arguments, .environment = {"LC_ALL=C"}}));
    int wait_status = 0;
    while (waitpid(child.pid, &wait_status, WNOHANG) == 0)
      if (stop_.wait_ms(kExitPollIntervalMs)) kill(child.pid, SIGKILL);
    if (stop_.requested()) return absl::CancelledError("stopped");
    std::string output(kOutputBytesMax, '\0');
    output.resize(static_cast<size_t>(
        std::max<ssize_t>(0, read(child.output.get(), output.data(), output.size()))));
    if (wait_status != 0) return absl::UnavailableError("pgbench failed: " + output);
    return output;
  }

  platform::StopSignal& stop_;
  const base::SystemClock clock_;
  std::filesystem::path bin_;
  std::string url_, server_url_;
};

struct Pair {
  double transactions_per_s = 0;
  BenchReport shop;

  // Includes the drain time, so that the queued orders count with their whole cost.
  double orders_per_s() const {
    const auto completed = shop.outcomes.find("completed");
    return completed == shop.outcomes.end()
               ? 0
               : static_cast<double>(completed->second) / (shop.load_s + shop.drain_s);
  }
  double ratio() const { return orders_per_s() / transactions_per_s; }
};

double rounded(double value) {
  return std::round(value * 1'000) / 1'000;
}

double median_ratio(const std::vector<Pair>& pairs) {
  std::vector<double> ratios;
  ratios.reserve(pairs.size());
  for (const Pair& pair : pairs) ratios.push_back(pair.ratio());
  std::ranges::sort(ratios);
  return (ratios[(ratios.size() - 1) / 2] + ratios[ratios.size() / 2]) / 2;
}

// Stops after the first pair in which an invariant is violated.
absl::StatusOr<std::vector<Pair>> measure(BenchOptions options, const PeerOptions& peer,
                                          terminal::Console& console) {
  options.rate_per_s = kRateMaxPerS;
  options.clients = peer.clients;
  BOOKSTORE_ASSIGN_OR_RETURN(const auto target, PlatformUnderTest::open(options, console));
  Pgbench pgbench(target->stop_signal());
  BOOKSTORE_RETURN_IF_ERROR(pgbench.initialise(target->state()));
  std::vector<Pair> pairs;
  while (std::ssize(pairs) < peer.pairs && (pairs.empty() || pairs.back().shop.ok())) {
    Pair& pair = pairs.emplace_back();
    BOOKSTORE_ASSIGN_OR_RETURN(pair.transactions_per_s, pgbench.transactions_per_s(options.load_s));
    BOOKSTORE_ASSIGN_OR_RETURN(pair.shop, target->measure(options));
    options.warm_up_s = 0;
    console.line(absl::StrCat(
        "pair ", pairs.size(), ": pgbench ", std::lround(pair.transactions_per_s),
        " transactions/s, shop ", std::lround(pair.orders_per_s()), " completed orders/s (",
        pair.shop.posted - pair.shop.accepted, " not accepted), ratio ", rounded(pair.ratio())));
  }
  return pairs;
}

json::Object to_json(const std::vector<Pair>& pairs) {
  json::Array items;
  for (const Pair& pair : pairs) {
    items.push_back(json::Object{{"transactions_per_s", pair.transactions_per_s},
                                 {"orders_per_s", pair.orders_per_s()},
                                 {"ratio", pair.ratio()},
                                 {"shop", to_json(pair.shop)}});
  }
  return {{"median_ratio", median_ratio(pairs)}, {"pairs", std::move(items)}};
}

}  // namespace

int bench_peer(const BenchOptions& options, const PeerOptions& peer) {
  terminal::Console console(options.as_json ? stderr : stdout);
  const auto measured = measure(options, peer, console);
  if (!measured.ok()) return terminal::fail(measured.status());
  if (options.as_json) {
    std::puts(json::write(to_json(*measured)).c_str());
  } else {
    console.line(absl::StrCat("median: ", rounded(median_ratio(*measured)),
                              " completed orders per pgbench transaction"));
    console.line(audit_summary(measured->back().shop));
  }
  return measured->back().shop.exit_code();
}

}  // namespace bookstore::bench
