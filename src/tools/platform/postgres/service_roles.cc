#include "platform/postgres/service_roles.h"

#include <algorithm>

#include "absl/strings/ascii.h"
#include "absl/strings/escaping.h"
#include "absl/strings/match.h"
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

// The prefix leaves room for the service's name within the 63 bytes of an identifier. The hash
// keeps the roles of two databases on one server apart.
constexpr postgres::Statement kRolePrefix{
    "SELECT CASE WHEN name ~ '^[a-z][a-z0-9_]{0,49}$' THEN name "
    " ELSE 'bookstore_' || left(encode(sha256(convert_to(name, 'UTF8')), 'hex'), 16) END AS prefix,"
    " (SELECT rolsuper OR rolcreaterole FROM pg_roles WHERE rolname = current_user) AS may_create, "
    " quote_ident(current_user) AS administrator, name "
    "FROM (SELECT current_database()::text AS name) d"};

struct RoleNames {
  std::string prefix, administrator, name;
  bool may_create = false;
};
BOOST_DESCRIBE_STRUCT(RoleNames, (), (prefix, administrator, name, may_create))

constexpr postgres::Statement kServiceRoleExists{"SELECT to_regrole($1) IS NOT NULL AS found"};

// The password is a parameter, so that it appears in no statement text that the server could log.
constexpr postgres::Statement kSelectRole{
    "SELECT set_config('bookstore.role', $1, true), set_config('bookstore.password', $2, true)"};

// The connection limit leaves room for the other roles, even if one service is compromised. The
// role gets the owner's monitoring roles, which readiness checks use, if they can be granted.
constexpr char kEnsureRole[] = R"(DO $$
DECLARE
  service text := current_setting('bookstore.role');
  owner regrole := (SELECT nspowner FROM pg_namespace WHERE nspname = 'orders');
  monitoring text;
BEGIN
  IF to_regrole(service) IS NULL THEN EXECUTE format('CREATE ROLE %I', service); END IF;
  EXECUTE format('ALTER ROLE %I LOGIN PASSWORD %L', service, current_setting('bookstore.password'));
  EXECUTE format('GRANT CONNECT, TEMPORARY ON DATABASE %I TO %I', current_database(), service);
  EXECUTE format('ALTER ROLE %I CONNECTION LIMIT %s', service,
    current_setting('max_connections')::int * CASE WHEN service ~ '_orchestrator$' THEN 7 ELSE 4 END / 10);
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

// Only a superuser can read a password's hash, so this logs in. libpq reports no SQLSTATE for that.
bool password_is_rejected(const std::string& conninfo, const base::Clock& clock,
                          base::Deadline deadline) {
  const auto login = postgres::Connection::open(conninfo, clock, deadline.at_most(clock, 5'000));
  return absl::StrContains(login.status().message(), "password authentication failed");
}

absl::StatusOr<ServiceDatabases> create_roles(postgres::Connection& connection,
                                              const std::string& conninfo,
                                              const std::string& prefix,
                                              const RoleSettings& settings,
                                              const base::Clock& clock, base::Deadline deadline) {
  BOOKSTORE_ASSIGN_OR_RETURN(std::string privileges,
                             base::read_file(project_root() / "db" / "privileges.sql"));
  ServiceDatabases roles;
  BOOKSTORE_RETURN_IF_ERROR(connection.run("BEGIN", deadline));
  for (const auto& [service, password] : settings.passwords) {
    const std::string role = absl::StrCat(prefix, "_", service);
    // Of two values for one keyword, libpq uses the later.
    roles[service] = absl::StrCat(conninfo, " user=", role, " password=", conninfo_value(password));
    if (settings.on_password_change) {
      BOOKSTORE_ASSIGN_OR_RETURN(const auto exists, postgres::one<bool>(connection.query(
                                                        kServiceRoleExists, {role}, deadline)));
      if (exists && password_is_rejected(roles[service], clock, deadline))
        settings.on_password_change(role);
    }
    BOOKSTORE_RETURN_IF_ERROR(connection.query(kSelectRole, {role, password}, deadline).status());
    BOOKSTORE_RETURN_IF_ERROR(connection.run(kEnsureRole, deadline));
    absl::StrReplaceAll({{":\"" + service + "\"", role}}, &privileges);
  }
  if (settings.apply_privileges) BOOKSTORE_RETURN_IF_ERROR(connection.run(privileges, deadline));
  BOOKSTORE_RETURN_IF_ERROR(connection.run("COMMIT", deadline));
  return roles;
}

}  // namespace

std::filesystem::path service_roles_file(const StateDir& state) {
  return state.path() / "database-roles.json";
}

absl::StatusOr<ServiceDatabases> apply_service_roles(const std::string& administrator,
                                                     const RoleSettings& settings,
                                                     const base::Clock& clock,
                                                     base::Deadline deadline) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto connection,
                             postgres::Connection::open(administrator, clock, deadline));
  BOOKSTORE_ASSIGN_OR_RETURN(
      const auto names, postgres::one<RoleNames>(connection->query(kRolePrefix, {}, deadline)));
  if (!names.may_create) {
    return absl::PermissionDeniedError(
        "the role cannot create roles; as a superuser, run ALTER ROLE " + names.administrator +
        " CREATEROLE");
  }
  // Without a name, libpq would choose the database that is named like the role.
  const std::string conninfo = absl::StrCat(postgres::split_password(administrator).conninfo,
                                            " dbname=", conninfo_value(names.name));
  const auto roles = create_roles(*connection, conninfo, names.prefix, settings, clock, deadline);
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
  BOOKSTORE_ASSIGN_OR_RETURN(const ServiceDatabases roles,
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
