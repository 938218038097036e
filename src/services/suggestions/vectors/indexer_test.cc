#include "suggestions/vectors/indexer.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <chrono>
#include <deque>
#include <future>
#include <optional>

#include "suggestions/vectors/book_text.h"
#include "tests/fakes/suggestions/test_catalogue.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::suggestions {
namespace {

using postgres::TestDatabase;
using testing::ElementsAre;
using testing::IsEmpty;

Book plain_book(const std::string& id) {
  return {id, "Title " + id, {"Author"}, {}, "Text."};
}
std::string text(const std::string& id) {
  return "Title " + id + " by Author. Text.";
}

// A model that records its inputs and lets a test wait for one.
class FakeModel {
 public:
  Encode encode() {
    return [this](std::span<const std::string> texts) {
      const std::lock_guard lock(mutex_);
      texts_.insert(texts_.end(), texts.begin(), texts.end());
      batch_max_ = std::max(batch_max_, texts.size());
      changed_.notify_all();
      return std::vector<std::vector<float>>(texts.size(), TestCatalogue::direction(texts_.size()));
    };
  }
  bool wait_for(const std::string& text) {
    std::unique_lock lock(mutex_);
    return changed_.wait_for(lock, std::chrono::seconds(20), [&] {
      return std::find(texts_.begin(), texts_.end(), text) != texts_.end();
    });
  }
  std::vector<std::string> take_texts() {
    const std::lock_guard lock(mutex_);
    return std::exchange(texts_, {});
  }
  size_t batch_max() const { return batch_max_; }

 private:
  std::mutex mutex_;  // Guards the members below.
  std::condition_variable changed_;
  std::vector<std::string> texts_;
  size_t batch_max_ = 0;
};

class IndexerTest : public testing::Test {
 protected:
  void SetUp() override {
    if (!TestDatabase::available()) GTEST_SKIP() << TestDatabase::kSkipReason;
    catalogue_.emplace(TestDatabase::shared());
    store_.emplace(TestDatabase::shared().pool(), "model.1");
    make_indexer(*store_);
  }
  void make_indexer(Store& store, Indexer::Config config = {}) {
    indexer_.reset();
    config.conninfo = TestDatabase::shared().conninfo();
    config.batch_size = 4;
    indexer_.emplace(std::move(config), store, model_.encode(), TestDatabase::shared().clock(),
                     metrics_);
  }
  uint64_t indexed(Store& store) {
    const auto status = store.index_status(TestDatabase::shared().deadline());
    EXPECT_OK(status);
    return status->indexed;
  }

  FakeModel model_;
  telemetry::Registry metrics_;
  std::optional<TestCatalogue> catalogue_;
  std::optional<Store> store_;
  std::optional<Indexer> indexer_;
};

TEST_F(IndexerTest, EmbedsEachBookOnceInBatches) {
  for (int i = 0; i < 11; ++i) catalogue_->put(plain_book("b" + std::to_string(10 + i)));
  EXPECT_NE(indexer_->lag_reason(), "");
  ASSERT_OK(indexer_->catch_up());
  EXPECT_EQ(indexed(*store_), 11u);
  EXPECT_EQ(model_.take_texts().size(), 11u);
  EXPECT_EQ(model_.batch_max(), 4u);
  EXPECT_EQ(indexer_->lag_reason(), "");
  ASSERT_OK(indexer_->catch_up());
  EXPECT_THAT(model_.take_texts(), IsEmpty());
}

TEST_F(IndexerTest, ReembedsOnTextChangeButNotOnPriceChange) {
  catalogue_->put(plain_book("a"));
  catalogue_->put(plain_book("b"));
  ASSERT_OK(indexer_->catch_up());
  model_.take_texts();
  Book changed = plain_book("a");
  changed.description = "Another text.";
  catalogue_->put(changed);
  catalogue_->change_price("b");
  EXPECT_EQ(indexed(*store_), 0u);
  ASSERT_OK(indexer_->catch_up());
  EXPECT_THAT(model_.take_texts(), ElementsAre("Title a by Author. Another text."));
  EXPECT_EQ(indexed(*store_), 2u);
}

TEST_F(IndexerTest, NewModelReembedsAllBooks) {
  catalogue_->put(plain_book("a"));
  ASSERT_OK(indexer_->catch_up());
  Store other(TestDatabase::shared().pool(), "model.2");
  EXPECT_EQ(indexed(other), 0u);
  make_indexer(other);
  ASSERT_OK(indexer_->catch_up());
  EXPECT_EQ(indexed(other), 1u);
  EXPECT_EQ(indexed(*store_), 1u) << "the old model's embeddings must be kept";
}

TEST_F(IndexerTest, YieldsToImportThatStartsDuringPass) {
  for (int i = 0; i < 11; ++i) catalogue_->put(plain_book("b" + std::to_string(10 + i)));
  const auto deadline = [] { return TestDatabase::shared().deadline(); };
  Indexer indexer(
      {.conninfo = TestDatabase::shared().conninfo(), .batch_size = 4, .status_interval_ms = 0},
      *store_,
      [&](std::span<const std::string> texts) {
        EXPECT_OK(store_->acquire_import_lease(deadline()));
        return model_.encode()(texts);
      },
      TestDatabase::shared().clock(), metrics_);
  ASSERT_OK(indexer.catch_up());
  EXPECT_EQ(model_.take_texts().size(), 4u);
  EXPECT_EQ(indexer.lag_reason(), "4 of 11 books are embedded");
  ASSERT_OK(store_->release_import_lease(deadline()));
  ASSERT_OK(indexer_->catch_up());
  EXPECT_EQ(model_.take_texts().size(), 7u);
}

// Replicas of the service, each with its own store and indexer. They share `model_`, which
// therefore records every embedding that any of them computes.
class IndexerReplicasTest : public IndexerTest {
 protected:
  static constexpr size_t kBooks = 22;

