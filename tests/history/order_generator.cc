#include "tests/history/order_generator.h"

#include "base/status.h"
#include "checkout/validation/step_messages.h"
#include "orders/store.h"

namespace bookstore::history {
namespace {

constexpr base::DurationMs kTimeoutMs = 5'000;
constexpr int64_t kPriceMinor = 1'200;

static_assert(OrderGenerator::kLeaseMs < orders::kLeaseMaxMs);

std::string random_key(base::Random& random) {
  std::string key;
  while (key.size() < 32) key.push_back(static_cast<char>(random.next()));
  return key;
}

orders::Claim claim_of(const cli::Shopper& shopper, const std::string& book_id,
                       const base::Clock& clock, base::Random& random) {
  orders::Claim claim;
  claim.order_id = ids::make_order_id(clock, random);
  claim.key_hash = random_key(random);
  claim.fingerprint = random_key(random);
  claim.customer_key = random_key(random);
  claim.customer = {shopper.name, shopper.email};
  claim.billing_address = {shopper.street, "", shopper.city, "", shopper.postal_code,
                           shopper.country};
  claim.lines = {
      {book_id, "A book of the history", 1, kPriceMinor, "new", {.goods_minor = kPriceMinor}}};
  claim.total = {"EUR", kPriceMinor};
  claim.lease_ms = OrderGenerator::kLeaseMs;
  return claim;
}

}  // namespace

OrderGenerator::OrderGenerator(const platform::Endpoints& endpoints, const base::Clock& clock,
                               base::Random& random)
    : clock_(clock),
      random_(random),
      shop_(endpoints, clock),
      pool_({.conninfo = endpoints.database, .connections_max = 1}, clock),
      payment_({.peer = "payment", .addresses = {endpoints.grpc_address("payment")}}, clock,
               random) {}

absl::StatusOr<contracts::executor::SubmitRequest> OrderGenerator::make(
    base::WallMs accept_before_ms) {
  const base::Deadline deadline = base::Deadline::after(clock_, kTimeoutMs);
  const cli::Shopper shopper = cli::make_shopper(clock_, random_);
  BOOKSTORE_ASSIGN_OR_RETURN(const std::string book_id, shop_.pick_stocked_book());
  const orders::Claim claim = claim_of(shopper, book_id, clock_, random_);
  BOOKSTORE_ASSIGN_OR_RETURN(const std::string token, card_token(claim.order_id.value, shopper));
  orders::Store store(pool_);
  BOOKSTORE_ASSIGN_OR_RETURN(const orders::LeasedOrder held, store.claim(claim, deadline));
  contracts::executor::SubmitRequest submit =
      checkout::submit_request({.order_id = held.order_id.value,
                                .lines = claim.lines,
                                .total = claim.total,
                                .card_token = token,
                                .accept_before_ms = accept_before_ms});
  orders::Outcome outcome;
  outcome.order_id = held.order_id;
  outcome.attempt = held.attempt;
  outcome.to = orders::State::kAwaitingPayment;
  outcome.card_token = token;
  outcome.response = {202, "{}"};
  outcome.submit_bytes = submit.SerializeAsString();
  outcome.payment_timeout_ms = 60'000;
  outcome.needs_cleanup = false;  // No checker was called.
  BOOKSTORE_ASSIGN_OR_RETURN(const bool written, store.write_outcome(outcome, deadline));
  contracts::payment::AuthoriseRequest authorise;
  authorise.set_order_id(held.order_id.value);
  authorise.set_token(token);
  *authorise.mutable_amount() = submit.amount();
  BOOKSTORE_ASSIGN_OR_RETURN(
      const auto reply,
      payment_.call_and_wait(contracts::payment::kAuthorise, authorise, {.deadline = deadline}));
  if (reply.status() != contracts::payment::AUTHORISATION_STATUS_AUTHORISED)
    return absl::UnavailableError("the card of " + held.order_id.value + " is not authorised");
  BOOKSTORE_ASSIGN_OR_RETURN(const auto attempt,
                             store.end_payment_wait({.order_id = held.order_id,
                                                     .to = orders::State::kSubmitting,
                                                     .lease_ms = claim.lease_ms,
                                                     .submit_bytes = outcome.submit_bytes,
                                                     .accept_before_ms = accept_before_ms},
                                                    deadline));
  if (!written || !attempt)
    return absl::AbortedError("an orchestrator took over " + held.order_id.value);
  return submit;
}

absl::StatusOr<std::string> OrderGenerator::card_token(const std::string& order_id,
                                                       const cli::Shopper& shopper) {
  contracts::payment::TokeniseRequest request;
  request.mutable_order()->set_order_id(order_id);
  request.mutable_order()->set_attempt(1);
  request.set_number(shopper.card_number);
  request.set_expiry_month(12);
  request.set_expiry_year(static_cast<uint32_t>(shopper.expiry_year));
  request.set_cvc(shopper.cvc);
  request.set_holder_name(shopper.name);
  BOOKSTORE_ASSIGN_OR_RETURN(
      const auto reply,
      payment_.call_and_wait(contracts::payment::kTokenise, request,
                             {.deadline = base::Deadline::after(clock_, kTimeoutMs)}));
  if (reply.token().empty())
    return absl::UnknownError("the test card was declined: " + reply.decline_code());
  return reply.token();
}

}  // namespace bookstore::history
