#include "suggestions/vectors/indexer.h"

#include <utility>

#include "absl/strings/str_cat.h"
#include "base/backoff.h"
#include "base/check.h"
#include "base/random.h"
#include "base/status.h"
#include "postgres/outage_log.h"
#include "suggestions/vectors/book_text.h"

namespace bookstore::suggestions {
namespace {

constexpr char kCatalogueChannel[] = "catalogue_changed";  // db/migrations/0001_catalogue.sql
// Timeout per statement. The largest, which saves a batch, takes milliseconds.
constexpr base::DurationMs kIndexStatementTimeoutMs = 10'000;
constexpr base::DurationMs kUrgentReleaseTimeoutMs = 1'000;
// Lowers the thread's priority, so that an import does not slow down checkouts on the same host.
constexpr int kNiceness = 19;

postgres::OutageLog& indexing_outages() {
  static auto& log = *new postgres::OutageLog("indexing_failed", "indexing_resumed");
  return log;
}

}  // namespace

Indexer::Indexer(Config config, Store& store, Encode encode, const base::Clock& clock,
                 telemetry::Registry& metrics)
    : config_(std::move(config)),
      lease_holder_(absl::StrCat(absl::Hex(base::SystemRandom().next()))),
      store_(store),
      encode_(std::move(encode)),
      clock_(clock),
      embedded_(metrics.counter("bookstore_suggestions_embedded_total", "Books embedded.")),
      failures_(
          metrics.counter("bookstore_suggestions_index_failures_total", "Failed indexing passes.")),
      batch_seconds_(metrics.histogram("bookstore_suggestions_index_batch_duration_seconds",
                                       "Time to embed and save one batch of books.")),
      books_(metrics.gauge("bookstore_suggestions_books", "Books in the catalogue.",
                           {{"model", store.model_revision()}})),
      covered_(metrics.gauge("bookstore_suggestions_books_covered",
                             "Books that have an embedding from the model.",
                             {{"model", store.model_revision()}})) {}

void Indexer::start() {
  task_.start({.thread_name = "indexer", .niceness = kNiceness},
              [this](std::stop_token stop) { return run_once(stop); });
}

std::string Indexer::lag_reason() const {
  const std::lock_guard lock(mutex_);
  return lag_reason_;
}

void Indexer::set_lag_reason(std::string reason) {
  const std::lock_guard lock(mutex_);
  lag_reason_ = std::move(reason);
}

base::Deadline Indexer::deadline() const {
  return base::Deadline::after(clock_, kIndexStatementTimeoutMs);
}

// Indexes pending books, then waits for a change. Returns the delay until the next call.
base::DurationMs Indexer::run_once(const std::stop_token& stop) {
  // Starts listening before reading the catalogue, so that no notification is missed.
  absl::Status status = listener_ == nullptr ? listen() : absl::OkStatus();
  if (status.ok()) status = catch_up();
  if (stop.stop_requested()) return 0;
  indexing_outages().record(store_.model_revision(), status, clock_.steady_ms());
  if (status.ok()) status = wait_for_change(stop);
  if (status.ok() || stop.stop_requested()) {
    retries_ = 0;
    return 0;
  }
  failures_.increment();
  set_lag_reason(base::describe(status));
  listener_ = nullptr;
  return base::Backoff{config_.retry_first_ms, config_.retry_max_ms}.delay_ms(retries_++);
}

absl::Status Indexer::listen() {
  BOOKSTORE_ASSIGN_OR_RETURN(
      listener_,
      postgres::Listener::open(config_.conninfo, {kCatalogueChannel}, clock_, deadline()));
  return absl::OkStatus();
}

absl::Status Indexer::catch_up() {
  BOOKSTORE_RETURN_IF_ERROR(store_.use_model(deadline(), config_.other_revisions).status());
  BOOKSTORE_RETURN_IF_ERROR(renew_lease());
  if (lease_denied_) return follow_progress();
  absl::Status status = run_pass();
  if (status.ok() && lease_denied_) return follow_progress();
  // The lease also expires, so releasing it must not delay a retry or the shutdown for long.
  const bool urgent = !status.ok() || stopping();
  status.Update(store_.release_lease(
      lease_holder_, urgent ? base::Deadline::after(clock_, kUrgentReleaseTimeoutMs) : deadline()));
  return status;
}

absl::Status Indexer::renew_lease() {
  BOOKSTORE_ASSIGN_OR_RETURN(const bool held,
                             store_.acquire_lease(lease_holder_, config_.lease_ms, deadline()));
  lease_denied_ = !held;
  return absl::OkStatus();
}

// Queries choose their model by the progress, whichever process makes it.
absl::Status Indexer::follow_progress() {
  BOOKSTORE_RETURN_IF_ERROR(refresh_status());
  if (last_status_.indexed == last_status_.book_count && !lag_reason().empty())
    set_lag_reason("all books are embedded, but another process is still indexing them");
  return absl::OkStatus();
}

// Returns early if the lease is lost. `on_caught_up` runs under the lease too, so that two replicas
// do not start to build the HNSW index together.
absl::Status Indexer::run_pass() {
  BOOKSTORE_RETURN_IF_ERROR(store_.drop_orphans(deadline()));
  BOOKSTORE_RETURN_IF_ERROR(refresh_status());
  base::SteadyMs refreshed_ms = clock_.steady_ms();
  bool changed = false;
  for (std::string last; !stopping();) {
    BOOKSTORE_RETURN_IF_ERROR(renew_lease());
    if (lease_denied_) return absl::OkStatus();
    BOOKSTORE_ASSIGN_OR_RETURN(last, index_batch(last));
    if (last.empty()) break;
    changed = true;
    if (clock_.steady_ms() - refreshed_ms < scaled_interval_ms(config_.status_interval_ms))
      continue;
    const uint64_t indexed = last_status_.indexed;
    BOOKSTORE_RETURN_IF_ERROR(refresh_status());
    if (last_status_.indexed > indexed)
      last.clear();  // Books that were stocked meanwhile are next.
    refreshed_ms = clock_.steady_ms();
  }
  if (stopping()) return absl::OkStatus();
  // Skips the count, which reads every row, in the common case that nothing changed.
  if (changed) {
    BOOKSTORE_RETURN_IF_ERROR(refresh_status());
  }
  set_lag_reason("");
  return config_.on_caught_up ? config_.on_caught_up(last_status_) : absl::OkStatus();
}

absl::Status Indexer::refresh_status() {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto status, store_.index_status(deadline()));
  last_status_ = status;
  complete_ = status.covered >= status.book_count;
  covered_.set(static_cast<double>(status.covered));
  books_.set(static_cast<double>(status.book_count));
  if (config_.on_status) config_.on_status(status);
  if (status.indexed < status.book_count)
    set_lag_reason(describe_progress());
  else
    backlog_since_ms_.reset();
  return absl::OkStatus();
}

