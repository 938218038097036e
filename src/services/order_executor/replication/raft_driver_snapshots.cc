// Chunked snapshot transfer for RaftDriver. The Raft core sees only a complete snapshot message or
// a failed transfer.
#include "base/check.h"
#include "order_executor/replication/raft_driver.h"
#include "raft/codec.h"

namespace bookstore::order_executor {

void RaftDriver::send_snapshot(raft::Message message) {
  const raft::NodeId to = message.to;
  SnapshotSender sender(message.snapshot->last_included, message.term,
                        raft::encode(*message.snapshot), config_.chunk_bytes);
  transfers_.erase(to);
  send_chunk(to, transfers_.emplace(to, Transfer{std::move(sender)}).first->second);
}

void RaftDriver::send_chunk(raft::NodeId to, Transfer& transfer) {
  if (auto chunk = transfer.sender.next()) {
    transfer.ticks_since_sent = 0;
    messages_.push_back({to, std::move(*chunk)});
  }
}

void RaftDriver::tick_transfers() {
  const bool is_leader = node_->core().role() == raft::Role::kLeader;
  for (auto transfer = transfers_.begin(); transfer != transfers_.end();) {
    const raft::NodeId to = transfer->first;
    Transfer& state = transfer->second;
    if (!is_leader || ++state.ticks_since_ack > config_.transfer_timeout_ticks) {
      transfer = transfers_.erase(transfer);
      if (is_leader) node_->report_snapshot(to, false);
      continue;
    }
    if (++state.ticks_since_sent >= config_.resend_ticks) {
      state.sender.send_again();
      send_chunk(to, state);
    }
    ++transfer;
  }
}

raft::StepResult RaftDriver::receive_chunk(raft::NodeId from, const SnapshotChunk& chunk) {
  // Ignore chunks from a deposed leader.
  if (chunk.term < node_->core().term()) return raft::StepResult::kOk;
  const auto ack = receiver_->on_chunk(chunk);
  if (!ack) return raft::StepResult::kMalformed;
  if (ack->offset == chunk.offset + chunk.bytes.size()) pending_chunks_.push_back(chunk);
  messages_.emplace_back(PeerMessage{.to = from}).content = *ack;
  const auto bytes = receiver_->take();
  if (!bytes) return raft::StepResult::kOk;
  auto snapshot = raft::decode_snapshot(*bytes);
  if (!snapshot || snapshot->last_included != chunk.last_entry) return raft::StepResult::kMalformed;
  return node_->step({.type = raft::MessageType::kSnapshot,
                      .from = from,
                      .to = node_->core().id(),
                      .term = chunk.term,
                      .snapshot = std::make_shared<raft::Snapshot>(std::move(*snapshot))});
}

void RaftDriver::receive_ack(raft::NodeId from, const SnapshotChunkAck& ack) {
  const auto transfer = transfers_.find(from);
  if (transfer == transfers_.end()) return;
  transfer->second.ticks_since_ack = 0;
  transfer->second.sender.on_ack(ack);
  if (transfer->second.sender.finished()) {
    transfers_.erase(transfer);
    node_->report_snapshot(from, true);
  } else {
    send_chunk(from, transfer->second);
  }
}

}  // namespace bookstore::order_executor
