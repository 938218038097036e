#include "process/transport_options.h"

#include <algorithm>
#include <memory>

#include "absl/strings/str_cat.h"
#include "base/status.h"
#include "contracts/callers.h"
#include "crypto/certificate.h"
#include "rpc/transport.h"
#include "telemetry/log.h"

namespace bookstore::process {
namespace {

constexpr base::DurationMs kRenewBeforeMs = 14 * 86'400'000LL;

// Checks the gRPC listen address and the peers. The rules do not apply to an HTTP address.
absl::Status check_addresses(const Program& program, const rpc::Transport& transport) {
  for (const Option& option : program.options.declarations()) {
    const bool is_grpc = option.type.kind == OptionType::Kind::kPeers ||
                         (option.name == "listen" && !program.public_http);
    if (!is_grpc) continue;
    for (const std::string& address : program.options.list(option.name))
      BOOKSTORE_RETURN_IF_ERROR(base::annotate(transport.allows(address), "--" + option.name));
  }
  return absl::OkStatus();
}

}  // namespace

absl::Status TransportOptions::apply(const Program& program, const base::Clock& clock) {
  authorities_ = program.options.text("tls-ca");
  certificate_ = program.options.text("tls-certificate");
  key_ = program.options.text("tls-key");
  const std::string sockets = program.options.text("sockets");
  const bool plaintext = program.options.flag("plaintext");
  const bool files = encrypted() || !authorities_.empty() || !key_.empty();
  if (files && plaintext) {
    return absl::InvalidArgumentError("--plaintext and --tls-certificate are mutually exclusive");
  }
  if (files) return use_files(clock);
  using rpc::Transport;
  const auto transport = std::make_shared<const Transport>(
      plaintext ? Transport::Plaintext::kEverywhere : Transport::Plaintext::kOnThisMachine,
      sockets);
  BOOKSTORE_RETURN_IF_ERROR(check_addresses(program, *transport));
  Transport::use(transport);
  if (plaintext) {
    telemetry::log(
        telemetry::Level::kWarning, "plaintext_enabled",
        {{"reason",
          "--plaintext: any client with network access can read card data and submit orders"}});
  } else if (sockets.empty()) {
    telemetry::log(telemetry::Level::kWarning, "loopback_unprotected",
                   {{"reason",
                     "without --sockets or --tls-certificate, every local user can call or "
                     "impersonate the services"}});
  }
  return absl::OkStatus();
}

absl::Status TransportOptions::use_files(const base::Clock& clock) {
  if (!encrypted() || authorities_.empty()) {
    return absl::InvalidArgumentError("--tls-ca and --tls-certificate must be specified together");
  }
  if (key_.empty()) key_ = certificate_;
  BOOKSTORE_RETURN_IF_ERROR(crypto::check_identity(authorities_, certificate_, key_));
  BOOKSTORE_ASSIGN_OR_RETURN(const auto info, crypto::read_certificate(certificate_));
  const auto role =
      std::find_if(info.dns_names.begin(), info.dns_names.end(),
                   [](const auto& name) { return !contracts::role_of(name).empty(); });
  if (role == info.dns_names.end()) {
    return absl::FailedPreconditionError(absl::StrCat(
        certificate_, " names no role, so peers would reject it: it needs a DNS name such as ",
        contracts::certificate_name("executor")));
  }
  rpc::Transport::use(std::make_shared<const rpc::Transport>(
      rpc::Transport::Files{authorities_, certificate_, key_}));
  telemetry::log(telemetry::Level::kInfo, "certificate_loaded",
                 {{"name", *role}, {"valid_until", base::format_rfc3339(info.valid_until_ms)}});
  if (const base::HealthIssue issue = certificate_issue(clock); !issue.empty())
    telemetry::log(telemetry::Level::kWarning, "certificate_expiring", {{"reason", issue.reason}});
  return absl::OkStatus();
}

void TransportOptions::add_monitoring(Readiness& readiness, telemetry::Registry& metrics,
                                      const base::Clock& clock) const {
  if (!encrypted()) return;
  readiness.add_check(
      "certificate", [this, &clock] { return certificate_issue(clock); }, /*required=*/false);
  telemetry::Gauge& gauge =
      metrics.gauge("bookstore_certificate_expiry_timestamp_seconds",
                    "Earliest expiry of this process's certificate and its trusted CAs.");
  // While a file is unreadable, the last value stays, as does the certificate that gRPC uses.
  const auto update = [this, &gauge] {
    if (const auto expiry = earliest_expiry(); expiry.ok())
      gauge.set(static_cast<double>(expiry->at_ms) / 1'000);
  };
  update();
  metrics.on_collect(update);
}

absl::StatusOr<TransportOptions::Expiry> TransportOptions::earliest_expiry() const {
  BOOKSTORE_ASSIGN_OR_RETURN(const base::WallMs own_ms, crypto::earliest_expiry(certificate_));
  BOOKSTORE_ASSIGN_OR_RETURN(const base::WallMs ca_ms, crypto::earliest_expiry(authorities_));
  // A certificate that expires with its CA cannot be renewed without a new CA.
  return own_ms < ca_ms ? Expiry{own_ms, certificate_} : Expiry{ca_ms, authorities_};
}

base::HealthIssue TransportOptions::certificate_issue(const base::Clock& clock) const {
  const auto expiry = earliest_expiry();
  if (!expiry.ok()) return {"certificate_unreadable", base::str(expiry.status().message())};
  const base::DurationMs left_ms = expiry->at_ms - clock.wall_ms();
  if (left_ms > kRenewBeforeMs) return {};
  return {"certificate_expiring",
          absl::StrCat(expiry->file, left_ms > 0 ? " is valid until " : " expired at ",
                       base::format_rfc3339(expiry->at_ms), ": renew it (no restart is needed)")};
}

}  // namespace bookstore::process
