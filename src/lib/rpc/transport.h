#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/status.h"

namespace grpc {
class ChannelCredentials;
class ServerCredentials;
}  // namespace grpc

namespace bookstore::rpc {

// How a process speaks with the others: in plaintext, which stays on this machine unless somebody
// said otherwise, or by mutual TLS, where both sides show a certificate of the shop's own
// authority. Immutable; any thread.
class Transport {
 public:
  enum class Plaintext { kOnThisMachine, kEverywhere };
  // PEM. The key and its certificate may be one file, which can then be replaced in one step.
  struct Files {
    std::string authorities;
    std::string certificate;
    std::string key;
  };
  // `neighbours`: HOST:PORT of servers that are called at their unix_socket().
  explicit Transport(Plaintext plaintext, std::vector<std::string> neighbours = {});
  // Files that are replaced are taken up within two seconds, by new connections.
  explicit Transport(const Files& files);
  ~Transport();
  Transport(const Transport&) = delete;
  Transport& operator=(const Transport&) = delete;

  // The process's own, which whatever is given no other uses: nobody can forget to encrypt. At
  // first plaintext on this machine. use() comes before the first client and server.
  static std::shared_ptr<const Transport> of_process();
  static void use(std::shared_ptr<const Transport> transport);

  bool encrypted() const { return channel_ != nullptr; }
  // FailedPrecondition, with what to do, for plaintext to or at HOST:PORT that is not this
  // machine's own.
  absl::Status allows(std::string_view address) const;

  // What gRPC is given. Private to rpc.
  // Where the server at this loopback address listens besides; empty: nowhere. The name is abstract
  // (unix(7)): like the port it ends with its process and belongs to a network namespace.
  std::string unix_socket(std::string_view address) const;
  std::string target(const std::string& address) const;
  std::shared_ptr<grpc::ChannelCredentials> for_channel() const;
  std::shared_ptr<grpc::ServerCredentials> for_server() const;

 private:
  const Plaintext plaintext_ = Plaintext::kOnThisMachine;
  const std::vector<std::string> neighbours_;
  std::shared_ptr<grpc::ChannelCredentials> channel_;  // null: plaintext
  std::shared_ptr<grpc::ServerCredentials> server_;
};

}  // namespace bookstore::rpc
