#pragma once

#include <string>

#include "absl/status/status.h"
#include "outbox/smtp_server.h"

namespace bookstore::process {
class Process;
}

namespace bookstore::orchestrator {

// The orchestrator's options for e-mail. Call declare(), parse the command line, then call
// finalize().
struct MailOptions {
  outbox::SmtpServer smtp;  // Its password is set by finalize().
  std::string smtp_password_file;
  std::string from;       // Empty for the seller's address.
  std::string local_url;  // The base of links without --public-url. Set while parsing.

  void declare(process::Process& process);
  // Reads the password. Returns InvalidArgument, without quoting a value, for invalid options.
  absl::Status finalize(bool has_public_url);
};

}  // namespace bookstore::orchestrator
