// Serialisation (base/bytes.h) and hashing of OrderStateMachine. The encoding is canonical: records
// are sorted and no field is optional. It starts with the format and a software
// version that reads it, so that an older build can report which version to install.
#include "base/bytes.h"
#include "base/check.h"
#include "order_executor/state_machine/order_state_machine.h"

namespace bookstore::order_executor {
namespace {

using base::ByteReader;
using base::ByteWriter;

// Has the interface of ByteWriter but only computes a hash. It does not allocate, because an order
// is rehashed on every change.
class HashWriter {
 public:
  void u8(uint8_t value) {
    make_room(1);
    buffer_[size_++] = static_cast<char>(value);
  }
  void u32(uint32_t value) { number(value, 4); }
  void u64(uint64_t value) { number(value, 8); }
  void varint(uint64_t value) { number(value, 8); }
  void string(std::string_view value) {
    varint(value.size());
    make_room(value.size());
    if (value.size() > sizeof(buffer_)) {
      hash_ = base::hash64(value, hash_);
      return;
    }
    value.copy(buffer_ + size_, value.size());
    size_ += value.size();
  }
  uint64_t hash() const { return base::hash64({buffer_, size_}, hash_); }

 private:
  void number(uint64_t value, size_t bytes) {
    make_room(bytes);
    for (size_t i = 0; i < bytes; ++i) buffer_[size_ + i] = static_cast<char>(value >> (8 * i));
    size_ += bytes;
  }
  void make_room(size_t bytes) {
    if (size_ + bytes <= sizeof(buffer_)) return;
    hash_ = hash();
    size_ = 0;
  }

  char buffer_[1'024];
  size_t size_ = 0;
  uint64_t hash_ = 0;  // Hash of the data already flushed from buffer_.
};

template <class Writer>
void write_order(const Order& order, Writer& out) {
  out.string(order.id.value);
  out.u8(static_cast<uint8_t>(order.state));
  out.u64(order.accepted_index);
  out.u64(order.index);
  out.u64(static_cast<uint64_t>(order.changed_ms));
  out.u64(static_cast<uint64_t>(order.key));
  out.varint(order.lines.size());
  for (const Line& line : order.lines) {
    out.string(line.book_id);
    out.varint(line.quantity);
  }
  out.string(order.amount.currency);
  out.u64(static_cast<uint64_t>(order.amount.minor));
  out.string(order.card_token);
  out.u8(static_cast<uint8_t>(order.shipping_class));
  out.u64(static_cast<uint64_t>(order.accept_before_ms));
  out.u8(static_cast<uint8_t>(order.decision));
  out.u8(static_cast<uint8_t>(order.abort_scope));
  out.u8(static_cast<uint8_t>(order.attention_kind));
  out.string(order.reason);
  out.string(order.clock);
  out.string(order.traceparent);
}

template <class Writer>
void write_configuration(const Configure& configuration, Writer& out) {
  out.u64(configuration.queue_capacity);
  out.u32(configuration.executing_capacity);
  for (const auto offset : configuration.class_offset_ms) out.u64(static_cast<uint64_t>(offset));
}

// Returns true for the states that an order can have in the state machine.
bool is_replicated_state(State state) {
  return state == State::kAccepted || state == State::kExecuting || state == State::kCompleted ||
         state == State::kFailed || state == State::kNeedsAttention || state == State::kCanceled;
}

class Reader {
 public:
  explicit Reader(std::string_view bytes) : in_(bytes) {}

  ByteReader& in() { return in_; }
  bool ok() const { return valid_ && in_.ok(); }
  void expect(bool condition) { valid_ = valid_ && condition; }

  template <class Enum>
  Enum enumerator(Enum first, Enum last) {
    const uint8_t value = in_.u8();
    expect(value >= static_cast<uint8_t>(first) && value <= static_cast<uint8_t>(last));
    return static_cast<Enum>(value);
  }
  State state() {
    const State state = enumerator(State::kReceived, State::kCanceled);
    expect(is_replicated_state(state));
    return state;
  }
  int64_t i64() { return static_cast<int64_t>(in_.u64()); }

  Order order() {
    Order order;
    order.id = {in_.string()};
    order.state = state();
    order.accepted_index = in_.u64();
    order.index = in_.u64();
    order.changed_ms = i64();
    order.key = i64();
    for (uint64_t count = in_.varint(); ok() && count > 0; --count) {
      Line line;
      line.book_id = in_.string();
      const uint64_t quantity = in_.varint();
      expect(quantity <= UINT32_MAX);
      line.quantity = static_cast<uint32_t>(quantity);
      order.lines.push_back(std::move(line));
    }
    order.amount.currency = in_.string();
    order.amount.minor = i64();
    order.card_token = in_.string();
    order.shipping_class = enumerator(ShippingClass::kExpress, ShippingClass::kEconomy);
    order.accept_before_ms = i64();
    order.decision = enumerator(Decision::kNone, Decision::kAbort);
    order.abort_scope = enumerator(AbortScope::kNone, AbortScope::kBoth);
    order.attention_kind =
        enumerator(AttentionKind::kProtocolViolation, AttentionKind::kCaptureDeclined);
    order.reason = in_.string();
    order.clock = in_.string();
    order.traceparent = in_.string();
    return order;
  }

