#include "checkout/checkout.h"

#include <algorithm>
#include <utility>

#include "base/status.h"
#include "checkout/api/problems.h"
#include "checkout/pricing.h"
#include "orders/history_writer.h"
#include "postgres/error.h"
#include "telemetry/log.h"
#include "telemetry/throttle.h"
#include "telemetry/trace.h"

namespace bookstore::checkout {
namespace {

using executor_client::SubmitResult;
using orders::KeyVerdict;
using telemetry::Level;

// A request that loses this many compare-and-set races gets `in_progress` instead of looping.
constexpr int kRoundsMax = 3;

// Share of the request timeout reserved for storing the outcome and for the Submit. It is long
// enough for a leader election.
constexpr base::DurationMs kConcludingPercent = 35;

constexpr std::string_view kKeyForm =
        "The key must be 16 to 255 printable characters and unique to this purchase, such as a UUID.";

std::vector<std::string> book_ids(const CheckoutRequest& request) {
  std::vector<std::string> ids;
  for (const Item& item : request.items) ids.push_back(item.book_id);
  return ids;
}

std::map<std::string, PriceTag> tags_of(std::map<std::string, catalogue::Price> prices) {
  std::map<std::string, PriceTag> tags;
  for (auto& [book_id, listed] : prices) {
    tags[book_id] = {std::move(listed.title), std::move(listed.price), listed.available};
  }
  return tags;
}

// Returns the problem code for a failed statement, or `fallback` if the error has no specific code.
std::string_view problem_of_database(const absl::Status& status, std::string_view otherwise) {
  if (postgres::disk_full(status)) return "disk_full";
  return absl::IsResourceExhausted(status) ? "overloaded" : otherwise;
}

}  // namespace

Checkout::Checkout(Shared& shared, CheckoutRequest request, RequestContext context)
    : shared_(shared),
      to_(shared.services),
      config_(shared.config),
      request_(std::move(request)),
      context_(std::move(context)),
      deadline_(base::Deadline::after(to_.clock, config_.request_ms)),
      checks_deadline_(base::Deadline::at(deadline_.steady_ms() -
                                          config_.request_ms * kConcludingPercent / 100)) {}

Answer Checkout::overloaded() {
  return finished(refuse("overloaded"));
}

Answer Checkout::run() {
  if (context_.idempotency_key.empty()) return finished(refuse("idempotency_key_missing"));
  if (!usable_idempotency_key(context_.idempotency_key)) {
    return finished(refuse("idempotency_key_invalid", std::string(kKeyForm)));
  }
  key_ = shared_.keys.idempotency(context_.idempotency_key, request_.customer.email);
  fingerprint_ = shared_.keys.fingerprint(request_.canonical_body);
  for (int round = 1; round <= kRoundsMax; ++round) {
    if (auto answer = attempt(round == 1)) return finished(*std::move(answer));
    order_id_.clear();  // The order may no longer own the key.
    held_ = false;
  }
  return finished(refuse("in_progress"));
}

std::optional<Answer> Checkout::attempt(bool first) {
  // Nearly every key is new, so the prices are fetched in the same round trip.
  absl::StatusOr<Lookup> seen =
      shared_.lookups.look_up({{key_, fingerprint_}, book_ids(request_)}, deadline_);
  if (!seen.ok()) return database_failed(seen.status());
  const std::optional<orders::KeyRecord>& used = seen->key;
  const orders::KeyDecision known =
      orders::decide_key(used ? std::optional(used->found) : std::nullopt);
  int32_t refusals = known.refusals;
  absl::StatusOr<std::optional<orders::Held>> held;
  switch (known.verdict) {
    case KeyVerdict::kReplay:
      return replay(*used);
    case KeyVerdict::kReused:
      order_id_ = used->order_id.value;  // Lets the client show what was bought.
      return refuse("key_reused", "This key was already used for order " + order_id_ +
                                      ". Use a new Idempotency-Key for a new purchase.");
    case KeyVerdict::kTooManyTries:
      return refuse("too_many_tries",
                    "Check the order details and send them with a new Idempotency-Key.");
    case KeyVerdict::kInProgress:
      return in_progress(known.retry_after_ms);
    case KeyVerdict::kAskExecutor:
      return finish_submitting(*used);
    case KeyVerdict::kRetake:
      held = to_.orders.retake(used->order_id, used->attempt, config_.lease_ms, deadline_);
      if (held.ok() && *held)
        count_taken_over(shared_, (*held)->order_id, (*held)->attempt, "retry");
      refusals = used->found.refusals;
      break;
    case KeyVerdict::kNew:
    case KeyVerdict::kTryAgain:
    case KeyVerdict::kSupersede: {
      // Never create an order after losing a race. This process may have been stalled for a long
      // time, and the shopper may have left.
      if (!first) return in_progress(orders::ask_again_ms(config_.lease_ms));
      auto priced = price_order(*std::move(seen), known);
      if (auto* refusal = std::get_if<Answer>(&priced)) return std::move(*refusal);
      auto claimed = to_.orders.claim(std::get<orders::Claim>(priced), deadline_);
      // Lost the race for the key.
      if (absl::IsAlreadyExists(claimed.status())) return std::nullopt;
      held = std::move(claimed);
    }
  }
  if (!held.ok()) return database_failed(held.status());
  if (!held->has_value()) return std::nullopt;
  return work_on(**held, refusals);
}

// Validates and completes an order whose lease we hold. The lease outlasts the request's deadline.
std::optional<Answer> Checkout::work_on(const orders::Held& order, int32_t refusals) {
  order_id_ = order.order_id.value;
  held_ = true;
  const auto recorder = std::make_shared<causality::Recorder>(config_.host);
  recorder->local("received");
  Checked checked =
      check(shared_, {order, request_, context_, refusals, checks_deadline_, recorder});
  std::optional<Answer> answer = conclude(order, checked, recorder);
  to_.histories.add({order_id_, order.attempt, recorder->host(), recorder->encode()});
  to_.histories.add({order_id_, order.attempt, std::move(checked.facts.payment_host),
                     std::move(checked.facts.payment_events)});
  return answer;
}

std::optional<Answer> Checkout::conclude(const orders::Held& order, const Checked& checked,
                                         const std::shared_ptr<causality::Recorder>& recorder) {
  // accept_before is based on the executor's clock. Fetch its time unless the client already has a
  // sample.
  if (checked.result.kind == PlanResult::Kind::kAccept && !to_.executor.time_ms()) {
    to_.executor.status({.deadline = deadline_, .traceparent = context_.traceparent});
  }
  // The outcome must be durable before it is sent to the shopper or the executor.
  Decided decided = decide({.order = order,
                            .checked = checked,
                            .shipping_class = request_.shipping_class,
                            .accept_before_ms = shared_.accept_before_ms(),
                            .customer_token = customer_token(order.customer),
                            .trace_id = telemetry::trace_id(context_.traceparent)},
                           *recorder);
  tell(decided.outcome, checked.silence);
  const absl::StatusOr<bool> won = to_.orders.write_outcome(decided.outcome, deadline_);
  if (!won.ok()) {
    telemetry::Throttle("outcome_write_failed", "", 1'000, 10)
        .log(Level::kError, {{"order_id", order_id_}, {"error", base::describe(won.status())}});
    // If the write did not commit, the order stays `received` and its lease expires.
    return refuse(problem_of_database(won.status(), "outcome_unknown"));
  }
  if (!*won) return std::nullopt;
  shared_.outcomes.add();
  in_review_ = decided.outcome.to == orders::State::kInReview;
  if (decided.outcome.to != orders::State::kSubmitting) return std::move(decided.answer);

  // Return 202 only once the order is in the executor's log. The projection updates the row later.
  // Until then, a retry that finds the row `submitting` queries the executor.
  const SubmitResult result =
      submit(shared_, decided.submit, order.attempt, recorder, deadline_, context_.traceparent);
  return answer_submitted(result, order.attempt, /*only_try=*/true, std::move(decided.answer));
}

// Handles a retry that finds the order `submitting`: the outcome is durable, but the executor may
// or may not have the order.
std::optional<Answer> Checkout::finish_submitting(const orders::KeyRecord& used) {
  using orders::ExecutorSays;
  using orders::SubmittingVerdict;
  order_id_ = used.order_id.value;
  const auto view = to_.executor.get_order(
      order_id_, {.deadline = deadline_.at_most(to_.clock, config_.executor_lookup_ms),
                  .traceparent = context_.traceparent});
  ExecutorSays says = ExecutorSays::kUnreachable;
  if (view.ok()) says = state_of(view->state) ? ExecutorSays::kKnown : ExecutorSays::kUnknown;
  switch (orders::decide_submitting(says, used.found.lease_left_ms)) {
    case SubmittingVerdict::kReplay:
      return replay(used);
    case SubmittingVerdict::kOutcomeUnknown:
      return refuse("outcome_unknown");
    case SubmittingVerdict::kInProgress:
      return in_progress(orders::ask_again_ms(used.found.lease_left_ms));
    case SubmittingVerdict::kTakeOver:
      break;
  }
  const auto taken = to_.orders.take_over(used.order_id, used.attempt, config_.lease_ms,
                                          shared_.accept_before_ms(), deadline_);
  if (!taken.ok()) return database_failed(taken.status());
  if (!taken->has_value()) return std::nullopt;
  const orders::TakenOver& order = **taken;
  held_ = true;
  count_taken_over(shared_, order.order_id, order.attempt, "retry");
  const SubmittedAgain submitted = submit_again(shared_, order, deadline_, context_.traceparent);
  Answer promised =
      with_customer_token(stored_answer(order.answer.status, order.answer.body, order.order_id),
                          customer_token(order.customer));
  promised.headers.emplace_back("Idempotency-Replayed", "true");
  return answer_submitted(submitted.result, order.attempt, /*only_try=*/false, std::move(promised));
}

std::optional<Answer> Checkout::answer_submitted(const SubmitResult& result, int32_t attempt,
                                                 bool only_try, Answer promised) {
  if (result.kind == SubmitResult::Kind::kUnknown) return refuse("outcome_unknown");
  if (result.kind != SubmitResult::Kind::kRefused) return promised;
  // After a takeover, an earlier Submit may still arrive, so only expiry may reject the order.
  // After any other error it is submitted again later.
  if (!only_try && result.refusal != orders::kReasonExpired) return refuse("outcome_unknown");
  Answer refusal = refuse(result.refusal, /*detail=*/"", result.retry_after_ms);
  const std::string_view reason =
      result.refusal == "disk_full" ? orders::kReasonUnavailable : result.refusal;
  const auto recorded = to_.orders.reject_submitting({order_id_}, attempt, reason,
                                                     {refusal.status, refusal.body}, deadline_);
  if (!recorded.ok()) return refuse("outcome_unknown");
  if (!*recorded) return std::nullopt;
  return refusal;
}

void Checkout::tell(const orders::Outcome& outcome, const std::string& silence) {
  if (outcome.reason == "card_invalid" || outcome.reason == "card_declined") {
    shared_.decline_reports.report(order_id_);
  }
  for (const std::string& policy : outcome.policies) {
    telemetry::Throttle("policy_applied", policy, 1'000)
        .log(Level::kWarning, {{"policy", policy}, {"order_id", order_id_}, {"reason", silence}});
  }
}

std::variant<orders::Claim, Answer> Checkout::price_order(Lookup lookup,
                                                          const orders::KeyDecision& known) {
  if (!key_.unguessable) return refuse("idempotency_key_invalid", std::string(kKeyForm));
  auto priced = price(request_, tags_of(std::move(lookup.prices)));
  if (auto* unpriced = std::get_if<Unpriced>(&priced)) {
    Problem refusal = problem(unpriced->code);
    refusal.errors = std::move(unpriced->errors);
    return problem_answer(refusal);
  }
  // Fail before creating an order or contacting the card provider if the executor cannot accept it.
  if (to_.executor.disk_full()) return refuse("disk_full");
  auto& [lines, total] = std::get<Priced>(priced);
  orders::Claim claim;
  claim.order_id = base::make_order_id(to_.clock, to_.random);
  claim.key = key_;
  claim.fingerprint = fingerprint_;
  claim.customer_key = shared_.keys.customer(request_.customer.email);
  claim.customer_id = context_.customer_id.empty() ? "cus_" + base::make_ulid(to_.clock, to_.random)
                                                   : context_.customer_id;
  claim.customer = request_.customer;
  claim.billing_address = request_.billing_address;
  claim.shipping_address = request_.shipping_address;
  claim.shipping_class = request_.shipping_class;
  claim.lines = std::move(lines);
  claim.total = std::move(total);
  claim.lease_ms = config_.lease_ms;
  if (lookup.key) {
    claim.replaces = {lookup.key->order_id, lookup.key->attempt,
                      known.verdict == KeyVerdict::kSupersede, known.refusals};
  }
  return claim;
}

Answer Checkout::replay(const orders::KeyRecord& used) {
  // An order in review exists only in the database, not in the Raft log, so confirm that it is
  // durable.
  if (used.found.was_in_review) {
    const absl::Status sure = to_.orders.make_sure(used.order_id, deadline_);
    if (!sure.ok()) return database_failed(sure);
  }
  Answer answer = stored_answer(used.answer.status, used.answer.body, used.order_id);
  if (used.answer_is_old && used.answer.status == 202) {
    // After a day the stored response is out of date. Return the order's current state instead.
    const auto order = to_.orders.read(used.order_id, deadline_);
    if (!order.ok()) return database_failed(order.status());
    answer = order_answer(*order);
  }
  answer = with_customer_token(std::move(answer), customer_token(used.customer));
  answer.headers.emplace_back("Idempotency-Replayed", "true");
  replayed_ = true;
  return answer;
}

// --- Responses -----------------------------------------------------------------------------------

Problem Checkout::problem(std::string_view code) const {
  return make_problem(code, order_id_, telemetry::trace_id(context_.traceparent));
}

Answer Checkout::refuse(std::string_view code, std::string detail,
                        base::DurationMs retry_after_ms) {
  if (code == "outcome_unknown") ++shared_.counters.unknown;
  Problem refusal = problem(code);
  refusal.detail = std::move(detail);
  refusal.retry_after_ms = std::max(refusal.retry_after_ms, retry_after_ms);
  return problem_answer(refusal);
}

Answer Checkout::in_progress(base::DurationMs retry_after_ms) {
  Problem waiting = problem("in_progress");
  waiting.retry_after_ms = retry_after_ms;
  return problem_answer(waiting);
}

Answer Checkout::database_failed(const absl::Status& status) {
  const std::string_view code = problem_of_database(status, "database_unavailable");
  if (code != "overloaded") {
    telemetry::Throttle("database_failed", "", 1'000)
        .log(Level::kError, {{"error", base::describe(status)}});
  }
  return refuse(code);
}

std::string Checkout::customer_token(const orders::OrderCustomer& customer) const {
  if (customer.id.empty()) return "";
  return shared_.customer_tokens.issue(customer.id, customer.since_ms);
}

Answer Checkout::finished(Answer answer) {
  crypto::secure_zero(request_.card.number);
  crypto::secure_zero(request_.card.cvc);
  crypto::secure_zero(request_.canonical_body);
  Runner::Counters& counters = shared_.counters;
  if (replayed_) {
    ++counters.replayed;
  } else if (answer.status == 503) {
    ++counters.unavailable;
  } else if (!held_) {
    ++counters.refused;
  } else if (answer.status != 202) {
    ++counters.rejected;
  } else {
    ++(in_review_ ? counters.in_review : counters.accepted);
  }
  return answer;
}

}  // namespace bookstore::checkout
