#include "checkout/pricing.h"

#include <algorithm>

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
    priced.lines.push_back(
        {item.book_id, entry->second.title, 0, entry->second.price.minor, entry->second.condition});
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
// fail.
std::vector<FieldError> stock_errors(const CheckoutRequest& request,
                                     const std::map<std::string, CataloguePrice>& prices,
                                     const std::vector<orders::Line>& lines) {
  std::vector<FieldError> errors;
  for (const orders::Line& line : lines) {
    const auto& available = prices.at(line.book_id).available;
    if (!available.has_value() || *available >= line.quantity) continue;
    const auto item = std::find_if(request.items.begin(), request.items.end(),
                                   [&](const Item& each) { return each.book_id == line.book_id; });
    const std::string suffix =
        *available <= 0 ? " is sold out." : ": only " + std::to_string(*available) + " left.";
    errors.push_back({pointer(static_cast<size_t>(item - request.items.begin()), "quantity"),
                      "out_of_stock", "“" + line.title + "”" + suffix});
  }
  return errors;
}

}  // namespace

std::variant<PricedOrder, PricingError> price(const CheckoutRequest& request,
                                              const std::map<std::string, CataloguePrice>& prices) {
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
  const auto total = orders::total_of(priced.lines, priced.total.currency);
  if (!total.has_value()) {
    return PricingError{"validation_failed",
                        {{"/items", "total_limit", "The total is too large."}}};
  }
  priced.total = *total;
  if (request.expected_total.has_value() && *request.expected_total != priced.total) {
    return PricingError{"total_mismatch",
                        {{"/expected_total", "total_mismatch",
                          "The total is now " + base::format_money(priced.total) + "."}}};
  }
  return priced;
}

bool valid_idempotency_key(std::string_view key) {
  return !key.empty() && key.size() <= kIdempotencyKeyBytesMax &&
         std::all_of(key.begin(), key.end(), [](char c) { return c > 0x20 && c < 0x7F; });
}

}  // namespace bookstore::checkout
