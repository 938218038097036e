#pragma once

#include <filesystem>
#include <functional>
#include <memory>
#include <mutex>
#include <string>

#include "absl/status/status.h"
#include "fraud_detection/scorer.h"
#include "process/file_watch.h"

namespace bookstore::fraud_detection {

// The rule sets in force: the one that decides and, if there is one, the shadow that is scored and
// counted and decides nothing. Any thread.
class RulesBook {
 public:
  struct Config {
    std::filesystem::path file;    // empty: the built-in rules
    std::filesystem::path shadow;  // empty: no shadow
  };
  explicit RulesBook(Config config);

  // Reads both files; a bad one leaves its rules as they were and is the status.
  absl::Status reload();

  std::shared_ptr<const RuleSet> rules() const;
  std::shared_ptr<const RuleSet> shadow() const;  // null: none
  // Why the last reload left old rules in force; empty when it did not.
  std::string complaint() const;
  const Config& config() const { return config_; }

 private:
  const Config config_;
  mutable std::mutex mutex_;  // guards what follows
  std::shared_ptr<const RuleSet> rules_;
  std::shared_ptr<const RuleSet> shadow_;
  std::string complaint_;
};

// Reads the files of a book again when they change on the disk.
class RulesWatch {
 public:
  // `reloaded` hears how each reload went. Both outlive the watch.
  RulesWatch(RulesBook& book, std::function<void(const absl::Status&)> reloaded);

 private:
  process::FileWatch watch_;
};

}  // namespace bookstore::fraud_detection
