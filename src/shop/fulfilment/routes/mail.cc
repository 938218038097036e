#include "fulfilment/routes/mail.h"

#include "api/call.h"
#include "base/file.h"
#include "base/status.h"
#include "documents/documents.h"
#include "fulfilment/store.h"
#include "i18n/locale_data.h"
#include "keys/platform_key.h"

namespace bookstore::fulfilment_routes {
namespace {

// A server without SMTPUTF8 (RFC 6531) accepts only this form.
std::string with_ascii_domain(const std::string& address) {
  const size_t domain = address.rfind('@') + 1;
  return address.substr(0, domain) + i18n::domain_to_ascii(address.substr(domain));
}

}  // namespace

absl::StatusOr<MailOptions> read_mail_options(const process::Options& values) {
  const std::string listen = values.text("listen");
  MailOptions mail{.smtp = {.url = values.text("smtp-url"),
                            .user = values.text("smtp-user"),
                            .ca_file = values.text("smtp-ca-file")},
                   .from = values.text("mail-from"),
                   .local_url = "http://localhost:" + listen.substr(listen.rfind(':') + 1)};
  outbox::SmtpServer& smtp = mail.smtp;
  if (!mail.from.empty() && !outbox::is_mail_address(mail.from))
    return absl::InvalidArgumentError("--mail-from must be an address such as shop@example.com");
  if (smtp.url.empty()) return mail;
  const absl::StatusOr<bool> is_loopback = outbox::is_loopback_smtp_url(smtp.url);
  if (!is_loopback.ok()) return base::annotate(is_loopback.status(), "--smtp-url");
  if (!*is_loopback && values.text("public-url").empty()) {
    return absl::InvalidArgumentError(
        "--smtp-url needs --public-url, because e-mails contain links to the shop");
  }
  const std::string password_file = values.text("smtp-password-file");
  if (smtp.user.empty() != password_file.empty())
    return absl::InvalidArgumentError("--smtp-user and --smtp-password-file need each other");
  if (!smtp.ca_file.empty())
    BOOKSTORE_RETURN_IF_ERROR(
        base::annotate(base::read_file(smtp.ca_file).status(), "--smtp-ca-file"));
  if (password_file.empty()) return mail;
  const absl::StatusOr<crypto::Secret> text = keys::read_key_text(password_file);
  if (!text.ok()) return base::annotate(text.status(), "--smtp-password-file");
  const std::string_view password = text->reveal().substr(0, text->reveal().find_first_of("\r\n"));
  if (password.empty())
    return absl::InvalidArgumentError("--smtp-password-file: the first line is empty");
  smtp.password = std::make_shared<const crypto::Secret>(password);
  return mail;
}

absl::StatusOr<outbox::Mail> Mailer::compose(postgres::Pool& pool, const outbox::Message& message,
                                             OrderLink link) const {
  const auto kind = documents::mail_kind_from_text(message.kind);
  // A newer version may have queued it during an upgrade.
  if (!kind) return absl::UnavailableError("unknown kind of e-mail");
  BOOKSTORE_ASSIGN_OR_RETURN(
      const fulfilment::Record record,
      fulfilment::read_record(pool, message.order_id,
                              base::Deadline::after(pool.clock(), api::kCommandTimeoutMs)));
  const bool to_owner = kind == documents::MailKind::kOwner;
  if (record.anonymised && !to_owner) return absl::NotFoundError("the order was erased");
  documents::Shop sender = shop();
  if (sender.url.empty()) sender.url = options.local_url;
  std::string detail = message.reference;
  if (kind == documents::MailKind::kOrderLink) {
    detail = sender.url + "/orders#link=" +
             (link == OrderLink::kValid
                  ? customer_tokens.issue_link({message.order_id, record.email_version},
                                               pool.clock().wall_ms())
                  : "REDACTED");
  }
  auto mail = documents::render_mail(sender, *kind, record, detail);
  if (!mail.ok()) return absl::InvalidArgumentError(mail.status().message());
  const std::string& seller = sender.settings->seller.email;
  return outbox::Mail{.from_name = sender.name,
                      .from = with_ascii_domain(options.from.empty() ? seller : options.from),
                      .to = with_ascii_domain(to_owner ? seller : record.customer.email),
                      .subject = std::move(mail->subject),
                      .text = std::move(mail->text),
                      .html = std::move(mail->html)};
}

}  // namespace bookstore::fulfilment_routes
