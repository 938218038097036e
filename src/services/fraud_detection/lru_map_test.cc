#include "fraud_detection/lru_map.h"

#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

namespace bookstore::fraud_detection {
namespace {

// Uses few keys and a small capacity, so that most insertions evict. The model is a list in LRU
// order.
RC_GTEST_PROP(LruMap, KeepsExactlyTheMostRecentlyUsedKeys, ()) {
  const auto capacity = *rc::gen::inRange<size_t>(1, 6);
  LruMap<std::string> map(capacity);
  std::vector<std::pair<uint64_t, std::string>> expected;  // Oldest first.
  uint64_t evictions = 0;
  for (const uint64_t key : *rc::gen::container<std::vector<uint64_t>>(rc::gen::inRange(0, 9))) {
    const auto known = std::find_if(expected.begin(), expected.end(),
                                    [&](const auto& item) { return item.first == key; });
    const bool was_known = known != expected.end();
    std::pair<uint64_t, std::string> item{key, was_known ? known->second : ""};
    if (was_known) expected.erase(known);
    if (expected.size() == capacity) {
      expected.erase(expected.begin());
      ++evictions;
    }
    item.second += "used ";
    expected.push_back(item);

    bool is_new = false;
    map.get_or_insert(key, &is_new) += "used ";
    RC_ASSERT(is_new == !was_known);
    RC_ASSERT(map.size() == expected.size() && map.evictions() == evictions);
    for (uint64_t other = 0; other < 9; ++other) {
      const auto model_entry =
          std::find_if(expected.begin(), expected.end(),
                       [&](const auto& entry) { return entry.first == other; });
      const std::string* value = map.find(other);
      RC_ASSERT((value != nullptr) == (model_entry != expected.end()));
      if (value != nullptr) RC_ASSERT(*value == model_entry->second);
    }
  }
}

}  // namespace
}  // namespace bookstore::fraud_detection
