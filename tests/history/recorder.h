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

#include "tests/history/member_calls.h"
#include "tests/history/order_supply.h"

namespace bookstore::history {

// Totals of a finished recording.
struct Recording {
  size_t calls = 0, unanswered = 0;
  size_t orders = 0, accepted = 0;
  size_t not_seen_again = 0;  // Orders whose final submit or read timed out.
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
  static constexpr base::DurationMs kLongestMs = 3'600'000;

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
  void moved(const platform::Endpoints& endpoints);
  // Stops the clients, submits the orders that are not yet accepted, reads every order a final time
  // and closes the file. Returns Unavailable if the file cannot be written.
  absl::StatusOr<Recording> finish();

 private:
  struct Shared {
    contracts::executor::SubmitRequest submit;
    bool may_be_canceled = false;
    std::atomic<bool> accepted = false;
    std::atomic<int> uses_left = 0;
    const std::string& id() const { return submit.order_id(); }
  };
  using SharedOrder = std::shared_ptr<Shared>;

  Recorder(Config config, const platform::Endpoints& endpoints, const base::Clock& clock,
           base::Random& random);
  absl::Status open();
  absl::Status make_order();
  void keep_making();
  void work(uint64_t client);
  void look_once_more(uint64_t client, base::Deadline deadline);
  SharedOrder choose();
  bool submit(MemberCalls& calls, Shared& order);
  // Appends the operation to the history. Returns true if it has an ok response.
  bool note(const Shared& order, const Call& call);
  // Sleeps for `pause_ms`. Returns false if the recorder is stopping.
  bool pause(base::DurationMs pause_ms);
  void stop();
  // Recreates the client if `version` differs from the current endpoints version, and updates
  // `version`.
  void follow(uint64_t client, uint64_t& place, std::optional<MemberCalls>& calls);

  const Config config_;
  const std::filesystem::path unfinished_;
  const base::Clock& clock_;
  base::Random& random_;
  const Now now_;
  std::optional<OrderSupply> supply_;  // Used by the generator thread.
  uint64_t supplied_from_ = 0;  // The endpoints version of generator_.
  base::WallMs accept_before_ms_ = 0;

  std::mutex mutex_;  // Guards the members below, up to recording_.
  std::condition_variable changed_;
  bool stopping_ = false;
  platform::Endpoints endpoints_;
  uint64_t place_ = 1;  // Incremented when the endpoints change.
  std::vector<SharedOrder> current_;  // Orders in use. Each is replaced after kUses operations.
  std::vector<SharedOrder> orders_;  // All orders, in creation order.
  std::ofstream out_;
  Recording recording_;

  std::atomic<size_t> looked_at_ = 0;  // Next index into orders_ for the final reads.
  std::vector<std::thread> threads_;
};

}  // namespace bookstore::history
