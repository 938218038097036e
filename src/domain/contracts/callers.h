#pragma once

#include <array>
#include <span>
#include <string>
#include <string_view>

// Who may call what, between processes with certificates. A role is what a process is to the
// others, and its certificate says it.
namespace bookstore::contracts {

// `operator` is who starts a platform and looks after its group: the supervisor, bookstorectl.
inline constexpr std::array<std::string_view, 8> kRoles = {
    "orchestrator", "verification", "fraud",    "suggestions",
    "inventory",    "payment",      "executor", "operator"};

// The DNS name in the certificate of whoever has the role: "executor.bookstore.internal".
std::string certificate_name(std::string_view role);
// The role that a name stands for; empty for any other name.
std::string_view role_of(std::string_view certificate_name);

// The roles that may call a method. CHECKs that the service is known: a new one says who may call
// it before it can be served.
std::span<const std::string_view> callers(std::string_view service, std::string_view method);

}  // namespace bookstore::contracts
