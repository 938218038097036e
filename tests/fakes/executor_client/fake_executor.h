#pragma once

#include <functional>
#include <memory>
#include <string>
#include <utility>

#include "contracts/methods.h"
#include "rpc/server.h"

namespace bookstore::executor_client {

// A scriptable member of the order executor's Raft cluster with a real gRPC server, for tests of
// executor_client::Client and its users. By default it is the leader and accepts every request
// except Configure, which is unimplemented. Set the handlers before start(); they run on server
// threads.
struct FakeExecutor {
  using Submit = contracts::executor::SubmitRequest;
  using SubmitReply = contracts::executor::SubmitReply;
  using Order = contracts::executor::GetOrderRequest;
  using OrderReply = contracts::executor::GetOrderReply;
  using StatusReply = contracts::executor::StatusReply;

  std::function<absl::StatusOr<SubmitReply>(const Submit&)> submit = [](const Submit&) {
    SubmitReply reply;
    reply.set_outcome(contracts::executor::SUBMIT_OUTCOME_ACCEPTED);
    reply.set_state(contracts::executor::ORDER_STATE_ACCEPTED);
    reply.set_index(1);
    return reply;
  };
  std::function<absl::StatusOr<OrderReply>(const Order&)> get_order = [](const Order&) {
    return OrderReply();
  };
  using Admin = contracts::executor::AdminRequest;
  using AdminReply = contracts::executor::AdminReply;
  using Description = contracts::executor::DescribeOrderReply;

  std::function<absl::StatusOr<AdminReply>(const Admin&)> retry_order = done_reply;
  std::function<absl::StatusOr<AdminReply>(const Admin&)> abort_order = done_reply;
  std::function<absl::StatusOr<AdminReply>(const Admin&)> cancel_order = done_reply;
  std::function<absl::StatusOr<Description>(const Order&)> describe_order = [](const Order&) {
    return Description();
  };
  using ClusterReply = contracts::executor::ChangeClusterReply;
  std::function<absl::StatusOr<ClusterReply>(const contracts::executor::ChangeClusterRequest&)>
      change_cluster = [](const auto&) {
        ClusterReply reply;
        reply.set_outcome(contracts::executor::ADMIN_OUTCOME_DONE);
        return reply;
      };
  std::function<absl::StatusOr<StatusReply>()> status = [] {
    StatusReply reply;
    reply.set_leader(true);
    reply.set_term(1);
    return reply;
  };

  // Starts the server and returns its address, or an empty string on failure. Pass `listen` to
  // restart on an earlier port.
  std::string start(const base::Clock& clock, const std::string& listen = "127.0.0.1:0") {
    server = std::make_unique<rpc::Server>(rpc::Server::Config{.listen = listen}, clock);
    server->handle(contracts::executor::kSubmit,
                   [this](rpc::ServerCall&, const Submit& request) { return submit(request); });
    server->handle(contracts::executor::kGetOrder,
                   [this](rpc::ServerCall&, const Order& request) { return get_order(request); });
    server->handle(
        contracts::executor::kStatus,
        [this](rpc::ServerCall&, const contracts::executor::StatusRequest&) { return status(); });
    server->handle(contracts::executor::kRetryOrder,
                   [this](rpc::ServerCall&, const Admin& request) { return retry_order(request); });
    server->handle(contracts::executor::kAbortOrder,
                   [this](rpc::ServerCall&, const Admin& request) { return abort_order(request); });
    server->handle(
        contracts::executor::kCancelOrder,
        [this](rpc::ServerCall&, const Admin& request) { return cancel_order(request); });
    server->handle(
        contracts::executor::kDescribeOrder,
        [this](rpc::ServerCall&, const Order& request) { return describe_order(request); });
    server->handle(
        contracts::executor::kChangeCluster,
        [this](rpc::ServerCall&, const contracts::executor::ChangeClusterRequest& request) {
          return change_cluster(request);
        });
    server->handle(contracts::executor::kListOrders,
                   [](rpc::ServerCall&, const contracts::executor::ListOrdersRequest&) {
                     return absl::StatusOr<contracts::executor::ListOrdersReply>(
                         contracts::executor::ListOrdersReply());
                   });
    server->handle(contracts::executor::kConfigure,
                   [](rpc::ServerCall&, const contracts::executor::ConfigureRequest&) {
                     return absl::StatusOr<contracts::executor::ConfigureReply>(
                         absl::UnimplementedError("FakeExecutor does not implement Configure"));
                   });
    const auto port = server->start();
    return port.ok() ? "127.0.0.1:" + std::to_string(*port) : "";
  }

  static absl::StatusOr<AdminReply> done_reply(const Admin&) {
    AdminReply reply;
    reply.set_outcome(contracts::executor::ADMIN_OUTCOME_DONE);
    return reply;
  }

  std::unique_ptr<rpc::Server> server;
};

}  // namespace bookstore::executor_client
