#include "orchestrator/admin_api/outbox/mail_composer.h"

#include "base/status.h"
#include "documents/documents.h"
#include "fulfilment/store.h"
#include "orchestrator/admin_api/packing/document_response.h"

namespace bookstore::orchestrator {

absl::StatusOr<outbox::Mail> compose_mail(const RouteContext& context, postgres::Pool& pool,
                                          const outbox::Message& message, OrderLink link) {
  const auto kind = documents::mail_kind_from_text(message.kind);
  // A newer version may have queued it during an upgrade.
  if (!kind) return absl::UnavailableError("unknown kind of e-mail");
  BOOKSTORE_ASSIGN_OR_RETURN(
      const fulfilment::Record record,
      fulfilment::read_record(pool, message.order_id,
                              context.deadline_after(RouteContext::kAdminTimeoutMs)));
  if (record.anonymised) return absl::NotFoundError("the order was erased");
  documents::Shop shop = document_shop(context);
  if (shop.url.empty()) shop.url = context.mail.local_url;
  std::string detail = message.reference;
  if (kind == documents::MailKind::kOrderLink) {
    detail = shop.url + "/orders#link=" +
             (link == OrderLink::kValid
                  ? context.customer_tokens.issue_link(message.order_id, context.clock.wall_ms())
                  : "REDACTED");
  }
  auto mail = documents::render_mail(shop, *kind, record, detail);
  if (!mail.ok()) return absl::InvalidArgumentError(mail.status().message());
  return outbox::Mail{
      .from_name = shop.name,
      .from = context.mail.from.empty() ? shop.settings->seller.email : context.mail.from,
      .to = record.customer.email,
      .subject = std::move(mail->subject),
      .text = std::move(mail->text),
      .html = std::move(mail->html)};
}

}  // namespace bookstore::orchestrator
