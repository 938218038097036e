#include "bench/cluster/submit_request.h"

#include <limits>

#include "base/check.h"
#include "causality/vector_clock.h"
#include "checkout/validation/step_messages.h"

namespace bookstore::bench {
namespace {

std::string checked_clock() {
  causality::VectorClock clock;
  for (const char* host : {"orchestrator-1", "verification", "fraud", "suggestions", "payment"})
    BOOKSTORE_CHECK(clock.set(host, 12), host);
  return clock.encode();
}

contracts::executor::SubmitRequest make_template() {
  return checkout::submit_request({.order_id = "",
                                   .lines = {{"bk_0001", "A book of the benchmark", 1, 1'200}},
                                   .total = {"EUR", 1'200},
                                   .card_token = "tok_01JFAKECARDTOKEN0000000000",
                                   .clock = checked_clock(),
                                   .accept_before_ms = std::numeric_limits<int64_t>::max() / 2});
}

}  // namespace

contracts::executor::SubmitRequest submit_request(const ids::OrderId& id) {
  static const auto& prototype = *new contracts::executor::SubmitRequest(make_template());
  contracts::executor::SubmitRequest request = prototype;
  request.set_order_id(id.value);
  return request;
}

}  // namespace bookstore::bench
