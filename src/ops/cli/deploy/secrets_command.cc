
#include <filesystem>
#include <string>

#include "base/clock.h"
#include "cli/commands.h"
#include "contracts/callers.h"
#include "crypto/certificate.h"
#include "platform/certificates.h"
#include "platform/secrets.h"
#include "terminal/console.h"

namespace bookstore::cli {
namespace {

constexpr char kSecretsFooter[] =
    "Creates what is missing, and never replaces a key, token or password:\n\n"
    "  ca.key, ca.pem   the certificate authority; keep ca.key off the production hosts\n"
    "  ROLE/            the files of one service, or of the operators' commands\n"
    "  database/        the passwords of the database's owner and of the services' roles\n\n"
    "Give each service only its own folder. To use an existing password of the owner, write it to\n"
    "DIR/database/owner.password first. Back up DIR: a restore needs orchestrator/platform.key.";

int secrets_main(const std::filesystem::path& folder, const platform::SecretsOptions& options) {
  std::error_code ignored;
  const bool existed = std::filesystem::exists(folder / "operator" / "ca.pem", ignored);
  const bool had_ca = std::filesystem::exists(folder / "ca.pem", ignored);
  const auto written = platform::ensure_secrets(folder, options);
  if (!written.ok()) return terminal::fail(written.status());
  terminal::Console console(stdout);
  terminal::Console errors(stderr);
  for (const std::filesystem::path& file : *written) {
    console.line("wrote " + file.string());
    if (existed && file.extension() == ".key")
      errors.line("warning: " + file.string() +
                  " was missing and is new; for an existing shop, restore it from your backup");
  }
  if (existed && !had_ca && options.renew)
    errors.line("warning: the CA was missing and is new; deploy the files of all roles together");
  if (written->empty()) console.line(folder.string() + " is complete; nothing was changed");
  return 0;
}

constexpr char kCertificatesFooter[] =
    "Creates the certificate authority (DIR/ca.pem and DIR/ca.key) and one file per role with a\n"
    "key and a certificate, e.g. DIR/executor.pem. Keys are readable only by their owner.\n\n"
    "Copy ca.pem and the files of the local roles to each host, and start each process with:\n\n"
    "  --tls-ca ca.pem --tls-certificate executor.pem\n\n"
    "Do not distribute ca.key; keep it off the production hosts. With it, an attacker can issue\n"
    "an executor certificate and initiate payments.\n\n"
    "To renew, run the command again on the same folder before the certificates expire, and\n"
    "replace the old files atomically (with mv). Processes reload them within two seconds,\n"
    "without a restart. /readyz and the startup log warn two weeks before expiry.\n\n"
    "The authority is valid for ten years. To replace it, or if ca.key is compromised, create a\n"
    "new one in an empty folder. Then deploy, in this order: a ca.pem with both authorities, the\n"
    "new role files, and the new ca.pem alone.";

std::string day_of(base::WallMs time_ms) {
  return base::format_rfc3339(time_ms).substr(0, sizeof("2026-12-31") - 1);
}

int certificates(const std::filesystem::path& folder, int days) {
  if (const auto made = platform::issue_certificates(folder, days); !made.ok())
    return terminal::fail(made);
  std::vector<std::vector<terminal::Cell>> rows;
  for (const std::string_view role : contracts::kRoles) {
    const std::string file = platform::certificate_files(folder, role).certificate;
    const auto info = crypto::read_certificate(file);
    if (!info.ok()) return terminal::fail(info.status());
    rows.push_back({{std::string(role)}, {file}, {day_of(info->valid_until_ms)}});
  }
  terminal::Console console(stdout);
  console.table({"role", "key and certificate", "valid until"}, rows);
  console.line("CA certificate (copy to every host): " + (folder / "ca.pem").string());
  console.line("CA key (keep secret): " + (folder / "ca.key").string());
  return 0;
}

}  // namespace

void add_secrets(CommandLine& line) {
  auto& folder = line.make<std::filesystem::path>();
  auto& options = line.make<platform::SecretsOptions>();
  CLI::App* const command =
      line.add("secrets", kNoOptions, [&](Shop&) { return secrets_main(folder, options); });
  command->add_option("folder", folder, "output folder")->required()->type_name("DIR");
  command->add_flag("--renew", options.renew, "also replace the roles' certificates");
  command->add_option("--days", options.days, "validity period of new certificates in days")
      ->capture_default_str()
      ->check(CLI::Range(1, platform::kCaValidityDays))
      ->type_name("N");
  command->footer(kSecretsFooter);
}

void add_certificates(CommandLine& line) {
  auto& folder = line.make<std::filesystem::path>();
  int& days = line.make<int>() = platform::kCertificateValidityDays;
  CLI::App* const command =
      line.add("certificates", kNoOptions, [&](Shop&) { return certificates(folder, days); });
  command->add_option("folder", folder, "output folder; an existing one is renewed")
      ->required()
      ->type_name("DIR");
  command->add_option("--days", days, "validity period in days")
      ->capture_default_str()
      ->check(CLI::Range(1, platform::kCaValidityDays))
      ->type_name("N");
  command->footer(kCertificatesFooter);
}

}  // namespace bookstore::cli
