#include "api/request_headers.h"
#include "base/status.h"
#include "catalogue/import/import.h"
#include "catalogue/routes/book_record.h"
#include "catalogue/routes/routes.h"
#include "covers/store.h"
#include "ids/ids.h"
#include "json/json.h"
#include "telemetry/log.h"

namespace bookstore::catalogue_routes {
namespace {

constexpr base::DurationMs kVocabularyTimeoutMs = 20'000;

http::Response book_record_response(int status, const catalogue::EditableBook& book) {
  http::Response response = http::json_response(status, book_record_json(book));
  response.headers.set("ETag", "\"" + std::to_string(book.listed.revision) + "\"");
  return response;
}

absl::StatusOr<std::string> edited_book_id(const api::Call& call) {
  if (!ids::valid_book_id(call.path("id"))) return api::problem("no_such_book");
  return call.path("id");
}

absl::StatusOr<catalogue::BookRow> read_book_body(api::Call& call, const std::string& path_id) {
  BOOKSTORE_ASSIGN_OR_RETURN(const json::Value document, call.json_body());
  std::vector<http::ProblemError> errors;
  catalogue::BookRow row = read_book_record(document, path_id, errors);
  if (!errors.empty()) return api::problem("validation_failed", "", errors);
  return row;
}

api::Result finish_edit(api::Call& call, const absl::StatusOr<catalogue::EditResult>& result) {
  using Outcome = catalogue::EditResult::Outcome;
  BOOKSTORE_RETURN_IF_ERROR(result.status());
  const std::string& book_id = result->stored.listed.book.id;
  if (result->outcome == Outcome::kNoSuchBook) return api::problem("no_such_book");
  if (result->outcome == Outcome::kRevisionMismatch)
    return api::problem("revision_mismatch",
                        "The book has changed since it was read. Nothing was saved.");
  if (result->outcome == Outcome::kExists)
    return api::problem("action_refused",
                        "The book " + book_id + " already exists. Edit it, or use another id.");
  const bool added = call.request().method == "POST";
  if (added) call.extend_audit_target(book_id);
  // The book is saved even if this fails. The next import or edit repeats it.
  const absl::Status refreshed =
      result->text_changed ? catalogue::Store(call.pool())
                                 .refresh_vocabulary(call.deadline_after(kVocabularyTimeoutMs))
                           : absl::OkStatus();
  telemetry::log(refreshed.ok() ? telemetry::Level::kInfo : telemetry::Level::kWarning,
                 "operator_action",
                 {{"action", added ? "add_book" : "replace_book"},
                  {"book_id", book_id},
                  {"vocabulary", refreshed.ok() ? "current" : base::describe(refreshed)}});
  http::Response response = book_record_response(added ? 201 : 200, result->stored);
  if (added) response.headers.set("Location", "/admin/v1/books/" + book_id);
  return response;
}

constexpr api::Route kAddBook{
    .method = "POST",
    .path = "/admin/v1/books",
    .id = "addBook",
    .summary = "Add a book",
    .description =
        "Adds a book or a used copy. Without `id`, a new book with an ISBN gets the ISBN as its "
        "id, and any other book a generated id.",
    .scope = operators::kCatalogue,
    .audit = "book.add",
    .body = {"BookRecord"},
    .responses = {{201, "The stored book.", "BookRecord", {"ETag", "Location"}},
                  {409,
                   "The id is taken, or `id` is omitted and the ISBN already has a new offer."},
                  {422, "The book is invalid, and nothing was saved. `errors` lists the fields."}},
    .problems = {"action_refused"},
};
api::Result post_book(api::Call& call) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto row, read_book_body(call, ""));
  return finish_edit(call, catalogue::add_book(row, call.pool(), call.deadline()));
}

constexpr api::Route kGetBookRecord{
    .method = "GET",
    .path = "/admin/v1/books/{id}",
    .id = "getBookRecord",
    .summary = "Get a book for editing",
    .description = "Returns the editable fields of a book. The result is a valid body for `PUT`.",
    .scope = operators::kRead,
    .audit = "book.read",
    .parameters = {{"id", "BookId"}},
    .responses = {{200, "The book.", "BookRecord", {"ETag"}}, {404, "There is no such book."}},
    .problems = {"no_such_book"},
};
api::Result get_book_record(api::Call& call) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto book_id, edited_book_id(call));
  BOOKSTORE_ASSIGN_OR_RETURN(const auto book,
                             catalogue::read_editable_book(book_id, call.pool(), call.deadline()));
  if (!book) return api::problem("no_such_book");
  return book_record_response(200, *book);
}

