#include "checkers/required_order.h"

#include <algorithm>
#include <array>
#include <string_view>

#include "causality/event_names.h"

namespace bookstore::checkers {
namespace {

// Returns true if `event` has this text and belongs to any instance of `host`. The suffixes `#k`,
// `-N` and `.T` identify the instance.
bool matches(const causality::Event& event, std::string_view host, std::string_view text) {
  if (!event.host.starts_with(host)) return false;
  const std::string_view rest = std::string_view(event.host).substr(host.size());
  return event.text == text && (rest.empty() || rest[0] == '-' || rest[0] == '#');
}

bool happens_before(const causality::Event& a, const causality::Event& b) {
  return a.clock.compare(b.clock) == causality::Order::kBefore;
}

// Every `then` event must have a `first` event that happens before it, on the same host if
// `same_host` is set.
struct Rule {
  std::string_view first_host, first_text;
  std::string_view then_host, then_text;
  bool same_host = false;
};

constexpr std::array<Rule, 12> kRules = {{
    {"verification", "send Init reply", "verification", "recv CheckCard", true},
    {"suggestions", "send Init reply", "suggestions", "recv Suggest", true},
    {"verification", "billing checked", "verification", "recv CheckCard"},
    {"verification", "send CheckCard reply", "payment", "recv Tokenise"},
    {"verification", "send CheckCard reply", "suggestions", "recv Suggest"},
    // The next two are waived if the fraud call failed and the orchestrator's failure policy
    // applied; see is_exempt().
    {"fraud", "scored", "payment", "recv Tokenise"},
    {"fraud", "scored", "suggestions", "recv Suggest"},
    {"orchestrator", "awaiting_payment", "payment", "recv Authorise"},
    {"executor", "decide COMMIT", "inventory", "recv Commit"},
    {"executor", "decide COMMIT", "payment", "recv Commit"},
    {"executor", "decide ABORT", "inventory", "recv Abort"},
    {"executor", "decide ABORT", "payment", "recv Abort"},
}};

constexpr std::string_view kOutcomes[] = {"submitting", "awaiting_payment", "in_review",
                                          "rejected"};
constexpr std::string_view kChecks[] = {"Init", "CheckCard", "Tokenise", "Suggest",
                                        "RegisterPaymentMethod"};

class OrderValidator {
 public:
  explicit OrderValidator(const std::vector<causality::Event>& events) : events_(events) {}

  std::vector<std::string> run() {
    for (const Rule& rule : kRules) check(rule);
    check_card_facts();
    check_outcome();
    return std::move(violations_);
  }

 private:
  void add_violation(const causality::Event& then, std::string_view required_predecessor) {
    violations_.push_back(then.host + ": '" + then.text + "' is not after '" +
                          std::string(required_predecessor) + "'");
  }

  void check(const Rule& rule) {
    for (const causality::Event& then : events_) {
      if (!matches(then, rule.then_host, rule.then_text)) continue;
      const bool found =
          std::any_of(events_.begin(), events_.end(), [&](const causality::Event& first) {
            return matches(first, rule.first_host, rule.first_text) &&
                   happens_before(first, then) && (!rule.same_host || first.host == then.host);
          });
      if (found || is_exempt(rule, then)) continue;
      add_violation(then, rule.first_text);
    }
  }

  // A step may run without a fraud score if a failed or rejected call happened before it.
  bool is_exempt(const Rule& rule, const causality::Event& then) const {
    if (rule.first_text != "scored") return false;
    return std::any_of(events_.begin(), events_.end(), [&](const causality::Event& failed) {
      return matches(failed, "orchestrator", failed.text) &&
             (failed.text.starts_with("Init failed") || failed.text.ends_with("breaker_open")) &&
             happens_before(failed, then);
    });
  }

  // If the card is a payment method, its facts must be known before any checker is called.
  void check_card_facts() {
    for (const causality::Event& facts : events_) {
      if (!matches(facts, "orchestrator", "recv RegisterPaymentMethod reply")) continue;
      for (const causality::Event& init : events_) {
        if (init.host == facts.host && init.text == "send Init" && !happens_before(facts, init))
          add_violation(init, facts.text);
      }
    }
  }

  bool is_outcome(const causality::Event& event) const {
    return std::any_of(std::begin(kOutcomes), std::end(kOutcomes),
                       [&](std::string_view text) { return matches(event, "orchestrator", text); });
  }

  // Every check's reply must happen before the outcome, and the outcome before Submit and Seal.
  // Uses the earliest outcome, because the result of a review comes later.
  void check_outcome() {
    const causality::Event* outcome = nullptr;
    for (const causality::Event& event : events_) {
      if (is_outcome(event) && (outcome == nullptr || happens_before(event, *outcome)))
        outcome = &event;
    }
    for (const causality::Event& event : events_) {
      for (const std::string_view check : kChecks) {
        const bool is_check_reply =
            matches(event, "orchestrator", "recv " + std::string(check) + " reply");
        if (is_check_reply && outcome != nullptr && !happens_before(event, *outcome)) {
          add_violation(*outcome, event.text);
        }
      }
      const bool requires_outcome = matches(event, "orchestrator", "send Submit") ||
                                    matches(event, "orchestrator", "send Seal") ||
                                    event.text == "recv Seal";
      // An order whose checks never finished has no outcome but may still be sealed.
      if (requires_outcome && outcome == nullptr && event.text == "send Submit")
        add_violation(event, "an outcome");
      if (requires_outcome && outcome != nullptr && !happens_before(*outcome, event))
        add_violation(event, outcome->text);
    }
  }

  const std::vector<causality::Event>& events_;
  std::vector<std::string> violations_;
};

}  // namespace

std::vector<std::string> find_order_violations(const std::vector<causality::Event>& events) {
  // The rules ignore the peer, which the events of older versions lack.
  std::vector<causality::Event> actions = events;
  for (causality::Event& event : actions)
    event.text.resize(causality::split_peer(event.text).action.size());
  return OrderValidator(actions).run();
}

}  // namespace bookstore::checkers
