#include "bench/clocks/clock_commands.h"

#include <CLI/CLI.hpp>

#include "bench/clocks/checkers_bench.h"
#include "bench/clocks/clock_pairs_bench.h"
#include "bench/clocks/clocks_bench.h"
#include "cli/command_line.h"

namespace bookstore::bench {
namespace {

// Adds the options shared by the benchmarks that start a temporary platform.
template <class Options>
void add_model(CLI::App& command, Options& options) {
  command.add_option("--model", options.model, "folder of a sentence-transformers model")
      ->required()
      ->check(CLI::ExistingDirectory)
      ->type_name("DIR");
  command.add_flag("--own-model", options.own_model, "allow a model other than the pinned one");
  command.add_flag("--json", options.as_json, "print JSON; progress goes to stderr");
}

void add_bench_clocks(CLI::App& bench, const std::shared_ptr<int>& exit_code) {
  auto options = std::make_shared<BenchClocksOptions>();
  CLI::App* const command = bench.add_subcommand(
      "clocks", "Measure vector clock cost per call and the order registry's memory.");
  command->add_option("--orders", options->orders, "number of orders to register")
      ->capture_default_str()
      ->check(CLI::Range(1'000, 100'000'000))
      ->type_name("N");
  command->add_option("--orders-per-second", options->orders_per_s, "rate in simulated time")
      ->capture_default_str()
      ->check(CLI::Range(1'000, 50'000))
      ->type_name("R");
  command
      ->add_option("--tombstone-seconds", options->tombstone_s,
                   "tombstone period in simulated time")
      ->capture_default_str()
      ->check(CLI::Range(1, 900))
      ->type_name("S");
  command->add_option("--calls", options->rpcs, "number of simulated calls")
      ->capture_default_str()
      ->check(CLI::Range(1'000, 1'000'000'000))
      ->type_name("N");
  command->add_flag("--json", options->as_json, "print JSON");
  command->callback([=] { *exit_code = bench_clocks(*options); });
  command->footer(
      "Needs no platform. Exit code: 0 if the registry's memory stays within 2 % of its midrange\n"
      "after the first tombstone period and no order is left, 2 otherwise.");
}

void add_bench_clock_pairs(CLI::App& bench, const std::shared_ptr<int>& exit_code) {
  auto options = std::make_shared<BenchClockPairsOptions>();
  CLI::App* const command =
      bench.add_subcommand("clock-pairs", "Compare throughput with vector clocks on and off.");
  command
      ->add_option("--pairs", options->pairs,
                   "number of on/off pairs; must be even because their order alternates")
      ->capture_default_str()
      ->check(CLI::Range(2, 1'000))
      ->check([](const std::string& text) {
        return (text.back() - '0') % 2 == 0 ? "" : "the number of pairs must be even";
      })
      ->type_name("N");
  command->add_option("--rate", options->rate_per_s, "offered load in orders per second")
      ->capture_default_str()
      ->check(cli::real_range(0.1, 100'000))
      ->type_name("R");
  command->add_option("--seconds", options->load_s, "duration of each run")
      ->capture_default_str()
      ->check(CLI::Range(1, 3'600))
      ->type_name("S");
  command->add_option("--connections", options->connections_max, "maximum number of connections")
      ->capture_default_str()
      ->check(CLI::Range(1, 250));
  add_model(*command, *options);
  command->callback([=] { *exit_code = bench_clock_pairs(*options); });
  command->footer(
      "Restarts a temporary platform for each run. With BOOKSTORE_CLOCKS=off all clocks stay\n"
      "empty, so none is incremented, sent or stored. The offered load saturates the host, and\n"
      "throughput is measured until the last order has finished.\n"
      "Exit code: 0 if all invariants hold, 1 on error, 2 if an invariant is violated.");
}

void add_bench_checkers(CLI::App& bench, const std::shared_ptr<int>& exit_code) {
  auto options = std::make_shared<BenchCheckersOptions>();
  CLI::App* const command = bench.add_subcommand(
      "checkers", "Check that memory of verification, fraud and suggestions is bounded.");
  command->add_option("--services", options->services, "services to measure (default: all)")
      ->delimiter(',')
      ->check(CLI::IsMember({"verification", "fraud", "suggestions"}))
      ->type_name("NAME,…");
  command->add_option("--orders", options->orders, "number of orders per service")
      ->capture_default_str()
      ->check(CLI::Range(1'000, 1'000'000'000))
      ->type_name("N");
  command->add_option("--rate", options->rate_per_s, "orders per second")
      ->capture_default_str()
      ->check(cli::real_range(1, 1'000'000))
      ->type_name("R");
  command
      ->add_option("--tombstone-seconds", options->tombstone_s,
                   "how long a cleared order's tombstone is kept")
      ->capture_default_str()
      ->check(CLI::Range(1, 900))
      ->type_name("S");
  add_model(*command, *options);
  command->callback([=] { *exit_code = bench_checkers(*options); });
  command->footer(
      "Loads one service at a time on a temporary platform: Init with the fast checks for each\n"
      "order (suggestions: Init only), then Seal and Clear in batches of 32. Memory is sampled\n"
      "every second and reported as the median of each tombstone period. A checker holds rate x\n"
      "period tombstones, so the result is only meaningful at a rate that the host can sustain.\n"
      "Fraud also keeps the last 200,000 purchases, which takes 100 s at the default rate.\n"
      "Exit code: 0 if memory stays within 2 % of its midrange after the first period, no call\n"
      "failed and no order is left; 1 on error; 2 otherwise.");
}

}  // namespace

void add_clock_benches(CLI::App& bench, const std::shared_ptr<int>& exit_code) {
  add_bench_clocks(bench, exit_code);
  add_bench_clock_pairs(bench, exit_code);
  add_bench_checkers(bench, exit_code);
}

}  // namespace bookstore::bench
