// Tests the gRPC service over a real socket and against a real database.
#include "suggestions/service.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <atomic>
#include <optional>

#include "base/random.h"
#include "checkers/order_registry.h"
#include "rpc/call_context.h"
#include "rpc/client.h"
#include "suggestions/search_service.h"
#include "suggestions/vectors/book_text.h"
#include "tests/fakes/suggestions/test_catalogue.h"
#include "tests/fakes/telemetry/captured_log.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::suggestions {
namespace {

namespace api = contracts::suggestions;
using postgres::TestDatabase;
using testing::ElementsAre;

class SuggestionsService : public testing::Test {
 protected:
  void SetUp() override {
    if (!TestDatabase::available()) GTEST_SKIP() << TestDatabase::kSkipReason;
    catalogue_.emplace(TestDatabase::shared());
    store_.emplace(TestDatabase::shared().pool(), "model.1");
    registry_.emplace(checkers::OrderRegistry::Config{.host = "suggestions"}, clock_);
    service_.emplace(Service::Config{}, *store_,
                     Recommender(TestDatabase::shared().pool(), *store_), clock_, metrics_);
    server_.emplace(rpc::Server::Config{.listen = "127.0.0.1:0"}, clock_, &*registry_);
    service_->register_on(*server_);
    search_.emplace(SearchService::Config{},
                    std::vector<QueryModel>{
                        {.encode = [](const std::string&) { return TestCatalogue::direction(0); },
                         .vectors = &vectors_,
                         .complete = [this] { return complete_.load(); }}},
                    clock_, metrics_);
    search_->register_on(*server_);
    const auto port = server_->start();
    ASSERT_OK(port);
    client_.emplace(rpc::Client::Config{.peer = "suggestions",
                                        .addresses = {"127.0.0.1:" + std::to_string(*port)}},
                    clock_, random_);
    index({"dune", "Dune", {"Frank Herbert"}, {"science fiction", "ecology"}, ""}, 0);
    index({"hyperion", "Hyperion", {"Dan Simmons"}, {"science fiction"}, ""}, 0.1f);
    index({"walden", "Walden", {"Henry David Thoreau"}, {"ecology", "nature"}, ""}, 0.5f);
    index({"gone", "Gone", {"Nobody"}, {}, ""}, 0.05f, /*stock=*/0);
  }

