#include "embedding/vector_cache.h"

#include <gtest/gtest.h>
#include <rapidcheck.h>
#include <rapidcheck/gtest.h>

#include <algorithm>
#include <thread>

namespace bookstore::embedding {
namespace {

// Returns a vector that is unique to the revision and text.
std::vector<float> vector_of(std::string_view revision, const std::string& text) {
  std::vector<float> vector;
  for (const char c : revision) vector.push_back(static_cast<float>(c));
  vector.push_back(-1);
  for (const char c : text) vector.push_back(static_cast<float>(c));
  return vector;
}

std::vector<float> lookup(VectorCache& cache, const std::string& revision,
                          const std::string& text) {
  return cache.get(revision, text,
                   [&](const std::string& input) { return vector_of(revision, input); });
}

// The reference model is a list of keys, most recently used first.
RC_GTEST_PROP(VectorCache, MatchesLruReferenceModel,
              (const std::vector<uint8_t>& requests, uint8_t limit)) {
  const size_t entries_max = limit % 8;
  VectorCache cache({.entries_max = entries_max});
  std::vector<int> model;
  uint64_t hits = 0;
  for (const uint8_t number : requests) {
    const int key = number % 12;
    const std::string revision = key % 2 == 0 ? "a" : "b", text(size_t(key / 2), 'x');
    RC_ASSERT(lookup(cache, revision, text) == vector_of(revision, text));
    const auto at = std::find(model.begin(), model.end(), key);
    if (at != model.end()) {
      ++hits;
      model.erase(at);
    }
    model.insert(model.begin(), key);
    if (model.size() > entries_max) model.pop_back();
    RC_ASSERT(cache.counters().entries == model.size());
  }
  RC_ASSERT(cache.counters().hits == hits);
  RC_ASSERT(cache.counters().misses == requests.size() - hits);
}

RC_GTEST_PROP(VectorCache, StaysWithinByteLimit, (const std::vector<std::string>& texts)) {
  VectorCache cache({.bytes_max = 200, .text_bytes_max = 40});
  for (const std::string& text : texts) {
    RC_ASSERT(lookup(cache, "r", text) == vector_of("r", text));
    RC_ASSERT(cache.counters().bytes <= 200u);
  }
  const auto counters = cache.counters();
  RC_ASSERT(counters.hits + counters.misses == texts.size());
}

TEST(VectorCache, DoesNotCacheLongText) {
  VectorCache cache({.text_bytes_max = 3});
  lookup(cache, "r", "four");
  lookup(cache, "r", "four");
  EXPECT_EQ(cache.counters().hits, 0u);
  EXPECT_EQ(cache.counters().entries, 0u);
}

TEST(VectorCache, ConcurrentLookupsReturnCorrectVectors) {
  VectorCache cache({.entries_max = 5});
  {
    std::vector<std::jthread> threads;
    threads.reserve(4);
    for (int thread = 0; thread < 4; ++thread) {
      threads.emplace_back([&cache, thread] {
        for (size_t i = 0; i < 2'000; ++i) {
          const std::string text(1 + (i * 7 + size_t(thread)) % 9, 'y');
          EXPECT_EQ(lookup(cache, "r", text), vector_of("r", text));
        }
      });
    }
  }
  const auto counters = cache.counters();
  EXPECT_EQ(counters.hits + counters.misses, 8'000u);
  EXPECT_LE(counters.entries, 5u);
}

}  // namespace
}  // namespace bookstore::embedding
