#include "order_executor/options.h"

#include <algorithm>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "base/status.h"
#include "order_executor/server/event_log.h"
#include "order_executor/storage/posix_disk.h"
#include "process/database_options.h"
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

absl::StatusOr<GrpcTransport::Config> Options::transport_config(const std::string& listen) const {
  GrpcTransport::Config config;
  config.id = static_cast<raft::NodeId>(member_);
  config.cluster = cluster_;
  config.timeout_ms = std::max(config.timeout_ms, election_timeout_ms_);
  config.address = address_.empty() ? listen : address_;
  const std::vector<std::string> known = absl::StrSplit(members_, ',', absl::SkipEmpty());
  for (const std::string& text : known) {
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

void Options::declare(process::Process& process) {
  using process::Process;
  constexpr auto kYes = Process::Required::kYes;
  process::declare_database(process, &database, Process::Required::kNo);  // for --benchmark
  process.option("data", &data, "Directory of the write-ahead log", kYes);
  process.addresses("inventory", &participants.inventory, "HOST:PORT of inventory", kYes);
  process.addresses("payment", &participants.payment, "HOST:PORT of payment", kYes);
  process.option("member", &member_, "ID of this member in the cluster", 1, 1'000'000);
  process.option("members", &members_,
                 "Known addresses of cluster members: 1=HOST:PORT,2=HOST:PORT,…");
  process.option("bootstrap-expect", &bootstrap_expect_,
                 "Members that must respond before a new shop's cluster is bootstrapped (0: all in "
                 "--members)",
                 0, 7);
  process.flag("join", &joins_, "Never bootstrap a new shop's cluster; only join an existing one");
  process.flag("benchmark", &benchmark,
               "Run the Raft cluster alone, without a database, and bootstrap all of --members");
  process.option("cluster", &cluster_, "Name of the cluster; must be the same on all members");
  process.address("address", &address_, "HOST:PORT advertised to the other members");
  process.option("queue-capacity", &queue_,
                 "Maximum waiting orders (0: keep the cluster's setting, initially 100000)", 0,
                 1'000'000);
  process.option("executing", &executing_,
                 "Maximum executing orders (0: keep the cluster's setting, initially 64)", 0,
                 1'024);
  process.duration("election-timeout", &election_timeout_ms_,
                   "Shortest time without a heartbeat after which a member starts an election; "
                   "use the same value on all members",
                   300, 10'000);
  process.option("snapshot-every", &snapshot_every_, "Log entries between snapshots", 100,
                 10'000'000);
  process.option(
      "hold-format", &hold_format_,
      "Highest format that the cluster may upgrade to, so that a rollback stays possible "
      "(0: the newest supported format)",
      0, kFormat);
  process.option(
      "disk-reserve", &disk_reserve_mib_,
      "MiB of free disk space below which new orders are rejected, so that accepted ones "
      "can be finished",
      0, 1'000'000);
}

absl::StatusOr<Node::Config> Options::node(const GrpcTransport::Config& cluster) const {
  if (database.empty() && !benchmark) {
    return absl::InvalidArgumentError("--database (or BOOKSTORE_DATABASE) is required");
  }
  const auto members = static_cast<int64_t>(cluster.peer_addresses.size() +
                                            (cluster.peer_addresses.contains(cluster.id) ? 0 : 1));
  if (bootstrap_expect_ > members) {
    return absl::InvalidArgumentError(
        absl::StrCat("--bootstrap-expect is ", bootstrap_expect_, ", but only ", members,
                     " members are known: list all of them in --members"));
  }
  Node::Config config;
  config.expected_voters =
      static_cast<uint32_t>(bootstrap_expect_ != 0 ? bootstrap_expect_ : members);
  if (queue_ != 0 || executing_ != 0) {
    Configure queue;
    if (queue_ != 0) queue.queue_capacity = static_cast<uint64_t>(queue_);
    if (executing_ != 0) queue.executing_capacity = static_cast<uint32_t>(executing_);
    config.replica.queue = queue;
  }
  config.may_bootstrap = !joins_;
  config.replica.driver.raft = raft_options(
      static_cast<raft::NodeId>(member_), static_cast<int>(election_timeout_ms_ / config.tick_ms));
  config.replica.driver.snapshot_every = static_cast<uint64_t>(snapshot_every_);
  config.disk_reserve_bytes = static_cast<uint64_t>(disk_reserve_mib_) << 20;
  config.replica.boot = boot_id();
  if (hold_format_ != 0) config.replica.max_writable_format = static_cast<uint32_t>(hold_format_);
  config.replica.version = base::str(process::version());
  config.on_snapshot = log_snapshot;
  return config;
}

}  // namespace bookstore::order_executor
