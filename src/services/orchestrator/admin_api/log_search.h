#pragma once

#include <filesystem>
#include <vector>

#include "base/clock.h"
#include "ids/ids.h"
#include "telemetry/log_parser.h"

namespace bookstore::orchestrator {

using telemetry::LogLine;

// Maximum number of lines that read_order_log() returns.
inline constexpr size_t kLogLinesMax = 500;
// Searches the service logs in `folder`, except PostgreSQL's, for lines that mention `order_id`,
// and for warnings from `from_ms` to `until_ms` (inclusive) that mention no order. Returns the
// latest kLogLinesMax matches, oldest first. Blocks while it reads up to two files of 8 MiB per
// service.
std::vector<LogLine> read_order_log(const std::filesystem::path& folder,
                                    const ids::OrderId& order_id, base::WallMs from_ms,
                                    base::WallMs until_ms);

}  // namespace bookstore::orchestrator