base::DurationMs Indexer::scaled_interval_ms(base::DurationMs interval_ms) const {
  constexpr uint64_t kBooksPerInterval = 30'000;
  return interval_ms * static_cast<int64_t>(1 + last_status_.book_count / kBooksPerInterval);
}

std::string Indexer::describe_progress() {
  constexpr base::DurationMs kMeasuredMinMs = 10'000;
  const uint64_t indexed = last_status_.indexed, books = last_status_.book_count;
  std::string text = absl::StrCat(indexed, " of ", books, " books are embedded");
  if (!backlog_since_ms_ || indexed <= indexed_before_backlog_) {
    backlog_since_ms_ = clock_.steady_ms();
    indexed_before_backlog_ = indexed;
  } else if (const auto elapsed_ms = clock_.steady_ms() - *backlog_since_ms_;
             elapsed_ms >= kMeasuredMinMs) {
    const uint64_t left_ms =
        (books - indexed) * static_cast<uint64_t>(elapsed_ms) / (indexed - indexed_before_backlog_);
    absl::StrAppend(&text, ", about ", left_ms / 60'000 + 1, " min left");
  }
  return text;
}

// Embeds the next batch of pending books after the position `after`. Returns its last position, or
// "" if there were none.
absl::StatusOr<std::string> Indexer::index_batch(const std::string& after) {
  const base::SteadyMs started_ms = clock_.steady_ms();
  BOOKSTORE_ASSIGN_OR_RETURN(const auto pending,
                             store_.pending(after, config_.batch_size, deadline()));
  if (pending.empty()) return "";
  std::vector<std::string> texts;
  std::vector<Store::Embedded> embedded;
  std::vector<Store::Unchanged> unchanged;
  for (const Store::Pending& next : pending) {
    std::string text = book_text(next.book);
    std::string hash = text_hash(text);
    if (hash == next.stored_hash) {
      unchanged.push_back({next.book.id, next.book_revision});
      continue;
    }
    embedded.push_back({next.book.id, next.book_revision, std::move(hash), {}});
    texts.push_back(std::move(text));
  }
  auto vectors = encode_(texts);
  BOOKSTORE_CHECK(vectors.size() == embedded.size());
  for (size_t i = 0; i < vectors.size(); ++i) embedded[i].vector = std::move(vectors[i]);
  BOOKSTORE_RETURN_IF_ERROR(store_.confirm(unchanged, deadline()));
  BOOKSTORE_RETURN_IF_ERROR(store_.save(embedded, deadline()));
  embedded_.increment(embedded.size());
  batch_seconds_.observe(static_cast<double>(clock_.steady_ms() - started_ms) / 1'000);
  return pending.back().position;
}

absl::Status Indexer::wait_for_change(const std::stop_token& stop) {
  const std::stop_callback interrupt(stop, [this] { listener_->interrupt(); });
  const base::DurationMs wait_ms =
      lease_denied_ ? scaled_interval_ms(config_.lease_poll_ms) : config_.recheck_ms;
  // An import sends one notification per transaction. A single pass handles all that are pending.
  return listener_->wait_for_any(base::Deadline::after(clock_, wait_ms)).status();
}

}  // namespace bookstore::suggestions
