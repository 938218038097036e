#include "postgres/transaction.h"

#include <algorithm>
#include <limits>

#include "absl/strings/str_cat.h"
#include "base/check.h"
#include "base/status.h"

namespace bookstore::postgres {
namespace {

constexpr base::DurationMs kRollbackMs = 1'000;
// The largest value that the server accepts.
constexpr base::DurationMs kStatementTimeoutMaxMs = std::numeric_limits<int32_t>::max();

constexpr Statement kCommit{"COMMIT"};
constexpr std::string_view kTimeout = "SELECT set_config('statement_timeout', $1, true)";

std::string_view begin_sql(Isolation isolation) {
  switch (isolation) {
    case Isolation::kReadCommitted:
      return "BEGIN ISOLATION LEVEL READ COMMITTED";
    case Isolation::kRepeatableRead:
      return "BEGIN ISOLATION LEVEL REPEATABLE READ";
    case Isolation::kSerializable:
      break;
  }
  return "BEGIN ISOLATION LEVEL SERIALIZABLE";
}

}  // namespace

absl::StatusOr<Transaction> Transaction::begin(Connection& connection, base::Deadline deadline) {
  return begin(connection, deadline, Options{});
}

absl::StatusOr<Transaction> Transaction::begin(Connection& connection, base::Deadline deadline,
                                               Options options) {
  BOOKSTORE_CHECK(!connection.in_transaction() && connection.deferred_begin_.empty(),
                  "a transaction is open on this connection");
  const base::DurationMs remaining_ms =
      std::min(deadline.remaining_ms(connection.clock()), kStatementTimeoutMaxMs);
  if (remaining_ms == 0) return absl::DeadlineExceededError("database: no time left to begin");
  // The server-side timeout ends a lock wait at the deadline even if the cancel request is lost.
  std::vector<Connection::Item> opening = {{begin_sql(options.isolation), {}},
                                           {kTimeout, {std::to_string(remaining_ms)}}};
  if (options.durability == Durability::kRelaxed) opening.push_back({kRelaxed.sql, {}});
  connection.defer_begin(std::move(opening));
  return Transaction(connection, deadline);
}

Transaction::~Transaction() {
  if (connection_ == nullptr || connection_->drop_deferred_begin() || connection_->broken()) return;
  const auto rollback_by = base::Deadline::after(connection_->clock(), kRollbackMs);
  // A failure marks the connection as broken.
  connection_->run("ROLLBACK", rollback_by).IgnoreError();
}

absl::StatusOr<Result> Transaction::query(const Statement& statement, std::vector<Param> params) {
  BOOKSTORE_CHECK(connection_ != nullptr, "the transaction has ended");
  return connection_->query(statement, std::move(params), deadline_);
}

absl::Status Transaction::commit() {
  BOOKSTORE_CHECK(connection_ != nullptr, "the transaction has ended");
  if (connection_->in_failed_transaction()) {
    return absl::AbortedError("database: a statement of the transaction failed");
  }
  Connection& connection = *std::exchange(connection_, nullptr);
  if (connection.drop_deferred_begin()) return absl::OkStatus();  // No statement was sent.
  return connection.run("COMMIT", deadline_);
}

absl::StatusOr<std::vector<Result>> Transaction::commit(Batch last) {
  BOOKSTORE_CHECK(connection_ != nullptr, "the transaction has ended");
  last.add(kCommit, {});
  BOOKSTORE_ASSIGN_OR_RETURN(std::vector<Result> results, last.run(deadline_));
  connection_ = nullptr;
  results.pop_back();
  return results;
}

}  // namespace bookstore::postgres
