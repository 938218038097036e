#include "cli/demo/fault_server.h"

#include <pthread.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <condition_variable>
#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "base/bytes.h"
#include "base/clock.h"
#include "base/concurrency/worker_pool.h"
#include "base/random.h"
#include "base/status.h"
#include "cli/audit/audit.h"
#include "cli/demo/shop_client.h"
#include "crypto/secret.h"
#include "http/problem.h"
#include "http/server.h"
#include "ids/ids.h"
#include "json/json.h"
#include "platform/state/endpoints.h"
#include "postgres/decode.h"
#include "postgres/pool.h"

namespace bookstore::cli {
namespace {

// Generates checkout traffic for fault injection (`up --fault-injection`), so that the effect of a
// fault on shoppers is visible. Each simulated shopper is a thread that follows the API's retry
// contract: it uses one idempotency key per purchase and retries, on the next orchestrator, for up
// to a minute until it gets a final response (anything but 429, 5xx or 409 `in_progress`).
// Thread-safe.
class DemoLoad {
 public:
  // Maximum rate in orders per second.
  static constexpr int kRateMax = 20;

  // All arguments must outlive this object. The initial rate is 0.
  DemoLoad(const platform::Endpoints& endpoints, postgres::Pool& pool, const base::Clock& clock,
           base::Random& random);
  // Abandons retries and waits for the requests in flight, each of which times out after 10 s.
  ~DemoLoad();
  DemoLoad(const DemoLoad&) = delete;
  DemoLoad& operator=(const DemoLoad&) = delete;

  // Clamps the rate to [0, kRateMax]. At 0 no new purchases start; those in flight still finish.
  void set_rate(int orders_per_second);

  struct Stats {
    int per_second = 0;      // configured rate
    uint64_t accepted = 0;   // received 202
    uint64_t rejected = 0;   // any other final response, none within a minute, or no book to order
    uint64_t retries = 0;    // requests that were retried
    uint64_t in_flight = 0;  // purchases in flight
  };
  Stats stats() const;
  // Returns the ids of the most recent kAcceptedMax accepted orders.
  std::vector<std::string> accepted_orders() const;

 private:
  static constexpr size_t kShoppers = 16;
  static constexpr size_t kAcceptedMax = 10'000;

  void run_shopper(size_t first_client);
  // These two block, and return false on shutdown.
  bool wait_for_turn();
  bool wait_before_retry(base::DurationMs pause_ms);
  // Returns a book with enough stock, or "" if there is none or the query fails.
  std::string choose_book();
  // Returns the order id, or "" after a rejection, a timeout or shutdown.
  std::string buy(std::vector<std::unique_ptr<http::Client>>& clients, size_t& client_index,
                  const std::string& body);

