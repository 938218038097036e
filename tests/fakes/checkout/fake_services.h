#pragma once

#include <atomic>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <string>

#include "base/clock.h"
#include "checkers/order_registry.h"
#include "contracts/methods.h"
#include "rpc/server.h"
#include "telemetry/metrics.h"
#include "tests/fakes/executor_client/fake_executor.h"

namespace bookstore::checkout {

// Fake verification, fraud, suggestions, payment and executor services on real gRPC servers. A test
// can replace their handlers at any time with set(). By default every call succeeds, except that
// tokenisation applies the provider's real card rules, so that tests cannot pass with an invalid
// card.
class FakeServices {
 public:
  template <class M>
  using Handler = std::function<absl::StatusOr<typename M::Reply>(rpc::ServerCall&,
                                                                  const typename M::Request&)>;
  using Init = decltype(contracts::verification::kInit);
  // The checks whose results are part of the Init replies.
  using Billing = contracts::Method<Init::Request, contracts::verification::CheckReply>;
  using CardCheck = decltype(contracts::verification::kCheckCard);
  using FraudInit = decltype(contracts::fraud::kInit);
  using Score = contracts::Method<FraudInit::Request, contracts::fraud::OrderScore>;
  using Report = decltype(contracts::fraud::kReport);
  using PutLabels = decltype(contracts::fraud::kPutLabels);
  using PromoteModel = decltype(contracts::fraud::kPromoteModel);
  using Suggest = decltype(contracts::suggestions::kSuggest);
  using Similar = decltype(contracts::suggestions::kSimilar);
  using Recommend = decltype(contracts::suggestions::kRecommend);
  using Search = decltype(contracts::suggestions::kSearch);
  using Tokenise = decltype(contracts::payment::kTokenise);
  using RegisterPaymentMethod = decltype(contracts::payment::kRegisterPaymentMethod);
  using SyncRefunds = decltype(contracts::payment::kSyncRefunds);
  using GetAssessment = decltype(contracts::fraud::kGetAssessment);
  using WithdrawLabel = decltype(contracts::fraud::kWithdrawLabel);
  using Authorise = decltype(contracts::payment::kAuthorise);

  // One handler per RPC. Handlers run on server threads with no lock held. An empty Handler<M>
  // returns an empty reply; the executor's handlers (from `submit` on) must not be empty.
  struct Handlers {
    Handler<Billing> billing;
    Handler<CardCheck> card;
    Handler<FraudInit> fraud_init;
    Handler<Score> score;
    Handler<Report> report;
    Handler<PutLabels> put_labels;
    Handler<PromoteModel> promote_model;
    Handler<Suggest> suggest;
    Handler<Similar> similar;
    Handler<Recommend> recommend;
    Handler<Search> search;
    Handler<Tokenise> tokenise;
    Handler<RegisterPaymentMethod> register_payment_method;
    Handler<Authorise> authorise;
    Handler<SyncRefunds> sync_refunds;
    Handler<GetAssessment> get_assessment;
    Handler<WithdrawLabel> withdraw_label;
    std::function<absl::StatusOr<contracts::executor::SubmitReply>(
        const contracts::executor::SubmitRequest&)>
        submit;
    std::function<absl::StatusOr<contracts::executor::StatusReply>()> status;
    decltype(executor_client::FakeExecutor::retry_order) retry_order, abort_order, cancel_order;
    decltype(executor_client::FakeExecutor::describe_order) describe_order;
  };

  // Starts the servers and stores their addresses in the public fields below. `host_suffix` (e.g.
  // "-2") is appended to the vector clock host names of verification, fraud and suggestions.
  explicit FakeServices(const base::Clock& clock, const std::string& host_suffix = "");

  // Returns a handler that always replies with `status`.
  static Handler<Authorise> authorise_with(contracts::payment::AuthorisationStatus status,
                                           const std::string& decline_code = "");

  // Calls `change` on the handlers under the lock, so `change` must not call this object.
  // Thread-safe.
  void set(const std::function<void(Handlers&)>& change) {
    const std::lock_guard lock(mutex_);
    change(handlers_);
  }

  // Returns the Submits that the executor has accepted, by order id.
  std::map<std::string, contracts::executor::SubmitRequest> submitted() const {
    const std::lock_guard lock(mutex_);
    return submitted_;
  }
  // Numbers of Submit and Tokenise calls received, including failed ones.
  size_t submit_count() const { return submits_; }
  size_t tokenise_count() const { return tokenised_; }
  // Marks the order as accepted, to simulate an executor whose response was lost.
  void mark_accepted(const contracts::executor::SubmitRequest& request);

  std::string verification, fraud, suggestions, payment, executor;  // HOST:PORT

 private:
  template <class M>
  void handle(rpc::Server& server, const M& method, Handler<M> Handlers::*handler);
  template <class M>
  void handle_with_empty_reply(rpc::Server& server, const M& method);
  std::unique_ptr<rpc::Server> make_server(checkers::OrderRegistry* registry);
  void add_cleanup(rpc::Server& server, checkers::OrderRegistry& registry);
  std::string start(rpc::Server& server);
  void serve_verification_init();
  void serve_fraud_init();
  void serve_executor();
  template <class Function>
  Function current_handler(Function Handlers::*member) const {
    const std::lock_guard lock(mutex_);
    return handlers_.*member;
  }

  const base::Clock& clock_;
  mutable std::mutex mutex_;  // Guards handlers_ and submitted_.
  Handlers handlers_;
  std::map<std::string, contracts::executor::SubmitRequest> submitted_;
  std::atomic<size_t> submits_{0}, tokenised_{0};

  telemetry::Registry metrics_;
  checkers::OrderRegistry verification_registry_, fraud_registry_, suggestions_registry_;
  std::unique_ptr<rpc::Server> verification_server_, fraud_server_, suggestions_server_,
      payment_server_;
  executor_client::FakeExecutor executor_server_;
};

}  // namespace bookstore::checkout
