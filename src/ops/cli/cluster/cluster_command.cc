// The `cluster` commands call the members of the order executor directly over gRPC, so they work
// while the orchestrators (HTTP API servers) are down.

#include <algorithm>
#include <chrono>
#include <cstdio>
#include <thread>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "base/status.h"
#include "cli/cluster/cluster_connection.h"
#include "cli/commands.h"
#include "cli/local/readiness_text.h"
#include "cli/operators/record_command.h"
#include "cli/orders/order_text.h"
#include "executor_client/client.h"
#include "executor_client/cluster_report.h"
#include "platform/state/address.h"
#include "platform/state/endpoints.h"
#include "platform/supervisor/status_file.h"
#include "terminal/console.h"

namespace bookstore::cli {
namespace {

namespace executor = contracts::executor;
using executor_client::ClusterReport;

constexpr base::DurationMs kTransferRetryMs = 2'000;
constexpr base::DurationMs kStatusPollIntervalMs = 200;

// Returns true if `issue` only repeats a reason that the report already gives.
bool repeats_report(const std::string& issue, const ClusterReport& report) {
  const auto repeats = [&](const std::string& reason) {
    return !reason.empty() && issue.ends_with(reason);
  };
  // The two messages about a disk may have different figures.
  const auto repeats_member = [&](const ClusterReport::Row& row) {
    return repeats(row.problem) ||
           (!row.status.slow_disk().empty() && issue.find("degraded: disk: ") != std::string::npos);
  };
  return repeats(report.closure.reason) || std::ranges::any_of(report.issues, repeats) ||
         (issue.starts_with("executor") && std::ranges::any_of(report.members, repeats_member));
}

// --- Status ---
// A diagnosis is a report in the form of GET /admin/v1/cluster, with the list `not_checked`.

// Also checks the supervisor and every process of the local platform.
absl::StatusOr<json::Value> diagnose_platform(Shop& shop) {
  BOOKSTORE_RETURN_IF_ERROR(shop.locate_services(true));
  BOOKSTORE_ASSIGN_OR_RETURN(const platform::Endpoints endpoints, shop.local());
  ClusterConnection cluster(shop.members);
  ClusterReport report = cluster.fetch_report();
  ReadinessSummary summary = summarize_readiness(query_readiness(endpoints, cluster.clock()));
  std::erase_if(summary.issues, [&](const auto& issue) { return repeats_report(issue, report); });
  const std::string supervisor =
      platform::supervisor_issue(platform::StateDir(shop.state), cluster.clock());
  if (!supervisor.empty()) summary.issues.push_back(supervisor);
  // A database outage also explains inventory and payment failures, so only a closure precedes
  // these issues.
  report.issues.insert(report.issues.begin() + (report.closure.code.empty() ? 0 : 1),
                       summary.issues.begin(), summary.issues.end());
  json::Object diagnosis = executor_client::to_json(report);
  diagnosis["not_checked"] = json::Array(summary.not_checked.begin(), summary.not_checked.end());
  return json::Value(std::move(diagnosis));
}

absl::StatusOr<json::Value> diagnose(Shop& shop) {
  if (shop.url.empty() && shop.members.empty()) return diagnose_platform(shop);
  json::Value diagnosis;
  if (shop.url.empty()) {
    BOOKSTORE_RETURN_IF_ERROR(shop.locate_services(false));
    diagnosis = executor_client::to_json(ClusterConnection(shop.members).fetch_report());
  } else {
    BOOKSTORE_ASSIGN_OR_RETURN(diagnosis, shop.get("/cluster"));
  }
  diagnosis.as_object()["not_checked"].emplace_array().emplace_back(absl::StrCat(
      "the database's cluster id, the other services, the certificates and the payment provider: ",
      shop.url.empty() ? "--members reaches only the executors"
                       : "--url shows only one orchestrator's view",
      "; query /readyz of each process"));
  return diagnosis;
}

// Describes the cluster's log format version and which members prevent an upgrade.
std::string format_line(const json::Value& diagnosis) {
  const int64_t format = field_number(diagnosis, "/format");
  int64_t newest = format;
  for (const json::Value& member : field_list(diagnosis, "/members"))
    newest = std::max(newest, field_number(member, "/max_readable_format"));
  std::string line = absl::StrCat("format: ", format);
  if (newest == format) return line;
  std::vector<std::string> older;
  for (const json::Value& member : field_list(diagnosis, "/members")) {
    if (field_number(member, "/max_readable_format") < newest)
      older.push_back(field_text(member, "/id"));
  }
  if (older.empty())
    return absl::StrCat(line, "; upgrades to ", newest, " once all members confirm it");
  return absl::StrCat(line, "; upgrades to ", newest,
                      " once these members are upgraded: ", absl::StrJoin(older, ", "));
}

std::string sync_line(const json::Value& diagnosis) {
  std::vector<std::string> times;
  for (const json::Value& member : field_list(diagnosis, "/members")) {
    if (field_text(member, "/role") == "unreachable") continue;
    times.push_back(field_text(member, "/sync_ms") + " ms on member " + field_text(member, "/id"));
  }
  return "recent disk syncs: " + (times.empty() ? "unknown" : absl::StrJoin(times, ", "));
}

std::vector<terminal::Cell> member_row(const json::Value& member) {
  const auto text = std::bind_front(field_text, std::cref(member));
  const std::string role = text("/role"), readable = text("/max_readable_format");
  const bool healthy = role == "leader" || role == "follower";
  std::vector<terminal::Cell> row = {
      {text("/id") == "0" ? "?" : text("/id")},
      {role, healthy ? terminal::Colour::kGreen : terminal::Colour::kRed}};
  for (const char* number : {"/term", "/last", "/committed", "/applied", "/behind", "/snapshot"})
    row.push_back({role == "unreachable" ? "" : text(number)});
  row.insert(row.end(),
             {{text("/address")}, {text("/version")}, {readable == "0" ? "" : readable}});
  return row;
}

void print_cluster(const json::Value& diagnosis) {
  const auto text = std::bind_front(field_text, std::cref(diagnosis));
  terminal::Console console(stdout);
  std::vector<std::vector<terminal::Cell>> rows;
  for (const json::Value& member : field_list(diagnosis, "/members"))
    rows.push_back(member_row(member));
  console.table({"member", "role", "term", "last index", "committed", "applied", "lag", "snapshot",
                 "address", "version", "max format"},
                rows);
  if (!text("/name").empty()) console.line("cluster: " + text("/name"));
  if (!text("/cluster_id").empty()) console.line("cluster id: " + text("/cluster_id"));
  console.line(text("/leader").empty()
                   ? "orders: unknown while there is no leader"
                   : absl::StrCat("orders: ", text("/orders/waiting"), " waiting, ",
                                  text("/orders/executing"), " executing, ",
                                  text("/orders/needs_attention"), " need attention"));
  if (field_number(diagnosis, "/format") != 0) console.line(format_line(diagnosis));
  console.line(sync_line(diagnosis));
  for (const std::string& issue : field_texts(diagnosis, "/issues")) console.line(issue);
}

void print_diagnosis(const json::Value& diagnosis) {
  const auto text = std::bind_front(field_text, std::cref(diagnosis));
  terminal::Console console(stdout);
  if (text("/issues").empty()) {
    console.line(absl::StrCat(
        text("/not_checked").empty() ? "cluster is healthy" : "the checks that ran have passed",
        ": member ", text("/leader"), " is the leader in term ", text("/term")));
  }
  for (const std::string& issue : field_texts(diagnosis, "/issues")) console.line(issue);
  for (const std::string& check : field_texts(diagnosis, "/not_checked"))
    console.line("not checked: " + check);
  console.line(sync_line(diagnosis));
  if (!text("/cluster_id").empty()) console.line("cluster id: " + text("/cluster_id"));
}

// Prints each member's role and log position, the order counts and any problems.
Outcome cluster_status(Shop& shop) {
  BOOKSTORE_ASSIGN_OR_RETURN(const json::Value diagnosis, diagnose(shop));
  if (shop.as_json)
    print_json(diagnosis);
  else
    print_cluster(diagnosis);
  return field_text(diagnosis, "/leader").empty() ? kExitUnavailable : kExitSuccess;
}

// Prints only the current problems and their remedies. Succeeds only if every check ran and passed.
Outcome cluster_why(Shop& shop) {
  BOOKSTORE_ASSIGN_OR_RETURN(const json::Value diagnosis, diagnose(shop));
  if (shop.as_json)
    print_json(diagnosis);
  else
    print_diagnosis(diagnosis);
  if (field_text(diagnosis, "/leader").empty()) return kExitUnavailable;
  if (!field_list(diagnosis, "/issues").empty()) return kExitFailure;
  return field_list(diagnosis, "/not_checked").empty() ? kExitSuccess : kExitIncomplete;
}

// --- Changes ---

struct ClusterArguments {
  uint64_t id = 0, old_id = 0;
  std::string address;
  uint32_t queue_capacity = 0, executing_capacity = 0;  // 0 leaves the setting unchanged
};

// Polls until `done` returns true, showing the catch-up progress of member `id`. Returns false on
// timeout.
bool wait_until(ClusterConnection& cluster, uint64_t id, base::DurationMs timeout_ms,
                const std::function<bool(const ClusterReport&)>& done) {
  const base::Deadline deadline = base::Deadline::after(cluster.clock(), timeout_ms);
  terminal::Console console(stderr);
  const base::SteadyMs start_ms = cluster.clock().steady_ms();
  while (!deadline.passed(cluster.clock())) {
    const ClusterReport report = cluster.fetch_report();
    if (done(report)) {
      console.end_progress();
      return true;
    }
    if (const auto* row = find_row(report, id); row != nullptr && row->lag_entries > 0) {
      console.progress({.description = "entries",
                        .done = row->status.last_index(),
                        .total = row->status.last_index() + row->lag_entries,
                        .elapsed_ms = cluster.clock().steady_ms() - start_ms});
    }
    std::this_thread::sleep_for(std::chrono::milliseconds(kStatusPollIntervalMs));
  }
  return false;
}

// Returns why the process at `address` cannot join as member `id`, or "" if it can. Without this
// check the cluster could add a member that never responds.
std::string join_error(ClusterConnection& cluster, uint64_t id, const std::string& address) {
  const ClusterReport report = cluster.fetch_report();
  const auto candidate = cluster.member_status(address);
  if (!candidate.ok()) {
    return absl::StrCat("no response from ", address, ": start member ", id, " there first with ",
                        "'order_executor --member ", id, " --cluster ",
                        report.name.empty() ? "NAME" : report.name, " --members ...'");
  }
  if (candidate->member() != id) {
    return absl::StrCat("the process at ", address, " is member ", candidate->member(), ", not ",
                        id);
  }
  if (candidate->state() == executor::MEMBER_STATE_REFUSED)
    return absl::StrCat("member ", id, " is refused: ", candidate->not_ready_reason());
  if (!candidate->cluster().empty() && !report.name.empty() &&
      candidate->cluster() != report.name) {
    return absl::StrCat("member ", id, " was started for cluster '", candidate->cluster(),
                        "', but this cluster is '", report.name, "' (--cluster)");
  }
  return "";
}

// Adds member `id`, which must already be running at `address` (HOST:PORT), and waits up to 5
// minutes until it is a voter. After a timeout it remains a member and continues to catch up.
absl::Status add_voter(ClusterConnection& cluster, uint64_t id, const std::string& address) {
  if (const std::string error = join_error(cluster, id, address); !error.empty()) {
    return exit_error(kExitFailure, error);
  }
  // The leader admits a member with an empty data directory by itself. The request is needed only
  // for a removed member that still has its log.
  const ClusterReport before = cluster.fetch_report();
  const bool admitted =
      before.leader != 0 && std::ranges::any_of(before.members, [&](const auto& row) {
        return row.id == id && row.address == address &&
               (row.role == "learner" || row.role == "follower" || row.role == "leader");
      });
  if (!admitted)
    BOOKSTORE_RETURN_IF_ERROR(cluster.change(executor::CLUSTER_CHANGE_ADD, id, address));
  const bool is_voter =
      wait_until(cluster, id, kCatchUpTimeoutMs, [id](const ClusterReport& report) {
        const auto* row = find_row(report, id);
        return row != nullptr && (row->role == "follower" || row->role == "leader");
      });
  if (is_voter) return absl::OkStatus();
  return exit_error(
      kExitUnavailable,
      absl::StrCat("member ", id,
                   " was added but has not caught up yet; it becomes a voter when it does. Check "
                   "its progress with 'bookstore cluster status'"));
}

// Transfers leadership to member `id` and waits up to 10 s until it is the leader.
Outcome cluster_transfer(Shop& shop, ClusterConnection& cluster,
                         const ClusterArguments& arguments) {
  const uint64_t id = arguments.id;
  const json::Object result{{"leader", id}};
  if (cluster.fetch_report().leader == id)
    return shop.print(result, absl::StrCat("member ", id, " is already the leader"));
  BOOKSTORE_RETURN_IF_ERROR(cluster.change(executor::CLUSTER_CHANGE_TRANSFER_LEADERSHIP, id));
  // The leader aborts the transfer if the member has not caught up within one election timeout
  // (Raft thesis §3.10). It accepts orders again until the next attempt.
  const auto is_leader = [id](const ClusterReport& report) { return report.leader == id; };
  const base::Deadline deadline = base::Deadline::after(cluster.clock(), kChangeTimeoutMs);
  while (!wait_until(cluster, id, kTransferRetryMs, is_leader)) {
    if (deadline.passed(cluster.clock())) {
      return exit_error(
          kExitUnavailable,
          absl::StrCat("member ", id,
                       " did not become the leader in time; check 'bookstore cluster status'"));
    }
    // This fails if the previous attempt has started an election.
    cluster.change(executor::CLUSTER_CHANGE_TRANSFER_LEADERSHIP, id).IgnoreError();
  }
  return shop.print(result, absl::StrCat("leadership transferred to member ", id));
}

Outcome cluster_add(Shop& shop, ClusterConnection& cluster, const ClusterArguments& arguments) {
  BOOKSTORE_RETURN_IF_ERROR(add_voter(cluster, arguments.id, arguments.address));
  return shop.print(json::Object{{"added", arguments.id}},
                    absl::StrCat("member ", arguments.id, " added as a voter"));
}

Outcome cluster_remove(Shop& shop, ClusterConnection& cluster, const ClusterArguments& arguments) {
  BOOKSTORE_RETURN_IF_ERROR(cluster.change(executor::CLUSTER_CHANGE_REMOVE, arguments.id));
  return shop.print(json::Object{{"removed", arguments.id}},
                    absl::StrCat("member ", arguments.id, " removed; stop its process"));
}

Outcome cluster_replace(Shop& shop, ClusterConnection& cluster, const ClusterArguments& arguments) {
  BOOKSTORE_RETURN_IF_ERROR(add_voter(cluster, arguments.id, arguments.address));
  BOOKSTORE_RETURN_IF_ERROR(cluster.change(executor::CLUSTER_CHANGE_REMOVE, arguments.old_id));
  return shop.print(json::Object{{"added", arguments.id}, {"removed", arguments.old_id}},
                    absl::StrCat("member ", arguments.id, " replaced member ", arguments.old_id));
}

Outcome cluster_settings(Shop& shop, ClusterConnection& cluster,
                         const ClusterArguments& arguments) {
  executor::ConfigureRequest request;
  if (arguments.queue_capacity > 0) request.set_queue_capacity(arguments.queue_capacity);
  if (arguments.executing_capacity > 0)
    request.set_executing_capacity(arguments.executing_capacity);
  const auto reply =
      cluster.client().configure(request, cluster.scope_with_timeout(kChangeTimeoutMs));
  if (!reply.ok()) {
    return exit_error(absl::IsInvalidArgument(reply.status()) ? kExitUsage : kExitUnavailable,
                      base::str(reply.status().message()));
  }
  return shop.print(
      json::Object{{"queue_capacity", reply->queue_capacity()},
                   {"executing_capacity", reply->executing_capacity()}},
      absl::StrCat("queue capacity: ", reply->queue_capacity(),
                   " orders; executing capacity: ", reply->executing_capacity(), " orders"));
}

// --- Command line ---

// Returns the target of the audit entry, or nullopt if the command only shows the settings.
std::optional<std::string> audit_target(const ClusterArguments& arguments) {
  if (arguments.old_id != 0) return absl::StrCat("member ", arguments.old_id, " by ", arguments.id);
  if (arguments.id != 0) return absl::StrCat("member ", arguments.id);
  if (arguments.queue_capacity > 0 || arguments.executing_capacity > 0) return "";
  return std::nullopt;
}

// Adds a command that changes the cluster and is therefore recorded in the audit log.
CLI::App* add_change(CommandLine& line, CLI::App* parent, const ClusterArguments& arguments,
                     const std::string& name, const char* summary,
                     Outcome (*apply)(Shop&, ClusterConnection&, const ClusterArguments&)) {
  const auto run = [&arguments, name, apply](Shop& shop) -> Outcome {
    BOOKSTORE_RETURN_IF_ERROR(shop.locate_services(shop.members.empty()));
    ClusterConnection cluster(shop.members);
    Outcome outcome = apply(shop, cluster, arguments);
    if (const auto target = audit_target(arguments))
      record_command(shop.database, "cluster." + name, *target, outcome.exit_code == kExitSuccess);
    return outcome;
  };
  return line.add(parent, name, summary, kUsesCluster | kDatabase, run);
}

std::string member_error(const std::string& text) {
  uint64_t number = 0;
  return absl::SimpleAtoi(text, &number) && number > 0 ? "" : "must be a member id, such as 4";
}

std::string address_error(const std::string& text) {
  const auto address = platform::parse_address(text);
  return address.ok() ? "" : std::string(address.status().message());
}

void add_member(CLI::App& command, uint64_t& id, const std::string& name,
                const std::string& description) {
  command.add_option(name, id, description)
      ->required()
      ->check(CLI::Validator(member_error, ""))
      ->type_name("ID");
}

void add_address(CLI::App& command, ClusterArguments& arguments) {
  command.add_option("address", arguments.address, "listen address of the new member")
      ->required()
      ->check(CLI::Validator(address_error, ""))
      ->type_name("HOST:PORT");
}

void add_membership_commands(CommandLine& line, CLI::App* cluster, ClusterArguments& arguments) {
  CLI::App* const add =
      add_change(line, cluster, arguments, "add",
                 "Add a running member and wait until it is a voter", cluster_add);
  add_member(*add, arguments.id, "member", "id of the member");
  add_address(*add, arguments);
  add->footer(
      "A member with a new id and an empty data folder is admitted automatically when it starts:\n"
      "  order_executor --member ID --cluster NAME --members ID=HOST:PORT,...\n"
      "This command is needed only for a removed member that still has its log.");
  CLI::App* const remove = add_change(line, cluster, arguments, "remove",
                                      "Remove a member from the cluster", cluster_remove);
  add_member(*remove, arguments.id, "member", "id of the member to remove");
  remove->footer("Rejected if the remaining members would not have a healthy quorum.");
  CLI::App* const replace = add_change(line, cluster, arguments, "replace",
                                       "Add a new member, then remove an old one", cluster_replace);
  add_member(*replace, arguments.old_id, "old", "id of the member to remove");
  add_member(*replace, arguments.id, "member", "id of the new member");
  add_address(*replace, arguments);
  CLI::App* const transfer =
      add_change(line, cluster, arguments, "transfer",
                 "Transfer leadership, e.g. before stopping the leader", cluster_transfer);
  add_member(*transfer, arguments.id, "member", "id of the new leader");
}

}  // namespace

void add_cluster(CommandLine& line) {
  auto& arguments = line.make<ClusterArguments>();
  constexpr unsigned kReads = kUsesCluster | kOrUrl;
  CLI::App* const cluster = line.add("cluster", kReads, cluster_status);
  line.add(cluster, "status", "Show the members, the leader and replication lag", kReads,
           cluster_status)
      ->footer("'lag' is the number of log entries by which a member trails the leader.");
  line.add(cluster, "why", "Diagnose problems, such as why orders are not accepted", kReads,
           cluster_why)
      ->footer(
          "Checks the executors, every other service, the supervisor and the certificates. With\n"
          "--members or --url, not all of these can be checked.\n"
          "The exit code is 1 for a problem, and 3 if there is no leader.");
  add_membership_commands(line, cluster, arguments);
  add_resize(line, cluster);
  CLI::App* const settings =
      add_change(line, cluster, arguments, "settings",
                 "Show or change the queue settings at runtime", cluster_settings);
  settings->add_option("--queue-capacity", arguments.queue_capacity, "maximum queued orders")
      ->check(CLI::Range(1, 1'000'000));
  settings
      ->add_option("--executing", arguments.executing_capacity,
                   "maximum concurrently executing orders")
      ->check(CLI::Range(1, 1'024));
  add_force_new(line, cluster);
  cluster->footer(
      "One of the --members is sufficient. Changes are recorded in the audit log of --database.");
}

}  // namespace bookstore::cli
