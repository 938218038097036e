#include "cli/orders/order_text.h"

#include <cstdio>
#include <cstdlib>
#include <utility>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "base/text/utf8.h"
#include "json/json.h"
#include "money/money.h"
#include "terminal/local_time.h"

namespace bookstore::cli {
namespace {

// Returns the value at a JSON pointer, or nullptr if it is missing or null.
const json::Value* at(const json::Value& value, const char* pointer) {
  boost::system::error_code missing;
  const json::Value* found = value.find_pointer(pointer, missing);
  return found == nullptr || found->is_null() ? nullptr : found;
}

// Replaces each control character (C0, DEL and C1) with '?'.
std::string printable(std::string_view text) {
  std::string result;
  while (!text.empty()) {
    const base::utf8::CodePoint next = base::utf8::decode_first(text);
    const bool control = next.value < 0x20 || (next.value >= 0x7f && next.value < 0xa0);
    result += control ? "?" : text.substr(0, next.size);
    text.remove_prefix(next.size);
  }
  return result;
}

// Formats strings without quotes, arrays as comma-separated lists and other values as JSON.
std::string text_of(const json::Value* value) {
  if (value == nullptr) return "";
  if (value->is_string()) return printable(value->get_string());
  if (!value->is_array()) return json::write(*value);
  std::string text;
  for (const json::Value& element : value->get_array())
    text += (text.empty() ? "" : ", ") + text_of(&element);
  return text;
}

// Formats an address on one line, omitting empty fields.
std::string address_of(const json::Value* address) {
  std::string text;
  for (const char* line :
       {"/name", "/line1", "/line2", "/postal_code", "/city", "/region", "/country"}) {
    const std::string shown = address == nullptr ? "" : text_of(at(*address, line));
    if (!shown.empty()) text += (text.empty() ? "" : ", ") + shown;
  }
  return text;
}

std::string money_of(const json::Value* money) {
  if (money == nullptr) return "";
  const json::Value* minor = at(*money, "/minor");
  if (minor == nullptr || !minor->is_int64()) return "";
  const std::string currency = text_of(at(*money, "/currency"));
  return money::format_amount({currency, minor->get_int64()}) + " " + currency;
}

// Returns a text such as "0.62 EUR at 7%, 0.19 EUR at 19% (DE, included)".
std::string taxes_of(const json::Value& order) {
  const json::Value* taxes = at(order, "/totals/taxes");
  if (taxes == nullptr || !taxes->is_array()) return "";
  std::string text;
  for (const json::Value& tax : taxes->get_array()) {
    const json::Value* rate = at(tax, "/rate_basis_points");
    if (rate == nullptr || !rate->is_number()) continue;
    absl::StrAppend(&text, text.empty() ? "" : ", ", money_of(at(tax, "/tax")), " at ",
                    rate->to_number<double>() / 100, "%");
  }
  const json::Value* included = at(order, "/totals/tax_included");
  return text + " (" + text_of(at(order, "/totals/tax_country")) +
         (included != nullptr && *included == true ? ", included)" : ", added)");
}

std::string number_of(const json::Value* number) {
  if (number == nullptr || !number->is_number()) return "";
  char text[32];
  std::snprintf(text, sizeof text, "%.2f", number->to_number<double>());
  return text;
}

// Truncates a timestamp to whole seconds.
std::string time_of(const json::Value* time) {
  std::string text = text_of(time);
  if (const size_t dot = text.find('.'); dot != std::string::npos) text = text.substr(0, dot) + "Z";
  return text;
}

// Formats the difference of two timestamps such as "2026-12-20T06:36:02.080Z" as "3 s later".
// Returns "" if either is missing.
std::string format_elapsed(const json::Value* from, const json::Value* until) {
  const auto moment = [](const json::Value* time) {
    auto at_ms = terminal::parse_local_time(time_of(time));
    const std::string text = text_of(time);
    const size_t dot = text.find('.');
    if (int ms = 0; at_ms && dot != text.npos && absl::SimpleAtoi(text.substr(dot + 1, 3), &ms))
      *at_ms += ms;
    return at_ms;
  };
  const auto from_ms = moment(from), until_ms = moment(until);
  if (!from_ms || !until_ms) return "";
  return terminal::format_duration(*until_ms - *from_ms) + " later";
}

// Describes what `orders resolve` would do. Returns "" if it does not apply.
std::string remedy_of(const json::Value& order) {
  const std::string discrepancy = text_of(at(order, "/operator/payment_discrepancy"));
  if (discrepancy == "capture_differs")
    return "completes the order, refunds an excess capture and writes off a shortfall";
  if (discrepancy == "unsold_capture") return "refunds the capture of this unsold order";
  return discrepancy.empty() ? "" : "ends the order and leaves the hold to expire";
}

std::string resolution_of(const json::Value* resolution) {
  if (resolution == nullptr) return "";
  return "captured " + money_of(at(*resolution, "/captured")) + ", refunded " +
         money_of(at(*resolution, "/refunded")) + ", written off " +
         money_of(at(*resolution, "/written_off"));
}

// Describes what the order is waiting for and what an operator can do. Returns "" if it is not
// waiting.
std::string waiting_message(const json::Value& order, const std::string& state) {
  const std::string id = text_of(at(order, "/id"));
  if (state == "in_review")
    return "Awaiting manual review until " + time_of(at(order, "/operator/review/decide_until")) +
           ": ./bookstore orders review " + id + " --approve (or --decline).";
  if (const std::string remedy = remedy_of(order); !remedy.empty())
    return "Operator action required: ./bookstore orders resolve " + id + " " + remedy + ".";
  if (state == "needs_attention")
    return "Operator action required: ./bookstore orders show " + id + " lists the options.";
  const std::string waits_for = text_of(at(order, "/operator/executor/waits_for"));
  for (const std::string participant : {"inventory", "payment"}) {
    const json::Value* const paused =
        at(order, ("/operator/executor/" + participant + "_paused").c_str());
    if (paused != nullptr && *paused == true && (state == "accepted" || state == "executing"))
      return "Orders are waiting for " + participant +
             ", which is unavailable or has its breaker forced open; see ./bookstore cluster why.";
  }
  if (waits_for.empty()) return "";
  return "Waiting for " + waits_for + " since " + time_of(at(order, "/operator/executor/since")) +
         "; retrying automatically.";
}

// Formats a scoring as "model m1: 0.02, review (forced by card_velocity); amount 1.20, night 0.31".
std::string scoring_of(const json::Value* scoring) {
  if (scoring == nullptr) return "";
  std::string text = text_of(at(*scoring, "/scorer")) + " " + text_of(at(*scoring, "/version")) +
                     ": " + number_of(at(*scoring, "/score")) + ", " +
                     text_of(at(*scoring, "/verdict"));
  if (const std::string codes = text_of(at(*scoring, "/forced_by")); !codes.empty())
    text += " (forced by " + codes + ")";
  const json::Value* contributions = at(*scoring, "/contributions");
  if (contributions == nullptr || !contributions->is_array()) return text;
  const char* separator = "; ";
  for (const json::Value& contribution : contributions->get_array()) {
    text += std::exchange(separator, ", ") + text_of(at(contribution, "/code")) + " " +
            number_of(at(contribution, "/weight"));
  }
  return text;
}

std::string label_of(const json::Value* label) {
  if (label == nullptr) return "";
  return text_of(at(*label, "/label")) + " (" + text_of(at(*label, "/source")) + "), known since " +
         time_of(at(*label, "/known_at"));
}

terminal::Colour colour_of(const std::string& state) {
  if (state == "completed") return terminal::Colour::kGreen;
  if (state == "in_review" || state == "needs_attention") return terminal::Colour::kYellow;
  if (state == "failed" || state == "rejected" || state == "canceled")
    return terminal::Colour::kRed;
  return terminal::Colour::kPlain;
}

}  // namespace

std::string humanise(std::string code) {
  for (char& c : code) c = c == '_' ? ' ' : c;
  return code;
}

std::string field_text(const json::Value& value, const char* pointer) {
  return text_of(at(value, pointer));
}

std::string field_time(const json::Value& value, const char* pointer) {
  return time_of(at(value, pointer));
}

std::string field_local_time(const json::Value& value, const char* pointer) {
  const auto time_ms = terminal::parse_local_time(field_time(value, pointer));
  return time_ms ? terminal::format_local_time(*time_ms) : field_text(value, pointer);
}

int64_t field_number(const json::Value& value, const char* pointer) {
  const json::Value* const found = at(value, pointer);
  boost::system::error_code not_a_number;
  return found == nullptr ? 0 : found->to_number<int64_t>(not_a_number);
}

const json::Array& field_list(const json::Value& value, const char* pointer) {
  static const json::Array empty;
  const json::Value* const found = at(value, pointer);
  return found != nullptr && found->is_array() ? found->get_array() : empty;
}

std::vector<std::string> field_texts(const json::Value& value, const char* pointer) {
  std::vector<std::string> texts;
  for (const json::Value& element : field_list(value, pointer)) texts.push_back(text_of(&element));
  return texts;
}

terminal::Cell field_or_damage(const json::Value& item, const char* pointer) {
  const std::string damage = field_text(item, "/damage");
  if (damage.empty()) return {field_text(item, pointer)};
  return {"damaged: " + damage, terminal::Colour::kRed};
}

std::vector<std::string> order_list_header() {
  return {"order", "state", "since", "total", "customer", "fraud", "details"};
}

std::vector<terminal::Cell> order_list_row(const json::Value& listed) {
  const std::string state = text_of(at(listed, "/status"));
  const std::string until = time_of(at(listed, "/decide_until"));
  const std::string details =
      state == "in_review" ? "review by " + until : text_of(at(listed, "/reason"));
  const std::string damage = text_of(at(listed, "/damage"));
  return {{text_of(at(listed, "/id"))},
          {state, colour_of(state)},
          {time_of(at(listed, "/updated_at"))},
          {money_of(at(listed, "/total"))},
          {text_of(at(listed, "/customer_name"))},
          {number_of(at(listed, "/fraud_score"))},
          {damage.empty() ? details : damage}};
}

std::vector<std::vector<terminal::Cell>> order_rows(const json::Value& order) {
  std::vector<std::vector<terminal::Cell>> rows;
  const auto add = [&rows](const char* field, const std::string& value,
                           terminal::Colour colour = terminal::Colour::kPlain) {
    if (!value.empty()) rows.push_back({{field, terminal::Colour::kDim}, {value, colour}});
  };
  const std::string state = text_of(at(order, "/status"));
  add("order", text_of(at(order, "/id")), terminal::Colour::kBold);
  add("state", state, colour_of(state));
  add("reason", text_of(at(order, "/reason")));
  add("revision", text_of(at(order, "/version")));
  add("created", time_of(at(order, "/created_at")));
  add("updated", time_of(at(order, "/updated_at")));
  if (at(order, "/totals/tax") != nullptr) {
    add("items", money_of(at(order, "/totals/items")));
    if (const json::Value* voucher = at(order, "/voucher"))
      add("discount",
          money_of(at(order, "/totals/discount")) + " (voucher " + text_of(voucher) + ")");
    add("delivery", money_of(at(order, "/totals/delivery")) + " (" +
                        text_of(at(order, "/delivery_days/min")) + " to " +
                        text_of(at(order, "/delivery_days/max")) + " working days)");
    add("tax", taxes_of(order));
  }
  add("total", money_of(at(order, "/totals/grand")));
  add("payment", text_of(at(order, "/payment/status")));
  add("resolution", resolution_of(at(order, "/operator/payment_resolution")));
  add("card", text_of(at(order, "/payment/brand")) + " " + text_of(at(order, "/payment/last4")));
  add("shipping", text_of(at(order, "/shipping_class")));
  const std::string email = text_of(at(order, "/operator/customer/email"));
  if (!email.empty())
    add("customer", text_of(at(order, "/operator/customer/name")) + " <" + email + ">");
  add("anonymised", time_of(at(order, "/operator/anonymised_at")));
  add("billing address", address_of(at(order, "/operator/billing_address")));
  add("shipping address", address_of(at(order, "/operator/shipping_address")));
  const std::string verdict = text_of(at(order, "/operator/fraud/verdict"));
  add("fraud", verdict);
  add("fraud score", number_of(at(order, "/operator/fraud/score")));
  add(verdict == "approve" ? "fraud signals" : "fraud reasons",
      text_of(at(order, "/operator/fraud/reasons")));
  add("fraud contributions", scoring_of(at(order, "/operator/fraud/assessment/active")));
  add("shadow contributions", scoring_of(at(order, "/operator/fraud/assessment/shadow")));
  add("fraud label", label_of(at(order, "/operator/fraud/label")));
  add("fraud details", text_of(at(order, "/operator/fraud/error")), terminal::Colour::kRed);
  add("policies", text_of(at(order, "/operator/policies")));
  add("degraded", text_of(at(order, "/degraded")));
  add("policy reason", text_of(at(order, "/operator/policy_reason")));
  add("review by", state == "in_review" ? time_of(at(order, "/operator/review/decide_until")) : "");
  add("decided by", text_of(at(order, "/operator/review/decided_by")));
  add("decided at", time_of(at(order, "/operator/review/decided_at")));
  add("note", text_of(at(order, "/operator/review/note")));
  // After the checks, `attempt` also increases without any failure, when the order is submitted.
  const std::string checked_attempt = text_of(at(order, "/operator/checked_attempt"));
  add("attempt",
      checked_attempt.empty() ? text_of(at(order, "/operator/attempt")) : checked_attempt);
  add("executor", text_of(at(order, "/operator/executor/state")));
  add("executor reason", text_of(at(order, "/operator/executor/reason")));
  add("executor error", text_of(at(order, "/operator/executor/error")), terminal::Colour::kRed);
  add("decision", text_of(at(order, "/operator/executor/decision")));
  add("waiting for", text_of(at(order, "/operator/executor/waits_for")));
  add("executor attempts", text_of(at(order, "/operator/executor/tries")));
  add("actions", text_of(at(order, "/operator/actions")), terminal::Colour::kCyan);
  add("resolve", remedy_of(order), terminal::Colour::kCyan);
  return rows;
}

std::vector<std::string> order_summary(const json::Value& order) {
  const std::string state = text_of(at(order, "/status"));
  const std::string reason = humanise(text_of(at(order, "/reason")));
  const bool bad_end = colour_of(state) == terminal::Colour::kRed;
  const bool ended = bad_end || colour_of(state) == terminal::Colour::kGreen;
  const std::string verb = state == "failed" ? " " : bad_end ? " was " : " is ";
  std::vector<std::string> messages{text_of(at(order, "/id")) + verb + humanise(state) +
                                    (reason.empty() ? "" : ": " + reason) + "."};
  const std::string end =
      ended ? format_elapsed(at(order, "/created_at"), at(order, "/updated_at")) : "";
  messages.push_back("Created at " + time_of(at(order, "/created_at")) +
                     (end.empty() ? "" : " and ended " + end) + ".");
  if (at(order, "/totals/tax") != nullptr) {
    messages.push_back("The total is " + money_of(at(order, "/totals/grand")) + ": items " +
                       money_of(at(order, "/totals/items")) + ", discount " +
                       money_of(at(order, "/totals/discount")) + ", delivery " +
                       money_of(at(order, "/totals/delivery")) + ", tax " + taxes_of(order) + ".");
  }
  const std::string verdict = text_of(at(order, "/operator/fraud/verdict"));
  const std::string reasons = text_of(at(order, "/operator/fraud/reasons"));
  if (verdict != "approve" && !reasons.empty()) {
    messages.push_back("The fraud verdict is " + verdict + " because of " + reasons +
                       "; the score is " + number_of(at(order, "/operator/fraud/score")) + ".");
  }
  if (const std::string waiting = waiting_message(order, state); !waiting.empty())
    messages.push_back(waiting);
  if (const std::string policies = text_of(at(order, "/operator/policies")); !policies.empty()) {
    const std::string why = text_of(at(order, "/operator/policy_reason"));
    messages.push_back("Fallback applied because a service was unavailable: " + policies +
                       (why.empty() ? "" : " (" + why + ")") + ".");
  }
  return messages;
}

std::vector<std::string> order_lines_header() {
  return {"book", "title", "quantity", "price", "total"};
}

std::vector<std::vector<terminal::Cell>> order_lines(const json::Value& order) {
  std::vector<std::vector<terminal::Cell>> rows;
  const json::Value* lines = at(order, "/lines");
  if (lines == nullptr || !lines->is_array()) return rows;
  for (const json::Value& line : lines->get_array()) {
    std::string title = text_of(at(line, "/title"));
    for (const char* detail : {"/offer/binding", "/condition", "/offer/isbn13"})
      if (const json::Value* value = at(line, detail)) title += " · " + text_of(value);
    rows.push_back({{text_of(at(line, "/book_id"))},
                    {title},
                    {text_of(at(line, "/quantity"))},
                    {money_of(at(line, "/unit_price"))},
                    {money_of(at(line, "/total"))}});
  }
  return rows;
}

std::string problem_message(const json::Value& problem) {
  std::string message = text_of(at(problem, "/title"));
  if (const json::Value* detail = at(problem, "/detail")) message += ": " + text_of(detail);
  if (const json::Value* errors = at(problem, "/errors");
      errors != nullptr && errors->is_array() && at(problem, "/detail") == nullptr) {
    for (const json::Value& error : errors->get_array())
      message += "; " + text_of(at(error, "/pointer")) + ": " + text_of(at(error, "/detail"));
  }
  return message + " (" + text_of(at(problem, "/code")) + ")";
}

}  // namespace bookstore::cli
