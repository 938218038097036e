#include "tests/sim/trace.h"

#include <cstring>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "base/bytes.h"

namespace bookstore::sim {

void Trace::event(uint64_t now_us, const char* name, uint64_t a, uint64_t b, uint64_t c,
                  uint64_t d) {
  ++events_;
  const uint64_t numbers[] = {now_us, a, b, c, d};
  char bytes[sizeof(numbers)];
  std::memcpy(bytes, numbers, sizeof(numbers));
  hash_ = base::hash64({bytes, sizeof(bytes)}, base::hash64(name, hash_));
  if (keeps_text_) {
    absl::StrAppend(&text_, absl::StrFormat("%10.3f", static_cast<double>(now_us) / 1000), " ms  ",
                    name, " ", a, " ", b, " ", c, " ", d, "\n");
  }
}

void Trace::note(const std::string& text) {
  if (keeps_text_) absl::StrAppend(&text_, "               # ", text, "\n");
}

}  // namespace bookstore::sim
