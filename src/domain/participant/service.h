#pragma once

#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "base/status.h"
#include "contracts/methods.h"
#include "participant/result.h"
#include "rpc/server.h"
#include "telemetry/metrics.h"

namespace bookstore::participant {

// Answers on their way to the coordinator: counted, and a line for each that should never be.
class Answers {
 public:
  // `name`: inventory or payment.
  Answers(telemetry::Registry& metrics, std::string_view name, Ask ask);
  contracts::common::ParticipantReply write(const std::vector<OrderAnswer>& answers) const;

 private:
  Ask ask_;
  std::map<Answer, telemetry::Counter*> counters_;
};

// One method of a participant. OrderCall has `order_id` and `clock`; `fill(from, to)` reads the
// rest of an order; `call(ask, fence, orders, deadline)` answers all of them. Both outlive the
// server's last call.
template <class OrderCall, class M, class Fill, class Call>
void add_method(rpc::Server& server, Answers answers, const M& method, Ask ask, Fill fill,
                Call call) {
  server.handle(method,
                [ask, fill, call, answers = std::move(answers)](rpc::ServerCall& context,
                                                                const typename M::Request& request)
                    -> absl::StatusOr<contracts::common::ParticipantReply> {
                  std::vector<OrderCall> orders;
                  for (const auto& from : request.orders()) {
                    const auto clock = causality::VectorClock::decode(from.clock());
                    if (!clock)
                      return absl::InvalidArgumentError("an order's clock is not readable");
                    OrderCall& order = orders.emplace_back();
                    order.order_id = from.order_id();
                    order.clock = *clock;
                    fill(from, order);
                  }
                  BOOKSTORE_ASSIGN_OR_RETURN(
                      const auto answered, call(ask, request.fence(), orders, context.deadline()));
                  return answers.write(answered);
                });
}

}  // namespace bookstore::participant
