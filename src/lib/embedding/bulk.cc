#include "embedding/bulk.h"

#include <algorithm>
#include <atomic>
#include <cstdint>

#include "embedding/batching.h"

namespace bookstore::embedding {
namespace {

// Number of texts that are tokenized and sorted together. Large enough that each batch holds texts
// of similar length; also bounds the memory for token ids (1 kB per text).
constexpr size_t kWindowTexts = 4096;

// Encodes `texts` into `out` with one job per batch. Returns false if cancelled.
bool encode_window(const Model& model, std::span<const std::string> texts, size_t threads,
                   std::span<std::vector<float>> out,
                   const std::function<bool(size_t)>& on_progress) {
  std::vector<std::vector<TokenId>> ids(texts.size());
  constexpr size_t kTextsPerJob = 64;
  run_jobs((texts.size() + kTextsPerJob - 1) / kTextsPerJob, threads,
           [&](size_t job) {
             const size_t end = std::min(texts.size(), (job + 1) * kTextsPerJob);
             for (size_t i = job * kTextsPerJob; i < end; ++i) ids[i] = model.tokenize(texts[i]);
           },
           [](size_t) { return true; });
  std::vector<size_t> lengths;
  lengths.reserve(ids.size());
  for (const auto& text : ids) lengths.push_back(text.size());
  const auto batches = plan_batches(lengths, kPassTokens);
  std::atomic<size_t> texts_done = 0;
  return run_jobs(
      batches.size(), threads,
      [&](size_t job) {
        std::vector<std::vector<TokenId>> batch_ids;
        for (const size_t index : batches[job]) batch_ids.push_back(std::move(ids[index]));
        auto vectors = model.encode_ids(batch_ids);
        for (size_t i = 0; i < vectors.size(); ++i) out[batches[job][i]] = std::move(vectors[i]);
        texts_done += vectors.size();
      },
      [&](size_t) { return on_progress(texts_done); });
}

}  // namespace

absl::StatusOr<std::vector<std::vector<float>>> encode_all(
    const Model& model, std::span<const std::string> texts, size_t threads,
    const std::function<bool(const BulkProgress&)>& progress) {
  std::vector<std::vector<float>> vectors(texts.size());
  for (size_t first = 0; first < texts.size(); first += kWindowTexts) {
    const size_t count = std::min(kWindowTexts, texts.size() - first);
    const bool completed =
        encode_window(model, texts.subspan(first, count), threads,
                      std::span(vectors).subspan(first, count), [&](size_t done) {
                        return progress == nullptr || progress({first + done, texts.size()});
                      });
    if (!completed) return absl::CancelledError("cancelled before all texts were encoded");
  }
  model.release_pages();
  return vectors;
}

}  // namespace bookstore::embedding
