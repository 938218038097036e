#include "cli/audit/audit.h"

#include <gtest/gtest.h>

#include "base/random.h"
#include "ids/ids.h"
#include "orders/order.h"
#include "tests/fakes/postgres/test_database.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::cli {
namespace {

using postgres::TestDatabase;

constexpr postgres::Statement kOrder{
    "INSERT INTO orders.orders (order_id, state, reason, revision, attempt, lease_until, "
    "tax_included, tax_country, delivery_days_min, delivery_days_max,"
    " key_hash, fingerprint, customer_name, customer_email, customer_key, billing_address,"
    " shipping_class, currency, total_minor, response_body, submit_bytes, accept_before,"
    " completed_transaction, review_until) "
    "VALUES ($1::text, $2::text, $3, 1, 1, now(), true, 'DE', 0, 0, sha256($1::text::bytea),"
    " sha256($1::text::bytea),"
    " 'Ada', 'ada@example.org', '', '{a,b,c,d,e,f}', 'standard', 'EUR', 940, '',"
    " '\\x0a1e'::bytea || $1::text::bytea, now(),"  // A Submit with only the order's id.
    " CASE WHEN $2::text = 'completed' THEN 0 END,"
    " CASE WHEN $2::text = 'in_review' THEN now() + interval '1 day' END)"};
constexpr postgres::Statement kHold{
    "INSERT INTO inventory.participant (order_id, state, reason, fencing_token, book_ids, "
    "quantities, "
    "clock)"
    " VALUES ($1, $2::text, CASE WHEN $2::text = 'voted_no' THEN 'out_of_stock' ELSE '' END, 1, "
    "'{emma}', '{1}',"
    " '')"};
constexpr postgres::Statement kInsertPayment{
    "INSERT INTO payment.participant (order_id, state, fencing_token, token, currency, "
    "amount_minor, clock, intent_id)"
    " VALUES ($1::text, $2, 1, 't', 'EUR', 940, '', 'pi_' || $1::text)"};
constexpr postgres::Statement kLedgerEntry{
    "INSERT INTO payment.ledger (key, order_id, step, currency, amount_minor, outcome) "
    "VALUES ($1::text || ':' || $2::text, $1::text, $2::text, 'EUR', 940, $3)"};
constexpr postgres::Statement kOperation{
    "INSERT INTO sandbox.operation (key, kind, intent_id, currency, amount_minor, outcome) "
    "VALUES ($1::text || ':' || $2::text, $2::text, 'pi_' || $1::text, 'EUR', $4, $3)"};
constexpr postgres::Statement kLostOrder{
    "INSERT INTO orders.lost_order (order_id, charged, currency, amount_minor, items, source, "
    "cause)"
    " VALUES ($1, $2, 'EUR', 940, '', 'provider', '')"};

class AuditTest : public testing::Test {
 protected:
  void SetUp() override {
    if (!TestDatabase::available()) GTEST_SKIP() << TestDatabase::kSkipReason;
    database_ = std::make_unique<TestDatabase>();
    sql({"UPDATE inventory.fencing_token SET highest = 1"});
    sql({"UPDATE payment.fencing_token SET highest = 1"});
    sql({"SELECT inventory.import_stock('{emma}', '{9}')"});
  }
  void sql(postgres::Statement statement, std::vector<postgres::Param> params = {}) {
    const auto done = database_->pool().query(statement, std::move(params), database_->deadline());
    ASSERT_OK(done);
  }
  std::string new_order(const std::string& state, const std::string& reason = "") {
    const std::string id = ids::make_order_id(database_->clock(), random_).value;
    sql(kOrder, {id, state, reason});
    return id;
  }
  std::string awaiting_order() {
    const std::string id = new_order("received");
    sql({"UPDATE orders.orders SET state = 'awaiting_payment', revision = 2, acknowledged = true,"
         " pay_until = now(), payment_due_at = now(), payment_wakeups = 1 WHERE order_id = $1"},
        {id});
    return id;
  }
  void at_provider(const std::string& id, const std::string& step, const std::string& outcome,
                   int64_t minor = 940) {
    sql(kLedgerEntry, {id, step, outcome});
    sql(kOperation, {id, step, outcome, minor});
  }
  void cancel_at_provider(const std::string& id) {
    sql({"UPDATE sandbox.operation SET outcome = 'closed' WHERE starts_with(key, $1)"}, {id});
  }
  std::string completed_order() {
    const std::string id = new_order("completed");
    sql(kHold, {id, "committed"});
    sql({"UPDATE inventory.stock SET sold = sold + 1"});
    sql(kInsertPayment, {id, "committed"});
    at_provider(id, "authorise", "approved");
    at_provider(id, "capture", "approved");
    return id;
  }
  std::string failed_order() {
    const std::string id = new_order("failed", "card_declined");
    sql(kHold, {id, "aborted"});
    sql(kInsertPayment, {id, "aborted"});
    at_provider(id, "authorise", "approved");
    sql(kLedgerEntry, {id, "cancel", "closed"});
    return id;
  }
  // Returns the names of the violated invariants in query order, e.g. "ledger charged".
  std::string violated_invariants(const std::vector<std::string>& accepted = {},
                                  const AuditSources& sources = {}) {
    const auto report =
        audit(database_->pool(), database_->deadline(), accepted, AuditMode::kIdle, sources);
    if (!report.ok()) return report.status().ToString();
    std::string names;
    for (const AuditFinding& finding : report->findings) {
      names += (names.empty() ? "" : " ") + finding.invariant;
    }
    EXPECT_EQ(report->violations, static_cast<int64_t>(report->findings.size()));
    EXPECT_EQ(report->ok(), names.empty()) << report->to_string();
    return names;
  }

