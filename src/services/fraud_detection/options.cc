#include "fraud_detection/options.h"

#include <sstream>
#include <utility>

namespace bookstore::fraud_detection {
namespace {

// Of Debian's package tor-geoipdb.
constexpr const char* kInstalled[] = {"/usr/share/tor/geoip", "/usr/share/tor/geoip6"};

// What somebody tries at one instance the others know within twice that (docs/adr/0045).
constexpr base::DurationMs kShareEveryMs = 100;

}  // namespace

void Options::declare(process::Process& process) {
  using process::Process;
  process.option("database", &database, "PostgreSQL URL", Process::Required::kYes);
  process.option("key-file", &key_file, "The platform's key; made if there is none",
                 Process::Required::kYes);
  process.option("fraud-rules", &rules,
                 "A rules file like data/fraud_rules.json; read again when it changes");
  process.option("fraud-shadow-rules", &shadow_rules,
                 "A second one that is scored and counted and decides nothing");
  process.option("ip-countries", &ip_countries,
                 "Files of networks and countries, separated by commas (default: those of the "
                 "package tor-geoipdb)");
  process.flag("shared-counters", &shared_counters,
               "There are several such processes: each soon counts what the others do");
  process.option("subjects-max", &subjects_max,
                 "Cards, e-mails, addresses and networks counted, of each kind", 100, 10'000'000);
  process.option("intents-max", &intents_max, "Attempts that a repetition is told from", 100,
                 100'000'000);
}

std::vector<std::filesystem::path> Options::ip_country_files() const {
  std::vector<std::filesystem::path> files;
  if (ip_countries.empty()) {
    for (const char* file : kInstalled) {
      if (std::filesystem::exists(file)) files.emplace_back(file);
    }
    return files;
  }
  std::istringstream list(ip_countries);
  for (std::string file; std::getline(list, file, ',');) files.emplace_back(file);
  return files;
}

History::Config Options::history(std::string key_check) const {
  return {.share_every_ms = shared_counters ? kShareEveryMs : 0, .key_check = std::move(key_check)};
}

Counters::Config Options::counters() const {
  return {.subjects_max = static_cast<size_t>(subjects_max),
          .intents_max = static_cast<size_t>(intents_max)};
}

}  // namespace bookstore::fraud_detection
