// The disks of ShopSimulation, and its liveness property for slow and stalling disks.
#include <algorithm>

#include "absl/strings/str_cat.h"
#include "base/check.h"
#include "tests/sim/shop.h"

namespace bookstore::sim {

void ShopSimulation::write(Node& node) {
  const bool was_writing = node.write != nullptr, was_saving = node.save != nullptr;
  if (!was_writing) node.write = node.replica().next_write();
  if (!was_writing && node.write != nullptr) {
    schedule(node, write_duration_us(node), [this, &node] { finish_write(node); });
  }
  if (!was_saving) node.save = node.replica().next_save();
  if (!was_saving && node.save != nullptr) {
    schedule(node, random_up_to(50 * kMs), [this, &node] {
      const auto snapshot = std::exchange(node.save, nullptr);
      ++outcome_.snapshots;
      node.replica().saved(snapshot, node.replica().save(*snapshot));
      run_iteration(node);
    });
  }
}

// A new term or vote is synced twice, and a write that only carries responses is not synced.
uint64_t ShopSimulation::write_duration_us(const Node& node) {
  uint64_t duration_us = random_up_to(6 * kMs);
  if (now_us_ >= node.slow_disk_until_us) return duration_us;
  const raft::HardState stored = node.replica().driver().log().storage().initial_state().hard_state;
  int syncs = 0;
  for (const raft::Message& append : node.write->appends) {
    if (append.term != 0 || !append.entries.empty() || append.snapshot) syncs = std::max(syncs, 1);
    if (append.term != 0 && (append.term != stored.term || append.vote != stored.vote)) syncs = 2;
  }
  for (; syncs > 0; --syncs) duration_us += node.slow_sync_us / 2 + random_up_to(node.slow_sync_us);
  return duration_us;
}

void ShopSimulation::finish_write(Node& node) {
  if (now_us_ < node.stalled_until_us) {
    return schedule(node, random_up_to(20 * kMs), [this, &node] { finish_write(node); });
  }
  const auto write = std::exchange(node.write, nullptr);
  const absl::Status status = node.replica().write(*write);
  BOOKSTORE_CHECK(status.ok(), status.ToString());
  node.replica().written(*write, status, now_ms());
  run_iteration(node);
}

void ShopSimulation::slow_down_disks(uint64_t sync_us, uint64_t until_us) {
  for (auto& [address, node] : nodes_) {
    node.slow_sync_us = sync_us;
    node.slow_disk_until_us = until_us;
  }
}

void ShopSimulation::stall_disks(uint64_t until_us) {
  for (auto& [address, node] : nodes_) node.stalled_until_us = until_us;
}

// Runs on a quiescent cluster without other faults. Each condition lasts until its orders have
// finished, so a cluster that only waits for its disks to recover fails (docs/protocol.md G12).
void ShopSimulation::check_liveness_on_slow_disks() {
  checking_liveness_ = true;
  const auto leader = [this]() -> Node& {
    for (auto& [address, node] : nodes_) {
      if (node.member != nullptr && node.replica().leading()) return node;
    }
    report_violation("there is no leader after an order has finished");
    return nodes_.at(1);
  };
  run_until(3 * kSecond, [] { return false; });  // Delayed messages arrive.
  const uint64_t sync_us = 100 * kMs + random_.below(1'400 * kMs);
  const uint64_t timeout_us = 5 * kSecond + 40 * sync_us;

  schedule(random_up_to(30 * kMs), [this] { stall_disks(now_us_ + random_up_to(8 * kSecond)); });
  expect_progress("a stall of all disks", 12 * kSecond, 0);
  run_until(8 * kSecond, [this] { return now_us_ > nodes_.at(1).stalled_until_us; });
  if (size_ > 1) {
    leader().stalled_until_us = UINT64_MAX;
    expect_progress("a stall of the leader's disk", 8 * kSecond, 1);
    stall_disks(0);
    run_until(kSecond, [] { return false; });
  }

  slow_down_disks(sync_us, UINT64_MAX);
  expect_progress("slow disks", timeout_us, 0);
  schedule(random_up_to(kSecond), [this] { slow_down_disks(0, 0); });
  expect_progress("the recovery of slow disks", timeout_us, 0);
  slow_down_disks(sync_us, UINT64_MAX);
  if (size_ == 1 || !outcome_.violation.empty()) return;

  run_until(random_up_to(4 * sync_us), [] { return false; });
  Node& failed = leader();
  failed.kept_down = true;
  stop(failed);
  // A member with a fast disk cannot measure how long the others need for their votes.
  const bool uneven = random_.below(2) == 0;
  if (uneven) nodes_.at(failed.id % size_ + 1).slow_disk_until_us = 0;
  expect_progress("a leader failure on slow disks", timeout_us, uneven ? 8 : 4);
  failed.kept_down = false;
  start(failed);
}

// Places two orders, a second apart, and checks that the executor finishes them in time.
void ShopSimulation::expect_progress(const char* condition, uint64_t timeout_us,
                                     uint64_t new_terms_max) {
  const auto highest_term = [this] {
    uint64_t term = 0;
    for (const auto& [address, node] : nodes_) {
      if (node.member != nullptr) term = std::max(term, node.core().term());
    }
    return term;
  };
  trace_.note(condition);
  const uint64_t first_term = highest_term();
  std::vector<ids::OrderId> placed;
  uint64_t next_order_us = 0;
  const bool finished = run_until(timeout_us, [&] {
    if (now_us_ >= next_order_us && placed.size() < 2) {
      placed.push_back(create_order("good"));
      next_order_us = now_us_ + kSecond;
    }
    // An order that has expired during a long election is replaced.
    std::erase_if(placed,
                  [this](const auto& id) { return row_of(id).state == orders::State::kRejected; });
    return placed.size() == 2 && std::ranges::all_of(placed, [this](const auto& id) {
             return orders::terminal(row_of(id).state);
           });
  });
  const uint64_t new_terms = highest_term() - first_term;
  if (finished && new_terms <= new_terms_max) return;
  report_violation(absl::StrCat("liveness with ", condition, ": ", new_terms,
                                " new terms, and the orders ",
                                finished ? "finished" : "did not finish"));
}

}  // namespace bookstore::sim
