#include <unistd.h>

#include "absl/strings/ascii.h"
#include "base/file.h"
#include "base/status.h"
#include "cli/recovery/repository_recovery.h"
#include "cli/recovery/restore_plan.h"
#include "platform/config/config_file.h"
#include "platform/options.h"
#include "platform/postgres/embedded_postgres.h"
#include "platform/postgres/timeline_watch.h"
#include "platform/state/endpoints.h"
#include "platform/state/original_folder.h"

namespace bookstore::cli {
namespace {

namespace fs = std::filesystem;

// Renames a link and not its target, which another state folder may use.
absl::Status move_aside(const RestorePlan& plan, const fs::path& path,
                        const std::string& description) {
  std::error_code error;
  if (!fs::exists(fs::symlink_status(path, error))) return absl::OkStatus();
  const fs::path aside = path.string() + ".replaced-" + plan.timestamp;
  BOOKSTORE_RETURN_IF_ERROR(base::rename_durably(path, aside));
  const fs::path target = fs::read_symlink(aside, error);
  plan.context.console.line("The previous " + description + " is kept as " + aside.string() +
                            (error ? "." : ", a link to " + target.string() + "."));
  return absl::OkStatus();
}

// Writes the keys and the options.
absl::Status install_restored_files(const RestorePlan& plan) {
  if (plan.new_key.has_value()) {
    BOOKSTORE_RETURN_IF_ERROR(move_aside(plan, plan.state.key_file(), "platform key"));
    BOOKSTORE_RETURN_IF_ERROR(
        base::write_file(plan.state.key_file(), plan.new_key->reveal(), {.mode = 0600}));
  }
  if (plan.repository) {
    for (const auto& [name, text] : plan.files) {
      const fs::path top = *fs::path(name).begin();
      if (base::read_file(plan.state.path() / top).value_or("") != text)
        BOOKSTORE_RETURN_IF_ERROR(move_aside(plan, plan.state.path() / top, top));
    }
    BOOKSTORE_RETURN_IF_ERROR(platform::install_saved_files(plan.files, plan.state));
    BOOKSTORE_RETURN_IF_ERROR(
        platform::update_config(plan.state, packaged_shop_options(plan.files, plan.state.path())));
  }
  if (plan.repository && plan.options.take_over &&
      platform::read_passphrase(plan.state.passphrase_file()).value_or("") !=
          plan.repository->passphrase) {
    BOOKSTORE_RETURN_IF_ERROR(move_aside(plan, plan.state.passphrase_file(), "passphrase"));
    BOOKSTORE_RETURN_IF_ERROR(base::write_file(plan.state.passphrase_file(),
                                               plan.repository->passphrase + "\n", {.mode = 0600}));
  }
  BOOKSTORE_RETURN_IF_ERROR(platform::update_config(plan.state, plan.changes));
  const fs::path drill = plan.state.drill_marker();
  if (plan.result.drill) return base::write_file(drill, "");
  if (unlink(drill.c_str()) != 0 && errno != ENOENT)
    return base::file_error("cannot remove", drill);
  return absl::OkStatus();
}

}  // namespace

absl::Status run_package_script(const RestorePlan& plan, const char* step) {
  if (access(kPackageTakeOver, X_OK) != 0 || geteuid() != 0)
    return absl::FailedPreconditionError(
        "the original ran from the Debian package; install it, and take over as root");
  BOOKSTORE_ASSIGN_OR_RETURN(
      auto finished, platform::run_subprocess({.argv = {kPackageTakeOver, step, plan.scratch.path(),
                                                        plan.repository->location},
                                               .directory = "/"}));
  absl::StripAsciiWhitespace(&finished.output);
  if (!finished.ok()) return absl::FailedPreconditionError(finished.output);
  if (!finished.output.empty()) plan.context.console.line(finished.output);
  return absl::OkStatus();
}

absl::Status install_restored_shop(const RestorePlan& plan) {
  BOOKSTORE_RETURN_IF_ERROR(move_aside(plan, plan.state.database(), "database"));
  for (const fs::path& member : plan.logs.foreign)
    BOOKSTORE_RETURN_IF_ERROR(move_aside(plan, member, "shop's executor log"));
  for (const auto& [member, aside] : plan.logs.replaced) {
    BOOKSTORE_RETURN_IF_ERROR(move_aside(plan, member, "executor folder"));
    BOOKSTORE_RETURN_IF_ERROR(base::rename_durably(aside, member));
    plan.context.console.line("Moved this shop's executor log " + aside.string() + " back to " +
                              member.string() + ".");
  }
  BOOKSTORE_RETURN_IF_ERROR(install_restored_files(plan));
  BOOKSTORE_RETURN_IF_ERROR(platform::store_database(plan.state, plan.options.database));
  platform::Endpoints endpoints =
      platform::read_endpoints(plan.state.endpoints())
          .value_or(platform::Endpoints{.http_port = platform::PlatformOptions().http_port});
  endpoints.database = plan.options.database;
  endpoints.database_is_external = plan.external();
  BOOKSTORE_RETURN_IF_ERROR(platform::write_endpoints(plan.state.endpoints(), endpoints));
  BOOKSTORE_RETURN_IF_ERROR(platform::TimelineWatch::reset(plan.state.path()));
  BOOKSTORE_RETURN_IF_ERROR(platform::mark_as_original(plan.state));
  if (!plan.external())
    BOOKSTORE_RETURN_IF_ERROR(
        platform::move_embedded_database(plan.scratch, plan.state, "-" + plan.timestamp));
  if (unlink(plan.state.restore_marker().c_str()) != 0)
    return base::file_error("cannot remove", plan.state.restore_marker());
  return base::sync_parent_directory(plan.state.restore_marker());
}

}  // namespace bookstore::cli
