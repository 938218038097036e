#include "rpc/server.h"

#include <google/protobuf/descriptor.h>
#include <google/protobuf/message.h>
#include <grpcpp/ext/proto_server_reflection_plugin.h>
#include <grpcpp/health_check_service_interface.h>
#include <grpcpp/impl/codegen/server_callback_handlers.h>
#include <grpcpp/impl/service_type.h>
#include <grpcpp/server.h>
#include <grpcpp/server_builder.h>

#include <atomic>
#include <chrono>
#include <cstdlib>
#include <limits>
#include <map>
#include <set>
#include <span>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "base/check.h"
#include "base/concurrency/periodic_task.h"
#include "base/concurrency/worker_pool.h"
#include "base/status.h"
#include "failure_policy/adaptive_limit.h"
#include "rpc/call_context.h"
#include "rpc/call_span.h"
#include "rpc/caller.h"
#include "rpc/connection/channel.h"
#include "rpc/connection/listener.h"
#include "rpc/poller_watch.h"
#include "rpc/transport.h"
#include "rpc/tsan_annotations.h"
#include "rpc/wire.h"
#include "telemetry/log.h"
#include "telemetry/throttle.h"
#include "telemetry/trace.h"

namespace bookstore::rpc {
namespace {

// Upper bound on a call's deadline, which also applies to calls that have none.
constexpr base::DurationMs kDeadlineMaxMs = 60'000;
constexpr base::DurationMs kOverloadedLogIntervalMs = 5'000;  // Log throttle, per method.
constexpr base::DurationMs kHealthIntervalMs = 1'000;
constexpr base::SteadyMs kNotDraining = std::numeric_limits<base::SteadyMs>::max();

base::Deadline deadline_of(const grpc::CallbackServerContext& context, const base::Clock& clock) {
  using std::chrono::milliseconds;
  const auto left = context.deadline() - std::chrono::system_clock::now();
  const auto remaining_ms = std::chrono::duration_cast<milliseconds>(left).count();
  return base::Deadline::after(clock,
                               std::clamp<base::DurationMs>(remaining_ms, 0, kDeadlineMaxMs));
}

std::string metadata_of(const grpc::CallbackServerContext& context, const char* key) {
  const auto found = context.client_metadata().find(key);
  if (found == context.client_metadata().end()) return {};
  return {found->second.data(), found->second.size()};
}

void set_connection_timeouts(grpc::ServerBuilder& builder) {
  builder.AddChannelArgument(GRPC_ARG_SERVER_HANDSHAKE_TIMEOUT_MS, kServerHandshakeMs);
  builder.AddChannelArgument(GRPC_ARG_KEEPALIVE_TIME_MS, kServerKeepaliveIntervalMs);
  builder.AddChannelArgument(GRPC_ARG_KEEPALIVE_TIMEOUT_MS, kServerKeepaliveTimeoutMs);
  builder.AddChannelArgument(kPingTimeoutArgument, kServerKeepaliveTimeoutMs);
  builder.AddChannelArgument(GRPC_ARG_KEEPALIVE_PERMIT_WITHOUT_CALLS, 1);
  // Accept any rate of pings instead of closing the connection with `too_many_pings`.
  builder.AddChannelArgument(GRPC_ARG_HTTP2_MAX_PING_STRIKES, 0);
}

// Implements both gRPC's reactor and the handler's ServerCall. Owns itself until gRPC calls
// OnDone(); a handler may keep it alive for longer.
class CallImpl final : public ServerCall, public grpc::ServerUnaryReactor {
 public:
  CallImpl(grpc::CallbackServerContext* context, grpc::ByteBuffer* response, std::string name,
           std::string_view full_name, std::atomic<uint64_t>& cancellations,
           const base::Clock& clock)
      : context_(context),
        response_(response),
        name_(std::move(name)),
        cancellations_(cancellations),
        deadline_(deadline_of(*context, clock)),
        span_(start_call_span(metadata_of(*context, kTraceKey), full_name,
                              telemetry::SpanKind::kServer)) {}

