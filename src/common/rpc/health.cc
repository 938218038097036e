#include "rpc/health.h"

#include <grpcpp/channel.h>
#include <grpcpp/generic/generic_stub.h>

#include <chrono>
#include <future>

#include "rpc/connection/channel.h"
#include "rpc/connection/discovery.h"
#include "rpc/tsan_annotations.h"

namespace bookstore::rpc {
namespace {

constexpr char kCheck[] = "/grpc.health.v1.Health/Check";

// Compares the reply with the encoding of HealthCheckResponse{status: SERVING}, a single varint
// field. The protocol is frozen, and the gRPC library does not include its generated code.
bool is_serving(const grpc::ByteBuffer& reply) {
  grpc::Slice bytes;
  if (!reply.DumpToSingleSlice(&bytes).ok()) return false;
  return bytes.size() == 2 && bytes.begin()[0] == 0x08 && bytes.begin()[1] == 0x01;
}

}  // namespace

void start_health_check(const std::shared_ptr<grpc::Channel>& channel, base::DurationMs timeout_ms,
                        std::function<void(const grpc::Status&, bool serving)> done) {
  struct Exchange {
    // Outlives the context, which would otherwise drop the channel's last reference inside
    // libgrpc++, where ThreadSanitizer cannot see the synchronisation.
    std::shared_ptr<grpc::Channel> channel;
    grpc::ClientContext context;
    const grpc::Slice empty{""};
    const grpc::ByteBuffer request{&empty, 1};
    grpc::ByteBuffer reply;
  };
  const auto exchange = std::make_shared<Exchange>();
  exchange->channel = channel;
  exchange->context.set_deadline(std::chrono::system_clock::now() +
                                 std::chrono::milliseconds(timeout_ms));
  std::function<void(grpc::Status)> ended = [exchange,
                                             done = std::move(done)](const grpc::Status& status) {
    const GrpcCallbackScope callback_scope;
    done(status, status.ok() && is_serving(exchange->reply));
  };
  grpc::GenericStub stub(channel);
  tsan_release_to_grpc();
  stub.UnaryCall(&exchange->context, kCheck, {}, &exchange->request, &exchange->reply,
                 std::move(ended));
}

std::future<std::pair<grpc::Status, bool>> start_health_check(
    const std::shared_ptr<grpc::Channel>& channel, base::DurationMs timeout_ms) {
  const auto ended = std::make_shared<std::promise<std::pair<grpc::Status, bool>>>();
  auto result = ended->get_future();
  start_health_check(channel, timeout_ms, [ended](const grpc::Status& status, bool serving) {
    ended->set_value({status, serving});
  });
  return result;
}

class HealthCheck::Impl {
 public:
  Impl(const std::string& role, std::string address, const base::Clock& clock)
      : address_(std::move(address)),
        clock_(clock),
        channel_({.address = address_, .role = role}, clock) {}

  std::future<absl::Status> start(base::Deadline deadline) {
    if (is_dns_name(address_))
      return std::async(std::launch::deferred, [this] { return check_resolved(address_); });
    auto result = start_health_check(channel_.get(), deadline.remaining_ms(clock_));
    return std::async(std::launch::deferred, [this, result = std::move(result)]() mutable {
      const auto [status, serving] = result.get();
      return record(status, serving);
    });
  }

 private:
  absl::Status record(const grpc::Status& status, bool serving) {
    channel_.record(status);
    if (status.error_code() == grpc::StatusCode::DEADLINE_EXCEEDED)
      return absl::DeadlineExceededError(address_ + " does not respond");
    if (!status.ok()) return absl::UnavailableError(address_ + " cannot be reached");
    if (!serving) return absl::FailedPreconditionError(address_ + " reports NOT_SERVING");
    return absl::OkStatus();
  }

  const std::string address_;
  const base::Clock& clock_;
  Channel channel_;
};

HealthCheck::HealthCheck(const std::string& role, std::string address, const base::Clock& clock)
    : impl_(std::make_unique<Impl>(role, std::move(address), clock)) {}
HealthCheck::~HealthCheck() = default;

std::future<absl::Status> HealthCheck::start(base::Deadline deadline) {
  return impl_->start(deadline);
}

}  // namespace bookstore::rpc
