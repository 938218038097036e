#include "platform/postgres/server_check.h"

#include <cstdlib>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "base/bytes.h"
#include "base/status.h"
#include "crypto/secret.h"
#include "platform/postgres/database_checks.h"
#include "platform/postgres/embedded_postgres.h"
#include "platform/postgres/postgres_versions.h"
#include "platform/postgres/service_roles.h"
#include "postgres/connect.h"
#include "postgres/connection_budget.h"
#include "postgres/decode.h"
#include "postgres/health_probe.h"

namespace bookstore::platform {
namespace {

constexpr int kPostgresMin = 15, kPostgresTestedMax = 18;
constexpr char kVectorMinVersion[] = "0.8.6";
constexpr char kVectorUsableVersion[] = "0.8.0";  // added iterative index scans
constexpr base::DurationMs kServerCheckTimeoutMs = 60'000;
constexpr int kPoolerProbes = 4;

constexpr postgres::Statement kServerMajorVersion{
    "SELECT current_setting('server_version_num')::int / 10000"};

// Only settings that a session cannot change, or whose default pg_dump and pg_restore use.
// postgres::Connection sets the others.
constexpr postgres::Statement kSettingFindings{R"sql(
SELECT fatal, format('%s is off, so %s; as a superuser, run ALTER SYSTEM SET %1$s = on, then '
                     'SELECT pg_reload_conf()', name, effect) AS message
FROM (VALUES
  ('fsync', true, 'a power failure loses orders and corrupts the database'),
  ('full_page_writes', false, 'a power failure corrupts the database on most file systems'),
  ('autovacuum', false, 'the tables grow and become slow'),
  ('track_counts', false, 'autovacuum does not run')) AS s (name, fatal, effect)
WHERE NOT current_setting(name)::bool AND NOT (name IN ('fsync', 'full_page_writes')
  AND current_setting('bookstore.accept_fsync_off', true) IS NOT DISTINCT FROM 'on')
UNION ALL
SELECT true, format('%s is off, so a restore would change data; as a superuser, run ALTER ROLE %I '
  'IN DATABASE %I SET %1$s = on', name, session_user, current_database())
FROM pg_settings WHERE name IN ('standard_conforming_strings', 'array_nulls') AND reset_val = 'off'
UNION ALL
SELECT true, 'the database is read-only; use the primary, with default_transaction_read_only = off'
WHERE current_setting('transaction_read_only')::bool)sql"};

// Tests the behaviour, because locale names differ between providers. Order ids must sort by time,
// but Czech sorts CH after H, and Estonian Z before T. U+0416 and U+0436 are one Cyrillic letter.
constexpr postgres::Statement kLocaleFindings{R"sql(
WITH digit AS (SELECT string_to_table('0123456789ABCDEFGHJKMNPQRSTVWXYZ', NULL) AS d),
id AS (SELECT a.d || b.d AS id FROM digit a, digit b)
SELECT fatal, format('%s; use a database made with CREATE DATABASE name OWNER %I TEMPLATE '
  'template0 ENCODING ''UTF8'' LOCALE_PROVIDER libc LOCALE ''C.UTF-8''', problem, current_user)
  AS message
FROM (VALUES
  (getdatabaseencoding() <> 'UTF8', true,
   format('the encoding is %s, not UTF8', getdatabaseencoding())),
  (lower('I') <> 'i', true,
   'the locale does not convert I to i, so searches and erasures of personal data would miss rows'),
  ((SELECT array_agg(id ORDER BY id) <> array_agg(id ORDER BY id COLLATE "C") FROM id), true,
   'the locale does not sort 0 to 9 and A to Z in that order, so lists would miss orders'),
  (CASE WHEN getdatabaseencoding() = 'UTF8' THEN
     (SELECT datctype IN ('C', 'POSIX') OR lower(convert_from('\xd096', 'UTF8') COLLATE "default")
        <> convert_from('\xd0b6', 'UTF8') FROM pg_database WHERE datname = current_database()) END,
   false, 'the locale knows only ASCII letters, so searches in other alphabets miss books')
) AS f (found, fatal, problem) WHERE found
UNION ALL
SELECT false, format('the locale''s version has changed, so indexes may miss rows; run REINDEX '
  'DATABASE CONCURRENTLY %I, then ALTER DATABASE %1$I REFRESH COLLATION VERSION', datname)
FROM pg_database WHERE datname = current_database()
  AND datcollversion <> pg_database_collation_actual_version(oid))sql"};

constexpr postgres::Statement kPrivilegeFindings{R"sql(
WITH shop AS (SELECT oid, nspname, nspowner FROM pg_namespace WHERE nspname IN ('catalogue', 'orders',
  'inventory', 'payment', 'sandbox', 'executor', 'suggestions', 'fraud', 'operators')),
migrations AS (SELECT oid FROM pg_class
  WHERE relname = 'schema_migration' AND relnamespace = to_regnamespace('public')),
missing (privilege, object) AS (
  SELECT p, format('DATABASE %I', current_database()) FROM unnest('{CREATE,TEMPORARY}'::text[]) p
  WHERE NOT has_database_privilege(current_database(), p)
  UNION ALL SELECT p, 'SCHEMA public' FROM unnest('{CREATE,USAGE}'::text[]) p
  WHERE NOT has_schema_privilege(to_regnamespace('public'), p)
  UNION ALL SELECT 'USAGE', 'LANGUAGE ' || lanname FROM pg_language
  WHERE lanname IN ('sql', 'plpgsql') AND NOT has_language_privilege(oid, 'USAGE'))
SELECT true AS fatal, format('a privilege is missing; as a superuser, run GRANT %s ON %s TO %I',
  string_agg(privilege, ', '), object, current_user) AS message FROM missing GROUP BY object
UNION ALL
SELECT true, 'the schema public is missing; run CREATE SCHEMA public'
WHERE to_regnamespace('public') IS NULL
UNION ALL
SELECT true, format('another application has a schema %s; give the shop its own database', nspname)
FROM shop WHERE NOT EXISTS (SELECT FROM migrations)
UNION ALL
SELECT true, format('tables of the shop belong to the role %s; connect as that role, or load the '
  'dump again with pg_restore --no-owner --role=%I', owner::regrole, current_user)
FROM (SELECT nspowner FROM shop UNION SELECT relowner FROM pg_class
      WHERE relnamespace IN (SELECT oid FROM shop) AND relkind = 'r') AS o (owner)
WHERE NOT pg_has_role(owner, 'USAGE') AND EXISTS (SELECT FROM migrations))sql"};

// Index expressions and dumps name the schema of an extension, so it must be the same everywhere.
constexpr postgres::Statement kExtensionSchemaFindings{R"sql(
SELECT true AS fatal, format('the extension %s is in the schema %s; as a superuser, run ALTER '
  'EXTENSION %1$s SET SCHEMA public', extname, extnamespace::regnamespace) AS message
FROM pg_extension WHERE extname = ANY ($1::text[]) AND extnamespace::regnamespace::text <> 'public'
)sql"};

// A version is empty if there is none.
constexpr postgres::Statement kExtensionVersions{R"sql(
SELECT wanted AS name, coalesce(extversion, '') AS created, coalesce(default_version, '') AS library,
  coalesce(pg_has_role(extowner, 'USAGE'), true) AS may_update
FROM unnest($1::text[]) wanted LEFT JOIN pg_extension ON extname = wanted
  LEFT JOIN pg_available_extensions a ON a.name = wanted)sql"};

constexpr postgres::Statement kCursorAhead{
    "SELECT transaction AS value FROM suggestions.purchase_cursor "
    "WHERE transaction >= pg_snapshot_xmax(pg_current_snapshot())::text::bigint"};

struct ServerExtension {
  std::string name, created, library;
  bool may_update = false;
};
BOOST_DESCRIBE_STRUCT(ServerExtension, (), (name, created, library, may_update))

std::vector<std::string> required_extensions() {
  return {"vector", "unaccent", "pg_trgm", "fuzzystrmatch"};
}

class ServerInspection {
 public:
  ServerInspection(postgres::Connection& connection, const std::string& url,
                   const ServerCheckOptions& options, base::Deadline deadline)
      : connection_(connection), url_(url), options_(options), deadline_(deadline) {}

