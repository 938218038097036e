#include "causality/required_order.h"

#include <algorithm>
#include <array>
#include <string_view>

namespace bookstore::causality {
namespace {

// Maps the event of a check that ran inside Init to the reply event of the equivalent separate
// call.
std::string_view meaning_of(std::string_view text) {
  if (text == "billing checked") return "send CheckBilling reply";
  return text == "scored" ? "send ScoreOrder reply" : text;
}

// Returns true if `event` has this text and belongs to any instance of `host`. The suffixes `#k`,
// `-N` and `.T` identify the instance.
bool is(const Event& event, std::string_view host, std::string_view text) {
  if (!event.host.starts_with(host)) return false;
  const std::string_view rest = std::string_view(event.host).substr(host.size());
  return meaning_of(event.text) == text && (rest.empty() || rest[0] == '-' || rest[0] == '#');
}

bool before(const Event& a, const Event& b) {
  return a.clock.compare(b.clock) == Order::kBefore;
}

// Every `then` event must have a `first` event that happens before it, on the same host if
// `same_host` is set.
struct Rule {
  std::string_view first_host, first_text;
  std::string_view then_host, then_text;
  bool same_host = false;
};

constexpr std::array<Rule, 12> kRules = {{
    {"verification", "send Init reply", "verification", "recv CheckBilling", true},
    {"verification", "send Init reply", "verification", "recv CheckCard", true},
    {"fraud", "send Init reply", "fraud", "recv ScoreOrder", true},
    {"suggestions", "send Init reply", "suggestions", "recv Suggest", true},
    {"verification", "send CheckBilling reply", "verification", "recv CheckCard"},
    {"verification", "send CheckCard reply", "payment", "recv Tokenise"},
    {"verification", "send CheckCard reply", "suggestions", "recv Suggest"},
    // Waived if the fraud call failed and the orchestrator's failure policy applied; see
    // is_exempt().
    {"fraud", "send ScoreOrder reply", "suggestions", "recv Suggest"},
    {"executor", "decide COMMIT", "inventory", "recv Commit"},
    {"executor", "decide COMMIT", "payment", "recv Commit"},
    {"executor", "decide ABORT", "inventory", "recv Abort"},
    {"executor", "decide ABORT", "payment", "recv Abort"},
}};

constexpr std::string_view kOutcomes[] = {"submitting", "in_review", "rejected"};
constexpr std::string_view kChecks[] = {"Init",       "CheckBilling", "CheckCard",
                                        "ScoreOrder", "Tokenise",     "Suggest"};

class Checker {
 public:
  explicit Checker(const std::vector<Event>& events) : events_(events) {}

  std::vector<std::string> run() {
    for (const Rule& rule : kRules) check(rule);
    check_outcome();
    return std::move(broken_);
  }

 private:
  void broken(const Event& then, std::string_view without) {
    broken_.push_back(then.host + ": '" + then.text + "' is not after '" + std::string(without) +
                      "'");
  }

  void check(const Rule& rule) {
    for (const Event& then : events_) {
      if (!is(then, rule.then_host, rule.then_text)) continue;
      const bool found = std::any_of(events_.begin(), events_.end(), [&](const Event& first) {
        return is(first, rule.first_host, rule.first_text) && before(first, then) &&
               (!rule.same_host || first.host == then.host);
      });
      if (found || excused(rule, then)) continue;
      broken(then, rule.first_text);
    }
  }

  // Suggest may run without a fraud score if a failed or rejected call happened before it.
  bool excused(const Rule& rule, const Event& then) const {
    if (rule.first_text != "send ScoreOrder reply") return false;
    return std::any_of(events_.begin(), events_.end(), [&](const Event& failed) {
      return is(failed, "orchestrator", failed.text) &&
             (failed.text.starts_with("ScoreOrder failed") ||
              failed.text.starts_with("Init failed") || failed.text.ends_with("spared")) &&
             before(failed, then);
    });
  }

  bool is_outcome(const Event& event) const {
    return std::any_of(std::begin(kOutcomes), std::end(kOutcomes),
                       [&](std::string_view text) { return is(event, "orchestrator", text); });
  }

  // Every check's reply must happen before the outcome, and the outcome before Submit and Seal.
  // Uses the earliest outcome, because the result of a review comes later.
  void check_outcome() {
    const Event* outcome = nullptr;
    for (const Event& event : events_) {
      if (is_outcome(event) && (outcome == nullptr || before(event, *outcome))) outcome = &event;
    }
    for (const Event& event : events_) {
      for (const std::string_view check : kChecks) {
        const bool verdict = is(event, "orchestrator", "recv " + std::string(check) + " reply");
        if (verdict && outcome != nullptr && !before(event, *outcome)) {
          broken(*outcome, event.text);
        }
      }
      const bool later = is(event, "orchestrator", "send Submit") ||
                         is(event, "orchestrator", "send Seal") || event.text == "recv Seal";
      // An order whose checks never finished has no outcome but may still be sealed.
      if (later && outcome == nullptr && event.text == "send Submit") broken(event, "an outcome");
      if (later && outcome != nullptr && !before(*outcome, event)) broken(event, outcome->text);
    }
  }

  const std::vector<Event>& events_;
  std::vector<std::string> broken_;
};

}  // namespace

std::vector<std::string> broken_order(const std::vector<Event>& events) {
  return Checker(events).run();
}

}  // namespace bookstore::causality
