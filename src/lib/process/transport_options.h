#pragma once

#include <string>
#include <vector>

#include "absl/status/status.h"
#include "base/clock.h"
#include "process/options.h"

namespace bookstore::process {

// How a process speaks with the others, as its command line says (rpc::Transport).
class TransportOptions {
 public:
  void declare(Options& options);
  // After parse(), before any server or client: makes it the process's. One sentence when the files
  // are no good, or when messages would leave this machine unencrypted and nobody allowed it.
  // `addresses` are where it serves the others and where it calls them.
  absl::Status settle(const std::vector<Options::Address>& addresses, const base::Clock& clock);

  bool encrypted() const { return !certificate_.empty(); }
  // Why somebody must look after the certificate soon; empty: nobody must.
  std::string complaint(const base::Clock& clock) const;

 private:
  absl::Status use_files(const base::Clock& clock);

  std::string authorities_, certificate_, key_;
  std::vector<std::string> neighbours_;
  bool plaintext_ = false;
};

}  // namespace bookstore::process
