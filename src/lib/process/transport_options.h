#pragma once

#include <string>
#include <vector>

#include "absl/status/status.h"
#include "base/clock.h"
#include "process/options.h"

namespace bookstore::process {

// Handles the options that secure gRPC traffic between services (--tls-ca, --tls-certificate,
// --tls-key, --plaintext, --neighbours) for Process, and configures the process-wide rpc::Transport
// from them. Not thread-safe.
class TransportOptions {
 public:
  void declare(Options& options);
  // Installs the transport. Call after Options::parse() and before creating any server or client.
  // `addresses` are the gRPC listen address and the peers. Returns an error if the options
  // conflict, if the TLS files are invalid or the certificate names no service, or if traffic would
  // leave this host unencrypted without --plaintext.
  absl::Status apply(const std::vector<Options::Address>& addresses, const base::Clock& clock);

  bool encrypted() const { return !certificate_.empty(); }
  // Returns a warning if the certificate is unreadable or expires within 14 days, otherwise "".
  std::string certificate_warning(const base::Clock& clock) const;

 private:
  absl::Status use_files(const base::Clock& clock);

  std::string authorities_, certificate_, key_;
  // Services on this host that plaintext calls reach through Unix sockets instead of TCP.
  std::vector<std::string> neighbours_;
  bool plaintext_ = false;
};

}  // namespace bookstore::process
