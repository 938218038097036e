#include "orders/history.h"

#include <gtest/gtest.h>

#include <random>

#include "causality/history.h"
#include "tests/fakes/orders/store_fixture.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::orders {
namespace {

TEST(HistoryCompression, ConcatenatedStreamsOfAnyBytesRoundTrip) {
  std::mt19937 random(1);
  std::string plain, streams;
  for (const size_t size : {0, 1, 100, 4096, 0, 4097, 50'000}) {
    EXPECT_EQ(decompress_history(streams), plain);
    std::string part(size, '\0');
    for (char& byte : part) byte = static_cast<char>(random());
    plain += part;
    streams += compress_history(part);
  }
  EXPECT_EQ(decompress_history(streams), plain);
}

TEST(HistoryCompression, TruncatedCorruptOrOversizedStreamIsRejected) {
  const std::string stream = compress_history("send Seal, recv Seal reply");
  for (size_t size = 1; size < stream.size(); ++size) {
    EXPECT_EQ(decompress_history(stream + stream.substr(0, size)), std::nullopt) << size;
    std::string corrupt = stream;
    corrupt[size] = static_cast<char>(~corrupt[size]);
    EXPECT_EQ(decompress_history(corrupt), std::nullopt) << size;
  }
  EXPECT_EQ(decompress_history(compress_history(std::string((16 << 20) + 1, 'x'))), std::nullopt);
}

}  // namespace

// Tests that timelines are reassembled from partial, duplicated and missing history rows.

namespace {

using causality::History;

class HistoryRows : public OrdersStore {
 protected:
  HistoryRow row(const ids::OrderId& id, int32_t attempt, History& history) {
    return {id.value, attempt, history.host(), history.take()};
  }
  void append(const std::vector<HistoryRow>& rows) {
    const auto done = append_histories(database().pool(), rows, deadline());
    ASSERT_OK(done);
  }
  StoredTimeline timeline(const ids::OrderId& id) {
    auto stored = read_timeline(database().pool(), id, deadline());
    EXPECT_OK(stored);
    return stored.value_or(StoredTimeline{});
  }
};

TEST_F(HistoryRows, AppendedChunksFormOneTimeline) {
  const ids::OrderId id = submitting().order_id;
  History orchestrator("orchestrator-1"), payment("payment");
  orchestrator.local("received");
  append({row(id, 1, orchestrator)});
  payment.receive("recv Tokenise", orchestrator.send("send Tokenise"));
  append({row(id, 1, orchestrator), row(id, 0, payment)});
  const StoredTimeline stored = timeline(id);
  EXPECT_EQ(stored.checked_attempt, 1);
  EXPECT_TRUE(stored.timeline.missing.empty());
  ASSERT_EQ(stored.timeline.events.size(), 3u);
  EXPECT_EQ(stored.timeline.events[2].text, "recv Tokenise");
}

TEST_F(HistoryRows, DuplicateChunkIsDeduplicated) {
  const ids::OrderId id = submitting().order_id;
  History orchestrator("orchestrator-1");
  orchestrator.local("received");
  const HistoryRow piece = row(id, 1, orchestrator);
  append({piece, piece});
  append({piece});
  EXPECT_EQ(timeline(id).timeline.events.size(), 1u);
}

TEST_F(HistoryRows, AbandonedAttemptHasSeparateTimeline) {
  const LeasedOrder leased = claim(new_claim());
  History first("orchestrator-1"), second("orchestrator-1");
  first.local("received");
  second.local("received again");
  append({row(leased.order_id, 1, first)});
  expire_leases();
  const auto again = store_->retake(leased.order_id, 1, 5'000, deadline());
  ASSERT_TRUE(again.ok() && again->has_value()) << again.status();
  append({row(leased.order_id, 2, second)});
  ASSERT_TRUE(write(outcome(**again, State::kSubmitting)));
  const StoredTimeline stored = timeline(leased.order_id);
  EXPECT_EQ(stored.checked_attempt, 2);
  ASSERT_EQ(stored.timeline.events.size(), 1u);
  EXPECT_EQ(stored.timeline.events[0].text, "received again");

  const auto abandoned = read_abandoned_attempts(database().pool(), leased.order_id, deadline());
  ASSERT_OK(abandoned);
  ASSERT_EQ(abandoned->size(), 1u);
  EXPECT_EQ(abandoned->front().attempt, 1);
  EXPECT_EQ(abandoned->front().timeline.events.at(0).text, "received");
}

TEST_F(HistoryRows, TimelineIsCompleteWhenOrderIsTerminalAndAllEventsAreStored) {
  const LeasedOrder leased = claim(new_claim());
  History orchestrator("orchestrator-1"), payment("payment");
  payment.receive("recv Tokenise", orchestrator.send("send Tokenise"));
  append({row(leased.order_id, 1, orchestrator)});
  EXPECT_FALSE(timeline(leased.order_id).timeline.complete()) << "the order is not terminal";
  Outcome rejected = outcome(leased, State::kRejected, "card_declined");
  rejected.clock = payment.clock().encode();
  rejected.needs_cleanup = false;
  ASSERT_TRUE(write(rejected));
  EXPECT_FALSE(timeline(leased.order_id).timeline.complete()) << "payment's events are missing";
  append({row(leased.order_id, 0, payment)});
  EXPECT_TRUE(timeline(leased.order_id).timeline.complete());
}

TEST_F(HistoryRows, UnknownOrderReturnsNotFound) {
  const auto none =
      read_timeline(database().pool(), ids::make_order_id(clock_, random_), deadline());
  EXPECT_EQ(none.status().code(), absl::StatusCode::kNotFound);
}

TEST_F(HistoryRows, WriterFlushesQueueOnDestruction) {
  const ids::OrderId id = submitting().order_id;
  History orchestrator("orchestrator-1");
  {
    HistoryWriter writer({.linger_ms = 60'000}, database().pool());
    orchestrator.local("received");
    writer.add(row(id, 1, orchestrator));
    orchestrator.local("submitting");
    writer.add(row(id, 1, orchestrator));
  }
  EXPECT_EQ(timeline(id).timeline.events.size(), 2u);
}

TEST_F(HistoryRows, WriterDropsAndCountsRowsWhenQueueIsFull) {
  HistoryWriter writer({.batch_max = 100, .linger_ms = 60'000, .rows_max = 1}, database().pool());
  for (int i = 0; i < 3; ++i) writer.add({"ord", 1, "fraud", "events"});
  EXPECT_EQ(writer.dropped_rows(), 2u);
}

}  // namespace
}  // namespace bookstore::orders
