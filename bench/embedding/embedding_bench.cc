#include "bench/embedding/embedding_bench.h"

#include <sched.h>

#include <algorithm>
#include <chrono>
#include <cmath>
#include <cstdio>
#include <functional>
#include <memory>
#include <numeric>
#include <optional>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "base/status.h"
#include "bench/embedding/embedding_peer.h"
#include "bench/embedding/embedding_texts.h"
#include "embedding/bulk.h"
#include "embedding/model.h"
#include "json/json.h"
#include "platform/state/install_paths.h"
#include "terminal/console.h"

namespace bookstore::bench {
namespace {

using embedding::Model;
using embedding::Precision;
using Texts = std::vector<std::string>;

constexpr int kExitVectorsDiffer = 2;
constexpr size_t kMixedTexts = 128, kMixedTokensMin = 5, kMixedTokensMax = 250;
constexpr size_t kQueries = 40, kQueryWords = 10;
constexpr size_t kComparedTexts = 16;
constexpr double kCosineMin = 0.99999;

double seconds_of(const std::function<void()>& work) {
  const auto start = std::chrono::steady_clock::now();
  work();
  return std::chrono::duration<double>(std::chrono::steady_clock::now() - start).count();
}

// An implementation under test: ours at one precision, or a baseline library.
struct Engine {
  struct Run {
    double seconds;
    std::vector<std::vector<float>> vectors;  // Only the first `vectors_max`.
  };
  std::string name;
  std::function<absl::StatusOr<Run>(const Texts&, size_t vectors_max)> encode;
};

struct Workload {
  std::string name;
  Texts texts;
  bool one_by_one;  // True: one call per text, like queries. False: one call for all.
  size_t tokens = 0;
};

// Timings of one workload, indexed by engine and then by call.
struct Result {
  const Workload* workload;
  std::vector<std::vector<double>> seconds;
};

double quantile(std::vector<double> values, double fraction) {
  std::sort(values.begin(), values.end());
  return values[static_cast<size_t>(
      std::lround(fraction * static_cast<double>(values.size() - 1)))];
}

// Pins this thread, and the threads and processes that it starts later, to the first `count`
// available CPUs.
absl::Status pin_to_cpus(int count) {
  cpu_set_t available, wanted;
  CPU_ZERO(&available);
  CPU_ZERO(&wanted);
  if (::sched_getaffinity(0, sizeof available, &available) != 0) {
    return absl::ErrnoToStatus(errno, "cannot read the CPU affinity");
  }
  if (CPU_COUNT(&available) < count) {
    return absl::InvalidArgumentError(absl::StrCat("--threads ", count, " exceeds the ",
                                                   CPU_COUNT(&available), " available CPUs"));
  }
  for (int cpu = 0; CPU_COUNT(&wanted) < count; ++cpu) {
    if (CPU_ISSET(cpu, &available)) CPU_SET(cpu, &wanted);
  }
  if (::sched_setaffinity(0, sizeof wanted, &wanted) != 0) {
    return absl::ErrnoToStatus(errno, "cannot set the CPU affinity");
  }
  return absl::OkStatus();
}

class Bench {
 public:
  Bench(const BenchEmbeddingOptions& options, terminal::Console& console)
      : options_(options), console_(console), random_(options.seed) {}

  absl::Status run() {
    BOOKSTORE_RETURN_IF_ERROR(pin_to_cpus(options_.threads));
    BOOKSTORE_RETURN_IF_ERROR(load_ours());
    BOOKSTORE_RETURN_IF_ERROR(make_workloads());
    if (!options_.peer_python.empty()) BOOKSTORE_RETURN_IF_ERROR(load_peer());
    BOOKSTORE_RETURN_IF_ERROR(compare());
    for (const Workload& workload : workloads_) results_.push_back({&workload, {}});
    for (Result& result : results_) result.seconds.resize(engines_.size());
    // Round 0 is the warm-up. Engines are interleaved within a round, so that background load
    // affects all of them alike.
    for (int round = 0; round <= options_.rounds; ++round) {
      for (Result& result : results_) BOOKSTORE_RETURN_IF_ERROR(measure(result, round > 0));
      console_.progress({"rounds", static_cast<uint64_t>(round),
                         static_cast<uint64_t>(options_.rounds), elapsed_ms()});
    }
    return absl::OkStatus();
  }

  void print_table() const;
  std::string json() const;
  bool same_vectors() const { return same_vectors_; }

 private:
  base::DurationMs elapsed_ms() const {
    return std::chrono::duration_cast<std::chrono::milliseconds>(std::chrono::steady_clock::now() -
                                                                 start_)
        .count();
  }

