#include "fraud_detection/options.h"

#include <sstream>
#include <utility>

#include "process/database_options.h"

namespace bookstore::fraud_detection {
namespace {

// Files of Debian's tor-geoipdb package.
constexpr const char* kDefaultGeoIpFiles[] = {"/usr/share/tor/geoip", "/usr/share/tor/geoip6"};

// An attempt at one instance reaches the others within twice this interval (docs/adr/0045).
constexpr base::DurationMs kPollIntervalMs = 100;

}  // namespace

void Options::declare(process::Process& process) {
  using process::Process;
  process::declare_database(process, &database);
  process.option("key-file", &key_file, "File containing the fraud key; reloaded when it changes",
                 Process::Required::kYes);
  process.option("fraud-rules", &rules,
                 "Rules file in the format of data/fraud_rules.json; reloaded when it changes");
  process.option(
      "fraud-shadow-rules", &shadow_rules,
      "Second rules file, evaluated unless a shadow model exists; does not affect verdicts");
  process.option("ip-countries", &ip_countries,
                 "Comma-separated IP geolocation files (default: those of the "
                 "tor-geoipdb package)");
  process.flag("shared-counters", &shared_counters,
               "Share velocity counters with other instances through the database");
  process.option("subjects-max", &subjects_max,
                 "Maximum cards, e-mails, addresses, networks and recipients tracked, per kind",
                 100, 10'000'000);
  process.option("intents-max", &intents_max,
                 "Maximum purchase intents kept to deduplicate retries", 100, 100'000'000);
}

std::vector<std::filesystem::path> Options::ip_country_files() const {
  std::vector<std::filesystem::path> files;
  if (ip_countries.empty()) {
    for (const char* file : kDefaultGeoIpFiles) {
      if (std::filesystem::exists(file)) files.emplace_back(file);
    }
    return files;
  }
  std::istringstream list(ip_countries);
  for (std::string file; std::getline(list, file, ',');) files.emplace_back(file);
  return files;
}

History::Config Options::history() const {
  return {.poll_interval_ms = shared_counters ? kPollIntervalMs : 0};
}

// An admin call flushes only the queue of the instance that serves it, so several instances write
// sooner.
AssessmentWriter::Config Options::assessments() const {
  if (shared_counters) return {.flush_ms = 2 * kPollIntervalMs};
  return {};
}

Counters::Config Options::counters() const {
  return {.subjects_max = static_cast<size_t>(subjects_max),
          .intents_max = static_cast<size_t>(intents_max)};
}

}  // namespace bookstore::fraud_detection