  const platform::Endpoints& endpoints_;
  postgres::Pool& pool_;
  const base::Clock& clock_;
  base::Random& random_;
  mutable std::mutex mutex_;  // guards all fields below except threads_
  std::condition_variable changed_;
  Stats stats_;
  base::SteadyMs next_purchase_ms_ = 0;  // earliest start of the next purchase
  std::deque<std::string> accepted_;
  std::vector<std::string> books_;
  bool stopping_ = false;
  std::vector<std::thread> threads_;
};

constexpr base::DurationMs kPurchaseTimeoutMs = 60'000;
constexpr base::DurationMs kAttemptTimeoutMs = 10'000;
constexpr base::DurationMs kRetryIntervalMs = 250;
constexpr base::DurationMs kBookQueryTimeoutMs = 1'000;

constexpr postgres::Statement kStockedBooks{
    "SELECT book_id FROM inventory.published_stock JOIN catalogue.published_books USING (book_id) "
    "WHERE free >= 20 AND price_minor BETWEEN 500 AND 2500 ORDER BY random() LIMIT 200"};

constexpr std::array kClasses = {"express", "standard", "standard", "economy"};

bool is_final(const absl::StatusOr<http::Response>& response) {
  if (!response.ok() || response->status == 429 || response->status >= 500) return false;
  const auto body = json::parse(response->body);
  return response->status != 409 || !body.ok() || text_at(*body, "/code") != "in_progress";
}

DemoLoad::DemoLoad(const platform::Endpoints& endpoints, postgres::Pool& pool,
                   const base::Clock& clock, base::Random& random)
    : endpoints_(endpoints), pool_(pool), clock_(clock), random_(random) {
  for (size_t shopper = 0; shopper < kShoppers; ++shopper) {
    threads_.emplace_back([this, shopper] {
      pthread_setname_np(pthread_self(), "shopper");
      run_shopper(shopper);
    });
  }
}

DemoLoad::~DemoLoad() {
  {
    const std::lock_guard lock(mutex_);
    stopping_ = true;
  }
  changed_.notify_all();
  for (std::thread& thread : threads_) thread.join();
}

void DemoLoad::set_rate(int orders_per_second) {
  {
    const std::lock_guard lock(mutex_);
    stats_.per_second = std::clamp(orders_per_second, 0, kRateMax);
  }
  changed_.notify_all();
}

DemoLoad::Stats DemoLoad::stats() const {
  const std::lock_guard lock(mutex_);
  return stats_;
}

std::vector<std::string> DemoLoad::accepted_orders() const {
  const std::lock_guard lock(mutex_);
  return {accepted_.begin(), accepted_.end()};
}

void DemoLoad::run_shopper(size_t first_client) {
  std::vector<std::unique_ptr<http::Client>> clients;
  for (int instance = 1; instance <= endpoints_.orchestrators; ++instance) {
    clients.push_back(std::make_unique<http::Client>(endpoints_.http_host(),
                                                     endpoints_.http_port_of(instance), clock_));
  }
  size_t client_index = first_client % clients.size();
  while (wait_for_turn()) {
    const std::string book_id = choose_book();
    const std::string order_id =
        book_id.empty() ? ""
                        : buy(clients, client_index,
                              checkout_body(make_shopper(clock_, random_), {book_id, 1},
                                            kClasses[random_.below(kClasses.size())]));
    const std::lock_guard lock(mutex_);
    --stats_.in_flight;
    ++(order_id.empty() ? stats_.rejected : stats_.accepted);
    if (order_id.empty()) continue;
    accepted_.push_back(order_id);
    if (accepted_.size() > kAcceptedMax) accepted_.pop_front();
  }
}

// Blocks until the next purchase is due. Returns false on shutdown. If all shoppers are busy,
// missed slots are skipped and not made up later.
bool DemoLoad::wait_for_turn() {
  std::unique_lock lock(mutex_);
  while (!stopping_) {
    const base::SteadyMs now_ms = clock_.steady_ms();
    if (stats_.per_second == 0) {
      changed_.wait(lock);
    } else if (next_purchase_ms_ > now_ms) {
      changed_.wait_for(lock, std::chrono::milliseconds(next_purchase_ms_ - now_ms));
    } else {
      next_purchase_ms_ = now_ms + 1'000 / stats_.per_second;
      ++stats_.in_flight;
      return true;
    }
  }
  return false;
}

bool DemoLoad::wait_before_retry(base::DurationMs pause_ms) {
  std::unique_lock lock(mutex_);
  ++stats_.retries;
  return !changed_.wait_for(lock, std::chrono::milliseconds(pause_ms),
                            [this] { return stopping_; });
}

std::string DemoLoad::choose_book() {
  {
    const std::lock_guard lock(mutex_);
    if (!books_.empty()) return books_[random_.below(books_.size())];
  }
  const auto stocked = postgres::all<std::string>(
      pool_.query(kStockedBooks, {}, base::Deadline::after(clock_, kBookQueryTimeoutMs)));
  if (!stocked.ok() || stocked->empty()) return "";
  const std::lock_guard lock(mutex_);
  books_ = *stocked;
  return books_[random_.below(books_.size())];
}

std::string DemoLoad::buy(std::vector<std::unique_ptr<http::Client>>& clients, size_t& client_index,
                          const std::string& body) {
  const std::string key = "demo-load-" + ids::make_ulid(clock_, random_);
  const base::Deadline deadline = base::Deadline::after(clock_, kPurchaseTimeoutMs);
  do {
    const auto response = clients[client_index]->request(
        "POST", "/v1/checkout", {{"Content-Type", "application/json"}, {"Idempotency-Key", key}},
        body, deadline.at_most(clock_, kAttemptTimeoutMs));
    if (is_final(response)) {
      const auto order = json::parse(response->body);
      if (response->status == 202 && order.ok()) return text_at(*order, "/id");
      const std::lock_guard lock(mutex_);
      books_.clear();  // a cached book may be sold out
      return "";
    }
    client_index = (client_index + 1) % clients.size();
  } while (!deadline.passed(clock_) && wait_before_retry(kRetryIntervalMs));
  return "";
}

using ExchangePtr = std::shared_ptr<http::Exchange>;
using platform::Fault;

constexpr base::DurationMs kAuditIntervalMs = 2'000;
constexpr base::DurationMs kBackgroundAuditTimeoutMs = 10'000;
constexpr size_t kSecretBytes = 16;

http::Response error_response(int status, std::string code, std::string detail) {
  http::Problem problem;
  problem.status = status;
  problem.code = std::move(code);
  problem.detail = std::move(detail);
  return http::problem_response(std::move(problem));
}

json::Object process_json(const platform::FaultInjector::ProcessView& view) {
  json::Array possible;
  for (const Fault fault : view.supported_faults) possible.push_back(json::Value(name_of(fault)));
  return {{"name", view.service.name},
          {"running", view.service.state == platform::ServiceState::kRunning},
          {"exits", view.service.unexpected_exits},
          {"possible", std::move(possible)},
          {"fault", view.fault ? json::Value(name_of(*view.fault)) : json::Value(nullptr)},
          {"remaining_ms", view.remaining_ms}};
}

json::Object orders_json(const DemoLoad::Stats& count) {
  return {{"per_second", count.per_second},
          {"accepted", count.accepted},
          {"rejected", count.rejected},
          {"retries", count.retries},
          {"waiting", count.in_flight}};
}

// Maps an audit invariant to the category that the console shows. The default is `other`.
std::string_view category_of(const std::string& invariant) {
  static const std::map<std::string, std::string_view> kCategories = {
      {"promised", "lost"},
      {"charged", "charged_wrongly"},
      {"captured", "charged_wrongly"},
      {"authorised", "charged_wrongly"},
      {"stock", "oversold"},
      {"oversold", "oversold"},
      {"held", "oversold"},
      {"sold", "oversold"}};
  const auto category = kCategories.find(invariant);
  return category == kCategories.end() ? "other" : category->second;
}

json::Object audit_json(const AuditReport& report, base::WallMs at_ms) {
  const auto order_count = [&](const std::string& state) {
    const auto found = report.counts.find("orders " + state);
    return found == report.counts.end() ? 0 : found->second;
  };
  std::map<std::string_view, int64_t> violations = {
      {"lost", 0}, {"charged_wrongly", 0}, {"oversold", 0}, {"other", 0}};
  json::Array findings;
  for (const AuditFinding& finding : report.findings) {
    ++violations[category_of(finding.invariant)];
    findings.push_back(json::Value(
        absl::StrCat(finding.subject, ": expected ", finding.expected, ", found ", finding.found)));
  }
  json::Object audit{{"at", base::format_rfc3339(at_ms)},
                     {"completed", order_count("completed")},
                     {"in_flight", order_count("submitting") + order_count("accepted") +
                                       order_count("executing")}};
  for (const auto& [category, count] : violations) audit[category] = count;
  audit["findings"] = std::move(findings);
  return audit;
}

// Parses the options of "cut_off". All fields are optional, and one of the wrong type is ignored.
platform::Partition parse_partition(const json::Object& body) {
  platform::Partition cut;
  const auto is_set = [&](const char* name) {
    const json::Value* value = body.if_contains(name);
    return value != nullptr && value->is_bool() && value->get_bool();
  };
  cut.allow_inbound = is_set("allow_inbound");
  cut.allow_outbound = is_set("allow_outbound");
  const json::Value* const from = body.if_contains("from");
  if (from != nullptr && from->is_array()) {
    for (const json::Value& other : from->get_array()) {
      if (other.is_string()) cut.peers.emplace_back(other.get_string());
    }
  }
  const json::Value* const delay = body.if_contains("delay_ms");
  if (delay != nullptr && delay->is_int64()) {
    cut.delay_ms = std::clamp<int64_t>(delay->get_int64(), 1, FaultServer::kDelayMaxMs);
  }
  return cut;
}

}  // namespace

// The server and everything that its handlers use. Members are declared in dependency order, so the
// server is destroyed first.
class FaultServer::Impl {
 public:
  Impl(platform::FaultInjector& injector, const platform::Endpoints& endpoints)
      : injector_(injector), endpoints_(endpoints) {
    router_.add("GET", "/faults", authenticated([this](const ExchangePtr& exchange) {
                  respond_with_status(exchange);
                }));
    router_.add("POST", "/faults",
                authenticated([this](const ExchangePtr& exchange) { handle_action(exchange); }));
  }
  // Heals all faults first, because shoppers blocked on a faulty process would delay shutdown.
  ~Impl() {
    for (const auto& view : injector_.processes()) injector_.heal(view.service.name);
    threads_.stop();
  }

