#include "order_executor/replication/state_hash_check.h"

#include <algorithm>
#include <tuple>

#include "absl/strings/str_cat.h"
#include "base/status.h"
#include "order_executor/storage/snapshot_store.h"

namespace bookstore::order_executor {
namespace {

constexpr char kDivergedMarker[] = "state-differs";
constexpr size_t kReasonBytesMax = 1'000;

}  // namespace

void StateHashCheck::start_round(uint64_t term, uint64_t index) {
  round_ = {term, index, {}};
}

void StateHashCheck::merge(const Round& theirs) {
  const auto key = [](const Round& round) { return std::tie(round.term, round.index); };
  if (key(theirs) < key(round_)) return;
  if (key(theirs) > key(round_)) round_ = {theirs.term, theirs.index, {}};
  for (const auto& [member, hash] : theirs.hashes) {
    if (member != self_) round_.hashes[member] = hash;
  }
}

std::vector<StateHashCheck::Mismatch> StateHashCheck::find_mismatches(
    const std::vector<raft::NodeId>& voters) const {
  std::map<uint64_t, size_t> votes;
  size_t reported = 0;
  for (const raft::NodeId voter : voters) {
    const auto entry = round_.hashes.find(voter);
    if (entry == round_.hashes.end()) continue;
    ++votes[entry->second];
    ++reported;
  }
  const auto most_common = std::max_element(
      votes.begin(), votes.end(), [](const auto& a, const auto& b) { return a.second < b.second; });
  const bool decided = most_common != votes.end() && most_common->second > voters.size() / 2;
  // A voter that has not reported yet may still create a majority.
  if (!decided && (reported < voters.size() || votes.size() < 2)) return {};
  std::vector<Mismatch> mismatches;
  for (const auto& [member, hash] : round_.hashes) {
    if (decided && hash == most_common->first) continue;
    mismatches.push_back({member, round_.index, hash, decided ? most_common->first : 0, !decided});
  }
  return mismatches;
}

std::string describe(const StateHashCheck::Mismatch& mismatch) {
  const auto hex = [](uint64_t hash) { return absl::StrCat(absl::Hex(hash, absl::kZeroPad16)); };
  if (mismatch.undecided) {
    return absl::StrCat("state_hash_mismatch: after entry ", mismatch.index, " member ",
                        mismatch.member, " has state hash ", hex(mismatch.hash),
                        " and no hash has a majority: compare the orders with the database "
                        "('bookstore audit') and replace the diverged member");
  }
  return absl::StrCat(
      "state_hash_mismatch: after entry ", mismatch.index, " member ", mismatch.member,
      " had state hash ", hex(mismatch.hash), " and the majority ", hex(mismatch.majority_hash),
      "; it does not vote until it has the leader's state. If this recurs, replace its "
      "host or its executor version");
}

absl::Status mark_state_diverged(Disk& disk, const std::string& reason) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto file, disk.create(kDivergedMarker));
  BOOKSTORE_RETURN_IF_ERROR(file->write(0, reason));
  BOOKSTORE_RETURN_IF_ERROR(file->sync());
  return disk.sync_directory();
}

absl::StatusOr<std::string> discard_diverged_state(Disk& disk) {
  BOOKSTORE_ASSIGN_OR_RETURN(const std::vector<std::string> names, disk.list());
  if (std::find(names.begin(), names.end(), kDivergedMarker) == names.end()) return "";
  BOOKSTORE_ASSIGN_OR_RETURN(const auto file, disk.open(kDivergedMarker));
  BOOKSTORE_ASSIGN_OR_RETURN(const std::string reason, file->read(0, kReasonBytesMax));
  std::vector<std::string> snapshots;
  std::copy_if(names.begin(), names.end(), std::back_inserter(snapshots),
               [](const std::string& name) { return snapshot_index(name).has_value(); });
  // Without its base snapshot the log is unusable. Recovery sets it aside, and the member does not
  // vote until a leader has repaired it (docs/adr/0025).
  BOOKSTORE_RETURN_IF_ERROR(SnapshotStore(disk).quarantine(snapshots));
  BOOKSTORE_RETURN_IF_ERROR(disk.remove(kDivergedMarker));
  BOOKSTORE_RETURN_IF_ERROR(disk.sync_directory());
  return reason.empty() ? "state_hash_mismatch" : reason;
}

}  // namespace bookstore::order_executor
