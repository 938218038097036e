#include "checkout/pricing.h"

#include <algorithm>

#include "validation/postal_code.h"

namespace bookstore::checkout {
namespace {

constexpr size_t kIdempotencyKeyBytesMax = 255;

std::string pointer(size_t item, std::string_view member) {
  return "/items/" + std::to_string(item) + "/" + std::string(member);
}

// Adds an item to the line of its book. Returns an error if the item is invalid.
std::optional<FieldError> add_item(const Item& item, size_t position,
                                   const std::map<std::string, CataloguePrice>& prices,
                                   PricedOrder& priced) {
  const auto entry = prices.find(item.book_id);
  if (entry == prices.end()) {
    return FieldError{pointer(position, "book_id"), "unknown_book", "There is no such book."};
  }
  if (priced.total.currency.empty()) priced.total.currency = entry->second.price.currency;
  if (entry->second.price.currency != priced.total.currency) {
    return FieldError{pointer(position, "book_id"), "mixed_currencies",
                      "This book is priced in a different currency from the other books."};
  }
  auto line = std::find_if(priced.lines.begin(), priced.lines.end(),
                           [&](const orders::Line& each) { return each.book_id == item.book_id; });
  if (line == priced.lines.end()) {
    const CataloguePrice& book = entry->second;
    priced.lines.push_back(
        {item.book_id, book.title, 0, book.price.minor, book.condition, {}, book.offer});
    line = std::prev(priced.lines.end());
  }
  if (item.quantity > kQuantityMax - line->quantity) {
    return FieldError{pointer(position, "quantity"), "quantity_limit",
                      "You can order at most 99 copies of a book."};
  }
  line->quantity += item.quantity;
  return std::nullopt;
}

// Returns an error for each book with too little stock, pointing at the book's first item. The
// authoritative check happens during execution. This one only rejects early an order that would
// fail. An embargo is checked only here.
std::vector<FieldError> stock_errors(const CartRequest& request,
                                     const std::map<std::string, CataloguePrice>& prices,
                                     const std::vector<orders::Line>& lines) {
  std::vector<FieldError> errors;
  for (const orders::Line& line : lines) {
    const CataloguePrice& book = prices.at(line.book_id);
    const std::optional<int64_t> available = book.on_sale_date.empty() ? book.available : 0;
    if (!available.has_value() || *available >= line.quantity) continue;
    const auto item = std::find_if(request.items.begin(), request.items.end(),
                                   [&](const Item& each) { return each.book_id == line.book_id; });
    const std::string suffix =
        !book.on_sale_date.empty() ? " goes on sale on " + book.on_sale_date + "."
        : *available <= 0          ? " is sold out."
                                   : ": only " + std::to_string(*available) + " left.";
    errors.push_back({pointer(static_cast<size_t>(item - request.items.begin()), "quantity"),
                      "out_of_stock", "“" + line.title + "”" + suffix});
  }
  return errors;
}

PricingError invalid_field(std::string field, std::string code, std::string detail) {
  return {"validation_failed", {{std::move(field), std::move(code), std::move(detail)}}};
}

PricingError error_of_refusal(selling::Refusal refusal, const CartRequest& request,
                              const selling::Cart& cart) {
  using selling::Refusal;
  switch (refusal) {
    case Refusal::kCountryNotServed:
      return invalid_field(request.address_pointer + "/country", "country_not_served",
                           "We do not deliver to this destination.");
    case Refusal::kRegionRequired:
      return invalid_field(
          request.address_pointer + "/region", "region_required",
          std::string(request.region.empty() ? "" : "This region is not recognised. ") +
              "Enter the name or code of the state or province. The tax depends on it.");
    case Refusal::kPostalCodeRequired:
      return invalid_field(request.address_pointer + "/postal_code", "postal_code_required",
                           "Enter the whole postal code. The tax depends on it.");
    case Refusal::kCurrencyNotAccepted:
      return invalid_field(
          "/items", "currency_not_accepted",
          "Books priced in " + cart.currency + " cannot be ordered for this destination.");
    case Refusal::kShippingClassUnavailable:
      return invalid_field("/shipping_class", "shipping_class_unavailable",
                           "This kind of delivery is not available for this destination.");
    case Refusal::kVoucherUnknown:
      return invalid_field("/voucher", "voucher_unknown", "There is no voucher with this code.");
    case Refusal::kVoucherExpired:
      return invalid_field("/voucher", "voucher_expired", "This voucher has expired.");
    case Refusal::kVoucherUsedUp:
      return voucher_used_up_error();
    case Refusal::kVoucherNotApplicable:
      return invalid_field("/voucher", "voucher_not_applicable",
                           "This voucher does not apply to these books or their currency.");
    case Refusal::kVoucherMinimum:
      return invalid_field("/voucher", "voucher_minimum",
                           "This voucher needs books worth at least " +
                               money::format_money({cart.currency, cart.voucher->minimum_minor}) +
                               ".");
    case Refusal::kTotalBelowMinimum:
      return {"total_below_minimum",
              {{"/items", "total_below_minimum",
                "The total is too small to be paid by card. Add another book."}}};
    case Refusal::kTotalTooLarge:
      break;
  }
  return invalid_field("/items", "total_limit", "The total is too large.");
}

// Adds the parts, the total and the terms to `priced`, which has its lines and currency.
std::optional<PricingError> apply_rules(const CartRequest& request, const PricingRules& rules,
                                        PricedOrder& priced) {
  selling::Cart cart{
      .currency = priced.total.currency,
      .destination = {request.country, request.region,
                      validation::bare_postal_code(request.country, request.postal_code)}};
  if (request.shipping_class) cart.shipping_class = orders::to_text(*request.shipping_class);
  if (!request.voucher.empty())
    cart.voucher = rules.voucher.value_or(selling::Voucher{.disabled = true});
  for (const orders::Line& line : priced.lines) {
    cart.lines.push_back({line.book_id, line.offer.binding, line.unit_price_minor, line.quantity,
                          /*used=*/line.condition != "new"});
  }
  auto result = selling::price_cart(rules.settings, rules.provider, cart, rules.now_ms);
  if (const auto* refusal = std::get_if<selling::Refusal>(&result))
    return error_of_refusal(*refusal, request, cart);
  auto& [breakdown, delivery, options, jurisdiction] = std::get<selling::PricedCart>(result);
  for (size_t i = 0; i < priced.lines.size(); ++i) {
    const selling::LineParts& parts = breakdown.lines[i];
    priced.lines[i].parts = {parts.discount_minor,       parts.rate_millipercent,
                             parts.goods.gross_minor,    parts.goods.tax_minor,
                             parts.delivery.gross_minor, parts.delivery.tax_minor};
  }
  priced.total.minor = breakdown.total_minor;
  priced.terms = {rules.settings.prices_include_tax, jurisdiction.country, delivery.days_min,
                  delivery.days_max, cart.voucher ? cart.voucher->code : ""};
  priced.accounting = {.live = rules.provider == selling::PaymentProvider::kStripeLive,
                       .seller = selling::encode_seller(rules.settings.seller),
                       .tax_region = jurisdiction.region,
                       .tax_jurisdiction = jurisdiction.name};
  priced.shipping_class = delivery.shipping_class;
  priced.delivery_options = std::move(options);
  priced.voucher_unlimited = cart.voucher && !cart.voucher->uses_max;
  return std::nullopt;
}

}  // namespace

PricingError voucher_used_up_error() {
  return invalid_field("/voucher", "voucher_used_up", "This voucher has been used up.");
}

const selling::Settings& settings_without_charges() {
  static const selling::Settings settings = [] {
    const std::string all(selling::kAllOthers);
    selling::Zone world{.name = "World", .countries = {all}};
    for (const char* shipping_class : {"express", "standard", "economy"})
      world.methods.push_back({shipping_class, 1, 1, {{all, selling::DeliveryPrice{}}}});
    return selling::Settings{.zones = {world}, .tax_rates = {{.country = all}}};
  }();
  return settings;
}

std::variant<PricedOrder, PricingError> price(const CartRequest& request,
                                              const std::map<std::string, CataloguePrice>& prices,
                                              const PricingRules& rules) {
  PricedOrder priced;
  PricingError invalid{"validation_failed", {}};
  for (size_t position = 0; position < request.items.size(); ++position) {
    auto error = add_item(request.items[position], position, prices, priced);
    if (error.has_value()) invalid.errors.push_back(std::move(*error));
  }
  if (!invalid.errors.empty()) return invalid;
  if (auto shortages = stock_errors(request, prices, priced.lines); !shortages.empty()) {
    return PricingError{"out_of_stock", std::move(shortages)};
  }
  if (auto error = apply_rules(request, rules, priced)) return *std::move(error);
  if (request.expected_total.has_value() && *request.expected_total != priced.total) {
    return PricingError{"total_mismatch",
                        {{"/expected_total", "total_mismatch",
                          "The total is now " + money::format_money(priced.total) + "."}}};
  }
  return priced;
}

bool valid_idempotency_key(std::string_view key) {
  return !key.empty() && key.size() <= kIdempotencyKeyBytesMax &&
         std::all_of(key.begin(), key.end(), [](char c) { return c > 0x20 && c < 0x7F; });
}

}  // namespace bookstore::checkout
