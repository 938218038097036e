// Tests the recall, result count and query plan of each search strategy.
#include "suggestions/vectors/vector_search.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <cmath>
#include <iterator>
#include <random>
#include <set>

#include "suggestions/vectors/integrity_check.h"
#include "suggestions/vectors/vector_index.h"
#include "suggestions/vectors/vector_text.h"
#include "tests/fakes/postgres/test_database.h"
#include "tests/fakes/suggestions/test_catalogue.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::suggestions {
namespace {

using catalogue::Filters;
using postgres::TestDatabase;
using testing::HasSubstr;
using testing::Not;

constexpr char kRevision[] = "model.1";
constexpr int kBooks = 6'000;
// Every second book has the language "en". Every tenth has the subject "tenth", and every
// thousandth also "thousandth".
const Filters kHalf{.language = "en"};
const Filters kThousandth{.subject = "thousandth"};

// Returns a unit vector from a 12-dimensional subspace plus noise, which mimics the low intrinsic
// dimension of text embeddings.
std::vector<float> random_unit(std::mt19937& engine) {
  std::normal_distribution<float> normal;
  std::vector<float> vector(Store::kDimension);
  for (float& value : vector) value = 0.02f * normal(engine);
  for (uint32_t direction = 0; direction < 12; ++direction) {
    std::mt19937 along(1'000 + direction);
    const float weight = normal(engine);
    for (float& value : vector) value += weight * normal(along);
  }
  double squares = 0;
  for (const float value : vector) squares += double{value} * value;
  for (float& value : vector) value = static_cast<float>(value / std::sqrt(squares));
  return vector;
}

// Fills the database once per suite with thousands of embeddings and an HNSW index.
class VectorSearchTest : public testing::Test {
 protected:
  static void SetUpTestSuite() {
    if (!TestDatabase::available()) return;
    TestCatalogue clear(database());
    run("INSERT INTO catalogue.book (book_id, title, authors, year, language, subjects, "
        "description, price_minor, currency, initial_stock, revision) "
        "SELECT 'b' || i, 'T' || i, '{A}', 2000, CASE i % 2 WHEN 0 THEN 'en' ELSE 'fr' END, "
        "CASE WHEN i % 1000 = 0 THEN '{tenth,thousandth}'::text[] WHEN i % 10 = 0 THEN "
        "'{tenth}'::text[] ELSE '{any}'::text[] END, '', 100 + i, 'EUR', 1, i "
        "FROM generate_series(1, " +
        std::to_string(kBooks) + ") AS i");
    run("INSERT INTO inventory.stock (book_id, listed, initial) "
        "SELECT book_id, 1, CASE WHEN revision % 2 = 0 THEN 1 ELSE 0 END FROM catalogue.book");
    Store store(database().pool(), kRevision);
    std::mt19937 engine(1);
    std::vector<Store::Embedded> batch;
    for (int i = 1; i <= kBooks; ++i) {
      batch.push_back({"b" + std::to_string(i), i, std::string(16, '0'), random_unit(engine)});
      if (batch.size() < 1'000 && i < kBooks) continue;
      const auto loaded = store.save_bulk(batch, deadline());
      ASSERT_OK(loaded);
      batch.clear();
    }
    const VectorIndex index(database().conninfo(), kRevision, database().clock());
    const auto built = index.build(kBooks, /*workers=*/0);
    ASSERT_OK(built);
    run("ANALYZE catalogue.book");
    run("ANALYZE inventory.stock");
    run("ANALYZE suggestions.book_embedding");
  }
  static void TearDownTestSuite() {
    if (TestDatabase::available()) TestCatalogue clear(database());
  }
  void SetUp() override {
    if (!TestDatabase::available()) GTEST_SKIP() << TestDatabase::kSkipReason;
    search_.set_indexed(true);
  }
  static TestDatabase& database() { return TestDatabase::shared(); }
  static base::Deadline deadline() { return database().deadline(); }
  static void run(const std::string& sql) {
    auto lease = database().pool().acquire(deadline());
    ASSERT_OK(lease);
    const auto done = (*lease)->run(sql, deadline());
    ASSERT_TRUE(done.ok()) << sql << ": " << done;
  }
  std::vector<Neighbour> nearest(const std::vector<float>& vector, const Filters& filters,
                                 size_t limit = 10) {
    const auto near = search_.nearest(vector, filters, limit, deadline());
    EXPECT_OK(near);
    return near.value_or(std::vector<Neighbour>{});
  }
  std::vector<Neighbour> exact(const std::vector<float>& vector, const Filters& filters,
                               size_t limit = 10) {
    const auto near = search_.exact(vector, filters, limit, deadline());
    EXPECT_OK(near);
    return near.value_or(std::vector<Neighbour>{});
  }
  // Returns the statement's EXPLAIN output, optionally under the planner settings for index
  // searches.
  static std::string plan(const postgres::Statement& statement, const Filters& filters,
                          std::vector<std::string> numbers, bool index_settings) {
    std::mt19937 engine(3);
    std::vector<std::string> values = {"'" + vector_text(random_unit(engine)) + "'"};
    values.insert(values.end(), numbers.begin(), numbers.end());
    if (filters.language) values.push_back("'" + *filters.language + "'");
    if (filters.subject) values.push_back("'" + *filters.subject + "'");
    if (filters.price_minor_max) values.push_back(std::to_string(*filters.price_minor_max));
    return plan(statement, values, index_settings);
  }
  // Substitutes `values` for the parameters and returns the EXPLAIN output.
  static std::string plan(const postgres::Statement& statement,
                          const std::vector<std::string>& values, bool index_settings) {
    std::string sql(statement.sql);
    for (size_t i = values.size(); i > 0; --i) {
      const std::string name = "$" + std::to_string(i);
      for (size_t at; (at = sql.find(name)) != std::string::npos;)
        sql.replace(at, name.size(), values[i - 1]);
    }
    auto lease = database().pool().acquire(deadline());
    EXPECT_OK(lease);
    auto transaction = postgres::Transaction::begin(**lease, deadline());
    EXPECT_OK(transaction);
    if (index_settings) {
      EXPECT_OK(
          (*lease)->run("SET LOCAL enable_sort = off; SET LOCAL enable_hashjoin = off; "
                        "SET LOCAL enable_mergejoin = off",
                        deadline()));
    }
    const std::string explain = "EXPLAIN (COSTS OFF) " + sql;
    const auto rows = transaction->query({explain});
    EXPECT_TRUE(rows.ok()) << rows.status() << explain;
    std::string text;
    if (rows.ok())
      for (const postgres::Row& row : rows->rows_or_die()) text += row.text("QUERY PLAN") + "\n";
    return text;
  }

  VectorSearch search_{database().pool(), kRevision};
};

double recall(const std::vector<Neighbour>& near, const std::vector<Neighbour>& truth) {
  size_t found = 0;
  for (const Neighbour& hit : near) found += hit.similarity >= truth.back().similarity - 1e-6;
  return static_cast<double>(found) / static_cast<double>(truth.size());
}

TEST_F(VectorSearchTest, IndexHasHighRecallAndFullResultsAtAnySelectivity) {
  std::mt19937 engine(2);
  const std::vector<Filters> filters = {
      {}, kHalf, {.subject = "tenth"}, {.price_minor_max = 100 + kBooks}, {.in_stock = true}};
  for (const Filters& each : filters) {
    double total = 0;
    constexpr int kQueries = 20;
    for (int i = 0; i < kQueries; ++i) {
      const auto query = random_unit(engine);
      const auto near = nearest(query, each), truth = exact(query, each);
      EXPECT_EQ(near.size(), 10u);
      total += recall(near, truth);
    }
    // `./bookstore bench search --scale` measures recall on embedded texts.
    EXPECT_GE(total / kQueries, 0.95);
  }
}

TEST_F(VectorSearchTest, SelectiveFilterUsesExactSearch) {
  std::mt19937 engine(4);
  const auto query = random_unit(engine);
  const auto near = nearest(query, kThousandth), truth = exact(query, kThousandth);
  ASSERT_EQ(near.size(), 6u) << "all matching books must be returned";
  for (size_t i = 0; i < near.size(); ++i) EXPECT_EQ(near[i].book_id, truth[i].book_id);
  EXPECT_TRUE(nearest(query, {.subject = "none"}).empty());
}

TEST_F(VectorSearchTest, StoredVectorIsItsOwnNearestNeighbour) {
  std::mt19937 engine(1);
  const auto first = random_unit(engine);
  for (const size_t limit : {size_t{1}, size_t{10}, size_t{50}, VectorSearch::kNearestMax}) {
    const auto near = nearest(first, {}, limit);
    ASSERT_EQ(near.size(), limit);
    EXPECT_EQ(near[0].book_id, "b1");
    EXPECT_NEAR(near[0].similarity, 1, 1e-5);
    EXPECT_TRUE(std::is_sorted(
        near.begin(), near.end(),
        [](const Neighbour& a, const Neighbour& b) { return a.similarity > b.similarity; }));
  }
}

TEST_F(VectorSearchTest, ReturnsFullLimitWithSmallEfSearch) {
  VectorSearch narrow(database().pool(), kRevision, /*ef_search=*/1);
  narrow.set_indexed(true);
  std::mt19937 engine(5);
  for (const Filters& filters : {Filters{}, kHalf}) {
    const auto near =
        narrow.nearest(random_unit(engine), filters, VectorSearch::kNearestMax, deadline());
    ASSERT_OK(near);
    EXPECT_EQ(near->size(), VectorSearch::kNearestMax);
  }
}

TEST_F(VectorSearchTest, StatementsUseExpectedPlans) {
  const auto& statements = search_.statements();
  const std::string hnsw = VectorIndex(database().conninfo(), kRevision, database().clock()).name();
  // Index strategy: HNSW provides the order, and filters are evaluated by primary key lookups.
  for (size_t rerank = 0; rerank < std::size(kRerankClasses); ++rerank) {
    EXPECT_THAT(plan(statements.index[rerank]({}), {}, {"10"}, true),
                HasSubstr("Index Scan using " + hnsw));
  }
  const std::vector<Filters> filters = {
      kHalf,
      {.subject = "tenth"},
      {.price_minor_max = 5'000},
      {.in_stock = true},
      {.language = "en", .in_stock = true},
      {.language = "en", .subject = "tenth", .price_minor_max = 5'000, .in_stock = true}};
  for (const Filters& each : filters) {
    const std::string text = plan(statements.index[1](each), each, {"10"}, true);
    EXPECT_THAT(text, HasSubstr("Index Scan using " + hnsw));
    EXPECT_THAT(text, HasSubstr("using book_pkey"));
  }
  // Filtered strategy: the filter's index selects the books, and embeddings are fetched by primary
  // key.
  EXPECT_THAT(plan(statements.filtered(kHalf), kHalf, {"10", "2000"}, false),
              HasSubstr("book_by_language"));
  EXPECT_THAT(plan(statements.filtered(kThousandth), kThousandth, {"10", "2000"}, false),
              HasSubstr("book_by_subject"));
  const Filters price{.price_minor_max = 200};
  EXPECT_THAT(plan(statements.filtered(price), price, {"10", "2000"}, false),
              HasSubstr("book_by_price"));
  for (const Filters& each : {kHalf, kThousandth, price}) {
    const std::string text = plan(statements.filtered(each), each, {"10", "2000"}, false);
    EXPECT_THAT(text, HasSubstr("book_embedding_pkey"));
    EXPECT_THAT(text, Not(HasSubstr(hnsw)));
  }
  // Scan strategy: must not use the approximate index.
  EXPECT_THAT(plan(statements.scan({}), {}, {"10"}, false), Not(HasSubstr(hnsw)));
  EXPECT_THAT(plan(statements.scan(kHalf), kHalf, {"10"}, false), Not(HasSubstr(hnsw)));
}

TEST_F(VectorSearchTest, NeighbourQueryUsesIndex) {
  Store store(database().pool(), kRevision);
  const Store::NeighbourQuery query{{"b2", "b3"}, {"b2", "b3"}, 10};
  const auto neighbour_ids = [&] {
    const auto lease = database().pool().acquire(deadline());
    EXPECT_OK(lease);
    postgres::Batch batch(**lease);
    const auto indices = store.add_neighbour_queries(batch, query);
    const auto results = batch.run(deadline());
    EXPECT_OK(results);
    std::set<std::string> ids;
    for (const Candidate& near : Store::read_neighbours(*results, indices).candidates) {
      EXPECT_EQ(near.similarities.size(), 2u) << near.book.id;
      EXPECT_GT(near.available, 0) << near.book.id;
      ids.insert(near.book.id);
    }
    return ids;
  };
  EXPECT_FALSE(store.neighbour_statement().indexed) << "index_status() has not been called yet";
  const auto exact = neighbour_ids();
  ASSERT_OK(store.index_status(deadline()));
  const auto near = store.neighbour_statement();
  ASSERT_TRUE(near.indexed);
  const auto by_index = neighbour_ids();
  EXPECT_GE(exact.size(), 10u);
  std::set<std::string> both;
  std::set_intersection(exact.begin(), exact.end(), by_index.begin(), by_index.end(),
                        std::inserter(both, both.end()));
  EXPECT_GE(both.size() + 2, exact.size());
  const std::string hnsw = VectorIndex(database().conninfo(), kRevision, database().clock()).name();
  EXPECT_THAT(plan(near.statement, {"'{b2,b3}'", "'{b2,b3}'", "10"}, true),
              HasSubstr("Index Scan using " + hnsw));
}

TEST_F(VectorSearchTest, IntegrityCheckDetectsMissingAndNonUnitEmbeddings) {
  const auto test = [&](uint64_t covered) {
    // Each run checks only part of the embeddings.
    IntegrityCheck check(database().pool(), search_);
    std::string check_error;
    for (int64_t read = 0; read <= kBooks && check_error.empty();
         read += IntegrityCheck::kReadMax) {
      const auto found = check.run({kBooks, kBooks, covered}, deadline());
      EXPECT_OK(found);
      check_error = found.value_or("check failed to run");
    }
    return check_error;
  };
  EXPECT_EQ(test(kBooks), "");
  EXPECT_THAT(test(kBooks + 1), HasSubstr("expected 6001"));
  run("UPDATE suggestions.book_embedding SET embedding = embedding * embedding "
      "WHERE book_id = 'b5'");
  EXPECT_THAT(test(kBooks), HasSubstr("do not have unit length"));
  std::mt19937 engine(1);
  std::vector<float> fifth;
  for (int i = 0; i < 5; ++i) fifth = random_unit(engine);
  const Store::Embedded row{"b5", 5, std::string(16, '0'), fifth};
  ASSERT_OK(Store(database().pool(), kRevision).save({&row, 1}, deadline()));
  EXPECT_EQ(test(kBooks), "");
}

TEST_F(VectorSearchTest, IndexBuildIsIdempotentAndPerModel) {
  const VectorIndex index(database().conninfo(), kRevision, database().clock());
  EXPECT_TRUE(*index.usable());
  EXPECT_OK(index.build(kBooks, 0)) << "building an existing index must succeed";
  const VectorIndex other(database().conninfo(), "model.2", database().clock());
  EXPECT_NE(index.name(), other.name());
  EXPECT_FALSE(*other.usable());
  ASSERT_OK(other.build(1, /*workers=*/1));
  EXPECT_TRUE(*other.usable());
  run("DROP INDEX suggestions." + other.name());
  EXPECT_FALSE(*other.usable());
}

}  // namespace
}  // namespace bookstore::suggestions
