#pragma once

#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "base/clock.h"
#include "base/random.h"
#include "contracts/method.h"
#include "resilience/failure_policy.h"
#include "rpc/breaker_report.h"
#include "rpc/call_context.h"
#include "rpc/transport.h"

namespace google::protobuf {
class MessageLite;
}

namespace bookstore::rpc {

// A call in flight. cancel() is best effort, idempotent, any thread; `done` still runs, once.
// Never call it while holding a lock that `done` takes.
class Call {
 public:
  virtual ~Call() = default;
  virtual void cancel() = 0;
};
using CallHandle = std::shared_ptr<Call>;

// The calls of this process to one service, guarded as the failure policy says for the kind of work
// that a method is for (traffic_class.h). Any thread.
// Order of guards: deadline → breaker → attempt. A call for which there is no time is
// DEADLINE_EXCEEDED and never sent. A refusal by the breaker is UNAVAILABLE with ErrorDetail
// `circuit_open`. Our own cancellation is CANCELLED and never counts against the peer.
class Client {
 public:
  struct Config {
    std::string peer;                           // for logs, metrics and events: "fraud"
    std::vector<std::string> addresses;         // HOST:PORT
    base::DurationMs reconnect_max_ms = 1'000;  // between two attempts to reach an address again
    // That its certificate must show (contracts/callers.h); empty: the same as `peer`.
    std::string role = {};
    std::shared_ptr<const Transport> transport = Transport::of_process();
    const resilience::PolicyInForce* policies = &resilience::PolicyInForce::of_process();
    // Its breaker is reported from the start, those of other work once they are used or forced.
    resilience::Work main_work = resilience::Work::kCheckout;
  };
  struct Counters {
    uint64_t calls = 0, failures = 0, retries = 0, hedges = 0, refused_by_breaker = 0,
             without_order = 0;
  };
  // One process behind the service: its breakers and counters are its own. Where there are several
  // their names are "fraud-1", "fraud-2", in the order of the addresses.
  struct Peer {
    std::string name;
    std::string address;
  };
  Client(Config config, const base::Clock& clock, base::Random& random);
  // Cancels what is in flight and waits until every `done` has run.
  ~Client();
  Client(const Client&) = delete;
  Client& operator=(const Client&) = delete;

  // `done` runs exactly once, on a thread of the rpc layer: post on from there, never block in it.
  template <class M>
  CallHandle call(const M& method, const typename M::Request& request, CallOptions options,
                  std::function<void(absl::StatusOr<typename M::Reply>)> done) {
    auto reply = std::make_shared<typename M::Reply>();
    google::protobuf::MessageLite* raw = reply.get();
    return start(method.service, method.name, request, raw, std::move(options),
                 [reply = std::move(reply), done = std::move(done)](absl::Status status) {
                   if (status.ok()) {
                     done(std::move(*reply));
                   } else {
                     done(std::move(status));
                   }
                 });
  }

  // For threads that may block (a CLI, a coordinator's worker).
  template <class M>
  absl::StatusOr<typename M::Reply> call_and_wait(const M& method,
                                                  const typename M::Request& request,
                                                  CallOptions options) {
    typename M::Reply reply;
    absl::Status status =
        start_and_wait(method.service, method.name, request, &reply, std::move(options));
    if (!status.ok()) return status;
    return reply;
  }

  const std::string& peer() const;
  const std::vector<Peer>& peers() const;
  // The address at which a new order is begun (load_balancer.h); `but_not`: where it was begun
  // before.
  const std::string& choose(std::string_view but_not = {}) const;
  // Of each process, by kind of work.
  std::vector<BreakerReport> breakers() const;
  Counters counters() const;             // of all
  Counters counters(size_t peer) const;  // of one of peers()

 private:
  class Impl;
  CallHandle start(const char* service, const char* name,
                   const google::protobuf::MessageLite& request,
                   google::protobuf::MessageLite* reply, CallOptions options,
                   std::function<void(absl::Status)> done);
  absl::Status start_and_wait(const char* service, const char* name,
                              const google::protobuf::MessageLite& request,
                              google::protobuf::MessageLite* reply, CallOptions options);
  std::shared_ptr<Impl> impl_;
};

}  // namespace bookstore::rpc
