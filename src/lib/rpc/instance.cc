#include "rpc/instance.h"

#include <optional>

#include "absl/strings/str_cat.h"
#include "base/check.h"
#include "base/status.h"
#include "rpc/load_balancer.h"
#include "telemetry/log.h"

namespace bookstore::rpc {
namespace {

std::vector<Client::Peer> peers_of(const Client::Config& config) {
  BOOKSTORE_CHECK(!config.addresses.empty(), config.peer);
  if (config.addresses.size() == 1) return {{config.peer, config.addresses[0]}};
  std::vector<Client::Peer> peers;
  for (const std::string& address : config.addresses)
    peers.push_back({absl::StrCat(config.peer, "-", peers.size() + 1), address});
  return peers;
}

}  // namespace

Instance::Instance(const Client::Config& client, const Client::Peer& peer, const base::Clock& clock,
                   base::Random& random)
    : peer_(peer),
      allowed_(client.transport->allows(peer.address)),
      clock_(clock),
      guards_(client, peer, clock, random),
      channel_({.address = peer.address,
                .role = client.role.empty() ? client.peer : client.role,
                .reconnect_max_ms = client.reconnect_max_ms,
                .transport = client.transport},
               clock) {
  if (allowed_.ok()) return;
  telemetry::log(telemetry::Level::kError, "peer_plaintext_forbidden",
                 {{"peer", peer_.name}, {"reason", base::str(allowed_.message())}});
}

void Instance::update_reachability(const absl::Status& status) {
  if (absl::IsCancelled(status)) return;  // A local cancellation is no evidence of reachability.
  const bool reachable = status.ok() || channel_.connected();
  base::SteadyMs lost_at_ms = lost_at_ms_;
  if (reachable == (lost_at_ms == 0)) return;
  const base::SteadyMs now_ms = clock_.steady_ms();
  if (!lost_at_ms_.compare_exchange_strong(lost_at_ms, reachable ? 0 : now_ms)) return;
  if (reachable) {
    telemetry::log(telemetry::Level::kInfo, "peer_recovered",
                   {{"peer", peer_.name},
                    {"address", peer_.address},
                    {"down_ms", std::to_string(now_ms - lost_at_ms)}});
  } else {
    telemetry::log(
        telemetry::Level::kWarning, "peer_unreachable",
        {{"peer", peer_.name}, {"address", peer_.address}, {"error", base::describe(status)}});
  }
}

Instances::Instances(const Client::Config& client, const base::Clock& clock, base::Random& random)
    : peers_(peers_of(client)), clock_(clock), random_(random) {
  for (const Client::Peer& peer : peers_) all_.emplace_back(client, peer, clock, random);
}

Instance* Instances::find(std::string_view address) {
  for (Instance& instance : all_) {
    if (instance.address() == address) return &instance;
  }
  return nullptr;
}

Instance& Instances::choose(resilience::TrafficClass traffic_class, const Instance* avoid) {
  if (all_.size() == 1) return all_.front();
  const base::SteadyMs now_ms = clock_.steady_ms();
  std::vector<Candidate> candidates;
  std::optional<size_t> avoided;
  for (size_t index = 0; index < all_.size(); ++index) {
    candidates.push_back({.would_admit = all_[index].guards().would_admit(traffic_class, now_ms),
                          .in_flight = all_[index].counters.in_flight});
    if (&all_[index] == avoid) avoided = index;
  }
  return all_[rpc::choose(candidates, avoided, random_)];
}

}  // namespace bookstore::rpc
