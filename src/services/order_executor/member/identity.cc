#include "order_executor/member/identity.h"

#include <algorithm>
#include <map>
#include <vector>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "base/bytes.h"
#include "base/status.h"
#include "order_executor/storage/wal.h"

namespace bookstore::order_executor {
namespace {

constexpr char kIdentityName[] = "identity";
constexpr char kIdentityTemporary[] = "identity.new";
constexpr char kArchivePrefix[] = "replaced-";
constexpr const char* kLogFilePrefixes[] = {"wal-", "snapshot", "hard-state-", "clock-checkpoint",
                                            "state-differs"};
constexpr size_t kIdentityBytesMax = 256;
constexpr const char* kLogStateNames[] = {"intact", "lost", "replacing"};

std::string encode_identity(const Identity& identity) {
  const std::string fields =
      absl::StrCat("cluster=", identity.cluster_id, " member=", identity.member,
                   " incarnation=", identity.incarnation,
                   " log=", kLogStateNames[static_cast<int>(identity.log)]);
  return absl::StrCat(fields, " checksum=", absl::Hex(base::hash64(fields)), "\n");
}

std::optional<Identity> decode_identity(const std::string& text) {
  std::map<std::string, std::string> fields;
  for (const absl::string_view field : absl::StrSplit(text, ' ')) {
    fields.insert(absl::StrSplit(field, '='));
  }
  Identity identity{.cluster_id = fields["cluster"]};
  const auto log = std::ranges::find(kLogStateNames, fields["log"]);
  if (log == std::end(kLogStateNames) || !absl::SimpleAtoi(fields["member"], &identity.member) ||
      !absl::SimpleAtoi(fields["incarnation"], &identity.incarnation)) {
    return std::nullopt;
  }
  identity.log = static_cast<Identity::Log>(log - std::begin(kLogStateNames));
  return encode_identity(identity) == text ? std::optional(identity) : std::nullopt;
}

}  // namespace

absl::StatusOr<std::optional<Identity>> load_identity(Disk& disk) {
  BOOKSTORE_ASSIGN_OR_RETURN(const std::vector<std::string> names, disk.list());
  if (std::ranges::find(names, kIdentityName) == names.end()) return std::nullopt;
  BOOKSTORE_ASSIGN_OR_RETURN(const auto file, disk.open(kIdentityName));
  BOOKSTORE_ASSIGN_OR_RETURN(const std::string text, file->read(0, kIdentityBytesMax));
  return decode_identity(text);
}

absl::Status save_identity(Disk& disk, const Identity& identity) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto file, disk.create(kIdentityTemporary));
  BOOKSTORE_RETURN_IF_ERROR(file->write(0, encode_identity(identity)));
  BOOKSTORE_RETURN_IF_ERROR(file->sync());
  BOOKSTORE_RETURN_IF_ERROR(disk.rename(kIdentityTemporary, kIdentityName));
  return disk.sync_directory();
}

absl::Status archive_log(Disk& disk, bool keep) {
  BOOKSTORE_ASSIGN_OR_RETURN(const std::vector<std::string> names, disk.list());
  for (const std::string& name : names) {
    const auto matches = [&](const char* prefix) { return name.starts_with(prefix); };
    if (std::ranges::none_of(kLogFilePrefixes, matches)) continue;
    const std::string archived = kArchivePrefix + name;
    const bool renames =
        keep && name != Wal::kReserveName && std::ranges::find(names, archived) == names.end();
    BOOKSTORE_RETURN_IF_ERROR(renames ? disk.rename(name, archived) : disk.remove(name));
  }
  return disk.sync_directory();
}

absl::Status remove_archived_log(Disk& disk) {
  BOOKSTORE_ASSIGN_OR_RETURN(const std::vector<std::string> names, disk.list());
  for (const std::string& name : names) {
    if (name.starts_with(kArchivePrefix)) BOOKSTORE_RETURN_IF_ERROR(disk.remove(name));
  }
  return disk.sync_directory();
}

namespace {

// Far above the size of any cluster. The map is cleared at this size, so that it stays bounded.
constexpr size_t kTrackedPeersMax = 1'024;

}  // namespace

void PeerFilter::accept(const std::string& cluster_id) {
  const std::lock_guard lock(mutex_);
  if (cluster_id != cluster_id_) newest_incarnations_.clear();
  accepting_ = true;
  cluster_id_ = cluster_id;
}

void PeerFilter::reject_all() {
  const std::lock_guard lock(mutex_);
  accepting_ = false;
}

absl::Status PeerFilter::check(raft::NodeId peer, const std::string& cluster_id,
                               uint64_t incarnation) {
  const std::lock_guard lock(mutex_);
  // Not Unavailable, which the sender logs as a failure: this happens whenever a member joins.
  if (!accepting_) return absl::AbortedError("this member does not take part in the cluster");
  if (cluster_id != cluster_id_) {
    return absl::FailedPreconditionError(absl::StrCat("member ", peer, " belongs to cluster '",
                                                      cluster_id, "', not to ", cluster_id_));
  }
  if (newest_incarnations_.size() >= kTrackedPeersMax) newest_incarnations_.clear();
  uint64_t& newest = newest_incarnations_[peer];
  if (incarnation < newest) {
    return absl::FailedPreconditionError(
        absl::StrCat("a newer process has taken over member id ", peer));
  }
  newest = incarnation;
  return absl::OkStatus();
}

}  // namespace bookstore::order_executor
