// Tests how GET /v1/books?q= combines keyword and semantic results.
#include "catalogue/routes/book_search.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/fakes/orchestrator/api_fixture.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::orchestrator {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::Not;
using Ids = std::vector<std::string>;
using contracts::suggestions::SearchReply;
using contracts::suggestions::SearchRequest;

// For the query "sea", the keyword search finds books a and b, and the semantic search c and b.
class BookSearchTest : public ApiTest {
 protected:
  void SetUp() override {
    ApiTest::SetUp();
    if (IsSkipped()) return;
    catalogue::Book stories = book("b", "Sea Stories", "Ann Moss");
    stories.language = "es";
    put({book("a", "Sea", "Jon Grey"), stories, book("c", "Whales", "Eve Hill")});
    set_semantic_reply(reply_of({{"c", 0.8}, {"b", 0.7}}));
  }
  static SearchReply reply_of(const std::vector<std::pair<std::string, double>>& hits) {
    SearchReply reply;
    for (const auto& [id, similarity] : hits) {
      auto* hit = reply.add_hits();
      hit->set_book_id(id);
      hit->set_similarity(similarity);
    }
    reply.set_complete(true);
    return reply;
  }
  void set_semantic_reply(absl::StatusOr<SearchReply> reply) {
    platform_->services.set([&](checkout::FakeServices::Handlers& handlers) {
      handlers.search = [this, reply](rpc::ServerCall&, const SearchRequest& request) {
        const std::lock_guard lock(mutex_);
        semantic_requests_.push_back(request);
        return request.has_language() ? absl::StatusOr<SearchReply>(reply_of({{"b", 0.7}})) : reply;
      };
    });
  }
  struct SearchResult {
    Ids ids, degraded;
    std::string next_cursor;
  };
  SearchResult search(const std::string& parameters) {
    const http::Response response = get("/v1/books?" + parameters);
    EXPECT_EQ(response.status, 200) << parameters << ": " << response.body;
    const auto body = json::parse(response.body);
    SearchResult result;
    if (!body.ok()) return result;
    for (const auto& item : body->at("items").as_array())
      result.ids.emplace_back(item.at("id").as_string());
    for (const auto& part : body->at("degraded").as_array())
      result.degraded.emplace_back(part.as_string());
    if (body->at("next_cursor").is_string())
      result.next_cursor = std::string(body->at("next_cursor").as_string());
    return result;
  }

  std::mutex mutex_;  // guards meant_
  std::vector<SearchRequest> semantic_requests_;
};

TEST_F(BookSearchTest, FusesKeywordAndSemanticResultsByDefault) {
  EXPECT_THAT(search("q=sea").ids, ElementsAre("a", "b", "c"));
  EXPECT_THAT(search("q=sea&mode=hybrid").ids, ElementsAre("a", "b", "c"));
  EXPECT_THAT(search("q=sea&mode=keyword").ids, ElementsAre("a", "b"));
  EXPECT_THAT(search("q=sea&mode=semantic").ids, ElementsAre("c", "b"));
  EXPECT_THAT(search("q=sea").degraded, IsEmpty());
}

TEST_F(BookSearchTest, SemanticSearchRunsWithAndWithoutFilters) {
  search(
      "q=%20the%20sea&language=en&subject=war&max_price=5&in_stock=true&author=London"
      "&binding=spiral&condition=used&publisher=Kestrel&series=Charts&supplier_availability="
      "forthcoming");
  const std::lock_guard lock(mutex_);
  ASSERT_EQ(semantic_requests_.size(), 2u);
  const SearchRequest& filtered = semantic_requests_[semantic_requests_[0].has_language() ? 0 : 1];
  const SearchRequest& unfiltered =
      semantic_requests_[semantic_requests_[0].has_language() ? 1 : 0];
  EXPECT_EQ(filtered.author(), "London");
  EXPECT_EQ(filtered.query(), "the sea");
  EXPECT_EQ(filtered.language(), "en");
  EXPECT_EQ(filtered.subject(), "war");
  EXPECT_EQ(filtered.price_minor_max(), 5);
  EXPECT_TRUE(filtered.in_stock());
  EXPECT_EQ(filtered.binding(), "spiral");
  EXPECT_EQ(filtered.condition(), "used");
  EXPECT_EQ(filtered.publisher(), "Kestrel");
  EXPECT_EQ(filtered.series(), "Charts");
  EXPECT_EQ(filtered.availability(), "forthcoming");
  EXPECT_EQ(unfiltered.query(), "the sea");
  EXPECT_FALSE(unfiltered.has_language());
  EXPECT_FALSE(unfiltered.has_price_minor_max());
}

