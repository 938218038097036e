#include "cli/orders/event_descriptions.h"

#include <algorithm>
#include <array>

#include "cli/orders/order_text.h"

namespace bookstore::cli {
namespace {

struct Words {
  std::string_view name;
  std::string_view text;
};

// Of log lines; {field} is what the line says there.
constexpr auto kLogWords = std::to_array<Words>({
    {"call_failed", "got no good answer from {peer} to {method}: {status}"},
    {"server_overloaded", "turned {method} away, {queued} calls were waiting"},
    {"provider_silent",
     "does not know what the bank did about '{step}': {error}; it will ask again"},
    {"provider_answered", "knows at last what the bank did about '{step}'"},
    {"contradiction", "was asked to {ask} what it had ended otherwise: {reason}"},
    {"order_needs_attention", "stopped, a person must decide: {reason}"},
    {"operator_action", "did what {by} asked for: {action} ({reason}), {outcome}"},
    {"policy_applied", "decided by the rule '{policy}', because of {why}"},
    {"order_taken_over", "took the order over from a process that went silent (try {attempt})"},
    {"submit_unknown", "does not know whether the executor has the order; it will ask"},
    {"no_leader_found", "found no executor that takes orders, for {ms} ms"},
});

// Of states that hold for all orders of their time.
constexpr auto kStateWords = std::to_array<Words>({
    {kSupervisorNote, "{note}"},
    {"peer_unreachable", "cannot reach {peer}"},
    {"peer_back", "reaches {peer} again, after {down_ms} ms"},
    {"breaker_opened", "spares {peer} for a while: {failures} of its last {calls} calls failed"},
    {"breaker_closed", "asks {peer} again, after {open_ms} ms and {refused} calls not made"},
    {"database_lost", "cannot reach the database: {error}"},
    {"database_back", "reaches the database again, after {down_ms} ms"},
    {"pool_exhausted", "waits for one of its {connections} database connections"},
    {"participant_paused", "cannot reach {participant}: the orders that need it wait"},
    {"participant_back", "asks {participant} again, after {paused_ms} ms"},
    {"leading", "is ready to carry orders out"},
    {"leadership_ended", "is no longer the leader, after {led_ms} ms"},
    {"executor_leader_changed", "follows another leading executor: {to}"},
    {"disk_on_reserve", "takes no new orders, its disk is nearly full"},
    {"disk_has_room", "takes new orders again, its disk has room"},
    {"started", "was started"},
    {"stopping", "was told to stop"},
});

// Of clock events, by "service event" or by the event alone. Empty: nothing for a person.
constexpr auto kClockWords = std::to_array<Words>({
    {"received", "took the order in, to have it checked"},
    {"billing checked", "checked the billing address"},
    {"send CheckBilling reply", "checked the billing address"},
    {"send CheckCard reply", "checked the card's number and date"},
    {"scored", "judged the risk of fraud"},
    {"send ScoreOrder reply", "judged the risk of fraud"},
    {"send Tokenise reply", "asked the bank about the card"},
    {"send Suggest reply", "found other books to suggest"},
    {"submitting", "found the order good and handed it to the executor"},
    {"in_review", "put the order aside: a person decides"},
    {"rejected", "turned the order down; nothing was charged"},
    {"orchestrator accepted", "told the shopper that the order is accepted"},
    {"executor accepted", "has the order on disk: it will be carried out, whatever dies"},
    {"executing", "began with it"},
    {"inventory prepared", "set the books aside"},
    {"inventory refused", "has not enough of the books"},
    {"inventory committed", "took the books off the stock"},
    {"inventory aborted", "put the books back"},
    {"payment prepared", "had the bank set the money aside"},
    {"payment refused", "was refused the money by the bank"},
    {"payment committed", "had the bank transfer the money"},
    {"payment capture_refused", "was refused the transfer by the bank"},
    {"payment aborted", "gave the payment up: no money stays set aside"},
    {"preparing", ""},
    {"committing", ""},
    {"aborting", ""},
    {"decide COMMIT", "decided: both have promised, so the order is carried out"},
    {"decide ABORT", "decided: the order is given up"},
    {"completed", "completed the order"},
    {"failed", "ended the order as failed; nothing was charged"},
    {"canceled", "canceled the order"},
    {"needs_attention", "stopped: a person must decide"},
});

// What gRPC says when nobody answered. The rest of such a text is for programmers.
constexpr auto kErrorWords = std::to_array<Words>({
    {"DEADLINE_EXCEEDED: Deadline Exceeded", "no answer in time"},
    {"UNAVAILABLE: failed to connect to all addresses", "nobody listens there"},
});

template <size_t kSize>
const Words* words_in(const std::array<Words, kSize>& table, std::string_view name) {
  for (const Words& words : table) {
    if (words.name == name) return &words;
  }
  return nullptr;
}

std::string plain(std::string value) {
  for (const Words& error : kErrorWords) {
    if (const size_t at = value.find(error.name); at != std::string::npos)
      value.replace(at, std::string::npos, error.text);
  }
  return value;
}

std::string fill_in(std::string_view text, const LogLine& line) {
  std::string result;
  while (!text.empty()) {
    const size_t open = text.find('{');
    result += text.substr(0, open);
    if (open == std::string_view::npos) break;
    const size_t close = text.find('}', open);
    const std::string value =
        plain(line.field(std::string(text.substr(open + 1, close - open - 1))));
    result += value.empty() ? "?" : value;
    text.remove_prefix(close + 1);
  }
  return result;
}

}  // namespace

std::string service_of(const std::string& host) {
  std::string service = host.substr(0, host.find_first_of(".#"));
  // Others that are alone have no number.
  if (service == "executor-1" || service == "orchestrator-1") service.resize(service.size() - 2);
  return service;
}

bool is_state_of_platform(std::string_view event) {
  return words_in(kStateWords, event) != nullptr;
}

std::map<std::string, std::string> log_message_templates() {
  std::map<std::string, std::string> templates;
  for (const Words& words : kLogWords) templates.emplace(words.name, words.text);
  for (const Words& words : kStateWords) templates.emplace(words.name, words.text);
  return templates;
}

std::string words_of(const LogLine& line) {
  std::string text;
  const Words* words = words_in(kLogWords, line.event);
  if (words == nullptr) words = words_in(kStateWords, line.event);
  if (words != nullptr) {
    text = fill_in(words->text, line);
  } else {
    text = spoken(line.event);
    for (const auto& [name, value] : line.fields()) {
      if (name != "order_id" && name != "more") text += ", " + spoken(name) + " " + value;
    }
  }
  if (const std::string more = line.field("more"); !more.empty())
    text += " (and " + more + " more like this)";
  std::ranges::replace(text, '\n', ' ');
  return text;
}

bool tells_of_trouble(const ClockEvent& event) {
  return event.text.find(" failed") != std::string::npos || event.text.ends_with(" spared");
}

std::string words_of(const ClockEvent& event) {
  const std::string& text = event.text;
  if (const size_t failed = text.find(" failed"); failed != std::string::npos)
    return "got no answer to " + text.substr(0, failed);
  if (text.ends_with(" spared"))
    return "did not ask for " + text.substr(0, text.size() - std::string_view(" spared").size()) +
           ": who would answer is being spared";
  std::string service = service_of(event.host);
  service = service.substr(0, service.find('-'));  // "orchestrator-2" does what others do
  const Words* words = words_in(kClockWords, service + " " + text);
  if (words == nullptr) words = words_in(kClockWords, text);
  if (words != nullptr) return std::string(words->text);
  // Calls beside those above are housekeeping.
  const bool call = text.starts_with("send ") || text.starts_with("recv ");
  return call || text.ends_with(" reply without clock") ? "" : spoken(text);
}

}  // namespace bookstore::cli
