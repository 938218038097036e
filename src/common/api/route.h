#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <initializer_list>
#include <optional>
#include <string_view>
#include <vector>

#include "http/message.h"

// The declaration of an HTTP route (docs/adr/0115). The orchestrator's gateway enforces it, and
// /openapi.json is generated from it. Define it as a `constexpr` variable beside its handler.
//
// A `schema` is the name of a component in the orchestrator's schemas.json ("BookId"), a JSON type
// ("string"), or the text of a JSON Schema.
namespace bookstore::api {

// A list in a constant, like std::inplace_vector of C++26. Too many elements are a compile error.
// GCC 12 rejects nested std::initializer_list members in a constant.
template <class T, size_t kCapacity>
class List {
 public:
  constexpr List() = default;
  constexpr List(std::initializer_list<T> items) {
    for (const T& item : items) items_.at(size_++) = item;
  }
  const T* begin() const { return items_.data(); }
  const T* end() const { return begin() + size_; }
  bool empty() const { return size_ == 0; }

 private:
  std::array<T, kCapacity> items_{};
  size_t size_ = 0;
};

using Names = List<std::string_view, 4>;

// Who may call a route. The gateway authenticates operators. The handler authenticates customers
// (customer_auth.h), because the routes differ in which checks come before that.
enum class Caller {
  kOperator,       // With a token or the console's session cookie.
  kOperatorToken,  // With a token only.
  kCustomer,
  kCustomerOrAnyone,
  kAnyone,
};

// The scope of an operator route that every valid token may call.
inline constexpr std::string_view kAnyScope = "*";

// The kinds of request for which each client has a token bucket (docs/adr/0060).
enum class Limit {
  kCheckout,
  kSearch,
  kBrowse,
  kOrder,
  kKeyLookup,
  kOrderLink,
  kFailedAuthentication,  // Applies to the routes of all kinds above too.
  kStatic,  // Served from memory. It may use the reserved connections, which the console needs.
  kNone,    // Only for the health probes: a 429 would take the process out of service.
};

// Whether a request waits for changes of the order in its path parameter `id`, and so counts
// against the limits on streams.
enum class Waits { kNever, kIfPreferred, kAlways };

// Selects the threads and the database connections for a route's blocking work. Work that is shed
// under overload gets 503 `overloaded`.
enum class Dispatch {
  kAdmin,      // The general threads, with the traffic class `background`.
  kCustomer,   // The same, with the class `browse`.
  kPurchase,   // The same, with the class `checkout`, because a purchase is waiting.
  kCatalogue,  // Separate threads, so that browsing and search cannot delay orders or operators.
  kQuote,      // Separate threads, so that quotes neither wait for browsing nor delay orders.
  kNone,       // No blocking work. The handler runs on the HTTP thread.
};

// The inclusive bounds of an integer parameter, and its value if it is absent.
struct Range {
  int64_t min = 0, max = 0, initial = 0;
};

// A path parameter if the path contains its name, a header if the name is capitalised, and
// otherwise a query parameter. A name alone refers to a shared header in schemas.json.
struct Parameter {
  std::string_view name;
  std::string_view schema;
  std::string_view description;
  bool required = false;  // Implied for a path parameter.
  std::string_view example;
  std::optional<Range> range;  // Instead of `schema`. Call::number() enforces it.
};

// The parameters of a list (see page() in call.h).
inline constexpr Parameter kCursor{"cursor", "string", "The `next_cursor` of the previous page."};
constexpr Parameter page_limit(int64_t max, int64_t initial,
                               std::string_view description = "The maximum number of items.") {
  return {.name = "limit", .description = description, .range = Range{1, max, initial}};
}

struct Body {
  std::string_view schema;
  bool required = true;
  Names media;  // The media types, if not just application/json.
  // Replaces the server's limit of 64 KiB for an operator who has the route's scope.
  size_t bytes_max = 0;
};

struct Response {
  int status = 200;
  std::string_view description;
  std::string_view schema;
  Names headers;           // Components in schemas.json.
  Names media;             // The media types, if not just application/json.
  std::string_view links;  // JSON text: OpenAPI Link Objects by name.
};

// The defaults are those of an admin route that queries the database.
struct Route {
  std::string_view method;
  std::string_view path;  // A pattern of http::Router.
  std::string_view id;    // The operationId. A route without one, such as a page, is undocumented.
  std::string_view tag = "admin";
  std::string_view summary;
  std::string_view description;  // Markdown.

  Caller caller = Caller::kOperator;
  // An operator route requires both. For a GET route, only denied requests are recorded.
  std::string_view scope;  // From operators/authenticator.h, or kAnyScope.
  std::string_view audit;  // The action in the audit log.

  Limit limit = Limit::kFailedAuthentication;       // A public route must choose another.
  int64_t (*cost)(const http::Request&) = nullptr;  // The tokens that a request takes, if not one.
  Waits waits = Waits::kNever;

  Dispatch dispatch = Dispatch::kAdmin;
  // If true, the handler must not block, and passes its blocking work to Call::dispatch().
  bool starts_on_http_thread = false;

  // A documented GET route rejects other query parameters, unless `ignores_unknown_parameters`.
  // Otherwise a misspelt filter would silently match everything.
  List<Parameter, 20> parameters;
  bool ignores_unknown_parameters = false;
  Body body;
  // The first has the status for a value that the handler returns. List an error status only to
  // add headers or a specific description.
  List<Response, 8> responses;
  // Codes from problem_kinds.cc, without those that all_problems() derives.
  List<std::string_view, 32> problems;

  bool is_for_operators() const {
    return caller == Caller::kOperator || caller == Caller::kOperatorToken;
  }
  // False for an operator route under /v1, which keeps the conventions of the public API.
  bool is_admin() const { return path.starts_with("/admin"); }
  bool rejects_unknown_parameters() const {
    return method == "GET" && !id.empty() && !ignores_unknown_parameters;
  }
  // Returns "path", "header" or "query".
  std::string_view location_of(const Parameter& parameter) const;
  // Returns `problems` and the codes that follow from the other fields: those of the limits, the
  // caller, the query, the database and an operator's JSON body. The HTTP server has further ones.
  std::vector<std::string_view> all_problems() const;
};

}  // namespace bookstore::api
