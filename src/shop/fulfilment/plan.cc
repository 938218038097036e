#include "fulfilment/plan.h"

#include <algorithm>
#include <utility>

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

Rejection disputed(const Balance& balance) {
  if (balance.dispute_open)
    return {"order_disputed", "No parcel or money can be sent until the dispute is decided."};
  return {"order_disputed",
          absl::StrCat(balance.refundable.gross_minor > 0 ? "The cardholder has reported fraud."
                                                          : "All money has been returned.",
                       " Refund any unshipped books to end the order.")};
}

Rejection unknown_book(std::string pointer) {
  return invalid_field(std::move(pointer), "unknown_book", "The order does not contain this book.");
}

Rejection amount_too_large(const orders::Order& order, int64_t left_minor) {
  return invalid_field("/amount", "too_large",
                       "At most " + money::format_money({order.total.currency, left_minor}) +
                           " can still be refunded.");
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
    if (found == order.lines.end()) return unknown_book(pointer);
    const auto position = static_cast<size_t>(found - order.lines.begin());
    if (std::ranges::count(positions, position) > 0)
      return invalid_field(pointer, "duplicate", "Each book may be listed only once.");
    positions.push_back(position);
  }
  return positions;
}

// Returns `amount_minor` of `part`, with its tax. The amount must fit.
selling::Part share_of(selling::Part part, int64_t amount_minor) {
  return selling::refund_amount({&part, 1}, amount_minor).value_or(selling::Part());
}

selling::Part difference(const selling::Part& part, const selling::Part& other) {
  return {part.gross_minor - other.gross_minor, part.tax_minor - other.tax_minor};
}

selling::Part price_of_copies(LineBalance left, uint32_t copies) {
  const uint32_t copies_left = left.to_ship + left.returnable;
  if (!left.has_named_amount) return selling::refund_units(left.goods_left, copies, copies_left);
  // The amount may have been for just these copies, so the others keep their whole price.
  selling::Part paid{left.goods_paid_minor, 0};
  const selling::Part others = selling::refund_units(
      paid, copies_left - copies, copies_left + left.refunded_unshipped + left.returned);
  return share_of(left.goods_left,
                  std::max<int64_t>(0, left.goods_left.gross_minor - others.gross_minor));
}

void take_copies(const LineBalance& left, uint32_t unshipped, uint32_t returned, bool restock,
                 RefundPart& part) {
  part.unshipped = unshipped;
  part.returned = returned;
  part.restocked = restock ? unshipped + returned : 0;
  part.goods = price_of_copies(left, unshipped + returned);
}

// In the next three functions, `parts` is parallel to the order's lines.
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

// Adds to what `parts` take already, from all that is left in proportion.
MaybeRejection take_amount(const orders::Order& order, const Balance& balance, int64_t amount_minor,
                           std::vector<RefundPart>& parts) {
  std::vector<selling::Part> left(2 * parts.size());
  for (size_t i = 0; i < parts.size(); ++i) {
    left[i] = difference(balance.lines[i].goods_left, parts[i].goods);
    left[parts.size() + i] = difference(balance.lines[i].delivery_left, parts[i].delivery);
  }
  if (!selling::refund_amount(left, amount_minor))
    return amount_too_large(order, balance.refundable.gross_minor);
  for (size_t i = 0; i < parts.size(); ++i) {
    parts[i].goods = difference(balance.lines[i].goods_left, left[i]);
    parts[i].delivery = difference(balance.lines[i].delivery_left, left[parts.size() + i]);
  }
  return std::nullopt;
}

MaybeRejection take_amount_of_book(const orders::Order& order, const Balance& balance,
                                   const RefundRequest& request, std::vector<RefundPart>& parts) {
  const auto part = std::ranges::find(parts, request.book_id, &RefundPart::book_id);
  if (part == parts.end()) return unknown_book("/book_id");
  const selling::Part& left = balance.lines[static_cast<size_t>(part - parts.begin())].goods_left;
  if (request.amount_minor > left.gross_minor)
    return amount_too_large(order, std::min(left.gross_minor, balance.refundable.gross_minor));
  part->goods = share_of(left, request.amount_minor);
  return std::nullopt;
}

