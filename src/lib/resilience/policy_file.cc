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
// A checkout makes up to four sequential calls and has 1.3 s of its 2 s for them. With a larger
// reserve per call, the first call would never start.
constexpr base::DurationMs kCheckoutLeastMaxMs = 250;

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
    {"trials", &Breaker::trials, 1, CircuitBreaker::kTrialsMax},
};
constexpr Number<CallPolicy> kCallNumbers[] = {
    {"deadline_ms", &CallPolicy::deadline_ms, 10, 60'000},
    {"least_ms", &CallPolicy::least_ms, 0, 10'000},
    {"retries", &CallPolicy::retries, 0, 5},
    {"retry_percent", &CallPolicy::retry_percent, 0, 20},
};
constexpr Number<CallPolicy> kHedge{"hedge_after_ms", &CallPolicy::hedge_after_ms, 0, 60'000};
constexpr Number<FailurePolicy> kSmall{"small_minor", &FailurePolicy::small_minor, 0,
                                       int64_t{1} << 40};

struct Choice {
  std::string_view name;
  int value;
};
constexpr Choice kModes[] = {{"automatic", static_cast<int>(Mode::kAutomatic)},
                             {"forced_open", static_cast<int>(Mode::kForcedOpen)},
                             {"observing", static_cast<int>(Mode::kObserving)}};
constexpr Choice kWithoutFraud[] = {{"accept_small", static_cast<int>(WithoutFraud::kAcceptSmall)},
                                    {"review", static_cast<int>(WithoutFraud::kReview)},
                                    {"refuse", static_cast<int>(WithoutFraud::kRefuse)}};
// Where only one fallback is safe, the file must still state it, as documentation.
constexpr Choice kRefuse[] = {{"refuse", 0}};
constexpr Choice kGoOn[] = {{"go_on", 0}};
constexpr Choice kWait[] = {{"wait", 0}};

// A target and traffic class that the file must configure, with the fallbacks that it allows.
struct Place {
  std::string_view target;
  Work work;
  std::span<const Choice> without_it;  // Empty if no order depends on the call.

  // Only these calls are safe to run twice concurrently.
  bool may_hedge() const { return target == "suggestions" && work != Work::kBackground; }
};
const std::vector<Place>& places() {
  static const std::vector<Place> kPlaces = {
      {"verification", Work::kCheckout, kRefuse}, {"verification", Work::kBackground, {}},
      {"fraud", Work::kCheckout, kWithoutFraud},  {"fraud", Work::kBackground, {}},
      {"suggestions", Work::kCheckout, kGoOn},    {"suggestions", Work::kBrowse, {}},
      {"suggestions", Work::kBackground, {}},     {"payment", Work::kCheckout, kRefuse},
      {"payment", Work::kExecution, kWait},       {"inventory", Work::kExecution, kWait},
      {"executor", Work::kCheckout, kRefuse},     {"executor", Work::kBackground, {}},
  };
  return kPlaces;
}

absl::Status wrong(const std::string& pointer, const std::string& what) {
  return absl::InvalidArgumentError(absl::StrCat(pointer.empty() ? "/" : pointer, ": ", what));
}

// Reads one JSON object of the file. Members are removed as they are read, so that
// check_no_unknown_fields() can report the rest.
class Fields {
 public:
  static absl::StatusOr<Fields> of(const json::Value* value, std::string pointer) {
    if (value == nullptr) return wrong(pointer, "is missing");
    if (!value->is_object()) return wrong(pointer, "must be an object");
    return Fields(value->get_object(), std::move(pointer));
  }

  const json::Value* take(std::string_view name) {
    const auto found = std::find_if(left_.begin(), left_.end(),
                                    [name](const Member& member) { return member.first == name; });
    if (found == left_.end()) return nullptr;
    const json::Value* value = found->second;
    left_.erase(found);
    return value;
  }
  absl::StatusOr<Fields> object(std::string_view name) { return of(take(name), at(name)); }

  template <class T>
  absl::Status number(const Number<T>& field, T& into, bool required) {
    const json::Value* value = take(field.name);
    if (value == nullptr) return required ? wrong(at(field.name), "is missing") : absl::OkStatus();
    const bool whole = value->is_int64();
    if (!whole || value->get_int64() < field.min || value->get_int64() > field.max) {
      return wrong(at(field.name),
                   absl::StrCat("must be a whole number from ", field.min, " to ", field.max));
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
    return wrong(at(name), absl::StrCat("must be ", absl::StrJoin(names, " or ")));
  }
  absl::Status nothing_else() const {
    if (left_.empty()) return absl::OkStatus();
    return wrong(at(left_.front().first), "is not a known field");
  }
  std::string at(std::string_view name) const { return pointer_ + "/" + std::string(name); }

 private:
  using Member = std::pair<std::string, const json::Value*>;

  Fields(const json::Object& object, std::string pointer) : pointer_(std::move(pointer)) {
    for (const auto& member : object)
      left_.emplace_back(std::string(member.key().data(), member.key().size()), &member.value());
  }

  std::string pointer_;
  std::vector<Member> left_;
};

absl::Status read_breaker(Fields fields, bool all, Breaker& breaker) {
  for (const auto& number : kBreakerNumbers)
    BOOKSTORE_RETURN_IF_ERROR(fields.number(number, breaker, all));
  BOOKSTORE_RETURN_IF_ERROR(fields.choice("mode", kModes, breaker.mode, all));
  if (breaker.open_max_ms < breaker.open_min_ms)
    return wrong(fields.at("open_max_ms"), "must not be below open_min_ms");
  return fields.nothing_else();
}

// `call` must already hold the common breaker configuration, which the entry may override.
absl::Status read_call(const Place& place, Fields fields, CallPolicy& call, FailurePolicy& policy) {
  for (const auto& number : kCallNumbers)
    BOOKSTORE_RETURN_IF_ERROR(fields.number(number, call, /*required=*/true));
  if (call.least_ms > call.deadline_ms)
    return wrong(fields.at("least_ms"), "must not be above deadline_ms");
  if (place.work == Work::kCheckout && call.least_ms > kCheckoutLeastMaxMs) {
    return wrong(fields.at("least_ms"), absl::StrCat("must not be above ", kCheckoutLeastMaxMs,
                                                     ": all calls of a checkout share its 2 s"));
  }
  BOOKSTORE_RETURN_IF_ERROR(fields.number(kHedge, call, /*required=*/false));
  if (call.hedge_after_ms > 0 && !place.may_hedge())
    return wrong(fields.at(kHedge.name), "only suggestions for checkout and browse may be hedged");
  if (call.hedge_after_ms >= call.deadline_ms)
    return wrong(fields.at(kHedge.name), "must be below deadline_ms, or 0 for no hedge");
  if (const json::Value* own = fields.take("breaker"); own != nullptr) {
    BOOKSTORE_ASSIGN_OR_RETURN(Fields breaker, Fields::of(own, fields.at("breaker")));
    BOOKSTORE_RETURN_IF_ERROR(read_breaker(std::move(breaker), /*all=*/false, call.breaker));
  }
  if (place.without_it.data() == kWithoutFraud) {
    BOOKSTORE_RETURN_IF_ERROR(
        fields.choice("without_it", place.without_it, policy.without_fraud, /*required=*/true));
    BOOKSTORE_RETURN_IF_ERROR(fields.number(kSmall, policy, /*required=*/true));
  } else if (!place.without_it.empty()) {
    int only = 0;
    BOOKSTORE_RETURN_IF_ERROR(
        fields.choice("without_it", place.without_it, only, /*required=*/true));
  }
  return fields.nothing_else();
}

absl::Status read_calls(Fields fields, FailurePolicy& policy) {
  std::optional<Fields> target;
  std::string_view name;
  for (const Place& place : places()) {  // Entries of one target are adjacent.
    if (place.target != name) {
      if (target) BOOKSTORE_RETURN_IF_ERROR(target->nothing_else());
      name = place.target;
      BOOKSTORE_ASSIGN_OR_RETURN(target, fields.object(name));
    }
    BOOKSTORE_ASSIGN_OR_RETURN(Fields call, target->object(to_text(place.work)));
    CallPolicy& into = policy.calls[{std::string(name), place.work}];
    into.breaker = policy.common_breaker;
    BOOKSTORE_RETURN_IF_ERROR(read_call(place, std::move(call), into, policy));
  }
  BOOKSTORE_RETURN_IF_ERROR(target->nothing_else());
  return fields.nothing_else();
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
  BOOKSTORE_ASSIGN_OR_RETURN(const json::Value document,
                             json::parse(text, {.bytes_max = kFileBytesMax, .names_line = true}));
  BOOKSTORE_ASSIGN_OR_RETURN(Fields fields, Fields::of(&document, ""));
  FailurePolicy policy;
  const json::Value* name = fields.take("name");
  if (name == nullptr || !name->is_string() || name->get_string().empty() ||
      name->get_string().size() > kNameBytesMax) {
    return wrong("/name", "must be a string of 1 to 48 bytes");
  }
  policy.name = std::string(name->get_string().c_str());
  BOOKSTORE_ASSIGN_OR_RETURN(Fields breaker, fields.object("breaker"));
  BOOKSTORE_RETURN_IF_ERROR(read_breaker(std::move(breaker), /*all=*/true, policy.common_breaker));
  BOOKSTORE_ASSIGN_OR_RETURN(Fields calls, fields.object("calls"));
  BOOKSTORE_RETURN_IF_ERROR(read_calls(std::move(calls), policy));
  BOOKSTORE_RETURN_IF_ERROR(fields.nothing_else());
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
  for (const Place& place : places()) {
    const CallPolicy call = policy.of({std::string(place.target), place.work});
    json::Object object;
    if (place.without_it.data() == kWithoutFraud) {
      object["without_it"] = name_of(kWithoutFraud, static_cast<int>(policy.without_fraud));
      object[kSmall.name] = policy.small_minor;
    } else if (!place.without_it.empty()) {
      object["without_it"] = place.without_it.front().name;
    }
    write_numbers<CallPolicy>(kCallNumbers, call, object);
    if (place.may_hedge()) object[kHedge.name] = call.hedge_after_ms;
    object["breaker"] = breaker_json(call.breaker);
    json::Value& target = calls[place.target];
    if (target.is_null()) target = json::Object();
    target.get_object()[to_text(place.work)] = std::move(object);
  }
  return {{"name", policy.name},
          {"breaker", breaker_json(policy.common_breaker)},
          {"calls", std::move(calls)}};
}

}  // namespace bookstore::resilience
