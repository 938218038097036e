// Fuzzes the strict JSON parser. An accepted document must be within the limits and must survive a
// round trip.
#include <algorithm>
#include <cstdint>
#include <string_view>

#include "expect.h"
#include "json/json.h"

namespace bookstore::json {
namespace {

size_t depth_of(const Value& value) {
  size_t deepest = 0;
  if (value.is_object()) {
    for (const auto& member : value.get_object()) {
      deepest = std::max(deepest, depth_of(member.value()));
    }
  } else if (value.is_array()) {
    for (const auto& element : value.get_array()) deepest = std::max(deepest, depth_of(element));
  } else {
    return 0;
  }
  return deepest + 1;
}

void decode(std::string_view text) {
  const Limits limits;
  const auto parsed = parse(text, limits);
  if (!parsed.ok()) {
    // The message gives the violated rule and a position, and never quotes the input.
    FUZZ_EXPECT(parsed.status().message().size() < 120);
    return;
  }
  FUZZ_EXPECT(text.size() <= limits.max_bytes);
  FUZZ_EXPECT(depth_of(*parsed) <= limits.max_depth);
  // Escaping can make the output longer than the input, so it is parsed with a higher size limit.
  const Limits larger_limits{.max_bytes = 8 * limits.max_bytes, .max_depth = limits.max_depth};
  const auto again = parse(write(*parsed), larger_limits);
  FUZZ_EXPECT(again.ok());
  const std::string canonical = write_canonical(*parsed);
  FUZZ_EXPECT(canonical == write_canonical(*again));
  const auto sorted = parse(canonical, larger_limits);
  FUZZ_EXPECT(sorted.ok() && write_canonical(*sorted) == canonical);
}

}  // namespace
}  // namespace bookstore::json

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  bookstore::json::decode({reinterpret_cast<const char*>(data), size});
  return 0;
}
