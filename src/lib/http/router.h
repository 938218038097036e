#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "http/message.h"

namespace bookstore::http {

// One request and the means to respond to it exactly once. If an exchange is destroyed without a
// response, it responds with 500, so the client never waits indefinitely. No method blocks on the
// network: output is written by the HTTP thread, the server's single event loop. Thread-safe,
// except for take_body().
class Exchange {
 public:
  virtual ~Exchange() = default;
  // Returns the request, which only take_body() modifies.
  virtual const Request& request() const = 0;
  // Moves the body out, for handlers that must control when its memory is zeroed. Otherwise the
  // destructor zeroes it. Not thread-safe.
  virtual std::string take_body() = 0;
  // Sends the response. Ignored if a response was already sent or the client has disconnected.
  virtual void respond(Response response) = 0;
  // Responds with a stream of Server-Sent Events instead. begin_stream() sends the headers and body
  // of `head`, and each send() immediately sends one or more complete events. finish() or
  // destroying the exchange ends the stream. Calls take effect in order. If the client reads too
  // slowly or the server's stream limit is reached, closed() becomes true.
  virtual void begin_stream(Response head) = 0;
  virtual void send(std::string events) = 0;
  virtual void finish() = 0;
  // Returns true if the connection has been closed or the stream was rejected, so that further
  // output is discarded.
  virtual bool closed() const = 0;
  // Registers a callback that runs once on the HTTP thread when closed() becomes true, or as soon
  // as possible if it already is. It runs with no lock held and must not block. Replaces any
  // earlier callback.
  virtual void on_close(std::function<void()> closed) = 0;
  // Runs `task` on the HTTP thread, for middleware that calls a handler later. Discards it if the
  // server has stopped. An exchange without a server runs it immediately.
  // NOLINTNEXTLINE(performance-unnecessary-value-param): overrides take ownership.
  virtual void post(std::function<void()> task) { task(); }
};

// Handles a request. Runs on the HTTP thread and must not block. It may keep the exchange and
// respond later from any thread.
using Handler = std::function<void(std::shared_ptr<Exchange>)>;

// The method and path pattern of a registered handler.
struct Route {
  std::string method;
  std::string pattern;
};

// Maps a request's method and path to a handler. GET routes also serve HEAD. OPTIONS (including
// "OPTIONS *") and 405 responses with an Allow header are generated automatically. Configure the
// router before the server starts; after that it is read-only and thread-safe.
class Router {
 public:
  // Registers a route with a pattern such as "/v1/books/{id}/similar". A parameter matches one
  // non-empty segment, and a literal segment takes precedence over a parameter. CHECK-fails on a
  // duplicate route.
  void add(std::string method, std::string pattern, Handler handler);

  // Applies middleware: replaces the handler of every route added so far with the result of `wrap`.
  void wrap_handlers(const std::function<Handler(const Route&, Handler)>& wrap);

  // The result of match(). The pointers refer to data owned by the router.
  struct Match {
    // kOptions: an OPTIONS request without its own handler. kBadPath: the path does not start with
    // '/' or has a malformed percent escape.
    enum class Kind { kHandler, kOptions, kMethodNotAllowed, kNotFound, kBadPath };
    Kind kind = Kind::kNotFound;
    const Handler* handler = nullptr;  // Set for kHandler.
    std::string pattern;  // The route's pattern, used as a metric label. Empty if no route matched.
    std::map<std::string, std::string> path_params;
    // The Allow header for kOptions and kMethodNotAllowed: "GET, HEAD, OPTIONS".
    std::string allow;
  };
  // Finds the route for a percent-encoded path without a query.
  Match match(std::string_view method, std::string_view path) const;

  // Produces the response, such as an HTML page, for a path that has no route. Runs on the HTTP
  // thread and must not block. If it is unset or returns nullopt, the server responds with a 404 in
  // the problem details format (RFC 9457).
  using NotFoundHandler = std::function<std::optional<Response>(const Request&)>;
  void set_not_found_handler(NotFoundHandler handler) { not_found_handler_ = std::move(handler); }
  std::optional<Response> not_found_response(const Request& request) const {
    return not_found_handler_ ? not_found_handler_(request) : std::nullopt;
  }

  // Returns all registered routes. A test compares them with /openapi.json.
  std::vector<Route> routes() const;

 private:
  struct Entry {
    std::string method;
    std::string pattern;
    std::vector<std::string> segments;
    Handler handler;
  };
  std::vector<Entry> entries_;
  NotFoundHandler not_found_handler_;
};

}  // namespace bookstore::http
