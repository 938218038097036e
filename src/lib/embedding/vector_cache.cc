#include "embedding/vector_cache.h"

#include <utility>

namespace bookstore::embedding {

std::vector<float> VectorCache::get(std::string_view revision, const std::string& text,
                                    const Compute& compute) {
  // Revisions contain no NUL byte, so the key is unambiguous.
  std::string key(revision);
  key += '\0';
  key += text;
  {
    const std::lock_guard lock(mutex_);
    const auto found = by_key_.find(key);
    if (found != by_key_.end()) {
      ++counters_.hits;
      entries_.splice(entries_.begin(), entries_, found->second);
      return found->second->vector;
    }
    ++counters_.misses;
  }
  std::vector<float> vector = compute(text);
  if (text.size() <= limits_.text_bytes_max) insert({std::move(key), vector});
  return vector;
}

void VectorCache::insert(Entry entry) {
  const std::lock_guard lock(mutex_);
  if (by_key_.contains(entry.key)) return;  // Another thread inserted it first.
  if (entry.bytes() > limits_.bytes_max || limits_.entries_max == 0) return;
  while (entries_.size() >= limits_.entries_max ||
         counters_.bytes + entry.bytes() > limits_.bytes_max) {
    counters_.bytes -= entries_.back().bytes();
    by_key_.erase(entries_.back().key);
    entries_.pop_back();
    ++counters_.evictions;
  }
  counters_.bytes += entry.bytes();
  entries_.push_front(std::move(entry));
  by_key_.emplace(entries_.front().key, entries_.begin());
}

VectorCache::Counters VectorCache::counters() const {
  const std::lock_guard lock(mutex_);
  Counters counters = counters_;
  counters.entries = entries_.size();
  return counters;
}

}  // namespace bookstore::embedding