  void index(const Book& book, float tilt, int64_t stock = 5) {
    catalogue_->put(book, stock);
    auto pending = store_->pending("", 100, deadline());
    ASSERT_OK(pending);
    for (const auto& next : *pending) {
      const Store::Embedded row{next.book.id, next.book_revision, text_hash(book_text(next.book)),
                                TestCatalogue::direction(0, tilt)};
      ASSERT_OK(store_->save({&row, 1}, deadline()));
    }
  }
  base::Deadline deadline() const { return base::Deadline::after(clock_, 20'000); }
  rpc::CallOptions options_for_order(const std::string& order_id) {
    return {.deadline = deadline(), .order = {order_id, {1, 0}, recorder_}};
  }
  static contracts::common::OrderKey key(const std::string& order_id) {
    contracts::common::OrderKey key;
    key.set_order_id(order_id);
    key.set_attempt(1);
    return key;
  }
  absl::Status init(const std::string& order_id, const std::vector<std::string>& cart) {
    api::InitRequest request;
    *request.mutable_order() = key(order_id);
    request.set_issued_at_ms(clock_.wall_ms());
    for (const auto& id : cart) request.add_book_ids(id);
    return client_->call_and_wait(api::kInit, request, options_for_order(order_id)).status();
  }
  absl::StatusOr<api::SuggestReply> suggest(const std::string& order_id, uint32_t limit = 5) {
    api::SuggestRequest request;
    *request.mutable_order() = key(order_id);
    request.set_limit(limit);
    return client_->call_and_wait(api::kSuggest, request, options_for_order(order_id));
  }
  absl::StatusOr<api::SuggestReply> similar(const std::string& book_id, uint32_t limit = 5) {
    api::SimilarRequest request;
    request.set_book_id(book_id);
    request.set_limit(limit);
    return client_->call_and_wait(api::kSimilar, request, {.deadline = deadline()});
  }
  static std::vector<std::string> ids(const api::SuggestReply& reply) {
    std::vector<std::string> result;
    for (const auto& suggestion : reply.suggestions()) result.push_back(suggestion.book_id());
    return result;
  }
  static std::string code(const absl::Status& status) {
    const auto detail = rpc::error_detail_of(status);
    return detail ? detail->code : "none: " + status.ToString();
  }

  base::SystemClock clock_;
  base::SystemRandom random_;
  telemetry::Registry metrics_;
  std::shared_ptr<causality::Recorder> recorder_ =
      std::make_shared<causality::Recorder>("orchestrator-1");
  std::optional<TestCatalogue> catalogue_;
  std::optional<Store> store_;
  std::optional<checkers::OrderRegistry> registry_;
  std::optional<Service> service_;
  VectorSearch vectors_{TestDatabase::shared().pool(), "model.1"};
  std::atomic<bool> complete_{true};
  std::optional<SearchService> search_;
  std::optional<rpc::Server> server_;
  std::optional<rpc::Client> client_;
};

TEST_F(SuggestionsService, SuggestReturnsNearestInStockBooksWithReasons) {
  ASSERT_OK(init("ord_1", {"dune"}));
  const auto reply = suggest("ord_1");
  ASSERT_OK(reply);
  EXPECT_THAT(ids(*reply), ElementsAre("hyperion", "walden"));
  EXPECT_EQ(reply->suggestions(0).title(), "Hyperion");
  EXPECT_EQ(reply->suggestions(0).authors(0), "Dan Simmons");
  EXPECT_EQ(reply->suggestions(0).reason(), "similar to Dune: science fiction");
  EXPECT_EQ(reply->suggestions(1).reason(), "similar to Dune: ecology");
  EXPECT_GT(reply->suggestions(0).score(), reply->suggestions(1).score());
  EXPECT_EQ(suggest("ord_1", 1)->suggestions_size(), 1);
}

TEST_F(SuggestionsService, SuggestRequiresInit) {
  EXPECT_EQ(suggest("ord_2").status().code(), absl::StatusCode::kFailedPrecondition);
  ASSERT_OK(init("ord_2", {"hyperion", "hyperion", "nowhere"}));
  EXPECT_THAT(ids(*suggest("ord_2")), ElementsAre("dune"));
}

TEST_F(SuggestionsService, SimilarReturnsOnlyRelatedNeighbours) {
  const auto reply = similar("walden");
  ASSERT_OK(reply);
  EXPECT_THAT(ids(*reply), ElementsAre("dune"));
  EXPECT_EQ(code(similar("nowhere").status()), "unknown_book");
  EXPECT_EQ(code(similar("no such id!").status()), "bad_book_id");
}

TEST_F(SuggestionsService, ExcludedBookDisappearsFromCachedListsButNotFromSearch) {
  ASSERT_OK(init("ord_6", {"dune"}));
  ASSERT_THAT(ids(*similar("dune")), ElementsAre("hyperion", "walden"));
  ASSERT_THAT(ids(*suggest("ord_6")), ElementsAre("hyperion", "walden"));
  ASSERT_OK(TestDatabase::shared().pool().query(
      {"INSERT INTO catalogue.suggestion_exclusion (book_id) VALUES ('hyperion')"}, {},
      deadline()));
  EXPECT_THAT(ids(*similar("dune")), ElementsAre("walden"));
  EXPECT_THAT(ids(*suggest("ord_6")), ElementsAre("walden"));
  api::SearchRequest request;
  request.set_query("pilgrims");
  request.set_limit(10);
  EXPECT_EQ(client_->call_and_wait(api::kSearch, request, {.deadline = deadline()})->hits_size(),
            4);
}

TEST_F(SuggestionsService, ShortListIsExtendedByBooksWithTheSameSubject) {
  // These are nearer to Walden than any related book, and fill the vector search's results.
  for (int i = 0; i < 12; ++i) {
    const std::string id = "near" + std::to_string(i);
    index({id, "Walden Street " + id, {id}, {}, ""}, 0.5f);
  }
  EXPECT_THAT(ids(*similar("walden", 1)), ElementsAre("dune"));
}

TEST_F(SuggestionsService, EmbeddingsRelateBooksWithDescriptions) {
  const std::string description = "A long voyage to the islands of the southern ocean.";
  index({"voyage", "Voyage", {"Ann"}, {}, description}, 0.2f);
  index({"islands", "Islands", {"Bob"}, {}, description}, 0.3f);
  index({"used", "Used", {"Cy"}, {}, "Good condition."}, 0.2f);
  EXPECT_THAT(ids(*similar("voyage")), ElementsAre("islands"));
}

TEST_F(SuggestionsService, RejectsInvalidLimitOrCart) {
  for (const uint32_t limit : {0u, 21u}) {
    EXPECT_EQ(code(similar("dune", limit).status()), "bad_limit");
  }
  EXPECT_EQ(code(init("ord_3", {})), "bad_cart");
  EXPECT_EQ(code(init("ord_4", std::vector<std::string>(101, "dune"))), "bad_cart");
  EXPECT_EQ(code(init("ord_5", {"../dune"})), "bad_book_id");
}

TEST_F(SuggestionsService, BookWithoutEmbeddingReturnsRetryableError) {
  catalogue_->put({"new", "New", {"Somebody"}, {}, ""});
  const absl::Status status = similar("new").status();
  EXPECT_EQ(status.code(), absl::StatusCode::kAborted);
  EXPECT_EQ(code(status), "not_indexed");
  EXPECT_TRUE(rpc::error_detail_of(status)->retryable);
}

TEST_F(SuggestionsService, SearchReturnsNearestBooksMatchingFilters) {
  const auto search = [&](api::SearchRequest request) {
    request.set_query("desert planets");
    request.set_limit(3);
    return client_->call_and_wait(api::kSearch, request, {.deadline = deadline()});
  };
  const auto reply = search({});
  ASSERT_OK(reply);
  ASSERT_EQ(reply->hits_size(), 3);
  EXPECT_EQ(reply->hits(0).book_id(), "dune");
  EXPECT_NEAR(reply->hits(0).similarity(), 1, 1e-6);
  EXPECT_EQ(reply->hits(1).book_id(), "gone");
  EXPECT_TRUE(reply->complete());
  api::SearchRequest nature;
  nature.set_subject("nature");
  nature.set_in_stock(true);
  EXPECT_EQ(search(nature)->hits(0).book_id(), "walden");
  complete_ = false;
  EXPECT_FALSE(search({})->complete());
}

TEST_F(SuggestionsService, SearchAppliesEachTradeFilter) {
  const postgres::Statement describe{
      "UPDATE catalogue.book SET binding = 'spiral', condition = 'good', publisher = 'Pelorus', "
      "series = 'Études', availability = 'out_of_print' WHERE book_id = 'walden'"};
  ASSERT_OK(TestDatabase::shared().pool().query(describe, {}, deadline()));
  std::vector<api::SearchRequest> requests(6);
  requests[0].set_binding("spiral");
  requests[1].set_condition("good");
  requests[2].set_condition("used");
  requests[3].set_publisher("PELORUS");
  requests[4].set_series("etudes");
  requests[5].set_availability("out_of_print");
  for (api::SearchRequest& request : requests) {
    request.set_query("desert planets");
    request.set_limit(3);  // Walden is only the fourth nearest book.
    SCOPED_TRACE(request.ShortDebugString());
    const auto reply = client_->call_and_wait(api::kSearch, request, {.deadline = deadline()});
    ASSERT_OK(reply);
    ASSERT_EQ(reply->hits_size(), 1);
    EXPECT_EQ(reply->hits(0).book_id(), "walden");
  }
}

// A clock that advances by 300 ms on every read.
class SlowClock final : public base::Clock {
 public:
  base::WallMs wall_ms() const override { return 0; }
  base::SteadyMs steady_ms() const override { return now_ms_ += 300; }

 private:
  mutable std::atomic<base::SteadyMs> now_ms_{0};
};

TEST_F(SuggestionsService, LogsSlowSearch) {
  const telemetry::CapturedLog log;
  const SlowClock slow;
  telemetry::Registry metrics;
  SearchService search({},
                       {{.encode = [](const std::string&) { return TestCatalogue::direction(0); },
                         .vectors = &vectors_,
                         .complete = [] { return true; }}},
                       slow, metrics);
  rpc::Server server({.listen = "127.0.0.1:0"}, clock_);
  search.register_on(server);
  Service service({}, *store_, Recommender(TestDatabase::shared().pool(), *store_), clock_,
                  metrics);
  service.register_on(server);  // The server requires a handler for every method of a service.
  const auto port = server.start();
  ASSERT_OK(port);
  rpc::Client client({.peer = "x", .addresses = {"127.0.0.1:" + std::to_string(*port)}}, clock_,
                     random_);
  api::SearchRequest request;
  request.set_query("sand");
  request.set_limit(1);
  ASSERT_OK(client.call_and_wait(api::kSearch, request, {.deadline = deadline()}));
  EXPECT_THAT(log.lines_of("search_slow"),
              ElementsAre("search_slow ms=300 mode=scan model=model.1"));
}

TEST_F(SuggestionsService, SearchRejectsInvalidQueryOrLimit) {
  for (const auto& [query, limit] : std::initializer_list<std::pair<std::string, uint32_t>>{
           {"", 5}, {std::string(801, 'a'), 5}, {"a", 0}, {"a", 101}}) {
    api::SearchRequest request;
    request.set_query(query);
    request.set_limit(limit);
    EXPECT_EQ(
        client_->call_and_wait(api::kSearch, request, {.deadline = deadline()}).status().code(),
        absl::StatusCode::kInvalidArgument);
  }
}

TEST_F(SuggestionsService, IndexStatusReportsProgress) {
  catalogue_->put({"new", "New", {"Somebody"}, {}, ""});
  const auto reply = client_->call_and_wait(api::kIndexStatus, api::IndexStatusRequest(),
                                            {.deadline = deadline()});
  ASSERT_OK(reply);
  EXPECT_EQ(reply->books(), 5u);
  EXPECT_EQ(reply->indexed(), 4u);
  EXPECT_EQ(reply->model_revision(), "model.1");
}

}  // namespace
}  // namespace bookstore::suggestions
