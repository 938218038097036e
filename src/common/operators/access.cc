#include "operators/access.h"

#include <functional>
#include <utility>

#include "absl/strings/str_cat.h"
#include "base/status.h"
#include "crypto/hash.h"
#include "postgres/decode.h"
#include "telemetry/log.h"
#include "telemetry/throttle.h"

namespace bookstore::operators {

BOOST_DESCRIBE_STRUCT(Token, (), (id, name, hash, scopes, created_ms, expires_ms, revoked_ms))

namespace {

constexpr postgres::Statement kCreateToken{
    "WITH created AS (INSERT INTO operators.token (name, hash, scopes, expires_at) "
    " SELECT $1, $2, $3::text[], to_timestamp($4::bigint / 1000.0) "
    " WHERE (SELECT count(*) FROM operators.token WHERE revoked_at IS NULL) < $5 RETURNING name) "
    "INSERT INTO operators.audit_entry (actor, action, target, result) "
    "SELECT $6, 'token.create', name, 'ok' FROM created"};
constexpr postgres::Statement kRevokeToken{
    "WITH revoked AS (UPDATE operators.token SET revoked_at = now() "
    " WHERE name = $1 AND revoked_at IS NULL RETURNING name) "
    "INSERT INTO operators.audit_entry (actor, action, target, result) "
    "SELECT $2, 'token.revoke', name, 'ok' FROM revoked"};
constexpr postgres::Statement kListTokens{
    "SELECT id, name, hash, scopes, created_at AS created, expires_at AS expires, "
    "revoked_at AS revoked "
    "FROM operators.token WHERE revoked_at IS NULL OR $1 ORDER BY id"};

}  // namespace

absl::Status create_token(postgres::Pool& pool, const Token& token, const std::string& actor,
                          base::Deadline deadline) {
  const auto result = pool.query(
      kCreateToken,
      {token.name, postgres::Bytes{token.hash}, token.scopes, token.expires_ms, kTokensMax, actor},
      deadline);
  if (absl::IsAlreadyExists(result.status()))
    return absl::AlreadyExistsError("a token named '" + token.name +
                                    "' exists; revoke it first, or choose another name");
  if (!result.ok() || result->affected() == 1) return result.status();
  return absl::ResourceExhaustedError(
      absl::StrCat("there are already ", kTokensMax, " tokens; revoke unused and expired ones"));
}

absl::Status revoke_token(postgres::Pool& pool, const std::string& name, const std::string& actor,
                          base::Deadline deadline) {
  const auto result = pool.query(kRevokeToken, {name, actor}, deadline);
  if (!result.ok() || result->affected() == 1) return result.status();
  return absl::NotFoundError("there is no unrevoked token named '" + name +
                             "'; './bookstore tokens list' shows the names");
}

absl::StatusOr<std::vector<Token>> list_tokens(postgres::Connection& connection, Revoked revoked,
                                               base::Deadline deadline) {
  BOOKSTORE_ASSIGN_OR_RETURN(
      const postgres::Result rows,
      connection.query(kListTokens, {revoked == Revoked::kInclude}, deadline));
  // A damaged token grants nothing, and must not delay the revocation of another.
  return postgres::undamaged<Token>(rows);
}

namespace {

constexpr base::DurationMs kStatementTimeoutMs = 1'000;
constexpr base::DurationMs kStartTimeoutMs = 10'000;
constexpr base::DurationMs kDeletionIntervalMs = 10LL * 60 * 1'000;
constexpr size_t kEntriesPerWrite = 2'000;

constexpr postgres::Statement kRegisterFileToken{"SELECT operators.register_file_token($1)"};
constexpr postgres::Statement kDeleteExpired{"SELECT operators.delete_expired()"};
constexpr postgres::Statement kEndedSessions{"SELECT id FROM operators.ended_session"};
constexpr postgres::Statement kEndSessions{
    "INSERT INTO operators.ended_session (id) SELECT unnest($1::text[]) ON CONFLICT DO NOTHING"};

}  // namespace

Access::Access(const std::string& conninfo, const crypto::Secret& file_token,
               const keys::KeyRing& platform_key, const base::Clock& clock, base::Random& random)
    : clock_(clock),
      random_(random),
      pool_({conninfo, 1}, clock),
      authenticator_(platform_key),
      file_token_hash_(crypto::sha256(file_token.reveal())),
      entries_({kEntriesPerWrite, kPendingMax, base::Overflow::kDropNewest}, clock,
               std::bind_front(append_audit_entries, std::ref(pool_))),
      ended_sessions_({kPendingMax, kPendingMax, base::Overflow::kDropNewest}, clock,
                      [this](const std::vector<std::string>& ids, base::Deadline until) {
                        return pool_.query(kEndSessions, {ids}, until).status();
                      }) {
  authenticator_.set_tokens({{.name = "admin", .hash = file_token_hash_, .scopes = all_scopes()}});
}

Access::~Access() {
  task_.stop();
  if (!started_ || write().ok()) return;
  telemetry::log(telemetry::Level::kError, "audit_entries_dropped",
                 {{"entries", std::to_string(pending_entries())}});
}

absl::Status Access::start() {
  absl::Status status = register_file_token(base::Deadline::after(clock_, kStartTimeoutMs));
  if (status.ok()) status = read();
  if (!status.ok()) return base::annotate(status, "cannot read the operators' tokens");
  started_ = true;
  task_.start({.thread_name = "operators", .initial_delay_ms = kPollIntervalMs},
              [this](std::stop_token) {
                if (const absl::Status round = synchronize(); !round.ok()) {
                  telemetry::Throttle("operator_data_stale", "", 60'000)
                      .log(telemetry::Level::kWarning, {{"reason", base::describe(round)}});
                }
                return kPollIntervalMs;
              });
  return absl::OkStatus();
}

// Each step runs even if another failed: a full disk must not stop revocations.
absl::Status Access::synchronize() {
  const std::lock_guard lock(synchronize_mutex_);
  absl::Status status = register_file_token(deadline());
  status.Update(read());
  status.Update(write());
  status.Update(delete_expired());
  return status;
}

void Access::set_file_token(const crypto::Secret& file_token) {
  const std::lock_guard lock(mutex_);
  file_token_hash_ = crypto::sha256(file_token.reveal());
}

void Access::end_session(const Session& session) {
  authenticator_.end_sessions({session.id}, clock_.wall_ms());
  ended_sessions_.add(session.id);
  task_.wake();
}

void Access::record(AuditEntry entry) {
  entry.id = static_cast<int64_t>(random_.next() >> 1);
  entry.at_ms = clock_.wall_ms();
  telemetry::log(telemetry::Level::kInfo, "audit_entry",
                 {{"actor", entry.actor},
                  {"client", entry.client_address},
                  {"action", entry.action},
                  {"target", entry.target},
                  {"result", entry.result}});
  if (entries_.add(std::move(entry))) return task_.wake();
  ++dropped_entries_;
  telemetry::Throttle("audit_entries_dropped", "", 60'000).log(telemetry::Level::kError);
}

base::Deadline Access::deadline() const {
  return base::Deadline::after(clock_, kStatementTimeoutMs);
}

absl::Status Access::register_file_token(base::Deadline until) {
  std::unique_lock lock(mutex_);
  const std::string hash = file_token_hash_;
  lock.unlock();
  if (hash == registered_hash_) return absl::OkStatus();
  BOOKSTORE_RETURN_IF_ERROR(
      pool_.query(kRegisterFileToken, {postgres::Bytes{hash}}, until).status());
  registered_hash_ = hash;
  return absl::OkStatus();
}

absl::Status Access::read() {
  BOOKSTORE_ASSIGN_OR_RETURN(const postgres::Lease connection, pool_.acquire(deadline()));
  BOOKSTORE_ASSIGN_OR_RETURN(auto tokens, list_tokens(*connection, Revoked::kOmit, deadline()));
  authenticator_.set_tokens(std::move(tokens));
  BOOKSTORE_ASSIGN_OR_RETURN(const auto ended, connection->query(kEndedSessions, {}, deadline()));
  authenticator_.end_sessions(postgres::undamaged<std::string>(ended), clock_.wall_ms());
  return absl::OkStatus();
}

absl::Status Access::write() {
  BOOKSTORE_RETURN_IF_ERROR(ended_sessions_.write_batch(deadline()));
  BOOKSTORE_RETURN_IF_ERROR(entries_.write_batch(deadline()));
  if (entries_.size() > 0) task_.wake();
  return absl::OkStatus();
}

absl::Status Access::delete_expired() {
  if (clock_.steady_ms() < next_deletion_ms_) return absl::OkStatus();
  next_deletion_ms_ = clock_.steady_ms() + kDeletionIntervalMs;
  return pool_.query(kDeleteExpired, {}, deadline()).status();
}

}  // namespace bookstore::operators
