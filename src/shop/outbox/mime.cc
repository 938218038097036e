#include "outbox/mime.h"

#include <algorithm>

#include "absl/strings/ascii.h"
#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/time/time.h"
#include "base/bytes.h"
#include "base/status.h"
#include "base/text/utf8.h"
#include "crypto/hash.h"

namespace bookstore::outbox {
namespace {

constexpr size_t kAddressBytesMax = 254;
constexpr size_t kMimeLineBytesMax = 76;
// Its Base64 form fits into the first line of a header.
constexpr size_t kEncodedWordBytesMax = 39;
// "=_" cannot occur in quoted-printable text.
constexpr char kMimeBoundary[] = "=_alternative";

// RFC 2047. The result contains no character that has a meaning in a header.
std::string encoded_words(std::string_view text) {
  std::string words;
  while (!text.empty()) {
    size_t size = 0;
    while (size < text.size()) {
      const size_t next = size + base::utf8::decode_first(text.substr(size)).size;
      if (next > kEncodedWordBytesMax) break;
      size = next;
    }
    absl::StrAppend(&words, words.empty() ? "" : "\r\n ", "=?UTF-8?B?",
                    absl::Base64Escape(base::absl_view(text.substr(0, size))), "?=");
    text.remove_prefix(size);
  }
  return words;
}

// Leaves short text unchanged if it has only letters, digits and characters of `allowed`.
std::string header_text(const std::string& text, std::string_view allowed) {
  const bool is_plain = std::ranges::all_of(text, [&](char c) {
    return absl::ascii_isalnum(static_cast<unsigned char>(c)) ||
           allowed.find(c) != std::string_view::npos;
  });
  return is_plain && text.size() <= kMimeLineBytesMax - 9 ? text : encoded_words(text);
}

// RFC 2045, 6.7.
std::string quoted_printable(std::string_view text) {
  std::string encoded;
  size_t column = 0;
  for (size_t at = 0; at < text.size(); ++at) {
    const auto byte = static_cast<unsigned char>(text[at]);
    if (byte == '\n') {
      encoded += "\r\n";
      column = 0;
      continue;
    }
    const bool ends_line = at + 1 == text.size() || text[at + 1] == '\n';
    const bool is_literal = byte == ' ' ? !ends_line : absl::ascii_isgraph(byte) && byte != '=';
    const std::string piece =
        is_literal ? std::string(1, text[at]) : absl::StrFormat("=%02X", byte);
    if (column + piece.size() >= kMimeLineBytesMax) {
      encoded += "=\r\n";
      column = 0;
    }
    encoded += piece;
    column += piece.size();
  }
  return encoded;
}

std::string mime_part(const char* subtype, const std::string& content) {
  return absl::StrCat("--", kMimeBoundary, "\r\nContent-Type: text/", subtype,
                      "; charset=utf-8\r\nContent-Transfer-Encoding: quoted-printable\r\n\r\n",
                      quoted_printable(content), "\r\n");
}

}  // namespace

bool is_mail_address(std::string_view text) {
  const auto needs_quoting = [](char c) {
    return absl::ascii_iscntrl(static_cast<unsigned char>(c)) ||
           std::string_view(" \"(),:;<>[\\]").find(c) != std::string_view::npos;
  };
  return text.size() <= kAddressBytesMax && std::ranges::count(text, '@') == 1 &&
         text.front() != '@' && text.back() != '@' && std::ranges::none_of(text, needs_quoting);
}

absl::StatusOr<std::string> format_mail(const Mail& mail, const Message& message,
                                        base::WallMs now_ms) {
  if (!is_mail_address(mail.from)) return absl::InvalidArgumentError("invalid sender address");
  if (!is_mail_address(mail.to)) return absl::InvalidArgumentError("invalid recipient address");
  const std::string digest =
      crypto::sha256(message.order_id.value + " " + message.kind + " " + message.reference);
  const std::string date = absl::FormatTime("%a, %d %b %Y %H:%M:%S %z",
                                            absl::FromUnixMillis(now_ms), absl::UTCTimeZone());
  std::string formatted;
  const auto header = [&](const char* name, const std::string& value) {
    absl::StrAppend(&formatted, name, ": ", value, "\r\n");
  };
  header("From", header_text(mail.from_name, " -") + "\r\n <" + mail.from + ">");
  header("To", "<" + mail.to + ">");
  header("Subject", header_text(mail.subject, " -_.,:!'()"));
  header("Date", date);
  header("Message-ID",
         "<" + base::to_hex(digest.substr(0, 16)) + mail.from.substr(mail.from.find('@')) + ">");
  header("Auto-Submitted", "auto-generated");  // RFC 3834
  header("MIME-Version", "1.0");
  header("Content-Type", absl::StrCat("multipart/alternative; boundary=\"", kMimeBoundary, "\""));
  return absl::StrCat(formatted, "\r\n", mime_part("plain", mail.text),
                      mime_part("html", mail.html), "--", kMimeBoundary, "--\r\n");
}

}  // namespace bookstore::outbox
