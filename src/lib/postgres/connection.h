#pragma once

#include <cstddef>
#include <functional>
#include <future>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "base/clock.h"
#include "base/deadline.h"
#include "postgres/error.h"
#include "postgres/param.h"
#include "postgres/result.h"

extern "C" {
struct pg_conn;
}

namespace bookstore::postgres {

// An SQL statement with parameters $1, $2, …, which each connection prepares on first use:
//   constexpr Statement kFree{"SELECT free FROM inventory.published_stock WHERE book_id = $1"};
// The text must outlive the call, or run() in the case of a Batch. A connection prepares at most
// kStatementsMax distinct texts and plans the others on every use, so pass lists as arrays.
struct Statement {
  std::string_view sql;
};

// A statement that shares a part, usually a long column list, with other statements:
//   constexpr JoinedStatement kRead{"SELECT ", kColumns, " FROM sample WHERE id = $1"};
template <size_t... kSizes>
class JoinedStatement : public Statement {
 public:
  constexpr explicit JoinedStatement(const char (&... parts)[kSizes]) {
    size_t size = 0;
    ((size += std::string_view(parts).copy(text_ + size, kSizes)), ...);
    sql = {text_, size};
  }
  JoinedStatement(const JoinedStatement&) = delete;

 private:
  char text_[(kSizes + ...)] = {};
};

inline constexpr size_t kStatementsMax = 512;
// Maximum number of statements in one Batch. Batch::add() CHECK-fails beyond it.
inline constexpr size_t kBatchMax = 4096;
// Server-side statement_timeout, a backstop in case client-side deadlines fail to end a statement.
inline constexpr base::DurationMs kServerTimeoutMs = 60'000;
// Server-side idle_in_transaction_session_timeout. It ends the session of a process that stalls
// inside a transaction, whose locks would block the process that takes over its work.
inline constexpr base::DurationMs kIdleTransactionTimeoutMs = 2'000;

// One PostgreSQL session. Calls block. Not thread-safe.
//
// A statement that reaches its deadline is cancelled and gets another 500 ms to finish. If it does
// not, the connection is broken() and must be discarded, which Pool does. See postgres/error.h for
// status codes.
class Connection {
 public:
  // Connects to the primary among the hosts in `conninfo`, a libpq URL or key=value string (see
  // postgres/connect.h). Returns UNAVAILABLE if none is reachable. The password never appears in an
  // error. `clock` must outlive the connection.
  static absl::StatusOr<std::unique_ptr<Connection>> open(const std::string& conninfo,
                                                          const base::Clock& clock,
                                                          base::Deadline deadline);
  ~Connection();
  Connection(const Connection&) = delete;
  Connection& operator=(const Connection&) = delete;

  // Runs a prepared statement in the open transaction, or else in its own.
  absl::StatusOr<Result> query(const Statement& statement, std::vector<Param> params,
                               base::Deadline deadline);
  // Runs one or more SQL statements without parameters and discards their results. For migrations
  // and SET.
  absl::Status run(const std::string& sql, base::Deadline deadline);

  // Runs COPY … FROM STDIN in the open transaction, or else in its own. `data` must be in the
  // format that `sql` specifies.
  absl::Status copy_in(const std::string& sql, std::string_view data, base::Deadline deadline);

  // Returns true if the connection is unusable, for example after a network error. All further
  // statements then return UNAVAILABLE.
  bool broken() const { return broken_; }
  bool in_transaction() const;
  // Returns true if a statement of the open transaction has failed, so that it can only roll back.
  bool in_failed_transaction() const;
  // Returns false if the connection is broken or the server closed it while idle. Does not block.
  bool alive();
  std::string server() const;  // Returns the connected server, such as "db2:5432".
  const base::Clock& clock() const { return clock_; }

 private:
  friend class Batch;
  friend class Listener;
  friend class Transaction;
  struct Item {
    std::string_view sql;
    std::vector<Param> params;
  };
  struct WaitState;

  Connection(pg_conn* connection, const base::Clock& clock);

  // Defers a transaction's opening statements until the next statement, to save a round trip.
  void defer_begin(std::vector<Item> opening) { deferred_begin_ = std::move(opening); }
  // Discards the deferred statements. Returns true if there were any, in which case the server has
  // no transaction to end.
  bool drop_deferred_begin() { return !std::exchange(deferred_begin_, {}).empty(); }
  absl::Status send_deferred_begin(base::Deadline deadline);

  absl::StatusOr<std::vector<Result>> pipeline(std::span<const Item> items,
                                               base::Deadline deadline);
  absl::Status send_pipeline(std::span<const Item* const> items,
                             std::vector<std::pair<std::string, std::string>>& prepared);
  absl::StatusOr<pg_result*> next_result(WaitState& wait_state);
  absl::Status wait_readable(WaitState& wait_state);
  absl::Status put_copy_data(std::string_view data, WaitState& wait_state);
  absl::Status finish_command(WaitState& wait_state);
  absl::Status end_command(absl::Status status);
  absl::Status start_session(base::Deadline deadline);
  absl::Status mark_broken(absl::Status error);
  void request_cancel();

  pg_conn* connection_;
  const base::Clock& clock_;
  bool broken_ = false;
  std::vector<Item> deferred_begin_;  // BEGIN and its settings, not sent yet.
  bool unreplicated_ = false;         // The standby did not confirm the current command's commit.
  std::future<void> cancel_arrived_;  // Valid if the current command was cancelled.
  std::unordered_map<std::string, std::string> prepared_;  // Maps SQL text to its server-side name.
};

// Statements that are pipelined in one round trip with a single sync. Outside a Transaction they
// form one atomic transaction. Not thread-safe.
class Batch {
 public:
  explicit Batch(Connection& connection) : connection_(connection) {}

  // Appends a statement and returns the index of its Result.
  size_t add(const Statement& statement, std::vector<Param> params);
  bool empty() const { return items_.empty(); }
  size_t size() const { return items_.size(); }
  // Runs the statements and empties the batch for reuse. Returns the first error, annotated with
  // the statement's index; later statements do not run.
  absl::StatusOr<std::vector<Result>> run(base::Deadline deadline);

 private:
  Connection& connection_;
  std::vector<Connection::Item> items_;
};

}  // namespace bookstore::postgres