  void keep(std::shared_ptr<CallImpl> self) { self_ = std::move(self); }
  const std::string& name() const { return name_; }
  absl::Status check_role(std::span<const std::string_view> callers) const {
    return check_caller(*context_->auth_context(), name_, callers);
  }

  // Decodes the order metadata and, if there is an order registry, records the receive event. Init
  // creates the order's state; every Init request has an issued_at_ms field for that purpose.
  absl::Status admit(checkers::OrderRegistry* registry,
                     const google::protobuf::MessageLite& request) {
    const std::string bytes = metadata_of(*context_, kOrderKey);
    if (bytes.empty()) return absl::OkStatus();
    const auto metadata = decode_order(bytes);
    if (!metadata) return absl::InvalidArgumentError("cannot parse the order metadata");
    incoming_ = metadata->clock;
    order_.order_id = metadata->order_id;
    order_.epoch = metadata->epoch;
    if (registry == nullptr) return absl::OkStatus();
    auto begun = name_ == "Init"
                     ? registry->init(order_.order_id, order_.epoch, issued_at_ms(request))
                     : registry->begin(order_.order_id, order_.epoch);
    if (!begun.ok()) return begun.status();
    activity_ = *std::move(begun);
    order_.recorder = activity_.recorder();
    order_.recorder->receive("recv " + name_, incoming_);
    return absl::OkStatus();
  }

  void respond(const absl::Status& status, const google::protobuf::MessageLite* reply) {
    BOOKSTORE_CHECK(!responded_.exchange(true), name_, " responded twice");
    if (order_.recorder) reply_clock_ = order_.recorder->send("send " + name_ + " reply");
    activity_.end();  // This call records no further events.
    if (reply_clock_)
      context_->AddTrailingMetadata(kClockKey, encode_reply_clock(*reply_clock_, incoming_));
    if (status.ok()) *response_ = to_buffer(*reply);
    end_call_span(span_, telemetry::SpanKind::kServer, status);
    tsan_release_to_grpc();
    Finish(to_grpc(status));
  }

  base::Deadline deadline() const override { return deadline_; }
  bool cancelled() const override { return cancelled_; }
  const std::string& traceparent() const override { return span_.traceparent(); }
  const OrderScope& order() const override { return order_; }
  const causality::VectorClock& incoming_clock() const override { return incoming_; }
  void set_reply_clock(const causality::VectorClock& clock) override { reply_clock_ = clock; }

  void OnCancel() override {
    const GrpcCallbackScope callback_scope;
    cancelled_ = true;
  }
  void OnDone() override {
    const GrpcCallbackScope callback_scope;
    // Counted here and not in respond(): a fast handler responds before gRPC reports the
    // cancellation.
    if (cancelled_) ++cancellations_;
    self_.reset();
  }
  // Lets gRPC run OnCancel() and OnDone() inline instead of waking a thread. gRPC marks this API as
  // internal, like the raw registration below. If a later version removes it, the override can be
  // dropped at the cost of a fifth of the throughput.
  bool InternalInlineable() override { return true; }

 private:
  static base::WallMs issued_at_ms(const google::protobuf::MessageLite& request) {
    const auto& message = static_cast<const google::protobuf::Message&>(request);
    const auto* field = message.GetDescriptor()->FindFieldByName("issued_at_ms");
    BOOKSTORE_CHECK(field != nullptr, message.GetTypeName(), " has no issued_at_ms");
    return message.GetReflection()->GetInt64(message, field);
  }

  grpc::CallbackServerContext* const context_;
  grpc::ByteBuffer* const response_;
  const std::string name_;
  std::atomic<uint64_t>& cancellations_;  // Owned by the server, which outlives its calls.
  const base::Deadline deadline_;
  telemetry::Span span_;
  OrderScope order_;
  checkers::OrderRegistry::Call activity_;
  causality::VectorClock incoming_;
  std::optional<causality::VectorClock> reply_clock_;
  std::atomic<bool> cancelled_{false};
  std::atomic<bool> responded_{false};
  std::shared_ptr<CallImpl> self_;
};

// Registers methods that exchange raw bytes. Equivalent to what gRPC's code generator emits for a
// "raw callback" service, but with method names supplied at run time.
class ByteService final : public grpc::Service {
 public:
  using Handler = std::function<grpc::ServerUnaryReactor*(
      grpc::CallbackServerContext*, const grpc::ByteBuffer*, grpc::ByteBuffer*)>;

