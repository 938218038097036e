#pragma once

#include <atomic>
#include <cstdint>
#include <mutex>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "base/clock.h"
#include "base/deadline.h"
#include "money/money.h"
#include "orders/key_decision.h"
#include "orders/order.h"
#include "postgres/combiner.h"
#include "postgres/pool.h"

// The order store and the types that it reads and writes. Terms:
// - Lease: one worker's time-limited right to process an order. Taking over an expired lease
//   increments the order's `attempt`, which invalidates the previous holder's writes.
// - Submit: the request that hands a validated order to the executor, the Raft cluster that
//   executes it. The executor rejects it after `accept_before_ms`, in cluster time.
// - Claim: inserting a new order together with its Idempotency-Key, in one transaction.
// - Business rejection: a rejection for the request's content, such as a declined card, and not for
//   an outage or an interrupted checkout (is_business_rejection() in order.h).
// - Projection: copying states from the executor's log to the order rows.
// - Every `clock` is an encoded causality::VectorClock.
namespace bookstore::orders {

// A lease is one worker's time-limited right to process an order. After it expires, another worker
// may take the order over, which increments the order's attempt number. The SQL function
// orders.lease_is_over() defines expiry for every statement on the `orders` schema.
//
// Leases use the database clock, which may be set back by hours. A lease that ends further in the
// future than the maximum lease length therefore also counts as expired. Taking over an order that
// is still being processed is safe, because every compare-and-set includes the attempt number.

// Maximum length of any lease. Must match the '1 minute' of orders.lease_is_stranded().
inline constexpr base::DurationMs kLeaseMaxMs = 60'000;

// A key to look up, and the request to compare with the key's order.
struct KeyQuery {
  std::string key_hash;     // HMAC of the Idempotency-Key, 32 bytes.
  std::string fingerprint;  // HMAC of the canonical body.
};

// The checkout's HTTP response, returned again for a repeated request with the same key.
struct StoredResponse {
  int status = 0;  // 0: the order has no response yet.
  std::string body;
};

// Returns DataLoss unless `response`, which belongs to that order, can be sent again.
absl::Status check_replayable(const ids::OrderId& order_id, const StoredResponse& response);

// The customer id and issue time that go into the shopper's bearer token for an order.
struct OrderCustomer {
  std::string id;  // "cus_…". Empty if the order is anonymised.
  base::WallMs since_ms = 0;
};

// A used key and the data of its order.
struct KeyRecord {
  FoundKey found;
  ids::OrderId order_id;
  int32_t attempt = 0;
  StoredResponse response;
  OrderCustomer customer;
  ids::OrderId lost_order_id = {};  // Set if found.lost_charge.
  std::string recovery_hash = {};   // As in Claim.
};

// The order whose key a new order takes over. decide_key() allows this if the old order ended
// without a purchase (kTryAgain), or if it is still `received`, its lease has expired and the new
// request differs (kSupersede).
struct ReplacedOrder {
  ids::OrderId order_id;
  int32_t attempt = 0;
  // True for kSupersede. claim() then rejects the old order as `superseded`, or returns
  // AlreadyExists if that order is being processed again or has changed.
  bool received = false;
  // Number of earlier orders under this key that failed or had a business rejection. It is stored
  // with the key and limits retries (kRejectionsMax).
  int32_t rejections = 0;
};

// The input of Store::claim(): a new, priced order and the key to store with it.
struct Claim {
  ids::OrderId order_id;
  std::string key_hash;       // HMAC of the Idempotency-Key, 32 bytes.
  std::string fingerprint;    // HMAC of the canonical body, 32 bytes.
  std::string customer_key;   // HMAC of the e-mail address.
  std::string customer_id;    // From the request's customer token, or newly generated.
  std::string recovery_hash;  // Of the request's Recovery-Secret. Empty if it had none.
  Customer customer;
  Address billing_address;
  std::optional<ShippingAddress> shipping_address;
  ShippingClass shipping_class = ShippingClass::kStandard;
  std::vector<Line> lines;  // At least one; each for a different book.
  money::Money total;
  base::DurationMs lease_ms = 0;
  std::optional<ReplacedOrder> replaces;  // Empty if the key is new.
  std::string voucher_code = {};          // Normalised. Empty if the order has no voucher.
  // True if the voucher had no use limit when it was read. The claim then takes no lock.
  bool voucher_unlimited = false;
  PriceTerms terms = {};
  std::string language = {};  // Of the shopper (ISO 639). Empty if unknown.
  Accounting accounting = {};
};

// Returns true if Store::claim() failed because the voucher has no use left. That includes a
// voucher that has expired, or was disabled or deleted, since the caller read it.
bool is_voucher_used_up(const absl::Status& status);

// A `received` order whose lease this process holds.
struct LeasedOrder {
  ids::OrderId order_id;
  int32_t attempt = 0;
  base::WallMs database_ms = 0;  // Database time when the lease was acquired.
  std::vector<Line> lines;
  money::Money total;
  OrderCustomer customer;
  PriceTerms terms = {};
};

// The result of validation, stored before it is sent to anyone. Written by compare-and-set on
// (received, attempt).
struct Outcome {
  ids::OrderId order_id;
  int32_t attempt = 0;
  State to = State::kRejected;          // rejected or awaiting_payment
  std::string reason;                   // Only if rejected.
  bool rejected_security_code = false;  // See FoundKey.
  std::string card_token, card_brand, card_last4;
  std::string fraud_verdict;  // approve, review or reject. Empty if there is no score.
  // Risk from 0 to 1.
  double fraud_score = 0;
  std::vector<std::string> fraud_reasons;
  // Fallbacks that were applied because of an outage.
  std::vector<std::string> policies;
  std::string policy_reason;  // Which services failed, and how. May be empty.
  // Services that were unavailable and skipped.
  std::vector<std::string> degraded;
  StoredResponse response;   // Also the only copy of the suggestions.
  std::string submit_bytes;  // The serialised Submit. Only if awaiting_payment.
  std::string clock;
  // Instances of the checkers (the verification, fraud and suggestions services) that received the
  // order, as "verification=HOST:PORT".
  std::vector<std::string> instances;
  bool needs_cleanup = true;  // Whether to queue the removal of the order from the checkers.
  // Only if awaiting_payment: whether in_review follows, and the time until `pay_until`.
  bool needs_review = false;
  base::DurationMs payment_timeout_ms = 0;
};

// A `submitting` order whose lease this process has just acquired.
struct TakenOverOrder {
  ids::OrderId order_id;
  int32_t attempt = 0;
  std::string submit_bytes;
  // The row's value, which overrides the one in submit_bytes. A takeover renews it.
  base::WallMs accept_before_ms = 0;
  std::string clock;
};

// An order as read for a review decision, with all fields needed to build its Submit.
struct OrderForReview {
  ids::OrderId order_id;
  State state = State::kInReview;
  int64_t revision = 0;
  std::vector<Line> lines;  // Not filled by overdue_reviews().
  money::Money total;
  ShippingClass shipping_class = ShippingClass::kStandard;
  std::string card_token;
  std::string clock;
};

// The result of a review. Written by compare-and-set on (in_review, revision).
struct ReviewDecision {
  ids::OrderId order_id;
  int64_t revision = 0;
  State to = State::kRejected;  // submitting (as attempt + 1), rejected or canceled.
  std::string reason;           // Empty if submitting.
  std::string by;               // An operator's name, "customer", or "sweep" if overdue.
  std::string note;             // May be empty.
  std::string clock;
  base::DurationMs lease_ms = 0;  // This and the next two fields: only if submitting.
  std::string submit_bytes;       // Must contain accept_before_ms.
  base::WallMs accept_before_ms = 0;
};

// A state transition from the executor's log, at log index `index`.
struct Transition {
  ids::OrderId order_id;
  State state = State::kAccepted;
  std::string reason;
  uint64_t index = 0;
  // The executor's encoded vector clock for the order, merged into the row's. May be empty.
  std::string clock;
};

// A row that is terminal after a terminal transition was projected. It never changes again, so no
// Submit with a later accept_before can arrive (docs/adr/0006).
struct SettledRow {
  ids::OrderId order_id;
  base::WallMs accept_before_ms = 0;
};

// The number of orders per Projection result (state.h) in one call of Store::project().
struct ProjectionReport {
  size_t applied = 0;
  size_t duplicate = 0;
  size_t older = 0;
  // Not applied: no sequence of legal state transitions (state.h) leads from the row's state to the
  // new one.
  size_t illegal = 0;
  size_t missing = 0;               // No such row.
  std::vector<SettledRow> settled;  // Excludes orders counted in `illegal` or `missing`.
};

// Stores orders and their idempotency keys in PostgreSQL (schema `orders`). Thread-safe; the
// methods block on the database.
//
// State changes are compare-and-set operations. If such a method returns false or nullopt, the
// order changed concurrently; the caller should read it again and respond as it would to a retry. A
// write that fails with UNAVAILABLE or DEADLINE_EXCEEDED may still have committed.
//
// A method returns DATA_LOSS if its order's row is damaged. One that selects orders for a worker
// leaves such an order out, except for overdue_reviews().
class Store {
 public:
  // Maximum number of transitions per call of project().
  static constexpr size_t kBatchMax = 32;

