#include "bench/load/quoted_book.h"

#include "base/status.h"
#include "json/json.h"

namespace bookstore::bench {
namespace {

absl::StatusOr<money::Money> quote_total(cli::ShopClient& shop, const std::string& book_id) {
  const json::Object cart{
      {"items", json::Array{json::Object{{"book_id", book_id}, {"quantity", 1}}}},
      {"shipping_address", json::Object{{"country", "DE"}}},  // As in cli::make_shopper().
      {"shipping_class", "standard"}};
  BOOKSTORE_ASSIGN_OR_RETURN(const http::Response response,
                             shop.request("POST", "/v1/quotes", json::write(cart)));
  const json::Value quote = json::parse(response.body).value_or(json::Value());
  boost::system::error_code error;
  const json::Value* const minor = quote.find_pointer("/totals/grand/minor", error);
  if (response.status != 200 || minor == nullptr || !minor->is_int64())
    return absl::UnavailableError("no quote for standard delivery of " + book_id +
                                  " to Germany: " + response.body);
  return money::Money{cli::text_at(quote, "/totals/grand/currency"), minor->get_int64()};
}

}  // namespace

absl::StatusOr<std::vector<QuotedBook>> quote_books(cli::ShopClient& shop,
                                                    const std::vector<std::string>& book_ids) {
  std::vector<QuotedBook> books;
  for (const std::string& id : book_ids) {
    BOOKSTORE_ASSIGN_OR_RETURN(money::Money total, quote_total(shop, id));
    books.push_back({id, std::move(total)});
  }
  return books;
}

std::string payment_method_body(const cli::Shopper& shopper, const QuotedBook& book) {
  json::Object body = json::parse(cli::checkout_body(shopper, {book.id, 1})).value().as_object();
  const std::string mailbox = shopper.email.substr(0, shopper.email.find('@'));
  body.erase("card");
  body["payment"] = json::Object{{"method", "pm_card_visa_" + mailbox}};
  body["expected_total"] =
      json::Object{{"currency", book.total.currency}, {"minor", book.total.minor}};
  return json::write(body);
}

}  // namespace bookstore::bench