  absl::StatusOr<std::string> open() {
    BOOKSTORE_ASSIGN_OR_RETURN(const int port, server_.start());
    return absl::StrCat(secret_, "@127.0.0.1:", port);
  }

 private:
  http::Handler authenticated(http::Handler handler) {
    return [this, handler = std::move(handler)](const ExchangePtr& exchange) {
      const auto authorization = exchange->request().header("Authorization");
      if (crypto::equal_constant_time(authorization, "Bearer " + secret_)) return handler(exchange);
      exchange->respond(
          error_response(403, "token_wrong", "The fault injection secret is missing or wrong."));
    };
  }

  void respond_with_status(const ExchangePtr& exchange) {
    json::Array processes;
    for (const auto& view : injector_.processes()) processes.push_back(process_json(view));
    json::Value audit = nullptr;
    {
      const std::lock_guard lock(mutex_);
      audit = audit_;
    }
    exchange->respond(http::json_response(200, json::Object{{"processes", std::move(processes)},
                                                            {"orders", orders_json(load_.stats())},
                                                            {"audit", std::move(audit)}}));
    audit_soon();
  }

  // Starts an audit in the background, unless one is running or ended less than kAuditIntervalMs
  // ago. A later request returns its result.
  void audit_soon() {
    const std::lock_guard lock(mutex_);
    if (auditing_ || clock_.steady_ms() < audited_ms_ + kAuditIntervalMs) return;
    auditing_ = threads_.try_submit([this] {
      const base::WallMs at_ms = clock_.wall_ms();
      const auto report = audit(pool_, base::Deadline::after(clock_, kBackgroundAuditTimeoutMs),
                                load_.accepted_orders(), AuditMode::kUnderLoad);
      const std::lock_guard audited(mutex_);
      // On failure, keeps the previous result and its timestamp.
      if (report.ok()) audit_ = audit_json(*report, at_ms);
      audited_ms_ = clock_.steady_ms();
      auditing_ = false;
    });
  }

