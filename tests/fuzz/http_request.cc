// Fuzzes the HTTP request reader. The result must not depend on how the bytes are split into reads,
// and must respect the limits.
#include <algorithm>
#include <cstdint>
#include <string>
#include <string_view>

#include "expect.h"
#include "http/request_reader.h"

namespace bookstore::http {
namespace {

constexpr RequestReader::Limits kLimits{.max_header_bytes = 1'024, .max_body_bytes = 2'048};

struct Result {
  RequestReader::State state;
  RequestReader::Rejection rejection;
  size_t consumed = 0;
  Request request;
};

Result read(std::string_view bytes, size_t first, size_t step) {
  RequestReader reader(kLimits);
  Result result{};
  size_t arrived = std::min(first, bytes.size());
  for (;;) {
    const size_t consumed =
        reader.consume(bytes.substr(result.consumed, arrived - result.consumed));
    FUZZ_EXPECT(consumed <= arrived - result.consumed);
    result.consumed += consumed;
    result.state = reader.state();
    if (result.state == RequestReader::State::kRejected) {
      result.rejection = reader.rejection();
      return result;
    }
    if (result.state == RequestReader::State::kDone) {
      result.request = reader.release();
      return result;
    }
    // Unconsumed input is bounded: it is at most a partial header block or chunk framing line.
    FUZZ_EXPECT(arrived - result.consumed <= 1'024);
    if (arrived == bytes.size()) return result;
    arrived = std::min(arrived + step, bytes.size());
  }
}

void expect_same(const Result& a, const Result& b) {
  FUZZ_EXPECT(a.state == b.state);
  if (a.state == RequestReader::State::kRejected) {
    FUZZ_EXPECT(a.rejection.status == b.rejection.status && a.rejection.code == b.rejection.code);
    return;
  }
  if (a.state != RequestReader::State::kDone) return;
  FUZZ_EXPECT(a.consumed == b.consumed);
  FUZZ_EXPECT(a.request.method == b.request.method && a.request.path == b.request.path);
  FUZZ_EXPECT(a.request.query == b.request.query && a.request.body == b.request.body);
  FUZZ_EXPECT(std::equal(a.request.headers.begin(), a.request.headers.end(),
                         b.request.headers.begin(), b.request.headers.end()));
}

void check_invariants(const Request& request) {
  FUZZ_EXPECT(request.body.size() <= kLimits.max_body_bytes);
  FUZZ_EXPECT(request.path == "*" || request.path.front() == '/');
  FUZZ_EXPECT(request.headers.count("Host") <= 1 && request.headers.count("Content-Length") <= 1);
  FUZZ_EXPECT(!request.headers.has("Content-Length") || !request.headers.has("Transfer-Encoding"));
  for (const auto& [name, value] : request.headers) {
    FUZZ_EXPECT(!name.empty() && name.find_first_of(" \t\r\n:") == std::string::npos);
    for (const char c : value) FUZZ_EXPECT(c == '\t' || (c & 0xe0) != 0);
  }
}

}  // namespace
}  // namespace bookstore::http

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  using namespace bookstore::http;
  if (size < 1) return 0;
  const size_t step = 1 + data[0] % 64;
  const std::string_view bytes(reinterpret_cast<const char*>(data) + 1, size - 1);
  const Result slow = read(bytes, step, step);
  expect_same(slow, read(bytes, 3 * step, 5 * step));
  if (slow.state == RequestReader::State::kDone) check_invariants(slow.request);
  return 0;
}
