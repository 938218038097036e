#pragma once

#include <cstdint>
#include <map>
#include <mutex>
#include <optional>
#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "order_executor/storage/disk.h"
#include "raft/types.h"

namespace bookstore::order_executor {

// The file `identity` of a data directory: the cluster and the member that the log belongs to. It
// is one line of text that ends with a checksum, so that an operator can read it.
struct Identity {
  enum class Log : uint8_t {
    kIntact,
    kLost,       // Missing or outdated. The member must be admitted again.
    kReplacing,  // archive_log() has started, so the remaining files may be incomplete.
  };

  std::string cluster_id;
  raft::NodeId member = raft::kNoNode;
  uint64_t incarnation = 0;  // see cluster_record::MemberRow
  Log log = Log::kIntact;

  friend bool operator==(const Identity&, const Identity&) = default;
};

// Returns nullopt if the file is missing or corrupt.
absl::StatusOr<std::optional<Identity>> load_identity(Disk& disk);

// Replaces the file atomically and durably.
absl::Status save_identity(Disk& disk, const Identity& identity);

// Renames every file of the log to `replaced-NAME`, or removes it if `keep` is false or
// that name exists. Can be repeated after a crash.
absl::Status archive_log(Disk& disk, bool keep);

// Removes the files of an earlier archive_log(), so that a directory holds at most one old log.
absl::Status remove_archived_log(Disk& disk);

// Decides whether a peer's messages may reach this member (docs/protocol.md G8). Thread-safe,
// because the transport checks a call before it learns the sender's address from it.
class PeerFilter {
 public:
  // Accepts the members of `cluster_id`.
  void accept(const std::string& cluster_id);

  // Rejects every peer. This is the initial state.
  void reject_all();

  // Returns FailedPrecondition for a peer of another cluster and for a process that a later
  // incarnation of the same member has replaced, and Aborted after reject_all().
  absl::Status check(raft::NodeId peer, const std::string& cluster_id, uint64_t incarnation);

 private:
  std::mutex mutex_;  // guards the fields below
  bool accepting_ = false;
  std::string cluster_id_;
  std::map<raft::NodeId, uint64_t> newest_incarnations_;
};

}  // namespace bookstore::order_executor
