#pragma once

#include <string>
#include <vector>

#include "absl/status/status.h"
#include "base/clock.h"
#include "process/options.h"

namespace bookstore::process {

// Handles the TLS and plaintext options for Process, and configures the process-wide rpc::Transport
// from them. Not thread-safe.
class TransportOptions {
 public:
  void declare(Options& options);
  // Installs the transport. Call after Options::parse() and before creating any server or client.
  // `addresses` are the gRPC listen address and the peers. Returns an error if the TLS files are
  // invalid, or if traffic would leave this host unencrypted without --plaintext.
  absl::Status apply(const std::vector<Options::Address>& addresses, const base::Clock& clock);

  bool encrypted() const { return !certificate_.empty(); }
  // Returns a warning if the certificate is unreadable or expires within 14 days, otherwise "".
  std::string certificate_warning(const base::Clock& clock) const;

 private:
  absl::Status use_files(const base::Clock& clock);

  std::string authorities_, certificate_, key_;
  std::vector<std::string> neighbours_;
  bool plaintext_ = false;
};

}  // namespace bookstore::process
