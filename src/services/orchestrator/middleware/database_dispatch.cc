#include "orchestrator/middleware/database_dispatch.h"

#include <utility>

#include "base/status.h"
#include "orchestrator/middleware/problems.h"
#include "telemetry/throttle.h"

namespace bookstore::orchestrator {

namespace {

// Order reads count as checkout traffic, because a shopper is waiting for the outcome.
resilience::Work work_of(std::string_view path) {
  if (path.starts_with("/admin")) return resilience::Work::kBackground;
  if (path.starts_with("/v1/orders") || path.starts_with("/v1/checkout"))
    return resilience::Work::kCheckout;
  return resilience::Work::kBrowse;
}

}  // namespace

bool on_database(const Shop& shop, const std::shared_ptr<http::Exchange>& exchange,
                 std::function<void()> work) {
  if (resilience::submit_within(shop.database_limit, shop.database,
                                work_of(exchange->request().path), shop.clock, std::move(work)))
    return true;
  refuse(*exchange, "overloaded");
  return false;
}

void refuse_read(http::Exchange& exchange, const absl::Status& status) {
  telemetry::Throttle("read_failed", "", 5'000)
      .log(telemetry::Level::kWarning,
           {{"path", exchange.request().path}, {"reason", base::describe(status)}});
  refuse(exchange, "database_unavailable");
}

}  // namespace bookstore::orchestrator
