#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "cluster_record/cluster_record.h"
#include "order_executor/member/identity.h"
#include "order_executor/member/join.h"
#include "order_executor/member/log_comparison.h"
#include "order_executor/replication/replica.h"

namespace bookstore::order_executor {

// Decides whether a Replica may take part in the cluster and, as the leader, accept orders
// (docs/adr/0058; docs/protocol.md G8 to G11, D1 to D3). Raft assumes that a disk never loses
// acknowledged data and that a member runs only once. This class checks both assumptions against
// the database, bootstraps the cluster, and replaces a log that is missing or outdated.
//
// It performs no I/O except on `disk`. In each iteration, the owner (Node, or the simulator):
//
//   next_database_request()   runs it with cluster_record::exchange() and calls on_database()
//   next_join_request()       sends it to every peer, whose join() feeds on_join_response()
//   replacement_due()         calls replace_log() as soon as no write or save is in flight
//
// Peer messages go through receive(), and all other inputs directly to replica(). Not thread-safe,
// except for check_peer(). All `now_ms` parameters are steady-clock time.
class Member {
 public:
  struct Config {
    Replica::Config replica;
    std::string address;           // advertised HOST:PORT
    uint32_t expected_voters = 1;  // members that must respond before the first bootstrap
    bool may_bootstrap = true;     // false: never perform the first bootstrap

    // If false, nothing is checked and the directory must already be bootstrapped. For benchmarks
    // and tests of the Raft cluster alone.
    bool uses_database = true;
  };

  // In every state except kActive, the member neither votes nor campaigns.
  enum class State : uint8_t { kActive, kStarting, kLostEntries, kRefused };

  struct Status {
    State state = State::kStarting;
    std::string cluster_id;  // of the data directory
    bool has_log = false;

    // Why the member is not active or, as the leader, does not accept orders yet.
    std::string reason;

    // Decisive only if this member is the leader or there is no leader.
    cluster_record::Closure closure;
    uint64_t unknown_orders = 0;  // leader only; unfinished rows that the log lacks
  };

  // Recovers the log in `disk`. Returns the errors of Replica::start(), and FailedPrecondition if
  // the directory belongs to another member id. `disk` and `random` must outlive the member.
  static absl::StatusOr<std::unique_ptr<Member>> start(Disk& disk, const Config& config,
                                                       base::Random& random, base::SteadyMs now_ms,
                                                       std::vector<std::string>& notes);

  // The reference is valid until replace_log().
  Replica& replica() { return *replica_; }
  const Replica& replica() const { return *replica_; }

  // Returns the directory's cluster id, or an empty string.
  std::string cluster_id() const { return identity_ ? identity_->cluster_id : ""; }
  // Returns true if this start discarded a diverged state (rule G7).
  bool had_diverged() const { return had_diverged_; }

  // Returns the next request if one is due. At most one is in flight.
  std::optional<cluster_record::Request> next_database_request(base::SteadyMs now_ms);
  void on_database(const absl::StatusOr<cluster_record::Record>& record, base::SteadyMs now_ms);

  // Returns the rows of the peers that wrote them between the last two reads. The owner must use
  // their addresses, because a member that is behind the election floor sends nothing by itself.
  const std::vector<cluster_record::MemberRow>& running_peers() const { return running_peers_; }

  std::optional<JoinRequest> next_join_request(base::SteadyMs now_ms);
  void on_join_response(raft::NodeId from, const JoinRequest& request, const JoinResponse& response,
                        base::SteadyMs now_ms);

  // Handles a peer's request. The leader removes the peer if it is a voter and then adds it as a
  // learner. Each call advances by at most one step and returns without waiting.
  JoinResponse join(const JoinRequest& request, base::SteadyMs now_ms);

  // Archives the log and starts a new Replica, as the first member or as an admitted learner. After
  // an error the replica halts, so the process must restart.
  bool replacement_due() const { return replacement_.has_value(); }
  void replace_log(base::SteadyMs now_ms);

  // Returns the error of PeerFilter::check().
  absl::Status check_peer(raft::NodeId from, const PeerMetadata& metadata);

  // Delivers messages to the replica, unless check_peer() fails.
  void receive(raft::NodeId from, const PeerMetadata& metadata,
               std::vector<RaftDriver::Content> messages, base::SteadyMs now_ms);
  PeerMetadata peer_metadata(base::SteadyMs now_ms) const;

  // Returns the time at which the next request is due.
  base::SteadyMs wake_at_ms() const;

  // Returns a log index up to which the database must have been projected; see
  // orders::Store::project().
  uint64_t known_projected_index() const;

  Status status(base::SteadyMs now_ms) const;

 private:
  // The member's relation to the database's record.
  enum class Standing : uint8_t {
    kUnchecked,  // It does not hold its row yet.
    kRefused,
    kNoCluster,  // It waits for the first bootstrap.
    kJoining,    // It holds its row and needs a log.
    kActive,
  };

