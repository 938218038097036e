#include "operators/token_store.h"

#include "absl/strings/str_cat.h"
#include "base/status.h"
#include "postgres/decode.h"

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

}  // namespace bookstore::operators
