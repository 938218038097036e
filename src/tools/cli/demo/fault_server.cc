#include "cli/demo/fault_server.h"

#include <algorithm>
#include <map>
#include <mutex>

#include "absl/strings/str_cat.h"
#include "base/bytes.h"
#include "base/concurrency/worker_pool.h"
#include "base/status.h"
#include "cli/audit/audit.h"
#include "cli/demo/demo_load.h"
#include "crypto/seal.h"
#include "crypto/secret.h"
#include "http/problem.h"
#include "http/server.h"
#include "json/json.h"

namespace bookstore::cli {
namespace {

using ExchangePtr = std::shared_ptr<http::Exchange>;
using platform::Fault;

constexpr base::DurationMs kAuditEveryMs = 2'000;
constexpr base::DurationMs kAuditMs = 10'000;
constexpr size_t kSecretBytes = 16;

http::Response refusal(int status, std::string code, std::string detail) {
  http::Problem problem;
  problem.status = status;
  problem.code = std::move(code);
  problem.detail = std::move(detail);
  return http::problem_response(std::move(problem));
}

json::Object process_json(const platform::Playground::View& view) {
  json::Array possible;
  for (const Fault fault : view.possible) possible.push_back(json::Value(name_of(fault)));
  return {{"name", view.service.name},
          {"running", view.service.state == platform::ServiceState::kRunning},
          {"exits", view.service.ends},
          {"possible", std::move(possible)},
          {"fault", view.fault ? json::Value(name_of(*view.fault)) : json::Value(nullptr)},
          {"remaining_ms", view.left_ms}};
}

json::Object orders_json(const PlayOrders::Count& count) {
  return {{"per_second", count.a_second},
          {"accepted", count.promised},
          {"rejected", count.refused},
          {"retries", count.again},
          {"waiting", count.waiting}};
}

// Maps an audit invariant to the category that the console shows. The default is `other`.
std::string_view kind_of(const std::string& invariant) {
  static const std::map<std::string, std::string_view> kKinds = {{"promised", "lost"},
                                                                 {"charged", "charged_wrongly"},
                                                                 {"captured", "charged_wrongly"},
                                                                 {"authorised", "charged_wrongly"},
                                                                 {"stock", "oversold"},
                                                                 {"oversold", "oversold"},
                                                                 {"held", "oversold"},
                                                                 {"sold", "oversold"}};
  const auto kind = kKinds.find(invariant);
  return kind == kKinds.end() ? "other" : kind->second;
}

json::Object audit_json(const AuditReport& report, base::WallMs at_ms) {
  const auto figure = [&](const std::string& state) {
    const auto found = report.figures.find("orders " + state);
    return found == report.figures.end() ? 0 : found->second;
  };
  std::map<std::string_view, int64_t> wrong = {
      {"lost", 0}, {"charged_wrongly", 0}, {"oversold", 0}, {"other", 0}};
  json::Array findings;
  for (const AuditFinding& finding : report.findings) {
    ++wrong[kind_of(finding.name)];
    findings.push_back(json::Value(
        absl::StrCat(finding.subject, ": expected ", finding.expected, ", found ", finding.found)));
  }
  json::Object audit{
      {"at", base::format_rfc3339(at_ms)},
      {"completed", figure("completed")},
      {"in_flight", figure("submitting") + figure("accepted") + figure("executing")}};
  for (const auto& [kind, count] : wrong) audit[kind] = count;
  audit["findings"] = std::move(findings);
  return audit;
}

// Parses the options of "cut_off". All fields are optional, and one of the wrong type is ignored.
platform::Cut cut_of(const json::Object& body) {
  platform::Cut cut;
  const auto yes = [&](const char* name) {
    const json::Value* value = body.if_contains(name);
    return value != nullptr && value->is_bool() && value->get_bool();
  };
  cut.hears = yes("allow_inbound");
  cut.speaks = yes("allow_outbound");
  const json::Value* const from = body.if_contains("from");
  if (from != nullptr && from->is_array()) {
    for (const json::Value& other : from->get_array()) {
      if (other.is_string()) cut.others.emplace_back(other.get_string());
    }
  }
  const json::Value* const delay = body.if_contains("delay_ms");
  if (delay != nullptr && delay->is_int64()) {
    cut.delay_ms = std::clamp<int64_t>(delay->get_int64(), 1, PlayDoor::kDelayMaxMs);
  }
  return cut;
}

}  // namespace

// The server and everything that its handlers use. Members are declared in dependency order, so the
// server is destroyed first.
class PlayDoor::Room {
 public:
  Room(platform::Playground& playground, const platform::Endpoints& endpoints)
      : playground_(playground), endpoints_(endpoints) {
    router_.add("GET", "/play", guarded([this](const ExchangePtr& exchange) { show(exchange); }));
    router_.add("POST", "/play", guarded([this](const ExchangePtr& exchange) { act(exchange); }));
  }
  // Heals all faults first, because shoppers blocked on a faulty process would delay shutdown.
  ~Room() {
    for (const auto& view : playground_.processes()) playground_.mend(view.service.name);
    threads_.stop();
  }

