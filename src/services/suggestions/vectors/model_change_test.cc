// Tests search and recommendations while the catalogue is being re-embedded with a new model.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstdlib>
#include <optional>

#include "base/random.h"
#include "embedding/model.h"
#include "rpc/client.h"
#include "suggestions/search_service.h"
#include "suggestions/service.h"
#include "suggestions/vectors/indexer.h"
#include "suggestions/vectors/models.h"
#include "tests/fakes/embedding/tiny_model.h"
#include "tests/fakes/suggestions/test_catalogue.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::suggestions {
namespace {

namespace api = contracts::suggestions;
using postgres::TestDatabase;

// A 64-dimensional model whose output is placed at an offset in the 384-dimensional column. Models
// with different offsets are orthogonal, so comparing vectors across them gives a similarity of 0.
class OffsetModel {
 public:
  OffsetModel(embedding::TinyModel::Names names, size_t offset) : files_(names), offset_(offset) {
    auto model = embedding::Model::load_unpinned(files_.folder());
    EXPECT_OK(model);
    model_.emplace(*std::move(model));
  }
  const std::string& revision() const { return model_->revision(); }
  std::vector<float> encode(const std::string& text) const {
    std::vector<float> vector(Store::kDimension);
    const auto small = model_->encode(text);
    std::copy(small.begin(), small.end(), vector.begin() + static_cast<ptrdiff_t>(offset_));
    return vector;
  }
  Encode encoder() const {
    return [this](std::span<const std::string> texts) {
      std::vector<std::vector<float>> vectors;
      for (const std::string& text : texts) vectors.push_back(encode(text));
      return vectors;
    };
  }

 private:
  const embedding::TinyModel files_;
  const size_t offset_;
  std::optional<embedding::Model> model_;
};

class ModelChange : public testing::Test {
 protected:
  void SetUp() override {
    if (!TestDatabase::available()) GTEST_SKIP() << TestDatabase::kSkipReason;
    catalogue_.emplace(TestDatabase::shared());
    for (const char* id : {"a", "b", "c", "d", "e", "f"})
      catalogue_->put({id, std::string("book ") + id, {"A"}, {"shop"}, "a book shop."});
    old_store_.emplace(pool(), old_.revision());
    new_store_.emplace(pool(), new_.revision());
    ASSERT_OK(indexer(*old_store_, old_).catch_up());
  }
  static postgres::Pool& pool() { return TestDatabase::shared().pool(); }
  static base::Deadline deadline() { return TestDatabase::shared().deadline(); }
  Indexer& indexer(Store& store, const OffsetModel& model, size_t batch = 2) {
    return *indexers_.emplace_back(std::make_unique<Indexer>(
        Indexer::Config{.conninfo = TestDatabase::shared().conninfo(), .batch_size = batch}, store,
        model.encoder(), clock_, metrics_));
  }
  static uint64_t covered(Store& store) {
    const auto status = store.index_status(deadline());
    EXPECT_OK(status);
    return status.ok() ? status->covered : 0;
  }
  // Embeds the first `books` pending books with the new model.
  void embed_some(size_t books) {
    const auto pending = new_store_->pending("", books, deadline());
    ASSERT_OK(pending);
    std::vector<Store::Embedded> rows;
    for (const auto& next : *pending)
      rows.push_back(
          {next.book.id, next.book_revision, std::string(16, '0'), new_.encode(next.book.title)});
    ASSERT_OK(new_store_->save_bulk(rows, deadline()));
  }
  // Runs a search on a service that has the new model, and also the old one if `with_old` is set.
  api::SearchReply run_search(bool with_old, bool old_as_multilingual = false) {
    const VectorSearch old_vectors(pool(), old_.revision()), new_vectors(pool(), new_.revision());
    const auto model = [](const OffsetModel& offset_model, const VectorSearch& vectors,
                          Store& store) {
      return QueryModel{
          [&offset_model](const std::string& text) { return offset_model.encode(text); }, &vectors,
          [&store] { return covered(store) == 6; }};
    };
    std::vector<QueryModel> models = {model(new_, new_vectors, *new_store_)};
    if (with_old) models.push_back(model(old_, old_vectors, *old_store_));
    SearchService::Config config;
    if (old_as_multilingual) {
      config.multilingual_model = model(old_, old_vectors, *old_store_);
      config.multilingual_model->thresholds.top_min = 0.9;
    }
    SearchService search(config, models, clock_, metrics_);
    Service service({}, *new_store_, {pool(), *new_store_}, clock_, metrics_);
    rpc::Server server({.listen = "127.0.0.1:0"}, clock_, nullptr);
    service.register_on(server);
    search.register_on(server);
    const auto port = server.start();
    EXPECT_OK(port);
    rpc::Client client(
        {.peer = "suggestions", .addresses = {"127.0.0.1:" + std::to_string(port.value_or(0))}},
        clock_, random_);
    api::SearchRequest request;
    request.set_query("a book shop");
    request.set_limit(10);
    const auto reply = client.call_and_wait(api::kSearch, request, {.deadline = deadline()});
    EXPECT_OK(reply);
    for (const auto& hit : reply->hits())
      EXPECT_GT(hit.similarity(), 0.1) << "vectors of two models were compared";
    return reply.value_or(api::SearchReply{});
  }

