#pragma once

#include <functional>
#include <map>
#include <string>
#include <string_view>

#include "absl/status/statusor.h"
#include "base/clock.h"
#include "base/deadline.h"
#include "platform/postgres/server_check.h"
#include "platform/state/endpoints.h"
#include "platform/state/state_dir.h"

namespace bookstore::platform {

// The services that use the database. Verification does not.
inline constexpr std::string_view kServicesWithRole[] = {"orchestrator", "executor",    "inventory",
                                                         "payment",      "suggestions", "fraud"};

// Connection strings, with passwords, by service.
using ServiceDatabases = std::map<std::string, std::string>;

// Returns the file, mode 0600, in which ensure_service_roles() keeps its result as a JSON object.
std::filesystem::path service_roles_file(const StateDir& state);

struct RoleSettings {
  std::map<std::string, std::string> passwords;  // one for each of kServicesWithRole
  bool apply_privileges = true;
  // If set, is called with the name of each existing role whose password is about to change.
  std::function<void(const std::string& role)> on_password_change;
};

// The part of inspect_server() for the roles. `connection` was opened with `administrator`. Roles
// that cannot be created are an error only if `passwords` is not empty.
absl::Status inspect_service_roles(postgres::Connection& connection,
                                   const std::string& administrator,
                                   const std::map<std::string, std::string>& passwords,
                                   ServerReport& report, base::Deadline deadline);

// Creates or corrects the login role DATABASE_SERVICE for each service and applies
// db/privileges.sql, in one transaction. The database must be migrated. `administrator` connects to
// the shop's database as its owner or a superuser. Returns PermissionDenied with the remedy if it
// may not create a role or change a wrong password.
absl::StatusOr<ServiceDatabases> apply_service_roles(const std::string& administrator,
                                                     const RoleSettings& settings,
                                                     const base::Clock& clock,
                                                     base::Deadline deadline);

// Calls apply_service_roles() with random passwords, which stay the same as long as
// service_roles_file() exists. Also returns PermissionDenied if the roles cannot log in.
absl::StatusOr<ServiceDatabases> ensure_service_roles(const StateDir& state,
                                                      const std::string& administrator,
                                                      const base::Clock& clock,
                                                      base::Deadline deadline);

// Returns the connection string of a service instance such as "executor-2": its own, or the owner's
// if there are no roles. Returns "" for a service that does not use the database.
std::string database_of_service(const std::string& instance, const Endpoints& endpoints);

}  // namespace bookstore::platform