constexpr api::Route kReplaceBook{
    .method = "PUT",
    .path = "/admin/v1/books/{id}",
    .id = "replaceBook",
    .summary = "Replace a book",
    .description =
        "Replaces every field of a book, and clears those that are omitted. The stock and the "
        "status change only if they are given. ONIX feeds no longer change an edited field, until "
        "a request lists it in `release_fields`.",
    .scope = operators::kCatalogue,
    .audit = "book.replace",
    .parameters = {{"id", "BookId"},
                   {"If-Match", "string",
                    "The `ETag` of the revision that was edited. The request fails with 412 if the "
                    "book has changed since. Sales do not change the revision."}},
    // A record from GET can exceed the default limit.
    .body = {.schema = "BookRecord", .bytes_max = 1 << 20},
    .responses = {{200, "The stored book.", "BookRecord", {"ETag"}},
                  {404, "There is no such book."},
                  {412, "`If-Match` does not match the current revision."},
                  {413, "The request body exceeds 1 MiB, or 64 KiB without an admin token."},
                  {422, "The book is invalid, and nothing was saved. `errors` lists the fields."}},
    .problems = {"no_such_book", "revision_mismatch"},
};
api::Result put_book(api::Call& call) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto book_id, edited_book_id(call));
  BOOKSTORE_ASSIGN_OR_RETURN(const auto row, read_book_body(call, book_id));
  const auto revision = api::required_revision(call.request());
  return finish_edit(call, catalogue::replace_book(row, revision, call.pool(), call.deadline()));
}

constexpr api::Route kDeleteBook{
    .method = "DELETE",
    .path = "/admin/v1/books/{id}",
    .id = "deleteBook",
    .summary = "Delete a book",
    .description =
        "Deletes a book with its edits and its cover. To hide it and keep them, set its `status` "
        "with `replaceBook` instead. In both cases, an order that has no copy yet, such as one in "
        "review, fails without a charge. Paid orders and the copies on hand remain.",
    .scope = operators::kCatalogue,
    .audit = "book.delete",
    .parameters = {{"id", "BookId"}},
    .responses = {{204, "The book was deleted."}},
    .problems = {"no_such_book"},
};
absl::Status delete_book(api::Call& call) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto book_id, edited_book_id(call));
  BOOKSTORE_ASSIGN_OR_RETURN(const bool removed,
                             catalogue::remove_book(book_id, call.pool(), call.deadline()));
  if (!removed) return api::problem("no_such_book");
  telemetry::log(telemetry::Level::kInfo, "operator_action",
                 {{"action", "delete_book"}, {"book_id", book_id}});
  return absl::OkStatus();
}

constexpr api::Route kUploadCover{
    .method = "POST",
    .path = "/admin/v1/books/{id}/cover",
    .id = "uploadCover",
    .summary = "Upload the cover of a book",
    .description =
        "Stores a JPEG, PNG or WebP image of up to 2 MiB and 6000 pixels per side, with its "
        "metadata. The format is recognised from the content. The image stays until the book's "
        "`cover_url` changes.",
    .scope = operators::kCatalogue,
    .audit = "cover.upload",
    .parameters = {{"id", "BookId"}},
    .body = {.media = {"application/octet-stream"}, .bytes_max = covers::kImageBytesMax},
    .responses = {{204, "The image was stored."},
                  {413, "The request body exceeds 2 MiB, or 64 KiB without an admin token."}},
    .problems = {"no_such_book", "validation_failed"},
};
absl::Status upload_cover(api::Call& call) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto book_id, edited_book_id(call));
  const std::string bytes = call.take_body();
  const auto image = covers::validate_image(bytes);
  if (!image.ok()) return api::problem("validation_failed", base::view(image.status().message()));
  BOOKSTORE_ASSIGN_OR_RETURN(
      const bool found, covers::Store(call.pool()).upload(book_id, *image, bytes, call.deadline()));
  return found ? absl::OkStatus() : api::problem("no_such_book");
}

constexpr api::Route kDeleteCover{
    .method = "DELETE",
    .path = "/admin/v1/books/{id}/cover",
    .id = "deleteCover",
    .summary = "Remove the cover of a book",
    .description = "Removes the image and the book's `cover_url`.",
    .scope = operators::kCatalogue,
    .audit = "cover.delete",
    .parameters = {{"id", "BookId"}},
    .responses = {{204, "The book has no cover."}},
    .problems = {"no_such_book"},
};
absl::Status delete_cover(api::Call& call) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto book_id, edited_book_id(call));
  BOOKSTORE_ASSIGN_OR_RETURN(const bool found,
                             covers::Store(call.pool()).remove(book_id, call.deadline()));
  return found ? absl::OkStatus() : api::problem("no_such_book");
}

}  // namespace

void add_edit_routes(api::Routes& routes) {
  routes.add(kAddBook, post_book);
  routes.add(kGetBookRecord, get_book_record);
  routes.add(kReplaceBook, put_book);
  routes.add(kDeleteBook, delete_book);
  routes.add(kUploadCover, upload_cover);
  routes.add(kDeleteCover, delete_cover);
}

}  // namespace bookstore::catalogue_routes
