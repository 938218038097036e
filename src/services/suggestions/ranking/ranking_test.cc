#include "suggestions/ranking/ranking.h"

#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>

#include <algorithm>
#include <cmath>
#include <set>

#include "suggestions/vectors/book_text.h"

namespace bookstore::suggestions {
namespace {

const Book kDune{.id = "dune",
                 .title = "Dune",
                 .authors = {"Frank Herbert"},
                 .subjects = {"science fiction", "ecology", "politics"},
                 .described = true};
const Book kEmma{"emma", "Emma", {"Jane Austen"}, {"classic", "romance"}, "", /*described=*/true};

Candidate candidate(const std::string& id, std::vector<std::pair<std::string, double>> near,
                    int64_t free = 1) {
  return {{id, "Title of " + id, {"Author of " + id}, {}, "", true}, free, std::move(near), {}};
}

std::vector<Anchor> cart_anchors(const std::vector<Book>& books) {
  std::vector<Anchor> anchors;
  anchors.reserve(books.size());
  for (const Book& book : books) anchors.push_back({book, /*owned=*/false});
  return anchors;
}

std::vector<Suggestion> rank_cart(const std::vector<Anchor>& anchors,
                                  const std::set<std::string>& excluded,
                                  const std::vector<Candidate>& candidates, size_t limit) {
  return rank(anchors, excluded, candidates, limit, cart_weights());
}

std::vector<Suggestion> rank_history(const std::vector<Anchor>& anchors,
                                     const std::vector<Candidate>& candidates,
                                     const Weights& weights = default_weights()) {
  return rank(anchors, {}, candidates, 10, weights);
}

// Returns the sales of a book that `buyers` bought `weeks_ago`.
Sales sold(int64_t buyers, double weeks_ago = 0) {
  Demand demand = demand_of(-weeks_ago);
  for (double& value : demand) value += std::log(static_cast<double>(buyers));
  return sales_at(buyers, demand, 0);
}

std::vector<std::string> ids(const std::vector<Suggestion>& suggestions) {
  std::vector<std::string> result;
  result.reserve(suggestions.size());
  for (const Suggestion& suggestion : suggestions) result.push_back(suggestion.book.id);
  return result;
}

TEST(Ranking, ReturnsNearestFirstUpToLimit) {
  const auto ranked =
      rank_cart(cart_anchors({kDune}), {},
                {candidate("far", {{"dune", 0.1}}), candidate("near", {{"dune", 0.9}}),
                 candidate("middle", {{"dune", 0.6}})},
                2);
  EXPECT_EQ(ids(ranked), (std::vector<std::string>{"near", "middle"}));
}

TEST(Ranking, ExcludesCartAndSoldOutBooks) {
  Candidate sold_out = candidate("gone", {{"dune", 0.99}}, 0);
  Candidate in_cart{kDune, 5, {{"dune", 1.0}}, {}};
  EXPECT_TRUE(rank_cart(cart_anchors({kDune}), {}, {sold_out, in_cart}, 10).empty());
}

TEST(Ranking, ExcludesOtherEditionsOfAnchorsAndResults) {
  const auto by_herbert = [](const std::string& id, const std::string& title) {
    return Candidate{{id, title, {"Frank Herbert"}, {}, ""}, 1, {{"dune", 0.9}}, {}};
  };
  const auto ranked = rank_cart(
      cart_anchors({kDune}), {},
      {by_herbert("paperback", "Dune"), by_herbert("gift", "Dune: Deluxe Edition"),
       by_herbert("second", "Dune Messiah"), by_herbert("second-too", "Dune Messiah (Paperback)")},
      10);
  EXPECT_EQ(ids(ranked), std::vector<std::string>{"second"})
      << "only one edition of each work may be suggested";
}

TEST(Ranking, OneStrongMatchOutranksTwoWeakMatches) {
  const auto ranked = rank_cart(cart_anchors({kDune, kEmma}), {},
                                {candidate("both", {{"dune", 0.6}, {"emma", 0.6}}),
                                 candidate("one", {{"dune", 0.8}, {"emma", 0.1}})},
                                10);
  EXPECT_EQ(ids(ranked), (std::vector<std::string>{"one", "both"}));
}

TEST(Ranking, ReasonNamesNearestAnchorAndSharedAttributes) {
  Candidate similar = candidate("hyperion", {{"emma", 0.2}, {"dune", 0.7}});
  similar.book.subjects = {"Ecology", "war", "science fiction", "ecology"};
  EXPECT_EQ(format_reason(rank_cart(cart_anchors({kEmma, kDune}), {}, {similar}, 1)[0].reason),
            "similar to Dune: Ecology, science fiction");
  similar.book.subjects = {"war"};
  EXPECT_EQ(format_reason(rank_cart(cart_anchors({kEmma, kDune}), {}, {similar}, 1)[0].reason),
            "similar to Dune");
  similar.book.authors = {"Frank Herbert"};
  EXPECT_EQ(format_reason(rank_cart(cart_anchors({kEmma, kDune}), {}, {similar}, 1)[0].reason),
            "by Frank Herbert, like Dune");
}

TEST(Ranking, NextVolumeOutranksAuthorsBestseller) {
  const Book first{"s1", "Saga 1", {"Vaughan"}, {}, ""};
  Candidate next = candidate("s2", {}), bestseller = candidate("y", {}), other = candidate("o", {});
  next.book.title = "Saga 2";
  next.book.authors = bestseller.book.authors = {"Vaughan"};
  bestseller.sales = sold(500);
  const auto ranked = rank_cart(cart_anchors({first, kEmma}), {}, {bestseller, next, other}, 10);
  ASSERT_EQ(ids(ranked), (std::vector<std::string>{"s2", "y"}));
  EXPECT_EQ(format_reason(ranked[0].reason), "the next volume after Saga 1");
  EXPECT_EQ(format_reason(ranked[1].reason), "by Vaughan, like Saga 1");
  bestseller.sales = {};
  const auto owned = rank_history({{first, /*owned=*/true}}, {next, bestseller});
  EXPECT_EQ(format_reason(owned[0].reason), "because you bought Saga 1: this is the next volume");
  EXPECT_EQ(format_reason(owned[1].reason), "because you bought Saga 1, also by Vaughan");
}

TEST(Ranking, ReasonNamesSignalThatAddsMost) {
  Candidate all = candidate("all", {{"emma", 0.9}});
  all.book.authors = {"Frank Herbert"};
  all.bought_with = {{"emma", 6, 0.2}};
  all.book.subjects = {"romance"};
  all.sales = sold(40);
  const auto reason_with = [&](Feature feature) {
    Weights weights;
    weights.fill(0.01);
    weights[feature] = 1;
    return format_reason(rank_history({{kDune, /*owned=*/true}, {kEmma, /*owned=*/true}},
                                      {all, candidate("other", {{"dune", 0.1}})}, weights)[0]
                             .reason);
  };
  EXPECT_EQ(reason_with(kCoPurchase), "because you bought Emma: 6 customers bought both");
  EXPECT_EQ(reason_with(kSameAuthor), "because you bought Dune, also by Frank Herbert");
  EXPECT_EQ(reason_with(kSimilarText), "because you bought Emma: romance");
  EXPECT_EQ(reason_with(kSalesMediumTerm), "bought by 40 customers");
}

TEST(Ranking, TextIsReasonForHistoryOnlyWithDescriptionsOrSharedSubject) {
  const auto reason_for = [](const Candidate& near, bool anchor_described) -> std::string {
    Book anchor = kEmma;
    anchor.described = anchor_described;
    Weights weights = {};
    weights[kSimilarText] = 1;
    const auto ranked = rank_history({{anchor, /*owned=*/true}}, {near}, weights);
    return ranked.empty() ? "omitted" : format_reason(ranked[0].reason);
  };
  Candidate near = candidate("near", {{"emma", 0.9}});
  near.book.subjects = {"classic"};
  near.book.described = false;
  EXPECT_EQ(reason_for(near, true), "omitted");
  near.book.described = true;
  EXPECT_EQ(reason_for(near, false), "omitted");
  near.book.subjects = {};
  EXPECT_EQ(reason_for(near, true), "because you bought Emma");
  near.sales = sold(9);
  EXPECT_EQ(reason_for(near, false), "bought by 9 customers");
  near.book.authors = kEmma.authors;
  EXPECT_EQ(reason_for(near, false), "because you bought Emma, also by Jane Austen");
  near.book.subjects = {"Romance"};
  EXPECT_EQ(reason_for(near, false), "because you bought Emma: Romance");
}

TEST(Ranking, HistoryOffersAnUnrelatedBookOnlyAsABestseller) {
  Candidate nearest = candidate("nearest", {{"dune", 0.4}});
  EXPECT_TRUE(rank_history({{kDune, /*owned=*/true}}, {nearest}).empty());
  nearest.sales = sold(9);
  EXPECT_EQ(format_reason(rank_history({{kDune, /*owned=*/true}}, {nearest}).at(0).reason),
            "bought by 9 customers");
}

TEST(Ranking, HistoryLeadsToAnotherLanguageOnlyThroughPurchases) {
  Book english = kDune, polish = kEmma;
  english.language = "en";
  polish.language = "pl";
  Candidate other = candidate("other", {{"dune", 0.9}});
  other.book.language = "pl";
  other.book.authors = kDune.authors;
  other.sales = sold(500);
  const Anchor owned{english, /*owned=*/true};
  EXPECT_TRUE(rank_history({owned}, {other}).empty());
  EXPECT_EQ(rank_history({owned, {polish, /*owned=*/true}}, {other}).size(), 1u);
  other.bought_with = {{"dune", 5, 0.1}};
  EXPECT_EQ(rank_history({owned}, {other}).size(), 1u);
}

TEST(Ranking, HistoryLeadsToMatureBookOnlyIfItContainsOne) {
  const Book twits{"twits", "The Twits", {"Dahl"}, {"Children's fiction"}, ""};
  const Book red{"red", "Red", {"Ann"}, {"erotica"}, ""};
  Candidate oswald{{"oswald", "My Uncle Oswald", {"Dahl"}, {"erotic fiction"}, ""}, 1, {}};
  oswald.bought_with = {{"emma", 9, 0.3}};
  oswald.sales = sold(90);
  const Candidate matilda{{"matilda", "Matilda", {"Dahl"}, {}, ""}, 1, {}};
  const auto best = [&](const Book& other) {
    return ids(rank({{twits, true}, {other, true}}, {}, {oswald, matilda}, 1, default_weights()));
  };
  EXPECT_EQ(best(kEmma), std::vector<std::string>{"matilda"});
  EXPECT_EQ(best(red), std::vector<std::string>{"oswald"});
}

TEST(Ranking, RecentPurchaseOutweighsOlderPurchase) {
  Candidate with_dune = candidate("a", {}), with_emma = candidate("b", {});
  with_dune.bought_with = {{"dune", 9, 0.3}};
  with_emma.bought_with = {{"emma", 9, 0.3}};
  const auto best = [&](size_t after_dune, size_t after_emma) {
    return rank_history({{kDune, true, after_dune}, {kEmma, true, after_emma}},
                        {with_dune, with_emma})[0]
        .book.id;
  };
  EXPECT_EQ(best(0, 20), "a");
  EXPECT_EQ(best(20, 0), "b");
}

TEST(Ranking, RecentBestsellerOutranksWeakCoPurchaseAndFormerBestseller) {
  Candidate weak = candidate("weak", {}), former = candidate("former", {}),
            recent = candidate("recent", {});
  weak.bought_with = {{"dune", 5, 0.01}};
  former.sales = sold(1'000, /*weeks_ago=*/100);
  recent.sales = sold(30);
  EXPECT_EQ(rank_history({{kDune, /*owned=*/true}}, {weak, former, recent})[0].book.id, "recent");
}

RC_GTEST_PROP(Ranking, AnyWeightsGiveSortedScoresAndTrueReasons, ()) {
  Weights weights;
  for (double& weight : weights)
    weight = *rc::gen::element(-kWeightMax, -1.0, 0.0, 0.5, kWeightMax);
  std::vector<Candidate> candidates;
  for (int i = *rc::gen::inRange(0, 12); i > 0; --i) {
    Candidate& next = candidates.emplace_back(candidate(std::to_string(i), {}));
    if (*rc::gen::arbitrary<bool>()) next.book.authors = kDune.authors;
    if (*rc::gen::arbitrary<bool>()) next.bought_with = {{"emma", 5 + i, 0.1}};
    if (*rc::gen::arbitrary<bool>()) next.sales = sold(20 + i, *rc::gen::inRange(-9'000, 9'000));
  }
  double last = 1;
  for (const auto& [book, score, reason] :
       rank_history({{kDune, true, 0}, {kEmma, true, 1}}, candidates, weights)) {
    RC_ASSERT(score >= 0 && score <= last);
    last = score;
    const Candidate& source = *std::ranges::find(candidates, book, &Candidate::book);
    if (reason.kind == Reason::Kind::kPopular) {
      RC_ASSERT(reason.buyers > 0 && reason.buyers == source.sales.buyers);
    } else if (reason.book_id == "emma") {
      RC_ASSERT(reason.buyers == source.bought_with.at(0).buyers);
    } else {
      RC_ASSERT(reason.author == book.authors[0] && book.authors == kDune.authors);
    }
  }
}

TEST(Ranking, DemandAppliesToHistoryButNotToCart) {
  Candidate selling = candidate("hit", {});
  selling.sales = sold(90);
  EXPECT_TRUE(rank_cart(cart_anchors({kDune}), {}, {selling}, 1).empty());
  const auto ranked = rank_history({{kDune, /*owned=*/true}}, {selling});
  ASSERT_EQ(ids(ranked), std::vector<std::string>{"hit"});
  EXPECT_EQ(format_reason(ranked[0].reason), "bought by 90 customers");
}

TEST(Ranking, IgnoresPlaceholderAuthors) {
  Candidate other = candidate("edda", {});
  other.book.authors = {"Anonymous"};
  EXPECT_TRUE(
      rank_cart(cart_anchors({{"beowulf", "Beowulf", {"Anonymous"}, {}, ""}}), {}, {other}, 1)
          .empty());
}

TEST(Ranking, DropsCandidatesWithoutAnySignal) {
  EXPECT_TRUE(rank_cart(cart_anchors({kDune}), {},
                        {candidate("x", {}), candidate("y", {{"emma", 0.9}})}, 10)
                  .empty());
  EXPECT_TRUE(rank_history({}, {candidate("x", {{"dune", 0.9}})}).empty());
}

// Draws from few ids and subjects, so that carts and candidates often overlap.
Book any_book() {
  const auto word = [](const char* kind, int bound) {
    return kind + std::to_string(*rc::gen::inRange(0, bound));
  };
  Book book{word("b", 12), "", {word("author", 4)}, {}, ""};
  book.title = "The " + book.id;
  for (int i = *rc::gen::inRange(0, 4); i > 0; --i) book.subjects.push_back(word("s", 6));
  return book;
}

RC_GTEST_PROP(Ranking, ResultIsInStockSortedAndHasValidReasons, ()) {
  std::vector<Book> cart;
  for (int i = *rc::gen::inRange(0, 5); i > 0; --i) cart.push_back(any_book());
  std::vector<Candidate> candidates;
  for (int i = *rc::gen::inRange(0, 20); i > 0; --i) {
    Candidate next{any_book(), *rc::gen::inRange<int64_t>(-1, 3), {}, {}};
    for (const Book& book : cart) {
      next.similarities.emplace_back(book.id, *rc::gen::inRange(-100, 101) / 100.0);
    }
    candidates.push_back(std::move(next));
  }
  const auto limit = *rc::gen::inRange<size_t>(0, 8);
  const auto ranked = rank_cart(cart_anchors(cart), {}, candidates, limit);
  RC_ASSERT(ranked.size() <= limit);
  std::set<std::string> seen;
  double last = 1;
  for (const Suggestion& suggestion : ranked) {
    RC_ASSERT(seen.insert(suggestion.book.id).second);
    RC_ASSERT(suggestion.score >= 0 && suggestion.score <= last);
    last = suggestion.score;
    const auto sellable = [&](const Candidate& c) {
      return c.available > 0 && c.book == suggestion.book;
    };
    RC_ASSERT(std::any_of(candidates.begin(), candidates.end(), sellable));
    for (const Book& book : cart) RC_ASSERT(book.id != suggestion.book.id);
    // A valid reason names a book in the cart and only subjects that both books have.
    const auto reason_matches = [&](const Book& book) {
      if (!format_reason(suggestion.reason).starts_with("similar to " + book.title)) return false;
      for (const std::string& subject : suggestion.book.subjects) {
        const bool named =
            format_reason(suggestion.reason).find(" " + subject) != std::string::npos;
        const auto& others = book.subjects;
        if (named && std::find(others.begin(), others.end(), subject) == others.end()) return false;
      }
      return true;
    };
    const bool by_author =
        format_reason(suggestion.reason).starts_with("by " + suggestion.book.authors[0]);
    RC_ASSERT(by_author || std::any_of(cart.begin(), cart.end(), reason_matches));
  }
}

TEST(BookText, FollowsDocumentedFormat) {
  Book book = kDune;
  book.description = "A desert planet.";
  EXPECT_EQ(book_text(book),
            "Dune by Frank Herbert. science fiction, ecology, politics. A desert planet.");
  EXPECT_EQ(book_text({"x", "Alone", {}, {}, ""}), "Alone");
  EXPECT_EQ(book_text({"x", "T", {"A", "B"}, {}, "D"}), "T by A, B. D");
}

TEST(BookText, HashIsStableAndDistinguishesTexts) {
  EXPECT_EQ(text_hash("a").size(), 16u);
  EXPECT_EQ(text_hash("a"), text_hash("a"));
  EXPECT_NE(text_hash("a"), text_hash("b"));
}

}  // namespace
}  // namespace bookstore::suggestions
