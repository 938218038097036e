// Fuzzes the transaction verification service over a real socket, with requests built field by
// field from the input. Every call must get a response, and field errors must not contain the card
// number.
#include <cstdint>

#include "base/clock.h"
#include "base/random.h"
#include "checkers/order_registry.h"
#include "expect.h"
#include "message_builder.h"
#include "rpc/client.h"
#include "rpc/server.h"
#include "telemetry/log.h"
#include "transaction_verification/service.h"

namespace bookstore::fuzz {
namespace {

namespace verification = contracts::verification;

// Shared by all inputs. The order registry and the service are bounded, as in production.
struct Harness {
  Harness() {
    service.register_on(server);
    const auto port = server.start();
    FUZZ_EXPECT(port.ok());
    client.emplace(rpc::Client::Config{.peer = "verification",
                                       .addresses = {"127.0.0.1:" + std::to_string(*port)}},
                   clock, random);
  }

  base::SystemClock clock;
  base::SystemRandom random;
  telemetry::Registry metrics;
  checkers::OrderRegistry registry{{.host = "verification", .orders_max = 1'000}, clock};
  transaction_verification::Service service{{.orders_max = 1'000}, clock, metrics};
  rpc::Server server{{.listen = "127.0.0.1:0"}, clock, &registry};
  std::optional<rpc::Client> client;
};

void check_invariants(const absl::StatusOr<verification::CheckReply>& reply,
                      const std::string& number) {
  if (!reply.ok()) {
    FUZZ_EXPECT(reply.status().code() != absl::StatusCode::kUnavailable &&
                reply.status().code() != absl::StatusCode::kDeadlineExceeded &&
                reply.status().code() != absl::StatusCode::kInternal);
    return;
  }
  for (const auto& error : reply->errors()) {
    FUZZ_EXPECT(error.pointer().starts_with("/") && !error.code().empty());
    FUZZ_EXPECT(number.size() < 8 || error.DebugString().find(number) == std::string::npos);
  }
}

void call(Harness& harness, Choices choices) {
  static uint64_t serial = 0;
  const std::string order_id = "ord_" + std::to_string(++serial);
  const auto recorder = std::make_shared<causality::Recorder>("orchestrator-1");
  const rpc::CallOptions options{.deadline = base::Deadline::after(harness.clock, 10'000),
                                 .order = {order_id, {1, 0}, recorder}};
  const auto fill_request = [&](auto& request) {
    fill(request, choices);
    // One request in eight has an order key that differs from its metadata.
    if (choices.below(8) == 0) return;
    request.mutable_order()->set_order_id(order_id);
    request.mutable_order()->set_attempt(1);
    request.mutable_order()->set_restart(0);
  };
  verification::InitRequest init;
  fill_request(init);
  if (choices.below(8) != 0) init.set_issued_at_ms(harness.clock.wall_ms());
  const auto reply = harness.client->call_and_wait(verification::kInit, init, options);
  if (reply.ok()) check_invariants(reply->billing(), "");
  if (!reply.ok()) check_invariants(reply.status(), "");
  verification::CheckCardRequest card;
  fill_request(card);
  check_invariants(harness.client->call_and_wait(verification::kCheckCard, card, options),
                   card.number());
}

}  // namespace
}  // namespace bookstore::fuzz

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  using namespace bookstore;
  static fuzz::Harness& harness = *new fuzz::Harness;
  fuzz::call(harness, fuzz::Choices({reinterpret_cast<const char*>(data), size}));
  return 0;
}
