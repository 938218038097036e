// Runs the executor against the real inventory and payment services on PostgreSQL, and checks the
// order rows and the provider's ledger after all orders have finished.
#include <gtest/gtest.h>
#include <stdlib.h>

#include <filesystem>
#include <future>
#include <set>

#include "absl/strings/str_cat.h"
#include "inventory/service.h"
#include "order_executor/coordinator/rpc_participants.h"
#include "order_executor/server/projector.h"
#include "order_executor/server/service.h"
#include "order_executor/storage/posix_disk.h"
#include "payment/service.h"
#include "tests/fakes/order_executor/bootstrapped_disk.h"
#include "tests/fakes/payment/intent_fixture.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::order_executor {
namespace {

constexpr auto kWaitTimeout = std::chrono::seconds(60);

// The executor's components for one run of the process. Tests recreate it to simulate a restart.
class Executor {
 public:
  Executor(const std::string& folder, const RpcParticipants::Config& peers, orders::Store& store,
           base::Clock& clock, base::Random& random)
      : projector_(
            {},
            [&store](const auto& batch, auto deadline) { return store.project(batch, deadline); },
            clock, metrics_),
        participants_(peers, clock, random),
        node_(config(), bootstrapped(*PosixDisk::open_directory(folder)), participants_, clock) {
    std::vector<std::string> notes;
    const auto started =
        node_.start([this](const auto& transitions) { projector_.add(transitions); },
                    [](const auto& reason) { ADD_FAILURE() << reason; }, notes);
    EXPECT_OK(started);
    EXPECT_OK(projector_.start([this](const auto& ids) {
      node_.projected(ids);
      const std::lock_guard lock(mutex_);
      for (const auto& order : ids) durable_.insert(order.id.value);
      changed_.notify_all();
    }));
  }
  ~Executor() {
    node_.stop();
    projector_.stop();
  }

  Node::Submitted submit(const Submit& submit) {
    std::promise<absl::StatusOr<Node::Submitted>> promise;
    node_.submit(submit, [&](auto result) { promise.set_value(std::move(result)); });
    return promise.get_future().get().value();
  }
  // Waits until the terminal rows of `ids` are durable. Returns false on timeout.
  bool wait_until_finished(const std::set<std::string>& ids) {
    std::unique_lock lock(mutex_);
    return changed_.wait_for(lock, kWaitTimeout, [&] {
      return std::includes(durable_.begin(), durable_.end(), ids.begin(), ids.end());
    });
  }
  Node& node() { return node_; }

 private:
  // Uses small limits, so that snapshots and log compaction happen during the tests.
  static Node::Config config() {
    Node::Config config;
    config.replica.driver.snapshot_every = 15;
    config.replica.driver.log.segment_size = 4'096;
    config.on_snapshot = [](const auto& report) { EXPECT_OK(report.status); };
    return config;
  }

