#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "causality/recorder.h"
#include "checkout/context.h"
#include "executor_client/client.h"
#include "orders/store.h"

// Orders that are `submitting` on their way to the executor. Everything here blocks.
namespace bookstore::checkout {

// One Submit, by whoever holds the order's lease; its history is told how that ended.
executor_client::SubmitResult submit(Shared& shared,
                                     const contracts::executor::SubmitRequest& request,
                                     int32_t attempt,
                                     const std::shared_ptr<causality::Recorder>& recorder,
                                     base::Deadline deadline, const std::string& traceparent);

// The stored Submit of an order that this process has taken over: the shopper came back, or nobody
// did, or its review was approved.
struct SubmittedAgain {
  executor_client::SubmitResult result;
  std::string clock;  // of the order's history, which this try has ended
};
SubmittedAgain submit_again(Shared& shared, const orders::TakenOver& order, base::Deadline deadline,
                            const std::string& traceparent);

// An order whose lease was over is this process's now; `by`: retry or sweep.
void count_taken_over(Shared& shared, const base::OrderId& order_id, int32_t attempt,
                      std::string_view by);

// As submit_again(), without a shopper who waits: the row follows what the executor says, and what
// expired ends. Whatever fails, the lease lapses and somebody repeats it.
void submit_alone(Shared& shared, const orders::TakenOver& order);

}  // namespace bookstore::checkout