  absl::StatusOr<std::string> open() {
    BOOKSTORE_ASSIGN_OR_RETURN(const int port, server_.start());
    return absl::StrCat(secret_, "@127.0.0.1:", port);
  }

 private:
  http::Handler guarded(http::Handler handler) {
    return [this, handler = std::move(handler)](const ExchangePtr& exchange) {
      const auto shown = exchange->request().header("Authorization");
      if (crypto::equal_constant_time(shown, "Bearer " + secret_)) return handler(exchange);
      exchange->respond(refusal(403, "token_wrong", "The fault injection secret is missing or wrong."));
    };
  }

  void show(const ExchangePtr& exchange) {
    json::Array processes;
    for (const auto& view : playground_.processes()) processes.push_back(process_json(view));
    json::Value audit = nullptr;
    {
      const std::lock_guard lock(mutex_);
      audit = audit_;
    }
    exchange->respond(
        http::json_response(200, json::Object{{"processes", std::move(processes)},
                                              {"orders", orders_json(orders_.count())},
                                              {"audit", std::move(audit)}}));
    audit_soon();
  }

  // Starts an audit in the background, unless one is running or ended less than kAuditIntervalMs
  // ago. A later request returns its result.
  void audit_soon() {
    const std::lock_guard lock(mutex_);
    if (auditing_ || clock_.steady_ms() < audited_ms_ + kAuditEveryMs) return;
    auditing_ = threads_.try_submit([this] {
      const base::WallMs at_ms = clock_.wall_ms();
      const auto report = audit(pool_, base::Deadline::after(clock_, kAuditMs), orders_.promised(),
                                AuditMoment::kUnderWay);
      const std::lock_guard audited(mutex_);
      // On failure, keeps the previous result and its timestamp.
      if (report.ok()) audit_ = audit_json(*report, at_ms);
      audited_ms_ = clock_.steady_ms();
      auditing_ = false;
    });
  }

  void act(const ExchangePtr& exchange) {
    const auto body = json::parse(exchange->request().body);
    const std::string does = body.ok() ? text_at(*body, "/action") : "";
    const std::string process = body.ok() ? text_at(*body, "/process") : "";
    absl::Status done;
    if (const auto fault = platform::fault_from_name(does)) {
      done = playground_.do_to(process, *fault, cut_of(body->as_object()));
    } else if (does == "heal") {
      playground_.mend(process);
    } else if (does == "orders" && body->as_object().contains("per_second") &&
               body->at("per_second").is_int64()) {
      orders_.set_rate(static_cast<int>(
          std::clamp<int64_t>(body->at("per_second").get_int64(), 0, PlayOrders::kRateMax)));
    } else {
      done = absl::InvalidArgumentError(
          "action must be kill, freeze, cut_off, slow or heal, with a process; or orders, with "
          "per_second.");
    }
    if (done.ok()) return show(exchange);
    const bool invalid = absl::IsInvalidArgument(done);
    exchange->respond(refusal(invalid ? 422 : 409, invalid ? "validation_failed" : "action_refused",
                              base::str(done.message())));
  }

  const std::string secret_ = base::to_hex(crypto::random_bytes(kSecretBytes));
  const base::SystemClock clock_;
  base::SystemRandom random_;
  platform::Playground& playground_;
  const platform::Endpoints endpoints_;
  postgres::Pool pool_{{.conninfo = endpoints_.database, .connections_max = 2}, clock_};
  PlayOrders orders_{endpoints_, pool_, clock_, random_};
  std::mutex mutex_;  // guards the next three fields
  json::Value audit_ = nullptr;
  base::SteadyMs audited_ms_ = 0;
  bool auditing_ = false;
  base::WorkerPool threads_{"play-audit", 1, 1};
  http::Router router_;
  http::Server server_{{.listen = "127.0.0.1:0", .connections_max = 64}, router_, clock_, random_};
};

PlayDoor::PlayDoor(std::unique_ptr<Room> room, std::string address)
    : room_(std::move(room)), address_(std::move(address)) {}

PlayDoor::~PlayDoor() = default;

absl::StatusOr<std::unique_ptr<PlayDoor>> PlayDoor::open(platform::Playground& playground,
                                                         const platform::Endpoints& endpoints) {
  auto room = std::make_unique<Room>(playground, endpoints);
  BOOKSTORE_ASSIGN_OR_RETURN(std::string address, room->open());
  return std::unique_ptr<PlayDoor>(new PlayDoor(std::move(room), std::move(address)));
}

}  // namespace bookstore::cli
