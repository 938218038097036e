#include "orchestrator/admin_api/import_route.h"

#include <atomic>
#include <sstream>
#include <utility>

#include "base/status.h"
#include "catalogue/files/export.h"
#include "catalogue/files/import_file.h"
#include "catalogue/price.h"
#include "json/json.h"
#include "orchestrator/admin_api/fraud/fraud_routes.h"
#include "orchestrator/auth/admin_auth.h"
#include "orchestrator/middleware/database_dispatch.h"
#include "orchestrator/middleware/problems.h"
#include "orchestrator/middleware/request_headers.h"
#include "telemetry/log.h"

namespace bookstore::orchestrator {
namespace {

using ExchangePtr = std::shared_ptr<http::Exchange>;

constexpr char kPath[] = "/admin/v1/catalogue/import";
constexpr size_t kListedMax = 200;  // Maximum entries per list. The counts are not capped.
// The response is held in memory.
constexpr size_t kCatalogueExportBytesMax = 32 << 20;
constexpr base::DurationMs kCatalogueExportTimeoutMs = 25'000;

// Allows one import or export at a time. Several would block on each other's rows and occupy the
// database threads that shoppers need.
class ImportLock {
 public:
  static std::shared_ptr<ImportLock> try_acquire(const std::shared_ptr<std::atomic<bool>>& taken) {
    if (taken->exchange(true)) return nullptr;
    return std::make_shared<ImportLock>(taken);
  }
  explicit ImportLock(std::shared_ptr<std::atomic<bool>> taken) : taken_(std::move(taken)) {}
  ~ImportLock() { release(); }
  void release() {
    if (std::exchange(held_, false)) *taken_ = false;
  }
  ImportLock(const ImportLock&) = delete;
  ImportLock& operator=(const ImportLock&) = delete;

