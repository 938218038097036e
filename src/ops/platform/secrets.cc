#include "platform/secrets.h"

#include <sys/stat.h>

#include <algorithm>
#include <cerrno>

#include "base/bytes.h"
#include "base/file.h"
#include "base/status.h"
#include "contracts/callers.h"
#include "crypto/certificate.h"
#include "keys/platform_key.h"
#include "platform/postgres/service_roles.h"

namespace bookstore::platform {
namespace {

namespace fs = std::filesystem;

// Returns the first line of `file`.
absl::StatusOr<std::string> read_secret(const fs::path& file) {
  BOOKSTORE_ASSIGN_OR_RETURN(const std::string text, base::read_file(file));
  std::string line = text.substr(0, text.find_first_of("\r\n"));
  if (line.empty()) return absl::FailedPreconditionError(file.string() + " is empty");
  return line;
}

class SecretsFolder {
 public:
  explicit SecretsFolder(fs::path folder) : folder_(std::move(folder)) {}

  absl::Status create_folders() const {
    std::vector<fs::path> folders = {folder_, folder_ / "database"};
    for (const std::string_view role : contracts::kRoles) folders.push_back(folder_ / role);
    for (const fs::path& folder : folders) {
      if (mkdir(folder.c_str(), 0700) != 0 && errno != EEXIST)
        return base::file_error("cannot create", folder);
    }
    return absl::OkStatus();
  }

  // Needs ca.key only if a certificate must be issued.
  absl::Status issue_missing_certificates(const SecretsOptions& options) {
    const bool new_ca = is_missing(folder_ / "ca.pem");
    for (const std::string_view role : contracts::kRoles) {
      const rpc::Transport::Files files = certificate_files(folder_ / role, role);
      if (!options.renew && !is_missing(files.certificate) && !is_missing(files.authorities))
        continue;
      // A new CA would not be trusted by the roles that keep their files.
      if (new_ca && !options.renew && has_certificate())
        return absl::FailedPreconditionError(
            (folder_ / "ca.pem").string() +
            " is missing; restore it and ca.key, or pass --renew to replace every certificate");
      BOOKSTORE_RETURN_IF_ERROR(issue_certificate(folder_, role, folder_ / role, options.days));
      BOOKSTORE_ASSIGN_OR_RETURN(const std::string ca, base::read_file(folder_ / "ca.pem"));
      BOOKSTORE_RETURN_IF_ERROR(base::write_file(files.authorities, ca));
      written_.insert(written_.end(), {files.certificate, files.authorities});
    }
    return absl::OkStatus();
  }

  // Gives each of `names` the same secret: that of an existing one, or 64 random hex digits. There
  // is no final newline, because other programs use the whole file as the password.
  absl::Status ensure_secret(const std::vector<std::string>& names) {
    std::string secret;
    for (const std::string& name : names) {
      if (is_missing(folder_ / name)) continue;
      BOOKSTORE_ASSIGN_OR_RETURN(const std::string found, read_secret(folder_ / name));
      if (!secret.empty() && found != secret)
        return absl::FailedPreconditionError(
            (folder_ / names.front()).string() + " and " + (folder_ / name).string() +
            " differ; delete the wrong one and repeat this command");
      secret = found;
    }
    if (secret.empty()) secret = base::to_hex(crypto::random_bytes(keys::kPlatformKeySize));
    for (const std::string& name : names) {
      if (!is_missing(folder_ / name)) continue;
      BOOKSTORE_RETURN_IF_ERROR(
          base::write_file(folder_ / name, secret, {.mode = 0600, .overwrite = false}));
      written_.push_back(folder_ / name);
    }
    return absl::OkStatus();
  }

  const std::vector<fs::path>& written() const { return written_; }

 private:
  // An inaccessible file is not missing; reading it reports the error.
  static bool is_missing(const fs::path& file) {
    std::error_code error;
    return !fs::exists(file, error) && !error;
  }

  // Returns true if a certificate existed before this run.
  bool has_certificate() const {
    return written_.empty() &&
           std::ranges::any_of(contracts::kRoles, [this](std::string_view role) {
             return !is_missing(certificate_files(folder_ / role, role).certificate);
           });
  }

  const fs::path folder_;
  std::vector<fs::path> written_;
};

// Checks that the keys and certificates can be parsed.
absl::Status check_secret_files(const fs::path& folder) {
  for (const fs::path& file : {folder / "orchestrator/platform.key", folder / "fraud/fraud.key"}) {
    BOOKSTORE_ASSIGN_OR_RETURN(const std::string text, base::read_file(file));
    if (!keys::PlatformKey::parse(text))
      return absl::FailedPreconditionError(file.string() + " is damaged; restore it from a backup");
  }
  for (const std::string_view role : contracts::kRoles) {
    const rpc::Transport::Files files = certificate_files(folder / role, role);
    for (const auto& file : {files.certificate, files.authorities}) {
      if (!crypto::read_certificate(file).ok())
        return absl::FailedPreconditionError(fs::path(file).string() + " is damaged; pass --renew");
    }
  }
  return absl::OkStatus();
}

}  // namespace

absl::StatusOr<std::vector<fs::path>> ensure_secrets(const fs::path& folder,
                                                     const SecretsOptions& options) {
  std::vector<std::vector<std::string>> copies = {
      {"orchestrator/platform.key"},
      {"fraud/fraud.key"},
      {"orchestrator/admin.token", "operator/admin.token"},
      {"database/owner.password", "operator/database.password"}};
  for (const std::string_view service : kServicesWithRole) {
    const std::string role(service);
    copies.push_back({"database/" + role + ".password", role + "/database.password"});
  }
  SecretsFolder secrets(folder);
  BOOKSTORE_RETURN_IF_ERROR(secrets.create_folders());
  for (const auto& names : copies) BOOKSTORE_RETURN_IF_ERROR(secrets.ensure_secret(names));
  BOOKSTORE_RETURN_IF_ERROR(secrets.issue_missing_certificates(options));
  BOOKSTORE_RETURN_IF_ERROR(check_secret_files(folder));
  return secrets.written();
}

absl::StatusOr<std::map<std::string, std::string>> read_role_passwords(const fs::path& folder) {
  std::map<std::string, std::string> passwords;
  for (const std::string_view service : kServicesWithRole) {
    const std::string role(service);
    BOOKSTORE_ASSIGN_OR_RETURN(passwords[role], read_secret(folder / (role + ".password")));
  }
  return passwords;
}

}  // namespace bookstore::platform
