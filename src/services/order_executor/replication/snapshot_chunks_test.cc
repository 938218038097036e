// Tests that a snapshot arrives intact when chunks are lost, duplicated or corrupted.
#include "order_executor/replication/snapshot_chunks.h"

#include <gtest/gtest.h>

#include "base/random.h"

namespace bookstore::order_executor {
namespace {

constexpr raft::EntryId kAt{3, 100};

std::string random_bytes(size_t size, uint64_t seed = 1) {
  base::SeededRandom random(seed);
  std::string bytes(size, '\0');
  for (char& byte : bytes) byte = static_cast<char>(random.next());
  return bytes;
}

TEST(SnapshotChunks, TransferSurvivesLossDuplicationAndCorruption) {
  for (uint64_t seed = 1; seed <= 30; ++seed) {
    base::SeededRandom random(seed);
    const std::string bytes = random_bytes(1 + random.below(5'000), seed);
    SnapshotSender sender(kAt, 7, bytes, 1 + random.below(400));
    SnapshotReceiver receiver(1 << 20);
    std::optional<std::string> arrived;
    for (int turn = 0; turn < 100'000 && !sender.finished(); ++turn) {
      const auto chunk = sender.next();
      if (!chunk) {
        sender.send_again();
        continue;
      }
      std::string wire = encode(*chunk);
      if (random.below(4) == 0) wire[random.below(wire.size())] ^= 0x10;
      for (uint64_t copies = random.below(3); copies > 0; --copies) {
        const auto received = decode_snapshot_chunk(wire);
        if (!received) continue;
        const auto ack = receiver.on_chunk(*received);
        ASSERT_TRUE(ack.has_value());
        if (auto whole = receiver.take()) arrived = std::move(whole);
        if (random.below(4) == 0) continue;
        const auto decoded = decode_snapshot_chunk_ack(encode(*ack));
        ASSERT_TRUE(decoded.has_value());
        sender.on_ack(*decoded);
      }
    }
    ASSERT_TRUE(sender.finished()) << seed;
    ASSERT_TRUE(arrived.has_value());
    EXPECT_EQ(*arrived, bytes);
    EXPECT_FALSE(receiver.take().has_value()) << "take() must return the snapshot only once";
  }
}

// The transfer is interrupted after each tenth of the snapshot.
TEST(SnapshotChunks, NewSenderResumesAtReceiverOffset) {
  const std::string bytes = random_bytes(10'000);
  SnapshotReceiver receiver(1 << 20);
  uint64_t chunks = 0;
  for (int broken = 0; broken < 10; ++broken) {
    SnapshotSender sender(kAt, 7, bytes, 100);
    for (int i = 0; i < 12 && !sender.finished(); ++i) {
      const auto chunk = sender.next();
      ASSERT_TRUE(chunk.has_value());
      ++chunks;
      sender.on_ack(*receiver.on_chunk(*chunk));
    }
  }
  EXPECT_EQ(receiver.take(), bytes);
  // Each new sender repeats one chunk to learn the receiver's offset.
  EXPECT_LE(chunks, 100u + 10u);
}

TEST(SnapshotChunks, TwoSnapshotsAreNeverMixed) {
  SnapshotReceiver receiver(1 << 20);
  SnapshotSender first(kAt, 7, random_bytes(300, 1), 100);
  SnapshotSender other(kAt, 8, random_bytes(300, 2), 100);
  first.on_ack(*receiver.on_chunk(*first.next()));
  const auto ack = receiver.on_chunk(*first.next());
  // A snapshot of the same entry with different bytes restarts the transfer.
  EXPECT_EQ(receiver.on_chunk(*other.next())->offset, 100u);
  EXPECT_EQ(receiver.on_chunk({kAt, 300, 0, 100, "late", 7})->offset, 0u) << ack->offset;
}

TEST(SnapshotChunks, IgnoresStaleOutOfBoundsAndOversizedChunks) {
  SnapshotReceiver receiver(1'000);
  ASSERT_TRUE(receiver.on_chunk({kAt, 10, 1, 0, "12345", 7}).has_value());
  EXPECT_FALSE(receiver.on_chunk({{3, 99}, 10, 1, 0, "12345", 7}).has_value());
  EXPECT_FALSE(receiver.on_chunk({kAt, 10, 1, 6, "12345", 7}).has_value());
  EXPECT_FALSE(receiver.on_chunk({{3, 101}, 1'001, 1, 0, "", 7}).has_value());
}

TEST(SnapshotChunks, ChecksumMismatchRestartsTransfer) {
  SnapshotReceiver receiver(1'000);
  const auto ack = receiver.on_chunk({kAt, 5, 12345, 0, "12345", 7});
  EXPECT_EQ(ack->offset, 0u);
  EXPECT_FALSE(receiver.take().has_value());
}

}  // namespace
}  // namespace bookstore::order_executor
