#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <list>
#include <mutex>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

namespace bookstore::embedding {

// LRU cache of embeddings, keyed by model revision and exact text. Used for search queries, which
// repeat often and take milliseconds to embed. Thread-safe. Concurrent misses on the same key each
// compute the vector.
class VectorCache {
 public:
  struct Limits {
    size_t entries_max = 4'096;
    size_t bytes_max = 16u << 20;   // Total size of keys and vectors.
    size_t text_bytes_max = 1'024;  // Longer texts rarely repeat and are not cached.
  };
  struct Counters {
    uint64_t hits = 0;
    uint64_t misses = 0;
    uint64_t evictions = 0;
    size_t entries = 0;
    size_t bytes = 0;
  };
  using Compute = std::function<std::vector<float>(const std::string& text)>;

  explicit VectorCache(const Limits& limits) : limits_(limits) {}

  // Returns the cached vector. On a miss, calls `compute` on the calling thread, without holding
  // the lock, and caches the result.
  std::vector<float> get(std::string_view revision, const std::string& text,
                         const Compute& compute);
  Counters counters() const;

 private:
  struct Entry {
    std::string key;
    std::vector<float> vector;

    size_t bytes() const { return key.size() + vector.size() * sizeof(float); }
  };

  void insert(Entry entry);

  const Limits limits_;
  mutable std::mutex mutex_;  // Guards the members below.
  std::list<Entry> entries_;  // Most recently used first.
  // The keys point into entries_.
  std::unordered_map<std::string_view, std::list<Entry>::iterator> by_key_;
  Counters counters_;  // `bytes` is the sum over entries_.
};

}  // namespace bookstore::embedding
