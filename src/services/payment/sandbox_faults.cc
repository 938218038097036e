#include "payment/sandbox_faults.h"

#include <algorithm>
#include <array>
#include <chrono>
#include <thread>
#include <vector>

#include "base/check.h"
#include "base/enum_names.h"
#include "base/status.h"
#include "postgres/decode.h"

namespace bookstore::payment {
namespace {

using postgres::Statement;

constexpr std::array<std::string_view, 9> kKinds = {"lost_before", "lost_after",   "late",
                                                    "slow",        "twice",        "silent",
                                                    "refused",     "other_amount", "excess"};
static_assert(std::size(kKinds) == base::enumerator_count<FaultKind>());

constexpr Statement kArm{
    "INSERT INTO sandbox.fault (authorisation, step, kind, calls, delay_ms) "
    "SELECT $1, step, kind, calls, delay_ms "
    "FROM unnest($2::text[], $3::text[], $4::bigint[], $5::bigint[])"
    "  AS fault (step, kind, calls, delay_ms) ON CONFLICT DO NOTHING"};
// A `silent` fault lasts for delay_ms from its first call; every other kind lasts for a number of
// calls. A row for the exact step takes precedence over a row for `any`.
constexpr Statement kTrigger{
    "UPDATE sandbox.fault SET"
    "  calls = CASE WHEN kind = 'silent' THEN calls ELSE calls - 1 END,"
    "  silent_until = CASE WHEN kind = 'silent'"
    "    THEN coalesce(silent_until, now() + delay_ms * interval '1 millisecond') END "
    "WHERE authorisation = $1 AND step = (SELECT f.step FROM sandbox.fault f"
    "  WHERE f.authorisation = $1 AND f.step IN ($2, 'any') AND f.calls > 0"
    "    AND (f.silent_until IS NULL OR f.silent_until > now())"
    "  ORDER BY f.step = 'any' LIMIT 1 FOR UPDATE) "
    "RETURNING kind, coalesce(ceil(extract(epoch FROM silent_until - now()) * 1000)::bigint,"
    "  delay_ms) AS delay_ms"};

// Database timeout of a faulted request. It is independent of the caller's deadline, because a
// delayed request must still take effect.
constexpr base::DurationMs kEffectTimeoutMs = 1'000;

void sleep_within_deadline(base::DurationMs delay_ms, base::Deadline deadline,
                           const base::Clock& clock) {
  std::this_thread::sleep_for(
      std::chrono::milliseconds(std::min(delay_ms, deadline.remaining_ms(clock))));
}

absl::Status timeout_error() {
  return absl::DeadlineExceededError("sandbox: request timed out");
}

TriggeredFault triggered_fault_in(const postgres::Row& row) {
  return {static_cast<FaultKind>(postgres::index_in(row, "kind", kKinds)), row.int64("delay_ms")};
}

}  // namespace

absl::Status SandboxFaults::arm(const std::string& authorisation, std::span<const Fault> faults,
                                base::Deadline deadline) {
  std::vector<std::string_view> steps, kinds;
  std::vector<int64_t> calls, delays;
  for (const Fault& fault : faults) {
    steps.push_back(fault.step);
    kinds.push_back(fault.kind);
    calls.push_back(fault.calls);
    delays.push_back(fault.delay_ms);
  }
  return pool_.query(kArm, {authorisation, steps, kinds, calls, delays}, deadline).status();
}

absl::StatusOr<std::optional<TriggeredFault>> SandboxFaults::trigger(
    const std::string& authorisation, std::string_view step, base::Deadline deadline) {
  return postgres::maybe_one(pool_.query(kTrigger, {authorisation, step}, deadline),
                             triggered_fault_in);
}

absl::Status SandboxFaults::disturb(
    const TriggeredFault& fault, base::Deadline deadline,
    const std::function<absl::Status(base::Deadline)>& effect) const {
  const base::Clock& clock = pool_.clock();
  const bool lost = fault.kind == FaultKind::kRequestLost || fault.kind == FaultKind::kUnresponsive;
  const bool waits_first = lost || fault.kind == FaultKind::kRequestDelayed;
  if (waits_first) sleep_within_deadline(fault.delay_ms, deadline, clock);
  if (lost) return timeout_error();
  const auto effect_deadline = base::Deadline::after(clock, kEffectTimeoutMs);
  if (fault.kind == FaultKind::kDuplicated) BOOKSTORE_RETURN_IF_ERROR(effect(effect_deadline));
  BOOKSTORE_RETURN_IF_ERROR(effect(effect_deadline));
  if (!waits_first) sleep_within_deadline(fault.delay_ms, deadline, clock);
  if (fault.kind == FaultKind::kResponseLost || deadline.passed(clock)) return timeout_error();
  return absl::OkStatus();
}

}  // namespace bookstore::payment