  absl::StatusOr<ServerReport> run() {
    // The other queries would fail behind a pooler or on an old version.
    BOOKSTORE_RETURN_IF_ERROR(check_pooler());
    if (report_.errors.empty()) BOOKSTORE_RETURN_IF_ERROR(check_version());
    if (!report_.errors.empty()) return report_;
    for (const auto& findings : {kSettingFindings, kLocaleFindings, kPrivilegeFindings})
      BOOKSTORE_RETURN_IF_ERROR(report_.add(connection_.query(findings, {}, deadline_)));
    BOOKSTORE_RETURN_IF_ERROR(check_extensions());
    BOOKSTORE_RETURN_IF_ERROR(check_connections());
    BOOKSTORE_RETURN_IF_ERROR(check_replication());
    if (options_.service_roles)
      BOOKSTORE_RETURN_IF_ERROR(
          inspect_service_roles(connection_, url_, options_.role_passwords, report_, deadline_));
    if (options_.running && report_.errors.empty()) BOOKSTORE_RETURN_IF_ERROR(check_moved());
    return report_;
  }

 private:
  // Behind a transaction pooler, a setting disappears from its connection or appears on another.
  // A mismatch is a division by zero, because a query would leave a prepared statement in the pool.
  absl::Status check_pooler() {
    // A failure here means that connections are scarce, which check_connections() explains.
    const auto other = postgres::Connection::open(url_, connection_.clock(), deadline_);
    const std::string mark = "'" + base::to_hex(crypto::random_bytes(8)) + "'";
    const auto expect = [&](postgres::Connection& session, const char* comparison) {
      return session.run(
          absl::StrCat("SELECT 1 / (coalesce(current_setting('bookstore.session', true), '') ",
                       comparison, mark, ")::int"),
          deadline_);
    };
    absl::Status status = connection_.run("SET bookstore.session = " + mark, deadline_);
    for (int probe = 0; probe < kPoolerProbes && status.ok(); ++probe) {
      status = expect(connection_, "= ");
      if (other.ok()) status.Update(expect(**other, "<> "));
    }
    if (postgres::sqlstate(status) != "22012") return status;
    report_.errors.emplace_back(
        "the URL leads to a pooler in transaction or statement mode, but the shop needs LISTEN, "
        "locks and settings that last for a session; connect directly, or set pool_mode = session");
    return absl::OkStatus();
  }

