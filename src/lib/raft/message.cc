#include "raft/message.h"

#include <algorithm>

#include "raft/membership/configuration.h"

namespace bookstore::raft {

namespace {

bool needs_term(MessageType type) {
  switch (type) {
    case MessageType::kPropose:
    case MessageType::kReadIndex:
    case MessageType::kForgetLeader:
    case MessageType::kTransferLeader:
    case MessageType::kStorageApply:
    case MessageType::kStorageApplyResp:
    case MessageType::kStorageAppend:
    case MessageType::kStorageAppendResp:
    case MessageType::kRepair:
    case MessageType::kRepairResp:
      return false;
    default:
      return true;
  }
}

bool is_valid_append(const Message& append) {
  EntryId previous{append.log_term, append.index};
  for (const Entry& entry : append.entries) {
    if (entry.index != previous.index + 1 || entry.term < previous.term) return false;
    if (entry.is_conf_change() && !ConfChange::decode(entry.data.bytes())) return false;
    previous = entry.id();
  }
  return previous.term <= append.term;
}

}  // namespace

bool Snapshot::valid() const {
  return !empty() && std::max(last_included.term, last_included.index) <= kCounterMax &&
         Configuration::from_unchecked(config).validation_error().empty();
}

bool is_malformed(const Message& message) {
  if (needs_term(message.type) && message.term == 0) return true;
  if (message.from == kNoNode || is_local_thread(message.from)) return true;
  if (std::max({message.term, message.log_term, message.index, message.commit,
                message.reject_hint}) > kCounterMax) {
    return true;
  }
  switch (message.type) {
    case MessageType::kPropose:
      return message.entries.empty();
    case MessageType::kAppend:
      return !is_valid_append(message);
    case MessageType::kSnapshot:
      return message.snapshot == nullptr || !message.snapshot->valid() ||
             message.snapshot->last_included.term > message.term;
    default:
      return false;
  }
}

bool is_from_leader(MessageType type) {
  return type == MessageType::kAppend || type == MessageType::kHeartbeat ||
         type == MessageType::kSnapshot;
}

bool is_forwarded(MessageType type) {
  return type == MessageType::kPropose || type == MessageType::kReadIndex ||
         type == MessageType::kTransferLeader;
}

bool waits_for_append(MessageType type) {
  return type == MessageType::kAppendResp || type == MessageType::kVoteResp ||
         type == MessageType::kPreVoteResp;
}

bool is_local(MessageType type) {
  switch (type) {
    case MessageType::kStorageAppend:
    case MessageType::kStorageAppendResp:
    case MessageType::kStorageApply:
    case MessageType::kStorageApplyResp:
      return true;
    default:
      return false;
  }
}

bool is_response(MessageType type) {
  switch (type) {
    case MessageType::kAppendResp:
    case MessageType::kVoteResp:
    case MessageType::kPreVoteResp:
    case MessageType::kHeartbeatResp:
    case MessageType::kReadIndexResp:
    case MessageType::kRepairResp:
      return true;
    default:
      return false;
  }
}

}  // namespace bookstore::raft
