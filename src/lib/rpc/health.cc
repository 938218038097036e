#include "rpc/health.h"

#include <grpcpp/channel.h>
#include <grpcpp/generic/generic_stub.h>

#include <chrono>
#include <future>

#include "rpc/connection/channel.h"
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

class HealthCheck::Impl {
 public:
  Impl(const std::string& role, std::string address, const base::Clock& clock)
      : address_(std::move(address)),
        clock_(clock),
        channel_({.address = address_, .role = role}, clock) {}

  absl::Status check(base::Deadline deadline) {
    grpc::ClientContext context;
    context.set_deadline(std::chrono::system_clock::now() +
                         std::chrono::milliseconds(deadline.remaining_ms(clock_)));
    const grpc::Slice empty("");
    const grpc::ByteBuffer request(&empty, 1);
    grpc::ByteBuffer reply;
    std::promise<grpc::Status> ended;
    grpc::GenericStub stub(channel_.get());
    tsan_release_to_grpc();
    stub.UnaryCall(&context, kCheck, {}, &request, &reply, [&](grpc::Status status) {
      const GrpcCallbackScope callback_scope;
      ended.set_value(std::move(status));
    });
    const grpc::Status status = ended.get_future().get();
    channel_.record(status);
    if (status.error_code() == grpc::StatusCode::DEADLINE_EXCEEDED)
      return absl::DeadlineExceededError(address_ + " does not respond");
    if (!status.ok()) return absl::UnavailableError(address_ + " cannot be reached");
    if (!is_serving(reply)) return absl::FailedPreconditionError(address_ + " reports NOT_SERVING");
    return absl::OkStatus();
  }

 private:
  const std::string address_;
  const base::Clock& clock_;
  Channel channel_;
};

HealthCheck::HealthCheck(const std::string& role, std::string address, const base::Clock& clock)
    : impl_(std::make_unique<Impl>(role, std::move(address), clock)) {}
HealthCheck::~HealthCheck() = default;

absl::Status HealthCheck::check(base::Deadline deadline) {
  return impl_->check(deadline);
}

}  // namespace bookstore::rpc
