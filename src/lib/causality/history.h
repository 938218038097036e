#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "causality/vector_clock.h"

namespace bookstore::causality {

// One event of one host's history of an order: what happened, and the clock after its tick.
struct Event {
  std::string host;
  VectorClock clock;
  std::string text;
};

// One host's history of one order: its clock, and its events as the bytes in which they travel and
// are stored. Every send, receive and local decision is a tick of its own and one event. A value;
// Recorder is the same behind a mutex.
class History {
 public:
  // `known` is where the history continues: the clock of a row or a log entry, or empty.
  explicit History(std::string_view host, const VectorClock& known = {});

  // A local decision.
  void local(std::string_view text);
  // Ticks and gives the clock to carry: "send X".
  const VectorClock& send(std::string_view text);
  // Merges, then ticks: "recv X". A clock that has no room here is not merged, and the text says
  // so.
  void receive(std::string_view text, const VectorClock& incoming);

  const std::string& host() const { return host_; }
  const VectorClock& clock() const { return clock_; }
  // Those kept. Beyond kEventsMax in a history's life, events are counted by the clock alone.
  std::vector<Event> events() const;
  bool empty() const { return events_ == 0; }
  // Ticks that found no room for this host: the order met kHostsMax others before.
  uint64_t lost() const { return lost_; }

  // The events since construction or the last take(): one chunk. Chunks may be put one behind the
  // other: that is how a stored history grows.
  std::string encode() const;
  // encode(), and begin anew after them.
  std::string take();

 private:
  static constexpr size_t kEventsMax = 1'000;  // 300 retries of one order are a bug
  void tick(std::string_view text);

  const std::string host_;
  const HostName name_;         // of host_
  const std::string one_tick_;  // how bytes_ says that nothing but our own counter grew
  VectorClock base_;            // before the first event of bytes_
  VectorClock clock_;           // after the last one
  std::string bytes_;           // of the events: what the clock gained, then the text
  size_t events_ = 0;           // in bytes_
  size_t told_ = 0;             // in the history's life
  uint64_t lost_ = 0;
};

// The events of any number of chunks. Empty on anything that encode() of this host cannot have
// made.
std::optional<std::vector<Event>> decode_events(std::string_view host, std::string_view chunks);

// The chunks of a host with its name before them: several of these, one behind the other, are what
// one writer stores of an order at once.
std::string bundle(std::string_view host, std::string_view chunks);
// Returns the events of any number of concatenated bundles, or nullopt if `bytes` is malformed.
std::optional<std::vector<Event>> decode_bundles(std::string_view bytes);

// Events that came one by one, as a chunk: their own host's, in order.
std::string encode_events(const std::vector<Event>& events);

}  // namespace bookstore::causality
