#include "documents/receipt.h"

#include "checkout/api/cart_json.h"
#include "documents/variables.h"

namespace bookstore::documents {
namespace {

// Omits the operator's reason and the provider's states, which are not for the buyer.
json::Object receipt_refund_json(const fulfilment::Refund& refund, const std::string& currency) {
  return {{"id", refund.id},
          {"created_at", base::format_rfc3339(refund.created_at_ms)},
          {"amount", {{"currency", currency}, {"minor", refund.amount.gross_minor}}},
          {"tax", {{"currency", currency}, {"minor", refund.amount.tax_minor}}},
          {"paid", is_paid(refund)}};
}

}  // namespace

json::Object seller_json(const shop::Seller& seller) {
  json::Object object{{"name", seller.name},
                      {"address", json::Array(seller.address.begin(), seller.address.end())},
                      {"country", seller.country},
                      {"email", seller.email}};
  if (!seller.phone.empty()) object["phone"] = seller.phone;
  if (!seller.vat_id.empty()) object["vat_id"] = seller.vat_id;
  return object;
}

json::Object postal_address_json(const orders::ShippingAddress& recipient) {
  const orders::Address& address = recipient.address;
  return {{"name", recipient.name},    {"line1", address.line1},
          {"line2", address.line2},    {"city", address.city},
          {"region", address.region},  {"postal_code", address.postal_code},
          {"country", address.country}};
}

json::Object receipt_json(const Shop& shop, const fulfilment::Record& record) {
  const orders::Order& order = record.order;
  json::Object receipt{{"order_id", order.id.value},
                       {"created_at", base::format_rfc3339(order.created_at_ms)},
                       {"paid_at", base::format_rfc3339(order.updated_at_ms)},
                       {"seller", seller_json(shop.settings->seller)},
                       {"shipping_class", orders::to_text(order.shipping_class)},
                       {"lines", checkout::lines_json(order.lines, order.total.currency)}};
  if (!record.anonymised) {
    receipt["buyer"] = postal_address_json({record.customer.name, record.billing_address});
    receipt["shipping_address"] = postal_address_json(record.destination);
  }
  checkout::add_totals(receipt, order.lines, order.total, order.terms);
  if (record.written_off_minor > 0) {
    receipt["written_off"] = {{"currency", order.total.currency},
                              {"minor", record.written_off_minor}};
  }
  json::Array refunds;
  for (const fulfilment::Refund& refund : record.refunds) {
    if (refund.amount.gross_minor > 0)
      refunds.push_back(receipt_refund_json(refund, order.total.currency));
  }
  receipt["refunds"] = std::move(refunds);
  return receipt;
}

std::string receipt_html(const Shop& shop, const fulfilment::Record& record,
                         std::string_view language) {
  const Variables variables(shop, language.empty() ? record.language : language);
  return variables.render("page.html", variables.page("receipt.title")) +
         variables.render("receipt.html", variables.receipt(record));
}

}  // namespace bookstore::documents
