// Streaming responses for Server-Sent Events. The body has no Content-Length and ends when the
// connection closes, a framing that every client and proxy supports.
#include <array>
#include <boost/asio/write.hpp>

#include "http/pending_exchange.h"
#include "http/session.h"

namespace bookstore::http {
namespace {

constexpr std::string_view kHeartbeat = ":\n\n";  // An SSE comment, which clients ignore.
// A stream is closed if its client sends more than this after the request.
constexpr size_t kMaxDiscardedBytes = 64 * 1024;

Problem too_many_streams() {
  Problem problem;
  problem.status = 503;
  problem.code = "overloaded";
  problem.detail = "Too many streams are open.";
  problem.retryable = true;
  problem.retry_after_ms = 5'000;
  return problem;
}

}  // namespace

void ServerCore::set_open_streams(size_t open) {
  streams = open;
  if (metrics == nullptr) return;
  metrics->gauge("bookstore_http_streams", "Open Server-Sent Events streams.", {})
      .set(static_cast<double>(streams));
}

void Session::begin_stream(uint64_t serial, Response head) {
  if (serial != exchange_serial_ || phase_ != Phase::kHandling) return;
  if (core_->streams >= core_->config.max_streams) {
    on_response(serial, problem_response(too_many_streams()));
    if (const auto exchange = exchange_.lock()) exchange->on_disconnect();
    return;
  }
  log_response(head.status);
  keep_alive_ = false;
  phase_ = Phase::kStreaming;
  core_->set_open_streams(core_->streams + 1);
  add_common_headers(head.headers);
  queued_ = render_stream_head(head, core_->clock.wall_ms());
  if (!is_head_) queued_ += head.body;
  stream_finishing_ = is_head_ || core_->draining;
  watch_peer();
  write_stream();
}

void Session::add_to_stream(uint64_t serial, std::string_view events) {
  if (serial != exchange_serial_ || phase_ != Phase::kStreaming || stream_finishing_) return;
  if (queued_.size() + events.size() > core_->config.max_stream_queue_bytes) return close();
  queued_ += events;
  write_stream();
}

void Session::finish_stream(uint64_t serial) {
  if (serial != exchange_serial_ || phase_ != Phase::kStreaming) return;
  stream_finishing_ = true;
  write_stream();
}

// Writes the queued data unless a write is in progress. If nothing is queued, ends a finished
// stream or starts the heartbeat timer.
void Session::write_stream() {
  if (stream_write_pending_) return;
  if (queued_.empty()) {
    if (!stream_finishing_) return enter(Phase::kStreaming, core_->config.heartbeat_ms);
    leave_stream();
    return end_connection();
  }
  stream_write_pending_ = true;
  out_ = std::exchange(queued_, std::string());  // An idle stream retains no buffer.
  enter(Phase::kStreaming, core_->config.write_timeout_ms);
  asio::async_write(socket_, asio::buffer(out_),
                    [self = shared_from_this()](const ErrorCode& error, size_t) {
                      self->stream_write_pending_ = false;
                      if (error || self->phase_ != Phase::kStreaming) return self->close();
                      self->out_ = std::string();
                      self->write_stream();
                    });
}

void Session::on_stream_timeout() {
  if (stream_write_pending_) return close();
  queued_ = kHeartbeat;
  write_stream();
}

// Discards input from a stream's client. End of input is treated as a disconnect.
void Session::on_stream_readable() {
  std::array<char, 512> discarded;
  ErrorCode error;
  socket_.non_blocking(true, error);
  while (!error) {
    discarded_bytes_ += socket_.read_some(asio::buffer(discarded), error);
    if (discarded_bytes_ > kMaxDiscardedBytes) return close();
  }
  if (error != asio::error::would_block) return close();
  watch_peer();
}

void Session::leave_stream() {
  if (phase_ == Phase::kStreaming) core_->set_open_streams(core_->streams - 1);
}

}  // namespace bookstore::http
