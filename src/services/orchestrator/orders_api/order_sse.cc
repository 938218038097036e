#include "orchestrator/orders_api/order_sse.h"

#include <limits>

#include "absl/strings/str_cat.h"
#include "orchestrator/middleware/problems.h"
#include "orchestrator/middleware/request_headers.h"

namespace bookstore::orchestrator {
namespace {

// Sets the browser's reconnect delay. It is not zero because all clients of a process reconnect
// together when it exits.
constexpr char kRetryField[] = "retry: 2000\n\n";

}  // namespace

OrderEventStream::OrderEventStream(const Source& source, Owner& owner,
                                   std::shared_ptr<http::Exchange> exchange, ids::OrderId order_id,
                                   Viewer viewer)
    : OrderSubscription(source, owner, std::move(exchange), std::move(order_id), kNever),
      viewer_(std::move(viewer)),
      sent_revision_(parse_number(exchange_->request().header("Last-Event-ID"), 1,
                                  std::numeric_limits<int64_t>::max())
                         .value_or(0)) {}

bool OrderEventStream::on_order(const orders::Order& order, bool last) {
  const bool terminal = orders::terminal(order.state);
  const bool sent = order.revision == sent_revision_;
  if (!started_ && terminal && sent) {
    exchange_->respond({.status = 204});
    return true;
  }
  if (!started_) {
    started_ = true;
    exchange_->begin_stream({200,
                             {{"Content-Type", "text/event-stream"},
                              {"X-Accel-Buffering", "no"}},  // Disables buffering in nginx.
                             kRetryField});
  }
  if (!sent) {
    exchange_->send(
        absl::StrCat("id: ", order.revision, "\ndata: ", viewer_.body_of(order), "\n\n"));
    sent_revision_ = order.revision;
  }
  if (!terminal && !last) return false;
  exchange_->finish();
  return true;
}

// An established stream survives a temporary database outage; the read is retried.
bool OrderEventStream::on_failure(std::string_view code) {
  if (started_) return false;
  respond_error(*exchange_, code);
  return true;
}

}  // namespace bookstore::orchestrator
