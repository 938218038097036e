#include "tests/models/canonical.h"

#include <algorithm>

#include "tests/models/participants.h"
#include "tests/models/symbols.h"

namespace bookstore::models {
namespace {

using order_executor::Command;

template <class SmallVector, class Number>
int rank(const SmallVector& sorted, Number number) {
  return static_cast<int>(std::lower_bound(sorted.begin(), sorted.end(), number) - sorted.begin());
}

bool alive(const Leader& leader) {
  return leader.status == LeaderStatus::kLeading || leader.status == LeaderStatus::kDeposed;
}

bool is_submitting(const Worker& worker) {
  return worker.pc == Pc::kStart || worker.pc == Pc::kProbe || worker.pc == Pc::kSubmit;
}

bool is_recording(const Worker& worker) {
  return worker.pc == Pc::kRecord;
}

}  // namespace

// Returns true if a later transition can still read the row's accept_before.
bool CanonicalEncoder::time_is_live(const Row& row) const {
  return row.exists && row.state != orders::State::kReceived &&
         row.state != orders::State::kAwaitingPayment && row.state != orders::State::kInReview &&
         row.state != orders::State::kRejected;
}

bool CanonicalEncoder::submit_is_live(const LateSubmit& late) const {
  return late.order >= 0 && log_.state_machine(state_.log).time_ms() <= late.accept_before;
}

void CanonicalEncoder::gather_log(uint32_t log) {
  const ReplicatedLog::Node& node = log_[log];
  for (const int16_t time : node.times) past_.push_back(time);
  for (const uint16_t index : node.indexes) indexes_.push_back(index);
}

void CanonicalEncoder::gather() {
  gather_log(state_.log);
  for (const Row& row : state_.rows) {
    if (time_is_live(row)) past_.push_back(row.accept_before);
    indexes_.push_back(row.index);
  }
  for (const Worker& worker : state_.workers) {
    if (is_submitting(worker)) past_.push_back(worker.accept_before);
    if (is_recording(worker)) indexes_.push_back(worker.known_index);
  }
  for (const LateSubmit& late : state_.late_submits) {
    if (submit_is_live(late)) past_.push_back(late.accept_before);
  }
  for (const Leader& leader : state_.leaders) {
    if (!alive(leader)) continue;
    if (leader.log != state_.log) gather_log(leader.log);
    for (int i = 0; i < leader.pending_count; ++i) {
      const Command& command = log_.command(leader.pending[static_cast<size_t>(i)]);
      if (const auto* retire = std::get_if<order_executor::Retire>(&command)) {
        for (const auto& retired : retire->orders) {
          past_.push_back(static_cast<int16_t>(retired.accept_before_ms));
        }
      }
    }
    for (const PendingProjection& waiting : leader.projections) {
      if (waiting.present) indexes_.push_back(waiting.index);
    }
  }
  past_.erase_if([&](int16_t time) { return time >= state_.now; });
  past_.sort_unique();
  indexes_.sort_unique();
}

void CanonicalEncoder::put_number(uint32_t value) {
  for (int shift = 0; shift < 24; shift += 8) put(static_cast<int>(value >> shift));
}

void CanonicalEncoder::put_time(int16_t time) {
  put(time >= state_.now ? 64 + (time - state_.now) : rank(past_, time));
}

void CanonicalEncoder::put_index(uint16_t index) {
  put(rank(indexes_, index));
}

void CanonicalEncoder::put_log(uint32_t log) {
  const ReplicatedLog::Node& node = log_[log];
  put_number(node.shape);
  for (const int16_t time : node.times) put_time(time);
  for (const uint16_t index : node.indexes) put_index(index);
}

void CanonicalEncoder::put_row(int order) {
  const Row& row = state_.rows[static_cast<size_t>(order)];
  put(row.exists);
  if (!row.exists) return;
  put(static_cast<int>(row.state));
  put(static_cast<int>(row.reason));
  const bool leased =
      row.state == orders::State::kReceived || row.state == orders::State::kSubmitting;
  put(leased && row.lease_until > state_.now ? 1 : 0);
  if (time_is_live(row)) put_time(row.accept_before);
  put_index(row.index);
  put(row.aborting);
  put(row.acknowledged);
  put(row.needs_review);
  put(static_cast<int>(row.response));
  put(row.key);
  put(row.form);
}

// Writes the present elements in sorted order, so the result does not depend on their slots.
template <class Has, class Put>
void CanonicalEncoder::put_sorted(size_t count, Has has, Put put_one) {
  std::array<std::string, 4> all;  // Short strings, which do not allocate.
  size_t present = 0;
  const size_t start = bytes_.size();
  for (size_t i = 0; i < count; ++i) {
    if (!has(i)) continue;
    put_one(i);
    all[present++].assign(bytes_, start);
    bytes_.resize(start);
  }
  std::sort(all.begin(), all.begin() + static_cast<ptrdiff_t>(present));
  put(static_cast<int>(present));
  for (size_t i = 0; i < present; ++i) {
    put(static_cast<int>(all[i].size()));
    bytes_ += all[i];
  }
}

void CanonicalEncoder::put_worker(const Worker& worker) {
  put(static_cast<int>(worker.pc));
  put(worker.key);
  put(worker.form);
  put(worker.lost_race);
  put(worker.replaces);
  put(worker.supersedes);
  put(worker.order);
  if (worker.order >= 0) {
    put(worker.attempt == state_.rows[static_cast<size_t>(worker.order)].attempt);
  }
  if (is_submitting(worker)) put_time(worker.accept_before);
  put(worker.submission.count);
  for (int i = 0; i < worker.submission.count; ++i) {
    put(worker.submission.events[static_cast<size_t>(i)]);
  }
  put(worker.member);
  if (is_recording(worker)) {
    put(static_cast<int>(worker.known));
    put_index(worker.known_index);
  }
}

void CanonicalEncoder::put_slot(const CallSlot& slot) {
  put(static_cast<int>(slot.status));
  put(slot.participant);
  put(slot.call);
  put(slot.orders);
  for (const uint8_t result : slot.results) put(result);
  for (const uint8_t reason : slot.reasons) put(reason);
}

void CanonicalEncoder::put_leader(const Leader& leader) {
  put(static_cast<int>(leader.status));
  if (!alive(leader)) return;
  put_number(leader.coordinator);
  if (leader.log == state_.log) {
    put(0);
  } else {
    put(1);
    put_log(leader.log);
  }
  put_sorted(
      kSlots, [&](size_t at) { return leader.slots[at].status != SlotStatus::kFree; },
      [&](size_t at) { put_slot(leader.slots[at]); });
  put(leader.pending_count);
  for (int i = 0; i < leader.pending_count; ++i) {
    put_command(leader.pending[static_cast<size_t>(i)]);
  }
  for (const PendingProjection& waiting : leader.projections) {
    put(waiting.present);
    if (!waiting.present) continue;
    put(static_cast<int>(waiting.state));
    put_index(waiting.index);
    put(waiting.has_reason);
  }
}

// Retire is the only proposal that contains times, so only it needs normalising.
void CanonicalEncoder::put_command(uint16_t number) {
  const auto* retire = std::get_if<order_executor::Retire>(&log_.command(number));
  put(retire != nullptr);
  if (retire == nullptr) return put_number(number);
  put(static_cast<int>(retire->orders.size()));
  for (const auto& [id, newest_ms] : retire->orders) {
    put(order_number(id));
    put_time(static_cast<int16_t>(newest_ms));
  }
}

void CanonicalEncoder::put_late() {
  put_sorted(
      kLateMax, [&](size_t at) { return state_.late_calls[at].orders != 0; },
      [&](size_t at) {
        const LateCall& late = state_.late_calls[at];
        put(late.orders);
        put(late.leader);
        put(late.participant);
        put(late.call);
      });
  put_sorted(
      kLateMax, [&](size_t at) { return submit_is_live(state_.late_submits[at]); },
      [&](size_t at) {
        put(state_.late_submits[at].order);
        put_time(state_.late_submits[at].accept_before);
      });
}

void CanonicalEncoder::put_participants() {
  const Inventory& stock = state_.inventory;
  put(stock.fence);
  put(stock.held);
  put(stock.sold);
  put(stock.newest_leader);
  put(state_.payment.fence);
  put(state_.payment.newest_leader);
  for (size_t order = 0; order < static_cast<size_t>(scope_.orders); ++order) {
    put(static_cast<int>(stock.rows[order]));
    put(stock.reasons[order]);
    put(stock.fences[order]);
    const PaymentRow& row = state_.payment.rows[order];
    put(static_cast<int>(row.state));
    put(row.fence);
    for (const uint8_t fact : row.facts) put(fact);
    for (const Job& job : row.jobs) {
      put(job.active);
      if (!job.active) continue;
      put(job.is_retry);
      put(job.count);
      for (int i = 0; i < job.count; ++i)
        put(static_cast<int>(job.responses[static_cast<size_t>(i)]));
    }
    const ProviderOrder& ledger = state_.provider[order];
    put(static_cast<int>(ledger.intent));
    put(Participants::late_effects(ledger));
  }
}

void CanonicalEncoder::put_faults() {
  const std::array limits = {scope_.orchestrator_crashes, scope_.payment_crashes,
                             scope_.lost_submits,         scope_.lost_calls,
                             scope_.provider_timeouts,    scope_.lost_logs};
  for (size_t fault = 0; fault < limits.size(); ++fault) {
    if (limits[fault] != 255) put(state_.faults[fault]);
  }
}

void CanonicalEncoder::write() {
  gather();
  put_log(state_.log);
  for (int order = 0; order < scope_.orders; ++order) put_row(order);
  for (size_t key = 0; key < static_cast<size_t>(scope_.keys); ++key) {
    put(state_.keys[key]);
    put(static_cast<int>(state_.client_response[key]));
    put(state_.client_response_order[key]);
  }
  put_sorted(
      kWorkers, [&](size_t at) { return state_.workers[at].pc != Pc::kIdle; },
      [&](size_t at) { put_worker(state_.workers[at]); });
  for (int leader = 0; leader < scope_.terms; ++leader) {
    put_leader(state_.leaders[static_cast<size_t>(leader)]);
  }
  put(state_.first_leader);
  put_late();
  put_participants();
  for (const Observed& observed : state_.observed) {
    put(observed.accepted);
    put(static_cast<int>(observed.ended));
  }
  put_faults();
  put(state_.violated != nullptr);
}

}  // namespace bookstore::models
