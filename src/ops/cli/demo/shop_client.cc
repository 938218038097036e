#include "cli/demo/shop_client.h"

#include <array>

#include "base/status.h"
#include "ids/ids.h"
#include "json/json.h"
#include "postgres/decode.h"
#include "validation/card.h"

namespace bookstore::cli {

BOOST_DESCRIBE_STRUCT(CheckoutLine, (), (book_id, quantity))

namespace {

constexpr base::DurationMs kCheckoutRequestMs = 15'000;
constexpr base::DurationMs kQueryMs = 10'000;

constexpr postgres::Statement kStockedBook{
    "SELECT book_id FROM inventory.published_stock JOIN catalogue.published_books USING (book_id) "
    "WHERE free >= $1 AND price_minor BETWEEN 500 AND 2500 ORDER BY random() LIMIT 1"};
constexpr postgres::Statement kLeastStock{
    "SELECT book_id, greatest(free, 0) + 1 AS quantity FROM inventory.published_stock "
    "JOIN catalogue.published_books USING (book_id) "
    "WHERE free < 20 ORDER BY quantity, book_id LIMIT 1"};
constexpr postgres::Statement kFreeStock{
    "SELECT free AS n FROM inventory.published_stock WHERE book_id = $1"};
// The provider's idempotency keys have the form "<order id>:<step>".
constexpr postgres::Statement kCaptures{
    "SELECT count(*) AS n FROM sandbox.published_ledger "
    "WHERE kind = 'capture' AND outcome = 'approved' AND starts_with(key, $1 || ':')"};

bool has_ended(const std::string& status) {
  return status == "completed" || status == "failed" || status == "rejected" ||
         status == "canceled" || status == "needs_attention";
}

template <size_t N>
const char* pick(const std::array<const char*, N>& names, base::Random& random) {
  return names[random.below(N)];
}

}  // namespace

std::string make_card_number(base::Random& random, std::string prefix, size_t digits) {
  std::string number = std::move(prefix);
  while (number.size() + 1 < digits) number += static_cast<char>('0' + random.below(10));
  number += '0';
  while (!validation::luhn_valid(number)) ++number.back();
  return number;
}

Shopper make_shopper(const base::Clock& clock, base::Random& random) {
  static constexpr std::array kFirst = {"Ada",  "Jaan", "Marta", "Oskar",
                                        "Lena", "Paul", "Ines",  "Karl"};
  static constexpr std::array kLast = {"Reader", "Tamm",  "Novak", "Lind",
                                       "Weber",  "Rossi", "Costa", "Berg"};
  static constexpr std::array kStreets = {"Lindenstrasse", "Bergweg", "Gartenstrasse", "Uferweg"};
  Shopper shopper;
  shopper.name = std::string(pick(kFirst, random)) + " " + pick(kLast, random);
  std::string mailbox = ids::make_ulid(clock, random);
  for (char& c : mailbox)
    if (c >= 'A' && c <= 'Z') c = static_cast<char>(c - 'A' + 'a');
  shopper.email = mailbox + "@example.org";
  shopper.street =
      std::string(pick(kStreets, random)) + " " + std::to_string(1 + random.below(900));
  shopper.city = "Berlin";
  shopper.postal_code = std::to_string(10'115 + random.below(3'000));
  shopper.country = "DE";
  shopper.card_number = make_card_number(random);
  shopper.expiry_year = base::civil_from_wall(clock.wall_ms()).year + 2;
  return shopper;
}

std::string checkout_body(const Shopper& shopper, const CheckoutLine& line,
                          const std::string& shipping_class) {
  const json::Object body{
      {"items", json::Array{json::Object{{"book_id", line.book_id}, {"quantity", line.quantity}}}},
      {"customer", json::Object{{"name", shopper.name}, {"email", shopper.email}}},
      {"billing_address", json::Object{{"line1", shopper.street},
                                       {"city", shopper.city},
                                       {"postal_code", shopper.postal_code},
                                       {"country", shopper.country}}},
      {"card", json::Object{{"number", shopper.card_number},
                            {"expiry_month", 12},
                            {"expiry_year", shopper.expiry_year},
                            {"cvc", shopper.cvc}}},
      {"shipping_class", shipping_class}};
  return json::write(body);
}

ShopClient::ShopClient(const platform::Endpoints& endpoints, const base::Clock& clock,
                       int orchestrator)
    : ShopClient(endpoints.http_url(orchestrator), "", endpoints.database, clock) {}

ShopClient::ShopClient(const std::string& url, const std::string& ca_file,
                       const std::string& database, const base::Clock& clock)
    : clock_(clock),
      client_(url, http::UserAgentOptions{.ca_file = ca_file}, clock),
      pool_({.conninfo = database, .connections_max = 1}, clock) {}

