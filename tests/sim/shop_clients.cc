// The clients of ShopSimulation: shoppers, processes that resubmit orders, and operators.
#include <algorithm>

#include "absl/strings/str_cat.h"
#include "tests/sim/shop.h"

namespace bookstore::sim {
namespace {

using order_executor::Submit;

constexpr base::DurationMs kAcceptMs = 20'000;

}  // namespace

void ShopSimulation::generate_orders() {
  if (healed_) return;
  schedule(random_up_to(2 * conditions_.shopper_every_us), [this] { generate_orders(); });
  // A burst of orders, as at the start of a sale, makes the queue grow.
  const uint64_t orders = chance(conditions_.burst_percent) ? 20 + random_.below(60) : 1;
  for (uint64_t i = 0; i < orders; ++i) create_order();
}

void ShopSimulation::create_order() {
  constexpr const char* kBooks[] = {"rare", "common", "common", "common"};
  constexpr const char* kTokens[] = {"good", "good", "good", "declined", "pending", "no_capture"};
  const base::OrderId id{absl::StrCat("order-", purchases_.size() + 1)};
  Submit order{id, {}, {"EUR", 500}, kTokens[random_.below(std::size(kTokens))]};
  const auto quantity = static_cast<uint32_t>(1 + random_.below(2));
  order.lines.push_back({kBooks[random_.below(std::size(kBooks))], quantity});
  order.shipping_class = static_cast<orders::ShippingClass>(random_.below(3));
  order.accept_before_ms = kShopStartTimeMs + now_ms() + kAcceptMs;
  purchases_[id] = {std::move(order)};
  submit(id);
  // Most cancellations follow the order immediately.
  if (chance(10))
    schedule(random_up_to(chance(70) ? 100 * kMs : 2 * kSecond), [this, id] { cancel(id); });
  // A late duplicate: another process took the order over, or the network delayed the request.
  if (chance(25)) schedule(random_up_to(kAcceptMs * kMs), [this, id] { deliver(id); });
}

// Submits the order, and resends it every 500 ms until it has a result.
void ShopSimulation::submit(const base::OrderId& id) {
  if (purchases_.at(id).result != ShopperResult::kNone) return;
  schedule(500 * kMs, [this, id] { submit(id); });
  if (!chance(5)) deliver(id);
}

void ShopSimulation::deliver(const base::OrderId& id) {
  Purchase& purchase = purchases_.at(id);
  const auto row = rows_.find(id);
  const bool ended = purchase.result == ShopperResult::kRejected ||
                     (row != rows_.end() && orders::terminal(row->second.state));
  // A takeover first stores a later accept_before, unless the order has ended. Its Submit may also
  // be delayed for a long time.
  const bool taken_over = !ended && chance(20);
  if (taken_over) purchase.submit.accept_before_ms = kShopStartTimeMs + now_ms() + kAcceptMs;
  schedule(random_up_to(taken_over && chance(50) ? kAcceptMs * kMs : 5 * kMs),
           [this, order = purchase.submit] {
             Node& node = pick_node();
             schedule(node, 0, [this, &node, order] {
               node.replica->submit(
                   order, false,
                   [this, &node, order](const auto& result) {
                     if (result.ok()) on_submit_result(node.replica->term(), order, *result);
                   },
                   now_ms());
               run_iteration(node);
             });
           });
}

void ShopSimulation::on_submit_result(uint64_t term, const Submit& order,
                                      const Replica::Submitted& result) {
  using SubmitOutcome = Replica::Outcome;
  Purchase& purchase = purchases_.at(order.id);
  if (result.outcome == SubmitOutcome::kAccepted || result.outcome == SubmitOutcome::kDuplicate) {
    if (purchase.result == ShopperResult::kRejected) {
      report_violation(absl::StrCat(order.id.value, " was accepted after a final rejection"));
    }
    if (purchase.result == ShopperResult::kNone) purchase.result = ShopperResult::kAccepted;
    purchase.accepted_in = std::min(purchase.accepted_in, term);
    ++outcome_.acknowledged;
  }
  if (result.outcome != SubmitOutcome::kExpired || purchase.result != ShopperResult::kNone) return;
  // The state machine eventually drops finished orders, so only the row shows whether the order was
  // accepted. A Submit with a later accept_before may also still be accepted.
  if (rows_.contains(order.id)) {
    purchase.result = ShopperResult::kAccepted;
  } else if (order.accept_before_ms == purchase.submit.accept_before_ms) {
    purchase.result = ShopperResult::kRejected;
  }
}

void ShopSimulation::cancel(const base::OrderId& id) {
  ++admin_requests_;
  Node& node = pick_node();
  schedule(node, random_up_to(5 * kMs), [this, &node, id] {
    node.replica->administer(order_executor::plan_cancel, id, [this, id](const auto& result) {
      if (!result.ok() || result->outcome != Replica::AdminResult::Outcome::kDone) return;
      purchases_.at(id).result = ShopperResult::kCanceled;
    });
    run_iteration(node);
  });
}

// Retries or aborts orders that need attention, and occasionally aborts an executing order.
void ShopSimulation::run_operator() {
  if (healed_) return;
  schedule(random_up_to(2 * kSecond), [this] { run_operator(); });
  for (const auto& [id, row] : rows_) {
    if (row.state == orders::State::kNeedsAttention && chance(30)) {
      administer(chance(50) ? order_executor::plan_retry : order_executor::plan_abort, id);
    }
    if (row.state == orders::State::kExecuting && chance(10)) {
      administer(order_executor::plan_abort, id);
    }
  }
}

void ShopSimulation::administer(Replica::Planner plan, const base::OrderId& id) {
  ++admin_requests_;
  Node& node = pick_node();
  schedule(node, random_up_to(5 * kMs), [this, &node, plan, id] {
    node.replica->administer(plan, id, [](const auto&) {});
    run_iteration(node);
  });
}

ShopSimulation::Node& ShopSimulation::pick_node() {
  if (random_.below(4) != 0) {
    for (auto& [id, node] : nodes_) {
      if (node.replica != nullptr && node.replica->leading()) return node;
    }
  }
  return nodes_.at(1 + random_.below(nodes_.size()));
}

}  // namespace bookstore::sim
