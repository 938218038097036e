#include "test_platform.h"

#include <gtest/gtest.h>
#include <signal.h>
#include <stdlib.h>

#include <cstdlib>

#include "absl/strings/str_cat.h"
#include "base/file.h"
#include "base/status.h"
#include "catalogue/files/import_file.h"
#include "http/client.h"
#include "platform/certificates.h"
#include "platform/fault_injection/proxy_wiring.h"
#include "platform/os/ports.h"
#include "platform/postgres/service_roles.h"

namespace bookstore::integration {
namespace {

constexpr base::DurationMs kStartMs = 60'000;
constexpr base::DurationMs kProbeMs = 1'000;
// Interval at which readiness is polled.
constexpr base::DurationMs kPollIntervalMs = 25;

const std::filesystem::path kBinaries = BOOKSTORE_BINARIES;

// Returns the embedding model's folder, or an empty path. Searches the same locations as the
// embedding tests.
std::filesystem::path find_model() {
  const std::filesystem::path root = BOOKSTORE_SOURCE_DIR;
  std::vector<std::filesystem::path> folders = {root / ".cache/model", root / "var/model"};
  if (const char* given = std::getenv("BOOKSTORE_MODEL_DIR"))
    folders.insert(folders.begin(), given);
  for (const auto& folder : folders) {
    if (std::filesystem::exists(folder / "model.safetensors")) return folder;
  }
  return {};
}

std::string catalogue() {
  std::string csv =
      "id,isbn13,title,authors,year,language,subjects,description,price_minor,currency,stock\n";
  for (const TestBook& book : {kPlenty, kAlsoPlenty, kFew, kFifty, kSoldOut}) {
    absl::StrAppend(&csv, book.id, ",,The book ", book.id,
                    ",A. Uthor,2001,en,tests,A book for tests of the whole platform.,",
                    book.price_minor, ",EUR,", book.stock, "\n");
  }
  return csv;
}

}  // namespace

std::string TestPlatform::reason_to_skip() {
  if (!postgres::TestDatabase::available()) return postgres::TestDatabase::kSkipReason;
  for (const auto& group : platform::service_groups()) {
    for (const platform::ServiceInstance& service : group) {
      if (!std::filesystem::exists(kBinaries / service.binary)) {
        return "bin/" + service.binary + " is not built here";
      }
    }
  }
  return "";
}

TestPlatform::TestPlatform(Settings settings)
    : settings_(std::move(settings)),
      model_(find_model()),
      has_suggestions_(!model_.empty() && settings_.excluded.count("suggestions") == 0) {
  endpoints_.orchestrators = settings_.orchestrators;
}

TestPlatform::~TestPlatform() {
  stop();
  std::error_code ignored;
  if (state_) std::filesystem::remove_all(state_->path(), ignored);
}

void TestPlatform::stop() {
  if (!supervisor_) return;
  for (; !started_.empty(); started_.pop_back()) supervisor_->stop(started_.back());
  network_.reset();
  supervisor_.reset();
  logs_->flush();
}

absl::Status TestPlatform::start() {
  std::string folder = std::filesystem::temp_directory_path() / "bookstore-integration-XXXXXX";
  if (mkdtemp(folder.data()) == nullptr)
    return absl::InternalError("cannot create a temporary folder");
  state_ = std::make_unique<platform::StateDir>(folder);
  BOOKSTORE_RETURN_IF_ERROR(state_->create());
  BOOKSTORE_RETURN_IF_ERROR(platform::ensure_key_file(state_->key_file()));
  BOOKSTORE_RETURN_IF_ERROR(platform::ensure_key_file(state_->fraud_key_file()));
  BOOKSTORE_RETURN_IF_ERROR(platform::ensure_key_file(state_->admin_token_file()));
  const std::map<std::string, uint16_t> names =
      platform::default_ports({.executors = settings_.executors, .checkers = settings_.checkers});
  BOOKSTORE_ASSIGN_OR_RETURN(endpoints_.http_port,
                             platform::choose_consecutive_ports(endpoints_.orchestrators, random_));
  std::set<uint16_t> reserved;
  for (int i = 1; i <= endpoints_.orchestrators; ++i) reserved.insert(endpoints_.http_port_of(i));
  BOOKSTORE_ASSIGN_OR_RETURN(
      endpoints_.orchestrator_metrics,
      platform::choose_metrics_ports(endpoints_.http_port, endpoints_.orchestrators, random_,
                                     reserved));
  reserved.insert(endpoints_.orchestrator_metrics.begin(), endpoints_.orchestrator_metrics.end());
  BOOKSTORE_ASSIGN_OR_RETURN(endpoints_.grpc,
                             platform::choose_free_ports(names, random_, reserved));
  endpoints_.database = database_.conninfo();
  endpoints_.key_file = state_->key_file().string();
  endpoints_.admin_token_file = state_->admin_token_file().string();
  if (settings_.tls) {
    endpoints_.certificates = state_->certificates().string();
    BOOKSTORE_RETURN_IF_ERROR(platform::issue_certificates(endpoints_.certificates, /*days=*/1));
  }
  BOOKSTORE_RETURN_IF_ERROR(load_catalogue());
  BOOKSTORE_RETURN_IF_ERROR(start_services());
  return read_contract();
}

absl::Status TestPlatform::read_contract() {
  http::Client client("127.0.0.1", endpoints_.http_port, clock_);
  BOOKSTORE_ASSIGN_OR_RETURN(
      const http::Response response,
      client.request("GET", "/openapi.json", {}, "", base::Deadline::after(clock_, 10'000)));
  BOOKSTORE_ASSIGN_OR_RETURN(
      json::Value document,
      json::parse(response.body, {.max_bytes = response.body.size(), .max_depth = 40}));
  contract_.emplace(std::move(document));
  return absl::OkStatus();
}

void TestPlatform::check_response(const std::string& method, const std::string& target,
                                  const http::Response& response) const {
  for (const std::string& violation : contract_->validate(method, target, response)) {
    ADD_FAILURE() << violation;
  }
}

absl::Status TestPlatform::load_catalogue() {
  BOOKSTORE_ASSIGN_OR_RETURN(const catalogue::ImportReport report,
                             catalogue::import_text(catalogue(), database_.pool(), clock_));
  if (report.inserted != 5) return absl::InternalError("the test catalogue was not loaded");
  return absl::OkStatus();
}

bool TestPlatform::is_enabled(const platform::ServiceInstance& service) const {
  if (service.name == "suggestions") return has_suggestions_;
  return settings_.excluded.count(service.name) == 0;
}

void TestPlatform::suspend_restart(const std::string& service) {
  const std::lock_guard lock(down_mutex_);
  down_.insert(service);
}

void TestPlatform::allow_restart(const std::string& service) {
  const std::lock_guard lock(down_mutex_);
  down_.erase(service);
}

bool TestPlatform::may_start(const std::string& service) const {
  const std::lock_guard lock(down_mutex_);
  return down_.count(service) == 0;
}

absl::Status TestPlatform::start_services() {
  logs_ = std::make_unique<platform::LogCollector>(state_->logs());
  supervisor_ = std::make_unique<platform::Supervisor>(*logs_, clock_, random_);
  BOOKSTORE_ASSIGN_OR_RETURN(
      endpoints_.service_databases,
      platform::ensure_service_roles(*state_, endpoints_.database, clock_,
                                     base::Deadline::after(clock_, kStartMs)));
  if (settings_.interceptor) BOOKSTORE_RETURN_IF_ERROR(proxy_database());
  for (const auto& group : platform::service_groups(endpoints_))
    BOOKSTORE_RETURN_IF_ERROR(start_group(group));
  return absl::OkStatus();
}

// Routes the services' database connections through the fault proxy. The test's own pool continues
// to use the real socket.
absl::Status TestPlatform::proxy_database() {
  network_ = std::make_unique<platform::FaultProxy>(platform::make_caller_resolver(*supervisor_),
                                                    settings_.interceptor);
  const std::filesystem::path real_socket = postgres::socket_of(endpoints_.database);
  if (real_socket.empty())
    return absl::FailedPreconditionError("the test database must use a Unix socket");
  const std::filesystem::path folder = state_->path() / "database";
  std::filesystem::create_directories(folder);
  for (auto& [service, conninfo] : endpoints_.service_databases)
    conninfo = postgres::with_socket_in(conninfo, folder);
  return network_->add_route("postgres", folder / real_socket.filename(), real_socket);
}

absl::Status TestPlatform::start_group(const std::vector<platform::ServiceInstance>& group) {
  std::vector<std::string>& names = started_.emplace_back();
  for (const platform::ServiceInstance& service : group) {
    if (!is_enabled(service)) continue;
    BOOKSTORE_ASSIGN_OR_RETURN(platform::ServiceSpec spec, spec_of(service));
    supervisor_->start(std::move(spec));
    names.push_back(service.name);
  }
  for (const std::string& name : names) BOOKSTORE_RETURN_IF_ERROR(wait_ready(name, kStartMs));
  return absl::OkStatus();
}

absl::StatusOr<platform::ServiceSpec> TestPlatform::spec_of(
    const platform::ServiceInstance& service) {
  platform::ServiceSpec spec = platform::service_spec(service, endpoints_, *state_, model_);
  spec.child.argv[0] = kBinaries / service.binary;
  for (const std::string& variable : settings_.environment)
    spec.child.environment.push_back(variable);
  if (const auto extra = settings_.arguments.find(service.name);
      extra != settings_.arguments.end()) {
    spec.child.argv.insert(spec.child.argv.end(), extra->second.begin(), extra->second.end());
  }
  if (network_ != nullptr && service.default_port != 0)
    BOOKSTORE_RETURN_IF_ERROR(
        platform::route_through_proxy(*network_, service, endpoints_, random_, spec.child));
  spec.can_start = [this, name = service.name] { return may_start(name); };
  spec.restart_delay_max_ms = settings_.restart_delay_max_ms;
  return spec;
}

platform::ServiceInstance TestPlatform::find(const std::string& service) const {
  for (const auto& group : platform::service_groups(endpoints_)) {
    for (const platform::ServiceInstance& name : group) {
      if (name.name == service) return name;
    }
  }
  abort();
}

absl::Status TestPlatform::wait_ready(const std::string& service, base::DurationMs within_ms) {
  const uint16_t port = platform::readiness_port(find(service), endpoints_);
  const base::Deadline deadline = base::Deadline::after(clock_, within_ms);
  while (!deadline.passed(clock_)) {
    if (supervisor_->service(service).state == platform::ServiceState::kRunning) {
      http::Client client("127.0.0.1", port, clock_);
      const auto response =
          client.request("GET", "/readyz", {}, "", deadline.at_most(clock_, kProbeMs));
      if (response.ok() && response->status == 200) return absl::OkStatus();
    }
    // Sleep for one interval. The supervisor reports starts and exits, but not readiness.
    supervisor_->wait(
        service, [](const platform::ServiceView&) { return false; },
        deadline.at_most(clock_, kPollIntervalMs));
  }
  return absl::DeadlineExceededError(
      absl::StrCat(service, " is not ready; last log line: ", logs_->last_line(service)));
}

absl::Status TestPlatform::kill_service(const std::string& service, int signal) {
  const platform::ServiceView before = supervisor_->service(service);
  if (before.pid <= 0 || kill(before.pid, signal) != 0) {
    return absl::FailedPreconditionError(service + " is not running");
  }
  const bool exited = supervisor_->wait(
      service,
      [&](const platform::ServiceView& view) {
        return view.unexpected_exits > before.unexpected_exits;
      },
      base::Deadline::after(clock_, 10'000));
  return exited ? absl::OkStatus() : absl::DeadlineExceededError(service + " did not exit");
}

std::string TestPlatform::unexpected_exits() const {
  if (!supervisor_) return "";
  std::string text;
  for (const platform::ServiceView& view : supervisor_->services()) {
    if (view.unexpected_exits > 0) absl::StrAppend(&text, view.name, ": ", view.last_exit, "\n");
  }
  return text;
}

std::string TestPlatform::combined_output() const {
  if (logs_) logs_->flush();
  const auto text = base::read_file(state_->logs() / "platform.log");
  return text.ok() ? *text : "";
}

}  // namespace bookstore::integration
