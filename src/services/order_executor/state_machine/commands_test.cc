#include "order_executor/state_machine/commands.h"

#include <gtest/gtest.h>

#include "base/random.h"

namespace bookstore::order_executor {
namespace {

std::string random_text(base::Random& random) {
  std::string text(random.below(12), '\0');
  for (char& c : text) c = static_cast<char>(random.next());
  return text;
}

std::vector<ids::OrderId> random_ids(base::Random& random) {
  std::vector<ids::OrderId> ids;
  for (uint64_t i = random.below(kBatchMax + 1); i > 0; --i) ids.push_back({random_text(random)});
  return ids;
}

Command random_command(base::Random& random, size_t kind) {
  const ids::OrderId id{random_text(random)};
  switch (kind) {
    case 0: {
      Submit submit{id,
                    {},
                    {"EUR", static_cast<int64_t>(random.next())},
                    random_text(random),
                    static_cast<ShippingClass>(random.below(3)),
                    random_text(random),
                    static_cast<base::WallMs>(random.next()),
                    random_text(random)};
      for (uint64_t i = random.below(4); i > 0; --i) {
        submit.lines.push_back({random_text(random), static_cast<uint32_t>(random.next())});
      }
      return submit;
    }
    case 1:
      return Begin{random_ids(random)};
    case 2:
      return Decide{id, random.below(2) == 0 ? Decision::kCommit : Decision::kAbort,
                    static_cast<AbortScope>(random.below(3)), random_text(random),
                    random_text(random)};
    case 3:
      return Finish{id, random_text(random)};
    case 4:
      return MarkNeedsAttention{id, AttentionKind::kCaptureDeclined, random_text(random),
                                random_text(random)};
    case 5:
      return Resume{id};
    case 6:
      return Fail{id, random_text(random)};
    case 7:
      return Cancel{id, random_text(random)};
    case 8: {
      Retire retire;
      for (auto& some_id : random_ids(random)) {
        retire.orders.push_back({std::move(some_id), static_cast<base::WallMs>(random.next())});
      }
      return retire;
    }
    case 9: {
      Configure configure;
      configure.queue_capacity = random.next();
      configure.executing_capacity = static_cast<uint32_t>(random.next());
      configure.class_offset_ms[1] = static_cast<base::DurationMs>(random.next());
      return configure;
    }
    case 10:
      return RaiseFormat{static_cast<uint32_t>(random.next()), random_text(random)};
    default:
      return AdvanceTime{};
  }
}

TEST(Entry, RoundTripsThroughEncoding) {
  base::SeededRandom random(1);
  for (int round = 0; round < 2'000; ++round) {
    const Entry entry{static_cast<base::WallMs>(random.next()),
                      random_command(random, round % std::variant_size_v<Command>)};
    const auto decoded = decode_entry(encode_entry(entry));
    ASSERT_TRUE(decoded.has_value()) << command_name(entry.command) << " of round " << round;
    EXPECT_EQ(*decoded, entry) << command_name(entry.command) << " of round " << round;
  }
}

TEST(Entry, TruncatedOrExtendedInputIsRejected) {
  base::SeededRandom random(2);
  for (size_t kind = 0; kind < std::variant_size_v<Command>; ++kind) {
    const std::string bytes = encode_entry({5, random_command(random, kind)});
    for (size_t size = 0; size < bytes.size(); ++size) {
      EXPECT_FALSE(decode_entry(bytes.substr(0, size))) << kind << " truncated to " << size;
    }
    EXPECT_FALSE(decode_entry(bytes + '\0')) << kind;
  }
}

TEST(Entry, UnsupportedFormatIsRejected) {
  std::string bytes = encode_entry({5, AdvanceTime{}});
  for (const uint32_t format : {kOldestFormat - 1, kFormat + 1}) {
    bytes[0] = static_cast<char>(format);
    EXPECT_FALSE(decode_entry(bytes)) << format;
  }
}

TEST(Entry, CorruptInputIsRejectedOrRoundTrips) {
  base::SeededRandom random(3);
  for (int round = 0; round < 20'000; ++round) {
    std::string bytes =
        encode_entry({5, random_command(random, round % std::variant_size_v<Command>)});
    bytes[random.below(bytes.size())] = static_cast<char>(random.next());
    // Any entry that the decoder accepts must round-trip.
    if (const auto entry = decode_entry(bytes)) {
      EXPECT_EQ(decode_entry(encode_entry(*entry)), entry);
    }
  }
}

}  // namespace
}  // namespace bookstore::order_executor
