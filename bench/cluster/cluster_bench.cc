#include "bench/cluster/cluster_bench.h"

#include <cstdio>
#include <utility>

#include "absl/strings/str_cat.h"
#include "base/status.h"
#include "bench/cluster/closed_loop_load.h"
#include "bench/cluster/cluster.h"
#include "bench/cluster/cluster_report.h"

namespace bookstore::bench {
namespace {

struct Options {
  std::vector<size_t> clients = {1, 64, 256};
  size_t connections = 8;
  int rounds = 3;
  int seconds = 4;
  std::string folder = ".";
  std::string etcd;  // Path of the binary. Empty skips the baseline.
  bool as_json = false;
};

constexpr base::DurationMs kWarmUpMs = 1'000;

class Bench {
 public:
  Bench(const Options& options, terminal::Console& console) : options_(options), console_(console) {
    for (const size_t clients : options.clients) rows_.push_back({clients, {}, {}});
  }

  absl::StatusOr<std::vector<ClusterRow>> run() {
    for (int round = 0; round < options_.rounds; ++round) {
      for (ClusterRow& row : rows_) {
        // Alternates which system runs first.
        if (round % 2 == 1) BOOKSTORE_RETURN_IF_ERROR(measure_etcd(row));
        BOOKSTORE_RETURN_IF_ERROR(
            measure(row.clients, row.ours,
                    [&](const ClusterContext& context) { return start_executors(context); }));
        if (round % 2 == 0) BOOKSTORE_RETURN_IF_ERROR(measure_etcd(row));
      }
    }
    return std::move(rows_);
  }

 private:
  absl::Status measure_etcd(ClusterRow& row) {
    if (options_.etcd.empty()) return absl::OkStatus();
    return measure(row.clients, row.etcd, [&](const ClusterContext& context) {
      return start_etcd(context, options_.etcd);
    });
  }

  // Starts a fresh cluster for every run, so that earlier writes do not affect it.
  template <class Start>
  absl::Status measure(size_t clients, std::vector<ClusterResult>& results, const Start& start) {
    report_progress();
    if (stop_.requested()) return absl::CancelledError("stopped");
    BOOKSTORE_ASSIGN_OR_RETURN(
        const auto cluster,
        start({options_.folder, std::min(clients, options_.connections), stop_, clock_, random_}));
    const uint64_t cpu_ms = cluster->cpu_ms();
    BOOKSTORE_ASSIGN_OR_RETURN(
        const LoadResult measured,
        run_closed_loop(
            {clients, kWarmUpMs, options_.seconds * base::DurationMs{1'000}},
            [&](size_t client, auto done) { cluster->write(client, std::move(done)); }));
    const auto used_ms = static_cast<double>(cluster->cpu_ms() - cpu_ms);
    results.push_back({measured, used_ms * 1'000 / static_cast<double>(measured.responses)});
    ++done_;
    report_progress();
    return absl::OkStatus();
  }

  void report_progress() {
    const size_t kinds = options_.etcd.empty() ? 1 : 2;
    console_.progress({"measuring", done_,
                       kinds * rows_.size() * static_cast<size_t>(options_.rounds),
                       clock_.steady_ms() - start_ms_});
  }

  const Options& options_;
  terminal::Console& console_;
  platform::StopSignal stop_;  // Must be constructed before any thread starts.
  const base::SystemClock clock_;
  base::SystemRandom random_;
  const base::SteadyMs start_ms_ = clock_.steady_ms();
  std::vector<ClusterRow> rows_;
  uint64_t done_ = 0;
};

int bench_cluster(const Options& options) {
  terminal::Console console(options.as_json ? stderr : stdout);
  const auto rows = Bench(options, console).run();
  console.end_progress();
  if (!rows.ok()) return terminal::fail(rows.status());
  if (options.as_json) {
    std::puts(to_json(*rows).c_str());
    return 0;
  }
  print_table(*rows, console);
  if (options.etcd.empty())
    console.line("etcd was not measured: install Go (https://go.dev/dl) or pass --etcd FILE");
  return 0;
}

constexpr char kFooter[] =
    "Starts three order executors on this disk; each syncs its log before it responds. "
    "Closed-loop\n"
    "clients submit an order, wait until it is accepted, and submit the next. The results include\n"
    "gRPC, replication to a majority and enqueueing. They exclude execution, because there is no\n"
    "database, inventory or payment service.\n"
    "\n"
    "The baseline is three members of unmodified etcd with default settings, receiving puts of "
    "the\n"
    "same size at the leader. Runs of the two alternate. etcd is built once with Go, and skipped\n"
    "if Go is missing. Results are medians over the rounds; \"vs. etcd\" is the median of the\n"
    "per-round ratios. CPU per write is the total of all three members.\n"
    "\n"
    "  ./bookstore bench cluster                    takes about three minutes\n"
    "  ./bookstore bench cluster --clients 64 --rounds 1\n"
    "  ./bookstore bench cluster --folder /mnt/ssd  measures another disk\n"
    "\n"
    "Needs no platform and does not modify a running one. Exit code: 0 on success, 1 on error.";

}  // namespace

void add_bench_cluster(CLI::App& bench, const std::shared_ptr<int>& exit_code) {
  auto options = std::make_shared<Options>();
  CLI::App* const command =
      bench.add_subcommand("cluster", "Compare the write throughput of three executors with etcd.");
  command->add_option("--clients", options->clients, "numbers of concurrent clients to measure")
      ->capture_default_str()
      ->delimiter(',')
      ->check(CLI::Range(1, 4'096))
      ->type_name("N,…");
  command->add_option("--connections", options->connections, "maximum number of shared connections")
      ->capture_default_str()
      ->check(CLI::Range(1, 1'024))
      ->type_name("N");
  command->add_option("--rounds", options->rounds, "number of repetitions")
      ->capture_default_str()
      ->check(CLI::Range(1, 1'000))
      ->type_name("N");
  command->add_option("--seconds", options->seconds, "duration of each run, after a 1 s warm-up")
      ->capture_default_str()
      ->check(CLI::Range(1, 600))
      ->type_name("S");
  command->add_option("--folder", options->folder, "folder for the Raft logs")
      ->capture_default_str()
      ->check(CLI::ExistingDirectory)
      ->type_name("DIR");
  command->add_option("--etcd", options->etcd, "etcd binary to use as the baseline")
      ->check(CLI::ExistingFile)
      ->type_name("FILE");
  command->add_flag("--json", options->as_json, "print JSON; progress goes to stderr");
  command->callback([=] { *exit_code = bench_cluster(*options); });
  command->footer(kFooter);
}

}  // namespace bookstore::bench
