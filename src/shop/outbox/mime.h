#pragma once

#include <string>
#include <string_view>

#include "absl/status/statusor.h"
#include "base/clock.h"
#include "outbox/message.h"

// Formats e-mails (RFC 5322 and MIME). All functions are pure and thread-safe.
namespace bookstore::outbox {

// All texts are UTF-8, with lines of any length that end in "\n".
struct Mail {
  std::string from_name;
  std::string from;  // An address.
  std::string to;    // An address.
  std::string subject;
  std::string text;
  std::string html;
};

// Returns true for one LOCAL@DOMAIN that needs no quoting in a header or in an SMTP command.
bool is_mail_address(std::string_view text);

// Returns a multipart/alternative message with CRLF line ends. Its Message-ID depends only on the
// sender's domain and on the order, kind and reference of `message`, so it is the same for every
// attempt and after a restore. Returns InvalidArgument if an address fails is_mail_address().
absl::StatusOr<std::string> format_mail(const Mail& mail, const Message& message,
                                        base::WallMs now_ms);

}  // namespace bookstore::outbox
