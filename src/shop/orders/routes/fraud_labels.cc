#include "orders/routes/fraud_labels.h"

#include <vector>

#include "base/status.h"
#include "checkout/validation/step_messages.h"
#include "orders/operator_view.h"

namespace bookstore::order_routes {
namespace {

using contracts::fraud::PutLabelsReply;
using contracts::fraud::PutLabelsRequest;

constexpr char kDisputeLabelAuthor[] = "payment dispute";

base::Deadline label_deadline(postgres::Pool& pool) {
  return base::Deadline::after(pool.clock(), api::kCommandTimeoutMs);
}

}  // namespace

absl::Status complete_labels(postgres::Pool& pool, const std::string& by,
                             PutLabelsRequest& request) {
  std::vector<std::string> order_ids;
  for (const auto& item : request.labels()) order_ids.push_back(item.label().order_id());
  BOOKSTORE_ASSIGN_OR_RETURN(const auto contacts,
                             orders::read_contacts(pool, order_ids, label_deadline(pool)));
  for (contracts::fraud::NewLabel& item : *request.mutable_labels()) {
    item.mutable_label()->set_recorded_by(by);
    const auto found = contacts.find(item.label().order_id());
    if (found == contacts.end()) continue;
    const orders::Contact& contact = found->second;
    item.set_customer_email(contact.email);
    checkout::fill_address(contact.billing_address, *item.mutable_billing_address());
    if (!contact.shipping_address) continue;
    checkout::fill_address(contact.shipping_address->address, *item.mutable_shipping_address());
    item.set_recipient_name(contact.shipping_address->name);
  }
  return absl::OkStatus();
}

absl::Status record_review_label(rpc::Client& fraud, const api::Call& call,
                                 const ids::OrderId& order_id, bool is_fraud,
                                 const std::string& by) {
  PutLabelsRequest request;
  contracts::fraud::Label& label = *request.add_labels()->mutable_label();
  label.set_order_id(order_id.value);
  label.set_fraud(is_fraud);
  label.set_source(contracts::fraud::LABEL_SOURCE_REVIEW);
  BOOKSTORE_RETURN_IF_ERROR(complete_labels(call.pool(), by, request));
  BOOKSTORE_ASSIGN_OR_RETURN(const PutLabelsReply reply,
                             fraud.call_and_wait(contracts::fraud::kPutLabels, request,
                                                 {.deadline = call.deadline(),
                                                  .traceparent = call.request().traceparent,
                                                  .idempotent = true}));
  if (reply.errors().empty()) return absl::OkStatus();
  return absl::FailedPreconditionError(reply.errors(0).message());
}

absl::Status update_dispute_label(rpc::Client& fraud, postgres::Pool& pool,
                                  const ids::OrderId& order_id, bool fraud_claimed) {
  const auto call = [&](const auto& method, const auto& request) {
    return fraud.call_and_wait(method, request, {.deadline = label_deadline(pool)});
  };
  contracts::fraud::GetAssessmentRequest query;
  query.set_order_id(order_id.value);
  BOOKSTORE_ASSIGN_OR_RETURN(const auto current, call(contracts::fraud::kGetAssessment, query));
  if (!fraud_claimed && current.label().recorded_by() == kDisputeLabelAuthor) {
    contracts::fraud::WithdrawLabelRequest withdrawal;
    withdrawal.set_order_id(order_id.value);
    return call(contracts::fraud::kWithdrawLabel, withdrawal).status();
  }
  if (!fraud_claimed || current.label().fraud()) return absl::OkStatus();
  PutLabelsRequest request;
  contracts::fraud::Label& label = *request.add_labels()->mutable_label();
  label.set_order_id(order_id.value);
  label.set_fraud(true);
  label.set_source(contracts::fraud::LABEL_SOURCE_CHARGEBACK);
  BOOKSTORE_RETURN_IF_ERROR(complete_labels(pool, kDisputeLabelAuthor, request));
  // An error in the reply means that the order is anonymised or too old, so a retry cannot help.
  return call(contracts::fraud::kPutLabels, request).status();
}

}  // namespace bookstore::order_routes
