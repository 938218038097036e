#pragma once

#include <filesystem>
#include <functional>
#include <string>

#include "absl/status/status.h"
#include "base/clock.h"
#include "base/deadline.h"
#include "base/random.h"
#include "platform/state/endpoints.h"
#include "platform/state/state_dir.h"
#include "platform/supervisor/signals.h"

namespace bookstore::platform {

// The order executors of a platform are one group, whose members are numbered like their processes.
// The first founds it; the others are taken in, one after the other, each with all orders.
inline constexpr int kExecutorsMax = 5;
inline constexpr int kExecutorsByDefault = 3;

// "executor" is the first, then "executor-2" and so on.
std::string executor_name(int member);
// Has kept orders before.
bool has_order_log(const StateDir& state, int member);
// Whether this member waits to be taken in, when its folder is empty. Only the first of a platform
// without any orders does not: a member that has lost its folder must not found a second group.
bool executor_joins(const StateDir& state, int member);

// Until the members 1 to `wanted` belong to the group and vote, and nobody else does. One sentence
// when that cannot be: accepted orders are safe then, and the group works as it is.
absl::Status form_executor_group(const Endpoints& endpoints, int wanted, StopSignal& stop,
                                 const base::Clock& clock, base::Random& random,
                                 base::Deadline deadline);

// The folder of a member that has left: it must not come back as it was.
absl::Status set_log_aside(const StateDir& state, int member, const base::Clock& clock);

}  // namespace bookstore::platform
