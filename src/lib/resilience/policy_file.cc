#include "resilience/policy_file.h"

#include <algorithm>
#include <optional>
#include <span>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "base/check.h"
#include "base/file.h"
#include "base/status.h"
#include "resilience/built_in_policy.h"

namespace bookstore::resilience {
namespace {

using Breaker = CircuitBreaker::Config;
using Mode = CircuitBreaker::Mode;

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
    {"probes", &Breaker::probes, 1, CircuitBreaker::kProbesMax},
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

absl::Status field_error(const std::string& pointer, const std::string& message) {
  return absl::InvalidArgumentError(absl::StrCat(pointer.empty() ? "/" : pointer, ": ", message));
}

// Reads one JSON object of the file. Members are removed as they are read, so that
// check_no_unknown_fields() can report the rest.
class Fields {
 public:
  static absl::StatusOr<Fields> of(const json::Value* value, std::string pointer) {
    if (value == nullptr) return field_error(pointer, "is missing");
    if (!value->is_object()) return field_error(pointer, "must be an object");
    return Fields(value->get_object(), std::move(pointer));
  }

  const json::Value* take(std::string_view name) {
    const auto found = std::find_if(unread_.begin(), unread_.end(),
                                    [name](const Member& member) { return member.first == name; });
    if (found == unread_.end()) return nullptr;
    const json::Value* value = found->second;
    unread_.erase(found);
    return value;
  }
  absl::StatusOr<Fields> object(std::string_view name) { return of(take(name), at(name)); }

  template <class T>
  absl::Status number(const Number<T>& field, T& into, bool required) {
    const json::Value* value = take(field.name);
    if (value == nullptr)
      return required ? field_error(at(field.name), "is missing") : absl::OkStatus();
    const bool is_integer = value->is_int64();
    if (!is_integer || value->get_int64() < field.min || value->get_int64() > field.max) {
      return field_error(at(field.name), absl::StrCat("must be a whole number from ", field.min,
                                                      " to ", field.max));
    }
    into.*field.value = value->get_int64();
    return absl::OkStatus();
  }
  template <class Enum>
  absl::Status choice(std::string_view name, std::span<const Choice> choices, Enum& into,
                      bool required) {
    const json::Value* value = take(name);
    if (value == nullptr && !required) return absl::OkStatus();
    std::vector<std::string> names;
    for (const Choice& choice : choices) {
      if (value != nullptr && value->is_string() &&
          std::string_view(value->get_string()) == choice.name) {
        into = static_cast<Enum>(choice.value);
        return absl::OkStatus();
      }
      names.emplace_back(choice.name);
    }
    return field_error(at(name), absl::StrCat("must be ", absl::StrJoin(names, " or ")));
  }
  absl::Status check_no_unknown_fields() const {
    if (unread_.empty()) return absl::OkStatus();
    return field_error(at(unread_.front().first), "is not a known field");
  }
  std::string at(std::string_view name) const { return pointer_ + "/" + std::string(name); }

 private:
  using Member = std::pair<std::string, const json::Value*>;

  Fields(const json::Object& object, std::string pointer) : pointer_(std::move(pointer)) {
    for (const auto& member : object)
      unread_.emplace_back(std::string(member.key().data(), member.key().size()), &member.value());
  }

