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
    "Makes DIR/ca.pem, the shop's authority, with its key DIR/ca.key; and for each role a file "
    "with\n"
    "a key and a certificate, DIR/executor.pem and so on. Only their owner reads them.\n\n"
    "Each machine gets ca.pem and the files of the roles that run there, and each process\n\n"
    "  --tls-ca ca.pem --tls-certificate executor.pem\n\n"
    "ca.key stays where you run this command, best on a machine that sells nothing: whoever has "
    "it\n"
    "can make an executor, and an executor moves money.\n\n"
    "Renewal: run the command again, in the same folder, before the certificates end, and copy "
    "the\n"
    "new files over the old ones (with mv, so that nobody reads half a file). Processes take them\n"
    "up within two seconds, without a restart. Two weeks before the end /readyz and the log of "
    "each\n"
    "start say so. The authority holds for ten years; to replace it, or after ca.key was stolen,\n"
    "make another in an empty folder, give all machines a ca.pem with both certificates, then the\n"
    "new files, then the new ca.pem alone.";

std::string day_of(base::WallMs time_ms) {
  return base::format_rfc3339(time_ms).substr(0, sizeof("2026-12-31") - 1);
}

int certificates(const std::filesystem::path& folder, int days) {
  if (const auto made = platform::make_certificates(folder, days); !made.ok())
    return terminal::fail(made);
  std::vector<std::vector<terminal::Cell>> rows;
  for (const std::string_view role : contracts::kRoles) {
    const std::string file = platform::certificate_files(folder, role).certificate;
    const auto facts = crypto::read_certificate(file);
    if (!facts.ok()) return terminal::fail(facts.status());
    rows.push_back({{std::string(role)}, {file}, {day_of(facts->valid_until_ms)}});
  }
  terminal::Console console(stdout);
  console.table({"role", "key and certificate", "valid until"}, rows);
  console.line("trusted by all: " + (folder / "ca.pem").string());
  console.line("keep to yourself: " + (folder / "ca.key").string());
  return 0;
}

}  // namespace

void add_certificates(CLI::App& app, const std::shared_ptr<int>& exit_code) {
  auto folder = std::make_shared<std::filesystem::path>();
  auto days = std::make_shared<int>(platform::kCertificateDays);
  CLI::App* const command = app.add_subcommand("certificates", command_summary("certificates"));
  command->add_option("folder", *folder, "a new folder, or the one to renew")
      ->required()
      ->type_name("DIR");
  command->add_option("--days", *days, "how long the certificates are valid")
      ->capture_default_str()
      ->check(CLI::Range(1, platform::kAuthorityDays))
      ->type_name("N");
  command->callback([=] { *exit_code = certificates(*folder, *days); });
  command->footer(kFooter);
}

}  // namespace bookstore::cli
