#include "platform/certificates.h"

#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>

#include "base/file.h"
#include "base/status.h"
#include "contracts/callers.h"
#include "crypto/certificate.h"

namespace bookstore::platform {
namespace {

constexpr base::DurationMs kRenewBeforeMs = 30 * 86'400'000LL;

absl::StatusOr<crypto::Identity> load_or_create_ca(const std::filesystem::path& folder) {
  const std::filesystem::path certificate = folder / "ca.pem", key = folder / "ca.key";
  std::error_code ignored;
  if (!std::filesystem::exists(certificate, ignored)) {
    BOOKSTORE_ASSIGN_OR_RETURN(crypto::Identity made,
                               crypto::make_authority("Bookstore", kCaValidityDays));
    BOOKSTORE_RETURN_IF_ERROR(base::write_file(key, made.key.reveal(), {.mode = 0600}));
    BOOKSTORE_RETURN_IF_ERROR(base::write_file(certificate, made.certificate));
    return made;
  }
  if (!std::filesystem::exists(key, ignored)) {
    return absl::FailedPreconditionError(
        certificate.string() +
        " has no ca.key next to it to sign new certificates; restore ca.key, or "
        "use an empty folder to create a new CA");
  }
  crypto::Identity authority;
  BOOKSTORE_ASSIGN_OR_RETURN(std::string key_text, base::read_file(key));
  authority.key = crypto::Secret(std::move(key_text));
  BOOKSTORE_ASSIGN_OR_RETURN(authority.certificate, base::read_file(certificate));
  return authority;
}

// Keeps the file's owner, so that a running service can reload it.
absl::Status replace_certificate(const std::string& file, std::string_view contents) {
  const std::string next = file + ".new";
  BOOKSTORE_RETURN_IF_ERROR(base::write_file(next, contents, {.mode = 0600}));
  struct stat old {};
  if (geteuid() == 0 && lstat(file.c_str(), &old) == 0 &&
      lchown(next.c_str(), old.st_uid, old.st_gid) != 0)
    return base::file_error("cannot change the owner of", next);
  return base::rename_durably(next, file);
}

}  // namespace

absl::Status issue_certificate(const std::filesystem::path& ca_folder, std::string_view role,
                               const std::filesystem::path& folder, int days) {
  BOOKSTORE_ASSIGN_OR_RETURN(const crypto::Identity authority, load_or_create_ca(ca_folder));
  BOOKSTORE_ASSIGN_OR_RETURN(const crypto::Identity issued,
                             crypto::issue(authority, contracts::certificate_name(role), days));
  return replace_certificate(certificate_files(folder, role).certificate,
                             std::string(issued.key.reveal()) + issued.certificate);
}

absl::Status issue_certificates(const std::filesystem::path& folder, int days) {
  std::error_code error;
  std::filesystem::create_directories(folder, error);
  if (error) {
    return absl::FailedPreconditionError("cannot create the folder " + folder.string() + ": " +
                                         error.message());
  }
  for (const std::string_view role : contracts::kRoles)
    BOOKSTORE_RETURN_IF_ERROR(issue_certificate(folder, role, folder, days));
  return absl::OkStatus();
}

absl::Status ensure_certificates(const std::filesystem::path& folder, const base::Clock& clock) {
  const base::WallMs needed_ms = clock.wall_ms() + kRenewBeforeMs;
  const bool all_valid = std::all_of(
      contracts::kRoles.begin(), contracts::kRoles.end(), [&](const std::string_view role) {
        const auto files = certificate_files(folder, role);
        const auto facts = crypto::read_certificate(files.certificate);
        return facts.ok() && facts->valid_until_ms > needed_ms &&
               crypto::check_identity(files.authorities, files.certificate, files.key).ok();
      });
  return all_valid ? absl::OkStatus() : issue_certificates(folder, kCertificateValidityDays);
}

rpc::Transport::Files certificate_files(const std::filesystem::path& folder,
                                        std::string_view role) {
  const std::string own = (folder / (std::string(role) + ".pem")).string();
  return {(folder / "ca.pem").string(), own, own};
}

void use_transport(const Endpoints& endpoints, std::string_view role,
                   rpc::Transport::Plaintext plaintext) {
  using rpc::Transport;
  Transport::use(
      endpoints.certificates.empty()
          ? std::make_shared<const Transport>(plaintext, endpoints.sockets)
          : std::make_shared<const Transport>(certificate_files(endpoints.certificates, role)));
}

}  // namespace bookstore::platform
