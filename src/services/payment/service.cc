#include "payment/service.h"

#include <algorithm>
#include <array>
#include <memory>

#include "base/concurrency/worker_pool.h"
#include "base/enum_names.h"
#include "base/status.h"
#include "causality/history.h"
#include "contracts/methods.h"
#include "crypto/secret.h"
#include "participant/service.h"
#include "rpc/call_context.h"

namespace bookstore::payment {
namespace {

namespace wire = contracts::payment;

constexpr size_t kOperationsPerPage = 2'000;
// A queued Authorise with less time left returns PENDING without starting.
constexpr base::DurationMs kAuthoriseRemainingMinMs = 500;

// Zeroes the request's card number and security code on scope exit.
class CardZeroGuard {
 public:
  // The const_cast is safe: rpc::Server owns the non-const request and discards it after the
  // handler.
  explicit CardZeroGuard(const wire::TokeniseRequest& request)
      : request_(const_cast<wire::TokeniseRequest&>(request)) {}
  ~CardZeroGuard() {
    crypto::secure_zero(*request_.mutable_number());
    crypto::secure_zero(*request_.mutable_cvc());
  }
  CardZeroGuard(const CardZeroGuard&) = delete;
  CardZeroGuard& operator=(const CardZeroGuard&) = delete;

 private:
  wire::TokeniseRequest& request_;
};

template <class Reply>
void add_events(const std::vector<causality::Event>& events, Reply& reply) {
  for (const causality::Event& event : events) {
    auto& out = *reply.add_events();
    out.set_host(event.host);
    out.set_clock(event.clock.encode());
    out.set_text(event.text);
  }
}

absl::Status vault_error(const absl::Status& status) {
  if (absl::IsInvalidArgument(status) || absl::IsFailedPrecondition(status)) return status;
  return rpc::make_error(status.code(), "payment_unavailable", base::view(status.message()),
                         /*retryable=*/true);
}

absl::StatusOr<wire::TokeniseReply> tokenise(Vault& vault, rpc::ServerCall& call,
                                             const wire::TokeniseRequest& request) {
  const CardZeroGuard zero(request);
  const auto result =
      vault.tokenise({.order_id = request.order().order_id(),
                      .epoch = {request.order().attempt(), request.order().restart()},
                      .card = {request.number(), request.expiry_month(), request.expiry_year(),
                               request.holder_name()},
                      .cvc = request.cvc(),
                      .clock = call.incoming_clock(),
                      .traceparent = call.traceparent()},
                     call.deadline());
  if (!result.ok()) return vault_error(result.status());
  call.set_reply_clock(result->clock);
  wire::TokeniseReply reply;
  reply.set_token(result->token);
  reply.set_decline_code(result->decline_code);
  reply.set_brand(result->brand);
  reply.set_last4(result->last4);
  add_events(result->events, reply);
  return reply;
}

absl::StatusOr<wire::RegisterPaymentMethodReply> register_payment_method(
    Vault& vault, rpc::ServerCall& call, const wire::RegisterPaymentMethodRequest& request) {
  const auto result = vault.register_payment_method(
      {.order_id = request.order().order_id(),
       .epoch = {request.order().attempt(), request.order().restart()},
       .payment_method_id = request.payment_method_id(),
       .provider = request.provider(),
       .clock = call.incoming_clock(),
       .traceparent = call.traceparent()},
      call.deadline());
  if (!result.ok()) return vault_error(result.status());
  call.set_reply_clock(result->stored.clock);
  wire::RegisterPaymentMethodReply reply;
  reply.set_token(result->stored.token);
  reply.set_brand(result->card.brand);
  reply.set_last4(result->card.last4);
  reply.set_expiry_month(result->card.expiry_month);
  reply.set_expiry_year(result->card.expiry_year);
  reply.set_country(result->card.country);
  reply.set_fingerprint(result->card.fingerprint);
  add_events(result->stored.events, reply);
  return reply;
}

wire::AuthoriseReply to_reply(const Authorisation& authorisation) {
  // In the order of AuthorisationStatus.
  constexpr std::array kStatuses = {
      wire::AUTHORISATION_STATUS_PENDING, wire::AUTHORISATION_STATUS_ACTION_REQUIRED,
      wire::AUTHORISATION_STATUS_AUTHORISED, wire::AUTHORISATION_STATUS_DECLINED,
      wire::AUTHORISATION_STATUS_UNAVAILABLE};
  static_assert(std::size(kStatuses) == base::enumerator_count<AuthorisationStatus>());
  wire::AuthoriseReply reply;
  reply.set_status(kStatuses[static_cast<size_t>(authorisation.status)]);
  reply.set_decline_code(authorisation.decline_code);
  reply.set_client_secret(authorisation.client_secret);
  return reply;
}

void add_authorise_events(const std::string& host, AuthorisationStatus status,
                          rpc::ServerCall& call, wire::AuthoriseReply& reply) {
  // In the order of AuthorisationStatus.
  constexpr std::array kResults = {"pending", "action_required", "authorised", "declined",
                                   "unavailable"};
  static_assert(std::size(kResults) == base::enumerator_count<AuthorisationStatus>());
  causality::History history(host);
  history.receive("recv Authorise", call.incoming_clock());
  history.local(kResults[static_cast<size_t>(status)]);
  call.set_reply_clock(history.send("send Authorise reply"));
  add_events(history.events(), reply);
}

absl::StatusOr<wire::AuthoriseReply> authorise(Authoriser& authoriser, const std::string& host,
                                               rpc::ServerCall& call,
                                               const wire::AuthoriseRequest& request,
                                               base::Deadline deadline) {
  Authoriser::Options options{
      .priority = request.background() ? Priority::kBackground : Priority::kShopper,
      .traceparent = call.traceparent()};
  if (request.sandbox_challenge() != wire::SANDBOX_CHALLENGE_UNSPECIFIED)
    options.challenge_passed = request.sandbox_challenge() == wire::SANDBOX_CHALLENGE_PASSED;
  const money::Money amount{request.amount().currency(), request.amount().minor()};
  BOOKSTORE_ASSIGN_OR_RETURN(
      const Authorisation authorisation,
      authoriser.authorise({request.order_id(), request.token(), amount}, options, deadline));
  wire::AuthoriseReply reply = to_reply(authorisation);
  add_authorise_events(host, authorisation.status, call, reply);
  return reply;
}

void fill_amount(const contracts::common::Money& from, OrderCall& to) {
  to.amount = {from.currency(), from.minor()};
}
void fill(const wire::PrepareOrder& from, OrderCall& to) {
  to.token = from.token();
  fill_amount(from.amount(), to);
}
void fill(const wire::FinishOrder& from, OrderCall& to) {
  fill_amount(from.amount(), to);
}

wire::ListProviderOperationsReply to_reply(const ProviderOperationPage& page,
                                           selling::PaymentProvider provider) {
  wire::ListProviderOperationsReply reply;
  reply.set_next_page_token(page.next_page_token);
  reply.set_provider(std::string(selling::name_of(provider)));
  reply.set_since_ms(page.since_ms);
  for (const ProviderOperation& operation : page.operations) {
    auto& out = *reply.add_operations();
    out.set_key(operation.key);
    out.set_order_id(operation.key.substr(0, operation.key.find(':')));
    out.set_kind(operation.kind);
    out.set_outcome(operation.outcome);
    out.set_reason(operation.reason);
    out.mutable_amount()->set_currency(operation.amount.currency);
    out.mutable_amount()->set_minor(operation.amount.minor);
    out.set_closed(operation.closed);
    out.set_key_hash(operation.key_hash);
    out.set_created_ms(operation.created_ms);
    out.set_intent_id(operation.intent_id);
    out.set_attempt_id(operation.attempt_id);
  }
  return reply;
}

}  // namespace

void add_service(rpc::Server& server, Vault& vault, Payments& payments,
                 telemetry::Registry& metrics) {
  server.handle(wire::kTokenise,
                [&vault](rpc::ServerCall& call, const wire::TokeniseRequest& request) {
                  return tokenise(vault, call, request);
                });
  const auto add = [&](const auto& method, Phase phase) {
    participant::add_method<OrderCall>(
        server, {metrics, "payment", phase}, method, phase,
        [](const auto& from, OrderCall& to) { fill(from, to); },
        [&payments](const auto&... arguments) { return payments.call(arguments...); });
  };
  add(wire::kPrepare, Phase::kPrepare);
  add(wire::kCommit, Phase::kCommit);
  add(wire::kAbort, Phase::kAbort);
}

void add_intent_methods(rpc::Server& server, Vault& vault, Authoriser& authoriser,
                        const base::Clock& clock, IntentCallLimits limits) {
  // The handlers own the pools, and the server outlives every call.
  const auto make_pool = [&](const char* name, size_t threads) {
    return std::make_shared<base::WorkerPool>(name, threads, limits.queue_capacity);
  };
  // No read is queued behind slow ones, because its checkout waits for it.
  const auto reads =
      std::make_shared<base::WorkerPool>("register", limits.threads + limits.queue_capacity, 0);
  server.handle_async(
      wire::kRegisterPaymentMethod,
      [&vault, &clock, reads](const auto& call, const auto& request, const auto& respond) {
        if (reads->try_submit([&vault, &clock, call, request, respond] {
              base::WorkerPool::set_task_timeout(call->deadline().remaining_ms(clock));
              respond(register_payment_method(vault, *call, request));
            })) {
          return;
        }
        respond(vault_error(absl::ResourceExhaustedError("too many calls wait for the provider")));
      });
  server.handle_async(
      wire::kAuthorise,
      [&authoriser, &vault, &clock, shopper = make_pool("authorise", limits.threads),
       background = make_pool("authorise-poll", (limits.threads + 3) / 4)](
          const auto& call, const auto& request, const auto& respond) {
        const base::Deadline deadline = call->deadline();
        // A call that starts late would time out after some of its writes.
        const base::DurationMs needed_ms =
            std::max(kAuthoriseRemainingMinMs, deadline.remaining_ms(clock) * 3 / 4);
        const auto task = [&authoriser, &vault, &clock, call, request, respond, deadline,
                           needed_ms] {
          if (deadline.remaining_ms(clock) < needed_ms) return respond(to_reply(Authorisation{}));
          base::WorkerPool::set_task_timeout(deadline.remaining_ms(clock));
          respond(authorise(authoriser, vault.host(), *call, request, deadline));
        };
        if (!(request.background() ? background : shopper)->try_submit(task))
          respond(to_reply(Authorisation{}));
      });
}

void add_recovery_methods(rpc::Server& server, ProviderLedger& ledger, Payments& payments) {
  server.handle(wire::kListProviderOperations,
                [&ledger, &payments](rpc::ServerCall& call,
                                     const wire::ListProviderOperationsRequest& request)
                    -> absl::StatusOr<wire::ListProviderOperationsReply> {
                  BOOKSTORE_ASSIGN_OR_RETURN(
                      const auto page, ledger.list_operations(request.page_token(),
                                                              kOperationsPerPage, call.deadline()));
                  return to_reply(page, payments.provider_name());
                });
  server.handle(wire::kVoidAuthorisation,
                [&payments](rpc::ServerCall& call, const wire::VoidAuthorisationRequest& request)
                    -> absl::StatusOr<wire::VoidAuthorisationReply> {
                  BOOKSTORE_RETURN_IF_ERROR(payments.void_authorisation(
                      request.order_id(), call.deadline(), request.intent_id()));
                  return wire::VoidAuthorisationReply();
                });
}

void add_metrics(telemetry::Registry& metrics, const Payments& payments) {
  const auto add = [&](const char* event, const std::atomic<uint64_t>& count) {
    metrics.export_counter("bookstore_payment_provider_calls_total",
                           "Provider calls by event: started, unknown (failed without an outcome), "
                           "late (finished after the caller's wait), not_admitted (queue full)",
                           {{"event", event}}, [&count] { return count.load(); });
  };
  const ProviderCalls::Counters& calls = payments.provider_counters();
  add("started", calls.started);
  add("unknown", calls.unknown);
  add("late", calls.late);
  add("not_admitted", calls.not_admitted);
}

}  // namespace bookstore::payment
