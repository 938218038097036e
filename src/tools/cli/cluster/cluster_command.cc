#include "cli/cluster/cluster_command.h"

#include <algorithm>
#include <chrono>
#include <cstdio>
#include <memory>
#include <thread>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "base/status.h"
#include "cli/errors.h"
#include "cli/local/readiness_text.h"
#include "cli/orders/orders_command.h"
#include "crypto/certificate.h"
#include "executor_client/client.h"
#include "executor_client/cluster_report.h"
#include "platform/certificates.h"
#include "platform/cluster_bootstrap.h"
#include "platform/state/endpoints.h"
#include "rpc/health.h"
#include "rpc/transport.h"
#include "terminal/console.h"

namespace bookstore::cli {
namespace {

namespace executor = contracts::executor;
using executor_client::Client;
using executor_client::GroupReport;

constexpr base::DurationMs kGroupLookMs = 1'000;
constexpr base::DurationMs kChangeMs = 10'000;
constexpr base::DurationMs kCatchUpMs = 300'000;  // a new member must receive every order
constexpr base::DurationMs kGroupAgainMs = 200;

absl::Status choose_transport(const ClusterOptions& options) {
  using rpc::Transport;
  if (!options.certificates.empty()) {
    const auto files = platform::certificate_files(options.certificates, "operator");
    BOOKSTORE_RETURN_IF_ERROR(
        crypto::check_identity(files.authorities, files.certificate, files.key));
    Transport::use(std::make_shared<const Transport>(files));
  } else if (options.plaintext) {
    Transport::use(std::make_shared<const Transport>(Transport::Plaintext::kEverywhere));
  }
  for (const std::string& member : options.members) {
    if (Transport::of_process()->allows(member).ok()) continue;
    return absl::FailedPreconditionError(
        member +
        " is a remote host: specify --certificates DIR with ca.pem and operator.pem (see "
        "'./bookstore certificates'), or use --plaintext");
  }
  return absl::OkStatus();
}

bool inventory_answers(const platform::Endpoints& endpoints, const base::Clock& clock) {
  rpc::HealthCheck check("inventory", endpoints.grpc_address("inventory"), clock);
  return check.ask(base::Deadline::after(clock, kGroupLookMs)).ok();
}

// A client for the members given in the options and any further members that they report.
class Group {
 public:
  static absl::StatusOr<std::unique_ptr<Group>> find(const ClusterOptions& options) {
    std::vector<std::string> members = options.members;
    std::optional<platform::Endpoints> here;
    BOOKSTORE_RETURN_IF_ERROR(choose_transport(options));
    if (members.empty()) {
      BOOKSTORE_ASSIGN_OR_RETURN(const platform::Endpoints endpoints,
                                 platform::running_endpoints(platform::StateDir(options.state)));
      if (options.certificates.empty()) platform::use_certificate(endpoints, "operator");
      here = endpoints;
      for (int member = 1; member <= endpoints.executors(); ++member) {
        members.push_back(endpoints.grpc_address(platform::executor_name(member)));
      }
    }
    std::unique_ptr<Group> group(new Group(std::move(members)));
    group->platform_ = std::move(here);
    group->look();  // discovers the leader, which may not be among the given members
    return group;
  }

