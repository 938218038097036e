#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "raft/types.h"

namespace bookstore::order_executor {

// Chunked snapshot transfer between members, used by RaftDriver. Each chunk and the whole snapshot
// have a checksum, so that neither a corrupt chunk nor a mix of two snapshots is installed. The
// receiver acknowledges its offset, so an interrupted transfer resumes there, even with another
// sender: the state at a given entry always has the same bytes. One chunk is in flight at a time,
// and the caller sets the pace by calling next().

struct SnapshotChunk {
  raft::EntryId last_entry;     // last entry covered by the snapshot
  uint64_t total_size = 0;      // snapshot size in bytes
  uint64_t total_checksum = 0;  // XXH3-64 of the whole snapshot
  uint64_t offset = 0;
  std::string bytes;
  raft::Term term = 0;  // the sending leader's term
};

// Acknowledges all bytes before `offset`. The transfer is complete when it equals the total size.
struct SnapshotChunkAck {
  raft::EntryId last_entry;
  uint64_t total_checksum = 0;
  uint64_t offset = 0;
};

// The wire format is a version byte, the fields and a checksum of both. The decoders return empty
// for invalid input.
std::string encode(const SnapshotChunk& chunk);
std::optional<SnapshotChunk> decode_snapshot_chunk(std::string_view bytes);
std::string encode(const SnapshotChunkAck& ack);
std::optional<SnapshotChunkAck> decode_snapshot_chunk_ack(std::string_view bytes);

// The sending side of one transfer. Not thread-safe.
class SnapshotSender {
 public:
  // `bytes` must not be empty.
  SnapshotSender(raft::EntryId last_entry, raft::Term term, std::string bytes, uint64_t chunk_size);

  // Returns the next chunk to send, or empty while one is in flight or after the transfer has
  // finished.
  std::optional<SnapshotChunk> next();
  // Treats the chunk in flight as lost, so that next() returns it again.
  void send_again() { in_flight_ = false; }
  void on_ack(const SnapshotChunkAck& ack);

  bool finished() const { return offset_ == bytes_.size(); }
  raft::EntryId last_entry() const { return last_entry_; }

 private:
  const raft::EntryId last_entry_;
  const raft::Term term_;
  const std::string bytes_;
  const uint64_t checksum_;
  const uint64_t chunk_size_;
  uint64_t offset_ = 0;  // bytes acknowledged by the receiver
  bool in_flight_ = false;
};

// Reassembles snapshots of up to `size_max` bytes in memory. Not thread-safe.
class SnapshotReceiver {
 public:
  explicit SnapshotReceiver(uint64_t size_max) : size_max_(size_max) {}

  // Returns the acknowledgement to send, or empty if the chunk is out of bounds or belongs to an
  // older snapshot than the current one.
  std::optional<SnapshotChunkAck> on_chunk(const SnapshotChunk& chunk);
  // Returns the complete, verified snapshot exactly once; otherwise empty.
  std::optional<std::string> take();

 private:
  const uint64_t size_max_;
  raft::EntryId last_entry_;
  uint64_t total_size_ = 0;
  uint64_t total_checksum_ = 0;
  std::string received_;
  bool complete_ = false;
  bool taken_ = false;
};

}  // namespace bookstore::order_executor
