#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "base/clock.h"
#include "checkout/api/request.h"
#include "checkout/payment/card_facts.h"
#include "checkout/validation/step_graph.h"
#include "contracts/methods.h"
#include "money/money.h"
#include "orders/order.h"

// Builds the RPC request of each validation step of a checkout (step_graph.h) and converts its
// response to a StepResult. Also builds the Submit request that hands a validated order to the
// executor. Does no I/O.
namespace bookstore::checkout {

// Data collected from the step responses, to be stored with the outcome.
struct StepOutputs {
  std::string card_brand, card_last4, card_token;
  std::string fraud_verdict;  // approve, review or reject. Empty if there is no score.
  // Risk from 0 to 1.
  double fraud_score = 0;
  std::vector<std::string> fraud_reasons;
  std::string suggestions_json = "[]";
  std::string payment_host, payment_events;  // The payment service's vector clock host and events.
};

// The order data from which requests are built. The references must outlive this struct.
struct StepInput {
  const CheckoutRequest& request;
  const std::vector<orders::Line>& lines;
  const money::Money& total;
  std::string order_id;
  // Starts at 1 and increases each time a retry takes the order over.
  uint32_t attempt = 1;
  base::WallMs now_ms = 0;
  std::string customer_id = {};     // From the shopper's bearer token. Empty if anonymous.
  bool known_card = false;          // This e-mail address has completed an order with this card.
  const CardFacts* card = nullptr;  // Set if the request has a payment method instead of a card.
};

// In this and the following functions, `restart` counts how often the called service's steps were
// started again within `input.attempt` (StepGraph::restarts()). The pair (attempt, restart) is the
// epoch, by which a checker recognises calls from an earlier run.
contracts::common::OrderKey order_key(const StepInput& input, uint32_t restart);

contracts::verification::InitRequest verification_init(const StepInput& input, uint32_t restart);
contracts::verification::CheckCardRequest check_card(const StepInput& input, uint32_t restart);
contracts::suggestions::InitRequest suggestions_init(const StepInput& input, uint32_t restart);
contracts::payment::TokeniseRequest tokenise(const StepInput& input, uint32_t restart);
// `card` is an HMAC of the card number, of which fraud detection receives only the first six
// digits. `intent` identifies the purchase, so that fraud detection counts it once however often it
// is retried. It is an HMAC of the idempotency key and the number of earlier rejections under that
// key (idempotency/hmac_keys.h).
contracts::fraud::InitRequest fraud_init(const StepInput& input, uint32_t restart, std::string card,
                                         std::string intent, std::string client_ip);

// The data of a Submit, from a checkout or from a reviewed order's row. The references must outlive
// this struct.
struct SubmitInput {
  const std::string& order_id;
  const std::vector<orders::Line>& lines;
  const money::Money& total;
  const std::string& card_token;
  orders::ShippingClass shipping_class = orders::ShippingClass::kStandard;
  // The order's encoded vector clock.
  std::string clock;
  // Latest time at which the executor may accept the order, in cluster time.
  base::WallMs accept_before_ms = 0;
};
contracts::executor::SubmitRequest submit_request(const SubmitInput& input);

// Each read_*() function interprets one response and stores its data in `outputs`.
StepResult read_init(const contracts::verification::InitReply& reply, StepOutputs& outputs);
StepResult read_init(const contracts::fraud::InitReply& reply, StepOutputs& outputs);
StepResult read_init(const contracts::suggestions::InitReply& reply, StepOutputs& outputs);
StepResult read_card(const contracts::verification::CheckReply& reply, StepOutputs& outputs);
StepResult read_score(const contracts::fraud::OrderScore& reply, StepOutputs& outputs);
StepResult read_tokenise(const contracts::payment::TokeniseReply& reply, StepOutputs& outputs);
StepResult read_suggest(const contracts::suggestions::SuggestReply& reply, StepOutputs& outputs);
// Adds the vector clock events of a call to payment to `outputs`.
void read_payment_events(
    const google::protobuf::RepeatedPtrField<contracts::common::ClockEvent>& reply_events,
    StepOutputs& outputs);
// Interprets a failed call. Returns kLost, which restarts the service's steps, if the service no
// longer has the order (FAILED_PRECONDITION) or `has_other_instances`. In the second case another
// instance may be available, but it lacks the order's data, so the steps must start again from
// Init. Otherwise returns kUnavailable.
StepResult read_failure(const absl::Status& status, bool has_other_instances);

// Converts the executor's order state. Returns nullopt if the executor does not have the order.
std::optional<orders::State> state_of(contracts::executor::OrderState state);

void fill_address(const orders::Address& from, contracts::common::Address& to);

}  // namespace bookstore::checkout
