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

// Everybody but electricians reads "open" the wrong way round.
terminal::Cell what_happens(const std::string& state) {
  if (state == "closed") return {"asked (closed)", terminal::Colour::kGreen};
  if (state == "half_open") return {"being tried (half_open)", terminal::Colour::kYellow};
  if (state == "observing") return {"always asked (observing)", terminal::Colour::kYellow};
  return {"not asked (" + state + ")", terminal::Colour::kRed};
}

std::string last_trip(const json::Value& breaker) {
  std::string trip;
  for (const json::Value& change : breaker.at("changes").as_array()) {
    if (text_at(change, "/state") != "open") continue;
    // A peer's words must not move the terminal's cursor.
    const std::string error = absl::Utf8SafeCEscape(text_at(change, "/last_error"));
    trip = absl::StrCat("of ", count_at(change, "calls"), " calls ", count_at(change, "failures"),
                        " failed and ", count_at(change, "slow"), " were slow",
                        error.empty() ? "" : " (" + error + ")", "; ");
  }
  return trip;
}

// Who holds payments back must not believe that no card can be charged any more.
std::string asked_before(const json::Value& breaker) {
  if (text_at(breaker, "/work") != "execution") return "";
  const std::string calls = count_at(breaker, "under_way");
  return calls.empty() || calls == "0" ? ""
                                       : "; calls from before that are still under way: " + calls;
}

}  // namespace

std::string breaker_name(const json::Value& breaker) {
  return text_at(breaker, "/target") + "/" + text_at(breaker, "/work");
}

std::vector<std::string> breaker_header() {
  return {"breaker", "at", "is", "since", "calls", "failed", "slow"};
}

std::vector<terminal::Cell> breaker_row(const json::Value& breaker) {
  return {{breaker_name(breaker)},
          {text_at(breaker, "/address")},
          what_happens(text_at(breaker, "/state")),
          {text_at(breaker, "/since")},
          {count_at(breaker, "calls")},
          {count_at(breaker, "failures")},
          {count_at(breaker, "slow")}};
}

std::string breaker_remark(const json::Value& breaker) {
  const std::string state = text_at(breaker, "/state");
  const std::string name = breaker_name(breaker);
  if (const std::string mode = text_at(breaker, "/said/mode"); !mode.empty()) {
    const std::string who = absl::Utf8SafeCEscape(absl::StrCat(
        text_at(breaker, "/said/by"), " said so (", text_at(breaker, "/said/reason"), ")"));
    return absl::StrCat(
        name, ": ", who, mode == state ? "" : ", and no executor that leads has confirmed it yet",
        mode == "forced_open" ? asked_before(breaker) : "",
        "; it holds, through restarts too, until './bookstore breakers release ", name, "'");
  }
  if (state == "closed") {
    const std::string failures = count_at(breaker, "failures");
    if (failures == "0" || failures != count_at(breaker, "calls")) return "";
    return absl::StrCat(
        name, " at ", text_at(breaker, "/address"),
        ": every call of late has failed, too few to open it; './bookstore cluster why' says more");
  }
  if (state == "open" || state == "half_open") {
    return absl::StrCat(name, " at ", text_at(breaker, "/address"), ": ", last_trip(breaker),
                        "it is asked again by itself once trial calls succeed");
  }
  if (is_true(breaker, "by_operator"))
    return name + ": it is released, and no executor that leads has confirmed that yet";
  return name + ": its `mode` in the failure policy's file says so, and it ends there";
}

}  // namespace bookstore::cli
