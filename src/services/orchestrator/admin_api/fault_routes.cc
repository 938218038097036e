#include "orchestrator/admin_api/fault_routes.h"

#include <charconv>
#include <memory>

#include "api/request_headers.h"
#include "http/client.h"
#include "telemetry/log.h"

namespace bookstore::orchestrator {
namespace {

constexpr char kDisabledMessage[] =
    "Fault injection is disabled on this platform. Start a separate one that has it enabled: "
    "./bookstore up --fault-injection --state var-faults --http 8090";
constexpr base::DurationMs kForwardTimeoutMs = 3'000;

// Forwards requests to the supervisor's fault injection server. It has its own threads, because an
// injected fault that freezes the database can block all database threads.
class SupervisorClient {
 public:
  SupervisorClient(const std::string& endpoint, base::WorkerPool& threads)
      : secret_(endpoint.substr(0, endpoint.find('@'))), threads_(threads) {
    const std::string port = endpoint.substr(endpoint.rfind(':') + 1);
    std::from_chars(port.data(), port.data() + port.size(), port_);
  }

  api::DeferredResult forward(const api::CallPtr& call, const std::string& body) {
    if (!threads_.try_submit([this, call, body] { call->reply(send(*call, body)); }))
      return api::problem("overloaded");
    return api::Deferred{};
  }

 private:
  api::Result send(const api::Call& call, const std::string& body) const {
    http::Client client("127.0.0.1", port_, call.clock());
    const auto response = client.request(
        call.request().method, "/faults",
        {{"Authorization", "Bearer " + secret_}, {"Content-Type", "application/json"}}, body,
        call.deadline_after(kForwardTimeoutMs));
    if (!response.ok()) {
      return api::problem(
          "outcome_unknown",
          "The supervisor did not respond. Check the current state before retrying.");
    }
    if (response->status == 200)
      return http::text_response(200, response->body, "application/json");
    const auto problem = json::parse(response->body);
    const json::Value* detail = problem.ok() && problem->is_object()
                                    ? problem->get_object().if_contains("detail")
                                    : nullptr;
    return api::problem(
        response->status == 422 ? "validation_failed" : "action_refused",
        detail != nullptr && detail->is_string() ? std::string(detail->get_string()) : "");
  }

  const std::string secret_;
  int port_ = 0;
  base::WorkerPool& threads_;
};

using SupervisorPtr = std::shared_ptr<SupervisorClient>;  // Null if fault injection is disabled.

constexpr api::Route kGetFaultInjection{
    .method = "GET",
    .path = "/admin/v1/faults",
    .id = "getFaultInjection",
    .summary = "Get the fault injection status",
    .description =
        "Returns the processes that faults can be injected into, the demo load statistics and the "
        "latest audit. The audit is refreshed every few seconds while this endpoint is polled. "
        "Available only if the platform was started with `up --fault-injection`.",
    .scope = operators::kRead,
    .audit = "fault.list",
    .dispatch = api::Dispatch::kNone,
    .responses = {{200, "The fault injection status.", "FaultInjection"},
                  {403,
                   "The token is invalid or lacks the scope, or fault injection is disabled on "
                   "this platform."}},
    .problems = {"not_for_breaking", "outcome_unknown"},
};

api::DeferredResult show_faults(const SupervisorPtr& supervisor, api::Call& call) {
  if (!supervisor) return api::problem("not_for_breaking", kDisabledMessage);
  return supervisor->forward(call.shared_from_this(), "");
}

constexpr api::Route kInjectFault{
    .method = "POST",
    .path = "/admin/v1/faults",
    .id = "injectFault",
    .summary = "Inject or heal a fault, or set the demo load",
    .description =
        "Injects a fault into a process, heals it, or sets the rate of demo orders. A frozen, "
        "cut-off or slowed process is healed automatically after 20 seconds. A killed process is "
        "restarted. Available only if the platform was started with `up --fault-injection`.",
    .scope = operators::kCluster,
    .audit = "fault.inject",
    .dispatch = api::Dispatch::kNone,
    .body = {"FaultAction"},
    .responses =
        {{200, "The action was applied. Returns the fault injection status.", "FaultInjection"},
         {403,
          "The token is invalid or lacks the scope, or fault injection is disabled on this "
          "platform."},
         {409, "The process already has a fault, is not running, or does not support this action."},
         {422, "The action or its parameters are invalid."}},
    .problems = {"not_for_breaking", "action_refused", "outcome_unknown"},
};

api::DeferredResult inject_fault(const SupervisorPtr& supervisor, api::Call& call) {
  if (!supervisor) return api::problem("not_for_breaking", kDisabledMessage);
  if (!api::is_json_body(call.request())) return api::problem("unsupported_media_type");
  const std::string body = call.take_body();
  const auto parsed = json::parse(body);
  if (!parsed.ok()) return api::problem("malformed_json");
  telemetry::log(telemetry::Level::kInfo, "operator_action",
                 {{"action", "inject_fault"}, {"request", json::write(*parsed)}});
  return supervisor->forward(call.shared_from_this(), body);
}

}  // namespace

std::unique_ptr<base::WorkerPool> add_fault_routes(api::Routes& routes,
                                                   const std::string& fault_server) {
  std::unique_ptr<base::WorkerPool> threads;
  SupervisorPtr supervisor;
  if (!fault_server.empty()) {
    threads = std::make_unique<base::WorkerPool>("fault-inject", 2, 16);
    supervisor = std::make_shared<SupervisorClient>(fault_server, *threads);
  }
  routes.add(kGetFaultInjection, show_faults, supervisor);
  routes.add(kInjectFault, inject_fault, supervisor);
  return threads;
}

}  // namespace bookstore::orchestrator
