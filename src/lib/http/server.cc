#include "http/server.h"

#include <pthread.h>

#include <algorithm>
#include <boost/asio/basic_socket_acceptor.hpp>
#include <boost/asio/executor_work_guard.hpp>
#include <condition_variable>
#include <list>
#include <thread>
#include <vector>

#include "absl/strings/str_cat.h"
#include "base/concurrency/liveness.h"
#include "base/status.h"
#include "http/address.h"
#include "http/public_url.h"
#include "http/session.h"
#include "telemetry/descriptors.h"
#include "telemetry/throttle.h"

namespace bookstore::http {
namespace {

using Acceptor = asio::basic_socket_acceptor<Tcp, Executor>;

// Up to this many connections above the limit get a 503. Further ones are closed without a
// response.
constexpr size_t kMaxShedConnections = 64;
// Delay after a failed accept, for example when file descriptors are exhausted.
constexpr base::DurationMs kAcceptRetryMs = 100;
// Connections accepted per round of the event loop. With only one, a new client would wait a whole
// round of all busy connections for each client ahead of it in the backlog.
constexpr int kAcceptBatchMax = 32;
// Throttling window for warnings about connection limits.
constexpr base::DurationMs kLimitLogWindowMs = 5'000;

absl::Status bind_error(const ErrorCode& error, const std::string& listen) {
  if (error == asio::error::address_in_use) {
    return absl::AlreadyExistsError(absl::StrCat("the address ", listen, " is already in use"));
  }
  if (error == asio::error::access_denied) {
    return absl::PermissionDeniedError(absl::StrCat("no permission to listen on ", listen));
  }
  return absl::UnavailableError(absl::StrCat("cannot listen on ", listen, ": ", error.message()));
}

// A listening socket and the timer that delays the retry of a failed accept.
struct Listener {
  explicit Listener(const Executor& executor) : acceptor(executor), retry_timer(executor) {}

  ErrorCode open(const Tcp::endpoint& endpoint, bool reuse_port) {
    ErrorCode error;
    acceptor.open(endpoint.protocol(), error);
    if (!error) acceptor.set_option(Acceptor::reuse_address(true), error);
    if (const int on = 1; !error && reuse_port)
      setsockopt(acceptor.native_handle(), SOL_SOCKET, SO_REUSEPORT, &on, sizeof on);
    if (!error) acceptor.non_blocking(true, error);
    if (!error) acceptor.bind(endpoint, error);
    if (!error) acceptor.listen(asio::socket_base::max_listen_connections, error);
    return error;
  }

  Acceptor acceptor;  // Used only by the HTTP thread after start().
  Timer retry_timer;
};

// Returns true for the bind errors of a host without IPv6 or without its loopback address.
bool is_address_unavailable(const ErrorCode& error) {
  return error == asio::error::address_family_not_supported ||
         error == boost::system::errc::address_not_available;
}

}  // namespace

class Server::Impl : public std::enable_shared_from_this<Impl> {
 public:
  explicit Impl(std::shared_ptr<ServerCore> core)
      : core_(std::move(core)),
        work_(core_->io.get_executor()),
        accept_log_(core_->config.listen) {}

  absl::StatusOr<int> start();
  void disable_keep_alive() {
    core_->post([this] { core_->keep_alive = false; });
  }
  void shutdown(base::Deadline deadline);

 private:
  std::vector<Tcp::endpoint> resolve_endpoints(const Address& address);
  void accept(Listener& listener);
  void on_accept(Listener& listener, const ErrorCode& error, Socket socket);
  void run();
  void open_session(Socket socket);
  bool close_oldest_waiting(const std::optional<base::IpAddress>& peer);
  void close_all_sessions();
  void log_connection_limit();

  const std::shared_ptr<ServerCore> core_;
  asio::executor_work_guard<Executor> work_;
  std::list<Listener> listeners_;  // All use the same port.
  telemetry::AcceptLog accept_log_;
  std::thread thread_;

