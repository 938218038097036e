#include "http/session.h"

#include <algorithm>
#include <array>
#include <boost/asio/post.hpp>
#include <boost/asio/write.hpp>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "base/check.h"
#include "base/status.h"
#include "http/pending_exchange.h"
#include "http/public_url.h"
#include "json/json.h"
#include "telemetry/throttle.h"
#include "telemetry/trace.h"

namespace bookstore::http {
namespace {

// Formats a time as an HTTP date, such as "Sun, 06 Nov 1994 08:49:37 GMT".
std::string http_date(base::WallMs now_ms) {
  static constexpr std::array kDays{"Thu", "Fri", "Sat", "Sun", "Mon", "Tue", "Wed"};
  static constexpr std::array kMonths{"Jan", "Feb", "Mar", "Apr", "May", "Jun",
                                      "Jul", "Aug", "Sep", "Oct", "Nov", "Dec"};
  const base::CivilTime time = base::civil_from_wall(now_ms);
  const auto day = static_cast<size_t>(now_ms / 86'400'000 % 7);  // 1970-01-01 was a Thursday.
  return absl::StrFormat("%s, %02d %s %04d %02d:%02d:%02d GMT", kDays[day], time.day,
                         kMonths[static_cast<size_t>(time.month - 1)], time.year, time.hour,
                         time.minute, time.second);
}

void append_header(std::string& out, std::string_view name, std::string_view value) {
  BOOKSTORE_CHECK(value.find_first_of("\r\n") == std::string_view::npos, "line break in header ",
                  base::absl_view(name));
  absl::StrAppend(&out, base::absl_view(name), ": ", base::absl_view(value), "\r\n");
}

// Headers added to every response unless the handler sets them. They disable caching, framing,
// referrers and MIME sniffing.
constexpr std::array<std::pair<std::string_view, std::string_view>, 5> kDefaultHeaders{{
    {"Cache-Control", "no-store"},
    {"Content-Security-Policy", "default-src 'none'; frame-ancestors 'none'"},
    {"Referrer-Policy", "no-referrer"},
    {"X-Content-Type-Options", "nosniff"},
    {"X-Frame-Options", "DENY"},
}};

std::string status_and_fields(const Response& response, base::WallMs now_ms) {
  std::string out = absl::StrCat("HTTP/1.1 ", response.status, " ",
                                 base::absl_view(reason_phrase(response.status)), "\r\n");
  append_header(out, "Date", http_date(now_ms));
  for (const auto& [name, value] : response.headers) append_header(out, name, value);
  for (const auto& [name, value] : kDefaultHeaders) {
    if (!response.headers.has(name)) append_header(out, name, value);
  }
  return out;
}

}  // namespace

std::string render_response(const Response& response, bool head_only, bool keep_alive,
                            base::WallMs now_ms) {
  const bool bodiless = response.status == 204 || response.status == 304;
  std::string out = status_and_fields(response, now_ms);
  if (!bodiless) append_header(out, "Content-Length", std::to_string(response.body.size()));
  append_header(out, "Connection", keep_alive ? "keep-alive" : "close");
  out += "\r\n";
  if (!bodiless && !head_only) out += response.body;
  return out;
}

std::string render_stream_head(const Response& head, base::WallMs now_ms) {
  std::string out = status_and_fields(head, now_ms);
  append_header(out, "Connection", "close");
  return out + "\r\n";
}

namespace {

constexpr base::DurationMs kLingerMs = 2'000;
constexpr size_t kMaxLingerBytes = 1 << 20;
constexpr size_t kReadBytes = 8 * 1024;
// Throttling window for timeout warnings, per route.
constexpr base::DurationMs kTimeoutLogWindowMs = 5'000;

Problem make_problem(int status, std::string code, std::string detail = "") {
  Problem problem;
  problem.status = status;
  problem.code = std::move(code);
  problem.detail = std::move(detail);
  return problem;
}

constexpr size_t kMaxRequestIdLength = 128;

std::string_view client_traceparent(const Headers& headers) {
  return headers.count("traceparent") == 1 ? headers.get("traceparent") : std::string_view();
}

bool is_monitoring_route(std::string_view pattern) {
  return pattern == "/healthz" || pattern.starts_with("/readyz") || pattern == "/metrics";
}

}  // namespace

std::string select_request_id(const Request& request) {
  const std::string_view given = request.header("X-Request-Id");
  const bool usable = !given.empty() && given.size() <= kMaxRequestIdLength &&
                      std::all_of(given.begin(), given.end(), [](char c) {
                        return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') ||
                               (c >= '0' && c <= '9') || c == '.' || c == '_' || c == '-';
                      });
  // The id is logged, so reject runs of 13 or more digits, which could be a card number.
  size_t digits = 0, max_digits = 0;
  for (const char c : given) {
    digits = c >= '0' && c <= '9' ? digits + 1 : 0;
    max_digits = std::max(max_digits, digits);
  }
  return usable && max_digits < 13 ? std::string(given) : telemetry::trace_id(request.traceparent);
}

void ServerCore::post(std::function<void()> task) {
  const std::lock_guard lock(mutex);
  if (!stopped) asio::post(io, std::move(task));
}

void ServerCore::record_response(const std::string& pattern, int status,
                                 base::DurationMs duration_ms) {
  if (metrics == nullptr) return;
  const std::string route = pattern.empty() ? "none" : pattern;
  telemetry::Counter*& counter = response_counters[{route, status}];
  if (counter == nullptr) {
    counter = &metrics->counter("bookstore_http_requests_total",
                                "HTTP responses by route and status code.",
                                {{"route", route}, {"status", std::to_string(status)}});
  }
  counter->increment();
  telemetry::Histogram*& duration = durations[route];
  if (duration == nullptr) {
    duration = &metrics->histogram("bookstore_http_request_duration_seconds",
                                   "Time from the first byte of a request to its response.",
                                   {{"route", route}});
  }
  duration->observe(static_cast<double>(duration_ms) / 1'000);
}

Session::Session(std::shared_ptr<ServerCore> core, Socket socket, std::string remote_address,
                 base::IpAddress peer)
    : core_(std::move(core)),
      socket_(std::move(socket)),
      timer_(core_->io.get_executor()),
      remote_address_(std::move(remote_address)),
      peer_(peer),
      buffer_(core_->config.max_header_bytes + core_->config.max_body_bytes + kReadBytes) {
  ErrorCode error;
  socket_.set_option(Tcp::no_delay(true), error);
  core_->sessions.insert(this);
  ++core_->sessions_by_peer[peer_];
}

void Session::enter(Phase phase, base::DurationMs timeout_ms) {
  phase_ = phase;
  timed_out_ = false;
  timer_.expires_after(std::chrono::milliseconds(timeout_ms));
  phase_serial_ = ++core_->phase_changes;
  timer_.async_wait([self = shared_from_this(), serial = phase_serial_](const ErrorCode& error) {
    if (!error && serial == self->phase_serial_) self->on_timeout();
  });
}

void Session::on_timeout() {
  ErrorCode ignored;
  switch (phase_) {
    case Phase::kReading:  // Cancel the pending read. Its completion handler responds with 408.
      timed_out_ = true;
      socket_.cancel(ignored);
      return;
    case Phase::kHandling: {
      const telemetry::TraceScope trace(traceparent_);
      Problem problem = make_problem(503, "timeout", "The server did not respond in time.");
      problem.retryable = true;
      telemetry::Throttle("handler_timed_out", pattern_, kTimeoutLogWindowMs)
          .log(telemetry::Level::kWarning,
               {{"route", pattern_},
                {"ms", std::to_string(core_->clock.steady_ms() - started_ms_)},
                {"request_id", request_id_}});
      on_response(exchange_serial_, problem_response(problem));
      return;
    }
    case Phase::kStreaming:
      return on_stream_timeout();
    case Phase::kIdle:
    case Phase::kWriting:
    case Phase::kLingering:
      close();
      return;
    case Phase::kClosed:
      return;
  }
}

void Session::close() {
  if (phase_ == Phase::kClosed) return;
  leave_stream();
  span_.end();
  phase_ = Phase::kClosed;
  core_->sessions.erase(this);
  if (is_shed_) --core_->shed_sessions;
  if (--core_->sessions_by_peer[peer_] == 0) core_->sessions_by_peer.erase(peer_);
  phase_serial_ = 0;
  timer_.cancel();
  ErrorCode ignored;
  socket_.close(ignored);
  if (const auto exchange = exchange_.lock()) exchange->on_disconnect();
}

void Session::shed() {
  is_shed_ = true;
  ++core_->shed_sessions;
  keep_alive_ = false;
  Problem problem = make_problem(503, "overloaded", "Too many connections.");
  problem.retryable = true;
  problem.retry_after_ms = 1'000;
  traceparent_ = telemetry::make_traceparent(core_->random);
  request_id_ = problem.trace_id = telemetry::trace_id(traceparent_);
  core_->record_response("", problem.status, 0);
  write(problem_response(problem));
}

void Session::drain() {
  keep_alive_ = false;
  if (phase_ == Phase::kIdle) close();
  if (phase_ == Phase::kStreaming) finish_stream(exchange_serial_);
}

void Session::wait_for_request() {
  if (core_->draining) return close();
  if (buffer_.size() > 0) return read_request();  // A pipelined request is already buffered.
  // A new connection gets the shorter request timeout instead of the keep-alive timeout.
  enter(Phase::kIdle, is_first_ ? core_->config.request_timeout_ms : core_->config.idle_timeout_ms);
  socket_.async_read_some(buffer_.prepare(kReadBytes),
                          [self = shared_from_this()](const ErrorCode& error, size_t bytes) {
                            if (error || self->phase_ == Phase::kClosed) return self->close();
                            self->buffer_.commit(bytes);
                            self->read_request();
                          });
}

void Session::read_request() {
  enter(Phase::kReading, core_->config.request_timeout_ms);
  is_first_ = false;
  pattern_.clear();
  origin_.clear();
  traceparent_.clear();
  request_id_.clear();
  continue_sent_ = false;
  started_ms_ = core_->clock.steady_ms();
  reader_.emplace(RequestReader::Limits{core_->config.max_header_bytes,
                                        core_->config.max_body_bytes,
                                        &core_->config.body_limit_override});
  read_more();
}

void Session::read_more() {
  const auto unread = buffer_.data();
  buffer_.consume(reader_->consume({static_cast<const char*>(unread.data()), unread.size()}));
  switch (reader_->state()) {
    case RequestReader::State::kRejected:
      return reject(reader_->rejection());
    case RequestReader::State::kDone:
      keep_alive_ = reader_->keep_alive() && !core_->draining;
      return on_request(reader_->release());
    case RequestReader::State::kBody:
      if (reader_->expects_continue() && !continue_sent_ && buffer_.size() == 0)
        return send_continue();
      break;
    case RequestReader::State::kHeader:
      break;
  }
  socket_.async_read_some(buffer_.prepare(kReadBytes),
                          [self = shared_from_this()](const ErrorCode& error, size_t bytes) {
                            self->on_bytes(error, bytes);
                          });
}

void Session::on_bytes(const ErrorCode& error, size_t bytes) {
  if (phase_ == Phase::kClosed) return;
  if (timed_out_) {
    return reject({408, "request_timeout", "The request did not arrive in time."});
  }
  if (error == asio::error::eof) {
    return reject({400, "malformed_request", "The request is incomplete."});
  }
  if (error) return close();
  buffer_.commit(bytes);
  read_more();
}

void Session::send_continue() {
  continue_sent_ = true;
  out_ = "HTTP/1.1 100 Continue\r\n\r\n";
  asio::async_write(socket_, asio::buffer(out_),
                    [self = shared_from_this()](const ErrorCode& error, size_t) {
                      if (error || self->timed_out_ || self->phase_ == Phase::kClosed)
                        return self->on_bytes(error, 0);
                      self->read_more();
                    });
}

void Session::on_request(Request request) {
  reader_.reset();
  wipe_consumed_bytes();
  is_head_ = request.method == "HEAD";
  origin_ = std::string(request.header("Origin"));
  request.remote_address = remote_address_;
  request.traceparent =
      telemetry::child_traceparent(client_traceparent(request.headers), core_->random);
  traceparent_ = request.traceparent;
  request_id_ = select_request_id(request);
  dispatch(std::move(request));
}

// Replaces the read buffer, which zeroes the bytes of the parsed request. Keeps pipelined data.
void Session::wipe_consumed_bytes() {
  WipingBuffer rest(buffer_.max_size());
  if (buffer_.size() > 0) {
    const auto target = rest.prepare(buffer_.size());
    rest.commit(asio::buffer_copy(target, buffer_.data()));
  }
  buffer_ = std::move(rest);
}

// Responds with an error and closes the connection, because the start of the next request is
// ambiguous after a parse error.
void Session::reject(const RequestReader::Rejection& rejection) {
  Problem problem =
      make_problem(rejection.status, std::string(rejection.code), std::string(rejection.detail));
  origin_ = std::string(reader_->origin());
  reader_.reset();
  keep_alive_ = false;
  traceparent_ = telemetry::make_traceparent(core_->random);
  request_id_ = problem.trace_id = telemetry::trace_id(traceparent_);
  core_->record_response("", problem.status, 0);
  write(problem_response(std::move(problem)));
}

void Session::reject_route(int status, std::string code, const std::string& allow) {
  Problem problem = make_problem(status, std::move(code));
  problem.trace_id = telemetry::trace_id(traceparent_);
  Response response = problem_response(std::move(problem));
  if (!allow.empty()) response.headers.set("Allow", allow);
  on_response(exchange_serial_, std::move(response));
}

// The span has the route's pattern but neither the path nor the query, which the client chooses.
void Session::start_span(Request& request) {
  if (is_monitoring_route(pattern_) || !telemetry::should_sample(core_->random)) return;
  span_ = telemetry::Span::sampled_request(traceparent_, client_traceparent(request.headers),
                                           request.method + " " + pattern_);
  span_.set("http.request.method", request.method);
  span_.set("http.route", pattern_);
  span_.set("url.scheme", "http");
  request.traceparent = traceparent_ = span_.traceparent();
}

void Session::dispatch(Request request) {
  const telemetry::TraceScope trace(traceparent_);
  request.path = local_path(core_->router, core_->config.base_path, request.path);
  Router::Match match = core_->router.match(request.method, request.path);
  pattern_ = match.pattern;
  enter(Phase::kHandling, core_->config.handler_timeout_ms);
  const uint64_t serial = ++exchange_serial_;
  if (match.kind != Router::Match::Kind::kHandler) json::wipe(request.body);
  switch (match.kind) {
    case Router::Match::Kind::kNotFound:
      if (auto page = core_->router.not_found_response(request))
        return on_response(serial, *std::move(page));
      return reject_route(404, "no_such_route");
    case Router::Match::Kind::kBadPath:
      return reject_route(400, "malformed_request");
    case Router::Match::Kind::kMethodNotAllowed:
      return reject_route(405, "method_not_allowed", match.allow);
    case Router::Match::Kind::kOptions:
      return on_response(serial, options_response(request, match));
    case Router::Match::Kind::kHandler:
      break;
  }
  request.path_params = std::move(match.path_params);
  start_span(request);
  auto exchange = std::make_shared<PendingExchange>(shared_from_this(), serial, std::move(request));
  exchange_ = exchange;
  watch_peer();
  try {
    (*match.handler)(exchange);
  } catch (const std::exception& error) {  // A handler bug. Log it and respond with 500.
    telemetry::log(telemetry::Level::kError, "handler_exception",
                   {{"route", pattern_}, {"error", error.what()}});
    exchange->respond(problem_response(make_problem(500, "internal")));
  }
}

Response Session::options_response(const Request& request, const Router::Match& match) const {
  Response response{204, {{"Allow", match.allow}}, ""};
  if (is_preflight(request)) {
    core_->config.cross_origin.add_preflight_headers(response.headers, match.allow, match.pattern);
  }
  return response;
}

// Watches the socket for a disconnect. No read is pending while a handler runs, so it would
// otherwise go unnoticed.
void Session::watch_peer() {
  if (peer_watched_) return;
  peer_watched_ = true;
  socket_.async_wait(Socket::wait_read, [self = shared_from_this()](const ErrorCode& error) {
    self->peer_watched_ = false;
    self->on_readable(error);
  });
}

void Session::on_readable(const ErrorCode& error) {
  if (phase_ == Phase::kStreaming) return on_stream_readable();
  if (error || phase_ != Phase::kHandling) return;
  char byte;
  ErrorCode peek_error;
  socket_.non_blocking(true, peek_error);
  socket_.receive(asio::buffer(&byte, 1), Socket::message_peek, peek_error);
  // Pipelined data is read later.
  if (!peek_error || peek_error == asio::error::would_block) return;
  if (peek_error == asio::error::eof) {
    keep_alive_ = false;  // The client half-closed the connection, but may still read the response.
    return;
  }
  close();
}

void Session::on_response(uint64_t serial, Response response) {
  if (serial != exchange_serial_ || phase_ != Phase::kHandling) return;
  log_response(response.status);
  write(std::move(response));
}

void Session::log_response(int status) {
  const base::DurationMs duration_ms = core_->clock.steady_ms() - started_ms_;
  core_->record_response(pattern_, status, duration_ms);
  span_.set("http.response.status_code", status);
  if (status >= 500) span_.fail(std::to_string(status));
  span_.end();
  const telemetry::TraceScope trace(traceparent_);
  telemetry::log(telemetry::Level::kDebug, "request_completed",
                 {{"route", pattern_},
                  {"status", std::to_string(status)},
                  {"ms", std::to_string(duration_ms)},
                  {"request_id", request_id_}});
}

void Session::add_common_headers(Headers& headers) const {
  if (!traceparent_.empty()) {
    headers.set("traceparent", traceparent_);
    headers.set("X-Request-Id", request_id_);
  }
  core_->config.cross_origin.add_response_headers(headers, origin_, pattern_);
}

void Session::write(Response response) {
  enter(Phase::kWriting, core_->config.write_timeout_ms);
  if (core_->draining || !core_->keep_alive) keep_alive_ = false;
  add_common_headers(response.headers);
  out_ = render_response(response, is_head_, keep_alive_, core_->clock.wall_ms());
  asio::async_write(
      socket_, asio::buffer(out_),
      [self = shared_from_this()](const ErrorCode& error, size_t) { self->on_written(error); });
}

void Session::on_written(const ErrorCode& error) {
  if (error || phase_ == Phase::kClosed) return close();
  out_.clear();
  is_head_ = false;
  if (keep_alive_) return wait_for_request();
  end_connection();
}

void Session::end_connection() {
  ErrorCode ignored;
  socket_.shutdown(Socket::shutdown_send, ignored);
  enter(Phase::kLingering, kLingerMs);
  linger();
}

// Reads and discards remaining input. Closing a socket with unread data resets the connection,
// which can destroy the response before the client reads it (RFC 9112, 9.6).
void Session::linger() {
  buffer_.clear();
  socket_.async_read_some(buffer_.prepare(kReadBytes),
                          [self = shared_from_this()](const ErrorCode& error, size_t n) {
                            self->discarded_bytes_ += n;
                            if (error || self->discarded_bytes_ > kMaxLingerBytes)
                              return self->close();
                            self->linger();
                          });
}

}  // namespace bookstore::http
