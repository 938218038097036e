#include "tests/sim/environment.h"

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"

namespace bookstore::sim {
namespace {

bool chance(base::Random& random, uint64_t one_in) {
  return random.below(one_in) == 0;
}

double fraction(base::Random& random, double max) {
  return max * static_cast<double>(random.below(1'001)) / 1'000;
}

uint64_t between(base::Random& random, uint64_t from, uint64_t to) {
  return from + random.below(to - from + 1);
}

void draw_cluster(base::Random& random, Environment& e) {
  constexpr size_t kInitialVoterCounts[] = {1, 2, 3, 3, 3, 3, 4, 5, 5, 7};
  e.initial_voters = kInitialVoterCounts[random.below(std::size(kInitialVoterCounts))];
  e.node_count = e.initial_voters + (chance(random, 2) ? random.below(3) : 0);
  e.state_machine = chance(random, 4) ? StateMachineKind::kOrders : StateMachineKind::kHash;
  e.options.election_ticks = static_cast<int>(between(random, 5, 8));
  e.options.heartbeat_ticks = 1;
  e.options.max_append_bytes = chance(random, 3) ? 256 : 64 << 10;
  e.options.max_committed_bytes = chance(random, 4) ? 512 : 0;
  e.options.max_inflight_messages = chance(random, 3) ? 1 + random.below(4) : 64;
  e.options.step_down_on_removal = chance(random, 2);
  e.options.pre_vote = !chance(random, 4);
  // With neither pre-vote nor check-quorum, a removed node can depose leaders indefinitely.
  e.options.check_quorum = !e.options.pre_vote || !chance(random, 4);
  e.segment_size = between(random, 2, 48) << 10;
  e.snapshot_every = chance(random, 3) ? between(random, 8, 40) : between(random, 50, 500);
  e.retained_entries = random.below(e.snapshot_every);
  // Each chunk waits for its acknowledgement. With 32-byte chunks, transferring a snapshot of the
  // order state machine would take longer than the log after it is retained.
  const uint64_t chunk_scale = e.state_machine == StateMachineKind::kOrders ? 20 : 1;
  e.chunk_bytes = chunk_scale * between(random, 32, 2'000);
}

void draw_network(base::Random& random, Environment& e) {
  e.loss = chance(random, 3) ? 0 : fraction(random, 0.15);
  e.duplication = chance(random, 3) ? 0 : fraction(random, 0.10);
  e.chunk_corruption = chance(random, 2) ? 0 : fraction(random, 0.2);
  e.delay_us = between(random, 200, 30 * kMs);
  e.tail = chance(random, 2) ? 0 : fraction(random, 0.02);
  e.sync_us = between(random, 200, 8 * kMs);
  e.clock_spread = chance(random, 2) ? 0 : fraction(random, 0.5);
  e.proposal_every_us = between(random, 30, 200) * kMs;
  e.read_every_us = between(random, 100, 1'000) * kMs;
  e.payload_max = chance(random, 4) ? 600 : 40;
}

// Swarm testing: each environment enables a random subset of the fault kinds at a high rate,
// because a kind that is always enabled masks the bugs that occur only without it.
void draw_faults(base::Random& random, Environment& e) {
  for (uint64_t& every : e.fault_every_us) {
    every = chance(random, 2) ? 0 : between(random, 1, 12) * kSecond;
  }
}

}  // namespace

const char* name_of(Fault fault) {
  constexpr const char* kNames[kFaults] = {"power loss",        "power loss in a write",
                                           "process death",     "pause",
                                           "partition",         "one-way link",
                                           "clogged link",      "slow disk",
                                           "sync error",        "full disk",
                                           "bit flip",          "lost or misdirected write",
                                           "membership change", "leadership transfer",
                                           "unreachable",       "clock step"};
  return kNames[static_cast<size_t>(fault)];
}

Environment draw_environment(base::Random& random) {
  Environment e;
  draw_cluster(random, e);
  draw_network(random, e);
  draw_faults(random, e);
  return e;
}

std::string Environment::to_string() const {
  std::string text = absl::StrCat(
      initial_voters, " initial voters of ", node_count, " nodes, ",
      state_machine == StateMachineKind::kOrders ? "order state machine" : "hash state machine",
      ", election ", options.election_ticks, " ticks, pre_vote ", options.pre_vote,
      ", check_quorum ", options.check_quorum, ", snapshot every ", snapshot_every, " entries (",
      retained_entries, " retained), segments of ", segment_size, " B, chunks of ", chunk_bytes,
      " B; ",
      absl::StrFormat("loss %.1f%%, duplication %.1f%%, delay %.1f ms, tail %.1f%%, sync %.1f ms",
                      loss * 100, duplication * 100, static_cast<double>(delay_us) / 1000,
                      tail * 100, static_cast<double>(sync_us) / 1000),
      "; faults:");
  for (int i = 0; i < kFaults; ++i) {
    if (fault_every_us[i] == 0) continue;
    absl::StrAppend(&text, " ", name_of(static_cast<Fault>(i)), " every ",
                    fault_every_us[i] / kSecond, " s;");
  }
  return text;
}

}  // namespace bookstore::sim
