#include "platform/postgres/service_roles.h"

#include <algorithm>

#include "absl/strings/ascii.h"
#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "base/file.h"
#include "base/status.h"
#include "crypto/secret.h"
#include "json/json.h"
#include "platform/state/install_paths.h"
#include "postgres/connect.h"
#include "postgres/connection.h"
#include "postgres/decode.h"

namespace bookstore::platform {
namespace {

constexpr size_t kRolePasswordBytes = 24;

// One row for each service in $1. The prefix leaves room for the service's name within the 63 bytes
// of an identifier, and the hash keeps the roles of two databases on one server apart. The
// connection limit leaves room for the other roles, even if one service is compromised. Since
// PostgreSQL 16, altering a role needs its ADMIN OPTION, which an upgrade does not grant.
constexpr char kWithServiceRoles[] = R"sql(
WITH role AS (
  SELECT service, name, database, r.oid, r.oid IS NOT NULL AS present, r.rolcanlogin, r.rolconnlimit,
    current_setting('max_connections')::int
      * CASE service WHEN 'orchestrator' THEN 7 ELSE 4 END / 10 AS connection_limit,
    creates, creates AND (before_16 OR r.oid IS NULL
      OR pg_has_role(r.oid, 'MEMBER WITH ADMIN OPTION')) AS may_alter,
    creates AND before_16
      OR pg_has_role('pg_read_all_stats', 'USAGE WITH ADMIN OPTION') AS may_grant_statistics
  FROM (SELECT current_database()::text AS database, rolsuper OR rolcreaterole AS creates,
          current_setting('server_version_num')::int < 160000 AS before_16
        FROM pg_roles WHERE rolname = current_user) administrator
  CROSS JOIN unnest($1::text[]) service
  CROSS JOIN concat(CASE WHEN database ~ '^[a-z][a-z0-9_]{0,49}$' THEN database ELSE 'bookstore_' ||
    left(encode(sha256(convert_to(database, 'UTF8')), 'hex'), 16) END, '_', service) name
  LEFT JOIN pg_roles r ON r.rolname = name))sql";

constexpr postgres::JoinedStatement kServiceRoles{kWithServiceRoles, " SELECT * FROM role"};

// $2: the roles are required. $3: those whose password is wrong. $4: there is a standby.
constexpr postgres::JoinedStatement kRoleFindings{kWithServiceRoles, R"sql(
SELECT $2 AND bool_or(NOT present OR NOT rolcanlogin OR name = ANY ($3::text[])) AS fatal,
  CASE WHEN creates THEN format('the owner cannot change the passwords and limits of the services'' '
    'roles; as a superuser, run GRANT %s TO %I WITH ADMIN OPTION', string_agg(name, ', '), current_user)
  ELSE format('the owner cannot create or change the services'' roles; as a superuser, run ALTER '
    'ROLE %I CREATEROLE', current_user) END AS message
FROM role WHERE NOT may_alter GROUP BY creates
UNION ALL
SELECT rolconnlimit < least(connection_limit, 8), format('the role %s may open only %s connections; '
  'as a superuser, run ALTER ROLE %1$s CONNECTION LIMIT %3$s', name, rolconnlimit, connection_limit)
FROM role WHERE NOT may_alter AND rolconnlimit BETWEEN 0 AND connection_limit - 1
UNION ALL
SELECT DISTINCT true, format('the owner cannot pass on a privilege to the services; as a superuser, '
  'run GRANT %s TO %I WITH %s OPTION', privilege, current_user, kind)
FROM role, LATERAL (SELECT CASE WHEN present THEN name ELSE 'public' END AS grantee) g, LATERAL (
  SELECT 'pg_read_all_stats', 'ADMIN' WHERE $4 AND NOT may_grant_statistics
    AND pg_has_role(oid, 'pg_read_all_stats', 'USAGE') IS NOT TRUE
  UNION ALL SELECT format('%s ON DATABASE %I', p, database), 'GRANT'
  FROM unnest('{CONNECT,TEMPORARY}'::text[]) p WHERE NOT has_database_privilege(grantee, database, p)
    AND NOT has_database_privilege(database, p || ' WITH GRANT OPTION')
  UNION ALL SELECT 'USAGE ON SCHEMA public', 'GRANT'
  WHERE NOT has_schema_privilege(grantee, to_regnamespace('public'), 'USAGE')
    AND NOT has_schema_privilege(to_regnamespace('public'), 'USAGE WITH GRANT OPTION')
) AS missing (privilege, kind) WHERE present OR creates)sql"};

struct ServiceRole {
  std::string service, name, database;
  bool present = false, may_alter = false;
  int connection_limit = 0;
};
BOOST_DESCRIBE_STRUCT(ServiceRole, (),
                      (service, name, database, present, may_alter, connection_limit))

// The password is a parameter, so that it appears in no statement text that the server could log.
constexpr postgres::Statement kSelectRole{
    "SELECT set_config('bookstore.role', $1, true), set_config('bookstore.password', $2, true)"};

constexpr char kSetRolePassword[] = R"(DO $$ BEGIN
  EXECUTE format('ALTER ROLE %I LOGIN PASSWORD %L', current_setting('bookstore.role'),
                 current_setting('bookstore.password'));
END $$)";

