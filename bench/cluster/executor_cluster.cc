#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "base/status.h"
#include "bench/cluster/cluster.h"
#include "bench/cluster/connections.h"
#include "bench/cluster/member_processes.h"
#include "bench/cluster/submit_request.h"
#include "contracts/methods.h"
#include "executor_client/client.h"
#include "ids/ids.h"
#include "platform/cluster_startup.h"
#include "platform/os/ports.h"
#include "platform/state/install_paths.h"

namespace bookstore::bench {
namespace {

namespace executor = contracts::executor;

constexpr int kMembers = 3;
constexpr base::DurationMs kBootstrapTimeoutMs = 30'000;
constexpr base::DurationMs kWriteTimeoutMs = 10'000;
// Port 9 (discard) is normally closed, so connections to it fail immediately.
constexpr char kUnreachableAddress[] = "127.0.0.1:9";

class ExecutorCluster final : public Cluster {
 public:
  ExecutorCluster(std::unique_ptr<MemberProcesses> members, const std::string& leader,
                  const ClusterContext& context)
      : members_(std::move(members)),
        clock_(context.clock),
        random_(context.random),
        leader_(leader, context) {}

  void write(size_t client, std::function<void(const absl::Status&)> done) override {
    const executor::SubmitRequest request = submit_request(ids::make_order_id(clock_, random_));
    leader_.for_client(client).call(
        executor::kSubmit, request, {.deadline = base::Deadline::after(clock_, kWriteTimeoutMs)},
        [done = std::move(done)](const absl::StatusOr<executor::SubmitReply>& reply) {
          if (!reply.ok()) return done(reply.status());
          if (reply->outcome() == executor::SUBMIT_OUTCOME_ACCEPTED) return done(absl::OkStatus());
          done(absl::AbortedError("an order was rejected: " +
                                  executor::SubmitOutcome_Name(reply->outcome())));
        });
  }

  absl::Status open() {
    return leader_.open(executor::kStatus, base::Deadline::after(clock_, kBootstrapTimeoutMs),
                        clock_);
  }
  uint64_t cpu_ms() const override { return members_->cpu_ms(); }

 private:
  const std::unique_ptr<MemberProcesses> members_;
  const base::Clock& clock_;
  base::Random& random_;
  // Declared last, so that its calls finish before the other members are destroyed.
  Connections leader_;
};

// Returns the supervisor's command line, but without a database and with unreachable participants.
std::vector<std::string> command_line(int member, const platform::Endpoints& endpoints,
                                      const std::filesystem::path& folder) {
  const std::string name = platform::executor_name(member);
  std::vector<std::string> argv = {(platform::binary_folder() / "order_executor").string(),
                                   "--listen", endpoints.grpc_address(name), "--metrics-listen",
                                   endpoints.metrics_address(name)};
  argv.insert(argv.end(), {"--data", (folder / name).string(), "--benchmark", "--inventory",
                           kUnreachableAddress, "--payment", kUnreachableAddress});
  std::vector<std::string> members;
  for (int id = 1; id <= kMembers; ++id)
    members.push_back(absl::StrCat(id, "=", endpoints.grpc_address(platform::executor_name(id))));
  argv.insert(argv.end(), {"--cluster", "bench", "--member", std::to_string(member), "--members",
                           absl::StrJoin(members, ",")});
  return argv;
}

absl::StatusOr<std::string> leader_of(const platform::Endpoints& endpoints,
                                      const ClusterContext& context) {
  executor_client::Client::Config config;
  for (int member = 1; member <= kMembers; ++member)
    config.members.push_back(endpoints.grpc_address(platform::executor_name(member)));
  executor_client::Client client(config, context.clock, context.random);
  for (const auto& member :
       client.status({base::Deadline::after(context.clock, kBootstrapTimeoutMs)}))
    if (member.status.ok() && member.status->leader()) return member.address;
  return absl::UnavailableError("the order executors have no leader");
}

}  // namespace

absl::StatusOr<std::unique_ptr<Cluster>> start_executors(const ClusterContext& context) {
  std::map<std::string, uint16_t> names;
  for (int member = 1; member <= kMembers; ++member) names[platform::executor_name(member)] = 0;
  platform::Endpoints endpoints;
  BOOKSTORE_ASSIGN_OR_RETURN(endpoints.grpc, platform::choose_free_ports(names, context.random));
  BOOKSTORE_ASSIGN_OR_RETURN(auto members, MemberProcesses::make(context.folder));
  for (int member = 1; member <= kMembers; ++member) {
    BOOKSTORE_RETURN_IF_ERROR(members->start(platform::executor_name(member),
                                             command_line(member, endpoints, members->folder())));
  }
  const auto formed = platform::wait_for_executor_cluster(
      endpoints, kMembers, /*start_failure=*/{}, context.stop, context.clock, context.random,
      base::Deadline::after(context.clock, kBootstrapTimeoutMs));
  if (!formed.ok()) return members->startup_error(base::str(formed.status().message()));
  if (!formed->problems.empty()) return members->startup_error(formed->problems.back());
  BOOKSTORE_ASSIGN_OR_RETURN(const std::string leader, leader_of(endpoints, context));
  auto cluster = std::make_unique<ExecutorCluster>(std::move(members), leader, context);
  BOOKSTORE_RETURN_IF_ERROR(cluster->open());
  return cluster;
}

}  // namespace bookstore::bench
