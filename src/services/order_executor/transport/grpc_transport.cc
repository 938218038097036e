#include "order_executor/transport/grpc_transport.h"

#include <algorithm>
#include <utility>

#include "base/status.h"
#include "contracts/methods.h"
#include "order_executor/transport/peer_message.h"
#include "rpc/call_context.h"
#include "telemetry/log.h"

namespace bookstore::order_executor {
namespace {

namespace wire = contracts::executor;

constexpr base::DurationMs kAddressGossipMs = 1'000;
constexpr base::DurationMs kReconnectMs = 200;
constexpr base::DurationMs kRefusalLogIntervalMs = 10'000;
constexpr int kCallsMax = 2;  // concurrent calls per peer

absl::Status reject_messages(std::string_view reason) {
  return rpc::make_error(absl::StatusCode::kFailedPrecondition, "not_addressed", reason);
}

rpc::Client::Config client_config(raft::NodeId id, const std::string& address) {
  rpc::Client::Config config{.peer = "executor-" + std::to_string(id), .addresses = {address}};
  config.reconnect_max_ms = kReconnectMs;
  config.role = "executor";
  return config;
}

void write(const PeerMetadata& metadata, wire::DeliverRequest& request) {
  request.set_time_ms(metadata.time_ms);
  request.set_max_readable_format(metadata.max_readable_format);
  request.set_max_writable_format(metadata.max_writable_format);
  request.set_cluster_format(metadata.cluster_format);
  request.set_cluster_version(metadata.cluster_version);
  request.set_repairing(metadata.repairing);
  request.set_can_execute(metadata.can_execute);
  for (const raft::NodeId member : metadata.lagging) request.add_lagging(member);
  request.set_cluster_id(metadata.cluster_id);
  request.set_incarnation(metadata.incarnation);
  if (metadata.hash_round.index == 0) return;
  wire::StateHashRound& hash_round = *request.mutable_hash_round();
  hash_round.set_term(metadata.hash_round.term);
  hash_round.set_index(metadata.hash_round.index);
  for (const auto& [member, hash] : metadata.hash_round.hashes) {
    (*hash_round.mutable_hashes())[member] = hash;
  }
}

PeerMetadata read_metadata(const wire::DeliverRequest& request) {
  PeerMetadata metadata{.time_ms = request.time_ms(),
                        .max_readable_format = request.max_readable_format(),
                        .max_writable_format = request.max_writable_format(),
                        .cluster_format = request.cluster_format(),
                        .cluster_version = request.cluster_version(),
                        .repairing = request.repairing(),
                        .can_execute = request.can_execute(),
                        .lagging = {request.lagging().begin(), request.lagging().end()},
                        .cluster_id = request.cluster_id(),
                        .incarnation = request.incarnation()};
  metadata.hash_round.term = request.hash_round().term();
  metadata.hash_round.index = request.hash_round().index();
  for (const auto& [member, hash] : request.hash_round().hashes()) {
    metadata.hash_round.hashes[member] = hash;
  }
  return metadata;
}

bool may_wait(const RaftDriver::Content& peer_message) {
  const auto* message = std::get_if<raft::Message>(&peer_message);
  return message != nullptr && message->type == raft::MessageType::kAppend &&
         message->entries.empty();
}

// Returns true if the receiver normally responds to this message. If it does not, the next
// heartbeat releases the held reply.
bool expects_response(const RaftDriver::Content& peer_message) {
  const auto* message = std::get_if<raft::Message>(&peer_message);
  return message != nullptr &&
         (message->type == raft::MessageType::kHeartbeat ||
          (message->type == raft::MessageType::kAppend && !may_wait(peer_message)));
}

}  // namespace

GrpcTransport::GrpcTransport(Config config, const base::Clock& clock, base::Random& random)
    : config_(std::move(config)), clock_(clock), random_(random) {
  for (const auto& [id, address] : config_.peer_addresses) update_peer(id, address);
}

GrpcTransport::~GrpcTransport() {
  std::vector<std::unique_ptr<Connection>> connections;
  {
    const std::lock_guard lock(mutex_);
    stopping_ = true;
    connections.swap(retired_);
    for (auto& [id, peer] : peers_) connections.push_back(std::move(peer.connection));
  }
  connections.clear();  // waits for callbacks, which take the lock
}

void GrpcTransport::update_peer(raft::NodeId id, const std::string& address) {
  if (id == config_.id || id == raft::kNoNode || address.empty()) return;
  {
    const std::lock_guard lock(mutex_);
    if (stopping_) return;
    Peer& peer = peers_[id];
    if (peer.address == address) return;  // never true for a new peer
    if (peer.connection != nullptr) {
      retired_.push_back(std::move(peer.connection));
      telemetry::log(telemetry::Level::kInfo, "member_address_changed",
                     {{"member", std::to_string(id)}, {"from", peer.address}, {"to", address}});
    }
    peer.address = address;
    peer.connection = std::make_unique<Connection>();
    peer.connection->client =
        std::make_unique<rpc::Client>(client_config(id, address), clock_, random_);
  }
  destroy_idle_connections();
}

void GrpcTransport::release(Connection& connection) {
  const std::lock_guard lock(mutex_);
  --connection.users;
}

void GrpcTransport::destroy_idle_connections() {
  std::vector<std::unique_ptr<Connection>> idle;  // destroyed after the lock is released
  const std::lock_guard lock(mutex_);
  for (auto& connection : retired_) {
    if (connection->users == 0) idle.push_back(std::move(connection));
  }
  std::erase(retired_, nullptr);
}

size_t GrpcTransport::retired_connections() const {
  const std::lock_guard lock(mutex_);
  return retired_.size();
}

std::string GrpcTransport::address(raft::NodeId id) const {
  if (id == config_.id) return config_.address;
  const std::lock_guard lock(mutex_);
  const auto found = peers_.find(id);
  return found == peers_.end() ? "" : found->second.address;
}

void GrpcTransport::send(std::vector<RaftDriver::PeerMessage> messages, PeerMetadata metadata) {
  std::vector<raft::NodeId> to;
  std::vector<std::pair<Reply, wire::DeliverReply>> replies;
  {
    const std::lock_guard lock(mutex_);
    // Messages that were queued for a replaced cluster must not be sent under the new id.
    if (metadata.cluster_id != metadata_.cluster_id) {
      for (auto& [id, peer] : peers_) peer.drop_waiting();
    }
    metadata_ = std::move(metadata);
    for (const RaftDriver::PeerMessage& peer_message : messages) {
      const auto found = peers_.find(peer_message.to);
      if (found == peers_.end()) continue;  // address not known yet
      Peer& peer = found->second;
      std::string bytes = encode_peer_message(peer_message.content);
      if (peer.waiting_bytes + bytes.size() > config_.waiting_bytes_max) continue;
      peer.waiting_bytes += bytes.size();
      peer.waiting.push_back(std::move(bytes));
      peer.urgent |= !may_wait(peer_message.content);
    }
    for (auto& [id, peer] : peers_) {
      if (peer.urgent && peer.held_reply) {
        wire::DeliverReply reply;
        *reply.mutable_piggyback() = next_request(id, peer);
        replies.emplace_back(std::exchange(peer.held_reply, nullptr), std::move(reply));
      }
      if (peer.urgent) to.push_back(id);
    }
  }
  for (auto& [reply, piggyback] : replies) reply(std::move(piggyback));
  for (const raft::NodeId id : to) call(id);
  destroy_idle_connections();
}

wire::DeliverRequest GrpcTransport::next_request(raft::NodeId id, Peer& peer) {
  wire::DeliverRequest request;
  request.set_cluster(config_.cluster);
  request.set_from(config_.id);
  request.set_to(id);
  request.set_address(config_.address);
  write(metadata_, request);
  request.set_allow_piggyback(true);
  size_t bytes = 0;
  while (!peer.waiting.empty() &&
         (bytes == 0 || bytes + peer.waiting.front().size() <= config_.call_bytes_max)) {
    bytes += peer.waiting.front().size();
    request.add_messages(std::move(peer.waiting.front()));
    peer.waiting.pop_front();
  }
  peer.waiting_bytes -= bytes;
  peer.urgent = !peer.waiting.empty();
  const base::SteadyMs now_ms = clock_.steady_ms();
  if (now_ms - peer.addresses_sent_ms < kAddressGossipMs) return request;
  peer.addresses_sent_ms = now_ms;
  for (const auto& [other, known] : peers_) {
    if (other == id) continue;
    auto& entry = *request.add_known_peers();
    entry.set_id(other);
    entry.set_address(known.address);
  }
  return request;
}

void GrpcTransport::call(raft::NodeId id) {
  wire::DeliverRequest request;
  Connection* connection = nullptr;
  {
    const std::lock_guard lock(mutex_);
    Peer& peer = peers_.at(id);
    if (stopping_ || !peer.urgent || peer.calls == kCallsMax) return;
    ++peer.calls;
    request = next_request(id, peer);
    connection = peer.connection.get();
    connection->users += 2;  // this function and the callback, which may finish in either order
  }
  connection->client->call(wire::kDeliver, request,
                           {.deadline = base::Deadline::after(clock_, config_.timeout_ms)},
                           [this, id, connection](const absl::StatusOr<wire::DeliverReply>& reply) {
                             call_ended(id, reply);
                             release(*connection);
                           });
  release(*connection);
}

void GrpcTransport::call_ended(raft::NodeId id, const absl::StatusOr<wire::DeliverReply>& reply) {
  {
    const std::lock_guard lock(mutex_);
    Peer& peer = peers_.at(id);
    --peer.calls;
    if (!reply.ok()) peer.drop_waiting();
    if (stopping_) return;
  }
  if (!reply.ok()) return on_unreachable_(id);
  if (reply->has_piggyback()) {
    auto messages = read(reply->piggyback());
    if (messages.ok())
      handlers_.on_messages(id, *std::move(messages), read_metadata(reply->piggyback()));
  }
  call(id);
}

void GrpcTransport::join(const JoinRequest& request, OnJoinResponse on_response) {
  std::vector<std::pair<raft::NodeId, Connection*>> idle;
  {
    const std::lock_guard lock(mutex_);
    for (auto& [id, peer] : peers_) {
      if (stopping_ || std::exchange(peer.joining, true)) continue;
      peer.connection->users += 2;  // as in call()
      idle.emplace_back(id, peer.connection.get());
    }
  }
  wire::JoinRequest sent;
  sent.set_cluster(config_.cluster);
  sent.set_cluster_id(request.cluster_id);
  sent.set_from(config_.id);
  sent.set_address(request.address);
  sent.set_incarnation(request.incarnation);
  sent.set_nonce(request.nonce);
  for (const auto& [id, connection] : idle) {
    sent.set_to(id);
    connection->client->call(
        wire::kJoin, sent, {.deadline = base::Deadline::after(clock_, config_.timeout_ms)},
        [this, on_response, id = id,
         connection = connection](absl::StatusOr<wire::JoinReply> reply) {
          if (reply.ok()) {
            on_response(id, {reply->knows_cluster(), reply->admitted_term(), reply->rejection()});
          }
          const std::lock_guard lock(mutex_);
          peers_.at(id).joining = false;
          --connection->users;
        });
    release(*connection);
  }
}

absl::Status GrpcTransport::check_addressee(const std::string& cluster, raft::NodeId from,
                                            raft::NodeId to) const {
  if (cluster != config_.cluster) {
    return reject_messages("the messages are for another executor cluster");
  }
  if (to != config_.id || from == config_.id) {
    return reject_messages("the messages are for another member");
  }
  return absl::OkStatus();
}

void GrpcTransport::log_refusal(const wire::DeliverRequest& request, const absl::Status& reason) {
  const base::SteadyMs now_ms = clock_.steady_ms();
  {
    const std::lock_guard lock(mutex_);
    if (refusal_logged_ms_ && now_ms - *refusal_logged_ms_ < kRefusalLogIntervalMs) return;
    refusal_logged_ms_ = now_ms;
  }
  telemetry::log(telemetry::Level::kWarning, "peer_refused",
                 {{"member", std::to_string(request.from())},
                  {"address", request.address()},
                  {"reason", base::str(reason.message())}});
}

absl::StatusOr<std::vector<RaftDriver::Content>> GrpcTransport::read(
    const wire::DeliverRequest& request) {
  absl::Status accepted = check_addressee(request.cluster(), request.from(), request.to());
  if (accepted.ok() && handlers_.check_peer) {
    accepted = handlers_.check_peer(request.from(), read_metadata(request));
  }
  if (absl::IsFailedPrecondition(accepted)) log_refusal(request, accepted);
  if (!accepted.ok()) return accepted;
  update_peer(request.from(), request.address());
  for (const wire::Peer& known : request.known_peers()) {
    if (address(known.id()).empty()) update_peer(known.id(), known.address());
  }
  std::vector<RaftDriver::Content> messages;
  for (const std::string& bytes : request.messages()) {
    auto peer_message = decode_peer_message(bytes);
    if (!peer_message) return reject_messages("a peer message is malformed");
    messages.push_back(std::move(*peer_message));
  }
  return messages;
}

void GrpcTransport::hold_reply(raft::NodeId from, Reply reply) {
  {
    const std::lock_guard lock(mutex_);
    const auto peer = peers_.find(from);
    if (hold_replies_ && peer != peers_.end()) std::swap(peer->second.held_reply, reply);
  }
  if (reply) reply(wire::DeliverReply());
}

void GrpcTransport::release_held_replies() {
  std::vector<Reply> held;
  {
    const std::lock_guard lock(mutex_);
    hold_replies_ = false;
    for (auto& [id, peer] : peers_) held.push_back(std::exchange(peer.held_reply, nullptr));
  }
  for (const Reply& reply : held) {
    if (reply) reply(wire::DeliverReply());
  }
}

void GrpcTransport::serve_join(rpc::Server& server) {
  server.handle_async(
      wire::kJoin, [this](const std::shared_ptr<rpc::ServerCall>&, const wire::JoinRequest& request,
                          const std::function<void(absl::StatusOr<wire::JoinReply>)>& respond) {
        const absl::Status addressed =
            check_addressee(request.cluster(), request.from(), request.to());
        if (!addressed.ok()) return respond(addressed);
        if (!handlers_.on_join) return respond(absl::UnimplementedError("no members are admitted"));
        handlers_.on_join({request.cluster_id(), request.from(), request.address(),
                           request.incarnation(), request.nonce()},
                          [respond](absl::StatusOr<JoinResponse> response) {
                            if (!response.ok()) return respond(response.status());
                            wire::JoinReply reply;
                            reply.set_knows_cluster(response->knows_cluster);
                            reply.set_admitted_term(response->admitted_term);
                            reply.set_rejection(response->rejection);
                            respond(reply);
                          });
      });
}

void GrpcTransport::serve(rpc::Server& server, Handlers handlers) {
  handlers_ = std::move(handlers);
  serve_join(server);
  server.handle_async(
      wire::kDeliver, [this](const std::shared_ptr<rpc::ServerCall>&,
                             const wire::DeliverRequest& request, const Reply& reply) {
        auto messages = read(request);
        if (!messages.ok()) return reply(messages.status());
        const bool waits = request.allow_piggyback() &&
                           std::any_of(messages->begin(), messages->end(), expects_response);
        // Hold the reply first, because responses may be sent before on_messages returns.
        if (waits) hold_reply(request.from(), reply);
        handlers_.on_messages(request.from(), *std::move(messages), read_metadata(request));
        if (!waits) reply(wire::DeliverReply());
      });
}

}  // namespace bookstore::order_executor
