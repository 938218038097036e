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

constexpr char kPlayPath[] = "/admin/v1/play";
constexpr char kNotForBreaking[] =
    "Fault injection is disabled on this platform. Start a separate one that has it enabled: "
    "./bookstore up --play --state play --http 8090";
constexpr base::DurationMs kAnswerMs = 3'000;

// Forwards requests to the supervisor's fault injection server. It has its own threads, because an
// injected fault that freezes the database can block all database threads.
class Supervisor {
 public:
  Supervisor(const std::string& door, const base::Clock& clock)
      : secret_(door.substr(0, door.find('@'))), clock_(clock) {
    const std::string port = door.substr(door.rfind(':') + 1);
    std::from_chars(port.data(), port.data() + port.size(), port_);
  }

  void ask(const ExchangePtr& exchange, const std::string& body) {
    const bool taken = threads_.try_submit([this, exchange, body] {
      http::Client client("127.0.0.1", port_, clock_);
      const auto answer = client.request(
          exchange->request().method, "/play",
          {{"Authorization", "Bearer " + secret_}, {"Content-Type", "application/json"}}, body,
          base::Deadline::after(clock_, kAnswerMs));
      if (!answer.ok()) {
        return refuse(*exchange, "outcome_unknown", "The supervisor did not respond. Check the current state before retrying.");
      }
      pass_on(*exchange, *answer);
    });
    if (!taken) refuse(*exchange, "overloaded");
  }

 private:
  static void pass_on(http::Exchange& exchange, const http::Response& answer) {
    if (answer.status == 200) {
      return exchange.respond(
          {.status = 200, .headers = {{"Content-Type", "application/json"}}, .body = answer.body});
    }
    const auto problem = json::parse(answer.body);
    const json::Value* detail = problem.ok() && problem->is_object()
                                    ? problem->get_object().if_contains("detail")
                                    : nullptr;
    refuse(exchange, answer.status == 422 ? "validation_failed" : "action_refused",
           detail != nullptr && detail->is_string() ? std::string(detail->get_string()) : "");
  }

  const std::string secret_;
  int port_ = 0;
  const base::Clock& clock_;
  base::WorkerPool threads_{"fault-inject", 2, 16};
};

}  // namespace

void add_play_route(AdminRouter& router, const Shop& shop) {
  const auto supervisor =
      shop.play.empty() ? nullptr : std::make_shared<Supervisor>(shop.play, shop.clock);
  router.add("GET", kPlayPath, [supervisor](const ExchangePtr& exchange) {
    if (!supervisor) return refuse(*exchange, "not_for_breaking", kNotForBreaking);
    supervisor->ask(exchange, "");
  });
  router.add("POST", kPlayPath, [supervisor](const ExchangePtr& exchange) {
    if (!supervisor) return refuse(*exchange, "not_for_breaking", kNotForBreaking);
    if (!is_json_body(exchange->request())) {
      return refuse(*exchange, "unsupported_media_type");
    }
    const std::string body = exchange->take_body();
    const auto parsed = json::parse(body);
    if (!parsed.ok()) return refuse(*exchange, "malformed_json");
    telemetry::log(telemetry::Level::kInfo, "operator_action",
                   {{"action", "inject_fault"}, {"request", json::write(*parsed)}});
    supervisor->ask(exchange, body);
  });
}

}  // namespace bookstore::orchestrator
