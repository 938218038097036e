#include "fulfilment/plan.h"

#include <gtest/gtest.h>

#include "base/random.h"
#include "fulfilment/record.h"

namespace bookstore::fulfilment {
namespace {

using selling::Part;
using Kind = RefundAction::Kind;

// Returns a completed order whose books are named "0", "1" and so on.
Record priced(const std::vector<selling::TaxedLine>& lines, selling::Discount discount = {},
              int64_t delivery_minor = 0, bool tax_included = true) {
  const selling::Breakdown parts =
      selling::break_down(lines, discount, {.price_minor = delivery_minor}, tax_included).value();
  Record record;
  record.order.state = orders::State::kCompleted;
  record.order.total = {"EUR", parts.total_minor};
  for (size_t i = 0; i < lines.size(); ++i) {
    const selling::LineParts& line = parts.lines[i];
    record.order.lines.push_back(
        {std::to_string(i), "", lines[i].quantity, lines[i].unit_price_minor, "new",
         orders::LineParts{line.discount_minor, line.rate_millipercent, line.goods.gross_minor,
                           line.goods.tax_minor, line.delivery.gross_minor,
                           line.delivery.tax_minor}});
  }
  return record;
}

RefundRequest copies(const std::string& book_id, uint32_t quantity = 1,
                     std::optional<bool> returned = {}) {
  return {.lines = {{book_id, quantity, returned}}};
}

// Stores the planned refunds in `record`, and returns the amount of the attempt.
Part store(Record& record, const Planned<RefundPlan>& planned) {
  const RefundPlan& plan = std::get<RefundPlan>(planned);
  std::vector<Refund> refunds = plan.reduced;
  refunds.push_back(plan.refund);
  if (plan.rest) refunds.push_back(*plan.rest);
  for (Refund& refund : refunds) {
    if (refund.id.empty()) {
      refund.id = std::to_string(record.refunds.size());
      record.refunds.emplace_back();
    }
    record.refunds[std::stoul(refund.id)] = refund;
  }
  return plan.refund.attempts.empty() ? Part() : plan.refund.amount;
}

Part take(Record& record, const RefundRequest& request) {
  return store(record, plan_refund(record, request));
}

Dispute lost(int64_t amount_minor) {
  return {"dp", DisputeStatus::kLost, "product_not_received", amount_minor};
}

// Returns what the owner is told to pay.
int64_t owed_minor(const Record& record) {
  int64_t sum_minor = 0;
  for (const Refund& refund : record.refunds) {
    if (refund.status == RefundStatus::kFailed)
      sum_minor += refund.amount.gross_minor - settled_minor(record, refund);
  }
  return sum_minor;
}

// Returns the rejection's field or, if it has none, its problem.
template <class Value>
std::string verdict(const Planned<Value>& planned) {
  const Rejection* const rejection = std::get_if<Rejection>(&planned);
  if (rejection == nullptr) return "ok";
  return rejection->pointer.empty() ? std::string(rejection->problem) : rejection->pointer;
}

TEST(PlanRefund, SingleCopiesAndDeliverySumToTheTotal) {
  Record record = priced({{1000, 3, 7000}}, {100}, 395);
  EXPECT_EQ(take(record, copies("0")), (Part{967, 63}));
  EXPECT_EQ(take(record, copies("0")), (Part{967, 64}));
  EXPECT_EQ(take(record, copies("0")), (Part{966, 63}));
  EXPECT_EQ(take(record, {.delivery = true}), (Part{395, 26}));
  EXPECT_EQ(verdict(plan_refund(record, {.all = true})), "/all");
  EXPECT_EQ(verdict(plan_refund(record, {.delivery = true})), "/delivery");
}

TEST(PlanRefund, AmountLowersLaterRefundsOfLines) {
  Record record = priced({{1490, 2, 7000}, {1299, 1, 19000}}, {0, 1000}, 495);
  EXPECT_EQ(take(record, {.amount_minor = 500}), (Part{500, 47}));
  EXPECT_EQ(take(record, copies("1")), (Part{1035, 166}));
  EXPECT_EQ(verdict(plan_refund(record, {.amount_minor = 2812})), "/amount");
  EXPECT_EQ(take(record, {.all = true}), (Part{2811, 196}));
}

TEST(PlanRefund, TaxIsRefundedIfPricesExcludeIt) {
  Record record = priced({{795, 3, 10000}, {1234, 1, 10000}}, {0, 500}, 520, false);
  EXPECT_EQ(take(record, copies("0")), (Part{831, 76}));
}

// solidusio/solidus#512 and vendurehq/vendure#4811.
TEST(PlanRefund, EachLineKeepsItsShareOfTheDiscount) {
  Record record = priced({{600, 1}, {400, 1}}, {0, 1000});
  EXPECT_EQ(take(record, copies("0")).gross_minor, 540);
  EXPECT_EQ(take(record, copies("1")).gross_minor, 360);
}

TEST(PlanRefund, AmountWrittenOffIsNotRefundable) {
  Record record = priced({{1000, 2}}, {}, 400);
  record.written_off_minor = 600;
  EXPECT_EQ(take(record, {.all = true}).gross_minor, 1800);
}

TEST(PlanRefund, RefundOfNoMoneyHasNoAttempt) {
  Record record = priced({{1000, 1}});
  take(record, {.amount_minor = 1000});
  EXPECT_EQ(take(record, copies("0")), Part());
  EXPECT_TRUE(record.refunds[1].attempts.empty());
  EXPECT_EQ(balance_of(record).status, Status::kCanceled);
}

TEST(PlanRefund, AtTheLimitOnlyAllThatIsLeftCanBeRefunded) {
  Record record = priced({{1000, 1}});
  for (size_t i = 0; i < kRefundsMax; ++i) take(record, {.amount_minor = 1});
  EXPECT_EQ(verdict(plan_refund(record, {.amount_minor = 1})), "action_refused");
  EXPECT_EQ(verdict(plan_refund(record, {.all = true})), "ok");
}

TEST(Plan, LinesBeyondWhatIsLeftAreRejectedByField) {
  Record record = priced({{1000, 3}});
  record.shipments.push_back({.lines = {{"0", 2}}});
  EXPECT_EQ(verdict(plan_shipment(record, {{{"0", 2}}})), "/lines/0/quantity");
  EXPECT_EQ(verdict(plan_shipment(record, {{{"0", 1}, {"0", 1}}})), "/lines/1/book_id");
  EXPECT_EQ(verdict(plan_refund(record, copies("9"))), "/lines/0/book_id");
  EXPECT_EQ(verdict(plan_refund(record, copies("0", 2, false))), "/lines/0/quantity");
  EXPECT_EQ(verdict(plan_refund(record, copies("0", 3, true))), "/lines/0/quantity");
  take(record, copies("0", 2));
  EXPECT_EQ(balance_of(record).lines[0].returned, 1);
  EXPECT_EQ(verdict(plan_shipment(record, {})), "/lines");
}

TEST(Plan, StatusAndReasonOfADisputeDecideWhatItBlocks) {
  using enum DisputeStatus;
  Record record = priced({{1000, 1}});
  for (const auto& [status, reason, ships, pays, is_fraud] :
       {std::tuple{kOpen, "fraudulent", false, false, true},
        {kOpen, "product_not_received", false, false, false},
        {kInquiry, "fraudulent", false, true, true},
        {kInquiry, "product_not_received", true, true, false},
        {kLost, "fraudulent", false, false, true},
        {kWon, "fraudulent", true, true, false}}) {
    record.disputes = {{"dp", status, reason, 1000}};
    EXPECT_EQ(verdict(plan_shipment(record, {})), ships ? "ok" : "order_disputed");
    EXPECT_EQ(verdict(plan_refund(record, {.amount_minor = 1})), pays ? "ok" : "order_disputed");
    EXPECT_EQ(verdict(plan_refund(record, {.all = true})) == "ok", status != kOpen);
    EXPECT_EQ(balance_of(record).fraud_claimed, is_fraud);
  }
}

TEST(LostDispute, OfTheWholePaymentEndsWithoutMoneyAndItsReversalRestoresTheDebt) {
  Record record = priced({{1000, 1}});
  record.disputes = {lost(1020)};  // The exchange rate has changed.
  EXPECT_EQ(verdict(plan_shipment(record, {})), "order_disputed");
  EXPECT_EQ(take(record, {.all = true}), Part());
  EXPECT_EQ(balance_of(record).status, Status::kCanceled);
  EXPECT_EQ(owed_minor(record), 0);
  for (const Kind kind : {Kind::kRetry, Kind::kPaidOutside})
    EXPECT_EQ(verdict(plan_refund_action(record, record.refunds[0], {kind}, 0)), "action_refused");
  record.disputes[0].status = DisputeStatus::kWon;
  EXPECT_EQ(owed_minor(record), 1000);
}

TEST(LostDispute, OfAPartLeavesTheRestToShipOrRefund) {
  Record record = priced({{1000, 1}, {9000, 1}});
  record.shipments.push_back({.lines = {{"0", 1}}});
  record.disputes = {lost(1000)};
  EXPECT_EQ(verdict(plan_shipment(record, {})), "ok");
  record.disputes[0].reason = "fraudulent";
  EXPECT_EQ(verdict(plan_shipment(record, {})), "order_disputed");
  EXPECT_EQ(verdict(plan_refund(record, {.amount_minor = 9001})), "/amount");
  EXPECT_EQ(take(record, copies("1")).gross_minor, 9000);
  record.refunds[0].status = RefundStatus::kFailed;
  EXPECT_EQ(owed_minor(record), 9000);
  EXPECT_EQ(take(record, copies("0")), Part());
}

TEST(LostDispute, PaysForTheBooksThatItWasAbout) {
  for (const auto& [lost_minor, disputed, sent_minor] : {std::tuple{2000, std::optional<bool>(), 0},
                                                         {2000, false, 2000},
                                                         {500, true, 1500},
                                                         {500, std::nullopt, 2000},
                                                         {3500, false, 500}}) {
    Record record = priced({{2000, 2}});
    record.disputes = {lost(lost_minor)};
    EXPECT_EQ(take(record, {.lines = {{"0", 1}}, .disputed = disputed}).gross_minor, sent_minor);
    EXPECT_EQ(balance_of(record).refundable.gross_minor, 4000 - lost_minor - sent_minor);
    record.disputes[0].status = DisputeStatus::kWon;
    EXPECT_EQ(owed_minor(record), 2000 - sent_minor);
  }
}

TEST(LostDispute, SettlesAFailedRefundSoThatOnlyTheRestIsPaid) {
  for (const Kind kind : {Kind::kRetry, Kind::kPaidOutside, Kind::kAssign}) {
    Record record = priced({{10000, 1, 7000}});
    const Part amount = take(record, {.amount_minor = 4000});
    record.refunds[0].status = RefundStatus::kFailed;
    record.disputes = {lost(1000)};
    if (kind == Kind::kAssign) record.unmatched_refunds = {{"re_1", 3000}};
    EXPECT_EQ(
        store(record, plan_refund_action(record, record.refunds[0], {kind, "re_1"}, 0)).gross_minor,
        3000);
    EXPECT_EQ(balance_of(record).refunded, amount);
    EXPECT_EQ(balance_of(record).refundable.gross_minor, 6000);
    EXPECT_EQ(owed_minor(record), 0);
  }
}

TEST(LostDispute, BookingOfAnEarlierRefundSendsNothingMore) {
  Record record = priced({{1000, 1}});
  record.disputes = {lost(1000)};
  take(record, {.all = true});
  record.unmatched_refunds = {{"re_1", 300}};
  take(record, {.amount_minor = 300, .provider_refund_id = "re_1"});
  EXPECT_TRUE(record.refunds[0].attempts.empty());
  EXPECT_EQ(balance_of(record).refunded.gross_minor, 1000);
}

TEST(PlanRefund, AmountThatNamesABookLowersOnlyItsNextRefund) {
  Record record = priced({{1000, 2}, {9000, 1}});
  EXPECT_EQ(verdict(plan_refund(record, {.amount_minor = 2001, .book_id = "0"})), "/amount");
  EXPECT_EQ(verdict(plan_refund(record, {.amount_minor = 1, .book_id = "9"})), "/book_id");
  take(record, {.amount_minor = 500, .book_id = "0"});
  EXPECT_EQ(take(record, copies("1")).gross_minor, 9000);
  EXPECT_EQ(take(record, copies("0")).gross_minor, 500);
  EXPECT_EQ(take(record, copies("0")).gross_minor, 1000);
}

TEST(PlanRefund, BookingWithLinesHasTheProvidersAmountAndMustCoverThem) {
  for (const int64_t amount_minor : {2000, 2100}) {
    Record record = priced({{2000, 1}, {2000, 1}});
    record.unmatched_refunds = {{"re_1", amount_minor}};
    EXPECT_EQ(verdict(plan_refund(record, {.all = true, .provider_refund_id = "re_1"})),
              "/provider_refund_id");
    EXPECT_EQ(take(record, {.lines = {{"0", 1}}, .provider_refund_id = "re_1"}).gross_minor,
              amount_minor);
    EXPECT_EQ(record.refunds[0].attempts.at(0).assigned_refund_id, "re_1");
    EXPECT_EQ(balance_of(record).lines[0].to_ship, 0);
    EXPECT_EQ(balance_of(record).lines[1].goods_left.gross_minor, 4000 - amount_minor);
  }
}

TEST(Plan, FullyRefundedOrderIsNotShippedEvenBeforeTheRefundIsBooked) {
  Record record = priced({{1000, 1}});
  take(record, {.amount_minor = balance_of(record).refundable.gross_minor - 1});
  EXPECT_EQ(verdict(plan_shipment(record, {})), "ok");
  record.unmatched_refunds = {{"re_1", 1}};
  EXPECT_EQ(verdict(plan_shipment(record, {})), "action_refused");
}

TEST(PlanRefundAction, RetryAndPaidOutsideNeedFailureOrADayAndAFreshList) {
  Record record = priced({{1000, 1}});
  take(record, {.all = true});
  for (const Kind kind : {Kind::kRetry, Kind::kPaidOutside}) {
    const auto allowed = [&](RefundStatus status, base::WallMs now_ms, bool listed) {
      record.refunds[0].status = status;
      return verdict(plan_refund_action(record, record.refunds[0], {kind, "", listed}, now_ms)) ==
             "ok";
    };
    EXPECT_TRUE(allowed(RefundStatus::kFailed, 0, false));
    EXPECT_TRUE(allowed(RefundStatus::kUnknown, kUnknownWaitMs, true));
    EXPECT_FALSE(allowed(RefundStatus::kUnknown, kUnknownWaitMs - 1, true));
    EXPECT_FALSE(allowed(RefundStatus::kUnknown, kUnknownWaitMs, false));
    for (const auto status : {RefundStatus::kRequested, RefundStatus::kPending,
                              RefundStatus::kSucceeded, RefundStatus::kPaidOutside})
      EXPECT_FALSE(allowed(status, kUnknownWaitMs, true)) << to_text(status);
  }
}

TEST(PlanRefundAction, AssignedRefundMustBeUnmatchedAndFitThePayment) {
  Record record = priced({{1000, 1}});
  take(record, {.all = true});
  record.unmatched_refunds = {{"re_large", 1001}, {"re_equal", 1000}};
  const auto assign = [&](const char* id) {
    return plan_refund_action(record, record.refunds[0], {Kind::kAssign, id}, 0);
  };
  EXPECT_EQ(verdict(assign("re_large")), "/provider_refund_id");
  EXPECT_EQ(verdict(assign("re_other")), "/provider_refund_id");
  EXPECT_EQ(std::get<RefundPlan>(assign("re_equal")).refund.attempts.at(1).assigned_refund_id,
            "re_equal");
}

TEST(PlanRefundAction, AssignedPartLeavesOnlyTheRestOwed) {
  for (const auto& [status, rest_minor] : {std::pair{RefundStatus::kFailed, 600},
                                           {RefundStatus::kRequested, 600},
                                           {RefundStatus::kPaidOutside, 0}}) {
    Record record = priced({{1000, 1}, {9000, 1}});
    take(record, copies("0"));
    record.refunds[0].status = status;
    record.unmatched_refunds = {{"re_1", 400}};
    EXPECT_EQ(verdict(plan_refund_action(record, record.refunds[0], {Kind::kPaidOutside}, 0)),
              "action_refused");
    store(record, plan_refund_action(record, record.refunds[0], {Kind::kAssign, "re_1"}, 0));
    EXPECT_EQ(record.refunds[0].attempts.back().amount_minor, 400);
    EXPECT_EQ(owed_minor(record), rest_minor);
    EXPECT_EQ(balance_of(record).refundable.gross_minor, 9000);
  }
}

TEST(PlanRefundAction, LargerAssignedRefundPaysTheRefundAndItsExcessIsBooked) {
  for (const auto status : {RefundStatus::kFailed, RefundStatus::kRequested, RefundStatus::kUnknown,
                            RefundStatus::kPaidOutside}) {
    Record record = priced({{1000, 1, 7000}, {9000, 1, 19000}}, {}, 490);
    const Part paid = balance_of(record).refundable;
    take(record, copies("0"));
    record.refunds[0].status = status;
    record.unmatched_refunds = {{"re_1", 1490}};
    store(record, plan_refund_action(record, record.refunds[0], {Kind::kAssign, "re_1"}, 0));
    EXPECT_EQ(record.refunds.at(1).attempts.at(0).amount_minor, 1490);
    EXPECT_EQ(record.refunds[0].status, RefundStatus::kPaidOutside) << "it must not be sent";
    const Balance balance = balance_of(record);
    EXPECT_EQ(owed_minor(record), 0);
    EXPECT_EQ(balance.refundable.gross_minor, 9000);
    EXPECT_EQ(balance.lines[0].to_ship, 0u);
    EXPECT_EQ(balance.lines[0].due_minor, 0);
    take(record, {.all = true});
    EXPECT_EQ(balance_of(record).refunded, paid);
  }
}

TEST(PlanRefundAction, LargerAssignedRefundAlsoPaysOtherRefundsIfNothingElseIsLeft) {
  Record record = priced({{1000, 1}, {9000, 1}});
  take(record, copies("0"));
  take(record, copies("1"));
  for (Refund& refund : record.refunds) refund.status = RefundStatus::kFailed;
  record.unmatched_refunds = {{"re_1", 4000}};
  store(record, plan_refund_action(record, record.refunds[0], {Kind::kAssign, "re_1"}, 0));
  EXPECT_EQ(owed_minor(record), 6000);
  EXPECT_EQ(balance_of(record).refunded.gross_minor, 10000);
}

TEST(PlanRefund, BookingReducesARefundThatFailedOrWasPaidOutsideWithoutSendingIt) {
  for (const auto status : {RefundStatus::kFailed, RefundStatus::kPaidOutside}) {
    Record record = priced({{1000, 1}});
    take(record, {.all = true});
    record.refunds[0].status = status;
    record.unmatched_refunds = {{"re_1", 400}};
    take(record, {.amount_minor = 400, .provider_refund_id = "re_1"});
    EXPECT_EQ(record.refunds[0].status, status);
    EXPECT_EQ(record.refunds[0].amount.gross_minor, 600);
  }
}

TEST(CompareWithProvider, RefundFollowsOnlyItsNewestAttemptAndOnlyForward) {
  Record record = priced({{1000, 1}});
  take(record, {.all = true});
  record.refunds[0].attempts = {{"old"}, {"new"}};
  record.refunds[0].status = RefundStatus::kSucceeded;
  record.disputes = {{"dp", DisputeStatus::kWon}};
  EXPECT_TRUE(compare_with_provider(
                  record, {{{"old", RefundStatus::kFailed}, {"new", RefundStatus::kPending}},
                           {},
                           {{"dp", DisputeStatus::kOpen}}})
                  .empty());
  const ProviderState failed{{{"new", RefundStatus::kFailed, "expired_card"}}};
  EXPECT_EQ(compare_with_provider(record, failed).refunds.at(0).failure, "expired_card");
  record.refunds[0].status = RefundStatus::kPaidOutside;
  EXPECT_TRUE(compare_with_provider(record, failed).empty());
}

TEST(NextSync, OnlyOrdersWithSomethingToWaitForArePolled) {
  Record record = priced({{1000, 1}});
  take(record, {.all = true});
  EXPECT_EQ(next_sync_delay_ms(record, 30), 60'000);
  record.refunds[0].status = RefundStatus::kPending;
  EXPECT_EQ(next_sync_delay_ms(record, 30), 3'600'000);
  record.refunds[0].status = RefundStatus::kSucceeded;
  EXPECT_FALSE(next_sync_delay_ms(record, 0));
  record.order.state = orders::State::kExecuting;
  EXPECT_TRUE(next_sync_delay_ms(record, 0));
}

// Applies a random request, which may be too large, unless it is rejected.
void apply_random_request(Record& record, base::Random& random) {
  const std::string book_id = std::to_string(random.below(record.order.lines.size()));
  const auto quantity = static_cast<uint32_t>(1 + random.below(3));
  const uint64_t kind = random.below(7);
  if (kind == 0) {
    const auto planned = plan_shipment(record, {{{book_id, quantity}}});
    if (const auto* shipment = std::get_if<Shipment>(&planned))
      record.shipments.push_back(*shipment);
    return;
  }
  const auto amount_minor =
      static_cast<int64_t>(1 + random.below(static_cast<uint64_t>(record.order.total.minor)));
  const RefundRequest requests[] = {
      copies(book_id, quantity),        copies(book_id, quantity, true),
      copies(book_id, quantity, false), {.delivery = true},
      {.amount_minor = amount_minor},   {.amount_minor = 1 + amount_minor / 8, .book_id = book_id}};
  if (verdict(plan_refund(record, requests[kind - 1])) == "ok") take(record, requests[kind - 1]);
}

TEST(Plan, RandomSequencesNeverExceedTheOrderAndSumToItExactly) {
  base::SeededRandom random(38);
  const auto below = [&](uint64_t bound) { return static_cast<int32_t>(random.below(bound)); };
  for (int run = 0; run < 5'000; ++run) {
    std::vector<selling::TaxedLine> lines(1 + random.below(4));
    for (selling::TaxedLine& line : lines)
      line = {10 + below(3'000), static_cast<uint32_t>(1 + below(5)), 7'000 * below(4)};
    Record record = priced(lines, {0, below(9'000)}, below(900), below(2) == 0);
    const Part paid = balance_of(record).refundable;
    ASSERT_EQ(paid.gross_minor, record.order.total.minor);
    for (int step = 0; step < 12; ++step) {
      apply_random_request(record, random);
      const Balance balance = balance_of(record);
      ASSERT_LE(balance.refunded.gross_minor, paid.gross_minor) << run;
      for (size_t i = 0; i < lines.size(); ++i) {
        const LineBalance& line = balance.lines[i];
        ASSERT_LE(line.shipped + line.refunded_unshipped, lines[i].quantity) << run;
        ASSERT_LE(line.returned, line.shipped) << run;
        ASSERT_EQ(line.due_minor, 0) << run;
      }
    }
    if (verdict(plan_refund(record, {.all = true})) == "ok") take(record, {.all = true});
    ASSERT_EQ(balance_of(record).refunded, paid) << run;
  }
}

}  // namespace
}  // namespace bookstore::fulfilment
