#include "checkout/validation/decline_reports.h"

#include <deque>
#include <mutex>
#include <utility>
#include <vector>

#include "base/deadline.h"
#include "contracts/methods.h"

namespace bookstore::checkout {

struct DeclineReports::State : std::enable_shared_from_this<State> {
  State(rpc::Client& fraud_in, const base::Clock& clock_in, const Counters& counters_in)
      : fraud(fraud_in), clock(clock_in), counters(counters_in) {}

  // Sends the next batch unless one is in flight, in which case its last response triggers the next
  // send. Every instance receives the batch, because each counts only the orders that it scored.
  void send() {
    contracts::fraud::ReportRequest request;
    const std::vector<rpc::Client::Peer> peers = fraud.known_peers();
    {
      const std::lock_guard lock(mutex);
      if (pending_responses > 0 || queue.empty()) return;
      pending_responses = peers.size();
      delivered = false;
      while (!queue.empty() && request.declined_order_ids_size() < static_cast<int>(kBatchMax)) {
        request.add_declined_order_ids(std::move(queue.front()));
        queue.pop_front();
      }
    }
    const auto count = static_cast<uint64_t>(request.declined_order_ids_size());
    for (const auto& [name, address] : peers) {
      fraud.call(contracts::fraud::kReport, request,
                 {.deadline = rpc::policy_deadline(clock), .idempotent = true, .instance = address},
                 [self = shared_from_this(),
                  count](const absl::StatusOr<contracts::fraud::ReportReply>& reply) {
                   if (self->record_response(reply.ok(), count)) self->send();
                 });
    }
  }

  // Records one response. Returns true if it was the last for the batch.
  bool record_response(bool ok, uint64_t count) {
    const std::lock_guard lock(mutex);
    delivered = delivered || ok;
    if (--pending_responses > 0) return false;
    (delivered ? counters.decline_reports_sent : counters.decline_reports_lost).increment(count);
    return true;
  }

  rpc::Client& fraud;
  const base::Clock& clock;
  const Counters counters;
  std::mutex mutex;  // Guards the members below. Never held during a call.
  std::deque<std::string> queue;
  size_t pending_responses = 0;
  bool delivered = false;  // At least one instance received the batch.
};

DeclineReports::DeclineReports(rpc::Client& fraud, const base::Clock& clock,
                               const Counters& counters)
    : state_(std::make_shared<State>(fraud, clock, counters)) {}

void DeclineReports::report(std::string order_id) {
  {
    const std::lock_guard lock(state_->mutex);
    if (state_->queue.size() >= kQueueMax) {
      state_->queue.pop_front();
      state_->counters.decline_reports_lost.increment();
    }
    state_->queue.push_back(std::move(order_id));
  }
  state_->send();
}

}  // namespace bookstore::checkout
