#include "suggestions/ranking/ranking.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <map>
#include <numeric>
#include <string_view>

#include "suggestions/ranking/edition.h"
#include "suggestions/ranking/series.h"

namespace bookstore::suggestions {
namespace {

// Diversity re-ranking considers only this many top candidates per requested result, so that short
// lists are cheap.
constexpr size_t kChoicePerPlace = 5;
constexpr size_t kChoiceMin = 20;

// Placeholder names that do not count as a shared author.
constexpr std::array<std::string_view, 3> kNobody = {"Anonymous", "Unknown", "Various"};

using AnchorById = std::map<std::string_view, const Anchor*>;

// The value of one signal for a candidate, and the anchor that contributed most to it.
struct Vote {
  double value = 0;  // 0 if the signal is absent.
  const Anchor* anchor = nullptr;  // Null for kDemand.
  double most = 0;  // Contribution of `anchor`.
  int64_t buyers = 0;  // Buyers of both the candidate and `anchor`.
};

enum Source { kPurchases, kVectors, kAuthors, kDemand, kSources };

struct Judged {
  const Candidate* candidate = nullptr;
  std::array<Vote, kSources> votes;
  std::array<double, kSources> parts = {};  // Weighted contribution of each signal to the score.

  double score() const { return std::accumulate(parts.begin(), parts.end(), 0.0); }
  bool known() const {
    return std::any_of(votes.begin(), votes.end(), [](const Vote& v) { return v.value > 0; });
  }
};

double weight(const Anchor& anchor, const RankingRule& rule) {
  return anchor.owned ? rule.owned_weight : 1;
}

// Adds an anchor's contribution and tracks the largest contributor. Ties go to the smaller book id.
void add(Vote& vote, const Anchor& anchor, double value, int64_t buyers = 0) {
  vote.value += value;
  const bool more = vote.anchor == nullptr || value > vote.most ||
                    (value == vote.most && anchor.book.id < vote.anchor->book.id);
  if (!more) return;
  vote.anchor = &anchor;
  vote.buyers = buyers;
  vote.most = value;
}

Vote judge_vectors(const Candidate& candidate, const AnchorById& anchors, const RankingRule& rule) {
  Vote vote;
  for (const auto& [anchor_id, cosine] : candidate.similarities) {
    const auto found = anchors.find(anchor_id);
    if (found == anchors.end()) continue;
    const Anchor& anchor = *found->second;
    add(vote, anchor, weight(anchor, rule) * std::exp(rule.sharpness * (cosine - 1)));
  }
  return vote;
}

Vote judge_purchases(const Candidate& candidate, const AnchorById& anchors,
                     const RankingRule& rule) {
  Vote vote;
  for (const BoughtWith& pair : candidate.bought_with) {
    const auto found = anchors.find(pair.anchor_id);
    if (found == anchors.end() || pair.buyers <= 0) continue;
    const Anchor& anchor = *found->second;
    add(vote, anchor, weight(anchor, rule) * pair.score, pair.buyers);
  }
  return vote;
}

// Computes the author signal. Call add_sales() for every candidate before calling score().
class Authors {
 public:
  explicit Authors(const AnchorById& anchors) {
    for (const auto& [id, anchor] : anchors) {
      for (const std::string& author : anchor->book.authors) {
        const bool somebody = std::find(kNobody.begin(), kNobody.end(), author) == kNobody.end();
        if (somebody) by_name_[author].anchors.push_back(anchor);
      }
    }
  }
  void add_sales(const Candidate& candidate) {
    for (const std::string& author : candidate.book.authors) {
      const auto found = by_name_.find(author);
      if (found != by_name_.end()) found->second.sales += sales(candidate);
    }
  }
  Vote judge(const Candidate& candidate, const RankingRule& rule) const {
    Vote vote;
    for (const std::string& author : candidate.book.authors) {
      const auto found = by_name_.find(author);
      if (found == by_name_.end()) continue;
      const double share = sales(candidate) / found->second.sales;
      for (const Anchor* anchor : found->second.anchors) {
        const double next = is_next_volume(candidate.book, anchor->book) ? rule.next_volume : 0;
        add(vote, *anchor, weight(*anchor, rule) * (next + share));
      }
    }
    return vote;
  }

 private:
  struct Author {
    std::vector<const Anchor*> anchors;
    double sales = 0;
  };
  // Additive smoothing gives books without sales a nonzero share.
  static double sales(const Candidate& candidate) { return candidate.demand + 0.3; }

