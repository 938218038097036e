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
#include "platform/cluster_startup.h"
#include "platform/state/endpoints.h"
#include "platform/supervisor/status_file.h"
#include "rpc/transport.h"
#include "terminal/console.h"

namespace bookstore::cli {
namespace {

namespace executor = contracts::executor;
using executor_client::Client;
using executor_client::ClusterReport;

constexpr base::DurationMs kStatusTimeoutMs = 2'000;  // includes the connection setup
constexpr base::DurationMs kChangeTimeoutMs = 10'000;
constexpr base::DurationMs kTransferRetryMs = 2'000;
constexpr base::DurationMs kCatchUpTimeoutMs = 300'000;  // a new member must receive every order
constexpr base::DurationMs kStatusPollIntervalMs = 200;

// The cluster's report, whose issues include those of the other processes.
struct Diagnosis {
  ClusterReport report;
  std::vector<std::string> not_checked;  // checks that could not run
};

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

// A client for the members given in the options and any further members that they report.
class ClusterConnection {
 public:
  static absl::StatusOr<std::unique_ptr<ClusterConnection>> find(const ClusterOptions& options) {
    std::vector<std::string> members = options.members;
    std::optional<platform::Endpoints> local_endpoints;
    BOOKSTORE_RETURN_IF_ERROR(choose_transport(options));
    if (members.empty()) {
      BOOKSTORE_ASSIGN_OR_RETURN(const platform::Endpoints endpoints,
                                 platform::running_endpoints(platform::StateDir(options.state)));
      if (options.certificates.empty()) platform::use_transport(endpoints, "operator");
      local_endpoints = endpoints;
      for (int member = 1; member <= endpoints.executors(); ++member) {
        members.push_back(endpoints.grpc_address(platform::executor_name(member)));
      }
    }
    std::unique_ptr<ClusterConnection> cluster(new ClusterConnection(std::move(members)));
    cluster->platform_ = std::move(local_endpoints);
    cluster->fetch_report();  // discovers the leader, which may not be among the given members
    return cluster;
  }

  ClusterReport fetch_report() {
    auto status = client_->status(scope_with_timeout(kStatusTimeoutMs));
    const auto further = executor_client::undiscovered_addresses(status);
    if (!further.empty()) {
      members_.insert(members_.end(), further.begin(), further.end());
      connect();
      status = client_->status(scope_with_timeout(kStatusTimeoutMs));
    }
    return executor_client::report_cluster(status);
  }
  // As fetch_report(), but also checks the supervisor and every process of a local platform.
  Diagnosis diagnose(const ClusterOptions& options) {
    ClusterReport report = fetch_report();
    if (!platform_) {
      return {std::move(report),
              {"the database's cluster id, the other services, the certificates and the payment "
               "provider: --members reaches only the executors; query /readyz of each process"}};
    }
    ReadinessSummary summary = summarize_readiness(query_readiness(*platform_, clock_));
    std::erase_if(summary.issues, [&](const auto& issue) { return repeats_report(issue, report); });
    const std::string supervisor =
        platform::supervisor_issue(platform::StateDir(options.state), clock_);
    if (!supervisor.empty()) summary.issues.push_back(supervisor);
    // A database outage also explains inventory and payment failures, so only a closure precedes
    // these issues.
    report.issues.insert(report.issues.begin() + (report.closure.code.empty() ? 0 : 1),
                         summary.issues.begin(), summary.issues.end());
    return {std::move(report), std::move(summary.not_checked)};
  }
  // Returns the status of the process at `address`, which need not be a cluster member.
  absl::StatusOr<executor::StatusReply> member_status(const std::string& address) {
    Client only({.members = {address}, .probe_timeout_ms = kStatusTimeoutMs}, clock_, random_);
    return only.status(scope_with_timeout(kStatusTimeoutMs)).at(0).status;
  }
  Client& client() { return *client_; }
  Client::CallScope scope_with_timeout(base::DurationMs duration_ms) const {
    return {base::Deadline::after(clock_, duration_ms)};
  }
  const base::Clock& clock() const { return clock_; }

 private:
  explicit ClusterConnection(std::vector<std::string> members) : members_(std::move(members)) {
    connect();
  }
  void connect() {
    client_ = std::make_unique<Client>(
        Client::Config{.members = members_, .probe_timeout_ms = kStatusTimeoutMs}, clock_, random_);
  }

