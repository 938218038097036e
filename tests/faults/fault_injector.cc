#include "fault_injector.h"

#include <algorithm>
#include <limits>
#include <utility>
#include <vector>

namespace bookstore::faults {
namespace {

using platform::FaultProxy;

constexpr char kDatabase[] = "postgres";
constexpr std::string_view kOrderIdPrefix = "ord_";
constexpr size_t kOrderIdBytes = 30;

const std::string& service_of(const FaultProxy::ChunkInfo& chunk) {
  return chunk.is_response ? chunk.link.from : chunk.link.to;
}
const std::string& caller_of(const FaultProxy::ChunkInfo& chunk) {
  return chunk.is_response ? chunk.link.to : chunk.link.from;
}

// Returns the ErrorResponse message (SQLSTATE 57P03) that PostgreSQL sends during crash recovery.
std::string recovery_mode_error() {
  using namespace std::string_view_literals;
  constexpr auto kFields = "SFATAL\0VFATAL\0C57P03\0Mthe database system is in recovery mode\0"sv;
  const auto size = static_cast<uint32_t>(kFields.size() + 1 + 4);
  std::string message = "E";
  for (const int shift : {24, 16, 8, 0}) message += static_cast<char>(size >> shift);
  message += kFields;
  return message + '\0';
}

std::string join_frames(const std::vector<Frame>& frames) {
  std::string bytes;
  for (const Frame& frame : frames) bytes += frame.bytes;
  return bytes;
}

// Replaces each response in `frames` with an INTERNAL error and keeps the control frames.
std::string with_errors(const std::vector<Frame>& frames) {
  std::string bytes;
  for (const Frame& frame : frames) {
    if (!frame.is_call_frame()) {
      bytes += frame.bytes;
    } else if (frame.ends_stream) {
      bytes += internal_error(frame.stream);
    }
  }
  return bytes;
}

}  // namespace

void FaultInjector::track_shopper(const std::string& email) {
  const std::lock_guard lock(mutex_);
  email_ = email;
  order_id_.clear();
}

void FaultInjector::begin(Target target, Mode mode, std::function<void()> trigger) {
  const std::lock_guard lock(mutex_);
  target_ = std::move(target);
  mode_ = mode;
  trigger_ = std::move(trigger);
  outage_end_ms_ = std::numeric_limits<base::SteadyMs>::max();
}

void FaultInjector::begin_outage(base::DurationMs duration_ms) {
  const std::lock_guard lock(mutex_);
  mode_ = Mode::kDown;
  outage_end_ms_ = clock_.steady_ms() + duration_ms;
}

void FaultInjector::end() {
  const std::lock_guard lock(mutex_);
  mode_ = Mode::kNone;
  trigger_ = nullptr;
}

// Extracts the order id from the first message that contains the shopper's e-mail address, which is
// the orchestrator's claim query to PostgreSQL.
void FaultInjector::extract_order_id(std::string_view bytes) {
  if (email_.empty() || !order_id_.empty() || bytes.find(email_) == bytes.npos) return;
  const size_t at = bytes.find(kOrderIdPrefix);
  if (at != bytes.npos) order_id_ = bytes.substr(at, kOrderIdBytes);
}

bool FaultInjector::is_targeted(const FaultProxy::ChunkInfo& chunk) const {
  return mode_ != Mode::kNone && service_of(chunk) == target_.service &&
         caller_of(chunk).starts_with(target_.caller);
}

bool FaultInjector::track_call(const FaultProxy::ChunkInfo& chunk, ConnectionState& state,
                               std::string_view bytes, const std::vector<Frame>& frames) const {
  if (order_id_.empty()) return false;
  if (service_of(chunk) == kDatabase) {
    if (chunk.is_response) return std::exchange(state.matches_order, false);
    return state.matches_order = bytes.find(order_id_) != bytes.npos;
  }
  return std::any_of(frames.begin(), frames.end(), [&](const Frame& frame) {
    if (!frame.is_call_frame()) return false;
    if (chunk.is_response) return state.matches_order && frame.stream == state.stream;
    if (frame.bytes.find(order_id_) == std::string::npos) return false;
    state.matches_order = true;
    state.stream = frame.stream;
    return true;
  });
}

bool FaultInjector::intercept(const FaultProxy::ChunkInfo& chunk, std::string& bytes) {
  std::function<void()> trigger;
  bool keep_open = true;
  {
    const std::lock_guard lock(mutex_);
    extract_order_id(bytes);
    ConnectionState& state = connections_[chunk.connection];
    std::vector<Frame> frames;
    if (service_of(chunk) != kDatabase) {
      frames = (chunk.is_response ? state.responses : state.requests).add(bytes);
      bytes = join_frames(frames);
    }
    const bool matches_order = track_call(chunk, state, bytes, frames);
    if (is_targeted(chunk)) keep_open = apply_fault(chunk, matches_order, frames, bytes, trigger);
  }
  if (trigger) trigger();
  return keep_open;
}

bool FaultInjector::apply_fault(const FaultProxy::ChunkInfo& chunk, bool matches_order,
                                const std::vector<Frame>& frames, std::string& bytes,
                                std::function<void()>& trigger) {
  switch (mode_) {
    case Mode::kNone:
      return true;
    case Mode::kDown:
      if (clock_.steady_ms() >= outage_end_ms_) return true;
      bytes.clear();
      return false;
    case Mode::kErrors:
      if (!chunk.is_response) return true;
      if (target_.service != kDatabase) {
        bytes = with_errors(frames);
        return true;
      }
      bytes = recovery_mode_error();
      return false;
    case Mode::kGarbage:
      if (chunk.is_response) std::fill(bytes.begin(), bytes.end(), '\xff');
      return true;
    case Mode::kTruncateResponse:
      if (!chunk.is_response || !matches_order) return true;
      bytes.resize(bytes.size() / 2);
      mode_ = Mode::kNone;
      return false;
    case Mode::kTriggerOnRequest:
    case Mode::kTriggerOnResponse:
      if (chunk.is_response != (mode_ == Mode::kTriggerOnResponse) || !matches_order) return true;
      bytes.clear();
      mode_ = Mode::kNone;
      trigger = std::exchange(trigger_, nullptr);
      return false;
  }
  return true;
}

}  // namespace bookstore::faults
