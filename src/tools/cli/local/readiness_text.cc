#include "cli/local/readiness_text.h"

#include "absl/strings/str_cat.h"
#include "base/deadline.h"
#include "cli/demo/shop_client.h"
#include "http/client.h"
#include "json/json.h"
#include "postgres/health_probe.h"

namespace bookstore::cli {
namespace {

constexpr base::DurationMs kReadyzMs = 1'000;

bool is_false(const json::Value& check, const char* name) {
  const json::Object* const fields = check.if_object();
  const json::Value* const value = fields == nullptr ? nullptr : fields->if_contains(name);
  return value != nullptr && value->is_bool() && !value->get_bool();
}

}  // namespace

std::vector<std::string> readiness_issues(const std::string& orchestrator,
                                          const json::Value& readyz) {
  std::vector<std::string> messages;
  const json::Object* const report = readyz.if_object();
  const json::Value* const checks = report == nullptr ? nullptr : report->if_contains("checks");
  if (checks == nullptr || !checks->is_array())
    return {orchestrator + " returned an invalid /readyz response"};
  for (const json::Value& check : checks->get_array()) {
    if (!is_false(check, "ready")) continue;
    const std::string reason = text_at(check, "/reason");
    const bool accepts_orders =
        is_false(check, "required") || text_at(check, "/code") == postgres::kOneServer;
    messages.push_back(
        absl::StrCat(orchestrator, accepts_orders ? " is degraded: " : " is not accepting orders: ",
                     text_at(check, "/name"), ": ", reason));
    if (text_at(check, "/code") == "unresponsive")
      absl::StrAppend(&messages.back(), "; ", kHungProcessHint);
  }
  return messages;
}

std::vector<std::string> readiness_issues(const platform::Endpoints& endpoints,
                                          const base::Clock& clock) {
  std::vector<std::string> messages;
  for (int instance = 1; instance <= endpoints.orchestrators; ++instance) {
    const std::string name = absl::StrCat("orchestrator ", endpoints.http_address(instance));
    http::Client client("127.0.0.1", endpoints.http_port_of(instance), clock);
    const auto response =
        client.request("GET", "/readyz", {}, "", base::Deadline::after(clock, kReadyzMs));
    if (!response.ok()) {
      const bool hangs = absl::IsDeadlineExceeded(response.status());
      messages.push_back(absl::StrCat(name, " is not responding", hangs ? "; " : "",
                                      hangs ? kHungProcessHint : ""));
      continue;
    }
    const auto readyz = json::parse(response->body);
    for (std::string& message : readiness_issues(name, readyz.value_or(json::Value())))
      messages.push_back(std::move(message));
  }
  return messages;
}

}  // namespace bookstore::cli