  GroupReport look() {
    auto status = client_->status(within(kGroupLookMs));
    const auto further = executor_client::further_addresses(status);
    if (!further.empty()) {
      members_.insert(members_.end(), further.begin(), further.end());
      connect();
      status = client_->status(within(kGroupLookMs));
    }
    return executor_client::report_group(status);
  }
  // As report(), but for a local platform also checks whether the orchestrators accept orders.
  GroupReport look_around() {
    GroupReport report = look();
    if (!platform_) return report;
    // Lists these first, because a database outage also explains inventory and payment failures.
    const std::vector<std::string> sentences = turned_away(*platform_, clock_);
    report.why.insert(report.why.begin(), sentences.begin(), sentences.end());
    // Probes inventory directly: no orchestrator calls it, and the leader detects an outage only
    // when it executes an order.
    if (report.why.empty() && !inventory_answers(*platform_, clock_))
      report.why.push_back("inventory is not responding, so the next order will wait; " +
                           std::string(kIfItHangs));
    return report;
  }
  // Returns the status of the process at `address`, which need not be a cluster member.
  absl::StatusOr<executor::StatusReply> ask(const std::string& address) {
    Client only({.members = {address}}, clock_, random_);
    return only.status(within(kGroupLookMs)).at(0).status;
  }
  Client& client() { return *client_; }
  Client::CallScope within(base::DurationMs duration_ms) const {
    return {base::Deadline::after(clock_, duration_ms)};
  }
  const base::Clock& clock() const { return clock_; }

 private:
  explicit Group(std::vector<std::string> members) : members_(std::move(members)) { connect(); }
  void connect() {
    client_ = std::make_unique<Client>(Client::Config{.members = members_}, clock_, random_);
  }

