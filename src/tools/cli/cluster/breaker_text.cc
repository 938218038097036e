#include "cli/cluster/breaker_text.h"

#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "cli/demo/shop_client.h"
#include "json/json.h"

namespace bookstore::cli {
namespace {

bool is_true(const json::Value& breaker, const char* name) {
  const json::Value* const value = breaker.as_object().if_contains(name);
  return value != nullptr && *value == true;
}

std::string count_at(const json::Value& breaker, const char* name) {
  const json::Value* const value = breaker.as_object().if_contains(name);
  return value == nullptr ? "" : json::write(*value);
}

// Shows the effect next to the state, because "open" is easily misread as "allows calls".
terminal::Cell state_cell(const std::string& state) {
  if (state == "closed") return {"closed (calls allowed)", terminal::Colour::kGreen};
  if (state == "half_open") return {"half_open (probing)", terminal::Colour::kYellow};
  if (state == "observing") return {"observing (calls always allowed)", terminal::Colour::kYellow};
  return {state + " (calls blocked)", terminal::Colour::kRed};
}

std::string last_trip(const json::Value& breaker) {
  std::string trip;
  for (const json::Value& change : breaker.at("changes").as_array()) {
    if (text_at(change, "/state") != "open") continue;
    // Escapes the peer's error text, which could contain terminal control sequences.
    const std::string error = absl::Utf8SafeCEscape(text_at(change, "/last_error"));
    trip = absl::StrCat(count_at(change, "failures"), " of ", count_at(change, "calls"),
                        " calls failed and ", count_at(change, "slow"), " were slow",
                        error.empty() ? "" : " (" + error + ")", "; ");
  }
  return trip;
}

// Reports calls that started before the override. They can still charge a card, so an operator who
// pauses payments must see them.
std::string in_flight_warning(const json::Value& breaker) {
  if (text_at(breaker, "/traffic_class") != "execution") return "";
  const std::string calls = count_at(breaker, "in_flight");
  return calls.empty() || calls == "0" ? "" : "; earlier calls still in flight: " + calls;
}

}  // namespace

std::string breaker_name(const json::Value& breaker) {
  return text_at(breaker, "/target") + "/" + text_at(breaker, "/traffic_class");
}

std::vector<std::string> breaker_header() {
  return {"breaker", "address", "state", "since", "calls", "failed", "slow"};
}

std::vector<terminal::Cell> breaker_row(const json::Value& breaker) {
  return {{breaker_name(breaker)},
          {text_at(breaker, "/address")},
          state_cell(text_at(breaker, "/state")),
          {text_at(breaker, "/since")},
          {count_at(breaker, "calls")},
          {count_at(breaker, "failures")},
          {count_at(breaker, "slow")}};
}

std::string breaker_explanation(const json::Value& breaker) {
  const std::string state = text_at(breaker, "/state");
  const std::string name = breaker_name(breaker);
  if (const std::string mode = text_at(breaker, "/override/mode"); !mode.empty()) {
    const std::string actor = absl::Utf8SafeCEscape(absl::StrCat(
        text_at(breaker, "/override/by"), " (", text_at(breaker, "/override/reason"), ")"));
    return absl::StrCat(name, ": overridden by ", actor,
                        mode == state ? "" : ", not yet confirmed by the executor leader",
                        mode == "forced_open" ? in_flight_warning(breaker) : "",
                        "; persists across restarts until './bookstore breakers release ", name,
                        "'");
  }
  if (state == "closed") {
    const std::string failures = count_at(breaker, "failures");
    if (failures == "0" || failures != count_at(breaker, "calls")) return "";
    return absl::StrCat(
        name, " at ", text_at(breaker, "/address"),
        ": all recent calls failed, but too few to open it; see './bookstore cluster why'");
  }
  if (state == "open" || state == "half_open") {
    return absl::StrCat(name, " at ", text_at(breaker, "/address"), ": ", last_trip(breaker),
                        "it closes automatically when probe calls succeed");
  }
  if (is_true(breaker, "by_operator"))
    return name + ": released, but not yet confirmed by the executor leader";
  return name + ": set by `mode` in the failure policy file; edit the file to change it";
}

}  // namespace bookstore::cli
