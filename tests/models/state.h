#pragma once

#include <array>
#include <cstdint>

#include "inventory/participant.h"
#include "order_executor/coordinator/two_phase_commit.h"
#include "orders/state.h"
#include "payment/participant.h"
#include "tests/models/scope.h"

namespace bookstore::models {

// The state of CheckoutModel. It consists of plain values and is copied for every transition.
// Production objects (state machines, coordinators) are referenced by number (interner.h).

// The reason for which an order was rejected.
enum class Reason : uint8_t {
  kNone,
  kVerdict,
  kUnavailable,
  kNotSubmitted,  // Only a mutant rejects a `submitting` order.
  kAbandoned,
  kDeclined,  // By the provider, by an operator in review, or canceled by the shopper.
  kSuperseded,
};

// Final responses to a checkout. A retry with the same key replays them.
enum class Response : uint8_t { kNone, kOrder, kRejected };

// A row of the table orders.orders.
struct Row {
  bool exists = false;
  orders::State state = orders::State::kReceived;
  Reason reason = Reason::kNone;
  int16_t attempt = 0;
  int16_t lease_until = 0;
  int16_t accept_before = 0;
  uint16_t index = 0;
  bool aborting = false;  // The row is `executing` and has a reason.
  bool acknowledged = false;
  bool needs_review = false;  // Until an operator approves the order.
  Response response = Response::kNone;
  int8_t key = 0;
  int8_t form = 0;  // Identifies the request body: 0 is the original, 1 the corrected one.
};

// The events of a submission since its last restart. Replaying them reconstructs the
// executor_client::Submission.
struct SubmissionTrace {
  uint8_t count = 0;
  std::array<uint8_t, 6> events{};
};

// A worker's program counter: the next step of its session.
enum class Pc : uint8_t {
  kIdle,
  kFind,
  kClaim,
  kRetake,
  kCheck,
  kPay,    // The request waits for Authorise.
  kStart,  // The submission has not started.
  kProbe,  // kProbe, kSubmit and kQuery are steps of executor_client::Submission.
  kSubmit,
  kQuery,
  kRecord,
};

// The current session of one orchestrator.
struct Worker {
  Pc pc = Pc::kIdle;
  int8_t key = -1;          // The key of the waiting client, or -1 if there is none.
  int8_t form = 0;          // The client's request body; see Row::form.
  bool lost_race = false;   // Its compare-and-set failed, so it must not create an order.
  int8_t replaces = -1;     // kClaim: the order that the key referred to.
  bool supersedes = false;  // kClaim: that order is `received` and its lease has expired.
  int8_t order = -1;
  int16_t attempt = 0;
  int16_t accept_before = 0;  // The value in the submitted entry.
  SubmissionTrace submission;
  int8_t member = -1;  // kSubmit: the target member. kQuery: the previous target.
  orders::State known = orders::State::kAccepted;  // The state that the executor returned.
  uint16_t known_index = 0;
};

// A Submit that got no response and may still arrive.
struct LateSubmit {
  int8_t order = -1;
  int16_t accept_before = 0;
};

enum class SlotStatus : uint8_t { kFree, kSent, kWaiting, kResponded };

// A batch in flight to a participant. kWaiting means that payment is waiting for the provider.
struct CallSlot {
  SlotStatus status = SlotStatus::kFree;
  uint8_t participant = 0;
  uint8_t call = 0;
  uint8_t orders = 0;                         // One bit per order.
  std::array<uint8_t, kOrdersMax> results{};  // order_executor::ParticipantState
  std::array<uint8_t, kOrdersMax> reasons{};  // Numbers in the ReasonTable.
};
inline constexpr int kSlots = 4;

// A call that got no response. It may arrive at any time and any number of times.
struct LateCall {
  uint8_t orders = 0;  // One bit per order; 0 marks an unused slot.
  uint8_t leader = 0;
  uint8_t participant = 0;
  uint8_t call = 0;
};
inline constexpr int kLateMax = 4;

// The newest transition of an order that the projector has not written yet.
struct PendingProjection {
  bool present = false;
  orders::State state = orders::State::kAccepted;
  uint16_t index = 0;
  bool has_reason = false;
};

enum class LeaderStatus : uint8_t { kNotElected, kLeading, kDeposed, kDead };
inline constexpr int kPendingMax = 6;

// The leader of one term.
struct Leader {
  LeaderStatus status = LeaderStatus::kNotElected;
  uint32_t log = 0;  // The log that it has applied.
  uint32_t coordinator = 0;
  std::array<CallSlot, kSlots> slots{};
  uint8_t pending_count = 0;
  std::array<uint16_t, kPendingMax> pending{};  // Proposals not yet appended.
  std::array<PendingProjection, kOrdersMax> projections{};
};

struct Inventory {
  std::array<inventory::State, kOrdersMax> rows{};
  std::array<uint8_t, kOrdersMax> reasons{};
  std::array<uint8_t, kOrdersMax> fences{};  // The fence stored in each row.
  uint8_t fence = 0;                         // The highest fence seen.
  int8_t held = 0;
  int8_t sold = 0;
  uint8_t newest_leader = 0;  // Ghost variable: the newest leader that has called.
};

// The status of an order's intent. The last three values are only responses.
enum class Intent : uint8_t {
  kNone,
  kHeld,
  kDeclined,
  kCaptured,
  kCanceled,
  kHttp400,
  kHttp402,
  kTimeout
};

// One sequence of provider calls, with the responses received so far.
struct Job {
  bool active = false;
  bool is_retry = false;
  uint8_t count = 0;
  std::array<Intent, 4> responses{};
};
inline constexpr int kJobKinds = 2;  // Capture and cancel.

struct PaymentRow {
  payment::State state = payment::State::kNone;
  uint8_t fence = 0;
  std::array<uint8_t, 4> facts{};  // payment::Outcome by step: authorise, capture, cancel, void
  std::array<Job, kJobKinds> jobs{};
};

struct Payment {
  std::array<PaymentRow, kOrdersMax> rows{};
  uint8_t fence = 0;
  uint8_t newest_leader = 0;
};

// The provider's state for one order.
struct ProviderOrder {
  Intent intent = Intent::kNone;
  uint8_t late = 0;  // Calls that may still take effect, one bit per ProviderCall.
};

// Ghost variables: the history of an order in the log.
struct Observed {
  bool accepted = false;
  orders::State ended = orders::State::kSubmitting;  // kSubmitting means that it has not ended.
};

struct State {
  int16_t now = 0;
  std::array<Row, kOrdersMax> rows{};
  std::array<int8_t, kOrdersMax> keys{};               // The order that each key refers to, or -1.
  std::array<Response, kOrdersMax> client_response{};  // By key: the final response and its order.
  std::array<int8_t, kOrdersMax> client_response_order{};
  std::array<Worker, kWorkers> workers{};
  std::array<LateSubmit, kLateMax> late_submits{};
  uint32_t log = 0;  // The committed log.
  std::array<Leader, kLeadersMax> leaders{};
  uint8_t first_leader = 0;  // Earlier leaders belong to a replaced cluster.
  std::array<LateCall, kLateMax> late_calls{};
  Inventory inventory;
  Payment payment;
  std::array<ProviderOrder, kOrdersMax> provider{};
  std::array<Observed, kOrdersMax> observed{};
  std::array<uint8_t, 6> faults{};  // The number of faults so far, indexed by Fault.
  const char* violated = nullptr;   // Set by the transition that led to this state.
};

// The fault kinds that Scope limits.
enum class Fault : uint8_t {
  kOrchestratorCrash,
  kPaymentCrash,
  kLostSubmit,
  kLostCall,
  kProviderTimeout,
  kLostLog
};

}  // namespace bookstore::models
