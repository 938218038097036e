#include "tests/models/intents/provider.h"

#include "payment/participant.h"

namespace bookstore::models::intents {
namespace {

using enum Status;

Provider with_status(const Scope& scope, Provider provider, uint8_t intent, Status status) {
  const Status before = provider.statuses[intent];
  if (scope.stale_reads && before != kNone && !has_ended(before))
    provider.earlier[intent] |= bit(before);
  provider.statuses[intent] = status;
  if (before != kNone) provider.late[intent] &= static_cast<uint8_t>(~bit(Request::kConfirm));
  if (has_ended(status)) provider.late[intent] = 0;
  return provider;
}

// Returns the statuses to which a request can change an intent; none if the request is invalid.
std::vector<Status> effects(const Scope& scope, Request::Kind kind, Status status) {
  if (kind == Request::kCreate && status == kNone)
    return {scope.mutant == Mutant::kConfirmInCreate ? kHeld : kUnconfirmed};
  if (kind == Request::kConfirm && status == kUnconfirmed)
    return {kHeld, kChallenge, kProcessing, kDeclined};
  if (kind == Request::kCapture && status == kHeld) return {kCaptured};
  if (kind == Request::kCapture && status == kOtherCardHeld) return {kOtherCardCaptured};
  if (kind == Request::kCancel && !has_ended(status) && status != kProcessing) return {kCanceled};
  return {};
}

// Returns `provider` with the request still in flight. A late creation is omitted, because no
// caller receives the id of its intent.
Provider with_late(Provider provider, const Request& request) {
  const Status status = provider.statuses[request.intent];
  const bool can_take_effect =
      request.kind == Request::kConfirm ? status == kUnconfirmed : !has_ended(status);
  if (request.kind != Request::kCreate && can_take_effect)
    provider.late[request.intent] |= bit(request.kind);
  return provider;
}

std::vector<ProviderStep> reads(const Provider& provider, uint8_t intent) {
  std::vector<ProviderStep> steps = {
      {provider, {Response::kOk, intent, provider.statuses[intent]}, false, "responds"},
      {provider, {Response::kTimeout}, true, "times out"}};
  for (Status old = kUnconfirmed; !has_ended(old); old = Status(static_cast<int>(old) + 1)) {
    if ((provider.earlier[intent] & bit(old)) != 0)
      steps.push_back({provider, {Response::kOk, intent, old}, true, "returns an old status"});
  }
  return steps;
}

// Returns the results of a request whose key is new.
std::vector<ProviderStep> executions(const Scope& scope, const Provider& before,
                                     const Request& request) {
  uint8_t intent = request.intent;
  if (request.kind == Request::kCreate) intent = before.statuses[1] == kNone ? 1 : kIntentsMax;
  std::vector<ProviderStep> steps;
  for (const Status status : effects(scope, request.kind, before.statuses[intent])) {
    const Response response = status == kDeclined ? Response{Response::kDeclined}
                                                  : Response{Response::kOk, intent, status};
    steps.push_back({with_status(scope, before, intent, status), response, false, "responds"});
  }
  if (steps.empty()) {
    steps.push_back({before, {Response::kInvalid}, false, "returns 400"});
  } else if (request.kind == Request::kCapture) {
    steps.push_back({before, {Response::kDeclined}, true, "returns 402"});
  }
  if (scope.server_errors) {
    steps.push_back({with_late(before, request),
                     {Response::kServerError},
                     true,
                     "returns 500 and may still execute it"});
  }
  for (ProviderStep& step : steps) {
    if (request.reuses_key) step.after.stored[request.kind] = step.response;
  }
  return steps;
}

}  // namespace

std::vector<ProviderStep> provider_responses(const Scope& scope, const Provider& before,
                                             const Request& request) {
  if (request.kind == Request::kRead) return reads(before, request.intent);
  const Response stored = before.stored[request.kind];
  std::vector<ProviderStep> steps;
  if (stored.kind == Response::kNone || scope.forgotten_keys) {
    steps = executions(scope, before, request);
    for (size_t i = 0, count = steps.size(); i < count; ++i)
      steps.push_back(
          {steps[i].after, {Response::kTimeout}, true, "processes it, but the response is lost"});
  }
  if (stored.kind != Response::kNone) {
    for (ProviderStep& step : steps) step.fault = true;  // The key was forgotten.
    steps.push_back({before, stored, false, "replays the key's response"});
  }
  steps.push_back({with_late(before, request),
                   {Response::kTimeout},
                   true,
                   "times out and may still execute it"});
  return steps;
}

std::vector<ProviderStep> provider_events(const Scope& scope, const Provider& before,
                                          const Row& row) {
  std::vector<ProviderStep> steps;
  for (uint8_t intent = 1; intent <= kIntentsMax; ++intent) {
    const Status status = before.statuses[intent];
    const auto add = [&](Status to, bool fault, const char* label) {
      steps.push_back(
          {with_status(scope, before, intent, to), {Response::kOk, intent, to}, fault, label});
    };
    for (const auto kind : {Request::kConfirm, Request::kCapture, Request::kCancel}) {
      if ((before.late[intent] & bit(kind)) == 0) continue;
      for (const Status to : effects(scope, kind, status)) add(to, true, "a late request arrives");
    }
    if (status == kProcessing) add(kHeld, false, "the issuer approves");
    if (status == kProcessing) add(kDeclined, false, "the issuer declines");
    if (status == kHeld || status == kOtherCardHeld) add(kCanceled, true, "the hold expires");
    if (intent != row.intent) continue;
    if (status == kChallenge) add(kDeclined, true, "the shopper fails the challenge");
    if (status == kChallenge || status == kDeclined) {
      add(kHeld, true, "the shopper authenticates");
      add(kOtherCardHeld, true, "the shopper confirms with another card");
    }
    if (status == kHeld && scope.dashboard) {
      add(kCapturedOutside, true, "an operator captures in the Dashboard");
      add(kPartCapturedOutside, true, "an operator captures a part in the Dashboard");
    }
    // These are the two cases in which the shop raises an alert (docs/protocol.md A7).
    const bool aborting = row.state == static_cast<uint8_t>(payment::State::kAborting);
    if (status == kPartCapturedOutside || (status == kCapturedOutside && aborting))
      add(kRefunded, false, "an operator refunds in the Dashboard");
  }
  return steps;
}

const char* name_of(Status status) {
  constexpr std::array kNames = {"",
                                 "unconfirmed",
                                 "challenge",
                                 "processing",
                                 "declined",
                                 "held",
                                 "held on another card",
                                 "canceled",
                                 "captured",
                                 "captured from another card",
                                 "captured outside",
                                 "partly captured outside",
                                 "refunded"};
  return kNames[static_cast<size_t>(status)];
}

}  // namespace bookstore::models::intents
