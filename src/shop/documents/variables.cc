#include "documents/variables.h"

#include <algorithm>
#include <cmath>
#include <tuple>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "base/status.h"
#include "base/text/clean_text.h"
#include "base/text/fold.h"
#include "checkout/api/cart_json.h"
#include "fulfilment/record.h"
#include "i18n/locale_data.h"
#include "json/json.h"
#include "markup/markdown.h"

namespace bookstore::documents {
namespace {

// The owner's names, if there are any, replace ICU's.
std::string month_text(int month, const Formats& formats) {
  const std::string own_names = formats.text("format.months");
  if (own_names.empty()) return i18n::month_name(month, formats.language());
  std::vector<std::string> names = absl::StrSplit(own_names, ',');
  names.resize(12, std::to_string(month));
  return names[static_cast<size_t>(month - 1)];
}

// A dispute may return the money of a failed refund, so the owner is not told to pay it (B5).
std::string advice_key(const fulfilment::Record& record, const std::string& event_key) {
  const fulfilment::Balance balance = fulfilment::balance_of(record);
  const bool disputed = balance.dispute_open || balance.charged_back_minor > 0;
  return event_key + (disputed && event_key == "owner.refund.failed" ? ".disputed" : ".advice");
}

}  // namespace

Formats::Formats(const Shop& shop, std::string_view language)
    : templates_(*shop.templates), time_zone_(shop.settings->time_zone) {
  const std::vector<std::string> known = templates_.languages();
  const auto prefer = [&](std::string_view code) {
    if (std::ranges::find(known, code) != known.end()) language_ = code;
  };
  const auto& pages = shop.settings->legal_pages;
  if (!pages.empty() && !pages.begin()->second.empty())
    prefer(pages.begin()->second.front().language);
  prefer(language);
}

std::string Formats::number(std::string digits) const {
  size_t end = std::min(digits.find('.'), digits.size());
  if (end < digits.size()) digits.replace(end, 1, text("format.decimal_separator"));
  for (; end > 3; end -= 3) digits.insert(end - 3, text("format.group_separator"));
  return digits;
}

std::string Formats::money(const money::Money& amount) const {
  return templates_.render(
      "format.money", language_,
      {{"amount", number(money::format_amount(amount))}, {"currency", amount.currency}});
}

std::string Formats::percent(int32_t millipercent) const {
  return templates_.render("format.percent", language_,
                           json::Object{{"number", number(percent_digits(millipercent))}});
}

std::string Formats::description(const orders::Line& line) const {
  const orders::Offer& offer = line.offer;
  const bool is_foreign =
      !offer.language.empty() && offer.language != "und" && offer.language != language_;
  std::vector<std::string> parts = {
      offer.subtitle,
      absl::StrJoin(offer.authors, ", "),
      offer.volume.empty()
          ? ""
          : templates_.render("format.volume", language_,
                              {{"series", offer.series}, {"volume", offer.volume}}),
      offer.publisher,
      offer.edition.empty() ? ""
                            : templates_.render("format.edition", language_,
                                                json::Object{{"edition", offer.edition}}),
      text("binding." + offer.binding),
      is_foreign ? i18n::language_name(offer.language, language_) : "",
      offer.isbn13.empty() ? "" : "ISBN " + offer.isbn13,
      text("condition." + line.condition),
      base::clean_text(offer.condition_note)};
  std::erase(parts, "");
  return absl::StrJoin(parts, " · ");
}

std::string Formats::date(base::WallMs time_ms) const {
  const base::CivilTime civil =
      base::civil_from_wall(time_ms + i18n::utc_offset_ms(time_zone_, time_ms));
  return templates_.render("format.date", language_,
                           {{"day", std::to_string(civil.day)},
                            {"month", std::to_string(civil.month)},
                            {"month_name", month_text(civil.month, *this)},
                            {"year", std::to_string(civil.year)}});
}

std::string Formats::time_of_day(base::WallMs time_ms) const {
  return base::format_rfc3339(time_ms + i18n::utc_offset_ms(time_zone_, time_ms)).substr(11, 5);
}

std::string percent_digits(int32_t millipercent) {
  return absl::StrCat(millipercent / 1'000.0);
}

namespace {

using fulfilment::Record;

// The larger countries in which the postal code follows the city and region.
constexpr auto kPostalCodeLast = std::to_array<std::string_view>(
    {"AU", "BR", "CA", "CN", "GB", "IE", "IN", "JP", "KR", "NZ", "SG", "US", "ZA"});

json::Array non_empty_lines(const std::vector<std::string>& lines) {
  json::Array array;
  for (const std::string& line : lines)
    if (const std::string text = base::clean_text(line); !text.empty()) array.emplace_back(text);
  return array;
}

// For people. The console's search finds it, and it grants no access.
std::string order_number(const ids::OrderId& id) {
  return id.value.substr(id.value.size() - std::min<size_t>(id.value.size(), 8));
}

std::string web_url_or_empty(const std::string& url) {
  const bool web =
      absl::StartsWithIgnoreCase(url, "https://") || absl::StartsWithIgnoreCase(url, "http://");
  return web ? url : "";
}

}  // namespace

json::Array Variables::address_lines(const std::string& name,
                                     const orders::Address& address) const {
  const bool code_last =
      std::ranges::find(kPostalCodeLast, address.country) != kPostalCodeLast.end();
  const std::string place = absl::StrCat(address.city, " ", address.region);
  return non_empty_lines(
      {name, address.line1, address.line2,
       code_last ? place + " " + address.postal_code : address.postal_code + " " + place,
       i18n::country_name(address.country, formats_.language())});
}

json::Object Variables::of_shop() const {
  const auto link = [&](const std::string& path) {
    return shop_.url.empty() ? "" : absl::StrCat(shop_.url, path);
  };
  json::Array legal_pages;
  for (const std::string_view page : selling::kLegalPageIds) {
    const std::string id(page);
    if (shop_.url.empty() || !shop_.settings->legal_pages.contains(id)) continue;
    legal_pages.push_back(
        json::Object{{"title", formats_.text("legal." + id)},
                     {"url", link("/legal/" + id + "?language=" + formats_.language())}});
  }
  return {{"language", formats_.language()},
          {"shop",
           {{"name", shop_.name},
            {"url", shop_.url},
            {"time_zone", shop_.settings->time_zone},
            {"orders_url", link("/orders")},
            {"legal_pages", std::move(legal_pages)}}},
          {"seller", of_seller(shop_.settings->seller)}};
}

json::Object Variables::of_seller(const selling::Seller& seller) const {
  std::vector<std::string> address = seller.address;
  address.insert(address.begin(), seller.name);
  address.push_back(i18n::country_name(seller.country, formats_.language()));
  return {{"name", seller.name},
          {"address", non_empty_lines(address)},
          {"email", seller.email},
          {"phone", seller.phone},
          {"vat_id", seller.vat_id}};
}

// A link is not a durable medium (CJEU C-49/11), so the confirmation contains these pages.
json::Array Variables::legal_texts() const {
  const std::string base_url = shop_.url.empty() ? "" : shop_.url + "/legal/";
  json::Array texts;
  for (const std::string id : {"terms", "returns"}) {
    const auto page = shop_.settings->legal_pages.find(id);
    if (page == shop_.settings->legal_pages.end()) continue;
    auto text = std::ranges::find(page->second, formats_.language(), &selling::LegalText::language);
    if (text == page->second.end()) text = page->second.begin();
    texts.push_back(json::Object{
        {"title", formats_.text("legal." + id)},
        {"text", markup::markdown_to_text(text->markdown, base_url)},
        {"html", markup::markdown_to_html(text->markdown, base_url).value_or(text->html)}});
  }
  return texts;
}

json::Object Variables::line(const orders::Line& line, uint32_t quantity) const {
  return {{"book_id", line.book_id},
          {"title", line.title},
          {"condition", formats_.text("condition." + line.condition)},
          {"description", formats_.description(line)},
          {"isbn", line.offer.isbn13},
          {"quantity", std::to_string(quantity)}};
}

json::Object Variables::book(const orders::Line& ordered, uint32_t quantity) const {
  json::Object variables = line(ordered, quantity);
  variables["shelf"] = "";  // The pick list sets it. The packing slip goes to the buyer.
  return variables;
}

json::Object Variables::order_without_prices(const Record& record) const {
  const orders::Order& order = record.order;
  const orders::ShippingAddress billing{record.customer.name, record.billing_address};
  return {{"id", order.id.value},
          {"number", order_number(order.id)},
          {"url", shop_.url.empty() ? "" : shop_.url + "/orders/" + order.id.value},
          {"date", formats_.date(order.created_at_ms)},
          {"method", formats_.text("delivery." + std::string(to_text(order.shipping_class)))},
          {"destination", address_lines(record.destination.name, record.destination.address)},
          {"gift", !record.anonymised && record.destination != billing}};
}

// The sums are those of the order's JSON, so that a document and the order page cannot differ.
void Variables::add_prices(json::Object& variables, const orders::Order& order) const {
  const auto money = [&](int64_t minor) { return formats_.money({order.total.currency, minor}); };
  const auto money_at = [&](const json::Value& object, std::string_view key) {
    return money(object.at(key).at("minor").to_number<int64_t>());
  };
  json::Array lines, taxes;
  for (const orders::Line& ordered : order.lines) {
    json::Object priced = line(ordered, ordered.quantity);
    priced["unit_price"] = money(ordered.unit_price_minor);
    priced["total"] = money(ordered.unit_price_minor * ordered.quantity);
    priced["rate"] = formats_.percent(ordered.parts.rate_millipercent);
    lines.push_back(std::move(priced));
  }
  json::Object body;
  checkout::add_totals(body, order.lines, order.total, order.terms);
  const json::Value& totals = body.at("totals");
  for (const json::Value& tax : totals.at("taxes").as_array()) {
    const int64_t millipercent = std::llround(tax.at("rate_basis_points").to_number<double>() * 10);
    taxes.push_back(json::Object{{"rate", formats_.percent(static_cast<int32_t>(millipercent))},
                                 {"net", money_at(tax, "net")},
                                 {"tax", money_at(tax, "tax")}});
  }
  const orders::PriceTerms& terms = order.terms;
  variables["lines"] = std::move(lines);
  variables["subtotal"] = money_at(totals, "items");
  variables["voucher"] = terms.voucher_code;
  variables["discount"] = terms.voucher_code.empty() ? "" : money_at(totals, "discount");
  variables["delivery"] = money_at(totals, "delivery");
  variables["taxes"] = std::move(taxes);
  variables["tax_included"] = terms.tax_included;
  variables["total"] = money(order.total.minor);
  variables["card"] = order.card_last4;
  const bool range = terms.delivery_days_min < terms.delivery_days_max;
  variables["days_min"] = range ? std::to_string(terms.delivery_days_min) : "";
  variables["days_max"] = std::to_string(terms.delivery_days_max);
}

json::Object Variables::of_order(const Record& record) const {
  json::Object variables = of_shop(), order = order_without_prices(record);
  add_prices(order, record.order);
  variables["order"] = std::move(order);
  variables["customer"] =
      json::Object{{"name", record.customer.name},
                   {"address", address_lines(record.customer.name, record.billing_address)}};
  return variables;
}

json::Object Variables::shipment(const Record& record, const fulfilment::Shipment& shipment) const {
  json::Array lines;
  for (const orders::Line& ordered : record.order.lines) {
    const auto shipped =
        std::ranges::find(shipment.lines, ordered.book_id, &fulfilment::ShipmentLine::book_id);
    if (shipped != shipment.lines.end()) lines.push_back(line(ordered, shipped->quantity));
  }
  const bool partial = shipment.id != record.shipments.back().id ||
                       fulfilment::balance_of(record).status == fulfilment::Status::kPartlyShipped;
  return {{"carrier", shipment.carrier},
          {"tracking_number", shipment.tracking_number},
          {"tracking_url", web_url_or_empty(shipment.tracking_url)},
          {"partial", partial},
          {"lines", std::move(lines)}};
}

json::Object Variables::refund(const Record& record, const fulfilment::Refund& refund) const {
  const orders::Order& order = record.order;
  json::Array lines;
  for (const orders::Line& ordered : order.lines) {
    const auto part =
        std::ranges::find(refund.parts, ordered.book_id, &fulfilment::RefundPart::book_id);
    if (part != refund.parts.end() && part->unshipped + part->returned > 0)
      lines.push_back(line(ordered, part->unshipped + part->returned));
  }
  const int64_t amount_minor = refund.amount.gross_minor;
  return {{"date", formats_.date(refund.created_at_ms)},
          {"canceled", fulfilment::balance_of(record).status == fulfilment::Status::kCanceled},
          {"amount", amount_minor > 0 ? formats_.money({order.total.currency, amount_minor}) : ""},
          {"tax", formats_.money({order.total.currency, refund.amount.tax_minor})},
          {"paid", is_paid(record, refund)},
          {"lines", std::move(lines)}};
}

absl::StatusOr<json::Value> Variables::mail_section(MailKind kind, const Record& record,
                                                    std::string_view detail) const {
  switch (kind) {
    case MailKind::kConfirmation:
      return json::Object{{"legal_texts", legal_texts()}};
    case MailKind::kNotCompleted:
      return json::Object{{"canceled", record.order.state == orders::State::kCanceled ||
                                           record.order.reason == orders::kReasonCanceled}};
    case MailKind::kShipment:
      for (const fulfilment::Shipment& candidate : record.shipments) {
        // The e-mail of a correction has the detail "ID/VERSION".
        if (candidate.id != detail.substr(0, detail.find('/'))) continue;
        json::Object variables = shipment(record, candidate);
        variables["corrected"] = candidate.id != detail;
        return variables;
      }
      break;
    case MailKind::kCancellation:
    case MailKind::kRefund:
      for (const fulfilment::Refund& candidate : record.refunds)
        if (candidate.id == detail) return refund(record, candidate);
      break;
    case MailKind::kWithdrawal:
      for (size_t i = 0; i < record.withdrawals.size(); ++i) {
        if (std::to_string(i + 1) != detail) continue;
        const fulfilment::Withdrawal& withdrawal = record.withdrawals[i];
        return json::Object{{"date", formats_.date(withdrawal.declared_at_ms)},
                            {"time", formats_.time_of_day(withdrawal.declared_at_ms)},
                            {"note", withdrawal.note}};
      }
      break;
    case MailKind::kOrderLink:
      return json::Object{{"url", detail}};
    case MailKind::kOwner: {
      const std::string key = "owner." + std::string(detail.substr(0, detail.find('/')));
      return json::Object{{"event", formats_.text(key)},
                          {"advice", formats_.text(advice_key(record, key))},
                          {"url", shop_.url + "/console/orders/" + record.order.id.value}};
    }
  }
  return absl::NotFoundError("the order has no such " + std::string(to_text(kind)));
}

absl::StatusOr<json::Object> Variables::mail(MailKind kind, const Record& record,
                                             std::string_view detail) const {
  json::Object variables = kind == MailKind::kOrderLink ? of_shop() : of_order(record);
  BOOKSTORE_ASSIGN_OR_RETURN(variables[to_text(kind)], mail_section(kind, record, detail));
  return variables;
}

json::Object Variables::page(std::string_view title_key, const std::vector<std::string>& skipped,
                             bool empty) const {
  json::Object variables = of_shop();
  variables["title"] = formats_.text(title_key);
  variables["skipped"] = json::Array(skipped.begin(), skipped.end());
  variables["empty"] = empty;
  return variables;
}

json::Object Variables::receipt(const Record& record) const {
  json::Object variables = of_order(record);
  json::Array refunds;
  for (const fulfilment::Refund& each : record.refunds)
    if (each.amount.gross_minor > 0) refunds.push_back(refund(record, each));
  if (record.seller) variables["seller"] = of_seller(*record.seller);
  variables["trial"] = record.hidden;
  variables["paid_date"] = formats_.date(record.order.updated_at_ms);
  variables["written_off"] =
      record.written_off_minor > 0
          ? formats_.money({record.order.total.currency, record.written_off_minor})
          : "";
  const fulfilment::Balance balance = fulfilment::balance_of(record);
  variables["charged_back"] =
      balance.unassigned_minor > 0
          ? formats_.money({record.order.total.currency, balance.unassigned_minor})
          : "";
  variables["refunded"] = !refunds.empty() || balance.unassigned_minor > 0;
  variables["refunds"] = std::move(refunds);
  variables["remaining"] =
      formats_.money({record.order.total.currency, balance.refundable.gross_minor});
  return variables;
}

json::Object Variables::packing_slip(const Record& record) const {
  const fulfilment::Balance balance = fulfilment::balance_of(record);
  json::Array books;
  for (size_t i = 0; i < balance.lines.size(); ++i) {
    if (const uint32_t quantity = balance.lines[i].to_ship; quantity > 0)
      books.push_back(book(record.order.lines[i], quantity));
  }
  json::Object variables = of_shop();
  variables["order"] = order_without_prices(record);
  variables["books"] = std::move(books);
  return variables;
}

json::Object Variables::pick_list(const Packing& packing) const {
  // By shelf, folded title, book id and description.
  std::map<std::tuple<std::string, std::string, std::string, std::string>, orders::Line> sums;
  uint32_t copies = 0;
  for (const Record& record : packing.records) {
    const fulfilment::Balance balance = fulfilment::balance_of(record);
    for (size_t i = 0; i < balance.lines.size(); ++i) {
      orders::Line first = record.order.lines[i];
      first.quantity = 0;
      if (balance.lines[i].to_ship == 0) continue;
      const auto shelf = packing.shelves.find(first.book_id);
      sums.try_emplace({shelf == packing.shelves.end() ? "" : shelf->second,
                        base::folded_letters_and_digits(first.title), first.book_id,
                        formats_.description(first)},
                       first)
          .first->second.quantity += balance.lines[i].to_ship;
      copies += balance.lines[i].to_ship;
    }
  }
  json::Array books;
  for (const auto& [key, sum] : sums) {
    books.push_back(book(sum, sum.quantity));
    books.back().as_object()["shelf"] = std::get<0>(key);
  }
  json::Object variables = of_shop();
  variables["books"] = std::move(books);
  variables["order_count"] = std::to_string(packing.records.size());
  variables["copy_count"] = std::to_string(copies);
  return variables;
}

}  // namespace bookstore::documents