  void add(const std::string& path, Handler handler) {
    paths_.push_back(std::make_unique<std::string>(path));  // gRPC keeps the pointer.
    AddMethod(new grpc::internal::RpcServiceMethod(paths_.back()->c_str(),
                                                   grpc::internal::RpcMethod::NORMAL_RPC, nullptr));
    MarkMethodRawCallback(
        static_cast<int>(paths_.size()) - 1,
        new grpc::internal::CallbackUnaryHandler<grpc::ByteBuffer, grpc::ByteBuffer>(
            std::move(handler)));
  }

 private:
  std::vector<std::unique_ptr<std::string>> paths_;
};

}  // namespace

class Server::Impl {
 public:
  Impl(Config config, const base::Clock& clock, checkers::OrderRegistry* registry)
      : config_(std::move(config)),
        clock_(clock),
        registry_(registry),
        limit_(failure_policy::AdaptiveLimit::for_pool(config_.threads, config_.queue_capacity)),
        pool_("rpc", config_.threads, config_.queue_capacity) {}

  ~Impl() { shutdown(base::Deadline::after(clock_, 0)); }

  void add(const char* service, const char* name, failure_policy::TrafficClass traffic_class,
           std::span<const std::string_view> callers, bool blocking, MakeRequest make_request,
           Invoke invoke) {
    BOOKSTORE_CHECK(server_ == nullptr, "handlers are added before start");
    const auto* method = google::protobuf::DescriptorPool::generated_pool()->FindMethodByName(
        absl::StrCat(service, ".", name));
    BOOKSTORE_CHECK(method != nullptr, service, ".", name, " is in no proto file");
    BOOKSTORE_CHECK(make_request()->GetTypeName() == method->input_type()->full_name(), name);
    BOOKSTORE_CHECK(handled_[service].insert(name).second, name, " is handled twice");
    services_[service].add(
        absl::StrCat("/", service, "/", name),
        [this, handler = Handler{name, absl::StrCat(service, "/", name), blocking, traffic_class,
                                 callers, served_[name], std::move(make_request),
                                 std::move(invoke)}](grpc::CallbackServerContext* context,
                                                     const grpc::ByteBuffer* request,
                                                     grpc::ByteBuffer* response) {
          const GrpcCallbackScope callback_scope;
          auto call = std::make_shared<CallImpl>(context, response, handler.name, handler.full_name,
                                                 handler.served.cancelled, clock_);
          call->keep(call);
          dispatch(call, *request, handler);
          return static_cast<grpc::ServerUnaryReactor*>(call.get());
        });
  }

  absl::StatusOr<int> start() {
    check_complete();
    BOOKSTORE_RETURN_IF_ERROR(config_.transport->allows(config_.listen));
    auto listener = std::make_unique<Listener>(config_.listen, clock_);
    const std::string target = config_.transport->target(config_.listen);
    BOOKSTORE_ASSIGN_OR_RETURN(int port, listener->bind(target));
    if (target != config_.listen &&
        !absl::SimpleAtoi(config_.listen.substr(config_.listen.rfind(':') + 1), &port))
      return absl::InvalidArgumentError("the listen address " + config_.listen + " has no port");
    silence_grpc_log();
    grpc::EnableDefaultHealthCheckService(true);
    grpc::reflection::InitProtoReflectionServerBuilderPlugin();
    grpc::ServerBuilder builder;
    acceptor_ = builder.experimental().AddExternalConnectionAcceptor(
        grpc::ServerBuilder::experimental_type::ExternalConnectionType::FROM_FD,
        config_.transport->for_server());
    set_connection_timeouts(builder);
    builder.AddChannelArgument(GRPC_ARG_ENABLE_CHANNELZ, 0);  // Its statistics are never read.
    builder.SetMaxReceiveMessageSize(static_cast<int>(config_.message_bytes_max));
    for (auto& [name, service] : services_) builder.RegisterService(&service);
    tsan_release_to_grpc();
    server_ = builder.BuildAndStart();
    if (server_ == nullptr) return absl::InternalError("cannot start the gRPC server");
    set_serving(true);
    listener_ = std::move(listener);
    listener_->start([this](int listening_socket, int connection) {
      grpc::experimental::ExternalConnectionAcceptor::NewConnectionParameters parameters;
      parameters.listener_fd = listening_socket;
      parameters.fd = connection;
      acceptor_->HandleNewConnection(&parameters);
    });
    watch_health();
    return port;
  }

