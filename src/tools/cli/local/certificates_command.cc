#include "cli/local/certificates_command.h"

#include <CLI/CLI.hpp>
#include <filesystem>
#include <string>

#include "base/clock.h"
#include "cli/command_summary.h"
#include "contracts/callers.h"
#include "crypto/certificate.h"
#include "platform/certificates.h"
#include "terminal/console.h"

namespace bookstore::cli {
namespace {

constexpr char kFooter[] =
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

void add_certificates(CLI::App& app, const std::shared_ptr<int>& exit_code) {
  auto folder = std::make_shared<std::filesystem::path>();
  auto days = std::make_shared<int>(platform::kCertificateValidityDays);
  CLI::App* const command = app.add_subcommand("certificates", command_summary("certificates"));
  command->add_option("folder", *folder, "output folder; an existing one is renewed")
      ->required()
      ->type_name("DIR");
  command->add_option("--days", *days, "validity period in days")
      ->capture_default_str()
      ->check(CLI::Range(1, platform::kCaValidityDays))
      ->type_name("N");
  command->callback([=] { *exit_code = certificates(*folder, *days); });
  command->footer(kFooter);
}

}  // namespace bookstore::cli
