#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "absl/status/status.h"

namespace grpc {
class ChannelCredentials;
class ServerCredentials;
}  // namespace grpc

namespace bookstore::rpc {

// Transport security for gRPC clients and servers: either plaintext, by default restricted to this
// host, or mutual TLS with certificates from the platform's own certificate authority. Immutable
// and thread-safe.
class Transport {
 public:
  enum class Plaintext { kOnThisMachine, kEverywhere };
  // Paths of PEM files. The key and the certificate may share a file, to be replaced atomically.
  struct Files {
    // Certificates of the trusted certificate authorities.
    std::string authorities;
    std::string certificate;
    std::string key;
  };
  // Selects plaintext. If `sockets` names a folder, the address 127.0.0.1:PORT stands for the Unix
  // socket PORT/grpc in it, and no TCP port is used. The folder's permissions control access.
  explicit Transport(Plaintext plaintext, std::string sockets = "");
  // Selects mutual TLS. New connections use replaced files within two seconds.
  explicit Transport(const Files& files);
  ~Transport();
  Transport(const Transport&) = delete;
  Transport& operator=(const Transport&) = delete;

  // The process-wide transport, initially host-only plaintext. It is the default of every client
  // and server, so none can be left unencrypted by mistake. Call use() before creating any of them.
  static std::shared_ptr<const Transport> of_process();
  static void use(std::shared_ptr<const Transport> transport);

  bool encrypted() const { return channel_ != nullptr; }
  // Returns FailedPrecondition, with the remedy, if calling or listening on `address` (HOST:PORT)
  // would send plaintext off this host without permission.
  absl::Status allows(std::string_view address) const;

  // Returns what to listen on or connect to for `address`: "unix:PATH" or `address` itself.
  std::string target(const std::string& address) const;

  // The functions below are internal to rpc.
  std::shared_ptr<grpc::ChannelCredentials> for_channel() const;
  std::shared_ptr<grpc::ServerCredentials> for_server() const;

 private:
  const Plaintext plaintext_ = Plaintext::kOnThisMachine;
  const std::string sockets_;
  std::shared_ptr<grpc::ChannelCredentials> channel_;  // Null for plaintext.
  std::shared_ptr<grpc::ServerCredentials> server_;
};

// Disables gRPC's own log unless GRPC_VERBOSITY is set. gRPC logs every failed connect and bind,
// which this project reports as statuses and logs once where they are handled. Also disables absl's
// deadlock detection. Idempotent and thread-safe.
void silence_grpc_log();

}  // namespace bookstore::rpc
