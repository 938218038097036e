#pragma once

#include <atomic>
#include <condition_variable>
#include <filesystem>
#include <fstream>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <thread>
#include <vector>

#include "tests/history/cluster_client.h"
#include "tests/history/order_generator.h"

namespace bookstore::history {

// Totals of a finished recording.
struct Recording {
  size_t operations = 0, indeterminate = 0;
  size_t orders = 0, accepted = 0;
  size_t final_read_failures = 0;  // Orders whose final submit or read timed out.
};

// Records a history for `./bookstore chaos`. Client threads call the executor members directly and
// share a few orders, so that their operations overlap. The caller injects the faults.
// The file is written under a temporary name and renamed by finish(), because a history that lacks
// a submit would look like a violation. Call the public methods from one thread.
class Recorder {
 public:
  struct Config {
    std::filesystem::path file;
    size_t clients = 8;
  };
  // The maximum duration of a recording. The executor retains the orders for at least this long.
  static constexpr base::DurationMs kMaxDurationMs = 3'600'000;

  // Creates the first orders and starts the clients. Returns an error if the file cannot be
  // written, there is no leader or an order cannot be created. `clock` and `random` must outlive
  // the recorder.
  static absl::StatusOr<std::unique_ptr<Recorder>> start(Config config,
                                                         const platform::Endpoints& endpoints,
                                                         const base::Clock& clock,
                                                         base::Random& random);
  // Stops the clients. Discards the history unless finish() succeeded.
  ~Recorder();
  Recorder(const Recorder&) = delete;
  Recorder& operator=(const Recorder&) = delete;

  // Makes the clients reconnect after the platform's addresses have changed.
  void set_endpoints(const platform::Endpoints& endpoints);
  // Stops the clients, submits the orders that are not yet accepted, reads every order a final time
  // and closes the file. Returns Unavailable if the file cannot be written.
  absl::StatusOr<Recording> finish();

 private:
  struct TestOrder {
    contracts::executor::SubmitRequest submit;
    bool may_be_canceled = false;
    std::atomic<bool> accepted = false;
    std::atomic<int> uses_left = 0;
    const std::string& id() const { return submit.order_id(); }
  };
  using TestOrderPtr = std::shared_ptr<TestOrder>;

  Recorder(Config config, const platform::Endpoints& endpoints, const base::Clock& clock,
           base::Random& random);
  absl::Status open();
  absl::Status make_order();
  void run_generator();
  void run_client(uint64_t client);
  void run_final_reads(uint64_t client, base::Deadline deadline);
  TestOrderPtr choose();
  bool submit(ClusterClient& cluster, TestOrder& order);
  // Appends the operation to the history. Returns true if it has an ok response.
  bool record(const TestOrder& order, const Operation& operation);
  // Sleeps for `pause_ms`. Returns false if the recorder is stopping.
  bool pause(base::DurationMs pause_ms);
  void stop();
  // Recreates the client if `version` differs from the current endpoints version, and updates
  // `version`.
  void refresh_client(uint64_t client, uint64_t& version, std::optional<ClusterClient>& cluster);

  const Config config_;
  const std::filesystem::path temporary_file_;
  const base::Clock& clock_;
  base::Random& random_;
  const NowFunction now_;
  std::optional<OrderGenerator> generator_;  // Used by the generator thread.
  uint64_t generator_version_ = 0;           // The endpoints version of generator_.
  base::WallMs accept_before_ms_ = 0;

  std::mutex mutex_;  // Guards the members below, up to recording_.
  std::condition_variable changed_;
  bool stopping_ = false;
  platform::Endpoints endpoints_;
  uint64_t endpoints_version_ = 1;     // Incremented when the endpoints change.
  std::vector<TestOrderPtr> current_;  // Orders in use. Each is replaced after kUses operations.
  std::vector<TestOrderPtr> orders_;   // All orders, in creation order.
  std::ofstream out_;
  Recording recording_;

  std::atomic<size_t> next_final_read_ = 0;  // Next index into orders_ for the final reads.
  std::vector<std::thread> threads_;
};

}  // namespace bookstore::history
