#include "rpc/client.h"

#include <grpcpp/alarm.h>
#include <grpcpp/channel.h>
#include <grpcpp/generic/generic_stub.h>

#include <algorithm>
#include <chrono>
#include <condition_variable>
#include <latch>
#include <map>
#include <mutex>

#include "absl/strings/str_cat.h"
#include "base/backoff.h"
#include "base/status.h"
#include "causality/event_names.h"
#include "rpc/call_context.h"
#include "rpc/call_span.h"
#include "rpc/hedged_call.h"
#include "rpc/instance.h"
#include "rpc/tsan_annotations.h"
#include "rpc/wire.h"
#include "telemetry/metrics.h"
#include "telemetry/trace.h"

namespace bookstore::rpc {
namespace {

constexpr base::Backoff kRetryBackoff{.initial_ms = 10};

std::chrono::system_clock::time_point in_ms(base::DurationMs duration_ms) {
  return std::chrono::system_clock::now() + std::chrono::milliseconds(duration_ms);
}

bool is_retryable(const absl::Status& status) {
  if (status.code() == absl::StatusCode::kUnavailable) return true;
  const auto error_detail = error_detail_of(status);
  return status.code() == absl::StatusCode::kResourceExhausted && error_detail &&
         error_detail->retryable;
}

std::vector<Client::Peer> peers_of(const Instances::List& instances) {
  std::vector<Client::Peer> peers;
  for (const auto& instance : instances) peers.push_back(instance->peer());
  return peers;
}

}  // namespace

class Client::Impl : public std::enable_shared_from_this<Client::Impl> {
 public:
  class Attempts;

  Impl(Config config, const base::Clock& clock, base::Random& random)
      : config_(std::move(config)),
        clock_(clock),
        random_(random),
        instances_(config_, clock, random) {}

  void enter(const std::shared_ptr<Call>& call) {
    const std::lock_guard lock(mutex_);
    in_flight_[call.get()] = call;
  }
  void leave(const Call* call) {
    const std::lock_guard lock(mutex_);
    in_flight_.erase(call);
    if (in_flight_.empty()) idle_.notify_all();
  }
  void cancel_all_and_wait() {
    std::vector<std::shared_ptr<Call>> calls;
    {
      const std::lock_guard lock(mutex_);
      for (const auto& [address, weak] : in_flight_) {
        if (auto call = weak.lock()) calls.push_back(std::move(call));
      }
    }
    for (const auto& call : calls) call->cancel();
    calls.clear();
    std::unique_lock lock(mutex_);
    idle_.wait(lock, [this] { return in_flight_.empty(); });
  }

  const Config config_;
  const base::Clock& clock_;
  base::Random& random_;
  Instances instances_;

 private:
  std::mutex mutex_;  // Guards in_flight_.
  std::condition_variable idle_;
  std::map<const Call*, std::weak_ptr<Call>> in_flight_;
};

// One logical call. All its attempts at one instance share a single permit of that instance's
// breaker.
class Client::Impl::Attempts final : public Call, public std::enable_shared_from_this<Attempts> {
 public:
  Attempts(std::shared_ptr<Impl> client, failure_policy::TrafficClass traffic_class,
           std::string method, std::string name, const grpc::ByteBuffer& request,
           CallOptions options)
      : client_(std::move(client)),
        traffic_class_(traffic_class),
        instance_(client_->instances_.find(options.instance)),
        method_(std::move(method)),
        name_(std::move(name)),
        request_(request),
        caller_deadline_(options.deadline),
        options_(std::move(options)) {
    if (instance_ == nullptr) instance_ = client_->instances_.choose(traffic_class_, nullptr);
  }

