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
constexpr size_t kRerankPoolPerResult = 5;
constexpr size_t kRerankPoolMin = 20;

// Placeholder names that do not count as a shared author.
constexpr std::array<std::string_view, 3> kPlaceholderAuthors = {"Anonymous", "Unknown", "Various"};

using AnchorById = std::map<std::string_view, const Anchor*>;

// The value of one signal for a candidate, and the anchor that contributed most to it.
struct Signal {
  double value = 0;                // 0 if the signal is absent.
  const Anchor* anchor = nullptr;  // Null for kDemand.
  double top_value = 0;            // Contribution of `anchor`.
  int64_t buyers = 0;              // Buyers of both the candidate and `anchor`.
};

enum Source { kPurchases, kVectors, kAuthors, kDemand, kSources };

struct ScoredCandidate {
  const Candidate* candidate = nullptr;
  std::array<Signal, kSources> signals;
  std::array<double, kSources> parts = {};  // Weighted contribution of each signal to the score.

  double score() const { return std::accumulate(parts.begin(), parts.end(), 0.0); }
  bool has_signal() const {
    return std::any_of(signals.begin(), signals.end(), [](const Signal& v) { return v.value > 0; });
  }
};

double weight(const Anchor& anchor, const RankingConfig& config) {
  return anchor.owned ? config.owned_weight : 1;
}

// Adds an anchor's contribution and tracks the largest contributor. Ties go to the smaller book id.
void add(Signal& signal, const Anchor& anchor, double value, int64_t buyers = 0) {
  signal.value += value;
  const bool is_top = signal.anchor == nullptr || value > signal.top_value ||
                      (value == signal.top_value && anchor.book.id < signal.anchor->book.id);
  if (!is_top) return;
  signal.anchor = &anchor;
  signal.buyers = buyers;
  signal.top_value = value;
}

Signal vector_signal(const Candidate& candidate, const AnchorById& anchors,
                     const RankingConfig& config) {
  Signal signal;
  for (const auto& [anchor_id, cosine] : candidate.similarities) {
    const auto found = anchors.find(anchor_id);
    if (found == anchors.end()) continue;
    const Anchor& anchor = *found->second;
    add(signal, anchor, weight(anchor, config) * std::exp(config.sharpness * (cosine - 1)));
  }
  return signal;
}

Signal purchase_signal(const Candidate& candidate, const AnchorById& anchors,
                       const RankingConfig& config) {
  Signal signal;
  for (const BoughtWith& pair : candidate.bought_with) {
    const auto found = anchors.find(pair.anchor_id);
    if (found == anchors.end() || pair.buyers <= 0) continue;
    const Anchor& anchor = *found->second;
    add(signal, anchor, weight(anchor, config) * pair.score, pair.buyers);
  }
  return signal;
}

