#pragma once

#include <filesystem>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "base/clock.h"
#include "crypto/secret.h"

namespace bookstore::crypto {

// A key and the certificate that belongs to it, in PEM.
struct Identity {
  Secret key;
  std::string certificate;
};

// A new authority, which signs certificates and nothing else.
absl::StatusOr<Identity> make_authority(std::string_view name, int days);
// A new key, and a certificate that lets its holder answer and call as `dns_name`. Never valid for
// longer than the authority.
absl::StatusOr<Identity> issue(const Identity& authority, std::string_view dns_name, int days);

struct CertificateFacts {
  std::vector<std::string> dns_names;
  base::WallMs valid_until_ms = 0;
};
// Of the first certificate in the file.
absl::StatusOr<CertificateFacts> read_certificate(const std::filesystem::path& file);

// Whether a process can show itself with these files: the key is the certificate's, others cannot
// read it, and one of the authorities has signed it for today. One sentence when not.
absl::Status check_identity(const std::filesystem::path& authorities,
                            const std::filesystem::path& certificate,
                            const std::filesystem::path& key);

}  // namespace bookstore::crypto