  // Starts the call; may be called once. The returned handle also covers the hedged request, if
  // any.
  CallHandle start(google::protobuf::MessageLite* reply, HedgedCall::Done done) {
    // Init is never hedged: the server would reject the duplicate because its epoch is taken.
    const bool hedgeable = options_.idempotent && name_ != "Init";
    const base::DurationMs after_ms =
        hedgeable ? guard_entry().guard.hedge_after_ms(client_->clock_.steady_ms()) : 0;
    if (after_ms == 0) return start_unhedged(reply, std::move(done));
    const auto both = std::make_shared<HedgedCall>(reply);
    client_->enter(both);
    both->start(
        std::bind_front(&Attempts::start_unhedged, this), after_ms,
        std::bind_front(&Attempts::start_as_hedge, make_hedge()),
        [client = client_, call = both.get(), done = std::move(done)](absl::Status status) mutable {
          std::exchange(done, nullptr)(std::move(status));
          client->leave(call);
        });
    return both;
  }

  void cancel() override {
    std::shared_ptr<grpc::ClientContext> context;
    std::shared_ptr<grpc::Alarm> alarm;
    {
      const std::lock_guard lock(mutex_);
      if (cancelled_) return;
      cancelled_ = true;
      context = context_;
      alarm = alarm_;
    }
    // Cancel outside the lock, because these calls may run a completion that takes it.
    if (context) context->TryCancel();
    if (alarm) alarm->Cancel();
  }

 private:
  Guards::Entry& guard_entry() { return instance_->guards().of(traffic_class_); }

  // Prepares the hedged request. It shares the original deadline and prefers another instance
  // unless the call is pinned.
  std::shared_ptr<Attempts> make_hedge() {
    CallOptions options = options_;
    options.deadline = options.deadline.at_most(client_->clock_, guard_entry().guard.deadline_ms());
    options.idempotent = false;  // A hedged request is not retried.
    if (options.instance.empty())
      options.instance = client_->instances_.choose(traffic_class_, instance_.get())->address();
    return std::make_shared<Attempts>(client_, traffic_class_, method_, name_, request_,
                                      std::move(options));
  }

  CallHandle start_as_hedge(google::protobuf::MessageLite* reply, HedgedCall::Done done) {
    if (!guard_entry().guard.may_hedge()) return nullptr;
    ++instance_->counters.hedges;
    return start_unhedged(reply, std::move(done));
  }

  CallHandle start_unhedged(google::protobuf::MessageLite* reply, HedgedCall::Done done) {
    reply_ = reply;
    done_ = std::move(done);
    first_attempt();
    return shared_from_this();
  }

  void first_attempt() {
    span_ = start_call_span(options_.traceparent, std::string_view(method_).substr(1),
                            telemetry::SpanKind::kClient);
    client_->enter(shared_from_this());
    absl::Status admitted = admit();
    if (admitted.ok()) return attempt();
    // Complete asynchronously, because the caller may hold locks that `done` takes. The event texts
    // are stored with the order's history and matched by the CLI (" breaker_open": rejected by the
    // breaker).
    if (options_.order.recorder) {
      options_.order.recorder->local(event_text(
          absl::StrCat(name_, absl::IsDeadlineExceeded(admitted) ? " too late" : " breaker_open")));
    }
    after(0, [status = std::move(admitted)](Attempts& self) { self.finish(status); });
  }

