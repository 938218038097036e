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

bool denies(const json::Value& check, const char* name) {
  const json::Object* const fields = check.if_object();
  const json::Value* const value = fields == nullptr ? nullptr : fields->if_contains(name);
  return value != nullptr && value->is_bool() && !value->get_bool();
}

}  // namespace

std::vector<std::string> turned_away(const std::string& orchestrator, const json::Value& readyz) {
  std::vector<std::string> sentences;
  const json::Object* const report = readyz.if_object();
  const json::Value* const checks = report == nullptr ? nullptr : report->if_contains("checks");
  if (checks == nullptr || !checks->is_array()) return {orchestrator + " returned an invalid /readyz response"};
  for (const json::Value& check : checks->get_array()) {
    if (!denies(check, "ready")) continue;
    const std::string reason = text_at(check, "/reason");
    const bool sells = denies(check, "required") || text_at(check, "/code") == postgres::kOneServer;
    sentences.push_back(absl::StrCat(orchestrator, sells ? " is degraded: " : " is not accepting orders: ",
                                     text_at(check, "/name"), ": ", reason));
    if (text_at(check, "/code") == "unresponsive")
      absl::StrAppend(&sentences.back(), "; ", kIfItHangs);
  }
  return sentences;
}

std::vector<std::string> turned_away(const platform::Endpoints& endpoints,
                                     const base::Clock& clock) {
  std::vector<std::string> sentences;
  for (int instance = 1; instance <= endpoints.orchestrators; ++instance) {
    const std::string who = absl::StrCat("orchestrator ", endpoints.http_address(instance));
    http::Client client("127.0.0.1", endpoints.http_port_of(instance), clock);
    const auto answer =
        client.request("GET", "/readyz", {}, "", base::Deadline::after(clock, kReadyzMs));
    if (!answer.ok()) {
      const bool hangs = absl::IsDeadlineExceeded(answer.status());
      sentences.push_back(
          absl::StrCat(who, " is not responding", hangs ? "; " : "", hangs ? kIfItHangs : ""));
      continue;
    }
    const auto readyz = json::parse(answer->body);
    for (std::string& sentence : turned_away(who, readyz.value_or(json::Value())))
      sentences.push_back(std::move(sentence));
  }
  return sentences;
}

}  // namespace bookstore::cli
