#include "documents/documents.h"

#include <algorithm>

#include "base/status.h"
#include "base/text/clean_text.h"
#include "checkout/api/cart_json.h"
#include "documents/variables.h"
#include "fulfilment/record.h"
#include "orders/line_json.h"

namespace bookstore::documents {
namespace {

// A line break in a subject would start another header field.
std::string subject_line(std::string text) {
  std::ranges::replace_if(
      text, [](unsigned char c) { return c < ' ' || c == 0x7f; }, ' ');
  return base::clean_text(text);
}

// Sections that are left out leave empty lines behind.
std::string without_repeated_empty_lines(std::string_view text) {
  std::string result;
  for (const char c : text)
    if (c != '\n' || !(result.empty() || result.ends_with("\n\n"))) result += c;
  while (result.ends_with('\n')) result.pop_back();
  return result + '\n';
}

}  // namespace

std::string_view to_text(MailKind kind) {
  return kMailKindNames.at(static_cast<size_t>(kind));
}

std::optional<MailKind> mail_kind_from_text(std::string_view text) {
  const auto found = std::ranges::find(kMailKindNames, text);
  if (found == kMailKindNames.end()) return std::nullopt;
  return static_cast<MailKind>(found - kMailKindNames.begin());
}

absl::StatusOr<Mail> render_mail(const Shop& shop, MailKind kind, const fulfilment::Record& record,
                                 std::string_view detail) {
  const Variables variables(shop, kind == MailKind::kOwner ? "" : record.language);
  BOOKSTORE_ASSIGN_OR_RETURN(const json::Object values, variables.mail(kind, record, detail));
  return Mail{subject_line(variables.render("subject.txt", values)),
              without_repeated_empty_lines(variables.render("mail.txt", values)),
              variables.render("mail.html", values) + '\n'};
}

namespace {

// Omits the operator's reason and the provider's states, which are not for the buyer.
json::Object receipt_refund_json(const fulfilment::Record& record,
                                 const fulfilment::Refund& refund) {
  const std::string& currency = record.order.total.currency;
  return {{"id", refund.id},
          {"created_at", base::format_rfc3339(refund.created_at_ms)},
          {"amount", {{"currency", currency}, {"minor", refund.amount.gross_minor}}},
          {"tax", {{"currency", currency}, {"minor", refund.amount.tax_minor}}},
          {"paid", is_paid(record, refund)}};
}

}  // namespace

json::Object seller_json(const selling::Seller& seller) {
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
                       {"seller", seller_json(record.seller.value_or(shop.settings->seller))},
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
    if (refund.amount.gross_minor > 0) refunds.push_back(receipt_refund_json(record, refund));
  }
  receipt["refunds"] = std::move(refunds);
  if (const int64_t minor = fulfilment::balance_of(record).unassigned_minor; minor > 0)
    receipt["charged_back"] = {{"currency", order.total.currency}, {"minor", minor}};
  return receipt;
}

std::string receipt_html(const Shop& shop, const fulfilment::Record& record,
                         std::string_view language) {
  const Variables variables(shop, language.empty() ? record.language : language);
  return variables.render("page.html", variables.page("receipt.title")) +
         variables.render("receipt.html", variables.receipt(record));
}

namespace {

bool has_copies_to_ship(const fulfilment::Record& record, const fulfilment::Balance& balance) {
  return record.order.state == orders::State::kCompleted && !record.anonymised && !record.hidden &&
         (balance.status == fulfilment::Status::kUnshipped ||
          balance.status == fulfilment::Status::kPartlyShipped);
}

// Returns why the order should not be shipped now, or "". An unmatched refund may be a cancellation
// that a restored backup lacks.
std::string_view blocked_by(const fulfilment::Record& record, const fulfilment::Balance& balance) {
  if (fulfilment::dispute_blocks_shipments(balance)) return "dispute";
  if (!record.unmatched_refunds.empty()) return "unmatched_refund";
  if (record.has_open_withdrawal()) return "withdrawal";
  return balance.refunded.gross_minor > 0 && balance.refundable.gross_minor == 0 ? "refunded" : "";
}

// Removes the orders that cannot be shipped from `packing`, and returns the start of the page.
std::string start_page(const Variables& variables, std::string_view title_key, Packing& packing) {
  std::vector<std::string> skipped = packing.damaged_ids;
  std::erase_if(packing.records, [&](const fulfilment::Record& record) {
    const fulfilment::Balance balance = fulfilment::balance_of(record);
    if (has_copies_to_ship(record, balance) && blocked_by(record, balance).empty()) return false;
    skipped.push_back(record.order.id.value);
    return true;
  });
  return variables.render("page.html", variables.page(title_key, skipped, packing.records.empty()));
}

json::Array packing_lines_json(const orders::Order& order, const fulfilment::Balance& balance) {
  json::Array lines;
  for (size_t i = 0; i < order.lines.size(); ++i) {
    const orders::Line& line = order.lines[i];
    if (balance.lines[i].to_ship == 0) continue;
    json::Object object = orders::ordered_book_json(line);
    object["condition"] = line.condition;
    object["to_ship"] = balance.lines[i].to_ship;
    if (!line.offer.isbn13.empty()) object["isbn13"] = line.offer.isbn13;
    lines.push_back(std::move(object));
  }
  return lines;
}

}  // namespace

json::Array packing_json(const Packing& packing) {
  json::Array array;
  for (const fulfilment::Record& record : packing.records) {
    const fulfilment::Balance balance = fulfilment::balance_of(record);
    if (!has_copies_to_ship(record, balance)) continue;
    const orders::Order& order = record.order;
    json::Object object{{"id", order.id.value},
                        {"version", order.revision},
                        {"created_at", base::format_rfc3339(order.created_at_ms)},
                        {"shipping_class", orders::to_text(order.shipping_class)},
                        {"status", fulfilment::to_text(balance.status)},
                        {"shipping_address", postal_address_json(record.destination)},
                        {"lines", packing_lines_json(order, balance)}};
    if (const auto cause = blocked_by(record, balance); !cause.empty()) object["blocked"] = cause;
    array.push_back(std::move(object));
  }
  return array;
}

std::string pick_list_html(const Shop& shop, Packing packing, std::string_view language) {
  const Variables variables(shop, language);
  const std::string start = start_page(variables, "pick_list.title", packing);
  return start + variables.render("pick_list.html", variables.pick_list(packing));
}

std::string packing_slips_html(const Shop& shop, Packing packing, std::string_view language) {
  std::string html = start_page(Variables(shop, language), "packing_slip.title", packing);
  for (const fulfilment::Record& record : packing.records) {
    const Variables variables(shop, record.language);
    html += variables.render("packing_slip.html", variables.packing_slip(record));
  }
  return html;
}

}  // namespace bookstore::documents
