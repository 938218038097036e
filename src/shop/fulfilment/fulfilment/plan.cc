#include "fulfilment/plan.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "fulfilment/record.h"
#include "validation/postal_code.h"

namespace bookstore::fulfilment {
namespace {

using MaybeRejection = std::optional<Rejection>;

Rejection invalid_field(std::string pointer, std::string_view code, std::string detail) {
  return {"validation_failed", std::move(detail), std::move(pointer), code};
}

Rejection refused(std::string detail) {
  return {"action_refused", std::move(detail)};
}

Rejection disputed() {
  return {"order_disputed",
          "No parcel or money can be sent. After a lost dispute, refund the unshipped books, which "
          "sends no money, and mark unpaid refunds as paid outside."};
}

Rejection too_many_copies(size_t index, uint32_t left, const char* what) {
  return invalid_field(absl::StrCat("/lines/", index, "/quantity"), "too_large",
                       absl::StrCat("Copies ", what, ": ", left, "."));
}

// Returns the position in the order of each requested line.
template <class Lines>
Planned<std::vector<size_t>> positions_of(const orders::Order& order, const Lines& lines) {
  std::vector<size_t> positions;
  for (const auto& line : lines) {
    const std::string pointer = absl::StrCat("/lines/", positions.size(), "/book_id");
    const auto found = std::ranges::find(order.lines, line.book_id, &orders::Line::book_id);
    if (found == order.lines.end())
      return invalid_field(pointer, "unknown_book", "The order does not contain this book.");
    const auto position = static_cast<size_t>(found - order.lines.begin());
    if (std::ranges::count(positions, position) > 0)
      return invalid_field(pointer, "duplicate", "Each book may be listed only once.");
    positions.push_back(position);
  }
  return positions;
}

void take_copies(LineBalance left, uint32_t unshipped, uint32_t returned, bool restock,
                 RefundPart& part) {
  part.unshipped = unshipped;
  part.returned = returned;
  part.restocked = restock ? unshipped + returned : 0;
  part.goods =
      shop::refund_units(left.goods_left, unshipped + returned, left.to_ship + left.returnable);
}

// In the next two functions, `parts` is parallel to the order's lines.
MaybeRejection take_lines(const orders::Order& order, const Balance& balance,
                          const std::vector<RefundLine>& lines, std::vector<RefundPart>& parts) {
  const auto positions = positions_of(order, lines);
  if (const auto* rejection = std::get_if<Rejection>(&positions)) return *rejection;
  for (size_t i = 0; i < lines.size(); ++i) {
    const RefundLine& line = lines[i];
    const size_t position = std::get<0>(positions)[i];
    const LineBalance& left = balance.lines[position];
    const uint32_t unshipped_max = line.returned == true ? 0 : left.to_ship;
    const uint32_t copies_max = unshipped_max + (line.returned == false ? 0 : left.returnable);
    if (line.quantity > copies_max) {
      return too_many_copies(i, copies_max,
                             !line.returned   ? "not yet refunded"
                             : *line.returned ? "shipped and not yet refunded"
                                              : "neither shipped nor refunded");
    }
    const uint32_t unshipped = std::min(line.quantity, unshipped_max);
    take_copies(left, unshipped, line.quantity - unshipped, line.restock, parts[position]);
  }
  return std::nullopt;
}

MaybeRejection take_amount(const orders::Order& order, const Balance& balance, int64_t amount_minor,
                           std::vector<RefundPart>& parts) {
  std::vector<shop::Part> before;
  before.reserve(balance.lines.size());
  for (const LineBalance& line : balance.lines) before.push_back(line.goods_left);
  for (const LineBalance& line : balance.lines) before.push_back(line.delivery_left);
  std::vector<shop::Part> after = before;
  if (!shop::refund_amount(after, amount_minor)) {
    const money::Money left{order.total.currency, balance.refundable.gross_minor};
    return invalid_field("/amount", "too_large",
                         "At most " + money::format_money(left) + " can still be refunded.");
  }
  const auto taken = [&](size_t i) {
    return shop::Part{before[i].gross_minor - after[i].gross_minor,
                      before[i].tax_minor - after[i].tax_minor};
  };
  for (size_t i = 0; i < parts.size(); ++i) {
    parts[i].goods = taken(i);
    parts[i].delivery = taken(parts.size() + i);
  }
  return std::nullopt;
}

// Returns the parts from which the request takes copies or money.
Planned<std::vector<RefundPart>> take_parts(const orders::Order& order, const Balance& balance,
                                            const RefundRequest& request) {
  std::vector<RefundPart> parts;
  for (size_t i = 0; i < order.lines.size(); ++i) {
    const LineBalance& left = balance.lines[i];
    RefundPart& part = parts.emplace_back(RefundPart{order.lines[i].book_id});
    if (request.all) {
      take_copies(left, left.to_ship, left.returnable, request.restock, part);
      part.goods = left.goods_left;  // Money outlasts the copies if a lost dispute is reversed.
    }
    if (request.all || request.delivery) part.delivery = left.delivery_left;
  }
  const MaybeRejection rejection = request.amount_minor != 0
                                       ? take_amount(order, balance, request.amount_minor, parts)
                                       : take_lines(order, balance, request.lines, parts);
  if (rejection) return *rejection;
  std::erase_if(parts, [](const RefundPart& part) {
    return part.unshipped + part.returned + part.goods.gross_minor + part.delivery.gross_minor == 0;
  });
  if (!parts.empty()) return parts;
  return invalid_field(request.all ? "/all" : "/delivery", "nothing_left",
                       "Nothing of this is left to refund.");
}

MaybeRejection check_assignment(const Record& record, const std::string& provider_refund_id,
                                int64_t amount_minor) {
  const auto found = std::ranges::find(record.unmatched_refunds, provider_refund_id,
                                       &UnmatchedRefund::provider_refund_id);
  if (found == record.unmatched_refunds.end())
    return invalid_field("/provider_refund_id", "unknown",
                         "The order has no such unmatched refund.");
  if (found->amount_minor == amount_minor) return std::nullopt;
  return invalid_field("/provider_refund_id", "amount_differs",
                       "The provider's refund has another amount: " +
                           money::format_money({record.order.total.currency, found->amount_minor}) +
                           ".");
}

shop::Part sum_of_parts(const std::vector<RefundPart>& parts) {
  shop::Part sum;
  for (const RefundPart& part : parts) {
    sum.gross_minor += part.goods.gross_minor + part.delivery.gross_minor;
    sum.tax_minor += part.goods.tax_minor + part.delivery.tax_minor;
  }
  return sum;
}

void start_attempt(Refund& refund, const std::string& assigned_refund_id = "") {
  refund.status = RefundStatus::kRequested;
  refund.failure.clear();
  refund.attempts.push_back({"", assigned_refund_id, refund.amount.gross_minor});
}

// A requested attempt is not sent while the order has an unmatched refund (B4).
bool is_blocked_or_unpaid(const Refund& refund) {
  if (refund.status == RefundStatus::kRequested)
    return refund.attempts.empty() || refund.attempts.back().assigned_refund_id.empty();
  return refund.status == RefundStatus::kFailed || refund.status == RefundStatus::kUnknown;
}

// Takes up to `excess_minor` from the unpaid refunds of `record`, and returns those that changed.
std::vector<Refund> reduce_unpaid_refunds(Record& record, int64_t excess_minor) {
  std::vector<Refund> reduced;
  for (Refund& refund : record.refunds) {
    // The provider may still pay an `unknown` refund, so it must not get a new attempt here (B3).
    if (excess_minor <= 0 || !is_blocked_or_unpaid(refund) ||
        refund.status == RefundStatus::kUnknown)
      continue;
    std::vector<shop::Part> money;
    for (const RefundPart& part : refund.parts)
      money.insert(money.end(), {part.goods, part.delivery});
    const int64_t taken_minor = std::min(excess_minor, refund.amount.gross_minor);
    shop::refund_amount(money, taken_minor);
    excess_minor -= taken_minor;
    for (size_t i = 0; i < refund.parts.size(); ++i) {
      refund.parts[i].goods = money[2 * i];
      refund.parts[i].delivery = money[2 * i + 1];
    }
    refund.amount = sum_of_parts(refund.parts);
    refund.status = RefundStatus::kPaidOutside;
    refund.failure.clear();
    if (refund.amount.gross_minor > 0) start_attempt(refund);
    reduced.push_back(refund);
  }
  return reduced;
}

// Includes the refunds that were made in the provider's dashboard and are not booked yet.
bool is_fully_refunded(const Record& record, const Balance& balance) {
  int64_t left_minor = balance.refundable.gross_minor;
  for (const UnmatchedRefund& unmatched : record.unmatched_refunds)
    left_minor -= unmatched.amount_minor;
  return left_minor <= 0;
}

MaybeRejection check_unpaid(const Refund& refund, const RefundAction& action, base::WallMs now_ms) {
  if (refund.status == RefundStatus::kFailed) return std::nullopt;
  if (refund.status != RefundStatus::kUnknown)
    return refused("Only a refund whose status is failed or unknown allows this.");
  const base::WallMs allowed_at_ms = refund.status_changed_at_ms + kUnknownWaitMs;
  if (now_ms < allowed_at_ms) {
    return refused("The provider may still pay this refund. Wait until " +
                   base::format_rfc3339(allowed_at_ms) + ".");
  }
  if (action.provider_listed) return std::nullopt;
  return Rejection{"action_refused", "The provider's refunds have not been listed.", "",
                   kCodeNotListed};
}

}  // namespace

std::optional<Rejection> check_version(const Record& record, int64_t version) {
  if (version == record.order.revision) return std::nullopt;
  return Rejection{
      "stale_version",
      absl::StrCat("The order now has version ", record.order.revision, ". Read it again."),
      "/version", "stale"};
}

Planned<Shipment> plan_shipment(const Record& record, const ShipmentRequest& request) {
  const Balance balance = balance_of(record);
  if (balance.disputed || balance.fraud_claimed) return disputed();
  if (record.anonymised) return refused("The order's address has been erased.");
  const auto positions = positions_of(record.order, request.lines);
  if (const auto* rejection = std::get_if<Rejection>(&positions)) return *rejection;
  for (size_t i = 0; i < request.lines.size(); ++i) {
    const uint32_t left = balance.lines[std::get<0>(positions)[i]].to_ship;
    if (request.lines[i].quantity > left) return too_many_copies(i, left, "left to ship");
  }
  if (!request.lines.empty() && record.shipments.size() >= kShipmentsMax)
    return refused("The order has too many shipments. Ship all that is left.");

  Shipment shipment{.carrier = request.carrier,
                    .tracking_number = request.tracking_number,
                    .tracking_url = request.tracking_url,
                    .lines = request.lines};
  for (size_t i = 0; request.lines.empty() && i < balance.lines.size(); ++i) {
    if (balance.lines[i].to_ship > 0)
      shipment.lines.push_back({record.order.lines[i].book_id, balance.lines[i].to_ship});
  }
  if (shipment.lines.empty())
    return invalid_field("/lines", "nothing_left", "Nothing is left to ship.");
  if (is_fully_refunded(record, balance))
    return refused("All money has been refunded. Refund the books too, which ends the order.");
  if (record.has_open_withdrawal()) return refused("Refund or close the withdrawal first.");
  return shipment;
}

std::optional<Rejection> check_void(const Record& record, const Shipment& shipment) {
  if (record.shipments.size() > kShipmentsMax)
    return refused("The order has too many shipments. Refund it instead.");
  const Balance balance = balance_of(record);
  for (size_t i = 0; i < balance.lines.size(); ++i) {
    const auto line =
        std::ranges::find(shipment.lines, record.order.lines[i].book_id, &ShipmentLine::book_id);
    if (line != shipment.lines.end() && line->quantity > balance.lines[i].returnable)
      return refused("Copies of this shipment have been refunded. Refund the others too.");
  }
  return std::nullopt;
}

std::optional<Rejection> check_recipient(const Record& record, const RecipientRequest& request,
                                         const shop::Settings& settings) {
  if (record.anonymised) return refused("The order's address has been erased.");
  if (!request.destination || request.destination == record.destination) return std::nullopt;
  if (std::ranges::none_of(balance_of(record).lines, &LineBalance::to_ship))
    return refused("Nothing is left to ship. To send a parcel again, void its shipment first.");
  const orders::Address& from = record.destination.address;
  const orders::Address& to = request.destination->address;
  const auto destination = [](const orders::Address& address) {
    return shop::Destination{address.country, address.region,
                             validation::bare_postal_code(address.country, address.postal_code)};
  };
  if (shop::have_same_charges(settings, destination(from), destination(to),
                              record.order.created_at_ms))
    return std::nullopt;
  return invalid_field(
      from.country != to.country ? "/shipping_address/country"
      : from.region != to.region ? "/shipping_address/region"
                                 : "/shipping_address/postal_code",
      "charges_differ",
      "This destination has another tax or delivery price. Refund the order, and ask the buyer to "
      "order again.");
}

bool can_withdraw(const Record& record) {
  return !record.shipments.empty() && has_copies_left(balance_of(record)) &&
         record.withdrawals.size() < kWithdrawalsMax;
}

bool repeats_withdrawal(const Record& record, std::string_view note) {
  if (!record.has_open_withdrawal()) return false;
  const Withdrawal& last = record.withdrawals.back();
  return last.note == note &&
         (record.refunds.empty() || record.refunds.back().created_at_ms < last.declared_at_ms);
}

Planned<RefundPlan> plan_refund(const Record& record, const RefundRequest& request) {
  Balance balance = balance_of(record);
  RefundPlan plan;
  if (!request.provider_refund_id.empty()) {
    if (auto rejection = check_assignment(record, request.provider_refund_id, request.amount_minor))
      return *rejection;
    Record after = record;
    plan.reduced =
        reduce_unpaid_refunds(after, request.amount_minor - balance.refundable.gross_minor);
    balance = balance_of(after);
  } else if (balance.dispute_lost && (request.all || !request.lines.empty())) {
    // The bank has returned the money, so the refund takes only copies (B5).
    for (LineBalance& line : balance.lines) line.goods_left = line.delivery_left = {};
  } else if (balance.disputed) {
    return disputed();
  } else if (record.refunds.size() >= kRefundsMax && !request.all) {
    return refused("The order has too many refunds. Refund all that is left.");
  }
  auto parts = take_parts(record.order, balance, request);
  if (const auto* rejection = std::get_if<Rejection>(&parts)) return *rejection;
  Refund& refund = plan.refund;
  // An order is anonymised only once, so it must not receive new free text.
  if (!record.anonymised) refund.reason = request.reason;
  refund.parts = std::get<0>(std::move(parts));
  refund.amount = sum_of_parts(refund.parts);
  refund.status = RefundStatus::kSucceeded;
  if (refund.amount.gross_minor > 0) start_attempt(refund, request.provider_refund_id);
  return plan;
}

Planned<Refund> plan_refund_action(const Record& record, Refund refund, const RefundAction& action,
                                   base::WallMs now_ms) {
  switch (action.kind) {
    case RefundAction::Kind::kAssign:
      if (!is_blocked_or_unpaid(refund))
        return refused("This refund already has a refund at the provider, or was paid outside.");
      if (auto rejection =
              check_assignment(record, action.provider_refund_id, refund.amount.gross_minor))
        return *rejection;
      start_attempt(refund, action.provider_refund_id);
      break;
    case RefundAction::Kind::kRetry:
      if (balance_of(record).disputed) return disputed();
      if (refund.attempts.size() >= kAttemptsPerRefundMax)
        return refused("This refund has had too many attempts. Pay it outside the provider.");
      if (auto rejection = check_unpaid(refund, action, now_ms)) return *rejection;
      start_attempt(refund);
      break;
    case RefundAction::Kind::kPaidOutside:
      if (auto rejection = check_unpaid(refund, action, now_ms)) return *rejection;
      refund.status = RefundStatus::kPaidOutside;
      refund.failure.clear();
      break;
  }
  return refund;
}

}  // namespace bookstore::fulfilment