  // Acquires a breaker permit for the current instance, or returns the error for the caller.
  absl::Status admit() {
    ++instance_->counters.calls;
    was_unreachable_ = instance_->unreachable();
    if (options_.order.recorder == nullptr) ++instance_->counters.without_order;
    const base::SteadyMs now_ms = client_->clock_.steady_ms();
    failure_policy::Guard& guard = guard_entry().guard;
    guard.refresh(now_ms);
    shortened_ = guard.mandatory() && has_alternative();
    const bool uncapped = options_.long_poll || (guard.mandatory() && !shortened_);
    const auto admission = guard.admit(options_.deadline.remaining_ms(client_->clock_), uncapped,
                                       now_ms + open_period_to_skip_ms(now_ms));
    permit_ = admission.permit;
    deadline_near_ = admission.deadline_near;
    if (permit_) {
      permit_->started_at_ms = now_ms;
      ++instance_->in_flight;
      options_.deadline = options_.deadline.at_most(client_->clock_, admission.timeout_ms);
      return absl::OkStatus();
    }
    if (admission.timeout_ms == 0) {
      return absl::DeadlineExceededError(
          absl::StrCat("too little time was left to call ", instance_->name()));
    }
    ++instance_->counters.rejected;
    // Reconnect meanwhile, so that the breaker's next probe can succeed.
    if (instance_->allowed().ok()) instance_->channel().connect();
    return circuit_open_error(now_ms);
  }
  // If an unreachable instance is connected again, its open breaker admits a probe at once.
  // Otherwise a restarted executor that becomes the leader would get no orders for several seconds.
  base::DurationMs open_period_to_skip_ms(base::SteadyMs now_ms) {
    if (!was_unreachable_ || !instance_->channel().connected()) return 0;
    return guard_entry().guard.breaker().snapshot(now_ms).probe_in_ms;
  }
  absl::Status circuit_open_error(base::SteadyMs now_ms) {
    const resilience::CircuitBreaker& breaker = guard_entry().guard.breaker();
    const bool forced = breaker.state() == resilience::CircuitBreaker::State::kForcedOpen;
    return make_error(absl::StatusCode::kUnavailable, kCircuitOpen,
                      absl::StrCat(instance_->name(),
                                   forced ? ": circuit breaker is forced open"
                                          : ": circuit breaker is open after too many failures"),
                      true, breaker.retry_after_ms(now_ms));
  }

  void attempt() {
    auto context = std::make_shared<grpc::ClientContext>();
    context->set_deadline(in_ms(options_.deadline.remaining_ms(client_->clock_)));
    if (!span_.traceparent().empty()) context->AddMetadata(kTraceKey, span_.traceparent());
    if (options_.order.recorder) {
      const auto clock = options_.order.recorder->send(event_text("send " + name_));
      context->AddMetadata(kOrderKey,
                           encode_order({options_.order.order_id, options_.order.epoch, clock}));
    }
    bool cancelled = false;
    {
      const std::lock_guard lock(mutex_);
      ++attempts_;
      context_ = context;
      alarm_.reset();
      cancelled = cancelled_;
    }
    if (cancelled) context->TryCancel();  // The context keeps the flag, so the call ends at once.
    response_.Clear();
    if (const absl::Status& allowed = instance_->allowed(); !allowed.ok()) {
      after(0, [context, &allowed](Attempts& self) { self.attempt_ended(*context, allowed); });
      return;
    }
    std::function<void(grpc::Status)> ended = [self = shared_from_this(),
                                               context](const grpc::Status& ended_with) {
      const GrpcCallbackScope callback_scope;
      absl::Status status = from_grpc(ended_with);
      self->instance_->channel().record(ended_with);
      self->instance_->update_reachability(status);
      self->update_ejection(status);
      self->attempt_ended(*context, std::move(status));
    };
    grpc::GenericStub stub(instance_->channel().get());
    tsan_release_to_grpc();
    stub.UnaryCall(context.get(), method_, grpc::StubOptions(), &request_, &response_,
                   std::move(ended));
  }

