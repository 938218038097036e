#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <set>
#include <string>

#include "http/net.h"
#include "http/problem.h"
#include "http/request_reader.h"
#include "http/router.h"
#include "http/server.h"

namespace bookstore::http {

class Session;

// What the sessions of one server share. Touched by the HTTP thread only, but for post().
struct ServerCore {
  ServerCore(Server::Config config_in, const Router& router_in, const base::Clock& clock_in,
             base::Random& random_in, telemetry::Registry* metrics_in)
      : config(std::move(config_in)),
        router(router_in),
        clock(clock_in),
        random(random_in),
        metrics(metrics_in) {}

  // Runs `task` on the HTTP thread; dropped when the server is gone.
  void post(std::function<void()> task);
  // Of one answer; an empty pattern means that no route was found.
  void count(const std::string& pattern, int status, base::DurationMs duration_ms);
  void count_streams(size_t open);

  const Server::Config config;
  const Router& router;
  const base::Clock& clock;
  base::Random& random;
  telemetry::Registry* const metrics;  // may be null
  asio::io_context io{1};
  std::set<Session*> sessions;  // open ones
  bool draining = false;
  size_t streams = 0;  // open ones
  // Resolved once each: asking the registry takes locks. Bounded by routes and statuses.
  std::map<std::pair<std::string, int>, telemetry::Counter*> answers;
  std::map<std::string, telemetry::Histogram*> durations;

  std::mutex mutex;  // guards stopped
  bool stopped = false;
};

// One connection: reads a request, hands it to its handler, writes the answer, starts again.
// Everything runs on the HTTP thread. Kept alive by its pending operations and its exchange.
class Session : public std::enable_shared_from_this<Session> {
 public:
  Session(std::shared_ptr<ServerCore> core, Socket socket);

  void start() { wait_for_request(); }
  // Too many connections: says so and closes.
  void shed();
  // Between requests, so that nothing is lost when it is closed.
  bool idle() const { return phase_ == Phase::kIdle; }
  bool handling() const { return phase_ == Phase::kHandling; }
  base::SteadyMs started_ms() const { return started_ms_; }  // of its last request
  // Closes now if idle, else after the answer in flight; a stream ends after what is in its queue.
  void drain();
  void close();

  // The answer of the exchange `serial`; ignored when that is no longer the current one.
  void on_answer(uint64_t serial, Response response);
  // The same for an answer in pieces; session_stream.cc.
  void begin_stream(uint64_t serial, Response head);
  void add_to_stream(uint64_t serial, std::string_view events);
  void finish_stream(uint64_t serial);

 private:
  enum class Phase { kIdle, kReading, kHandling, kWriting, kStreaming, kLingering, kClosed };
  class PendingExchange;

  // Every phase but kClosed has a timer; what it does at its end is on_timeout().
  void enter(Phase phase, base::DurationMs timeout_ms);
  void on_timeout();
  void wait_for_request();
  void read_request();
  void read_more();
  void on_bytes(const ErrorCode& error, size_t bytes);
  void invite_body();
  void on_request(Request request);
  void refuse(const RequestReader::Refusal& refusal);
  void dispatch(Request request);
  void refuse_route(int status, std::string code, const std::string& allow = "");
  Response options_answer(const Request& request, const Router::Match& match) const;
  void watch_peer();
  void on_readable(const ErrorCode& error);
  void tell_answered(int status);
  void add_common_headers(Headers& headers) const;
  void write(Response response);
  void on_written(const ErrorCode& error);
  void write_stream();
  void on_stream_timeout();
  void on_stream_readable();
  void leave_stream();
  void end_connection();
  void linger();
  void forget_consumed_bytes();

  const std::shared_ptr<ServerCore> core_;
  Socket socket_;
  Timer timer_;
  std::string remote_address_;
  WipingBuffer buffer_;
  std::optional<RequestReader> reader_;  // kReading
  bool invited_ = false;                 // "100 Continue" was sent for this request
  std::string out_;                      // what is being written
  std::string queued_;                   // kStreaming: what is written next
  bool stream_writes_ = false;
  bool stream_finishes_ = false;  // after what is queued

  Phase phase_ = Phase::kIdle;
  uint64_t timer_serial_ = 0;     // a timer of an earlier phase finds another number
  uint64_t exchange_serial_ = 0;  // likewise for answers
  bool timed_out_ = false;
  bool keep_alive_ = true;
  bool is_head_ = false;
  bool peer_watched_ = false;
  size_t lingered_bytes_ = 0;
  bool is_first_ = true;  // no request has been read from this connection
  // Of the request being handled: for metrics, log and the answer's headers.
  std::string pattern_;
  std::string origin_;
  std::string traceparent_;
  std::string request_id_;
  base::SteadyMs started_ms_ = 0;
  std::weak_ptr<PendingExchange> exchange_;
};

// The client's X-Request-Id if it is one (1–128 letters, digits and "._-", no run of
// 13 digits), else the trace's id.
std::string request_id_of(const Request& request);

// Status line, headers and body as bytes. `head_only` leaves the body out but not its length.
std::string render_response(const Response& response, bool head_only, bool keep_alive,
                            base::WallMs now_ms);
// Status line and headers of a body that ends with the connection.
std::string render_stream_head(const Response& head, base::WallMs now_ms);

}  // namespace bookstore::http
