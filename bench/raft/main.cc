// `./bookstore bench raft`: benchmarks of the Raft core in memory and of the WAL on disk.
#include <unistd.h>

#include <algorithm>
#include <cstdio>
#include <string>
#include <string_view>
#include <vector>

#include "absl/strings/numbers.h"
#include "base/status.h"
#include "bench/raft/etcd_baseline.h"
#include "bench/raft/report.h"

namespace bookstore::bench {
namespace {

constexpr char kHelp[] =
    "usage: ./bookstore bench raft [--peer] [--core | --log] [--seconds S] [--folder DIR] "
    "[--json]\n"
    "  Core: throughput and heap use of three in-memory Raft nodes on one thread.\n"
    "  Log: WAL entries per second and per fdatasync, with the raw disk as the baseline, and the\n"
    "  recovery time of a 1 GiB log.\n"
    "  --peer        also measure etcd/raft as a baseline (needs Go; downloads its module once)\n"
    "  --core, --log run only that part\n"
    "  --seconds S   duration of each measurement (default 3)\n"
    "  --folder DIR  folder for the log (default: current folder); needs 1.1 GB temporarily\n"
    "  --json        print JSON\n"
    "  Exit code: 0 on success, 1 on error, 2 on invalid usage\n";

constexpr int kRounds = 3;  // Per core workload. The median is reported.
constexpr int kWriters = 64;

struct Options {
  bool core = true;
  bool log = true;
  bool json = false;
  double seconds = 3;
  std::string folder = ".";
  std::string peer;  // Path of the etcd/raft baseline. Empty skips it.
};

void progress(std::string_view what) {
  if (::isatty(STDERR_FILENO) == 0) return;
  std::fprintf(stderr, "\r\033[K%s", std::string(what).c_str());
}

CoreCost median(std::vector<CoreCost> rounds) {
  const auto middle = rounds.begin() + static_cast<std::ptrdiff_t>(rounds.size() / 2);
  std::nth_element(rounds.begin(), middle, rounds.end(), [](const CoreCost& a, const CoreCost& b) {
    return a.entries_per_s < b.entries_per_s;
  });
  return *middle;
}

// Alternates our core and the baseline, so that background load affects both alike.
absl::StatusOr<CoreRow> measure_row(const CoreWorkload& workload, const Options& options) {
  std::vector<CoreCost> ours, peers;
  for (int round = 0; round < kRounds; ++round) {
    ours.push_back(measure_core(workload, options.seconds / kRounds));
    if (options.peer.empty()) continue;
    BOOKSTORE_ASSIGN_OR_RETURN(
        const CoreCost cost, measure_etcd_raft(options.peer, workload, options.seconds / kRounds));
    peers.push_back(cost);
  }
  CoreRow row{&workload, median(std::move(ours)), std::nullopt};
  if (!peers.empty()) row.peer = median(std::move(peers));
  return row;
}

absl::StatusOr<LogReport> measure_log(const Options& options) {
  const LogBenchOptions log{.folder = options.folder, .seconds = options.seconds};
  LogReport report;
  report.writers = kWriters;
  progress("log: one writer");
  BOOKSTORE_ASSIGN_OR_RETURN(report.one_writer, measure_one_writer(log));
  progress("log: 64 writers");
  BOOKSTORE_ASSIGN_OR_RETURN(report.many_writers, measure_group_commit(log, kWriters));
  progress("log: writing 1 GiB and reading it");
  BOOKSTORE_ASSIGN_OR_RETURN(report.recovery, measure_recovery(log));
  return report;
}

absl::StatusOr<RaftReport> measure(const Options& options) {
  RaftReport report;
  if (options.core) {
    for (const CoreWorkload& workload : core_workloads()) {
      progress(workload.description);
      BOOKSTORE_ASSIGN_OR_RETURN(CoreRow row, measure_row(workload, options));
      report.core.push_back(row);
    }
  }
  if (options.log) {
    BOOKSTORE_ASSIGN_OR_RETURN(report.log, measure_log(options));
  }
  progress("");
  return report;
}

// Parses the command line into `options`. Returns 0 to run the benchmark, or else the exit code
// plus 1.
int parse(int argc, char** argv, Options& options) {
  for (int i = 1; i < argc; ++i) {
    const std::string_view argument = argv[i];
    const char* value = i + 1 < argc ? argv[i + 1] : "";
    if (argument == "--help" || argument == "-h") return std::fputs(kHelp, stdout), 1;
    if (argument == "--json") {
      options.json = true;
    } else if (argument == "--core") {
      options.log = false;
    } else if (argument == "--log") {
      options.core = false;
    } else if (argument == "--folder" && *value != '\0') {
      options.folder = argv[++i];
    } else if (argument == "--peer-program" && *value != '\0') {
      options.peer = argv[++i];
    } else if (argument == "--seconds" && absl::SimpleAtod(value, &options.seconds) &&
               options.seconds > 0 && options.seconds <= 600) {
      ++i;
    } else {
      std::fprintf(stderr, "bench raft: invalid option: %s %s\n%s", argv[i], value, kHelp);
      return 3;
    }
  }
  if (options.core || options.log) return 0;
  std::fprintf(stderr, "bench raft: --core and --log are mutually exclusive\n");
  return 3;
}

int run(int argc, char** argv) {
  Options options;
  if (const int parsed = parse(argc, argv, options)) return parsed - 1;
  const absl::StatusOr<RaftReport> report = measure(options);
  if (!report.ok()) {
    std::fprintf(stderr, "bench raft: %s\n", base::describe(report.status()).c_str());
    return 1;
  }
  std::fputs((options.json ? to_json(*report) : to_text(*report)).c_str(), stdout);
  return 0;
}

}  // namespace
}  // namespace bookstore::bench

int main(int argc, char** argv) {
  return bookstore::bench::run(argc, argv);
}
