#include "orders/routes/order_request.h"

#include "absl/time/civil_time.h"
#include "api/request_headers.h"
#include "checkout/api/response.h"
#include "i18n/locale_data.h"

namespace bookstore::order_routes {
namespace {

constexpr size_t kReasonMax = 500;

// Returns the start of the day that lies `days_later` after the parameter's date.
std::optional<base::WallMs> parse_day(const http::Request& request, const std::string& name,
                                      int days_later, const std::string& time_zone,
                                      std::vector<http::ProblemError>& errors) {
  const auto text = request.query_value(name);
  if (!text) return std::nullopt;
  absl::CivilDay day;
  if (text->size() == 10 && absl::ParseCivilTime(*text, &day) && day.year() >= 1970 &&
      absl::FormatCivilTime(day) == *text) {
    return i18n::from_local_ms(time_zone,
                               (day + days_later - absl::CivilDay(1970, 1, 1)) * 86'400'000);
  }
  errors.push_back({"query:" + name, "invalid", "Must be a date such as 2026-03-31."});
  return std::nullopt;
}

}  // namespace

absl::StatusOr<ids::OrderId> order_id_of(const api::Call& call) {
  if (auto order_id = ids::parse_order_id(call.path("id"))) return *std::move(order_id);
  return api::problem("no_such_order");
}

absl::Status require_order(orders::Store& orders, const api::Call& call,
                           const ids::OrderId& order_id) {
  return or_no_such_order(orders.read(order_id, call.deadline())).status();
}

std::string Viewer::body_of(orders::Order order) const {
  // A suggestion can name a book of another order of the customer, which a link may not cover.
  if (by_link) order.suggestions_json = "[]";
  return checkout::order_body_for(order, customer_id);
}

absl::StatusOr<orders::LinkAccess> require_link_access(const api::Call& call,
                                                       const api::Shopper& shopper,
                                                       const ids::OrderId& requested) {
  BOOKSTORE_ASSIGN_OR_RETURN(
      auto access,
      orders::find_link_access(call.pool(), shopper.linked_order.id, requested, call.deadline()));
  if (!access || access->email_version != shopper.linked_order.email_version)
    return api::problem("customer_token_invalid");
  return *std::move(access);
}

absl::StatusOr<Viewer> viewer_of_order(const api::Call& call, const api::Shopper& shopper,
                                       const ids::OrderId& order_id) {
  if (shopper.linked_order.id.value.empty()) return Viewer{shopper.customer_id};
  BOOKSTORE_ASSIGN_OR_RETURN(const auto access, require_link_access(call, shopper, order_id));
  return Viewer{access.customer_id, /*by_link=*/true};
}

void parse_pagination(const api::Call& call, std::string& after, size_t& limit,
                      std::vector<http::ProblemError>& errors) {
  const auto reject = [&errors](const absl::Status& invalid) {
    errors.push_back(api::problem_of(invalid).value().errors.front());
  };
  if (const auto cursor = call.parameter("cursor")) {
    const auto id = ids::parse_order_id(*cursor);
    if (!id) reject(api::invalid_cursor());
    if (id) after = id->value;
  }
  const auto number = call.number("limit");
  if (!number.ok()) return reject(number.status());
  limit = static_cast<size_t>(*number);
}

DateRange parse_date_range(const http::Request& request, const std::string& time_zone,
                           std::vector<http::ProblemError>& errors) {
  const DateRange range{parse_day(request, "from", 0, time_zone, errors),
                        parse_day(request, "to", 1, time_zone, errors)};
  if (range.from_ms && range.until_ms && *range.until_ms <= *range.from_ms)
    errors.push_back({"query:to", "out_of_range", "Must not be before `from`."});
  return range;
}

absl::Status read_body_fields(api::Call& call, const ReadFields& read) {
  BOOKSTORE_ASSIGN_OR_RETURN(const json::Value document, call.json_body());
  if (!document.is_object())
    return api::problem("validation_failed", "", {{"", "wrong_type", "An object is needed."}});
  std::vector<checkout::FieldError> errors;
  checkout::FieldReader reader(document.get_object(), "", errors);
  read(reader);
  reader.reject_unknown_fields();
  return errors.empty() ? absl::OkStatus() : api::problem("validation_failed", "", errors);
}

absl::StatusOr<ActionRequest> read_action(api::Call& call, const ReadFields& read_more) {
  ActionRequest action{.by = call.token().name, .revision = api::required_revision(call.request())};
  BOOKSTORE_RETURN_IF_ERROR(read_body_fields(call, [&](checkout::FieldReader& reader) {
    action.reason = reader.optional_text("reason", kReasonMax);
    if (read_more) read_more(reader);
  }));
  return action;
}

}  // namespace bookstore::order_routes