  absl::Status check_version() {
    BOOKSTORE_ASSIGN_OR_RETURN(
        const int major, postgres::one<int>(connection_.query(kServerMajorVersion, {}, deadline_)));
    if (major < kPostgresMin || major > kPostgresTestedMax)
      (major < kPostgresMin ? report_.errors : report_.warnings)
          .push_back(absl::StrCat("PostgreSQL ", major, " is not supported; use version ",
                                  kPostgresMin, " to ", kPostgresTestedMax));
    // A host without any PostgreSQL programs does not take the backups.
    if (const auto installed = installed_postgres(); installed.ok()) {
      if (const auto client = choose_client_version(*installed, major); !client.ok())
        report_.warnings.push_back(
            absl::StrCat("'backup' does not work on this host: ", client.status().message()));
    }
    return absl::OkStatus();
  }

  absl::Status check_extensions() {
    const bool may_create = report_.errors.empty();  // else a failure may have a reported cause
    BOOKSTORE_RETURN_IF_ERROR(report_.add(
        connection_.query(kExtensionSchemaFindings, {required_extensions()}, deadline_)));
    BOOKSTORE_ASSIGN_OR_RETURN(const auto extensions,
                               postgres::all<ServerExtension>(connection_.query(
                                   kExtensionVersions, {required_extensions()}, deadline_)));
    for (const ServerExtension& extension : extensions) {
      const bool is_vector = extension.name == "vector";
      if (extension.library.empty()) {
        report_.errors.push_back(
            absl::StrCat("the server lacks the extension ", extension.name, "; install ",
                         is_vector ? "pgvector" : "the contrib modules", " there"));
        continue;
      }
      if (is_vector) check_vector_version(extension);
      if (extension.created.empty() && may_create)
        BOOKSTORE_RETURN_IF_ERROR(try_creating(extension.name));
    }
    return absl::OkStatus();
  }

  // Managed services have their own rules for who may create an extension, so only a trial tells.
  absl::Status try_creating(const std::string& extension) {
    const std::string create = "CREATE EXTENSION " + extension + " SCHEMA public";
    const absl::Status created = connection_.run("BEGIN; " + create, deadline_);
    const bool concurrent =
        absl::IsAlreadyExists(created) || postgres::sqlstate(created) == "42710";
    if (!created.ok() && !concurrent)
      report_.errors.push_back(absl::StrCat("the extension ", extension, " is missing (",
                                            created.message(), "); as a superuser, run ", create));
    return connection_.run("ROLLBACK", deadline_);
  }

