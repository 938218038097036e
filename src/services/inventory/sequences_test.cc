// Model-based test with random call sequences. Store must return the same results and leave the
// same rows as a model built on decide(). InMemoryInventory, which the simulators use, must return
// the same results as Store.
//
// Each order receives its own sequence of Prepare, Commit and Abort, in random order and batches,
// with retries and with current and stale fencing tokens. BOOKSTORE_SEQUENCES sets the number of
// orders, and BOOKSTORE_SEED replays a run.
#include <cstdlib>
#include <map>
#include <set>

#include "absl/strings/str_cat.h"
#include "tests/fakes/inventory/in_memory_inventory.h"
#include "tests/fakes/inventory/test_fixture.h"

namespace bookstore::inventory {
namespace {

uint64_t env_or(const char* variable, uint64_t fallback) {
  const char* text = std::getenv(variable);
  return text == nullptr ? fallback : std::strtoull(text, nullptr, 10);
}

struct ModelRow {
  State state = State::kNone;
  std::string reason;
  uint64_t fence = 0;
  std::vector<Line> lines;  // One line per book.
  causality::VectorClock clock;
};

// Reference model: applies decide() to a naive stock, one order at a time.
class Model {
 public:
  explicit Model(std::map<std::string, int64_t> free) : free_(std::move(free)) {}

  OrderResult execute(Phase phase, uint64_t fence, const OrderCall& call) {
    OrderResult result{.order_id = call.order_id};
    highest_ = std::max(highest_, fence);
    if (fence < highest_) {
      result.code = ResultCode::kStaleFence;
      return result;
    }
    const auto found = rows.find(call.order_id);
    ModelRow row = found == rows.end() ? ModelRow{} : found->second;
    if (row.state == State::kNone && phase == Phase::kPrepare) row.lines = merge_lines(call.lines);
    const Decision decision = decide(row.state, phase, shortage(row.lines));
    result.code = decision.code;
    if (decision.next == State::kVotedNo && row.state == State::kNone) row.reason = decision.reason;
    result.reason = decision.reason.empty() ? row.reason : std::string(decision.reason);
    if (decision.next == State::kNone) return result;
    apply_effect(decision.effect, row.lines);
    causality::Recorder recorder("inventory", row.clock);
    recorder.receive("recv", call.clock);
    if (decision.next != row.state) recorder.local("transition");
    result.clock = row.clock = recorder.send("reply");
    row.state = decision.next;
    row.fence = fence;
    rows[call.order_id] = row;
    return result;
  }
  std::map<std::string, ModelRow> rows;
  int64_t free(const std::string& book) { return free_[book]; }
  int64_t held(const std::string& book) { return held_[book]; }
  int64_t sold(const std::string& book) { return sold_[book]; }

 private:
  std::string_view shortage(const std::vector<Line>& lines) {
    for (const Line& line : lines) {
      if (!free_.contains(line.book_id)) return "unknown_book";
    }
    for (const Line& line : lines) {
      if (free_[line.book_id] < line.quantity) return "out_of_stock";
    }
    return "";
  }
  void apply_effect(Effect effect, const std::vector<Line>& lines) {
    for (const auto& [book, quantity] : lines) {
      if (effect == Effect::kHold) free_[book] -= quantity, held_[book] += quantity;
      if (effect == Effect::kRelease) free_[book] += quantity, held_[book] -= quantity;
      if (effect == Effect::kConsume) held_[book] -= quantity, sold_[book] += quantity;
    }
  }

