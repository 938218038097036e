#include "payment/sandbox.h"

#include <future>
#include <set>
#include <thread>

#include "absl/strings/str_cat.h"
#include "tests/fakes/payment/test_fixture.h"

namespace bookstore::payment {
namespace {

// intent_provider_contract.h has the rules that the sandbox shares with Stripe.
class SandboxTest : public PaymentFixture {
 protected:
  std::string create(Provider& provider, const std::string& order) {
    return provider
        .create_intent({order, {"EUR", 2599}, "pm_card_visa"}, order + ":create", {deadline()})
        .value()
        .intent.id;
  }
  std::string hold(Provider& provider, const std::string& order) {
    const std::string id = create(provider, order);
    EXPECT_TRUE(succeeded(provider.confirm_intent(id, order + ":confirm", {deadline()})));
    return id;
  }
  static bool succeeded(const absl::StatusOr<IntentResponse>& response) {
    return response.value().kind == IntentResponse::Kind::kOk;
  }
  // Returns the results of `call` for the numbers 0 to 7, which share transactions.
  static auto concurrently(const auto& call) {
    std::vector<std::future<decltype(call(0))>> calls;
    calls.reserve(8);
    for (int i = 0; i < 8; ++i) calls.push_back(std::async(std::launch::async, call, i));
    std::multiset<decltype(call(0))> results;
    for (auto& result : calls) results.insert(result.get());
    return results;
  }
};

TEST_F(SandboxTest, ConcurrentRequestsWithOneKeyTakeEffectOnce) {
  for (int round = 0; round < 20; ++round) {
    const std::string order = new_order();
    const auto ids = concurrently([&](int) { return hold(*sandbox_, order); });
    EXPECT_EQ(*ids.begin(), *ids.rbegin());
  }
  EXPECT_EQ(sql({"SELECT FROM sandbox.intent"}).rows(), 20u);
}

TEST_F(SandboxTest, ExactlyOneOfConcurrentCapturesAndCancellationsSucceeds) {
  for (int round = 0; round < 20; ++round) {
    const std::string id = hold(*sandbox_, new_order());
    const auto results = concurrently([&](int i) {
      const auto end = i % 2 == 0 ? &Provider::capture_intent : &Provider::cancel_intent;
      return succeeded((*sandbox_.*end)(id, absl::StrCat(id, i), {deadline()}));
    });
    EXPECT_EQ(results.count(true), 1u);
  }
}

TEST_F(SandboxTest, LatencyBeyondTheDeadlineIsTimeout) {
  SandboxProvider slow(*sandbox_pool_, random_, /*latency_ms=*/10'000);
  EXPECT_TRUE(
      absl::IsDeadlineExceeded(slow.read_payment_method("pm_card_visa", {in_ms(20)}).status()));
}

// A connection caches its query plans. A plan made while the table is empty would keep using a
// sequential scan unless that is prevented.
TEST_F(SandboxTest, CaptureDoesNotScanLargeLedger) {
  postgres::Pool single_connection({postgres::TestDatabase::shared().conninfo(), 1}, clock_);
  SandboxProvider provider(single_connection, random_);
  const auto buy = [&](const std::string& key) {
    EXPECT_TRUE(succeeded(provider.capture_intent(hold(provider, key), key, {deadline()})));
  };
  buy("first");
  sql(
      {"WITH old AS (INSERT INTO sandbox.intent (id, order_id, key_hash, currency, amount_minor,"
       " payment_method_id) SELECT i, i, '', 'EUR', 1, '' FROM generate_series(1, 5000) i"
       " RETURNING id), requests AS (INSERT INTO sandbox.intent_request SELECT id, '', id FROM "
       "old) "
       "INSERT INTO sandbox.operation (key, kind, intent_id, currency, amount_minor, outcome) "
       "SELECT id, 'capture', id, 'EUR', 1, 'approved' FROM old"});
  const int64_t before = postgres::rows_read(single_connection);
  buy("second");
  EXPECT_LT(postgres::rows_read(single_connection) - before, 1'000);
}

}  // namespace
}  // namespace bookstore::payment
