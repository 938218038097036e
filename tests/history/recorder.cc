#include "tests/history/recorder.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include "base/status.h"

namespace bookstore::history {
namespace {

using std::chrono::steady_clock;

constexpr base::DurationMs kLeaderMs = 15'000;  // For finding a leader at the start.
constexpr base::DurationMs kLookAgainMs = 50;
constexpr base::DurationMs kThinkMaxMs = 40;  // Maximum pause between a client's operations.
constexpr base::DurationMs kMakeAgainMs = 200;
constexpr base::DurationMs kLastLookMs = 120'000;  // For the final reads of all orders.
constexpr int kUses = 40;  // Operations on an order before it is replaced.
constexpr size_t kClientsPerOrder = 3;
constexpr size_t kRecent = 64;  // The newest orders, which still get occasional operations.
constexpr size_t kOrdersMax = 200'000;
constexpr uint64_t kShopItself = 0;  // The client id that represents the orchestrators.

Now since_now() {
  return [begun = steady_clock::now()]() -> int64_t {
    return std::chrono::nanoseconds(steady_clock::now() - begun).count();
  };
}

}  // namespace

absl::StatusOr<std::unique_ptr<Recorder>> Recorder::start(Config config,
                                                          const platform::Endpoints& endpoints,
                                                          const base::Clock& clock,
                                                          base::Random& random) {
  std::unique_ptr<Recorder> recorder(new Recorder(std::move(config), endpoints, clock, random));
  BOOKSTORE_RETURN_IF_ERROR(recorder->open());
  recorder->threads_.emplace_back([raw = recorder.get()] { raw->keep_making(); });
  for (uint64_t client = 1; client <= recorder->config_.clients; ++client)
    recorder->threads_.emplace_back([raw = recorder.get(), client] { raw->work(client); });
  return recorder;
}

Recorder::Recorder(Config config, const platform::Endpoints& endpoints, const base::Clock& clock,
                   base::Random& random)
    : config_(std::move(config)),
      unfinished_(config_.file.string() + ".part"),
      clock_(clock),
      random_(random),
      now_(since_now()),
      endpoints_(endpoints) {}

Recorder::~Recorder() {
  stop();
  std::error_code ignored;
  std::filesystem::remove(unfinished_, ignored);
}

void Recorder::moved(const platform::Endpoints& endpoints) {
  const std::lock_guard lock(mutex_);
  endpoints_ = endpoints;
  ++place_;
}

void Recorder::follow(uint64_t client, uint64_t& place, std::optional<MemberCalls>& calls) {
  const std::lock_guard lock(mutex_);
  if (std::exchange(place, place_) == place_) return;
  calls.emplace(client, executor_members(endpoints_), now_, clock_, random_);
}

absl::Status Recorder::open() {
  out_.open(unfinished_);
  if (!out_) return absl::UnavailableError("cannot write " + unfinished_.string());
  MemberCalls calls(kShopItself, executor_members(endpoints_), now_, clock_, random_);
  const base::Deadline deadline = base::Deadline::after(clock_, kLeaderMs);
  base::WallMs time_ms = 0;
  while ((time_ms = calls.leader_time_ms()) == 0) {
    if (deadline.passed(clock_))
      return absl::UnavailableError("the executor cluster has no leader with a replicated time");
    pause(kLookAgainMs);
  }
  accept_before_ms_ = time_ms + 2 * kLongestMs;
  for (size_t i = 0; i < 1 + config_.clients / kClientsPerOrder; ++i)
    BOOKSTORE_RETURN_IF_ERROR(make_order());
  return absl::OkStatus();
}

// --- Orders --------------------------------------------------------------------------------------

absl::Status Recorder::make_order() {
  auto order = std::make_shared<Shared>();
  // An orchestrator submits the order if no client has done so when the lease expires. The recorder
  // cannot observe that, so it records an indeterminate submit at that time.
  const Call by_the_shop{.client = kShopItself,
                         .op = Op::kSubmit,
                         .call_ns = now_() + OrderSupply::kLeftAloneMs * 1'000'000};
  {
    const std::lock_guard lock(mutex_);
    if (std::exchange(supplied_from_, place_) != place_)
      supply_.emplace(endpoints_, clock_, random_);
  }
  BOOKSTORE_ASSIGN_OR_RETURN(order->submit, supply_->make(accept_before_ms_));
  order->may_be_canceled = random_.below(2) == 0;
  order->uses_left = kUses;
  note(*order, by_the_shop);
  const std::lock_guard lock(mutex_);
  orders_.push_back(order);
  const auto used_up = std::find_if(current_.begin(), current_.end(),
                                    [](const SharedOrder& used) { return used->uses_left <= 0; });
  if (used_up == current_.end())
    current_.push_back(std::move(order));
  else
    *used_up = std::move(order);
  return absl::OkStatus();
}

// Replaces used-up orders. While that fails, the clients keep using the current ones.
void Recorder::keep_making() {
  for (;;) {
    {
      std::unique_lock lock(mutex_);
      changed_.wait(lock, [this] {
        return stopping_ || std::any_of(current_.begin(), current_.end(),
                                        [](const auto& order) { return order->uses_left <= 0; });
      });
      if (stopping_ || orders_.size() >= kOrdersMax) return;
    }
    if (!make_order().ok() && !pause(kMakeAgainMs)) return;
  }
}

Recorder::SharedOrder Recorder::choose() {
  const std::lock_guard lock(mutex_);
  if (random_.below(8) == 0)
    return orders_[orders_.size() - 1 - random_.below(std::min(orders_.size(), kRecent))];
  SharedOrder order = current_[random_.below(current_.size())];
  if (--order->uses_left <= 0) changed_.notify_all();
  return order;
}

// --- Clients -------------------------------------------------------------------------------------

void Recorder::work(uint64_t client) {
  std::optional<MemberCalls> calls;
  uint64_t place = 0;
  do {
    follow(client, place, calls);
    const SharedOrder order = choose();
    const uint64_t wish = random_.below(10);
    if (wish < 3)
      submit(*calls, *order);
    else if (wish == 3 && order->may_be_canceled)
      note(*order, calls->cancel(order->id()));
    else
      note(*order, calls->read(order->id()));
  } while (pause(static_cast<base::DurationMs>(random_.below(kThinkMaxMs))));
}

bool Recorder::submit(MemberCalls& calls, Shared& order) {
  if (note(order, calls.submit(order.submit))) order.accepted = true;
  return order.accepted;
}

bool Recorder::note(const Shared& order, const Call& call) {
  const std::string line = write_call(order.id(), call);
  const std::lock_guard lock(mutex_);
  out_ << line << '\n';
  ++recording_.calls;
  if (!call.return_ns) ++recording_.unanswered;
  return call.return_ns && call.ok;
}

bool Recorder::pause(base::DurationMs pause_ms) {
  std::unique_lock lock(mutex_);
  return !changed_.wait_for(lock, std::chrono::milliseconds(pause_ms),
                            [this] { return stopping_; });
}

// --- Shutdown ------------------------------------------------------------------------------------

void Recorder::stop() {
  {
    const std::lock_guard lock(mutex_);
    stopping_ = true;
    changed_.notify_all();
  }
  for (std::thread& thread : threads_) thread.join();
  threads_.clear();
}

// Reads every order a final time, so that the loss of an accepted order appears in the history.
void Recorder::look_once_more(uint64_t client, base::Deadline deadline) {
  std::optional<MemberCalls> calls;
  uint64_t place = 0;
  follow(client, place, calls);
  const auto insist = [&](const auto& is_done) {
    while (!is_done()) {
      if (deadline.passed(clock_)) return false;
      std::this_thread::sleep_for(std::chrono::milliseconds(kLookAgainMs));
    }
    return true;
  };
  for (size_t at = looked_at_++; at < orders_.size(); at = looked_at_++) {
    Shared& order = *orders_[at];
    const bool seen = insist([&] { return order.accepted || submit(*calls, order); }) &&
                      insist([&] { return note(order, calls->read(order.id())); });
    const std::lock_guard lock(mutex_);
    recording_.accepted += order.accepted ? 1 : 0;
    recording_.not_seen_again += seen ? 0 : 1;
  }
}

absl::StatusOr<Recording> Recorder::finish() {
  stop();
  const base::Deadline deadline = base::Deadline::after(clock_, kLastLookMs);
  for (uint64_t client = 1; client <= config_.clients; ++client)
    threads_.emplace_back([this, client, deadline] { look_once_more(client, deadline); });
  stop();
  out_.close();
  if (!out_) return absl::UnavailableError("cannot write " + unfinished_.string());
  std::error_code error;
  std::filesystem::rename(unfinished_, config_.file, error);
  if (error) return absl::UnavailableError("cannot write " + config_.file.string());
  recording_.orders = orders_.size();
  return recording_;
}

}  // namespace bookstore::history
