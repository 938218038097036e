#include "cli/orders/event_descriptions.h"

#include <algorithm>
#include <array>

#include "causality/event_names.h"
#include "cli/orders/order_text.h"

namespace bookstore::cli {
namespace {

struct Description {
  std::string_view name;
  std::string_view text;
};

// Templates for log events. {field} is replaced by the value of that field.
constexpr auto kLogDescriptions = std::to_array<Description>({
    {"call_failed", "failed to call {method} on {peer}: {status}"},
    {"server_overloaded", "shed a {method} call, {queued} calls were waiting"},
    {"provider_timed_out", "has no result from the provider for '{step}': {error}; will retry"},
    {"provider_responded", "received the provider's result for '{step}'"},
    {"protocol_violation",
     "reported a protocol violation: {method} conflicts with the recorded outcome: {reason}"},
    {"payment_resolved", "resolved the payment"},
    {"order_needs_attention", "flagged the order for attention: {reason}"},
    {"operator_action", "handled an operator action by {by}: {action} ({reason}), {outcome}"},
    {"policy_applied", "applied the fallback '{policy}', because of {reason}"},
    {"order_taken_over", "took over the order from an unresponsive process (attempt {attempt})"},
    {"submit_unknown", "has no confirmation from the executor; will check"},
    {"no_leader_found", "found no executor leader for {ms} ms"},
});

// Templates for platform-wide events, which affect every order in flight at the time.
constexpr auto kPlatformDescriptions = std::to_array<Description>({
    {kSupervisorNote, "{note}"},
    {"peer_unreachable", "cannot reach {peer}"},
    {"peer_recovered", "reconnected to {peer} after {down_ms} ms"},
    {"breaker_opened",
     "opened the breaker for {peer}: {failures} of the last {calls} calls failed"},
    {"breaker_closed",
     "closed the breaker for {peer} after {open_ms} ms and {rejected} blocked calls"},
    {"database_lost", "cannot reach the database: {error}"},
    {"database_recovered", "reconnected to the database after {down_ms} ms"},
    {"pool_exhausted", "is waiting for one of its {connections} database connections"},
    {"participant_paused", "cannot reach {participant}: dependent orders are paused"},
    {"participant_resumed", "resumed calls to {participant} after {paused_ms} ms"},
    {"leadership_acquired", "is the leader and ready to execute orders"},
    {"leadership_ended", "is no longer the leader, after {led_ms} ms"},
    {"executor_leader_changed", "switched to a new executor leader: {to}"},
    {"checkout_closed", "closed checkout: {reason}"},
    {"checkout_reopened", "reopened checkout"},
    {"disk_space_low", "stopped accepting orders: disk is nearly full"},
    {"disk_space_recovered", "resumed accepting orders: disk space is available"},
    {"started", "started"},
    {"stopping", "is shutting down"},
});

// Descriptions of timeline events, keyed by "service event" or by the event alone. Events with an
// empty description are omitted.
constexpr auto kClockDescriptions = std::to_array<Description>({
    {"received", "received the order"},
    {"billing checked", "checked the billing address"},
    {"send CheckCard reply", "checked the card number and expiry date"},
    {"scored", "scored the fraud risk"},
    {"send Tokenise reply", "tokenised the card at the provider"},
    {"send Suggest reply", "computed book suggestions"},
    {"submitting", "validated the order and submitted it to the executor"},
    {"send RegisterPaymentMethod reply", "read the card's details from the provider"},
    {"awaiting_payment", "validated the order and began to authorise the card"},
    {"in_review", "held the order for manual review"},
    {"rejected", "rejected the order; nothing was charged"},
    {"orchestrator accepted", "confirmed the order to the shopper"},
    {"executor accepted", "stored the order durably in the Raft log"},
    {"executing", "started executing the order"},
    {"inventory prepared", "reserved the books"},
    {"inventory voted_no", "reported insufficient stock"},
    {"inventory committed", "recorded the books as sold"},
    {"inventory aborted", "released the reserved books"},
    {"payment authorised", "authorised the payment"},
    {"payment declined", "reported that the card was declined"},
    {"payment unavailable", "could not authorise the payment"},
    {"payment action_required", "was still waiting for the shopper's authentication"},
    {"payment pending", "had no result from the provider yet"},
    {"payment prepared", "authorised the payment"},
    {"payment voted_no", "could not authorise the payment"},
    {"payment committed", "captured the payment"},
    {"payment capture_declined", "could not capture the payment"},
    {"payment aborted", "aborted the payment; no authorisation remains"},
    {"preparing", ""},
    {"committing", ""},
    {"aborting", ""},
    {"decide COMMIT", "decided to commit: both participants are prepared"},
    {"decide ABORT", "decided to abort"},
    {"completed", "completed the order"},
    {"failed", "marked the order as failed; nothing was charged"},
    {"canceled", "canceled the order"},
    {"needs_attention", "flagged the order for attention"},
});

// Short forms of gRPC's errors for an unreachable peer. The details after them are dropped.
constexpr auto kErrorDescriptions = std::to_array<Description>({
    {"DEADLINE_EXCEEDED: Deadline Exceeded", "timed out"},
    {"UNAVAILABLE: failed to connect to all addresses", "cannot connect"},
});

template <size_t kSize>
const Description* find_description(const std::array<Description, kSize>& table,
                                    std::string_view name) {
  for (const Description& description : table) {
    if (description.name == name) return &description;
  }
  return nullptr;
}

std::string shorten_error(std::string value) {
  for (const Description& error : kErrorDescriptions) {
    if (const size_t at = value.find(error.name); at != std::string::npos)
      value.replace(at, std::string::npos, error.text);
  }
  return value;
}

std::string expand_template(std::string_view text, const LogLine& line) {
  std::string result;
  while (!text.empty()) {
    const size_t open = text.find('{');
    result += text.substr(0, open);
    if (open == std::string_view::npos) break;
    const size_t close = text.find('}', open);
    const std::string value =
        shorten_error(line.field(std::string(text.substr(open + 1, close - open - 1))));
    result += value.empty() ? "?" : value;
    text.remove_prefix(close + 1);
  }
  return result;
}

}  // namespace

std::string service_of(const std::string& host) {
  std::string service = host.substr(0, host.find_first_of(".#"));
  // Other services have no instance number when there is only one instance.
  if (service == "executor-1" || service == "orchestrator-1") service.resize(service.size() - 2);
  return service;
}

bool is_platform_event(std::string_view event) {
  return find_description(kPlatformDescriptions, event) != nullptr;
}

std::map<std::string, std::string> log_message_templates() {
  std::map<std::string, std::string> templates;
  for (const Description& description : kLogDescriptions)
    templates.emplace(description.name, description.text);
  for (const Description& description : kPlatformDescriptions)
    templates.emplace(description.name, description.text);
  return templates;
}

std::string describe(const LogLine& line) {
  std::string text;
  const Description* description = find_description(kLogDescriptions, line.event);
  if (description == nullptr) description = find_description(kPlatformDescriptions, line.event);
  if (description != nullptr) {
    text = expand_template(description->text, line);
  } else {
    text = humanise(line.event);
    for (const auto& [name, value] : line.fields()) {
      if (name != "order_id" && name != "suppressed") text += ", " + humanise(name) + " " + value;
    }
  }
  if (const std::string more = line.field("suppressed"); !more.empty())
    text += " (and " + more + " more like this)";
  std::ranges::replace(text, '\n', ' ');
  return text;
}

bool is_failed_call(const ClockEvent& event) {
  return event.text.find(" failed") != std::string::npos ||
         causality::split_peer(event.text).action.ends_with(" breaker_open");
}

std::string describe(const ClockEvent& event) {
  const auto [action, peer] = causality::split_peer(event.text);
  const std::string text(action);
  std::string on_peer;
  if (!peer.empty()) on_peer.append(" on ").append(peer);
  if (const size_t failed = text.find(" failed"); failed != std::string::npos)
    return "failed to call " + text.substr(0, failed) + on_peer;
  if (text.ends_with(" breaker_open"))
    return "skipped the call to " +
           text.substr(0, text.size() - std::string_view(" breaker_open").size()) + on_peer +
           ": the circuit breaker is open";
  std::string service = service_of(event.host);
  service = service.substr(0, service.find('-'));  // strips the instance number
  const Description* description = find_description(kClockDescriptions, service + " " + text);
  if (description == nullptr) description = find_description(kClockDescriptions, text);
  if (description != nullptr) return std::string(description->text);
  // Omits all other calls, which are bookkeeping.
  const bool call = text.starts_with("send ") || text.starts_with("recv ");
  return call || text.ends_with(" reply without clock") ? "" : humanise(text) + on_peer;
}

}  // namespace bookstore::cli