  base::SeededRandom random_{20261122};
  std::unique_ptr<TestDatabase> database_;
};

TEST_F(AuditTest, ConsistentOrdersHaveNoViolations) {
  EXPECT_EQ(violated_invariants(), "");
  const std::string done = completed_order();
  const std::string failed = failed_order();
  cancel_at_provider(failed);
  const std::string needs_attention = new_order("needs_attention", "capture_declined");
  EXPECT_EQ(violated_invariants({done, failed, needs_attention}), "");
  const auto report = audit(database_->pool(), database_->deadline());
  ASSERT_OK(report);
  EXPECT_EQ(report->counts.at("orders completed"), 1);
  EXPECT_EQ(report->counts.at("provider capture approved"), 1);
  EXPECT_EQ(report->counts.at("copies free"), 8);
}

TEST_F(AuditTest, FirstOrderIdExcludesOlderOrdersButNotNewerOnes) {
  std::string first = completed_order(), second = completed_order();
  if (second < first) first.swap(second);  // Ids of the same millisecond are not ordered.
  const auto audit_from = [&](const std::string& first_order_id) {
    return audit(database_->pool(), database_->deadline(), {}, AuditMode::kIdle, {}, first_order_id)
        .value();
  };
  const base::WallMs now_ms = database_->clock().wall_ms();
  EXPECT_EQ(audit_from(orders::id_bound_at(now_ms - 60'000)).counts["orders completed"], 2);
  EXPECT_EQ(audit_from(orders::id_bound_at(now_ms + 1)).counts["orders completed"], 0);

  constexpr postgres::Statement kLoseCapture{
      "DELETE FROM sandbox.operation WHERE key = $1::text || ':capture'"};
  sql(kLoseCapture, {first});
  EXPECT_TRUE(audit_from(second).ok()) << audit_from(second).to_string();
  const int64_t violations_of_one_order = audit_from("").violations;
  EXPECT_GT(violations_of_one_order, 0);
  sql(kLoseCapture, {second});
  EXPECT_EQ(audit_from(second).violations, violations_of_one_order);
}

// Audits orders with a payment method against a listing of PaymentIntents.
class IntentAuditTest : public AuditTest {
 protected:
  std::string paying_order(const std::string& state, const std::string& payment_state) {
    const std::string id = new_order(state);
    sql({"INSERT INTO payment.participant (order_id, state, fencing_token, token, currency, "
         "amount_minor,"
         " clock, provider, payment_method_id, intent_id)"
         " VALUES ($1::text, $2, 0, 't', 'EUR', 940, '', 'stripe_test', 'pm_1', 'pi_' || "
         "$1::text)"},
        {id, payment_state});
    return id;
  }
  void list(const std::string& id, const std::string& kind, const std::string& outcome,
            const std::string& reason = "") {
    if (kind == "authorise") sql(kLedgerEntry, {id, kind, "approved"});
    auto& operation = *page_.add_operations();
    operation.set_key(id + ":" + kind);
    operation.set_order_id(id);
    operation.set_intent_id("pi_" + id);
    operation.set_kind(kind);
    operation.set_outcome(outcome);
    operation.set_reason(reason);
    operation.mutable_amount()->set_currency("EUR");
    operation.mutable_amount()->set_minor(940);
  }
  std::string violations() {
    page_.set_provider("stripe_test");
    return violated_invariants(
        {}, {.read_provider = [&](const auto& on_page) { return on_page(page_); }});
  }

  contracts::payment::ListProviderOperationsReply page_;
};

TEST_F(IntentAuditTest, HoldInReviewAndCanceledIntentAreConsistent) {
  list(paying_order("in_review", "prepared"), "authorise", "approved");
  list(paying_order("rejected", "aborted"), "authorise", "closed");
  EXPECT_EQ(violations(), "");
}

TEST_F(IntentAuditTest, DetectsIntentThatStaysOpenAfterItsPaymentEnded) {
  list(paying_order("rejected", "aborted"), "authorise", "approved");
  list(paying_order("rejected", "aborted"), "authorise", "open");
  list("ord_00000000000000000000000000", "authorise", "approved");
  EXPECT_EQ(violations(), "authorised authorised authorised");
}

TEST_F(IntentAuditTest, UnreleasedHoldIsInFlightAndViolationAfterOneMinute) {
  paying_order("canceled", "aborting");
  EXPECT_EQ(violations(), "executed");
  EXPECT_EQ(
      wait_until_idle(database_->pool(), base::Deadline::after(database_->clock(), 100)).code(),
      absl::StatusCode::kDeadlineExceeded);
  const auto under_load = [&] {
    return audit(database_->pool(), database_->deadline(), {}, AuditMode::kUnderLoad)->violations;
  };
  EXPECT_EQ(under_load(), 0);
  sql({"UPDATE orders.orders SET updated_at = now() - interval '2 minutes'"});
  EXPECT_EQ(under_load(), 1);
}

TEST_F(IntentAuditTest, CaptureOfUnsoldOrderIsViolationUntilRefunded) {
  const std::string id = paying_order("rejected", "aborted");
  list(id, "authorise", "approved");
  list(id, "capture", "approved");
  EXPECT_EQ(violations(), "charged");
  page_.mutable_operations(1)->set_reason("refunded");
  EXPECT_EQ(violations(), "");
}

TEST_F(IntentAuditTest, PaymentsOutsideTheListingAreNotReportedAsMissing) {
  completed_order();  // Of the sandbox.
  const std::string id = paying_order("completed", "committed");
  sql(kHold, {id, "committed"});
  sql({"UPDATE inventory.stock SET sold = sold + 1"});
  EXPECT_EQ(violations(), "charged");
  page_.set_since_ms(database_->clock().wall_ms() + 60'000);
  EXPECT_EQ(violations(), "");
}

// An order for two copies, of which one was shipped and the other refunded and restocked.
class RefundAuditTest : public AuditTest {
 protected:
  void SetUp() override {
    AuditTest::SetUp();
    if (IsSkipped()) return;
    id_ = completed_order();
    sql({"INSERT INTO orders.order_line VALUES ($1, 1, 'emma', 'Emma', 2, 470, 'new', 0, 0, 940, "
         "0, 0, 0)"},
        {id_});
    change(
        "INSERT INTO orders.shipment SELECT 'shp_1', order_id, 'DHL', '', '', '{emma}', '{1}' "
        "FROM orders.orders; UPDATE orders.orders SET fulfilment = 'shipped';"
        "INSERT INTO orders.refund SELECT 'ref_1', order_id, '', 470, 'succeeded', '', '{try_1}', "
        "ARRAY[''] FROM orders.orders;"
        "INSERT INTO orders.refund_part VALUES ('ref_1', 'emma', 1, 0, 1, 470, 0, 0, 0);"
        "SELECT inventory.adjust_stock('shipment', 'shp_1', '{emma}', '{-1}', '{-1}');"
        "SELECT inventory.adjust_stock('refund', 'ref_1', '{emma}', '{0}', '{-1}')");
    refund_at_provider("re_1", "try_1");
  }
  void change(const std::string& statements) {
    const auto deadline = database_->deadline();
    ASSERT_EQ((*database_->pool().acquire(deadline))->run(statements, deadline), absl::OkStatus());
  }
  std::string violations_after(const std::string& statements) {
    change(statements);
    return violated_invariants();
  }
  void refund_at_provider(const std::string& refund_id, const std::string& attempt_id) {
    sql({"INSERT INTO sandbox.refund (key, id, order_id, attempt_id, currency, amount_minor, "
         "outcome, intent_id) VALUES ($2::text, $2::text, $1, $3, 'EUR', 470, 'approved', '')"},
        {id_, refund_id, attempt_id});
  }

  std::string id_;
};

TEST_F(RefundAuditTest, DetectsAmountsThatDifferFromTheirPartsOrExceedThePayment) {
  EXPECT_EQ(violated_invariants(), "");
  EXPECT_EQ(violations_after("UPDATE orders.refund_part SET goods_minor = 469"), "refund_parts");
  EXPECT_EQ(violations_after("UPDATE orders.refund_part SET delivery_minor = 1"), "overdrawn");
  EXPECT_EQ(violations_after("UPDATE orders.refund_part SET delivery_minor = 0, goods_minor = 470,"
                             " goods_tax_minor = 1"),
            "overdrawn");
  EXPECT_EQ(violations_after("UPDATE orders.refund_part SET goods_minor = 941, goods_tax_minor = 0;"
                             "UPDATE orders.refund SET amount_minor = 941;"
                             "UPDATE sandbox.refund SET amount_minor = 941"),
            "overdrawn refunded");
}

TEST_F(RefundAuditTest, DetectsWrongCopiesStatusAndRestock) {
  EXPECT_EQ(violations_after("UPDATE orders.shipment SET quantities = '{2}'"), "copies fulfilled");
  EXPECT_EQ(violations_after("UPDATE orders.shipment SET quantities = '{1}';"
                             "UPDATE orders.refund_part SET returned = 2"),
            "copies");
  EXPECT_EQ(violations_after("UPDATE orders.refund_part SET unshipped = 0, returned = 1"),
            "fulfilled fulfilment");
  change("UPDATE inventory.stock SET fulfilled = 1");
  EXPECT_EQ(violations_after("UPDATE orders.orders SET fulfilment = 'partly_shipped'"), "");
  EXPECT_EQ(violations_after("UPDATE orders.refund_part SET restocked = 0"), "restocked");
  EXPECT_EQ(
      violations_after("UPDATE orders.refund_part SET restocked = 1;"
                       "SELECT inventory.adjust_stock('refund', 'ref_2', '{emma}', '{1}', '{0}')"),
      "restocked");
}

TEST_F(RefundAuditTest, DetectsMissingWrongDoubledAndForeignRefundsAtTheProvider) {
  EXPECT_EQ(violations_after("UPDATE sandbox.refund SET outcome = 'declined'"), "refund_paid");
  EXPECT_EQ(violations_after("UPDATE sandbox.refund SET outcome = 'approved', amount_minor = 471"),
            "refund_booked refund_paid");
  refund_at_provider("re_2", "try_1");
  EXPECT_EQ(violations_after("UPDATE sandbox.refund SET amount_minor = 470"),
            "refund_booked refund_booked");
  EXPECT_EQ(violations_after("UPDATE sandbox.refund SET attempt_id = '' WHERE id = 're_2'"),
            "refund_booked");
  EXPECT_EQ(violations_after("DELETE FROM sandbox.refund WHERE id = 're_1';"
                             "UPDATE orders.refund SET assigned_refund_ids = '{re_2}'"),
            "");
  EXPECT_EQ(violations_after("UPDATE orders.refund SET status = 'paid_outside'"), "refund_booked");
}

TEST_F(RefundAuditTest, RefundsInFlightAndOwedRefundsAreCountedButNotViolations) {
  EXPECT_EQ(violations_after("UPDATE orders.refund SET status = 'requested'"), "");
  EXPECT_EQ(violations_after("UPDATE orders.refund SET status = 'succeeded';"
                             "UPDATE sandbox.refund SET outcome = 'declined';"
                             "SELECT orders.request_refund_sync(order_id) FROM orders.orders"),
            "");
  EXPECT_EQ(
      wait_until_idle(database_->pool(), base::Deadline::after(database_->clock(), 100)).code(),
      absl::StatusCode::kDeadlineExceeded);
  EXPECT_EQ(violations_after("UPDATE orders.refund_sync SET due_at = now() - interval '2 minutes'"),
            "refund_paid");
  EXPECT_EQ(violations_after("UPDATE orders.refund SET status = 'failed'"), "");
  EXPECT_EQ(audit(database_->pool(), database_->deadline())->counts.at("refunds failed"), 1);
}

TEST_F(AuditTest, DetectsLostAcceptedOrder) {
  const std::string rejected = new_order("rejected", "no_leader");
  EXPECT_EQ(violated_invariants(), "");
  EXPECT_EQ(violated_invariants({rejected}), "promised");
  EXPECT_EQ(violated_invariants({"ord_00000000000000000000000000"}), "promised");
}

TEST_F(AuditTest, DetectsAcceptedOrderThatIsNeverAuthorised) {
  const std::string id = awaiting_order();
  EXPECT_EQ(violated_invariants(), "");
  EXPECT_EQ(violated_invariants({id}), "promised");
  sql({"UPDATE orders.orders SET state = 'rejected', reason = 'unavailable', revision = 3"});
  EXPECT_EQ(violated_invariants({id}), "promised");
}

TEST_F(AuditTest, AwaitingOrderIsInFlightUnlessItWaitsForTheShopper) {
  const std::string id = awaiting_order();
  const auto soon = [&] { return base::Deadline::after(database_->clock(), 200); };
  EXPECT_TRUE(absl::IsDeadlineExceeded(wait_until_idle(database_->pool(), soon())));
  sql({"UPDATE orders.orders SET payment_wakeups = 0"});
  EXPECT_OK(wait_until_idle(database_->pool(), database_->deadline()));
  EXPECT_TRUE(absl::IsDeadlineExceeded(wait_until_idle(database_->pool(), soon(), {id})));
}

TEST_F(AuditTest, DetectsInFlightOrderAndAttentionWithoutReason) {
  new_order("executing");
  new_order("needs_attention");
  EXPECT_EQ(violated_invariants(), "ended ended");
  const auto under_load =
      audit(database_->pool(), database_->deadline(), {}, AuditMode::kUnderLoad);
  ASSERT_OK(under_load);
  EXPECT_EQ(under_load->violations, 1)
      << "only the order that needs attention: " << under_load->to_string();
  const auto soon = base::Deadline::after(database_->clock(), 100);
  const auto wait_status = wait_until_idle(database_->pool(), soon);
  EXPECT_EQ(wait_status.code(), absl::StatusCode::kDeadlineExceeded);
  EXPECT_EQ(wait_status.message(), "orders are still in flight: 1 executing");
}

TEST_F(AuditTest, DetectsCaptureForFailedOrder) {
  const std::string id = new_order("failed", "out_of_stock");
  at_provider(id, "authorise", "approved");
  at_provider(id, "capture", "approved");
  EXPECT_EQ(violated_invariants(), "charged");
}

TEST_F(AuditTest, DetectsAuthorisationThatWasNotVoided) {
  const std::string id = failed_order();
  EXPECT_EQ(violated_invariants(), "authorised");
  cancel_at_provider(id);
  EXPECT_EQ(violated_invariants(), "");
}

TEST_F(AuditTest, DetectsMissingOrWrongCapture) {
  const std::string id = completed_order();
  sql({"DELETE FROM sandbox.operation WHERE kind = 'capture'"});
  EXPECT_EQ(violated_invariants(), "ledger charged");
  sql(kOperation, {id, "capture", "approved", 941});
  EXPECT_EQ(violated_invariants(), "charged");
}

TEST_F(AuditTest, DetectsStockThatDoesNotMatchOrders) {
  completed_order();
  sql({"UPDATE inventory.stock SET held = 2"});
  EXPECT_EQ(violated_invariants(), "held");
  sql({"UPDATE inventory.stock SET held = 0, sold = 0"});
  EXPECT_EQ(violated_invariants(), "sold");
  sql({"DELETE FROM inventory.stock"});
  EXPECT_EQ(violated_invariants(), "held sold stock");
}

TEST_F(AuditTest, DetectsUnrecordedStockAndOverselling) {
  sql({"UPDATE inventory.stock SET initial = 10"});
  EXPECT_EQ(violated_invariants(), "stock");
  sql({"UPDATE inventory.stock SET initial = 9"});
  const std::string id = new_order("needs_attention", "capture_declined");
  sql(kHold, {id, "prepared"});
  sql({"UPDATE inventory.stock SET held = 1"});
  sql({"SELECT inventory.import_stock('{emma}', '{0}')"});
  EXPECT_EQ(violated_invariants(), "") << "a count may find fewer than are held";
  sql({"ALTER TABLE inventory.stock DISABLE TRIGGER guard"});
  sql({"UPDATE inventory.stock SET held = 2"});
  EXPECT_EQ(violated_invariants(), "held oversold");
}

TEST_F(AuditTest, DetectsHoldOfFinishedOrder) {
  const std::string id = new_order("failed", "card_declined");
  sql(kHold, {id, "prepared"});
  sql({"UPDATE inventory.stock SET held = 1"});
  EXPECT_EQ(violated_invariants(), "executed");
}

TEST_F(AuditTest, DetectsProviderCallWithoutLedgerEntryAndEntryWithoutOutcome) {
  const std::string id = failed_order();
  cancel_at_provider(id);
  sql({"DELETE FROM payment.ledger"});
  EXPECT_EQ(violated_invariants(), "ledger");
  sql(kLedgerEntry, {id, "authorise", "unknown"});
  EXPECT_EQ(violated_invariants(), "ledger");
  sql({"UPDATE payment.ledger SET outcome = 'approved'"});
  EXPECT_EQ(violated_invariants(), "");
}

TEST_F(AuditTest, DetectsCardRetainedAfterOrderEnded) {
  const std::string id = completed_order();
  sql({"INSERT INTO payment.vault (token, order_id, attempt, restart, decline_code, brand, last4, "
       "clock,"
       " created_at) VALUES ('t', $1, 1, 0, 'x', '', '', '', now() - interval '1 hour')"},
      {id});
  EXPECT_EQ(violated_invariants(), "");  // within the sweeper's one-minute grace period
  sql({"UPDATE orders.orders SET updated_at = now() - interval '2 minutes'"});
  EXPECT_EQ(violated_invariants(), "vault");
}

TEST_F(AuditTest, DetectsFenceAboveHighestAndDisabledGuard) {
  completed_order();
  sql({"UPDATE payment.fencing_token SET highest = 0"});
  EXPECT_EQ(violated_invariants(), "fencing_token");
  sql({"ALTER TABLE inventory.participant DISABLE TRIGGER guard"});
  EXPECT_EQ(violated_invariants(), "fencing_token fencing_token");
}

TEST_F(AuditTest, NamesCaptureWithoutOrderUntilLostOrderIsResolved) {
  const std::string id = ids::make_order_id(database_->clock(), random_).value;
  at_provider(id, "authorise", "approved");
  at_provider(id, "capture", "approved");
  EXPECT_EQ(violated_invariants(), "orphaned");
  sql(kLostOrder, {id, true});
  EXPECT_EQ(violated_invariants(), "lost");
  sql({"UPDATE orders.lost_order SET resolved_at = now(), note = 'refunded'"});
  EXPECT_EQ(violated_invariants(), "");
  sql(kLostOrder, {ids::make_order_id(database_->clock(), random_).value, false});
  EXPECT_EQ(violated_invariants(), "lost");
}

TEST_F(AuditTest, ReadsProviderFromSourceInsteadOfLocalSandbox) {
  const std::string id = failed_order();  // its open authorisation is in the local sandbox only
  sql({"DELETE FROM payment.ledger"});
  contracts::payment::ListProviderOperationsReply page;
  const AuditSources sources{.read_provider = [&](const auto& on_page) { return on_page(page); }};
  EXPECT_EQ(violated_invariants({}, sources), "");
  auto& capture = *page.add_operations();
  capture.set_key(id + ":capture");
  capture.set_order_id(id);
  capture.set_kind("capture");
  capture.set_outcome("approved");
  EXPECT_EQ(violated_invariants({}, sources), "charged");
}

TEST_F(AuditTest, OrderThatCompletesAfterProviderWasReadIsNoViolation) {
  const auto read_then_sell = [&](const auto&) {
    completed_order();
    sql({"UPDATE payment.ledger SET outcome_at = now()"});
    return absl::OkStatus();
  };
  EXPECT_EQ(violated_invariants({}, {.read_provider = read_then_sell}), "");
  const auto read_nothing = [](const auto&) { return absl::OkStatus(); };
  EXPECT_EQ(violated_invariants({}, {.read_provider = read_nothing}), "ledger ledger charged");
}

TEST_F(AuditTest, UnreachableSourcesFailTheAuditWithoutFindings) {
  completed_order();
  absl::Status down = absl::UnavailableError("down");
  const auto report = audit(database_->pool(), database_->deadline(), {}, AuditMode::kIdle,
                            {.read_provider = [&](const auto&) { return down; },
                             .read_executor =
                                 [&](const auto&) {
                                   return ExecutorFindings{"", down};
                                 }});
  ASSERT_OK(report);
  EXPECT_FALSE(report->ok());
  EXPECT_EQ(report->violations, 0);
  EXPECT_EQ(report->not_checked.size(), 2u);
}

TEST_F(AuditTest, NamesClosedCheckoutAndOnlyOrdersThatStayUnfinishedOutsideTheLog) {
  const std::string lost = new_order("accepted");
  const std::string finishing = new_order("executing");
  const auto read_empty_log = [&](std::set<std::string> unfinished) {
    sql({"UPDATE orders.orders SET state = 'failed', reason = 'out_of_stock' WHERE order_id = $1"},
        {finishing});
    new_order("accepted");
    return ExecutorFindings{"the log is older", std::move(unfinished)};
  };
  const auto report = audit(database_->pool(), database_->deadline(), {}, AuditMode::kUnderLoad,
                            {.read_executor = read_empty_log});
  ASSERT_OK(report);
  ASSERT_EQ(report->findings.size(), 2u) << report->to_string();
  EXPECT_EQ(report->findings[0].found, "closed: the log is older");
  EXPECT_EQ(report->findings[1].subject, lost);
}

}  // namespace
}  // namespace bookstore::cli
