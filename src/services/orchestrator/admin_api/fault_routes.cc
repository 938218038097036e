#include "orchestrator/admin_api/fault_route.h"

#include <charconv>
#include <memory>
#include <utility>

#include "base/concurrency/worker_pool.h"
#include "http/client.h"
#include "json/json.h"
#include "orchestrator/middleware/problems.h"
#include "orchestrator/middleware/request_headers.h"
#include "telemetry/log.h"

namespace bookstore::orchestrator {
namespace {

using ExchangePtr = std::shared_ptr<http::Exchange>;

constexpr char kFaultPath[] = "/admin/v1/faults";
constexpr char kDisabledMessage[] =
    "Fault injection is disabled on this platform. Start a separate one that has it enabled: "
    "./bookstore up --fault-injection --state var-faults --http 8090";
constexpr base::DurationMs kForwardTimeoutMs = 3'000;

// Forwards requests to the supervisor's fault injection server. It has its own threads, because an
// injected fault that freezes the database can block all database threads.
class SupervisorClient {
 public:
  SupervisorClient(const std::string& endpoint, const base::Clock& clock)
      : secret_(endpoint.substr(0, endpoint.find('@'))), clock_(clock) {
    const std::string port = endpoint.substr(endpoint.rfind(':') + 1);
    std::from_chars(port.data(), port.data() + port.size(), port_);
  }

  void forward(const ExchangePtr& exchange, const std::string& body) {
    const bool submitted = threads_.try_submit([this, exchange, body] {
      http::Client client("127.0.0.1", port_, clock_);
      const auto response = client.request(
          exchange->request().method, "/faults",
          {{"Authorization", "Bearer " + secret_}, {"Content-Type", "application/json"}}, body,
          base::Deadline::after(clock_, kForwardTimeoutMs));
      if (!response.ok()) {
        return respond_error(
            *exchange, "outcome_unknown",
            "The supervisor did not respond. Check the current state before retrying.");
      }
      relay_response(*exchange, *response);
    });
    if (!submitted) respond_error(*exchange, "overloaded");
  }

 private:
  static void relay_response(http::Exchange& exchange, const http::Response& response) {
    if (response.status == 200) {
      return exchange.respond({.status = 200,
                               .headers = {{"Content-Type", "application/json"}},
                               .body = response.body});
    }
    const auto problem = json::parse(response.body);
    const json::Value* detail = problem.ok() && problem->is_object()
                                    ? problem->get_object().if_contains("detail")
                                    : nullptr;
    respond_error(
        exchange, response.status == 422 ? "validation_failed" : "action_refused",
        detail != nullptr && detail->is_string() ? std::string(detail->get_string()) : "");
  }

  const std::string secret_;
  int port_ = 0;
  const base::Clock& clock_;
  base::WorkerPool threads_{"fault-inject", 2, 16};
};

}  // namespace

void add_fault_route(AdminRouter& router, const RouteContext& context) {
  const std::string fault_server = context.options.text("fault-server");
  const auto supervisor = fault_server.empty()
                              ? nullptr
                              : std::make_shared<SupervisorClient>(fault_server, context.clock);
  router.add("GET", kFaultPath, [supervisor](const ExchangePtr& exchange) {
    if (!supervisor) return respond_error(*exchange, "not_for_breaking", kDisabledMessage);
    supervisor->forward(exchange, "");
  });
  router.add("POST", kFaultPath, [supervisor](const ExchangePtr& exchange) {
    if (!supervisor) return respond_error(*exchange, "not_for_breaking", kDisabledMessage);
    if (!is_json_body(exchange->request())) {
      return respond_error(*exchange, "unsupported_media_type");
    }
    const std::string body = exchange->take_body();
    const auto parsed = json::parse(body);
    if (!parsed.ok()) return respond_error(*exchange, "malformed_json");
    telemetry::log(telemetry::Level::kInfo, "operator_action",
                   {{"action", "inject_fault"}, {"request", json::write(*parsed)}});
    supervisor->forward(exchange, body);
  });
}

}  // namespace bookstore::orchestrator
