#include "causality/history.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "base/bytes.h"
#include "base/check.h"

namespace bookstore::causality {
namespace {

constexpr uint8_t kHistoryFormat = 1;
constexpr uint8_t kBundle = 2;
constexpr size_t kTypicalBytes = 256;  // Typical size of an order's events at a checker.
constexpr std::string_view kNotMerged = " (clock too large, not merged)";

std::string chunk(const VectorClock& base, std::string_view events) {
  base::ByteWriter writer;
  writer.u8(kHistoryFormat);
  writer.string(base.encode());
  writer.string(events);
  return writer.take();
}

HostName name_of(const std::string& host) {
  const auto name = HostName::of(host);
  BOOKSTORE_CHECK(name.has_value(), host);
  return *name;
}

std::string tick_of(const HostName& host) {
  VectorClock clock;
  BOOKSTORE_CHECK(clock.tick(host));
  std::string bytes;
  clock.append_changes({}, bytes);
  return bytes;
}

void append_text(std::string& bytes, std::string_view text) {
  size_t size = text.size();
  for (; size >= 0x80; size >>= 7) bytes += static_cast<char>(size | 0x80);
  bytes += static_cast<char>(size);
  bytes += text;
}

void append(std::string& bytes, const VectorClock& before, const VectorClock& after,
            std::string_view text) {
  after.append_changes(before, bytes);
  append_text(bytes, text);
}

}  // namespace

History::History(std::string_view host, const VectorClock& initial)
    : host_(host),
      name_(name_of(host_)),
      one_tick_(tick_of(name_)),
      base_(initial),
      clock_(initial) {
  bytes_.reserve(kTypicalBytes);
}

void History::tick(std::string_view text) {
  if (total_events_ >= kEventsMax) {
    if (!clock_.tick(name_)) ++dropped_events_;
    return;
  }
  if (!clock_.tick(name_)) {
    ++dropped_events_;
    return;
  }
  bytes_ += one_tick_;
  append_text(bytes_, text);
  ++events_;
  ++total_events_;
}

void History::local(std::string_view text) {
  tick(text);
}

const VectorClock& History::send(std::string_view text) {
  tick(text);
  return clock_;
}

void History::receive(std::string_view text, const VectorClock& incoming) {
  const VectorClock before = clock_;
  const bool merged = clock_.merge(incoming);
  if (!clock_.tick(name_)) {
    clock_ = before;
    ++dropped_events_;
    return;
  }
  if (total_events_ >= kEventsMax) return;
  if (merged) {
    append(bytes_, before, clock_, text);
  } else {
    append(bytes_, before, clock_, std::string(text) + std::string(kNotMerged));
  }
  ++events_;
  ++total_events_;
}

std::vector<Event> History::events() const {
  auto events = decode_events(host_, encode());
  BOOKSTORE_CHECK(events.has_value(), "cannot decode this history's own encoding");
  return *std::move(events);
}

std::string History::encode() const {
  return events_ == 0 ? std::string() : chunk(base_, bytes_);
}

std::string History::take() {
  std::string taken = encode();
  base_ = clock_;
  bytes_.clear();
  events_ = 0;
  return taken;
}

namespace {

// Reads one chunk whose format byte has already been consumed. Returns false if it is malformed.
bool read_chunk(std::string_view host, base::ByteReader& reader, std::vector<Event>& events) {
  const auto base = VectorClock::decode(reader.string());
  const std::string bytes = reader.string();
  if (!reader.ok() || !base) return false;
  VectorClock clock = *base;
  base::ByteReader event(bytes);
  while (event.remaining() > 0) {
    const uint64_t before = clock.at(host);
    if (!clock.read_changes(event)) return false;
    std::string text = event.string();
    if (!event.ok() || clock.at(host) <= before) return false;
    events.push_back({std::string(host), clock, std::move(text)});
  }
  return true;
}

}  // namespace

std::optional<std::vector<Event>> decode_events(std::string_view host, std::string_view chunks) {
  std::vector<Event> events;
  base::ByteReader reader(chunks);
  while (reader.remaining() > 0) {
    if (reader.u8() != kHistoryFormat || !read_chunk(host, reader, events)) return {};
  }
  return events;
}

std::string bundle(std::string_view host, std::string_view chunks) {
  base::ByteWriter writer;
  writer.u8(kBundle);
  writer.string(host);
  writer.string(chunks);
  return writer.take();
}

std::optional<std::vector<Event>> decode_bundles(std::string_view bytes) {
  std::vector<Event> events;
  base::ByteReader reader(bytes);
  while (reader.remaining() > 0) {
    const uint8_t format = reader.u8();
    const std::string host = reader.string();
    auto host_events = decode_events(host, reader.string());
    if (format != kBundle || !reader.ok() || !HostName::of(host) || !host_events) return {};
    std::move(host_events->begin(), host_events->end(), std::back_inserter(events));
  }
  return events;
}

std::string encode_events(const std::vector<Event>& events) {
  if (events.empty()) return {};
  std::string bytes;
  VectorClock before;
  for (const Event& event : events) {
    append(bytes, before, event.clock, event.text);
    before = event.clock;
  }
  return chunk({}, bytes);
}

}  // namespace bookstore::causality
