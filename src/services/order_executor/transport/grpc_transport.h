#pragma once

#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <vector>

#include "base/clock.h"
#include "base/random.h"
#include "contracts/methods.h"
#include "order_executor/transport/transport.h"
#include "rpc/client.h"
#include "rpc/server.h"

namespace bookstore::order_executor {

// Carries Raft messages between the executor's members over gRPC (the ExecutorPeers service). Each
// call carries the messages queued for that peer, up to `call_bytes_max`. If a call fails, the
// peer's queue is dropped and Raft retransmits. Thread-safe. Callbacks run without the lock,
// usually on gRPC threads.
//
// Two optimisations reduce the number of calls. Responses to appends and heartbeats are piggybacked
// on the reply, because a separate call would double the cost of a commit; while a reply is held,
// one more call may be made, and its arrival releases the first. An append without entries
// waits for the next other message, at the latest a heartbeat.
//
// Addresses are learned: some are configured, every call carries the sender's, and once a second a
// call carries all addresses known to the sender. Members may therefore change address, even all at
// once, as long as each is configured with one correct peer address.
class GrpcTransport final : public Transport {
 public:
  struct Config {
    raft::NodeId id = raft::kNoNode;
    std::string cluster;  // cluster name; must differ between clusters
    std::string address;  // this member's advertised address
    // HOST:PORT by member id
    std::map<raft::NodeId, std::string> peer_addresses;
    // Deadline of each call; about one election timeout.
    base::DurationMs timeout_ms = 500;
    size_t call_bytes_max = 768 << 10;  // rpc::Server accepts up to 1 MiB
    // per peer; further messages are dropped
    size_t waiting_bytes_max = 64 << 20;
  };
  using OnMessages =
      std::function<void(raft::NodeId, std::vector<RaftDriver::Content>, PeerMetadata)>;

  // `clock` and `random` must outlive this object.
  GrpcTransport(Config config, const base::Clock& clock, base::Random& random);
  // Waits for the callbacks of calls in flight.
  ~GrpcTransport() override;

  struct Handlers {
    OnMessages on_messages;

    // If this returns an error, the call is rejected before any address is learned from it.
    std::function<absl::Status(raft::NodeId, const PeerMetadata&)> check_peer = {};
    std::function<void(JoinRequest, std::function<void(absl::StatusOr<JoinResponse>)>)> on_join =
        {};
  };

  // Registers the ExecutorPeers service. Call before server.start() and before the first send().
  // The handlers must stay valid until the server's last call has ended.
  void serve(rpc::Server& server, Handlers handlers);

  // Sends all held replies and stops holding new ones. Call before the server shuts down.
  void release_held_replies();

  void start(std::function<void(raft::NodeId)> on_unreachable) override {
    on_unreachable_ = std::move(on_unreachable);
  }
  void send(std::vector<RaftDriver::PeerMessage> messages, PeerMetadata metadata) override;
  void join(const JoinRequest& request, OnJoinResponse on_response) override;
  std::string address(raft::NodeId id) const override;
  void update_peer(raft::NodeId id, const std::string& address) override;
  std::string cluster() const override { return config_.cluster; }

  // Returns the number of clients for former addresses that have not been destroyed yet. Each is
  // destroyed by the first send() or address change after its calls have ended. Thread-safe.
  size_t retired_connections() const;

 private:
  // The client for one address of a peer. Destroying a client waits for its callbacks, so a
  // connection is destroyed only without `mutex_` and never from one of its own callbacks.
  struct Connection {
    int users = 0;  // running call() invocations and unfinished callbacks; guarded by `mutex_`
    std::unique_ptr<rpc::Client> client;
  };
  using Reply = std::function<void(absl::StatusOr<contracts::executor::DeliverReply>)>;
  struct Peer {
    std::string address;
    std::deque<std::string> waiting;  // encoded messages
    size_t waiting_bytes = 0;
    bool urgent = false;                   // a queued message must be sent without delay
    int calls = 0;                         // calls in flight
    bool joining = false;                  // a Join call is in flight
    Reply held_reply;                      // the peer's last call, if held for piggybacking
    base::SteadyMs addresses_sent_ms = 0;  // when the address list was last sent to it
    // Null only in the destructor.
    std::unique_ptr<Connection> connection;

    void drop_waiting() {
      waiting.clear();
      waiting_bytes = 0;
      urgent = false;
    }
  };

  void call(raft::NodeId id);
  void release(Connection& connection);
  // Destroys the retired connections that have no users. The caller must not hold `mutex_`.
  void destroy_idle_connections();
  void call_ended(raft::NodeId id, const absl::StatusOr<contracts::executor::DeliverReply>& reply);
  void serve_join(rpc::Server& server);
  absl::Status check_addressee(const std::string& cluster, raft::NodeId from,
                               raft::NodeId to) const;
  void log_refusal(const contracts::executor::DeliverRequest& request, const absl::Status& reason);

  // Validates and decodes a request, and learns the addresses in it.
  absl::StatusOr<std::vector<RaftDriver::Content>> read(
      const contracts::executor::DeliverRequest& request);
  // Holds `reply` for piggybacking and sends the previously held reply, if any.
  void hold_reply(raft::NodeId from, Reply reply);
  contracts::executor::DeliverRequest next_request(raft::NodeId id, Peer& peer);

  const Config config_;
  const base::Clock& clock_;
  base::Random& random_;
  std::function<void(raft::NodeId)> on_unreachable_;
  Handlers handlers_;

  mutable std::mutex mutex_;  // guards the fields below
  std::map<raft::NodeId, Peer> peers_;
  PeerMetadata metadata_;  // from the latest send()
  // Connections to former addresses, kept until their calls end. Bounded by the limit on calls in
  // flight per peer, which counts calls to all of the peer's addresses.
  std::vector<std::unique_ptr<Connection>> retired_;
  std::optional<base::SteadyMs> refusal_logged_ms_;
  bool stopping_ = false;
  bool hold_replies_ = true;
};

}  // namespace bookstore::order_executor
