#pragma once

#include <cstdint>
#include <string>

namespace bookstore::sim {

// The event trace of one simulation. It is always hashed, and optionally kept as text for reading
// or comparison. Two runs of the same seed produce identical text. Not thread-safe.
class Trace {
 public:
  explicit Trace(bool keeps_text) : keeps_text_(keeps_text) {}

  // Records an event. `name` is a string literal; the meaning of `a` to `d` depends on the event.
  void event(uint64_t now_us, const char* name, uint64_t a = 0, uint64_t b = 0, uint64_t c = 0,
             uint64_t d = 0);
  // Adds a comment line to the text. It does not affect the hash.
  void note(const std::string& text);

  bool keeps_text() const { return keeps_text_; }
  uint64_t hash() const { return hash_; }
  uint64_t events() const { return events_; }
  const std::string& text() const { return text_; }

 private:
  const bool keeps_text_;
  uint64_t hash_ = 0;
  uint64_t events_ = 0;
  std::string text_;
};

}  // namespace bookstore::sim
