#pragma once

#include <cstdint>
#include <string>

#include "order_executor/coordinator/rpc_participants.h"
#include "order_executor/server/node.h"
#include "order_executor/transport/grpc_transport.h"
#include "process/process.h"

namespace bookstore::order_executor {

// The command-line options of the order executor.
struct Options {
  // Registers the options with `process`, which parses them into this object.
  void declare(process::Process& process);
  // Returns the node configuration, without a database. Call it after the command line has been
  // parsed. Returns an error if the options contradict each other.
  absl::StatusOr<Node::Config> node(const GrpcTransport::Config& cluster) const;

  // Returns the transport configuration. `listen` is the advertised address unless --address is
  // set. Returns an error if a --members item is malformed or its address is not allowed.
  absl::StatusOr<GrpcTransport::Config> transport_config(const std::string& listen) const;

  // PostgreSQL URL; directory of the write-ahead log
  std::string database, data;
  bool benchmark = false;  // run without a database

  // Addresses of inventory and payment.
  RpcParticipants::Config participants;

 private:
  int64_t member_ = 1, bootstrap_expect_ = 0;
  std::string cluster_ = "bookstore", address_, members_;
  bool joins_ = false;
  int64_t queue_ = 0, executing_ = 0, snapshot_every_ = 10'000, disk_reserve_mib_ = 64;
  int64_t hold_format_ = 0;
  base::DurationMs election_timeout_ms_ = 300;
};

}  // namespace bookstore::order_executor
