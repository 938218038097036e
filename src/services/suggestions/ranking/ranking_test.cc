#include "suggestions/ranking/ranking.h"

#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>

#include <algorithm>
#include <set>

#include "suggestions/vectors/book_text.h"

namespace bookstore::suggestions {
namespace {

const Book kDune{"dune", "Dune", {"Frank Herbert"}, {"science fiction", "ecology", "politics"}, ""};
const Book kEmma{"emma", "Emma", {"Jane Austen"}, {"classic", "romance"}, ""};

Candidate candidate(const std::string& id, std::vector<std::pair<std::string, double>> near,
                    int64_t free = 1) {
  return {{id, "Title of " + id, {"Author of " + id}, {}, ""}, free, std::move(near), {}};
}

std::vector<Anchor> cart_anchors(const std::vector<Book>& books) {
  std::vector<Anchor> anchors;
  for (const Book& book : books) anchors.push_back({book, /*owned=*/false});
  return anchors;
}

std::vector<std::string> ids(const std::vector<Suggestion>& suggestions) {
  std::vector<std::string> result;
  for (const Suggestion& suggestion : suggestions) result.push_back(suggestion.book.id);
  return result;
}

TEST(Ranking, ReturnsNearestFirstUpToLimit) {
  const auto ranked = rank(cart_anchors({kDune}), {},
                           {candidate("far", {{"dune", 0.1}}), candidate("near", {{"dune", 0.9}}),
                            candidate("middle", {{"dune", 0.5}})},
                           2);
  EXPECT_EQ(ids(ranked), (std::vector<std::string>{"near", "middle"}));
}

TEST(Ranking, ExcludesCartAndSoldOutBooks) {
  Candidate sold_out = candidate("gone", {{"dune", 0.99}}, 0);
  Candidate in_cart{kDune, 5, {{"dune", 1.0}}, {}};
  EXPECT_TRUE(rank(cart_anchors({kDune}), {}, {sold_out, in_cart}, 10).empty());
}

TEST(Ranking, ExcludesOtherEditionsOfAnchorsAndResults) {
  const auto by_herbert = [](const std::string& id, const std::string& title) {
    return Candidate{{id, title, {"Frank Herbert"}, {}, ""}, 1, {{"dune", 0.9}}, {}};
  };
  const auto ranked = rank(
      cart_anchors({kDune}), {},
      {by_herbert("paperback", "Dune"), by_herbert("gift", "Dune: Deluxe Edition"),
       by_herbert("second", "Dune Messiah"), by_herbert("second-too", "Dune Messiah (Paperback)")},
      10);
  EXPECT_EQ(ids(ranked), std::vector<std::string>{"second"})
      << "only one edition of each work may be suggested";
}

TEST(Ranking, OneStrongMatchOutranksTwoWeakMatches) {
  const auto ranked = rank(cart_anchors({kDune, kEmma}), {},
                           {candidate("both", {{"dune", 0.5}, {"emma", 0.5}}),
                            candidate("one", {{"dune", 0.8}, {"emma", 0.1}})},
                           10);
  EXPECT_EQ(ids(ranked), (std::vector<std::string>{"one", "both"}));
}

TEST(Ranking, ReasonNamesNearestAnchorAndSharedAttributes) {
  Candidate similar = candidate("hyperion", {{"emma", 0.2}, {"dune", 0.7}});
  similar.book.subjects = {"Ecology", "war", "science fiction", "ecology"};
  EXPECT_EQ(format_reason(rank(cart_anchors({kEmma, kDune}), {}, {similar}, 1)[0].reason),
            "similar to Dune: Ecology, science fiction");
  similar.book.subjects = {"war"};
  EXPECT_EQ(format_reason(rank(cart_anchors({kEmma, kDune}), {}, {similar}, 1)[0].reason),
            "similar to Dune");
  similar.book.authors = {"Frank Herbert"};
  EXPECT_EQ(format_reason(rank(cart_anchors({kEmma, kDune}), {}, {similar}, 1)[0].reason),
            "by Frank Herbert, like Dune");
}

TEST(Ranking, NextVolumeOutranksAuthorsBestseller) {
  const Book first{"s1", "Saga 1", {"Vaughan"}, {}, ""};
  Candidate next = candidate("s2", {}), bestseller = candidate("y", {}), other = candidate("o", {});
  next.book.title = "Saga 2";
  next.book.authors = bestseller.book.authors = {"Vaughan"};
  bestseller.demand = 500;
  const auto ranked = rank(cart_anchors({first, kEmma}), {}, {bestseller, next, other}, 10);
  ASSERT_EQ(ids(ranked), (std::vector<std::string>{"s2", "y"}));
  EXPECT_EQ(format_reason(ranked[0].reason), "the next volume after Saga 1");
  EXPECT_EQ(format_reason(ranked[1].reason), "by Vaughan, like Saga 1");
  bestseller.demand = 0;
  const auto owned = rank({{first, /*owned=*/true}}, {}, {next, bestseller}, 10);
  EXPECT_EQ(format_reason(owned[0].reason), "because you bought Saga 1: this is the next volume");
  EXPECT_EQ(format_reason(owned[1].reason), "because you bought Saga 1, also by Vaughan");
}

TEST(Ranking, CoPurchaseReasonWinsTieWithAuthorReason) {
  const Book earlier{"a", "The First", {"Frank Herbert"}, {}, ""};
  for (int i = 1; i <= 1'000; ++i) {
    Candidate both = candidate("both", {}), rival = candidate("rival", {});
    both.book.authors = rival.book.authors = {"Frank Herbert"};
    both.demand = 0.37 * i;
    both.bought_with = {{"dune", 6, 0.011 * i}};
    const auto ranked =
        rank({{earlier, /*owned=*/true}, {kDune, /*owned=*/true}}, {}, {both, rival}, 1);
    ASSERT_EQ(format_reason(ranked[0].reason), "because you bought Dune: 6 customers bought both")
        << i;
  }
}

TEST(Ranking, DemandAppliesToHistoryButNotToCart) {
  Candidate selling = candidate("hit", {});
  selling.demand = 40;
  selling.buyers = 90;
  EXPECT_TRUE(rank(cart_anchors({kDune}), {}, {selling}, 1).empty());
  const auto ranked = rank({{kDune, /*owned=*/true}}, {}, {selling}, 1);
  ASSERT_EQ(ids(ranked), std::vector<std::string>{"hit"});
  EXPECT_EQ(format_reason(ranked[0].reason), "bought by 90 customers");
}

TEST(Ranking, IgnoresPlaceholderAuthors) {
  Candidate other = candidate("edda", {});
  other.book.authors = {"Anonymous"};
  EXPECT_TRUE(
      rank(cart_anchors({{"beowulf", "Beowulf", {"Anonymous"}, {}, ""}}), {}, {other}, 1).empty());
}

TEST(Ranking, DropsCandidatesWithoutAnySignal) {
  EXPECT_TRUE(
      rank(cart_anchors({kDune}), {}, {candidate("x", {}), candidate("y", {{"emma", 0.9}})}, 10)
          .empty());
  EXPECT_TRUE(rank({}, {}, {candidate("x", {{"dune", 0.9}})}, 10).empty());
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
  const auto ranked = rank(cart_anchors(cart), {}, candidates, limit);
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
