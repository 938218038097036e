#include "suggestions/ranking/features.h"

#include <algorithm>
#include <cmath>
#include <string_view>
#include <unordered_map>
#include <unordered_set>

#include "suggestions/ranking/series.h"

namespace bookstore::suggestions {
namespace {

constexpr double kHalfLifeBooks = 5;
constexpr double kPurchaseBesideCart = 0.5;  // Factor of a past purchase if there is also a cart.
constexpr double kTextSharpness = 6;
// A sum of similarities counts about linearly below 1 / kEvidenceScale and logarithmically above.
constexpr double kEvidenceScale = 10;

// The anchors by book id and by author.
class AnchorIndex {
 public:
  struct Entry {
    const Anchor* anchor = nullptr;
    double recency = 0;
    SeriesPosition position = {};
  };

  explicit AnchorIndex(const std::vector<Anchor>& anchors)
      : has_cart_(!std::ranges::all_of(anchors, &Anchor::owned)) {
    for (const Anchor& anchor : anchors) {
      // A past purchase that is also in the cart counts as a cart book.
      Entry& entry = by_id_[anchor.book.id];
      if (entry.anchor == nullptr || !anchor.owned)
        entry = {&anchor, recency_of(anchor), series_position(anchor.book)};
    }
    for (const auto& [id, entry] : by_id_) {
      for (const std::string& author : entry.anchor->book.authors)
        if (!is_placeholder_author(author)) by_author_[author].push_back(&entry);
    }
  }

  bool has_cart() const { return has_cart_; }
  const Entry* find(const std::string& book_id) const {
    const auto found = by_id_.find(book_id);
    return found == by_id_.end() ? nullptr : &found->second;
  }
  // Returns the distinct anchors that share an author with `book`.
  std::vector<const Entry*> by_authors_of(const Book& book) const {
    std::vector<const Entry*> entries;
    for (const std::string& author : book.authors) {
      const auto found = by_author_.find(author);
      if (found == by_author_.end()) continue;
      for (const Entry* entry : found->second)
        if (std::ranges::count(entries, entry) == 0) entries.push_back(entry);
    }
    return entries;
  }

 private:
  double recency_of(const Anchor& anchor) const {
    if (!anchor.owned) return 1;
    return (has_cart_ ? kPurchaseBesideCart : 1) *
           std::exp2(-static_cast<double>(anchor.later_purchases) / kHalfLifeBooks);
  }

  const bool has_cart_;
  std::unordered_map<std::string_view, Entry> by_id_;
  std::unordered_map<std::string_view, std::vector<const Entry*>> by_author_;
};

// Keeps the stronger relation, and returns true if that is the new one. Ties go to the smaller id.
bool keep_strongest(Relation& relation, const Anchor& anchor, double strength) {
  const bool stronger =
      relation.anchor == nullptr || strength > relation.strength ||
      (strength == relation.strength && anchor.book.id < relation.anchor->book.id);
  if (stronger) relation = {&anchor, strength};
  return stronger;
}

void add_purchase_features(const AnchorIndex& anchors, Evidence& evidence) {
  double all = 0, recent = 0;
  for (const BoughtWith& pair : evidence.candidate->bought_with) {
    const AnchorIndex::Entry* const entry = anchors.find(pair.anchor_id);
    if (entry == nullptr || pair.buyers <= 0) continue;
    all += pair.score;
    recent += entry->recency * pair.score;
    evidence.features[kStrongCoPurchase] += pair.score * pair.score;
    if (keep_strongest(evidence.purchases, *entry->anchor, entry->recency * pair.score))
      evidence.buyers_of_both = pair.buyers;
  }
  evidence.features[kCoPurchase] = std::log1p(kEvidenceScale * all);
  evidence.features[kRecentCoPurchase] = std::log1p(kEvidenceScale * recent);
}

void add_author_features(const AnchorIndex& anchors, Evidence& evidence) {
  const auto entries = anchors.by_authors_of(evidence.candidate->book);
  if (entries.empty()) return;
  const SeriesPosition position = series_position(evidence.candidate->book);
  Features& features = evidence.features;
  features[kSameAuthor] = 1;
  for (const AnchorIndex::Entry* entry : entries) {
    features[kRecentAuthor] = std::min(1.0, features[kRecentAuthor] + entry->recency);
    const bool next = follows(position, entry->position);
    // The reason names a preceding volume in preference to any other book.
    keep_strongest(evidence.author, *entry->anchor, entry->recency + (next ? 1 : 0));
    if (!next) continue;
    features[kNextVolume] = 1;
    features[kRecentNextVolume] = std::min(1.0, features[kRecentNextVolume] + entry->recency);
  }
}

void add_text_feature(const AnchorIndex& anchors, Evidence& evidence) {
  double sum = 0;
  for (const auto& [anchor_id, cosine] : evidence.candidate->similarities) {
    const AnchorIndex::Entry* const entry = anchors.find(anchor_id);
    if (entry == nullptr) continue;
    const double strength = entry->recency * std::exp(kTextSharpness * (cosine - 1));
    sum += strength;
    keep_strongest(evidence.text, *entry->anchor, strength);
  }
  evidence.features[kSimilarText] = std::log1p(kEvidenceScale * sum);
}

// Call after add_author_features().
void add_sales_features(Evidence& evidence) {
  const Sales& sales = evidence.candidate->sales;
  Features& features = evidence.features;
  features[kSalesShortTerm] = std::log1p(2 * sales.decayed[kShortTerm]);
  features[kSalesMediumTerm] = std::log1p(2 * sales.decayed[kMediumTerm]);
  features[kSalesLongTerm] = std::log1p(2 * sales.decayed[kLongTerm]);
  features[kSalesAllTime] = std::log1p(2 * static_cast<double>(sales.buyers));
  features[kSalesShare] = sales.decayed[kMediumTerm];
  features[kAuthorSales] = features[kSameAuthor] * features[kSalesLongTerm];
  features[kNextVolumeSales] = features[kNextVolume] * features[kSalesLongTerm];
}

void divide_by_best(std::vector<Evidence>& all, Feature feature) {
  double best = 0;
  for (const Evidence& evidence : all) best = std::max(best, evidence.features[feature]);
  if (best <= 0) return;
  for (Evidence& evidence : all) evidence.features[feature] /= best;
}

}  // namespace

std::vector<Evidence> compute_features(const std::vector<Anchor>& anchors,
                                       const std::set<std::string>& excluded,
                                       const std::vector<Candidate>& candidates) {
  const AnchorIndex index(anchors);
  std::unordered_set<std::string_view> seen_ids;
  std::vector<Evidence> all;
  all.reserve(candidates.size());
  for (const Candidate& candidate : candidates) {
    const std::string& id = candidate.book.id;
    if (candidate.available <= 0 || index.find(id) != nullptr || excluded.contains(id)) continue;
    if (!seen_ids.insert(id).second) continue;
    Evidence evidence{.candidate = &candidate};
    add_purchase_features(index, evidence);
    add_author_features(index, evidence);
    add_text_feature(index, evidence);
    add_sales_features(evidence);
    const bool related = evidence.purchases.anchor != nullptr ||
                         evidence.author.anchor != nullptr || evidence.text.anchor != nullptr;
    if (related || (!index.has_cart() && candidate.sales.buyers > 0)) all.push_back(evidence);
  }
  divide_by_best(all, kStrongCoPurchase);
  divide_by_best(all, kSalesShare);
  return all;
}

}  // namespace bookstore::suggestions
