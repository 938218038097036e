#include "payment/service.h"

#include "base/status.h"
#include "contracts/methods.h"
#include "crypto/secret.h"
#include "participant/service.h"
#include "rpc/error_detail.h"

namespace bookstore::payment {
namespace {

namespace wire = contracts::payment;

// Zeroes the request's card number and security code on scope exit.
class ZeroCard {
 public:
  // The const_cast is safe: rpc::Server owns the non-const request and discards it after the
  // handler.
  explicit ZeroCard(const wire::TokeniseRequest& request)
      : request_(const_cast<wire::TokeniseRequest&>(request)) {}
  ~ZeroCard() {
    crypto::secure_zero(*request_.mutable_number());
    crypto::secure_zero(*request_.mutable_cvc());
  }
  ZeroCard(const ZeroCard&) = delete;
  ZeroCard& operator=(const ZeroCard&) = delete;

 private:
  wire::TokeniseRequest& request_;
};

void add_events(const std::vector<causality::Event>& events, wire::TokeniseReply& reply) {
  for (const causality::Event& event : events) {
    auto& out = *reply.add_events();
    out.set_host(event.host);
    out.set_clock(event.clock.encode());
    out.set_text(event.text);
  }
}

absl::StatusOr<wire::TokeniseReply> tokenise(Vault& vault, rpc::ServerCall& call,
                                             const wire::TokeniseRequest& request) {
  const ZeroCard zero(request);
  const auto answer =
      vault.tokenise({.order_id = request.order().order_id(),
                      .epoch = {request.order().attempt(), request.order().restart()},
                      .card = {request.number(), request.expiry_month(), request.expiry_year(),
                               request.holder_name()},
                      .cvc = request.cvc(),
                      .clock = call.incoming_clock()},
                     call.deadline());
  if (!answer.ok() && answer.status().code() == absl::StatusCode::kInvalidArgument) {
    return answer.status();
  }
  if (!answer.ok()) {
    return rpc::refuse(answer.status().code(), "payment_unavailable",
                       base::view(answer.status().message()), /*retryable=*/true);
  }
  call.set_reply_clock(answer->clock);
  wire::TokeniseReply reply;
  reply.set_token(answer->token);
  reply.set_refusal_code(answer->refusal);
  reply.set_brand(answer->brand);
  reply.set_last4(answer->last4);
  add_events(answer->events, reply);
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

}  // namespace

void add_service(rpc::Server& server, Vault& vault, Payments& payments,
                 telemetry::Registry& metrics) {
  server.handle(wire::kTokenise,
                [&vault](rpc::ServerCall& call, const wire::TokeniseRequest& request) {
                  return tokenise(vault, call, request);
                });
  const auto add = [&](const auto& method, Ask ask) {
    participant::add_method<OrderCall>(
        server, {metrics, "payment", ask}, method, ask,
        [](const auto& from, OrderCall& to) { fill(from, to); },
        [&payments](auto... arguments) { return payments.call(arguments...); });
  };
  add(wire::kPrepare, Ask::kPrepare);
  add(wire::kCommit, Ask::kCommit);
  add(wire::kAbort, Ask::kAbort);
}

void add_metrics(telemetry::Registry& metrics, const Payments& payments,
                 const VaultSweeper& sweeper) {
  const auto calls = [&](const std::string& what) -> telemetry::Counter& {
    return metrics.counter("bookstore_payment_provider_calls_total",
                           "Provider calls by event: started, unknown (failed without an outcome), "
                           "late (finished after the caller's wait), not_admitted (queue full)",
                           {{"event", what}});
  };
  const auto removed = [&](const std::string& why) -> telemetry::Counter& {
    return metrics.counter("bookstore_payment_vault_removed_total", "Cards deleted from the vault",
                           {{"reason", why}});
  };
  auto& failures = metrics.counter("bookstore_payment_vault_sweep_failures_total",
                                   "Vault sweeps that failed with a database error");
  metrics.on_collect([&payments, &sweeper, &started = calls("started"), &unknown = calls("unknown"),
                      &late = calls("late"), &not_admitted = calls("not_admitted"),
                      &ended = removed("order_ended"), &unnamed = removed("unreferenced"), &failures] {
    const auto provider = payments.provider_counters();
    started.raise_to(provider.started);
    unknown.raise_to(provider.unknown);
    late.raise_to(provider.late);
    not_admitted.raise_to(provider.not_admitted);
    const auto swept = sweeper.counters();
    ended.raise_to(swept.swept.ended);
    unnamed.raise_to(swept.swept.unnamed);
    failures.raise_to(swept.failures);
  });
}

}  // namespace bookstore::payment
