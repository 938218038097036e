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

// A call that is made a second time while the first is late. The first good answer counts, and the
// other call is cancelled (Dean and Barroso, "The Tail at Scale", CACM 56(2), 2013). Private to
// rpc.
class HedgedCall final : public Call, public std::enable_shared_from_this<HedgedCall> {
 public:
  using Message = google::protobuf::MessageLite;
  using Done = std::function<void(absl::Status)>;
  // Begins a call. Null, of the hedge alone: there is none, and its Done never runs.
  using Begin = std::function<CallHandle(Message* reply, Done)>;

  explicit HedgedCall(Message* reply) : reply_(reply) {}

  // Once. `done` runs when both have ended, so that an order's history gets no event afterwards;
  // without a good answer it hears what the first one said.
  void start(const Begin& first, base::DurationMs hedge_after_ms, Begin hedge, Done done);
  void cancel() override;

 private:
  enum Which { kFirst, kHedge };
  void begin(Which which, const Begin& how);
  void hedge_now(const Begin& hedge);
  void ended(Which which, absl::Status status);

  Message* const reply_;
  std::unique_ptr<Message> hedge_reply_;
  Done done_;

  std::mutex mutex_;  // guards what follows; never held while a call begins or is cancelled
  std::shared_ptr<grpc::Alarm> alarm_;
  std::array<CallHandle, 2> calls_;
  int running_ = 1;
  bool over_ = false;  // nothing more begins, and what runs is cancelled
  std::optional<Which> winner_;
  absl::Status first_status_;
};

}  // namespace bookstore::rpc
