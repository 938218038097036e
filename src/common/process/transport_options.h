#pragma once

#include <string>

#include "absl/status/statusor.h"
#include "base/clock.h"
#include "base/health_issue.h"
#include "process/options.h"
#include "process/readiness.h"
#include "telemetry/metrics.h"

namespace bookstore::process {

// Handles the options that secure gRPC traffic between services (--tls-ca, --tls-certificate,
// --tls-key, --plaintext, --sockets) for Process, and configures the process-wide rpc::Transport
// from them. Not thread-safe.
class TransportOptions {
 public:
  // Installs the transport. Call after parsing and before creating any server or client. Returns an
  // error if the options conflict, if the TLS files are invalid or the certificate names no
  // service, or if traffic would leave this host unencrypted without --plaintext.
  absl::Status apply(const Program& program, const base::Clock& clock);

  // With mutual TLS, adds the optional readiness check "certificate" and the expiry metric, which
  // read the files each time. This object and `clock` must outlive their last use.
  void add_monitoring(Readiness& readiness, telemetry::Registry& metrics,
                      const base::Clock& clock) const;

 private:
  struct Expiry {
    base::WallMs at_ms;
    std::string file;
  };
  bool encrypted() const { return !certificate_.empty(); }
  // Returns the earliest expiry among the certificates of this process and the trusted CAs.
  absl::StatusOr<Expiry> earliest_expiry() const;
  // Returns an issue if a certificate is unreadable or expires within 14 days.
  base::HealthIssue certificate_issue(const base::Clock& clock) const;
  absl::Status use_files(const base::Clock& clock);

  std::string authorities_, certificate_, key_;
};

}  // namespace bookstore::process
