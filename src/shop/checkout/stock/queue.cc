#include "checkout/stock/queue.h"

#include <utility>
#include <vector>

#include "base/status.h"
#include "postgres/decode.h"
#include "telemetry/throttle.h"

namespace bookstore::checkout {
namespace {

constexpr base::DurationMs kStockPollIntervalMs = 25;
// Also the most by which an unresponsive database can prolong a wait.
constexpr base::DurationMs kStockReadTimeoutMs = 500;

// One statement, so that a copy is either still available or held by a settled order. The rows of
// orders have no number. A book that is not on sale has no copies.
constexpr postgres::Statement kReadStockAndSettledOrders{R"(
  SELECT id, coalesce((SELECT free FROM inventory.published_stock WHERE book_id = id
    AND (SELECT status = 'on_sale' FROM catalogue.book WHERE book_id = id)), 0) AS available
  FROM unnest($1::text[]) id
  UNION ALL
  SELECT id, NULL FROM unnest($2::text[]) id
  WHERE (SELECT true FROM inventory.published_holds WHERE order_id = id)
     OR (SELECT state IN ('canceled', 'failed') FROM orders.orders WHERE order_id = id))"};

absl::StatusOr<StockDemand::Reading> read_stock(postgres::Pool& pool,
                                                const StockDemand::Query& query) {
  BOOKSTORE_ASSIGN_OR_RETURN(
      const auto rows, pool.query(kReadStockAndSettledOrders, {query.book_ids, query.order_ids},
                                  base::Deadline::after(pool.clock(), kStockReadTimeoutMs)));
  StockDemand::Reading reading;
  BOOKSTORE_RETURN_IF_ERROR(postgres::read_each(rows, [&](const postgres::Row& row) {
    if (const auto available = row.maybe_int64("available"))
      reading.available[row.text("id")] = *available;
    else
      reading.settled_order_ids.push_back(row.text("id"));
  }));
  return reading;
}

telemetry::Counter& wait_counter(const Counters& counters, StockDemand::Reason reason) {
  if (reason == StockDemand::Reason::kAvailable) return counters.stock_waits_available;
  return reason == StockDemand::Reason::kSoldOut ? counters.stock_waits_sold_out
                                                 : counters.stock_waits_timeout;
}

}  // namespace

StockQueue::StockQueue(postgres::Pool& pool, const base::Clock& clock, const Counters& counters)
    : pool_(pool), clock_(clock), counters_(counters) {
  poller_.start({.thread_name = "stock-queue", .initial_delay_ms = base::PeriodicTask::kNever},
                [this](const std::stop_token&) { return poll(); });
}

StockQueue::Ticket StockQueue::start(Request request) {
  const std::lock_guard lock(mutex_);
  return demand_.start(std::move(request));
}

std::optional<StockQueue::Ticket> StockQueue::try_start(const Request& request,
                                                        const CopiesByBook& available) {
  const std::lock_guard lock(mutex_);
  return demand_.try_start(request, available, clock_.steady_ms());
}

void StockQueue::finish(Ticket ticket) {
  const std::lock_guard lock(mutex_);
  demand_.finish(ticket);
}

void StockQueue::submitted(Ticket ticket, std::string order_id) {
  const std::lock_guard lock(mutex_);
  demand_.submitted(ticket, std::move(order_id), clock_.steady_ms());
}

void StockQueue::enqueue(const Request& request, Resume resume) {
  if (const std::lock_guard lock(mutex_); !stopped_) {
    if (const auto ticket = demand_.enqueue(request, clock_.steady_ms())) {
      callbacks_[*ticket] = std::move(resume);
      poller_.wake();
      return;
    }
    counters_.stock_waits_queue_full.increment();
  }
  resume(start(request));
}

void StockQueue::stop() {
  std::unique_lock lock(mutex_);
  stopped_ = true;
  lock.unlock();
  poller_.stop();
  advance({}, clock_.steady_ms() + StockDemand::kWaitMaxMs);
}

base::DurationMs StockQueue::poll() {
  std::unique_lock lock(mutex_);
  if (callbacks_.empty()) return base::PeriodicTask::kNever;
  const StockDemand::Query query = demand_.query();
  lock.unlock();
  auto reading = read_stock(pool_, query);
  if (!reading.ok()) {
    telemetry::Throttle("database_failed", "", 1'000)
        .log(telemetry::Level::kError, {{"error", base::describe(reading.status())}});
    reading = StockDemand::Reading();
  }
  advance(*reading, clock_.steady_ms());
  return kStockPollIntervalMs;
}

void StockQueue::advance(const StockDemand::Reading& reading, base::SteadyMs now_ms) {
  std::map<Ticket, Resume> resumed;
  std::unique_lock lock(mutex_);
  for (const StockDemand::Started& started : demand_.advance(reading, now_ms)) {
    if (started.waited) wait_counter(counters_, started.reason).increment();
    resumed.insert(callbacks_.extract(started.ticket));
  }
  counters_.waiting_for_stock.set(static_cast<double>(demand_.waiting()));
  lock.unlock();
  for (const auto& [ticket, resume] : resumed) resume(ticket);
}

}  // namespace bookstore::checkout
