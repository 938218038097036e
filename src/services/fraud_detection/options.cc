#include "fraud_detection/options.h"

namespace bookstore::fraud_detection {
namespace {

// Files of Debian's tor-geoipdb package.
constexpr const char* kDefaultGeoIpFiles[] = {"/usr/share/tor/geoip", "/usr/share/tor/geoip6"};

// An attempt at one instance reaches the others within twice this interval (docs/adr/0045).
constexpr base::DurationMs kPollIntervalMs = 100;

}  // namespace

std::vector<std::filesystem::path> ip_country_files(const process::Options& options) {
  const std::vector<std::string> given = options.list("ip-countries");
  if (!given.empty()) return {given.begin(), given.end()};
  std::vector<std::filesystem::path> files;
  for (const char* file : kDefaultGeoIpFiles) {
    if (std::filesystem::exists(file)) files.emplace_back(file);
  }
  return files;
}

History::Config history_config(const process::Options& options) {
  return {.poll_interval_ms = options.flag("shared-counters") ? kPollIntervalMs : 0};
}

// An admin call flushes only the queue of the instance that serves it, so several instances write
// sooner.
AssessmentWriter::Config assessments_config(const process::Options& options) {
  if (options.flag("shared-counters")) return {.flush_ms = 2 * kPollIntervalMs};
  return {};
}

Counters::Config counters_config(const process::Options& options) {
  return {.subjects_max = options.size("subjects-max"), .intents_max = options.size("intents-max")};
}

}  // namespace bookstore::fraud_detection
