#include "orders/routes/voucher_routes.h"

#include <algorithm>
#include <set>
#include <string>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "absl/time/time.h"
#include "api/request_headers.h"
#include "base/random.h"
#include "catalogue/isbn.h"
#include "checkout/api/card_number.h"
#include "checkout/api/field_reader.h"
#include "ids/ids.h"
#include "json/json.h"
#include "money/money.h"
#include "orders/routes/order_request.h"
#include "selling/vouchers/voucher_store.h"

namespace bookstore::order_routes {
namespace {

using checkout::FieldReader;

constexpr int64_t kVoucherMinorMax = 1'000'000'000'000;
constexpr base::WallMs kVoucherExpiryMaxMs = 253'402'300'799'999;  // The end of the year 9999.

int64_t read_voucher_integer(FieldReader& reader, std::string_view name, int64_t max) {
  const json::Value* value = reader.find(name);
  if (value == nullptr || !value->is_string()) return reader.integer(name, 1, max);
  reader.reject(name, "wrong_type", "Must be a number.");
  return 0;
}

// Returns an empty currency if the field is absent.
money::Money read_voucher_money(FieldReader& reader, std::string_view name) {
  auto money = reader.optional_object(name);
  if (!money) return {};
  const money::Money result{money->code("currency", 3),
                            read_voucher_integer(*money, "minor", kVoucherMinorMax)};
  if (!result.currency.empty() && !money::currency_decimals(result.currency))
    money->reject("currency", "invalid", "Must be an ISO 4217 currency code, such as EUR.");
  money->reject_unknown_fields();
  return result;
}

void read_voucher_value(FieldReader& reader, selling::Voucher& voucher) {
  const money::Money amount = read_voucher_money(reader, "amount");
  const money::Money minimum = read_voucher_money(reader, "minimum");
  const bool is_percentage = reader.find("percentage_basis_points") != nullptr;
  if (is_percentage) {
    voucher.percentage_basis_points =
        static_cast<int32_t>(read_voucher_integer(reader, "percentage_basis_points", 10'000));
  }
  if (is_percentage == (reader.find("amount") != nullptr))
    reader.reject("amount", "invalid", "Give either an amount or a percentage.");
  voucher.currency = amount.currency.empty() ? minimum.currency : amount.currency;
  if (!minimum.currency.empty() && minimum.currency != voucher.currency)
    reader.reject("minimum", "invalid", "Must be in the currency of the amount.");
  voucher.amount_minor = amount.minor;
  voucher.minimum_minor = minimum.minor;
}

std::string read_voucher_code(FieldReader& reader) {
  const std::string text = reader.optional_text("code", selling::kVoucherCodeLengthMax);
  const auto code = selling::normalise_voucher_code(text);
  const json::Value* sent = reader.find("code");
  if (sent != nullptr && sent->is_string() && (!code || sent->get_string() != text)) {
    reader.reject("code", "invalid",
                  absl::StrCat("Must be ", selling::kVoucherCodeLengthMin, " to ",
                               selling::kVoucherCodeLengthMax,
                               " letters from A to Z, digits, hyphens or underscores."));
  }
  return code.value_or("");
}

std::optional<base::WallMs> read_voucher_expiry(FieldReader& reader) {
  const std::string text = reader.optional_text("expires_at", 40);
  const json::Value* sent = reader.find("expires_at");
  if (sent == nullptr || !sent->is_string()) return std::nullopt;
  absl::Time time;
  if (absl::ParseTime(absl::RFC3339_full, text, &time, nullptr)) {
    const base::WallMs time_ms = absl::ToUnixMillis(time);
    if (time_ms >= 0 && time_ms <= kVoucherExpiryMaxMs) return time_ms;
  }
  reader.reject("expires_at", "invalid",
                "Must be a time from 1970 to 9999, such as 2030-12-31T23:00:00Z.");
  return std::nullopt;
}

// Accepts a member that only responses need, so that a response is a valid request.
void ignore_read_only(FieldReader& reader, std::string_view name, boost::json::kind kind) {
  const json::Value* value = reader.find(name);
  if (value != nullptr && value->kind() != kind)
    reader.reject(name, "wrong_type", "Is read-only. Omit it, or send it as it was returned.");
}

std::vector<std::string> read_excluded_books(FieldReader& reader) {
  std::vector<std::string> names;
  if (reader.find("excluded_books") == nullptr) return names;
  const json::Array* array = reader.array("excluded_books", 0, selling::kExcludedBooksMax);
  if (array == nullptr) return names;
  for (size_t at = 0; at < array->size(); ++at) {
    auto book = reader.element("excluded_books", at, (*array)[at]);
    if (!book) continue;
    const json::Value* name = book->find("id");
    if (name != nullptr && name->is_string())
      names.emplace_back(name->get_string());
    else
      book->reject("id", "invalid", "Must be a book id or an ISBN.");
    ignore_read_only(*book, "title", boost::json::kind::string);
    book->reject_empty_fields();
    book->reject_unknown_fields();
  }
  return names;
}

// Reads the schema VoucherInput, and records every invalid field in `reader`. The code is empty if
// it was omitted. `excluded_book_ids` has the book ids or ISBNs as they were sent.
selling::Voucher read_voucher_input(FieldReader& reader) {
  selling::Voucher voucher;
  voucher.code = read_voucher_code(reader);
  read_voucher_value(reader, voucher);
  voucher.expires_at_ms = read_voucher_expiry(reader);
  if (reader.find("uses_max") != nullptr)
    voucher.uses_max = read_voucher_integer(reader, "uses_max", selling::kVoucherUsesMax);
  voucher.used_only = reader.optional_flag("used_only").value_or(false);
  voucher.disabled = reader.optional_flag("disabled").value_or(false);
  voucher.excluded_book_ids = read_excluded_books(reader);
  for (const char* name : {"id", "version", "uses"})
    ignore_read_only(reader, name, boost::json::kind::int64);
  for (const char* name : {"status", "created_at"})
    ignore_read_only(reader, name, boost::json::kind::string);
  // An empty `uses_max` or `expires_at` must not silently remove the limit.
  reader.reject_empty_fields();
  return voucher;
}

std::string_view voucher_status(const selling::Voucher& voucher, base::WallMs now_ms) {
  if (voucher.disabled) return "disabled";
  if (voucher.expires_at_ms && *voucher.expires_at_ms <= now_ms) return "expired";
  if (voucher.uses_max && voucher.uses >= *voucher.uses_max) return "used_up";
  return "active";
}

// Returns the schema Voucher, with the status at `now_ms`.
json::Object voucher_json(const selling::StoredVoucher& stored, base::WallMs now_ms) {
  const selling::Voucher& voucher = stored.voucher;
  json::Object object{{"id", stored.id},
                      {"version", stored.revision},
                      {"code", voucher.code},
                      {"status", voucher_status(voucher, now_ms)},
                      {"used_only", voucher.used_only},
                      {"disabled", voucher.disabled},
                      {"uses", voucher.uses},
                      {"created_at", base::format_rfc3339(stored.created_at_ms)}};
  const auto add_money = [&](std::string_view name, int64_t minor) {
    if (minor > 0) object[name] = json::Object{{"currency", voucher.currency}, {"minor", minor}};
  };
  add_money("amount", voucher.amount_minor);
  add_money("minimum", voucher.minimum_minor);
  if (voucher.percentage_basis_points > 0)
    object["percentage_basis_points"] = voucher.percentage_basis_points;
  if (voucher.expires_at_ms) object["expires_at"] = base::format_rfc3339(*voucher.expires_at_ms);
  if (voucher.uses_max) object["uses_max"] = *voucher.uses_max;
  json::Array books;
  for (size_t at = 0; at < voucher.excluded_book_ids.size(); ++at) {
    json::Object book;
    book["id"] = voucher.excluded_book_ids[at];
    if (at < stored.excluded_titles.size() && !stored.excluded_titles[at].empty())
      book["title"] = stored.excluded_titles[at];
    books.push_back(std::move(book));
  }
  object["excluded_books"] = std::move(books);
  if (!stored.damage.empty()) object["damage"] = stored.damage;
  return object;
}

api::Result voucher_response(api::Call& call, const absl::StatusOr<selling::VoucherResult>& result,
                             int status = 200) {
  using Outcome = selling::VoucherResult::Outcome;
  BOOKSTORE_RETURN_IF_ERROR(result.status());
  switch (result->outcome) {
    case Outcome::kDone:
      break;
    case Outcome::kDeleted:
      return http::Response{.status = 204};
    case Outcome::kNoSuchVoucher:
      return api::problem("no_such_voucher");
    case Outcome::kRevisionMismatch:
      return api::problem("revision_mismatch",
                          "The voucher has changed since it was read. Nothing was saved.");
    case Outcome::kCodeTaken:
      return api::problem(
          "action_refused", "Another voucher has this code.",
          {{"/code", "taken", "Another voucher has this code. Edit it, or choose another code."}});
    case Outcome::kTableFull:
      return api::problem("action_refused", absl::StrCat("The shop has ", selling::kVouchersMax,
                                                         " vouchers. Delete unused ones first."));
  }
  const selling::StoredVoucher& stored = result->stored;
  http::Response response =
      http::json_response(status, voucher_json(stored, call.clock().wall_ms()));
  response.headers.set("ETag", absl::StrCat("\"", stored.revision, "\""));
  if (status == 201) {
    response.headers.set("Location", absl::StrCat("/admin/v1/vouchers/", stored.id));
    call.extend_audit_target(std::to_string(stored.id));
  }
  if (call.request().method != "GET" && stored.voucher.disabled)
    call.extend_audit_target("disabled");
  return response;
}

// Returns the forms under which the catalogue may have the book that an operator named.
std::vector<std::string> book_name_forms(const std::string& name) {
  std::vector<std::string> forms;
  if (ids::valid_book_id(name)) forms.push_back(name);
  if (const auto isbn = catalogue::read_isbn(name)) forms.push_back(*isbn);
  return forms;
}

http::ProblemError unknown_excluded_book(size_t index, const std::string& name) {
  const std::vector<std::string> forms = book_name_forms(name);
  const bool echo = !forms.empty() && !checkout::contains_card_number(forms.front());
  return {
      absl::StrCat("/excluded_books/", index, "/id"), "unknown_book",
      echo ? "No book has the id or ISBN " + forms.front() + "." : "Must be a book id or an ISBN."};
}

// Returns the sorted ids of the books with `names`, or `validation_failed`.
// An id in `kept` is accepted even if its book has left the catalogue.
absl::StatusOr<std::vector<std::string>> resolve_excluded_books(
    api::Call& call, const std::vector<std::string>& names, const std::vector<std::string>& kept) {
  std::vector<std::string> forms;
  for (const std::string& name : names)
    std::ranges::move(book_name_forms(name), std::back_inserter(forms));
  BOOKSTORE_ASSIGN_OR_RETURN(auto found,
                             selling::find_book_ids(call.pool(), forms, call.deadline()));
  for (const std::string& id : kept) found[id].push_back(id);
  std::set<std::string> ids;
  std::vector<http::ProblemError> errors;
  for (size_t at = 0; at < names.size(); ++at) {
    size_t matches = 0;
    for (const std::string& form : book_name_forms(names[at])) {
      ids.insert(found[form].begin(), found[form].end());
      matches += found[form].size();
    }
    if (matches == 0) errors.push_back(unknown_excluded_book(at, names[at]));
  }
  if (ids.size() > selling::kExcludedBooksMax) {
    errors.push_back(
        {"/excluded_books", "too_many",
         absl::StrCat("At most ", selling::kExcludedBooksMax, " books can be excluded.")});
  }
  if (errors.empty()) return std::vector(ids.begin(), ids.end());
  return api::problem("validation_failed", "", errors);
}

// Returns the voucher in the request's body. `current` is the voucher that it replaces, or has an
// empty code.
absl::StatusOr<selling::Voucher> read_voucher_body(api::Call& call,
                                                   const selling::Voucher& current) {
  selling::Voucher voucher;
  const auto read = [&](FieldReader& reader) {
    voucher = read_voucher_input(reader);
    if (!voucher.code.empty() && !current.code.empty() && voucher.code != current.code)
      reader.reject("code", "invalid", "The code cannot be changed. Create another voucher.");
  };
  BOOKSTORE_RETURN_IF_ERROR(read_body_fields(call, read));
  BOOKSTORE_ASSIGN_OR_RETURN(
      voucher.excluded_book_ids,
      resolve_excluded_books(call, voucher.excluded_book_ids, current.excluded_book_ids));
  return voucher;
}

constexpr api::Route kListVouchers{
    .method = "GET",
    .path = "/admin/v1/vouchers",
    .id = "listVouchers",
    .summary = "List vouchers",
    .description = "Returns the vouchers with their uses, newest first.",
    .scope = operators::kCatalogue,
    .audit = "voucher.list",
    .parameters = {{"q", "string", "A part of the code, in any case."},
                   {"cursor", R"({"type": "string", "pattern": "^[1-9][0-9]{0,17}$"})",
                    "The `next_cursor` of the previous page."},
                   api::page_limit(100, 50)},
    .responses = {{200, "One page.", "VoucherList"}},
};
api::JsonResult get_vouchers(api::Call& call) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto cursor, call.id_cursor());
  BOOKSTORE_ASSIGN_OR_RETURN(const int64_t limit, call.number("limit"));
  selling::VoucherQuery query{.before_id = cursor.value_or(INT64_MAX),
                              .code_part = absl::AsciiStrToUpper(call.parameter("q").value_or("")),
                              .limit = static_cast<size_t>(limit) + 1};
  // No code has such a character, and the database would reject some of them.
  std::ranges::replace_if(
      query.code_part, [](char c) { return !absl::ascii_isprint(static_cast<unsigned char>(c)); },
      '?');
  BOOKSTORE_ASSIGN_OR_RETURN(const auto vouchers,
                             selling::list_vouchers(call.pool(), query, call.deadline()));
  return api::page(
      vouchers, static_cast<size_t>(limit),
      [](const auto& stored) { return std::to_string(stored.id); },
      [&](const auto& stored) { return voucher_json(stored, call.clock().wall_ms()); });
}

constexpr api::Route kAddVoucher{
    .method = "POST",
    .path = "/admin/v1/vouchers",
    .id = "addVoucher",
    .summary = "Create a voucher",
    .description = "Creates a voucher. Without `code`, it gets a random code of 12 characters.",
    .scope = operators::kCatalogue,
    .audit = "voucher.add",
    .body = {"VoucherInput"},
    .responses = {{201, "The stored voucher.", "Voucher", {"ETag", "Location"}},
                  {409, "Another voucher has the code, or the shop has 100,000 vouchers."},
                  {422,
                   "The voucher is invalid, and nothing was saved. `errors` lists the fields."}},
    .problems = {"action_refused"},
};
api::Result post_voucher(api::Call& call) {
  BOOKSTORE_ASSIGN_OR_RETURN(auto voucher, read_voucher_body(call, {}));
  base::SystemRandom random;
  if (voucher.code.empty()) voucher.code = selling::make_voucher_code(random);
  return voucher_response(call, selling::create_voucher(call.pool(), voucher, call.deadline()),
                          201);
}

constexpr api::Parameter kVoucherId{"id", R"({"type": "integer", "minimum": 1})",
                                    "The `id` of the voucher, not its code."};
absl::StatusOr<int64_t> voucher_id_of(const api::Call& call) {
  const auto id = api::parse_number(call.path("id"), 1, INT64_MAX);
  if (!id) return api::problem("no_such_voucher");
  return *id;
}

constexpr api::Route kGetVoucher{
    .method = "GET",
    .path = "/admin/v1/vouchers/{id}",
    .id = "getVoucher",
    .summary = "Get a voucher",
    .description = "Returns a voucher with its uses.",
    .scope = operators::kCatalogue,
    .audit = "voucher.read",
    .parameters = {kVoucherId},
    .responses = {{200, "The voucher.", "Voucher", {"ETag"}}},
    .problems = {"no_such_voucher"},
};
api::Result get_voucher(api::Call& call) {
  BOOKSTORE_ASSIGN_OR_RETURN(const int64_t id, voucher_id_of(call));
  return voucher_response(call, selling::read_voucher(call.pool(), id, call.deadline()));
}

constexpr api::Route kReplaceVoucher{
    .method = "PUT",
    .path = "/admin/v1/vouchers/{id}",
    .id = "replaceVoucher",
    .summary = "Replace a voucher",
    .description =
        "Replaces every field except the code, and clears those that are omitted. Existing orders "
        "keep their discount.",
    .scope = operators::kCatalogue,
    .audit = "voucher.replace",
    .parameters = {kVoucherId,
                   {"If-Match", "string",
                    "The `ETag` of the version that was edited. The request fails with 412 if the "
                    "voucher has changed since. Uses do not change the version."}},
    // With the titles of its excluded books, a voucher from GET can exceed the default limit.
    .body = {.schema = "VoucherInput", .bytes_max = 1 << 20},
    .responses = {{200, "The stored voucher.", "Voucher", {"ETag"}},
                  {412, "`If-Match` does not match the current version."},
                  {413, "The request body exceeds 1 MiB, or 64 KiB without an admin token."},
                  {422,
                   "The voucher is invalid, and nothing was saved. `errors` lists the fields."}},
    .problems = {"no_such_voucher", "revision_mismatch"},
};
api::Result put_voucher(api::Call& call) {
  BOOKSTORE_ASSIGN_OR_RETURN(const int64_t id, voucher_id_of(call));
  BOOKSTORE_ASSIGN_OR_RETURN(const auto current,
                             selling::read_voucher(call.pool(), id, call.deadline()));
  if (current.outcome != selling::VoucherResult::Outcome::kDone)
    return voucher_response(call, current);
  BOOKSTORE_ASSIGN_OR_RETURN(const auto voucher, read_voucher_body(call, current.stored.voucher));
  const auto revision = api::required_revision(call.request());
  return voucher_response(
      call, selling::replace_voucher(call.pool(), id, revision, voucher, call.deadline()));
}

constexpr api::Route kDeleteVoucher{
    .method = "DELETE",
    .path = "/admin/v1/vouchers/{id}",
    .id = "deleteVoucher",
    .summary = "Delete or disable a voucher",
    .description = "Deletes a voucher without uses, and disables any other.",
    .scope = operators::kCatalogue,
    .audit = "voucher.delete",
    .parameters = {kVoucherId},
    .responses = {{200, "The voucher has uses and is now disabled.", "Voucher", {"ETag"}},
                  {204, "The voucher was deleted."}},
    .problems = {"no_such_voucher"},
};
api::Result delete_voucher(api::Call& call) {
  BOOKSTORE_ASSIGN_OR_RETURN(const int64_t id, voucher_id_of(call));
  return voucher_response(call, selling::remove_voucher(call.pool(), id, call.deadline()));
}

}  // namespace

void add_voucher_routes(api::Routes& routes) {
  routes.add(kListVouchers, get_vouchers);
  routes.add(kAddVoucher, post_voucher);
  routes.add(kGetVoucher, get_voucher);
  routes.add(kReplaceVoucher, put_voucher);
  routes.add(kDeleteVoucher, delete_voucher);
}

}  // namespace bookstore::order_routes
