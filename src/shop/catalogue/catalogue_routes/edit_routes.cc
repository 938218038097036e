#include "orchestrator/admin_api/books/edit_routes.h"

#include "base/status.h"
#include "catalogue/import/import.h"
#include "ids/ids.h"
#include "json/json.h"
#include "orchestrator/admin_api/action_request.h"
#include "orchestrator/admin_api/books/book_record.h"
#include "orchestrator/auth/audited_exchange.h"
#include "orchestrator/middleware/database_dispatch.h"
#include "orchestrator/middleware/problems.h"
#include "telemetry/log.h"

namespace bookstore::orchestrator {
namespace {

constexpr base::DurationMs kBookEditTimeoutMs = 5'000;  // An import may hold the same locks.
constexpr base::DurationMs kVocabularyTimeoutMs = 20'000;

http::Response book_record_response(int status, const catalogue::EditableBook& book) {
  http::Response response = http::json_response(status, book_record_json(book));
  response.headers.set("ETag", "\"" + std::to_string(book.listed.revision) + "\"");
  return response;
}

// Returns the book in the request's body, or responds with an error and returns nullopt.
std::optional<catalogue::BookRow> read_book_body(http::Exchange& exchange,
                                                 const std::string& path_id) {
  const auto document = read_json_body(exchange);
  if (!document) return std::nullopt;
  std::vector<http::ProblemError> errors;
  catalogue::BookRow row = read_book_record(*document, path_id, errors);
  if (errors.empty()) return row;
  respond_error(exchange, "validation_failed", "", std::move(errors));
  return std::nullopt;
}

void respond_to_edit(const RouteContext& context, http::Exchange& exchange,
                     const absl::StatusOr<catalogue::EditResult>& result) {
  using Outcome = catalogue::EditResult::Outcome;
  if (!result.ok()) return respond_database_error(exchange, result.status());
  const std::string& book_id = result->stored.listed.book.id;
  if (result->outcome == Outcome::kNoSuchBook) return respond_error(exchange, "no_such_book");
  if (result->outcome == Outcome::kRevisionMismatch)
    return respond_error(exchange, "revision_mismatch",
                         "The book has changed since it was read. Nothing was saved.");
  if (result->outcome == Outcome::kExists)
    return respond_error(exchange, "action_refused",
                         "The book " + book_id + " already exists. Edit it, or use another id.");
  const bool added = exchange.request().method == "POST";
  if (added) extend_audit_target(exchange, book_id);
  // The book is saved even if this fails. The next import or edit repeats it.
  const absl::Status refreshed =
      result->text_changed ? catalogue::Store(context.pool)
                                 .refresh_vocabulary(context.deadline_after(kVocabularyTimeoutMs))
                           : absl::OkStatus();
  telemetry::log(refreshed.ok() ? telemetry::Level::kInfo : telemetry::Level::kWarning,
                 "operator_action",
                 {{"action", added ? "add_book" : "replace_book"},
                  {"book_id", book_id},
                  {"vocabulary", refreshed.ok() ? "current" : base::describe(refreshed)}});
  http::Response response = book_record_response(added ? 201 : 200, result->stored);
  if (added) response.headers.set("Location", "/admin/v1/books/" + book_id);
  exchange.respond(std::move(response));
}

void show_book_record(const RouteContext& context, http::Exchange& exchange,
                      const std::string& book_id) {
  const auto book = catalogue::read_editable_book(
      book_id, context.pool, context.deadline_after(RouteContext::kAdminTimeoutMs));
  if (!book.ok()) return respond_database_error(exchange, book.status());
  if (!*book) return respond_error(exchange, "no_such_book");
  exchange.respond(book_record_response(200, **book));
}

void put_book_record(const RouteContext& context, http::Exchange& exchange,
                     const std::string& book_id) {
  const auto row = read_book_body(exchange, book_id);
  if (!row) return;
  respond_to_edit(context, exchange,
                  catalogue::replace_book(*row, required_revision(exchange.request()), context.pool,
                                          context.deadline_after(kBookEditTimeoutMs)));
}

void delete_book(const RouteContext& context, http::Exchange& exchange,
                 const std::string& book_id) {
  const auto removed =
      catalogue::remove_book(book_id, context.pool, context.deadline_after(kBookEditTimeoutMs));
  if (!removed.ok()) return respond_database_error(exchange, removed.status());
  if (!*removed) return respond_error(exchange, "no_such_book");
  telemetry::log(telemetry::Level::kInfo, "operator_action",
                 {{"action", "delete_book"}, {"book_id", book_id}});
  exchange.respond({.status = 204});
}

}  // namespace

void add_book_edit_routes(AdminRouter& router, const RouteContext& context) {
  router.add_blocking(
      "POST", "/admin/v1/books", [&context](const std::shared_ptr<http::Exchange>& exchange) {
        const auto row = read_book_body(*exchange, "");
        if (!row) return;
        respond_to_edit(
            context, *exchange,
            catalogue::add_book(*row, context.pool, context.deadline_after(kBookEditTimeoutMs)));
      });
  const auto add = [&](const char* method, auto handler) {
    router.add_blocking(method, "/admin/v1/books/{id}",
                        [&context, handler](const std::shared_ptr<http::Exchange>& exchange) {
                          const std::string book_id = exchange->request().path_param("id");
                          if (!ids::valid_book_id(book_id))
                            return respond_error(*exchange, "no_such_book");
                          handler(context, *exchange, book_id);
                        });
  };
  add("GET", show_book_record);
  add("PUT", put_book_record);
  add("DELETE", delete_book);
}

}  // namespace bookstore::orchestrator
