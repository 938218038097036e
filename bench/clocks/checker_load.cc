#include "bench/clocks/checker_load.h"

#include <algorithm>
#include <chrono>
#include <cstring>
#include <thread>
#include <utility>

#include "absl/strings/str_cat.h"
#include "base/status.h"
#include "contracts/methods.h"
#include "ids/ids.h"
#include "telemetry/log.h"

namespace bookstore::bench {
namespace {

namespace clean_up = contracts::clean_up;
namespace fraud = contracts::fraud;
namespace suggestions = contracts::suggestions;
namespace verification = contracts::verification;
using causality::VectorClock;
using std::chrono::milliseconds;

constexpr base::DurationMs kCallTimeoutMs = 5'000;
constexpr size_t kBatchMax = 32;          // Same as the orchestrator's cleanup.
constexpr int64_t kInFlightMax = 200;     // Below the queue limit of a service.
constexpr base::DurationMs kBurstMs = 2;  // Orders due within this time start together.
constexpr base::DurationMs kTickMs = 100;
// Far more than fraud detection tracks, so that its memory is flat only if it evicts counters.
constexpr uint64_t kShoppers = 1'000'000;
constexpr uint64_t kNetworks = 4'000;

// Returns 32 bytes that stand in for an HMAC.
std::string fake_hmac(uint64_t seed) {
  std::string bytes(32, '\0');
  seed = (seed + 1) * 0x9e3779b97f4a7c15;
  std::memcpy(bytes.data(), &seed, sizeof seed);
  return bytes;
}

checkout::CheckoutRequest cart_of(uint64_t shopper) {
  checkout::CheckoutRequest request;
  request.customer = {"Ada Lovelace", absl::StrCat("shopper", shopper, "@example.com")};
  request.billing_address = {
      absl::StrCat(shopper, " Main Street"), "", "Berlin", "", "10115", "DE"};
  request.card.number = "4532010000000000";
  return request;
}

}  // namespace

std::string_view CheckerLoad::name_of(Kind kind) {
  switch (kind) {
    case Kind::kVerification:
      return "verification";
    case Kind::kFraud:
      return "fraud";
    case Kind::kSuggestions:
      return "suggestions";
  }
  return "";
}

CheckerLoad::CheckerLoad(Kind kind, rpc::Client& client, const base::Clock& clock,
                         base::Random& random)
    : kind_(kind), client_(client), clock_(clock), random_(random) {}

void CheckerLoad::run(int64_t orders, double rate_per_s, const std::function<void(int64_t)>& tick) {
  const base::SteadyMs started_ms = clock_.steady_ms();
  base::SteadyMs tick_ms = started_ms;
  for (int64_t finished = 0; finished < orders;) {
    const base::SteadyMs now_ms = clock_.steady_ms();
    const auto due =
        static_cast<int64_t>(rate_per_s * static_cast<double>(now_ms - started_ms) / 1'000);
    Batch last;
    int64_t starting = 0;
    {
      const std::lock_guard lock(mutex_);
      starting = std::min({due, orders, finished_ + kInFlightMax}) - started_;
      started_ += std::max<int64_t>(0, starting);
      // Flushes the last, partial batch.
      if (started_ == orders && now_ms >= tick_ms) last = std::exchange(checked_, {});
      finished = finished_;
    }
    for (int64_t i = 0; i < starting; ++i) begin();
    if (!last.empty()) seal(last);
    if (now_ms >= tick_ms) {
      tick_ms = now_ms + kTickMs;
      tick(finished);
    }
    std::this_thread::sleep_for(milliseconds(kBurstMs));
  }
}

template <class M, class Then>
void CheckerLoad::call(const M& method, const typename M::Request& request, const OrderPtr& order,
                       Then then) {
  rpc::CallOptions options{.deadline = base::Deadline::after(clock_, kCallTimeoutMs)};
  if (order != nullptr) options.order = order->scope;
  client_.call(method, request, std::move(options), std::move(then));
}

void CheckerLoad::begin() {
  auto order = std::make_shared<Order>();
  order->scope = {ids::make_order_id(clock_, random_).value,
                  {order->attempt, 0},
                  std::make_shared<causality::Recorder>("orchestrator-1")};
  const uint64_t shopper = random_.below(kShoppers);
  const checkout::CheckoutRequest cart = cart_of(shopper);
  const std::vector<orders::Line> lines = {{"dune", "Dune", 1, 900}, {"emma", "Emma", 1, 900}};
  const money::Money total = {"EUR", static_cast<int64_t>(500 + random_.below(4'000))};
  const checkout::StepInput input{cart,           lines,           total, order->scope.order_id,
                                  order->attempt, clock_.wall_ms()};
  // Init includes the fast checks. The search for suggestions is not part of this benchmark.
  const auto then = [this, order](const auto& reply) {
    if (reply.ok()) return on_checked(order);
    on_failure(reply.status());
    on_finished(1);
  };
  switch (kind_) {
    case Kind::kVerification:
      return call(verification::kInit, checkout::verification_init(input, 0), order, then);
    case Kind::kFraud: {
      const uint64_t network = random_.below(kNetworks);
      return call(
          fraud::kInit,
          checkout::fraud_init(input, 0, fake_hmac(shopper), fake_hmac(random_.next()),
                               absl::StrCat("100.", 64 + network / 256, ".", network % 256, ".9")),
          order, then);
    }
    case Kind::kSuggestions:
      return call(suggestions::kInit, checkout::suggestions_init(input, 0), order, then);
  }
}

void CheckerLoad::on_checked(const OrderPtr& order) {
  Batch batch;
  {
    const std::lock_guard lock(mutex_);
    checked_.push_back(order);
    if (checked_.size() == kBatchMax) batch = std::exchange(checked_, {});
  }
  if (!batch.empty()) seal(batch);
}

void CheckerLoad::seal(const Batch& batch) {
  clean_up::SealRequest request;
  for (const OrderPtr& order : batch) {
    auto& out = *request.add_orders();
    out.set_order_id(order->scope.order_id);
    out.set_attempt(order->attempt);
    out.set_clock(order->scope.recorder->send("send Seal").encode());
  }
  call(clean_up::kSeal, request, nullptr,
       [this, batch](const absl::StatusOr<clean_up::SealReply>& reply) {
         std::vector<VectorClock> final_clocks;
         for (int i = 0; reply.ok() && i < reply->orders_size(); ++i) {
           const auto clock = VectorClock::decode(reply->orders(i).clock());
           if (reply->orders(i).outcome() != clean_up::SEAL_OUTCOME_SEALED || !clock) break;
           final_clocks.push_back(*clock);
         }
         if (final_clocks.size() == batch.size()) return clear(batch, final_clocks);
         on_failure(reply.ok() ? absl::InternalError("Seal did not seal every order of the batch")
                               : reply.status());
         on_finished(batch.size());
       });
}

void CheckerLoad::clear(const Batch& batch, const std::vector<VectorClock>& final_clocks) {
  clean_up::ClearRequest request;
  for (size_t i = 0; i < batch.size(); ++i) {
    auto& out = *request.add_orders();
    out.set_order_id(batch[i]->scope.order_id);
    out.set_attempt(batch[i]->attempt);
    out.set_final_clock(final_clocks[i].encode());
  }
  call(clean_up::kClear, request, nullptr,
       [this, size = batch.size()](const absl::StatusOr<clean_up::ClearReply>& reply) {
         if (!reply.ok()) on_failure(reply.status());
         on_finished(size);
       });
}

void CheckerLoad::on_finished(size_t orders) {
  const std::lock_guard lock(mutex_);
  finished_ += static_cast<int64_t>(orders);
}

void CheckerLoad::on_failure(const absl::Status& status) {
  if (++failures_ > 3) return;  // Logs only the first failures.
  telemetry::log(telemetry::Level::kError, "order_failed",
                 {{"service", std::string(name_of(kind_))}, {"error", base::describe(status)}});
}

}  // namespace bookstore::bench
