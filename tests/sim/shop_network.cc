// The network between the executors of ShopSimulation. Addresses are learned as in GrpcTransport.
#include "absl/strings/str_cat.h"
#include "tests/sim/shop.h"

namespace bookstore::sim {

void ShopSimulation::transmit(const Node& from, Node& to, std::function<void()> action) {
  if (partitioned_.count(from.address) != partitioned_.count(to.address) || chance(3)) return;
  schedule(to, random_up_to(chance(1) ? 3 * kSecond : 8 * kMs), std::move(action));
}

void ShopSimulation::send(Node& node, order_executor::RaftDriver::PeerMessage message) {
  const auto* request = std::get_if<raft::Message>(&message.content);
  if (request != nullptr && request->index < node.projected_index &&
      (request->type == raft::MessageType::kVote || request->type == raft::MessageType::kPreVote)) {
    report_violation(
        absl::StrCat("node ", node.address, " campaigns with a log behind the database"));
  }
  Node& to = nodes_.at(node.routes.at(message.to));
  if (to.id != message.to) return;
  transmit(
      node, to,
      [this, &to, from = node.id, address = node.address, foreign = node.foreign,
       metadata = node.member->peer_metadata(now_ms()), content = std::move(message.content)] {
        if (!to.member->check_peer(from, metadata).ok()) return;
        uint64_t& newest = to.peer_incarnations[from];
        if (foreign != to.foreign || metadata.incarnation < newest) {
          return report_violation(absl::StrCat("node ", to.address, " accepted a message from a ",
                                               foreign ? "foreign" : "replaced", " process"));
        }
        newest = metadata.incarnation;
        to.routes[from] = address;
        to.member->receive(from, metadata, {content}, now_ms());
        run_iteration(to);
      });
}

void ShopSimulation::send_join(Node& node, const order_executor::JoinRequest& request) {
  for (const auto& [id, address] : node.routes) {
    Node& to = nodes_.at(address);
    if (to.id != id || node.foreign) continue;
    transmit(node, to, [this, &node, &to, request, incarnation = node.incarnation] {
      const order_executor::JoinResponse response = to.member->join(request, now_ms());
      if (response.admitted_term != 0) to.routes[request.from] = node.address;
      if (node.incarnation == incarnation) {
        transmit(to, node, [this, &node, from = to.id, request, response] {
          node.member->on_join_response(from, request, response, now_ms());
          if (node.member->replacement_due()) run_iteration(node);
        });
      }
      if (to.replica().is_leader()) run_iteration(to);
    });
  }
}

}  // namespace bookstore::sim
