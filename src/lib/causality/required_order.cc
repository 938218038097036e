#include "causality/required_order.h"

#include <algorithm>
#include <array>
#include <string_view>

namespace bookstore::causality {
namespace {

// A check that is made within its Init counts as the answer to a call of its own.
std::string_view meaning_of(std::string_view text) {
  if (text == "billing checked") return "send CheckBilling reply";
  return text == "scored" ? "send ScoreOrder reply" : text;
}

// `#k`, `-N` and `.T` of a name are which one, not what it is.
bool is(const Event& event, std::string_view host, std::string_view text) {
  if (!event.host.starts_with(host)) return false;
  const std::string_view rest = std::string_view(event.host).substr(host.size());
  return meaning_of(event.text) == text && (rest.empty() || rest[0] == '-' || rest[0] == '#');
}

bool before(const Event& a, const Event& b) {
  return a.clock.compare(b.clock) == Order::kBefore;
}

// Before each event of the second kind there is one of the first; `same_host`: on its own host.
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
    // Or fraud did not answer: then the orchestrator's policy comes first.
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

  // Suggestions may go on without fraud's verdict once every call for it has failed.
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

  // The first outcome is that of the checks; a review's end comes later.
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
      // An order that nobody finished checking has no outcome, and is cleaned up all the same.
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