  absl::Status load_ours() {
    for (const Precision precision : {Precision::kFloat32, Precision::kInt8}) {
      const std::string name(embedding::to_string(precision));
      if (!options_.precision.empty() && options_.precision != name) continue;
      BOOKSTORE_ASSIGN_OR_RETURN(
          auto loaded, embedding::load_chosen({options_.model, options_.own_model, "", name}));
      models_.push_back(std::make_unique<Model>(std::move(loaded)));
      const Model* const model = models_.back().get();
      engines_.push_back({"ours " + name, [this, model](const Texts& texts, size_t vectors_max) {
                            return encode_ours(*model, texts, vectors_max);
                          }});
    }
    return absl::OkStatus();
  }

  absl::StatusOr<Engine::Run> encode_ours(const Model& model, const Texts& texts,
                                          size_t vectors_max) {
    absl::StatusOr<std::vector<std::vector<float>>> vectors;
    const double seconds = seconds_of([&] {
      if (texts.size() == 1) {
        vectors = {{model.encode(texts.front())}};
      } else {
        vectors = embedding::encode_all(model, texts, static_cast<size_t>(options_.threads));
      }
    });
    if (!vectors.ok()) return vectors.status();
    vectors->resize(std::min(vectors_max, vectors->size()));
    return Engine::Run{seconds, *std::move(vectors)};
  }

  absl::Status load_peer() {
    console_.line("loading sentence-transformers and ONNX Runtime …");
    BOOKSTORE_ASSIGN_OR_RETURN(auto peer, EmbeddingPeer::start({.python = options_.peer_python,
                                                                .script = platform::project_root() /
                                                                          "tools/embedding_peer.py",
                                                                .model = options_.model,
                                                                .work = options_.peer_work,
                                                                .threads = options_.threads}));
    peer_.emplace(std::move(peer));
    for (const std::string name : {"torch", "onnxruntime"}) {
      engines_.push_back(
          {name,
           [this, name](const Texts& texts, size_t vectors_max) -> absl::StatusOr<Engine::Run> {
             auto response = peer_->encode(name, texts, vectors_max);
             if (!response.ok()) return response.status();
             return Engine::Run{response->seconds, std::move(response->vectors)};
           }});
    }
    return absl::OkStatus();
  }

  absl::Status make_workloads() {
    const Model& model = *models_.front();
    const auto count_tokens = [&](const std::string& word) {
      return model.tokenize(word).size() - 2;
    };
    BOOKSTORE_ASSIGN_OR_RETURN(const Texts catalogue, catalogue_texts(options_.catalogue));
    workloads_.push_back({"catalogue", catalogue, false});
    workloads_.push_back({"mixed 5-250",
                          mixed_texts(catalogue, kMixedTexts, kMixedTokensMin, kMixedTokensMax,
                                      count_tokens, random_),
                          false});
    workloads_.push_back(
        {"10-word query", word_runs(catalogue, kQueries, kQueryWords, random_), true});
    for (Workload& workload : workloads_) {
      for (const std::string& text : workload.texts) {
        workload.tokens += model.tokenize(text).size();
      }
    }
    return absl::OkStatus();
  }

  // Checks correctness by comparing every engine's vectors with those of the first engine.
  absl::Status compare() {
    const Texts& all = workloads_[1].texts;
    const Texts texts(all.begin(), all.begin() + static_cast<ptrdiff_t>(kComparedTexts));
    std::vector<std::vector<float>> wanted;
    for (const Engine& engine : engines_) {
      BOOKSTORE_ASSIGN_OR_RETURN(auto run, engine.encode(texts, texts.size()));
      if (wanted.empty()) wanted = run.vectors;
      double cosine_min = 1;
      for (size_t i = 0; i < wanted.size(); ++i) {
        cosine_min = std::min(cosine_min, std::inner_product(wanted[i].begin(), wanted[i].end(),
                                                             run.vectors[i].begin(), 0.0));
      }
      cosines_.push_back(cosine_min);
      if (engine.name != "ours int8" && engines_.front().name == "ours fp32") {
        same_vectors_ = same_vectors_ && cosine_min >= kCosineMin;
      }
    }
    return absl::OkStatus();
  }

  absl::Status measure(Result& result, bool record) {
    const Workload& workload = *result.workload;
    for (size_t engine = 0; engine < engines_.size(); ++engine) {
      const size_t calls = workload.one_by_one ? workload.texts.size() : 1;
      for (size_t call = 0; call < calls; ++call) {
        const Texts one = workload.one_by_one ? Texts{workload.texts[call]} : Texts{};
        BOOKSTORE_ASSIGN_OR_RETURN(
            const auto run, engines_[engine].encode(workload.one_by_one ? one : workload.texts, 0));
        if (record) result.seconds[engine].push_back(run.seconds);
      }
    }
    return absl::OkStatus();
  }

