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

constexpr int kNameAgainMs = 1'000;
// One attempt to connect: three round trips, and a busy machine. Who is given up sooner than he can
// answer has the more to do the more often he is asked, and is never reached again. A process that
// is gone refuses at once.
constexpr int kHandshakeMs = 2'000;

std::shared_ptr<grpc::Channel> make_channel(const Client::Config& config,
                                            const std::string& address) {
  const auto reconnect_ms = static_cast<int>(config.reconnect_max_ms);
  silence_grpc_log();
  grpc::ChannelArguments arguments;
  arguments.SetInt(GRPC_ARG_ENABLE_RETRIES, 0);   // ours count, tick and respect the deadline
  arguments.SetInt(GRPC_ARG_ENABLE_CHANNELZ, 0);  // books about each call that nobody reads
  arguments.SetInt(GRPC_ARG_INITIAL_RECONNECT_BACKOFF_MS, 50);
  // How long one attempt may take, despite its name.
  arguments.SetInt(GRPC_ARG_MIN_RECONNECT_BACKOFF_MS, kHandshakeMs);
  arguments.SetInt(GRPC_ARG_MAX_RECONNECT_BACKOFF_MS, reconnect_ms);
  // Whoever has moved is found where its name leads now; by itself gRPC waits half a minute.
  arguments.SetInt(GRPC_ARG_DNS_MIN_TIME_BETWEEN_RESOLUTIONS_MS, kNameAgainMs);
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

// gRPC 1.51 ends its callback threads with the last channel that made a call. When one of those
// threads itself lets go of it, it joins itself and aborts the process (grpc_cq_internal_unref).
// So the first channel that makes a call is kept until the process ends. Volatile, so that the
// pointer stays where the leak sanitizer finds it.
void keep_callback_threads(const std::shared_ptr<grpc::Channel>& channel) {
  static std::shared_ptr<grpc::Channel>* volatile kept =
      new std::shared_ptr<grpc::Channel>(channel);
  static_cast<void>(kept);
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
  telemetry::log(telemetry::Level::kError, "peer_not_called",
                 {{"peer", peer_.name}, {"reason", base::str(allowed_.message())}});
}

grpc::GenericStub& Instance::stub() {
  keep_callback_threads(channel_);
  return stub_;
}

void Instance::note(const absl::Status& status) {
  if (absl::IsCancelled(status)) return;  // by us, before anybody could answer
  const bool there =
      status.ok() || channel_->GetState(/*try_to_connect=*/false) == GRPC_CHANNEL_READY;
  base::SteadyMs lost_at_ms = lost_at_ms_;
  if (there == (lost_at_ms == 0)) return;
  const base::SteadyMs now_ms = clock_.steady_ms();
  if (!lost_at_ms_.compare_exchange_strong(lost_at_ms, there ? 0 : now_ms)) return;
  if (there) {
    telemetry::log(telemetry::Level::kInfo, "peer_back",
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

Instance& Instances::choose(resilience::Work work, const Instance* but_not) {
  if (all_.size() == 1) return all_.front();
  const base::SteadyMs now_ms = clock_.steady_ms();
  std::vector<Candidate> candidates;
  std::optional<size_t> excepted;
  for (size_t at = 0; at < all_.size(); ++at) {
    candidates.push_back({.lets_pass = all_[at].guards().lets_pass(work, now_ms),
                          .under_way = all_[at].tally.under_way});
    if (&all_[at] == but_not) excepted = at;
  }
  return all_[rpc::choose(candidates, excepted, random_)];
}

}  // namespace bookstore::rpc
