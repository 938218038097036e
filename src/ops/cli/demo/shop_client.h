#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "absl/status/statusor.h"
#include "base/clock.h"
#include "base/random.h"
#include "http/client.h"
#include "json/fwd.h"
#include "platform/state/address.h"
#include "platform/state/endpoints.h"
#include "postgres/pool.h"

namespace bookstore::cli {

// A generated first-time shopper. The name, e-mail address, postal address and card are random, so
// that earlier orders do not affect the fraud score.
struct Shopper {
  std::string name;
  std::string email;
  std::string street;
  std::string city;
  std::string postal_code;
  std::string country;
  std::string card_number;  // passes the Luhn check
  int expiry_year = 0;
  std::string cvc = "123";
  std::string region = {};
};
Shopper make_shopper(const base::Clock& clock, base::Random& random);
// Returns a random card number that passes the Luhn check. The default prefix gives a Visa number
// that is not one of the provider's special test cards.
std::string make_card_number(base::Random& random, std::string prefix = "453201",
                             size_t digits = 16);

struct CheckoutLine {
  std::string book_id;
  int64_t quantity = 1;
};
// Returns the JSON body of POST /v1/checkout for one order line.
std::string checkout_body(const Shopper& shopper, const CheckoutLine& line,
                          const std::string& shipping_class = "standard");

// Client for a running platform, used by the demo, the benchmarks and the system tests. It places
// orders through the public HTTP API and checks their effects in the `published_*` SQL views,
// through which each service exposes its data. Calls block; database queries time out after 10 s.
// Not thread-safe.
class ShopClient {
 public:
  // `orchestrator` is the instance to use, starting at 1. `clock` must outlive the client.
  ShopClient(const platform::Endpoints& endpoints, const base::Clock& clock, int orchestrator = 1);
  // `url` and `ca_file` are as in AdminTarget. `database` is needed only by the methods that read
  // stock and captures.
  ShopClient(const std::string& url, const std::string& ca_file, const std::string& database,
             const base::Clock& clock);

  // Sets a listener that is called for every response; see http::Client.
  void set_response_observer(http::Client::ResponseObserver listener) {
    client_.set_response_observer(std::move(listener));
  }

  // Sends GET /v1/books for the books in stock. An HTTP error status is not an error here.
  absl::StatusOr<http::Response> list_books_in_stock();
  // Sends POST /v1/checkout with `key` as the Idempotency-Key and a 15 s timeout. An HTTP error
  // status is not an error here. Keeps the customer tokens of the latest 10,000 orders.
  absl::StatusOr<http::Response> checkout(const std::string& body, const std::string& key);
  // Sends another request, with the token of `order_id` if this client placed it. An HTTP error
  // status is not an error here.
  absl::StatusOr<http::Response> request(const std::string& method, const std::string& target,
                                         const std::string& body = "",
                                         const std::string& order_id = "");
  // Waits until the order is final or needs attention from an operator, and
  // returns its JSON. Returns DeadlineExceeded, or the first error of order().
  absl::StatusOr<json::Value> wait_for_end(const std::string& order_id, base::Deadline deadline);
  // Returns the order's JSON; the server may hold the request for up to 5 s. Returns Unavailable
  // for any HTTP status other than 200. An order that another client placed has only its status.
  absl::StatusOr<json::Value> order(const std::string& order_id, base::Deadline deadline);
  // Returns the Authorization header for an order that this client placed, and otherwise none.
  http::Headers authorization(const std::string& order_id) const;

  // Returns the id of a random book with at least `copies` available copies and a price of 500 to
  // 2500 minor currency units (e.g. cents). Returns FailedPrecondition if there is none.
  absl::StatusOr<std::string> pick_stocked_book(int64_t copies = 20);
  // Returns a line that orders one copy too many of the book with the least stock. Returns
  // FailedPrecondition if every book has 20 copies or more.
  absl::StatusOr<CheckoutLine> line_exceeding_stock();
  // Returns the number of copies that are neither reserved nor sold, or NotFound for an unknown
  // book.
  absl::StatusOr<int64_t> available_stock(const std::string& book_id);
  // Returns the number of approved captures for this order in the payment provider's own ledger.
  absl::StatusOr<int64_t> capture_count(const std::string& order_id);

 private:
  absl::StatusOr<int64_t> query_number(const postgres::Statement& statement,
                                       const std::string& key);

  const base::Clock& clock_;
  http::Client client_;
  postgres::Pool pool_;
  std::map<std::string, std::string> customer_tokens_;  // By order id, so the oldest is first.
};

// Returns the string at a JSON pointer, or "" if there is none.
std::string text_at(const json::Value& value, const char* pointer);

}  // namespace bookstore::cli
