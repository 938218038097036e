#include "orders/forced_breakers.h"

#include <algorithm>
#include <utility>

#include "base/status.h"
#include "postgres/error.h"
#include "resilience/policy_file.h"
#include "telemetry/log.h"

namespace bookstore::orders {
namespace {

using resilience::PolicyInForce;
using resilience::Work;
using Mode = PolicyInForce::Mode;

constexpr base::DurationMs kReadMs = 1'000;

constexpr postgres::Statement kAllForced{
    "SELECT target, work, mode, said_by, reason FROM orders.forced_breakers"};
constexpr postgres::Statement kForce{
    "INSERT INTO orders.forced_breakers (target, work, mode, said_by, reason) VALUES ($1, $2, $3, "
    "$4, $5) "
    "ON CONFLICT (target, work) DO UPDATE SET mode = $3, said_by = $4, reason = $5"};
constexpr postgres::Statement kRelease{
    "DELETE FROM orders.forced_breakers WHERE target = $1 AND work = $2"};

Mode mode_in(const ForcedBreakers::Words& words, const PolicyInForce::Target& target) {
  const auto found = words.find(target);
  return found == words.end() ? Mode::kAutomatic : found->second.mode;
}

}  // namespace

void ForcedBreakers::follow() {
  read_if_possible();
  task_.start({.initial_delay_ms = kFollowMs}, [this](std::stop_token) {
    read_if_possible();
    return kFollowMs;
  });
}

absl::Status ForcedBreakers::say(const PolicyInForce::Target& target, const Word& word,
                                 base::Deadline deadline) {
  const std::string work(resilience::to_text(target.second));
  const auto written =
      word.mode == Mode::kAutomatic
          ? pool_.query(kRelease, {target.first, work}, deadline)
          : pool_.query(kForce,
                        {target.first, work, std::string(resilience::to_text(word.mode)), word.by,
                         word.reason},
                        deadline);
  BOOKSTORE_RETURN_IF_ERROR(written.status());
  return read(deadline);
}

bool ForcedBreakers::known() const {
  const std::lock_guard lock(mutex_);
  return words_.has_value();
}

ForcedBreakers::Words ForcedBreakers::words() const {
  const std::lock_guard lock(mutex_);
  return words_.value_or(Words());
}

// Ignores errors, because /readyz already reports an unavailable database.
void ForcedBreakers::read_if_possible() {
  read(base::Deadline::after(pool_.clock(), kReadMs)).IgnoreError();
}

absl::Status ForcedBreakers::read(base::Deadline deadline) {
  const std::lock_guard lock(reading_);
  const auto rows = pool_.query(kAllForced, {}, deadline);
  constexpr std::string_view kUndefinedTable =
      "42P01";  // Not migrated yet, so there are no overrides.
  if (postgres::sqlstate(rows.status()) == kUndefinedTable) {
    put_in_force({});
    return absl::OkStatus();
  }
  BOOKSTORE_RETURN_IF_ERROR(rows.status());
  Words words;
  for (const postgres::Row row : *rows) {
    const auto work = std::ranges::find(resilience::kWorks, row.text("work"),
                                        [](Work one) { return resilience::to_text(one); });
    const auto mode = resilience::mode_from_text(row.text("mode"));
    if (work == resilience::kWorks.end() || !mode) continue;  // Written by a newer version.
    words[{row.text("target"), *work}] = {*mode, row.text("said_by"), row.text("reason")};
  }
  put_in_force(std::move(words));
  return absl::OkStatus();
}

void ForcedBreakers::put_in_force(Words words) {
  const Words before = this->words();
  Words either = words;
  either.insert(before.begin(), before.end());
  for (const auto& [target, word] : either) {
    const Mode mode = mode_in(words, target);
    if (mode == mode_in(before, target)) continue;
    policies_.force(target, mode);
    telemetry::log(telemetry::Level::kWarning, "breaker_set",
                   {{"peer", target.first},
                    {"traffic_class", std::string(resilience::to_text(target.second))},
                    {"mode", std::string(resilience::to_text(mode))}});
  }
  // Publish last, so that loaded() implies that the overrides are active.
  const std::lock_guard lock(mutex_);
  words_ = std::move(words);
}

}  // namespace bookstore::orders
