#include "checkout/checkout.h"

#include <algorithm>
#include <utility>

#include "base/check.h"
#include "base/status.h"
#include "checkout/idempotency/status_by_key.h"
#include "checkout/payment/register_method.h"
#include "checkout/quote.h"
#include "orders/cards/card_attempts.h"
#include "orders/history.h"
#include "postgres/error.h"
#include "telemetry/log.h"
#include "telemetry/throttle.h"
#include "telemetry/trace.h"

namespace bookstore::checkout {
namespace {

using orders::KeyAction;
using telemetry::Level;

// A request that loses this many compare-and-set races gets `in_progress` instead of looping.
constexpr int kRoundsMax = 3;

// Share of the request timeout reserved for storing the outcome.
constexpr base::DurationMs kCommitBudgetPercent = 35;

constexpr std::string_view kKeyFormatHint =
    "The key must be 16 to 255 printable characters and unique to this purchase, such as a UUID.";

// Runs `query`, which returns a StatusOr, in a child span of `parent`.
auto in_database_span(const telemetry::Span& parent, std::string_view name, const auto& query) {
  telemetry::Span span(parent.traceparent(), name, telemetry::SpanKind::kClient);
  span.set("db.system.name", "postgresql");
  auto result = query();
  if (!result.ok()) span.fail(absl::StatusCodeToString(result.status().code()));
  return result;
}

CopiesByBook available_copies(const KeyAndPrices& lookup) {
  CopiesByBook copies;
  for (const auto& [book_id, price] : lookup.prices) {
    if (price.available) copies[book_id] = *price.available;
  }
  return copies;
}

}  // namespace

Checkout::Checkout(Context& context, CheckoutRequest request, RequestContext request_context)
    : context_(context),
      services_(context.services),
      config_(context.config),
      request_(std::move(request)),
      span_(request_context.traceparent, "checkout"),
      request_context_(std::move(request_context)),
      deadline_(base::Deadline::after(services_.clock, config_.request_ms)),
      checks_deadline_(base::Deadline::at(deadline_.steady_ms() -
                                          config_.request_ms * kCommitBudgetPercent / 100)) {
  request_context_.traceparent = span_.traceparent();
}

Response Checkout::overloaded() {
  return finalize(error_response("overloaded"));
}

std::optional<Response> Checkout::run(ProviderWait wait_for_provider) {
  wait_for_provider_ = std::move(wait_for_provider);
  const telemetry::TraceScope trace(span_.traceparent());
  if (request_context_.idempotency_key.empty())
    return finalize(error_response("idempotency_key_missing"));
  if (!valid_idempotency_key(request_context_.idempotency_key) ||
      request_context_.idempotency_key.size() < kIdempotencyKeyMin) {
    return finalize(error_response("idempotency_key_invalid", std::string(kKeyFormatHint)));
  }
  if (!valid_recovery_secret(request_context_.recovery_secret, request_context_.idempotency_key))
    return finalize(error_response("recovery_secret_invalid", std::string(kRecoverySecretHint)));
  if (request_.payment_method.empty() &&
      config_.payment_provider != selling::PaymentProvider::kSandbox)
    return finalize(card_not_accepted());
  key_hash_ = context_.keys.idempotency(request_context_.idempotency_key);
  // The secret is part of the request's identity, because a replay returns the customer token and
  // the body has only facts that a receipt shows.
  fingerprint_ =
      context_.keys.fingerprint(request_.canonical_body + request_context_.recovery_secret);
  for (int round = 1; round <= kRoundsMax; ++round) {
    if (auto response = run_round(round == 1)) return finalize(*std::move(response));
    if (must_wait_for_) return std::nullopt;
    order_id_.clear();  // The order may no longer own the key.
    leased_ = false;
  }
  return finalize(error_response("in_progress"));
}

std::optional<Response> Checkout::run_round(bool first) {
  // Nearly every key is new, so the prices are fetched in the same round trip.
  absl::StatusOr<KeyAndPrices> found = in_database_span(span_, "look up key and prices", [&] {
    return context_.lookups.look_up({{key_hash_, fingerprint_}, book_ids_of(request_.items)},
                                    deadline_);
  });
  if (!found.ok()) return database_failed(found.status());
  std::optional<orders::KeyRecord>& record = found->key;
  const orders::KeyDecision key_decision =
      orders::decide_key(record ? std::optional(record->found) : std::nullopt);
  switch (key_decision.action) {
    case KeyAction::kReplay:
      return replay(*record);
    case KeyAction::kReused:
      order_id_ = record->order_id.value;  // The id alone shows only the status.
      return error_response("key_reused", "This key was already used for order " + order_id_ +
                                              ". Use a new Idempotency-Key for a new purchase.");
    case KeyAction::kPaymentInProgress:
      order_id_ = record->order_id.value;
      return error_response("payment_in_progress",
                            "Complete or cancel order " + order_id_ + " first.");
    case KeyAction::kLost:
      return lost_order_response(record->lost_order_id,
                                 telemetry::trace_id(request_context_.traceparent));
    case KeyAction::kTooManyTries:
      return error_response("too_many_tries",
                            "Check the order details and send them with a new Idempotency-Key.");
    case KeyAction::kInProgress:
      return in_progress(key_decision.retry_after_ms);
    case KeyAction::kNew:
    case KeyAction::kTryAgain:
    case KeyAction::kSupersede:
      // Never create an order after losing a race. This process may have been stalled for a long
      // time, and the shopper may have left.
      if (!first) return in_progress(orders::in_progress_retry_ms(config_.lease_ms));
      return create_order(*found, key_decision);
    case KeyAction::kRetake:
      break;
  }
  if (auto error = executor_error()) return error;
  if (too_late_to_write()) return error_response("overloaded");
  const auto leased =
      services_.orders.retake(record->order_id, record->attempt, config_.lease_ms, deadline_);
  if (!leased.ok()) return database_failed(leased.status());
  if (!leased->has_value()) return std::nullopt;
  count_taken_over(context_, (*leased)->order_id, (*leased)->attempt, "retry");
  if (!stock_ticket_)
    stock_ticket_ = context_.stock_queue.start(stock_request(available_copies(*found)));
  return process_order(**leased, record->found.rejections);
}

std::optional<Response> Checkout::create_order(const KeyAndPrices& lookup,
                                               const orders::KeyDecision& key_decision) {
  const CopiesByBook available = available_copies(lookup);
  auto priced = price_order(lookup, key_decision);
  if (auto* error = std::get_if<Response>(&priced)) return std::move(*error);
  if (too_late_to_write()) return error_response("overloaded");
  if (!stock_ticket_)
    stock_ticket_ = context_.stock_queue.try_start(stock_request(available), available);
  if (!stock_ticket_) {
    must_wait_for_ = stock_request(available);
    return std::nullopt;
  }
  const auto claimed = in_database_span(span_, "claim order", [&] {
    return services_.orders.claim(std::get<orders::Claim>(priced), deadline_);
  });
  if (orders::is_voucher_used_up(claimed.status())) return pricing_error(voucher_used_up_error());
  if (absl::IsAlreadyExists(claimed.status())) return std::nullopt;  // Lost the race for the key.
  if (!claimed.ok()) return database_failed(claimed.status());
  return process_order(*claimed, key_decision.rejections);
}

StockQueue::Request Checkout::stock_request(const CopiesByBook& available) const {
  CopiesByBook copies;
  for (const Item& item : request_.items) {
    if (available.contains(item.book_id)) copies[item.book_id] += item.quantity;
  }
  return {key_hash_, std::move(copies)};
}

void Checkout::wait_for_stock(std::function<void()> resume) {
  BOOKSTORE_CHECK(must_wait_for_.has_value());
  const StockQueue::Request request = *std::exchange(must_wait_for_, std::nullopt);
  const base::SteadyMs began_ms = services_.clock.steady_ms();
  auto on_start = [this, began_ms, resume = std::move(resume)](StockQueue::Ticket ticket) {
    stock_ticket_ = ticket;
    // Other clients could otherwise use up this request's time, and so block the sale.
    const base::DurationMs waited_ms = services_.clock.steady_ms() - began_ms;
    deadline_ = base::Deadline::at(deadline_.steady_ms() + waited_ms);
    checks_deadline_ = base::Deadline::at(checks_deadline_.steady_ms() + waited_ms);
    resume();
  };
  context_.stock_queue.enqueue(request, std::move(on_start));
}

void Checkout::release_stock_ticket() {
  if (!stock_ticket_) return;
  if (shown_order_.state == orders::State::kSubmitting ||
      shown_order_.state == orders::State::kAccepted)
    context_.stock_queue.submitted(*stock_ticket_, order_id_);
  else
    context_.stock_queue.finish(*stock_ticket_);
  stock_ticket_.reset();
}

// Validates and completes an order whose lease we hold. The lease outlasts the request's deadline.
std::optional<Response> Checkout::process_order(const orders::LeasedOrder& order,
                                                int32_t rejections) {
  order_id_ = order.order_id.value;
  leased_ = true;
  const auto recorder = std::make_shared<causality::Recorder>(config_.host);
  recorder->local("received");
  ValidationReport validation =
      validate({order, request_, request_context_, rejections, checks_deadline_, recorder});
  std::optional<Response> response = finish_order(order, validation, recorder);
  services_.histories.add({order_id_, order.attempt, recorder->host(), recorder->encode()});
  services_.histories.add({order_id_, order.attempt, std::move(validation.outputs.payment_host),
                           std::move(validation.outputs.payment_events)});
  return response;
}

std::optional<Response> Checkout::finish_order(
    const orders::LeasedOrder& order, const ValidationReport& validation,
    const std::shared_ptr<causality::Recorder>& recorder) {
  // accept_before is based on the executor's clock. Fetch its time unless the client already has a
  // sample.
  if (validation.result.passed() && !services_.executor.time_ms()) {
    services_.executor.status({.deadline = deadline_, .traceparent = request_context_.traceparent});
  }
  // The outcome must be durable before it is sent to the shopper or the card is authorised.
  CheckoutDecision decision = decide({.order = order,
                                      .validation = validation,
                                      .shipping_class = request_.shipping_class,
                                      .customer_token = customer_token(order.customer),
                                      .trace_id = telemetry::trace_id(request_context_.traceparent),
                                      .traceparent = request_context_.traceparent,
                                      .payment_timeout_ms = config_.payment_timeout_ms},
                                     *recorder);
  report_outcome(decision.outcome, validation.failure_reason);
  const absl::StatusOr<bool> won = in_database_span(span_, "store outcome", [&] {
    return services_.orders.write_outcome(decision.outcome, deadline_);
  });
  if (!won.ok()) {
    telemetry::Throttle("outcome_write_failed", "", 1'000, 10)
        .log(Level::kError, {{"order_id", order_id_}, {"error", base::describe(won.status())}});
    // If the write did not commit, the order stays `received` and its lease expires.
    return error_response(database_problem_code(won.status(), "outcome_unknown"));
  }
  if (!*won) return std::nullopt;
  context_.cleanup_trigger.add();
  if (decision.outcome.to == orders::State::kAwaitingPayment) {
    awaiting_order_ = {.order_id = order.order_id,
                       .revision = decision.order.revision,
                       .submit_bytes = std::move(decision.outcome.submit_bytes),
                       .clock = std::move(decision.outcome.clock),
                       .needs_review = decision.outcome.needs_review,
                       .calls = 1,
                       .wakeups = 1};
    shown_order_ = std::move(decision.order);
    customer_ = order.customer;
    if (decision.outcome.needs_review) release_stock_ticket();
  }
  return std::move(decision.response);
}

Response Checkout::respond_after_payment(const orders::PaymentDecision& progress) {
  awaiting_order_.reset();
  if (progress.to != orders::State::kAwaitingPayment) ++shown_order_.revision;
  if (progress.to == orders::State::kAccepted) ++shown_order_.revision;  // After `submitting`.
  shown_order_.state = progress.to;
  shown_order_.reason = progress.reason;
  return finalize(with_customer_token(order_response(shown_order_), customer_token(customer_)));
}

void Checkout::report_outcome(const orders::Outcome& outcome, const std::string& failure_reason) {
  if (outcome.reason == "card_invalid" || outcome.reason == "card_declined") {
    context_.decline_reports.report(order_id_);
  }
  for (const std::string& policy : outcome.policies) {
    telemetry::Throttle("policy_applied", policy, 1'000)
        .log(Level::kWarning,
             {{"policy", policy}, {"order_id", order_id_}, {"reason", failure_reason}});
  }
}

std::variant<orders::Claim, Response> Checkout::price_order(
    const KeyAndPrices& lookup, const orders::KeyDecision& key_decision) {
  const CartRequest cart = cart_request_of(request_);
  auto priced = price_with_current_settings(
      context_,
      {cart, request_context_.client_ip, services_.pool, deadline_, /*precedes_claim=*/true},
      lookup.prices);
  if (!priced.ok()) return database_failed(priced.status());
  if (auto* error = std::get_if<PricingError>(&*priced)) return pricing_error(std::move(*error));
  // Fail before creating an order or contacting the card provider if the executor cannot accept it.
  if (auto error = executor_error()) return *std::move(error);
  auto& order = std::get<PricedOrder>(*priced);
  orders::Claim claim;
  claim.order_id = ids::make_order_id(services_.clock, services_.random);
  claim.key_hash = key_hash_;
  claim.fingerprint = fingerprint_;
  claim.customer_key = context_.keys.customer(request_.customer.email);
  claim.customer_id = request_context_.customer_id.empty()
                          ? "cus_" + ids::make_ulid(services_.clock, services_.random)
                          : request_context_.customer_id;
  claim.recovery_hash =
      recovery_hash(request_context_.recovery_secret, request_context_.idempotency_key);
  claim.customer = request_.customer;
  claim.language = request_context_.language;
  claim.billing_address = request_.billing_address;
  claim.shipping_address = request_.shipping_address;
  claim.shipping_class = request_.shipping_class;
  claim.lines = std::move(order.lines);
  claim.total = std::move(order.total);
  claim.voucher_code = order.terms.voucher_code;
  claim.voucher_unlimited = order.voucher_unlimited;
  claim.terms = std::move(order.terms);
  claim.accounting = std::move(order.accounting);
  claim.lease_ms = config_.lease_ms;
  if (lookup.key) {
    claim.replaces = {lookup.key->order_id, lookup.key->attempt,
                      key_decision.action == KeyAction::kSupersede, key_decision.rejections};
  }
  return claim;
}

bool Checkout::too_late_to_write() const {
  return deadline_.remaining_ms(services_.clock) < config_.request_ms / 2;
}

std::optional<Response> Checkout::executor_error() {
  const std::string_view code = services_.executor.expected_rejection(
      {.deadline = deadline_, .traceparent = request_context_.traceparent});
  return code.empty() ? std::nullopt : std::optional(error_response(code));
}

Response Checkout::replay(const orders::KeyRecord& record) {
  // An order that waits for its payment or a review exists only in the database, not in the Raft
  // log, so confirm that it is durable.
  if (record.found.acknowledged) {
    const absl::Status durable = services_.orders.ensure_durable(record.order_id, deadline_);
    if (!durable.ok()) return database_failed(durable);
  }
  const absl::Status replayable = orders::check_replayable(record.order_id, record.response);
  if (!replayable.ok()) return database_failed(replayable);
  Response response =
      stored_response(record.response.status, record.response.body, record.order_id);
  if (record.response.status == 202 && record.found.state != orders::State::kAwaitingPayment) {
    auto order = services_.orders.read(record.order_id, deadline_);
    if (!order.ok()) return database_failed(order.status());
    // The row lags behind the log, and the first response may already have shown `accepted`.
    if (order->state == orders::State::kSubmitting) {
      const auto view = services_.executor.get_order(
          order->id.value, {.deadline = deadline_, .traceparent = request_context_.traceparent});
      if (view.ok() && state_of(view->state)) {
        order->state = orders::State::kAccepted;
        ++order->revision;
      }
    }
    response = order_response(*order);
  }
  response = with_customer_token(std::move(response), customer_token(record.customer));
  response.headers.emplace_back("Idempotency-Replayed", "true");
  replayed_ = true;
  return response;
}

// --- Responses -----------------------------------------------------------------------------------

Problem Checkout::problem(std::string_view code) const {
  return make_problem(code, order_id_, telemetry::trace_id(request_context_.traceparent));
}

Response Checkout::error_response(std::string_view code, std::string detail,
                                  base::DurationMs retry_after_ms) {
  if (code == "overloaded") context_.counters.shed.increment();
  if (code == "outcome_unknown") context_.counters.unknown.increment();
  Problem error = problem(code);
  error.detail = std::move(detail);
  error.retry_after_ms = std::max(error.retry_after_ms, retry_after_ms);
  return problem_response(error);
}

Response Checkout::pricing_error(PricingError error) const {
  return pricing_error_response(std::move(error),
                                telemetry::trace_id(request_context_.traceparent));
}

Response Checkout::in_progress(base::DurationMs retry_after_ms) {
  Problem waiting = problem("in_progress");
  waiting.retry_after_ms = retry_after_ms;
  return problem_response(waiting);
}

Response Checkout::database_failed(const absl::Status& status) {
  const std::string_view code = database_problem_code(status, "database_unavailable");
  if (code != "overloaded") {
    telemetry::Throttle("database_failed", "", 1'000)
        .log(Level::kError, {{"error", base::describe(status)}});
  }
  return error_response(code);
}

std::string Checkout::customer_token(const orders::OrderCustomer& customer) const {
  if (customer.id.empty()) return "";
  return context_.customer_tokens.issue(customer.id, customer.since_ms);
}

Response Checkout::finalize(Response response) {
  crypto::secure_zero(request_.card.number);
  crypto::secure_zero(request_.card.cvc);
  if (awaiting_order_) return response;  // respond_after_payment() ends the request.
  release_stock_ticket();
  span_.set(telemetry::kOrderIdAttribute, order_id_);
  span_.end();
  const Counters& counters = context_.counters;
  if (replayed_) {
    counters.replayed.increment();
  } else if (response.status == 503) {
    counters.unavailable.increment();
  } else if (!leased_) {
    counters.rejected_early.increment();
  } else if (response.status != 202 || shown_order_.state == orders::State::kRejected) {
    counters.rejected.increment();
  } else if (shown_order_.state == orders::State::kAccepted) {
    counters.accepted.increment();
  } else {
    (shown_order_.state == orders::State::kInReview ? counters.in_review
                                                    : counters.awaiting_payment)
        .increment();
  }
  return response;
}

// The methods of Checkout that decide whether a card may go to the payment provider.

namespace {

// Returns the report of a validation that could not start. The order is rejected without a verdict,
// so its key can be retried.
ValidationReport not_validated(std::string_view code, base::DurationMs retry_after_ms,
                               std::string reason) {
  return {.result = {.kind = ValidationResult::Kind::kUnavailable,
                     .code = std::string(code),
                     .retry_after_ms = retry_after_ms},
          .failure_reason = std::move(reason)};
}

}  // namespace

std::string_view Checkout::database_problem_code(const absl::Status& status,
                                                 std::string_view fallback) {
  if (postgres::disk_full(status)) return "disk_full";
  return absl::IsResourceExhausted(status) ? "overloaded" : fallback;
}

Response Checkout::card_not_accepted() {
  Problem error = problem("validation_failed");
  error.errors = {{"/card", "card_not_accepted",
                   "This shop does not accept card numbers. Send payment.method instead."}};
  return problem_response(error);
}

ValidationReport Checkout::validate(ValidationInput input) {
  if (request_.payment_method.empty()) return validate_within_card_budget(std::move(input));
  RegisteredMethod registered;
  wait_for_provider_([&] { registered = register_payment_method(context_, input); });
  if (!registered.card) return std::move(registered.report);
  input.card = &*registered.card;
  ValidationReport validation = validate_within_card_budget(std::move(input));
  StepOutputs& from_payment = registered.report.outputs;
  for (const auto output :
       {&StepOutputs::card_token, &StepOutputs::card_brand, &StepOutputs::card_last4,
        &StepOutputs::payment_host, &StepOutputs::payment_events})
    validation.outputs.*output = std::move(from_payment.*output);
  return validation;
}

ValidationReport Checkout::validate_within_card_budget(ValidationInput input) {
  using Kind = orders::CardDecision::Kind;
  const std::optional<base::IpAddress> network = client_network(request_context_.client_ip);
  if (!network) {
    context_.missing_addresses.record(request_context_.client_ip);
    return run_validation(context_, input);
  }
  const auto keys_of = [&](const auto& card) {
    return context_.keys.card_attempt(card, request_.customer.email,
                                      request_context_.idempotency_key, *network);
  };
  const auto decision = orders::reserve_card_attempt(
      services_.pool, input.order,
      input.card != nullptr ? keys_of(*input.card) : keys_of(request_.card.number),
      static_cast<size_t>(config_.unconfirmed_cards_max), checks_deadline_);
  if (!decision.ok()) {
    return not_validated(database_problem_code(decision.status(), "database_unavailable"), 0,
                         "card budget: " + base::describe(decision.status()));
  }
  if (!decision->allowed()) {
    context_.counters.over_card_budget.increment();
    return not_validated(decision->kind == Kind::kPending ? "cards_pending" : "too_many_cards",
                         decision->retry_after_ms, "the client's card budget is used up");
  }
  input.known_card = decision->kind == Kind::kKnown;
  ValidationReport validation = run_validation(context_, input);
  // A payment method goes to its issuer after the checkout, if the order has passed.
  const bool sent = input.card != nullptr ? validation.result.passed() : validation.card_sent;
  // If the release fails, the card only counts for longer than necessary.
  if (!sent) orders::release_card_attempt(services_.pool, input.order, deadline_).IgnoreError();
  return validation;
}

}  // namespace bookstore::checkout
