// `cluster resize` (docs/adr/0133). Each step is derived from the members' current status, so an
// interrupted run can be repeated.

#include <algorithm>
#include <chrono>
#include <thread>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "base/status.h"
#include "cli/cluster/cluster_connection.h"
#include "cli/commands.h"
#include "cli/operators/record_command.h"
#include "platform/cluster_startup.h"
#include "terminal/console.h"

namespace bookstore::cli {
namespace {

namespace executor = contracts::executor;
using executor_client::ClusterReport;

// A network policy may admit a new pod only after a delay, so a shorter silence proves nothing.
constexpr base::DurationMs kStoppedAfterMs = 10'000;
constexpr base::DurationMs kResizeIntervalMs = 500;

struct ResizeArguments {
  uint64_t size = 0;
  base::DurationMs wait_ms = kCatchUpTimeoutMs;
  bool prepare = false;
};

struct ResizeStep {
  std::string obstacle = {};  // what to wait for; if empty, the change below is due
  executor::ClusterChange change = {};
  uint64_t id = 0;
  std::string address = {};
};

bool responds(const ClusterReport::Row& row) {
  return row.role != "unreachable";
}

// Without a leader, the membership of any member that is to remain may be the current one.
bool has_member_above(const ClusterReport& report, uint64_t size) {
  return std::ranges::any_of(report.members, [&](const ClusterReport::Row& row) {
    return (report.leader == 0 ? row.id <= size : row.role == "leader") &&
           std::ranges::any_of(row.status.members(),
                               [size](const auto& member) { return member.id() > size; });
  });
}

ResizeStep plan_shrinking(const ClusterReport& report, uint64_t size) {
  std::vector<platform::ObservedMember> members(size);
  for (const ClusterReport::Row& row : report.members) {
    if (!responds(row)) continue;
    (row.id - 1 < size ? members[row.id - 1] : members.emplace_back()).status = row.status;
  }
  const auto cluster = platform::assess_cluster(members, static_cast<int>(size));
  if (cluster.remove == 0)
    return {"no member can be removed: " + absl::StrJoin(cluster.problems, "; ")};
  // One transfer suffices for all removals if its target remains.
  if (report.leader > size)
    return {.change = executor::CLUSTER_CHANGE_TRANSFER_LEADERSHIP, .id = 1};
  return {.change = executor::CLUSTER_CHANGE_REMOVE, .id = cluster.remove};
}

// Returns nullopt if members 1 to `size` are voters. The leader admits those without a log itself.
std::optional<ResizeStep> plan_growing(const ClusterReport& report, uint64_t size) {
  const auto leader = std::ranges::find(report.members, "leader", &ClusterReport::Row::role);
  if (leader == report.members.end()) return ResizeStep{"the cluster has no leader"};
  const auto& members = leader->status.members();
  std::optional<ResizeStep> step;
  for (uint64_t id = 1; id <= size; ++id) {
    const auto member = std::ranges::find(members, id, &executor::Member::id);
    if (member != members.end() && member->role() == executor::MEMBER_ROLE_VOTER) continue;
    const ClusterReport::Row* const row = find_row(report, id);
    // Nothing is added meanwhile, or a run that still waits would undo the removals of a later one.
    if (row == nullptr || !responds(*row))
      return ResizeStep{absl::StrCat("member ", id, " does not respond")};
    if (member == members.end() && row->role == "non_member")
      step = ResizeStep{.change = executor::CLUSTER_CHANGE_ADD, .id = id, .address = row->address};
    if (!step) step = ResizeStep{absl::StrCat("member ", id, " is not a voter: ", row->problem)};
  }
  return step;
}

// Returns nullopt if nothing remains to be done.
std::optional<ResizeStep> plan_resize(const ClusterReport& report, const ResizeArguments& arguments,
                                      base::DurationMs silence_ms) {
  std::optional<ResizeStep> step = plan_growing(report, arguments.size);
  if (const auto* leader = find_row(report, report.leader);
      leader != nullptr && leader->status.membership_changing())
    return ResizeStep{"a membership change is in progress"};
  // Additions come first, because a removal needs all the members that remain.
  if (step && step->obstacle.empty()) return step;
  if (has_member_above(report, arguments.size)) return plan_shrinking(report, arguments.size);
  if (std::ranges::none_of(report.members, responds) && silence_ms < kStoppedAfterMs)
    return ResizeStep{"no member responds"};
  return arguments.prepare ? std::nullopt : step;
}

// Returns a line of progress.
std::string take_step(const Shop& shop, ClusterConnection& cluster, const ResizeStep& step) {
  if (!step.obstacle.empty()) return step.obstacle;
  const absl::Status changed = cluster.change(step.change, step.id, step.address);
  if (!changed.ok()) return base::str(changed.message());
  const std::string action = step.change == executor::CLUSTER_CHANGE_ADD      ? "add"
                             : step.change == executor::CLUSTER_CHANGE_REMOVE ? "remove"
                                                                              : "transfer";
  record_command(shop.database, "cluster." + action, absl::StrCat("member ", step.id), true);
  return absl::StrCat(action, ": member ", step.id);
}

Outcome cluster_resize(Shop& shop, const ResizeArguments& arguments) {
  const bool local = shop.members.empty();
  BOOKSTORE_RETURN_IF_ERROR(shop.locate_services(local));
  if (local && shop.members.size() != arguments.size) {
    return exit_error(kExitUsage,
                      absl::StrCat("this command starts and stops no process; to resize a "
                                   "platform, stop it and run './bookstore up --executors ",
                                   arguments.size, "'"));
  }
  ClusterConnection cluster(shop.members);
  const base::Clock& clock = cluster.clock();
  const base::Deadline deadline = base::Deadline::after(clock, arguments.wait_ms);
  base::SteadyMs response_ms = clock.steady_ms();
  for (std::string previous;;) {
    const ClusterReport report = cluster.fetch_report();
    if (std::ranges::any_of(report.members, responds)) response_ms = clock.steady_ms();
    const auto step = plan_resize(report, arguments, clock.steady_ms() - response_ms);
    if (!step) break;
    const std::string progress = take_step(shop, cluster, *step);
    if (deadline.passed(clock))
      return exit_error(kExitUnavailable, "the cluster was not resized in time: " + progress);
    if (progress != previous) terminal::Console(stderr).line(progress);
    previous = progress;
    std::this_thread::sleep_for(std::chrono::milliseconds(kResizeIntervalMs));
  }
  return shop.print(json::Object{{"size", arguments.size}},
                    absl::StrCat(arguments.prepare ? "prepared for a cluster of size "
                                                   : "the cluster has the size ",
                                 arguments.size));
}

}  // namespace

void add_resize(CommandLine& line, CLI::App* cluster) {
  auto& arguments = line.make<ResizeArguments>();
  CLI::App* const resize =
      line.add(cluster, "resize", "Make members 1 to SIZE the voters, and remove all others",
               kUsesCluster | kDatabase,
               [&arguments](Shop& shop) { return cluster_resize(shop, arguments); });
  resize->add_option("size", arguments.size, "number of members")
      ->required()
      ->check(CLI::IsMember({"1", "3", "5"}));
  add_duration(*resize, "--wait", arguments.wait_ms, "wait up to this long (default: 5m)");
  resize->add_flag("--prepare", arguments.prepare,
                   "do not wait for new members, or for --members that are all stopped");
  resize->footer(
      "Starts and stops no process. Members are removed only while all that remain are healthy.\n"
      "List the members to add in --members. To resize a platform, use 'up --executors'.");
}

}  // namespace bookstore::cli
