#include <atomic>
#include <functional>
#include <sstream>
#include <utility>

#include "api/request_headers.h"
#include "base/status.h"
#include "catalogue/files/export.h"
#include "catalogue/files/import_file.h"
#include "catalogue/price.h"
#include "catalogue/routes/routes.h"
#include "checkout/api/card_number.h"
#include "json/json.h"
#include "telemetry/log.h"

namespace bookstore::catalogue_routes {
namespace {

constexpr size_t kListedMax = 200;  // Maximum entries per list. The counts are not capped.
// The response is held in memory.
constexpr size_t kCatalogueExportBytesMax = 32 << 20;
constexpr base::DurationMs kCatalogueExportTimeoutMs = 25'000;

using ImportFlag = std::shared_ptr<std::atomic<bool>>;

// Allows one import or export at a time. Several would block on each other's rows and occupy the
// database threads that shoppers need.
class ImportLock {
 public:
  static std::shared_ptr<ImportLock> try_acquire(const ImportFlag& taken) {
    if (taken->exchange(true)) return nullptr;
    return std::make_shared<ImportLock>(taken);
  }
  explicit ImportLock(ImportFlag taken) : taken_(std::move(taken)) {}
  ~ImportLock() { release(); }
  void release() {
    if (std::exchange(held_, false)) *taken_ = false;
  }
  ImportLock(const ImportLock&) = delete;
  ImportLock& operator=(const ImportLock&) = delete;

