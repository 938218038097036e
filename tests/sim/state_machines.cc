#include "tests/sim/state_machines.h"

#include "absl/strings/str_cat.h"
#include "base/bytes.h"
#include "base/check.h"

namespace bookstore::sim {
namespace {

using order_executor::OrderStateMachine;

// Keeps a chained hash of all applied entries, which exposes lost, duplicated or reordered entries.
class ChainedHashStateMachine final : public HashedStateMachine {
 public:
  void apply(raft::Index index, std::string_view entry) override {
    hash_ = base::hash64(entry, hash_ + index);
    ++applied_;
    if (on_applied) on_applied(index, entry_number(entry));
  }
  std::string encode() const override {
    base::ByteWriter out;
    out.u64(hash_);
    out.u64(applied_);
    // Padding makes the snapshot large enough to need several chunks.
    out.string(std::string(applied_ % 500, static_cast<char>(hash_)));
    return out.take();
  }
  bool restore(std::string_view bytes) override {
    base::ByteReader in(bytes);
    const uint64_t hash = in.u64();
    const uint64_t applied = in.u64();
    const std::string padding = in.string();
    if (!in.finished() || padding != std::string(applied % 500, static_cast<char>(hash))) {
      return false;
    }
    hash_ = hash;
    applied_ = applied;
    return true;
  }
  uint64_t hash() const override { return base::hash64(std::to_string(applied_), hash_); }

 private:
  uint64_t hash_ = 0;
  uint64_t applied_ = 0;
};

// Adapts the production OrderStateMachine.
class OrderStateMachineAdapter final : public HashedStateMachine {
 public:
  void apply(raft::Index index, std::string_view entry) override {
    const auto decoded = order_executor::decode_entry(entry.substr(8));
    BOOKSTORE_CHECK(decoded.has_value(), "cannot decode entry ", index);
    state_machine_.apply(index, *decoded);
    if (on_applied) on_applied(index, entry_number(entry));
  }
  std::string encode() const override { return state_machine_.encode(); }
  bool restore(std::string_view bytes) override {
    auto state_machine = OrderStateMachine::decode(bytes);
    if (!state_machine) return false;
    state_machine_ = std::move(*state_machine);
    return true;
  }
  uint64_t hash() const override { return state_machine_.state_hash(); }

 private:
  OrderStateMachine state_machine_;
};

order_executor::Command random_command(uint64_t number, base::Random& random) {
  using namespace order_executor;
  const ids::OrderId id{
      absl::StrCat("order-", number - random.below(std::min<uint64_t>(number, 8)))};
  switch (random.below(12)) {
    case 0:
    case 1:
    case 2:
      return Begin{{id}};
    case 3:
    case 4:
      return Decide{id, random.below(2) == 0 ? Decision::kCommit : Decision::kAbort,
                    AbortScope::kBoth, "reason", "clock"};
    case 5:
    case 6:
      return Finish{id, "clock"};
    case 7:
      return Retire{{{id, 0}}};
    default: {
      Submit submit{{absl::StrCat("order-", number)}, {{"book", 1}}, {"EUR", 100}, "token"};
      submit.accept_before_ms = 1'000'000'000;
      return submit;
    }
  }
}

}  // namespace

std::unique_ptr<HashedStateMachine> make_state_machine(StateMachineKind kind) {
  if (kind == StateMachineKind::kOrders) return std::make_unique<OrderStateMachineAdapter>();
  return std::make_unique<ChainedHashStateMachine>();
}

std::string make_entry(StateMachineKind kind, uint64_t number, uint64_t now_ms, size_t padding,
                       base::Random& random) {
  base::ByteWriter out;
  out.u64(number);
  if (kind == StateMachineKind::kOrders) {
    out.raw(order_executor::encode_entry(
        {static_cast<base::WallMs>(now_ms), random_command(number, random)}));
  } else {
    out.raw(std::string(padding, padding % 3 == 0 ? '\0' : 'x'));
  }
  return out.take();
}

uint64_t entry_number(std::string_view entry) {
  base::ByteReader in(entry);
  return in.u64();
}

}  // namespace bookstore::sim