TEST_F(BookSearchTest, FilterCountsCoverUnfilteredResults) {
  const auto get_json = [this](const std::string& parameters) {
    return *json::parse(get("/v1/books?" + parameters).body);
  };
  EXPECT_EQ(get_json("q=sea&limit=1").at("total"), 3);
  const json::Value spanish = get_json("q=sea&language=es");
  EXPECT_EQ(spanish.at("total"), 1);
  EXPECT_EQ(spanish.at("counts").at("language"),
            *json::parse(R"([{"value":"en","count":2},{"value":"es","count":1}])"))
      << "matches in other languages are counted too";
}

TEST_F(BookSearchTest, FallsBackToKeywordsWhenServiceIsUnavailable) {
  set_semantic_reply(absl::UnavailableError("down"));
  for (const char* mode : {"hybrid", "semantic"}) {
    const SearchResult result = search(std::string("q=sea&mode=") + mode);
    EXPECT_THAT(result.ids, ElementsAre("a", "b")) << mode;
    EXPECT_THAT(result.degraded, ElementsAre("semantic")) << mode;
  }
  EXPECT_THAT(search("q=sea&mode=keyword").degraded, IsEmpty())
      << "keyword mode does not need the service";
}

TEST_F(BookSearchTest, IncompleteVectorIndexAddsKeywordResultsAndIsDegraded) {
  SearchReply incomplete = reply_of({{"c", 0.8}});
  incomplete.set_complete(false);
  set_semantic_reply(incomplete);
  const SearchResult result = search("q=sea&mode=semantic");
  EXPECT_THAT(result.ids, ElementsAre("a", "b", "c"));
  EXPECT_THAT(result.degraded, ElementsAre("semantic"));
}

TEST_F(BookSearchTest, ForeignQueryUsesMultilingualHitsWithTheirThresholds) {
  SearchReply reply = reply_of({{"a", 0.8}});
  SearchReply& multilingual = *reply.mutable_multilingual();
  multilingual = reply_of({{"c", 0.4}, {"b", 0.3}});
  multilingual.mutable_thresholds()->set_unknown_query_top_min(0.37);
  multilingual.mutable_thresholds()->set_hit_min(0.35);
  set_semantic_reply(reply);
  EXPECT_THAT(search("q=Meeresungeheuer").ids, ElementsAre("c"));
  EXPECT_THAT(search("q=Meeresungeheuer").degraded, IsEmpty());
  EXPECT_THAT(search("q=sea").ids, ElementsAre("a", "b"));
}

TEST_F(BookSearchTest, IncompleteMultilingualIndexDegradesOnlyForeignQueries) {
  SearchReply reply = reply_of({{"a", 0.8}});
  reply.mutable_multilingual()->set_complete(false);
  set_semantic_reply(reply);
  EXPECT_THAT(search("q=Meeresungeheuer").degraded, ElementsAre("semantic"));
  EXPECT_THAT(search("q=sea").degraded, IsEmpty());
}

TEST_F(BookSearchTest, NoMatchReturnsNearMissesAsSuggestions) {
  set_semantic_reply(reply_of({{"c", 0.25}, {"b", 0.22}}));
  const auto body = json::parse(get("/v1/books?q=sea&max_price=1").body);
  ASSERT_OK(body);
  EXPECT_TRUE(body->at("items").as_array().empty());
  EXPECT_TRUE(body->at("next_cursor").is_null());
  ASSERT_EQ(body->at("suggestions").as_array().size(), 2u);
  EXPECT_EQ(body->at("suggestions").at(0).at("book").at("id").as_string(), "c");
  EXPECT_EQ(body->at("suggestions").at(0).at("reason").as_string(), "near in meaning");
  EXPECT_THAT(get("/v1/books?q=xqzvwk").body, Not(HasSubstr("suggestions")))
      << "a nonsense query has no near misses";
}

TEST_F(BookSearchTest, CorrectedQueryIsReturnedInDidYouMean) {
  put({book("big", "Nineteen Eighty-Four", "George Orwell")});
  EXPECT_THAT(get("/v1/books?q=sea").body, Not(HasSubstr("did_you_mean")));
  EXPECT_THAT(get("/v1/books?q=1984").body, HasSubstr(R"("did_you_mean":"nineteen eighty four")"));
}

TEST_F(BookSearchTest, SortsAcrossPagesAndSupportsPageNumbers) {
  EXPECT_THAT(search("q=sea&sort=-title").ids, ElementsAre("b", "a"))
      << "sorting excludes c, which is a semantic-only match";
  const SearchResult first = search("q=sea&sort=-title&limit=1");
  EXPECT_THAT(first.ids, ElementsAre("b"));
  EXPECT_THAT(search("q=sea&sort=-title&limit=1&cursor=" + first.next_cursor).ids,
              ElementsAre("a"));
  EXPECT_THAT(search("q=sea&limit=2&page=2").ids, ElementsAre("c"));
  EXPECT_THAT(search("q=sea&limit=2&page=3").ids, IsEmpty());
  EXPECT_THAT(search("q=sea&limit=100&page=1000000").ids, IsEmpty());
}

