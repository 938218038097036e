// Tests, with real sockets and certificates, which callers may send Raft messages and raise fences.
#include "rpc/transport.h"

#include <gmock/gmock.h>
#include <grpcpp/create_channel.h>
#include <grpcpp/generic/generic_stub.h>
#include <grpcpp/security/credentials.h>
#include <gtest/gtest.h>
#include <unistd.h>

#include <atomic>
#include <filesystem>
#include <fstream>
#include <future>
#include <latch>
#include <thread>
#include <vector>

#include "base/status.h"
#include "contracts/callers.h"
#include "contracts/methods.h"
#include "crypto/certificate.h"
#include "rpc/call_context.h"
#include "rpc/client.h"
#include "rpc/health.h"
#include "rpc/server.h"
#include "rpc/tsan_annotations.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::rpc {
namespace {

namespace executor = contracts::executor;
namespace inventory = contracts::inventory;
using ::testing::HasSubstr;
using TransportPtr = std::shared_ptr<const Transport>;

class TransportTest : public ::testing::Test {
 protected:
  TransportTest() {
    std::filesystem::create_directories(folder_);
    write("ca.pem", authority_.certificate);
  }
  ~TransportTest() override {
    client_.reset();
    server_.reset();
    std::filesystem::remove_all(folder_);
  }

  // Replaces the file atomically, as `./bookstore certificates` does.
  std::string write(const std::string& name, const std::string& text) const {
    const auto path = folder_ / name;
    std::ofstream(path.string() + ".new") << text;
    std::filesystem::rename(path.string() + ".new", path);
    return path.string();
  }
  std::string write_identity(const std::string& name, const crypto::Identity& authority,
                             std::string_view role) const {
    const auto issued = crypto::issue(authority, contracts::certificate_name(role), 1).value();
    return write(name, std::string(issued.key.reveal()) + issued.certificate);
  }
  TransportPtr with_certificate(std::string_view role) const {
    const std::string file = write_identity(std::string(role) + ".pem", authority_, role);
    return std::make_shared<Transport>(Transport::Files{folder_ / "ca.pem", file, file});
  }

