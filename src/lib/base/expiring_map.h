#pragma once

#include <cstdint>
#include <deque>
#include <mutex>
#include <optional>
#include <string>
#include <unordered_map>
#include <utility>

#include "base/clock.h"

namespace bookstore::base {

// A bounded in-memory map with string keys whose entries expire `lifetime_ms` after insertion. All
// entries have the same lifetime, so they expire in insertion order. There is no timer: put() and
// find() remove expired entries. Thread-safe.
template <class Value>
class ExpiringMap {
 public:
  struct Config {
    DurationMs lifetime_ms;
    size_t capacity;
  };
  explicit ExpiringMap(Config config) : config_(config) {}

  // Inserts or replaces the value for `key` and restarts its lifetime. Returns false if the key is
  // new and the map is full.
  [[nodiscard]] bool put(const std::string& key, Value value, SteadyMs now_ms) {
    const std::lock_guard lock(mutex_);
    drop_expired(now_ms);
    const auto found = entries_.find(key);
    if (found == entries_.end() && entries_.size() >= config_.capacity) return false;
    const uint64_t generation = ++last_generation_;
    entries_.insert_or_assign(key, Entry{std::move(value), generation});
    expiry_queue_.push_back({now_ms + config_.lifetime_ms, generation, key});
    // Replacing an entry leaves a stale queue item. Compaction keeps the queue bounded.
    if (expiry_queue_.size() > 2 * entries_.size() + 16) compact();
    return true;
  }

  // Returns a copy of the value, or nullopt if the key is absent or has expired.
  std::optional<Value> find(const std::string& key, SteadyMs now_ms) {
    const std::lock_guard lock(mutex_);
    drop_expired(now_ms);
    const auto found = entries_.find(key);
    if (found == entries_.end()) return std::nullopt;
    return found->second.value;
  }

  // Removes the value immediately. Its queue item is removed later, by expiry or compaction.
  void erase(const std::string& key) {
    const std::lock_guard lock(mutex_);
    entries_.erase(key);
    if (expiry_queue_.size() > 2 * entries_.size() + 16) compact();
  }

  // Returns the number of entries, including expired ones that have not been removed yet.
  size_t size() const {
    const std::lock_guard lock(mutex_);
    return entries_.size();
  }

 private:
  struct Entry {
    Value value;
    uint64_t generation;
  };
  struct ExpiryItem {
    SteadyMs expires_at_ms;
    uint64_t generation;
    std::string key;
  };
  bool is_current(const ExpiryItem& item) const {
    const auto found = entries_.find(item.key);
    return found != entries_.end() && found->second.generation == item.generation;
  }
  void drop_expired(SteadyMs now_ms) {
    while (!expiry_queue_.empty() && expiry_queue_.front().expires_at_ms <= now_ms) {
      if (is_current(expiry_queue_.front())) entries_.erase(expiry_queue_.front().key);
      expiry_queue_.pop_front();
    }
  }
  void compact() {
    std::deque<ExpiryItem> kept;
    for (ExpiryItem& item : expiry_queue_) {
      if (is_current(item)) kept.push_back(std::move(item));
    }
    expiry_queue_ = std::move(kept);
  }

  const Config config_;
  mutable std::mutex mutex_;  // Guards the members below.
  std::unordered_map<std::string, Entry> entries_;
  // Sorted by expiry time. An item is stale unless its generation matches that of the entry.
  std::deque<ExpiryItem> expiry_queue_;
  uint64_t last_generation_ = 0;
};

}  // namespace bookstore::base
