// Fuzzes the decoders of Raft messages, snapshots and snapshot chunks. Decoding and validation must
// not crash, and a decoded message must survive a round trip.
#include <cstdint>
#include <string_view>

#include "expect.h"
#include "order_executor/replication/snapshot_chunks.h"
#include "raft/codec.h"
#include "raft/describe.h"

namespace {

using namespace bookstore;

void check_chunk(std::string_view bytes) {
  if (const auto chunk = order_executor::decode_snapshot_chunk(bytes)) {
    order_executor::SnapshotReceiver receiver(1 << 16);
    (void)receiver.on_chunk(*chunk);
    FUZZ_EXPECT(order_executor::decode_snapshot_chunk(order_executor::encode(*chunk)).has_value());
  }
  (void)order_executor::decode_snapshot_chunk_ack(bytes);
  (void)raft::decode_snapshot(bytes);
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  const std::string_view bytes(reinterpret_cast<const char*>(data), size);
  check_chunk(bytes);
  const auto message = raft::decode_message(bytes);
  if (!message) return 0;
  const auto again = raft::decode_message(raft::encode(*message));
  FUZZ_EXPECT(again.has_value());
  FUZZ_EXPECT(raft::describe(*again) == raft::describe(*message));
  (void)raft::is_malformed(*message);
  return 0;
}
