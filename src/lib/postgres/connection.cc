#include "postgres/connection.h"

#include <libpq-fe.h>
#include <poll.h>

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <thread>
#include <utility>

#include "absl/strings/str_cat.h"
#include "base/bytes.h"
#include "base/check.h"
#include "base/clock.h"
#include "base/concurrency/worker_pool.h"
#include "base/status.h"
#include "postgres/connect.h"
#include "postgres/connection_budget.h"
#include "telemetry/throttle.h"

namespace bookstore::postgres {
namespace {

constexpr base::DurationMs kSlowMs = 500;

// Scoped timer for one database round trip. Logs `statement_slow` on destruction if it took at
// least kSlowMs, whether or not it succeeded, throttled to one line per statement every 5 s. Logs
// the start of `sql`, but never parameter values.
class StatementWatch {
 public:
  // `statements` is the number of statements in the round trip, of which `sql` is one. `clock` and
  // `sql` must outlive this object.
  StatementWatch(const base::Clock& clock, std::string_view sql, size_t statements)
      : clock_(clock), sql_(sql), statements_(statements), started_ms_(clock.steady_ms()) {}
  ~StatementWatch() {
    if (clock_.steady_ms() - started_ms_ >= kSlowMs) log_slow();
  }
  StatementWatch(const StatementWatch&) = delete;
  StatementWatch& operator=(const StatementWatch&) = delete;

 private:
  void log_slow() const;

