// Checks vector clocks against the happens-before graph of random executions in which messages are
// lost, duplicated and reordered. Two clocks must be ordered exactly if one event is reachable from
// the other.
#include <gtest/gtest.h>

#include <algorithm>
#include <cstdlib>
#include <map>
#include <vector>

#include "base/random.h"
#include "causality/history.h"

namespace bookstore::causality {
namespace {

constexpr int kEventsPerRun = 1'000;
#if defined(__SANITIZE_ADDRESS__) || defined(__SANITIZE_THREAD__)
constexpr uint64_t kRuns = 10;  // Sanitizers make each comparison about 30 times slower.
#else
constexpr uint64_t kRuns = 100;  // 100,000 events
#endif

// Test oracle that uses no clocks: for each event, a bitset of the events that happened before it.
class Graph {
 public:
  // Adds an event and returns its number. `previous` is the host's previous event and `sender` the
  // matching send event; -1 means none.
  int add(int previous, int sender) {
    std::vector<uint64_t> past((kEventsPerRun + 63) / 64, 0);
    for (const int from : {previous, sender}) {
      if (from < 0) continue;
      for (size_t i = 0; i < past.size(); ++i) past[i] |= past_[static_cast<size_t>(from)][i];
      past[static_cast<size_t>(from) / 64] |= uint64_t{1} << (from % 64);
    }
    past_.push_back(std::move(past));
    return static_cast<int>(past_.size()) - 1;
  }
  bool reaches(int from, int to) const {
    return (past_[static_cast<size_t>(to)][static_cast<size_t>(from) / 64] >> (from % 64) & 1) != 0;
  }

 private:
  std::vector<std::vector<uint64_t>> past_;
};

void run_once(uint64_t seed) {
  base::SeededRandom random(seed);
  struct Host {
    explicit Host(const std::string& name) : history(name) {}
    History history;
    int last = -1;
  };
  std::vector<Host> hosts;
  const size_t host_count = 2 + random.below(9);
  hosts.reserve(host_count);
  for (size_t i = 0; i < host_count; ++i) hosts.emplace_back("host-" + std::to_string(i));
  struct Message {
    int event;
    VectorClock clock;
  };
  std::vector<Message> in_flight;
  std::vector<VectorClock> clocks;
  Graph graph;
  for (int i = 0; i < kEventsPerRun; ++i) {
    Host& host = hosts[random.below(hosts.size())];
    int sender = -1;
    const uint64_t action = random.below(5);
    if (action == 0) {
      host.history.local("step");
    } else if (action <= 2 || in_flight.empty()) {
      in_flight.push_back({i, host.history.send("send")});
      if (random.below(5) == 0) in_flight.pop_back();  // The message is lost.
    } else {
      // Deliver a random message (reordering). One in four stays in flight (duplication).
      const size_t pick = random.below(in_flight.size());
      sender = in_flight[pick].event;
      host.history.receive("recv", in_flight[pick].clock);
      if (random.below(4) != 0) in_flight.erase(in_flight.begin() + static_cast<long>(pick));
    }
    clocks.push_back(host.history.clock());
    host.last = graph.add(host.last, sender);
  }
  for (int later = 0; later < kEventsPerRun; ++later) {
    for (int earlier = 0; earlier < later; ++earlier) {
      const Order expected = graph.reaches(earlier, later) ? Order::kBefore : Order::kConcurrent;
      ASSERT_EQ(clocks[static_cast<size_t>(earlier)].compare(clocks[static_cast<size_t>(later)]),
                expected)
          << "seed " << seed << ": events " << earlier << " and " << later;
    }
  }
}

TEST(Reachability, ClockOrderEqualsHappensBefore) {
  if (const char* seed = std::getenv("BOOKSTORE_SEED"))
    return run_once(std::strtoull(seed, nullptr, 10));
  for (uint64_t seed = 1; seed <= kRuns && !HasFatalFailure(); ++seed) run_once(seed);
}

}  // namespace
}  // namespace bookstore::causality
