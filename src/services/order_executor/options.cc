#include "order_executor/options.h"

#include <algorithm>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "base/status.h"
#include "order_executor/server/event_log.h"
#include "order_executor/storage/posix_disk.h"
#include "process/version.h"
#include "rpc/transport.h"

namespace bookstore::order_executor {

namespace {

// With ticks of 50 ms (Node::Config), the default election timeout is 300 to 550 ms and the
// heartbeat interval 100 ms. The goal is failover within one second.
raft::Options raft_options(raft::NodeId id, int election_ticks) {
  raft::Options options;
  options.id = id;
  options.election_ticks = election_ticks;
  options.heartbeat_ticks = 2;
  options.piggyback = true;
  options.max_append_bytes = 256 << 10;        // Two messages plus framing fit into one RPC.
  options.disable_proposal_forwarding = true;  // The proposer needs the outcome of its proposal.
  return options;
}

absl::Status invalid_member_error(const std::string& text) {
  return absl::InvalidArgumentError("--members: '" + text + "' is not NUMBER=HOST:PORT");
}

}  // namespace

absl::StatusOr<GrpcTransport::Config> transport_config(const process::Options& options) {
  GrpcTransport::Config config;
  config.id = static_cast<raft::NodeId>(options.integer("member"));
  config.cluster = options.text("cluster");
  config.timeout_ms = std::max(config.timeout_ms, options.duration_ms("election-timeout"));
  config.address = options.text("address");
  if (config.address.empty()) config.address = options.text("listen");
  for (const std::string& text : options.list("members")) {
    const size_t equals = text.find('=');
    uint64_t id = 0;
    if (equals == std::string::npos || !absl::SimpleAtoi(text.substr(0, equals), &id) || id == 0 ||
        text.find(':', equals) == std::string::npos) {
      return invalid_member_error(text);
    }
    config.peer_addresses[id] = text.substr(equals + 1);
    const auto allowed = rpc::Transport::of_process()->allows(config.peer_addresses[id]);
    if (!allowed.ok()) return base::annotate(allowed, "--members");
  }
  return config;
}

absl::StatusOr<Node::Config> node_config(const process::Options& options,
                                         const GrpcTransport::Config& cluster) {
  if (options.text("database").empty() && !options.flag("benchmark")) {
    return absl::InvalidArgumentError("--database (or BOOKSTORE_DATABASE) is required");
  }
  const auto members = static_cast<int64_t>(cluster.peer_addresses.size() +
                                            (cluster.peer_addresses.contains(cluster.id) ? 0 : 1));
  const int64_t expected = options.integer("bootstrap-expect");
  if (expected > members) {
    return absl::InvalidArgumentError(
        absl::StrCat("--bootstrap-expect is ", expected, ", but only ", members,
                     " members are known: list all of them in --members"));
  }
  Node::Config config;
  config.expected_voters = static_cast<uint32_t>(expected != 0 ? expected : members);
  const size_t capacity = options.size("queue-capacity"), executing = options.size("executing");
  if (capacity != 0 || executing != 0) {
    Configure queue;
    if (capacity != 0) queue.queue_capacity = capacity;
    if (executing != 0) queue.executing_capacity = static_cast<uint32_t>(executing);
    config.replica.queue = queue;
  }
  config.may_bootstrap = !options.flag("join");
  config.replica.driver.raft = raft_options(
      cluster.id, static_cast<int>(options.duration_ms("election-timeout") / config.tick_ms));
  config.replica.driver.snapshot_every = options.size("snapshot-every");
  config.disk_reserve_bytes = options.size("disk-reserve") << 20;
  config.replica.boot = boot_id();
  if (const int64_t format = options.integer("hold-format"); format != 0)
    config.replica.max_writable_format = static_cast<uint32_t>(format);
  config.replica.version = base::str(process::version());
  config.on_snapshot = log_snapshot;
  return config;
}

}  // namespace bookstore::order_executor
