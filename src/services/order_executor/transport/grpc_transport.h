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

// The other members over gRPC: each call carries whatever has gathered since the last. Who cannot
// be reached loses what waits for it; the protocol sends it again. What a member answers to appends
// and heartbeats comes in the reply, once it is true: a call of its own would double the cost of a
// commit. Meanwhile one more call may be made, whose arrival ends the waiting of the first. A
// letter that only says how far the log is committed waits for one that says more, a heartbeat at
// the latest: half of all calls were for it.
// Addresses are learnt: some are given at the start, every letter names its sender's, and now and
// then it names all that the sender knows. So members may move, all of them at once too, as long as
// each is given one other that is where it says.
class RpcPeers final : public Peers {
 public:
  struct Config {
    raft::NodeId id = raft::kNobody;
    std::string group;    // a name that all members share and other groups do not
    std::string address;  // where the others reach us
    std::map<raft::NodeId, std::string> known;
    // Longer than an election: whoever does not answer for so long is not waited for.
    base::DurationMs timeout_ms = 500;
    size_t call_bytes_max = 768 << 10;  // rpc::Server takes 1 MiB
    size_t waiting_bytes_max = 64 << 20;
  };
  using OnLetters = std::function<void(raft::NodeId, std::vector<Member::Content>, Tidings)>;

  // `clock` and `random` outlive this.
  RpcPeers(Config config, const base::Clock& clock, base::Random& random);
  ~RpcPeers() override;

  // Serves what the others send. Before server.start(); `on_letters` outlives its last call.
  void serve(rpc::Server& server, OnLetters on_letters);
  // Before the server shuts down: no reply waits any more.
  void end_replies();

  void start(std::function<void(raft::NodeId)> on_unreachable) override {
    on_unreachable_ = std::move(on_unreachable);
  }
  void send(std::vector<Member::Letter> letters, Tidings tidings) override;
  std::string address(raft::NodeId id) const override;
  void meet(raft::NodeId id, const std::string& address) override;
  std::string group() const override { return config_.group; }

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
    std::deque<std::string> waiting;  // encoded letters
    size_t waiting_bytes = 0;
    bool urgent = false;               // one of them cannot wait
    int calls = 0;                     // under way
    Reply open;                        // of the last call from there, if it waits for our answers
    base::SteadyMs introduced_ms = 0;  // when it was last told whom we know
    // Null only in the destructor.
    std::unique_ptr<Connection> connection;
  };

  void call(raft::NodeId id);
  void release(Connection& connection);
  // Destroys the retired connections that have no users. The caller must not hold `mutex_`.
  void destroy_idle_connections();
  void call_ended(raft::NodeId id, const absl::StatusOr<contracts::executor::DeliverReply>& reply);
  // Who sent them is known from then on.
  absl::StatusOr<std::vector<Member::Content>> read(
      const contracts::executor::DeliverRequest& request);
  // The one that waited before ends.
  void wait_for_answers(raft::NodeId from, Reply reply);
  contracts::executor::DeliverRequest next_request(raft::NodeId id, Peer& peer);

  const Config config_;
  const base::Clock& clock_;
  base::Random& random_;
  std::function<void(raft::NodeId)> on_unreachable_;
  OnLetters on_letters_;

  mutable std::mutex mutex_;  // guards what follows
  std::map<raft::NodeId, Peer> peers_;
  Tidings tidings_;  // the newest
  // Connections to former addresses, kept until their calls end. Bounded by the limit on calls in
  // flight per peer, which counts calls to all of the peer's addresses.
  std::vector<std::unique_ptr<Connection>> retired_;
  bool ending_ = false;
  bool replies_wait_ = true;
};

}  // namespace bookstore::order_executor
