#include "rpc/connection/channel.h"

#include <grpcpp/create_channel.h>
#include <grpcpp/security/credentials.h>
#include <grpcpp/support/channel_arguments.h>

#include <string_view>
#include <utility>

#include "base/ip_address.h"
#include "rpc/caller.h"
#include "rpc/transport.h"
#include "telemetry/throttle.h"

namespace bookstore::rpc {
namespace {

constexpr int kResolveIntervalMs = 1'000;
// A connection is replaced after this many consecutive timeouts and this long without a response.
constexpr int kTimeoutsBeforeReplacement = 2;
constexpr base::DurationMs kUnresponsiveMs = 2'000;
// Limits the additional handshakes at an overloaded server, and lets each attempt run to its end.
constexpr base::DurationMs kReplacementIntervalMs = kClientHandshakeMs + 1'000;
constexpr base::DurationMs kReplacedLogIntervalMs = 60'000;  // Log throttle, per address.

bool has_host_name(std::string_view address) {
  return !address.starts_with("unix:") && !address.starts_with('[') &&
         !base::IpAddress::parse(address.substr(0, address.rfind(':')));
}

bool in_state(grpc::Channel& channel, grpc_connectivity_state state) {
  return channel.GetState(/*try_to_connect=*/false) == state;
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

Channel::Channel(Config config, const base::Clock& clock)
    : config_(std::move(config)),
      is_name_(has_host_name(config_.address)),
      clock_(clock),
      current_(create()),
      created_ms_(clock.steady_ms()) {}

std::shared_ptr<grpc::Channel> Channel::create() const {
  silence_grpc_log();
  grpc::ChannelArguments arguments;
  // Client retries instead: it counts attempts, records their events and respects the deadline.
  arguments.SetInt(GRPC_ARG_ENABLE_RETRIES, 0);
  arguments.SetInt(GRPC_ARG_ENABLE_CHANNELZ, 0);    // Per-call statistics that are never read.
  arguments.SetInt(GRPC_ARG_ENABLE_HTTP_PROXY, 0);  // `https_proxy` is meant for outside hosts.
  arguments.SetInt(GRPC_ARG_INITIAL_RECONNECT_BACKOFF_MS, 50);
  // Despite its name, this argument is the timeout of one connection attempt.
  arguments.SetInt(GRPC_ARG_MIN_RECONNECT_BACKOFF_MS, kClientHandshakeMs);
  arguments.SetInt(GRPC_ARG_MAX_RECONNECT_BACKOFF_MS, static_cast<int>(config_.reconnect_max_ms));
  // Re-resolve names quickly to find a server with a new address. gRPC's default is 30 s.
  arguments.SetInt(GRPC_ARG_DNS_MIN_TIME_BETWEEN_RESOLUTIONS_MS, kResolveIntervalMs);
  // With the global pool, a new channel would share the connection that it is meant to replace.
  arguments.SetInt(GRPC_ARG_USE_LOCAL_SUBCHANNEL_POOL, 1);
  arguments.SetInt(GRPC_ARG_KEEPALIVE_TIME_MS, kClientKeepaliveIntervalMs);
  arguments.SetInt(GRPC_ARG_KEEPALIVE_TIMEOUT_MS, kClientKeepaliveTimeoutMs);
  arguments.SetInt(kPingTimeoutArgument, kClientKeepaliveTimeoutMs);
  // Also ping an idle connection, such as one behind an open circuit breaker, without a limit.
  arguments.SetInt(GRPC_ARG_KEEPALIVE_PERMIT_WITHOUT_CALLS, 1);
  arguments.SetInt(GRPC_ARG_HTTP2_MAX_PINGS_WITHOUT_DATA, 0);
  const Transport& transport = *config_.transport;
  if (transport.encrypted()) expect_role(config_.role, arguments);
  return grpc::CreateCustomChannel(transport.target(config_.address), transport.for_channel(),
                                   arguments);
}

std::shared_ptr<grpc::Channel> Channel::get() {
  maintain();
  const std::lock_guard lock(mutex_);
  keep_callback_threads(current_);
  return current_;
}

void Channel::maintain() {
  std::shared_ptr<grpc::Channel> unused;  // Destroyed after the lock is released.
  const std::lock_guard lock(mutex_);
  unused = replace_if_due_locked();
}

std::shared_ptr<grpc::Channel> Channel::replace_if_due_locked() {
  const base::SteadyMs now_ms = clock_.steady_ms();
  const bool unresponsive =
      timeouts_ >= kTimeoutsBeforeReplacement && now_ms - first_timeout_ms_ >= kUnresponsiveMs;
  if (!unresponsive && (!is_name_ || in_state(*current_, GRPC_CHANNEL_READY)))
    return std::exchange(next_, nullptr);
  if (next_ && in_state(*next_, GRPC_CHANNEL_READY)) {
    telemetry::Throttle("connection_replaced", config_.address, kReplacedLogIntervalMs)
        .log(telemetry::Level::kInfo,
             {{"address", config_.address}, {"timeouts", std::to_string(timeouts_)}});
    timeouts_ = 0;
    return std::exchange(current_, std::exchange(next_, nullptr));
  }
  if (now_ms - created_ms_ < kReplacementIntervalMs) return nullptr;
  created_ms_ = now_ms;
  const std::shared_ptr<grpc::Channel> created = create();
  created->GetState(/*try_to_connect=*/true);
  if (!in_state(*current_, GRPC_CHANNEL_IDLE)) return std::exchange(next_, created);
  // The next call has to wait for a connection in any case, so it uses the new address.
  timeouts_ = 0;
  return std::exchange(current_, created);
}

void Channel::record(const grpc::Status& status) {
  if (status.error_code() == grpc::StatusCode::CANCELLED) return;
  const std::lock_guard lock(mutex_);
  if (status.error_code() != grpc::StatusCode::DEADLINE_EXCEEDED ||
      !in_state(*current_, GRPC_CHANNEL_READY)) {
    timeouts_ = 0;
  } else if (timeouts_++ == 0) {
    first_timeout_ms_ = clock_.steady_ms();
  }
}

bool Channel::connect() {
  maintain();
  const std::lock_guard lock(mutex_);
  return current_->GetState(/*try_to_connect=*/true) == GRPC_CHANNEL_READY;
}

bool Channel::connected() const {
  const std::lock_guard lock(mutex_);
  return in_state(*current_, GRPC_CHANNEL_READY);
}

}  // namespace bookstore::rpc
