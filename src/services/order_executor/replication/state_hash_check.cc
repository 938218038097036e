#include "order_executor/replication/state_hash_check.h"

#include <algorithm>
#include <tuple>

#include "absl/strings/str_cat.h"
#include "base/status.h"
#include "order_executor/storage/snapshot_store.h"

namespace bookstore::order_executor {
namespace {

constexpr char kWrongState[] = "state-differs";
constexpr size_t kWhyMax = 1'000;

}  // namespace

void StateCheck::ask(uint64_t term, uint64_t index) {
  question_ = {term, index, {}};
}

void StateCheck::hear(const Question& theirs) {
  const auto asked = [](const Question& question) {
    return std::tie(question.term, question.index);
  };
  if (asked(theirs) < asked(question_)) return;
  if (asked(theirs) > asked(question_)) question_ = {theirs.term, theirs.index, {}};
  for (const auto& [member, hash] : theirs.answers) {
    if (member != self_) question_.answers[member] = hash;
  }
}

std::vector<StateCheck::Difference> StateCheck::judge(
    const std::vector<raft::NodeId>& voters) const {
  std::map<uint64_t, size_t> votes;
  size_t answered = 0;
  for (const raft::NodeId voter : voters) {
    const auto answer = question_.answers.find(voter);
    if (answer == question_.answers.end()) continue;
    ++votes[answer->second];
    ++answered;
  }
  const auto most = std::max_element(
      votes.begin(), votes.end(), [](const auto& a, const auto& b) { return a.second < b.second; });
  const bool decided = most != votes.end() && most->second > voters.size() / 2;
  // A voter that has not reported yet may still create a majority.
  if (!decided && (answered < voters.size() || votes.size() < 2)) return {};
  std::vector<Difference> differences;
  for (const auto& [member, hash] : question_.answers) {
    if (decided && hash == most->first) continue;
    differences.push_back({member, question_.index, hash, decided ? most->first : 0, !decided});
  }
  return differences;
}

std::string describe(const StateCheck::Difference& difference) {
  const auto hex = [](uint64_t hash) { return absl::StrCat(absl::Hex(hash, absl::kZeroPad16)); };
  if (difference.undecided) {
    return absl::StrCat("state_hash_mismatch: after entry ", difference.index, " member ",
                        difference.member, " has state hash ", hex(difference.hash),
                        " and no hash has a majority: compare the orders with the database "
                        "('bookstore audit') and replace the diverged member");
  }
  return absl::StrCat("state_hash_mismatch: after entry ", difference.index, " member ",
                      difference.member, " had state hash ", hex(difference.hash),
                      " and the majority ", hex(difference.right),
                      "; it does not vote until it has the leader's state. If this recurs, replace its "
                      "host or its executor version");
}

absl::Status mark_state_as_wrong(Disk& disk, const std::string& why) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto file, disk.create(kWrongState));
  BOOKSTORE_RETURN_IF_ERROR(file->write(0, why));
  BOOKSTORE_RETURN_IF_ERROR(file->sync());
  return disk.sync_directory();
}

absl::StatusOr<std::string> give_up_wrong_state(Disk& disk) {
  BOOKSTORE_ASSIGN_OR_RETURN(const std::vector<std::string> names, disk.list());
  if (std::find(names.begin(), names.end(), kWrongState) == names.end()) return "";
  BOOKSTORE_ASSIGN_OR_RETURN(const auto file, disk.open(kWrongState));
  BOOKSTORE_ASSIGN_OR_RETURN(const std::string why, file->read(0, kWhyMax));
  std::vector<std::string> snapshots;
  std::copy_if(names.begin(), names.end(), std::back_inserter(snapshots),
               [](const std::string& name) { return snapshot_index(name).has_value(); });
  // Without its base snapshot the log is unusable. Recovery sets it aside, and the member does not
  // vote until a leader has repaired it (docs/adr/0025).
  BOOKSTORE_RETURN_IF_ERROR(SnapshotStore(disk).set_aside(snapshots));
  BOOKSTORE_RETURN_IF_ERROR(disk.remove(kWrongState));
  BOOKSTORE_RETURN_IF_ERROR(disk.sync_directory());
  return why.empty() ? "state_hash_mismatch" : why;
}

}  // namespace bookstore::order_executor
