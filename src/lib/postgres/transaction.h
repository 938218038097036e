#pragma once

#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "base/deadline.h"
#include "postgres/connection.h"

namespace bookstore::postgres {

enum class Isolation { kReadCommitted, kRepeatableRead, kSerializable };
// kRelaxed turns synchronous_commit off, so a server crash may lose the most recent commits.
enum class Durability { kDurable, kRelaxed };

// As the first statement of a Batch, makes its commit return without waiting for the WAL flush. Any
// later durable commit makes it durable too, because the WAL is flushed in order.
inline constexpr Statement kRelaxed{"SELECT set_config('synchronous_commit', 'off', true)"};

// A transaction on one connection, under a single deadline that is also set as the server's
// statement_timeout, even beyond kServerTimeoutMs. BEGIN is sent with the first statement. The
// destructor rolls back, with a deadline of 1 s, unless the transaction was committed. After a
// failed statement it can only roll back. The connection must outlive it. Not thread-safe.
class Transaction {
 public:
  struct Options {
    Isolation isolation = Isolation::kReadCommitted;
    Durability durability = Durability::kDurable;
  };
  // Returns DEADLINE_EXCEEDED if `deadline` has passed. CHECK-fails if the connection already has
  // an open transaction.
  static absl::StatusOr<Transaction> begin(Connection& connection, base::Deadline deadline);
  static absl::StatusOr<Transaction> begin(Connection& connection, base::Deadline deadline,
                                           Options options);
  Transaction(Transaction&& other) noexcept
      : connection_(std::exchange(other.connection_, nullptr)), deadline_(other.deadline_) {}
  Transaction& operator=(Transaction&&) = delete;
  ~Transaction();

  absl::StatusOr<Result> query(const Statement& statement, std::vector<Param> params = {});
  Batch batch() { return Batch(*connection_); }
  // Returns ABORTED if the transaction can only roll back. After UNAVAILABLE or DEADLINE_EXCEEDED
  // the outcome is unknown, so the caller's work must be idempotent.
  absl::Status commit();
  // Runs `last` and commits in one round trip. If a statement fails, nothing is committed.
  absl::StatusOr<std::vector<Result>> commit(Batch last);
  // Returns true once a commit has ended the transaction. No other method may be called then,
  // except deadline().
  bool ended() const { return connection_ == nullptr; }
  base::Deadline deadline() const { return deadline_; }

 private:
  Transaction(Connection& connection, base::Deadline deadline)
      : connection_(&connection), deadline_(deadline) {}

  Connection* connection_;  // Null once committed or moved from.
  base::Deadline deadline_;
};

}  // namespace bookstore::postgres
