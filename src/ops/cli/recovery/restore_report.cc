#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "base/status.h"
#include "cli/recovery/restore_plan.h"
#include "keys/platform_key.h"
#include "platform/postgres/database_checks.h"
#include "postgres/decode.h"

namespace bookstore::cli {
namespace {

constexpr postgres::Statement kNewestOrderTime{
    "SELECT date_trunc('milliseconds', max(created_at)) FROM orders.orders "
    "WHERE isfinite(created_at)"};
constexpr postgres::Statement kRestoredOverrides{
    "SELECT string_agg(target || '/' || traffic_class || ' (' || mode || ')', ', ' "
    "ORDER BY target, traffic_class) AS value FROM orders.forced_breakers"};
constexpr postgres::Statement kRestoredTokens{
    "SELECT string_agg(name, ', ' ORDER BY name) AS value FROM operators.token "
    "WHERE revoked_at IS NULL AND coalesce(expires_at > now(), true)"};
// A target has the form "version 1, 2".
constexpr postgres::Statement kRetiredKeyVersions{
    "SELECT string_agg(replace(target, 'version ', ''), ', ') AS value FROM operators.audit_entry "
    "WHERE action = 'keys.retire' AND result = 'ok'"};

// Returns the versions in the state folder's key file that the restored audit log shows as
// retired.
std::string revived_key_versions(const RestorePlan& plan) {
  const auto key = keys::load_platform_key_file(plan.state.key_file());
  std::vector<uint32_t> revived;
  for (const absl::string_view text : absl::StrSplit(plan.retired_keys, ',')) {
    if (uint32_t number = 0;
        key.ok() && absl::SimpleAtoi(text, &number) && key->find(number) != nullptr)
      revived.push_back(number);
  }
  return absl::StrJoin(revived, ", ");
}

void print_restore_warnings(const RestorePlan& plan) {
  terminal::Console& console = plan.context.console;
  if (plan.leaves_external)
    console.line(
        "The state folder now uses the embedded database instead of the external one, which is "
        "unchanged.");
  if (plan.had_database || plan.leaves_external)
    console.line(
        "Cancellations and lost orders that were recorded since the backup are only in the "
        "previous database, which was kept.");
  if (plan.stops_archiving)
    console.line(
        "WARNING: continuous backup is now off, because this database does not continue the one "
        "in the repository. Turn it on with a new --backup-repository.");
  if (!plan.tokens.empty())
    console.line(
        "WARNING: these operators' tokens are valid, even if they were revoked after the "
        "backup: " +
        plan.tokens +
        ". Revoke those again with './bookstore tokens revoke NAME'. Later tokens and audit log "
        "entries are not restored.");
  if (const std::string versions = revived_key_versions(plan); !versions.empty())
    console.line(
        "WARNING: the key file is an old copy, so these retired versions are valid again: " +
        versions + ". Run './bookstore keys rotate --wait' and './bookstore keys retire'.");
  if (plan.result.drill) return;
  int64_t unfinished = 0;
  for (const char* state : {"submitting", "accepted", "executing", "needs_attention"})
    if (plan.contents.orders.contains(state)) unfinished += plan.contents.orders.at(state);
  if (unfinished > 0)
    console.line(absl::StrCat(
        "WARNING: unfinished orders: ", unfinished,
        ". They will be executed even if they were canceled later, unless a log still has the "
        "cancellation; see 'Review the unfinished orders' in "
        "docs/runbook/restore-from-backup.md."));
  console.line(
      "WARNING: later shipments and refunds are not restored, and e-mails may be sent again. "
      "Check the packing list before you pack; see 'What may be lost' in "
      "docs/runbook/restore-from-backup.md.");
}

}  // namespace

absl::Status read_restore_result(RestorePlan& plan, postgres::Connection& connection) {
  const base::Deadline deadline = plan.context.deadline();
  BOOKSTORE_ASSIGN_OR_RETURN(
      plan.overrides,
      platform::read_if_exists(connection, "orders.forced_breakers", kRestoredOverrides, deadline));
  BOOKSTORE_ASSIGN_OR_RETURN(plan.tokens, platform::read_if_exists(connection, "operators.token",
                                                                   kRestoredTokens, deadline));
  BOOKSTORE_ASSIGN_OR_RETURN(
      plan.retired_keys,
      platform::read_if_exists(connection, "operators.audit_entry", kRetiredKeyVersions, deadline));
  BOOKSTORE_ASSIGN_OR_RETURN(const auto newest, connection.query(kNewestOrderTime, {}, deadline));
  BOOKSTORE_ASSIGN_OR_RETURN(const auto newest_ms,
                             postgres::one<std::optional<base::WallMs>>(newest));
  plan.result.orders = plan.contents.order_count();
  if (plan.options.backup.empty() && newest_ms)
    plan.result.orders_until = base::format_rfc3339(*newest_ms);
  return absl::OkStatus();
}

void print_restore_result(const RestorePlan& plan) {
  terminal::Console& console = plan.context.console;
  console.line(absl::StrCat("Restored the shop",
                            plan.result.packaged ? "" : " in " + plan.state.path().string(),
                            plan.result.drill ? " as a drill." : "."));
  console.line(plan.result.orders_until.empty()
                   ? "The database has no orders."
                   : absl::StrCat("The database holds the orders up to ", plan.result.orders_until,
                                  " (", plan.result.orders, " in all states) and no later ones."));
  if (!plan.overrides.empty())
    console.line("These breaker overrides were restored and still apply: " + plan.overrides +
                 ". './bookstore breakers release' removes one.");
  print_restore_warnings(plan);
}

}  // namespace bookstore::cli
