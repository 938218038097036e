#include "orders/store.h"

#include <optional>
#include <set>
#include <string>
#include <thread>
#include <vector>

#include "base/random.h"
#include "base/status.h"
#include "causality/vector_clock.h"
#include "gtest/gtest.h"
#include "tests/fakes/orders/store_fixture.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::orders {
namespace {

TEST_F(OrdersStore, PricePartsAreReadBackAndKeptByRetake) {
  Claim claimed = new_claim();
  claimed.lines[0].parts = {100, 700, 2'568, 168, 321, 21};
  claimed.lines[1].parts = {4, 1'900, 113, 18, 12, 2};
  claimed.total.minor = 3'014;
  claimed.terms = {false, "DE", 2, 4};
  EXPECT_EQ(claim(claimed).terms, claimed.terms);
  EXPECT_EQ(read(claimed.order_id).lines, claimed.lines);
  EXPECT_EQ(read(claimed.order_id).terms, claimed.terms);
  expire_leases();
  const auto retaken = store_->retake(claimed.order_id, 1, 5'000, deadline());
  ASSERT_TRUE(retaken.ok() && retaken->has_value());
  EXPECT_EQ((*retaken)->terms, claimed.terms);
}

TEST_F(OrdersStore, PartsThatContradictTheirLineAreRefused) {
  Claim claimed = new_claim();
  claimed.lines[0].parts = {.discount_minor = 100, .goods_minor = 2'500};
  EXPECT_FALSE(store_->claim(claimed, deadline()).ok());
}

TEST_F(OrdersStore, ClaimedOrderCanBeReadBack) {
  const Claim claimed = new_claim();
  const LeasedOrder leased = claim(claimed);
  EXPECT_EQ(leased.attempt, 1);
  EXPECT_NEAR(static_cast<double>(leased.database_ms), static_cast<double>(clock_.wall_ms()),
              5'000);

  const Order order = read(claimed.order_id);
  EXPECT_EQ(order.state, State::kReceived);
  EXPECT_EQ(order.revision, 1);
  EXPECT_EQ(order.lines, claimed.lines);
  EXPECT_EQ(order.total, claimed.total);
  EXPECT_EQ(order.shipping_class, ShippingClass::kExpress);

  const auto record = find(claimed);
  ASSERT_TRUE(record.has_value());
  EXPECT_EQ(record->order_id, claimed.order_id);
  EXPECT_TRUE(record->found.same_request);
  EXPECT_GT(record->found.lease_left_ms, 0);
  EXPECT_LE(record->found.lease_left_ms, 5'000);
  EXPECT_EQ(decide_key(record->found).action, KeyAction::kInProgress);
  EXPECT_EQ(store_->read({"ord_00000000000000000000000000"}, deadline()).status().code(),
            absl::StatusCode::kNotFound);
}

TEST_F(OrdersStore, OneOfConcurrentClaimsWithSameKeyWins) {
  constexpr int kRequests = 8;
  std::vector<Claim> claims;
  claims.reserve(kRequests);
  for (int at = 0; at < kRequests; ++at) claims.push_back(new_claim());
  std::atomic<int> won{0}, lost{0};
  std::vector<std::thread> threads;
  threads.reserve(claims.size());
  for (const Claim& each : claims) {
    threads.emplace_back([&, each] {
      const auto leased = store_->claim(each, deadline());
      if (leased.ok()) ++won;
      if (leased.status().code() == absl::StatusCode::kAlreadyExists) ++lost;
    });
  }
  for (std::thread& thread : threads) thread.join();
  EXPECT_EQ(won, 1);
  EXPECT_EQ(lost, kRequests - 1);
  const auto rows =
      database().pool().query({"SELECT count(*) AS n FROM orders.orders"}, {}, deadline());
  EXPECT_EQ(rows->row_or_die().int64("n"), 1) << "a lost claim left an order behind";
}

TEST_F(OrdersStore, DetectsKeyReuseWithDifferentRequest) {
  Claim claimed = new_claim();
  write(outcome(claim(claimed), State::kInReview));
  claimed.fingerprint = std::string(32, 'g');
  EXPECT_EQ(decide_key(find(claimed)->found).action, KeyAction::kReused);
}

TEST_F(OrdersStore, ExpiredLeaseIsRetakenOnceAtSamePrices) {
  const Claim claimed = new_claim();
  const LeasedOrder first = claim(claimed);
  auto early = store_->retake(first.order_id, 1, 5'000, deadline());
  ASSERT_OK(early);
  EXPECT_FALSE(early->has_value()) << "the lease had not expired";

  expire_leases();
  EXPECT_EQ(decide_key(find(claimed)->found).action, KeyAction::kRetake);
  auto second = store_->retake(first.order_id, 1, 5'000, deadline());
  ASSERT_TRUE(second.ok() && second->has_value());
  EXPECT_EQ((*second)->attempt, 2);
  EXPECT_EQ((*second)->lines, claimed.lines);
  EXPECT_EQ((*second)->total, claimed.total);
  EXPECT_FALSE(store_->retake(first.order_id, 1, 5'000, deadline())->has_value());

  EXPECT_FALSE(write(outcome(first, State::kSubmitting))) << "an old attempt decided the order";
  EXPECT_TRUE(write(outcome(**second, State::kSubmitting)));
}

TEST_F(OrdersStore, OutcomeIsWrittenOnceAndResponseIsPreserved) {
  const Claim claimed = new_claim();
  const LeasedOrder leased = claim(claimed);
  Outcome written = outcome(leased, State::kSubmitting);
  written.card_brand = "visa";
  written.card_last4 = "4242";
  written.card_token = "tok";
  written.fraud_verdict = "approve";
  written.fraud_score = 0.07;
  written.degraded = {"suggestions"};
  written.response.body = "{\"exact\": \"bytes \xC3\xA9\", \"suggestions\": [\"bk_0003\"]}\n";
  EXPECT_TRUE(write(written));
  EXPECT_FALSE(write(written)) << "written twice";

  const auto record = find(claimed);
  EXPECT_EQ(record->response.status, 202);
  EXPECT_EQ(record->response.body, written.response.body);
  EXPECT_EQ(decide_key(record->found).action, KeyAction::kReplay);
  const Order order = read(leased.order_id);
  EXPECT_EQ(order.state, State::kSubmitting);
  EXPECT_EQ(order.revision, 3);
  EXPECT_EQ(order.card_last4, "4242");
  EXPECT_EQ(order.degraded, written.degraded);
  EXPECT_EQ(order.suggestions_json, R"(["bk_0003"])");
  EXPECT_EQ(order.clock, written.clock);
}

TEST_F(OrdersStore, CompletionRewritesNeitherResponseNorSubmit) {
  const LeasedOrder leased = claim(new_claim());
  Outcome written = outcome(leased, State::kSubmitting);
  // Like a real response, this compresses to about half of its 2 kB.
  for (int i = 0; written.response.body.size() < 2'000; ++i)
    written.response.body += std::to_string(i * i * 7'919 % 10'007) + R"(,"minor":)";
  ASSERT_TRUE(write(written));
  const std::vector<Transition> end = {{leased.order_id, State::kCompleted, "", 9}};
  ASSERT_OK(store_->project(end, deadline()));
  const auto rows =
      database()
          .pool()
          .query({"SELECT submit_bytes, pg_relation_size(reltoastrelid) AS toast_bytes "
                  "FROM orders.orders o JOIN pg_class c ON c.oid = o.tableoid"},
                 {}, deadline())
          .value();
  EXPECT_TRUE(rows.row_or_die().is_null("submit_bytes"));
  EXPECT_GT(rows.row_or_die().int64("toast_bytes"), 0);
}

TEST_F(OrdersStore, KeyOfRejectedOrderIsTransferredWithRejectionCount) {
  const Claim declined = new_claim("declined");
  const LeasedOrder first = claim(declined);
  EXPECT_TRUE(write(outcome(first, State::kRejected, "order_declined")));
  EXPECT_EQ(decide_key(find(declined)->found).action, KeyAction::kReplay);

  Claim corrected = new_claim("declined");
  corrected.fingerprint = std::string(32, 'g');
  const KeyDecision decision = decide_key(find(corrected)->found);
  ASSERT_EQ(decision.action, KeyAction::kTryAgain);
  corrected.replaces = ReplacedOrder{first.order_id, 1, false, decision.rejections};
  EXPECT_EQ(claim(corrected).attempt, 1);
  EXPECT_EQ(find(corrected)->order_id, corrected.order_id);
  EXPECT_EQ(find(corrected)->found.rejections, 1);

  Claim other_tab = new_claim("declined");
  other_tab.replaces = corrected.replaces;
  EXPECT_EQ(store_->claim(other_tab, deadline()).status().code(), absl::StatusCode::kAlreadyExists);
  EXPECT_FALSE(store_->read(other_tab.order_id, deadline()).ok()) << "it left an order behind";
}

TEST_F(OrdersStore, OneOfConcurrentCorrectionsGetsKey) {
  const Claim declined = new_claim();
  const LeasedOrder first = claim(declined);
  write(outcome(first, State::kRejected, "card_declined"));
  std::vector<Claim> tabs;
  for (int at = 0; at < 6; ++at) {
    tabs.push_back(new_claim());
    tabs.back().replaces = ReplacedOrder{first.order_id, 1, false, 1};
  }
  std::atomic<int> won{0}, lost{0};
  std::vector<std::thread> threads;
  threads.reserve(tabs.size());
  for (const Claim& tab : tabs) {
    threads.emplace_back([&, tab] {
      const auto leased = store_->claim(tab, deadline());
      if (leased.ok()) ++won;
      if (leased.status().code() == absl::StatusCode::kAlreadyExists) ++lost;
    });
  }
  for (std::thread& thread : threads) thread.join();
  EXPECT_EQ(won, 1);
  EXPECT_EQ(lost, 5);
}

TEST_F(OrdersStore, CorrectedRequestSupersedesOrderWithExpiredLease) {
  const Claim left = new_claim();
  const LeasedOrder old = claim(left);
  Claim corrected = new_claim();
  corrected.fingerprint = std::string(32, 'g');
  corrected.replaces = ReplacedOrder{old.order_id, 1, true, 0};
  EXPECT_EQ(store_->claim(corrected, deadline()).status().code(), absl::StatusCode::kAlreadyExists)
      << "the lease has not expired";
  expire_leases();
  EXPECT_EQ(decide_key(find(corrected)->found).action, KeyAction::kSupersede);
  claim(corrected);
  EXPECT_EQ(read(old.order_id).state, State::kRejected);
  EXPECT_EQ(read(old.order_id).reason, "superseded");
  // The previous lease holder resumes.
  EXPECT_FALSE(write(outcome(old, State::kSubmitting)));
  EXPECT_FALSE(store_->retake(old.order_id, 1, 5'000, deadline())->has_value());
}

TEST_F(OrdersStore, ReplayOfRejectionDependsOnStoredFlagAndNotOnResponseText) {
  for (const bool security_code : {false, true}) {
    const Claim claimed = new_claim(security_code ? "code" : "number");
    Outcome rejected = outcome(claim(claimed), State::kRejected, "card_declined");
    rejected.rejected_security_code = security_code;
    rejected.response = {422, security_code ? "{}" : R"({"detail":"/card/cvc is correct"})"};
    ASSERT_TRUE(write(rejected));
    EXPECT_EQ(decide_key(find(claimed)->found).action,
              security_code ? KeyAction::kTryAgain : KeyAction::kReplay);
  }
}

TEST_F(OrdersStore, OnlyCurrentAttemptCanAccept) {
  const LeasedOrder leased = submitting();
  EXPECT_FALSE(*store_->accept(leased.order_id, leased.attempt + 1, 7, "c", deadline()));
  EXPECT_TRUE(*store_->accept(leased.order_id, leased.attempt, 7, "c", deadline()));
  EXPECT_FALSE(*store_->accept(leased.order_id, leased.attempt, 7, "c", deadline()));
  EXPECT_EQ(read(leased.order_id).state, State::kAccepted);
  EXPECT_EQ(read(leased.order_id).revision, 4);
}

TEST_F(OrdersStore, EachExpiredSubmissionIsTakenOverByOneWorker) {
  std::set<std::string> expected;
  for (int at = 0; at < 10; ++at) expected.insert(submitting().order_id.value);
  EXPECT_TRUE(store_->take_over_expired(100, 5'000, 120'000, deadline())->empty())
      << "the leases have not expired";
  expire_leases();

  std::vector<std::vector<TakenOverOrder>> taken(4);
  std::vector<std::thread> workers;
  workers.reserve(taken.size());
  for (auto& mine : taken) {
    workers.emplace_back([&] { mine = *store_->take_over_expired(4, 5'000, 120'000, deadline()); });
  }
  for (std::thread& worker : workers) worker.join();
  std::multiset<std::string> seen;
  for (const auto& mine : taken) {
    for (const TakenOverOrder& each : mine) {
      seen.insert(each.order_id.value);
      EXPECT_EQ(each.attempt, 3);
      EXPECT_EQ(each.submit_bytes, std::string("sub\0mit", 7));
    }
  }
  EXPECT_EQ(std::set<std::string>(seen.begin(), seen.end()).size(), seen.size()) << "taken twice";
  const auto left = store_->take_over_expired(100, 5'000, 120'000, deadline());
  ASSERT_OK(left);
  for (const TakenOverOrder& each : *left) seen.insert(each.order_id.value);
  EXPECT_EQ(std::set<std::string>(seen.begin(), seen.end()), expected);
}

TEST_F(OrdersStore, OrderIsAbandonedOnlyTenMinutesAfterLeaseExpiry) {
  const Claim old = new_claim("old");
  claim(old);
  expire_leases("11 minutes");
  const Claim young = new_claim("young");
  claim(young);
  expire_leases("1 minute");
  EXPECT_EQ(*store_->reject_abandoned(10, deadline()), 1);
  EXPECT_EQ(read(old.order_id).reason, "abandoned");
  EXPECT_EQ(read(young.order_id).state, State::kReceived);
  EXPECT_EQ(decide_key(find(old)->found).action, KeyAction::kTryAgain);
  EXPECT_EQ(decide_key(find(young)->found).action, KeyAction::kRetake);
}

// Projects random batches of transitions and compares the rows and the report with
// classify_projection().
TEST_F(OrdersStore, SqlProjectionMatchesClassifyProjection) {
  std::vector<LeasedOrder> orders;
  orders.reserve(6);
  for (int at = 0; at < 6; ++at) orders.push_back(submitting());
  std::vector<IndexedState> model(orders.size(), {State::kSubmitting, 0});
  constexpr std::array kTargets = {State::kAccepted,       State::kExecuting, State::kCompleted,
                                   State::kNeedsAttention, State::kFailed,    State::kCanceled};
  for (int round = 0; round < 60; ++round) {
    std::vector<Transition> batch;
    std::set<size_t> chosen;
    ProjectionReport expected;
    for (int pick = 0; pick < 3; ++pick) {
      const size_t at = random_.below(orders.size());
      if (!chosen.insert(at).second) continue;
      const IndexedState to{kTargets[random_.below(kTargets.size())], 1 + random_.below(40)};
      batch.push_back({orders[at].order_id, to.state, "", to.executor_index});
      switch (classify_projection(model[at], to)) {
        case Projection::kApply:
          model[at] = to;
          ++expected.applied;
          break;
        case Projection::kDuplicate:
          ++expected.duplicate;
          break;
        case Projection::kOlder:
          ++expected.older;
          break;
        case Projection::kIllegal:
          ++expected.illegal;
          break;
      }
    }
    const auto report = store_->project(batch, deadline());
    ASSERT_OK(report);
    EXPECT_EQ(report->applied, expected.applied);
    EXPECT_EQ(report->duplicate, expected.duplicate);
    EXPECT_EQ(report->older, expected.older);
    EXPECT_EQ(report->illegal, expected.illegal);
  }
  for (size_t at = 0; at < orders.size(); ++at) {
    EXPECT_EQ(read(orders[at].order_id).state, model[at].state);
  }
}

TEST_F(OrdersStore, ProjectionUsesNewestTransitionInBatch) {
  const LeasedOrder leased = submitting();
  const auto report =
      store_->project({{{leased.order_id, State::kCompleted, "", 9},
                        {leased.order_id, State::kAccepted, "", 5},
                        {leased.order_id, State::kExecuting, "", 6},
                        {{"ord_00000000000000000000000000"}, State::kFailed, "", 1}}},
                      deadline());
  ASSERT_OK(report);
  EXPECT_EQ(report->applied, 1u);
  EXPECT_EQ(report->missing, 1u);
  EXPECT_EQ(read(leased.order_id).state, State::kCompleted);
  EXPECT_EQ(read(leased.order_id).revision, 5) << "the skipped accepted state counts as revision 4";
}

// The executor keeps a finished order's id until the row's latest accept_before (docs/adr/0006).
TEST_F(OrdersStore, TerminalProjectionReportsLatestAcceptBefore) {
  const LeasedOrder leased = submitting();
  const auto accept_before = [&](State state, uint64_t index) {
    const std::vector<Transition> batch = {{leased.order_id, state, "", index}};
    const auto report = store_->project(batch, deadline());
    EXPECT_OK(report);
    return report->settled.empty() ? 0 : report->settled[0].accept_before_ms;
  };
  EXPECT_EQ(accept_before(State::kExecuting, 5), 0) << "not terminal";
  // Simulate a takeover, which renews accept_before.
  constexpr postgres::Statement kTakenOver{
      "UPDATE orders.orders SET accept_before = to_timestamp(4000000000) WHERE order_id = $1"};
  ASSERT_OK(database().pool().query(kTakenOver, {leased.order_id.value}, deadline()));
  const base::WallMs newest_ms = 4'000'000'000'000;
  EXPECT_EQ(accept_before(State::kCompleted, 6), newest_ms);
  EXPECT_EQ(accept_before(State::kCompleted, 6), newest_ms) << "projected once more";
  EXPECT_EQ(accept_before(State::kFailed, 9), 0) << "illegal: this order must not be retired";
}

TEST_F(OrdersStore, ProjectionMergesVectorClocks) {
  const LeasedOrder leased = submitting();
  causality::VectorClock row, updated;
  ASSERT_TRUE(row.tick("orchestrator-1") && row.tick("orchestrator-1"));
  ASSERT_TRUE(updated.tick("orchestrator-1") && updated.tick("executor-1.1"));
  ASSERT_TRUE(store_->accept(leased.order_id, 2, 5, row.encode(), deadline()).value_or(false));
  ASSERT_OK(store_->project({{{leased.order_id, State::kExecuting, "", 6, updated.encode()}}},
                            deadline()));
  const auto clock = causality::VectorClock::decode(read(leased.order_id).clock);
  ASSERT_TRUE(clock.has_value());
  EXPECT_EQ(clock->at("orchestrator-1"), 2u);
  EXPECT_EQ(clock->at("executor-1.1"), 1u);
  // A transition without a clock leaves the row's clock unchanged.
  ASSERT_OK(store_->project({{{leased.order_id, State::kCompleted, "", 7}}}, deadline()));
  EXPECT_EQ(read(leased.order_id).clock, clock->encode());
}

TEST_F(OrdersStore, ProjectionIntoRolledBackDatabaseFailsAndChangesNothing) {
  const LeasedOrder order = submitting();
  const std::vector<Transition> accepted = {{order.order_id, State::kAccepted, "", 7}};
  const std::vector<Transition> failed = {{order.order_id, State::kFailed, "out_of_stock", 20}};
  ASSERT_OK(store_->project(accepted, deadline(), 0));

  EXPECT_FALSE(store_->project(failed, deadline(), 8).ok());
  EXPECT_EQ(read(order.order_id).state, State::kAccepted);

  EXPECT_OK(store_->project(failed, deadline(), 7));
  EXPECT_EQ(read(order.order_id).reason, "out_of_stock");
}

}  // namespace
}  // namespace bookstore::orders
