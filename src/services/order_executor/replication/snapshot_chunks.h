#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "raft/types.h"

namespace bookstore::order_executor {

// A snapshot on its way to another member, in pieces: each checksummed, and the whole again, so
// that neither a damaged piece nor a mixture of two snapshots is ever installed. The receiver says
// how far it got, so a transfer that broke off goes on from there, also with another sender: the
// same state at the same entry has the same bytes. Who sends decides when: one piece is under way
// at a time, and next() is called as fast as the caller means to go.

struct SnapshotChunk {
  raft::EntryId at;         // of the snapshot
  uint64_t total_size = 0;  // of its bytes
  uint64_t total_sum = 0;   // XXH3-64
  uint64_t offset = 0;
  std::string bytes;
  raft::Term term = 0;  // of the leader that sends
};

// The receiver has everything before `offset` and wants what follows; offset == total: all of it.
struct SnapshotChunkAnswer {
  raft::EntryId at;
  uint64_t total_sum = 0;
  uint64_t offset = 0;
};

// Version, fields, and a sum of all of it. Empty on anything that encode() cannot have made.
std::string encode(const SnapshotChunk& chunk);
std::optional<SnapshotChunk> decode_snapshot_chunk(std::string_view bytes);
std::string encode(const SnapshotChunkAnswer& answer);
std::optional<SnapshotChunkAnswer> decode_snapshot_chunk_answer(std::string_view bytes);

class SnapshotSender {
 public:
  // `bytes` must not be empty.
  SnapshotSender(raft::EntryId at, raft::Term term, std::string bytes, uint64_t chunk_size);

  // The piece to send now; empty while one is under way, or when all has arrived.
  std::optional<SnapshotChunk> next();
  // The piece under way is believed lost: next() gives it again.
  void send_again() { under_way_ = false; }
  void on_answer(const SnapshotChunkAnswer& answer);

  bool finished() const { return offset_ == bytes_.size(); }
  raft::EntryId at() const { return at_; }

 private:
  const raft::EntryId at_;
  const raft::Term term_;
  const std::string bytes_;
  const uint64_t sum_;
  const uint64_t chunk_size_;
  uint64_t offset_ = 0;  // the receiver has what is before it
  bool under_way_ = false;
};

class SnapshotReceiver {
 public:
  explicit SnapshotReceiver(uint64_t size_max) : size_max_(size_max) {}

  // What to answer; nothing to a piece that is older than what is being received, or impossible.
  std::optional<SnapshotChunkAnswer> on_chunk(const SnapshotChunk& chunk);
  // The bytes of a snapshot that is whole; once.
  std::optional<std::string> take();

 private:
  const uint64_t size_max_;
  raft::EntryId at_;
  uint64_t total_size_ = 0;
  uint64_t total_sum_ = 0;
  std::string received_;
  bool complete_ = false;
  bool taken_ = false;
};

}  // namespace bookstore::order_executor
