#include "rpc/caller.h"

#include <grpc/grpc_security_constants.h>
#include <grpcpp/security/auth_context.h>
#include <grpcpp/support/channel_arguments.h>

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "base/clock.h"
#include "base/status.h"
#include "contracts/callers.h"
#include "rpc/call_context.h"
#include "telemetry/throttle.h"

namespace bookstore::rpc {
namespace {

constexpr base::DurationMs kRejectedLogIntervalMs = 5'000;  // Log throttle, per method.

}  // namespace

absl::Status check_caller(const grpc::AuthContext& caller, const std::string& method,
                          std::span<const std::string_view> roles) {
  std::string names;
  for (const grpc::string_ref& name : caller.FindPropertyValues(GRPC_PEER_DNS_PROPERTY_NAME)) {
    const std::string_view role = contracts::role_of({name.data(), name.size()});
    if (std::find(roles.begin(), roles.end(), role) != roles.end()) return absl::OkStatus();
    absl::StrAppend(&names, names.empty() ? "" : ",", std::string(name.data(), name.size()));
  }
  telemetry::Throttle("caller_rejected", method, kRejectedLogIntervalMs)
      .log(telemetry::Level::kWarning, {{"method", method}, {"certificate", names}});
  return make_error(absl::StatusCode::kPermissionDenied, "wrong_role",
                    absl::StrCat("the certificate of ", names.empty() ? "an unnamed caller" : names,
                                 " does not allow ", method));
}

void expect_role(std::string_view role, grpc::ChannelArguments& arguments) {
  arguments.SetSslTargetNameOverride(contracts::certificate_name(role));
}

}  // namespace bookstore::rpc
