#include "orchestrator/payments_api/stripe_page_policy.h"

#include <utility>

namespace bookstore::orchestrator {

std::string with_stripe_sources(std::string_view policy) {
  constexpr std::pair<std::string_view, std::string_view> kSources[] = {
      {"script-src ", "https://js.stripe.com https://*.js.stripe.com "},
      {"connect-src ", "https://api.stripe.com "},
      {"frame-src ", "https://js.stripe.com https://*.js.stripe.com https://hooks.stripe.com "}};
  std::string result(policy);
  for (const auto& [directive, sources] : kSources) {
    if (const size_t at = result.find(directive); at != std::string::npos) {
      result.insert(at + directive.size(), sources);
    } else {
      result.append("; ").append(directive).append(sources).pop_back();
    }
  }
  return result;
}

}  // namespace bookstore::orchestrator
