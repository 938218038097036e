#include "cli/cluster/cluster_connection.h"

#include "base/status.h"
#include "cli/exit_code.h"

namespace bookstore::cli {
namespace {

namespace executor = contracts::executor;
using executor_client::Client;
using executor_client::ClusterReport;

constexpr base::DurationMs kStatusTimeoutMs = 2'000;  // includes the connection setup

}  // namespace

ClusterConnection::ClusterConnection(std::vector<std::string> members)
    : members_(std::move(members)), client_(connect(members_)) {
  fetch_report();  // discovers the leader, which may not be among the given members
}

ClusterReport ClusterConnection::fetch_report() {
  auto status = client_->status(scope_with_timeout(kStatusTimeoutMs));
  const auto further = executor_client::undiscovered_addresses(status);
  if (!further.empty()) {
    members_.insert(members_.end(), further.begin(), further.end());
    client_ = connect(members_);
    status = client_->status(scope_with_timeout(kStatusTimeoutMs));
  }
  return executor_client::report_cluster(status);
}

absl::StatusOr<executor::StatusReply> ClusterConnection::member_status(const std::string& address) {
  return connect({address})->status(scope_with_timeout(kStatusTimeoutMs)).at(0).status;
}

absl::Status ClusterConnection::change(executor::ClusterChange kind, uint64_t id,
                                       const std::string& address) {
  executor::ChangeClusterRequest request;
  request.set_change(kind);
  request.set_id(id);
  request.set_address(address);
  const auto reply = client_->change_cluster(request, scope_with_timeout(kChangeTimeoutMs));
  if (!reply.ok()) return exit_error(kExitUnavailable, base::str(reply.status().message()));
  if (reply->outcome() == executor::ADMIN_OUTCOME_DONE) return absl::OkStatus();
  return exit_error(kExitFailure, reply->rejection());
}

std::unique_ptr<Client> ClusterConnection::connect(std::vector<std::string> members) {
  return std::make_unique<Client>(
      Client::Config{.members = std::move(members), .probe_timeout_ms = kStatusTimeoutMs}, clock_,
      random_);
}

const ClusterReport::Row* find_row(const ClusterReport& report, uint64_t id) {
  for (const ClusterReport::Row& row : report.members) {
    if (row.id == id) return &row;
  }
  return nullptr;
}

}  // namespace bookstore::cli
