#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <unordered_map>
#include <utility>
#include <vector>

#include "ids/ids.h"
#include "order_executor/state_machine/commands.h"
#include "order_executor/state_machine/dispatch_queue.h"

namespace bookstore::order_executor {

// An order that has been accepted and not yet retired. Retiring a finished order, once its final
// state is durable in PostgreSQL, reduces it to a small record for detecting duplicate Submits.
struct Order {
  ids::OrderId id;
  State state = State::kSubmitting;
  uint64_t accepted_index = 0;  // Index of the Submit entry.
  uint64_t index = 0;           // Index of the entry that set `state`.
  base::WallMs changed_ms = 0;  // Cluster time of that entry; see time_ms().
  int64_t key = 0;              // Sort key in the DispatchQueue.
  // `lines` and `card_token` are cleared when the order reaches a terminal state.
  std::vector<Line> lines;
  money::Money amount;
  std::string card_token;
  ShippingClass shipping_class = ShippingClass::kStandard;
  // Latest deadline of a Submit for this id, in cluster time.
  base::WallMs accept_before_ms = 0;

  Decision decision = Decision::kNone;
  AbortScope abort_scope = AbortScope::kBoth;
  AttentionKind attention_kind =
      AttentionKind::kProtocolViolation;  // Valid only in State::kNeedsAttention.
  std::string reason;
  std::string clock;        // Encoded vector clock from the last entry that carried one.
  std::string traceparent;  // From the first Submit; may be empty.

  uint64_t hash = 0;  // Hash of the fields above; summed into the state hash.
};

// A state transition of one order, consumed by the projector and the event log.
struct Transition {
  ids::OrderId id;
  State from = State::kSubmitting;
  State to = State::kAccepted;
  std::string reason;
  uint64_t index = 0;
  base::WallMs time_ms = 0;
  std::string clock;
  std::string traceparent = {};
};

// The outcome of applying one entry.
enum class Verdict : uint8_t {
  kApplied,    // The command took effect (Begin, Retire: for at least one order).
  kDuplicate,  // Submit of an order that was already accepted.
  kExpired,    // Submit after its deadline, accept_before_ms.
  kQueueFull,  // Submit while the queue is full.
  kNoEffect,   // Legal, but changes nothing; for example a second Decide or Finish.
  kIllegal,    // Not allowed in the order's state; counted in illegal().
};

struct ApplyResult {
  Verdict verdict = Verdict::kApplied;
  std::vector<Transition> transitions;
};

// The fields that are available for both live and retired orders.
struct OrderSummary {
  State state = State::kAccepted;
  std::string reason;
  uint64_t index = 0;
  std::string clock = {};  // Same as Order::clock; empty once the order is retired.
};

// The replicated state machine that holds all accepted orders: the queue, each order's two-phase
// commit decision, and the retired ids (docs/protocol.md S2, S3, E3). It is deterministic: the same
// entries produce byte-identical state on every replica. A rejected command yields a Verdict, never
// an error.
//
// Not thread-safe; owned by the node thread.
class OrderStateMachine {
 public:
  explicit OrderStateMachine(uint32_t format = kFormat) : format_(format) {}

  // Applies `entry`. CHECKs that `index` is greater than applied_index().
  ApplyResult apply(uint64_t index, const Entry& entry);

  // Returns the latest Submit deadline for `id`, until which the id is retained at least, or 0 if
  // the id is unknown.
  base::WallMs accept_before_ms(const ids::OrderId& id) const;
  // Returns nullopt if the id was never accepted, or was retired and its deadline has passed.
  std::optional<OrderSummary> find(const ids::OrderId& id) const;
  // Returns null if the order is unknown or retired. The pointer is valid until the next apply().
  const Order* order(const ids::OrderId& id) const;
  // Returns all accepted orders that are not retired.
  const std::map<ids::OrderId, Order>& orders() const { return orders_; }
  // Returns the ids of all unretired and retired orders, in ascending order. Takes O(n log n).
  std::vector<ids::OrderId> known_ids() const;

  // Returns the ids of executing orders. Excludes orders that need attention.
  const std::set<ids::OrderId>& executing() const { return executing_; }
  // Returns the next waiting orders, limited by `count`, kBatchMax and the free executing capacity.
  std::vector<ids::OrderId> next_to_begin(size_t count) const;

