#include "raft/options.h"

namespace bookstore::raft {

std::string Options::validation_error() const {
  if (id == kNoNode || is_local_thread(id)) return "id: must not be 0 or a storage thread id";
  if (heartbeat_ticks < 1) return "heartbeat_ticks: must be at least 1";
  if (election_ticks <= heartbeat_ticks)
    return "election_ticks: must be greater than heartbeat_ticks";
  if (max_inflight_messages == 0) return "max_inflight_messages: must be at least 1";
  if (max_append_bytes == 0) return "max_append_bytes: must be at least 1";
  if (max_inflight_bytes != 0 && max_inflight_bytes < max_append_bytes) {
    return "max_inflight_bytes: must be at least max_append_bytes, or 0";
  }
  if (read_mode == ReadMode::kLease && !check_quorum)
    return "read_mode: lease reads require check_quorum";
  return {};
}

}  // namespace bookstore::raft
