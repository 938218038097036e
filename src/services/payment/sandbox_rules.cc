#include "payment/sandbox_rules.h"

#include <algorithm>
#include <array>

#include "transaction_verification/card.h"

namespace bookstore::payment {
namespace {

constexpr std::string_view kTokenPrefix = "sbx_";
constexpr std::string_view kApproved = "approved";

struct TestCard {
  std::string_view number;
  std::string_view decline_code;
};
constexpr std::array<TestCard, 4> kAtTokenise = {{{"4000000000000127", "incorrect_cvc"},
                                                  {"4000000000000101", "incorrect_cvc"},
                                                  {"4000000000000069", "expired_card"},
                                                  {"4000000000000119", "processing_error"}}};
constexpr std::array<TestCard, 4> kAtAuthorise = {{{"4000000000000002", "card_declined"},
                                                   {"4000000000009995", "insufficient_funds"},
                                                   {"4000000000009987", "lost_card"},
                                                   {"4000000000009979", "stolen_card"}}};

// Longer than Payments::Config::pending_after_ms, but shorter than the provider timeout.
constexpr base::DurationMs kLateMs = 2'500;
constexpr base::DurationMs kLostMs = 200;
constexpr base::DurationMs kUnresponsiveMs = 120'000;
constexpr std::string_view kScenarioDigits = "40000099";

struct Scenario {
  std::string_view name;  // Encoded in the provider token.
  std::array<Fault, 3> faults = {};
  size_t count = 0;
};
constexpr std::array<Scenario, 15> kScenarios = {{
    {"s01", {{{"authorise", "lost_before", 1, kLostMs}}}, 1},
    {"s02", {{{"authorise", "lost_after", 1, kLostMs}}}, 1},
    {"s03", {{{"authorise", "late", 1, kLateMs}}}, 1},
    {"s04", {{{"authorise", "slow", 1, kLateMs}}}, 1},
    {"s05", {{{"authorise", "twice"}, {"capture", "twice"}}}, 2},
    {"s06", {{{"any", "silent", 1, kUnresponsiveMs}}}, 1},
    {"s07", {{{"capture", "lost_before", 1, kLostMs}}}, 1},
    {"s08", {{{"capture", "lost_after", 1, kLostMs}}}, 1},
    {"s09", {{{"capture", "late", 1, kLateMs}}}, 1},
    {"s10", {{{"capture", "refused"}}}, 1},
    {"s11",
     {{{"capture", "refused"},
       {"cancel", "lost_after", 1, kLostMs},
       {"void", "lost_after", 1, kLostMs}}},
     3},
    {"s12", {{{"authorise", "other_amount"}}}, 1},
    {"s13", {{{"capture", "other_amount"}}}, 1},
    {"s14", {{{"authorise", "refused"}}}, 1},
    {"s15", {{{"authorise", "lost_after", 1, kLostMs}, {"lookup", "lost_before", 1, kLostMs}}}, 2},
}};

// Returns the scenario that a card number selects, or null for an ordinary card.
const Scenario* scenario_of(std::string_view number) {
  if (number.size() != 16 || !number.starts_with(kScenarioDigits)) return nullptr;
  const size_t scenario =
      static_cast<size_t>(number[8] - '0') * 10 + static_cast<size_t>(number[9] - '0');
  if (scenario < 1 || scenario > kScenarios.size()) return nullptr;
  return &kScenarios[scenario - 1];
}

template <size_t N>
std::string_view find(const std::array<TestCard, N>& cards, std::string_view number) {
  for (const TestCard& card : cards) {
    if (card.number == number) return card.decline_code;
  }
  return {};
}

// Returns the decline code for the card's first validation error, or an empty string if it is
// valid.
std::string_view decline_code_of(const transaction_verification::CardVerdict& verdict) {
  for (const auto& error : verdict.errors) {
    if (error.pointer == "/card/number") return "incorrect_number";
    if (error.pointer == "/card/cvc") return "incorrect_cvc";
    if (error.code == "expired") return "expired_card";
    if (error.pointer == "/card/name") return "invalid_holder_name";
    return "invalid_expiry";
  }
  return {};
}

// Extracts "card_declined" from "sbx_card_declined.01J…". Returns an empty string if the token is
// not a sandbox token.
std::string_view name_in(std::string_view provider_token) {
  const size_t dot = provider_token.find('.');
  if (!provider_token.starts_with(kTokenPrefix) || dot == std::string_view::npos) return {};
  return provider_token.substr(kTokenPrefix.size(), dot - kTokenPrefix.size());
}

}  // namespace

TokeniseResponse tokenise_card(const Card& card, std::string_view cvc, base::WallMs now_ms,
                               std::string_view token_suffix) {
  const auto verdict =
      transaction_verification::check_card({.number = card.number,
                                            .expiry_month = card.expiry_month,
                                            .expiry_year = card.expiry_year,
                                            .cvc_length = static_cast<uint32_t>(cvc.size()),
                                            .holder_name = card.holder_name},
                                           now_ms);
  TokeniseResponse response{.brand = std::string(verdict.brand)};
  std::string_view decline_code = decline_code_of(verdict);
  const bool digits =
      std::all_of(cvc.begin(), cvc.end(), [](char c) { return c >= '0' && c <= '9'; });
  if (decline_code.empty() && !digits) decline_code = "incorrect_cvc";
  if (decline_code.empty()) decline_code = find(kAtTokenise, card.number);
  if (!decline_code.empty()) {
    response.decline_code = decline_code;
    return response;
  }
  std::string_view token_name = find(kAtAuthorise, card.number);
  if (const Scenario* scenario = scenario_of(card.number)) token_name = scenario->name;
  response.provider_token = std::string(kTokenPrefix) +
                            std::string(token_name.empty() ? kApproved : token_name) + "." +
                            std::string(token_suffix);
  return response;
}

std::span<const Fault> faults_of(std::string_view provider_token) {
  const std::string_view name = name_in(provider_token);
  for (const Scenario& scenario : kScenarios) {
    if (scenario.name == name) return std::span(scenario.faults).first(scenario.count);
  }
  return {};
}

std::string authorisation_decline_code(std::string_view provider_token) {
  const std::string_view name = name_in(provider_token);
  if (name.empty()) return "unknown_token";
  return name == kApproved || !faults_of(provider_token).empty() ? "" : std::string(name);
}

}  // namespace bookstore::payment
