#pragma once

#include <algorithm>
#include <array>
#include <string>

#include "base/check.h"
#include "tests/models/replicated_log.h"
#include "tests/models/state.h"

namespace bookstore::models {

// A vector of at most 48 numbers that does not allocate.
template <class Number>
class SmallVector {
 public:
  void push_back(Number number) {
    BOOKSTORE_CHECK(count_ < numbers_.size(), "SmallVector capacity exceeded");
    numbers_[count_++] = number;
  }
  template <class Unwanted>
  void erase_if(Unwanted unwanted) {
    count_ = static_cast<size_t>(std::remove_if(begin(), end(), unwanted) - begin());
  }
  void sort_unique() {
    std::sort(begin(), end());
    count_ = static_cast<size_t>(std::unique(begin(), end()) - begin());
  }
  const Number* begin() const { return numbers_.data(); }
  const Number* end() const { return numbers_.data() + count_; }

 private:
  Number* begin() { return numbers_.data(); }
  Number* end() { return numbers_.data() + count_; }

  std::array<Number, 48> numbers_;
  size_t count_ = 0;
};

// Encodes a State as canonical bytes, which the Explorer uses to merge equivalent states. Two
// states have the same encoding if they differ only in:
// - absolute time: past times are encoded by rank, future times by their distance from now;
// - log indexes: they are only compared with each other, so they are encoded by rank;
// - attempt numbers: a worker's attempt either equals its row's or never will again;
// - the assignment of work to orchestrators, or the storage order of unordered collections;
// - values that no transition can read any more.
class CanonicalEncoder {
 public:
  CanonicalEncoder(const Scope& scope, const ReplicatedLog& log, const State& state,
                   std::string& bytes)
      : scope_(scope), log_(log), state_(state), bytes_(bytes) {}

  // Appends the encoding to the `bytes` passed to the constructor.
  void write();

 private:
  void gather();
  void gather_log(uint32_t log);
  void put(int value) { bytes_.push_back(static_cast<char>(value)); }
  void put_number(uint32_t value);
  void put_time(int16_t time);
  void put_index(uint16_t index);
  void put_log(uint32_t log);
  void put_row(int order);
  void put_leader(const Leader& leader);
  void put_slot(const CallSlot& slot);
  void put_command(uint16_t number);
  void put_late();
  void put_participants();
  void put_faults();
  template <class Has, class Put>
  void put_sorted(size_t count, Has has, Put put_one);
  void put_worker(const Worker& worker);
  bool time_is_live(const Row& row) const;
  bool submit_is_live(const LateSubmit& late) const;

  const Scope& scope_;
  const ReplicatedLog& log_;
  const State& state_;
  std::string& bytes_;
  SmallVector<int16_t> past_;
  SmallVector<uint16_t> indexes_;
};

}  // namespace bookstore::models