// The role gets the owner's monitoring roles if they can be granted. kRoleFindings reports when a
// readiness check depends on one.
constexpr char kGrantRoleAccess[] = R"(DO $$
DECLARE
  service text := current_setting('bookstore.role');
  owner regrole := (SELECT nspowner FROM pg_namespace WHERE nspname = 'orders');
  monitoring text;
BEGIN
  EXECUTE format('GRANT CONNECT, TEMPORARY ON DATABASE %I TO %I', current_database(), service);
  EXECUTE format('GRANT USAGE ON SCHEMA public TO %I', service);
  FOREACH monitoring IN ARRAY ARRAY['pg_read_all_settings', 'pg_read_all_stats'] LOOP
    CONTINUE WHEN NOT pg_has_role(owner, monitoring, 'USAGE')
      OR pg_has_role(service, monitoring, 'USAGE');
    BEGIN
      EXECUTE format('GRANT %I TO %I', monitoring, service);
    EXCEPTION WHEN insufficient_privilege THEN NULL;
    END;
  END LOOP;
END $$)";

// Quotes a value of a key=value connection string if necessary.
std::string conninfo_value(const std::string& text) {
  if (std::ranges::all_of(text, absl::ascii_isalnum)) return text;
  return "'" + absl::StrReplaceAll(text, {{"\\", "\\\\"}, {"'", "\\'"}}) + "'";
}

// Returns the password of the previous run, or a new one.
std::string role_password(const absl::StatusOr<json::Value>& stored, std::string_view service) {
  const json::Value* const conninfo =
      stored.ok() && stored->is_object() ? stored->get_object().if_contains(service) : nullptr;
  if (conninfo != nullptr && conninfo->is_string()) {
    std::string password = postgres::split_password(std::string(conninfo->get_string())).password;
    if (!password.empty()) return password;
  }
  return absl::BytesToHexString(crypto::random_bytes(kRolePasswordBytes));
}

std::vector<std::string> services_with_role() {
  return {std::begin(kServicesWithRole), std::end(kServicesWithRole)};
}

// Of two values for one keyword, libpq uses the later. Without a name, it would choose the database
// that is named like the role.
std::string role_conninfo(const std::string& administrator, const ServiceRole& role,
                          const std::string& password) {
  return absl::StrCat(postgres::split_password(administrator).conninfo,
                      " dbname=", conninfo_value(role.database), " user=", role.name,
                      " password=", conninfo_value(password));
}