absl::StatusOr<http::Response> ShopClient::list_books_in_stock() {
  return client_.request("GET", "/v1/books?in_stock=true", {}, "",
                         base::Deadline::after(clock_, kQueryMs));
}

absl::StatusOr<http::Response> ShopClient::checkout(const std::string& body,
                                                    const std::string& key) {
  constexpr size_t kTokensMax = 10'000;
  auto response = client_.request("POST", "/v1/checkout",
                                  {{"Content-Type", "application/json"}, {"Idempotency-Key", key}},
                                  body, base::Deadline::after(clock_, kCheckoutRequestMs));
  if (!response.ok() || response->status != 202) return response;
  if (const auto placed = json::parse(response->body); placed.ok()) {
    if (customer_tokens_.size() >= kTokensMax) customer_tokens_.erase(customer_tokens_.begin());
    customer_tokens_[text_at(*placed, "/id")] = text_at(*placed, "/customer_token");
  }
  return response;
}

absl::StatusOr<http::Response> ShopClient::request(const std::string& method,
                                                   const std::string& target,
                                                   const std::string& body,
                                                   const std::string& order_id) {
  http::Headers headers = authorization(order_id);
  if (!body.empty()) headers.set("Content-Type", "application/json");
  return client_.request(method, target, std::move(headers), body,
                         base::Deadline::after(clock_, kCheckoutRequestMs));
}

http::Headers ShopClient::authorization(const std::string& order_id) const {
  const auto token = customer_tokens_.find(order_id);
  if (token == customer_tokens_.end()) return {};
  return {{"Authorization", "Bearer " + token->second}};
}

absl::StatusOr<json::Value> ShopClient::order(const std::string& order_id,
                                              base::Deadline deadline) {
  http::Headers headers = authorization(order_id);
  headers.set("Prefer", "wait=5");
  BOOKSTORE_ASSIGN_OR_RETURN(const http::Response response,
                             client_.request("GET", "/v1/orders/" + order_id, headers, "",
                                             deadline.at_most(clock_, kCheckoutRequestMs)));
  if (response.status != 200)
    return absl::UnavailableError("GET /v1/orders/" + order_id + " returned HTTP " +
                                  std::to_string(response.status));
  return json::parse(response.body);
}

absl::StatusOr<json::Value> ShopClient::wait_for_end(const std::string& order_id,
                                                     base::Deadline deadline) {
  for (;;) {
    BOOKSTORE_ASSIGN_OR_RETURN(json::Value now, order(order_id, deadline));
    if (has_ended(text_at(now, "/status"))) return now;
    if (deadline.passed(clock_))
      return absl::DeadlineExceededError(order_id + " is still " + text_at(now, "/status"));
  }
}

absl::StatusOr<std::string> ShopClient::pick_stocked_book(int64_t copies) {
  BOOKSTORE_ASSIGN_OR_RETURN(
      const auto result,
      pool_.query(kStockedBook, {copies}, base::Deadline::after(clock_, kQueryMs)));
  if (result.empty())
    return absl::FailedPreconditionError("no book has " + std::to_string(copies) +
                                         " copies left; add stock with './bookstore import'");
  return postgres::one<std::string>(result);
}

absl::StatusOr<CheckoutLine> ShopClient::line_exceeding_stock() {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto result,
                             pool_.query(kLeastStock, {}, base::Deadline::after(clock_, kQueryMs)));
  if (result.empty())
    return absl::FailedPreconditionError(
        "every book has 20 copies or more; one with fewer is needed");
  return postgres::one<CheckoutLine>(result);
}

absl::StatusOr<int64_t> ShopClient::query_number(const postgres::Statement& statement,
                                                 const std::string& key) {
  BOOKSTORE_ASSIGN_OR_RETURN(
      const auto result, pool_.query(statement, {key}, base::Deadline::after(clock_, kQueryMs)));
  if (result.empty()) return absl::NotFoundError("no row found for " + key);
  return postgres::one<int64_t>(result);
}

absl::StatusOr<int64_t> ShopClient::available_stock(const std::string& book_id) {
  return query_number(kFreeStock, book_id);
}

absl::StatusOr<int64_t> ShopClient::capture_count(const std::string& order_id) {
  return query_number(kCaptures, order_id);
}

std::string text_at(const json::Value& value, const char* pointer) {
  boost::system::error_code error;
  const json::Value* found = value.find_pointer(pointer, error);
  return found != nullptr && found->is_string() ? std::string(found->get_string()) : std::string();
}

}  // namespace bookstore::cli