  // A write of this process's member row, which is also its claim to the member id.
  struct Claim {
    std::string cluster_id;
    uint64_t expected_incarnation = 0;
    bool granted = false;
  };

  // What the request in flight was based on.
  struct InFlight {
    raft::Term leader_term = 0;  // 0 unless this member was the leader
    uint64_t known_projected_index = 0;
    std::optional<LogSummary> log = {};
    bool reads_first_state = false;
  };

  // The first member's first state, or the term in which a leader admitted this member.
  struct Replacement {
    std::optional<OrderStateMachine> first_state = {};
    raft::Term term = 0;
  };

  Member(Disk& disk, const Config& config, base::Random& random, base::SteadyMs now_ms);

  raft::NodeId id() const { return config_.replica.driver.raft.id; }
  const raft::Core& core() const { return replica_->driver().node().core(); }
  bool has_state() const { return core().term() > 0 || core().log().last_index() > 0; }
  bool is_repairing() const { return replica_->driver().log().lost_after().has_value(); }
  bool has_found_loss() const {
    return identity_ && identity_->log == Identity::Log::kLost && !loss_.empty();
  }
  absl::Status open_directory(base::SteadyMs now_ms, std::vector<std::string>& notes);
  absl::Status write_new_log(const Replacement& replacement, base::SteadyMs now_ms);
  void set_standing(Standing standing, std::string reason, base::SteadyMs now_ms);
  bool store_identity(const Identity& identity);
  void mark_log_lost(const std::string& evidence, base::SteadyMs now_ms);
  cluster_record::Closure closure(base::SteadyMs now_ms) const;

  // member_database.cc
  bool needs_comparison() const;
  cluster_record::MemberRow own_row() const;
  base::DurationMs poll_interval_ms() const;
  void evaluate(const cluster_record::Record& record, const InFlight& request,
                base::SteadyMs now_ms);
  cluster_record::Closure check_cluster_id(const cluster_record::MemberRow* row) const;
  void find_running_peers(const std::vector<cluster_record::MemberRow>& rows);
  void create_cluster_id(base::WallMs database_ms, base::SteadyMs now_ms);
  bool holds_row(const cluster_record::MemberRow* row);
  bool other_process_is_silent(const cluster_record::MemberRow* row, base::SteadyMs now_ms);
  void claim_row(const cluster_record::MemberRow* row, base::WallMs database_ms,
                 base::SteadyMs now_ms);
  std::string evidence_of_loss(const cluster_record::MemberRow* row) const;
  void obtain_log(const cluster_record::Record& record, const InFlight& request,
                  base::SteadyMs now_ms);
  void activate(const cluster_record::Record& record, base::SteadyMs now_ms);
  void compare_with_database(const cluster_record::Record& record, const InFlight& request,
                             base::SteadyMs now_ms);
  void advance_phase();

  Disk& disk_;
  Config config_;
  base::Random& random_;
  std::unique_ptr<Replica> replica_;
  std::optional<Identity> identity_;
  PeerFilter peers_;

  Standing standing_ = Standing::kUnchecked;
  std::string reason_;
  cluster_record::Closure refusal_;
  std::string loss_;             // evidence that the log is lost; empty for a new member
  bool first_catch_up_ = false;  // admitted as a new member, so repair does not imply a loss
  base::SteadyMs leader_seen_ms_;

  // The database.
  cluster_record::ClusterRow cluster_;  // as last read
  cluster_record::MemberRow row_;       // this member's, as last read
  std::vector<cluster_record::MemberRow> member_rows_, running_peers_;
  std::optional<Claim> claim_;
  cluster_record::Request next_request_;  // what the last response made necessary
  std::optional<InFlight> in_flight_;
  base::SteadyMs request_due_ms_ = 0;
  absl::Status database_error_;
  uint64_t highest_projected_index_ = 0;  // read from the database in this cluster
  raft::EntryId election_floor_;

  // Another process with this member id: its last row, and since when that has been unchanged.
  bool contested_ = false;
  std::optional<std::pair<cluster_record::MemberRow, base::SteadyMs>> other_process_;

  // The leader's comparison.
  raft::Term compared_term_ = 0;
  bool superseded_ = false;  // the database has seen a leader of a later term
  base::SteadyMs order_comparison_due_ms_ = 0;
  OrderComparison order_comparison_;
  cluster_record::Closure mismatch_;

  bool had_diverged_ = false;

  // Joining.
  uint64_t nonce_;
  base::SteadyMs join_due_ms_ = 0;
  std::string join_rejection_;
  struct PeerReport {
    bool knows_cluster = false;
    base::SteadyMs at_ms = 0;
  };
  std::map<raft::NodeId, PeerReport> peer_reports_;
  struct Admission {
    uint64_t nonce = 0;
    raft::EntryId entry;  // adds the learner
  };
  std::map<raft::NodeId, Admission> admissions_;  // leader only
  std::optional<Replacement> replacement_;
};

const char* name_of(Member::State state);

}  // namespace bookstore::order_executor
