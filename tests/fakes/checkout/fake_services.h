#pragma once

#include <atomic>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <string>

#include "base/clock.h"
#include "causality/order_registry.h"
#include "contracts/methods.h"
#include "rpc/server.h"
#include "telemetry/metrics.h"
#include "tests/fakes/executor_client/fake_executor.h"

namespace bookstore::checkout {

// For tests: verification, fraud, suggestions, payment and the executor, real on the wire, with
// answers that a test may change at any time (under the mutex of set()). By default all is well;
// cards are judged by the provider's own rules, so that no test passes with a card that cannot.
class FakeServices {
 public:
  template <class M>
  using Handler = std::function<absl::StatusOr<typename M::Reply>(rpc::ServerCall&,
                                                                  const typename M::Request&)>;
  using Init = decltype(contracts::verification::kInit);
  using Billing = decltype(contracts::verification::kCheckBilling);
  using CardCheck = decltype(contracts::verification::kCheckCard);
  using FraudInit = decltype(contracts::fraud::kInit);
  using Score = decltype(contracts::fraud::kScoreOrder);
  using Report = decltype(contracts::fraud::kReport);
  using Suggest = decltype(contracts::suggestions::kSuggest);
  using Similar = decltype(contracts::suggestions::kSimilar);
  using Recommend = decltype(contracts::suggestions::kRecommend);
  using Search = decltype(contracts::suggestions::kSearch);
  using Tokenise = decltype(contracts::payment::kTokenise);

  struct Answers {
    Handler<Billing> billing;
    Handler<CardCheck> card;
    Handler<FraudInit> fraud_init;
    Handler<Score> score;
    Handler<Report> report;
    Handler<Suggest> suggest;
    Handler<Similar> similar;
    Handler<Recommend> recommend;
    Handler<Search> search;
    Handler<Tokenise> tokenise;
    std::function<absl::StatusOr<contracts::executor::SubmitReply>(
        const contracts::executor::SubmitRequest&)>
        submit;
    std::function<absl::StatusOr<contracts::executor::StatusReply>()> status;
    decltype(executor_client::FakeExecutor::retry_order) retry_order, abort_order, cancel_order;
    decltype(executor_client::FakeExecutor::describe_order) describe_order;
  };

  // `number` is put behind the checkers' names in clocks: "-2".
  explicit FakeServices(const base::Clock& clock, const std::string& number = "");

  void set(const std::function<void(Answers&)>& change) {
    const std::lock_guard lock(mutex_);
    change(answers_);
  }

  // Submits that arrived, by order id.
  std::map<std::string, contracts::executor::SubmitRequest> submitted() const {
    const std::lock_guard lock(mutex_);
    return submitted_;
  }
  size_t submits() const { return submits_; }
  size_t tokenised() const { return tokenised_; }
  // The executor knows what it was given, as an executor does that lost its answer.
  void remember(const contracts::executor::SubmitRequest& request);

  std::string verification, fraud, suggestions, payment, executor;  // HOST:PORT

 private:
  template <class M>
  void handle(rpc::Server& server, const M& method, Handler<M> Answers::*handler);
  template <class M>
  void pass(rpc::Server& server, const M& method);
  std::unique_ptr<rpc::Server> make_server(causality::Ledger* ledger);
  void add_clean_up(rpc::Server& server, causality::Ledger& ledger);
  std::string start(rpc::Server& server);
  void serve_executor();
  template <class Function>
  Function now(Function Answers::*which) const {
    const std::lock_guard lock(mutex_);
    return answers_.*which;
  }

  const base::Clock& clock_;
  mutable std::mutex mutex_;  // guards answers_ and submitted_
  Answers answers_;
  std::map<std::string, contracts::executor::SubmitRequest> submitted_;
  std::atomic<size_t> submits_{0}, tokenised_{0};

  telemetry::Registry metrics_;
  causality::Ledger verification_ledger_, fraud_ledger_, suggestions_ledger_;
  std::unique_ptr<rpc::Server> verification_server_, fraud_server_, suggestions_server_,
      payment_server_;
  executor_client::FakeExecutor executor_server_;
};

}  // namespace bookstore::checkout