  void attempt_ended(const grpc::ClientContext& context, absl::Status status) {
    record_reply(context, status);
    if (status.ok() && !from_buffer(response_, reply_)) {
      status = absl::InternalError(absl::StrCat(method_, ": cannot parse the reply"));
    }
    const bool fail_over = fails_over_after(status);
    // admit() limits it again.
    if (fail_over || (shortened_ && can_fail_over())) options_.deadline = caller_deadline_;
    // Regardless of the retry budget, a call is repeated if this client has ended it early, or once
    // at a working instance. The failed one is now ejected, so such retries are few.
    const bool exempt = can_fail_over() &&
                        ((shortened_ && absl::IsDeadlineExceeded(status)) ||
                         (attempts_ == 1 && is_instance_failure(status) && other_is_available()));
    bool again = false;
    {
      const std::lock_guard lock(mutex_);
      context_.reset();
      again = !cancelled_ && options_.idempotent && (fail_over || exempt || is_retryable(status)) &&
              !retry_is_futile();
    }
    const base::DurationMs pause_ms = backoff_ms();
    if (!again || options_.deadline.remaining_ms(client_->clock_) <= pause_ms ||
        !(exempt || guard_entry().guard.may_retry(*permit_, attempts_ - 1))) {
      finish(std::move(status));
      return;
    }
    ++instance_->counters.retries;
    after(pause_ms, [status = std::move(status)](Attempts& self) { self.retry(status); });
  }

  void update_ejection(const absl::Status& status) {
    if (status.ok()) return instance_->ejection().call_succeeded();
    const bool timed_out =
        absl::IsDeadlineExceeded(status) && !deadline_near_ && !options_.long_poll;
    // An instance without a connection is avoided anyway, and may serve as soon as it has one.
    if (timed_out || (is_instance_failure(status) && !instance_->unreachable()))
      instance_->ejection().call_failed(client_->clock_.steady_ms());
  }

  bool can_fail_over() const {
    return options_.instance.empty() && client_->instances_.known()->size() > 1;
  }
  // Returns true if an available instance would take over after a timeout. That happens only once,
  // so that the call succeeds if all instances are slow.
  bool has_alternative() const {
    const bool repeated =
        options_.caller_fails_over || (options_.idempotent && attempts_ == 0 && can_fail_over());
    return repeated && other_is_available();
  }
  bool other_is_available() const {
    const auto other = client_->instances_.choose(traffic_class_, instance_.get());
    return other != instance_ && other->availability() == Availability::kAvailable;
  }
  // Returns true for a failure that is retried only if another instance can take the call: a
  // timeout, or CANCELLED, which a server returns for a call that arrives as it shuts down.
  bool fails_over_after(const absl::Status& status) const {
    return (absl::IsDeadlineExceeded(status) || absl::IsCancelled(status)) && options_.idempotent &&
           can_fail_over() &&
           client_->instances_.choose(traffic_class_, instance_.get()) != instance_;
  }
  // An instance that was unreachable before this call and still is will not recover within the
  // backoff, so a retry would only delay the shopper.
  bool retry_is_futile() const {
    return was_unreachable_ && instance_->unreachable() && !can_fail_over();
  }

  // Retries, at another instance if there is one and the call is not pinned.
  void retry(const absl::Status& last) {
    if (can_fail_over()) {
      report_outcome(last, /*cancelled_locally=*/false);
      instance_ = client_->instances_.choose(traffic_class_, instance_.get());
      if (!admit().ok()) return finish(last);
    }
    attempt();
  }

  void record_reply(const grpc::ClientContext& context, const absl::Status& status) {
    if (!options_.order.recorder) return;
    const auto& trailing = context.GetServerTrailingMetadata();
    const auto found = trailing.find(kClockKey);
    if (found != trailing.end()) {
      const auto clock = causality::VectorClock::decode(
          std::string_view(found->second.data(), found->second.size()));
      if (clock) {
        options_.order.recorder->receive(event_text("recv " + name_ + " reply"), *clock);
        return;
      }
    }
    options_.order.recorder->local(event_text(absl::StrCat(
        name_, status.ok() ? " reply without clock"
                           : absl::StrCat(" failed ", absl::StatusCodeToString(status.code())))));
  }
  std::string event_text(const std::string& action) const {
    return causality::with_peer(action, instance_->name());
  }

  base::DurationMs backoff_ms() {
    // 10–30 ms, then 20–60 ms.
    return kRetryBackoff.delay_ms(attempts_ - 1, {.above_percent = 200}, client_->random_);
  }

