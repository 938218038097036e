#include "documents/packing.h"

#include "documents/receipt.h"
#include "documents/variables.h"
#include "fulfilment/balance.h"

namespace bookstore::documents {
namespace {

bool has_copies_to_ship(const fulfilment::Record& record, const fulfilment::Balance& balance) {
  return record.order.state == orders::State::kCompleted && !record.anonymised &&
         (balance.status == fulfilment::Status::kUnshipped ||
          balance.status == fulfilment::Status::kPartlyShipped);
}

// Returns why the order should not be shipped now, or "". An unmatched refund may be a cancellation
// that a restored backup lacks.
std::string_view blocked_by(const fulfilment::Record& record, const fulfilment::Balance& balance) {
  if (balance.disputed) return "dispute";
  if (!record.unmatched_refunds.empty()) return "unmatched_refund";
  if (record.withdrawal && record.withdrawal->open) return "withdrawal";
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

json::Array packing_lines_json(const orders::Order& order, const fulfilment::Balance& balance,
                               const Isbns& isbns) {
  json::Array lines;
  for (size_t i = 0; i < order.lines.size(); ++i) {
    const orders::Line& line = order.lines[i];
    if (balance.lines[i].to_ship == 0) continue;
    json::Object object{{"book_id", line.book_id},
                        {"title", line.title},
                        {"condition", line.condition},
                        {"to_ship", balance.lines[i].to_ship}};
    if (const auto isbn = isbns.find(line.book_id); isbn != isbns.end())
      object["isbn13"] = isbn->second;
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
                        {"lines", packing_lines_json(order, balance, packing.isbns)}};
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
    html += variables.render("packing_slip.html", variables.packing_slip(record, packing.isbns));
  }
  return html;
}

}  // namespace bookstore::documents