  // Returns the order's 1-based queue position by key, or 0 if it is not waiting. Takes linear
  // time.
  size_t queue_position(const Order& order) const;

  size_t waiting() const { return queue_.size(); }
  // Returns the number of retired ids that are still retained.
  size_t retired_count() const { return finished_.size(); }

  // Returns the highest index of a retired order's terminal transition. The database has been
  // projected at least that far (docs/protocol.md F3).
  uint64_t retired_index() const { return retired_index_; }
  uint64_t dispatched() const { return queue_.dispatched(); }
  uint64_t illegal() const { return illegal_; }
  // Returns the cluster time: the highest timestamp of the applied entries.
  base::WallMs time_ms() const { return time_ms_; }
  uint64_t applied_index() const { return applied_index_; }
  const Configure& configuration() const { return configuration_; }
  // Returns the cluster's format for entries, encode() and state_hash(); see format_version.h.
  uint32_t format() const { return format_; }
  // Returns a software version that reads format(), or an empty string if none was recorded.
  const std::string& format_version() const { return format_version_; }

  // Serialises the whole state (serialization.cc). The encoding is canonical: equal states produce
  // equal bytes. decode() returns nullopt for malformed input or an unsupported format.
  std::string encode() const;
  static std::optional<OrderStateMachine> decode(std::string_view bytes);
  // Returns FailedPrecondition, naming the version to install, if `bytes` have a newer format than
  // decode() supports.
  static absl::Status check_format_of(std::string_view bytes);
  // Returns a hash for comparing replicas that have applied the same entries. Takes constant time,
  // because the sum of the per-order hashes is maintained incrementally.
  uint64_t state_hash() const;

 private:
  // The record that remains of a retired order.
  struct Finished {
    State state;
    std::string reason;
    uint64_t index;
    base::WallMs accept_before_ms;
  };

  Verdict on(const Submit& c, ApplyResult& applied);
  Verdict on(const Begin& c, ApplyResult& applied);
  Verdict on(const Decide& c, ApplyResult& applied);
  Verdict on(const Finish& c, ApplyResult& applied);
  Verdict on(const MarkNeedsAttention& c, ApplyResult& applied);
  Verdict on(const Resume& c, ApplyResult& applied);
  Verdict on(const Fail& c, ApplyResult& applied);
  Verdict on(const Cancel& c, ApplyResult& applied);
  Verdict on(const Retire& c, ApplyResult& applied);
  Verdict on(const Configure& c, ApplyResult& applied);
  Verdict on(const AdvanceTime& c, ApplyResult& applied);
  Verdict on(const RaiseFormat& c, ApplyResult& applied);

  // Returns the order for modification and schedules it for rehashing. Returns null if not found.
  Order* find_order(const ids::OrderId& id);
  void raise_accept_before(const Submit& c);
  void transition_to(Order& order, State to, std::string reason, std::string_view clock,
                     ApplyResult& applied);
  void expire_finished();
  bool restore(Order order);
  bool restore(ids::OrderId id, Finished finished);

  // Defined in serialization.cc.
  template <class Writer>
  void write_header(Writer& out) const;
  template <class Writer>
  static void write_finished(const ids::OrderId& id, const Finished& finished, Writer& out);
  static uint64_t hash_of(const ids::OrderId& id, const Finished& finished);
  void rehash_changed();

  std::map<ids::OrderId, Order> orders_;
  std::set<ids::OrderId> executing_;  // Exactly the orders_ in state kExecuting.
  DispatchQueue queue_;               // Exactly the orders_ in state kAccepted.
  // Retired orders, retained to detect duplicate Submits. by_expiry_ holds the same ids.
  std::unordered_map<ids::OrderId, Finished> finished_;
  std::set<std::pair<base::WallMs, ids::OrderId>> by_expiry_;
  Configure configuration_;
  base::WallMs time_ms_ = 0;
  uint64_t applied_index_ = 0;
  uint64_t retired_index_ = 0;
  uint64_t illegal_ = 0;
  uint32_t format_;
  std::string format_version_;
  uint64_t hash_sum_ = 0;        // Sum of the hashes of all live and retired orders.
  std::vector<Order*> changed_;  // Orders that the current entry may have modified.
};

}  // namespace bookstore::order_executor