  std::map<std::string_view, Author> by_name_;
};

// Sets each candidate's part for `source` to `weight` times its value relative to the best value.
void add_part(std::vector<Judged>& all, Source source, double weight) {
  double best = 0;
  for (const Judged& judged : all) best = std::max(best, judged.votes[source].value);
  if (best <= 0) return;
  // Divides first, so that the best candidate's part is exactly `weight` and equal weights tie
  // exactly. Otherwise a rounding error could decide which reason is shown.
  for (Judged& judged : all) judged.parts[source] = weight * (judged.votes[source].value / best);
}

Reason reason_of(const Judged& judged) {
  // Picks the largest part among the signals that are present. Ties go to the first.
  size_t source = kSources;
  for (size_t i = 0; i < kSources; ++i) {
    if (judged.votes[i].value <= 0) continue;
    if (source == kSources || judged.parts[i] > judged.parts[source]) source = i;
  }
  if (source == kDemand) return popularity_reason(judged.candidate->buyers);
  const Vote& vote = judged.votes[source];
  const Anchor& anchor = *vote.anchor;
  const Book& book = judged.candidate->book;
  switch (source) {
    case kPurchases:
      return purchase_reason(anchor.book, vote.buyers, anchor.owned);
    case kAuthors:
      return author_reason(book, anchor.book, anchor.owned);
    default:
      return similarity_reason(book, anchor.book, anchor.owned);
  }
}

std::vector<Judged> judge(const AnchorById& anchors, const std::set<std::string>& excluded,
                          const std::vector<Candidate>& candidates, const RankingRule& rule) {
  std::set<std::string_view> taken;
  std::vector<const Candidate*> eligible;
  std::vector<Work> had;
  for (const auto& [id, anchor] : anchors) had.push_back(work_of(anchor->book));
  Authors authors(anchors);
  for (const Candidate& candidate : candidates) {
    const std::string& id = candidate.book.id;
    if (candidate.free <= 0 || anchors.contains(id) || excluded.contains(id)) continue;
    if (!taken.insert(id).second) continue;
    const Work work = work_of(candidate.book);
    if (std::any_of(had.begin(), had.end(), [&](const Work& one) { return same_work(one, work); }))
      continue;
    eligible.push_back(&candidate);
    authors.add_sales(candidate);
  }
  // Demand is ignored for a cart or a book's page, where only related books are wanted.
  const bool by_demand = std::all_of(anchors.begin(), anchors.end(),
                                     [](const auto& anchor) { return anchor.second->owned; });
  const double demand_weight = by_demand ? rule.demand_weight : 0;
  std::vector<Judged> all;
  for (const Candidate* candidate : eligible) {
    Judged judged{candidate, {}};
    judged.votes[kPurchases] = judge_purchases(*candidate, anchors, rule);
    judged.votes[kVectors] = judge_vectors(*candidate, anchors, rule);
    judged.votes[kAuthors] = authors.judge(*candidate, rule);
    if (by_demand) judged.votes[kDemand].value = candidate->demand;
    if (judged.known()) all.push_back(judged);
  }
  const double weights =
      rule.co_purchase_weight + rule.vector_weight + rule.author_weight + demand_weight;
  add_part(all, kPurchases, rule.co_purchase_weight / weights);
  add_part(all, kVectors, rule.vector_weight / weights);
  add_part(all, kAuthors, rule.author_weight / weights);
  add_part(all, kDemand, demand_weight / weights);
  std::sort(all.begin(), all.end(), [](const Judged& a, const Judged& b) {
    return a.score() != b.score() ? a.score() > b.score()
                                  : a.candidate->book.id < b.candidate->book.id;
  });
  return all;
}

}  // namespace

std::vector<Suggestion> rank(const std::vector<Anchor>& anchors,
                             const std::set<std::string>& excluded,
                             const std::vector<Candidate>& candidates, size_t limit,
                             const RankingRule& rule) {
  AnchorById by_id;
  // A past purchase that is also in the cart counts as a cart anchor.
  for (const Anchor& anchor : anchors) {
    const auto [place, inserted] = by_id.emplace(anchor.book.id, &anchor);
    if (!inserted && !anchor.owned) place->second = &anchor;
  }
  std::vector<Judged> judged = judge(by_id, excluded, candidates, rule);
  judged.resize(std::min(judged.size(), std::max(kChoiceMin, kChoicePerPlace * limit)));
  std::vector<Scored> scored;
  for (const Judged& one : judged) scored.push_back({&one.candidate->book, one.score()});
  std::vector<size_t> chosen = choose_diverse(scored, limit, rule.diversity);
  std::sort(chosen.begin(), chosen.end());  // Restores score order after the diversity selection.
  std::vector<Suggestion> result;
  for (const size_t place : chosen) {
    const Judged& one = judged[place];
    result.push_back({one.candidate->book, one.score(), reason_of(one)});
  }
  return result;
}

}  // namespace bookstore::suggestions
