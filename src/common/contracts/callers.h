#pragma once

#include <array>
#include <string>
#include <string_view>

// RPC authorisation for mutual TLS. Each process has a role, which is encoded in the DNS name of
// its certificate, and each method's policy in proto/ lists the roles that may call it. All
// functions are thread-safe.
namespace bookstore::contracts {

// All roles. `operator` is the role of the process supervisor and of the commands, which use it to
// check readiness and manage the executor cluster.
inline constexpr std::array<std::string_view, 8> kRoles = {
    "orchestrator", "verification", "fraud",    "suggestions",
    "inventory",    "payment",      "executor", "operator"};

// Returns the DNS name in the certificate of a role, such as "executor.bookstore.internal".
std::string certificate_name(std::string_view role);
// Returns the role for a certificate's DNS name, or an empty string if the name is unknown.
std::string_view role_of(std::string_view certificate_name);

}  // namespace bookstore::contracts
