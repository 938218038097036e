#pragma once

#include <cstdint>
#include <filesystem>
#include <string>
#include <vector>

#include "fraud_detection/counters.h"
#include "fraud_detection/history.h"
#include "fraud_detection/state/assessment_writer.h"
#include "process/process.h"

namespace bookstore::fraud_detection {

// Command-line options of the fraud detection service.
struct Options {
  std::string database;      // PostgreSQL URL.
  std::string key_file;      // File of the secret under which shoppers' identifiers are hashed.
  std::string rules;         // Rules file. If empty, the built-in rules are used.
  std::string shadow_rules;  // Optional second rules file, which does not affect verdicts.
  // Comma-separated IP geolocation files. If empty, those of Debian's tor-geoipdb, if installed.
  std::string ip_countries;
  // Whether to poll the database for the purchase attempts that other instances have counted.
  bool shared_counters = false;
  // Maximum cards, e-mails, addresses, networks and recipients in the velocity counters, per kind.
  int64_t subjects_max = 50'000;
  // Maximum purchases kept to deduplicate retries.
  int64_t intents_max = 200'000;

  // Registers the options with `process`, which fills in the fields when it parses the arguments.
  void declare(process::Process& process);
  std::vector<std::filesystem::path> ip_country_files() const;
  Counters::Config counters() const;
  History::Config history() const;
  AssessmentWriter::Config assessments() const;
};

}  // namespace bookstore::fraud_detection