  std::mutex mutex_;  // Guards finished_.
  std::condition_variable finished_changed_;
  bool finished_ = false;  // The event loop has exited.
};

// Returns the endpoints to bind, or none if the host cannot be resolved. Like browsers, treats
// `localhost` as both loopback addresses regardless of /etc/hosts.
std::vector<Tcp::endpoint> Server::Impl::resolve_endpoints(const Address& address) {
  const auto port = static_cast<uint16_t>(address.port);
  if (address.host == "localhost") {
    return {{asio::ip::address_v4::loopback(), port}, {asio::ip::address_v6::loopback(), port}};
  }
  ErrorCode error;
  asio::ip::basic_resolver<Tcp, Executor> resolver(core_->io.get_executor());
  const auto found =
      resolver.resolve(address.host, std::to_string(port), Tcp::resolver::passive, error);
  if (error || found.empty()) return {};
  return {found.begin()->endpoint()};
}

absl::StatusOr<int> Server::Impl::start() {
  const std::string& listen = core_->config.listen;
  const auto address = parse_address(listen);
  if (!address) return absl::InvalidArgumentError(absl::StrCat("'", listen, "' is not HOST:PORT"));
  const std::vector<Tcp::endpoint> endpoints = resolve_endpoints(*address);
  if (endpoints.empty()) return absl::InvalidArgumentError("unknown host in " + listen);
  uint16_t port = endpoints.front().port();
  for (const Tcp::endpoint& endpoint : endpoints) {
    Listener& listener = listeners_.emplace_back(core_->io.get_executor());
    const ErrorCode error = listener.open({endpoint.address(), port}, core_->config.reuse_port);
    if (error && listeners_.size() > 1 && is_address_unavailable(error)) {
      listeners_.pop_back();
      continue;
    }
    if (error) return bind_error(error, listen);
    ErrorCode ignored;
    port = listener.acceptor.local_endpoint(ignored).port();
  }
  for (Listener& listener : listeners_) accept(listener);
  thread_ = std::thread([this] { run(); });
  return port;
}

void Server::Impl::run() {
  pthread_setname_np(pthread_self(), "http");
  for (base::EventLoopWatch watch("HTTP"); !core_->io.stopped();) {
    watch.ran();
    core_->io.run_for(std::chrono::seconds(1));
  }
  {
    const std::lock_guard lock(core_->mutex);
    core_->stopped = true;
  }
  // Run tasks that were posted after the loop ended but before `stopped` was set. Their sessions
  // are already closed.
  core_->io.restart();
  core_->io.poll();
  const std::lock_guard lock(mutex_);
  finished_ = true;
  finished_changed_.notify_all();
}

void Server::Impl::accept(Listener& listener) {
  listener.acceptor.async_accept(core_->io.get_executor(),
                                 [this, &listener](const ErrorCode& error, Socket socket) {
                                   on_accept(listener, error, std::move(socket));
                                 });
}

void Server::Impl::on_accept(Listener& listener, const ErrorCode& error, Socket socket) {
  if (core_->draining || error == asio::error::operation_aborted) return;
  if (error) {
    accept_log_.failed(error.message(), core_->clock.steady_ms());
    listener.retry_timer.expires_after(std::chrono::milliseconds(kAcceptRetryMs));
    listener.retry_timer.async_wait([this, &listener](const ErrorCode& canceled) {
      if (!canceled) accept(listener);
    });
    return;
  }
  accept_log_.accepted(core_->clock.steady_ms());
  open_session(std::move(socket));
  for (int accepted = 1; accepted < kAcceptBatchMax; ++accepted) {
    ErrorCode failed;
    Socket next = listener.acceptor.accept(core_->io.get_executor(), failed);
    if (failed) break;  // The backlog is empty, or the next async_accept() reports the error.
    open_session(std::move(next));
  }
  accept(listener);
}

// Applies the connection limits. A socket that gets no session is closed on return.
void Server::Impl::open_session(Socket socket) {
  const Config& config = core_->config;
  ErrorCode error;
  const std::string remote_address = socket.remote_endpoint(error).address().to_string();
  if (error) return;  // The peer has reset the connection, and no limit could be applied to it.
  const auto address = base::IpAddress::parse(remote_address).value_or(base::IpAddress());
  const base::IpAddress peer = client_network(address);
  const auto own = core_->sessions_by_peer.find(peer);
  if (config.max_connections_per_peer > 0 && own != core_->sessions_by_peer.end() &&
      own->second >= config.max_connections_per_peer && !config.trusted_proxies.trusts(address)) {
    telemetry::Throttle("peer_connection_limit_reached", config.listen, kLimitLogWindowMs)
        .log(telemetry::Level::kWarning, {{"listen", config.listen}, {"peer", remote_address}});
    if (!close_oldest_waiting(peer)) return;
  }
  const size_t open = core_->sessions.size() - core_->shed_sessions;
  const bool has_room = open < config.max_connections || close_oldest_waiting(std::nullopt);
  if (!has_room) log_connection_limit();
  if (!has_room && core_->shed_sessions >= kMaxShedConnections) return;
  const auto session = std::make_shared<Session>(core_, std::move(socket), remote_address, peer);
  has_room ? session->start() : session->shed();
}

// Logs a throttled warning for a connection that was rejected.
void Server::Impl::log_connection_limit() {
  telemetry::Throttle("connection_limit_reached", core_->config.listen, kLimitLogWindowMs)
      .log(telemetry::Level::kWarning,
           {{"listen", core_->config.listen}, {"open", std::to_string(core_->sessions.size())}});
}

// Closes the connection that has waited longest for its client, among those of `peer` if it is set.
// An honest client sends its request promptly, so its connection is closed last. Returns false if
// there is none.
bool Server::Impl::close_oldest_waiting(const std::optional<base::IpAddress>& peer) {
  Session* oldest = nullptr;
  for (Session* session : core_->sessions) {
    if (!session->waits_for_client() || (peer && session->peer() != *peer)) continue;
    if (oldest == nullptr || session->phase_serial() < oldest->phase_serial()) oldest = session;
  }
  if (oldest != nullptr) oldest->close();
  return oldest != nullptr;
}

void Server::Impl::close_all_sessions() {
  // Iterate over a copy, because close() removes the session from the set.
  const std::vector<Session*> sessions(core_->sessions.begin(), core_->sessions.end());
  const auto in_flight = std::count_if(sessions.begin(), sessions.end(),
                                       [](const Session* session) { return session->handling(); });
  if (in_flight > 0) {
    telemetry::log(telemetry::Level::kWarning, "requests_aborted_at_shutdown",
                   {{"listen", core_->config.listen}, {"in_flight", std::to_string(in_flight)}});
  }
  for (Session* session : sessions) {
    if (core_->sessions.contains(session)) session->close();
  }
}

void Server::Impl::shutdown(base::Deadline deadline) {
  if (!thread_.joinable()) return;
  core_->post([this] {
    core_->draining = true;
    ErrorCode ignored;
    for (Listener& listener : listeners_) {
      listener.acceptor.close(ignored);
      listener.retry_timer.cancel();
    }
    const std::vector<Session*> sessions(core_->sessions.begin(), core_->sessions.end());
    for (Session* session : sessions) {
      if (core_->sessions.contains(session)) session->drain();
    }
    work_.reset();
  });
  {
    std::unique_lock lock(mutex_);
    const auto remaining = std::chrono::milliseconds(deadline.remaining_ms(core_->clock));
    if (!finished_changed_.wait_for(lock, remaining, [this] { return finished_; })) {
      core_->post([this] { close_all_sessions(); });
    }
  }
  thread_.join();
}

// The override is called before the request is routed, so it needs its own local_path().
static Server::Config with_local_paths(Server::Config config, const Router& router) {
  if (!config.body_limit_override) return config;
  config.body_limit_override = [rule = config.body_limit_override, base_path = config.base_path,
                                &router](Request request) {
    request.path = local_path(router, base_path, request.path);
    return rule(request);
  };
  return config;
}

Server::Server(Config config, const Router& router, const base::Clock& clock, base::Random& random,
               telemetry::Registry* metrics)
    : impl_(std::make_shared<Impl>(std::make_shared<ServerCore>(
          with_local_paths(std::move(config), router), router, clock, random, metrics))) {}

Server::~Server() {
  shutdown(base::Deadline::at(0));
}

absl::StatusOr<int> Server::start() {
  return impl_->start();
}
void Server::disable_keep_alive() {
  impl_->disable_keep_alive();
}
void Server::shutdown(base::Deadline deadline) {
  impl_->shutdown(deadline);
}

}  // namespace bookstore::http
