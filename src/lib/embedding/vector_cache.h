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

// Vectors of texts that were asked for lately: shoppers ask for the same few things, and a vector
// costs milliseconds. By model revision and text, byte for byte. What was used longest ago goes
// when a limit is reached. Any thread; two threads that ask for a new text at once both compute it.
class VectorCache {
 public:
  struct Limits {
    size_t entries_max = 4'096;
    size_t bytes_max = 16u << 20;   // of keys and vectors
    size_t text_bytes_max = 1'024;  // longer texts are computed each time: they do not come twice
  };
  struct Counters {
    uint64_t hits = 0;
    uint64_t misses = 0;  // each computed a vector
    uint64_t evictions = 0;
    size_t entries = 0;
    size_t bytes = 0;
  };
  using Compute = std::function<std::vector<float>(const std::string& text)>;

  explicit VectorCache(const Limits& limits) : limits_(limits) {}

  // `compute` runs on the calling thread, without a lock.
  std::vector<float> get(std::string_view revision, const std::string& text,
                         const Compute& compute);
  Counters counters() const;

 private:
  struct Entry {
    std::string key;
    std::vector<float> vector;

    size_t bytes() const { return key.size() + vector.size() * sizeof(float); }
  };

  void keep(Entry entry);

  const Limits limits_;
  mutable std::mutex mutex_;                                                 // guards what follows
  std::list<Entry> entries_;                                                 // the last used first
  std::unordered_map<std::string_view, std::list<Entry>::iterator> by_key_;  // keys in entries_
  Counters counters_;  // .bytes is the sum over entries_
};

}  // namespace bookstore::embedding
