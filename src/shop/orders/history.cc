#include "orders/history.h"

#define ZLIB_CONST
#include <zlib.h>

#include <algorithm>
#include <array>
#include <functional>
#include <map>
#include <utility>

#include "base/check.h"
#include "base/status.h"
#include "causality/history.h"
#include "orders/rows.h"
#include "postgres/decode.h"
#include "postgres/outage_log.h"
#include "postgres/transaction.h"

namespace bookstore::orders {
namespace {

// A 4 KiB window covers a typical history. zlib's defaults would allocate and
// clear 256 KiB for each call.
constexpr int kWindowBits = 12;
constexpr int kMemoryLevel = 4;
constexpr size_t kHistoryBytesMax = 16 << 20;

z_stream stream_over(std::string_view input) {
  z_stream stream{};
  stream.next_in = reinterpret_cast<const Bytef*>(input.data());
  stream.avail_in = static_cast<uInt>(input.size());
  return stream;
}

}  // namespace

std::string compress_history(std::string_view bundles) {
  z_stream stream = stream_over(bundles);
  BOOKSTORE_CHECK(deflateInit2(&stream, Z_DEFAULT_COMPRESSION, Z_DEFLATED, kWindowBits,
                               kMemoryLevel, Z_DEFAULT_STRATEGY) == Z_OK);
  std::string compressed(deflateBound(&stream, stream.avail_in), '\0');
  stream.next_out = reinterpret_cast<Bytef*>(compressed.data());
  stream.avail_out = static_cast<uInt>(compressed.size());
  BOOKSTORE_CHECK(deflate(&stream, Z_FINISH) == Z_STREAM_END);
  compressed.resize(stream.total_out);
  deflateEnd(&stream);
  return compressed;
}

std::optional<std::string> decompress_history(std::string_view streams) {
  std::string bundles;
  if (streams.empty()) return bundles;
  z_stream stream = stream_over(streams);
  BOOKSTORE_CHECK(inflateInit2(&stream, kWindowBits) == Z_OK);
  std::array<Bytef, 4096> buffer;
  int result = Z_OK;
  while (result == Z_OK && bundles.size() <= kHistoryBytesMax) {
    stream.next_out = buffer.data();
    stream.avail_out = buffer.size();
    result = inflate(&stream, Z_NO_FLUSH);
    bundles.append(buffer.data(), stream.next_out);
    if (result == Z_STREAM_END && stream.avail_in > 0) result = inflateReset(&stream);
  }
  inflateEnd(&stream);
  if (result != Z_STREAM_END || bundles.size() > kHistoryBytesMax) return std::nullopt;
  return bundles;
}

namespace {

using postgres::Bytes;
using postgres::Row;
using postgres::Statement;

constexpr Statement kAppend{
    "INSERT INTO orders.published_events AS stored (order_id, attempt, host, compressed) "
    "SELECT * FROM unnest($1::text[], $2::bigint[], $3::text[], $4::bytea[]) "
    "ON CONFLICT (order_id, attempt, host) "
    "DO UPDATE SET compressed = stored.compressed || excluded.compressed"};

constexpr Statement kRelaxed{"SELECT set_config('synchronous_commit', 'off', true)"};

constexpr Statement kOrder{
    "SELECT o.order_id, coalesce(o.checked_attempt, 0) AS checked_attempt, "
    "o.state <> 'received' AND "
    "NOT EXISTS (SELECT FROM orders.cleanup_pending p WHERE p.order_id = o.order_id "
    " AND p.final_clock IS NULL) AS cleaned_up, o.state, o.clock, o.history_deleted "
    "FROM orders.orders o WHERE o.order_id = $1"};

struct TimelineOrder {
  int32_t checked_attempt = 0;
  bool cleaned_up = false;
  State state = State::kReceived;
  std::string clock;
  bool history_deleted = false;
};
BOOST_DESCRIBE_STRUCT(TimelineOrder, (),
                      (checked_attempt, cleaned_up, state, clock, history_deleted))

// Excludes abandoned attempts, which have their own timelines.
constexpr Statement kHistories{
    "SELECT order_id, e.compressed FROM orders.event e JOIN orders.orders o USING (order_id) "
    "WHERE e.order_id = $1 AND (e.attempt = 0 OR e.attempt >= coalesce(o.checked_attempt, "
    "o.attempt))"};

constexpr Statement kAbandoned{
    "SELECT order_id, e.attempt, e.compressed FROM orders.event e "
    "JOIN orders.orders o USING (order_id) "
    "WHERE e.order_id = $1 AND e.attempt BETWEEN 1 AND coalesce(o.checked_attempt, o.attempt) - 1 "
    "ORDER BY e.attempt DESC LIMIT 100"};

// Decodes the row's events and appends them to `events`.
void add_events(const Row& row, std::vector<causality::Event>& events) {
  const auto bundles = decompress_history(row.text("compressed"));
  auto decoded = bundles ? causality::decode_bundles(*bundles) : std::nullopt;
  if (!decoded) return row.reject("compressed", "is not a history");
  for (causality::Event& event : *decoded) events.push_back(std::move(event));
}

// Returns true if `events` reach every entry of the order's vector clock.
bool covers_clock(const std::vector<causality::Event>& events, const std::string& clock) {
  std::map<std::string, uint64_t> last;
  for (const causality::Event& event : events) {
    uint64_t& newest = last[event.host];
    newest = std::max<uint64_t>(newest, event.clock.at(event.host));
  }
  const auto known = causality::VectorClock::decode(clock);
  return known.has_value() && std::all_of(known->begin(), known->end(), [&](const auto& entry) {
           return last[std::string(entry.host())] >= entry.count;
         });
}

}  // namespace

void add_histories(postgres::Batch& batch, const std::vector<HistoryRow>& histories) {
  // A row's overhead exceeds its payload, so histories of the same order and attempt share one row,
  // stored under the smallest host name.
  struct MergedRow {
    std::string host, events;
  };
  std::map<std::pair<std::string, int32_t>, MergedRow> rows;
  for (const HistoryRow& history : histories) {
    if (history.events.empty()) continue;
    MergedRow& row = rows[{history.order_id, history.attempt}];
    if (row.host.empty() || history.host < row.host) row.host = history.host;
    row.events += causality::bundle(history.host, history.events);
  }
  if (rows.empty()) return;
  std::vector<std::string> ids, hosts;
  std::vector<int64_t> attempts;
  std::vector<Bytes> events;
  for (auto& [key, row] : rows) {
    ids.push_back(key.first);
    attempts.push_back(key.second);
    hosts.push_back(std::move(row.host));
    events.push_back({compress_history(row.events)});
  }
  batch.add(kAppend, {ids, attempts, hosts, events});
}

absl::Status append_histories(postgres::Pool& pool, const std::vector<HistoryRow>& histories,
                              base::Deadline deadline) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto lease, pool.acquire(deadline));
  postgres::Batch batch(*lease);
  batch.add(kRelaxed, {});
  add_histories(batch, histories);
  return batch.run(deadline).status();
}