  std::string pointer_;
  std::vector<Member> unread_;
};

absl::Status read_breaker(Fields fields, bool all, Breaker& breaker) {
  for (const auto& number : kBreakerNumbers)
    BOOKSTORE_RETURN_IF_ERROR(fields.number(number, breaker, all));
  BOOKSTORE_RETURN_IF_ERROR(fields.choice("mode", kModes, breaker.mode, all));
  if (breaker.open_max_ms < breaker.open_min_ms)
    return field_error(fields.at("open_max_ms"), "must not be below open_min_ms");
  return fields.check_no_unknown_fields();
}

// `call` must already hold the common breaker configuration, which the entry may override.
absl::Status read_call(const CallSpec& spec, Fields fields, CallPolicy& call,
                       FailurePolicy& policy) {
  for (const auto& number : kCallNumbers)
    BOOKSTORE_RETURN_IF_ERROR(fields.number(number, call, /*required=*/true));
  if (call.min_remaining_ms > call.deadline_ms)
    return field_error(fields.at("min_remaining_ms"), "must not be above deadline_ms");
  if (spec.traffic_class == TrafficClass::kCheckout &&
      call.min_remaining_ms > kCheckoutReserveMaxMs) {
    return field_error(fields.at("min_remaining_ms"),
                       absl::StrCat("must not be above ", kCheckoutReserveMaxMs,
                                    ": all calls of a checkout share its time"));
  }
  BOOKSTORE_RETURN_IF_ERROR(fields.number(kHedge, call, /*required=*/false));
  if (call.hedge_after_ms > 0 && !spec.may_hedge())
    return field_error(fields.at(kHedge.name),
                       "only suggestions for checkout and browse may be hedged");
  if (call.hedge_after_ms >= call.deadline_ms)
    return field_error(fields.at(kHedge.name), "must be below deadline_ms, or 0 for no hedge");
  if (const json::Value* own = fields.take("breaker"); own != nullptr) {
    BOOKSTORE_ASSIGN_OR_RETURN(Fields breaker, Fields::of(own, fields.at("breaker")));
    BOOKSTORE_RETURN_IF_ERROR(read_breaker(std::move(breaker), /*all=*/false, call.breaker));
  }
  if (spec.fallbacks.data() == kFraudFallbacks) {
    BOOKSTORE_RETURN_IF_ERROR(
        fields.choice("fallback", spec.fallbacks, policy.fraud_fallback, /*required=*/true));
    BOOKSTORE_RETURN_IF_ERROR(fields.number(kSmall, policy, /*required=*/true));
  } else if (!spec.fallbacks.empty()) {
    int only = 0;
    BOOKSTORE_RETURN_IF_ERROR(fields.choice("fallback", spec.fallbacks, only, /*required=*/true));
  }
  call.mandatory = spec.mandatory(policy);
  call.breaker.trips_when_slow = spec.optional(policy);
  return fields.check_no_unknown_fields();
}

absl::Status read_calls(Fields fields, FailurePolicy& policy) {
  std::optional<Fields> target;
  std::string_view name;
  for (const CallSpec& spec : call_specs()) {  // Entries of one target are adjacent.
    if (spec.target != name) {
      if (target) BOOKSTORE_RETURN_IF_ERROR(target->check_no_unknown_fields());
      name = spec.target;
      BOOKSTORE_ASSIGN_OR_RETURN(target, fields.object(name));
    }
    BOOKSTORE_ASSIGN_OR_RETURN(Fields call, target->object(to_text(spec.traffic_class)));
    CallPolicy& into = policy.calls[{std::string(name), spec.traffic_class}];
    into.breaker = policy.common_breaker;
    BOOKSTORE_RETURN_IF_ERROR(read_call(spec, std::move(call), into, policy));
  }
  // Refunds have a breaker of their own, but no entry in the file.
  policy.calls[{"payment", TrafficClass::kBackground}] =
      policy.calls.at({"payment", TrafficClass::kExecution});
  BOOKSTORE_RETURN_IF_ERROR(target->check_no_unknown_fields());
  return fields.check_no_unknown_fields();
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
  BOOKSTORE_ASSIGN_OR_RETURN(
      const json::Value document,
      json::parse(text, {.max_bytes = kFileBytesMax, .report_line_number = true}));
  BOOKSTORE_ASSIGN_OR_RETURN(Fields fields, Fields::of(&document, ""));
  FailurePolicy policy;
  const json::Value* name = fields.take("name");
  if (name == nullptr || !name->is_string() || name->get_string().empty() ||
      name->get_string().size() > kNameBytesMax) {
    return field_error("/name", "must be a string of 1 to 48 bytes");
  }
  policy.name = std::string(name->get_string().c_str());
  BOOKSTORE_ASSIGN_OR_RETURN(Fields breaker, fields.object("breaker"));
  BOOKSTORE_RETURN_IF_ERROR(read_breaker(std::move(breaker), /*all=*/true, policy.common_breaker));
  BOOKSTORE_ASSIGN_OR_RETURN(Fields calls, fields.object("calls"));
  BOOKSTORE_RETURN_IF_ERROR(read_calls(std::move(calls), policy));
  BOOKSTORE_RETURN_IF_ERROR(fields.check_no_unknown_fields());
  return policy;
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

}  // namespace bookstore::resilience
