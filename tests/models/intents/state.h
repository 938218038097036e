#pragma once

#include <array>
#include <cstdint>
#include <string_view>
#include <type_traits>

#include "orders/state.h"

// The scopes and the state of the model of one order's payment
// (docs/protocol.md A1 to A10).
namespace bookstore::models::intents {

// Deliberate protocol errors. main.cc describes them.
enum class Mutant : uint8_t {
  kNone,
  kConfirmInCreate,
  kConfirmUnstoredIntent,
  kOneKeyForAllTries,
  kTimeoutCountsAsCaptured,
  kCardNotCompared,
  kDeclineRefusesRow,
  kNoSweeper,
  kSweepByAge,
  kTimeoutCountsAsCanceled,
  kDeclinedCaptureNotCanceled,
  kRejectedWithoutLeader,
  kKeyFreedWhileAwaiting,
  kNoPolling,
  kNoLedgerEntry,
  kNewIntentAfterTimeout,
  kOnlyHoldsCanceled,
};

inline constexpr size_t kCallsMax = 3;
inline constexpr uint8_t kIntentsMax = 2;

// Crashes, timeouts and late requests occur in every scope, any number of times.
struct Scope {
  std::string_view name;
  size_t calls = 1;            // Concurrent calls in the payment service, the sweeper included.
  bool server_errors = false;  // The provider stores a 500 under a key.
  bool forgotten_keys = false;
  bool stale_reads = false;  // A read may return any earlier status.
  bool dashboard = false;    // A hold may be captured outside the shop.
  Mutant mutant = Mutant::kNone;
};

// The status of an intent. Unless its name differs, it refers to the order's card and amount.
enum class Status : uint8_t {
  kNone,
  kUnconfirmed,
  kChallenge,
  kProcessing,
  kDeclined,
  kHeld,
  kOtherCardHeld,
  // The remaining ones hold nothing and cannot be confirmed.
  kCanceled,
  kCaptured,
  kOtherCardCaptured,
  kCapturedOutside,
  kPartCapturedOutside,
  kRefunded,
};
constexpr bool has_ended(Status status) {
  return status >= Status::kCanceled;
}

// A step of a call that leaves the payment service. kStoreId goes to the database.
struct Request {
  enum Kind : uint8_t { kCreate, kConfirm, kCapture, kCancel, kRead, kStoreId } kind = kRead;
  uint8_t intent = 0;       // Intents are numbered from 1; 0 is none.
  bool reuses_key = false;  // Every try sends the same idempotency key.
};
inline constexpr size_t kKeyedKinds = Request::kCancel + 1;

struct Response {
  enum Kind : uint8_t { kNone, kOk, kDeclined, kInvalid, kServerError, kTimeout } kind = kNone;
  uint8_t intent = 0;
  Status status = Status::kNone;
};

struct Provider {
  // These are indexed by intent number.
  std::array<Status, kIntentsMax + 1> statuses{};
  std::array<uint8_t, kIntentsMax + 1> earlier{};  // A bit for each earlier status below kCanceled.
  std::array<uint8_t, kIntentsMax + 1> late{};     // A bit for each Request::Kind that may arrive.
  std::array<Response, kKeyedKinds> stored{};      // The response for each reused key.
};

using Outcomes = std::array<uint8_t, 4>;  // A payment::Outcome for each step of the ledger.

// The order's rows in payment.participant and payment.ledger.
struct Row {
  uint8_t state = 0;  // A payment::State.
  uint8_t intent = 0;
  uint8_t steps = 0;  // A bit for each step that has a ledger entry.
  Outcomes outcomes{};
};

// A call to the payment service, or one pass of its sweeper, until the caller has used the reply.
struct Call {
  enum Kind : uint8_t { kNone, kPrepare, kCommit, kAbort, kAuthorise, kSweep } kind = kNone;
  enum Stage : uint8_t { kRequesting, kFinishing, kReplied } stage = kRequesting;
  // kRequesting: the task, and the responses so far.
  uint8_t intent = 0;
  bool is_retry = false;
  std::array<Response, 6> responses{};
  Outcomes outcomes{};  // kFinishing: the results to write.
  // kReplied: a payment::AuthorisationStatus, or a payment::ResultCode and its interned reason.
  uint8_t reply = 0;
  uint8_t reason = 0;
};

struct State {
  orders::State order = orders::State::kAwaitingPayment;
  bool submit_sent = false;
  bool key_freed_early = false;  // Another order took the key before this one had ended.
  uint8_t log = 0;               // See Executor.
  uint8_t sent = 0;              // A bit for each Call::Kind that a leader has ever sent.
  Row row;
  Provider provider;
  std::array<Call, kCallsMax> calls{};
};
static_assert(std::has_unique_object_representations_v<State>, "states are compared as bytes");

template <class Value>
std::string_view bytes_of(const Value& value) {
  static_assert(std::has_unique_object_representations_v<Value>);
  return {reinterpret_cast<const char*>(&value), sizeof(value)};
}

template <class Enum>
constexpr uint8_t bit(Enum value) {
  return static_cast<uint8_t>(1u << static_cast<unsigned>(value));
}

}  // namespace bookstore::models::intents
