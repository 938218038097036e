#include "checkout/quote.h"

#include "base/status.h"
#include "catalogue/book_names.h"
#include "checkout/api/cart_json.h"
#include "checkout/api/response.h"
#include "selling/vouchers/voucher_store.h"

namespace bookstore::checkout {
namespace {

orders::Offer offer_of(const catalogue::Book& book) {
  return {.subtitle = book.subtitle,
          .authors = book.authors,
          .series = book.series,
          .volume = book.volume,
          .publisher = book.publisher,
          .edition = book.edition,
          .binding = std::string(catalogue::name_of(book.binding)),
          .language = book.language,
          .isbn13 = book.isbn13.value_or(""),
          .condition_note = book.condition_note};
}

std::map<std::string, CataloguePrice> to_catalogue_prices(
    const std::map<std::string, catalogue::Price>& prices) {
  std::map<std::string, CataloguePrice> converted;
  for (const auto& [book_id, listed] : prices) {
    const catalogue::Book& book = listed.book;
    converted[book_id] = {book.title,       book.price,
                          listed.available, std::string(catalogue::name_of(book.condition)),
                          offer_of(book),   book.on_sale_date};
  }
  return converted;
}

struct VoucherLookup {
  std::optional<selling::Voucher> voucher;
  base::DurationMs wait_ms = 0;  // Above 0 if the client must not learn the result.
};

absl::StatusOr<VoucherLookup> look_up_voucher(Context& context, const PricingCall& call) {
  VoucherLookup lookup;
  if (call.cart.voucher.empty()) return lookup;
  lookup.wait_ms = context.voucher_attempts.admit(call.client_ip, /*known=*/true);
  if (lookup.wait_ms > 0) return lookup;
  if (const auto code = selling::normalise_voucher_code(call.cart.voucher)) {
    BOOKSTORE_ASSIGN_OR_RETURN(lookup.voucher,
                               selling::find_voucher(call.pool, *code, call.deadline));
  }
  lookup.wait_ms = context.voucher_attempts.admit(call.client_ip, lookup.voucher.has_value());
  if (lookup.voucher && call.precedes_claim) lookup.voucher->uses = 0;
  return lookup;
}

absl::StatusOr<std::map<std::string, catalogue::Price>> read_cart_prices(const PricingCall& call) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto lease, call.pool.acquire(call.deadline));
  postgres::Batch batch(*lease);
  const size_t at = catalogue::Store::add_prices(batch, book_ids_of(call.cart.items));
  BOOKSTORE_ASSIGN_OR_RETURN(const auto results, batch.run(call.deadline));
  return catalogue::Store::read_prices(results[at]);
}

}  // namespace

std::vector<std::string> book_ids_of(const std::vector<Item>& items) {
  std::vector<std::string> ids;
  ids.reserve(items.size());
  for (const Item& item : items) ids.push_back(item.book_id);
  return ids;
}

absl::StatusOr<std::variant<PricedOrder, PricingError>> price_with_current_settings(
    Context& context, const PricingCall& call,
    const std::map<std::string, catalogue::Price>& prices) {
  BOOKSTORE_ASSIGN_OR_RETURN(VoucherLookup lookup, look_up_voucher(context, call));
  if (lookup.wait_ms > 0) return PricingError{"too_many_voucher_tries", {}, lookup.wait_ms};
  const selling::ActiveSettings* active = context.config.settings;
  const auto settings = active != nullptr ? active->current() : nullptr;
  return price(call.cart, to_catalogue_prices(prices),
               {settings != nullptr ? *settings : settings_without_charges(),
                context.config.payment_provider, context.services.clock.wall_ms(),
                std::move(lookup.voucher)});
}

Response pricing_error_response(PricingError error, std::string trace_id) {
  Problem problem = make_problem(error.code, "", std::move(trace_id));
  problem.errors = std::move(error.errors);
  problem.retry_after_ms = error.retry_after_ms;
  return problem_response(problem);
}

absl::StatusOr<Response> quote_cart(Context& context, const PricingCall& call,
                                    std::string trace_id) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto prices, read_cart_prices(call));
  BOOKSTORE_ASSIGN_OR_RETURN(auto priced, price_with_current_settings(context, call, prices));
  if (auto* error = std::get_if<PricingError>(&priced))
    return pricing_error_response(std::move(*error), std::move(trace_id));
  return Response{200,
                  {{"Content-Type", "application/json"}, {"Cache-Control", "no-store"}},
                  quote_body(std::get<PricedOrder>(priced))};
}

}  // namespace bookstore::checkout
