#pragma once

#include <condition_variable>
#include <memory>
#include <mutex>
#include <optional>
#include <string>

#include "http/router.h"

namespace bookstore::orchestrator {

// In-memory http::Exchange for tests, which records the response and the streamed events. The
// blocking methods wait up to ten seconds. Thread-safe.
class FakeExchange final : public http::Exchange {
 public:
  explicit FakeExchange(http::Request request) : request_(std::move(request)) {}

  const http::Request& request() const override { return request_; }
  std::string take_body() override { return std::move(request_.body); }
  void respond(http::Response response) override {
    const std::lock_guard lock(mutex_);
    if (response_) return;
    response_ = std::move(response);
    changed_.notify_all();
  }
  void begin_stream(http::Response head) override { respond(std::move(head)); }
  void send(std::string events) override {
    const std::lock_guard lock(mutex_);
    events_ += events;
    changed_.notify_all();
  }
  void finish() override {
    const std::lock_guard lock(mutex_);
    finished_ = true;
    changed_.notify_all();
  }
  bool closed() const override {
    const std::lock_guard lock(mutex_);
    return closed_;
  }
  void on_close(std::function<void()> closed) override {
    const std::lock_guard lock(mutex_);
    callback_ = std::move(closed);
  }

  // Simulates a client disconnect. Runs the on_close() callback on this thread, with no lock held.
  void disconnect_client() {
    std::function<void()> callback;
    {
      const std::lock_guard lock(mutex_);
      closed_ = true;
      callback = callback_;
    }
    if (callback) callback();
  }
  // Waits for the response. Returns status 0 on timeout.
  http::Response response() {
    std::unique_lock lock(mutex_);
    changed_.wait_for(lock, std::chrono::seconds(10), [this] { return response_.has_value(); });
    return response_.value_or(http::Response{.status = 0});
  }
  // Waits until the events sent after the response head contain `expected`. Returns all events so
  // far, also on timeout.
  std::string events(std::string_view expected) {
    std::unique_lock lock(mutex_);
    changed_.wait_for(lock, std::chrono::seconds(10),
                      [&] { return events_.find(expected) != std::string::npos; });
    return events_;
  }
  // Waits until the stream has ended. Returns false on timeout.
  bool finished() {
    std::unique_lock lock(mutex_);
    return changed_.wait_for(lock, std::chrono::seconds(10), [this] { return finished_; });
  }
  bool has_response() const {
    const std::lock_guard lock(mutex_);
    return response_.has_value();
  }

 private:
  http::Request request_;
  mutable std::mutex mutex_;  // Guards the members below, but not request_.
  std::condition_variable changed_;
  std::optional<http::Response> response_;
  std::string events_;
  bool finished_ = false;
  bool closed_ = false;
  std::function<void()> callback_;
};

// Passes `request` to the matching handler. Returns null if no route matches.
inline std::shared_ptr<FakeExchange> serve(const http::Router& router, http::Request request) {
  auto match = router.match(request.method, request.path);
  if (match.handler == nullptr) return nullptr;
  request.path_params = std::move(match.path_params);
  request.traceparent = "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01";
  auto exchange = std::make_shared<FakeExchange>(std::move(request));
  (*match.handler)(exchange);
  return exchange;
}

}  // namespace bookstore::orchestrator
