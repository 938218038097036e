#pragma once

#include <span>
#include <string>
#include <string_view>

#include "absl/status/status.h"

namespace grpc {
class AuthContext;
class ChannelArguments;
}  // namespace grpc

// What certificates say of who is at the other end. Private to rpc.
namespace bookstore::rpc {

// PermissionDenied `wrong_role` unless the caller's certificate names one of these roles.
absl::Status check_caller(const grpc::AuthContext& caller, const std::string& method,
                          std::span<const std::string_view> roles);

// A channel with these connects only to who has the role, whatever the address.
void expect_role(std::string_view role, grpc::ChannelArguments& arguments);

}  // namespace bookstore::rpc
