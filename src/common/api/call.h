#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "api/problems.h"
#include "api/route.h"
#include "base/deadline.h"
#include "base/status.h"
#include "http/forwarding_exchange.h"
#include "json/encode.h"
#include "keys/customer_token.h"
#include "operators/authenticator.h"
#include "postgres/pool.h"

// What a route's handler receives and returns. A handler takes a Call& and returns one of:
// - a JSON value or anything that json::encode() accepts, for the route's first response;
// - an http::Response, to choose the status, the headers or the media type;
// - Deferred, if it responds through the call itself, as streams and callbacks do;
// - an absl::StatusOr of one of these, or an absl::Status for a response without a body.
// A status from problem() becomes that problem, and every other error `database_unavailable`.
namespace bookstore::api {

// One catalogue read. It is short, because a stale response can replace it.
inline constexpr base::DurationMs kReadTimeoutMs = 1'000;
// One read or command for an operator, a quote, an order or its payment.
inline constexpr base::DurationMs kCommandTimeoutMs = 5'000;

struct Deferred {
  bool shed = false;  // Call::dispatch() has responded with `overloaded`.
};

using Result = absl::StatusOr<http::Response>;
using JsonResult = absl::StatusOr<json::Value>;
using DeferredResult = absl::StatusOr<Deferred>;

// One request to a declared route, which the gateway has admitted. To respond after the handler has
// returned, keep shared_from_this(). Thread-safe, except for reading the body and
// extend_audit_target().
class Call : public http::ForwardingExchange, public std::enable_shared_from_this<Call> {
 public:
  const Route& route() const { return route_; }
  virtual const base::Clock& clock() const = 0;
  // Returns the connections of the route's Dispatch. Never use them on the HTTP thread.
  virtual postgres::Pool& pool() const = 0;
  // Returns the deadline for one read or command that starts now: kReadTimeoutMs for
  // Dispatch::kCatalogue, and otherwise kCommandTimeoutMs.
  base::Deadline deadline() const;
  base::Deadline deadline_after(base::DurationMs ms) const;
  // Runs one statement on pool() with deadline(). Blocks.
  absl::StatusOr<postgres::Result> query(const postgres::Statement& statement,
                                         std::vector<postgres::Param> params = {}) const;

  // Returns a path parameter. CHECK-fails if the route has none of that name.
  const std::string& path(const std::string& name) const { return request().path_param(name); }
  // Returns a query parameter, or nullopt if it is absent.
  std::optional<std::string> parameter(std::string_view name) const;
  // Returns a query parameter that is declared with a Range, or `invalid_parameter`.
  absl::StatusOr<int64_t> number(std::string_view name) const;
  // Returns the parameter `cursor` of a list that is ordered by a positive id, or nullopt for the
  // first page. Fails with invalid_cursor().
  absl::StatusOr<std::optional<int64_t>> id_cursor() const;
  // Takes and parses the body; an empty one is an empty object. Fails with `unsupported_media_type`
  // or `malformed_json`.
  JsonResult json_body();
  // Returns the client's IP address, which a trusted proxy may have forwarded.
  virtual std::string client_address() const = 0;
  // Issues and verifies the bearer tokens that identify shoppers.
  virtual const keys::CustomerTokens& customer_tokens() const = 0;

  // Returns the caller's token. Requires an operator route.
  virtual const operators::Token& token() const = 0;
  // Appends `detail`, which must not contain personal data, to the target of the audit entry. Call
  // it before responding. Does nothing if the request is not recorded.
  virtual void extend_audit_target(const std::string& detail) = 0;

  // Continues with `handler`, which may block, on a thread of the route's Dispatch. If the work is
  // shed, responds with `overloaded` and destroys `handler` without calling it.
  template <class Handler>
  Deferred dispatch(Handler handler) {
    const bool submitted =
        submit([handler = std::move(handler)](Call& call) mutable { call.reply(handler(call)); });
    if (!submitted) reply(problem("overloaded"));
    return {.shed = !submitted};
  }

  // Respond with the result of a handler. A database error is logged (rate-limited). On an admin
  // route, its detail names a damaged row.
  void reply(const absl::Status& status);
  void reply(http::Response response) { respond(std::move(response)); }
  void reply(Deferred) {}
  template <class T>
  void reply(absl::StatusOr<T> result) {
    result.ok() ? reply(*std::move(result)) : reply(result.status());
  }
  template <class T>
  void reply(const T& value) {
    reply(json::encode(value));
  }
  void reply(const json::Value& value);

 protected:
  Call(const Route& route, std::shared_ptr<http::Exchange> exchange)
      : ForwardingExchange(std::move(exchange)), route_(route) {}

 private:
  // Returns false if the task is shed.
  virtual bool submit(std::function<void(Call&)> task) = 0;
  virtual void log_database_error(const absl::Status& status) const = 0;

  const Route& route_;
};

using CallPtr = std::shared_ptr<Call>;

// The routes of a process, which its features add and the gateway serves. Not thread-safe.
class Routes {
 public:
  struct Entry {
    const Route* route;
    std::function<void(Call&)> handler;
    // Optional. Returns true for a request to which no limit applies. Must not block.
    std::function<bool(const http::Request&)> is_exempt;
    // Optional middleware, such as a cache. It runs after the limits and the check of the query,
    // and before authentication.
    std::function<http::Handler(http::Handler)> wrap;
  };

  // Serves `route` with `handler(dependencies..., call)`. The dependencies are copied, so pass a
  // struct of references or std::ref(); their targets must outlive the server. The result is valid
  // until the next add().
  template <class Handler, class... Dependencies>
  Entry& add(const Route& route, Handler handler, Dependencies... dependencies) {
    return add_entry(route,
                     [handler = std::move(handler), ... dependencies = std::move(dependencies)](
                         Call& call) { call.reply(handler(dependencies..., call)); });
  }
  template <class Handler, class... Dependencies>
  Entry& add(const Route&&, Handler, Dependencies...) = delete;

  const std::vector<Entry>& entries() const { return entries_; }

 private:
  // CHECK-fails if the declaration is incomplete, so that no route is unprotected by default.
  Entry& add_entry(const Route& route, std::function<void(Call&)> handler);

  std::vector<Entry> entries_;
};

// Returns `invalid_parameter` for a malformed `cursor`.
absl::Status invalid_cursor();

// Returns {"items":[…],"next_cursor":…}, the shape of every list. An empty `next_cursor` becomes
// null, which marks the last page.
json::Object page(json::Value items, std::string_view next_cursor = "");

// Returns the page of the first `limit` rows, where `limit` is positive. The caller fetches up to
// `limit` + 1; the extra row only indicates that there is a next page. `cursor_of` is a member or a
// function that gives a row's cursor as a string, and `convert` gives what is encoded for a row.
template <class Row, class CursorOf, class Convert = std::identity>
json::Object page(const std::vector<Row>& rows, size_t limit, CursorOf cursor_of,
                  Convert convert = {}) {
  json::Array items;
  for (size_t i = 0; i < rows.size() && i < limit; ++i)
    items.push_back(json::encode(convert(rows[i])));
  if (rows.size() <= limit) return page(std::move(items));
  return page(std::move(items), std::invoke(cursor_of, rows[limit - 1]));
}

}  // namespace bookstore::api
