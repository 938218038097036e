#include <algorithm>
#include <chrono>
#include <thread>

#include "absl/strings/str_cat.h"
#include "base/status.h"
#include "cli/demo/demo.h"
#include "ids/ids.h"
#include "json/json.h"

namespace bookstore::cli {
namespace {

constexpr base::DurationMs kSmokeRetryPauseMs = 500;
// An accepted order gets this long to complete, even if the retries have used up the time.
constexpr base::DurationMs kSmokeOrderTimeoutMs = 30'000;

// Returns the body of a successful response. Returns Unavailable if a retry may succeed.
absl::StatusOr<json::Value> successful_body(const std::string& request,
                                            const absl::StatusOr<http::Response>& response) {
  if (!response.ok())
    return absl::UnavailableError(absl::StrCat(request, ": ", response.status().message()));
  auto body = json::parse(response->body);
  if (response->status < 300) return body;
  const bool temporary = response->status >= 500 || !response->headers.get("Retry-After").empty();
  return absl::Status(
      temporary ? absl::StatusCode::kUnavailable : absl::StatusCode::kFailedPrecondition,
      absl::StrCat(
          request, " returned HTTP ", response->status, " ",
          body.ok() ? text_at(*body, "/code") : "",
          body.ok() && !text_at(*body, "/errors/0/code").empty()
              ? ": " + text_at(*body, "/errors/0/pointer") + " " + text_at(*body, "/errors/0/code")
              : ""));
}

absl::StatusOr<json::Value> retry_while_unavailable(
    const base::Clock& clock, base::Deadline deadline,
    const std::function<absl::StatusOr<json::Value>()>& attempt) {
  for (;;) {
    auto result = attempt();
    if (!absl::IsUnavailable(result.status()) || deadline.passed(clock)) return result;
    std::this_thread::sleep_for(std::chrono::milliseconds(kSmokeRetryPauseMs));
  }
}

// Returns the cheapest book of a page, whose price is least likely to cause a fraud review.
absl::StatusOr<std::string> cheapest_book(const json::Value& page) {
  boost::system::error_code error;
  const json::Value* const items = page.find_pointer("/items", error);
  std::string cheapest;
  int64_t lowest_minor = INT64_MAX;
  for (const json::Value& book :
       items != nullptr && items->is_array() ? items->get_array() : json::Array()) {
    const json::Value* const price = book.find_pointer("/price/minor", error);
    if (price == nullptr || !price->is_int64() || price->get_int64() <= 0 ||
        price->get_int64() >= lowest_minor)
      continue;
    lowest_minor = price->get_int64();
    cheapest = text_at(book, "/id");
  }
  if (!cheapest.empty()) return cheapest;
  return absl::UnavailableError(
      "no book is in stock; run 'bookstore import' or 'bookstore migrate --sample-catalogue'");
}

constexpr base::DurationMs kPaymentTimeoutMs = 60'000;
constexpr base::DurationMs kCheckoutRetryMs = 15'000;
constexpr base::DurationMs kPaymentPollMs = 1'000;

// Places orders for the cheapest book with a test payment method, as the checkout page does.
struct PaymentCheck {
  // Returns the id of the order.
  absl::StatusOr<std::string> place(const std::string& payment_method) const {
    BOOKSTORE_ASSIGN_OR_RETURN(const json::Value page,
                               successful_body("GET /v1/books", shop.list_books_in_stock()));
    BOOKSTORE_ASSIGN_OR_RETURN(const std::string book_id, cheapest_book(page));
    BOOKSTORE_ASSIGN_OR_RETURN(json::Value parsed,
                               json::parse(checkout_body(shopper, {book_id, 1})));
    json::Object& body = parsed.get_object();
    if (!shopper.region.empty()) body["billing_address"].get_object()["region"] = shopper.region;
    const json::Object cart{{"items", body["items"]},
                            {"shipping_address", body["billing_address"]}};
    BOOKSTORE_ASSIGN_OR_RETURN(
        const json::Value quote,
        successful_body("POST /v1/quotes", shop.request("POST", "/v1/quotes", json::write(cart))));
    boost::system::error_code error;
    const json::Value* const total = quote.find_pointer("/totals/grand", error);
    if (total == nullptr) return absl::UnknownError("the quote has no total");
    body.erase("card");
    body["payment"] = json::Object{{"method", payment_method}};
    body["expected_total"] = *total;
    body["shipping_class"] = text_at(quote, "/shipping_class");
    const std::string key = "check-" + ids::make_ulid(clock, random);
    const auto send = [&] {
      return successful_body("POST /v1/checkout", shop.checkout(json::write(body), key));
    };
    // The first call to Stripe opens a connection, and can outlast the checkout's deadline.
    BOOKSTORE_ASSIGN_OR_RETURN(
        const json::Value order,
        retry_while_unavailable(clock, base::Deadline::after(clock, kCheckoutRetryMs), send));
    return text_at(order, "/id");
  }

