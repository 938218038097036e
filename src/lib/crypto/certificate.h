#pragma once

#include <filesystem>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "base/clock.h"
#include "crypto/secret.h"

namespace bookstore::crypto {

// A private key and its X.509 certificate, both in PEM format. Used for mutual TLS between
// processes.
struct Identity {
  Secret key;
  std::string certificate;
};

// Creates a self-signed certificate authority (CA) with a P-256 key, valid for `days` days. The CA
// can sign only leaf certificates. Returns INTERNAL if OpenSSL fails.
absl::StatusOr<Identity> make_authority(std::string_view name, int days);
// Creates a P-256 key and a certificate for `dns_name`, signed by `authority` and usable by both
// TLS servers and clients. It is valid for `days` days, but not beyond the expiry of the CA.
// Returns INTERNAL if the CA's key and certificate do not match or OpenSSL fails.
absl::StatusOr<Identity> issue(const Identity& authority, std::string_view dns_name, int days);

// The subject alternative names and expiry time of a certificate.
struct CertificateInfo {
  std::vector<std::string> dns_names;
  base::WallMs valid_until_ms = 0;
};
// Reads the first certificate in a PEM file. Returns FAILED_PRECONDITION if there is none.
absl::StatusOr<CertificateInfo> read_certificate(const std::filesystem::path& file);
// Returns the earliest expiry of all certificates in a PEM file, or FAILED_PRECONDITION if there is
// none.
absl::StatusOr<base::WallMs> earliest_expiry(const std::filesystem::path& file);

// Verifies that a process can use these PEM files for TLS: the key matches the certificate and is
// accessible only to its owner, and the certificate is currently valid and chains to a CA in
// `authorities`. Otherwise returns FAILED_PRECONDITION with a message that names the file.
absl::Status check_identity(const std::filesystem::path& authorities,
                            const std::filesystem::path& certificate,
                            const std::filesystem::path& key);

}  // namespace bookstore::crypto
