#include "fault_injector.h"

#include <algorithm>
#include <limits>
#include <utility>
#include <vector>

namespace bookstore::faults {
namespace {

using platform::PlayNetwork;

constexpr char kDatabase[] = "postgres";
constexpr std::string_view kOrderBegins = "ord_";
constexpr size_t kOrderIdBytes = 30;

const std::string& service_of(const PlayNetwork::Passage& passage) {
  return passage.answer ? passage.way.from : passage.way.to;
}
const std::string& caller_of(const PlayNetwork::Passage& passage) {
  return passage.answer ? passage.way.to : passage.way.from;
}

// Returns the ErrorResponse message (SQLSTATE 57P03) that PostgreSQL sends during crash recovery.
std::string recovering() {
  using namespace std::string_view_literals;
  constexpr auto fields = "SFATAL\0VFATAL\0C57P03\0Mthe database system is in recovery mode\0"sv;
  const auto size = static_cast<uint32_t>(fields.size() + 1 + 4);
  std::string message = "E";
  for (const int shift : {24, 16, 8, 0}) message += static_cast<char>(size >> shift);
  message += fields;
  return message + '\0';
}

std::string joined(const std::vector<Frame>& frames) {
  std::string bytes;
  for (const Frame& frame : frames) bytes += frame.bytes;
  return bytes;
}

// Replaces each response in `frames` with an INTERNAL error and keeps the control frames.
std::string with_errors(const std::vector<Frame>& frames) {
  std::string bytes;
  for (const Frame& frame : frames) {
    if (!frame.of_call()) {
      bytes += frame.bytes;
    } else if (frame.ends_stream) {
      bytes += internal_error(frame.stream);
    }
  }
  return bytes;
}

}  // namespace

void Spoiler::expect(const std::string& email) {
  const std::lock_guard lock(mutex_);
  email_ = email;
  order_id_.clear();
}

void Spoiler::begin(Target target, Way way, std::function<void()> strike) {
  const std::lock_guard lock(mutex_);
  target_ = std::move(target);
  way_ = way;
  strike_ = std::move(strike);
  gone_until_ms_ = std::numeric_limits<base::SteadyMs>::max();
}

void Spoiler::be_gone(base::DurationMs duration_ms) {
  const std::lock_guard lock(mutex_);
  way_ = Way::kGone;
  gone_until_ms_ = clock_.steady_ms() + duration_ms;
}

void Spoiler::end() {
  const std::lock_guard lock(mutex_);
  way_ = Way::kNot;
  strike_ = nullptr;
}

// Extracts the order id from the first message that contains the shopper's e-mail address, which is
// the orchestrator's claim query to PostgreSQL.
void Spoiler::learn(std::string_view bytes) {
  if (email_.empty() || !order_id_.empty() || bytes.find(email_) == bytes.npos) return;
  const size_t at = bytes.find(kOrderBegins);
  if (at != bytes.npos) order_id_ = bytes.substr(at, kOrderIdBytes);
}

bool Spoiler::concerns(const PlayNetwork::Passage& passage) const {
  return way_ != Way::kNot && service_of(passage) == target_.service &&
         caller_of(passage).starts_with(target_.caller);
}

bool Spoiler::follow(const PlayNetwork::Passage& passage, Talk& talk, std::string_view bytes,
                     const std::vector<Frame>& frames) const {
  if (order_id_.empty()) return false;
  if (service_of(passage) == kDatabase) {
    if (passage.answer) return std::exchange(talk.about_order, false);
    return talk.about_order = bytes.find(order_id_) != bytes.npos;
  }
  return std::any_of(frames.begin(), frames.end(), [&](const Frame& frame) {
    if (!frame.of_call()) return false;
    if (passage.answer) return talk.about_order && frame.stream == talk.stream;
    if (frame.bytes.find(order_id_) == std::string::npos) return false;
    talk.about_order = true;
    talk.stream = frame.stream;
    return true;
  });
}

bool Spoiler::pass(const PlayNetwork::Passage& passage, std::string& bytes) {
  std::function<void()> strike;
  bool goes_on = true;
  {
    const std::lock_guard lock(mutex_);
    learn(bytes);
    Talk& talk = talks_[passage.connection];
    std::vector<Frame> frames;
    if (service_of(passage) != kDatabase) {
      frames = (passage.answer ? talk.answered : talk.asked).add(bytes);
      bytes = joined(frames);
    }
    const bool about_order = follow(passage, talk, bytes, frames);
    if (concerns(passage)) goes_on = spoil(passage, about_order, frames, bytes, strike);
  }
  if (strike) strike();
  return goes_on;
}

bool Spoiler::spoil(const PlayNetwork::Passage& passage, bool about_order,
                    const std::vector<Frame>& frames, std::string& bytes,
                    std::function<void()>& strike) {
  switch (way_) {
    case Way::kNot:
      return true;
    case Way::kGone:
      if (clock_.steady_ms() >= gone_until_ms_) return true;
      bytes.clear();
      return false;
    case Way::kErrors:
      if (!passage.answer) return true;
      if (target_.service != kDatabase) {
        bytes = with_errors(frames);
        return true;
      }
      bytes = recovering();
      return false;
    case Way::kGarbage:
      if (passage.answer) std::fill(bytes.begin(), bytes.end(), '\xff');
      return true;
    case Way::kCutAnswer:
      if (!passage.answer || !about_order) return true;
      bytes.resize(bytes.size() / 2);
      way_ = Way::kNot;
      return false;
    case Way::kStrikeAtRequest:
    case Way::kStrikeAtAnswer:
      if (passage.answer != (way_ == Way::kStrikeAtAnswer) || !about_order) return true;
      bytes.clear();
      way_ = Way::kNot;
      strike = std::exchange(strike_, nullptr);
      return false;
  }
  return true;
}

}  // namespace bookstore::faults
