#include <chrono>
#include <thread>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "base/status.h"
#include "bench/cluster/cluster.h"
#include "bench/cluster/connections.h"
#include "bench/cluster/etcd.pb.h"
#include "bench/cluster/member_processes.h"
#include "bench/cluster/submit_request.h"
#include "contracts/method.h"
#include "ids/ids.h"
#include "platform/os/ports.h"

namespace bookstore::bench {
namespace {

constexpr contracts::Method<etcdserverpb::PutRequest, etcdserverpb::PutResponse> kPut{
    "etcdserverpb.KV", "Put"};
constexpr contracts::Method<etcdserverpb::StatusRequest, etcdserverpb::StatusResponse> kStatus{
    "etcdserverpb.Maintenance", "Status"};

constexpr int kMembers = 3;
constexpr base::DurationMs kBootstrapTimeoutMs = 30'000;
constexpr base::DurationMs kWriteTimeoutMs = 10'000;
constexpr base::DurationMs kPollTimeoutMs = 1'000;
constexpr base::DurationMs kPollIntervalMs = 100;

std::string name_of(int member) {
  return absl::StrCat("etcd-", member);
}
std::string address(int port) {
  return absl::StrCat("127.0.0.1:", port);
}

// Returns a Put whose key is the order id and whose key and value together are as large as a
// Submit.
etcdserverpb::PutRequest put_request(const ids::OrderId& id) {
  static const size_t size = submit_request(id).ByteSizeLong();
  etcdserverpb::PutRequest request;
  request.set_key(id.value);
  request.set_value(std::string(size - id.value.size(), 'x'));
  return request;
}

class EtcdCluster final : public Cluster {
 public:
  EtcdCluster(std::unique_ptr<MemberProcesses> members, const std::string& leader,
              const ClusterContext& context)
      : members_(std::move(members)),
        clock_(context.clock),
        random_(context.random),
        leader_(leader, context) {}

  void write(size_t client, std::function<void(const absl::Status&)> done) override {
    leader_.for_client(client).call(
        kPut, put_request(ids::make_order_id(clock_, random_)),
        {.deadline = base::Deadline::after(clock_, kWriteTimeoutMs)},
        [done = std::move(done)](const absl::StatusOr<etcdserverpb::PutResponse>& reply) {
          done(reply.status());
        });
  }

  absl::Status open() {
    return leader_.open(kStatus, base::Deadline::after(clock_, kBootstrapTimeoutMs), clock_);
  }
  uint64_t cpu_ms() const override { return members_->cpu_ms(); }

 private:
  const std::unique_ptr<MemberProcesses> members_;
  const base::Clock& clock_;
  base::Random& random_;
  // Declared last, so that its calls finish before the other members are destroyed.
  Connections leader_;
};

// Maps `name` to a member's client port and `name-peer` to its peer port.
using Ports = std::map<std::string, uint16_t>;

// Uses etcd's defaults except for the data folder, addresses and membership.
std::vector<std::string> command_line(const std::string& program, int member, const Ports& ports,
                                      const std::filesystem::path& folder) {
  const std::string name = name_of(member);
  const std::string client = "http://" + address(ports.at(name));
  const auto peer = [&](int other) {
    return "http://" + address(ports.at(name_of(other) + "-peer"));
  };
  std::vector<std::string> initial_cluster;
  for (int other = 1; other <= kMembers; ++other)
    initial_cluster.push_back(name_of(other) + "=" + peer(other));
  return {program,
          "--name=" + name,
          "--data-dir=" + (folder / name).string(),
          "--listen-client-urls=" + client,
          "--advertise-client-urls=" + client,
          "--listen-peer-urls=" + peer(member),
          "--initial-advertise-peer-urls=" + peer(member),
          "--initial-cluster=" + absl::StrJoin(initial_cluster, ",")};
}

// Returns the leader's client address, or an empty string if there is no leader.
std::string find_leader(const Ports& ports, const ClusterContext& context) {
  for (int member = 1; member <= kMembers; ++member) {
    const std::string client_address = address(ports.at(name_of(member)));
    rpc::Client client({.peer = name_of(member), .addresses = {client_address}}, context.clock,
                       context.random);
    const auto status = client.call_and_wait(
        kStatus, {}, {.deadline = base::Deadline::after(context.clock, kPollTimeoutMs)});
    if (status.ok() && status->leader() != 0 && status->leader() == status->header().member_id())
      return client_address;
  }
  return "";
}

}  // namespace

absl::StatusOr<std::unique_ptr<Cluster>> start_etcd(const ClusterContext& context,
                                                    const std::string& program) {
  Ports names;
  for (int member = 1; member <= kMembers; ++member)
    names[name_of(member)] = names[name_of(member) + "-peer"] = 0;
  BOOKSTORE_ASSIGN_OR_RETURN(const Ports ports, platform::choose_free_ports(names, context.random));
  BOOKSTORE_ASSIGN_OR_RETURN(auto members, MemberProcesses::make(context.folder));
  for (int member = 1; member <= kMembers; ++member) {
    BOOKSTORE_RETURN_IF_ERROR(
        members->start(name_of(member), command_line(program, member, ports, members->folder())));
  }
  const base::Deadline deadline = base::Deadline::after(context.clock, kBootstrapTimeoutMs);
  std::string leader;
  while ((leader = find_leader(ports, context)).empty()) {
    if (deadline.passed(context.clock))
      return members->startup_error("etcd did not elect a leader in time");
    std::this_thread::sleep_for(std::chrono::milliseconds(kPollIntervalMs));
  }
  auto cluster = std::make_unique<EtcdCluster>(std::move(members), leader, context);
  BOOKSTORE_RETURN_IF_ERROR(cluster->open());
  return cluster;
}

}  // namespace bookstore::bench