  void handle_action(const ExchangePtr& exchange) {
    const auto body = json::parse(exchange->request().body);
    const std::string action = body.ok() ? text_at(*body, "/action") : "";
    const std::string process = body.ok() ? text_at(*body, "/process") : "";
    absl::Status done;
    if (const auto fault = platform::fault_from_name(action)) {
      done = injector_.inject(process, *fault, parse_partition(body->as_object()));
    } else if (action == "heal") {
      injector_.heal(process);
    } else if (action == "orders" && body->as_object().contains("per_second") &&
               body->at("per_second").is_int64()) {
      load_.set_rate(static_cast<int>(
          std::clamp<int64_t>(body->at("per_second").get_int64(), 0, DemoLoad::kRateMax)));
    } else {
      done = absl::InvalidArgumentError(
          "action must be kill, freeze, cut_off, slow or heal, with a process; or orders, with "
          "per_second.");
    }
    if (done.ok()) return respond_with_status(exchange);
    const bool invalid = absl::IsInvalidArgument(done);
    exchange->respond(error_response(invalid ? 422 : 409,
                                     invalid ? "validation_failed" : "action_refused",
                                     base::str(done.message())));
  }

  const std::string secret_ = base::to_hex(crypto::random_bytes(kSecretBytes));
  const base::SystemClock clock_;
  base::SystemRandom random_;
  platform::FaultInjector& injector_;
  const platform::Endpoints endpoints_;
  postgres::Pool pool_{{.conninfo = endpoints_.database, .connections_max = 2}, clock_};
  DemoLoad load_{endpoints_, pool_, clock_, random_};
  std::mutex mutex_;  // guards the next three fields
  json::Value audit_ = nullptr;
  base::SteadyMs audited_ms_ = 0;
  bool auditing_ = false;
  base::WorkerPool threads_{"fault-audit", 1, 1};
  http::Router router_;
  http::Server server_{{.listen = "127.0.0.1:0", .max_connections = 64}, router_, clock_, random_};
};

FaultServer::FaultServer(std::unique_ptr<Impl> impl, std::string address)
    : impl_(std::move(impl)), address_(std::move(address)) {}

FaultServer::~FaultServer() = default;

absl::StatusOr<std::unique_ptr<FaultServer>> FaultServer::open(
    platform::FaultInjector& injector, const platform::Endpoints& endpoints) {
  auto impl = std::make_unique<Impl>(injector, endpoints);
  BOOKSTORE_ASSIGN_OR_RETURN(std::string address, impl->open());
  return std::unique_ptr<FaultServer>(new FaultServer(std::move(impl), std::move(address)));
}

}  // namespace bookstore::cli
