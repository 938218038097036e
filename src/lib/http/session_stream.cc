// An answer in pieces: Server-Sent Events. It has no length and ends with its connection, so that
// every client and proxy understands it.
#include <array>
#include <boost/asio/write.hpp>

#include "http/pending_exchange.h"
#include "http/session.h"

namespace bookstore::http {
namespace {

constexpr std::string_view kHeartbeat = ":\n\n";  // a comment: clients skip it
// What a client says on while it should only listen; then it is no client of ours.
constexpr size_t kUnheardBytesMax = 64 * 1024;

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

void ServerCore::count_streams(size_t open) {
  streams = open;
  if (metrics == nullptr) return;
  metrics->gauge("bookstore_http_streams", "Open streams of events.", {})
      .set(static_cast<double>(streams));
}

void Session::begin_stream(uint64_t serial, Response head) {
  if (serial != exchange_serial_ || phase_ != Phase::kHandling) return;
  if (core_->streams >= core_->config.streams_max) {
    on_answer(serial, problem_response(too_many_streams()));
    if (const auto exchange = exchange_.lock()) exchange->peer_lost();
    return;
  }
  tell_answered(head.status);
  keep_alive_ = false;
  phase_ = Phase::kStreaming;
  core_->count_streams(core_->streams + 1);
  add_common_headers(head.headers);
  queued_ = render_stream_head(head, core_->clock.wall_ms());
  if (!is_head_) queued_ += head.body;
  stream_finishes_ = is_head_ || core_->draining;
  watch_peer();
  write_stream();
}

void Session::add_to_stream(uint64_t serial, std::string_view events) {
  if (serial != exchange_serial_ || phase_ != Phase::kStreaming || stream_finishes_) return;
  if (queued_.size() + events.size() > core_->config.stream_bytes_max) return close();
  queued_ += events;
  write_stream();
}

void Session::finish_stream(uint64_t serial) {
  if (serial != exchange_serial_ || phase_ != Phase::kStreaming) return;
  stream_finishes_ = true;
  write_stream();
}

// Writes what is queued, one write at a time; with nothing to write the stream ends or waits.
void Session::write_stream() {
  if (stream_writes_) return;
  if (queued_.empty()) {
    if (!stream_finishes_) return enter(Phase::kStreaming, core_->config.heartbeat_ms);
    leave_stream();
    return end_connection();
  }
  stream_writes_ = true;
  out_ = std::exchange(queued_, std::string());  // an open stream keeps no memory for later
  enter(Phase::kStreaming, core_->config.write_ms);
  asio::async_write(socket_, asio::buffer(out_),
                    [self = shared_from_this()](const ErrorCode& error, size_t) {
                      self->stream_writes_ = false;
                      if (error || self->phase_ != Phase::kStreaming) return self->close();
                      self->out_ = std::string();
                      self->write_stream();
                    });
}

void Session::on_stream_timeout() {
  if (stream_writes_) return close();
  queued_ = kHeartbeat;
  write_stream();
}

// Who follows a stream has nothing to say: the end of its words is the end of its interest.
void Session::on_stream_readable() {
  std::array<char, 512> unheard;
  ErrorCode error;
  socket_.non_blocking(true, error);
  while (!error) {
    lingered_bytes_ += socket_.read_some(asio::buffer(unheard), error);
    if (lingered_bytes_ > kUnheardBytesMax) return close();
  }
  if (error != asio::error::would_block) return close();
  watch_peer();
}

void Session::leave_stream() {
  if (phase_ == Phase::kStreaming) core_->count_streams(core_->streams - 1);
}

}  // namespace bookstore::http
