// Chunked snapshot transfer for RaftDriver. The Raft core sees only a complete snapshot message or
// a failed transfer.
#include "base/check.h"
#include "order_executor/replication/raft_driver.h"
#include "raft/codec.h"

namespace bookstore::order_executor {

void Member::send_snapshot(raft::Message message) {
  const raft::NodeId to = message.to;
  SnapshotSender sender(message.snapshot->at, message.term, raft::encode(*message.snapshot),
                        config_.chunk_bytes);
  transfers_.erase(to);
  send_chunk(to, transfers_.emplace(to, Transfer{std::move(sender)}).first->second);
}

void Member::send_chunk(raft::NodeId to, Transfer& transfer) {
  if (auto chunk = transfer.sender.next()) {
    transfer.ticks_since_sent = 0;
    letters_.push_back({to, std::move(*chunk)});
  }
}

void Member::tick_transfers() {
  const bool leads = node_->core().role() == raft::Role::kLeader;
  for (auto transfer = transfers_.begin(); transfer != transfers_.end();) {
    const raft::NodeId to = transfer->first;
    Transfer& state = transfer->second;
    if (!leads || ++state.ticks_since_answer > config_.silent_ticks) {
      transfer = transfers_.erase(transfer);
      if (leads) node_->report_snapshot(to, false);
      continue;
    }
    if (++state.ticks_since_sent >= config_.resend_ticks) {
      state.sender.send_again();
      send_chunk(to, state);
    }
    ++transfer;
  }
}

raft::StepResult Member::receive_chunk(raft::NodeId from, const SnapshotChunk& chunk) {
  // Ignore chunks from a deposed leader.
  if (chunk.term < node_->core().term()) return raft::StepResult::kOk;
  const auto answer = receiver_->on_chunk(chunk);
  if (!answer) return raft::StepResult::kMalformed;
  if (answer->offset == chunk.offset + chunk.bytes.size()) pieces_.push_back(chunk);
  letters_.emplace_back(Letter{.to = from}).content = *answer;
  const auto bytes = receiver_->take();
  if (!bytes) return raft::StepResult::kOk;
  auto snapshot = raft::decode_snapshot(*bytes);
  if (!snapshot || snapshot->at != chunk.at) return raft::StepResult::kMalformed;
  return node_->step({.type = raft::MessageType::kSnapshot,
                      .from = from,
                      .to = node_->core().id(),
                      .term = chunk.term,
                      .snapshot = std::make_shared<raft::Snapshot>(std::move(*snapshot))});
}

void Member::receive_answer(raft::NodeId from, const SnapshotChunkAnswer& answer) {
  const auto transfer = transfers_.find(from);
  if (transfer == transfers_.end()) return;
  transfer->second.ticks_since_answer = 0;
  transfer->second.sender.on_answer(answer);
  if (transfer->second.sender.finished()) {
    transfers_.erase(transfer);
    node_->report_snapshot(from, true);
  } else {
    send_chunk(from, transfer->second);
  }
}

}  // namespace bookstore::order_executor