 private:
  const std::shared_ptr<std::atomic<bool>> taken_;
  bool held_ = true;
};

struct ImportRequest {
  catalogue::ImportOptions options;
  catalogue::SourceOptions source;
};

// Stores one query parameter in `request`. Returns what is wrong with its value, an empty string
// if it is valid, or nullopt if there is no such parameter.
std::optional<std::string> read_import_parameter(const std::string& name, const std::string& value,
                                                 ImportRequest& request) {
  auto& [options, source] = request;
  if (name == "dry_run" || name == "recount") {
    (name == "dry_run" ? options.dry_run : options.recount) = value == "true";
    return value == "true" || value == "false" ? "" : "Must be true or false.";
  }
  if (name == "counted_at_ms") {
    options.counted_at_ms = parse_number(value, 1, source.now_ms);
    return options.counted_at_ms ? "" : "Must be a past time in Unix milliseconds.";
  }
  if (name == "currency") {
    source.currency = catalogue::read_currency(value).value_or("");
    return source.currency.empty() ? "Must be a currency code such as EUR." : "";
  }
  if (name == "country") {
    source.country = catalogue::read_country(value).value_or("");
    return source.country.empty() ? "Must be a two-letter country code such as DE." : "";
  }
  if (name != "map") return std::nullopt;
  const auto mapping = catalogue::read_mapping(value);
  if (mapping) source.mapping.push_back(*mapping);
  return mapping ? "" : "Must have the form COLUMN=FIELD.";
}

// Parses the query parameters. If one is invalid, responds with 400 and returns nullopt.
std::optional<ImportRequest> parse_import_request(const RouteContext& context,
                                                  http::Exchange& exchange) {
  ImportRequest request{.source = {.now_ms = context.clock.wall_ms()}};
  std::vector<http::ProblemError> errors;
  for (const auto& [name, value] : exchange.request().query) {
    const auto error = read_import_parameter(name, value, request);
    if (!error) {
      errors.push_back(
          {"query", "unknown",
           "Valid parameters are dry_run, recount, counted_at_ms, currency, country and map."});
    } else if (!error->empty()) {
      errors.push_back({"query:" + name, "invalid", *error});
    }
  }
  if (errors.empty()) return request;
  respond_error(exchange, "invalid_parameter", "", std::move(errors));
  return std::nullopt;
}

void import(const RouteContext& context, const ExchangePtr& exchange, const ImportRequest& request,
            ImportLock& import_lock) {
  std::istringstream body(exchange->take_body());
  const auto report =
      catalogue::import_file(body, 0, request.source, context.pool, context.clock, request.options);
  // Release first: the client may start the next import as soon as it has the response.
  import_lock.release();
  if (absl::IsInvalidArgument(report.status())) {
    return respond_error(*exchange, "validation_failed",
                         catalogue::displayable(base::str(report.status().message())));
  }
  if (!report.ok()) return respond_database_error(*exchange, report.status());
  const bool dry_run = request.options.dry_run;
  if (!dry_run) {
    const int64_t written = report->inserted + report->changed + report->withdrawn +
                            static_cast<int64_t>(report->recounts.count);
    telemetry::log(telemetry::Level::kInfo, "operator_action",
                   {{"action", "import"},
                    {"inserted", std::to_string(report->inserted)},
                    {"changed", std::to_string(report->changed)},
                    {"recounted", std::to_string(report->recounts.count)},
                    {"rejected", std::to_string(report->bad_lines.count)}});
    // An error status, so that neither a script nor the audit log records a success.
    if (!report->read_error.empty()) {
      return respond_error(*exchange, "validation_failed",
                           catalogue::displayable(report->read_error) +
                               (written > 0 ? ". The books before that point were imported." : ""));
    }
  }
  exchange->respond(
      http::json_response(200, catalogue::import_report_json(*report, dry_run, kListedMax)));
}

void export_books(const RouteContext& context, http::Exchange& exchange, ImportLock& import_lock) {
  std::string file;
  const auto books = catalogue::export_catalogue(
      context.pool, base::Deadline::after(context.clock, kCatalogueExportTimeoutMs),
      [&file](std::string_view text) {
        file += text;
        return file.size() > kCatalogueExportBytesMax ? absl::OutOfRangeError("")
                                                      : absl::OkStatus();
      });
  import_lock.release();
  if (absl::IsOutOfRange(books.status())) {
    return respond_error(exchange, "action_refused",
                         "The export is larger than 32 MiB. Use the command 'bookstore export'.");
  }
  if (!books.ok()) return respond_database_error(exchange, books.status());
  http::Response response = http::text_response(200, std::move(file), "text/csv; charset=utf-8");
  response.headers.set("Content-Disposition", "attachment; filename=\"catalogue.csv\"");
  exchange.respond(std::move(response));
}

// Runs `task` on a database thread with the lock, or responds with 503 if the lock is taken.
void run_with_import_lock(const RouteContext& context, const ExchangePtr& exchange,
                          const std::shared_ptr<std::atomic<bool>>& taken,
                          std::function<void(ImportLock&)> task) {
  auto import_lock = ImportLock::try_acquire(taken);
  if (import_lock == nullptr) {
    return respond_error(*exchange, "overloaded",
                         "Another import or export is in progress. Retry later.");
  }
  run_on_database_thread(
      context, exchange,
      [task = std::move(task), import_lock = std::move(import_lock)] { task(*import_lock); });
}

}  // namespace

void add_import_route(AdminRouter& router, const RouteContext& context) {
  const auto taken = std::make_shared<std::atomic<bool>>(false);
  router.add("POST", kPath, [&context, taken](const ExchangePtr& exchange) {
    const auto request = parse_import_request(context, *exchange);
    if (!request) return;
    run_with_import_lock(context, exchange, taken, [&context, exchange, request](ImportLock& lock) {
      import(context, exchange, *request, lock);
    });
  });
  router.add("GET", "/admin/v1/catalogue/export",
             [&context, taken](const ExchangePtr& exchange) {
               run_with_import_lock(context, exchange, taken,
                                    [&context, exchange](ImportLock& lock) {
                                      export_books(context, *exchange, lock);
                                    });
             },
             {"text/csv"});
}

http::BodyLimitOverride import_body_rule(const RouteContext& context) {
  return [&context](const http::Request& request) -> size_t {
    const bool permitted =
        (request.path == kPath && has_scope(context, request, operators::kCatalogue)) ||
        (request.path == kLabelImportPath && has_scope(context, request, operators::kOrders));
    return permitted ? kImportBytesMax : 0;
  };
}

}  // namespace bookstore::orchestrator
