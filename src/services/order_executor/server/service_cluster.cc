// The group's part of the service: its members, its leader, its settings.
#include "order_executor/server/service.h"

namespace bookstore::order_executor {
namespace {

namespace wire = contracts::executor;

wire::ChangeGroupReply write_change(const Node& node, const Node::AdminAnswer& answer) {
  using Answer = Node::AdminAnswer::Outcome;
  wire::ChangeGroupReply reply;
  const auto group = node.status().group;
  if (group != nullptr) reply.set_leader_hint(group->leader_address);
  reply.set_refusal_code(answer.refusal.code);
  reply.set_refusal(answer.refusal.sentence);
  reply.set_outcome(answer.outcome == Answer::kDone      ? wire::ADMIN_OUTCOME_DONE
                    : answer.outcome == Answer::kRefused ? wire::ADMIN_OUTCOME_REFUSED
                                                         : wire::ADMIN_OUTCOME_NOT_LEADER);
  return reply;
}

std::optional<GroupChange> read_change(wire::GroupChange change) {
  switch (change) {
    case wire::GROUP_CHANGE_ADD:
      return GroupChange::kAdd;
    case wire::GROUP_CHANGE_REMOVE:
      return GroupChange::kRemove;
    case wire::GROUP_CHANGE_LEAD:
      return GroupChange::kLead;
    default:
      return std::nullopt;
  }
}

}  // namespace

void add_group(rpc::Server& server, Node& node) {
  server.handle_async(
      wire::kChangeGroup,
      [&node](const std::shared_ptr<rpc::ServerCall>&, wire::ChangeGroupRequest request,
              const std::function<void(absl::StatusOr<wire::ChangeGroupReply>)>& respond) {
        const auto change = read_change(request.change());
        const bool needs_address = change == GroupChange::kAdd;
        if (!change || (needs_address && request.address().find(':') == std::string::npos)) {
          return respond(absl::InvalidArgumentError(
              "a change adds a member with its HOST:PORT, removes one, or hands over to one"));
        }
        node.change_group(*change, request.id(), request.address(),
                          [&node, respond](absl::StatusOr<Node::AdminAnswer> answer) {
                            if (!answer.ok()) return respond(answer.status());
                            respond(write_change(node, *answer));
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
              "the queue holds 1 to 1,000,000 orders, of which 1 to 1,024 are executed at once"));
        }
        node.configure(edit, [&node, respond](absl::StatusOr<std::optional<Configure>> now) {
          if (!now.ok()) return respond(now.status());
          wire::ConfigureReply reply;
          const auto group = node.status().group;
          if (group != nullptr) reply.set_leader_hint(group->leader_address);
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
