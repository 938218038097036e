#pragma once

#include <optional>

#include "bookstore/common/v1/common.pb.h"
#include "rpc/breaker_report.h"

namespace bookstore::rpc {

// Converts a report to its proto form, for the process that serves /admin/v1/breakers. Keeps only
// the fields of a change that this route shows.
common::v1::Breaker write_breaker(const BreakerReport& report);
// Converts it back. Returns empty for an unknown traffic class or state, as a newer version may
// send.
std::optional<BreakerReport> read_breaker(const common::v1::Breaker& breaker);

}  // namespace bookstore::rpc
