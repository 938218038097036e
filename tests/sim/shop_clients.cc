// The clients of ShopSimulation: shoppers, processes that resubmit orders, and operators.
#include <algorithm>

#include "absl/strings/str_cat.h"
#include "tests/sim/shop.h"

namespace bookstore::sim {
namespace {

using order_executor::Submit;

constexpr base::DurationMs kAcceptMs = 20'000;
constexpr uint64_t kLeaseUs = 2 * kSecond;

}  // namespace

void ShopSimulation::generate_orders() {
  if (healed_) return;
  schedule(random_up_to(2 * conditions_.shopper_every_us), [this] { generate_orders(); });
  // A burst of orders, as at the start of a sale, makes the queue grow.
  const uint64_t orders = chance(conditions_.burst_percent) ? 20 + random_.below(60) : 1;
  constexpr const char* kTokens[] = {"good", "good", "good", "declined", "pending", "no_capture"};
  for (uint64_t i = 0; i < orders; ++i) create_order(kTokens[random_.below(std::size(kTokens))]);
}

ids::OrderId ShopSimulation::create_order(const char* card_token) {
  constexpr const char* kBooks[] = {"rare", "common", "common", "common"};
  const ids::OrderId id{absl::StrCat("order-", purchases_.size() + 1)};
  Submit order{id, {}, {"EUR", 500}, card_token};
  const auto quantity = static_cast<uint32_t>(1 + random_.below(2));
  order.lines.push_back({kBooks[random_.below(std::size(kBooks))], quantity});
  order.shipping_class = static_cast<orders::ShippingClass>(random_.below(3));
  database_.orders[id].row = {.id = id,
                              .state = orders::State::kSubmitting,
                              .book_ids = {order.lines[0].book_id},
                              .quantities = {quantity},
                              .amount = order.amount,
                              .card_token = order.card_token,
                              .shipping_class = order.shipping_class};
  purchases_[id] = {.submit = std::move(order), .created_us = now_us_};
  extend_deadline(id);
  submit(id);
  // Most cancellations follow the order immediately.
  if (chance(10))
    schedule(random_up_to(chance(70) ? 100 * kMs : 2 * kSecond), [this, id] { cancel(id); });
  // A late duplicate: another process took the order over, or the network delayed the request.
  if (chance(25)) schedule(random_up_to(kAcceptMs * kMs), [this, id] { deliver(id, false); });
  return id;
}

// Stores a new accept_before in the row. It is computed from the cluster time (T1).
void ShopSimulation::extend_deadline(const ids::OrderId& id) {
  purchases_.at(id).submit.accept_before_ms = database_.orders.at(id).accept_before_ms =
      wall_ms() + cluster_time_ahead_ms_ + kAcceptMs;
}

// Submits the order, and resends it every 500 ms until it has a result. After the lease, a takeover
// resends it for as long as its row is `submitting` (S6).
void ShopSimulation::submit(const ids::OrderId& id) {
  Purchase& purchase = purchases_.at(id);
  if (row_of(id).state != orders::State::kSubmitting) {
    if (purchase.result == ShopperResult::kNone) purchase.result = ShopperResult::kAccepted;
    return;
  }
  schedule(500 * kMs, [this, id] { submit(id); });
  const bool taken_over = now_us_ >= purchase.created_us + kLeaseUs;
  if ((taken_over || purchase.result == ShopperResult::kNone) && !chance(5))
    deliver(id, taken_over);
}

void ShopSimulation::deliver(const ids::OrderId& id, bool records_result) {
  const Purchase& purchase = purchases_.at(id);
  const bool ended = orders::terminal(row_of(id).state) ||
                     (purchase.latest && orders::terminal(purchase.latest->state));
  // A takeover first stores a later accept_before, unless the order has ended. Its Submit may also
  // be delayed for a long time.
  const bool extended = !ended && chance(20);
  if (extended) extend_deadline(id);
  schedule(random_up_to(extended && chance(50) ? kAcceptMs * kMs : 5 * kMs),
           [this, order = purchase.submit, records_result] {
             Node& node = pick_node();
             schedule(node, 0, [this, &node, order, records_result] {
               node.replica().submit(
                   order, false,
                   [this, &node, order, records_result](const auto& result) {
                     if (result.ok())
                       on_submit_result(node.replica().term(), order, *result, records_result);
                   },
                   now_ms());
               run_iteration(node);
             });
           });
}

void ShopSimulation::on_submit_result(uint64_t term, const Submit& order,
                                      const Replica::Submitted& result, bool records_result) {
  using SubmitOutcome = Replica::Outcome;
  Purchase& purchase = purchases_.at(order.id);
  const bool submitting = row_of(order.id).state == orders::State::kSubmitting;
  if (result.outcome == SubmitOutcome::kAccepted || result.outcome == SubmitOutcome::kDuplicate) {
    if (purchase.result == ShopperResult::kRejected) {
      report_violation(absl::StrCat(order.id.value, " was accepted after a final rejection"));
    }
    if (purchase.result == ShopperResult::kNone) purchase.result = ShopperResult::kAccepted;
    purchase.accepted_in = std::min(purchase.accepted_in, term);
    ++outcome_.acknowledged;
    const order_executor::OrderSummary& known = result.summary;
    if (records_result && submitting) write_row(order.id, known.state, known.reason, known.index);
  }
  // A Submit with a later accept_before may still be accepted.
  if (result.outcome != SubmitOutcome::kExpired || !submitting ||
      order.accept_before_ms != purchase.submit.accept_before_ms) {
    return;
  }
  // A log has lost this order. The real deadline is six times longer than the simulated one.
  if (purchase.replayed) return extend_deadline(order.id);
  if (purchase.result != ShopperResult::kNone) {
    report_violation(absl::StrCat(order.id.value, " expired after it was accepted"));
  }
  purchase.result = ShopperResult::kRejected;
  row_of(order.id).state = orders::State::kRejected;
}

void ShopSimulation::cancel(const ids::OrderId& id) {
  ++admin_requests_;
  Node& node = pick_node();
  schedule(node, random_up_to(5 * kMs), [this, &node, id] {
    node.replica().administer(
        order_executor::plan_cancel, id, [this, id, &node](const auto& result) {
          if (!result.ok() || result->outcome != Replica::AdminResult::Outcome::kDone) return;
          if (purchases_.at(id).replayed && node.replica().term() < newest_leader_term_) return;
          purchases_.at(id).result = ShopperResult::kCanceled;
        });
    run_iteration(node);
  });
}

// Retries or aborts orders that need attention, and occasionally aborts an executing order.
void ShopSimulation::run_operator() {
  if (healed_) return;
  schedule(random_up_to(2 * kSecond), [this] { run_operator(); });
  for (const auto& [id, purchase] : purchases_) {
    if (!purchase.latest) continue;
    const Row& row = *purchase.latest;
    if (row.state == orders::State::kNeedsAttention && chance(30)) {
      administer(chance(50) ? order_executor::plan_retry : order_executor::plan_abort, id);
    }
    if (row.state == orders::State::kExecuting && chance(10)) {
      administer(order_executor::plan_abort, id);
    }
  }
}

void ShopSimulation::administer(Replica::Planner plan, const ids::OrderId& id) {
  ++admin_requests_;
  Node& node = pick_node();
  schedule(node, random_up_to(5 * kMs), [this, &node, plan, id] {
    node.replica().administer(plan, id, [](const auto&) {});
    run_iteration(node);
  });
}

ShopSimulation::Node& ShopSimulation::pick_node() {
  if (random_.below(4) != 0) {
    for (auto& [id, node] : nodes_) {
      if (node.member != nullptr && !node.foreign && node.replica().leading()) return node;
    }
  }
  return random_member();
}

}  // namespace bookstore::sim