absl::StatusOr<StoredTimeline> read_timeline(postgres::Pool& pool, const ids::OrderId& order_id,
                                             base::Deadline deadline) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto lease, pool.acquire(deadline));
  postgres::Batch batch(*lease);
  batch.add(kOrder, {order_id.value});
  batch.add(kHistories, {order_id.value});
  BOOKSTORE_ASSIGN_OR_RETURN(const auto results, batch.run(deadline));
  if (results[0].empty()) return absl::NotFoundError("no such order");
  std::vector<causality::Event> events;
  BOOKSTORE_RETURN_IF_ERROR(
      postgres::read_each(results[1], [&](const Row& row) { add_events(row, events); }));
  BOOKSTORE_ASSIGN_OR_RETURN(const auto order, postgres::one<TimelineOrder>(results[0]));
  const bool complete =
      order.cleaned_up && terminal(order.state) && covers_clock(events, order.clock);
  StoredTimeline stored{order.checked_attempt, order.cleaned_up, causality::make_timeline(events)};
  stored.expired = order.history_deleted;
  stored.timeline.in_progress = !complete && !stored.expired;
  return stored;
}

absl::StatusOr<std::vector<AbandonedAttempt>> read_abandoned_attempts(postgres::Pool& pool,
                                                                      const ids::OrderId& order_id,
                                                                      base::Deadline deadline) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto rows, pool.query(kAbandoned, {order_id.value}, deadline));
  std::map<int32_t, std::vector<causality::Event>> events;
  BOOKSTORE_RETURN_IF_ERROR(postgres::read_each(rows, [&](const Row& row) {
    add_events(row, events[static_cast<int32_t>(row.int64("attempt"))]);
  }));
  std::vector<AbandonedAttempt> attempts;
  attempts.reserve(events.size());
  for (const auto& [attempt, its_events] : events) {
    attempts.push_back({attempt, causality::make_timeline(its_events)});
  }
  return attempts;
}

namespace {

constexpr base::DurationMs kHistoryWriteTimeoutMs = 5'000;
// Long enough for a full queue, so that only a failed write ends the final flush.
constexpr base::DurationMs kHistoryShutdownMs = 600'000;

absl::Status write_history_batch(postgres::Pool& pool, const std::vector<HistoryRow>& batch,
                                 base::Deadline deadline) {
  static auto& outages = *new postgres::OutageLog("history_write_failed", "history_write_resumed");
  absl::Status status =
      append_histories(pool, batch, deadline.at_most(pool.clock(), kHistoryWriteTimeoutMs));
  outages.record("", status, pool.clock().steady_ms());
  return status;
}

}  // namespace

HistoryWriter::HistoryWriter(Config config, postgres::Pool& pool)
    : writer_({config.batch_max, config.rows_max, base::Overflow::kDropNewest}, pool.clock(),
              std::bind_front(write_history_batch, std::ref(pool))) {
  writer_.start(
      "histories",
      {.linger_ms = config.linger_ms, .retry_ms = 500, .shutdown_ms = kHistoryShutdownMs});
}

void HistoryWriter::add(HistoryRow history) {
  if (!history.events.empty() && !writer_.add(std::move(history))) ++dropped_rows_;
}

}  // namespace bookstore::orders