  uint64_t highest_ = 0;
  std::map<std::string, int64_t> free_, held_, sold_;
};

class InventorySequences : public InventoryFixture {
 protected:
  // Reads the rows of these orders from the database in the model's representation.
  std::map<std::string, ModelRow> rows_of(const std::vector<OrderCall>& batch) {
    std::vector<std::string> ids;
    ids.reserve(batch.size());
    for (const OrderCall& call : batch) ids.push_back(call.order_id);
    std::map<std::string, ModelRow> rows;
    const auto found =
        sql({"SELECT order_id, state, reason, fencing_token, book_ids, quantities, clock "
             "FROM inventory.participant WHERE order_id = ANY ($1::text[])"},
            {ids});
    for (const auto& row : found.rows_or_die()) {
      ModelRow& out = rows[row.text("order_id")];
      out.state = parse_state(row.raw("state")).value_or(State::kNone);
      out.reason = row.text("reason");
      out.fence = static_cast<uint64_t>(row.int64("fencing_token"));
      const auto books = row.texts("book_ids");
      const auto quantities = row.int64s("quantities");
      for (size_t i = 0; i < books.size(); ++i) out.lines.push_back({books[i], quantities[i]});
      out.clock =
          causality::VectorClock::decode(row.text("clock")).value_or(causality::VectorClock());
    }
    return rows;
  }
  void expect_same_rows(Model& model, const std::vector<OrderCall>& batch) {
    const auto rows = rows_of(batch);
    for (const OrderCall& call : batch) {
      const auto expected = model.rows.find(call.order_id);
      ASSERT_EQ(rows.contains(call.order_id), expected != model.rows.end()) << call.order_id;
      if (expected == model.rows.end()) continue;
      const ModelRow& row = rows.at(call.order_id);
      ASSERT_EQ(name_of(row.state), name_of(expected->second.state)) << call.order_id;
      ASSERT_EQ(row.reason, expected->second.reason);
      ASSERT_EQ(row.fence, expected->second.fence);
      ASSERT_EQ(row.lines, expected->second.lines);
      ASSERT_EQ(row.clock.to_json(), expected->second.clock.to_json());
    }
  }
};

TEST_F(InventorySequences, StoreAndFakeMatchModel) {
  const uint64_t seed = env_or("BOOKSTORE_SEED", 20261122);
  const uint64_t sequences = env_or("BOOKSTORE_SEQUENCES", 1'000);
  SCOPED_TRACE(absl::StrCat("BOOKSTORE_SEED=", seed, " BOOKSTORE_SEQUENCES=", sequences));
  base::SeededRandom random(seed);
  constexpr size_t kActiveOrders = 24;  // Number of concurrently active orders.
  const std::map<std::string, int64_t> stock_of = {{"emma", static_cast<int64_t>(sequences / 2)},
                                                   {"ulysses", 300},
                                                   {"walden", 60},
                                                   {"beloved", 0}};
  std::vector<std::string> books;
  for (const auto& [book, quantity] : stock_of) {
    books.push_back(book);
    import({book}, {quantity});
  }
  Model model(stock_of);
  InMemoryInventory in_memory(stock_of);
  causality::Recorder leader("executor-1.1");

  std::vector<OrderCall> active, last_batch;
  Phase last_phase = Phase::kPrepare;
  uint64_t created = 0;
  uint64_t term = 1;
  std::map<State, int> final_states;
  std::map<ResultCode, int> result_counts;
  while (created < sequences || !active.empty()) {
    while (created < sequences && active.size() < kActiveOrders) {
      OrderCall order{ids::make_order_id(clock_, random).value, {}, {}};
      for (uint64_t i = 0; i <= random.below(3); ++i) {
        const uint64_t pick = random.below(60);
        order.lines.push_back({pick == 0 ? "no-such-book" : books[pick % books.size()],
                               static_cast<int64_t>(1 + random.below(4))});
      }
      active.push_back(order);
      ++created;
    }
    if (random.below(40) == 0) ++term;
    const uint64_t fence = random.below(12) == 0 && term > 1 ? term - 1 : term;
    const bool retry = !last_batch.empty() && random.below(6) == 0;
    std::vector<OrderCall> batch = last_batch;
    if (!retry) {
      batch.clear();
      for (const OrderCall& order : active) {
        if (random.below(3) == 0 && batch.size() < kBatchOrdersMax) batch.push_back(order);
      }
      for (OrderCall& call : batch) call.clock = leader.send("send");
      last_phase = static_cast<Phase>(random.below(3));
    }
    last_batch = batch;
    if (random.below(20) == 0) continue;  // Simulates a lost request.
    const auto results = send_batch(last_phase, fence, batch);
    const auto in_memory_results = in_memory.call(last_phase, fence, batch);
    ASSERT_EQ(in_memory.audit(), "");
    const bool reply_lost = random.below(20) == 0;
    for (size_t i = 0; i < batch.size(); ++i) {
      const OrderResult expected = model.execute(last_phase, fence, batch[i]);
      ++result_counts[expected.code];
      ASSERT_EQ(name_of(in_memory_results[i].code), name_of(results[i].code));
      ASSERT_EQ(in_memory_results[i].reason, results[i].reason);
      if (reply_lost) continue;
      ASSERT_EQ(name_of(results[i].code), name_of(expected.code))
          << name_of(last_phase) << " of " << batch[i].order_id;
      ASSERT_EQ(results[i].reason, expected.reason);
      ASSERT_EQ(results[i].clock.to_json(), expected.clock.to_json());
    }
    ASSERT_NO_FATAL_FAILURE(expect_same_rows(model, batch));
    // Ends sequences at random, in any state.
    std::erase_if(active, [&](const OrderCall& order) {
      if (random.below(8) != 0) return false;
      const auto row = model.rows.find(order.order_id);
      ++final_states[row == model.rows.end() ? State::kNone : row->second.state];
      return true;
    });
  }
  for (const std::string& book : books) {
    EXPECT_EQ(stock(book).available, model.free(book)) << book;
    EXPECT_EQ(stock(book).held, model.held(book)) << book;
    EXPECT_EQ(stock(book).sold, model.sold(book)) << book;
  }
  // Checks coverage: sequences ended in every state, and every result code occurred.
  EXPECT_EQ(final_states.size(), 5u);
  EXPECT_EQ(result_counts.size(), participant::kResultCodes.size() - 1)
      << "expected every result code except pending";
}

// Regression test for seed 2169749716: an empty batch raised the fencing token of
// InMemoryInventory, which then rejected the old leader too early.
TEST_F(InventorySequences, EmptyBatchDoesNotRaiseFencingToken) {
  import({"emma"}, {1});
  InMemoryInventory in_memory({{"emma", 1}});
  const std::vector<OrderCall> orders = {{new_order(), {{"emma", 1}}, {}}};

  EXPECT_TRUE(send_batch(Phase::kPrepare, 2, {}).empty());
  EXPECT_TRUE(in_memory.call(Phase::kPrepare, 2, {}).empty());

  EXPECT_EQ(send_batch(Phase::kPrepare, 1, orders)[0].code, ResultCode::kPrepared);
  EXPECT_EQ(in_memory.call(Phase::kPrepare, 1, orders)[0].code, ResultCode::kPrepared);
}

}  // namespace
}  // namespace bookstore::inventory
