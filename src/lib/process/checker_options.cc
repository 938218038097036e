#include "process/checker_options.h"

#include <utility>

namespace bookstore::process {

CheckerOptions::CheckerOptions(Process& process, std::string host)
    : process_(process), host_(std::move(host)) {
  process_.option("clock-host", &host_, "Host name in vector clocks; unique per instance");
  process_.option("orders-max", &orders_max_, "Maximum orders awaiting clean-up", 1, 10'000'000);
  process_.option("tombstone-seconds", &tombstone_seconds_,
                  "How long calls for a cleaned-up order are rejected", 1, 86'400);
}

std::optional<int> CheckerOptions::parse() {
  if (const auto exit_code = process_.parse()) return exit_code;
  // Leaves room for the suffix "#k", which is appended when an attempt restarts on this host.
  if (host_.size() <= causality::HostName::kLengthMax - 4 && causality::HostName::of(host_)) {
    return std::nullopt;
  }
  return process_.fail(absl::InvalidArgumentError(
      "--clock-host must be 1 to 19 characters of a-z, 0-9, '.', '_', '#' and '-'"));
}

causality::OrderRegistry::Config CheckerOptions::registry_config() const {
  return {.host = host_, .tombstone_ms = tombstone_seconds_ * 1'000, .orders_max = orders_max()};
}

}  // namespace bookstore::process