  // Runs `then` on a gRPC thread after `pause_ms`, or finishes the call if it is cancelled
  // meanwhile.
  void after(base::DurationMs pause_ms, std::function<void(Attempts&)> then) {
    auto alarm = std::make_shared<grpc::Alarm>();
    {
      const std::lock_guard lock(mutex_);
      alarm_ = alarm;
      if (cancelled_) pause_ms = 0;
    }
    std::function<void(bool)> ended = [self = shared_from_this(),
                                       then = std::move(then)](bool fired) {
      const GrpcCallbackScope callback_scope;
      if (fired) {
        then(*self);
      } else {
        self->finish(absl::CancelledError("cancelled by the caller"));
      }
    };
    tsan_release_to_grpc();
    alarm->Set(in_ms(pause_ms), std::move(ended));
  }

  void finish(absl::Status status) {
    bool cancelled = false;
    // Its callback owns this call; moving it out breaks the cycle.
    std::shared_ptr<grpc::Alarm> alarm;
    {
      const std::lock_guard lock(mutex_);
      cancelled = cancelled_;
      alarm = std::move(alarm_);
    }
    const telemetry::TraceScope trace(span_.traceparent());
    set_server_address(span_, instance_->address());
    end_call_span(span_, telemetry::SpanKind::kClient, status);
    report_outcome(status, cancelled && status.code() == absl::StatusCode::kCancelled);
    const auto client = client_;
    std::exchange(done_, nullptr)(std::move(status));
    client->leave(this);
  }

  // Reports the final outcome at the current instance to its counters and its breaker.
  void report_outcome(const absl::Status& status, bool cancelled_locally) {
    if (!status.ok() && !cancelled_locally) ++instance_->counters.failures;
    if (!permit_) return;
    --instance_->in_flight;
    instance_->guards().report(guard_entry(), {.permit = *std::exchange(permit_, std::nullopt),
                                               .method = name_,
                                               .order_id = options_.order.order_id,
                                               .status = status,
                                               .attempts = attempts_,
                                               .cancelled_locally = cancelled_locally,
                                               .deadline_near = deadline_near_,
                                               .long_poll = options_.long_poll,
                                               .shortened = shortened_});
  }

  const std::shared_ptr<Impl> client_;
  const failure_policy::TrafficClass traffic_class_;
  std::shared_ptr<Instance> instance_;  // Target of the current attempt.
  bool was_unreachable_ = false;        // State of the instance at admission.
  bool deadline_near_ = false;
  bool shortened_ = false;  // See Guards::CallResult.
  const std::string method_;
  const std::string name_;
  const grpc::ByteBuffer request_;
  google::protobuf::MessageLite* reply_ = nullptr;
  const base::Deadline caller_deadline_;
  CallOptions options_;  // Admission may shorten the deadline.
  std::function<void(absl::Status)> done_;
  grpc::ByteBuffer response_;
  telemetry::Span span_;  // Covers all attempts. A hedged request has its own.
  std::optional<resilience::CircuitBreaker::Permit> permit_;

