// The gRPC handlers for membership changes, leader transfer and queue settings.
#include "order_executor/server/service.h"

namespace bookstore::order_executor {
namespace {

namespace wire = contracts::executor;

wire::ChangeClusterReply write_change(const Node& node, const Node::AdminResult& result) {
  using AdminOutcome = Node::AdminResult::Outcome;
  wire::ChangeClusterReply reply;
  const auto cluster = node.status().cluster;
  if (cluster != nullptr) reply.set_leader_hint(cluster->leader_address);
  reply.set_rejection_code(result.rejection.code);
  reply.set_rejection(result.rejection.message);
  reply.set_outcome(result.outcome == AdminOutcome::kDone       ? wire::ADMIN_OUTCOME_DONE
                    : result.outcome == AdminOutcome::kRejected ? wire::ADMIN_OUTCOME_REJECTED
                                                                : wire::ADMIN_OUTCOME_NOT_LEADER);
  return reply;
}

std::optional<ClusterChange> read_change(wire::ClusterChange change) {
  switch (change) {
    case wire::CLUSTER_CHANGE_ADD:
      return ClusterChange::kAdd;
    case wire::CLUSTER_CHANGE_REMOVE:
      return ClusterChange::kRemove;
    case wire::CLUSTER_CHANGE_TRANSFER_LEADERSHIP:
      return ClusterChange::kTransferLeadership;
    default:
      return std::nullopt;
  }
}

}  // namespace

void add_cluster(rpc::Server& server, Node& node) {
  server.handle_async(
      wire::kChangeCluster,
      [&node](const std::shared_ptr<rpc::ServerCall>&, wire::ChangeClusterRequest request,
              const std::function<void(absl::StatusOr<wire::ChangeClusterReply>)>& respond) {
        const auto change = read_change(request.change());
        const bool needs_address = change == ClusterChange::kAdd;
        if (!change || (needs_address && request.address().find(':') == std::string::npos)) {
          return respond(absl::InvalidArgumentError(
              "the change must add a member (with HOST:PORT), remove one, or transfer leadership"));
        }
        node.change_cluster(*change, request.id(), request.address(),
                            [&node, respond](absl::StatusOr<Node::AdminResult> result) {
                              if (!result.ok()) return respond(result.status());
                              respond(write_change(node, *result));
                            });
      });
  server.handle_async(
      wire::kConfigure,
      [&node](const std::shared_ptr<rpc::ServerCall>&, wire::ConfigureRequest request,
              const std::function<void(absl::StatusOr<wire::ConfigureReply>)>& respond) {
        const auto edit = [request](Configure& settings) {
          if (request.has_queue_capacity()) settings.queue_capacity = request.queue_capacity();
          if (request.has_executing_capacity()) {
            settings.executing_capacity = request.executing_capacity();
          }
        };
        Configure wanted;
        edit(wanted);
        if (wanted.queue_capacity < 1 || wanted.queue_capacity > 1'000'000 ||
            wanted.executing_capacity < 1 || wanted.executing_capacity > 1'024) {
          return respond(absl::InvalidArgumentError(
              "the queue capacity must be 1 to 1,000,000 and the executing capacity 1 to 1,024"));
        }
        node.configure(edit, [&node, respond](absl::StatusOr<std::optional<Configure>> now) {
          if (!now.ok()) return respond(now.status());
          wire::ConfigureReply reply;
          const auto cluster = node.status().cluster;
          if (cluster != nullptr) reply.set_leader_hint(cluster->leader_address);
          reply.set_outcome(*now ? wire::ADMIN_OUTCOME_DONE : wire::ADMIN_OUTCOME_NOT_LEADER);
          if (*now) {
            reply.set_queue_capacity((*now)->queue_capacity);
            reply.set_executing_capacity((*now)->executing_capacity);
          }
          respond(reply);
        });
      });
}

}  // namespace bookstore::order_executor