selling::Part sum_of_parts(const std::vector<RefundPart>& parts) {
  selling::Part sum;
  for (const RefundPart& part : parts) {
    sum.gross_minor += part.goods.gross_minor + part.delivery.gross_minor;
    sum.tax_minor += part.goods.tax_minor + part.delivery.tax_minor;
  }
  return sum;
}

bool takes_nothing(const RefundPart& part) {
  return part.unshipped + part.returned + part.goods.gross_minor + part.delivery.gross_minor == 0;
}

// Returns a refund without an attempt, with the parts from which the request takes copies or money.
// It has at least `amount_min_minor`.
Planned<Refund> take_parts(const Record& record, const RefundRequest& request,
                           int64_t amount_min_minor) {
  const orders::Order& order = record.order;
  const Balance balance = balance_of(record);
  std::vector<RefundPart> parts;
  for (size_t i = 0; i < order.lines.size(); ++i) {
    const LineBalance& left = balance.lines[i];
    RefundPart& part = parts.emplace_back(RefundPart{order.lines[i].book_id});
    if (request.all) {
      take_copies(left, left.to_ship, left.returnable, request.restock, part);
      part.goods = left.goods_left;  // Includes LineBalance::due_minor.
    }
    if (request.all || request.delivery) part.delivery = left.delivery_left;
  }
  MaybeRejection rejection = request.book_id.empty()
                                 ? take_lines(order, balance, request.lines, parts)
                                 : take_amount_of_book(order, balance, request, parts);
  const int64_t missing_minor = amount_min_minor - sum_of_parts(parts).gross_minor;
  if (!rejection && missing_minor > 0)
    rejection = take_amount(order, balance, missing_minor, parts);
  if (rejection) return *rejection;
  std::erase_if(parts, takes_nothing);
  if (parts.empty()) {
    return invalid_field(request.all ? "/all" : "/delivery", "nothing_left",
                         "Nothing of this is left to refund.");
  }
  // An order is anonymised only once, so it must not receive new free text.
  return Refund{.reason = record.anonymised ? "" : request.reason,
                .amount = sum_of_parts(parts),
                .status = RefundStatus::kSucceeded,
                .parts = parts,
                .names_book = !request.book_id.empty(),
                .net_of_disputes = balance.charged_back_minor > 0};
}

// Returns the amount of an unmatched refund.
Planned<int64_t> find_unmatched(const Record& record, const std::string& provider_refund_id) {
  const auto found = std::ranges::find(record.unmatched_refunds, provider_refund_id,
                                       &UnmatchedRefund::provider_refund_id);
  if (found != record.unmatched_refunds.end()) return found->amount_minor;
  return invalid_field("/provider_refund_id", "unknown", "The order has no such unmatched refund.");
}

Rejection amount_differs(const Record& record, int64_t unmatched_minor) {
  return invalid_field("/provider_refund_id", "amount_differs",
                       "The provider's refund has another amount: " +
                           money::format_money({record.order.total.currency, unmatched_minor}) +
                           ". Book it with that amount, which can name a book.");
}

// Takes an amount from the refund's parts in proportion, and returns it as parts without copies.
std::vector<RefundPart> reduce(Refund& refund, int64_t amount_minor) {
  std::vector<selling::Part> money;
  for (const RefundPart& part : refund.parts)
    money.insert(money.end(), {part.goods, part.delivery});
  selling::refund_amount(money, amount_minor);
  std::vector<RefundPart> taken;
  for (size_t i = 0; i < refund.parts.size(); ++i) {
    RefundPart& part = refund.parts[i];
    taken.push_back({.book_id = part.book_id,
                     .goods = difference(part.goods, money[2 * i]),
                     .delivery = difference(part.delivery, money[2 * i + 1])});
    part.goods = money[2 * i];
    part.delivery = money[2 * i + 1];
  }
  refund.amount = sum_of_parts(refund.parts);
  std::erase_if(taken, takes_nothing);
  return taken;
}

