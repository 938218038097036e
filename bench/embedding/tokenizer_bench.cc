// Microbenchmark of the tokenizer, with the vocabulary of the embedding model. Usage:
//   build/release/bench/tokenizer_bench [MODEL_FOLDER] [--benchmark_…]
#include <benchmark/benchmark.h>

#include <cstdio>
#include <filesystem>
#include <string>

#include "embedding/loading/model_files.h"
#include "embedding/tokenizer/word_piece.h"

namespace bookstore::embedding {
namespace {

constexpr size_t kIdsMax = 256;

struct Sample {
  const char* name;
  std::string text;
};

std::string repeat(std::string_view text, size_t times) {
  std::string result;
  for (size_t i = 0; i < times; ++i) result += text;
  return result;
}

std::vector<Sample> samples() {
  const std::string book =
      "Moby-Dick; or, The Whale. Herman Melville. A sailor tells how an obsessed captain hunts the "
      "white whale that took his leg. ";
  return {{"query of ten words", "a love story set in the english countryside long ago"},
          {"a book, 31 ids", book},
          {"a book with accents",
           "Les Mis\u00e9rables. Victor Hugo. Un ancien for\u00e7at tente de "
           "mener une vie honn\u00eate, et un inspecteur le poursuit sans "
           "rel\u00e2che \u00e0 travers la France."},
          {"a book in Japanese",
           "\u543e\u8f29\u306f\u732b\u3067\u3042\u308b \u590f\u76ee \u6f31"
           "\u77f3 \u540d\u524d\u306f\u307e\u3060\u7121\u3044\u3002"},
          {"truncated at 256 ids", repeat(book, 9)},
          {"one mebibyte", repeat(book, 1 << 13)},
          {"words of a hundred letters", repeat(repeat("qj", 50) + " ", 3)}};
}

void run(benchmark::State& state, const WordPieceTokenizer& tokenizer, const std::string& text) {
  size_t ids = 0;
  for ([[maybe_unused]] auto _ : state) {
    const auto encoded = tokenizer.encode(text, kIdsMax, SpecialTokens::kAsText);
    ids = encoded.size();
    benchmark::DoNotOptimize(encoded.data());
  }
  state.counters["ids"] = static_cast<double>(ids);
  state.counters["bytes"] = static_cast<double>(text.size());
}

// NOLINTBEGIN(clang-analyzer-cplusplus.NewDeleteLeaks): the library owns its benchmarks.
int main(int argc, char** argv) {
  benchmark::Initialize(&argc, argv);
  const std::filesystem::path folder =
      argc > 1 ? argv[1] : std::filesystem::path(BOOKSTORE_SOURCE_DIR) / ".cache" / "model";
  const auto files = ModelFiles::open(folder);
  const auto tokens = files.ok() ? files->tokens() : files.status();
  if (!tokens.ok()) {
    std::fprintf(stderr, "tokenizer_bench: %s\n", tokens.status().ToString().c_str());
    return 1;
  }
  const WordPieceTokenizer tokenizer(*Vocabulary::make(*tokens));
  const auto texts = samples();
  for (const Sample& sample : texts) {
    benchmark::RegisterBenchmark(sample.name, run, std::cref(tokenizer), std::cref(sample.text));
  }
  benchmark::RunSpecifiedBenchmarks();
  return 0;
}
// NOLINTEND(clang-analyzer-cplusplus.NewDeleteLeaks)

}  // namespace
}  // namespace bookstore::embedding

int main(int argc, char** argv) {
  return bookstore::embedding::main(argc, argv);
}
