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

}  // namespace

void TransportOptions::declare(Options& options) {
  options.text("tls-ca", &authorities_, "Trusted CA certificates (PEM)",
               /*required=*/false);
  options.text("tls-certificate", &certificate_,
               "Certificate of this process (PEM); enables and requires mutual TLS",
               /*required=*/false);
  options.text("tls-key", &key_, "Private key (default: read from --tls-certificate)",
               /*required=*/false);
  options.flag(
      "plaintext", &plaintext_,
      "Allow unencrypted, unauthenticated traffic between hosts, including card data (insecure)");
  options.addresses(
      "neighbours", &neighbours_,
      "Local services at 127.x.x.x without a proxy; plaintext calls to them use Unix sockets, "
      "which are cheaper than TCP",
      /*required=*/false);
}

absl::Status TransportOptions::apply(const std::vector<Options::Address>& addresses,
                                     const base::Clock& clock) {
  const bool files = encrypted() || !authorities_.empty() || !key_.empty();
  if (files && plaintext_) {
    return absl::InvalidArgumentError("--plaintext and --tls-certificate are mutually exclusive");
  }
  if (files) return use_files(clock);
  using rpc::Transport;
  const auto transport = std::make_shared<const Transport>(
      plaintext_ ? Transport::Plaintext::kEverywhere : Transport::Plaintext::kOnThisMachine,
      neighbours_);
  for (const Options::Address& address : addresses) {
    if (const absl::Status allowed = transport->allows(address.value); !allowed.ok())
      return base::annotate(allowed, "--" + address.option);
  }
  Transport::use(transport);
  if (plaintext_) {
    telemetry::log(
        telemetry::Level::kWarning, "plaintext_enabled",
        {{"reason",
          "--plaintext: any client with network access can read card data and submit orders"}});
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
  if (const std::string reason = certificate_warning(clock); !reason.empty())
    telemetry::log(telemetry::Level::kWarning, "certificate_expiring", {{"reason", reason}});
  return absl::OkStatus();
}

std::string TransportOptions::certificate_warning(const base::Clock& clock) const {
  const auto info = crypto::read_certificate(certificate_);
  if (!info.ok()) return base::str(info.status().message());
  if (info->valid_until_ms - clock.wall_ms() > kRenewBeforeMs) return "";
  return absl::StrCat(certificate_, " is valid until ", base::format_rfc3339(info->valid_until_ms),
                      ": renew it (no restart is needed)");
}

}  // namespace bookstore::process