  Configure configuration() {
    Configure configuration;
    configuration.queue_capacity = in_.u64();
    configuration.executing_capacity = in_.u32();
    for (auto& offset : configuration.class_offset_ms) offset = i64();
    return configuration;
  }

 private:
  ByteReader in_;
  bool valid_ = true;
};

}  // namespace

template <class Writer>
void OrderStateMachine::write_header(Writer& out) const {
  out.u8(static_cast<uint8_t>(format_));
  out.string(format_version_);
  out.u64(applied_index_);
  out.u64(static_cast<uint64_t>(time_ms_));
  out.u64(illegal_);
  out.u64(queue_.dispatched());
  write_configuration(configuration_, out);
  out.u64(retired_index_);
}

template <class Writer>
void OrderStateMachine::write_finished(const ids::OrderId& id, const Finished& finished,
                                       Writer& out) {
  out.u64(static_cast<uint64_t>(finished.accept_before_ms));
  out.string(id.value);
  out.u8(static_cast<uint8_t>(finished.state));
  out.string(finished.reason);
  out.u64(finished.index);
}

std::string OrderStateMachine::encode() const {
  ByteWriter out;
  write_header(out);
  out.varint(orders_.size());
  for (const auto& [id, order] : orders_) write_order(order, out);
  out.varint(by_expiry_.size());
  for (const auto& [accept_before_ms, id] : by_expiry_) write_finished(id, finished_.at(id), out);
  out.u64(state_hash());
  return out.take();
}

absl::Status OrderStateMachine::check_format_of(std::string_view bytes) {
  ByteReader in(bytes);
  const uint32_t format = in.u8();
  return check_format(format, in.string());
}

std::optional<OrderStateMachine> OrderStateMachine::decode(std::string_view bytes) {
  Reader reader(bytes);
  const uint8_t format = reader.in().u8();
  if (format < kOldestFormat || format > kFormat) return std::nullopt;
  OrderStateMachine state_machine(format);
  state_machine.format_version_ = reader.in().string();
  state_machine.applied_index_ = reader.in().u64();
  state_machine.time_ms_ = reader.i64();
  state_machine.illegal_ = reader.in().u64();
  state_machine.queue_ = DispatchQueue(reader.in().u64());
  state_machine.configuration_ = reader.configuration();
  state_machine.retired_index_ = reader.in().u64();
  for (uint64_t count = reader.in().varint(); reader.ok() && count > 0; --count) {
    Order order = reader.order();
    // NOLINTNEXTLINE(clang-analyzer-cplusplus.Move): each iteration has its own variable.
    if (!reader.ok() || !state_machine.restore(std::move(order))) return std::nullopt;
  }
  for (uint64_t count = reader.in().varint(); reader.ok() && count > 0; --count) {
    const base::WallMs accept_before_ms = reader.i64();
    ids::OrderId id{reader.in().string()};
    Finished finished{reader.state(), reader.in().string(), reader.in().u64(), accept_before_ms};
    reader.expect(orders::terminal(finished.state));
    // NOLINTNEXTLINE(clang-analyzer-cplusplus.Move): each iteration has its own variable.
    if (!reader.ok() || !state_machine.restore(std::move(id), std::move(finished)))
      return std::nullopt;
  }
  // Compare the recomputed hash with the writer's incremental one. A mismatch reveals memory
  // corruption in the writer.
  reader.expect(reader.in().u64() == state_machine.state_hash());
  if (!reader.ok() || !reader.in().finished()) return std::nullopt;
  return state_machine;
}

// Inserts a decoded order. Returns false if encode() cannot have produced it.
bool OrderStateMachine::restore(Order order) {
  if (!orders_.empty() && !(orders_.rbegin()->first < order.id)) return false;
  if (order.accepted_index > order.index || order.index > applied_index_) return false;
  if (order.state == State::kAccepted) {
    if (queue_.contains(order.accepted_index)) return false;
    queue_.push(order.id, order.key, order.accepted_index);
  }
  if (order.state == State::kExecuting) executing_.insert(executing_.end(), order.id);
  const ids::OrderId id = order.id;
  changed_.push_back(&orders_.emplace_hint(orders_.end(), id, std::move(order))->second);
  rehash_changed();
  return true;
}

bool OrderStateMachine::restore(ids::OrderId id, Finished finished) {
  const std::pair<base::WallMs, ids::OrderId> expiry_key(finished.accept_before_ms, id);
  if (!by_expiry_.empty() && !(*by_expiry_.rbegin() < expiry_key)) return false;
  const uint64_t hash = hash_of(id, finished);
  if (orders_.count(id) != 0 || !finished_.emplace(std::move(id), std::move(finished)).second) {
    return false;
  }
  hash_sum_ += hash;
  by_expiry_.insert(by_expiry_.end(), expiry_key);
  return true;
}

uint64_t OrderStateMachine::hash_of(const ids::OrderId& id, const Finished& finished) {
  HashWriter out;
  write_finished(id, finished, out);
  return out.hash();
}

void OrderStateMachine::rehash_changed() {
  for (Order* const order : changed_) {
    HashWriter out;
    write_order(*order, out);
    hash_sum_ += out.hash() - order->hash;
    order->hash = out.hash();
  }
  changed_.clear();
}

uint64_t OrderStateMachine::state_hash() const {
  HashWriter out;
  write_header(out);
  out.u64(hash_sum_);
  return out.hash();
}

}  // namespace bookstore::order_executor
