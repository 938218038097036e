#include "orchestrator/orders_api/order_sse.h"

#include <limits>

#include "absl/strings/str_cat.h"
#include "checkout/api/response.h"
#include "orchestrator/middleware/problems.h"
#include "orchestrator/middleware/request_headers.h"

namespace bookstore::orchestrator {
namespace {

// Sets the browser's reconnect delay. It is not zero because all clients of a process reconnect
// together when it exits.
constexpr char kComeBack[] = "retry: 2000\n\n";

}  // namespace

OrderEvents::OrderEvents(const Source& source, Keeper& keeper,
                         std::shared_ptr<http::Exchange> exchange, base::OrderId order_id)
    : OrderFollower(source, keeper, std::move(exchange), std::move(order_id), kNever),
      sent_revision_(parse_number(exchange_->request().header("Last-Event-ID"), 1,
                                  std::numeric_limits<int64_t>::max())
                         .value_or(0)) {}

bool OrderEvents::on_order(const orders::Order& order, bool last) {
  const bool over = orders::terminal(order.state);
  const bool sent = order.revision == sent_revision_;
  if (!begun_ && over && sent) {
    exchange_->respond({.status = 204});
    return true;
  }
  if (!begun_) {
    begun_ = true;
    exchange_->begin({200,
                      {{"Content-Type", "text/event-stream"},
                       {"X-Accel-Buffering", "no"}},  // Disables buffering in nginx.
                      kComeBack});
  }
  if (!sent) {
    exchange_->send(
        absl::StrCat("id: ", order.revision, "\ndata: ", checkout::order_body(order), "\n\n"));
    sent_revision_ = order.revision;
  }
  if (!over && !last) return false;
  exchange_->finish();
  return true;
}

// An established stream survives a temporary database outage; the read is retried.
bool OrderEvents::on_failure(std::string_view code) {
  if (begun_) return false;
  refuse(*exchange_, code);
  return true;
}

}  // namespace bookstore::orchestrator