 private:
  const ImportFlag taken_;
  bool held_ = true;
};

// Runs `task` on a database thread with the lock, or fails with `overloaded` if the lock is taken.
api::DeferredResult dispatch_with_lock(const ImportFlag& taken, api::Call& call,
                                       std::function<api::Result(api::Call&)> task) {
  auto lock = ImportLock::try_acquire(taken);
  if (lock == nullptr)
    return api::problem("overloaded", "Another import or export is in progress. Retry later.");
  return call.dispatch([task = std::move(task), lock = std::move(lock)](api::Call& dispatched) {
    api::Result result = task(dispatched);
    // Release first: the client may start the next import as soon as it has the response.
    lock->release();
    return result;
  });
}

struct ImportRequest {
  catalogue::ImportOptions options;
  catalogue::SourceOptions source;
  std::string file_name;
};

// Stores one query parameter in `request`. Returns what is wrong with its value, an empty string
// if it is valid, or nullopt if there is no such parameter.
std::optional<std::string> read_import_parameter(const std::string& name, const std::string& value,
                                                 ImportRequest& request) {
  auto& [options, source, file_name] = request;
  if (name == "file_name") {
    file_name = checkout::contains_card_number(value) ? "[card number]" : value;
    return "";
  }
  if (name == "dry_run" || name == "recount") {
    (name == "dry_run" ? options.dry_run : options.recount) = value == "true";
    return value == "true" || value == "false" ? "" : "Must be true or false.";
  }
  if (name == "counted_at_ms") {
    options.counted_at_ms = api::parse_number(value, 1, source.now_ms);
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

absl::StatusOr<ImportRequest> parse_import_request(const api::Call& call) {
  ImportRequest request{.source = {.now_ms = call.clock().wall_ms()}};
  std::vector<http::ProblemError> errors;
  for (const auto& [name, value] : call.request().query) {
    const auto error = read_import_parameter(name, value, request);
    if (!error) {
      errors.push_back({"query", "unknown",
                        "Valid parameters are dry_run, recount, counted_at_ms, currency, country, "
                        "map and file_name."});
    } else if (!error->empty()) {
      errors.push_back({"query:" + name, "invalid", *error});
    }
  }
  if (errors.empty()) return request;
  return api::problem("invalid_parameter", "", errors);
}

api::Result run_import(const ImportRequest& request, api::Call& call) {
  std::istringstream body(call.take_body());
  const auto report =
      catalogue::import_file(body, 0, request.source, call.pool(), call.clock(), request.options);
  call.extend_audit_target(catalogue::import_audit_target(request.file_name, report));
  if (request.options.dry_run) call.extend_audit_target("(dry run)");
  if (absl::IsInvalidArgument(report.status())) {
    return api::problem("validation_failed",
                        catalogue::displayable(base::str(report.status().message())));
  }
  BOOKSTORE_RETURN_IF_ERROR(report.status());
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
      return api::problem("validation_failed",
                          catalogue::displayable(report->read_error) +
                              (written > 0 ? ". The books before that point were imported." : ""));
    }
  }
  return http::json_response(200, catalogue::import_report_json(*report, dry_run, kListedMax));
}

constexpr api::Route kImportBooks{
    .method = "POST",
    .path = "/admin/v1/catalogue/import",
    .id = "importBooks",
    .summary = "Import books and stock from a file",
    .description =
        "Imports a table or an ONIX message of up to 4 MiB, like `./bookstore import`. The format "
        "is recognised from the content, not from `Content-Type`. Invalid records are skipped and "
        "reported. Each list in the report is limited to 200 entries.",
    .scope = operators::kCatalogue,
    .audit = "catalogue.import",
    .starts_on_http_thread = true,
    .parameters =
        {{"recount", R"({"type": "boolean", "default": false})",
          "Treats every stock quantity as a new count, even if it equals that of the previous "
          "import or predates a later count."},
         {"dry_run", R"({"type": "boolean", "default": false})",
          "Reports the changes without applying them."},
         {"counted_at_ms", R"({"type": "integer", "minimum": 1})",
          "The time of the stock count, in Unix milliseconds. Later shipments and returns "
          "adjust it. Defaults to the current time."},
         {"currency", "string",
          "The ISO 4217 currency of prices that do not specify one, and the choice among prices in "
          "several currencies."},
         {"country", R"({"type": "string", "pattern": "^[A-Za-z]{2}$"})",
          "The shop's ISO 3166-1 alpha-2 country, for ONIX prices that differ by territory."},
         {"file_name", "string", "The name of the file, for the audit log."},
         {"map", R"({"type": "array", "items": {"type": "string", "pattern": "^.+=[^=]+$"}})",
          "`COLUMN=FIELD` reads a column of a table as one of the report's `fields`, or as "
          "`ignore`."}},
    .body = {.media = {"text/csv", "application/octet-stream"}, .bytes_max = kImportBytesMax},
    .responses = {{200, "The changes that were applied or, in a dry run, would be applied.",
                   "ImportReport"},
                  {413, "The request body exceeds 4 MiB, or 64 KiB without an admin token."},
                  {422,
                   "The file cannot be read, or not to its end. `detail` gives the reason and "
                   "states whether earlier records were imported."}},
    .problems = {"invalid_parameter", "validation_failed"},
};
api::DeferredResult post_import(const ImportFlag& taken, api::Call& call) {
  BOOKSTORE_ASSIGN_OR_RETURN(ImportRequest request, parse_import_request(call));
  return dispatch_with_lock(taken, call, std::bind_front(run_import, std::move(request)));
}

api::Result run_export(api::Call& call) {
  std::string file;
  const auto books = catalogue::export_catalogue(
      call.pool(), call.deadline_after(kCatalogueExportTimeoutMs), [&file](std::string_view text) {
        file += text;
        return file.size() > kCatalogueExportBytesMax ? absl::OutOfRangeError("")
                                                      : absl::OkStatus();
      });
  if (absl::IsOutOfRange(books.status())) {
    return api::problem("action_refused",
                        "The export is larger than 32 MiB. Use the command 'bookstore export'.");
  }
  BOOKSTORE_RETURN_IF_ERROR(books.status());
  http::Response response = http::text_response(200, std::move(file), "text/csv; charset=utf-8");
  response.headers.set("Content-Disposition", "attachment; filename=\"catalogue.csv\"");
  return response;
}

constexpr api::Route kExportBooks{
    .method = "GET",
    .path = "/admin/v1/catalogue/export",
    .id = "exportBooks",
    .summary = "Export books and stock as CSV",
    .description =
        "Returns the file that `./bookstore export` writes, up to 32 MiB. Importing it later does "
        "not restore sold copies.",
    .scope = operators::kRead,
    .audit = "catalogue.export",
    .starts_on_http_thread = true,
    .responses = {{.status = 200,
                   .description =
                       "Every field of every book, with its cover URL and the copies for sale.",
                   .headers = {"Content-Disposition"},
                   .media = {"text/csv"}},
                  {409, "The export is larger than 32 MiB."}},
    .problems = {"action_refused"},
};
api::DeferredResult get_export(const ImportFlag& taken, api::Call& call) {
  return dispatch_with_lock(taken, call, run_export);
}

}  // namespace

void add_import_routes(api::Routes& routes) {
  const auto taken = std::make_shared<std::atomic<bool>>(false);
  routes.add(kImportBooks, post_import, taken);
  routes.add(kExportBooks, get_export, taken);
}

}  // namespace bookstore::catalogue_routes