  const base::Clock& clock_;
  const std::string_view sql_;
  const size_t statements_;
  const base::SteadyMs started_ms_;
};

constexpr size_t kPrefixBytesMax = 100;
constexpr base::DurationMs kSlowLogIntervalMs = 5'000;  // Log throttle, per statement.

// Returns the first 100 bytes of `sql` after collapsing whitespace, followed by "…" if it is
// longer.
std::string statement_prefix(std::string_view sql) {
  std::string text;
  for (const char c : sql) {
    if (text.size() == kPrefixBytesMax) return text + "…";
    const bool blank = c == ' ' || c == '\n' || c == '\t';
    if (blank && (text.empty() || text.back() == ' ')) continue;
    text += blank ? ' ' : c;
  }
  return text;
}

void StatementWatch::log_slow() const {
  const std::string statement = statement_prefix(sql_);
  telemetry::Throttle("statement_slow", statement, kSlowLogIntervalMs)
      .log(telemetry::Level::kWarning,
           {{"duration_ms", std::to_string(clock_.steady_ms() - started_ms_)},
            {"statement", statement},
            {"other_statements", statements_ > 1 ? std::to_string(statements_ - 1) : ""}});
}

// Time that a cancelled statement has to finish before its connection is marked broken.
constexpr base::DurationMs kCancelGraceMs = 500;
constexpr size_t kCancelsMax = 8;  // Concurrent cancel requests per process.
// Wait for a cancel request after the result.
constexpr std::chrono::milliseconds kCancelDeliveryTimeout(kCancelGraceMs);
constexpr char kReadOnlyState[] = "25006";
constexpr base::DurationMs kUnreplicatedLogIntervalMs = 5'000;

// Overrides the defaults of the server, the database and the role.
constexpr char kSessionSettings[] =
    // Plans are cached for the life of the connection, and a sequential scan chosen while a table
    // is small would persist as it grows. Every important statement has an index, so use generic
    // plans and allow a sequential scan only where no index applies. JIT is off because the penalty
    // cost of such a scan would trigger compilation.
    "SET plan_cache_mode = force_generic_plan; SET enable_seqscan = off; SET jit = off;"
    // Ends the sessions of a dead host within 90 s. By default they would count against the
    // connection limits for two hours.
    "SET tcp_keepalives_idle = 60; SET tcp_keepalives_interval = 10; SET tcp_keepalives_count = 3;"
    // A commit is durable, or is_replication_warning() sees that it is not.
    "SET synchronous_commit = on; SET client_min_messages = warning;"
    // The meaning of statements.
    "SET default_transaction_isolation = 'read committed'; SET lock_timeout = 0;"
    "SET search_path = public; SET standard_conforming_strings = on; SET array_nulls = on;"
    "SET quote_all_identifiers = off; SET gin_fuzzy_search_limit = 0; SET exit_on_error = off;"
    // The text of values.
    "SET client_encoding = 'UTF8'; SET bytea_output = 'hex'; SET extra_float_digits = 1;"
    "SET timezone = 'UTC'; SET datestyle = 'ISO, MDY'; SET intervalstyle = 'postgres';";

struct ClearResult {
  void operator()(PGresult* result) const { PQclear(result); }
};
using OwnedResult = std::unique_ptr<PGresult, ClearResult>;

std::string_view field(const PGresult* result, int code) {
  const char* text = PQresultErrorField(result, code);
  return text == nullptr ? std::string_view() : text;
}

// Detects the warning that PostgreSQL sends when the wait for the synchronous standby is cancelled.
// The commit then reports success, but exists only on the primary and is lost in a failover. The
// message may be translated, so the source function is checked; the text is a fallback for builds
// that renamed the function.
bool is_replication_warning(const PGresult* notice) {
  return field(notice, PG_DIAG_SOURCE_FUNCTION) == "SyncRepWaitForLSN" ||
         field(notice, PG_DIAG_MESSAGE_PRIMARY).find("wait for synchronous replication") !=
             std::string_view::npos;
}

absl::Status error_of(const PGresult* result) {
  if (field(result, PG_DIAG_SQLSTATE).empty()) {
    return make_status("", one_line(PQresultErrorMessage(result)), "");
  }
  return make_status(field(result, PG_DIAG_SQLSTATE), field(result, PG_DIAG_MESSAGE_PRIMARY),
                     field(result, PG_DIAG_CONSTRAINT_NAME));
}

// Like base::annotate, but keeps the status's payloads.
absl::Status with_statement_number(const absl::Status& status, size_t number) {
  absl::Status out = base::annotate(status, absl::StrCat("statement ", number, " of the batch"));
  status.ForEachPayload(
      [&](absl::string_view url, const absl::Cord& value) { out.SetPayload(url, value); });
  return out;
}

// Returns the ready events, or 0 at the deadline. Retries on EINTR.
short poll_socket(int fd, short events, const base::Clock& clock, base::Deadline deadline) {
  pollfd entry{.fd = fd, .events = events, .revents = 0};
  while (true) {
    const base::DurationMs wait_ms =
        std::min<base::DurationMs>(deadline.remaining_ms(clock), 60'000);
    const int ready = poll(&entry, 1, static_cast<int>(wait_ms));
    if (ready > 0) return entry.revents;
    if (ready == 0 && deadline.passed(clock)) return 0;
    if (ready < 0 && errno != EINTR) return POLLERR;
  }
}

// Retries at a connection limit, because a closed session keeps its slot until its process exits.
absl::StatusOr<PGconn*> connect_to_free_slot(const std::string& conninfo, const base::Clock& clock,
                                             base::Deadline deadline) {
  constexpr int kTriesMax = 8;
  constexpr base::DurationMs kPauseMs = 250;
  for (int tries = 1;; ++tries) {
    auto connected = connect_to_primary(conninfo, clock, deadline);
    if (!is_connection_limit(connected.status()) || tries == kTriesMax ||
        deadline.remaining_ms(clock) < 4 * kPauseMs)
      return connected;
    std::this_thread::sleep_for(std::chrono::milliseconds(kPauseMs));
  }
}

}  // namespace

// Wait state of one command. `deadline` is extended once, when the cancel request is sent.
struct Connection::WaitState {
  base::Deadline deadline;
  bool canceled = false;
};

Connection::Connection(pg_conn* connection, const base::Clock& clock)
    : connection_(connection), clock_(clock) {}

Connection::~Connection() {
  PQfinish(connection_);
}

absl::StatusOr<std::unique_ptr<Connection>> Connection::open(const std::string& conninfo,
                                                             const base::Clock& clock,
                                                             base::Deadline deadline) {
  BOOKSTORE_ASSIGN_OR_RETURN(PGconn * connected, connect_to_free_slot(conninfo, clock, deadline));
  std::unique_ptr<Connection> self(new Connection(connected, clock));
  BOOKSTORE_RETURN_IF_ERROR(self->start_session(deadline));
  return self;
}

absl::Status Connection::start_session(base::Deadline deadline) {
  // Ignore all notices ("relation already exists, skipping") except the replication warning and
  // the error that ends an idle session, which libpq also delivers as a notice.
  PQsetNoticeReceiver(
      connection_,
      [](void* self, const PGresult* notice) {
        auto& connection = *static_cast<Connection*>(self);
        if (is_replication_warning(notice)) connection.unreplicated_ = true;
        if (field(notice, PG_DIAG_SEVERITY_NONLOCALIZED) == "FATAL") connection.broken_ = true;
      },
      this);
  if (PQsetnonblocking(connection_, 1) != 0) {
    return mark_broken(absl::UnavailableError("database: cannot enable non-blocking mode"));
  }
  std::string settings =
      absl::StrCat("SET statement_timeout = ", kServerTimeoutMs,
                   "; SET idle_in_transaction_session_timeout = ", kIdleTransactionTimeoutMs, "; ",
                   kSessionSettings);
  // A server that is too old must still accept the session, so that its version can be reported.
  if (PQserverVersion(connection_) >= 14'00'00) settings += "SET idle_session_timeout = 0;";
  if (PQserverVersion(connection_) >= 17'00'00) settings += "SET transaction_timeout = 0;";
  return run(settings, deadline);
}

bool Connection::in_transaction() const {
  const PGTransactionStatusType state = PQtransactionStatus(connection_);
  return state == PQTRANS_INTRANS || state == PQTRANS_INERROR;
}

bool Connection::in_failed_transaction() const {
  return PQtransactionStatus(connection_) == PQTRANS_INERROR;
}

std::string Connection::server() const {
  return absl::StrCat(PQhost(connection_), ":", PQport(connection_));
}

bool Connection::alive() {
  if (broken_) return false;
  // A closing server sends an error message first, so read until EOF or until no data is pending.
  pollfd entry{.fd = PQsocket(connection_), .events = POLLIN, .revents = 0};
  while (!broken_ && poll(&entry, 1, 0) > 0) {
    if (PQconsumeInput(connection_) == 0) broken_ = true;
    PQisBusy(connection_);  // Parses the input, which calls the notice receiver.
  }
  if (PQstatus(connection_) != CONNECTION_OK) broken_ = true;
  return !broken_;
}

absl::Status Connection::mark_broken(absl::Status error) {
  broken_ = true;
  return error;
}

// Sends a best-effort cancel request; the grace period bounds the wait either way. PQcancel blocks
// without a timeout on a stalled server, so it runs on a separate pool. If no thread is free, the
// statement is left to the server's statement_timeout.
void Connection::request_cancel() {
  static auto* const threads = new base::WorkerPool("cancel", kCancelsMax, 0);  // Never destroyed.
  const std::shared_ptr<PGcancel> cancel(PQgetCancel(connection_), [](PGcancel* request) {
    if (request != nullptr) PQfreeCancel(request);
  });
  if (cancel == nullptr) return;
  const auto arrived = std::make_shared<std::promise<void>>();
  const bool taken = threads->try_submit([cancel, arrived] {
    char ignored[256];
    PQcancel(cancel.get(), ignored, sizeof ignored);
    arrived->set_value();
  });
  if (taken) cancel_arrived_ = arrived->get_future();
}

// Runs after each command. Decides whether the connection is still usable and turns an unreplicated
// commit into an error.
absl::Status Connection::end_command(absl::Status status) {
  // A cancel request that is still in flight could cancel the next command.
  if (cancel_arrived_.valid() &&
      std::exchange(cancel_arrived_, {}).wait_for(kCancelDeliveryTimeout) !=
          std::future_status::ready) {
    broken_ = true;
  }
  // The server has become a standby or was made read-only. A new connection will find the primary.
  if (sqlstate(status) == kReadOnlyState) broken_ = true;
  if (std::exchange(unreplicated_, false) && status.ok()) {
    telemetry::Throttle("commit_not_replicated", "", kUnreplicatedLogIntervalMs)
        .log(telemetry::Level::kWarning);
    return mark_broken(not_replicated());
  }
  return status;
}

absl::Status Connection::wait_readable(WaitState& wait_state) {
  while (true) {
    const int unsent = PQflush(connection_);
    if (unsent < 0) return mark_broken(make_status("", connection_message(connection_), ""));
    const short wanted = static_cast<short>(POLLIN | (unsent > 0 ? POLLOUT : 0));
    const short ready = poll_socket(PQsocket(connection_), wanted, clock_, wait_state.deadline);
    if (ready == 0) {
      if (wait_state.canceled) {
        return mark_broken(
            absl::DeadlineExceededError("database: no response within the deadline"));
      }
      wait_state.canceled = true;
      request_cancel();
      wait_state.deadline = base::Deadline::after(clock_, kCancelGraceMs);
      continue;
    }
    if ((ready & (POLLIN | POLLERR | POLLHUP)) != 0) {
      PQconsumeInput(connection_);  // On failure, PQgetResult returns the error.
      return absl::OkStatus();
    }
  }
}

// Returns the next PGresult of the current command, or null at its end. The caller owns it.
absl::StatusOr<pg_result*> Connection::next_result(WaitState& wait_state) {
  PQflush(connection_);
  while (PQisBusy(connection_) != 0) {
    BOOKSTORE_RETURN_IF_ERROR(wait_readable(wait_state));
    if (PQstatus(connection_) == CONNECTION_BAD) break;
  }
  return PQgetResult(connection_);
}

absl::StatusOr<Result> Connection::query(const Statement& statement, std::vector<Param> params,
                                         base::Deadline deadline) {
  const Item item{statement.sql, std::move(params)};
  auto results = pipeline(std::span(&item, 1), deadline);
  if (!results.ok()) return results.status();
  return std::move(results->front());
}

absl::Status Connection::send_deferred_begin(base::Deadline deadline) {
  return deferred_begin_.empty() ? absl::OkStatus() : pipeline({}, deadline).status();
}

absl::Status Connection::run(const std::string& sql, base::Deadline deadline) {
  BOOKSTORE_RETURN_IF_ERROR(send_deferred_begin(deadline));
  if (broken_) return absl::UnavailableError("database: the connection is broken");
  if (PQsendQuery(connection_, sql.c_str()) == 0) {
    return mark_broken(make_status("", connection_message(connection_), ""));
  }
  WaitState wait_state{deadline};
  return finish_command(wait_state);
}

// Reads all remaining results of the command and returns the first error.
absl::Status Connection::finish_command(WaitState& wait_state) {
  absl::Status first;
  while (true) {
    BOOKSTORE_ASSIGN_OR_RETURN(PGresult * raw, next_result(wait_state));
    if (raw == nullptr) break;
    const OwnedResult result(raw);
    if (PQresultStatus(raw) == PGRES_FATAL_ERROR && first.ok()) first = error_of(raw);
  }
  if (PQstatus(connection_) == CONNECTION_BAD) {
    broken_ = true;
    if (first.ok()) first = make_status("", connection_message(connection_), "");
  }
  return end_command(std::move(first));
}

absl::Status Connection::put_copy_data(std::string_view data, WaitState& wait_state) {
  constexpr size_t kPieceBytes = 256 * 1024;
  while (!data.empty()) {
    const std::string_view piece = data.substr(0, kPieceBytes);
    const int put = PQputCopyData(connection_, piece.data(), static_cast<int>(piece.size()));
    if (put < 0) return mark_broken(make_status("", connection_message(connection_), ""));
    if (put > 0) data.remove_prefix(piece.size());
    // Flush before queueing more, so that a slow server cannot make libpq's buffer grow.
    for (int unsent = PQflush(connection_); unsent != 0; unsent = PQflush(connection_)) {
      if (unsent < 0) return mark_broken(make_status("", connection_message(connection_), ""));
      if (poll_socket(PQsocket(connection_), POLLIN | POLLOUT, clock_, wait_state.deadline) == 0)
        return mark_broken(absl::DeadlineExceededError("database: timed out sending COPY data"));
      PQconsumeInput(connection_);
    }
  }
  return absl::OkStatus();
}

absl::Status Connection::copy_in(const std::string& sql, std::string_view data,
                                 base::Deadline deadline) {
  BOOKSTORE_RETURN_IF_ERROR(send_deferred_begin(deadline));
  if (broken_) return absl::UnavailableError("database: the connection is broken");
  if (PQsendQuery(connection_, sql.c_str()) == 0) {
    return mark_broken(make_status("", connection_message(connection_), ""));
  }
  WaitState wait_state{deadline};
  {
    BOOKSTORE_ASSIGN_OR_RETURN(PGresult * raw, next_result(wait_state));
    const OwnedResult result(raw);
    if (raw == nullptr || PQresultStatus(raw) != PGRES_COPY_IN) {
      const absl::Status status =
          raw == nullptr ? absl::InternalError("database: COPY did not start") : error_of(raw);
      const absl::Status rest = finish_command(wait_state);
      return rest.ok() ? status : rest;
    }
  }
  BOOKSTORE_RETURN_IF_ERROR(put_copy_data(data, wait_state));
  while (true) {
    const int ended = PQputCopyEnd(connection_, nullptr);
    if (ended < 0) return mark_broken(make_status("", connection_message(connection_), ""));
    if (ended > 0) break;
    BOOKSTORE_RETURN_IF_ERROR(wait_readable(wait_state));
  }
  return finish_command(wait_state);
}

// Queues the statements and a sync, preparing those that are new to this connection. Appends one
// (SQL, name) pair to `prepared` per prepare message, in order.
absl::Status Connection::send_pipeline(std::span<const Item* const> items,
                                       std::vector<std::pair<std::string, std::string>>& prepared) {
  const auto name_in_batch = [&](const std::string& sql) -> const std::string* {
    if (const auto known = prepared_.find(sql); known != prepared_.end()) return &known->second;
    for (const auto& [text, name] : prepared) {
      if (text == sql) return &name;
    }
    return nullptr;
  };
  for (const Item* item : items) {
    const std::string sql(item->sql);
    const std::string* name = name_in_batch(sql);
    if (name == nullptr && prepared_.size() + prepared.size() < kStatementsMax) {
      prepared.emplace_back(sql, absl::StrCat("s", prepared_.size() + prepared.size()));
      name = &prepared.back().second;
      if (PQsendPrepare(connection_, name->c_str(), sql.c_str(), 0, nullptr) == 0) break;
    }
    std::vector<const char*> values;
    std::vector<int> lengths;
    std::vector<int> formats;
    for (const Param& param : item->params) {
      values.push_back(param.is_null() ? nullptr : param.wire().c_str());
      lengths.push_back(param.is_null() ? 0 : static_cast<int>(param.wire().size()));
      formats.push_back(param.is_binary() ? 1 : 0);
    }
    const int count = static_cast<int>(values.size());
    // Beyond kStatementsMax, a statement is parsed and planned on every use.
    const int sent = name == nullptr
                         ? PQsendQueryParams(connection_, sql.c_str(), count, nullptr,
                                             values.data(), lengths.data(), formats.data(), 0)
                         : PQsendQueryPrepared(connection_, name->c_str(), count, values.data(),
                                               lengths.data(), formats.data(), 0);
    if (sent == 0) break;
  }
  if (PQstatus(connection_) != CONNECTION_OK || PQpipelineSync(connection_) == 0) {
    return make_status("", connection_message(connection_), "");
  }
  return absl::OkStatus();
}

absl::StatusOr<std::vector<Result>> Connection::pipeline(std::span<const Item> items,
                                                         base::Deadline deadline) {
  if (broken_) return absl::UnavailableError("database: the connection is broken");
  BOOKSTORE_CHECK(PQenterPipelineMode(connection_) == 1, "a command is still running");
  const std::vector<Item> opening = std::exchange(deferred_begin_, {});
  std::vector<const Item*> all;
  all.reserve(opening.size());
  for (const Item& item : opening) all.push_back(&item);
  for (const Item& item : items) all.push_back(&item);
  const StatementWatch watch(clock_, all.back()->sql, all.size());
  std::vector<std::pair<std::string, std::string>> prepared;
  if (absl::Status sent = send_pipeline(all, prepared); !sent.ok()) return mark_broken(sent);

  WaitState wait_state{deadline};
  std::vector<Result> results;
  absl::Status first;
  size_t prepares_done = 0;
  std::optional<size_t> failed_at;
  // Results arrive in message order: a result and a null for each message, then the sync.
  for (bool synced = false; !synced;) {
    BOOKSTORE_ASSIGN_OR_RETURN(PGresult * raw, next_result(wait_state));
    if (PQstatus(connection_) == CONNECTION_BAD) {
      const OwnedResult result(raw);
      return mark_broken(raw != nullptr && PQresultStatus(raw) == PGRES_FATAL_ERROR
                             ? error_of(raw)
                             : make_status("", connection_message(connection_), ""));
    }
    if (raw == nullptr) continue;
    OwnedResult result(raw);
    switch (PQresultStatus(raw)) {
      case PGRES_PIPELINE_SYNC:
        synced = true;
        break;
      case PGRES_TUPLES_OK:
      case PGRES_COMMAND_OK:
        // The result of a prepare precedes that of the statement that uses it.
        if (prepares_done < prepared.size() &&
            prepared[prepares_done].first == all[results.size()]->sql) {
          prepared_.insert(prepared[prepares_done++]);
        } else {
          results.emplace_back(result.release());
        }
        break;
      case PGRES_PIPELINE_ABORTED:
        break;
      default:
        if (first.ok()) {
          first = error_of(raw);
          if (items.size() > 1 && results.size() >= opening.size())
            failed_at = results.size() - opening.size();
        }
    }
  }
  if (PQexitPipelineMode(connection_) != 1) {
    return mark_broken(make_status("", connection_message(connection_), ""));
  }
  if (!first.ok() && failed_at) first = with_statement_number(first, *failed_at);
  BOOKSTORE_RETURN_IF_ERROR(end_command(std::move(first)));
  BOOKSTORE_CHECK(results.size() == all.size(), results.size(), " of ", all.size());
  results.erase(results.begin(), results.begin() + static_cast<ptrdiff_t>(opening.size()));
  return results;
}

size_t Batch::add(const Statement& statement, std::vector<Param> params) {
  BOOKSTORE_CHECK(items_.size() < kBatchMax, "a batch exceeds kBatchMax statements; split it");
  items_.push_back({statement.sql, std::move(params)});
  return items_.size() - 1;
}

absl::StatusOr<std::vector<Result>> Batch::run(base::Deadline deadline) {
  const std::vector<Connection::Item> items = std::exchange(items_, {});
  if (items.empty()) return std::vector<Result>();
  return connection_.pipeline(items, deadline);
}

}  // namespace bookstore::postgres
