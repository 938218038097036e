#pragma once

#include <cstdint>
#include <string>

#include "order_executor/coordinator/rpc_participants.h"
#include "order_executor/server/node.h"
#include "order_executor/transport/grpc_transport.h"
#include "process/process.h"

namespace bookstore::order_executor {

// What the process can be told on its command line.
struct Options {
  void declare(process::Process& process);
  // Once the command line is read.
  Node::Config node() const;

  // Where the other members are and how they reach us; InvalidArgument for what names nobody.
  absl::StatusOr<RpcPeers::Config> group(const std::string& listen) const;

  std::string database, data;
  RpcParticipants::Config peers;

 private:
  int64_t member_ = 1;
  std::string group_ = "bookstore", address_, members_;
  bool joins_ = false;
  int64_t queue_ = 0, executing_ = 0, snapshot_every_ = 10'000, disk_reserve_mib_ = 64;
  int64_t hold_format_ = 0;
};

}  // namespace bookstore::order_executor
