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

// The service has a core of its own, so that its cost is not the load's.
inline constexpr int kServiceCore = 0;
inline constexpr int kOwnCore = 1;

// One service process alone, on one core, for measuring it. Ends with its owner. One thread.
class BenchedService {
 public:
  struct Config {
    std::string binary;                  // beside ours
    std::vector<std::string> arguments;  // besides its addresses
    std::vector<std::string> environment;
    int core = 0;
  };
  // Returns when it says that it is ready.
  static absl::StatusOr<std::unique_ptr<BenchedService>> start(const Config& config,
                                                               const base::Clock& clock,
                                                               base::Random& random);
  ~BenchedService();
  BenchedService(const BenchedService&) = delete;
  BenchedService& operator=(const BenchedService&) = delete;

  const std::string& address() const { return address_; }
  // Processor time that it used so far, in user mode and in the kernel for it.
  int64_t cpu_us() const;

 private:
  BenchedService(platform::Child child, std::string address)
      : child_(std::move(child)), address_(std::move(address)) {}

  platform::Child child_;
  const std::string address_;
};

// This process and the threads it starts from now on run on this core alone.
absl::Status stay_on_core(int core);
// How many cores this process may use.
int usable_cores();

}  // namespace bookstore::bench