// Makes `amount_minor` of the refund a failed refund that lost disputes settle (RefundPlan).
RefundPlan separate_settled(Refund refund, int64_t amount_minor) {
  RefundPlan plan{std::move(refund)};
  if (amount_minor == 0) return plan;
  if (amount_minor < plan.refund.amount.gross_minor) {
    const std::vector<RefundPart> parts = reduce(plan.refund, amount_minor);
    plan.rest = Refund{.reason = plan.refund.reason,
                       .amount = sum_of_parts(parts),
                       .parts = parts,
                       .names_book = plan.refund.names_book};
  }
  Refund& settled = plan.rest ? *plan.rest : plan.refund;
  settled.status = RefundStatus::kFailed;
  settled.failure = "disputed";
  settled.net_of_disputes = false;
  return plan;
}

void start_attempt(Refund& refund, const std::string& assigned_refund_id = "") {
  refund.status = RefundStatus::kRequested;
  refund.failure.clear();
  refund.attempts.push_back({"", assigned_refund_id, refund.amount.gross_minor});
}

// Returns true if the provider is not known to have paid the refund. A requested attempt is not
// sent while the order has an unmatched refund (B4). An owner may mark a refund as paid outside
// after paying it in the provider's dashboard.
bool lacks_provider_refund(const Refund& refund) {
  if (refund.status == RefundStatus::kRequested)
    return refund.attempts.empty() || refund.attempts.back().assigned_refund_id.empty();
  return refund.status != RefundStatus::kPending && refund.status != RefundStatus::kSucceeded;
}

// Returns by how much each refund must be reduced so that `amount_minor` can be booked: first by
// what is owed, and only then by what was paid outside or by lost disputes.
std::vector<int64_t> reductions_for(const Record& record, int64_t amount_minor) {
  const Balance balance = balance_of(record);
  std::vector<int64_t> reductions(record.refunds.size());
  for (const bool owed : {true, false}) {
    const int64_t free_minor = owed ? balance.refundable.gross_minor : balance.unrefunded_minor;
    for (size_t i = 0; i < reductions.size() && amount_minor > free_minor; ++i) {
      const Refund& refund = record.refunds[i];
      // The provider may still pay all of an `unknown` refund (B3).
      if (!lacks_provider_refund(refund) || refund.status == RefundStatus::kUnknown) continue;
      const int64_t paid_minor = refund.status == RefundStatus::kPaidOutside
                                     ? refund.amount.gross_minor
                                     : balance.settled_minor[i];
      const int64_t taken_minor = std::min(
          amount_minor - free_minor, owed ? refund.amount.gross_minor - paid_minor : paid_minor);
      reductions[i] += taken_minor;
      amount_minor -= taken_minor;
    }
  }
  return reductions;
}

// Ends the refund's attempts.
void mark_paid_outside(Refund& refund) {
  refund.status = RefundStatus::kPaidOutside;
  refund.failure.clear();
}

struct Reductions {
  std::vector<Refund> refunds;  // Those that changed.
  int64_t overpaid_minor = 0;   // Taken from payments outside the provider.
};

// Applies reductions_for() to `record`.
Reductions reduce_refunds(Record& record, int64_t amount_minor) {
  const std::vector<int64_t> reductions = reductions_for(record, amount_minor);
  Reductions reduced;
  for (size_t i = 0; i < reductions.size(); ++i) {
    if (reductions[i] == 0) continue;
    Refund& refund = record.refunds[i];
    if (refund.status == RefundStatus::kPaidOutside && refund.net_of_disputes)
      reduced.overpaid_minor += reductions[i];
    reduce(refund, reductions[i]);
    if (refund.amount.gross_minor == 0) {
      mark_paid_outside(refund);
    } else if (refund.status == RefundStatus::kRequested) {
      start_attempt(refund);
    }
    reduced.refunds.push_back(refund);
  }
  return reduced;
}