  const base::SystemClock clock_;
  base::SystemRandom random_;
  std::vector<std::string> members_;
  std::optional<platform::Endpoints> platform_;
  std::unique_ptr<Client> client_;
};

// Describes the cluster's log format version and which members prevent an upgrade.
std::string format_line(const GroupReport& report) {
  uint32_t newest = report.format;
  for (const GroupReport::Row& row : report.members) newest = std::max(newest, row.reads);
  std::string line = absl::StrCat("format: ", report.format);
  if (newest == report.format) return line;
  std::vector<uint64_t> older;
  for (const GroupReport::Row& row : report.members) {
    if (row.reads < newest) older.push_back(row.id);
  }
  if (older.empty()) return absl::StrCat(line, "; upgrades to ", newest, " once all members confirm it");
  return absl::StrCat(line, "; upgrades to ", newest,
                      " once these members are upgraded: ", absl::StrJoin(older, ", "));
}

void print_group(const GroupReport& report) {
  using terminal::Cell;
  using terminal::Colour;
  terminal::Console console(stdout);
  std::vector<std::vector<Cell>> rows;
  for (const GroupReport::Row& row : report.members) {
    const bool well = row.role == "leader" || row.role == "follower";
    const auto number = [&](uint64_t value) -> Cell {
      return {row.role == "unreachable" ? "" : std::to_string(value)};
    };
    rows.push_back({{row.id == 0 ? "?" : std::to_string(row.id)},
                    {row.role, well ? Colour::kGreen : Colour::kRed},
                    number(row.term),
                    number(row.last),
                    number(row.committed),
                    number(row.applied),
                    number(row.behind),
                    number(row.snapshot),
                    {row.address},
                    {row.version},
                    {row.reads == 0 ? "" : std::to_string(row.reads)}});
  }
  console.table({"member", "role", "term", "last index", "committed", "applied", "lag", "snapshot",
                 "address", "version", "max format"},
                rows);
  if (!report.name.empty()) console.line(absl::StrCat("cluster: ", report.name));
  console.line(report.leader == 0
                   ? "orders: unknown while there is no leader; accepted orders are retained"
                   : absl::StrCat("orders: ", report.waiting, " waiting, ", report.executing,
                                  " executing, ", report.parked, " need attention"));
  if (report.format != 0) console.line(format_line(report));
  for (const std::string& sentence : report.why) console.line(sentence);
}

int exit_of(const GroupReport& report) {
  return report.leader == 0 ? kCtlUnreachable : kCtlDone;
}

// Requests a membership or leadership change. Returns nullopt on success, else the exit code.
std::optional<int> change(Group& group, executor::ClusterChange what, uint64_t id,
                          const std::string& address = "") {
  executor::ChangeClusterRequest request;
  request.set_change(what);
  request.set_id(id);
  request.set_address(address);
  const auto reply = group.client().change_group(request, group.within(kChangeMs));
  if (!reply.ok()) return complain(base::str(reply.status().message()), kCtlUnreachable);
  if (reply->outcome() == executor::ADMIN_OUTCOME_DONE) return std::nullopt;
  return complain(reply->refusal(), kCtlRefused);
}

const GroupReport::Row* find_row(const GroupReport& report, uint64_t id) {
  for (const GroupReport::Row& row : report.members) {
    if (row.id == id) return &row;
  }
  return nullptr;
}

// Polls until `done` returns true, showing the catch-up progress of member `id`. Returns false on
// timeout.
bool wait_until(Group& group, uint64_t id, base::DurationMs patience_ms,
                const std::function<bool(const GroupReport&)>& done) {
  const base::Deadline deadline = base::Deadline::after(group.clock(), patience_ms);
  terminal::Console console(stderr);
  const base::SteadyMs begun_ms = group.clock().steady_ms();
  while (!deadline.passed(group.clock())) {
    const GroupReport report = group.look();
    if (done(report)) {
      console.end_progress();
      return true;
    }
    if (const auto* row = find_row(report, id); row != nullptr && row->behind > 0) {
      console.progress({.what = "entries",
                        .done = row->last,
                        .total = row->last + row->behind,
                        .elapsed_ms = group.clock().steady_ms() - begun_ms});
    }
    std::this_thread::sleep_for(std::chrono::milliseconds(kGroupAgainMs));
  }
  return false;
}

// Returns why the process at `address` cannot join as member `id`, or "" if it can. Without this
// check the cluster could add a member that never responds.
std::string unfit(Group& group, uint64_t id, const std::string& address) {
  const GroupReport ours = group.look();
  const auto asked = group.ask(address);
  if (!asked.ok()) {
    return absl::StrCat("no response from ", address, ": start member ", id, " there first with ",
                        "'order_executor --member ", id, " --join --cluster ",
                        ours.name.empty() ? "NAME" : ours.name, "'");
  }
  if (asked->member() != id) {
    return absl::StrCat("the process at ", address, " is member ", asked->member(), ", not ", id);
  }
  if (!asked->group().empty() && !ours.name.empty() && asked->group() != ours.name) {
    return absl::StrCat("member ", id, " was started for cluster '", asked->group(),
                        "', but this cluster is '", ours.name, "' (--cluster)");
  }
  return "";
}

int add(Group& group, uint64_t id, const std::string& address) {
  if (const std::string why = unfit(group, id, address); !why.empty()) {
    return complain(why, kCtlRefused);
  }
  if (const auto exit_code = change(group, executor::CLUSTER_CHANGE_ADD, id, address)) {
    return *exit_code;
  }
  const bool votes = wait_until(group, id, kCatchUpMs, [id](const GroupReport& report) {
    const auto* row = find_row(report, id);
    return row != nullptr && (row->role == "follower" || row->role == "leader");
  });
  if (votes) return kCtlDone;
  return complain(
      absl::StrCat("member ", id,
                   " was added but has not caught up yet; it becomes a voter when it does. Check "
                   "its progress with 'bookstorectl cluster status'"),
      kCtlUnreachable);
}

}  // namespace

int cluster_status(const ClusterOptions& options) {
  const auto group = Group::find(options);
  if (!group.ok()) return complain(base::str(group.status().message()), kCtlUnreachable);
  const GroupReport report = (*group)->look_around();
  if (options.as_json) {
    std::puts(json::write(executor_client::to_json(report)).c_str());
  } else {
    print_group(report);
  }
  return exit_of(report);
}

int cluster_why(const ClusterOptions& options) {
  const auto group = Group::find(options);
  if (!group.ok()) return complain(base::str(group.status().message()), kCtlUnreachable);
  const GroupReport report = (*group)->look_around();
  if (report.why.empty()) {
    std::printf("cluster is healthy: member %llu is the leader in term %llu\n",
                static_cast<unsigned long long>(report.leader),
                static_cast<unsigned long long>(report.term));
  }
  for (const std::string& sentence : report.why) std::puts(sentence.c_str());
  return report.why.empty()            ? kCtlDone
         : exit_of(report) == kCtlDone ? kCtlRefused
                                       : exit_of(report);
}

int cluster_add(const ClusterOptions& options, uint64_t id, const std::string& address) {
  const auto group = Group::find(options);
  if (!group.ok()) return complain(base::str(group.status().message()), kCtlUnreachable);
  const int exit_code = add(**group, id, address);
  if (exit_code == kCtlDone)
    std::printf("member %llu added as a voter\n", static_cast<unsigned long long>(id));
  return exit_code;
}

int cluster_remove(const ClusterOptions& options, uint64_t id) {
  const auto group = Group::find(options);
  if (!group.ok()) return complain(base::str(group.status().message()), kCtlUnreachable);
  if (const auto exit_code = change(**group, executor::CLUSTER_CHANGE_REMOVE, id)) return *exit_code;
  std::printf("member %llu removed; stop its process and do not reuse its data folder\n",
              static_cast<unsigned long long>(id));
  return kCtlDone;
}

int cluster_transfer(const ClusterOptions& options, uint64_t id) {
  const auto group = Group::find(options);
  if (!group.ok()) return complain(base::str(group.status().message()), kCtlUnreachable);
  if ((*group)->look().leader == id) {
    std::printf("member %llu is already the leader\n", static_cast<unsigned long long>(id));
    return kCtlDone;
  }
  if (const auto exit_code = change(**group, executor::CLUSTER_CHANGE_TRANSFER_LEADERSHIP, id)) return *exit_code;
  const bool leads = wait_until(**group, id, kChangeMs,
                                [id](const GroupReport& report) { return report.leader == id; });
  if (!leads) {
    return complain(absl::StrCat("member ", id,
                                 " did not become the leader in time; check 'bookstorectl cluster "
                                 "status'"),
                    kCtlUnreachable);
  }
  std::printf("leadership transferred to member %llu\n", static_cast<unsigned long long>(id));
  return kCtlDone;
}

int cluster_replace(const ClusterOptions& options, uint64_t old_id, uint64_t id,
                    const std::string& address) {
  const auto group = Group::find(options);
  if (!group.ok()) return complain(base::str(group.status().message()), kCtlUnreachable);
  if (const int exit_code = add(**group, id, address); exit_code != kCtlDone) return exit_code;
  if (const auto exit_code = change(**group, executor::CLUSTER_CHANGE_REMOVE, old_id)) {
    return *exit_code;
  }
  std::printf("member %llu replaced member %llu\n", static_cast<unsigned long long>(id),
              static_cast<unsigned long long>(old_id));
  return kCtlDone;
}

int cluster_configure(const ClusterOptions& options, std::optional<uint64_t> queue_capacity,
                      std::optional<uint32_t> executing_capacity) {
  const auto group = Group::find(options);
  if (!group.ok()) return complain(base::str(group.status().message()), kCtlUnreachable);
  executor::ConfigureRequest request;
  if (queue_capacity) request.set_queue_capacity(*queue_capacity);
  if (executing_capacity) request.set_executing_capacity(*executing_capacity);
  const auto reply = (*group)->client().configure(request, (*group)->within(kChangeMs));
  if (absl::IsInvalidArgument(reply.status())) {
    return complain(base::str(reply.status().message()), kCtlUsage);
  }
  if (!reply.ok()) return complain(base::str(reply.status().message()), kCtlUnreachable);
  std::printf("queue capacity: %llu orders; executing capacity: %u orders\n",
              static_cast<unsigned long long>(reply->queue_capacity()),
              reply->executing_capacity());
  return kCtlDone;
}

}  // namespace bookstore::cli