  base::SystemClock clock_;
  base::SystemRandom random_;
  telemetry::Registry metrics_;
  OffsetModel old_{embedding::TinyModel::Names::kPlain, 0};
  OffsetModel new_{embedding::TinyModel::Names::kPrefixed, 64};
  std::optional<TestCatalogue> catalogue_;
  std::optional<Store> old_store_, new_store_;
  std::vector<std::unique_ptr<Indexer>> indexers_;
};

TEST_F(ModelChange, SearchUsesOldModelUntilNewModelIsComplete) {
  ASSERT_NE(old_.revision(), new_.revision());
  embed_some(3);
  const auto during_reindex = run_search(/*with_old=*/true);
  EXPECT_EQ(during_reindex.hits_size(), 6);
  EXPECT_TRUE(during_reindex.complete());
  ASSERT_OK(indexer(*new_store_, new_).catch_up());
  const auto after = run_search(/*with_old=*/true);
  EXPECT_EQ(after.hits_size(), 6);
  EXPECT_TRUE(after.complete());
}

TEST_F(ModelChange, SearchWithoutOldModelReturnsPartialResults) {
  embed_some(3);
  const auto during_reindex = run_search(/*with_old=*/false);
  EXPECT_EQ(during_reindex.hits_size(), 3);
  EXPECT_FALSE(during_reindex.complete());
}

TEST_F(ModelChange, NeighboursUseOldEmbeddingsUntilReindexed) {
  embed_some(2);
  EXPECT_EQ(covered(*new_store_), 2u);
  EXPECT_EQ(new_store_->neighbours_revision(), old_.revision());
  auto lease = pool().acquire(deadline());
  ASSERT_OK(lease);
  postgres::Batch batch(**lease);
  const auto indices = new_store_->add_neighbour_queries(
      batch, {.anchors = {"f"}, .excluded = {"f"}, .per_anchor = 5});
  const auto results = batch.run(deadline());
  ASSERT_OK(results);
  EXPECT_EQ(Store::read_neighbours(*results, indices).candidates.size(), 5u);
  ASSERT_OK(indexer(*new_store_, new_).catch_up());
  EXPECT_EQ(new_store_->neighbours_revision(), new_.revision());
}

TEST_F(ModelChange, OldEmbeddingsAreDroppedAfterRetentionPeriod) {
  ASSERT_OK(indexer(*new_store_, new_).catch_up());
  EXPECT_EQ(covered(*old_store_), 6u) << "a process with the old model may still run";
  ASSERT_OK(pool().query({"UPDATE suggestions.model SET used_at = now() - interval '2 hours' "
                          "WHERE revision = $1"},
                         {old_.revision()}, deadline()));
  ASSERT_OK(indexer(*new_store_, new_).catch_up());
  EXPECT_EQ(covered(*old_store_), 0u);
  EXPECT_EQ(covered(*new_store_), 6u);
}

TEST_F(ModelChange, IndexerKeepsEmbeddingsOfOtherServedModelAfterLongDowntime) {
  ASSERT_OK(pool().query({"UPDATE suggestions.model SET used_at = now() - interval '2 hours'"}, {},
                         deadline()));
  Indexer first({.other_revisions = {old_.revision()}}, *new_store_, new_.encoder(), clock_,
                metrics_);
  ASSERT_OK(first.catch_up());
  EXPECT_EQ(covered(*old_store_), 6u);
}

TEST_F(ModelChange, NeighboursIgnoreMultilingualModelThatCoversMoreBooks) {
  ASSERT_OK(pool().query({"UPDATE suggestions.book_embedding SET model_revision = $1"},
                         {std::string(embedding::kMultilingualMiniLmL12V2.name) + "-1.2"},
                         deadline()));
  embed_some(2);
  EXPECT_EQ(covered(*new_store_), 2u);
  EXPECT_EQ(new_store_->neighbours_revision(), new_.revision());
}

TEST_F(ModelChange, SearchReturnsSeparateResultOfMultilingualModel) {
  embed_some(3);
  EXPECT_FALSE(run_search(/*with_old=*/false).has_multilingual());
  const auto reply = run_search(/*with_old=*/false, /*old_as_multilingual=*/true);
  EXPECT_EQ(reply.hits_size(), 3);
  EXPECT_FALSE(reply.complete());
  EXPECT_EQ(reply.thresholds().top_min(), catalogue::SimilarityThresholds().top_min);
  ASSERT_EQ(reply.multilingual().hits_size(), 6);
  EXPECT_GT(reply.multilingual().hits(5).similarity(), 0.1);
  EXPECT_TRUE(reply.multilingual().complete());
  EXPECT_EQ(reply.multilingual().thresholds().top_min(), 0.9);
}

TEST_F(ModelChange, IndexerPausesWhileImportHoldsLease) {
  ASSERT_OK(new_store_->acquire_import_lease(deadline()));
  ASSERT_OK(indexer(*new_store_, new_).catch_up());
  EXPECT_EQ(covered(*new_store_), 0u);
  ASSERT_OK(new_store_->release_import_lease(deadline()));
  ASSERT_OK(indexer(*new_store_, new_).catch_up());
  EXPECT_EQ(covered(*new_store_), 6u);
}

TEST(PreviousModel, DefaultModelKeepsItsPinnedRevision) {
  const char* folder = std::getenv("BOOKSTORE_MODEL_DIR");
  if (folder == nullptr)
    GTEST_SKIP()
        << "no model: use ./bookstore test, which downloads it, or set BOOKSTORE_MODEL_DIR";
  const auto pinned = embedding::Model::load(folder);
  ASSERT_OK(pinned);
  const base::SystemClock clock;
  postgres::Pool pool({}, clock);  // Loading opens no connection.
  const auto models = Models::load({.folder = folder, .own = true}, folder, pool, "");
  ASSERT_OK(models);
  const auto for_queries = (*models)->for_queries([] { return false; });
  ASSERT_EQ(for_queries.size(), 2u);
  EXPECT_EQ(for_queries[1].vectors->model_revision(), pinned->revision());
}

}  // namespace
}  // namespace bookstore::suggestions