  // `pool` must outlive the store.
  explicit Store(postgres::Pool& pool);

  // Adds a key lookup to `batch` and returns the index of its result. read_keys() converts that
  // result to one entry per query, in order, which is empty for an unused key.
  static size_t add_find_keys(postgres::Batch& batch, std::span<const KeyQuery* const> queries);
  static absl::StatusOr<std::vector<std::optional<KeyRecord>>> read_keys(
      const postgres::Result& rows, size_t queries);
  // Looks up one key and changes nothing. Returns nullopt if the key is unused.
  absl::StatusOr<std::optional<KeyRecord>> find_key(const KeyQuery& query, base::Deadline deadline);
  // Inserts the order as `received`, attempt 1, and claims its key or takes it over from
  // `claim.replaces`, in one transaction. Returns AlreadyExists if another request won the race.
  // Also takes a use of the voucher, or fails with is_voucher_used_up() (docs/protocol.md C7).
  absl::StatusOr<LeasedOrder> claim(const Claim& claim, base::Deadline deadline);
  // Takes a new lease, as attempt + 1, on a `received` order whose lease has expired, so that the
  // caller can validate it again.
  absl::StatusOr<std::optional<LeasedOrder>> retake(const ids::OrderId& order_id, int32_t attempt,
                                                    base::DurationMs lease_ms,
                                                    base::Deadline deadline);