  std::mutex mutex_;  // Guards durable_.
  std::condition_variable changed_;
  std::set<std::string> durable_;
  telemetry::Registry metrics_;
  Projector projector_;
  RpcParticipants participants_;
  Node node_;
};

class ExecutionTest : public payment::IntentFixture {
 protected:
  void SetUp() override {
    PaymentFixture::SetUp();
    if (IsSkipped()) return;
    sql({"TRUNCATE inventory.stock, inventory.adjustment, inventory.participant"});
    sql({"UPDATE inventory.fencing_token SET highest = 0"});
    sql({"TRUNCATE orders.orders CASCADE"});
    sql({"SELECT inventory.import_stock($1, $2) AS n"},
        {std::vector<std::string>{"plenty", "rare"}, std::vector<int64_t>{1'000, 3}});
    std::string pattern = (std::filesystem::temp_directory_path() / "execution_XXXXXX").string();
    folder_ = mkdtemp(pattern.data());
    stock_ = std::make_unique<inventory::Store>(*pool_, "inventory");
    start(*sandbox_);
    rows_ = std::make_unique<orders::Store>(*pool_);
    peers_.payment = {serve_payment("127.0.0.1:0")};
    peers_.inventory = {serve_inventory("127.0.0.1:0")};
  }
  void TearDown() override {
    executor_.reset();
    stop(payment_server_);
    stop(inventory_server_);
    if (!folder_.empty()) std::filesystem::remove_all(folder_);
  }

  std::string serve_inventory(const std::string& listen) {
    inventory_server_ =
        std::make_unique<rpc::Server>(rpc::Server::Config{.listen = listen}, clock_);
    inventory::add_service(*inventory_server_, *stock_, metrics_);
    return "127.0.0.1:" + std::to_string(inventory_server_->start().value());
  }
  std::string serve_payment(const std::string& listen) {
    payment_server_ = std::make_unique<rpc::Server>(rpc::Server::Config{.listen = listen}, clock_);
    payment::add_service(*payment_server_, *vault_, *payments_, metrics_);
    payment::add_intent_methods(*payment_server_, *vault_, *authoriser_, clock_);
    payment::add_recovery_methods(*payment_server_, *sandbox_, *payments_);
    refund_methods_->add_to(*payment_server_);
    return "127.0.0.1:" + std::to_string(payment_server_->start().value());
  }
  void stop(std::unique_ptr<rpc::Server>& server) {
    if (server) server->shutdown(base::Deadline::after(clock_, 5'000));
    server.reset();
  }
  void restart() {
    executor_.reset();
    executor_ = std::make_unique<Executor>(folder_ + "/log", peers_, *rows_, clock_, random_);
  }

  // Creates an order row in state `submitting`, authorises its card, and returns the
  // Submit command.
  Submit order(const std::string& book, uint32_t quantity, bool authorised = true) {
    orders::Claim claim;
    claim.order_id = ids::make_order_id(clock_, random_);
    claim.key_hash = absl::StrCat(claim.order_id.value, "..");
    claim.fingerprint = claim.customer_key = std::string(32, 'f');
    claim.customer = {"Ada Lovelace", "ada@example.org"};
    claim.billing_address = {"12 St James's Square", "", "London", "", "SW1Y 4JH", "GB"};
    claim.lines = {
        {book, book, quantity, 1'000, "new", {.goods_minor = 1'000 * int64_t{quantity}}}};
    claim.total = {"EUR", 1'000 * static_cast<int64_t>(quantity)};
    claim.lease_ms = 5'000;
    const auto held = rows_->claim(claim, deadline());
    EXPECT_OK(held);
    orders::Outcome outcome;
    outcome.order_id = claim.order_id;
    outcome.attempt = 1;
    outcome.to = State::kAwaitingPayment;
    outcome.response = {202, "{}"};
    outcome.submit_bytes = "bytes";
    const base::WallMs accept_before_ms = clock_.wall_ms() + 120'000;
    EXPECT_TRUE(rows_->write_outcome(outcome, deadline()).value_or(false));
    const std::string token = vault_card(claim.order_id.value);
    if (authorised) authorise({claim.order_id.value, token, claim.total});
    EXPECT_OK(rows_->end_payment_wait({.order_id = claim.order_id,
                                       .to = State::kSubmitting,
                                       .accept_before_ms = accept_before_ms},
                                      deadline()));
    return {claim.order_id,  {{book, quantity}},       claim.total,
            token,           ShippingClass::kStandard, causality::VectorClock().encode(),
            accept_before_ms};
  }
  orders::Order row(const Submit& submit) { return rows_->read(submit.id, deadline()).value(); }
  int64_t segments() {
    int64_t count = 0;
    for (const auto& file : std::filesystem::directory_iterator(folder_ + "/log")) {
      count += segment_number(file.path().filename().string()).has_value() ? 1 : 0;
    }
    return count;
  }
  int64_t count(std::string_view query) { return sql({query}).row_or_die().int64("n"); }

  telemetry::Registry metrics_;
  std::string folder_;
  std::unique_ptr<inventory::Store> stock_;
  std::unique_ptr<orders::Store> rows_;
  std::unique_ptr<rpc::Server> inventory_server_;
  std::unique_ptr<rpc::Server> payment_server_;
  RpcParticipants::Config peers_;
  std::unique_ptr<Executor> executor_;
};

constexpr std::string_view kCaptures =
    "SELECT count(*) AS n FROM sandbox.operation WHERE kind = 'capture' AND outcome = 'approved'";
constexpr std::string_view kCompleted =
    "SELECT count(*) AS n FROM orders.orders WHERE state = 'completed'";
constexpr std::string_view kSold = "SELECT sum(sold)::bigint AS n FROM inventory.stock";
constexpr std::string_view kHeld = "SELECT sum(held)::bigint AS n FROM inventory.stock";

TEST_F(ExecutionTest, CompletedUnauthorisedAndOutOfStockOrdersMatchRowsAndLedger) {
  restart();
  const Submit good = order("plenty", 2);
  const Submit declined = order("plenty", 1, /*authorised=*/false);
  const Submit too_many = order("rare", 4);
  for (const Submit& submit : {good, declined, too_many}) {
    EXPECT_EQ(executor_->submit(submit).outcome, Node::Outcome::kAccepted);
  }
  ASSERT_TRUE(
      executor_->wait_until_finished({good.id.value, declined.id.value, too_many.id.value}));
  EXPECT_EQ(row(good).state, State::kCompleted);
  const auto clock = causality::VectorClock::decode(row(good).clock);
  ASSERT_TRUE(clock.has_value());
  EXPECT_GT(clock->at("executor-1.1"), 3u);
  EXPECT_GT(clock->at("inventory"), 2u);
  EXPECT_GT(clock->at("payment"), 2u);
  EXPECT_EQ(row(declined).state, State::kFailed);
  EXPECT_EQ(row(declined).reason, "unknown_token");
  EXPECT_EQ(row(too_many).state, State::kFailed);
  EXPECT_EQ(row(too_many).reason, "out_of_stock");
  EXPECT_EQ(count(kCaptures), 1);
  EXPECT_EQ(count(kSold), 2);
  EXPECT_EQ(count(kHeld), 0);
  sweep();
  EXPECT_EQ(row_state({too_many.id.value}), "aborted");
}

TEST_F(ExecutionTest, OrderCompletesAfterInventoryOutage) {
  const std::string address = peers_.inventory[0];
  stop(inventory_server_);
  restart();
  const Submit waiting = order("plenty", 1);
  EXPECT_EQ(executor_->submit(waiting).outcome, Node::Outcome::kAccepted);
  serve_inventory(address);
  ASSERT_TRUE(executor_->wait_until_finished({waiting.id.value}));
  EXPECT_EQ(row(waiting).state, State::kCompleted);
}

TEST_F(ExecutionTest, EachOrderExecutesExactlyOnceAcrossRestarts) {
  std::set<std::string> ids;
  for (int run = 0; run < 6; ++run) {
    restart();
    for (int i = 0; i < 5; ++i) {
      const Submit submit = order("plenty", 1, /*authorised=*/i > 0);
      EXPECT_EQ(executor_->submit(submit).outcome, Node::Outcome::kAccepted);
      ids.insert(submit.id.value);
    }
    // Do not wait, so that the restart interrupts orders in flight.
  }
  restart();
  std::set<std::string> open;
  for (const std::string& id : ids) {
    if (!orders::terminal(rows_->read({id}, deadline()).value().state)) open.insert(id);
  }
  ASSERT_TRUE(executor_->wait_until_finished(open));
  EXPECT_EQ(count(kCompleted), 24);
  EXPECT_EQ(count(kCaptures), 24);
  EXPECT_EQ(count(kSold), 24);
  EXPECT_EQ(count(kHeld), 0);
  EXPECT_EQ(executor_->node().status().term, 7u);
  EXPECT_GT(executor_->node().status().snapshot_index, 0u);
  EXPECT_LT(segments(), 8) << "the log is truncated";
  EXPECT_EQ(executor_->node().status().illegal, 0u);
}

}  // namespace
}  // namespace bookstore::order_executor
