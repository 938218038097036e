#pragma once

#include <functional>
#include <future>
#include <memory>
#include <string>

#include "absl/status/status.h"
#include "base/clock.h"
#include "base/deadline.h"

namespace grpc {
class Channel;
class Status;
}  // namespace grpc

namespace bookstore::rpc {

// Starts one health check on `channel`. `done` runs on a gRPC thread and receives the status of the
// call and whether the server is SERVING. Internal to rpc.
void start_health_check(const std::shared_ptr<grpc::Channel>& channel, base::DurationMs timeout_ms,
                        std::function<void(const grpc::Status&, bool serving)> done);
// As above, but returns the two values in a future.
std::future<std::pair<grpc::Status, bool>> start_health_check(
    const std::shared_ptr<grpc::Channel>& channel, base::DurationMs timeout_ms);

// Client of the standard gRPC health protocol (grpc.health.v1) for one server. It uses its own
// channel and bypasses the circuit breakers. Not thread-safe.
class HealthCheck {
 public:
  // `address` is HOST:PORT. With mutual TLS, the server's certificate must name `role`, the kind of
  // process, such as "fraud".
  HealthCheck(const std::string& role, std::string address, const base::Clock& clock);
  ~HealthCheck();
  HealthCheck(const HealthCheck&) = delete;
  HealthCheck& operator=(const HealthCheck&) = delete;

  // Blocks until `deadline` at most. Returns OK if the server is SERVING, DEADLINE_EXCEEDED on a
  // timeout, UNAVAILABLE on any other call failure and FAILED_PRECONDITION if it is not serving.
  // Error messages include the address.
  absl::Status check(base::Deadline deadline) { return start(deadline).get(); }
  // Like check(), but only the result's get() blocks. This object must outlive that call.
  std::future<absl::Status> start(base::Deadline deadline);

 private:
  class Impl;
  const std::unique_ptr<Impl> impl_;
};

}  // namespace bookstore::rpc
