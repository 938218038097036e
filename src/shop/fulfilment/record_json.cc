#include "fulfilment/record_json.h"

#include <algorithm>

#include "fulfilment/plan.h"
#include "fulfilment/record.h"
#include "json/encode.h"
#include "orders/line_json.h"

namespace bookstore::fulfilment {

BOOST_DESCRIBE_STRUCT(ShipmentLine, (), (book_id, quantity))

namespace {

template <class Items, class ToJson>
json::Array array_of(const Items& items, const ToJson& to_json) {
  json::Array array;
  for (const auto& item : items) array.push_back(to_json(item));
  return array;
}

json::Object refundable_json(const Record& record, const Balance& balance,
                             const selling::Part& left) {
  return money_json(record, std::min(left.gross_minor, balance.refundable.gross_minor));
}

json::Array lines_json(const Record& record, const Balance& balance) {
  json::Array lines;
  for (size_t i = 0; i < balance.lines.size(); ++i) {
    const orders::Line& line = record.order.lines[i];
    const LineBalance& left = balance.lines[i];
    json::Object object = orders::ordered_book_json(line);
    object.insert({{"quantity", line.quantity},
                   {"unit_price", money_json(record, line.unit_price_minor)},
                   {"shipped", left.shipped},
                   {"refunded_unshipped", left.refunded_unshipped},
                   {"returned", left.returned},
                   {"to_ship", left.to_ship},
                   {"returnable", left.returnable},
                   {"refundable", refundable_json(record, balance, left.goods_left)},
                   {"refund_due", money_json(record, left.due_minor)}});
    lines.push_back(std::move(object));
  }
  return lines;
}

json::Object shipment_json(const Shipment& shipment) {
  json::Object object = json::encode_object(shipment);
  object["lines"] = json::encode(shipment.lines);
  return object;
}

json::Array actions_json(const Record& record, const Refund& refund, base::WallMs now_ms) {
  using Kind = RefundAction::Kind;
  const auto allows = [&](Kind kind, const std::string& provider_refund_id = "") {
    return std::holds_alternative<RefundPlan>(plan_refund_action(
        record, refund, {kind, provider_refund_id, /*provider_listed=*/true}, now_ms));
  };
  json::Array actions;
  if (allows(Kind::kRetry)) actions.emplace_back("retry");
  if (allows(Kind::kPaidOutside)) actions.emplace_back("paid_outside");
  if (std::ranges::any_of(record.unmatched_refunds, [&](const UnmatchedRefund& unmatched) {
        return allows(Kind::kAssign, unmatched.provider_refund_id);
      }))
    actions.emplace_back("assign");
  return actions;
}

json::Object refund_json(const Record& record, const Refund& refund, base::WallMs now_ms) {
  json::Array lines;
  for (const RefundPart& part : refund.parts) {
    for (const bool returned : {false, true}) {
      const uint32_t quantity = returned ? part.returned : part.unshipped;
      if (quantity == 0) continue;
      lines.push_back(json::Object{{"book_id", part.book_id},
                                   {"quantity", quantity},
                                   {"returned", returned},
                                   {"restock", part.restocked > 0}});
    }
  }
  json::Object object{{"id", refund.id},
                      {"created_at", base::format_rfc3339(refund.created_at_ms)},
                      {"reason", refund.reason},
                      {"amount", money_json(record, refund.amount.gross_minor)},
                      {"tax", money_json(record, refund.amount.tax_minor)},
                      {"charged_back", money_json(record, settled_minor(record, refund))},
                      {"status", to_text(refund.status)},
                      {"lines", std::move(lines)},
                      {"actions", actions_json(record, refund, now_ms)}};
  if (refund.names_book) object["book_id"] = refund.parts.front().book_id;
  if (is_charged_back(record, refund)) {
    object["status"] = "charged_back";
  } else if (!refund.failure.empty()) {
    object["failure"] = refund.failure;
  }
  return object;
}

}  // namespace

json::Object money_json(const Record& record, int64_t amount_minor) {
  return {{"currency", record.order.total.currency}, {"minor", amount_minor}};
}

json::Object fulfilment_json(const Record& record, base::WallMs now_ms) {
  const Balance balance = balance_of(record);
  const int64_t all_settled_minor = balance.charged_back_minor - balance.unassigned_minor;
  json::Object object{
      {"order_id", record.order.id.value},
      {"version", record.order.revision},
      {"status", to_text(balance.status)},
      {"paid", money_json(record, record.order.total.minor - record.written_off_minor)},
      {"refunded", money_json(record, balance.refunded.gross_minor - all_settled_minor)},
      {"charged_back", money_json(record, balance.charged_back_minor)},
      {"refundable", money_json(record, balance.refundable.gross_minor)},
      {"delivery_refundable", refundable_json(record, balance, balance.delivery_left)}};
  if (record.hidden) object["trial"] = true;
  object["lines"] = lines_json(record, balance);
  object["shipments"] = array_of(record.shipments, shipment_json);
  object["refunds"] = array_of(
      record.refunds, [&](const Refund& refund) { return refund_json(record, refund, now_ms); });
  object["unmatched_refunds"] = array_of(record.unmatched_refunds, [&](const auto& unmatched) {
    return json::Object{{"id", unmatched.provider_refund_id},
                        {"amount", money_json(record, unmatched.amount_minor)}};
  });
  object["disputes"] = array_of(record.disputes, [&](const Dispute& dispute) {
    return json::Object{{"id", dispute.id},
                        {"status", to_text(dispute.status)},
                        {"reason", dispute.reason},
                        {"amount", money_json(record, dispute.amount_minor)}};
  });
  object["withdrawals"] = json::encode(record.withdrawals);
  return object;
}

}  // namespace bookstore::fulfilment
