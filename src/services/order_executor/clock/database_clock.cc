#include "order_executor/clock/database_clock.h"

#include "base/free_space.h"

namespace bookstore::order_executor {
namespace {

// `folder` is the data directory. It is empty unless the connection uses a Unix socket (so the
// server is on this host) and the role may read the setting.
constexpr postgres::Statement kNow{
    "SELECT (extract(epoch FROM clock_timestamp()) * 1000)::bigint AS now_ms, coalesce("
    "(SELECT setting FROM pg_settings WHERE name = 'data_directory' AND inet_server_addr() IS NULL)"
    ", '') AS folder"};

}  // namespace

DatabaseClock::DatabaseClock(postgres::Pool& pool, const base::Clock& clock, OnReading on_reading)
    : pool_(pool), clock_(clock), on_reading_(std::move(on_reading)) {
  poll();
  task_.start({.initial_delay_ms = kIntervalMs}, [this](std::stop_token) {
    poll();
    return kIntervalMs;
  });
}

void DatabaseClock::poll() {
  const base::SteadyMs started_ms = clock_.steady_ms();
  const auto rows = pool_.query(kNow, {}, base::Deadline::after(clock_, kTimeoutMs));
  const base::DurationMs elapsed_ms = clock_.steady_ms() - started_ms;
  if (!rows.ok() || rows->empty() || elapsed_ms > kTimeoutMs) return;
  DatabaseReading reading{(*rows)[0].int64("now_ms"), clock_.wall_ms() - elapsed_ms / 2};
  reading.space.folder = (*rows)[0].text("folder");
  if (const auto free_bytes = base::free_space(reading.space.folder)) {
    reading.space.free_bytes = *free_bytes;
  }
  on_reading_(reading);
}

}  // namespace bookstore::order_executor
