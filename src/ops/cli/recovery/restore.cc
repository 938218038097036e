#include "cli/recovery/restore.h"

#include "base/file.h"
#include "base/status.h"
#include "cli/operators/record_command.h"
#include "cli/recovery/repository_recovery.h"
#include "cli/recovery/restore_plan.h"
#include "cluster_record/cluster_store.h"
#include "platform/postgres/schema.h"
#include "platform/postgres/server_check.h"
#include "platform/postgres/temporary_database.h"

namespace bookstore::cli {
namespace {

namespace fs = std::filesystem;

// Makes a loaded database usable by this version. Idempotent.
absl::Status prepare_restored_database(RestorePlan& plan, const std::string& url) {
  BOOKSTORE_RETURN_IF_ERROR(
      platform::migrate_schema(url, plan.context.console, plan.context.clock).status());
  BOOKSTORE_ASSIGN_OR_RETURN(const auto connection, plan.context.connect(url));
  const base::Deadline deadline = plan.context.deadline();
  BOOKSTORE_RETURN_IF_ERROR(connection->run(
      plan.options.take_over ? "SELECT executor.end_drill(), executor.close_checkout('restored')"
                             : "SELECT executor.begin_drill()",
      deadline));
  BOOKSTORE_RETURN_IF_ERROR(connection->run("ANALYZE", deadline));
  record_command(url, "database.restore", plan.result.orders_until, true);
  BOOKSTORE_RETURN_IF_ERROR(read_restore_result(plan, *connection));
  if (plan.context.stop.requested()) return absl::CancelledError("interrupted");
  if (plan.result.checkout_closed) return absl::OkStatus();
  base::SystemRandom random;
  BOOKSTORE_ASSIGN_OR_RETURN(auto transaction, postgres::Transaction::begin(*connection, deadline));
  BOOKSTORE_RETURN_IF_ERROR(cluster_record::begin_new_cluster(transaction, {}, random).status());
  return transaction.commit();
}

absl::Status prepare_recovered_shop(RestorePlan& plan, RecoveredShop shop) {
  plan.files = std::move(shop.files);
  plan.result.orders_until = base::format_rfc3339(shop.time_ms);
  plan.result.packaged = plan.options.take_over && is_packaged_shop(plan.files);
  BOOKSTORE_RETURN_IF_ERROR(check_recovered_shop(plan, shop.url));
  return prepare_restored_database(plan, shop.url);
}

// Builds the database beside the current one, which a failure therefore leaves unchanged.
absl::Status restore_embedded(RestorePlan& plan) {
  BOOKSTORE_RETURN_IF_ERROR(plan.scratch.create());
  std::error_code ignored;
  fs::permissions(plan.scratch.path(), fs::perms(0755), ignored);  // for PostgreSQL's user
  if (plan.repository)
    return with_recovered_shop({*plan.repository, plan.options.target, plan.options.take_over},
                               plan.scratch, plan.context,
                               std::bind_front(prepare_recovered_shop, std::ref(plan)));
  return platform::with_embedded_postgres(
      plan.scratch, {}, plan.context.stop, [&](const auto& server) {
        BOOKSTORE_RETURN_IF_ERROR(server.provision(plan.context.clock, plan.context.deadline()));
        BOOKSTORE_RETURN_IF_ERROR(
            load_backup(plan.options.backup, *plan.manifest, server.shop_url(), plan.context));
        return prepare_restored_database(plan, server.shop_url());
      });
}

absl::Status restore_external(RestorePlan& plan) {
  const std::string& url = plan.options.database;
  BOOKSTORE_RETURN_IF_ERROR(
      platform::ensure_vector_extension(url, plan.context.clock, plan.context.deadline()));
  if (!plan.loaded)
    BOOKSTORE_RETURN_IF_ERROR(load_backup(plan.options.backup, *plan.manifest, url, plan.context));
  return prepare_restored_database(plan, url);
}

}  // namespace

absl::StatusOr<RestoreResult> run_restore(const RestoreOptions& options,
                                          const BackupContext& context) {
  RestorePlan plan{options, context};
  if (const absl::Status checked = check_restore(plan); !checked.ok())
    return base::annotate(checked, "nothing was restored");
  std::error_code ignored;
  const bool had_folder = fs::exists(plan.state.path(), ignored);
  const std::set<fs::path> before = folder_entry_names(plan.state.path());
  BOOKSTORE_RETURN_IF_ERROR(base::annotate(
      plan.state.create(), "restore needs a writable --state folder to record its progress"));
  BOOKSTORE_ASSIGN_OR_RETURN(const auto lock, platform::StateLock::take(plan.state));
  BOOKSTORE_RETURN_IF_ERROR(base::write_file(plan.state.restore_marker(), plan.marker()));
  platform::remove_scratch_folder(plan.scratch);
  absl::Status status = plan.external() ? restore_external(plan) : restore_embedded(plan);
  const bool changed = status.ok() || plan.external();
  if (status.ok())
    status =
        plan.result.packaged ? run_package_script(plan, "install") : install_restored_shop(plan);
  platform::remove_scratch_folder(plan.scratch);
  if (!changed || plan.result.packaged) {
    for (const fs::path& own : {plan.state.restore_marker(), plan.state.logs(), plan.state.lock()})
      if (!before.contains(own.filename())) fs::remove(own, ignored);
    if (!had_folder) fs::remove(plan.state.path(), ignored);
  }
  BOOKSTORE_RETURN_IF_ERROR(base::annotate(
      status, changed ? "the restore did not finish and can be repeated" : "nothing was restored"));
  print_restore_result(plan);
  return plan.result;
}

}  // namespace bookstore::cli
