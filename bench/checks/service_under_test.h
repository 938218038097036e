#pragma once

#include <memory>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "base/clock.h"
#include "base/random.h"
#include "platform/supervisor/subprocess.h"

namespace bookstore::bench {

// The service and the load generator run on separate cores, so that their CPU use does not mix.
inline constexpr int kServiceCore = 0;
inline constexpr int kLoadCore = 1;

// Runs one service as a subprocess pinned to one core, for `bench verification` and `bench fraud`.
// The destructor kills the process. Not thread-safe.
class ServiceUnderTest {
 public:
  struct Config {
    std::string binary;                  // File name in the folder of this binary.
    std::vector<std::string> arguments;  // Added to the listen address options.
    std::vector<std::string> environment;
    int core = 0;
  };
  // Starts the service and waits until /readyz succeeds. Returns DeadlineExceeded after 10 s.
  static absl::StatusOr<std::unique_ptr<ServiceUnderTest>> start(const Config& config,
                                                                 const base::Clock& clock,
                                                                 base::Random& random);
  ~ServiceUnderTest();
  ServiceUnderTest(const ServiceUnderTest&) = delete;
  ServiceUnderTest& operator=(const ServiceUnderTest&) = delete;

  // Returns the gRPC address as "host:port".
  const std::string& address() const { return address_; }
  // Returns the user and system CPU time that the service has used so far.
  int64_t cpu_us() const;

 private:
  ServiceUnderTest(platform::Subprocess child, std::string address)
      : child_(std::move(child)), address_(std::move(address)) {}

  platform::Subprocess child_;
  const std::string address_;
};

// Pins the calling thread, and the threads that it starts afterwards, to `core`. Returns
// FailedPrecondition if that core is not available.
absl::Status pin_to_core(int core);
// Returns the number of cores that the calling thread may run on.
int usable_cores();

}  // namespace bookstore::bench
