#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/clock.h"
#include "base/random.h"
#include "money/money.h"
#include "orders/order.h"
#include "orders/state.h"

// What the database records about the order executor's Raft cluster, and the request with which a
// member reads and updates it (docs/adr/0058). ClusterStore implements the request in SQL.
namespace bookstore::cluster_record {

// Identifies one Raft cluster of the order executor. The text form is
// "9f3a51c07be2d846-1798268400".
//
// The lineage is random and is chosen at a shop's first bootstrap. A cluster that replaces another
// one after a disaster keeps the lineage and has a higher generation. A member can therefore
// distinguish a foreign database, a database that has replaced its cluster, and an older database.
struct ClusterId {
  std::string lineage;     // 16 hexadecimal digits
  int64_t generation = 0;  // creation time in Unix seconds, but above every earlier generation

  static ClusterId create(base::Random& random, int64_t generation);

  // Returns nullopt for an empty or malformed text.
  static std::optional<ClusterId> parse(std::string_view text);
  std::string to_string() const;
};

// The reason why checkout is closed until an operator acts. An empty code means that it is open.
struct Closure {
  std::string code;
  std::string reason;  // what is wrong and which command to run

  friend bool operator==(const Closure&, const Closure&) = default;
};

// Codes that a member derives by comparing its log with the database.
inline constexpr char kLogOlder[] = "log_older";
// A member without a leader lacks entries. It may only be cut off, so this closes checkout, as
// kLogOlder, only if a majority reports it.
inline constexpr char kBehind[] = "behind";
inline constexpr char kDatabaseOlder[] = "database_older";
inline constexpr char kLogMissing[] = "log_missing";            // the member has no log
inline constexpr char kClusterMismatch[] = "cluster_mismatch";  // the log is another shop's

// Codes that are stored in executor.cluster.closed_code until `reconcile` clears them.
inline constexpr char kProviderAhead[] = "provider_ahead";
inline constexpr char kRestored[] = "restored";
inline constexpr char kReconciling[] = "reconciling";
// Stored too, but only `restore --take-over` clears it (docs/adr/0121).
inline constexpr char kDrill[] = "drill";

// Returns the closure for one of the codes above. `evidence` may be empty.
Closure make_closure(std::string_view code, std::string_view evidence = "");

enum class Phase : uint8_t {
  kNone,     // No cluster has an id yet.
  kPending,  // An operator has requested a new cluster, and no member has started it yet.
  kForming,  // The first member has the log and waits for the expected voters.
  kActive,
};

// The single row of executor.cluster.
struct ClusterRow {
  int64_t version = 1;  // for compare-and-set; unaffected by `projected_index`
  std::string id;       // a ClusterId; empty in kNone
  Phase phase = Phase::kNone;
  uint64_t first_member = 0;     // the member that writes the first snapshot
  uint32_t expected_voters = 0;  // needed to leave kForming; 0 until a first member has set it

  // The term, index and cluster time of the first snapshot. They exceed those of every earlier
  // cluster, so that fencing tokens and row versions keep increasing.
  uint64_t first_term = 1, first_index = 1;
  base::WallMs first_time_ms = 0;

  uint64_t projected_index = 0;  // highest log index that was written to an order row
  std::string closed_code;       // see Closure; empty if open

  friend bool operator==(const ClusterRow&, const ClusterRow&) = default;
};

// A row of executor.member: the process that holds a member id, and its durable progress.
struct MemberRow {
  uint64_t id = 0;
  uint64_t incarnation = 0;  // increases with each start; also stored in the data directory
  std::string address;
  uint64_t heartbeats = 0;  // number of writes; increases while the process runs
  uint64_t term = 0;
  uint64_t applied_term = 0, applied_index = 0;

  friend bool operator==(const MemberRow&, const MemberRow&) = default;
};

struct OrderRow {
  ids::OrderId id;
  orders::State state = orders::State::kAccepted;
  uint64_t executor_index = 0;
  bool known_to_inventory = false;

  // The remaining fields are filled only for OrderSelection::kForNewCluster. A reason in the state
  // `executing` means that ABORT was decided.
  std::string reason = {};
  std::vector<std::string> book_ids = {};
  std::vector<int64_t> quantities = {};
  money::Money amount = {};
  std::string card_token = {};
  orders::ShippingClass shipping_class = orders::ShippingClass::kStandard;
  std::string clock = {};
  bool decided_commit = false;  // The stock is held and payment has received Commit.
};

enum class OrderSelection : uint8_t {
  kNone,
  kForComparison,  // rows that are accepted, executing or need attention, and those of `order_ids`
  kForNewCluster,  // rows that are accepted or executing, sorted by executor_index
};

// The writes are compare-and-sets and are applied before the read, whose result shows whether they
// succeeded.
struct Request {
  // Writes id, phase, first_member and expected_voters if the row still has this version.
  std::optional<ClusterRow> cluster = {};

  // Writes this row, and increments its heartbeats, if the cluster still has the id `cluster_id`
  // and the row is absent or has the incarnation `expected_incarnation`.
  std::optional<MemberRow> member = {};
  std::string cluster_id = {};
  uint64_t expected_incarnation = 0;

  OrderSelection orders = OrderSelection::kNone;
  std::vector<std::string> order_ids = {};
};

struct Record {
  ClusterRow cluster;
  std::vector<MemberRow> members;
  std::vector<OrderRow> orders;
  base::WallMs now_ms = 0;  // the database's clock

  // The server's data directory and its free space, if the server is on this host.
  std::string data_directory;
  uint64_t free_bytes = UINT64_MAX;
};

}  // namespace bookstore::cluster_record
