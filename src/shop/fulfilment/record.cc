#include "fulfilment/record.h"

#include <algorithm>

#include "base/backoff.h"
#include "base/enum_names.h"

namespace bookstore::fulfilment {
namespace {

void add_part(selling::Part& sum, const selling::Part& part, int sign = 1) {
  sum.gross_minor += sign * part.gross_minor;
  sum.tax_minor += sign * part.tax_minor;
}

// Returns the goods of all lines, then their delivery shares.
std::vector<selling::Part> paid_parts(const Record& record) {
  const std::vector<orders::Line>& lines = record.order.lines;
  std::vector<selling::Part> parts(2 * lines.size());
  for (size_t i = 0; i < lines.size(); ++i) {
    const orders::LineParts& stored = lines[i].parts;
    parts[i] = {stored.goods_minor, stored.goods_tax_minor};
    parts[lines.size() + i] = {stored.delivery_minor, stored.delivery_tax_minor};
  }
  selling::refund_amount(parts, record.written_off_minor);
  return parts;
}

LineBalance line_balance(const Record& record, const orders::Line& line, selling::Part goods,
                         selling::Part delivery) {
  LineBalance balance{
      .goods_left = goods, .delivery_left = delivery, .goods_paid_minor = goods.gross_minor};
  for (const Shipment& shipment : record.shipments) {
    if (shipment.voided) continue;
    for (const ShipmentLine& shipped : shipment.lines) {
      if (shipped.book_id == line.book_id) balance.shipped += shipped.quantity;
    }
  }
  for (const Refund& refund : record.refunds) {
    for (const RefundPart& part : refund.parts) {
      if (part.book_id != line.book_id) continue;
      balance.refunded_unshipped += part.unshipped;
      balance.returned += part.returned;
      balance.has_named_amount |= refund.names_book;
      add_part(balance.goods_left, part.goods, -1);
      add_part(balance.delivery_left, part.delivery, -1);
    }
  }
  balance.to_ship = line.quantity - balance.shipped - balance.refunded_unshipped;
  balance.returnable = balance.shipped - balance.returned;
  if (const int64_t copies = int64_t{balance.to_ship} + balance.returnable;
      copies < line.quantity) {
    const int64_t copy_max_minor = (goods.gross_minor + line.quantity - 1) / line.quantity;
    balance.due_minor =
        std::max<int64_t>(0, balance.goods_left.gross_minor - copies * copy_max_minor);
  }
  return balance;
}

bool is_failed_or_unknown(RefundStatus status) {
  return status == RefundStatus::kFailed || status == RefundStatus::kUnknown;
}

// Divides the lost disputes among the refunds and the rest of the order (B5). The result is not
// stored, so the reversal of a dispute undoes it.
void settle_refunds(const Record& record, Balance& balance) {
  balance.settled_minor.resize(record.refunds.size());
  balance.unassigned_minor = balance.charged_back_minor;
  const auto settle = [&](bool (*has_status)(RefundStatus), bool net_of_disputes) {
    const int64_t reserved_minor = net_of_disputes ? balance.unrefunded_minor : 0;
    for (size_t i = 0; i < record.refunds.size(); ++i) {
      const Refund& refund = record.refunds[i];
      if (!has_status(refund.status) || refund.net_of_disputes != net_of_disputes) continue;
      balance.settled_minor[i] = std::max<int64_t>(
          0, std::min(balance.unassigned_minor - reserved_minor, refund.amount.gross_minor));
      balance.unassigned_minor -= balance.settled_minor[i];
    }
  };
  // Earlier versions had the owner mark a refund as paid outside if a lost dispute had paid it.
  settle([](RefundStatus status) { return status == RefundStatus::kPaidOutside; },
         /*net_of_disputes=*/false);
  settle(is_failed_or_unknown, /*net_of_disputes=*/false);
  // These are settled only as far as the buyer would otherwise receive more than the payment.
  settle(is_failed_or_unknown, /*net_of_disputes=*/true);
}

void deduct_lost_disputes(const Record& record, Balance& balance) {
  balance.unrefunded_minor = balance.refundable.gross_minor;
  settle_refunds(record, balance);
  if (balance.unassigned_minor > 0) {
    selling::refund_amount({&balance.refundable, 1},
                           std::min(balance.unassigned_minor, balance.unrefunded_minor));
  }
  int64_t left_minor = balance.refundable.gross_minor;
  for (LineBalance& line : balance.lines) {
    line.due_minor = std::min(line.due_minor, left_minor);
    left_minor -= line.due_minor;
  }
}

}  // namespace

std::string_view to_text(Status status) {
  constexpr std::string_view kNames[] = {"unshipped", "partly_shipped", "shipped", "canceled"};
  static_assert(base::names_match<Status>(kNames));
  return kNames[static_cast<size_t>(status)];
}

std::string_view to_text(RefundStatus status) {
  constexpr std::string_view kNames[] = {"requested", "unknown", "pending",
                                         "succeeded", "failed",  "paid_outside"};
  static_assert(base::names_match<RefundStatus>(kNames));
  return kNames[static_cast<size_t>(status)];
}

std::string_view to_text(DisputeStatus status) {
  constexpr std::string_view kNames[] = {"open", "inquiry", "won", "lost"};
  static_assert(base::names_match<DisputeStatus>(kNames));
  return kNames[static_cast<size_t>(status)];
}

Balance balance_of(const Record& record) {
  Balance balance;
  uint32_t to_ship = 0;
  const std::vector<orders::Line>& lines = record.order.lines;
  const std::vector<selling::Part> paid = paid_parts(record);
  for (size_t i = 0; i < lines.size(); ++i) {
    const LineBalance& left =
        balance.lines.emplace_back(line_balance(record, lines[i], paid[i], paid[lines.size() + i]));
    to_ship += left.to_ship;
    add_part(balance.refundable, left.goods_left);
    add_part(balance.refundable, left.delivery_left);
    add_part(balance.delivery_left, left.delivery_left);
  }
  for (const Refund& refund : record.refunds) add_part(balance.refunded, refund.amount);
  if (std::ranges::none_of(balance.lines, &LineBalance::shipped)) {
    balance.status = to_ship > 0 ? Status::kUnshipped : Status::kCanceled;
  } else {
    balance.status = to_ship > 0 ? Status::kPartlyShipped : Status::kShipped;
  }
  for (const Dispute& dispute : record.disputes) {
    if (dispute.status == DisputeStatus::kWon) continue;
    balance.dispute_open |= dispute.status == DisputeStatus::kOpen;
    balance.fraud_claimed |= dispute.reason == "fraudulent";
    if (dispute.status == DisputeStatus::kLost) balance.charged_back_minor += dispute.amount_minor;
  }
  deduct_lost_disputes(record, balance);
  return balance;
}

bool has_copies_left(const Balance& balance) {
  return std::ranges::any_of(
      balance.lines, [](const LineBalance& line) { return line.to_ship + line.returnable > 0; });
}

bool dispute_blocks_shipments(const Balance& balance) {
  return balance.dispute_open || balance.fraud_claimed ||
         (balance.charged_back_minor > 0 && balance.refundable.gross_minor == 0);
}

int64_t settled_minor(const Record& record, const Refund& refund) {
  if (record.disputes.empty()) return 0;
  const auto found = std::ranges::find(record.refunds, refund.id, &Refund::id);
  return balance_of(record).settled_minor.at(static_cast<size_t>(found - record.refunds.begin()));
}

bool is_charged_back(const Record& record, const Refund& refund) {
  return is_failed_or_unknown(refund.status) &&
         settled_minor(record, refund) == refund.amount.gross_minor;
}

bool is_paid(const Record& record, const Refund& refund) {
  return refund.status == RefundStatus::kSucceeded || refund.status == RefundStatus::kPaidOutside ||
         is_charged_back(record, refund);
}

namespace {

constexpr base::Backoff kSyncRetryBackoff{.initial_ms = 1'000, .max_ms = 60'000};
// Polling replaces webhooks that are lost or not configured.
constexpr base::Backoff kSyncPollBackoff{.initial_ms = 1'000, .max_ms = 3'600'000};

}  // namespace

ProviderChanges compare_with_provider(const Record& record, const ProviderState& state) {
  ProviderChanges changes;
  for (const Refund& refund : record.refunds) {
    if (refund.attempts.empty()) continue;
    const auto newest =
        std::ranges::find(state.attempts, refund.attempts.back().id, &AttemptState::attempt_id);
    if (newest == state.attempts.end() || newest->status <= refund.status) continue;
    Refund& changed = changes.refunds.emplace_back(refund);
    changed.status = newest->status;
    changed.failure = newest->status == RefundStatus::kFailed ? newest->failure : "";
  }
  if (!std::ranges::is_permutation(record.unmatched_refunds, state.unmatched))
    changes.unmatched = state.unmatched;
  for (const Dispute& dispute : state.disputes) {
    const auto known = std::ranges::find(record.disputes, dispute.id, &Dispute::id);
    if (known == record.disputes.end() ||
        (dispute.status == known->status
             ? dispute.amount_minor != known->amount_minor
             : !is_decided(known->status) || dispute.status == DisputeStatus::kWon))
      changes.disputes.push_back(dispute);
  }
  return changes;
}

std::optional<base::DurationMs> next_sync_delay_ms(const Record& record, int64_t tries) {
  if (record.order.state != orders::State::kCompleted) {
    if (orders::terminal(record.order.state)) return std::nullopt;
    return kSyncPollBackoff.delay_ms(tries);
  }
  const auto has_refund = [&](RefundStatus status) {
    return std::ranges::any_of(record.refunds, [&](const Refund& refund) {
      return refund.status == status && !is_charged_back(record, refund);
    });
  };
  const bool blocked = !record.unmatched_refunds.empty() || balance_of(record).dispute_open;
  if (has_refund(RefundStatus::kRequested) && !blocked) return sync_retry_delay_ms(tries);
  if (has_refund(RefundStatus::kRequested) || has_refund(RefundStatus::kUnknown) ||
      has_refund(RefundStatus::kPending) || !record.unmatched_refunds.empty() ||
      !std::ranges::all_of(record.disputes, is_decided, &Dispute::status))
    return kSyncPollBackoff.delay_ms(tries);
  return std::nullopt;
}

base::DurationMs sync_retry_delay_ms(int64_t tries) {
  return kSyncRetryBackoff.delay_ms(tries);
}

}  // namespace bookstore::fulfilment