  std::mutex mutex_;  // Guards the members below.
  int attempts_ = 0;
  bool cancelled_ = false;
  std::shared_ptr<grpc::ClientContext> context_;  // Context of the attempt in flight.
  std::shared_ptr<grpc::Alarm> alarm_;            // Backoff timer between attempts.
};

Client::Client(Config config, const base::Clock& clock, base::Random& random)
    : impl_(std::make_shared<Impl>(std::move(config), clock, random)) {}

Client::~Client() {
  impl_->instances_.stop_discovery();
  impl_->cancel_all_and_wait();
}

CallHandle Client::start(const char* service, const char* name,
                         failure_policy::TrafficClass traffic_class,
                         const google::protobuf::MessageLite& request,
                         google::protobuf::MessageLite* reply, CallOptions options,
                         std::function<void(absl::Status)> done) {
  auto attempts =
      std::make_shared<Impl::Attempts>(impl_, traffic_class, absl::StrCat("/", service, "/", name),
                                       name, to_buffer(request), std::move(options));
  return attempts->start(reply, std::move(done));
}

absl::Status Client::start_and_wait(const char* service, const char* name,
                                    failure_policy::TrafficClass traffic_class,
                                    const google::protobuf::MessageLite& request,
                                    google::protobuf::MessageLite* reply, CallOptions options) {
  absl::Status result;
  std::latch ended(1);
  start(service, name, traffic_class, request, reply, std::move(options), [&](absl::Status status) {
    result = std::move(status);
    ended.count_down();
  });
  ended.wait();
  return result;
}

const std::string& Client::peer() const {
  return impl_->config_.peer;
}

bool Client::has_dns_name() const {
  return std::ranges::any_of(impl_->config_.addresses, is_dns_name);
}

std::vector<Client::Peer> Client::peers() const {
  return peers_of(*impl_->instances_.current());
}

std::vector<Client::Peer> Client::known_peers() const {
  return peers_of(*impl_->instances_.known());
}

bool Client::has_several_known_peers() const {
  return impl_->instances_.known()->size() > 1;
}

size_t Client::available_peers() const {
  const auto current = impl_->instances_.current();
  return static_cast<size_t>(std::ranges::count(
      *current, Availability::kAvailable, [](const auto& one) { return one->availability(); }));
}

Client::Health Client::check_health() {
  const auto current = impl_->instances_.current();
  std::vector<std::future<bool>> checks;
  for (const auto& instance : *current) checks.push_back(instance->check_health());
  Health health;
  for (size_t i = 0; i < checks.size(); ++i) {
    if (!checks[i].get()) health.failing_addresses.push_back((*current)[i]->address());
  }
  health.any_serving = health.failing_addresses.size() < checks.size();
  return health;
}

std::string Client::choose(std::string_view avoid) const {
  Instances& instances = impl_->instances_;
  return instances.choose(failure_policy::TrafficClass::kCheckout, instances.find(avoid).get())
      ->address();
}

std::vector<BreakerReport> Client::breakers() const {
  std::vector<BreakerReport> breakers;
  const auto current = impl_->instances_.current();
  for (const auto known = impl_->instances_.known(); const auto& instance : *known) {
    const int in_flight = instance->in_flight;
    if (in_flight == 0 && std::ranges::find(*current, instance) == current->end()) continue;
    for (BreakerReport& breaker : instance->guards().reports()) {
      breaker.in_flight = static_cast<uint32_t>(in_flight);
      breakers.push_back(std::move(breaker));
    }
  }
  return breakers;
}

std::vector<std::string> Client::names() const {
  return impl_->instances_.names();
}

Client::Counters Client::counters(size_t name) const {
  const Instance::Counters& counters = impl_->instances_.counters(name);
  return {counters.calls,  counters.failures, counters.retries,
          counters.hedges, counters.rejected, counters.without_order};
}

Client::Counters Client::counters() const {
  Counters sum;
  for (size_t name = 0, count = names().size(); name < count; ++name) {
    const Counters one = counters(name);
    sum.calls += one.calls;
    sum.failures += one.failures;
    sum.retries += one.retries;
    sum.hedges += one.hedges;
    sum.rejected_by_breaker += one.rejected_by_breaker;
    sum.without_order += one.without_order;
  }
  return sum;
}

void export_instances(telemetry::Registry& metrics, const Client& client) {
  const telemetry::Labels labels = {{"service", client.peer()}};
  metrics.export_gauge(
      "bookstore_rpc_instances", "Configured or resolved instances of the service.", labels,
      [&client] {
        const auto peers = client.peers();
        return is_dns_name(peers.front().address) ? 0.0 : static_cast<double>(peers.size());
      });
  metrics.export_gauge("bookstore_rpc_instances_available",
                       "Instances of the service that are connected and not ejected.", labels,
                       [&client] { return static_cast<double>(client.available_peers()); });
}

}  // namespace bookstore::rpc
