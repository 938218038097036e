#pragma once

#include <optional>
#include <string>

#include "bench/load/load_generator.h"
#include "platform/os/fd.h"

namespace bookstore::bench {

// The parts of an HTTP response that the load generator needs. The rest is not parsed, to keep the
// generator cheap.
struct LoadResponse {
  int status = 0;
  std::string order_id;  // Set for a 2xx response.
  std::string code;      // Problem code of an error response.
  bool closing = false;  // The server closes the connection after this response.
};
// Removes the first complete response from `bytes` and returns it, or returns nullopt if it is
// still incomplete. Returns DataLoss unless the data is HTTP/1.1 with a Content-Length of at most 1
// MiB.
absl::StatusOr<std::optional<LoadResponse>> consume_response(std::string& bytes);

// A non-blocking HTTP keep-alive connection of the load generator, with at most one request in
// flight. The caller polls fd() with edge-triggered epoll in both directions and must discard the
// connection after any error. Not thread-safe.
class LoadConnection {
 public:
  // Starts connecting. The host must be a numeric IPv4 address.
  static absl::StatusOr<LoadConnection> open(const platform::Address& orchestrator);

  int fd() const { return socket_.get(); }
  // Queues `request`; advance() writes it.
  void send(std::string request) { unsent_ = std::move(request); }
  // Writes and reads as much as possible without blocking. Returns the response once it is
  // complete, and nullopt before that.
  absl::StatusOr<std::optional<LoadResponse>> advance();

 private:
  explicit LoadConnection(platform::Fd socket) : socket_(std::move(socket)) {}
  absl::Status flush();

  platform::Fd socket_;
  std::string unsent_;
  std::string received_;
};

}  // namespace bookstore::bench