// The money has left already, so no dispute blocks a booking.
Planned<RefundPlan> plan_booking(Record record, const RefundRequest& request) {
  const auto unmatched = find_unmatched(record, request.provider_refund_id);
  if (const auto* rejection = std::get_if<Rejection>(&unmatched)) return *rejection;
  const int64_t amount_minor = std::get<int64_t>(unmatched);
  if (request.amount_minor != 0 && request.amount_minor != amount_minor)
    return amount_differs(record, amount_minor);
  Reductions reduced = reduce_refunds(record, amount_minor);
  const auto taken = take_parts(record, request, amount_minor);
  if (const auto* rejection = std::get_if<Rejection>(&taken)) return *rejection;
  const Refund& refund = std::get<Refund>(taken);
  const int64_t missing_minor = refund.amount.gross_minor - amount_minor;
  if (missing_minor > balance_of(record).unassigned_minor)
    return amount_differs(record, amount_minor);
  RefundPlan plan = separate_settled(refund, missing_minor);
  start_attempt(plan.refund, request.provider_refund_id);
  plan.refund.overpaid_minor = reduced.overpaid_minor;
  plan.reduced = std::move(reduced.refunds);
  return plan;
}

void add_money(const RefundPart& added, std::vector<RefundPart>& parts) {
  const auto part = std::ranges::find(parts, added.book_id, &RefundPart::book_id);
  if (part == parts.end()) return parts.push_back(added);
  for (const auto kind : {&RefundPart::goods, &RefundPart::delivery}) {
    ((*part).*kind).gross_minor += (added.*kind).gross_minor;
    ((*part).*kind).tax_minor += (added.*kind).tax_minor;
  }
}

// A refund is never raised. Its money therefore moves to a new refund that has the provider's
// amount, and the excess is booked like an amount without a book.
Planned<RefundPlan> plan_larger_assignment(Record record, Refund assigned,
                                           const std::string& provider_refund_id,
                                           int64_t excess_minor) {
  Refund& stored = *std::ranges::find(record.refunds, assigned.id, &Refund::id);
  start_attempt(stored, provider_refund_id);  // It has a refund now, and cannot cover the excess.
  Reductions reduced = reduce_refunds(record, excess_minor);
  const auto taken = take_parts(record, {.reason = assigned.reason}, excess_minor);
  if (std::holds_alternative<Rejection>(taken))
    return amount_differs(record, assigned.amount.gross_minor + excess_minor);
  RefundPlan plan{.refund = std::get<Refund>(taken), .reduced = std::move(reduced.refunds)};
  for (const RefundPart& part : reduce(assigned, assigned.amount.gross_minor))
    add_money(part, plan.refund.parts);
  plan.refund.amount = sum_of_parts(plan.refund.parts);
  plan.refund.overpaid_minor = reduced.overpaid_minor;
  start_attempt(plan.refund, provider_refund_id);
  mark_paid_outside(assigned);
  plan.reduced.push_back(std::move(assigned));
  return plan;
}

