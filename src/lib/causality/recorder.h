#pragma once

#include <mutex>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "causality/history.h"

namespace bookstore::causality {

// Recorder is a thread-safe History (one host's events and vector clock for one order), shared by
// the order's concurrent calls. rpc::Client records in the one passed in CallOptions, and
// rpc::Server in the one from its OrderRegistry.
class Recorder {
 public:
  explicit Recorder(std::string_view host, const VectorClock& initial = {})
      : history_(host, initial) {}

  // See History for the methods below.
  void local(std::string_view text) {
    const std::lock_guard lock(mutex_);
    history_.local(text);
  }
  VectorClock send(std::string_view text) {
    const std::lock_guard lock(mutex_);
    return history_.send(text);
  }
  void receive(std::string_view text, const VectorClock& incoming) {
    const std::lock_guard lock(mutex_);
    history_.receive(text, incoming);
  }

  VectorClock clock() const {
    const std::lock_guard lock(mutex_);
    return history_.clock();
  }
  std::string encode() const {
    const std::lock_guard lock(mutex_);
    return history_.encode();
  }
  const std::string& host() const { return history_.host(); }
  std::vector<Event> events() const {
    const std::lock_guard lock(mutex_);
    return history_.events();
  }

  // Calls `steps(History&)` with the lock held and returns its result. `steps` must not call this
  // recorder.
  template <class Steps>
  auto locked(Steps steps) {
    const std::lock_guard lock(mutex_);
    return steps(history_);
  }

 private:
  mutable std::mutex mutex_;  // Guards history_, except for its immutable host name.
  History history_;
};

}  // namespace bookstore::causality
