#include <algorithm>
#include <chrono>
#include <cstdio>
#include <set>
#include <span>
#include <thread>

#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "base/status.h"
#include "cli/commands.h"
#include "cli/demo/shop_client.h"
#include "cli/orders/order_text.h"
#include "http/message.h"
#include "json/json.h"
#include "terminal/console.h"

namespace bookstore::cli {
namespace {

constexpr base::DurationMs kPropagationTimeoutMs =
    2'000;  // orchestrators poll the overrides twice a second
constexpr std::chrono::milliseconds kPollInterval{50};

struct Orchestrators {
  std::vector<AdminClient> responding;
  bool all = true;
};

bool is_true(const json::Value& breaker, const char* name) {
  const json::Value* const value =
      breaker.is_object() ? breaker.get_object().if_contains(name) : nullptr;
  return value != nullptr && *value == true;
}

std::string count_at(const json::Value& breaker, const char* name) {
  const json::Value* const value =
      breaker.is_object() ? breaker.get_object().if_contains(name) : nullptr;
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
  for (const json::Value& change : field_list(breaker, "/changes")) {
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

// Returns the name used on the command line: the called service and the traffic class (kind of
// call), e.g. "fraud/checkout".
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

// Explains an abnormal state and how it will end. Returns "" for a healthy breaker.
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

// Opens a client for each orchestrator and prints an error for each that does not respond.
absl::StatusOr<Orchestrators> open_orchestrators(const Shop& shop) {
  BOOKSTORE_ASSIGN_OR_RETURN(auto clients, shop.orchestrators());
  Orchestrators found;
  for (AdminClient& client : clients) {
    if (clients.size() == 1 || client.is_responding()) {
      found.responding.push_back(std::move(client));
    } else {
      found.all = false;
      terminal::fail("orchestrator " + client.address() + " is not responding");
    }
  }
  return found;
}

// Returns the override mode of `breaker`, or "automatic". `policy` is the body of /admin/v1/policy.
std::string override_mode(const std::string& breaker, const json::Value& policy) {
  for (const json::Value& forced : field_list(policy, "/forced")) {
    if (breaker_name(forced) == breaker) return text_at(forced, "/mode");
  }
  return "automatic";
}

bool wait_for_override(AdminClient& client, const std::string& breaker, const std::string& mode) {
  const base::SystemClock clock;
  const auto deadline = base::Deadline::after(clock, kPropagationTimeoutMs);
  for (; !deadline.passed(clock); std::this_thread::sleep_for(kPollInterval)) {
    const auto reply = client.get("/policy");
    if (reply.ok() && reply->ok() && override_mode(breaker, reply->body) == mode) return true;
  }
  return false;
}

// Returns kExitSuccess only if the requested mode is active, because scripts rely on exit code 0.
Outcome check_override_active(const std::string& breaker, const std::string& mode,
                              const AdminResponse& reply) {
  if (reply.status == 202) {
    return exit_error(
        kExitUnavailable,
        breaker +
            ": override stored but not yet active: the executor leader has not "
            "confirmed it, or earlier calls may still be in flight. Repeat the command "
            "to keep waiting; './bookstore cluster why' shows unresponsive services");
  }
  const std::string by_file =
      text_at(reply.body, ("/policy/calls/" + breaker + "/breaker/mode").c_str());
  if (mode != "automatic" || by_file.empty() || by_file == mode) return kExitSuccess;
  return exit_error(kExitFailure, breaker + " is still " + by_file +
                                      ", as set by `mode` in the failure policy file; "
                                      "'./bookstore status' shows its path");
}

void print_breakers(const json::Array& breakers) {
  terminal::Console console(stdout);
  std::vector<std::vector<terminal::Cell>> rows;
  std::set<std::string> explanations;
  for (const json::Value& breaker : breakers) {
    rows.push_back(breaker_row(breaker));
    explanations.insert(breaker_explanation(breaker));
  }
  explanations.erase("");
  console.table(breaker_header(), rows);
  for (const std::string& explanation : explanations) console.line(explanation);
}

// Prints the breaker named `only`, or all breakers if it is empty.
Outcome show_breakers(const Shop& shop, AdminClient& client, const std::string& only) {
  BOOKSTORE_ASSIGN_OR_RETURN(const json::Value page,
                             require_list(body_of(client.get("/breakers"))));
  json::Array breakers;
  for (const json::Value& breaker : page.at("items").as_array()) {
    if (only.empty() || breaker_name(breaker) == only) breakers.push_back(breaker);
  }
  if (shop.as_json) {
    print_json(json::Object{{"orchestrator", client.address()}, {"items", breakers}});
  } else if (breakers.empty()) {
    std::printf("%s is in automatic mode and has had no calls yet\n", only.c_str());
  } else {
    print_breakers(breakers);
  }
  return kExitSuccess;
}

// Lists the breakers of the orchestrator at --url, or of every orchestrator of the local platform,
// since each has its own breaker state.
Outcome breakers_list(const Shop& shop) {
  BOOKSTORE_ASSIGN_OR_RETURN(Orchestrators found, open_orchestrators(shop));
  int exit_code = found.all ? kExitSuccess : kExitUnavailable;
  for (AdminClient& client : found.responding) {
    if ((found.responding.size() > 1 || !found.all) && !shop.as_json)
      std::printf("orchestrator %s\n", client.address().c_str());
    exit_code = std::max(exit_code, show_breakers(shop, client, "").report());
  }
  return exit_code;
}

// Sets or removes an override, which applies to all orchestrators and persists across restarts.
// `breaker` is e.g. "fraud/checkout". `mode` is "forced_open" (block all calls), "observing" (allow
// all calls) or "automatic" (remove the override). Returns kExitSuccess only if the change is
// active; after kExitUnavailable it may be stored but not yet active.
Outcome breakers_set(const Shop& shop, const std::string& breaker, const std::string& mode,
                     const ActionNote& note) {
  const size_t slash = breaker.find('/');
  if (slash == std::string::npos || slash == 0 || slash + 1 == breaker.size())
    return exit_error(
        kExitUsage,
        "breaker name must be SERVICE/CLASS, e.g. fraud/checkout; see 'bookstore breakers'");
  const std::string path = "/breakers/" + http::percent_encode(breaker.substr(0, slash)) + "/" +
                           http::percent_encode(breaker.substr(slash + 1)) + "/" + mode;
  BOOKSTORE_ASSIGN_OR_RETURN(Orchestrators found, open_orchestrators(shop));
  if (found.responding.empty()) return kExitUnavailable;
  AdminClient& first = found.responding.front();  // any orchestrator stores the override for all
  const auto reply = first.post(path, note.request_body(), "");
  BOOKSTORE_RETURN_IF_ERROR(body_of(reply).status());
  for (AdminClient& other : std::span(found.responding).subspan(1)) {
    if (!wait_for_override(other, breaker, mode))
      return exit_error(
          kExitUnavailable,
          breaker + ": override stored, but not yet active on orchestrator " + other.address());
  }
  const int shown = show_breakers(shop, first, breaker).report();
  return std::max(shown, check_override_active(breaker, mode, *reply).report());
}

}  // namespace

void add_breakers(CommandLine& line) {
  auto& breaker = line.make<std::string>();
  auto& note = line.make<ActionNote>();
  CLI::App* const breakers = line.add("breakers", kUsesApi, breakers_list);
  const auto add = [&](const char* name, const std::string& mode, const char* summary) {
    CLI::App* const command = line.add(
        breakers, name, summary, kUsesApi,
        [&breaker, &note, mode](Shop& shop) { return breakers_set(shop, breaker, mode, note); });
    command
        ->add_option("breaker", breaker, "breaker name, e.g. fraud/checkout or payment/execution")
        ->required()
        ->type_name("SERVICE/CLASS");
    note.declare(*command, mode != "automatic");
    return command;
  };
  add("open", "forced_open", "Force a breaker open: block all calls");
  add("observe", "observing", "Put a breaker in observing mode: allow all calls");
  add("release", "automatic", "Remove a breaker override")->alias("close");
  line.add(breakers, "list", "List circuit breakers (default)", kUsesApi, breakers_list);
  breakers->footer(
      "Call counts cover the last ten seconds. CLASS is the traffic class: 'checkout' (a shopper\n"
      "is waiting), 'execution' (accepted orders), 'browse' (catalogue reads) or 'background'.\n"
      "Opening verification/checkout, payment/checkout or an executor breaker rejects all new\n"
      "orders. Opening an execution breaker pauses accepted orders. An override applies to the\n"
      "whole platform and persists across restarts until it is released.\n"
      "Exit code 3 means that the override may not be active yet; repeat the command.\n\n"
      "Example:\n"
      "  bookstore breakers open payment/execution --reason 'provider migration'");
}

}  // namespace bookstore::cli
