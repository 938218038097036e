#include "fraud_detection/active_rules.h"

#include "base/status.h"
#include "fraud_detection/rules_file.h"

namespace bookstore::fraud_detection {

ActiveRules::ActiveRules(Config config)
    : config_(std::move(config)), rules_(std::make_shared<const RuleSet>(built_in_rules())) {}

absl::Status ActiveRules::reload() {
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
  load_error_ = status.ok() ? std::string()
                            : base::str(status.message()) + " (rule set " + rules_->version +
                                  " remains active)";
  return status;
}

std::shared_ptr<const RuleSet> ActiveRules::rules() const {
  const std::lock_guard lock(mutex_);
  return rules_;
}

std::shared_ptr<const RuleSet> ActiveRules::shadow() const {
  const std::lock_guard lock(mutex_);
  return shadow_;
}

std::string ActiveRules::load_error() const {
  const std::lock_guard lock(mutex_);
  return load_error_;
}

RulesWatch::RulesWatch(ActiveRules& rules, std::function<void(const absl::Status&)> on_reload)
    : watch_({rules.config().file, rules.config().shadow},
             [&rules, on_reload = std::move(on_reload)] { on_reload(rules.reload()); }) {}

}  // namespace bookstore::fraud_detection
