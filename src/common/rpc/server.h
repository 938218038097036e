#pragma once

#include <functional>
#include <memory>
#include <span>
#include <string>
#include <string_view>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "base/clock.h"
#include "base/deadline.h"
#include "checkers/order_registry.h"
#include "failure_policy/traffic_class.h"
#include "rpc/call_context.h"
#include "rpc/transport.h"
#include "telemetry/metrics.h"

namespace google::protobuf {
class MessageLite;
}

namespace bookstore::rpc {

// A call as seen by its handler. Valid until the handler responds; may be used from any thread.
class ServerCall {
 public:
  virtual ~ServerCall() = default;
  // Returns the client's deadline, capped at 60 s after the call arrived.
  virtual base::Deadline deadline() const = 0;
  // Returns true once the client has cancelled or disconnected. The reply will then be discarded,
  // so the handler may stop early.
  virtual bool cancelled() const = 0;
  // Returns the parent for the handler's spans and calls; empty if the client sent none.
  virtual const std::string& traceparent() const = 0;
  // Returns the order from the call's metadata; order_id is empty if there is none. If the server
  // has an order registry, `recorder` is the order's local history and already has the receive
  // event.
  virtual const OrderScope& order() const = 0;
  // The request's vector clock and the one to reply with, for services that store clocks in
  // database rows and have no order registry.
  virtual const causality::VectorClock& incoming_clock() const = 0;
  virtual void set_reply_clock(const causality::VectorClock& clock) = 0;
};

// gRPC server for this process's services, with health checking and reflection.
// - With mutual TLS, each method is restricted to the roles in its `callers`. The health service
//   accepts any valid certificate.
// - Handlers registered with handle() run on a bounded pool and may block. Calls above the
//   concurrency limit (failure_policy::AdaptiveLimit) fail at once with RESOURCE_EXHAUSTED
//   `overloaded`.
// - With an order registry (per-order state and event history), the server records the receive and
//   send events and returns the vector clock for every call that carries order metadata, so
//   handlers need not. A method named Init creates the order's state; other such calls fail with
//   FAILED_PRECONDITION without it.
class Server {
 public:
  struct Config {
    std::string listen;  // HOST:PORT; port 0 selects a free port.
    // Threads and queue slots of the pool for blocking handlers.
    size_t threads = 4;
    size_t queue_capacity = 256;
    // Largest request accepted.
    size_t message_bytes_max = 1 << 20;
    std::shared_ptr<const Transport> transport = Transport::of_process();
    // While this returns false, or the process hangs, the health status is NOT_SERVING, so that
    // clients prefer other instances. Calls are still handled. Runs every second on its own thread.
    std::function<bool()> can_serve = [] { return true; };
  };
  // `failures` counts all error replies, including the `overloaded` ones. `without_order` counts
  // accepted calls that carry no order metadata.
  struct Counters {
    uint64_t calls = 0, failures = 0, overloaded = 0, without_order = 0;
  };
  // The order registry may be null. It and `clock` must outlive the server.
  Server(Config config, const base::Clock& clock, checkers::OrderRegistry* registry = nullptr);
  // Calls shutdown() with an expired deadline.
  ~Server();
  Server(const Server&) = delete;
  Server& operator=(const Server&) = delete;

  // Registers a handler that may block. Call it before start(), which CHECKs that every method of
  // each registered service has a handler.
  template <class M>
  void handle(
      const M& method,
      std::function<absl::StatusOr<typename M::Reply>(ServerCall&, const typename M::Request&)>
          handler) {
    add(
        method.service, method.name, method.traffic_class, method.callers, /*blocking=*/true,
        [] { return std::unique_ptr<google::protobuf::MessageLite>(new typename M::Request); },
        [handler = std::move(handler)](const std::shared_ptr<ServerCall>& call,
                                       google::protobuf::MessageLite* request,
                                       const Respond& respond) {
          auto reply = handler(*call, static_cast<const typename M::Request&>(*request));
          if (reply.ok()) {
            respond(absl::OkStatus(), &*reply);
          } else {
            respond(reply.status(), nullptr);
          }
        });
  }

  // Like handle(), but the handler runs on a gRPC thread and must not block. It must respond
  // exactly once, possibly later and from any thread.
  template <class M>
  void handle_async(const M& method,
                    std::function<void(std::shared_ptr<ServerCall>, typename M::Request,
                                       std::function<void(absl::StatusOr<typename M::Reply>)>)>
                        handler) {
    add(
        method.service, method.name, method.traffic_class, method.callers, /*blocking=*/false,
        [] { return std::unique_ptr<google::protobuf::MessageLite>(new typename M::Request); },
        [handler = std::move(handler)](const std::shared_ptr<ServerCall>& call,
                                       google::protobuf::MessageLite* request,
                                       const Respond& respond) {
          handler(call, std::move(static_cast<typename M::Request&>(*request)),
                  [respond](absl::StatusOr<typename M::Reply> reply) {
                    if (reply.ok()) {
                      respond(absl::OkStatus(), &*reply);
                    } else {
                      respond(reply.status(), nullptr);
                    }
                  });
        });
  }

  // Binds, starts serving and sets the health status to SERVING. Returns the bound port,
  // AlreadyExists if the address cannot be bound, or FailedPrecondition if the transport forbids
  // it.
  absl::StatusOr<int> start();
  // Sets the health status of the server and of each of its services.
  void set_serving(bool serving);
  // Rejects new calls, lets running calls finish until `deadline`, then cancels them. It still
  // waits, without a timeout, for running handlers to respond. Idempotent. Must not be called from
  // a handler.
  void shutdown(base::Deadline deadline);
  Counters counters() const;
  // Exports per-method counters (bookstore_rpc_served_*). Call it after the last handle().
  // `metrics` must not be rendered after the server is destroyed.
  void export_metrics(telemetry::Registry& metrics) const;

 private:
  using Respond = std::function<void(absl::Status, const google::protobuf::MessageLite*)>;
  using MakeRequest = std::function<std::unique_ptr<google::protobuf::MessageLite>()>;
  using Invoke = std::function<void(const std::shared_ptr<ServerCall>&,
                                    google::protobuf::MessageLite*, const Respond&)>;
  void add(const char* service, const char* name, failure_policy::TrafficClass traffic_class,
           std::span<const std::string_view> callers, bool blocking, MakeRequest make_request,
           Invoke invoke);
  class Impl;
  std::unique_ptr<Impl> impl_;
};

}  // namespace bookstore::rpc
