#include "orders/forced_breakers.h"

#include <algorithm>
#include <utility>

#include "base/status.h"
#include "failure_policy/policy_file.h"
#include "postgres/decode.h"
#include "postgres/error.h"
#include "telemetry/log.h"

namespace bookstore::orders {
namespace {

using failure_policy::ActivePolicy;
using failure_policy::TrafficClass;
using Mode = ActivePolicy::Mode;

constexpr base::DurationMs kReadTimeoutMs = 1'000;

constexpr postgres::Statement kAllForced{
    "SELECT target, traffic_class, mode, set_by, reason FROM orders.published_forced_breakers"};
constexpr postgres::Statement kForce{
    "INSERT INTO orders.forced_breakers (target, traffic_class, mode, set_by, reason) "
    "VALUES ($1, $2, $3, $4, $5) "
    "ON CONFLICT (target, traffic_class) DO UPDATE SET mode = $3, set_by = $4, reason = $5"};
constexpr postgres::Statement kRelease{
    "DELETE FROM orders.forced_breakers WHERE target = $1 AND traffic_class = $2"};

Mode mode_in(const ForcedBreakers::OverrideMap& entries, const ActivePolicy::Target& target) {
  const auto found = entries.find(target);
  return found == entries.end() ? Mode::kAutomatic : found->second.mode;
}

}  // namespace

void ForcedBreakers::start_polling() {
  read_if_possible();
  task_.start({.initial_delay_ms = kPollIntervalMs}, [this](std::stop_token) {
    read_if_possible();
    return kPollIntervalMs;
  });
}

absl::Status ForcedBreakers::set(const ActivePolicy::Target& target, const Override& entry,
                                 base::Deadline deadline) {
  const std::string traffic_class(failure_policy::to_text(target.second));
  const auto written =
      entry.mode == Mode::kAutomatic
          ? pool_.query(kRelease, {target.first, traffic_class}, deadline)
          : pool_.query(kForce,
                        {target.first, traffic_class,
                         std::string(failure_policy::to_text(entry.mode)), entry.by, entry.reason},
                        deadline);
  BOOKSTORE_RETURN_IF_ERROR(written.status());
  return read(deadline);
}

bool ForcedBreakers::loaded() const {
  const std::lock_guard lock(mutex_);
  return overrides_.has_value();
}

ForcedBreakers::OverrideMap ForcedBreakers::overrides() const {
  const std::lock_guard lock(mutex_);
  return overrides_.value_or(OverrideMap());
}

// Ignores errors, because /readyz already reports an unavailable database.
void ForcedBreakers::read_if_possible() {
  read(base::Deadline::after(pool_.clock(), kReadTimeoutMs)).IgnoreError();
}

absl::Status ForcedBreakers::read(base::Deadline deadline) {
  const std::lock_guard lock(read_mutex_);
  const auto rows = pool_.query(kAllForced, {}, deadline);
  constexpr std::string_view kUndefinedTable =
      "42P01";  // Not migrated yet, so there are no overrides.
  if (postgres::sqlstate(rows.status()) == kUndefinedTable) {
    activate({});
    return absl::OkStatus();
  }
  BOOKSTORE_RETURN_IF_ERROR(rows.status());
  OverrideMap entries;
  BOOKSTORE_RETURN_IF_ERROR(postgres::read_each(*rows, [&](const postgres::Row& row) {
    const auto traffic_class =
        std::ranges::find(failure_policy::kTrafficClasses, row.text("traffic_class"),
                          [](TrafficClass one) { return to_text(one); });
    const auto mode = failure_policy::mode_from_text(row.text("mode"));
    if (traffic_class == failure_policy::kTrafficClasses.end() || !mode)
      return;  // Written by a newer version.
    entries[{row.text("target"), *traffic_class}] = {*mode, row.text("set_by"), row.text("reason")};
  }));
  activate(std::move(entries));
  return absl::OkStatus();
}

void ForcedBreakers::activate(OverrideMap entries) {
  const OverrideMap before = this->overrides();
  OverrideMap either = entries;
  either.insert(before.begin(), before.end());
  for (const auto& [target, entry] : either) {
    const Mode mode = mode_in(entries, target);
    if (mode == mode_in(before, target)) continue;
    policies_.set_override(target, mode);
    telemetry::log(telemetry::Level::kWarning, "breaker_set",
                   {{"peer", target.first},
                    {"traffic_class", std::string(failure_policy::to_text(target.second))},
                    {"mode", std::string(failure_policy::to_text(mode))}});
  }
  // Publish last, so that loaded() implies that the overrides are active.
  const std::lock_guard lock(mutex_);
  overrides_ = std::move(entries);
}

}  // namespace bookstore::orders
