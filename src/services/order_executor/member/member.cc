// Member's start, peer messages, admission and status. member_database.cc has the rest.
#include "order_executor/member/member.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "base/status.h"
#include "order_executor/storage/bootstrap.h"

namespace bookstore::order_executor {
namespace {

using cluster_record::Phase;

constexpr base::DurationMs kJoinIntervalMs = 50;

// An admitted learner that has no leader for this long may have been removed again.
constexpr base::DurationMs kReadmissionMs = 5'000;

// Time without a leader after which a member with a missing or outdated log reports a closure. It
// is longer than an election, or than the start of a new cluster.
constexpr base::DurationMs kLeaderlessClosureMs = 2'000;
constexpr base::DurationMs kFormingClosureMs = 15'000;

}  // namespace

const char* name_of(Member::State state) {
  constexpr const char* kNames[] = {"active", "starting", "lost_entries", "refused"};
  return kNames[static_cast<int>(state)];
}

Member::Member(Disk& disk, const Config& config, base::Random& random, base::SteadyMs now_ms)
    : disk_(disk),
      config_(config),
      random_(random),
      leader_seen_ms_(now_ms),
      nonce_(random.next()) {
  config_.replica.needs_permission = config.uses_database;
  if (config.uses_database) {
    reason_ = "waiting for the database";
    return;
  }
  standing_ = Standing::kActive;
  peers_.accept("");
}

absl::StatusOr<std::unique_ptr<Member>> Member::start(Disk& disk, const Config& config,
                                                      base::Random& random, base::SteadyMs now_ms,
                                                      std::vector<std::string>& notes) {
  std::unique_ptr<Member> member(new Member(disk, config, random, now_ms));
  BOOKSTORE_RETURN_IF_ERROR(member->open_directory(now_ms, notes));
  return member;
}

absl::Status Member::open_directory(base::SteadyMs now_ms, std::vector<std::string>& notes) {
  BOOKSTORE_ASSIGN_OR_RETURN(identity_, load_identity(disk_));
  if (identity_ && identity_->member != id()) {
    return absl::FailedPreconditionError(
        absl::StrCat("the data directory belongs to member ", identity_->member, " of cluster ",
                     identity_->cluster_id, ", not to member ", id(),
                     ": correct --member or --data, or use an empty directory"));
  }
  if (identity_ && !config_.uses_database) {
    return absl::FailedPreconditionError(
        "the data directory belongs to a shop: use an empty directory for a benchmark");
  }
  if (identity_ && identity_->log == Identity::Log::kReplacing) {
    BOOKSTORE_RETURN_IF_ERROR(archive_log(disk_, /*keep=*/true));
  }
  BOOKSTORE_ASSIGN_OR_RETURN(const std::string divergence, discard_diverged_state(disk_));
  had_diverged_ = !divergence.empty();
  if (had_diverged_) notes.push_back(divergence);
  BOOKSTORE_RETURN_IF_ERROR(check_data_directory(disk_, config_.replica.driver));
  BOOKSTORE_ASSIGN_OR_RETURN(replica_,
                             Replica::start(disk_, config_.replica, random_, now_ms, notes));
  return absl::OkStatus();
}

void Member::set_standing(Standing standing, std::string reason, base::SteadyMs now_ms) {
  standing_ = standing;
  reason_ = std::move(reason);
  if (standing != Standing::kJoining) replacement_.reset();
  if (standing == Standing::kActive) return;
  peers_.reject_all();
  replica_->suspend(now_ms);
  compared_term_ = 0;
}

// After a write error the replica halts, which makes the owner stop the process.
bool Member::store_identity(const Identity& identity) {
  const absl::Status saved = save_identity(disk_, identity);
  if (saved.ok()) identity_ = identity;
  if (!saved.ok()) replica_->halt(base::annotate(saved, "cannot write the file `identity`"));
  return saved.ok();
}

// The log stays in place until a leader admits the member, so that `reconcile` can still read it.
// The member first claims a new incarnation, because the leader is about to remove it, and an
// earlier copy of the directory must not pass as current after that.
void Member::mark_log_lost(const std::string& evidence, base::SteadyMs now_ms) {
  Identity identity = *identity_;
  identity.log = Identity::Log::kLost;
  loss_ = evidence;
  claim_.reset();
  request_due_ms_ = now_ms;
  set_standing(Standing::kUnchecked, "waiting for the database", now_ms);
  store_identity(identity);
}

absl::Status Member::check_peer(raft::NodeId from, const PeerMetadata& metadata) {
  return peers_.check(from, metadata.cluster_id, metadata.incarnation);
}

void Member::receive(raft::NodeId from, const PeerMetadata& metadata,
                     std::vector<RaftDriver::Content> messages, base::SteadyMs now_ms) {
  if (!check_peer(from, metadata).ok()) return;
  replica_->receive_metadata(from, metadata, now_ms);
  for (RaftDriver::Content& message : messages) {
    const raft::StepResult result = replica_->receive(from, std::move(message), now_ms);
    if (result != raft::StepResult::kLogInconsistent || !identity_) continue;
    return mark_log_lost(absl::StrCat("its log, which ends at entry ", core().log().last_index(),
                                      ", contradicts what it has acknowledged to leader ", from),
                         now_ms);
  }
  if (core().lead() != raft::kNoNode) leader_seen_ms_ = now_ms;
}

PeerMetadata Member::peer_metadata(base::SteadyMs now_ms) const {
  PeerMetadata metadata = replica_->peer_metadata(now_ms);
  if (identity_) {
    metadata.cluster_id = identity_->cluster_id;
    metadata.incarnation = identity_->incarnation;
  }
  return metadata;
}

std::optional<JoinRequest> Member::next_join_request(base::SteadyMs now_ms) {
  const bool is_new_learner = replica_->driver().log().lost_after() == raft::Index{0};
  if (identity_ && standing_ == Standing::kActive && is_new_learner &&
      now_ms - leader_seen_ms_ > kReadmissionMs) {
    mark_log_lost(loss_, now_ms);
  }
  const bool joins = standing_ == Standing::kJoining && !replacement_;
  if ((!joins && standing_ != Standing::kNoCluster) || now_ms < join_due_ms_) return std::nullopt;
  join_due_ms_ = now_ms + kJoinIntervalMs;
  return JoinRequest{.cluster_id = joins ? identity_->cluster_id : "",
                     .from = id(),
                     .address = config_.address,
                     .incarnation = joins ? identity_->incarnation : 0,
                     .nonce = nonce_};
}

void Member::on_join_response(raft::NodeId from, const JoinRequest& request,
                              const JoinResponse& response, base::SteadyMs now_ms) {
  peer_reports_[from] = {response.knows_cluster, now_ms};
  if (standing_ != Standing::kJoining || replacement_ || request.nonce != nonce_) return;
  if (!response.rejection.empty()) join_rejection_ = response.rejection;
  if (response.admitted_term == 0) return;
  replacement_ = Replacement{.term = std::max(response.admitted_term, row_.term)};
}

// The entry that adds the peer commits without it, after it lost its state. This proves that the
// leader is current, and the removal before it discards a voter's former acknowledgements. A
// learner is not removed: an earlier leader may have admitted it, and it would not ask again.
JoinResponse Member::join(const JoinRequest& request, base::SteadyMs now_ms) {
  JoinResponse response{.knows_cluster = identity_.has_value() || has_state()};
  if (request.cluster_id.empty() || !replica_->is_leader()) return response;
  const absl::Status known = peers_.check(request.from, request.cluster_id, request.incarnation);
  const bool is_member = core().tracker().config().is_member(request.from);
  const bool is_learner = core().tracker().config().learners.contains(request.from);
  const auto admission = admissions_.find(request.from);
  const auto row = std::ranges::find(member_rows_, request.from, &cluster_record::MemberRow::id);
  if (!known.ok()) {
    response.rejection = base::str(known.message());
  } else if (row != member_rows_.end() && row->incarnation > request.incarnation) {
    response.rejection = "the request is from an earlier incarnation";
  } else if (needs_comparison() || superseded_ || !closure(now_ms).code.empty()) {
    response.rejection = "the leader's log has not been verified against the database";
  } else if (is_learner && admission != admissions_.end() &&
             admission->second.nonce == request.nonce &&
             admission->second.entry.term == replica_->term() &&
             admission->second.entry.index <= replica_->driver().applied()) {
    response.admitted_term = replica_->term();
  } else if (request.from == id() || (is_member && replica_->is_active(request.from, now_ms))) {
    response.rejection = absl::StrCat("another process is active as member ", request.from);
  } else {
    const bool is_voter = is_member && !is_learner;
    const auto rejection = std::make_shared<std::string>();
    const bool proposed = replica_->change_cluster(
        is_voter ? ClusterChange::kRemove : ClusterChange::kAdmit, request.from,
        [rejection](const auto& result) {
          *rejection = result.ok() ? result->rejection.message : "";
        },
        now_ms);
    if (proposed && !is_voter) admissions_[request.from] = {request.nonce, core().log().last_id()};
    response.rejection = *rejection;
  }
  return response;
}

void Member::replace_log(base::SteadyMs now_ms) {
  replica_->abandon();
  const absl::Status replaced = write_new_log(*std::exchange(replacement_, std::nullopt), now_ms);
  if (!replaced.ok()) return replica_->halt(base::annotate(replaced, "cannot replace the log"));
  first_catch_up_ = loss_.empty();
  join_rejection_.clear();
  claim_.reset();  // The next incarnation invalidates the Join requests that are still in flight.
  leader_seen_ms_ = request_due_ms_ = now_ms;
  set_standing(Standing::kUnchecked, "waiting for the database", now_ms);
}

absl::Status Member::write_new_log(const Replacement& replacement, base::SteadyMs now_ms) {
  const bool has_entries = core().log().last_index() > 0;
  Identity identity = *identity_;
  identity.log = Identity::Log::kReplacing;
  if (has_entries) BOOKSTORE_RETURN_IF_ERROR(remove_archived_log(disk_));
  BOOKSTORE_RETURN_IF_ERROR(save_identity(disk_, identity));
  BOOKSTORE_RETURN_IF_ERROR(archive_log(disk_, has_entries));
  BOOKSTORE_RETURN_IF_ERROR(
      replacement.first_state ? bootstrap_first_member(disk_, config_.replica.driver,
                                                       {cluster_.first_term, cluster_.first_index},
                                                       *replacement.first_state)
                              : bootstrap_learner(disk_, replacement.term));
  identity.log = Identity::Log::kIntact;
  BOOKSTORE_RETURN_IF_ERROR(save_identity(disk_, identity));
  std::vector<std::string> notes;
  return open_directory(now_ms, notes);
}

base::SteadyMs Member::wake_at_ms() const {
  if (!config_.uses_database) return INT64_MAX;
  const bool sends_joins =
      !replacement_ && (standing_ == Standing::kJoining || standing_ == Standing::kNoCluster);
  return std::min(in_flight_ || replacement_ ? INT64_MAX : request_due_ms_,
                  sends_joins ? join_due_ms_ : INT64_MAX);
}

uint64_t Member::known_projected_index() const {
  return std::max(highest_projected_index_, replica_->state_machine().retired_index());
}

cluster_record::Closure Member::closure(base::SteadyMs now_ms) const {
  using cluster_record::make_closure;
  if (standing_ == Standing::kRefused) return refusal_;
  if (!cluster_.closed_code.empty()) return make_closure(cluster_.closed_code);
  if (replica_->is_leader()) return needs_comparison() ? cluster_record::Closure() : mismatch_;
  const bool log_must_exist = cluster_.phase == Phase::kActive;
  const bool is_forming = cluster_.phase == Phase::kForming;
  if ((!log_must_exist && !is_forming) || standing_ == Standing::kUnchecked ||
      now_ms - leader_seen_ms_ < (is_forming ? kFormingClosureMs : kLeaderlessClosureMs)) {
    return {};
  }
  const raft::EntryId last = core().log().last_id();
  if (last.index == 0) return make_closure(cluster_record::kLogMissing);
  const bool is_current = last.term >= election_floor_.term && last.index >= election_floor_.index;
  if (standing_ == Standing::kActive && is_current && !is_repairing()) return {};
  return make_closure(
      cluster_record::kBehind,
      is_current ? absl::StrCat("member ", id(), " may have lost entries")
                 : absl::StrCat("the log of member ", id(), " ends at entry ", last.index,
                                ", and the database records entry ", election_floor_.index));
}

Member::Status Member::status(base::SteadyMs now_ms) const {
  Status status{.cluster_id = cluster_id(),
                .has_log = core().log().last_index() > 0,
                .reason = reason_,
                .closure = closure(now_ms)};
  const bool is_restored = cluster_.closed_code == cluster_record::kRestored ||
                           cluster_.closed_code == cluster_record::kDrill;
  if (standing_ == Standing::kRefused) {
    status.state = State::kRefused;
  } else if (is_restored && !status.has_log) {
    // A backup contains no Raft log, so an empty directory is expected.
    status.reason = status.closure.reason;
  } else if (standing_ == Standing::kJoining || has_found_loss()) {
    status.state = loss_.empty() ? State::kStarting : State::kLostEntries;
    status.reason = absl::StrCat(
        loss_.empty() ? "this member has no log yet" : "this member has lost entries: ", loss_,
        "; it neither votes nor campaigns until the leader has added it and it has caught up",
        join_rejection_.empty() ? "" : " (the leader responded: " + join_rejection_ + ")");
  } else if (standing_ == Standing::kActive && is_repairing()) {
    status.state = first_catch_up_ ? State::kStarting : State::kLostEntries;
    status.reason = first_catch_up_ ? "this member is catching up with the leader"
                                    : replica_->driver().abstention_reason();
  } else if (standing_ == Standing::kActive) {
    status.state = State::kActive;
    if (needs_comparison()) status.reason = "waiting for the database to verify the log";
    if (replica_->is_leader()) status.unknown_orders = order_comparison_.unknown_orders;
  }
  if (!database_error_.ok() && (standing_ == Standing::kUnchecked || needs_comparison())) {
    absl::StrAppend(&status.reason, ": ", database_error_.message());
  }
  return status;
}

}  // namespace bookstore::order_executor
