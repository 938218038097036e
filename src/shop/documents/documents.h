#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "documents/templates.h"
#include "fulfilment/record.h"
#include "json/fwd.h"

namespace bookstore::documents {

// The content of the e-mails. All functions are pure and thread-safe.

enum class MailKind : uint8_t {
  kConfirmation,
  kNotCompleted,
  kCancellation,  // By the buyer, after the payment.
  kShipment,
  kRefund,
  kWithdrawal,
  kOrderLink,
  kOwner,  // The only kind that does not go to the buyer.
};
// Returns the name in the API and in templates, such as "not_completed".
std::string_view to_text(MailKind kind);
std::optional<MailKind> mail_kind_from_text(std::string_view text);

// UTF-8 without any transfer encoding. Lines end in "\n" and have no length limit.
struct Mail {
  std::string subject;  // Has no control characters.
  std::string text;
  std::string html;
};

// Renders a mail in `record.language`, or in the shop's default language if that has no texts.
// `detail` is the shipment's id for kShipment, the refund's id for kRefund and kCancellation,
// the number (from 1) for kWithdrawal and the link's URL for kOrderLink; other kinds ignore it.
// kOwner has the default language, and its `detail` starts with a change type or "shortfall".
// kOrderLink reads only `record.language`. Returns NotFound if `record` lacks the shipment, the
// refund or the withdrawal.
absl::StatusOr<Mail> render_mail(const Shop& shop, MailKind kind, const fulfilment::Record& record,
                                 std::string_view detail = {});

// The receipt of a completed order. All functions are pure and thread-safe.

// Returns the schema Receipt of schemas.json. An anonymised order has no `buyer` and no
// `shipping_address`.
json::Object receipt_json(const Shop& shop, const fulfilment::Record& record);

// Returns a printable page in `language`, or in `record.language` if that is empty. The shop's
// default language replaces one without texts.
std::string receipt_html(const Shop& shop, const fulfilment::Record& record,
                         std::string_view language = {});

// Return the schemas Seller and PostalAddress of schemas.json.
json::Object seller_json(const selling::Seller& seller);
json::Object postal_address_json(const orders::ShippingAddress& recipient);

// The documents for packing orders. All functions are pure and thread-safe.

struct Packing {
  std::vector<fulfilment::Record> records;
  std::vector<std::string> damaged_ids = {};        // Of the orders that could not be read.
  std::map<std::string, std::string> shelves = {};  // By book id. Only for the pick list.
};

// Returns the schema PackingOrder of schemas.json for each order that has copies to ship.
json::Array packing_json(const Packing& packing);

// The next two return a printable page with the copies that are left to ship. They leave out an
// order that has none, is damaged, is disputed (B5) or has an unmatched refund (B4), and name it on
// the screen. `language` is the operator's; the shop's default language replaces one without texts.

// Sums the copies of each book over the orders.
std::string pick_list_html(const Shop& shop, Packing packing, std::string_view language);
// Has one sheet per order, in the buyer's language and without prices.
std::string packing_slips_html(const Shop& shop, Packing packing, std::string_view language);

}  // namespace bookstore::documents