  const BenchEmbeddingOptions& options_;
  terminal::Console& console_;
  base::SeededRandom random_;
  const std::chrono::steady_clock::time_point start_ = std::chrono::steady_clock::now();
  std::vector<std::unique_ptr<const Model>> models_;
  std::optional<EmbeddingPeer> peer_;
  std::vector<Engine> engines_;
  std::vector<Workload> workloads_;
  std::vector<Result> results_;
  std::vector<double> cosines_;  // Minimum cosine to the first engine, per engine.
  bool same_vectors_ = true;
};

// Returns the speedup of the first engine over `engine`, as the ratio of their median times.
std::string ratio(const Result& result, size_t engine) {
  if (engine == 0) return "";
  const double ours = quantile(result.seconds[0], 0.5);
  return absl::StrFormat("%.2f", quantile(result.seconds[engine], 0.5) / ours);
}

void Bench::print_table() const {
  terminal::Console out(stdout);
  std::vector<std::vector<terminal::Cell>> bulk, queries, engines;
  for (const Result& result : results_) {
    const Workload& workload = *result.workload;
    for (size_t i = 0; i < engines_.size(); ++i) {
      const double median = quantile(result.seconds[i], 0.5);
      if (workload.one_by_one) {
        queries.push_back({{workload.name},
                           {engines_[i].name},
                           {absl::StrFormat("%.2f ms", median * 1e3)},
                           {absl::StrFormat("%.2f ms", quantile(result.seconds[i], 0.99) * 1e3)},
                           {ratio(result, i)}});
        continue;
      }
      const double runs_per_s = 1 / median;
      bulk.push_back(
          {{absl::StrCat(workload.name, ", ", workload.texts.size(), " texts of ",
                         workload.tokens / workload.texts.size(), " tokens")},
           {engines_[i].name},
           {absl::StrFormat("%.1f", static_cast<double>(workload.texts.size()) * runs_per_s)},
           {absl::StrFormat("%.0f", static_cast<double>(workload.tokens) * runs_per_s)},
           {absl::StrFormat("%.1f", static_cast<double>(workload.tokens) * runs_per_s *
                                        models_[0]->linear_flops_per_token() / 1e9)},
           {ratio(result, i)}});
    }
  }
  for (size_t i = 0; i < engines_.size(); ++i) {
    engines.push_back({{engines_[i].name},
                       {i < models_.size() ? models_[i]->implementation() : ""},
                       {absl::StrFormat("%.7f", cosines_[i])}});
  }
  const std::string first = engines_[0].name + " speedup";
  out.table({"engine", "implementation", absl::StrCat("min. cosine to ", engines_[0].name)},
            engines);
  out.line("");
  out.table({"texts", "engine", "texts/s", "tokens/s", "GFLOP/s", first}, bulk);
  out.line("");
  out.table({"single-text calls", "engine", "p50", "p99", first}, queries);
  out.line("");
  out.line(absl::StrCat("Medians of ", options_.rounds, " interleaved rounds, ", options_.threads,
                        options_.threads == 1 ? " thread" : " threads",
                        " on as many CPUs; GFLOP/s of the linear layers, ",
                        absl::StrFormat("%.1f", models_[0]->linear_flops_per_token() / 1e6),
                        " MFLOP per token.",
                        peer_ ? absl::StrCat(" ", peer_->versions(), ".") : ""));
}

std::string Bench::json() const {
  json::Array workloads;
  for (const Result& result : results_) {
    const Workload& workload = *result.workload;
    json::Object engines;
    for (size_t i = 0; i < engines_.size(); ++i) {
      const double median = quantile(result.seconds[i], 0.5);
      engines[engines_[i].name] = json::Object{
          {"p50_seconds", median},
          {"p99_seconds", quantile(result.seconds[i], 0.99)},
          {"texts_per_s",
           static_cast<double>(workload.one_by_one ? 1 : workload.texts.size()) / median}};
    }
    workloads.push_back(json::Object{{"name", workload.name},
                                     {"texts", workload.texts.size()},
                                     {"tokens", workload.tokens},
                                     {"call", workload.one_by_one ? "one text" : "all texts"},
                                     {"engines", std::move(engines)}});
  }
  json::Object cosines;
  for (size_t i = 0; i < engines_.size(); ++i) cosines[engines_[i].name] = cosines_[i];
  return json::write(json::Object{{"threads", options_.threads},
                                  {"rounds", options_.rounds},
                                  {"seed", options_.seed},
                                  {"implementation", models_[0]->implementation()},
                                  {"peer", peer_ ? peer_->versions() : ""},
                                  {"min_cosine_to_first", std::move(cosines)},
                                  {"workloads", std::move(workloads)}});
}

}  // namespace

int bench_embedding(const BenchEmbeddingOptions& options) {
  terminal::Console console(stderr);
  Bench bench(options, console);
  const absl::Status status = bench.run();
  console.end_progress();
  if (!status.ok()) return terminal::fail(status);
  if (options.as_json) {
    std::puts(bench.json().c_str());
  } else {
    bench.print_table();
  }
  if (bench.same_vectors()) return 0;
  terminal::fail("the engines produced different vectors");
  return kExitVectorsDiffer;
}

}  // namespace bookstore::bench