  // Returns the first payment status that is not `pending`.
  absl::StatusOr<std::string> authorisation(const std::string& id) const {
    const std::string target = "/v1/orders/" + id + "/payment";
    for (const auto deadline = base::Deadline::after(clock, kPaymentTimeoutMs);;) {
      const auto body = successful_body("POST " + target, shop.request("POST", target, "", id));
      if (!body.ok() && !absl::IsUnavailable(body.status())) return body.status();
      if (body.ok() && text_at(*body, "/status") != "pending") return text_at(*body, "/status");
      if (deadline.passed(clock))
        return absl::DeadlineExceededError(
            "the payment is still pending; see the payment service's log");
      std::this_thread::sleep_for(std::chrono::milliseconds(kPaymentPollMs));
    }
  }

  // Returns the payment status and the order's end. Cancels an order that needs a challenge.
  absl::StatusOr<std::string> run(const std::string& payment_method) const {
    BOOKSTORE_ASSIGN_OR_RETURN(const std::string id, place(payment_method));
    BOOKSTORE_ASSIGN_OR_RETURN(const std::string status, authorisation(id));
    const auto deadline = base::Deadline::after(clock, kPaymentTimeoutMs);
    if (status == "action_required") {
      const std::string target = "/v1/orders/" + id + "/cancel";
      BOOKSTORE_RETURN_IF_ERROR(
          successful_body("POST " + target, shop.request("POST", target, "", id)).status());
    }
    BOOKSTORE_ASSIGN_OR_RETURN(const json::Value order, shop.wait_for_end(id, deadline));
    const std::string reason = text_at(order, "/reason");
    return absl::StrCat(status, ", ", text_at(order, "/status"), reason.empty() ? "" : " ", reason);
  }

  ShopClient& shop;
  Shopper shopper;
  const base::Clock& clock;
  base::Random& random;
};

}  // namespace

absl::StatusOr<selling::PaymentProvider> read_payment_provider(ShopClient& client) {
  BOOKSTORE_ASSIGN_OR_RETURN(const json::Value body,
                             successful_body("GET /v1/shop", client.request("GET", "/v1/shop")));
  if (text_at(body, "/payment/provider") == "sandbox") return selling::PaymentProvider::kSandbox;
  return selling::provider_of_stripe_key(text_at(body, "/payment/publishable_key"))
      .value_or(selling::PaymentProvider::kStripeLive);
}

std::vector<DemoStep> payment_steps(ShopClient& shop, const Shopper& shopper,
                                    const base::Clock& clock, base::Random& random) {
  const PaymentCheck check{shop, shopper, clock, random};
  return {
      {"an approved card", "authorised, completed", [check] { return check.run("pm_card_visa"); }},
      {"a declined card", "failed, rejected card_declined",
       [check] { return check.run("pm_card_chargeDeclined"); }},
      {"a canceled 3-D Secure challenge", "action_required, rejected payment_abandoned",
       [check] { return check.run("pm_card_threeDSecure2Required"); }},
  };
}

absl::StatusOr<std::string> buy_one_book(ShopClient& shop, const base::Clock& clock,
                                         base::Random& random, base::Deadline deadline) {
  std::string book_id;
  const auto find_book = [&]() -> absl::StatusOr<json::Value> {
    BOOKSTORE_ASSIGN_OR_RETURN(json::Value page,
                               successful_body("GET /v1/books", shop.list_books_in_stock()));
    BOOKSTORE_ASSIGN_OR_RETURN(book_id, cheapest_book(page));
    return page;
  };
  BOOKSTORE_RETURN_IF_ERROR(retry_while_unavailable(clock, deadline, find_book).status());
  BOOKSTORE_ASSIGN_OR_RETURN(const auto provider, read_payment_provider(shop));
  if (provider != selling::PaymentProvider::kSandbox) return "";
  const std::string body = checkout_body(make_shopper(clock, random), {book_id, 1});
  const std::string key = "smoke-" + ids::make_ulid(clock, random);
  const auto place = [&] { return successful_body("POST /v1/checkout", shop.checkout(body, key)); };
  BOOKSTORE_ASSIGN_OR_RETURN(const json::Value placed,
                             retry_while_unavailable(clock, deadline, place));
  std::string id = text_at(placed, "/id");
  const auto end =
      base::Deadline::after(clock, std::max(deadline.remaining_ms(clock), kSmokeOrderTimeoutMs));
  const auto wait = [&] { return shop.wait_for_end(id, end); };
  BOOKSTORE_ASSIGN_OR_RETURN(const json::Value order, retry_while_unavailable(clock, end, wait));
  if (text_at(order, "/status") == "completed") return id;
  return absl::FailedPreconditionError(absl::StrCat("order ", id, " is ", text_at(order, "/status"),
                                                    " ", text_at(order, "/reason")));
}

}  // namespace bookstore::cli
