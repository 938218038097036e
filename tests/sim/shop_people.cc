// The clients of ShopSimulation: shoppers, processes that resubmit orders, and operators.
#include <algorithm>

#include "absl/strings/str_cat.h"
#include "tests/sim/shop.h"

namespace bookstore::sim {
namespace {

using order_executor::Submit;

constexpr base::DurationMs kAcceptMs = 20'000;

}  // namespace

void Shop::shop() {
  if (healed_) return;
  at(within(2 * conditions_.shopper_every_us), [this] { shop(); });
  // A burst of orders, as at the start of a sale, makes the queue grow.
  const uint64_t orders = chance(conditions_.sale_percent) ? 20 + random_.below(60) : 1;
  for (uint64_t i = 0; i < orders; ++i) buy();
}

void Shop::buy() {
  constexpr const char* kBooks[] = {"rare", "common", "common", "common"};
  constexpr const char* kTokens[] = {"good", "good", "good", "declined", "pending", "no_capture"};
  const base::OrderId id{absl::StrCat("order-", purchases_.size() + 1)};
  Submit order{id, {}, {"EUR", 500}, kTokens[random_.below(std::size(kTokens))]};
  const auto quantity = static_cast<uint32_t>(1 + random_.below(2));
  order.lines.push_back({kBooks[random_.below(std::size(kBooks))], quantity});
  order.shipping_class = static_cast<orders::ShippingClass>(random_.below(3));
  order.accept_before_ms = kShopOpens + now_ms() + kAcceptMs;
  purchases_[id] = {std::move(order)};
  submit(id);
  // Most cancellations follow the order immediately.
  if (chance(10)) at(within(chance(70) ? 100 * kMs : 2 * kSecond), [this, id] { cancel(id); });
  // A late duplicate: another process took the order over, or the network delayed the request.
  if (chance(25)) at(within(kAcceptMs * kMs), [this, id] { deliver(id); });
}

// Submits the order, and resends it every 500 ms until it has a result.
void Shop::submit(const base::OrderId& id) {
  if (purchases_.at(id).told != Told::kNothing) return;
  at(500 * kMs, [this, id] { submit(id); });
  if (!chance(5)) deliver(id);
}

void Shop::deliver(const base::OrderId& id) {
  Purchase& purchase = purchases_.at(id);
  const auto row = rows_.find(id);
  const bool over = purchase.told == Told::kRefused ||
                    (row != rows_.end() && orders::terminal(row->second.state));
  // A takeover first stores a later accept_before, unless the order has ended. Its Submit may also
  // be delayed for a long time.
  const bool taken_over = !over && chance(20);
  if (taken_over) purchase.submit.accept_before_ms = kShopOpens + now_ms() + kAcceptMs;
  at(within(taken_over && chance(50) ? kAcceptMs * kMs : 5 * kMs), [this, order = purchase.submit] {
    Node& node = somebody();
    at(node, 0, [this, &node, order] {
      node.replica->submit(
          order, false,
          [this, &node, order](const auto& answer) {
            if (answer.ok()) hear(node.replica->term(), order, *answer);
          },
          now_ms());
      turn(node);
    });
  });
}

void Shop::hear(uint64_t term, const Submit& order, const Replica::Submitted& answer) {
  using Heard = Replica::Outcome;
  Purchase& purchase = purchases_.at(order.id);
  if (answer.outcome == Heard::kAccepted || answer.outcome == Heard::kKnown) {
    if (purchase.told == Told::kRefused) {
      violated(absl::StrCat(order.id.value, " was accepted after a final rejection"));
    }
    if (purchase.told == Told::kNothing) purchase.told = Told::kAccepted;
    purchase.accepted_in = std::min(purchase.accepted_in, term);
    ++outcome_.acknowledged;
  }
  if (answer.outcome != Heard::kExpired || purchase.told != Told::kNothing) return;
  // The state machine eventually drops finished orders, so only the row shows whether the order was
  // accepted. A Submit with a later accept_before may also still be accepted.
  if (rows_.contains(order.id)) {
    purchase.told = Told::kAccepted;
  } else if (order.accept_before_ms == purchase.submit.accept_before_ms) {
    purchase.told = Told::kRefused;
  }
}

void Shop::cancel(const base::OrderId& id) {
  ++administered_;
  Node& node = somebody();
  at(node, within(5 * kMs), [this, &node, id] {
    node.replica->administer(order_executor::plan_cancel, id, [this, id](const auto& answer) {
      if (!answer.ok() || answer->outcome != Replica::AdminAnswer::Outcome::kDone) return;
      purchases_.at(id).told = Told::kCanceled;
    });
    turn(node);
  });
}

// Retries or aborts orders that need attention, and occasionally aborts an executing order.
void Shop::operate() {
  if (healed_) return;
  at(within(2 * kSecond), [this] { operate(); });
  for (const auto& [id, row] : rows_) {
    if (row.state == orders::State::kNeedsAttention && chance(30)) {
      administer(chance(50) ? order_executor::plan_retry : order_executor::plan_abort, id);
    }
    if (row.state == orders::State::kExecuting && chance(10)) {
      administer(order_executor::plan_abort, id);
    }
  }
}

void Shop::administer(Replica::Planner plan, const base::OrderId& id) {
  ++administered_;
  Node& node = somebody();
  at(node, within(5 * kMs), [this, &node, plan, id] {
    node.replica->administer(plan, id, [](const auto&) {});
    turn(node);
  });
}

Shop::Node& Shop::somebody() {
  if (random_.below(4) != 0) {
    for (auto& [id, node] : nodes_) {
      if (node.replica != nullptr && node.replica->leading()) return node;
    }
  }
  return nodes_.at(1 + random_.below(nodes_.size()));
}

}  // namespace bookstore::sim