// Only a superuser can read a password's hash, so this logs in.
postgres::PasswordTest test_role_password(const std::string& administrator, const ServiceRole& role,
                                          const std::string& password, const base::Clock& clock,
                                          base::Deadline deadline) {
  if (!role.present) return postgres::PasswordTest::kUnknown;
  return postgres::test_password(role_conninfo(administrator, role, password), clock,
                                 deadline.at_most(clock, 5'000));
}

absl::StatusOr<ServiceDatabases> create_roles(postgres::Connection& connection,
                                              const std::string& administrator,
                                              const RoleSettings& settings,
                                              base::Deadline deadline) {
  BOOKSTORE_ASSIGN_OR_RETURN(std::string privileges,
                             base::read_file(project_root() / "db" / "privileges.sql"));
  BOOKSTORE_ASSIGN_OR_RETURN(
      const auto roles, postgres::all<ServiceRole>(
                            connection.query(kServiceRoles, {services_with_role()}, deadline)));
  ServiceDatabases databases;
  // The transaction is idle during each login.
  BOOKSTORE_RETURN_IF_ERROR(
      connection.run("BEGIN; SET LOCAL idle_in_transaction_session_timeout = '30s'", deadline));
  for (const ServiceRole& role : roles) {
    const std::string& password = settings.passwords.at(role.service);
    databases[role.service] = role_conninfo(administrator, role, password);
    BOOKSTORE_RETURN_IF_ERROR(
        connection.query(kSelectRole, {role.name, password}, deadline).status());
    if (role.may_alter) {
      const auto login =
          test_role_password(administrator, role, password, connection.clock(), deadline);
      if (login == postgres::PasswordTest::kRejected && settings.on_password_change)
        settings.on_password_change(role.name);
      BOOKSTORE_RETURN_IF_ERROR(connection.run(
          absl::StrCat(role.present ? "ALTER" : "CREATE", " ROLE ", role.name, " CONNECTION LIMIT ",
                       role.connection_limit, ";",
                       login == postgres::PasswordTest::kAccepted ? "" : kSetRolePassword),
          deadline));
    }
    BOOKSTORE_RETURN_IF_ERROR(connection.run(kGrantRoleAccess, deadline));
    absl::StrReplaceAll({{":\"" + role.service + "\"", role.name}}, &privileges);
  }
  if (settings.apply_privileges) BOOKSTORE_RETURN_IF_ERROR(connection.run(privileges, deadline));
  BOOKSTORE_RETURN_IF_ERROR(connection.run("COMMIT", deadline));
  return databases;
}

}  // namespace

std::filesystem::path service_roles_file(const StateDir& state) {
  return state.path() / "database-roles.json";
}

absl::Status inspect_service_roles(postgres::Connection& connection,
                                   const std::string& administrator,
                                   const std::map<std::string, std::string>& passwords,
                                   ServerReport& report, base::Deadline deadline) {
  BOOKSTORE_ASSIGN_OR_RETURN(
      const auto roles, postgres::all<ServiceRole>(
                            connection.query(kServiceRoles, {services_with_role()}, deadline)));
  std::vector<std::string> rejected;
  for (const ServiceRole& role : roles) {
    if (!role.may_alter && !passwords.empty() &&
        test_role_password(administrator, role, passwords.at(role.service), connection.clock(),
                           deadline) == postgres::PasswordTest::kRejected)
      rejected.push_back(role.name);
  }
  return report.add(connection.query(kRoleFindings,
                                     {services_with_role(), !passwords.empty(), rejected,
                                      postgres::has_multiple_hosts(administrator)},
                                     deadline));
}

absl::StatusOr<ServiceDatabases> apply_service_roles(const std::string& administrator,
                                                     const RoleSettings& settings,
                                                     const base::Clock& clock,
                                                     base::Deadline deadline) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto connection,
                             postgres::Connection::open(administrator, clock, deadline));
  ServerReport report;
  BOOKSTORE_RETURN_IF_ERROR(
      inspect_service_roles(*connection, administrator, settings.passwords, report, deadline));
  if (!report.errors.empty()) return absl::PermissionDeniedError(report.errors.front());
  auto roles = create_roles(*connection, administrator, settings, deadline);
  if (!roles.ok()) return base::annotate(roles.status(), "cannot create the services' roles");
  return roles;
}

absl::StatusOr<ServiceDatabases> ensure_service_roles(const StateDir& state,
                                                      const std::string& administrator,
                                                      const base::Clock& clock,
                                                      base::Deadline deadline) {
  const auto stored = json::parse(base::read_file(service_roles_file(state)).value_or(""));
  RoleSettings settings;
  for (const std::string_view service : kServicesWithRole)
    settings.passwords[std::string(service)] = role_password(stored, service);
  BOOKSTORE_ASSIGN_OR_RETURN(ServiceDatabases roles,
                             apply_service_roles(administrator, settings, clock, deadline));
  json::Object file;
  for (const auto& [service, role] : roles) file[service] = role;
  BOOKSTORE_RETURN_IF_ERROR(
      base::write_file(service_roles_file(state), json::write(file), {.mode = 0600}));
  const auto login = postgres::Connection::open(roles.at("orchestrator"), clock, deadline);
  if (login.ok()) return roles;
  return absl::PermissionDeniedError(
      absl::StrCat("allow the services' roles to log in with a password in pg_hba.conf: ",
                   login.status().message()));
}

std::string database_of_service(const std::string& instance, const Endpoints& endpoints) {
  const std::string service = instance.substr(0, instance.find('-'));
  if (std::ranges::count(kServicesWithRole, service) == 0) return "";
  return endpoints.service_databases.empty() ? endpoints.database
                                             : endpoints.service_databases.at(service);
}

}  // namespace bookstore::platform