TEST_F(BookSearchTest, SortingKeepsTheBestResultEvenIfItIsRelated) {
  EXPECT_THAT(search("q=sea&mode=semantic&sort=title").ids, ElementsAre("b", "c"));
}

TEST_F(BookSearchTest, PhraseHasRelatedBooksOnlyIfNoBookHasIt) {
  const SearchResult phrase = search("q=%22sea%22&limit=1");
  const SearchResult rest = search("q=%22sea%22&limit=1&cursor=" + phrase.next_cursor);
  EXPECT_THAT(rest.ids, ElementsAre("b"));
  EXPECT_THAT(rest.degraded, IsEmpty());
  EXPECT_EQ(rest.next_cursor, "");
  EXPECT_THAT(search("q=%22stories+sea%22").ids, ElementsAre("b", "c"));
}

TEST_F(BookSearchTest, IsbnSkipsSemanticSearch) {
  catalogue::Book dune = book("dune", "Dune", "Frank Herbert");
  dune.isbn13 = "9780441013593";
  put({dune});
  const SearchResult result = search("q=0-441-01359-7");
  EXPECT_THAT(result.ids, ElementsAre("dune"));
  EXPECT_THAT(result.degraded, IsEmpty());
  const std::lock_guard lock(mutex_);
  EXPECT_TRUE(semantic_requests_.empty());
}

TEST_F(BookSearchTest, CursorVisitsEveryResultOnce) {
  Ids seen;
  std::string cursor;
  do {
    const SearchResult result =
        search("q=sea&limit=1" + (cursor.empty() ? "" : "&cursor=" + cursor));
    seen.insert(seen.end(), result.ids.begin(), result.ids.end());
    cursor = result.next_cursor;
  } while (!cursor.empty() && seen.size() < 10);
  EXPECT_THAT(seen, ElementsAre("a", "b", "c"));
  EXPECT_THAT(std::string(get("/v1/books?q=sea&limit=1").headers.get("Link")),
              HasSubstr("</v1/books?q=sea&limit=1&cursor="));
}

TEST_F(BookSearchTest, PagesAfterDegradedFirstPageStayDegraded) {
  set_semantic_reply(absl::UnavailableError("down"));
  const SearchResult first = search("q=sea&limit=1");
  set_semantic_reply(reply_of({{"c", 0.8}, {"b", 0.7}}));  // The service recovers.
  const SearchResult second = search("q=sea&limit=1&cursor=" + first.next_cursor);
  EXPECT_THAT(first.ids, ElementsAre("a"));
  EXPECT_THAT(second.ids, ElementsAre("b")) << "no book is repeated or skipped";
  EXPECT_THAT(second.degraded, ElementsAre("semantic"));
}

TEST_F(BookSearchTest, RejectsCursorOfDifferentQuery) {
  const std::string cursor = search("q=sea&limit=1").next_cursor;
  for (const std::string& other : {"q=see&cursor=" + cursor, "q=sea&mode=keyword&cursor=" + cursor,
                                   "q=sea&language=en&cursor=" + cursor, "cursor=" + cursor + "!",
                                   std::string("q=sea&cursor=b2")}) {
    const http::Response response = get("/v1/books?" + other);
    EXPECT_EQ(response.status, 400) << other;
    EXPECT_THAT(response.body, HasSubstr("\"pointer\":\"query:cursor\"")) << other;
  }
}

TEST_F(BookSearchTest, ErrorNamesInvalidParameter) {
  for (const auto& [parameters, name] :
       std::map<std::string, std::string>{{"q=%00", "q"},
                                          {"q=a&mode=x", "mode"},
                                          {"q=a&language=Klingon", "language"},
                                          {"q=a&max_price=1.5", "max_price"},
                                          {"q=a&in_stock=1", "in_stock"},
                                          {"q=a&limit=0", "limit"},
                                          {"q=a&q=b", "q"}}) {
    const http::Response response = get("/v1/books?" + parameters);
    EXPECT_EQ(response.status, 400) << parameters;
    EXPECT_THAT(response.body, HasSubstr("\"pointer\":\"query:" + name + "\"")) << parameters;
  }
}

TEST_F(BookSearchTest, SkipsDeletedBookAndReturns503WithoutDatabase) {
  set_semantic_reply(reply_of({{"gone", 0.9}, {"c", 0.8}}));
  EXPECT_THAT(search("q=sea&mode=semantic").ids, ElementsAre("c"));
  TestDatabase::shared().allow_connections(false);
  const int unavailable_status = get("/v1/books?q=sea").status;
  TestDatabase::shared().allow_connections(true);
  EXPECT_EQ(unavailable_status, 503);
}

}  // namespace
}  // namespace bookstore::orchestrator
