#include "api/route.h"

#include <algorithm>
#include <string>

#include "absl/strings/ascii.h"

namespace bookstore::api {

std::string_view Route::location_of(const Parameter& parameter) const {
  if (path.find("{" + std::string(parameter.name) + "}") != path.npos) return "path";
  return absl::ascii_isupper(parameter.name.front()) ? "header" : "query";
}

std::vector<std::string_view> Route::all_problems() const {
  std::vector<std::string_view> codes = {"rate_limited", "overloaded"};
  const auto add = [&codes](const decltype(problems)& more) {
    for (const std::string_view code : more) {
      if (std::ranges::find(codes, code) == codes.end()) codes.push_back(code);
    }
  };
  if (rejects_unknown_parameters()) add({"invalid_parameter"});
  if (caller == Caller::kCustomer) add({"customer_token_missing", "customer_token_invalid"});
  if (is_for_operators()) {
    add({"token_missing", "token_wrong"});
    if (scope != kAnyScope) add({"scope_missing"});
    if (method != "GET" && caller == Caller::kOperator) add({"console_header_missing"});
    if (!body.schema.empty())
      add({"malformed_json", "unsupported_media_type", "validation_failed"});
  }
  add(problems);
  if (dispatch != Dispatch::kNone) add({"database_unavailable"});
  return codes;
}

}  // namespace bookstore::api
