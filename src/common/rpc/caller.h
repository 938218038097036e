#pragma once

#include <span>
#include <string>
#include <string_view>

#include "absl/status/status.h"

namespace grpc {
class AuthContext;
class ChannelArguments;
}  // namespace grpc

// Role checks based on mutual TLS certificates. A role is the kind of process that a certificate
// identifies, such as "fraud" (src/common/contracts/callers.h). Internal to rpc.
namespace bookstore::rpc {

// Returns PermissionDenied `wrong_role` unless the caller's certificate names one of `roles`.
absl::Status check_caller(const grpc::AuthContext& caller, const std::string& method,
                          std::span<const std::string_view> roles);

// Sets up `arguments` so that the channel accepts only a server certificate for `role`, regardless
// of the address.
void expect_role(std::string_view role, grpc::ChannelArguments& arguments);

}  // namespace bookstore::rpc
