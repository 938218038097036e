#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "absl/status/statusor.h"
#include "documents/shop.h"
#include "fulfilment/record.h"

// The content of the e-mails to buyers. All functions are pure and thread-safe.
namespace bookstore::documents {

enum class MailKind : uint8_t {
  kConfirmation,
  kNotCompleted,
  kShipment,
  kRefund,
  kWithdrawal,
  kOrderLink,
};
// "confirmation", "not_completed", "shipment", "refund", "withdrawal" or "order_link".
std::string_view to_text(MailKind kind);
std::optional<MailKind> mail_kind_from_text(std::string_view text);

// UTF-8 without any transfer encoding. Lines end in "\n" and have no length limit.
struct Mail {
  std::string subject;  // Has no control characters.
  std::string text;
  std::string html;
};

// Renders a mail in `record.language`, or in the shop's default language if that has no texts.
// `detail` is the shipment's id for kShipment, the refund's id for kRefund and the link's URL for
// kOrderLink; other kinds ignore it. kOrderLink reads only `record.language`. Returns NotFound if
// `record` lacks the shipment, the refund or the withdrawal.
absl::StatusOr<Mail> render_mail(const Shop& shop, MailKind kind, const fulfilment::Record& record,
                                 std::string_view detail = {});

}  // namespace bookstore::documents
