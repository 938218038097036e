// End-to-end tests with mutual TLS: checkouts succeed, and only an executor may send Raft messages
// or call the inventory's two-phase commit methods.
#include <gtest/gtest.h>

#include "base/random.h"
#include "contracts/callers.h"
#include "contracts/methods.h"
#include "platform/certificates.h"
#include "rpc/client.h"
#include "rpc/transport.h"
#include "running_platform.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::integration {
namespace {

namespace executor = contracts::executor;
namespace inventory = contracts::inventory;

class Tls : public RunningPlatform {
 protected:
  static void SetUpTestSuite() { start_platform(TestPlatform::Settings{.tls = true}); }

  using TransportPtr = std::shared_ptr<const rpc::Transport>;
  static TransportPtr with_certificate(std::string_view role) {
    return std::make_shared<rpc::Transport>(
        platform::certificate_files(platform().endpoints().certificates, role));
  }
  template <class M>
  absl::Status call(const M& method, const typename M::Request& request, const std::string& service,
                    TransportPtr transport) {
    rpc::Client client({.peer = service,
                        .addresses = {platform().endpoints().grpc_address(service)},
                        .transport = std::move(transport)},
                       platform().clock(), random_);
    return client.call_and_wait(method, request, {.deadline = within(5'000)}).status();
  }

  base::SystemRandom random_;
};

TEST_F(Tls, OrderCompletes) {
  const auto response = shop().checkout(cli::checkout_body(shopper(), {kPlenty.id, 1}), new_key());
  ASSERT_OK(response);
  ASSERT_EQ(response->status, 202) << response->body;
  EXPECT_EQ(wait_for_outcome(text_of(response, "/id")), "completed");
}

TEST_F(Tls, RejectsRaftAndPrepareCallsFromOtherRoles) {
  inventory::PrepareRequest prepare;
  prepare.set_fence(uint64_t{1} << 40);
  executor::DeliverRequest raft_request;
  raft_request.set_from(2);
  raft_request.set_to(1);
  for (const std::string_view role : contracts::kRoles) {
    if (role == "executor") continue;
    const TransportPtr forger = with_certificate(role);
    EXPECT_TRUE(absl::IsPermissionDenied(call(inventory::kPrepare, prepare, "inventory", forger)))
        << role;
    EXPECT_TRUE(
        absl::IsPermissionDenied(call(executor::kDeliver, raft_request, "executor", forger)))
        << role;
  }
  const auto plaintext =
      std::make_shared<rpc::Transport>(rpc::Transport::Plaintext::kOnThisMachine);
  EXPECT_FALSE(call(inventory::kPrepare, prepare, "inventory", plaintext).ok());
  EXPECT_FALSE(call(executor::kDeliver, raft_request, "executor", plaintext).ok());
  // If the forged Prepare had raised the fencing token, inventory would now reject the executor.
  const auto response = shop().checkout(cli::checkout_body(shopper(), {kPlenty.id, 1}), new_key());
  EXPECT_EQ(wait_for_outcome(text_of(response, "/id")), "completed");
}

}  // namespace
}  // namespace bookstore::integration
