#include "order_executor/transport/grpc_transport.h"

#include <algorithm>
#include <utility>

#include "base/status.h"
#include "contracts/methods.h"
#include "order_executor/transport/peer_message.h"
#include "rpc/error_detail.h"
#include "telemetry/log.h"

namespace bookstore::order_executor {
namespace {

namespace wire = contracts::executor;

constexpr base::DurationMs kIntroduceMs = 1'000;
constexpr base::DurationMs kReconnectMs = 200;
constexpr int kCallsMax = 2;  // concurrent calls per peer

absl::Status refuse_letters(std::string_view why) {
  return rpc::refuse(absl::StatusCode::kFailedPrecondition, "not_addressed", why);
}

rpc::Client::Config client_config(raft::NodeId id, const std::string& address) {
  rpc::Client::Config config{.peer = "executor-" + std::to_string(id), .addresses = {address}};
  config.reconnect_max_ms = kReconnectMs;
  config.role = "executor";
  return config;
}

void write(const Tidings& tidings, wire::DeliverRequest& request) {
  request.set_time_ms(tidings.time_ms);
  request.set_format(tidings.reads);
  request.set_agrees_to(tidings.agrees_to);
  request.set_group_format(tidings.group_format);
  request.set_group_version(tidings.group_version);
  if (tidings.states.index == 0) return;
  wire::StateHashRound& states = *request.mutable_states();
  states.set_term(tidings.states.term);
  states.set_index(tidings.states.index);
  for (const auto& [member, hash] : tidings.states.answers) {
    (*states.mutable_answers())[member] = hash;
  }
}

Tidings read_tidings(const wire::DeliverRequest& request) {
  Tidings tidings{.time_ms = request.time_ms(),
                  .reads = request.format(),
                  .agrees_to = request.agrees_to(),
                  .group_format = request.group_format(),
                  .group_version = request.group_version()};
  tidings.states.term = request.states().term();
  tidings.states.index = request.states().index();
  for (const auto& [member, hash] : request.states().answers()) {
    tidings.states.answers[member] = hash;
  }
  return tidings;
}

bool may_wait(const Member::Content& letter) {
  const auto* message = std::get_if<raft::Message>(&letter);
  return message != nullptr && message->type == raft::MessageType::kAppend &&
         message->entries.empty();
}

// Returns true if the receiver normally responds to this message. If it does not, the next
// heartbeat releases the held reply.
bool is_answered(const Member::Content& letter) {
  const auto* message = std::get_if<raft::Message>(&letter);
  return message != nullptr && (message->type == raft::MessageType::kHeartbeat ||
                                (message->type == raft::MessageType::kAppend && !may_wait(letter)));
}

}  // namespace

RpcPeers::RpcPeers(Config config, const base::Clock& clock, base::Random& random)
    : config_(std::move(config)), clock_(clock), random_(random) {
  for (const auto& [id, address] : config_.known) meet(id, address);
}

RpcPeers::~RpcPeers() {
  std::vector<std::unique_ptr<Connection>> connections;
  {
    const std::lock_guard lock(mutex_);
    ending_ = true;
    connections.swap(retired_);
    for (auto& [id, peer] : peers_) connections.push_back(std::move(peer.connection));
  }
  connections.clear();  // waits for callbacks, which take the lock
}

void RpcPeers::meet(raft::NodeId id, const std::string& address) {
  if (id == config_.id || id == raft::kNobody || address.empty()) return;
  {
    const std::lock_guard lock(mutex_);
    if (ending_) return;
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

void RpcPeers::release(Connection& connection) {
  const std::lock_guard lock(mutex_);
  --connection.users;
}

void RpcPeers::destroy_idle_connections() {
  std::vector<std::unique_ptr<Connection>> idle;  // destroyed after the lock is released
  const std::lock_guard lock(mutex_);
  for (auto& connection : retired_) {
    if (connection->users == 0) idle.push_back(std::move(connection));
  }
  std::erase(retired_, nullptr);
}

size_t RpcPeers::retired_connections() const {
  const std::lock_guard lock(mutex_);
  return retired_.size();
}

std::string RpcPeers::address(raft::NodeId id) const {
  if (id == config_.id) return config_.address;
  const std::lock_guard lock(mutex_);
  const auto found = peers_.find(id);
  return found == peers_.end() ? "" : found->second.address;
}

void RpcPeers::send(std::vector<Member::Letter> letters, Tidings tidings) {
  std::vector<raft::NodeId> to;
  std::vector<std::pair<Reply, wire::DeliverReply>> replies;
  {
    const std::lock_guard lock(mutex_);
    tidings_ = std::move(tidings);
    for (const Member::Letter& letter : letters) {
      const auto found = peers_.find(letter.to);
      if (found == peers_.end()) continue;  // address not known yet
      Peer& peer = found->second;
      std::string bytes = encode_letter(letter.content);
      if (peer.waiting_bytes + bytes.size() > config_.waiting_bytes_max) continue;
      peer.waiting_bytes += bytes.size();
      peer.waiting.push_back(std::move(bytes));
      peer.urgent |= !may_wait(letter.content);
    }
    for (auto& [id, peer] : peers_) {
      if (peer.urgent && peer.open) {
        wire::DeliverReply reply;
        *reply.mutable_back() = next_request(id, peer);
        replies.emplace_back(std::exchange(peer.open, nullptr), std::move(reply));
      }
      if (peer.urgent) to.push_back(id);
    }
  }
  for (auto& [reply, answers] : replies) reply(std::move(answers));
  for (const raft::NodeId id : to) call(id);
  destroy_idle_connections();
}

wire::DeliverRequest RpcPeers::next_request(raft::NodeId id, Peer& peer) {
  wire::DeliverRequest request;
  request.set_group(config_.group);
  request.set_from(config_.id);
  request.set_to(id);
  request.set_address(config_.address);
  write(tidings_, request);
  request.set_answers_in_reply(true);
  size_t bytes = 0;
  while (!peer.waiting.empty() &&
         (bytes == 0 || bytes + peer.waiting.front().size() <= config_.call_bytes_max)) {
    bytes += peer.waiting.front().size();
    request.add_letters(std::move(peer.waiting.front()));
    peer.waiting.pop_front();
  }
  peer.waiting_bytes -= bytes;
  peer.urgent = !peer.waiting.empty();
  const base::SteadyMs now_ms = clock_.steady_ms();
  if (now_ms - peer.introduced_ms < kIntroduceMs) return request;
  peer.introduced_ms = now_ms;
  for (const auto& [other, known] : peers_) {
    if (other == id) continue;
    auto& introduced = *request.add_known();
    introduced.set_id(other);
    introduced.set_address(known.address);
  }
  return request;
}

void RpcPeers::call(raft::NodeId id) {
  wire::DeliverRequest request;
  Connection* connection = nullptr;
  {
    const std::lock_guard lock(mutex_);
    Peer& peer = peers_.at(id);
    if (ending_ || !peer.urgent || peer.calls == kCallsMax) return;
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

void RpcPeers::call_ended(raft::NodeId id, const absl::StatusOr<wire::DeliverReply>& reply) {
  {
    const std::lock_guard lock(mutex_);
    Peer& peer = peers_.at(id);
    --peer.calls;
    if (!reply.ok()) {
      peer.waiting.clear();
      peer.waiting_bytes = 0;
      peer.urgent = false;
    }
    if (ending_) return;
  }
  if (!reply.ok()) return on_unreachable_(id);
  if (reply->has_back()) {
    auto letters = read(reply->back());
    if (letters.ok()) on_letters_(id, *std::move(letters), read_tidings(reply->back()));
  }
  call(id);
}

absl::StatusOr<std::vector<Member::Content>> RpcPeers::read(const wire::DeliverRequest& request) {
  if (request.group() != config_.group) {
    return refuse_letters("the messages are for another executor cluster");
  }
  if (request.to() != config_.id || request.from() == config_.id) {
    return refuse_letters("the messages are for another member");
  }
  meet(request.from(), request.address());
  for (const wire::Peer& known : request.known()) {
    if (address(known.id()).empty()) meet(known.id(), known.address());
  }
  std::vector<Member::Content> letters;
  for (const std::string& bytes : request.letters()) {
    auto letter = decode_letter(bytes);
    if (!letter) return refuse_letters("a peer message is malformed");
    letters.push_back(std::move(*letter));
  }
  return letters;
}

void RpcPeers::wait_for_answers(raft::NodeId from, Reply reply) {
  {
    const std::lock_guard lock(mutex_);
    const auto peer = peers_.find(from);
    if (replies_wait_ && peer != peers_.end()) std::swap(peer->second.open, reply);
  }
  if (reply) reply(wire::DeliverReply());
}

void RpcPeers::end_replies() {
  std::vector<Reply> open;
  {
    const std::lock_guard lock(mutex_);
    replies_wait_ = false;
    for (auto& [id, peer] : peers_) open.push_back(std::exchange(peer.open, nullptr));
  }
  for (const Reply& reply : open) {
    if (reply) reply(wire::DeliverReply());
  }
}

void RpcPeers::serve(rpc::Server& server, OnLetters on_letters) {
  on_letters_ = std::move(on_letters);
  server.handle_async(
      wire::kDeliver, [this](const std::shared_ptr<rpc::ServerCall>&,
                             const wire::DeliverRequest& request, const Reply& reply) {
        auto letters = read(request);
        if (!letters.ok()) return reply(letters.status());
        const bool waits = request.answers_in_reply() &&
                           std::any_of(letters->begin(), letters->end(), is_answered);
        // Hold the reply first, because responses may be sent before on_messages_ returns.
        if (waits) wait_for_answers(request.from(), reply);
        on_letters_(request.from(), *std::move(letters), read_tidings(request));
        if (!waits) reply(wire::DeliverReply());
      });
}

}  // namespace bookstore::order_executor
