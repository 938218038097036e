#include "http/trusted_proxies.h"

#include <algorithm>

#include "http/address.h"

namespace bookstore::http {
namespace {

constexpr std::string_view kLoopback = "127.0.0.0/8,::1";
// Longer than any real proxy chain. Hops further to the left are ignored.
constexpr size_t kMaxHops = 32;

std::string_view trimmed(std::string_view text) {
  const size_t first = text.find_first_not_of(" \t");
  if (first == std::string_view::npos) return {};
  return text.substr(first, text.find_last_not_of(" \t") - first + 1);
}

// Returns the host of one hop without its port, or an empty string if the hop is malformed.
std::string hop_host(std::string_view hop) {
  hop = trimmed(hop);
  if (base::IpAddress::parse(hop)) return std::string(hop);
  if (hop.starts_with('[') && hop.ends_with(']')) return std::string(hop.substr(1, hop.size() - 2));
  const auto address = parse_address(hop);
  return address ? address->host : std::string();
}

// Returns the hops of all X-Forwarded-For headers, from right to left.
std::vector<std::string> hops_from_the_right(const Headers& headers) {
  std::string list;
  for (const auto& [name, value] : headers) {
    if (!header_names_equal(name, "x-forwarded-for")) continue;
    if (!list.empty()) list += ',';
    list += value;
  }
  std::vector<std::string> hops;
  std::string_view rest = list;
  while (!rest.empty() && hops.size() < kMaxHops) {
    const size_t comma = rest.rfind(',');
    hops.push_back(hop_host(comma == std::string_view::npos ? rest : rest.substr(comma + 1)));
    rest = comma == std::string_view::npos ? std::string_view() : rest.substr(0, comma);
  }
  return hops;
}

}  // namespace

base::IpAddress client_network(const base::IpAddress& address) {
  return address.is_ipv4() ? address : address.network(64);
}

bool is_loopback(const base::IpAddress& address) {
  static const TrustedProxies& loopback = *new TrustedProxies();
  return loopback.trusts(address);
}

TrustedProxies::TrustedProxies() : TrustedProxies(*parse(kLoopback)) {}

std::optional<TrustedProxies> TrustedProxies::parse(std::string_view list) {
  std::vector<base::IpNetwork> networks;
  while (!list.empty()) {
    const size_t comma = list.find(',');
    const auto network = base::IpNetwork::parse(trimmed(list.substr(0, comma)));
    if (!network) return std::nullopt;
    networks.push_back(*network);
    if (comma == std::string_view::npos) break;
    list.remove_prefix(comma + 1);
    if (list.empty()) return std::nullopt;
  }
  return TrustedProxies(std::move(networks));
}

bool TrustedProxies::trusts(const base::IpAddress& address) const {
  return std::any_of(networks_.begin(), networks_.end(),
                     [&](const base::IpNetwork& network) { return network.contains(address); });
}

std::string TrustedProxies::client_address(const Request& request) const {
  std::string client = request.remote_address;
  const auto peer = base::IpAddress::parse(client);
  if (!peer || !trusts(*peer)) return client;
  for (std::string& hop : hops_from_the_right(request.headers)) {
    const auto address = base::IpAddress::parse(hop);
    if (!address) break;
    client = std::move(hop);
    if (!trusts(*address)) break;
  }
  return client;
}

bool TrustedProxies::is_https(const Request& request) const {
  const auto peer = base::IpAddress::parse(request.remote_address);
  return peer && trusts(*peer) && request.header("X-Forwarded-Proto").starts_with("https");
}

}  // namespace bookstore::http