  void SetUp() override {
    IndexerTest::SetUp();
    if (IsSkipped()) return;
    for (size_t i = 0; i < kBooks; ++i) {
      const std::string id = "b" + std::to_string(10 + i);
      catalogue_->put(plain_book(id));
      all_texts_.push_back(text(id));
    }
  }
  // Calls `before_batch` with the number of the replica's batch, starting at 1.
  Indexer& add_replica(Indexer::Config config = {},
                       const std::function<void(int)>& before_batch = {},
                       const std::string& model_revision = "model.1") {
    config.conninfo = TestDatabase::shared().conninfo();
    config.batch_size = 4;
    const Encode encode = [this, before_batch,
                           batch = 0](std::span<const std::string> texts) mutable {
      if (before_batch) before_batch(++batch);
      return model_.encode()(texts);
    };
    return replicas_.emplace_back(
        std::move(config), stores_.emplace_back(TestDatabase::shared().pool(), model_revision),
        encode, TestDatabase::shared().clock(), metrics_);
  }
  // Starts a replica. The future is ready after its first complete pass.
  std::future<void> start_replica(const std::string& model_revision = "model.1") {
    const auto caught_up = std::make_shared<std::promise<void>>();
    const auto notify = [caught_up, first = true](const Store::IndexStatus&) mutable {
      if (std::exchange(first, false)) caught_up->set_value();
      return absl::OkStatus();
    };
    auto future = caught_up->get_future();
    add_replica({.recheck_ms = 3'600'000, .lease_poll_ms = 10, .on_caught_up = notify}, {},
                model_revision)
        .start();
    return future;
  }
  static bool finishes(const std::future<void>& pass) {
    return pass.wait_for(std::chrono::seconds(60)) == std::future_status::ready;
  }
  static void set_lease_end(const char* from_now) {
    TestDatabase& database = TestDatabase::shared();
    ASSERT_OK(
        database.pool().query({"UPDATE suggestions.model SET loading_until = now() + $1::interval"},
                              {from_now}, database.deadline()));
  }

