#pragma once

#include <functional>
#include <string>

#include "absl/status/statusor.h"
#include "documents/templates.h"
#include "keys/customer_token.h"
#include "outbox/message.h"
#include "outbox/mime.h"
#include "outbox/transport.h"
#include "postgres/pool.h"
#include "process/options.h"

namespace bookstore::fulfilment_routes {

// The orchestrator's options for e-mail.
struct MailOptions {
  outbox::SmtpServer smtp;
  std::string from;       // Empty for the seller's address.
  std::string local_url;  // The base of links without --public-url.
};

// Also reads the password. Returns InvalidArgument, without quoting a value, for invalid options.
absl::StatusOr<MailOptions> read_mail_options(const process::Options& values);

// An order link lets its holder cancel orders.
enum class OrderLink { kValid, kRedacted };

// Renders the outbox's e-mails. Thread-safe.
struct Mailer {
  MailOptions options;
  std::function<documents::Shop()> shop;        // Returns the shop with its current settings.
  const keys::CustomerTokens& customer_tokens;  // Signs order links. Must outlive this object.

  // Renders the e-mail of `message` from the current state of its order, which it reads through
  // `pool`. The errors are those of outbox::MailComposer. Blocks.
  absl::StatusOr<outbox::Mail> compose(postgres::Pool& pool, const outbox::Message& message,
                                       OrderLink link) const;
};

}  // namespace bookstore::fulfilment_routes