// If the provider's refund has paid only a part, the rest becomes a refund of its own.
Planned<RefundPlan> plan_assignment(const Record& record, const Refund& refund,
                                    const std::string& provider_refund_id) {
  if (!lacks_provider_refund(refund))
    return refused("This refund already has a refund at the provider.");
  if (refund.amount.gross_minor == 0) return refused("This refund has no amount.");
  const auto unmatched = find_unmatched(record, provider_refund_id);
  if (const auto* rejection = std::get_if<Rejection>(&unmatched)) return *rejection;
  const int64_t rest_minor = refund.amount.gross_minor - std::get<int64_t>(unmatched);
  if (rest_minor < 0)
    return plan_larger_assignment(record, refund, provider_refund_id, -rest_minor);
  const int64_t paid_minor = settled_minor(record, refund);
  // A failed rest could be sent at once, while the provider may still pay an `unknown` refund (B3).
  if (rest_minor > paid_minor && refund.status == RefundStatus::kUnknown)
    return amount_differs(record, std::get<int64_t>(unmatched));
  RefundPlan plan = separate_settled(refund, rest_minor);
  if (plan.rest && rest_minor > paid_minor) {
    plan.rest->failure = refund.failure;
    plan.rest->net_of_disputes = refund.net_of_disputes;
    if (refund.status == RefundStatus::kPaidOutside) plan.rest->status = refund.status;
  }
  start_attempt(plan.refund, provider_refund_id);
  return plan;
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
  if (dispute_blocks_shipments(balance)) return disputed(balance);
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
                                         const selling::Settings& settings) {
  if (record.anonymised) return refused("The order's address has been erased.");
  if (!request.destination || request.destination == record.destination) return std::nullopt;
  if (std::ranges::none_of(balance_of(record).lines, &LineBalance::to_ship))
    return refused("Nothing is left to ship. To send a parcel again, void its shipment first.");
  const orders::Address& from = record.destination.address;
  const orders::Address& to = request.destination->address;
  const auto destination = [](const orders::Address& address) {
    return selling::Destination{address.country, address.region,
                                validation::bare_postal_code(address.country, address.postal_code)};
  };
  if (selling::have_same_charges(settings, destination(from), destination(to),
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
  if (!request.provider_refund_id.empty()) return plan_booking(record, request);
  const Balance balance = balance_of(record);
  const int64_t refundable_minor = balance.refundable.gross_minor;
  const bool takes_copies = request.all || !request.lines.empty();
  if (balance.dispute_open ||
      (balance.charged_back_minor > 0 && refundable_minor == 0 && !takes_copies))
    return disputed(balance);
  if (record.refunds.size() >= kRefundsMax && !request.all)
    return refused("The order has too many refunds. Refund all that is left.");
  const auto taken = take_parts(record, request, request.amount_minor);
  if (const auto* rejection = std::get_if<Rejection>(&taken)) return *rejection;

  const int64_t price_minor = std::get<Refund>(taken).amount.gross_minor;
  const bool was_disputed =
      request.disputed.value_or(takes_copies && price_minor == balance.unassigned_minor);
  if (!was_disputed && request.amount_minor > refundable_minor)
    return amount_too_large(record.order, refundable_minor);
  const int64_t paid_minor = was_disputed ? std::min(price_minor, balance.unassigned_minor)
                                          : std::max<int64_t>(0, price_minor - refundable_minor);
  RefundPlan plan = separate_settled(std::get<Refund>(taken), paid_minor);
  if (price_minor > paid_minor) start_attempt(plan.refund);
  return plan;
}

Planned<RefundPlan> plan_refund_action(const Record& record, const Refund& refund,
                                       const RefundAction& action, base::WallMs now_ms) {
  if (action.kind == RefundAction::Kind::kAssign)
    return plan_assignment(record, refund, action.provider_refund_id);
  const Balance balance = balance_of(record);
  const bool retries = action.kind == RefundAction::Kind::kRetry;
  if (retries && balance.dispute_open) return disputed(balance);
  if (is_charged_back(record, refund))
    return refused("A lost dispute has returned this money. Nothing of this refund is owed.");
  if (!retries && !record.unmatched_refunds.empty())
    return refused(
        "The provider lists a refund that may have paid this one. Assign or book it first.");
  if (retries && refund.attempts.size() >= kAttemptsPerRefundMax)
    return refused("This refund has had too many attempts. Pay it outside the provider.");
  if (auto rejection = check_unpaid(refund, action, now_ms)) return *rejection;
  RefundPlan plan = separate_settled(refund, settled_minor(record, refund));
  plan.refund.net_of_disputes = !retries || balance.charged_back_minor > 0;
  if (retries) {
    start_attempt(plan.refund);
  } else {
    mark_paid_outside(plan.refund);
  }
  return plan;
}

RefundPlan plan_failure_of_overpayment(Refund refund) {
  const int64_t overpaid_minor = std::exchange(refund.overpaid_minor, 0);
  RefundPlan plan = separate_settled(std::move(refund), overpaid_minor);
  Refund& paid = plan.rest ? *plan.rest : plan.refund;
  mark_paid_outside(paid);
  paid.net_of_disputes = true;
  return plan;
}

std::vector<RefundPlan> plan_dispute_reversal(const Record& before, const Record& after) {
  std::vector<RefundPlan> plans;
  for (Refund refund : before.refunds) {
    if (refund.status != RefundStatus::kPaidOutside) continue;
    const int64_t paid_minor = settled_minor(before, refund);
    if (settled_minor(after, refund) >= paid_minor) continue;
    refund.net_of_disputes = true;
    plans.push_back(separate_settled(std::move(refund), paid_minor));
  }
  return plans;
}

}  // namespace bookstore::fulfilment
