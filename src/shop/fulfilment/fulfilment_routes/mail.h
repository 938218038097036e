#pragma once

#include <string>

#include "absl/status/statusor.h"
#include "outbox/transport.h"
#include "process/options.h"

namespace bookstore::orchestrator {

// The orchestrator's options for e-mail.
struct MailOptions {
  outbox::SmtpServer smtp;
  std::string from;       // Empty for the seller's address.
  std::string local_url;  // The base of links without --public-url.
};

// Also reads the password. Returns InvalidArgument, without quoting a value, for invalid options.
absl::StatusOr<MailOptions> read_mail_options(const process::Options& values);

}  // namespace bookstore::orchestrator
