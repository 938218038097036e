#pragma once

#include <condition_variable>
#include <cstddef>
#include <deque>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "base/clock.h"
#include "base/concurrency/worker_pool.h"
#include "base/deadline.h"
#include "postgres/connection.h"
#include "postgres/transaction.h"

namespace bookstore::postgres {

struct PoolOptions {
  // A libpq URL or key=value string; it may list a primary and its standbys.
  std::string conninfo;
  size_t connections_max = 4;
  base::DurationMs connect_timeout_ms = 5'000;  // Independent of the callers' deadlines.
};

// Returns options for a separate pool for CPU-bound search queries, with one connection per CPU.
// More concurrent searches would only slow each other down, and a separate pool keeps other queries
// from queueing behind them.
PoolOptions pool_for_searches(std::string conninfo);

class Pool;

// A connection borrowed from a Pool and returned by the destructor. Must not outlive the pool. Not
// thread-safe.
class Lease {
 public:
  Lease(Lease&&) noexcept = default;
  Lease& operator=(Lease&&) = delete;
  ~Lease();
  Connection& operator*() const { return *connection_; }
  Connection* operator->() const { return connection_.get(); }

 private:
  friend class Pool;
  Lease(Pool& pool, std::unique_ptr<Connection> connection)
      : pool_(&pool), connection_(std::move(connection)) {}

  Pool* pool_;
  std::unique_ptr<Connection> connection_;  // Null when moved from.
};

// Pool of at most `connections_max` connections, opened on demand. The destructor CHECKs that no
// Lease is outstanding, and waits for connects in progress. Thread-safe.
// - Connections are opened in the background. A caller takes whichever becomes free first, and a
//   login that outlasts its caller serves the next one.
// - A connection that is idle for kIdleMaxMs is closed, because its server process holds 2 to 5 MB.
// - When a connection breaks, all idle ones are closed too, because they use the same server.
// - Waiters are served in FIFO order. Otherwise a thread that releases and reacquires in a loop
//   could starve the others.
// - After a connect fails with UNAVAILABLE, further attempts return the same error for
//   kConnectPauseMs, so that many callers do not slow down the database's recovery.
class Pool {
 public:
  static constexpr base::DurationMs kConnectPauseMs = 200;
  static constexpr base::DurationMs kIdleMaxMs = 30'000;

  Pool(PoolOptions options, const base::Clock& clock);
  ~Pool();
  Pool(const Pool&) = delete;
  Pool& operator=(const Pool&) = delete;

  // Waits for a connection. Returns DEADLINE_EXCEEDED if all connections stay in use until
  // `deadline`, and UNAVAILABLE if connecting fails or has not finished by then.
  absl::StatusOr<Lease> acquire(base::Deadline deadline);
  // Runs one statement on a pooled connection.
  absl::StatusOr<Result> query(const Statement& statement, std::vector<Param> params,
                               base::Deadline deadline);
  // Closes the connections that have been idle for kIdleMaxMs. A background thread calls it.
  void close_idle_connections();

  // Return the number of connections in use and of callers waiting for one. For metrics.
  size_t in_use() const;
  size_t waiting() const;
  const base::Clock& clock() const { return clock_; }
  const std::string& conninfo() const { return options_.conninfo; }

 private:
  friend class Lease;
  using Opened = absl::StatusOr<std::unique_ptr<Connection>>;
  struct Waiter {
    std::condition_variable wakeup;
    std::optional<Opened> result;
  };
  struct Idle {
    std::unique_ptr<Connection> connection;
    base::SteadyMs since_ms;
  };
  Opened take(base::Deadline deadline);
  void release(std::unique_ptr<Connection> connection);
  // Passes `opened` to the first waiter. Without one, a connection becomes idle.
  void deliver_locked(Opened opened);
  // Starts a connect for each waiter that has none, as far as the pool has room.
  void start_connects_locked();
  void connect(base::Deadline deadline);

  const PoolOptions options_;
  const base::Clock& clock_;
  mutable std::mutex mutex_;     // Guards the members below.
  std::deque<Waiter*> waiting_;  // FIFO; empty while a connection is idle.
  std::vector<Idle> idle_;       // The most recently used is last, and is reused first.
  size_t in_use_ = 0;
  size_t connecting_ = 0;
  absl::Status connect_error_;  // Cached error of the last connect; OK if there is none.
  base::SteadyMs connect_paused_until_ms_ = 0;
  base::WorkerPool connectors_;
};

inline constexpr int kTransactionTriesMax = 5;

// Runs `work(Transaction&) -> absl::Status` in a transaction and commits it, unless `work` failed
// or committed itself. On ABORTED (deadlock, serialization failure), starts over, up to
// kTransactionTriesMax tries within the deadline, so `work` must have no effects outside the
// database. Returns the status of the last try.
template <class Work>
absl::Status in_transaction(Pool& pool, base::Deadline deadline, Work work,
                            Transaction::Options options = {}) {
  absl::Status last;
  for (int tries = 0; tries < kTransactionTriesMax; ++tries) {
    auto lease = pool.acquire(deadline);
    if (!lease.ok()) return lease.status();
    auto transaction = Transaction::begin(**lease, deadline, options);
    if (!transaction.ok()) return transaction.status();
    last = work(*transaction);
    if (last.ok() && !transaction->ended()) last = transaction->commit();
    if (last.code() != absl::StatusCode::kAborted) return last;
  }
  return last;
}

}  // namespace bookstore::postgres
