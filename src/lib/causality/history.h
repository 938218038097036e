#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "causality/vector_clock.h"

namespace bookstore::causality {

// Event is one entry in a host's history of an order: a description and the clock after its tick.
struct Event {
  std::string host;
  VectorClock clock;
  std::string text;
};

// History records what one host (a process's name in the vector clock) did for one order, so that
// the events of all hosts can later be shown and checked in causal order. Each send, receive and
// local decision ticks the host's clock and adds one event. Events are kept in the delta-encoded
// form in which they are transmitted and stored.
//
// Not thread-safe; Recorder is the thread-safe wrapper.
class History {
 public:
  // `initial` is the clock to resume from, such as one stored in a database row or a log entry.
  // CHECK-fails if `host` is not a valid HostName.
  explicit History(std::string_view host, const VectorClock& initial = {});

  // Records a local event.
  void local(std::string_view text);
  // Records a send event and returns the clock to attach to the message. `text` is stored as given;
  // by convention it is "send <method>".
  const VectorClock& send(std::string_view text);
  // Merges `incoming`, then records a receive event, by convention "recv <method>". If the merge
  // would exceed VectorClock::kHostsMax, it is skipped and a note is appended to the event's text.
  void receive(std::string_view text, const VectorClock& incoming);

  const std::string& host() const { return host_; }
  const VectorClock& clock() const { return clock_; }
  // Returns the events since construction or the last take(). After kEventsMax (1,000) events in
  // total, further events tick the clock but are not recorded.
  std::vector<Event> events() const;
  bool empty() const { return events_ == 0; }
  // Returns the number of events dropped because the clock already had kHostsMax other hosts.
  uint64_t dropped_events() const { return dropped_events_; }

  // Encodes the events since construction or the last take() as one chunk, or returns an empty
  // string if there are none. A stored history grows by concatenating chunks.
  std::string encode() const;
  // Returns encode() and clears the buffered events. The clock is kept.
  std::string take();

 private:
  static constexpr size_t kEventsMax = 1'000;  // Reached only by a bug (about 300 retries).
  void tick(std::string_view text);

  const std::string host_;
  const HostName name_;         // Parsed form of host_.
  const std::string one_tick_;  // Encoded delta for one tick of this host.
  VectorClock base_;            // Clock before the first event in bytes_.
  VectorClock clock_;           // Clock after the last event.
  std::string bytes_;           // Per event: the clock delta, then the text.
  size_t events_ = 0;           // Number of events in bytes_.
  size_t total_events_ = 0;     // Number of events since construction.
  uint64_t dropped_events_ = 0;
};

// Decodes any number of concatenated chunks written by `host`. Returns nullopt if they are
// malformed.
std::optional<std::vector<Event>> decode_events(std::string_view host, std::string_view chunks);

// Prefixes `chunks` with the host's name. A writer stores the histories of several hosts for one
// order by concatenating bundles.
std::string bundle(std::string_view host, std::string_view chunks);
// Returns the events of any number of concatenated bundles, or nullopt if `bytes` is malformed.
std::optional<std::vector<Event>> decode_bundles(std::string_view bytes);

// Encodes `events` as one chunk. They must belong to one host and be in order.
std::string encode_events(const std::vector<Event>& events);

}  // namespace bookstore::causality
