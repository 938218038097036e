#include "rpc/instance.h"

#include <grpcpp/create_channel.h>
#include <grpcpp/security/credentials.h>
#include <grpcpp/support/channel_arguments.h>

#include <optional>

#include "absl/strings/str_cat.h"
#include "base/check.h"
#include "base/status.h"
#include "rpc/caller.h"
#include "rpc/grpc_logging.h"
#include "rpc/load_balancer.h"
#include "telemetry/log.h"

namespace bookstore::rpc {
namespace {

constexpr int kResolveIntervalMs = 1'000;
// Timeout of one connection attempt: three round trips on a busy host. With a shorter timeout,
// abandoned handshakes add load to a slow server, which then never becomes reachable. A process
// that is down refuses the connection at once.
constexpr int kHandshakeMs = 2'000;

std::shared_ptr<grpc::Channel> make_channel(const Client::Config& config,
                                            const std::string& address) {
  const auto reconnect_ms = static_cast<int>(config.reconnect_max_ms);
  silence_grpc_log();
  grpc::ChannelArguments arguments;
  // Client retries instead: it counts attempts, records their events and respects the deadline.
  arguments.SetInt(GRPC_ARG_ENABLE_RETRIES, 0);
  arguments.SetInt(GRPC_ARG_ENABLE_CHANNELZ, 0);  // Per-call statistics that are never read.
  arguments.SetInt(GRPC_ARG_INITIAL_RECONNECT_BACKOFF_MS, 50);
  // Despite its name, this argument is the timeout of one connection attempt.
  arguments.SetInt(GRPC_ARG_MIN_RECONNECT_BACKOFF_MS, kHandshakeMs);
  arguments.SetInt(GRPC_ARG_MAX_RECONNECT_BACKOFF_MS, reconnect_ms);
  // Re-resolve names quickly to find a server with a new address. gRPC's default is 30 s.
  arguments.SetInt(GRPC_ARG_DNS_MIN_TIME_BETWEEN_RESOLUTIONS_MS, kResolveIntervalMs);
  if (config.transport->encrypted())
    expect_role(config.role.empty() ? config.peer : config.role, arguments);
  return grpc::CreateCustomChannel(config.transport->target(address),
                                   config.transport->for_channel(), arguments);
}

std::vector<Client::Peer> peers_of(const Client::Config& config) {
  BOOKSTORE_CHECK(!config.addresses.empty(), config.peer);
  if (config.addresses.size() == 1) return {{config.peer, config.addresses[0]}};
  std::vector<Client::Peer> peers;
  for (const std::string& address : config.addresses)
    peers.push_back({absl::StrCat(config.peer, "-", peers.size() + 1), address});
  return peers;
}

// gRPC 1.51 stops its callback threads when the last channel that made a call is destroyed. If that
// happens on one of those threads, the thread joins itself and aborts the process
// (grpc_cq_internal_unref). The first channel that makes a call is therefore leaked. The pointer is
// volatile so that it is not optimised away and LeakSanitizer still finds it.
void keep_callback_threads(const std::shared_ptr<grpc::Channel>& channel) {
  static std::shared_ptr<grpc::Channel>* volatile leaked =
      new std::shared_ptr<grpc::Channel>(channel);
  static_cast<void>(leaked);
}

}  // namespace

Instance::Instance(const Client::Config& client, const Client::Peer& peer, const base::Clock& clock,
                   base::Random& random)
    : peer_(peer),
      allowed_(client.transport->allows(peer.address)),
      clock_(clock),
      guards_(client, peer, clock, random),
      channel_(make_channel(client, peer.address)),
      stub_(channel_) {
  if (allowed_.ok()) return;
  telemetry::log(telemetry::Level::kError, "peer_plaintext_forbidden",
                 {{"peer", peer_.name}, {"reason", base::str(allowed_.message())}});
}

grpc::GenericStub& Instance::stub() {
  keep_callback_threads(channel_);
  return stub_;
}

void Instance::update_reachability(const absl::Status& status) {
  if (absl::IsCancelled(status)) return;  // A local cancellation is no evidence of reachability.
  const bool reachable =
      status.ok() || channel_->GetState(/*try_to_connect=*/false) == GRPC_CHANNEL_READY;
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