  std::vector<std::string> all_texts_;
  std::deque<Store> stores_;
  std::deque<Indexer> replicas_;
};

TEST_F(IndexerReplicasTest, ThreeReplicasEmbedEachBookOncePerModel) {
  for (const char* model_revision : {"model.1", "model.2"}) {
    std::vector<std::future<void>> passes;
    passes.reserve(3);
    for (int i = 0; i < 3; ++i) passes.push_back(start_replica(model_revision));
    for (const auto& pass : passes) ASSERT_TRUE(finishes(pass));
    EXPECT_EQ(model_.take_texts(), all_texts_) << model_revision;
    for (const Indexer& replica : replicas_) EXPECT_TRUE(replica.complete());
    for (const Store& store : stores_) EXPECT_EQ(store.neighbours_revision(), model_revision);
    replicas_.clear();
    stores_.clear();
  }
}

TEST_F(IndexerReplicasTest, ReplicaWithoutLeaseFollowsProgressAndEmbedsNothing) {
  Indexer& follower = add_replica();
  std::vector<std::string> lag_reasons;
  const auto follow = [&] {
    EXPECT_OK(follower.catch_up());
    lag_reasons.push_back(follower.lag_reason());
  };
  const auto follow_after_pass = [&](const Store::IndexStatus&) {
    follow();
    return absl::OkStatus();
  };
  Indexer& holder = add_replica({.on_caught_up = follow_after_pass}, [&](int batch) {
    if (batch == 2) follow();
  });
  ASSERT_OK(holder.catch_up());
  EXPECT_TRUE(follower.complete());
  follow();
  EXPECT_THAT(
      lag_reasons,
      ElementsAre("4 of 22 books are embedded",
                  "all books are embedded, but another process is still indexing them", ""));
  EXPECT_EQ(model_.take_texts(), all_texts_);
}

TEST_F(IndexerReplicasTest, ReplicaTakesOverWhenLeaseOfDeadHolderExpires) {
  ASSERT_TRUE(store_->acquire_lease("dead", 200, TestDatabase::shared().deadline()).value());
  ASSERT_TRUE(finishes(start_replica()));
  EXPECT_EQ(model_.take_texts(), all_texts_);
}

TEST_F(IndexerReplicasTest, StalledHolderRepeatsOneBatchAndLeavesLeaseToSuccessor) {
  const auto acquire = [&](const std::string& holder) {
    return store_->acquire_lease(holder, 60'000, TestDatabase::shared().deadline()).value();
  };
  Indexer& successor = add_replica();
  Indexer& stalled = add_replica({}, [&](int batch) {
    ASSERT_EQ(batch, 1);
    set_lease_end("-1 second");
    EXPECT_OK(successor.catch_up());
    catalogue_->put(plain_book("late"));
    EXPECT_TRUE(acquire("third"));
  });
  ASSERT_OK(stalled.catch_up());
  EXPECT_EQ(model_.take_texts().size(), kBooks + 4);
  EXPECT_FALSE(acquire("fourth"));
}

TEST_F(IndexerReplicasTest, LeaseFromBeforeClockWasSetBackCountsAsExpired) {
  ASSERT_OK(store_->acquire_import_lease(TestDatabase::shared().deadline()));
  set_lease_end("1 day");
  ASSERT_OK(add_replica().catch_up());
  EXPECT_EQ(model_.take_texts(), all_texts_);
}

TEST_F(IndexerTest, CatalogueNotificationWakesIndexer) {
  catalogue_->put(plain_book("first"));
  // The polling interval is so long that only the notification can wake the indexer.
  make_indexer(*store_, {.recheck_ms = 3'600'000});
  indexer_->start();
  ASSERT_TRUE(model_.wait_for(text("first")));
  catalogue_->put(plain_book("second"));
  EXPECT_TRUE(model_.wait_for(text("second")));
}

TEST_F(IndexerTest, ReportsLagAndStopsPromptlyWithoutDatabase) {
  postgres::Pool unreachable({"postgresql://nobody@127.0.0.1:1/none", 1},
                             TestDatabase::shared().clock());
  Store store(unreachable, "model.1");
  EXPECT_FALSE(Indexer({.conninfo = "postgresql://nobody@127.0.0.1:1/none"}, store, model_.encode(),
                       TestDatabase::shared().clock(), metrics_)
                   .catch_up()
                   .ok());
  Indexer indexer({.conninfo = "postgresql://nobody@127.0.0.1:1/none",
                   .retry_first_ms = 60'000,
                   .retry_max_ms = 60'000},
                  store, model_.encode(), TestDatabase::shared().clock(), metrics_);
  indexer.start();
  EXPECT_NE(indexer.lag_reason(), "");
}  // The destructor must not wait for the one-minute backoff.

TEST_F(IndexerTest, EmbedsBooksInStockFirst) {
  for (int i = 10; i < 20; ++i) catalogue_->put(plain_book("a" + std::to_string(i)), /*stock=*/0);
  catalogue_->put(plain_book("z"));
  ASSERT_OK(indexer_->catch_up());
  const auto texts = model_.take_texts();
  ASSERT_EQ(texts.size(), 11u);
  EXPECT_EQ(texts[0], book_text(plain_book("z")));
}

}  // namespace
}  // namespace bookstore::suggestions
