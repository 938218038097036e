#pragma once

#include <filesystem>
#include <string>
#include <string_view>

#include "absl/status/status.h"
#include "base/clock.h"
#include "platform/state/endpoints.h"
#include "rpc/transport.h"

namespace bookstore::platform {

// Manages the folder of mutual TLS certificates of one platform. It holds `ca.pem`, `ca.key`
// (needed only to issue certificates) and one file with key and certificate for each role (kind of
// gRPC caller, see contracts::kRoles), such as `executor.pem`. Used by `up --tls` and the
// `certificates` command.

inline constexpr int kCertificateValidityDays = 365;
inline constexpr int kCaValidityDays = 3'650;

// Issues a new key and certificate, valid for `days`, for every role, creating the CA first if
// there is none. Each file is replaced atomically, so running processes can reload it. Returns
// FailedPrecondition if `ca.pem` exists without `ca.key`.
absl::Status issue_certificates(const std::filesystem::path& folder, int days);
// As issue_certificates(), but for one role, with the CA in `ca_folder`. Both folders must exist.
absl::Status issue_certificate(const std::filesystem::path& ca_folder, std::string_view role,
                               const std::filesystem::path& folder, int days);
// Calls issue_certificates() with kCertificateValidityDays unless every role has a certificate that
// is valid for more than 30 further days.
absl::Status ensure_certificates(const std::filesystem::path& folder, const base::Clock& clock);

// Returns the paths of the CA, certificate and key for `role`.
rpc::Transport::Files certificate_files(const std::filesystem::path& folder, std::string_view role);

// Makes this process's gRPC clients use the platform's transport from now on: the certificate of
// `role` with TLS, otherwise its sockets, if it has any. For tools that call a running platform.
void use_transport(const Endpoints& endpoints, std::string_view role,
                   rpc::Transport::Plaintext plaintext = rpc::Transport::Plaintext::kOnThisMachine);

}  // namespace bookstore::platform
