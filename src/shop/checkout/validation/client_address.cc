#include "checkout/validation/client_address.h"

#include <string>

#include "telemetry/throttle.h"

namespace bookstore::checkout {
namespace {

constexpr char kNoClientAddress[] = "no_client_address";
constexpr char kNoClientAddressReason[] =
    "recent checkouts came from a local or private address, so the limits against card testing did "
    "not apply to them. Behind a reverse proxy, set "
    "X-Forwarded-For there and name the proxy with --trusted-proxy (docs/security.md)";

bool is_loopback_client(std::string_view client_ip) {
  const auto address = base::IpAddress::parse(client_ip);
  return address && (address == base::IpAddress::parse("::1") ||
                     address->network(8) == base::IpAddress::parse("127.0.0.0"));
}

}  // namespace

std::optional<base::IpAddress> client_network(std::string_view client_ip) {
  const auto address = base::IpAddress::parse(client_ip);
  if (!address || address->is_local()) return std::nullopt;
  return address->is_ipv4() ? *address : address->network(64);
}

void MissingAddressWarning::record(std::string_view client_ip) {
  if (is_trial_ && is_loopback_client(client_ip)) return;
  until_ms_ = clock_.steady_ms() + kDurationMs;
  telemetry::Throttle(kNoClientAddress, "", kDurationMs)
      .log(telemetry::Level::kWarning,
           {{"client", std::string(client_ip)}, {"reason", kNoClientAddressReason}});
}

base::HealthIssue MissingAddressWarning::issue() const {
  if (clock_.steady_ms() >= until_ms_) return {};
  return {kNoClientAddress, kNoClientAddressReason};
}

}  // namespace bookstore::checkout