// Computes the author signal. Call add_sales() for every candidate before calling score().
class Authors {
 public:
  explicit Authors(const AnchorById& anchors) {
    for (const auto& [id, anchor] : anchors) {
      for (const std::string& author : anchor->book.authors) {
        const bool is_real_author =
            std::find(kPlaceholderAuthors.begin(), kPlaceholderAuthors.end(), author) ==
            kPlaceholderAuthors.end();
        if (is_real_author) by_name_[author].anchors.push_back(anchor);
      }
    }
  }
  void add_sales(const Candidate& candidate) {
    for (const std::string& author : candidate.book.authors) {
      const auto found = by_name_.find(author);
      if (found != by_name_.end()) found->second.sales += sales(candidate);
    }
  }
  Signal score(const Candidate& candidate, const RankingConfig& config) const {
    Signal signal;
    for (const std::string& author : candidate.book.authors) {
      const auto found = by_name_.find(author);
      if (found == by_name_.end()) continue;
      const double share = sales(candidate) / found->second.sales;
      for (const Anchor* anchor : found->second.anchors) {
        const double next =
            is_next_volume(candidate.book, anchor->book) ? config.next_volume_bonus : 0;
        add(signal, *anchor, weight(*anchor, config) * (next + share));
      }
    }
    return signal;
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
void add_part(std::vector<ScoredCandidate>& all, Source source, double weight) {
  double best = 0;
  for (const ScoredCandidate& entry : all) best = std::max(best, entry.signals[source].value);
  if (best <= 0) return;
  // Divides first, so that the best candidate's part is exactly `weight` and equal weights tie
  // exactly. Otherwise a rounding error could decide which reason is shown.
  for (ScoredCandidate& entry : all)
    entry.parts[source] = weight * (entry.signals[source].value / best);
}

Reason reason_of(const ScoredCandidate& entry) {
  // Picks the largest part among the signals that are present. Ties go to the first.
  size_t source = kSources;
  for (size_t i = 0; i < kSources; ++i) {
    if (entry.signals[i].value <= 0) continue;
    if (source == kSources || entry.parts[i] > entry.parts[source]) source = i;
  }
  if (source == kDemand) return popularity_reason(entry.candidate->buyers);
  const Signal& signal = entry.signals[source];
  const Anchor& anchor = *signal.anchor;
  const Book& book = entry.candidate->book;
  switch (source) {
    case kPurchases:
      return purchase_reason(anchor.book, signal.buyers, anchor.owned);
    case kAuthors:
      return author_reason(book, anchor.book, anchor.owned);
    default:
      return similarity_reason(book, anchor.book, anchor.owned);
  }
}

std::vector<ScoredCandidate> score_candidates(const AnchorById& anchors,
                                              const std::set<std::string>& excluded,
                                              const std::vector<Candidate>& candidates,
                                              const RankingConfig& config) {
  std::set<std::string_view> seen_ids;
  std::vector<const Candidate*> eligible;
  std::vector<Work> anchor_works;
  for (const auto& [id, anchor] : anchors) anchor_works.push_back(work_of(anchor->book));
  Authors authors(anchors);
  for (const Candidate& candidate : candidates) {
    const std::string& id = candidate.book.id;
    if (candidate.available <= 0 || anchors.contains(id) || excluded.contains(id)) continue;
    if (!seen_ids.insert(id).second) continue;
    const Work work = work_of(candidate.book);
    if (std::any_of(anchor_works.begin(), anchor_works.end(),
                    [&](const Work& one) { return same_work(one, work); }))
      continue;
    eligible.push_back(&candidate);
    authors.add_sales(candidate);
  }
  // Demand is ignored for a cart or a book's page, where only related books are wanted.
  const bool by_demand = std::all_of(anchors.begin(), anchors.end(),
                                     [](const auto& anchor) { return anchor.second->owned; });
  const double demand_weight = by_demand ? config.demand_weight : 0;
  std::vector<ScoredCandidate> all;
  for (const Candidate* candidate : eligible) {
    ScoredCandidate entry{candidate, {}};
    entry.signals[kPurchases] = purchase_signal(*candidate, anchors, config);
    entry.signals[kVectors] = vector_signal(*candidate, anchors, config);
    entry.signals[kAuthors] = authors.score(*candidate, config);
    if (by_demand) entry.signals[kDemand].value = candidate->demand;
    if (entry.has_signal()) all.push_back(entry);
  }
  const double weights =
      config.co_purchase_weight + config.vector_weight + config.author_weight + demand_weight;
  add_part(all, kPurchases, config.co_purchase_weight / weights);
  add_part(all, kVectors, config.vector_weight / weights);
  add_part(all, kAuthors, config.author_weight / weights);
  add_part(all, kDemand, demand_weight / weights);
  std::sort(all.begin(), all.end(), [](const ScoredCandidate& a, const ScoredCandidate& b) {
    return a.score() != b.score() ? a.score() > b.score()
                                  : a.candidate->book.id < b.candidate->book.id;
  });
  return all;
}

}  // namespace

std::vector<Suggestion> rank(const std::vector<Anchor>& anchors,
                             const std::set<std::string>& excluded,
                             const std::vector<Candidate>& candidates, size_t limit,
                             const RankingConfig& config) {
  AnchorById by_id;
  // A past purchase that is also in the cart counts as a cart anchor.
  for (const Anchor& anchor : anchors) {
    const auto [slot, inserted] = by_id.emplace(anchor.book.id, &anchor);
    if (!inserted && !anchor.owned) slot->second = &anchor;
  }
  std::vector<ScoredCandidate> entry = score_candidates(by_id, excluded, candidates, config);
  entry.resize(std::min(entry.size(), std::max(kRerankPoolMin, kRerankPoolPerResult * limit)));
  std::vector<Scored> scored;
  for (const ScoredCandidate& one : entry) scored.push_back({&one.candidate->book, one.score()});
  std::vector<size_t> chosen = choose_diverse(scored, limit, config.diversity);
  std::sort(chosen.begin(), chosen.end());  // Restores score order after the diversity selection.
  std::vector<Suggestion> result;
  for (const size_t slot : chosen) {
    const ScoredCandidate& one = entry[slot];
    result.push_back({one.candidate->book, one.score(), reason_of(one)});
  }
  return result;
}

}  // namespace bookstore::suggestions
