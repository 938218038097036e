#pragma once

#include <atomic>
#include <mutex>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "base/concurrency/batch_writer.h"
#include "base/concurrency/periodic_task.h"
#include "base/deadline.h"
#include "base/random.h"
#include "crypto/secret.h"
#include "operators/audit_log.h"
#include "operators/authenticator.h"
#include "postgres/pool.h"

namespace bookstore::operators {

// Maximum number of unrevoked tokens. Every orchestrator reads them once per second.
inline constexpr int64_t kTokensMax = 500;

// The two changes below are atomic with their audit entries, in which `actor` is recorded.

// Stores the name, hash, scopes and expiry of `token`. Returns ALREADY_EXISTS if an unrevoked token
// has the name, and RESOURCE_EXHAUSTED if there are kTokensMax.
absl::Status create_token(postgres::Pool& pool, const Token& token, const std::string& actor,
                          base::Deadline deadline);
// Returns NOT_FOUND unless an unrevoked token has the name.
absl::Status revoke_token(postgres::Pool& pool, const std::string& name, const std::string& actor,
                          base::Deadline deadline);

enum class Revoked { kOmit, kInclude };
// Returns the tokens, oldest first.
absl::StatusOr<std::vector<Token>> list_tokens(postgres::Connection& connection, Revoked revoked,
                                               base::Deadline deadline);

// An orchestrator's view of the schema `operators`. Requests only touch memory. A background thread
// reads the tokens and ended sessions, and writes sign-outs and audit entries. During a database
// outage the tokens last read stay valid and the writes wait. Thread-safe.
class Access {
 public:
  static constexpr base::DurationMs kPollIntervalMs = 1'000;
  static constexpr size_t kPendingMax = 10'000;

  // Uses a connection of its own, so that load on the shop cannot delay a revocation. `file_token`
  // is the secret in --admin-token-file; until the first read it is the only token. `platform_key`,
  // `clock` and `random` must outlive this object.
  Access(const std::string& conninfo, const crypto::Secret& file_token,
         const keys::KeyRing& platform_key, const base::Clock& clock, base::Random& random);
  // Makes a last attempt to store what is pending.
  ~Access();

  // Registers the file's token, reads the tokens and starts the background thread. After an error
  // the process must not serve requests, because the file's token may be revoked. Call once.
  absl::Status start();
  // Performs one round of the background thread's work. Blocks for a few seconds at most.
  absl::Status synchronize();
  // Replaces the file's token. The next round registers it, which revokes the previous one.
  void set_file_token(const crypto::Secret& file_token);

  Authenticator& authenticator() { return authenticator_; }
  const Authenticator& authenticator() const { return authenticator_; }
  Session begin_session() { return Session::begin(clock_.wall_ms(), random_); }
  // Ends a session immediately in this process, and in the others after their next read.
  void end_session(const Session& session);

  // Sets the entry's id and time, writes it to the service log and queues it for the database. If
  // kPendingMax entries are queued, it is only logged.
  void record(AuditEntry entry);
  size_t pending_entries() const { return entries_.size(); }
  uint64_t dropped_entries() const { return dropped_entries_; }

 private:
  base::Deadline deadline() const;
  absl::Status register_file_token(base::Deadline until);
  absl::Status read();
  absl::Status write();
  absl::Status delete_expired();

  const base::Clock& clock_;
  base::Random& random_;
  postgres::Pool pool_;
  Authenticator authenticator_;
  std::atomic<uint64_t> dropped_entries_ = 0;
  bool started_ = false;
  // Serialises synchronize() and guards the next two fields. Acquired before mutex_.
  std::mutex synchronize_mutex_;
  base::SteadyMs next_deletion_ms_ = 0;
  std::string registered_hash_;
  std::mutex mutex_;  // Guards file_token_hash_.
  std::string file_token_hash_;
  // synchronize() writes these, so that they never compete with a read for the connection.
  base::BatchWriter<AuditEntry> entries_;
  base::BatchWriter<std::string> ended_sessions_;
  base::PeriodicTask task_;
};

}  // namespace bookstore::operators
