#pragma once

#include <functional>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "base/deadline.h"
#include "base/status.h"
#include "payment/sandbox_rules.h"
#include "postgres/pool.h"

namespace bookstore::payment {

// Fault injection for the simulated payment provider (sandbox.h), driven by the table
// sandbox.fault. A fault is armed, that is, waits in that table, for one step of one order, which
// is identified by the idempotency key of its authorisation.

// The kinds of fault. Their order must match kKinds in sandbox_faults.cc.
enum class FaultKind {
  kRequestLost,      // The request is lost: no effect and no response.
  kResponseLost,     // The request takes effect, but the response is lost.
  kResponseDelayed,  // The effect is immediate and the response is delayed.
  kRequestDelayed,   // Both effect and response are delayed.
  kDuplicated,       // The request is delivered twice.
  kUnresponsive,     // All requests are lost for a period.
  kDeclined,         // The request is declined permanently.
  kWrongAmount,      // The request authorises too much, or captures too little.
  kExcessCapture,    // The request captures too much.
};

// A fault that applies to the current call.
struct TriggeredFault {
  FaultKind kind;
  base::DurationMs delay_ms;  // For kUnresponsive, the remaining duration.
};

// Inserts and consumes rows of sandbox.fault. Blocks on the database. Thread-safe.
class SandboxFaults {
 public:
  // `pool` must outlive this object.
  explicit SandboxFaults(postgres::Pool& pool) : pool_(pool) {}

  // Arms a test card's faults for the authorisation with this key. Existing rows are left
  // unchanged, so a retry does not rearm a fault.
  absl::Status arm(const std::string& authorisation, std::span<const Fault> faults,
                   base::Deadline deadline);
  // Returns the fault armed for `step` (create, authorise, capture, cancel, refund or lookup)
  // of `authorisation`, or nullopt if there is none. Decrements the number of calls that the fault
  // still affects, except for kUnresponsive, which lasts for a period from its first call.
  absl::StatusOr<std::optional<TriggeredFault>> trigger(const std::string& authorisation,
                                                        std::string_view step,
                                                        base::Deadline deadline);
  // Runs `effect`, which executes a request, and loses, delays or repeats it as `fault` specifies.
  template <class Response>
  absl::StatusOr<Response> deliver(
      const std::optional<TriggeredFault>& fault, base::Deadline deadline,
      const std::function<absl::StatusOr<Response>(base::Deadline)>& effect) const {
    if (!fault) return effect(deadline);
    absl::StatusOr<Response> response;
    BOOKSTORE_RETURN_IF_ERROR(disturb(*fault, deadline, [&](base::Deadline effect_deadline) {
      response = effect(effect_deadline);
      return response.status();
    }));
    return response;
  }

 private:
  absl::Status disturb(const TriggeredFault& fault, base::Deadline deadline,
                       const std::function<absl::Status(base::Deadline)>& effect) const;

  postgres::Pool& pool_;
};

}  // namespace bookstore::payment
