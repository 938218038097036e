#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "base/clock.h"
#include "base/money.h"
#include "checkout/api/request.h"
#include "checkout/validation/step_graph.h"
#include "contracts/methods.h"
#include "orders/order.h"

// Builds the RPC request of each validation step and converts its response to a StepResult. Does no
// I/O.
namespace bookstore::checkout {

// Data collected from the step responses, to be stored with the outcome.
struct StepOutputs {
  std::string card_brand, card_last4, card_token;
  std::string fraud_verdict;  // approve, review or reject. Empty if there is no score.
  double fraud_score = 0;
  std::vector<std::string> fraud_reasons;
  std::string suggestions_json = "[]";
  std::string payment_host, payment_events;  // History from the payment service's responses.
};

// The order data from which requests are built. The references must outlive this struct.
struct StepInput {
  const CheckoutRequest& request;
  const std::vector<orders::Line>& lines;
  const base::Money& total;
  std::string order_id;
  uint32_t attempt = 1;
  base::WallMs now_ms = 0;
  std::string customer_id = {};  // From the customer token. Empty for an anonymous shopper.
};

contracts::common::OrderKey order_key(const StepInput& input, uint32_t restart);

contracts::verification::InitRequest verification_init(const StepInput& input, uint32_t restart);
contracts::verification::CheckCardRequest check_card(const StepInput& input, uint32_t restart);
contracts::suggestions::InitRequest suggestions_init(const StepInput& input, uint32_t restart);
contracts::payment::TokeniseRequest tokenise(const StepInput& input, uint32_t restart);
// `card` and `intent` are HMACs, so fraud detection never receives a full card number or an
// idempotency key.
contracts::fraud::InitRequest fraud_init(const StepInput& input, uint32_t restart, std::string card,
                                         std::string intent, std::string client_ip);

// The data of a Submit, from a checkout or from a reviewed order's row. The references must outlive
// this struct.
struct SubmitInput {
  const std::string& order_id;
  const std::vector<orders::Line>& lines;
  const base::Money& total;
  const std::string& card_token;
  orders::ShippingClass shipping_class = orders::ShippingClass::kStandard;
  std::string clock;
  base::WallMs accept_before_ms = 0;
};
contracts::executor::SubmitRequest submit_request(const SubmitInput& input);

// Each read_*() function interprets one response and stores its data in `outputs`.
StepResult read_init(const contracts::verification::InitReply& reply, StepOutputs& outputs);
StepResult read_init(const contracts::fraud::InitReply& reply, StepOutputs& outputs);
StepResult read_init(const contracts::suggestions::InitReply& reply, StepOutputs& outputs);
StepResult read_billing(const contracts::verification::CheckReply& reply, StepOutputs& outputs);
StepResult read_card(const contracts::verification::CheckReply& reply, StepOutputs& outputs);
StepResult read_score(const contracts::fraud::ScoreOrderReply& reply, StepOutputs& outputs);
StepResult read_tokenise(const contracts::payment::TokeniseReply& reply, StepOutputs& outputs);
StepResult read_suggest(const contracts::suggestions::SuggestReply& reply, StepOutputs& outputs);
// Interprets a failed call. If `has_other_instances`, the steps can restart on another instance.
StepResult read_failure(const absl::Status& status, bool has_other_instances);

// Converts the executor's order state. Returns nullopt if the executor does not have the order.
std::optional<orders::State> state_of(contracts::executor::OrderState state);

}  // namespace bookstore::checkout
