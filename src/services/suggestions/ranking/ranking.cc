#include "suggestions/ranking/ranking.h"

#include <algorithm>
#include <array>
#include <numeric>
#include <optional>

#include "suggestions/ranking/audience.h"
#include "suggestions/ranking/diversity.h"
#include "suggestions/ranking/features.h"
#include "suggestions/ranking/overlap.h"
#include "suggestions/ranking/similar.h"

namespace bookstore::suggestions {
namespace {

// Diversity re-ranking considers only this many top candidates per requested result, so that short
// lists are cheap.
constexpr size_t kRerankPoolPerResult = 5;
constexpr size_t kRerankPoolMin = 20;

enum Signal : size_t { kPurchaseSignal, kAuthorSignal, kTextSignal, kSalesSignal, kSignals };

constexpr Signal signal_of(size_t feature) {
  if (feature <= kStrongCoPurchase) return kPurchaseSignal;
  if (feature <= kNextVolumeSales) return kAuthorSignal;
  return feature == kSimilarText ? kTextSignal : kSalesSignal;
}

struct BlendedCandidate {
  const Evidence* evidence = nullptr;
  std::array<double, kSignals> parts = {};  // The contribution of each signal to `sum`.
  double sum = 0;
};

// Returns the candidates with their weighted sums, best first.
std::vector<BlendedCandidate> blend(const std::vector<Evidence>& all, const Weights& weights) {
  std::vector<BlendedCandidate> blended;
  blended.reserve(all.size());
  for (const Evidence& evidence : all) {
    BlendedCandidate& one = blended.emplace_back(BlendedCandidate{&evidence});
    for (size_t i = 0; i < kFeatures; ++i)
      one.parts[signal_of(i)] += weights[i] * evidence.features[i];
    one.sum = std::accumulate(one.parts.begin(), one.parts.end(), 0.0);
  }
  std::ranges::sort(blended, [](const BlendedCandidate& a, const BlendedCandidate& b) {
    return a.sum != b.sum ? a.sum > b.sum
                          : a.evidence->candidate->book.id < b.evidence->candidate->book.id;
  });
  return blended;
}

// Returns the anchor that a reason based on the text may name, or null.
const Anchor* text_anchor(const Evidence& evidence, double unrelated_cosine) {
  const Anchor* const anchor = evidence.text.anchor;
  const bool related = anchor != nullptr &&
                       is_related_by_content(*evidence.candidate, anchor->book, unrelated_cosine);
  return related ? anchor : nullptr;
}

bool has_reason(const Evidence& evidence, const std::vector<Anchor>& anchors,
                double unrelated_cosine) {
  if (evidence.purchases.anchor != nullptr) return true;
  const Candidate& candidate = *evidence.candidate;
  const auto differs = [&](const Anchor& one) {
    return languages_differ(one.book, candidate.book);
  };
  if (!anchors.empty() && std::ranges::all_of(anchors, differs)) return false;
  return evidence.author.anchor != nullptr || candidate.sales.buyers > 0 ||
         text_anchor(evidence, unrelated_cosine) != nullptr;
}

// Returns the first `count` candidates that have a reason and are not an edition of an anchor. The
// checks are costly, so they are not applied to the others.
std::vector<const BlendedCandidate*> best_other_works(const std::vector<BlendedCandidate>& blended,
                                                      const std::vector<Anchor>& anchors,
                                                      double unrelated_cosine, size_t count) {
  std::vector<Work> anchor_works;
  anchor_works.reserve(anchors.size());
  for (const Anchor& anchor : anchors) anchor_works.push_back(work_of(anchor.book));
  std::vector<const BlendedCandidate*> best;
  for (const BlendedCandidate& one : blended) {
    if (best.size() == count) break;
    if (!has_reason(*one.evidence, anchors, unrelated_cosine)) continue;
    const Work work = work_of(one.evidence->candidate->book);
    if (std::ranges::none_of(anchor_works, [&](const Work& own) { return overlaps(own, work); }))
      best.push_back(&one);
  }
  return best;
}

// `mean_sales_part` is nullopt for a cart, where sales may not be the reason.
Reason strongest_reason(const BlendedCandidate& one, std::optional<double> mean_sales_part,
                        double unrelated_cosine) {
  const Evidence& evidence = *one.evidence;
  const Candidate& candidate = *evidence.candidate;
  const std::array<const Anchor*, kSalesSignal> anchors = {
      evidence.purchases.anchor, evidence.author.anchor, text_anchor(evidence, unrelated_cosine)};
  size_t best = kSalesSignal;
  for (size_t i = 0; i < anchors.size(); ++i) {
    if (anchors[i] != nullptr && (best == kSalesSignal || one.parts[i] > one.parts[best])) best = i;
  }
  if (best == kSalesSignal || (mean_sales_part && candidate.sales.buyers > 0 &&
                               one.parts[kSalesSignal] - *mean_sales_part > one.parts[best])) {
    return popularity_reason(candidate.sales.buyers);
  }
  const Anchor& anchor = *anchors[best];
  if (best == kPurchaseSignal)
    return purchase_reason(anchor.book, evidence.buyers_of_both, anchor.owned);
  if (best == kAuthorSignal) return author_reason(candidate.book, anchor.book, anchor.owned);
  return similarity_reason(candidate.book, anchor.book, anchor.owned);
}

// Applies choose_diverse(). Without a cart, it skips mature books unless the customer has bought
// one. For a cart, drop_unrelated() has already removed the unsuitable ones.
std::vector<size_t> choose_suitable(const std::vector<Scored>& scored,
                                    const std::vector<Anchor>& anchors, bool has_cart,
                                    size_t limit) {
  std::optional<bool> bought_mature;  // Computed on first use, because classification is costly.
  return choose_diverse(scored, limit, {.fill = has_cart}, [&](const Book& book) {
    if (has_cart || !is_mature(book)) return true;
    if (!bought_mature) bought_mature = std::ranges::any_of(anchors, is_mature, &Anchor::book);
    return *bought_mature;
  });
}

}  // namespace

std::vector<Suggestion> rank(const std::vector<Anchor>& anchors,
                             const std::set<std::string>& excluded,
                             const std::vector<Candidate>& candidates, size_t limit,
                             const Weights& weights, double unrelated_cosine) {
  const std::vector<Evidence> evidence = compute_features(anchors, excluded, candidates);
  const std::vector<BlendedCandidate> blended = blend(evidence, weights);
  const bool has_cart = !std::ranges::all_of(anchors, &Anchor::owned);
  const auto pool = best_other_works(blended, anchors, unrelated_cosine,
                                     std::max(kRerankPoolMin, kRerankPoolPerResult * limit));
  if (pool.empty()) return {};

  const double lowest = std::min(0.0, blended.back().sum);
  const double range = pool.front()->sum - lowest;
  std::vector<Scored> scored;
  scored.reserve(pool.size());
  for (const BlendedCandidate* one : pool)
    scored.push_back(
        {&one->evidence->candidate->book, range > 0 ? (one->sum - lowest) / range : 1});
  std::vector<size_t> chosen = choose_suitable(scored, anchors, has_cart, limit);
  std::ranges::sort(chosen);  // Restores score order after the diversity selection.

  std::optional<double> mean_sales_part;
  if (!has_cart) {
    double sum = 0;
    for (const BlendedCandidate& one : blended) sum += one.parts[kSalesSignal];
    mean_sales_part = sum / static_cast<double>(blended.size());
  }
  std::vector<Suggestion> result;
  result.reserve(chosen.size());
  for (const size_t slot : chosen) {
    result.push_back({*scored[slot].book, scored[slot].score,
                      strongest_reason(*pool[slot], mean_sales_part, unrelated_cosine)});
  }
  return result;
}

}  // namespace bookstore::suggestions
