#pragma once

#include <mutex>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "causality/history.h"

namespace bookstore::causality {

// One host's history of one order, for several threads. rpc::call uses the recorder of its caller;
// rpc::serve uses the one of the ledger. Any thread.
class Recorder {
 public:
  explicit Recorder(std::string_view host, const VectorClock& known = {}) : history_(host, known) {}

  // As History's.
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

  // Several steps of which nobody may see the middle.
  template <class Steps>
  auto locked(Steps steps) {
    const std::lock_guard lock(mutex_);
    return steps(history_);
  }

 private:
  mutable std::mutex mutex_;  // guards history_ but its host, which never changes
  History history_;
};

}  // namespace bookstore::causality
