// The faults of ShopSimulation that violate Raft's assumptions, namely that a disk keeps
// acknowledged data and that each member runs once, and the invariants of the recovery from them.
#include <algorithm>

#include "absl/strings/str_cat.h"
#include "base/check.h"
#include "order_executor/storage/wal_format.h"
#include "tests/sim/shop.h"

namespace bookstore::sim {
namespace {

constexpr char kForeignClusterId[] = "ffffffffffffffff-1";

}  // namespace

void ShopSimulation::inject_damage(ShopFault fault, Node& node) {
  if (fault == ShopFault::kForeignMember) return start_foreign_member(node.id);
  if (fault == ShopFault::kClone) return start_clone(node);
  // The delay is the age of the image: milliseconds, about one heartbeat row, or much older.
  constexpr uint64_t kAgesUs[] = {30 * kMs, 300 * kMs, 2 * kSecond, 15 * kSecond};
  const uint64_t age_us = random_up_to(kAgesUs[random_.below(std::size(kAgesUs))]);
  const bool hits_all = conditions_.damages_many && random_.below(4) == 0;
  for (raft::NodeId id = 1; id <= size_; ++id) {
    Node& victim = nodes_.at(id);
    if (id != node.id && !hits_all) continue;
    if (fault == ShopFault::kOldImage) {
      restore_image_later(victim, age_us);
    } else if (begin_damage(fault, victim)) {
      if (fault == ShopFault::kTruncatedWal) truncate_wal(victim);
      if (fault == ShopFault::kWipedDisk) wipe(victim);
      if (fault == ShopFault::kForeignDirectory) mount_foreign_directory(victim);
    }
  }
}

// Returns false if the seed allows no further damage. Otherwise marks the member as damaged and,
// unless it is cloned, stops it.
bool ShopSimulation::begin_damage(ShopFault fault, Node& node) {
  const bool tolerable =
      size_ >= 3 && std::ranges::none_of(nodes_, [&](const auto& other) {
        return other.first <= size_ && other.first != node.id && other.second.damaged;
      });
  const bool has_cluster = database_.cluster.phase != cluster_record::Phase::kNone;
  if (healed_ || !has_cluster || node.own_disk || (!tolerable && !conditions_.damages_many))
    return false;
  trace_.event(now_us_, "damage", static_cast<uint64_t>(fault), node.id, tolerable);
  ++outcome_.faults[static_cast<size_t>(fault)];
  needs_operator_ |= !tolerable;
  has_been_damaged_ = node.damaged = true;
  if (node.member != nullptr && fault != ShopFault::kClone) stop(node);
  return true;
}

// Expects the member to report a loss, and not to be active before it has the entries that it had
// applied. The database knows nothing of a member that has never been active in this cluster.
void ShopSimulation::expect_detection(Node& node) {
  const auto row = database_.members.find(node.id);
  if (row == database_.members.end() || row->second.term == 0) return;
  node.must_report_loss = true;
  node.needed_index = node.applied_index;
}

// Shortens or removes one segment, usually the newest.
void ShopSimulation::truncate_wal(Node& node) {
  std::vector<std::string> segments = node.disk->list().value();
  std::erase_if(segments, [](const auto& name) { return !order_executor::segment_number(name); });
  if (segments.empty()) return;
  const std::string& name = chance(70) ? segments.back() : segments[random_.below(segments.size())];
  const size_t used = node.disk->contents(name).find_last_not_of('\0') + 1;
  if (chance(25) || used == 0) {
    BOOKSTORE_CHECK(node.disk->remove(name).ok() && node.disk->sync_directory().ok(), name);
  } else {
    const uint64_t cut = random_up_to(chance(50) ? used : std::min<size_t>(used, 300));
    const auto file = node.disk->open(name).value();
    BOOKSTORE_CHECK(file->truncate(used - cut).ok() && file->sync().ok(), name);
  }
  node.needed_index = node.applied_index;
}

void ShopSimulation::restore_image_later(Node& node, uint64_t delay_us) {
  if (node.member == nullptr || node.own_disk != nullptr) return;
  const auto image = std::make_shared<Image>(
      Image{node.disk->copy(random_.next()), node.member->peer_metadata(now_ms()).incarnation,
            node.core().log().last_index(), node.single_member});
  schedule(delay_us, [this, &node, image] {
    if (begin_damage(ShopFault::kOldImage, node)) restore_image(node, std::move(*image));
  });
}

void ShopSimulation::restore_image(Node& node, Image image) {
  node.disk = std::move(image.disk);
  node.single_member = image.single_member;
  node.must_report_loss = false;
  node.needed_index = 0;
  const auto row = database_.members.find(node.id);
  if (row != database_.members.end() && row->second.term > 0 &&
      (image.incarnation < row->second.incarnation ||
       image.last_index < row->second.applied_index)) {
    return expect_detection(node);
  }
  may_fork_ = true;
}

void ShopSimulation::wipe(Node& node) {
  node.disk = std::make_unique<SimulatedDisk>(random_.next());
  expect_detection(node);
}

// The member is misconfigured until the operator notices it.
void ShopSimulation::mount_foreign_directory(Node& node) {
  node.own_disk = std::exchange(node.disk, std::make_unique<SimulatedDisk>(random_.next()));
  const raft::NodeId id = chance(70) ? node.id : random_member().id;
  const absl::Status logged = order_executor::RaftStorage::bootstrap(
      *node.disk, {.voters = {id}}, order_executor::OrderStateMachine().encode());
  BOOKSTORE_CHECK(logged.ok() && save_identity(*node.disk, {kForeignClusterId, id, 1}).ok(), id);
  schedule(random_up_to(6 * kSecond), [this, &node] {
    if (node.member != nullptr) stop(node);
    node.disk = std::move(node.own_disk);
  });
}

void ShopSimulation::start_clone(Node& original) {
  if (intruder().disk != nullptr || !begin_damage(ShopFault::kClone, original)) return;
  const bool is_empty = chance(30);
  start_intruder(original.id,
                 is_empty ? std::make_unique<SimulatedDisk>(random_.next())
                          : original.disk->copy(random_.next()),
                 false);
}

// The foreign member leads its own cluster, with higher terms and indexes than this one.
void ShopSimulation::start_foreign_member(raft::NodeId id) {
  if (intruder().disk != nullptr) return;
  ++outcome_.faults[static_cast<size_t>(ShopFault::kForeignMember)];
  foreign_database_ = {.cluster = {.id = kForeignClusterId}};
  foreign_database_.begin_new_cluster({}, wall_ms(), random_);
  start_intruder(id, std::make_unique<SimulatedDisk>(random_.next()), true);
}

void ShopSimulation::start_intruder(raft::NodeId id, std::unique_ptr<SimulatedDisk> disk,
                                    bool foreign) {
  Node& node = intruder();
  node.id = id;
  node.foreign = foreign;
  node.disk = std::move(disk);
  start(node);
  schedule(random_up_to(10 * kSecond), [this, &node] {
    stop(node);
    node.disk = nullptr;
  });
}

// The operator follows the advice of the error and moves the directory away.
void ShopSimulation::on_start_failed(Node& node, const absl::Status& status) {
  trace_.note(status.ToString());
  if (node.own_disk != nullptr && absl::IsFailedPrecondition(status)) return;
  // A damaged log from before the other members joined names no peer that could repair it (L2).
  const bool may_fail = needs_operator_ || (node.damaged && node.single_member);
  if (!may_fail || !absl::IsDataLoss(status)) {
    report_violation(absl::StrCat("node failed to start: ", status.ToString()));
  }
  node.disk = std::make_unique<SimulatedDisk>(random_.next());
}

// Checks the state that a member reports, and records whether it has recovered.
void ShopSimulation::check_standing(Node& node) {
  if (node.foreign) return;
  const Member::Status status = node.member->status(now_ms());
  if (trace_.keeps_text() && std::exchange(node.reason, status.reason) != status.reason) {
    trace_.note(
        absl::StrCat("node ", node.address, " is ", name_of(status.state), ": ", status.reason));
  }
  const bool active = status.state == Member::State::kActive;
  if (node.address > size_) {
    may_fork_ |= !node.replica().suspended();  // The clone has taken over.
    return;
  }
  if (node.own_disk != nullptr) {
    if (status.cluster_id == kForeignClusterId && node.replica().suspended()) return;
    return report_violation(absl::StrCat("node ", node.id, " uses a foreign directory"));
  }
  node.single_member =
      node.replica().driver().configuration() == raft::ConfState{.voters = {node.id}};
  if (status.state == Member::State::kLostEntries) {
    // After a power loss, the repair of an intact log is a precaution (L2).
    if (!node.damaged && node.replica().suspended() && !may_fork_ && !needs_operator_) {
      report_violation(absl::StrCat("node ", node.id, " is intact, but reports: ", status.reason));
    }
    node.must_report_loss = false;
    node.damaged = true;
  }
  if (!active || status.cluster_id != database_.cluster.id) return;
  if (node.must_report_loss || (node.core().log().last_index() < node.needed_index && !may_fork_)) {
    report_violation(absl::StrCat("node ", node.id, " is active although it has lost entries"));
  }
  const bool has_clone =
      intruder().disk != nullptr && !intruder().foreign && intruder().id == node.id;
  if (!node.damaged || has_clone || !is_recovered_voter(node)) return;
  trace_.event(now_us_, "recovered", node.id);
  node.damaged = false;
  node.needed_index = 0;
}

// The member's own configuration may be outdated, so the leader's is used.
bool ShopSimulation::is_recovered_voter(const Node& node) const {
  const auto row = database_.members.find(node.id);
  const raft::NodeId lead = node.core().lead();
  if (row == database_.members.end() || lead == raft::kNoNode ||
      nodes_.at(lead).member == nullptr ||
      row->second.incarnation != node.member->peer_metadata(now_ms()).incarnation) {
    return false;
  }
  const Replica& leader = nodes_.at(lead).replica();
  const raft::Index applied = node.replica().driver().applied();
  return leader.is_leader() && leader.term() >= newest_leader_term_ &&
         applied >= leader.driver().applied() &&
         !nodes_.at(lead).core().log().has_unapplied_conf_change() &&
         std::ranges::count(leader.driver().configuration().voters, node.id) > 0;
}

}  // namespace bookstore::sim
