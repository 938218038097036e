#pragma once

#include <cstdint>
#include <filesystem>
#include <string>
#include <vector>

#include "fraud_detection/counters.h"
#include "fraud_detection/history.h"
#include "process/process.h"

namespace bookstore::fraud_detection {

// Command-line options of the fraud detection service.
struct Options {
  std::string database;
  std::string key_file;
  std::string rules;         // Rules file. If empty, the built-in rules are used.
  std::string shadow_rules;  // Shadow rules file. Optional.
  std::string ip_countries;  // Comma-separated files. If empty, those of tor-geoipdb, if installed.
  bool shared_counters = false;
  int64_t subjects_max = 50'000;
  int64_t intents_max = 200'000;

  // Registers the options with `process`, which fills in the fields when it parses the arguments.
  void declare(process::Process& process);
  std::vector<std::filesystem::path> ip_country_files() const;
  Counters::Config counters() const;
  History::Config history(std::string key_check) const;
};

}  // namespace bookstore::fraud_detection
