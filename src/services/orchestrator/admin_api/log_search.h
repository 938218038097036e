#pragma once

#include <filesystem>
#include <vector>

#include "base/clock.h"
#include "base/ids.h"
#include "telemetry/log_parser.h"

namespace bookstore::orchestrator {

using telemetry::LogLine;

// What the services of this machine logged about one order, and the warnings of its time that name
// none: oldest first, the latest kLogLinesMax. Reads up to two files of 8 MiB a service.
inline constexpr size_t kLogLinesMax = 500;
std::vector<LogLine> read_order_log(const std::filesystem::path& folder,
                                    const base::OrderId& order_id, base::WallMs from_ms,
                                    base::WallMs until_ms);

}  // namespace bookstore::orchestrator
