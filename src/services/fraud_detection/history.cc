#include "fraud_detection/history.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include "base/status.h"
#include "postgres/decode.h"
#include "postgres/outage_log.h"
#include "telemetry/throttle.h"

namespace bookstore::fraud_detection {
namespace {

constexpr base::DurationMs kDatabaseTimeoutMs = 5'000;
constexpr base::DurationMs kRetryMs = 1'000;
// Long enough for a full queue, so that only a failed write ends the final flush.
constexpr base::DurationMs kAttemptsShutdownMs = 600'000;
constexpr base::DurationMs kSweepIntervalMs = kMinuteMs;
constexpr base::DurationMs kDroppedLogIntervalMs = 10'000;
constexpr int64_t kSweepRowsMax = 5'000;
constexpr int64_t kPageRows = 20'000;

constexpr postgres::Statement kOldest{
    "SELECT coalesce((SELECT at_ms FROM fraud.attempt ORDER BY at_ms DESC, intent DESC"
    " OFFSET $1::bigint - 1 LIMIT 1), 0) AS at_ms"};
constexpr postgres::Statement kPage{
    "SELECT intent, order_key, at_ms, card, email, address, network, recipient, currency,"
    " amount_minor, declined_at_ms, at_ms AS mark FROM fraud.attempt"
    " WHERE (at_ms, intent) > ($1, $2) ORDER BY at_ms, intent LIMIT $3"};
constexpr postgres::Statement kSnapshot{
    "SELECT pg_snapshot_xmin(now) AS oldest, pg_snapshot_xmax(now) AS next"
    " FROM pg_current_snapshot() AS now"};

struct TransactionRange {
  int64_t oldest = 0, next = 0;
};
BOOST_DESCRIBE_STRUCT(TransactionRange, (), (oldest, next))

// Selects rows by the id of the transaction that last wrote them. The upper bound excludes rows of
// a restored database, whose transaction ids can lie in the future.
constexpr postgres::Statement kNewRows{
    "SELECT intent, order_key, at_ms, card, email, address, network, recipient, currency,"
    " amount_minor, declined_at_ms, written_in AS mark FROM fraud.attempt"
    " WHERE (written_in, intent) > ($1::xid8, $2)"
    " AND written_in < pg_snapshot_xmax(pg_current_snapshot())"
    " ORDER BY written_in, intent LIMIT $3"};
// A retry of an intent is the same attempt, so only its order key is updated.
constexpr postgres::Statement kInsert{
    "INSERT INTO fraud.attempt (intent, order_key, at_ms, card, email, address, network,"
    " recipient, currency, amount_minor) SELECT * FROM unnest($1::bigint[], $2::bigint[],"
    " $3::bigint[], $4::bigint[], $5::bigint[], $6::bigint[], $7::bigint[], $8::bigint[],"
    " $9::bigint[], $10::bigint[])"
    " ON CONFLICT (intent) DO UPDATE SET order_key = excluded.order_key,"
    " written_in = excluded.written_in"};
constexpr postgres::Statement kDecline{
    "UPDATE fraud.attempt a SET declined_at_ms = d.at_ms, written_in = pg_current_xact_id()"
    " FROM unnest($1::bigint[], $2::bigint[]) AS d (intent, at_ms)"
    " WHERE a.intent = d.intent AND a.declined_at_ms IS NULL"};
constexpr postgres::Statement kSweep{
    "DELETE FROM fraud.attempt WHERE ctid = ANY (ARRAY("
    "SELECT ctid FROM fraud.attempt WHERE at_ms < $1 ORDER BY at_ms LIMIT $2))"};

postgres::OutageLog& outages() {
  static auto& log = *new postgres::OutageLog("attempt_write_failed", "attempt_write_resumed");
  return log;
}

// Converts a key to bigint, keeping its bits. PostgreSQL has no unsigned integers.
int64_t to_bigint(uint64_t key) {
  return static_cast<int64_t>(key);
}
uint64_t read_key(const postgres::Row& row, std::string_view column) {
  return static_cast<uint64_t>(row.int64(column));
}

Attempt read_attempt(const postgres::Row& row) {
  return {.intent = read_key(row, "intent"),
          .order_key = read_key(row, "order_key"),
          .at_ms = row.int64("at_ms"),
          .keys = {read_key(row, "card"), read_key(row, "email"), read_key(row, "address"),
                   read_key(row, "network"), read_key(row, "recipient")},
          .currency = static_cast<uint32_t>(row.int64("currency")),
          .amount_minor = row.int64("amount_minor")};
}

}  // namespace

History::History(postgres::Pool& pool, Config config, telemetry::Registry& metrics,
                 PageCallback loaded)
    : pool_(pool),
      config_(config),
      on_page_(std::move(loaded)),
      written_(metrics.counter("bookstore_fraud_history_written_total",
                               "Attempts and declines written to the database.")),
      dropped_(metrics.counter("bookstore_fraud_history_dropped_total",
                               "Attempts and declines dropped because the write queue was full.")),
      failures_(metrics.counter("bookstore_fraud_history_failures_total",
                                "Failed database reads and writes.")),
      loaded_(
          metrics.counter("bookstore_fraud_history_loaded_total", "Attempts loaded at startup.")),
      polled_(metrics.counter("bookstore_fraud_history_shared_total",
                              "Attempts read by polling for shared counters.")),
      writer_({config_.batch_max, config_.queue_max, base::Overflow::kDropOldest}, pool.clock(),
              std::bind_front(&History::write, this)) {
  metrics.export_gauge("bookstore_fraud_history_queued",
                       "Attempts and declines in the write queue.", {},
                       [this] { return static_cast<double>(writer_.size()); });
  reader_.start({.thread_name = "attempt-reader"},
                [this](const std::stop_token&) { return run(); });
}

void History::record(const Attempt& attempt) {
  if (attempt.intent != 0) enqueue({.is_attempt = true, .attempt = attempt, .declined = {}});
}

void History::decline(Declined declined) {
  if (declined.intent != 0) enqueue({.is_attempt = false, .attempt = {}, .declined = declined});
}

void History::enqueue(Item item) {
  if (writer_.add(item)) return;
  dropped_.increment();
  telemetry::Throttle("attempts_dropped", "", kDroppedLogIntervalMs)
      .log(telemetry::Level::kWarning, {{"queued", std::to_string(config_.queue_max)},
                                        {"dropped", std::to_string(dropped_.value())}});
}

std::string History::degraded_reason() const {
  const std::lock_guard lock(mutex_);
  return last_error_.empty() ? poll_error_ : last_error_;
}

bool History::wait_until_idle(base::Deadline deadline) {
  std::unique_lock lock(mutex_);
  const std::chrono::milliseconds timeout(deadline.remaining_ms(pool_.clock()));
  if (!load_finished_.wait_for(lock, timeout, [this] { return is_loaded_; })) return false;
  lock.unlock();
  return writer_.wait_until_empty(deadline);
}

void History::record_result(const absl::Status& status, const char* action) {
  outages().record("", status.ok() ? status : base::annotate(status, action),
                   pool_.clock().steady_ms());
  const std::lock_guard lock(mutex_);
  if (!status.ok()) failures_.increment();
  last_error_ = status.ok() ? std::string() : base::str(status.message());
}

base::DurationMs History::run() {
  if (!is_loaded_ && !initial_load()) return kRetryMs;
  if (const base::SteadyMs now_ms = pool_.clock().steady_ms(); now_ms >= sweep_at_ms_) {
    sweep_at_ms_ = now_ms + kSweepIntervalMs;
    const absl::Status status = sweep();
    if (!status.ok()) record_result(status, "deleting expired attempts");
  }
  if (config_.poll_interval_ms == 0) return kSweepIntervalMs;
  poll();
  return config_.poll_interval_ms;
}

bool History::initial_load() {
  const absl::Status status = load();
  record_result(status, "loading");
  if (!status.ok()) return false;
  base::DurationMs linger_ms = config_.flush_ms;
  if (config_.poll_interval_ms > 0) linger_ms = std::min(linger_ms, config_.poll_interval_ms);
  writer_.start("attempt-writer",
                {.linger_ms = linger_ms, .retry_ms = kRetryMs, .shutdown_ms = kAttemptsShutdownMs});
  const std::lock_guard lock(mutex_);
  is_loaded_ = true;
  load_finished_.notify_all();
  return true;
}

void History::poll() {
  const absl::Status status = read_new_rows();
  const std::lock_guard lock(mutex_);
  if (!status.ok()) failures_.increment();
  poll_error_ =
      status.ok() ? "" : "polling the attempts of other instances: " + base::str(status.message());
}

absl::Status History::load() {
  const auto deadline = [this] { return base::Deadline::after(pool_.clock(), kDatabaseTimeoutMs); };
  // Takes the snapshot before the first page, so that the first poll finds the rows that were
  // written during the load.
  BOOKSTORE_ASSIGN_OR_RETURN(
      const auto snapshot, postgres::one<TransactionRange>(pool_.query(kSnapshot, {}, deadline())));
  BOOKSTORE_ASSIGN_OR_RETURN(const auto oldest, postgres::one<int64_t>(pool_.query(
                                                    kOldest, {config_.load_max}, deadline())));
  const int64_t at_ms = std::max(oldest, pool_.clock().wall_ms() - config_.retention_ms);
  BOOKSTORE_RETURN_IF_ERROR(read_pages(kPage, at_ms, INT64_MIN, loaded_));
  watermark_.on_read(snapshot.oldest, snapshot.next, pool_.clock().steady_ms());
  return absl::OkStatus();
}

// Reads the rows written since the watermark. These include this instance's own rows, which the
// counters deduplicate.
absl::Status History::read_new_rows() {
  const auto deadline = base::Deadline::after(pool_.clock(), kDatabaseTimeoutMs);
  BOOKSTORE_ASSIGN_OR_RETURN(const auto snapshot,
                             postgres::one<TransactionRange>(pool_.query(kSnapshot, {}, deadline)));
  BOOKSTORE_RETURN_IF_ERROR(
      read_pages(kNewRows, watermark_.next_read_from() - 1, INT64_MAX, polled_));
  watermark_.on_read(snapshot.oldest, snapshot.next, pool_.clock().steady_ms());
  return absl::OkStatus();
}

// Reads all rows after the keyset cursor (mark, intent) and passes them to the callback in pages.
absl::Status History::read_pages(const postgres::Statement& next_page, int64_t mark, int64_t intent,
                                 telemetry::Counter& count) {
  for (;;) {
    BOOKSTORE_ASSIGN_OR_RETURN(
        const auto rows, pool_.query(next_page, {mark, intent, kPageRows},
                                     base::Deadline::after(pool_.clock(), kDatabaseTimeoutMs)));
    if (rows.empty()) return absl::OkStatus();
    Page page;
    BOOKSTORE_RETURN_IF_ERROR(postgres::read_each(rows, [&](const postgres::Row& row) {
      page.attempts.push_back(read_attempt(row));
      if (const auto declined_at_ms = row.maybe_int64("declined_at_ms")) {
        page.declined_orders.emplace_back(page.attempts.back().order_key, *declined_at_ms);
      }
      mark = row.int64("mark");
    }));
    on_page_(page);
    intent = to_bigint(page.attempts.back().intent);
    count.increment(page.attempts.size());
    if (static_cast<int64_t>(page.attempts.size()) < kPageRows) return absl::OkStatus();
    if (reader_.stop_requested()) return absl::CancelledError("stopping");
  }
}

absl::Status History::write(const std::vector<Item>& items, base::Deadline deadline) {
  std::vector<int64_t> intent, order, at, card, email, address, network, recipient, currency,
      amount;
  std::vector<int64_t> declined, declined_at;
  for (auto item = items.rbegin(); item != items.rend(); ++item) {
    if (!item->is_attempt) {
      declined.push_back(to_bigint(item->declined.intent));
      declined_at.push_back(item->declined.at_ms);
      continue;
    }
    const Attempt& attempt = item->attempt;
    const auto duplicate = std::find(intent.begin(), intent.end(), to_bigint(attempt.intent));
    if (duplicate != intent.end()) continue;
    intent.push_back(to_bigint(attempt.intent));
    order.push_back(to_bigint(attempt.order_key));
    at.push_back(attempt.at_ms);
    card.push_back(to_bigint(attempt.keys[0]));
    email.push_back(to_bigint(attempt.keys[1]));
    address.push_back(to_bigint(attempt.keys[2]));
    network.push_back(to_bigint(attempt.keys[3]));
    recipient.push_back(to_bigint(attempt.keys[4]));
    currency.push_back(attempt.currency);
    amount.push_back(attempt.amount_minor);
  }
  const auto store = [&](postgres::Transaction& transaction) -> absl::Status {
    postgres::Batch batch = transaction.batch();
    if (!intent.empty()) {
      batch.add(kInsert,
                {intent, order, at, card, email, address, network, recipient, currency, amount});
    }
    if (!declined.empty()) batch.add(kDecline, {declined, declined_at});
    return batch.run(transaction.deadline()).status();
  };
  absl::Status status =
      postgres::in_transaction(pool_, deadline.at_most(pool_.clock(), kDatabaseTimeoutMs), store,
                               {.durability = postgres::Durability::kRelaxed});
  record_result(status, "writing");
  if (status.ok()) written_.increment(items.size());
  return status;
}

absl::Status History::sweep() {
  const int64_t before_ms = pool_.clock().wall_ms() - config_.retention_ms;
  return pool_
      .query(kSweep, {before_ms, kSweepRowsMax},
             base::Deadline::after(pool_.clock(), kDatabaseTimeoutMs))
      .status();
}

}  // namespace bookstore::fraud_detection
