#pragma once

namespace bookstore::contracts {

// Describes a unary RPC by name, request type and reply type, so that clients and servers are
// type-checked at compile time. `service` is the fully qualified protobuf name. methods_test.cc
// checks the names against the protobuf descriptors, and rpc::Server checks them again when a
// handler is registered.
template <class RequestT, class ReplyT>
struct Method {
  using Request = RequestT;
  using Reply = ReplyT;
  const char* service;
  const char* name;
};

}  // namespace bookstore::contracts
