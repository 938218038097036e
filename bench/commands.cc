#include "bench/commands.h"

#include <CLI/CLI.hpp>
#include <memory>

#include "bench/checkout/checkout_bench.h"
#include "bench/checkout/outage_bench.h"
#include "bench/checkout/overload_bench.h"
#include "bench/checks/fraud_bench.h"
#include "bench/checks/verification_bench.h"
#include "bench/clocks/clock_commands.h"
#include "bench/cluster/cluster_bench.h"
#include "bench/embedding/embedding_bench.h"
#include "bench/recommend/recommend_bench.h"
#include "bench/search/generated_catalogue.h"
#include "bench/search/search_bench.h"
#include "cli/command_summary.h"
#include "platform/state/install_paths.h"
#include "telemetry/log.h"

namespace bookstore::bench {
namespace {

using ExitCode = std::shared_ptr<int>;

void add_state(CLI::App& command, std::filesystem::path& state) {
  command.add_option("--state", state, "where the platform keeps its data")
      ->capture_default_str()
      ->type_name("DIR");
}

void add_generate_catalogue(CLI::App& app, const ExitCode& exit_code) {
  auto titles = std::make_shared<int64_t>(100'000);
  auto seed = std::make_shared<uint64_t>(1);
  CLI::App* const command =
      app.add_subcommand("generate-catalogue", cli::command_summary("generate-catalogue"));
  command->add_option("--titles", *titles, "how many")
      ->capture_default_str()
      ->check(CLI::Range(1, 10'000'000));
  command->add_option("--seed", *seed, "the same seed gives the same books")->capture_default_str();
  command->callback([=] { *exit_code = print_catalogue(*titles, *seed); });
  command->footer(
      "./bookstore generate-catalogue --titles 100000 > /tmp/large.csv, then ./bookstore import");
}

void add_own_platform(CLI::App* command, const std::shared_ptr<BenchOptions>& options) {
  command->add_option("--model", options->model, "for a platform of its own")->type_name("DIR");
  command->add_flag("--own-model", options->own_model, "the model is not the pinned one");
  command->add_flag("--json", options->as_json, "for programs; progress goes to stderr");
}

void add_benched_platform(CLI::App* command, const std::shared_ptr<BenchOptions>& options) {
  command
      ->add_option("--state", options->state,
                   "measure the platform that runs there: its orders stay, its books are restocked "
                   "(default: one of its own, in a temporary folder)")
      ->type_name("DIR");
  add_own_platform(command, options);
}

void add_bench_checkout(CLI::App& bench, const ExitCode& exit_code) {
  auto options = std::make_shared<BenchOptions>();
  CLI::App* const command =
      bench.add_subcommand("checkout", "Post orders at a steady rate and measure what they take.");
  add_benched_platform(command, options);
  command->add_option("--rate", options->rate_per_s, "orders a second, started on time")
      ->capture_default_str()
      ->check(CLI::Range(0.1, 100'000.0))
      ->type_name("R");
  command->add_option("--seconds", options->load_s, "for how long")
      ->capture_default_str()
      ->check(CLI::Range(1, 86'400))
      ->type_name("S");
  command->add_option("--warm-up", options->warm_up_s, "seconds before it that are not measured")
      ->capture_default_str()
      ->check(CLI::Range(0, 3'600))
      ->type_name("S");
  command
      ->add_option("--orchestrators-urls", options->orchestrators,
                   "where to post, in turn (default: every orchestrator of the platform)")
      ->delimiter(',')
      ->type_name("URL,…");
  command->add_option("--connections", options->connections_max, "at most as many at once")
      ->capture_default_str()
      ->check(CLI::Range(1, 10'000));
  command->add_option("--seed", options->seed, "decides which books are ordered")
      ->capture_default_str();
  command->add_flag("--check-causality", options->check_causality,
                    "then read every order's timeline and check its vector clocks");
  command->add_option("--timelines", options->timelines, "and write them all as a ShiViz log")
      ->type_name("FILE");
  command->callback([=] { *exit_code = bench_checkout(*options); });
  command->footer(
      "Every order has its intended start and its time counts from there, so a platform that\n"
      "stalls is charged with all orders of the stall. Each is a shopper who was never here, "
      "buying\n"
      "one copy; books that are short are restocked as an import does. Ends are read from the "
      "order\n"
      "rows, five times a second. Exit code 0: measured, and every invariant holds; 2: one is "
      "broken.");
}

void add_bench_overload(CLI::App& bench, const ExitCode& exit_code) {
  auto options = std::make_shared<BenchOptions>(BenchOptions{.load_s = 15});
  CLI::App* const command =
      bench.add_subcommand("overload", "Offer five times as many orders as can be completed.");
  add_benched_platform(command, options);
  command->add_option("--seconds", options->load_s, "before the flood, of it, and after it")
      ->capture_default_str()
      ->check(CLI::Range(3, 3'600))
      ->type_name("S");
  command->callback([=] { *exit_code = bench_overload(*options); });
  command->footer(
      "It finds the most orders a second that the platform completes, then offers 70 % of that,\n"
      "500 %, and 70 % again, as 'bench checkout' does. Normal again: two seconds in a row with\n"
      "everybody accepted and at most twice the p99 of before. About two minutes.\n"
      "Exit code 0: measured, and every invariant holds; 2: one is broken.");
}

void add_bench_outage(CLI::App& bench, const ExitCode& exit_code) {
  auto options = std::make_shared<BenchOptions>(BenchOptions{.load_s = 10});
  CLI::App* const command =
      bench.add_subcommand("outage", "What shoppers pay for a service that is dead or hangs.");
  add_own_platform(command, options);
  command->add_option("--seconds", options->load_s, "of each of the ten runs")
      ->capture_default_str()
      ->check(CLI::Range(1, 3'600))
      ->type_name("S");
  command->callback([=] { *exit_code = bench_outage(*options); });
  command->footer(
      "On a platform of its own: 100 orders a second with all well and with suggestions killed, "
      "five\n"
      "times in turn. Then mistyped cards while fraud detection and suggestions are frozen: "
      "nobody\n"
      "should wait for those, and their calls should be cancelled. About three minutes.\n"
      "Exit code 0: measured, and every invariant holds; 2: one is broken.");
}

void add_bench_verification(CLI::App& bench, const ExitCode& exit_code) {
  auto options = std::make_shared<BenchVerificationOptions>();
  CLI::App* const command = bench.add_subcommand(
      "verification", "What a card check costs, and how many calls a service on one core answers.");
  command->add_option("--seconds", options->seconds, "for how long")
      ->capture_default_str()
      ->check(CLI::Range(1, 3'600))
      ->type_name("S");
  command->add_option("--in-flight", options->in_flight, "orders going on at once")
      ->capture_default_str()
      ->check(CLI::Range(1, 10'000));
  command->add_flag("--json", options->as_json, "for programs");
  command->callback([=] { *exit_code = bench_verification(*options); });
  command->footer(
      "The service runs on the first core, the load on the second; each order is Init, the "
      "billing\n"
      "check and the card check, over gRPC on a real socket, with vector clocks as in a checkout.");
}

void add_bench_fraud(CLI::App& bench, const ExitCode& exit_code) {
  auto options = std::make_shared<BenchFraudOptions>();
  CLI::App* const command = bench.add_subcommand(
      "fraud", "How long a score takes at a steady rate, counters and their history on.");
  command->add_option("--rate", options->rate_per_s, "orders a second, started on time")
      ->capture_default_str()
      ->check(CLI::Range(0.1, 100'000.0))
      ->type_name("R");
  command->add_option("--seconds", options->seconds, "for how long")
      ->capture_default_str()
      ->check(CLI::Range(1, 3'600))
      ->type_name("S");
  command
      ->add_option("--database", options->database,
                   "the history's PostgreSQL (libpq URL); default: a throw-away one")
      ->type_name("URL");
  command->add_flag("--json", options->as_json, "for programs");
  command->callback([=] { *exit_code = bench_fraud(*options); });
  command->footer(
      "The service runs on the first core, load and database on the others; 20,000 shoppers come\n"
      "back from 4,000 networks, and every attempt is written through to PostgreSQL.");
}

void add_bench_recommend(CLI::App& bench, const ExitCode& exit_code) {
  auto options = std::make_shared<BenchRecommendOptions>();
  CLI::App* const command = bench.add_subcommand(
      "recommend", "Compare recommendations on a made-up history of purchases.");
  command->add_option("--model", options->model, "a sentence-transformers folder")
      ->required()
      ->check(CLI::ExistingDirectory)
      ->type_name("DIR");
  command->add_flag("--own-model", options->own_model, "the model is not the pinned one");
  command->add_option("--seed", options->seed, "of the history; the weights were chosen on 1 and 3")
      ->capture_default_str();
  command
      ->add_option("--loyalty", options->loyalty,
                   "the share of purchases that follow an author; the rest of it becomes whim")
      ->capture_default_str()
      ->check(CLI::Range(0.0, 0.3))
      ->type_name("SHARE");
  command->add_flag("--weigh", options->weigh,
                    "ours with other weights, on the validation slice alone");
  command->add_flag("--json", options->as_json, "for programs; progress goes to stderr");
  command->callback([=] { *exit_code = bench_recommend(*options); });
  command->footer(
      "2,000 titles and 20,000 buyers over two years; how they choose is in\n"
      "bench/recommend/purchase_history.h. All is learned from before the last 13 weeks, which "
      "are\n"
      "asked about once; parameters are chosen on the 13 weeks before those. Recall, nDCG, "
      "coverage\n"
      "and intra-list distance of the first 20, with 95 % bootstrap intervals. Needs no platform;\n"
      "some minutes of one core. Exit code 0: measured; 1: not.");
}

void add_bench_embedding(CLI::App& bench, const ExitCode& exit_code) {
  auto options = std::make_shared<BenchEmbeddingOptions>();
  options->catalogue = platform::project_root() / "data/catalogue.csv";
  options->peer_work = platform::project_root() / ".cache/embedding-peer";
  CLI::App* const command = bench.add_subcommand(
      "embedding", "How fast texts become vectors, here and with the libraries others use.");
  command->add_option("--threads", options->threads, "threads, and processors to run on")
      ->capture_default_str()
      ->check(CLI::Range(1, 1'024))
      ->type_name("N");
  command->add_option("--precision", options->precision, "one alone (default: both)")
      ->check(CLI::IsMember({"fp32", "int8"}))
      ->type_name("fp32|int8");
  command->add_option("--rounds", options->rounds, "measured rounds; engines take turns in each")
      ->capture_default_str()
      ->check(CLI::Range(1, 1'000))
      ->type_name("N");
  command->add_option("--seed", options->seed, "decides the mixed texts and the queries")
      ->capture_default_str();
  command
      ->add_option("--catalogue", options->catalogue, "whose books and words the texts are made of")
      ->capture_default_str()
      ->check(CLI::ExistingFile)
      ->type_name("FILE.csv");
  command->add_option("--model", options->model, "a sentence-transformers folder")
      ->required()
      ->check(CLI::ExistingDirectory)
      ->type_name("DIR");
  command->add_flag("--own-model", options->own_model, "the model is not the pinned one");
  command
      ->add_option("--peer-python", options->peer_python,
                   "compare with sentence-transformers and ONNX Runtime of this interpreter")
      ->check(CLI::ExistingFile)
      ->type_name("FILE");
  command->add_flag("--json", options->as_json, "for programs; progress goes to stderr");
  command->callback([=] { *exit_code = bench_embedding(*options); });
  command->footer(
      "./bookstore bench embedding --peer makes a virtual environment with both libraries under\n"
      ".cache (some GB) and gives --peer-python. All engines get the same texts, processors and\n"
      "number of threads, tokenising included; theirs are padded in batches of 32 of one length.\n"
      "Exit code 0: measured; 2: vectors that should be equal are not.");
}

void add_bench_search(CLI::App& bench, const ExitCode& exit_code) {
  auto options = std::make_shared<BenchSearchOptions>();
  CLI::App* const command = bench.add_subcommand(
      "search", "How well searches rank, or with --scale what they miss and take.");
  add_state(*command, options->state);
  command->add_option("--database", options->database, "ask this PostgreSQL (libpq URL)")
      ->type_name("URL");
  command
      ->add_option("--questions", options->questions,
                   "labelled questions (default: bench/search/questions.tsv)")
      ->check(CLI::ExistingFile)
      ->type_name("FILE.tsv");
  command->add_option("--model", options->model, "a sentence-transformers folder")
      ->check(CLI::ExistingDirectory)
      ->type_name("DIR");
  command->add_flag("--own-model", options->own_model, "the model is not the pinned one");
  command->add_option("--precision", options->precision, "fp32 or int8 (default: the platform's)");
  command->add_flag("--scale", options->scale, "recall against comparing all, and latency");
  command->add_flag("--crossover", options->crossover,
                    "from how many vectors on the index is quicker than comparing all");
  command->add_option("--clients", options->clients, "that ask at once, with --scale")
      ->capture_default_str()
      ->check(CLI::Range(1, 64));
  command->add_option("--seconds", options->seconds, "of each load, with --scale")
      ->capture_default_str()
      ->check(CLI::Range(1, 3'600));
  command->add_option("--seed", options->seed, "of the samples")->capture_default_str();
  command->add_flag("--json", options->as_json, "for programs");
  command->callback([=] { *exit_code = bench_search(*options); });
  command->footer(
      "It asks the catalogue that is there, which must have its vectors: the sample catalogue for\n"
      "the labelled questions, a large one (generate-catalogue, import) for --scale. Every second\n"
      "question of a kind is for tuning; the other half is what counts. Intervals hold 95 %.");
}

void add_bench(CLI::App& app, const ExitCode& exit_code) {
  CLI::App* const command = app.add_subcommand("bench", cli::command_summary("bench"));
  command->require_subcommand(1);
  add_bench_checkout(*command, exit_code);
  add_bench_overload(*command, exit_code);
  add_bench_outage(*command, exit_code);
  add_bench_search(*command, exit_code);
  add_bench_recommend(*command, exit_code);
  add_bench_embedding(*command, exit_code);
  add_bench_verification(*command, exit_code);
  add_bench_fraud(*command, exit_code);
  add_clock_benches(*command, exit_code);
  add_bench_cluster(*command, exit_code);
  command->footer("See also './bookstore bench raft --help', which is a separate program.");
}

}  // namespace

int run(int argc, const char* const* argv) {
  // A command says in its own words what went wrong; warnings of the libraries are for services.
  telemetry::init_log("bookstore", telemetry::Level::kError);
  CLI::App app("Benchmarks. './bookstore --help' lists all commands.", "bookstore");
  app.require_subcommand(1);
  const auto exit_code = std::make_shared<int>(0);
  add_bench(app, exit_code);
  add_generate_catalogue(app, exit_code);
  CLI11_PARSE(app, argc, argv);
  return *exit_code;
}

}  // namespace bookstore::bench
