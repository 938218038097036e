#pragma once

#include <google/protobuf/message_lite.h>
#include <grpcpp/alarm.h>

#include <array>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>

#include "rpc/client.h"

namespace bookstore::rpc {

// Sends a second, hedged request if the first is slow. The first successful response wins and the
// other call is cancelled (Dean and Barroso, "The Tail at Scale", CACM 56(2), 2013). Internal to
// rpc. Must be owned by a shared_ptr. Thread-safe.
class HedgedCall final : public Call, public std::enable_shared_from_this<HedgedCall> {
 public:
  using Message = google::protobuf::MessageLite;
  using Done = std::function<void(absl::Status)>;
  // Starts a call. For the hedged request only, it may return null to send none; Done then never
  // runs.
  using Begin = std::function<CallHandle(Message* reply, Done)>;

  // `reply` receives the winning response and must stay valid until `done` has run.
  explicit HedgedCall(Message* reply) : reply_(reply) {}

  // Starts the first call, and `hedge` if the first is still running after `hedge_after_ms`. May be
  // called once. `done` runs on a gRPC thread after both calls have ended, so that neither records
  // an event for its order afterwards. If neither succeeds, it receives the status of the first
  // call.
  void start(const Begin& first, base::DurationMs hedge_after_ms, Begin hedge, Done done);
  void cancel() override;

 private:
  enum Which { kFirst, kHedge };
  void begin(Which which, const Begin& start_call);
  void hedge_now(const Begin& hedge);
  void ended(Which which, const absl::Status& status);

  Message* const reply_;
  std::unique_ptr<Message> hedge_reply_;
  Done done_;

  std::mutex mutex_;  // Guards the members below. Never held while starting or cancelling a call.
  std::shared_ptr<grpc::Alarm> alarm_;
  std::array<CallHandle, 2> calls_;
  int running_ = 1;
  bool finished_ = false;  // Once set, no call starts and running calls are cancelled.
  std::optional<Which> winner_;
  absl::Status first_status_;
};

}  // namespace bookstore::rpc
