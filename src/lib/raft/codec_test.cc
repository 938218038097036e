// Tests that the wire encoding round-trips and that the decoders tolerate arbitrary input.
#include "raft/codec.h"

#include <gtest/gtest.h>

#include "base/random.h"
#include "raft/describe.h"

namespace bookstore::raft {
namespace {

uint64_t random_number(base::Random& random) {
  return random.next() >> random.below(64);
}

Entry random_entry(base::Random& random) {
  Entry entry{
      random_number(random), random_number(random), static_cast<EntryKind>(random.below(3)), {}};
  entry.data = Payload(std::string(random.below(40), static_cast<char>(random.below(256))));
  return entry;
}

Message random_message(base::Random& random) {
  Message message;
  do {
    message.type = static_cast<MessageType>(random.below(kMessageTypes));
  } while (is_local(message.type));
  message.from = random_number(random);
  message.to = random_number(random);
  message.term = random_number(random);
  message.log_term = random_number(random);
  message.index = random_number(random);
  message.commit = random_number(random);
  message.vote = random_number(random);
  message.reject_hint = random_number(random);
  message.read_round = random_number(random);
  message.known_commit = {random_number(random), random_number(random)};
  message.reject = random.below(2) == 0;
  message.by_transfer = random.below(2) == 0;
  for (uint64_t i = random.below(4); i > 0; --i) message.entries.push_back(random_entry(random));
  if (random.below(3) == 0) {
    message.snapshot =
        std::make_shared<Snapshot>(Snapshot{{random_number(random), random_number(random)},
                                            {{1, 2, 3}, {4}, {5, 6}, {7}, random.below(2) == 0},
                                            Payload(std::string(random.below(100), 's'))});
  }
  return message;
}

TEST(Codec, RandomMessagesRoundTrip) {
  base::SeededRandom random(1);
  for (int i = 0; i < 5'000; ++i) {
    const Message message = random_message(random);
    const std::string bytes = encode(message);
    const auto decoded = decode_message(bytes);
    ASSERT_TRUE(decoded.has_value()) << describe(message);
    EXPECT_EQ(describe(*decoded), describe(message));
    EXPECT_EQ(decoded->by_transfer, message.by_transfer);
    EXPECT_EQ(decoded->read_round, message.read_round);
    EXPECT_EQ(decoded->known_commit, message.known_commit);
    EXPECT_EQ(decoded->entries, message.entries);
    EXPECT_EQ(encode(*decoded), bytes);
  }
}

TEST(Codec, RejectsTruncatedInputAndTrailingBytes) {
  base::SeededRandom random(2);
  for (int i = 0; i < 200; ++i) {
    const std::string bytes = encode(random_message(random));
    for (size_t size = 0; size < bytes.size(); ++size) {
      EXPECT_FALSE(decode_message(std::string_view(bytes).substr(0, size)).has_value());
    }
    EXPECT_FALSE(decode_message(bytes + "x").has_value());
  }
}

TEST(Codec, CorruptInputIsRejectedOrRoundTrips) {
  base::SeededRandom random(3);
  for (int i = 0; i < 20'000; ++i) {
    std::string bytes = encode(random_message(random));
    for (uint64_t flips = 1 + random.below(4); flips > 0; --flips) {
      bytes[random.below(bytes.size())] = static_cast<char>(random.next());
    }
    if (const auto message = decode_message(bytes)) {
      const auto round_tripped = decode_message(encode(*message));
      ASSERT_TRUE(round_tripped.has_value());
      EXPECT_EQ(describe(*round_tripped), describe(*message));
    }
  }
}

TEST(Codec, RejectsUnknownVersionAndLocalMessageType) {
  std::string bytes = encode(Message{.type = MessageType::kVote, .from = 1, .to = 2, .term = 3});
  bytes[0] = 2;
  EXPECT_FALSE(decode_message(bytes).has_value());
  bytes[0] = 1;
  bytes[1] = static_cast<char>(MessageType::kStorageAppend);
  EXPECT_FALSE(decode_message(bytes).has_value());
}

TEST(Codec, SnapshotRoundTrips) {
  const Snapshot snapshot{{3, 17}, {{1, 2}, {1, 3}, {4}, {3}, true}, Payload("state")};
  const auto decoded = decode_snapshot(encode(snapshot));
  ASSERT_TRUE(decoded.has_value());
  EXPECT_EQ(decoded->last_included, snapshot.last_included);
  EXPECT_EQ(decoded->config, snapshot.config);
  EXPECT_EQ(decoded->data, snapshot.data);
  EXPECT_FALSE(decode_snapshot(encode(snapshot).substr(1)).has_value());
}

}  // namespace
}  // namespace bookstore::raft
