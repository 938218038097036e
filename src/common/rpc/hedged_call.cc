#include "rpc/hedged_call.h"

#include <chrono>
#include <utility>

#include "rpc/tsan_annotations.h"

namespace bookstore::rpc {

void HedgedCall::start(const Begin& first, base::DurationMs hedge_after_ms, Begin hedge,
                       Done done) {
  done_ = std::move(done);
  hedge_reply_.reset(reply_->New());
  begin(kFirst, first);
  const auto alarm = std::make_shared<grpc::Alarm>();
  std::function<void(bool)> on_alarm = [weak = weak_from_this(),
                                        hedge = std::move(hedge)](bool due) {
    const GrpcCallbackScope callback_scope;
    if (const auto self = weak.lock(); self && due) self->hedge_now(hedge);
  };
  tsan_release_to_grpc();
  alarm->Set(std::chrono::system_clock::now() + std::chrono::milliseconds(hedge_after_ms),
             std::move(on_alarm));
  const std::lock_guard lock(mutex_);
  if (!finished_) alarm_ = alarm;
}

void HedgedCall::cancel() {
  std::unique_lock lock(mutex_);
  finished_ = true;
  const auto alarm = std::move(alarm_);  // Destroying the alarm cancels it.
  const auto calls = std::exchange(calls_, {});
  lock.unlock();
  for (const CallHandle& call : calls) {
    if (call) call->cancel();
  }
}

void HedgedCall::begin(Which which, const Begin& start_call) {
  const CallHandle call =
      start_call(which == kFirst ? reply_ : hedge_reply_.get(),
                 [self = shared_from_this(), which](const absl::Status& status) {
                   self->ended(which, status);
                 });
  if (call == nullptr) return ended(which, absl::CancelledError("not started"));
  if (const std::lock_guard lock(mutex_); !finished_) {
    calls_[which] = call;
    return;
  }
  call->cancel();
}

void HedgedCall::hedge_now(const Begin& hedge) {
  {
    const std::lock_guard lock(mutex_);
    if (finished_ || running_ == 0) return;
    ++running_;
  }
  begin(kHedge, hedge);
}

void HedgedCall::ended(Which which, const absl::Status& status) {
  std::unique_lock lock(mutex_);
  if (status.ok() && !winner_) winner_ = which;
  if (which == kFirst) first_status_ = status;
  const bool last = --running_ == 0;
  lock.unlock();
  if (last || status.ok()) cancel();
  if (!last) return;
  if (winner_ == kHedge) {
    reply_->Clear();
    reply_->CheckTypeAndMergeFrom(*hedge_reply_);
  }
  std::exchange(done_, nullptr)(winner_ ? absl::OkStatus() : first_status_);
}

}  // namespace bookstore::rpc
