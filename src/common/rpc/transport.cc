#include "rpc/transport.h"

#include <grpc/support/log.h>
#include <grpcpp/create_channel.h>
#include <grpcpp/security/credentials.h>
#include <grpcpp/security/server_credentials.h>
#include <grpcpp/security/tls_certificate_provider.h>
#include <grpcpp/security/tls_credentials_options.h>
#include <grpcpp/version_info.h>

#include <climits>
#include <cstdlib>
#include <mutex>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/synchronization/mutex.h"
#include "base/ip_address.h"
#include "base/status.h"

#if GRPC_CPP_VERSION_MINOR >= 65
#include "absl/log/globals.h"
#endif

namespace bookstore::rpc {
namespace {

constexpr unsigned kReloadIntervalSeconds = 1;

// `address` is HOST:PORT or unix:PATH. Host names other than "localhost" are treated as remote.
bool on_this_machine(std::string_view address) {
  if (address.starts_with("unix:")) return true;
  std::string_view host = address.substr(0, address.rfind(':'));
  if (host.starts_with('[') && host.ends_with(']')) host = host.substr(1, host.size() - 2);
  if (host == "localhost") return true;
  const auto ip = base::IpAddress::parse(host);
  return ip && (base::IpNetwork::parse("127.0.0.0/8")->contains(*ip) ||
                *ip == base::IpAddress::parse("::1"));
}

using grpc::experimental::TlsChannelCredentialsOptions;
using grpc::experimental::TlsCredentialsOptions;
using grpc::experimental::TlsServerCredentialsOptions;
using Provider = std::shared_ptr<grpc::experimental::CertificateProviderInterface>;

#if GRPC_CPP_VERSION_MINOR >= 80
TlsServerCredentialsOptions server_options(const Provider& provider) {
  return *TlsServerCredentialsOptions::Create(provider);  // Fails only for a null provider.
}

void use_provider(const Provider& provider, TlsCredentialsOptions& options) {
  options.set_root_certificate_provider(provider);
  options.set_identity_certificate_provider(provider);
}
#else
TlsServerCredentialsOptions server_options(const Provider& provider) {
  return TlsServerCredentialsOptions(provider);
}

void use_provider(const Provider& provider, TlsCredentialsOptions& options) {
  options.set_certificate_provider(provider);
  options.watch_root_certs();
  options.watch_identity_key_cert_pairs();
}
#endif

// gRPC hands out a provider's certificates when the first connection asks for them, and drops them
// after the last one. A connection that starts concurrently with the first can find none, and fails
// with "Failed to create security handshaker". The result therefore owns a channel that keeps the
// certificates in use. Its address is not a socket, so it never connects.
std::shared_ptr<grpc::ChannelCredentials> keep_certificates_loaded(
    const std::shared_ptr<grpc::ChannelCredentials>& credentials) {
  silence_grpc_log();
  grpc::ChannelArguments arguments;
  arguments.SetInt(GRPC_ARG_CLIENT_IDLE_TIMEOUT_MS, INT_MAX);  // Disables the timeout.
  const auto channel = grpc::CreateCustomChannel("unix:/dev/null", credentials, arguments);
  channel->GetState(/*try_to_connect=*/true);
  std::pair owned(credentials, channel);
  return {std::make_shared<decltype(owned)>(std::move(owned)), credentials.get()};
}

void discard_grpc_log() {
#if GRPC_CPP_VERSION_MINOR >= 65
  absl::SetMinLogLevel(absl::LogSeverityAtLeast::kFatal);
#else
  gpr_set_log_function([](gpr_log_func_args*) {});
#endif
}

std::mutex process_mutex;  // Guards process_transport().

// Never destroyed, because gRPC's threads may outlive main().
std::shared_ptr<const Transport>& process_transport() {
  static auto* const transport = new std::shared_ptr<const Transport>(
      std::make_shared<Transport>(Transport::Plaintext::kOnThisMachine));
  return *transport;
}

}  // namespace

Transport::Transport(Plaintext plaintext, std::string sockets)
    : plaintext_(plaintext), sockets_(std::move(sockets)) {}

Transport::Transport(const Files& files) {
  const auto provider = std::make_shared<grpc::experimental::FileWatcherCertificateProvider>(
      files.key, files.certificate, files.authorities, kReloadIntervalSeconds);
  TlsServerCredentialsOptions serving = server_options(provider);
  use_provider(provider, serving);
  serving.set_cert_request_type(GRPC_SSL_REQUEST_AND_REQUIRE_CLIENT_CERTIFICATE_AND_VERIFY);
  server_ = grpc::experimental::TlsServerCredentials(serving);
  TlsChannelCredentialsOptions calling;
  use_provider(provider, calling);
  channel_ = keep_certificates_loaded(grpc::experimental::TlsCredentials(calling));
}

Transport::~Transport() = default;

std::shared_ptr<const Transport> Transport::of_process() {
  const std::lock_guard lock(process_mutex);
  return process_transport();
}

void Transport::use(std::shared_ptr<const Transport> transport) {
  const std::lock_guard lock(process_mutex);
  process_transport() = std::move(transport);
}

absl::Status Transport::allows(std::string_view address) const {
  if (encrypted() || plaintext_ == Plaintext::kEverywhere || on_this_machine(address))
    return absl::OkStatus();
  return absl::FailedPreconditionError(absl::StrCat(
      base::absl_view(address),
      " is not a loopback address, so orders and cards would cross the network unencrypted: pass "
      "--tls-ca and --tls-certificate ('./bookstore certificates' creates them), or allow it with "
      "--plaintext"));
}

std::string Transport::target(const std::string& address) const {
  constexpr std::string_view kLoopback = "127.0.0.1:";
  if (sockets_.empty() || !address.starts_with(kLoopback)) return address;
  return absl::StrCat("unix:", sockets_, "/", address.substr(kLoopback.size()), "/grpc");
}

std::shared_ptr<grpc::ChannelCredentials> Transport::for_channel() const {
  return encrypted() ? channel_ : grpc::InsecureChannelCredentials();
}

std::shared_ptr<grpc::ServerCredentials> Transport::for_server() const {
  return encrypted() ? server_ : grpc::InsecureServerCredentials();
}

void silence_grpc_log() {
  static const bool done = [] {
    // Debian builds absl with deadlock detection enabled. On gRPC's internal locks it costs 2% of a
    // checkout's total CPU time.
    absl::SetMutexDeadlockDetectionMode(absl::OnDeadlockCycle::kIgnore);
    if (std::getenv("GRPC_VERBOSITY") == nullptr) discard_grpc_log();
    return true;
  }();
  (void)done;
}

}  // namespace bookstore::rpc
