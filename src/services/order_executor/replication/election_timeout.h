#pragma once

#include "raft/core.h"

namespace bookstore::order_executor {

// Adapts a member's election timeout to its disk and to failed terms (docs/adr/0100).
//
// Heartbeats involve no write, so the configured timeout detects a failed leader on any disk.
// Elections and leader transfers wait for the peers' writes, and get three write times more. The
// timeout also doubles for each consecutive term that ends without a commit, which covers what this
// member cannot measure, such as a peer's slower disk. All durations are in ticks. Not thread-safe.
class ElectionTimeout {
 public:
  // The limit of the adaptation: 20 s in the executor.
  static constexpr int kTicksMax = 400;
  static constexpr int kBackoffFactorMax = 16;

  explicit ElectionTimeout(int configured_ticks) : configured_ticks_(configured_ticks) {}

  // Records the duration of a log write.
  void on_write(int ticks);
  // Returns the shorter of the last two writes, so that one stall does not count.
  int write_ticks() const { return write_ticks_; }
  // Returns the value for raft::Node::set_election_ticks(). Call it before every tick.
  int update(const raft::Core& core);

 private:
  const int configured_ticks_;
  int last_write_ticks_ = 0;
  int write_ticks_ = 0;
  raft::Term term_ = 0;
  bool term_has_commit_ = true;
  int backoff_factor_ = 1;
};

}  // namespace bookstore::order_executor
