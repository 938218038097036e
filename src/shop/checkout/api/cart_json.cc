#include "checkout/api/cart_json.h"

#include <map>

#include "json/json.h"
#include "orders/line_json.h"

namespace bookstore::checkout {
namespace {

json::Object amount_json(const std::string& currency, int64_t minor) {
  json::Object object;
  object["currency"] = currency;
  object["minor"] = minor;
  return object;
}

json::Object line_parts_json(const orders::LineParts& parts, const std::string& currency) {
  json::Object object;
  object["discount"] = amount_json(currency, parts.discount_minor);
  object["rate_basis_points"] = parts.rate_millipercent / 10.0;
  object["goods"] = amount_json(currency, parts.goods_minor);
  object["goods_tax"] = amount_json(currency, parts.goods_tax_minor);
  object["delivery"] = amount_json(currency, parts.delivery_minor);
  object["delivery_tax"] = amount_json(currency, parts.delivery_tax_minor);
  return object;
}

json::Object totals_json(const std::vector<orders::Line>& lines, const money::Money& total,
                         const orders::PriceTerms& terms) {
  int64_t items_minor = 0, discount_minor = 0, delivery_minor = 0, tax_minor = 0;
  std::map<int32_t, selling::Part> by_rate;
  for (const orders::Line& line : lines) {
    const orders::LineParts& parts = line.parts;
    items_minor += line.unit_price_minor * line.quantity;
    discount_minor += parts.discount_minor;
    delivery_minor += parts.delivery_minor - (terms.tax_included ? 0 : parts.delivery_tax_minor);
    selling::Part& at_rate = by_rate[parts.rate_millipercent];
    at_rate.gross_minor += parts.goods_minor + parts.delivery_minor;
    at_rate.tax_minor += parts.goods_tax_minor + parts.delivery_tax_minor;
  }
  json::Array taxes;
  for (const auto& [rate, sum] : by_rate) {
    tax_minor += sum.tax_minor;
    taxes.push_back(
        json::Object{{"rate_basis_points", rate / 10.0},
                     {"net", amount_json(total.currency, sum.gross_minor - sum.tax_minor)},
                     {"tax", amount_json(total.currency, sum.tax_minor)}});
  }
  json::Object totals;
  totals["items"] = amount_json(total.currency, items_minor);
  totals["discount"] = amount_json(total.currency, discount_minor);
  totals["delivery"] = amount_json(total.currency, delivery_minor);
  totals["tax"] = amount_json(total.currency, tax_minor);
  totals["grand"] = amount_json(total.currency, total.minor);
  totals["tax_included"] = terms.tax_included;
  totals["tax_country"] = terms.tax_country;
  totals["taxes"] = std::move(taxes);
  return totals;
}

}  // namespace

json::Object delivery_option_json(const selling::DeliveryOption& option,
                                  const std::string& currency) {
  json::Object object;
  object["shipping_class"] = option.shipping_class;
  object["price"] = amount_json(currency, option.price_minor);
  object["days_min"] = option.days_min;
  object["days_max"] = option.days_max;
  if (option.free_from_minor) object["free_from"] = amount_json(currency, *option.free_from_minor);
  return object;
}

json::Array lines_json(const std::vector<orders::Line>& lines, const std::string& currency) {
  json::Array array;
  for (const orders::Line& line : lines) {
    const money::Money unit{currency, line.unit_price_minor};
    json::Object object = orders::ordered_book_json(line);
    object["quantity"] = line.quantity;
    object["unit_price"] = amount_json(currency, unit.minor);
    object["total"] =
        amount_json(currency, money::multiply(unit, line.quantity).value_or(unit).minor);
    object["parts"] = line_parts_json(line.parts, currency);
    array.push_back(std::move(object));
  }
  return array;
}

void add_totals(json::Object& order, const std::vector<orders::Line>& lines,
                const money::Money& total, const orders::PriceTerms& terms) {
  order["totals"] = totals_json(lines, total, terms);
  if (!terms.voucher_code.empty()) order["voucher"] = terms.voucher_code;
  order["delivery_days"] =
      json::Object{{"min", terms.delivery_days_min}, {"max", terms.delivery_days_max}};
}

std::string quote_body(const PricedOrder& priced) {
  json::Array options;
  for (const selling::DeliveryOption& option : priced.delivery_options)
    options.push_back(delivery_option_json(option, priced.total.currency));
  json::Object body;
  body["lines"] = lines_json(priced.lines, priced.total.currency);
  body["shipping_class"] = priced.shipping_class;
  body["delivery_options"] = std::move(options);
  add_totals(body, priced.lines, priced.total, priced.terms);
  return json::write(body);
}

}  // namespace bookstore::checkout
