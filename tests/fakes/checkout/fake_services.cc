#include "tests/fakes/checkout/fake_services.h"

#include "base/check.h"
#include "base/status.h"
#include "payment/sandbox_rules.h"
#include "rpc/clean_up.h"
#include "validation/card.h"

namespace bookstore::checkout {
namespace {

namespace executor_api = contracts::executor;

contracts::payment::TokeniseReply tokenise(const contracts::payment::TokeniseRequest& request,
                                           base::WallMs now_ms) {
  const payment::Card card{request.number(), request.expiry_month(), request.expiry_year(),
                           request.holder_name()};
  const payment::TokeniseResponse result =
      payment::tokenise_card(card, request.cvc(), now_ms, "fake");
  contracts::payment::TokeniseReply reply;
  if (result.decline_code.empty()) reply.set_token("tok_" + request.order().order_id());
  reply.set_decline_code(result.decline_code);
  reply.set_brand(result.brand);
  reply.set_last4(std::string(validation::last_four_digits(request.number())));
  return reply;
}

FakeServices::Handlers default_handlers(const base::Clock& clock) {
  FakeServices::Handlers handlers;
  handlers.card = [](rpc::ServerCall&, const contracts::verification::CheckCardRequest&) {
    contracts::verification::CheckReply reply;
    reply.set_card_brand("visa");
    return reply;
  };
  handlers.score = [](rpc::ServerCall&, const contracts::fraud::InitRequest&) {
    contracts::fraud::OrderScore reply;
    reply.set_verdict(contracts::fraud::VERDICT_APPROVE);
    reply.set_score(0.07);
    return reply;
  };
  handlers.report = [](rpc::ServerCall&, const contracts::fraud::ReportRequest& request) {
    contracts::fraud::ReportReply reply;
    reply.set_counted(static_cast<uint32_t>(request.declined_order_ids_size()));
    return reply;
  };
  handlers.suggest = [](rpc::ServerCall&, const contracts::suggestions::SuggestRequest&) {
    contracts::suggestions::SuggestReply reply;
    auto* book = reply.add_suggestions();
    book->set_book_id("bk_near");
    book->set_title("A near book");
    book->add_authors("Its Author");
    book->set_score(0.5);
    book->set_reason("similar to Dune");
    return reply;
  };
  handlers.tokenise = [&clock](rpc::ServerCall&,
                               const contracts::payment::TokeniseRequest& request) {
    return tokenise(request, clock.wall_ms());
  };
  handlers.register_payment_method =
      [](rpc::ServerCall&, const contracts::payment::RegisterPaymentMethodRequest& request) {
        contracts::payment::RegisterPaymentMethodReply reply;
        reply.set_token("tok_" + request.order().order_id());
        reply.set_brand("mastercard");
        reply.set_last4("4444");
        reply.set_expiry_month(12);
        reply.set_expiry_year(2031);
        reply.set_country("US");
        reply.set_fingerprint("of " + request.payment_method_id());
        return reply;
      };
  handlers.authorise =
      FakeServices::authorise_with(contracts::payment::AUTHORISATION_STATUS_AUTHORISED);
  handlers.submit = [](const executor_api::SubmitRequest&) {
    executor_api::SubmitReply reply;
    reply.set_outcome(executor_api::SUBMIT_OUTCOME_ACCEPTED);
    reply.set_state(executor_api::ORDER_STATE_ACCEPTED);
    reply.set_index(7);
    return reply;
  };
  handlers.retry_order = handlers.abort_order = handlers.cancel_order =
      executor_client::FakeExecutor::done_reply;
  handlers.describe_order = [](const auto&) { return executor_api::DescribeOrderReply(); };
  handlers.status = [] {
    executor_api::StatusReply reply;
    reply.set_leader(true);
    reply.set_term(1);
    return reply;
  };
  return handlers;
}

}  // namespace

FakeServices::FakeServices(const base::Clock& clock, const std::string& host_suffix)
    : clock_(clock),
      handlers_(default_handlers(clock)),
      verification_registry_({.host = "verification" + host_suffix}, clock),
      fraud_registry_({.host = "fraud" + host_suffix}, clock),
      suggestions_registry_({.host = "suggestions" + host_suffix}, clock) {
  verification_server_ = make_server(&verification_registry_);
  serve_verification_init();
  handle(*verification_server_, contracts::verification::kCheckCard, &Handlers::card);
  add_cleanup(*verification_server_, verification_registry_);
  verification = start(*verification_server_);

  fraud_server_ = make_server(&fraud_registry_);
  serve_fraud_init();
  handle(*fraud_server_, contracts::fraud::kReport, &Handlers::report);
  handle(*fraud_server_, contracts::fraud::kGetAssessment, &Handlers::get_assessment);
  handle(*fraud_server_, contracts::fraud::kPutLabels, &Handlers::put_labels);
  handle(*fraud_server_, contracts::fraud::kWithdrawLabel, &Handlers::withdraw_label);
  handle_with_empty_reply(*fraud_server_, contracts::fraud::kListLabels);
  handle_with_empty_reply(*fraud_server_, contracts::fraud::kPutListEntry);
  handle_with_empty_reply(*fraud_server_, contracts::fraud::kRemoveListEntry);
  handle_with_empty_reply(*fraud_server_, contracts::fraud::kListEntries);
  handle_with_empty_reply(*fraud_server_, contracts::fraud::kListModels);
  handle(*fraud_server_, contracts::fraud::kPromoteModel, &Handlers::promote_model);
  handle_with_empty_reply(*fraud_server_, contracts::fraud::kDemoteModel);
  add_cleanup(*fraud_server_, fraud_registry_);
  fraud = start(*fraud_server_);

  suggestions_server_ = make_server(&suggestions_registry_);
  handle_with_empty_reply(*suggestions_server_, contracts::suggestions::kInit);
  handle(*suggestions_server_, contracts::suggestions::kSuggest, &Handlers::suggest);
  handle(*suggestions_server_, contracts::suggestions::kSimilar, &Handlers::similar);
  handle(*suggestions_server_, contracts::suggestions::kSearch, &Handlers::search);
  handle(*suggestions_server_, contracts::suggestions::kRecommend, &Handlers::recommend);
  handle_with_empty_reply(*suggestions_server_, contracts::suggestions::kIndexStatus);
  add_cleanup(*suggestions_server_, suggestions_registry_);
  suggestions = start(*suggestions_server_);

  payment_server_ = make_server(nullptr);
  handle(*payment_server_, contracts::payment::kTokenise, &Handlers::tokenise);
  handle(*payment_server_, contracts::payment::kRegisterPaymentMethod,
         &Handlers::register_payment_method);
  handle(*payment_server_, contracts::payment::kAuthorise, &Handlers::authorise);
  handle_with_empty_reply(*payment_server_, contracts::payment::kPrepare);
  handle_with_empty_reply(*payment_server_, contracts::payment::kCommit);
  handle_with_empty_reply(*payment_server_, contracts::payment::kAbort);
  handle_with_empty_reply(*payment_server_, contracts::payment::kSimulateSandboxEvent);
  handle(*payment_server_, contracts::payment::kSyncRefunds, &Handlers::sync_refunds);
  handle_with_empty_reply(*payment_server_, contracts::payment::kResolvePayment);
  handle_with_empty_reply(*payment_server_, contracts::payment::kListProviderOperations);
  handle_with_empty_reply(*payment_server_, contracts::payment::kVoidAuthorisation);
  payment = start(*payment_server_);
  serve_executor();
}

FakeServices::Handler<FakeServices::Authorise> FakeServices::authorise_with(
    contracts::payment::AuthorisationStatus status, const std::string& decline_code) {
  contracts::payment::AuthoriseReply reply;
  reply.set_status(status);
  reply.set_decline_code(decline_code);
  if (status == contracts::payment::AUTHORISATION_STATUS_ACTION_REQUIRED)
    reply.set_client_secret("pi_1_secret_2");
  return [reply](rpc::ServerCall&, const contracts::payment::AuthoriseRequest&) { return reply; };
}

std::unique_ptr<rpc::Server> FakeServices::make_server(checkers::OrderRegistry* registry) {
  return std::make_unique<rpc::Server>(rpc::Server::Config{.listen = "127.0.0.1:0", .threads = 64},
                                       clock_, registry);
}

void FakeServices::add_cleanup(rpc::Server& server, checkers::OrderRegistry& registry) {
  rpc::add_clean_up(server, registry, metrics_);
}

std::string FakeServices::start(rpc::Server& server) {
  const auto port = server.start();
  BOOKSTORE_CHECK(port.ok(), port.status().ToString());
  return "127.0.0.1:" + std::to_string(*port);
}

template <class M>
void FakeServices::handle(rpc::Server& server, const M& method, Handler<M> Handlers::*handler) {
  server.handle(
      method,
      [this, handler](rpc::ServerCall& call,
                      const typename M::Request& request) -> absl::StatusOr<typename M::Reply> {
        const Handler<M> current = current_handler(handler);
        if constexpr (std::is_same_v<const M, Tokenise>) ++tokenised_;
        if (!current) return typename M::Reply();
        return current(call, request);
      });
}

template <class M>
void FakeServices::handle_with_empty_reply(rpc::Server& server, const M& method) {
  server.handle(
      method,
      [](rpc::ServerCall&, const typename M::Request&) -> absl::StatusOr<typename M::Reply> {
        return typename M::Reply();
      });
}

void FakeServices::serve_verification_init() {
  const auto init = [this](rpc::ServerCall& call,
                           const Init::Request& request) -> absl::StatusOr<Init::Reply> {
    Init::Reply reply;
    Billing::Reply& billing = *reply.mutable_billing();
    if (const auto check = current_handler(&Handlers::billing)) {
      BOOKSTORE_ASSIGN_OR_RETURN(billing, check(call, request));
    }
    call.order().record("billing checked");
    return reply;
  };
  verification_server_->handle(contracts::verification::kInit, init);
}

void FakeServices::serve_fraud_init() {
  const auto init = [this](rpc::ServerCall& call,
                           const FraudInit::Request& request) -> absl::StatusOr<FraudInit::Reply> {
    if (const auto first = current_handler(&Handlers::fraud_init))
      BOOKSTORE_RETURN_IF_ERROR(first(call, request).status());
    FraudInit::Reply reply;
    if (const auto score = current_handler(&Handlers::score)) {
      BOOKSTORE_ASSIGN_OR_RETURN(*reply.mutable_score(), score(call, request));
    }
    call.order().record("scored");
    return reply;
  };
  fraud_server_->handle(contracts::fraud::kInit, init);
}

void FakeServices::mark_accepted(const executor_api::SubmitRequest& request) {
  const std::lock_guard lock(mutex_);
  submitted_[request.order_id()] = request;
}

void FakeServices::serve_executor() {
  executor_server_.submit = [this](const executor_api::SubmitRequest& request) {
    ++submits_;
    auto reply = current_handler(&Handlers::submit)(request);
    if (reply.ok() && reply->outcome() == executor_api::SUBMIT_OUTCOME_ACCEPTED)
      mark_accepted(request);
    return reply;
  };
  executor_server_.get_order = [this](const executor_api::GetOrderRequest& request) {
    executor_api::GetOrderReply reply;
    const std::lock_guard lock(mutex_);
    if (submitted_.contains(request.order_id())) {
      reply.set_state(executor_api::ORDER_STATE_ACCEPTED);
      reply.set_index(7);
    }
    return reply;
  };
  executor_server_.status = [this] { return current_handler(&Handlers::status)(); };
  executor_server_.retry_order = [this](const auto& request) {
    return current_handler(&Handlers::retry_order)(request);
  };
  executor_server_.abort_order = [this](const auto& request) {
    return current_handler(&Handlers::abort_order)(request);
  };
  executor_server_.cancel_order = [this](const auto& request) {
    return current_handler(&Handlers::cancel_order)(request);
  };
  executor_server_.describe_order = [this](const auto& request) {
    return current_handler(&Handlers::describe_order)(request);
  };
  executor = executor_server_.start(clock_);
}

}  // namespace bookstore::checkout
