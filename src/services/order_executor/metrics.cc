#include "order_executor/metrics.h"

namespace bookstore::order_executor {
namespace {

using telemetry::Labels;

void add_node(telemetry::Registry& registry, const Node& node) {
  const auto level = [&](const std::string& name, const std::string& help,
                         auto Node::Status::*value, const Labels& labels = {}) {
    registry.export_level("bookstore_executor_" + name, help, labels,
                          [&node, value] { return static_cast<double>(node.status().*value); });
  };
  const auto total = [&](const std::string& name, const std::string& help,
                         uint64_t Node::Status::*count, const Labels& labels = {}) {
    registry.export_total("bookstore_executor_" + name + "_total", help, labels,
                          [&node, count] { return node.status().*count; });
  };
  using Status = Node::Status;
  level("leader", "1 while this member leads.", &Status::leader);
  level("term", "Term of the log.", &Status::term);
  level("applied_index", "Last applied entry.", &Status::applied_index);
  const std::string orders = "Orders that are not retired.";
  level("orders", orders, &Status::waiting, {{"state", "waiting"}});
  level("orders", orders, &Status::executing, {{"state", "executing"}});
  level("orders", orders, &Status::parked, {{"state", "needs_attention"}});
  level("unretired", "Orders the machine keeps.", &Status::unretired);
  const std::string paused = "1 while dispatch waits for a participant that was unavailable.";
  level("paused", paused, &Status::inventory_paused, {{"participant", "inventory"}});
  level("paused", paused, &Status::payment_paused, {{"participant", "payment"}});
  level("database_offset_ms", "Database clock minus ours, when last compared.",
        &Status::database_offset_ms);
  total("illegal_moves", "Entries the table refused.", &Status::illegal);
  total("dispatched", "Orders begun.", &Status::dispatched);
  total("log_batches", "Syncs of the log.", &Status::log_batches);
  total("log_entries", "Entries appended.", &Status::log_entries);
  total("log_bytes", "Bytes appended.", &Status::log_bytes);
  total("log_segments", "Segments begun.", &Status::log_segments);
  const std::string snapshots = "Snapshots of the machine, by how they ended.";
  total("snapshots", snapshots, &Status::snapshots, {{"result", "saved"}});
  total("snapshots", snapshots, &Status::snapshots_failed, {{"result", "failed"}});
  level("snapshot_index", "Entry of the newest durable snapshot.", &Status::snapshot_index);
  level("snapshot_bytes", "Size of the newest snapshot.", &Status::snapshot_bytes);
  level("snapshot_encode_ms", "How long the last one kept the node's thread.",
        &Status::snapshot_encode_ms);
  total("participant_failures", "Calls whose outcome nobody knows; they are made again.",
        &Status::calls_failed);
  total("clock_events_lost", "Events that found no place in their order's clock.",
        &Status::clocks_lost);
  level("format", "What the group writes.", &Status::format);
  total("state_differences", "How often a member's state was not the majority's.",
        &Status::differences_found);
  registry.export_level("bookstore_executor_state_compared_index",
                        "Entry after which the members last compared their states.", {},
                        [&node] { return static_cast<double>(node.status().states.index); });
  registry.export_level("bookstore_executor_states_differing",
                        "Members whose state is not the majority's.", {},
                        [&node] { return static_cast<double>(node.status().differences.size()); });
}

void add_projection(telemetry::Registry& registry, const Projector& projector) {
  using Counters = Projector::Counters;
  const auto projected = [&](const std::string& result, uint64_t Counters::*count) {
    registry.export_total("bookstore_executor_projected_total",
                          "Transitions brought to their rows, by what the rows said.",
                          {{"result", result}},
                          [&projector, count] { return projector.counters().*count; });
  };
  projected("applied", &Counters::applied);
  projected("known", &Counters::known);
  projected("older", &Counters::older);
  projected("illegal", &Counters::illegal);
  projected("unknown", &Counters::unknown);
  registry.export_total("bookstore_executor_projection_failures_total",
                        "Batches that are written again.", {},
                        [&projector] { return projector.counters().failures; });
  registry.export_level("bookstore_executor_projection_waiting", "Not yet projected.", {},
                        [&projector] { return static_cast<double>(projector.counters().waiting); });
}

void add_client(telemetry::Registry& registry, const rpc::Client& client) {
  const Labels peer = {{"peer", client.peer()}};
  registry.export_total("bookstore_executor_calls_total", "Calls to participants.", peer,
                        [&client] { return client.counters().calls; });
  registry.export_total("bookstore_executor_breaker_refusals_total",
                        "Calls the breaker did not let out.", peer,
                        [&client] { return client.counters().refused_by_breaker; });
}

}  // namespace

void add_metrics(telemetry::Registry& registry, const Node& node, const Projector& projector,
                 const RpcParticipants& participants) {
  add_node(registry, node);
  add_projection(registry, projector);
  add_client(registry, participants.inventory());
  add_client(registry, participants.payment());
}

}  // namespace bookstore::order_executor
