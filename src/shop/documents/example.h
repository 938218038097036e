#pragma once

#include <memory>
#include <utility>

#include "documents/documents.h"
#include "documents/templates.h"
#include "fulfilment/record.h"
#include "json/json.h"

// An invented shop and order that set every variable. Templates are checked against them, so the
// known variables are exactly those that variables.h produces. All functions are pure.
namespace bookstore::documents {

Shop example_shop(std::shared_ptr<const Templates> templates);

// A completed gift order with a voucher, two tax rates, a partial shipment, a refund and a
// withdrawal.
fulfilment::Record example_record();

// Every kind of e-mail, with a `detail` that render_mail() accepts for example_record().
inline constexpr std::pair<MailKind, const char*> kExampleMails[] = {
    {MailKind::kConfirmation, ""},
    {MailKind::kNotCompleted, ""},
    {MailKind::kShipment, "shp_1"},
    {MailKind::kRefund, "ref_1"},
    {MailKind::kCancellation, "ref_1"},
    {MailKind::kWithdrawal, "1"},
    {MailKind::kOwner, "order.completed/4"},
    {MailKind::kOrderLink, "https://shop.example/orders#a&b"}};

// Return the variables of each format text and of each document, by name. No array is empty.
json::Object example_format_variables();
json::Object example_variables(std::shared_ptr<const Templates> templates);

}  // namespace bookstore::documents
