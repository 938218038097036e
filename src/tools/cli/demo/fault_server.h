#pragma once

#include <memory>
#include <string>

#include "absl/status/statusor.h"
#include "base/clock.h"
#include "base/random.h"
#include "platform/fault_injection/fault_injector.h"
#include "platform/state/endpoints.h"

namespace bookstore::cli {

// What the console's "Break it yourself" asks for, over HTTP on the loopback address, for the
// orchestrators of this platform alone: they know its secret, and who their operators are.
//   GET /play   processes, the demo orders, the audit of the last seconds
//   POST /play  {"does": "kill" | "freeze" | "cut_off" | "slow" | "mend", "process": NAME}
//               and with "cut_off", if not from everybody and for good: "from": [NAME, …],
//               "hears": true, "speaks": true, "delay_ms": up to kDelayMaxMs
//               {"does": "orders", "a_second": 0 to PlayOrders::kRateMax}
class PlayDoor {
 public:
  static constexpr int64_t kDelayMaxMs = 10'000;

  // `playground` outlives the door.
  static absl::StatusOr<std::unique_ptr<PlayDoor>> open(platform::Playground& playground,
                                                        const platform::Endpoints& endpoints);
  ~PlayDoor();
  PlayDoor(const PlayDoor&) = delete;
  PlayDoor& operator=(const PlayDoor&) = delete;

  // "SECRET@127.0.0.1:PORT", the --play of an orchestrator.
  const std::string& address() const { return address_; }

 private:
  class Room;
  PlayDoor(std::unique_ptr<Room> room, std::string address);

  std::unique_ptr<Room> room_;
  const std::string address_;
};

}  // namespace bookstore::cli
