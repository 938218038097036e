#include "bench/commands.h"

#include <CLI/CLI.hpp>
#include <memory>

#include "bench/checkout/checkout_bench.h"
#include "bench/checkout/outage_bench.h"
#include "bench/checkout/overload_bench.h"
#include "bench/checkout/peer_bench.h"
#include "bench/checks/fraud_bench.h"
#include "bench/checks/verification_bench.h"
#include "bench/cluster/cluster_bench.h"
#include "bench/embedding/embedding_bench.h"
#include "bench/recommend/recommend_bench.h"
#include "bench/search/generated_catalogue.h"
#include "bench/search/search_bench.h"
#include "cli/command_line.h"
#include "cli/command_summary.h"
#include "platform/state/install_paths.h"
#include "telemetry/log.h"

namespace bookstore::bench {
namespace {

using ExitCode = std::shared_ptr<int>;

void add_state_option(CLI::App& command, std::filesystem::path& state) {
  command.add_option("--state", state, "state folder of the platform")
      ->capture_default_str()
      ->type_name("DIR");
}

void add_generate_catalogue(CLI::App& app, const ExitCode& exit_code) {
  auto titles = std::make_shared<int64_t>(100'000);
  auto seed = std::make_shared<uint64_t>(1);
  CLI::App* const command =
      app.add_subcommand("generate-catalogue", cli::command_summary("generate-catalogue"));
  command->add_option("--titles", *titles, "number of titles")
      ->capture_default_str()
      ->check(CLI::Range(1, 10'000'000));
  command->add_option("--seed", *seed, "random seed; determines the books")->capture_default_str();
  command->callback([=] { *exit_code = print_catalogue(*titles, *seed); });
  command->footer(
      "./bookstore generate-catalogue --titles 100000 > /tmp/large.csv, then ./bookstore import");
}

void add_temporary_platform_options(CLI::App* command,
                                    const std::shared_ptr<BenchOptions>& options) {
  command->add_option("--model", options->model, "embedding model of the temporary platform")
      ->type_name("DIR");
  command->add_flag("--own-model", options->own_model, "allow a model other than the pinned one");
  command->add_flag("--raw-cards", options->raw_cards,
                    "pay with card numbers instead of payment methods");
  command->add_flag("--json", options->as_json, "print JSON; progress goes to stderr");
}

void add_platform_options(CLI::App* command, const std::shared_ptr<BenchOptions>& options) {
  command
      ->add_option("--state", options->state,
                   "measure the sandbox shop in this state folder; the orders remain in it and "
                   "its books are restocked (default: start a temporary platform)")
      ->type_name("DIR");
  add_temporary_platform_options(command, options);
}

void add_bench_checkout(CLI::App& bench, const ExitCode& exit_code) {
  auto options = std::make_shared<BenchOptions>();
  CLI::App* const command =
      bench.add_subcommand("checkout", "Measure checkout latency and cost under open-loop load.");
  add_platform_options(command, options);
  CLI::Option* const rate =
      command->add_option("--rate", options->rate_per_s, "offered load in orders per second")
          ->capture_default_str()
          ->check(cli::real_range(0.1, 100'000))
          ->type_name("R");
  CLI::Option* const seconds =
      command->add_option("--seconds", options->load_s, "duration of the measurement")
          ->capture_default_str()
          ->check(CLI::Range(1, 86'400))
          ->type_name("S");
  command->add_option("--warm-up", options->warm_up_s, "seconds of unmeasured load at the start")
      ->capture_default_str()
      ->check(CLI::Range(0, 3'600))
      ->type_name("S");
  command
      ->add_option("--orchestrators-urls", options->orchestrators,
                   "orchestrators to call, round-robin (default: all of the platform)")
      ->delimiter(',')
      ->type_name("URL,…");
  command->add_option("--connections", options->connections_max, "maximum number of connections")
      ->capture_default_str()
      ->check(CLI::Range(1, 10'000));
  command->add_option("--seed", options->seed, "random seed for the choice of books")
      ->capture_default_str();
  command->add_flag("--check-causality", options->check_causality,
                    "afterwards, check the vector clocks in every order's timeline");
  command->add_option("--timelines", options->timelines, "also write the timelines as a ShiViz log")
      ->type_name("FILE");
  auto peer_options = std::make_shared<PeerOptions>();
  CLI::Option* const peer = command->add_flag("--peer")
                                ->description("compare the saturated shop with pgbench")
                                ->disable_flag_override()
                                ->excludes(rate);
  command->add_option("--pairs", peer_options->pairs, "pairs of runs")
      ->capture_default_str()
      ->check(CLI::Range(1, 100))
      ->needs(peer);
  command
      ->add_option("--clients", peer_options->clients,
                   "concurrent checkouts that saturate the shop")
      ->capture_default_str()
      ->check(CLI::Range(1, 1'000))
      ->needs(peer);
  command->callback([=] {
    if (*peer && !*seconds) options->load_s = kPeerRunS;
    *exit_code = *peer ? bench_peer(*options, *peer_options) : bench_checkout(*options);
  });
  command->footer(
      "Latency is measured from each order's scheduled start, which avoids coordinated omission.\n"
      "Each order is a new shopper buying one copy. Books that are low on stock are restocked\n"
      "through an import. Outcomes are polled from the order rows five times per second.\n"
      "The response time includes the authorisation and the Raft commit.\n"
      "The account of one order lists WAL and stored bytes by table and index, commits and RPCs.\n"
      "It includes background writes. The figures by table need the embedded database, and stored\n"
      "bytes a temporary platform.\n"
      "--peer alternates pgbench (TPC-B-like, scale 10, 16 clients, prepared statements) with the\n"
      "shop under closed-loop load, by default for 10 seconds each, and prints the median ratio "
      "of\n"
      "completed orders to transactions. pgbench uses a temporary database on the same server.\n"
      "Exit code: 0 if all invariants hold, 1 on error, 2 if an invariant is violated.");
}

void add_bench_overload(CLI::App& bench, const ExitCode& exit_code) {
  auto options = std::make_shared<BenchOptions>(BenchOptions{.load_s = 15});
  CLI::App* const command = bench.add_subcommand(
      "overload", "Measure goodput and recovery at five times the peak throughput.");
  add_platform_options(command, options);
  command->add_option("--seconds", options->load_s, "duration of each of the three phases")
      ->capture_default_str()
      ->check(CLI::Range(3, 3'600))
      ->type_name("S");
  command->callback([=] { *exit_code = bench_overload(*options); });
  command->footer(
      "Finds the peak throughput, then offers 70 %, 500 % and 70 % of it with the load generator\n"
      "of 'bench checkout'. The platform has recovered after two consecutive seconds in which all\n"
      "orders are accepted and p99 is at most twice the baseline. Takes about two minutes.\n"
      "Exit code: 0 if all invariants hold, 1 on error, 2 if an invariant is violated.");
}

void add_bench_outage(CLI::App& bench, const ExitCode& exit_code) {
  auto options = std::make_shared<BenchOptions>(BenchOptions{.load_s = 10});
  CLI::App* const command =
      bench.add_subcommand("outage", "Measure checkout latency while a service is down or hangs.");
  add_temporary_platform_options(command, options);
  command->add_option("--seconds", options->load_s, "duration of each of the ten runs")
      ->capture_default_str()
      ->check(CLI::Range(1, 3'600))
      ->type_name("S");
  command->callback([=] { *exit_code = bench_outage(*options); });
  command->footer(
      "Starts a temporary platform and offers 100 orders per second in five pairs of runs: one\n"
      "healthy, one with suggestions killed. Then posts mistyped cards while fraud detection and\n"
      "suggestions are frozen; checkout should reject them at once and cancel the pending calls.\n"
      "Takes about three minutes.\n"
      "Exit code: 0 if all invariants hold, 1 on error, 2 if an invariant is violated.");
}

void add_bench_verification(CLI::App& bench, const ExitCode& exit_code) {
  auto options = std::make_shared<BenchVerificationOptions>();
  CLI::App* const command = bench.add_subcommand(
      "verification", "Measure the card check and the service's throughput on one core.");
  command->add_option("--seconds", options->seconds, "duration of the measurement")
      ->capture_default_str()
      ->check(CLI::Range(1, 3'600))
      ->type_name("S");
  command->add_option("--in-flight", options->in_flight, "number of concurrent orders")
      ->capture_default_str()
      ->check(CLI::Range(1, 10'000));
  command->add_flag("--json", options->as_json, "print JSON");
  command->callback([=] { *exit_code = bench_verification(*options); });
  command->footer(
      "The service runs on the first core and the closed-loop load on the second. Each order "
      "makes\n"
      "two gRPC calls over TCP (Init, CheckCard), with vector clocks.");
}

void add_bench_fraud(CLI::App& bench, const ExitCode& exit_code) {
  auto options = std::make_shared<BenchFraudOptions>();
  CLI::App* const command =
      bench.add_subcommand("fraud", "Measure fraud scoring latency under open-loop load.");
  command->add_option("--rate", options->rate_per_s, "offered load in orders per second")
      ->capture_default_str()
      ->check(cli::real_range(0.1, 100'000))
      ->type_name("R");
  command->add_option("--seconds", options->seconds, "duration of the measurement")
      ->capture_default_str()
      ->check(CLI::Range(1, 3'600))
      ->type_name("S");
  command
      ->add_option("--database", options->database,
                   "libpq URL of the attempt history (default: a temporary database)")
      ->type_name("URL");
  command->add_flag("--json", options->as_json, "print JSON");
  command->callback([=] { *exit_code = bench_fraud(*options); });
  command->footer(
      "The service runs on the first core, the load and the database on the others. Orders come\n"
      "from 20,000 returning shoppers in 4,000 networks. Every attempt is written to PostgreSQL.");
}

void add_bench_embedding(CLI::App& bench, const ExitCode& exit_code) {
  auto options = std::make_shared<BenchEmbeddingOptions>();
  options->catalogue = platform::project_root() / "data/catalogue.csv";
  options->peer_work = platform::project_root() / ".cache/embedding-peer";
  CLI::App* const command = bench.add_subcommand(
      "embedding", "Measure embedding speed, optionally against other libraries.");
  command->add_option("--threads", options->threads, "number of threads and of CPUs")
      ->capture_default_str()
      ->check(CLI::Range(1, 1'024))
      ->type_name("N");
  command->add_option("--precision", options->precision, "measure only this one (default: both)")
      ->check(CLI::IsMember({"fp32", "int8"}))
      ->type_name("fp32|int8");
  command->add_option("--rounds", options->rounds, "number of rounds; each runs every engine")
      ->capture_default_str()
      ->check(CLI::Range(1, 1'000))
      ->type_name("N");
  command->add_option("--seed", options->seed, "random seed for the mixed texts and the queries")
      ->capture_default_str();
  command->add_option("--catalogue", options->catalogue, "catalogue to take the input texts from")
      ->capture_default_str()
      ->check(CLI::ExistingFile)
      ->type_name("FILE.csv");
  command->add_option("--model", options->model, "folder of a sentence-transformers model")
      ->required()
      ->check(CLI::ExistingDirectory)
      ->type_name("DIR");
  command->add_flag("--own-model", options->own_model, "allow a model other than the pinned one");
  command
      ->add_option("--peer-python", options->peer_python,
                   "Python interpreter with the baselines, sentence-transformers and ONNX Runtime")
      ->check(CLI::ExistingFile)
      ->type_name("FILE");
  command->add_flag("--json", options->as_json, "print JSON; progress goes to stderr");
  command->callback([=] { *exit_code = bench_embedding(*options); });
  command->footer(
      "'./bookstore bench embedding --peer' installs both baselines in a virtual environment "
      "under\n"
      ".cache (several GB) and passes --peer-python. All engines use the same texts, CPUs and\n"
      "thread count. Times include tokenization. The baselines pad batches of 32 texts.\n"
      "Exit code: 0 on success, 1 on error, 2 if the engines' vectors differ.");
}

void add_bench_search(CLI::App& bench, const ExitCode& exit_code) {
  auto options = std::make_shared<BenchSearchOptions>();
  CLI::App* const command = bench.add_subcommand(
      "search", "Measure search ranking quality or, with --scale, recall and latency.");
  add_state_option(*command, options->state);
  command->add_option("--database", options->database, "libpq URL of the database to search")
      ->type_name("URL");
  command->add_option("--url", options->url, "address of the shop; required with --database")
      ->type_name("URL");
  command
      ->add_option("--queries", options->queries,
                   "labelled queries (repeatable; default: bench/search/queries.tsv)")
      ->check(CLI::ExistingFile)
      ->type_name("FILE.tsv");
  command->add_option("--plot", options->plot, "write a chart of the ranking quality")
      ->type_name("FILE.svg");
  command
      ->add_option("--multilingual-model", options->multilingual_model,
                   "folder of the multilingual model (default: the platform's, if any)")
      ->check(CLI::ExistingDirectory)
      ->type_name("DIR");
  command->add_option("--model", options->model, "folder of a sentence-transformers model")
      ->check(CLI::ExistingDirectory)
      ->type_name("DIR");
  command->add_flag("--own-model", options->own_model, "allow a model other than the pinned one");
  command->add_option("--precision", options->precision, "fp32 or int8 (default: the platform's)");
  command->add_flag("--scale", options->scale, "measure latency, and recall against exact search");
  command->add_flag("--crossover", options->crossover,
                    "find the number of vectors at which the index beats exact search");
  command->add_option("--clients", options->clients, "concurrent clients, with --scale")
      ->capture_default_str()
      ->check(CLI::Range(1, 64));
  command->add_option("--seconds", options->seconds, "duration of each run, with --scale")
      ->capture_default_str()
      ->check(CLI::Range(1, 3'600));
  command->add_option("--seed", options->seed, "random seed for sampling")->capture_default_str();
  command->add_flag("--json", options->as_json, "print JSON");
  command->callback([=] { *exit_code = bench_search(*options); });
  command->footer(
      "Searches a running platform through GET /v1/books, and prints its nDCG@10 beside that of\n"
      "keyword search alone and each model alone. After 'up --multilingual' it includes that "
      "model.\n"
      "Each line of a query file has three fields, separated by tabs: a kind, the query, and "
      "either\n"
      "'BOOK_ID=GRADE ...' (3 the intended book, 2 relevant, 1 related) or 'none' if the search\n"
      "should find nothing. Two-letter kinds other than 'en' are also reported together as "
      "'foreign'.\n"
      "Every book id must be in the catalogue. The row 'test half' is every other query of each\n"
      "kind, starting with the first, so that you can tune on the rest.\n"
      "--scale needs a large catalogue (generate-catalogue, import) and uses only --model.\n"
      "Exit code: 0 on success, 1 on error.\n\n"
      "Example:\n"
      "  ./bookstore bench search --queries bench/search/multilingual.tsv --plot search.svg");
}

void add_bench(CLI::App& app, const ExitCode& exit_code) {
  CLI::App* const command = app.add_subcommand("bench", cli::command_summary("bench"));
  command->require_subcommand(1);
  add_bench_checkout(*command, exit_code);
  add_bench_overload(*command, exit_code);
  add_bench_outage(*command, exit_code);
  add_bench_search(*command, exit_code);
  add_bench_recommend(*command, *exit_code);
  add_bench_embedding(*command, exit_code);
  add_bench_verification(*command, exit_code);
  add_bench_fraud(*command, exit_code);
  add_bench_cluster(*command, exit_code);
  command->footer("See also './bookstore bench raft --help', which is a separate program.");
}

}  // namespace

int run(int argc, const char* const* argv) {
  // Commands print their own errors, so library warnings are suppressed.
  telemetry::init_log("bookstore", telemetry::Level::kError);
  CLI::App app("Benchmarks. './bookstore --help' lists all commands.", "bookstore");
  app.require_subcommand(1);
  const auto exit_code = std::make_shared<int>(0);
  add_bench(app, exit_code);
  add_generate_catalogue(app, exit_code);
  return cli::run_command_line(app, argc, argv, *exit_code);
}

}  // namespace bookstore::bench