  void watch_health() {
    health_task_.start(
        {.thread_name = "rpc-health", .initial_delay_ms = kHealthIntervalMs},
        [this, poller = PollerWatch(*server_), was_serving = true](const std::stop_token&) mutable {
          poller.check();
          const bool serving = config_.can_serve() && base::liveness_failure().empty();
          if (std::exchange(was_serving, serving) != serving) set_serving(serving);
          return kHealthIntervalMs;
        });
  }

  void set_serving(bool serving) {
    if (server_ == nullptr) return;
    auto* health = server_->GetHealthCheckService();
    health->SetServingStatus(serving);
    for (const auto& [name, methods] : handled_) health->SetServingStatus(name, serving);
  }

  void shutdown(base::Deadline deadline) {
    if (server_ == nullptr) return;
    health_task_.stop();
    set_serving(false);
    listener_.reset();
    drain_ends_ms_ = clock_.steady_ms() + deadline.remaining_ms(clock_);
    server_->Shutdown(std::chrono::system_clock::now() +
                      std::chrono::milliseconds(deadline.remaining_ms(clock_)));
    pool_.stop();  // Stop the pool first: running handlers still respond through the server.
    server_.reset();
    tsan_acquire_from_grpc();
    for (const auto& [method, served] : served_) {
      if (served.cancelled_at_shutdown == 0) continue;
      telemetry::log(
          telemetry::Level::kWarning, "calls_cancelled_at_shutdown",
          {{"method", method}, {"running", std::to_string(served.cancelled_at_shutdown)}});
    }
  }

  // Counters of one method.
  struct MethodCounters {
    std::atomic<uint64_t> calls{0}, without_order{0};
    // Cancelled by the client or timed out before the reply was sent.
    std::atomic<uint64_t> cancelled{0};
    std::atomic<uint64_t> cancelled_at_shutdown{0};  // Still running at the drain deadline.
  };

  std::atomic<uint64_t> calls_{0}, failures_{0}, overloaded_{0}, without_order_{0};
  std::map<std::string, MethodCounters> served_;  // No keys are added after start().

 private:
  struct Handler {
    std::string name;
    std::string full_name;
    bool blocking;
    failure_policy::TrafficClass traffic_class;
    std::span<const std::string_view> callers;  // Roles that may call the method.
    MethodCounters& served;
    MakeRequest make_request;
    Invoke invoke;
  };

  void dispatch(const std::shared_ptr<CallImpl>& call, const grpc::ByteBuffer& bytes,
                const Handler& handler) {
    const telemetry::TraceScope trace(call->traceparent());
    ++calls_;
    ++handler.served.calls;
    std::shared_ptr<google::protobuf::MessageLite> request = handler.make_request();
    // Parse before the role check, so that the buffer is zeroed for every caller.
    const bool parsed = from_buffer(bytes, request.get());
    if (config_.transport->encrypted()) {
      if (absl::Status authorised = call->check_role(handler.callers); !authorised.ok()) {
        send_reply(call, authorised, nullptr);
        return;
      }
    }
    if (!parsed) {
      send_reply(call, absl::InvalidArgumentError("cannot parse the request"), nullptr);
      return;
    }
    if (absl::Status admitted = call->admit(registry_, *request); !admitted.ok()) {
      send_reply(call, admitted, nullptr);
      return;
    }
    if (call->order().order_id.empty()) {
      ++without_order_;
      ++handler.served.without_order;
    }
    auto run = [this, call, request, &invoke = handler.invoke] {
      const telemetry::TraceScope handler_trace(call->traceparent());
      if (call->cancelled() || call->deadline().passed(clock_)) {
        send_reply(call,
                   absl::DeadlineExceededError("the deadline expired before the handler started"),
                   nullptr);
        return;
      }
      base::WorkerPool::set_task_timeout(call->deadline().remaining_ms(clock_));
      invoke(call, request.get(),
             [this, call](const absl::Status& status, const google::protobuf::MessageLite* reply) {
               send_reply(call, status, reply);
             });
    };
    if (!handler.blocking) {
      run();
    } else if (!failure_policy::submit_within(limit_, pool_, handler.traffic_class, clock_,
                                              std::move(run))) {
      ++overloaded_;
      telemetry::Throttle("server_overloaded", call->name(), kOverloadedLogIntervalMs)
          .log(telemetry::Level::kWarning, {{"method", call->name()},
                                            {"order_id", call->order().order_id},
                                            {"queued", std::to_string(pool_.queued())}});
      send_reply(call,
                 make_error(absl::StatusCode::kResourceExhausted, "overloaded",
                            "the server is overloaded; retry later", true, 50),
                 nullptr);
    }
  }

