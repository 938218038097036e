#include "failure_policy/policy_file.h"

#include <algorithm>
#include <map>
#include <optional>
#include <span>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "base/check.h"
#include "base/file.h"
#include "base/status.h"
#include "json/field.h"

namespace bookstore::failure_policy {
namespace {

using Breaker = resilience::CircuitBreaker::Config;
using Mode = resilience::CircuitBreaker::Mode;

constexpr size_t kFileBytesMax = 64 * 1024;
constexpr size_t kNameBytesMax = 48;
// A checkout makes up to four sequential calls. With a larger reserve per call, the first call of a
// checkout that was queued might never start.
constexpr base::DurationMs kCheckoutReserveMaxMs = 250;

template <class T>
struct Number {
  const char* name;
  int64_t T::*value;
  int64_t min, max;
};

constexpr Number<Breaker> kBreakerNumbers[] = {
    {"window_ms", &Breaker::window_ms, 1'000, 600'000},
    {"calls_min", &Breaker::calls_min, 1, 1'000'000},
    {"failure_percent", &Breaker::failure_percent, 1, 100},
    {"slow_percent", &Breaker::slow_percent, 1, 100},
    {"slow_ms", &Breaker::slow_ms, 1, 60'000},
    {"open_min_ms", &Breaker::open_min_ms, 1, 60'000},
    {"open_max_ms", &Breaker::open_max_ms, 1, 600'000},
    {"probes", &Breaker::probes, 1, resilience::CircuitBreaker::kProbesMax},
};
constexpr Number<CallPolicy> kCallNumbers[] = {
    {"deadline_ms", &CallPolicy::deadline_ms, 10, 60'000},
    {"min_remaining_ms", &CallPolicy::min_remaining_ms, 0, 10'000},
    {"retries", &CallPolicy::retries, 0, 5},
    {"retry_percent", &CallPolicy::retry_percent, 0, 20},
};
constexpr Number<CallPolicy> kHedge{"hedge_after_ms", &CallPolicy::hedge_after_ms, 0, 60'000};
constexpr Number<FailurePolicy> kSmall{"small_minor", &FailurePolicy::small_order_max_minor, 0,
                                       int64_t{1} << 40};

struct Choice {
  std::string_view name;
  int value;
};
constexpr Choice kModes[] = {{"automatic", static_cast<int>(Mode::kAutomatic)},
                             {"forced_open", static_cast<int>(Mode::kForcedOpen)},
                             {"observing", static_cast<int>(Mode::kObserving)}};
constexpr Choice kFraudFallbacks[] = {
    {"accept_small", static_cast<int>(FraudFallback::kAcceptSmall)},
    {"review", static_cast<int>(FraudFallback::kReview)},
    {"refuse", static_cast<int>(FraudFallback::kRefuse)}};
// Where only one fallback is safe, the file must still state it, as documentation.
constexpr Choice kRefuse[] = {{"refuse", 0}};
constexpr Choice kContinue[] = {{"continue", 0}};
constexpr Choice kWait[] = {{"wait", 0}};

// A target and traffic class that the file must configure, with the fallbacks that it allows.
struct CallSpec {
  std::string_view target;
  TrafficClass traffic_class;
  std::span<const Choice> fallbacks;  // Empty if no order depends on the call.

  bool mandatory(const FailurePolicy& policy) const {
    return fallbacks.data() == kRefuse ||
           (fallbacks.data() == kFraudFallbacks && policy.fraud_fallback == FraudFallback::kRefuse);
  }
  // Returns true if a shopper waits for the call but can be served without it.
  bool optional(const FailurePolicy& policy) const {
    return traffic_class == TrafficClass::kBrowse ||
           (traffic_class == TrafficClass::kCheckout && !mandatory(policy));
  }
  // Only these calls are safe to run twice concurrently.
  bool may_hedge() const {
    return target == "suggestions" && traffic_class != TrafficClass::kBackground;
  }
};
const std::vector<CallSpec>& call_specs() {
  static const std::vector<CallSpec> kCallSpecs = {
      {"verification", TrafficClass::kCheckout, kRefuse},
      {"verification", TrafficClass::kBackground, {}},
      {"fraud", TrafficClass::kCheckout, kFraudFallbacks},
      {"fraud", TrafficClass::kBackground, {}},
      {"suggestions", TrafficClass::kCheckout, kContinue},
      {"suggestions", TrafficClass::kBrowse, {}},
      {"suggestions", TrafficClass::kBackground, {}},
      {"payment", TrafficClass::kCheckout, kRefuse},
      {"payment", TrafficClass::kExecution, kWait},
      {"inventory", TrafficClass::kExecution, kWait},
      {"executor", TrafficClass::kCheckout, kRefuse},
      {"executor", TrafficClass::kBackground, {}},
  };
  return kCallSpecs;
}

template <class T>
void read_number(json::Field& object, const Number<T>& number, T& into, bool required) {
  const json::Field field = object[number.name];
  if (required || field.present()) into.*number.value = field.integer(number.min, number.max);
}

int read_choice(const json::Field& field, std::span<const Choice> choices) {
  std::vector<std::string> names;
  for (const Choice& choice : choices) {
    if (field.value().is_string() && field.text() == choice.name) return choice.value;
    names.emplace_back(choice.name);
  }
  field.fail("must be " + absl::StrJoin(names, " or "));
  return choices.front().value;
}

void read_breaker(json::Field fields, bool all, Breaker& breaker) {
  for (const auto& number : kBreakerNumbers) read_number(fields, number, breaker, all);
  if (all || fields["mode"].present())
    breaker.mode = static_cast<Mode>(read_choice(fields["mode"], kModes));
  if (breaker.open_max_ms < breaker.open_min_ms)
    fields["open_max_ms"].fail("must not be below open_min_ms");
  fields.check_no_unknown_fields();
}

// `call` must already hold the common breaker configuration, which the entry may override.
void read_call(const CallSpec& spec, json::Field fields, CallPolicy& call, FailurePolicy& policy) {
  for (const auto& number : kCallNumbers) read_number(fields, number, call, /*required=*/true);
  if (call.min_remaining_ms > call.deadline_ms)
    fields["min_remaining_ms"].fail("must not be above deadline_ms");
  if (spec.traffic_class == TrafficClass::kCheckout &&
      call.min_remaining_ms > kCheckoutReserveMaxMs) {
    fields["min_remaining_ms"].fail(absl::StrCat("must not be above ", kCheckoutReserveMaxMs,
                                                 ": all calls of a checkout share its time"));
  }
  read_number(fields, kHedge, call, /*required=*/false);
  if (call.hedge_after_ms > 0 && !spec.may_hedge())
    fields[kHedge.name].fail("only suggestions for checkout and browse may be hedged");
  if (call.hedge_after_ms >= call.deadline_ms)
    fields[kHedge.name].fail("must be below deadline_ms, or 0 for no hedge");
  if (fields["breaker"].present()) read_breaker(fields["breaker"], /*all=*/false, call.breaker);
  if (spec.fallbacks.data() == kFraudFallbacks) {
    policy.fraud_fallback =
        static_cast<FraudFallback>(read_choice(fields["fallback"], spec.fallbacks));
    read_number(fields, kSmall, policy, /*required=*/true);
  } else if (!spec.fallbacks.empty()) {
    read_choice(fields["fallback"], spec.fallbacks);
  }
  call.mandatory = spec.mandatory(policy);
  call.breaker.trips_when_slow = spec.optional(policy);
  fields.check_no_unknown_fields();
}

void read_calls(json::Field fields, FailurePolicy& policy) {
  std::map<std::string_view, json::Field> targets;
  for (const CallSpec& spec : call_specs()) {
    json::Field& target = targets.try_emplace(spec.target, fields[spec.target]).first->second;
    CallPolicy& into = policy.calls[{std::string(spec.target), spec.traffic_class}];
    into.breaker = policy.common_breaker;
    read_call(spec, target[to_text(spec.traffic_class)], into, policy);
  }
  // Refunds have a breaker of their own, but no entry in the file.
  policy.calls[{"payment", TrafficClass::kBackground}] =
      policy.calls.at({"payment", TrafficClass::kExecution});
  for (const auto& [name, target] : targets) target.check_no_unknown_fields();
  fields.check_no_unknown_fields();
}

FailurePolicy read_policy(json::Field fields) {
  FailurePolicy policy;
  const std::string name = fields["name"].text();
  if (name.empty() || name.size() > kNameBytesMax)
    fields["name"].fail("must be a string of 1 to 48 bytes");
  policy.name = name.substr(0, name.find('\0'));
  read_breaker(fields["breaker"], /*all=*/true, policy.common_breaker);
  read_calls(fields["calls"], policy);
  fields.check_no_unknown_fields();
  return policy;
}

std::string_view name_of(std::span<const Choice> choices, int value) {
  const auto found = std::find_if(choices.begin(), choices.end(),
                                  [value](const Choice& choice) { return choice.value == value; });
  BOOKSTORE_CHECK(found != choices.end(), "choice ", value);
  return found->name;
}

template <class T>
void write_numbers(std::span<const Number<T>> numbers, const T& from, json::Object& to) {
  for (const Number<T>& number : numbers) to[number.name] = from.*number.value;
}

json::Object breaker_json(const Breaker& breaker) {
  json::Object object{{"mode", name_of(kModes, static_cast<int>(breaker.mode))}};
  write_numbers<Breaker>(kBreakerNumbers, breaker, object);
  return object;
}

}  // namespace

absl::StatusOr<FailurePolicy> parse_failure_policy(std::string_view text) {
  return json::read_fields(text, {.max_bytes = kFileBytesMax, .report_line_number = true},
                           read_policy);
}

absl::StatusOr<FailurePolicy> read_failure_policy(const std::filesystem::path& file) {
  const auto text = base::read_file(file);
  if (!text.ok()) return absl::InvalidArgumentError(text.status().message());
  auto policy = parse_failure_policy(*text);
  if (policy.ok()) return policy;
  return absl::InvalidArgumentError(
      absl::StrCat(file.string(), ": ", base::str(policy.status().message())));
}

const FailurePolicy& built_in_failure_policy() {
  static const FailurePolicy kPolicy = [] {
    auto policy = parse_failure_policy(built_in_policy_text());
    BOOKSTORE_CHECK(policy.ok(), base::describe(policy.status()));
    return *std::move(policy);
  }();
  return kPolicy;
}

std::string_view to_text(Mode mode) {
  return name_of(kModes, static_cast<int>(mode));
}

std::optional<Mode> mode_from_text(std::string_view text) {
  for (const Choice& choice : kModes) {
    if (choice.name == text) return static_cast<Mode>(choice.value);
  }
  return std::nullopt;
}

json::Object to_json(const FailurePolicy& policy) {
  json::Object calls;
  for (const CallSpec& spec : call_specs()) {
    const CallPolicy call = policy.for_target({std::string(spec.target), spec.traffic_class});
    json::Object object;
    if (spec.fallbacks.data() == kFraudFallbacks) {
      object["fallback"] = name_of(kFraudFallbacks, static_cast<int>(policy.fraud_fallback));
      object[kSmall.name] = policy.small_order_max_minor;
    } else if (!spec.fallbacks.empty()) {
      object["fallback"] = spec.fallbacks.front().name;
    }
    write_numbers<CallPolicy>(kCallNumbers, call, object);
    if (spec.may_hedge()) object[kHedge.name] = call.hedge_after_ms;
    object["breaker"] = breaker_json(call.breaker);
    json::Value& target = calls[spec.target];
    if (target.is_null()) target = json::Object();
    target.get_object()[to_text(spec.traffic_class)] = std::move(object);
  }
  return {{"name", policy.name},
          {"breaker", breaker_json(policy.common_breaker)},
          {"calls", std::move(calls)}};
}

}  // namespace bookstore::failure_policy
