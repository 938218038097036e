#pragma once

#include <cstdint>
#include <filesystem>
#include <string>
#include <vector>

#include "fraud_detection/counters.h"
#include "fraud_detection/history.h"
#include "process/process.h"

namespace bookstore::fraud_detection {

// What an operator may say to this process.
struct Options {
  std::string database;
  std::string key_file;
  std::string rules;         // a file; empty: the built-in ones
  std::string shadow_rules;  // a file; empty: none
  std::string ip_countries;  // files, separated by commas; empty: Debian's, where installed
  bool shared_counters = false;
  int64_t subjects_max = 50'000;
  int64_t intents_max = 200'000;

  void declare(process::Process& process);
  std::vector<std::filesystem::path> ip_country_files() const;
  Counters::Config counters() const;
  History::Config history(std::string key_check) const;
};

}  // namespace bookstore::fraud_detection