  // Starts a server with the executor's peer service and the inventory service.
  void serve(TransportPtr transport, const std::string& listen = "127.0.0.1:0") {
    server_ = std::make_unique<Server>(
        Server::Config{.listen = listen, .transport = std::move(transport)}, clock_);
    server_->handle(deliver_, [this](ServerCall&, const executor::DeliverRequest&) {
      ++votes_;
      return absl::StatusOr<executor::DeliverReply>(executor::DeliverReply());
    });
    server_->handle(executor::kJoin, [](ServerCall&, const executor::JoinRequest&) {
      return absl::StatusOr<executor::JoinReply>(executor::JoinReply());
    });
    const auto raise_fence = [this](ServerCall&, const auto& request) {
      fence_ = std::max<uint64_t>(fence_, request.fence());
      return absl::StatusOr<contracts::common::ParticipantReply>(
          contracts::common::ParticipantReply());
    };
    server_->handle(inventory::kPrepare, raise_fence);
    server_->handle(inventory::kCommit, raise_fence);
    server_->handle(inventory::kAbort, raise_fence);
    const auto port = server_->start();
    ASSERT_OK(port);
    address_ = "127.0.0.1:" + std::to_string(*port);
  }
  void connect(TransportPtr transport, const std::string& expected_role = "executor") {
    client_ = std::make_unique<Client>(Client::Config{.peer = "executor-2",
                                                      .addresses = {address_},
                                                      .role = expected_role,
                                                      .transport = std::move(transport)},
                                       clock_, random_);
  }
  CallOptions within(base::DurationMs duration_ms) {
    return {.deadline = base::Deadline::after(clock_, duration_ms)};
  }
  absl::Status vote() {
    return client_->call_and_wait(executor::kDeliver, {}, within(5'000)).status();
  }
  absl::Status raise_fence(uint64_t fence) {
    inventory::PrepareRequest request;
    request.set_fence(fence);
    return client_->call_and_wait(inventory::kPrepare, request, within(5'000)).status();
  }
  void expect_calls_rejected() {
    EXPECT_FALSE(vote().ok());
    EXPECT_FALSE(raise_fence(1'000).ok());
    EXPECT_EQ(votes_, 0);
    EXPECT_EQ(fence_, 0u);
  }

  base::SystemClock clock_;
  base::SystemRandom random_;
  const std::filesystem::path folder_ =
      std::filesystem::temp_directory_path() / ("transport_test." + std::to_string(getpid()));
  const crypto::Identity authority_ = crypto::make_authority("Test shop", 1).value();
  contracts::Method<executor::DeliverRequest, executor::DeliverReply> deliver_ = executor::kDeliver;
  std::atomic<int> votes_{0};
  std::atomic<uint64_t> fence_{0};
  std::string address_;
  std::unique_ptr<Server> server_;
  std::unique_ptr<Client> client_;
};

// `cluster status` connects to all members at once, in a process without other connections.
// The race is rare, so a regression may only show after many runs of this test.
TEST_F(TransportTest, ConcurrentFirstConnectionsSucceed) {
  constexpr int kClients = 5;
  serve(with_certificate("executor"));
  for (int round = 0; round < 10 && !HasFailure(); ++round) {
    const TransportPtr transport = with_certificate("executor");
    std::latch start(kClients);
    std::vector<std::jthread> threads(kClients);
    for (std::jthread& thread : threads) {
      thread = std::jthread([&] {
        Client client({.peer = "executor", .addresses = {address_}, .transport = transport}, clock_,
                      random_);
        start.arrive_and_wait();
        const auto reply = client.call_and_wait(executor::kDeliver, {}, within(5'000));
        EXPECT_TRUE(reply.ok()) << "round " << round << ": " << reply.status();
      });
    }
  }
}

TEST_F(TransportTest, ExecutorRoleMayVoteAndRaiseFence) {
  serve(with_certificate("executor"));
  connect(with_certificate("executor"));
  EXPECT_OK(vote());
  EXPECT_OK(raise_fence(7));
  EXPECT_GE(votes_, 1);
  EXPECT_EQ(fence_, 7u);
}

TEST_F(TransportTest, RejectsOtherRoles) {
  serve(with_certificate("executor"));
  for (const std::string_view role : contracts::kRoles) {
    if (role == "executor") continue;
    connect(with_certificate(role));
    const auto error_detail = error_detail_of(vote());
    ASSERT_TRUE(error_detail) << role;
    EXPECT_EQ(error_detail->code, "wrong_role");
    expect_calls_rejected();
  }
}

TEST_F(TransportTest, MethodWithoutCallersRejectsEveryRole) {
  deliver_.callers = {};
  serve(with_certificate("executor"));
  for (const std::string_view role : contracts::kRoles) {
    connect(with_certificate(role));
    EXPECT_EQ(vote().code(), absl::StatusCode::kPermissionDenied) << role;
  }
  EXPECT_EQ(votes_, 0);
}

TEST_F(TransportTest, RejectsCertificateFromOtherAuthority) {
  serve(with_certificate("executor"));
  const auto other_authority = crypto::make_authority("Test shop", 1).value();
  const std::string forged = write_identity("forged.pem", other_authority, "executor");
  // The client trusts the server's authority, so the rejection must come from the server.
  connect(std::make_shared<Transport>(Transport::Files{folder_ / "ca.pem", forged, forged}));
  expect_calls_rejected();
}

TEST_F(TransportTest, RejectsPlaintextClient) {
  serve(with_certificate("executor"));
  connect(std::make_shared<Transport>(Transport::Plaintext::kOnThisMachine));
  expect_calls_rejected();
}

TEST_F(TransportTest, RejectsClientWithoutCertificate) {
  serve(with_certificate("executor"));
  grpc::ChannelArguments arguments;
  arguments.SetSslTargetNameOverride(contracts::certificate_name("executor"));
  grpc::GenericStub stub(grpc::CreateCustomChannel(
      address_, grpc::SslCredentials({.pem_root_certs = authority_.certificate}), arguments));
  grpc::ClientContext context;
  context.set_deadline(std::chrono::system_clock::now() + std::chrono::seconds(5));
  const grpc::Slice empty("");
  const grpc::ByteBuffer request(&empty, 1);
  grpc::ByteBuffer response;
  std::promise<grpc::Status> ended;
  tsan_release_to_grpc();
  stub.UnaryCall(&context, "/bookstore.order_executor.v1.ExecutorPeers/Deliver", {}, &request,
                 &response, [&](grpc::Status status) {
                   const GrpcCallbackScope callback_scope;
                   ended.set_value(std::move(status));
                 });
  EXPECT_EQ(ended.get_future().get().error_code(), grpc::StatusCode::UNAVAILABLE);
  EXPECT_EQ(votes_, 0);
}

TEST_F(TransportTest, HealthCheckAcceptsAnyRoleAndVerifiesServerRole) {
  serve(with_certificate("executor"));
  const TransportPtr before = Transport::of_process();
  Transport::use(with_certificate("fraud"));
  const auto check_health = [&](const std::string& role) {
    return HealthCheck(role, address_, clock_).check(base::Deadline::after(clock_, 5'000));
  };
  EXPECT_OK(check_health("executor"));
  EXPECT_FALSE(check_health("payment").ok());
  Transport::use(before);
}

TEST_F(TransportTest, ClientRejectsServerWithWrongRole) {
  serve(with_certificate("fraud"));
  connect(with_certificate("executor"), "executor");
  EXPECT_TRUE(absl::IsUnavailable(vote()));
  EXPECT_EQ(votes_, 0);
  connect(with_certificate("executor"), "fraud");
  EXPECT_OK(vote());
}

TEST_F(TransportTest, ReloadsRenewedCertificatesWithoutRestart) {
  serve(with_certificate("executor"));
  const auto next = crypto::make_authority("Next authority", 1).value();
  const std::string caller = write_identity("next.pem", next, "executor");
  // A client that trusts both authorities and has a certificate from the new one.
  write("both.pem", authority_.certificate + next.certificate);
  const auto renewed =
      std::make_shared<Transport>(Transport::Files{folder_ / "both.pem", caller, caller});
  connect(renewed);
  EXPECT_FALSE(vote().ok());
  write("ca.pem", next.certificate);
  write_identity("executor.pem", next, "executor");
  const auto deadline = base::Deadline::after(clock_, 30'000);
  absl::Status voted = vote();
  while (!voted.ok() && !deadline.passed(clock_)) voted = vote();
  EXPECT_OK(voted);
  // Certificates of the old authority are no longer accepted.
  const std::string old = write_identity("old.pem", authority_, "executor");
  votes_ = 0;
  connect(std::make_shared<Transport>(Transport::Files{folder_ / "both.pem", old, old}));
  expect_calls_rejected();
}

TEST_F(TransportTest, PlaintextIsLoopbackOnlyByDefault) {
  const Transport plain(Transport::Plaintext::kOnThisMachine);
  for (const char* own :
       {"127.0.0.1:7201", "127.9.9.9:0", "localhost:7201", "[::1]:7201", "unix:/run/x"})
    EXPECT_OK(plain.allows(own)) << own;
  const Transport unrestricted(Transport::Plaintext::kEverywhere);
  for (const char* other : {"0.0.0.0:7201", "[::]:7201", "10.0.0.5:7201", "[2001:db8::1]:7201",
                            "executor.shop.example:7201", "localhost.example.org:7201"}) {
    EXPECT_TRUE(absl::IsFailedPrecondition(plain.allows(other))) << other;
    EXPECT_OK(unrestricted.allows(other)) << other;
  }
}

TEST_F(TransportTest, ServerAndClientRejectRemotePlaintextAddress) {
  const auto plain = std::make_shared<Transport>(Transport::Plaintext::kOnThisMachine);
  Server server({.listen = "0.0.0.0:0", .transport = plain}, clock_);
  EXPECT_THAT(base::str(server.start().status().message()), HasSubstr("--tls-certificate"));
  address_ = "192.0.2.1:7201";
  connect(plain);
  EXPECT_TRUE(absl::IsFailedPrecondition(vote()));
}

TEST_F(TransportTest, SocketFolderReplacesTcpPortAcrossRestarts) {
  serve(Transport::of_process());  // Finds a free port.
  const auto sockets = std::make_shared<Transport>(Transport::Plaintext::kOnThisMachine, folder_);
  connect(sockets);
  EXPECT_FALSE(vote().ok()) << "the client must not fall back to TCP";
  for (int start = 0; start < 2; ++start) {
    server_.reset();
    serve(sockets, address_);
    const auto deadline = base::Deadline::after(clock_, 20'000);
    while (!vote().ok()) ASSERT_FALSE(deadline.passed(clock_));
  }
  connect(Transport::of_process());
  EXPECT_FALSE(vote().ok()) << "the server must not listen on TCP";
}

TEST_F(TransportTest, SecondServerCannotTakeSocketInUse) {
  const auto sockets = std::make_shared<Transport>(Transport::Plaintext::kOnThisMachine, folder_);
  serve(sockets, "127.0.0.1:7201");
  Server second({.listen = address_, .transport = sockets}, clock_);
  EXPECT_TRUE(absl::IsAlreadyExists(second.start().status()));
}

TEST_F(TransportTest, OnlyLoopbackAddressMapsToSocket) {
  const Transport plain(Transport::Plaintext::kEverywhere, "/run/shop");
  EXPECT_EQ(plain.target("127.0.0.1:7201"), "unix:/run/shop/7201/grpc");
  EXPECT_EQ(plain.target("10.0.0.1:7201"), "10.0.0.1:7201");
}

}  // namespace
}  // namespace bookstore::rpc
