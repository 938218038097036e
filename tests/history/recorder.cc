#include "tests/history/recorder.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include "base/status.h"

namespace bookstore::history {
namespace {

using std::chrono::steady_clock;

constexpr base::DurationMs kLeaderTimeoutMs = 15'000;  // For finding a leader at the start.
constexpr base::DurationMs kPollIntervalMs = 50;
constexpr base::DurationMs kThinkMaxMs = 40;  // Maximum pause between a client's operations.
constexpr base::DurationMs kGenerateRetryMs = 200;
constexpr base::DurationMs kFinalReadTimeoutMs = 120'000;  // For the final reads of all orders.
constexpr int kUses = 40;  // Operations on an order before it is replaced.
constexpr size_t kClientsPerOrder = 3;
constexpr size_t kRecentOrders = 64;  // The newest orders, which still get occasional operations.
constexpr size_t kOrdersMax = 200'000;
constexpr uint64_t kOrchestratorClient = 0;  // The client id that represents the orchestrators.

NowFunction start_timer() {
  return [start = steady_clock::now()]() -> int64_t {
    return std::chrono::nanoseconds(steady_clock::now() - start).count();
  };
}

}  // namespace

absl::StatusOr<std::unique_ptr<Recorder>> Recorder::start(Config config,
                                                          const platform::Endpoints& endpoints,
                                                          const base::Clock& clock,
                                                          base::Random& random) {
  std::unique_ptr<Recorder> recorder(new Recorder(std::move(config), endpoints, clock, random));
  BOOKSTORE_RETURN_IF_ERROR(recorder->open());
  recorder->threads_.emplace_back([raw = recorder.get()] { raw->run_generator(); });
  for (uint64_t client = 1; client <= recorder->config_.clients; ++client)
    recorder->threads_.emplace_back([raw = recorder.get(), client] { raw->run_client(client); });
  return recorder;
}

Recorder::Recorder(Config config, const platform::Endpoints& endpoints, const base::Clock& clock,
                   base::Random& random)
    : config_(std::move(config)),
      temporary_file_(config_.file.string() + ".part"),
      clock_(clock),
      random_(random),
      now_(start_timer()),
      endpoints_(endpoints) {}

Recorder::~Recorder() {
  stop();
  std::error_code ignored;
  std::filesystem::remove(temporary_file_, ignored);
}

void Recorder::set_endpoints(const platform::Endpoints& endpoints) {
  const std::lock_guard lock(mutex_);
  endpoints_ = endpoints;
  ++endpoints_version_;
}

void Recorder::refresh_client(uint64_t client, uint64_t& version,
                              std::optional<ClusterClient>& cluster) {
  const std::lock_guard lock(mutex_);
  if (std::exchange(version, endpoints_version_) == endpoints_version_) return;
  cluster.emplace(client, executor_members(endpoints_), now_, clock_, random_);
}

absl::Status Recorder::open() {
  out_.open(temporary_file_);
  if (!out_) return absl::UnavailableError("cannot write " + temporary_file_.string());
  ClusterClient cluster(kOrchestratorClient, executor_members(endpoints_), now_, clock_, random_);
  const base::Deadline deadline = base::Deadline::after(clock_, kLeaderTimeoutMs);
  base::WallMs time_ms = 0;
  while ((time_ms = cluster.leader_time_ms()) == 0) {
    if (deadline.passed(clock_))
      return absl::UnavailableError("the executor cluster has no leader with a replicated time");
    pause(kPollIntervalMs);
  }
  accept_before_ms_ = time_ms + 2 * kMaxDurationMs;
  for (size_t i = 0; i < 1 + config_.clients / kClientsPerOrder; ++i)
    BOOKSTORE_RETURN_IF_ERROR(make_order());
  return absl::OkStatus();
}

// --- Orders --------------------------------------------------------------------------------------

absl::Status Recorder::make_order() {
  auto order = std::make_shared<TestOrder>();
  // An orchestrator submits the order if no client has done so when the lease expires. The recorder
  // cannot observe that, so it records an indeterminate submit at that time.
  const Operation takeover_submit{.client = kOrchestratorClient,
                                  .op = OpType::kSubmit,
                                  .call_ns = now_() + OrderGenerator::kLeaseMs * 1'000'000};
  {
    const std::lock_guard lock(mutex_);
    if (std::exchange(generator_version_, endpoints_version_) != endpoints_version_)
      generator_.emplace(endpoints_, clock_, random_);
  }
  BOOKSTORE_ASSIGN_OR_RETURN(order->submit, generator_->make(accept_before_ms_));
  order->may_be_canceled = random_.below(2) == 0;
  order->uses_left = kUses;
  record(*order, takeover_submit);
  const std::lock_guard lock(mutex_);
  orders_.push_back(order);
  const auto used_up = std::find_if(current_.begin(), current_.end(),
                                    [](const TestOrderPtr& used) { return used->uses_left <= 0; });
  if (used_up == current_.end())
    current_.push_back(std::move(order));
  else
    *used_up = std::move(order);
  return absl::OkStatus();
}

// Replaces used-up orders. While that fails, the clients keep using the current ones.
void Recorder::run_generator() {
  for (;;) {
    {
      std::unique_lock lock(mutex_);
      changed_.wait(lock, [this] {
        return stopping_ || std::any_of(current_.begin(), current_.end(),
                                        [](const auto& order) { return order->uses_left <= 0; });
      });
      if (stopping_ || orders_.size() >= kOrdersMax) return;
    }
    if (!make_order().ok() && !pause(kGenerateRetryMs)) return;
  }
}

Recorder::TestOrderPtr Recorder::choose() {
  const std::lock_guard lock(mutex_);
  if (random_.below(8) == 0)
    return orders_[orders_.size() - 1 - random_.below(std::min(orders_.size(), kRecentOrders))];
  TestOrderPtr order = current_[random_.below(current_.size())];
  if (--order->uses_left <= 0) changed_.notify_all();
  return order;
}

// --- Clients -------------------------------------------------------------------------------------

void Recorder::run_client(uint64_t client) {
  std::optional<ClusterClient> cluster;
  uint64_t version = 0;
  do {
    refresh_client(client, version, cluster);
    const TestOrderPtr order = choose();
    const uint64_t choice = random_.below(10);
    if (choice < 3)
      submit(*cluster, *order);
    else if (choice == 3 && order->may_be_canceled)
      record(*order, cluster->cancel(order->id()));
    else
      record(*order, cluster->read(order->id()));
  } while (pause(static_cast<base::DurationMs>(random_.below(kThinkMaxMs))));
}

bool Recorder::submit(ClusterClient& cluster, TestOrder& order) {
  if (record(order, cluster.submit(order.submit))) order.accepted = true;
  return order.accepted;
}

bool Recorder::record(const TestOrder& order, const Operation& operation) {
  const std::string line = format_operation(order.id(), operation);
  const std::lock_guard lock(mutex_);
  out_ << line << '\n';
  ++recording_.operations;
  if (!operation.return_ns) ++recording_.indeterminate;
  return operation.return_ns && operation.ok;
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
void Recorder::run_final_reads(uint64_t client, base::Deadline deadline) {
  std::optional<ClusterClient> cluster;
  uint64_t version = 0;
  refresh_client(client, version, cluster);
  const auto retry_until = [&](const auto& is_done) {
    while (!is_done()) {
      if (deadline.passed(clock_)) return false;
      std::this_thread::sleep_for(std::chrono::milliseconds(kPollIntervalMs));
    }
    return true;
  };
  for (size_t at = next_final_read_++; at < orders_.size(); at = next_final_read_++) {
    TestOrder& order = *orders_[at];
    const bool seen = retry_until([&] { return order.accepted || submit(*cluster, order); }) &&
                      retry_until([&] { return record(order, cluster->read(order.id())); });
    const std::lock_guard lock(mutex_);
    recording_.accepted += order.accepted ? 1 : 0;
    recording_.final_read_failures += seen ? 0 : 1;
  }
}

absl::StatusOr<Recording> Recorder::finish() {
  stop();
  const base::Deadline deadline = base::Deadline::after(clock_, kFinalReadTimeoutMs);
  for (uint64_t client = 1; client <= config_.clients; ++client)
    threads_.emplace_back([this, client, deadline] { run_final_reads(client, deadline); });
  stop();
  out_.close();
  if (!out_) return absl::UnavailableError("cannot write " + temporary_file_.string());
  std::error_code error;
  std::filesystem::rename(temporary_file_, config_.file, error);
  if (error) return absl::UnavailableError("cannot write " + config_.file.string());
  recording_.orders = orders_.size();
  return recording_;
}

}  // namespace bookstore::history
