#include "orchestrator/admin_api/vouchers/voucher_routes.h"

#include <algorithm>
#include <set>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "base/random.h"
#include "catalogue/isbn.h"
#include "checkout/api/card_number.h"
#include "ids/ids.h"
#include "orchestrator/admin_api/action_request.h"
#include "orchestrator/admin_api/vouchers/voucher_json.h"
#include "orchestrator/auth/audited_exchange.h"
#include "orchestrator/middleware/database_dispatch.h"
#include "orchestrator/middleware/problems.h"
#include "orchestrator/middleware/request_headers.h"

namespace bookstore::orchestrator {
namespace {

using VoucherOutcome = shop::VoucherResult::Outcome;

base::Deadline voucher_deadline(const RouteContext& context) {
  return context.deadline_after(RouteContext::kAdminTimeoutMs);
}

void respond_with_voucher(const RouteContext& context, http::Exchange& exchange,
                          const absl::StatusOr<shop::VoucherResult>& result, int status = 200) {
  if (!result.ok()) return respond_database_error(exchange, result.status());
  switch (result->outcome) {
    case VoucherOutcome::kDone:
      break;
    case VoucherOutcome::kDeleted:
      return exchange.respond({.status = 204});
    case VoucherOutcome::kNoSuchVoucher:
      return respond_error(exchange, "no_such_voucher");
    case VoucherOutcome::kRevisionMismatch:
      return respond_error(exchange, "revision_mismatch",
                           "The voucher has changed since it was read. Nothing was saved.");
    case VoucherOutcome::kCodeTaken:
      return respond_error(
          exchange, "action_refused", "Another voucher has this code.",
          {{"/code", "taken", "Another voucher has this code. Edit it, or choose another code."}});
    case VoucherOutcome::kTableFull:
      return respond_error(exchange, "action_refused",
                           absl::StrCat("The shop has ", shop::kVouchersMax,
                                        " vouchers. Delete unused ones first."));
  }
  const shop::StoredVoucher& stored = result->stored;
  http::Response response =
      http::json_response(status, voucher_json(stored, context.clock.wall_ms()));
  response.headers.set("ETag", absl::StrCat("\"", stored.revision, "\""));
  if (status == 201) {
    response.headers.set("Location", absl::StrCat("/admin/v1/vouchers/", stored.id));
    extend_audit_target(exchange, std::to_string(stored.id));
  }
  if (exchange.request().method != "GET" && stored.voucher.disabled)
    extend_audit_target(exchange, "disabled");
  exchange.respond(std::move(response));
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
      absl::StrCat("/excluded_books/", index), "unknown_book",
      echo ? "No book has the id or ISBN " + forms.front() + "." : "Must be a book id or an ISBN."};
}

// Returns the sorted ids of the books with `names`, or responds with an error and returns nullopt.
// An id in `kept` is accepted even if its book has left the catalogue.
std::optional<std::vector<std::string>> resolve_excluded_books(
    const RouteContext& context, http::Exchange& exchange, const std::vector<std::string>& names,
    const std::vector<std::string>& kept) {
  std::vector<std::string> forms;
  for (const std::string& name : names)
    std::ranges::move(book_name_forms(name), std::back_inserter(forms));
  auto found = shop::find_book_ids(context.pool, forms, voucher_deadline(context));
  if (!found.ok()) {
    respond_database_error(exchange, found.status());
    return std::nullopt;
  }
  for (const std::string& id : kept) (*found)[id].push_back(id);
  std::set<std::string> ids;
  std::vector<http::ProblemError> errors;
  for (size_t at = 0; at < names.size(); ++at) {
    size_t matches = 0;
    for (const std::string& form : book_name_forms(names[at])) {
      ids.insert((*found)[form].begin(), (*found)[form].end());
      matches += (*found)[form].size();
    }
    if (matches == 0) errors.push_back(unknown_excluded_book(at, names[at]));
  }
  if (ids.size() > shop::kExcludedBooksMax) {
    errors.push_back(
        {"/excluded_books", "too_many",
         absl::StrCat("At most ", shop::kExcludedBooksMax, " books can be excluded.")});
  }
  if (errors.empty()) return std::vector(ids.begin(), ids.end());
  respond_error(exchange, "validation_failed", "", std::move(errors));
  return std::nullopt;
}

// Returns the voucher in the request's body, or responds with an error and returns nullopt.
// `current` is the voucher that it replaces, or has an empty code.
std::optional<shop::Voucher> read_voucher_body(const RouteContext& context,
                                               http::Exchange& exchange,
                                               const shop::Voucher& current) {
  VoucherInput input;
  const bool valid = read_body_fields(exchange, [&](checkout::FieldReader& reader) {
    input = read_voucher_input(reader);
    const std::string& code = input.voucher.code;
    if (!code.empty() && !current.code.empty() && code != current.code)
      reader.reject("code", "invalid", "The code cannot be changed. Create another voucher.");
  });
  if (!valid) return std::nullopt;
  auto ids =
      resolve_excluded_books(context, exchange, input.excluded_books, current.excluded_book_ids);
  if (!ids) return std::nullopt;
  input.voucher.excluded_book_ids = *std::move(ids);
  return std::move(input.voucher);
}

shop::VoucherQuery read_voucher_query(const http::Request& request,
                                      std::vector<http::ProblemError>& errors) {
  const auto number = [&](const std::string& name, int64_t max, int64_t absent,
                          const char* detail) {
    const auto text = request.query_value(name);
    const auto parsed = text ? parse_number(*text, 1, max) : absent;
    if (!parsed) errors.push_back({"query:" + name, "invalid", detail});
    return parsed.value_or(absent);
  };
  shop::VoucherQuery query;
  query.before_id =
      number("cursor", INT64_MAX, INT64_MAX, "Must be the next_cursor value of a previous page.");
  query.limit = static_cast<size_t>(number("limit", 100, 50, "From 1 to 100."));
  query.code_part = request.query_value("q").value_or("");
  absl::AsciiStrToUpper(&query.code_part);
  // No code has such a character, and the database would reject some of them.
  std::ranges::replace_if(
      query.code_part, [](char c) { return !absl::ascii_isprint(static_cast<unsigned char>(c)); },
      '?');
  return query;
}

void show_vouchers(const RouteContext& context, http::Exchange& exchange) {
  std::vector<http::ProblemError> errors;
  shop::VoucherQuery query = read_voucher_query(exchange.request(), errors);
  if (!errors.empty()) return respond_error(exchange, "invalid_parameter", "", std::move(errors));
  const size_t page_size = query.limit++;
  auto vouchers = shop::list_vouchers(context.pool, query, voucher_deadline(context));
  if (!vouchers.ok()) return respond_database_error(exchange, vouchers.status());
  json::Object body;
  body["next_cursor"] = nullptr;
  if (vouchers->size() > page_size) {
    vouchers->pop_back();
    body["next_cursor"] = std::to_string(vouchers->back().id);
  }
  json::Array items;
  for (const shop::StoredVoucher& stored : *vouchers)
    items.push_back(voucher_json(stored, context.clock.wall_ms()));
  body["items"] = std::move(items);
  exchange.respond(http::json_response(200, body));
}

void post_voucher(const RouteContext& context, http::Exchange& exchange) {
  auto voucher = read_voucher_body(context, exchange, {});
  if (!voucher) return;
  base::SystemRandom random;
  if (voucher->code.empty()) voucher->code = shop::make_voucher_code(random);
  respond_with_voucher(context, exchange,
                       shop::create_voucher(context.pool, *voucher, voucher_deadline(context)),
                       201);
}

void show_voucher(const RouteContext& context, http::Exchange& exchange, int64_t id) {
  respond_with_voucher(context, exchange,
                       shop::read_voucher(context.pool, id, voucher_deadline(context)));
}

void put_voucher(const RouteContext& context, http::Exchange& exchange, int64_t id) {
  const auto current = shop::read_voucher(context.pool, id, voucher_deadline(context));
  if (!current.ok() || current->outcome != VoucherOutcome::kDone)
    return respond_with_voucher(context, exchange, current);
  const auto voucher = read_voucher_body(context, exchange, current->stored.voucher);
  if (!voucher) return;
  respond_with_voucher(
      context, exchange,
      shop::replace_voucher(context.pool, id, required_revision(exchange.request()), *voucher,
                            voucher_deadline(context)));
}

void delete_voucher(const RouteContext& context, http::Exchange& exchange, int64_t id) {
  respond_with_voucher(context, exchange,
                       shop::remove_voucher(context.pool, id, voucher_deadline(context)));
}

}  // namespace

void add_voucher_routes(AdminRouter& router, const RouteContext& context) {
  using ExchangePtr = std::shared_ptr<http::Exchange>;
  router.add_blocking("GET", "/admin/v1/vouchers", [&context](const ExchangePtr& exchange) {
    show_vouchers(context, *exchange);
  });
  router.add_blocking("POST", "/admin/v1/vouchers", [&context](const ExchangePtr& exchange) {
    post_voucher(context, *exchange);
  });
  const auto add = [&](const char* method, auto handler) {
    router.add_blocking(
        method, "/admin/v1/vouchers/{id}", [&context, handler](const ExchangePtr& exchange) {
          const auto id = parse_number(exchange->request().path_param("id"), 1, INT64_MAX);
          if (!id) return respond_error(*exchange, "no_such_voucher");
          handler(context, *exchange, *id);
        });
  };
  add("GET", show_voucher);
  add("PUT", put_voucher);
  add("DELETE", delete_voucher);
}

}  // namespace bookstore::orchestrator