  // Changes received → `outcome.to` if `outcome.attempt` is still current. Concurrent calls are
  // batched.
  absl::StatusOr<bool> write_outcome(const Outcome& outcome, base::Deadline deadline);
  // Changes awaiting_payment → `decision.to`; `by`, `note` and `revision` are not used. Returns the
  // order's attempt number, or nullopt if it has already left that state. Concurrent calls are
  // batched.
  absl::StatusOr<std::optional<int32_t>> end_payment_wait(const ReviewDecision& decision,
                                                          base::Deadline deadline);
  // Changes submitting → accepted if `attempt` is still current. `index` is the executor's log
  // index of the acceptance. Also returns false if the projection got there first.
  absl::StatusOr<bool> accept(const ids::OrderId& order_id, int32_t attempt, uint64_t index,
                              const std::string& clock, base::Deadline deadline);
  // Takes a new lease, as attempt + 1, on the oldest `submitting` orders whose lease has expired,
  // and raises their accept_before to at least `accept_before_ms`. The caller resends their stored
  // Submits with the returned value.
  absl::StatusOr<std::vector<TakenOverOrder>> take_over_expired(size_t limit,
                                                                base::DurationMs lease_ms,
                                                                base::WallMs accept_before_ms,
                                                                base::Deadline deadline);
  // Rejects as `abandoned` up to `limit` `received` orders whose lease expired at least 10 minutes
  // ago. Returns the number rejected.
  absl::StatusOr<int64_t> reject_abandoned(size_t limit, base::Deadline deadline);

  // Reads an order in any state. Returns NotFound if it does not exist.
  absl::StatusOr<OrderForReview> read_review(const ids::OrderId& order_id, base::Deadline deadline);
  // Returns up to `limit` orders that have been in review for over four days, most overdue first.
  // Damaged orders are included, because declining needs only the id, revision and clock.
  absl::StatusOr<std::vector<OrderForReview>> overdue_reviews(size_t limit,
                                                              base::Deadline deadline);
  // Stores the decision. Returns the order's attempt number, or nullopt if the compare-and-set
  // failed.
  absl::StatusOr<std::optional<int32_t>> decide_review(const ReviewDecision& decision,
                                                       base::Deadline deadline);

  // Waits until the order's row is as durable as our own commits, even if its writer never received
  // an acknowledgement. It takes a row lock, which is a write and therefore waits for the standby.
  absl::Status ensure_durable(const ids::OrderId& order_id, base::Deadline deadline);

  // Returns NotFound if the order does not exist.
  absl::StatusOr<Order> read(const ids::OrderId& order_id, base::Deadline deadline);

  // Applies the transitions that classify_projection() allows, in one transaction. Only the newest
  // transition of each order is used. CHECK-fails for more than kBatchMax transitions. Returns
  // Aborted if a row changed concurrently. Idempotent, so it can be retried after any error.
  //
  // The executor passes `known_projected_index`. The transaction then also advances
  // executor.cluster.projected_index, or fails if that is below the known value, which means that
  // the database has been rolled back.
  absl::StatusOr<ProjectionReport> project(std::span<const Transition> transitions,
                                           base::Deadline deadline,
                                           std::optional<uint64_t> known_projected_index = {});

  // Returns the number of illegal transitions rejected since startup. It should stay 0.
  uint64_t illegal_transitions() const { return illegal_transitions_.load(); }

 private:
  absl::StatusOr<std::vector<base::WallMs>> claim_new_keys(std::span<const Claim* const> claims,
                                                           base::Deadline deadline);
  absl::StatusOr<std::vector<bool>> write_outcomes(std::span<const Outcome* const> outcomes,
                                                   base::Deadline deadline);
  absl::StatusOr<std::vector<std::optional<int32_t>>> end_payment_waits(
      std::span<const ReviewDecision* const> decisions, base::Deadline deadline);
  absl::StatusOr<LeasedOrder> claim_alone(const Claim& claim, base::Deadline deadline);

  postgres::Pool& pool_;
  postgres::Combiner<Claim, base::WallMs> claims_;  // Returns the database time of the claim.
  postgres::Combiner<Outcome, bool> outcomes_;
  postgres::Combiner<ReviewDecision, std::optional<int32_t>> payment_results_;
  // Held by a claim that locks a voucher, so that at most one connection waits for such a lock.
  std::timed_mutex voucher_mutex_;
  std::atomic<uint64_t> illegal_transitions_{0};
};

}  // namespace bookstore::orders
