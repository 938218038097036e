#include "order_executor/metrics.h"

namespace bookstore::order_executor {
namespace {

using telemetry::Labels;

void add_node(telemetry::Registry& registry, const Node& node) {
  const auto gauge = [&](const std::string& name, const std::string& help,
                         auto Node::Status::*value, const Labels& labels = {}) {
    registry.export_gauge("bookstore_executor_" + name, help, labels,
                          [&node, value] { return static_cast<double>(node.status().*value); });
  };
  const auto counter = [&](const std::string& name, const std::string& help,
                           uint64_t Node::Status::*count, const Labels& labels = {}) {
    registry.export_counter("bookstore_executor_" + name + "_total", help, labels,
                            [&node, count] { return node.status().*count; });
  };
  const auto seconds = [&](const std::string& name, const std::string& help,
                           base::DurationMs Node::Status::*value_ms) {
    registry.export_gauge("bookstore_executor_" + name + "_seconds", help, {}, [&node, value_ms] {
      return static_cast<double>(node.status().*value_ms) / 1000.0;
    });
  };
  using Status = Node::Status;
  gauge("leader", "1 if this member is the leader, otherwise 0.", &Status::leader);
  gauge("term", "Current Raft term.", &Status::term);
  gauge("applied_index", "Index of the last applied log entry.", &Status::applied_index);
  const std::string orders = "Unfinished orders, by state.";
  gauge("orders", orders, &Status::waiting, {{"state", "waiting"}});
  gauge("orders", orders, &Status::executing, {{"state", "executing"}});
  gauge("orders", orders, &Status::needs_attention, {{"state", "needs_attention"}});
  gauge("unretired", "Orders in the state machine that are not retired yet.", &Status::unretired);
  const std::string paused =
      "1 if dispatch is paused because the participant is unavailable, otherwise 0.";
  gauge("paused", paused, &Status::inventory_paused, {{"participant", "inventory"}});
  gauge("paused", paused, &Status::payment_paused, {{"participant", "payment"}});
  seconds("database_offset", "Database clock minus local clock at the last reading.",
          &Status::database_offset_ms);
  counter("illegal_transitions", "Log entries rejected as illegal state transitions.",
          &Status::illegal);
  counter("dispatched", "Orders dispatched from the queue.", &Status::dispatched);
  counter("log_batches", "Batches written and synced to the write-ahead log.",
          &Status::log_batches);
  seconds("log_sync", "Median time of the recent log writes, or the age of a stalled one.",
          &Status::sync_ms);
  seconds("database_commit", "Median time of this member's recent commits in PostgreSQL.",
          &Status::database_commit_ms);
  counter("log_entries", "Entries appended to the write-ahead log.", &Status::log_entries);
  counter("log_bytes", "Bytes appended to the write-ahead log.", &Status::log_bytes);
  counter("log_segments", "Write-ahead log segments created.", &Status::log_segments);
  const std::string snapshots = "State machine snapshots, by result.";
  counter("snapshots", snapshots, &Status::snapshots, {{"result", "saved"}});
  counter("snapshots", snapshots, &Status::snapshots_failed, {{"result", "failed"}});
  gauge("snapshot_index", "Log index of the newest durable snapshot.", &Status::snapshot_index);
  gauge("snapshot_bytes", "Size of the newest snapshot.", &Status::snapshot_bytes);
  seconds("snapshot_encode", "Time the node thread spent encoding the last snapshot.",
          &Status::snapshot_encode_ms);
  counter("participant_failures", "Participant calls that failed with an unknown outcome.",
          &Status::calls_failed);
  counter("clock_events_lost", "Events lost because a vector clock was full or malformed.",
          &Status::clocks_lost);
  gauge("format", "Format version that the cluster writes.", &Status::format);
  counter("state_differences", "Times a member's state hash differed from the majority's.",
          &Status::mismatches_found);
  registry.export_gauge("bookstore_executor_state_compared_index",
                        "Log index at which the members last compared state hashes.", {},
                        [&node] { return static_cast<double>(node.status().hash_round.index); });
  registry.export_gauge("bookstore_executor_states_differing",
                        "Members whose state hash differs from the majority's.", {},
                        [&node] { return static_cast<double>(node.status().mismatches.size()); });
}

void add_standing(telemetry::Registry& registry, const Node& node) {
  using namespace cluster_record;
  using State = Member::State;
  for (const State state :
       {State::kActive, State::kStarting, State::kLostEntries, State::kRefused}) {
    registry.export_gauge("bookstore_executor_member_state",
                          "1 for the member's current state. Only an active member votes.",
                          {{"state", name_of(state)}}, [&node, state] {
                            return node.status().standing.state == state ? 1.0 : 0.0;
                          });
  }
  for (const char* code : {kLogOlder, kBehind, kDatabaseOlder, kLogMissing, kClusterMismatch,
                           kProviderAhead, kRestored, kReconciling, kDrill}) {
    registry.export_gauge(
        "bookstore_executor_checkout_closed",
        "1 if this member closes checkout; decisive if it is the leader or there is no leader.",
        {{"code", code}},
        [&node, code] { return node.status().standing.closure.code == code ? 1.0 : 0.0; });
  }
  registry.export_gauge(
      "bookstore_executor_unknown_orders", "Unfinished order rows that the leader's log lacks.", {},
      [&node] { return static_cast<double>(node.status().standing.unknown_orders); });
}

void add_client(telemetry::Registry& registry, const rpc::Client& client) {
  rpc::export_instances(registry, client);
  const Labels peer = {{"peer", client.peer()}};
  registry.export_counter("bookstore_executor_calls_total", "Calls to participants.", peer,
                          [&client] { return client.counters().calls; });
  registry.export_counter("bookstore_executor_breaker_rejections_total",
                          "Calls rejected by the circuit breaker.", peer,
                          [&client] { return client.counters().rejected_by_breaker; });
}

}  // namespace

void add_metrics(telemetry::Registry& registry, const Node& node, const Projector& projector,
                 const RpcParticipants& participants) {
  add_node(registry, node);
  add_standing(registry, node);
  registry.export_gauge("bookstore_executor_projection_waiting", "Orders waiting to be projected.",
                        {}, [&projector] { return static_cast<double>(projector.waiting()); });
  add_client(registry, participants.inventory());
  add_client(registry, participants.payment());
}

}  // namespace bookstore::order_executor
