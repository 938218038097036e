#pragma once

#include <span>
#include <string_view>

#include "failure_policy/traffic_class.h"

namespace bookstore::contracts {

// Describes a unary RPC, so that clients and servers are type-checked at compile time and apply the
// same policy. The constants are generated from proto/ (see methods.h), and everything that they
// point to is static.
template <class RequestT, class ReplyT>
struct Method {
  using Request = RequestT;
  using Reply = ReplyT;
  const char* service;  // The fully qualified protobuf name.
  const char* name;
  failure_policy::TrafficClass traffic_class = failure_policy::TrafficClass::kBackground;
  // The roles that may call it under mutual TLS (callers.h). If empty, every caller is rejected.
  std::span<const std::string_view> callers = {};
};

}  // namespace bookstore::contracts
