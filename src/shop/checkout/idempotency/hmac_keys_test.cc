// End-to-end tests of the Idempotency-Key. A key prevents a duplicate purchase but can be reused
// after a rejection.
#include <chrono>
#include <condition_variable>
#include <latch>
#include <mutex>
#include <set>

#include "base/bytes.h"
#include "base/concurrency/mailbox.h"
#include "crypto/hash.h"
#include "gmock/gmock.h"
#include "tests/fakes/checkout/runner_fixture.h"

namespace bookstore::checkout {
namespace {

TEST_F(RunnerTest, SameKeyReplaysIdenticalResponse) {
  const Response first = checkout();
  ASSERT_EQ(first.status, 202);
  const Response second = checkout();
  EXPECT_EQ(second.status, 202);
  EXPECT_EQ(replayed_part(second), replayed_part(first));
  EXPECT_EQ(header(second, "Location"), header(first, "Location"));
  EXPECT_EQ(header(second, "Idempotency-Replayed"), "true");
  EXPECT_EQ(header(first, "Idempotency-Replayed"), "");
  EXPECT_EQ(services().submit_count(), 1u);
  EXPECT_EQ(count("orders.orders"), 1);
}

TEST_F(RunnerTest, KeyOfSuccessfulOrderCannotCreateAnother) {
  const Response first = checkout();
  ASSERT_EQ(first.status, 202);
  const Response reused = checkout(cart(3));
  EXPECT_EQ(reused.status, 422);
  sql("UPDATE orders.orders SET state = 'completed', completed_transaction = 1");
  CheckoutRequest corrected = cart();
  corrected.customer.email = "ada@exampel.org";
  corrected.canonical_body = "another address";
  for (const CheckoutRequest& request_body : {cart(3), corrected}) {
    const Response response = checkout(request_body);
    EXPECT_EQ(response.status, 422);
    EXPECT_EQ(code(response), "key_reused");
    EXPECT_EQ(text(parse(response), "order_id"), text(parse(first), "id"));
    EXPECT_EQ(header(response, "Location"), header(first, "Location"));
  }
  for (const char* field : {"id", "customer_token"})
    EXPECT_EQ(text(parse(checkout()), field), text(parse(first), field))
        << "the request is replayed";
  sql("UPDATE orders.orders SET created_at = created_at - interval '3 months'");
  const Response much_later = checkout();
  EXPECT_EQ(much_later.status, 202);
  EXPECT_EQ(text(parse(much_later), "status"), "completed") << "shows the current state";
  EXPECT_EQ(header(much_later, "Idempotency-Replayed"), "true");
  EXPECT_EQ(count("orders.orders"), 1);
}

TEST_F(RunnerTest, RejectedRequestCanBeCorrectedUnderSameKey) {
  std::mutex mutex;  // Guards the variables below.
  std::condition_variable intent_received;
  std::set<std::string> intents;
  size_t tries = 0;
  std::string card_error = "luhn_failed";
  set([&](FakeServices::Handlers& handlers) {
    handlers.fraud_init = [&](rpc::ServerCall&, const contracts::fraud::InitRequest& request) {
      const std::lock_guard lock(mutex);
      intents.insert(request.intent());
      intent_received.notify_all();
      return contracts::fraud::InitReply();
    };
    // Wait until fraud detection has received this attempt, because a rejection cancels calls in
    // flight.
    handlers.card = [&](rpc::ServerCall&, const auto&) {
      std::unique_lock lock(mutex);
      EXPECT_TRUE(intent_received.wait_for(lock, std::chrono::seconds(4),
                                           [&] { return intents.size() == tries; }));
      contracts::verification::CheckReply reply;
      if (card_error.empty()) return reply;
      auto* error = reply.add_errors();
      error->set_pointer("/card/number");
      error->set_code(card_error);
      return reply;
    };
  });
  const auto try_with = [&](const std::string& body, const std::string& error) {
    {
      const std::lock_guard lock(mutex);
      ++tries;
      card_error = error;
    }
    CheckoutRequest request_body = cart();
    request_body.canonical_body = body;
    return checkout(request_body);
  };
  for (const char* typo : {"slip 1", "slip 2", "slip 3"})
    EXPECT_EQ(code(try_with(typo, "luhn_failed")), "card_invalid");
  EXPECT_EQ(try_with("as it should be", "").status, 202);
  EXPECT_EQ(count("orders.orders"), 4);
  EXPECT_EQ(count("orders.idempotency_key"), 1);
  const std::lock_guard lock(mutex);
  EXPECT_EQ(intents.size(), 4u) << "fraud detection counts every retry after a rejection";
}

TEST_F(RunnerTest, KeyIsBlockedAfterTenRejections) {
  set([](FakeServices::Handlers& handlers) {
    handlers.tokenise = [](rpc::ServerCall&, const auto&) {
      contracts::payment::TokeniseReply reply;
      reply.set_decline_code("incorrect_cvc");
      return reply;
    };
  });
  CheckoutRequest request_body = cart();
  for (int tries = 1; tries <= 10; ++tries) {
    request_body.canonical_body = "guess " + std::to_string(tries);
    ASSERT_EQ(code(checkout(request_body)), "card_declined") << tries;
  }
  request_body.canonical_body = "guess 11";
  const Response response = checkout(request_body);
  EXPECT_EQ(response.status, 429);
  EXPECT_EQ(code(response), "too_many_tries");
  EXPECT_EQ(count("orders.orders"), 10);
}

TEST_F(RunnerTest, ConcurrentCorrectionsCreateOneOrder) {
  FakeServices::Handler<FakeServices::Tokenise> good;
  set([&](FakeServices::Handlers& handlers) { good = handlers.tokenise; });
  set([](FakeServices::Handlers& handlers) {
    handlers.tokenise = [](rpc::ServerCall&, const auto&) {
      contracts::payment::TokeniseReply reply;
      reply.set_decline_code("incorrect_cvc");
      return reply;
    };
  });
  ASSERT_EQ(code(checkout()), "card_declined");
  // The winner waits in its billing check, because a later state gives the others another code. It
  // holds no database connection there, and its deadline ends the request even without a release.
  std::promise<void> release;
  set([&](FakeServices::Handlers& handlers) {
    handlers.tokenise = good;
    handlers.billing = [released = release.get_future().share()](rpc::ServerCall&, const auto&) {
      released.wait();
      return contracts::verification::CheckReply();
    };
  });
  constexpr int kTabs = 8;
  static_assert(kTabs <= kThreads);
  base::Mailbox<Response> responses;
  for (int tab = 0; tab < kTabs; ++tab) {
    CheckoutRequest request_body = cart();
    request_body.canonical_body = "tab " + std::to_string(tab);
    platform_->runner.run(std::move(request_body), {kKey, "", "203.0.113.9"},
                          [&](Response response) { responses.put(std::move(response)); });
  }
  for (int loser = 1; loser < kTabs; ++loser) {
    const Response response = responses.take();
    EXPECT_EQ(code(response), "in_progress") << response.body;
  }
  release.set_value();
  const Response bought = responses.take();
  EXPECT_EQ(bought.status, 202) << bought.body;
  EXPECT_EQ(services().submit_count(), 1u);
  EXPECT_EQ(count("orders.orders"), 2);
}

// An orchestrator stalls past its lease and resumes after the shopper has sent a corrected request.
TEST_F(RunnerTest, StalledCheckoutDoesNotSubmitSupersededOrder) {
  std::latch checking(1), resume(1);
  std::atomic<int> calls{0};
  set([&](FakeServices::Handlers& handlers) {
    handlers.billing = [&](rpc::ServerCall&, const auto&) {
      if (++calls == 1) {
        checking.count_down();
        resume.wait();
      }
      return contracts::verification::CheckReply();
    };
  });
  auto stalled = begin(cart());
  checking.wait();
  CheckoutRequest corrected = cart();
  corrected.canonical_body = "corrected";
  EXPECT_EQ(code(checkout(corrected)), "in_progress") << "the first request still holds the lease";
  expire_leases();
  const Response bought = checkout(corrected);
  EXPECT_EQ(bought.status, 202) << bought.body;
  resume.count_down();
  const Response late = stalled.get();
  EXPECT_EQ(code(late), "key_reused") << late.body;
  EXPECT_EQ(services().submit_count(), 1u);
  EXPECT_EQ(count("orders.orders WHERE reason = 'superseded'"), 1);
}

// As above, but the corrected request is rejected. The key is reusable, yet the stalled request
// must not use it.
TEST_F(RunnerTest, StalledCheckoutDoesNotCreateNewOrder) {
  std::latch checking(1), resume(1);
  std::atomic<int> calls{0};
  set([&](FakeServices::Handlers& handlers) {
    handlers.billing = [&](rpc::ServerCall&, const auto&) {
      contracts::verification::CheckReply reply;
      if (++calls == 1) {
        checking.count_down();
        resume.wait();
      } else {
        auto* error = reply.add_errors();
        error->set_pointer("/billing_address/postal_code");
        error->set_code("wrong");
      }
      return reply;
    };
  });
  auto stalled = begin(cart());
  checking.wait();
  expire_leases();
  CheckoutRequest corrected = cart();
  corrected.canonical_body = "corrected";
  EXPECT_EQ(code(checkout(corrected)), "billing_invalid");
  resume.count_down();
  EXPECT_EQ(code(stalled.get()), "in_progress");
  EXPECT_EQ(services().submit_count(), 0u);
  EXPECT_EQ(count("orders.orders"), 2);
}

TEST_F(RunnerTest, ConcurrentRequestsWithSameKeyCreateOneOrder) {
  std::vector<std::future<Response>> futures;
  futures.reserve(12);
  for (int at = 0; at < 12; ++at) futures.push_back(begin(cart()));
  std::set<std::string> bodies;
  for (auto& future : futures) {
    const Response response = future.get();
    if (response.status == 202) {
      // A replay shows the progress that the order has made by then (docs/protocol.md C4).
      json::Object body = replayed_part(response);
      for (const char* progress : {"status", "version"}) body.erase(progress);
      body.at("payment").as_object().erase("status");
      bodies.insert(json::write(body));
    } else {
      EXPECT_EQ(response.status, 409) << response.body;
      EXPECT_EQ(code(response), "in_progress");
    }
  }
  EXPECT_EQ(bodies.size(), 1u) << testing::PrintToString(bodies);
  EXPECT_EQ(count("orders.orders"), 1);
  EXPECT_EQ(services().submit_count(), 1u);
}

}  // namespace
}  // namespace bookstore::checkout
