#include "fraud_detection/active_rules.h"

#include "base/status.h"
#include "fraud_detection/rules_file.h"

namespace bookstore::fraud_detection {

RulesBook::RulesBook(Config config)
    : config_(std::move(config)), rules_(std::make_shared<const RuleSet>(built_in_rules())) {}

absl::Status RulesBook::reload() {
  absl::Status status;
  const auto read = [&status](const std::filesystem::path& file) {
    std::shared_ptr<const RuleSet> set;
    if (file.empty()) return set;
    auto parsed = read_rules(file);
    if (parsed.ok()) {
      set = std::make_shared<const RuleSet>(*std::move(parsed));
    } else if (status.ok()) {
      status = parsed.status();
    }
    return set;
  };
  const auto rules = read(config_.file);
  const auto shadow = read(config_.shadow);
  const std::lock_guard lock(mutex_);
  if (rules != nullptr) rules_ = rules;
  if (shadow != nullptr) shadow_ = shadow;
  complaint_ = status.ok() ? std::string()
                           : base::str(status.message()) + " (rule set " + rules_->version +
                                 " remains active)";
  return status;
}

std::shared_ptr<const RuleSet> RulesBook::rules() const {
  const std::lock_guard lock(mutex_);
  return rules_;
}

std::shared_ptr<const RuleSet> RulesBook::shadow() const {
  const std::lock_guard lock(mutex_);
  return shadow_;
}

std::string RulesBook::complaint() const {
  const std::lock_guard lock(mutex_);
  return complaint_;
}

RulesWatch::RulesWatch(RulesBook& book, std::function<void(const absl::Status&)> reloaded)
    : watch_({book.config().file, book.config().shadow},
             [&book, reloaded = std::move(reloaded)] { reloaded(book.reload()); }) {}

}  // namespace bookstore::fraud_detection
