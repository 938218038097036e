#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "http/message.h"

namespace bookstore::http {

// One request and the duty to answer it once. An exchange that is dropped without an answer
// answers 500 by itself: no client waits for ever.
class Exchange {
 public:
  virtual ~Exchange() = default;
  // Does not change while the exchange lives, but for take_body().
  virtual const Request& request() const = 0;
  // Moves the body out, for handlers that must know when it leaves memory. Not thread-safe.
  virtual std::string take_body() = 0;
  // Any thread. Only the first answer counts; one for a client that is gone goes nowhere.
  virtual void respond(Response response) = 0;
  // Answers with Server-Sent Events instead: begin() sends the head (and what its body has), each
  // send() one or more whole events, and the client hears them at once; finish() ends the stream,
  // and so does dropping the exchange. Who does not read, or is one too many, is cut off: closed()
  // tells. In the order of the calls; any thread.
  virtual void begin(Response head) = 0;
  virtual void send(std::string events) = 0;
  virtual void finish() = 0;
  // The connection was lost before the answer, or before its end. Any thread.
  virtual bool closed() const = 0;
  // `closed` runs once, on the HTTP thread, when that happens; at once if it already has.
  virtual void on_close(std::function<void()> closed) = 0;
};

// Runs on the HTTP thread: must not block. Keeps the exchange to answer later, from any thread.
using Handler = std::function<void(std::shared_ptr<Exchange>)>;

struct Route {
  std::string method;
  std::string pattern;
};

// Fixed before the server starts, then read only.
// GET routes answer HEAD too; OPTIONS (also of "*", for the server as a whole) and 405 with Allow
// come by themselves.
class Router {
 public:
  // Pattern: "/v1/books/{id}/similar". A parameter is one whole segment, never empty; a literal
  // segment wins over a parameter. CHECK-fails on the same route twice.
  // `produces` are the media types of its good answers: a request that accepts none of them is
  // refused (406) before the handler sees it.
  void add(std::string method, std::string pattern, Handler handler,
           std::vector<std::string> produces = {"application/json"});

  // Replaces the handler of each route added so far by what `wrap` makes of it: for what holds for
  // all of them.
  void wrap_handlers(const std::function<Handler(const Route&, Handler)>& wrap);

  struct Match {
    enum class Kind { kHandler, kOptions, kMethodNotAllowed, kNotFound, kBadPath };
    Kind kind = Kind::kNotFound;
    const Handler* handler = nullptr;                    // kHandler
    const std::vector<std::string>* produces = nullptr;  // kHandler
    std::string pattern;                                 // for metrics; empty when nothing matched
    std::map<std::string, std::string> path_params;
    std::string allow;  // kOptions, kMethodNotAllowed: "GET, HEAD, OPTIONS"
  };
  Match match(std::string_view method, std::string_view path) const;

  // What is answered where no route is, if anything: a page for people. Without one it is a
  // problem.
  using Nowhere = std::function<std::optional<Response>(const Request&)>;
  void set_nowhere(Nowhere nowhere) { nowhere_ = std::move(nowhere); }
  std::optional<Response> nowhere(const Request& request) const {
    return nowhere_ ? nowhere_(request) : std::nullopt;
  }

  // What was added, for the test that compares it with /openapi.json.
  std::vector<Route> routes() const;

 private:
  struct Entry {
    std::string method;
    std::string pattern;
    std::vector<std::string> segments;
    Handler handler;
    std::vector<std::string> produces;
  };
  std::vector<Entry> entries_;
  Nowhere nowhere_;
};

}  // namespace bookstore::http
