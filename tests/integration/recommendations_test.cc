// End-to-end tests of purchase-based suggestions: in the checkout response, in a book's similar
// books and in a customer's recommendations.
#include <gtest/gtest.h>

#include "eventually.h"
#include "http/client.h"
#include "running_platform.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::integration {
namespace {

constexpr int kCustomers = 6;

class Recommendations : public RunningPlatform {
 protected:
  void SetUp() override {
    RunningPlatform::SetUp();
    if (IsSkipped() || HasFatalFailure()) return;
    if (!platform().has_suggestions())
      GTEST_SKIP()
          << "no model: use ./bookstore test, which downloads it, or set BOOKSTORE_MODEL_DIR";
    client_ = std::make_unique<http::Client>("127.0.0.1", platform().endpoints().http_port,
                                             platform().clock());
  }

  // Orders one copy of `book` as the customer of `token`, or as a new customer if it is empty.
  absl::StatusOr<http::Response> buy(const cli::Shopper& shopper, const TestBook& book,
                                     const std::string& token) {
    http::Headers headers = {{"Content-Type", "application/json"}, {"Idempotency-Key", new_key()}};
    if (!token.empty()) headers.set("Authorization", "Bearer " + token);
    return client_->request("POST", "/v1/checkout", headers,
                            cli::checkout_body(shopper, {book.id, 1}), within(20'000));
  }
  absl::StatusOr<http::Response> get(const std::string& path, const std::string& token) {
    http::Headers headers;
    if (!token.empty()) headers.set("Authorization", "Bearer " + token);
    return client_->request("GET", path, headers, "", within(20'000));
  }
  // Returns the entry for `book` in the array at `pointer`, or null.
  static json::Value entry(const absl::StatusOr<http::Response>& response, const char* pointer,
                           const TestBook& book) {
    if (!response.ok()) return nullptr;
    const auto body = json::parse(response->body);
    if (!body.ok()) return nullptr;
    for (const json::Value& item : body->at_pointer(pointer).as_array()) {
      if (item.at("book_id") == book.id) return item;
    }
    return nullptr;
  }
  // Waits up to 30 s until the suggestions service, which processes completed orders
  // asynchronously, has counted `buyers` buyers of `book`.
  bool wait_counted(const TestBook& book, int64_t buyers) {
    return eventually([&] {
      const auto rows =
          platform().pool().query({"SELECT buyers FROM suggestions.book_buyers WHERE book_id = $1"},
                                  {book.id}, within(10'000));
      return rows.ok() && !rows->empty() && rows->row_or_die().int64("buyers") >= buyers;
    });
  }

  std::unique_ptr<http::Client> client_;
};

TEST_F(Recommendations, CoPurchasesAreSuggestedOnEveryEndpoint) {
  std::string token;  // Token of the last customer.
  for (int i = 0; i < kCustomers; ++i) {
    const cli::Shopper one = shopper();
    const auto first = buy(one, kPlenty, "");
    ASSERT_OK(first);
    ASSERT_EQ(first->status, 202) << first->body;
    token = text_of(first, "/customer_token");
    const auto second = buy(one, kAlsoPlenty, token);
    ASSERT_OK(second);
    ASSERT_EQ(second->status, 202) << second->body;
    EXPECT_EQ(wait_for_outcome(text_of(first, "/id")), "completed");
    EXPECT_EQ(wait_for_outcome(text_of(second, "/id")), "completed");
  }
  ASSERT_TRUE(wait_counted(kPlenty, kCustomers) && wait_counted(kAlsoPlenty, kCustomers));

  // Check the similar books, then the checkout response and the recommendations of a customer who
  // has only one of the two books.
  const std::string page = std::string("/v1/books/") + kPlenty.id + "/similar?limit=20";
  const json::Value on_page = entry(get(page, ""), "/items", kAlsoPlenty);
  ASSERT_FALSE(on_page.is_null());
  EXPECT_EQ(on_page.at("because").at("kind"), "bought_together");
  EXPECT_EQ(on_page.at("because").at("book_id"), kPlenty.id);
  EXPECT_EQ(on_page.at("because").at("customers").to_number<int>(), kCustomers);

  // Use a known customer, because suggestions for anonymous carts are cached for a few seconds.
  const cli::Shopper known = shopper();
  const auto before = buy(known, kFifty, "");
  const auto response = buy(known, kPlenty, text_of(before, "/customer_token"));
  const json::Value in_response = entry(response, "/suggestions", kAlsoPlenty);
  ASSERT_FALSE(in_response.is_null()) << response->body;
  EXPECT_EQ(in_response.at("because"), on_page.at("because"));
  EXPECT_EQ(wait_for_outcome(text_of(response, "/id")), "completed");
  EXPECT_EQ(wait_for_outcome(text_of(before, "/id")), "completed");
  ASSERT_TRUE(wait_counted(kPlenty, kCustomers + 1) && wait_counted(kFifty, 1));
  const auto mine = get("/v1/customers/me/recommendations", text_of(response, "/customer_token"));
  const json::Value for_me = entry(mine, "/items", kAlsoPlenty);
  ASSERT_FALSE(for_me.is_null()) << mine->body;
  EXPECT_EQ(for_me.at("because").at("kind"), "because_you_bought");
  EXPECT_EQ(for_me.at("because").at("book_id"), kPlenty.id) << mine->body;
  EXPECT_TRUE(entry(mine, "/items", kPlenty).is_null()) << "the customer already has this book";

  // Books that the customer has bought and sold-out books are never suggested.
  EXPECT_TRUE(entry(get(page, token), "/items", kAlsoPlenty).is_null());
  const auto theirs = get("/v1/customers/me/recommendations?limit=20", token);
  ASSERT_OK(theirs);
  for (const TestBook& book : {kPlenty, kAlsoPlenty, kSoldOut}) {
    EXPECT_TRUE(entry(theirs, "/items", book).is_null()) << book.id;
  }
  EXPECT_TRUE(entry(get(page, ""), "/items", kSoldOut).is_null());
}

TEST_F(Recommendations, RequireValidCustomerToken) {
  for (const char* token : {"", "v1.cus_00000000000000000000000000.9999999999.00"}) {
    const auto response = get("/v1/customers/me/recommendations", token);
    ASSERT_OK(response);
    EXPECT_EQ(response->status, 401) << response->body;
    EXPECT_NE(response->headers.get("WWW-Authenticate"), "");
  }
}

}  // namespace
}  // namespace bookstore::integration