  // After pg_upgrade, the library can be older than the version that the database records.
  void check_vector_version(const ServerExtension& vector) {
    const bool outdated = !vector.may_update && is_older_version(vector.created, vector.library);
    const std::string& version = outdated ? vector.created : vector.library;
    if (!is_older_version(version, kVectorMinVersion)) return;
    const std::string problem = absl::StrCat(
        "pgvector ", version, " is older than ", kVectorMinVersion,
        ", which fixes lost rows and index corruption; ",
        outdated ? "as a superuser, run ALTER EXTENSION vector UPDATE" : "install a newer version");
    const char* const accepted = std::getenv(kAcceptPgvectorVariable);
    if (is_older_version(version, kVectorUsableVersion))
      report_.errors.push_back(problem + ". Search does not work before " + kVectorUsableVersion);
    else if (options_.running ||
             (accepted != nullptr && *accepted != '\0' && !is_older_version(version, accepted)))
      report_.warnings.push_back(problem);
    else
      report_.errors.push_back(problem + ", or pass --accept-pgvector " + version);
  }

  absl::Status check_connections() {
    BOOKSTORE_ASSIGN_OR_RETURN(const auto usable,
                               postgres::usable_connections(connection_, deadline_));
    if (usable < postgres::kUsableConnectionsMin)
      report_.errors.push_back(absl::StrCat(
          "the shop needs ", postgres::kUsableConnectionsMin, " connections and may open only ",
          usable,
          "; raise max_connections, of which some are reserved, or the CONNECTION LIMIT of the "
          "database (ALTER DATABASE) or of its owner (ALTER ROLE)"));
    return absl::OkStatus();
  }

  absl::Status check_replication() {
    const auto check = postgres::has_multiple_hosts(url_) ? postgres::check_standby
                                                          : postgres::check_commits_blocked;
    BOOKSTORE_ASSIGN_OR_RETURN(const base::HealthIssue issue, check(connection_, deadline_));
    if (issue.empty()) return absl::OkStatus();
    report_.commits_blocked = issue.code == postgres::kNoStandby;
    (issue.code == postgres::kOneServer ? report_.warnings : report_.errors)
        .push_back(issue.reason + (report_.commits_blocked
                                       ? ". If the standby was promoted, it has the latest orders"
                                       : ""));
    return absl::OkStatus();
  }

  absl::Status check_moved() {
    BOOKSTORE_ASSIGN_OR_RETURN(
        const std::string ahead,
        read_if_exists(connection_, "suggestions.purchase_cursor", kCursorAhead, deadline_));
    if (!ahead.empty())
      report_.errors.emplace_back(
          "the database was moved to another server, and suggestions ignore new orders; run "
          "'bookstore migrate'");
    return absl::OkStatus();
  }

  postgres::Connection& connection_;
  const std::string& url_;
  const ServerCheckOptions& options_;
  const base::Deadline deadline_;
  ServerReport report_;
};

}  // namespace

absl::Status ServerReport::add(const absl::StatusOr<postgres::Result>& findings) {
  return postgres::read_each(findings, [this](const postgres::Row& row) {
    (row.boolean("fatal") ? errors : warnings).push_back(row.text("message"));
  });
}

absl::Status ServerReport::status() const {
  if (errors.empty()) return absl::OkStatus();
  return absl::FailedPreconditionError(
      "the database is not suitable and was not changed (docs/deploy/postgresql.md):\n  " +
      absl::StrJoin(errors, "\n  "));
}

absl::Status ServerReport::enforce(terminal::Console& console) const {
  for (const std::string& warning : warnings) console.line("WARNING: database: " + warning);
  return status();
}

absl::StatusOr<ServerReport> inspect_server(const std::string& url,
                                            const ServerCheckOptions& options,
                                            const base::Clock& clock, base::Deadline deadline) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto connection,
                             postgres::Connection::open(url, clock, deadline));
  return ServerInspection(*connection, url, options, deadline).run();
}

absl::Status check_server(const std::string& url, const ServerCheckOptions& options,
                          terminal::Console& console, const base::Clock& clock) {
  const auto deadline = base::Deadline::after(clock, kServerCheckTimeoutMs);
  BOOKSTORE_ASSIGN_OR_RETURN(const auto report, inspect_server(url, options, clock, deadline));
  return report.enforce(console);
}

absl::Status check_extension_schemas(postgres::Connection& connection, base::Deadline deadline) {
  ServerReport report;
  BOOKSTORE_RETURN_IF_ERROR(
      report.add(connection.query(kExtensionSchemaFindings, {required_extensions()}, deadline)));
  return report.status();
}

}  // namespace bookstore::platform