  const base::SystemClock clock_;
  base::SystemRandom random_;
  std::vector<std::string> members_;
  std::optional<platform::Endpoints> platform_;
  std::unique_ptr<Client> client_;
};

// Describes the cluster's log format version and which members prevent an upgrade.
std::string format_line(const ClusterReport& report) {
  uint32_t newest = report.format;
  for (const ClusterReport::Row& row : report.members)
    newest = std::max(newest, row.status.max_readable_format());
  std::string line = absl::StrCat("format: ", report.format);
  if (newest == report.format) return line;
  std::vector<uint64_t> older;
  for (const ClusterReport::Row& row : report.members) {
    if (row.status.max_readable_format() < newest) older.push_back(row.id);
  }
  if (older.empty())
    return absl::StrCat(line, "; upgrades to ", newest, " once all members confirm it");
  return absl::StrCat(line, "; upgrades to ", newest,
                      " once these members are upgraded: ", absl::StrJoin(older, ", "));
}

std::string sync_line(const ClusterReport& report) {
  std::vector<std::string> times;
  for (const ClusterReport::Row& row : report.members) {
    if (row.role == "unreachable") continue;
    times.push_back(absl::StrCat(row.status.sync_ms(), " ms on member ", row.id));
  }
  return "recent disk syncs: " + (times.empty() ? "unknown" : absl::StrJoin(times, ", "));
}

void print_cluster(const ClusterReport& report) {
  using terminal::Cell;
  using terminal::Colour;
  terminal::Console console(stdout);
  std::vector<std::vector<Cell>> rows;
  for (const ClusterReport::Row& row : report.members) {
    const bool healthy = row.role == "leader" || row.role == "follower";
    const auto number = [&](uint64_t value) -> Cell {
      return {row.role == "unreachable" ? "" : std::to_string(value)};
    };
    const uint32_t readable = row.status.max_readable_format();
    rows.push_back({{row.id == 0 ? "?" : std::to_string(row.id)},
                    {row.role, healthy ? Colour::kGreen : Colour::kRed},
                    number(row.status.term()),
                    number(row.status.last_index()),
                    number(row.status.committed_index()),
                    number(row.status.applied_index()),
                    number(row.lag_entries),
                    number(row.status.snapshot_index()),
                    {row.address},
                    {row.status.version()},
                    {readable == 0 ? "" : std::to_string(readable)}});
  }
  console.table({"member", "role", "term", "last index", "committed", "applied", "lag", "snapshot",
                 "address", "version", "max format"},
                rows);
  if (!report.name.empty()) console.line(absl::StrCat("cluster: ", report.name));
  if (!report.cluster_id.empty()) console.line("cluster id: " + report.cluster_id);
  console.line(report.leader == 0
                   ? "orders: unknown while there is no leader"
                   : absl::StrCat("orders: ", report.waiting, " waiting, ", report.executing,
                                  " executing, ", report.needs_attention, " need attention"));
  if (report.format != 0) console.line(format_line(report));
  console.line(sync_line(report));
  for (const std::string& message : report.issues) console.line(message);
}

void print_diagnosis(const Diagnosis& diagnosis) {
  const ClusterReport& report = diagnosis.report;
  terminal::Console console(stdout);
  if (report.issues.empty()) {
    console.line(absl::StrCat(
        diagnosis.not_checked.empty() ? "cluster is healthy" : "the checks that ran have passed",
        ": member ", report.leader, " is the leader in term ", report.term));
  }
  for (const std::string& issue : report.issues) console.line(issue);
  for (const std::string& check : diagnosis.not_checked) console.line("not checked: " + check);
  console.line(sync_line(report));
  if (!report.cluster_id.empty()) console.line("cluster id: " + report.cluster_id);
}

void print_diagnosis_json(const Diagnosis& diagnosis) {
  json::Object object = executor_client::to_json(diagnosis.report);
  object["not_checked"] = json::Array(diagnosis.not_checked.begin(), diagnosis.not_checked.end());
  std::puts(json::write(object).c_str());
}

auto send_change(ClusterConnection& cluster, executor::ClusterChange kind, uint64_t id,
                 const std::string& address = "") {
  executor::ChangeClusterRequest request;
  request.set_change(kind);
  request.set_id(id);
  request.set_address(address);
  return cluster.client().change_cluster(request, cluster.scope_with_timeout(kChangeTimeoutMs));
}

// Requests a membership or leadership change. Returns nullopt on success, else the exit code.
std::optional<int> change(ClusterConnection& cluster, executor::ClusterChange kind, uint64_t id,
                          const std::string& address = "") {
  const auto reply = send_change(cluster, kind, id, address);
  if (!reply.ok()) return report_error(base::str(reply.status().message()), kCtlUnreachable);
  if (reply->outcome() == executor::ADMIN_OUTCOME_DONE) return std::nullopt;
  return report_error(reply->rejection(), kCtlRejected);
}

const ClusterReport::Row* find_row(const ClusterReport& report, uint64_t id) {
  for (const ClusterReport::Row& row : report.members) {
    if (row.id == id) return &row;
  }
  return nullptr;
}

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

int add(ClusterConnection& cluster, uint64_t id, const std::string& address) {
  if (const std::string error = join_error(cluster, id, address); !error.empty()) {
    return report_error(error, kCtlRejected);
  }
  // The leader admits a member with an empty data directory by itself. The request is needed only
  // for a removed member that still has its log.
  const ClusterReport before = cluster.fetch_report();
  const bool admitted =
      before.leader != 0 && std::ranges::any_of(before.members, [&](const auto& row) {
        return row.id == id && row.address == address &&
               (row.role == "learner" || row.role == "follower" || row.role == "leader");
      });
  if (!admitted) {
    if (const auto exit_code = change(cluster, executor::CLUSTER_CHANGE_ADD, id, address))
      return *exit_code;
  }
  const bool is_voter =
      wait_until(cluster, id, kCatchUpTimeoutMs, [id](const ClusterReport& report) {
        const auto* row = find_row(report, id);
        return row != nullptr && (row->role == "follower" || row->role == "leader");
      });
  if (is_voter) return kCtlSuccess;
  return report_error(
      absl::StrCat("member ", id,
                   " was added but has not caught up yet; it becomes a voter when it does. Check "
                   "its progress with 'bookstorectl cluster status'"),
      kCtlUnreachable);
}

}  // namespace

absl::Status choose_transport(const ClusterOptions& options) {
  using rpc::Transport;
  if (!options.certificates.empty()) {
    const auto files = platform::certificate_files(options.certificates, "operator");
    BOOKSTORE_RETURN_IF_ERROR(
        crypto::check_identity(files.authorities, files.certificate, files.key));
    Transport::use(std::make_shared<const Transport>(files));
  } else if (options.plaintext) {
    Transport::use(std::make_shared<const Transport>(Transport::Plaintext::kEverywhere));
  } else if (const auto local = platform::running_endpoints(platform::StateDir(options.state));
             local.ok() && std::ranges::any_of(local->grpc, [&](const auto& service) {
               return std::ranges::count(options.members, local->grpc_address(service.first)) > 0;
             })) {
    platform::use_transport(*local, "operator");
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

int cluster_status(const ClusterOptions& options) {
  const auto cluster = ClusterConnection::find(options);
  if (!cluster.ok()) return report_error(base::str(cluster.status().message()), kCtlUnreachable);
  const Diagnosis diagnosis = (*cluster)->diagnose(options);
  if (options.as_json) {
    print_diagnosis_json(diagnosis);
  } else {
    print_cluster(diagnosis.report);
  }
  return diagnosis.report.leader == 0 ? kCtlUnreachable : kCtlSuccess;
}

int cluster_diagnose(const ClusterOptions& options) {
  const auto cluster = ClusterConnection::find(options);
  if (!cluster.ok()) return report_error(base::str(cluster.status().message()), kCtlUnreachable);
  const Diagnosis diagnosis = (*cluster)->diagnose(options);
  if (options.as_json) {
    print_diagnosis_json(diagnosis);
  } else {
    print_diagnosis(diagnosis);
  }
  if (diagnosis.report.leader == 0) return kCtlUnreachable;
  if (!diagnosis.report.issues.empty()) return kCtlRejected;
  return diagnosis.not_checked.empty() ? kCtlSuccess : kCtlIncomplete;
}

int cluster_add(const ClusterOptions& options, uint64_t id, const std::string& address) {
  const auto cluster = ClusterConnection::find(options);
  if (!cluster.ok()) return report_error(base::str(cluster.status().message()), kCtlUnreachable);
  const int exit_code = add(**cluster, id, address);
  if (exit_code == kCtlSuccess)
    std::printf("member %llu added as a voter\n", static_cast<unsigned long long>(id));
  return exit_code;
}

int cluster_remove(const ClusterOptions& options, uint64_t id) {
  const auto cluster = ClusterConnection::find(options);
  if (!cluster.ok()) return report_error(base::str(cluster.status().message()), kCtlUnreachable);
  if (const auto exit_code = change(**cluster, executor::CLUSTER_CHANGE_REMOVE, id))
    return *exit_code;
  std::printf("member %llu removed; stop its process and do not reuse its data folder\n",
              static_cast<unsigned long long>(id));
  return kCtlSuccess;
}

int cluster_transfer(const ClusterOptions& options, uint64_t id) {
  const auto cluster = ClusterConnection::find(options);
  if (!cluster.ok()) return report_error(base::str(cluster.status().message()), kCtlUnreachable);
  if ((*cluster)->fetch_report().leader == id) {
    std::printf("member %llu is already the leader\n", static_cast<unsigned long long>(id));
    return kCtlSuccess;
  }
  if (const auto exit_code = change(**cluster, executor::CLUSTER_CHANGE_TRANSFER_LEADERSHIP, id))
    return *exit_code;
  // The leader aborts the transfer if the member has not caught up within one election timeout
  // (Raft thesis §3.10). It accepts orders again until the next attempt.
  const auto is_leader = [id](const ClusterReport& report) { return report.leader == id; };
  const base::Deadline deadline = base::Deadline::after((*cluster)->clock(), kChangeTimeoutMs);
  while (!wait_until(**cluster, id, kTransferRetryMs, is_leader)) {
    if (deadline.passed((*cluster)->clock())) {
      return report_error(
          absl::StrCat("member ", id,
                       " did not become the leader in time; check 'bookstorectl cluster status'"),
          kCtlUnreachable);
    }
    // This fails if the previous attempt has started an election.
    send_change(**cluster, executor::CLUSTER_CHANGE_TRANSFER_LEADERSHIP, id).IgnoreError();
  }
  std::printf("leadership transferred to member %llu\n", static_cast<unsigned long long>(id));
  return kCtlSuccess;
}

int cluster_replace(const ClusterOptions& options, uint64_t old_id, uint64_t id,
                    const std::string& address) {
  const auto cluster = ClusterConnection::find(options);
  if (!cluster.ok()) return report_error(base::str(cluster.status().message()), kCtlUnreachable);
  if (const int exit_code = add(**cluster, id, address); exit_code != kCtlSuccess) return exit_code;
  if (const auto exit_code = change(**cluster, executor::CLUSTER_CHANGE_REMOVE, old_id)) {
    return *exit_code;
  }
  std::printf("member %llu replaced member %llu\n", static_cast<unsigned long long>(id),
              static_cast<unsigned long long>(old_id));
  return kCtlSuccess;
}

int cluster_configure(const ClusterOptions& options, std::optional<uint64_t> queue_capacity,
                      std::optional<uint32_t> executing_capacity) {
  const auto cluster = ClusterConnection::find(options);
  if (!cluster.ok()) return report_error(base::str(cluster.status().message()), kCtlUnreachable);
  executor::ConfigureRequest request;
  if (queue_capacity) request.set_queue_capacity(*queue_capacity);
  if (executing_capacity) request.set_executing_capacity(*executing_capacity);
  const auto reply =
      (*cluster)->client().configure(request, (*cluster)->scope_with_timeout(kChangeTimeoutMs));
  if (absl::IsInvalidArgument(reply.status())) {
    return report_error(base::str(reply.status().message()), kCtlUsage);
  }
  if (!reply.ok()) return report_error(base::str(reply.status().message()), kCtlUnreachable);
  std::printf("queue capacity: %llu orders; executing capacity: %u orders\n",
              static_cast<unsigned long long>(reply->queue_capacity()),
              reply->executing_capacity());
  return kCtlSuccess;
}

}  // namespace bookstore::cli
