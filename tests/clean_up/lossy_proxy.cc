#include "lossy_proxy.h"

#include <grpcpp/create_channel.h>
#include <grpcpp/generic/async_generic_service.h>
#include <grpcpp/generic/generic_stub.h>
#include <grpcpp/security/credentials.h>
#include <grpcpp/security/server_credentials.h>
#include <grpcpp/server.h>
#include <grpcpp/server_builder.h>

#include <utility>

#include "base/bytes.h"
#include "base/check.h"

namespace bookstore::clean_up {
namespace {

// The state of one upstream call. It may outlive the downstream call that caused it.
struct UpstreamCall {
  grpc::ClientContext context;
  grpc::ByteBuffer request, reply;
};

}  // namespace

class LossyProxy::Impl final : public grpc::CallbackGenericService {
 public:
  explicit Impl(Config config)
      : config_(std::move(config)),
        stub_(grpc::CreateChannel(config_.upstream, grpc::InsecureChannelCredentials())) {
    grpc::ServerBuilder builder;
    int port = 0;
    builder.AddListeningPort("127.0.0.1:0", grpc::InsecureServerCredentials(), &port);
    builder.RegisterCallbackGenericService(this);
    server_ = builder.BuildAndStart();
    BOOKSTORE_CHECK(server_ != nullptr && port != 0, "the proxy could not bind a port");
    port_ = port;
  }
  ~Impl() override { server_->Shutdown(); }

  grpc::ServerGenericBidiReactor* CreateReactor(
      grpc::GenericCallbackServerContext* context) override {
    return new Call(*this, context);
  }

  const Config config_;
  grpc::GenericStub stub_;
  std::unique_ptr<grpc::Server> server_;
  int port_ = 0;
  std::atomic<bool> faults_disabled_{false};
  std::atomic<uint64_t> calls_{0}, dropped_{0}, duplicated_{0};

 private:
  class Call final : public grpc::ServerGenericBidiReactor {
   public:
    Call(Impl& proxy, grpc::GenericCallbackServerContext* context)
        : proxy_(proxy), context_(context) {
      const uint64_t hash = base::hash64(std::to_string(++proxy_.calls_), proxy_.config_.seed);
      if (!proxy_.faults_disabled_) {
        const auto drop_roll = static_cast<int>(hash % 200);  // In units of 0.5%.
        drop_request_ = drop_roll < proxy_.config_.drop_percent;
        drop_reply_ = !drop_request_ && drop_roll < 2 * proxy_.config_.drop_percent;
        duplicate_ = static_cast<int>((hash >> 32) % 100) < proxy_.config_.duplicate_percent;
      }
      StartRead(&request_);
    }

    void OnReadDone(bool ok) override {
      if (!ok) return Finish(grpc::Status(grpc::StatusCode::CANCELLED, "no request received"));
      if (drop_request_) {
        ++proxy_.dropped_;
        return Finish(grpc::Status(grpc::StatusCode::UNAVAILABLE, "request dropped by the proxy"));
      }
      auto call = make_upstream_call();
      proxy_.stub_.UnaryCall(
          &call->context, context_->method(), grpc::StubOptions(), &call->request, &call->reply,
          [this, call](const grpc::Status& status) { on_upstream_done(*call, status); });
    }
    void OnDone() override { delete this; }

   private:
    std::shared_ptr<UpstreamCall> make_upstream_call() const {
      auto call = std::make_shared<UpstreamCall>();
      call->request = request_;
      call->context.set_deadline(context_->deadline());
      for (const auto& [key, value] : context_->client_metadata()) {
        const std::string name(key.data(), key.size());
        if (name.starts_with("bookstore-") || name == "traceparent") {
          call->context.AddMetadata(name, std::string(value.data(), value.size()));
        }
      }
      return call;
    }

    void on_upstream_done(UpstreamCall& call, const grpc::Status& status) {
      if (duplicate_) {
        ++proxy_.duplicated_;
        auto duplicate = make_upstream_call();
        proxy_.stub_.UnaryCall(&duplicate->context, context_->method(), grpc::StubOptions(),
                               &duplicate->request, &duplicate->reply,
                               [duplicate](const grpc::Status&) {});
      }
      if (drop_reply_) {
        ++proxy_.dropped_;
        return Finish(grpc::Status(grpc::StatusCode::UNAVAILABLE, "response dropped by the proxy"));
      }
      for (const auto& [key, value] : call.context.GetServerTrailingMetadata()) {
        const std::string name(key.data(), key.size());
        if (name.starts_with("bookstore-")) {
          context_->AddTrailingMetadata(name, std::string(value.data(), value.size()));
        }
      }
      if (!status.ok()) return Finish(status);
      reply_ = call.reply;
      StartWriteAndFinish(&reply_, grpc::WriteOptions(), status);
    }

    Impl& proxy_;
    grpc::GenericCallbackServerContext* const context_;
    grpc::ByteBuffer request_, reply_;
    bool drop_request_ = false, drop_reply_ = false, duplicate_ = false;
  };
};

LossyProxy::LossyProxy(Config config) : impl_(std::make_unique<Impl>(std::move(config))) {
  address_ = "127.0.0.1:" + std::to_string(impl_->port_);
}
LossyProxy::~LossyProxy() = default;

void LossyProxy::disable_faults() {
  impl_->faults_disabled_ = true;
}
uint64_t LossyProxy::calls() const {
  return impl_->calls_;
}
uint64_t LossyProxy::dropped() const {
  return impl_->dropped_;
}
uint64_t LossyProxy::duplicated() const {
  return impl_->duplicated_;
}

}  // namespace bookstore::clean_up
