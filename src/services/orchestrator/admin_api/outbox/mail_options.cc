#include "orchestrator/admin_api/outbox/mail_options.h"

#include "base/file.h"
#include "base/status.h"
#include "crypto/platform_key.h"
#include "outbox/mime.h"
#include "process/process.h"

namespace bookstore::orchestrator {

void MailOptions::declare(process::Process& process) {
  process.option("smtp-url", &smtp.url,
                 "SMTP server, as smtp://HOST:587 (STARTTLS) or smtps://HOST:465; without it, "
                 "e-mails are kept for the operator console");
  process.option("smtp-user", &smtp.user, "User name at the SMTP server");
  process.option("smtp-password-file", &smtp_password_file,
                 "File containing the password of --smtp-user");
  process.option("smtp-ca-file", &smtp.ca_file,
                 "PEM file with the SMTP server's certificate authority; by default the system's");
  process.option("mail-from", &from, "Sender address of e-mails; by default the seller's");
  process.after_parse([this, &process] {
    const std::string listen = process.listen();
    local_url = "http://localhost:" + listen.substr(listen.rfind(':') + 1);
    return absl::OkStatus();
  });
}

absl::Status MailOptions::finalize(bool has_public_url) {
  if (!from.empty() && !outbox::is_mail_address(from))
    return absl::InvalidArgumentError("--mail-from must be an address such as shop@example.com");
  if (smtp.url.empty()) return absl::OkStatus();
  const absl::StatusOr<bool> is_loopback = outbox::is_loopback_smtp_url(smtp.url);
  if (!is_loopback.ok()) return base::annotate(is_loopback.status(), "--smtp-url");
  if (!*is_loopback && !has_public_url) {
    return absl::InvalidArgumentError(
        "--smtp-url needs --public-url, because e-mails contain links to the shop");
  }
  if (smtp.user.empty() != smtp_password_file.empty())
    return absl::InvalidArgumentError("--smtp-user and --smtp-password-file need each other");
  if (!smtp.ca_file.empty())
    BOOKSTORE_RETURN_IF_ERROR(
        base::annotate(base::read_file(smtp.ca_file).status(), "--smtp-ca-file"));
  if (smtp_password_file.empty()) return absl::OkStatus();
  const absl::StatusOr<crypto::Secret> text = crypto::read_key_text(smtp_password_file);
  if (!text.ok()) return base::annotate(text.status(), "--smtp-password-file");
  const std::string_view password = text->reveal().substr(0, text->reveal().find_first_of("\r\n"));
  if (password.empty())
    return absl::InvalidArgumentError("--smtp-password-file: the first line is empty");
  smtp.password = std::make_shared<const crypto::Secret>(password);
  return absl::OkStatus();
}

}  // namespace bookstore::orchestrator
