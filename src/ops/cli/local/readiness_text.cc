#include "cli/local/readiness_text.h"

#include <future>
#include <map>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "base/deadline.h"
#include "base/health_issue.h"
#include "base/status.h"
#include "cli/demo/shop_client.h"
#include "http/client.h"
#include "platform/os/ports.h"
#include "rpc/health.h"

namespace bookstore::cli {
namespace {

constexpr base::DurationMs kReadyzMs = 1'000;

absl::StatusOr<json::Value> get_readyz(uint16_t port, const base::Clock& clock) {
  http::Client client("127.0.0.1", port, clock);
  BOOKSTORE_ASSIGN_OR_RETURN(
      const auto response,
      client.request("GET", "/readyz", {}, "", base::Deadline::after(clock, kReadyzMs)));
  return json::parse(response.body).value_or(json::Value());
}

// The gRPC server can hang or stop accepting connections while /readyz still responds.
absl::StatusOr<json::Value> query_service(const platform::Endpoints& endpoints,
                                          const std::string& service, const base::Clock& clock) {
  rpc::HealthCheck check(service.substr(0, service.find('-')), endpoints.grpc_address(service),
                         clock);
  absl::Status health = check.check(base::Deadline::after(clock, kReadyzMs));
  // /readyz has the reason for NOT_SERVING.
  if (!health.ok() && !absl::IsFailedPrecondition(health)) return health;
  return get_readyz(
      static_cast<uint16_t>(endpoints.grpc.at(service) + platform::kMetricsPortOffset), clock);
}

absl::StatusOr<json::Value> query_orchestrator(const platform::Endpoints& endpoints, int instance,
                                               const base::Clock& clock) {
  BOOKSTORE_RETURN_IF_ERROR(check_public_listener(endpoints, instance, clock));
  return get_readyz(endpoints.orchestrator_metrics_port(instance), clock);
}

bool is_false(const json::Value& check, const char* name) {
  const json::Object* const fields = check.if_object();
  const json::Value* const value = fields == nullptr ? nullptr : fields->if_contains(name);
  return value != nullptr && value->is_bool() && !value->get_bool();
}

const json::Array* checks_of(const ProcessReadiness& process) {
  const json::Object* const report = process.readyz.ok() ? process.readyz->if_object() : nullptr;
  const json::Value* const checks = report == nullptr ? nullptr : report->if_contains("checks");
  return checks == nullptr ? nullptr : checks->if_array();
}

std::string no_readyz_issue(const ProcessReadiness& process) {
  if (process.readyz.ok()) return process.name + " returned an invalid /readyz response";
  if (absl::IsDeadlineExceeded(process.readyz.status()))
    return absl::StrCat(process.name, " is not responding; ", kHungProcessHint);
  return absl::StrCat(process.name, " is not responding: ", process.readyz.status().message());
}

// Returns the message for a failed check, without the name of the process.
std::string describe_failed_check(const std::string& process, const json::Value& check) {
  const std::string code = text_at(check, "/code");
  const char* effect = "not ready";
  if (is_false(check, "required")) {
    effect = "degraded";
  } else if (process.starts_with("orchestrator") && code != "two_leaders") {
    effect = "not accepting orders";
  }
  return absl::StrCat(effect, ": ", text_at(check, "/name"), ": ", text_at(check, "/reason"),
                      code == "unresponsive" ? absl::StrCat("; ", kHungProcessHint) : "");
}

}  // namespace

absl::Status check_public_listener(const platform::Endpoints& endpoints, int instance,
                                   const base::Clock& clock) {
  http::Client client(endpoints.http_host(), endpoints.http_port_of(instance), clock);
  BOOKSTORE_ASSIGN_OR_RETURN(
      const auto response,
      client.request("GET", "/healthz", {}, "", base::Deadline::after(clock, kReadyzMs)));
  return response.status == 503 ? absl::UnavailableError("the public listener is overloaded")
                                : absl::OkStatus();
}

std::vector<ProcessReadiness> query_readiness(const platform::Endpoints& endpoints,
                                              const base::Clock& clock) {
  std::vector<std::future<ProcessReadiness>> pending;
  for (int instance = 1; instance <= endpoints.orchestrators; ++instance) {
    pending.push_back(std::async(std::launch::async, [&, instance] {
      return ProcessReadiness{"orchestrator " + endpoints.http_address(instance),
                              query_orchestrator(endpoints, instance, clock)};
    }));
  }
  for (const auto& entry : endpoints.grpc) {
    pending.push_back(std::async(std::launch::async, [&, service = entry.first] {
      return ProcessReadiness{service, query_service(endpoints, service, clock)};
    }));
  }
  std::vector<ProcessReadiness> processes;
  processes.reserve(pending.size());
  for (auto& process : pending) processes.push_back(process.get());
  return processes;
}

ReadinessSummary summarize_readiness(const std::vector<ProcessReadiness>& processes) {
  ReadinessSummary summary;
  std::map<std::string, std::vector<std::string>> processes_by_failure;
  for (const ProcessReadiness& process : processes) {
    const json::Array* const checks = checks_of(process);
    if (checks == nullptr) {
      summary.issues.push_back(no_readyz_issue(process));
      summary.not_checked.push_back("the readiness checks of " + process.name);
      continue;
    }
    for (const json::Value& check : *checks) {
      if (!is_false(check, "ready") || text_at(check, "/code") == kNoClientAddressCode) continue;
      if (text_at(check, "/code") == base::HealthIssue::kNotChecked) {
        summary.not_checked.push_back(absl::StrCat(text_at(check, "/name"), " of ", process.name,
                                                   ": ", text_at(check, "/reason")));
      } else {
        processes_by_failure[describe_failed_check(process.name, check)].push_back(process.name);
      }
    }
  }
  for (const auto& [failure, names] : processes_by_failure) {
    summary.issues.push_back(
        absl::StrCat(absl::StrJoin(names, ", "), names.size() == 1 ? " is " : " are ", failure));
  }
  return summary;
}

}  // namespace bookstore::cli
