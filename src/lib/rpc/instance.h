#pragma once

#include <grpcpp/generic/generic_stub.h>

#include <atomic>
#include <deque>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/status.h"
#include "base/clock.h"
#include "base/random.h"
#include "rpc/client.h"
#include "rpc/guards.h"

namespace grpc {
class Channel;
}

namespace bookstore::rpc {

// One process that serves a peer's methods: our connection to it, what guards the calls, and since
// when nobody has answered there. Private to rpc. Any thread.
class Instance {
 public:
  // `peer` is one of those of `client`, which outlives this.
  Instance(const Client::Config& client, const Client::Peer& peer, const base::Clock& clock,
           base::Random& random);

  struct Tally {
    std::atomic<uint64_t> calls{0}, failures{0}, retries{0}, hedges{0}, refused{0},
        without_order{0};
    std::atomic<int> under_way{0};
  };
  Tally tally;

  const std::string& name() const { return peer_.name; }
  const std::string& address() const { return peer_.address; }
  Guards& guards() { return guards_; }
  // Whether anything may be sent there (Transport::allows).
  const absl::Status& allowed() const { return allowed_; }
  grpc::GenericStub& stub();
  // How a call ended. Tells the log when calls no longer arrive there, and when they do again;
  // whoever refuses a call is there.
  void note(const absl::Status& status);
  // The last call found nobody at its address.
  bool unreachable() const { return lost_at_ms_ != 0; }

 private:
  const Client::Peer peer_;
  const absl::Status allowed_;
  const base::Clock& clock_;
  Guards guards_;
  const std::shared_ptr<grpc::Channel> channel_;
  grpc::GenericStub stub_;
  std::atomic<base::SteadyMs> lost_at_ms_{0};  // 0: it is there, as far as we know
};

// All that serve one client. Any thread.
class Instances {
 public:
  // `client` outlives this.
  Instances(const Client::Config& client, const base::Clock& clock, base::Random& random);

  // The one at `address`; null: there is none.
  Instance* find(std::string_view address);
  // Whom to ask for that kind of work (load_balancer.h). `but_not` may be null.
  Instance& choose(resilience::Work work, const Instance* but_not);

  size_t size() const { return all_.size(); }
  Instance& operator[](size_t at) { return all_[at]; }
  const std::vector<Client::Peer>& peers() const { return peers_; }

 private:
  const std::vector<Client::Peer> peers_;
  const base::Clock& clock_;
  base::Random& random_;
  std::deque<Instance> all_;  // one for each of peers_
};

}  // namespace bookstore::rpc
