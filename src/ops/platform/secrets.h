#pragma once

#include <filesystem>
#include <map>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "platform/certificates.h"

// The keys, certificates and passwords of a shop that runs without the supervisor. Each role has a
// folder with only the files that it needs, which can become one volume or Kubernetes Secret:
//
//   ca.key, ca.pem
//   ROLE/      ca.pem, ROLE.pem; database.password (not verification; the owner's for operator)
//              orchestrator: platform.key, admin.token; fraud: fraud.key; operator: admin.token
//   database/  owner.password, and ROLE.password for each service that uses the database
namespace bookstore::platform {

struct SecretsOptions {
  bool renew = false;  // also replace existing certificates
  int days = kCertificateValidityDays;
};

// Creates the missing files under `folder` and returns those that it wrote. Never replaces a key,
// token or password, and restores a missing one from its second copy. Returns FailedPrecondition if
// two copies differ.
absl::StatusOr<std::vector<std::filesystem::path>> ensure_secrets(
    const std::filesystem::path& folder, const SecretsOptions& options);

// Returns the services' passwords, by service, from the folder `database` of ensure_secrets().
absl::StatusOr<std::map<std::string, std::string>> read_role_passwords(
    const std::filesystem::path& folder);

}  // namespace bookstore::platform