  void send_reply(const std::shared_ptr<CallImpl>& call, const absl::Status& status,
                  const google::protobuf::MessageLite* reply) {
    if (!status.ok()) ++failures_;
    if (drain_ends_ms_ != kNotDraining && call->cancelled() && clock_.steady_ms() >= drain_ends_ms_)
      ++served_.at(call->name()).cancelled_at_shutdown;
    call->respond(status, reply);
  }

  void check_complete() const {
    for (const auto& [name, methods] : handled_) {
      const auto* service =
          google::protobuf::DescriptorPool::generated_pool()->FindServiceByName(name);
      for (int i = 0; i < service->method_count(); ++i) {
        BOOKSTORE_CHECK(methods.contains(std::string(service->method(i)->name())), name, ".",
                        service->method(i)->name(), " has no handler");
      }
    }
  }

  const Config config_;
  const base::Clock& clock_;
  checkers::OrderRegistry* const registry_;
  failure_policy::AdaptiveLimit limit_;
  base::WorkerPool pool_;
  std::map<std::string, std::set<std::string>> handled_;
  std::map<std::string, ByteService> services_;
  std::unique_ptr<grpc::Server> server_;
  std::unique_ptr<grpc::experimental::ExternalConnectionAcceptor> acceptor_;
  std::unique_ptr<Listener> listener_;
  std::atomic<base::SteadyMs> drain_ends_ms_{kNotDraining};
  base::PeriodicTask health_task_;
};

Server::Server(Config config, const base::Clock& clock, checkers::OrderRegistry* registry)
    : impl_(std::make_unique<Impl>(std::move(config), clock, registry)) {}

Server::~Server() = default;

void Server::add(const char* service, const char* name, failure_policy::TrafficClass traffic_class,
                 std::span<const std::string_view> callers, bool blocking, MakeRequest make_request,
                 Invoke invoke) {
  impl_->add(service, name, traffic_class, callers, blocking, std::move(make_request),
             std::move(invoke));
}

absl::StatusOr<int> Server::start() {
  return impl_->start();
}
void Server::set_serving(bool serving) {
  impl_->set_serving(serving);
}
void Server::shutdown(base::Deadline deadline) {
  impl_->shutdown(deadline);
}

Server::Counters Server::counters() const {
  return {impl_->calls_, impl_->failures_, impl_->overloaded_, impl_->without_order_};
}

void Server::export_metrics(telemetry::Registry& metrics) const {
  for (const auto& [method, served] : impl_->served_) {
    auto& counter =
        metrics.counter("bookstore_rpc_served_total", "Calls served.", {{"method", method}});
    auto& without_order =
        metrics.counter("bookstore_rpc_served_without_order_total",
                        "Calls served without order metadata.", {{"method", method}});
    auto& cancelled =
        metrics.counter("bookstore_rpc_served_cancelled_total",
                        "Calls cancelled or timed out before the reply.", {{"method", method}});
    metrics.on_collect([&counter, &without_order, &cancelled, &served = served] {
      counter.raise_to(served.calls);
      cancelled.raise_to(served.cancelled);
      without_order.raise_to(served.without_order);
    });
  }
}

}  // namespace bookstore::rpc
