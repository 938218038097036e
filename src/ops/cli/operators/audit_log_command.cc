
#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "base/status.h"
#include "cli/commands.h"
#include "cli/orders/order_text.h"
#include "json/json.h"
#include "operators/audit_log.h"
#include "process/options.h"
#include "terminal/console.h"
#include "terminal/local_time.h"

namespace bookstore::cli {
namespace {

absl::StatusOr<json::Value> read_audit_page(Shop& shop, const operators::AuditFilter& filter) {
  if (shop.url.empty()) {
    BOOKSTORE_ASSIGN_OR_RETURN(postgres::Pool* const pool, shop.pool());
    BOOKSTORE_ASSIGN_OR_RETURN(const auto page,
                               operators::read_audit_log(*pool, filter, shop.deadline()));
    return json::Value(operators::to_json(page));
  }
  if (filter.since_ms ||
      !(filter.actor + filter.action_prefix + filter.target + filter.result).empty())
    return exit_error(kExitUsage, "the filters need --state or --database instead of --url");
  return require_list(
      shop.get(absl::StrCat("/audit-log?limit=", filter.limit,
                            filter.before_id ? absl::StrCat("&cursor=", *filter.before_id) : "")));
}

Outcome print_audit_log(Shop& shop, const operators::AuditFilter& filter) {
  BOOKSTORE_ASSIGN_OR_RETURN(const json::Value page, read_audit_page(shop, filter));
  std::vector<std::vector<terminal::Cell>> rows;
  for (const json::Value& entry : field_list(page, "/items")) {
    rows.push_back({{field_local_time(entry, "/at")},
                    {field_text(entry, "/actor")},
                    {field_text(entry, "/client_address")},
                    {field_text(entry, "/action")},
                    {field_text(entry, "/target")},
                    field_or_damage(entry, "/result")});
  }
  if (shop.as_json || rows.empty()) return shop.print(page, "There are no matching entries.");
  terminal::Console console(stdout);
  console.table({"time", "actor", "address", "action", "target", "result"}, rows);
  if (const std::string next = field_text(page, "/next_cursor"); !next.empty())
    console.line("For older entries, add --cursor " + next);
  return kExitSuccess;
}

base::WallMs parse_since(const std::string& text) {
  if (const auto time_ms = terminal::parse_local_time(text)) return *time_ms;
  // A number without a unit is more likely a year than a duration.
  if (const auto age_ms = process::parse_duration(text);
      age_ms && !absl::ascii_isdigit(static_cast<unsigned char>(text.back())))
    return std::max<base::WallMs>(base::SystemClock().wall_ms() - *age_ms, 0);
  throw CLI::ValidationError(
      "--since must be a time such as '2026-03-14 18:00', or a duration such as 12h");
}

}  // namespace

void add_audit_log(CommandLine& line) {
  auto& filter = line.make<operators::AuditFilter>();
  CLI::App& command = *line.add("audit-log", kUsesDatabase | kOrUrl,
                                [&](Shop& shop) { return print_audit_log(shop, filter); });
  command.add_option("--actor", filter.actor, "only this actor: token:NAME or user:NAME");
  command.add_option("--action", filter.action_prefix,
                     "only actions with this prefix, such as order or order.abort");
  command.add_option("--target", filter.target, "only this target, such as an order id");
  command.add_option("--result", filter.result, "only this result")
      ->check(CLI::IsMember({"ok", "denied", "failed", "unknown"}));
  command
      .add_option_function<std::string>(
          "--since", [&](const std::string& text) { filter.since_ms = parse_since(text); },
          "only from this time or age: '2026-03-14 18:00' or 12h")
      ->type_name("TIME");
  command.add_option("-n,--limit", filter.limit, "maximum entries to show, newest first")
      ->capture_default_str()
      ->check(CLI::Range(1, 100'000));
  command.add_option("--cursor", filter.before_id, "continue after a previous page");
  command.footer(
      "The result 'unknown' means a server error, after which the action may have taken effect.\n"
      "Entries are kept for 400 days.");
}

}  // namespace bookstore::cli
