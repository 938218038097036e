#pragma once

#include <filesystem>
#include <string>
#include <string_view>

#include "absl/status/status.h"
#include "base/clock.h"
#include "platform/state/endpoints.h"
#include "rpc/transport.h"

namespace bookstore::platform {

// A folder of certificates for one shop: `ca.pem` and, for whoever may issue more, `ca.key`; and
// for every role of contracts/callers.h a file with its key and certificate, `executor.pem` and so
// on.

inline constexpr int kCertificateDays = 365;
inline constexpr int kAuthorityDays = 3'650;

// Makes the authority if there is none, and new keys and certificates for all roles. Each file is
// replaced in one step, so that running processes may take them up.
absl::Status make_certificates(const std::filesystem::path& folder, int days);
// The same, unless those that are there hold for another month.
absl::Status provide_certificates(const std::filesystem::path& folder, const base::Clock& clock);

// What a process of this role is given.
rpc::Transport::Files certificate_files(const std::filesystem::path& folder, std::string_view role);

// For our own programs, which speak with the processes of a running platform: from here on this one
// does it in the role, where the platform has certificates.
void use_certificate(const Endpoints& endpoints, std::string_view role);

}  // namespace bookstore::platform
