#include "suggestions/ranking/similar.h"

#include <algorithm>
#include <cmath>
#include <optional>
#include <utility>

#include "suggestions/ranking/audience.h"
#include "suggestions/ranking/diversity.h"
#include "suggestions/ranking/overlap.h"
#include "suggestions/ranking/series.h"

namespace bookstore::suggestions {
namespace {

// The kinds of evidence are added up. A series or a first author reaches the threshold alone. So do
// subjects if a quarter of them are shared, and descriptions from a cosine of 0.5 with the default
// model.
constexpr double kEvidenceMin = 0.3;
constexpr double kNextVolumeEvidence = 1.0;
constexpr double kSeriesEvidence = 0.5;
constexpr double kFirstAuthorEvidence = 0.4;
constexpr double kFurtherAuthorEvidence = 0.15;  // Often a translator or the author of a preface.
constexpr double kTopicsEvidence = 0.6;          // If all are shared.
constexpr double kDescriptionEvidence = 1.05;    // If the descriptions are equal.
// Applies to subjects and descriptions if the forms or the audiences differ.
constexpr double kMismatchFactor = 0.5;

// These affect only the order of the related books.
constexpr double kCoPurchaseScore = 0.5;  // Doubled for the candidate with the best co-purchase.
constexpr double kTitleCosineScore = 0.2;
constexpr double kSalesScore = 0.1;  // Half of it is reached at kSalesScoreBuyers recent buyers.
constexpr double kSalesScoreBuyers = 5;
constexpr double kLaterVolumeFactor = 0.7;  // A reader starts another series with its first volume.

struct Profile {
  explicit Profile(const Book& of)
      : book(of), position(series_position(of)), subjects(classify(of.subjects)) {}

  const Book& book;
  SeriesPosition position;
  Classification subjects;
};

struct Evidence {
  double series = 0, author = 0, text = 0;
  double total() const { return series + author + text; }
};

double author_evidence(const Book& a, const Book& b) {
  if (!share_author(a, b)) return 0;
  const auto leads = [](const Book& one, const Book& other) {
    return has_author(other, one.authors.front()) && !is_placeholder_author(one.authors.front());
  };
  if (leads(a, b) && leads(b, a)) return kFirstAuthorEvidence;
  return leads(a, b) || leads(b, a) ? kFurtherAuthorEvidence : 0;
}

bool is_certain(const SeriesPosition& position) {
  return !position.entries.empty() && position.entries.front().bracketed;
}

double series_evidence(const Profile& book, const Profile& anchor) {
  const bool author_shared = share_author(book.book, anchor.book);
  if (!author_shared && !(is_certain(book.position) && is_certain(anchor.position))) return 0;
  if (author_shared && follows(book.position, anchor.position)) return kNextVolumeEvidence;
  return same_series(book.position, anchor.position, author_shared) ? kSeriesEvidence : 0;
}

// The square root of the cosine of the two sets, so that one shared topic among few suffices.
double topic_overlap(const std::vector<std::string>& a, const std::vector<std::string>& b) {
  const auto both = std::ranges::count_if(
      a, [&](const std::string& topic) { return std::ranges::binary_search(b, topic); });
  if (both == 0) return 0;
  return std::sqrt(static_cast<double>(both) / std::sqrt(static_cast<double>(a.size() * b.size())));
}

template <class Enum>
bool known_to_differ(Enum a, Enum b) {
  return a != b && a != Enum::kUnknown && b != Enum::kUnknown;
}

// Returns true if not even co-purchases justify offering `book` with `anchor`.
bool is_unsuitable(const Profile& book, const Profile& anchor) {
  return book.subjects.audience == Audience::kMature &&
         (anchor.subjects.audience == Audience::kChildren ||
          anchor.subjects.audience == Audience::kYoungAdult);
}

// Maps the cosines from `unrelated_cosine` to 1 linearly to the range from 0 to 1.
double description_overlap(double cosine, double unrelated_cosine) {
  cosine = std::min(cosine, 1.0);  // Rounding can exceed 1.
  return cosine > unrelated_cosine ? (cosine - unrelated_cosine) / (1 - unrelated_cosine) : 0;
}

Evidence content_evidence(const Profile& book, const Profile& anchor, double cosine,
                          double unrelated_cosine) {
  if (languages_differ(book.book, anchor.book)) return {};
  Evidence evidence{.series = series_evidence(book, anchor),
                    .author = author_evidence(book.book, anchor.book)};
  const Audience offered = book.subjects.audience, wanted = anchor.subjects.audience;
  const bool audiences_differ = known_to_differ(offered, wanted);
  // An author may write for several audiences. A page without subjects may be a children's book.
  if ((offered == Audience::kMature && wanted != Audience::kMature) ||
      (offered == Audience::kGeneral && wanted == Audience::kChildren) ||
      (offered == Audience::kChildren && wanted == Audience::kMature)) {
    return {.series = evidence.series};
  }
  if (offered == Audience::kChildren && wanted == Audience::kGeneral) return evidence;
  evidence.text = kTopicsEvidence * topic_overlap(book.subjects.topics, anchor.subjects.topics);
  if (book.book.described && anchor.book.described)
    evidence.text += kDescriptionEvidence * description_overlap(cosine, unrelated_cosine);
  if (audiences_differ || known_to_differ(book.subjects.form, anchor.subjects.form))
    evidence.text *= kMismatchFactor;
  return evidence;
}

// Returns 0 if the similarity was not computed.
double cosine_to(const Candidate& candidate, const Book& anchor) {
  for (const auto& [anchor_id, cosine] : candidate.similarities)
    if (anchor_id == anchor.id) return cosine;
  return 0;
}

const BoughtWith* co_purchase_with(const Candidate& candidate, const Book& anchor) {
  for (const BoughtWith& pair : candidate.bought_with)
    if (pair.anchor_id == anchor.id && pair.buyers > 0) return &pair;
  return nullptr;
}

bool is_later_volume(const SeriesPosition& position) {
  return is_certain(position) && position.entries.front().volumes &&
         position.entries.front().volumes->first > 1;
}

// Returns by how many volumes a single volume follows `anchor` in a series, or nullopt if it does
// not. The result is 0 for the next volume, so that #2 precedes a novella numbered #1.5.
std::optional<double> volumes_after(const SeriesPosition& book, const SeriesPosition& anchor) {
  if (follows(book, anchor)) return 0;
  for (const SeriesEntry& entry : book.entries) {
    if (!entry.volumes || entry.volumes->first != entry.volumes->last) continue;
    for (const SeriesEntry& before : anchor.entries) {
      if (before.name == entry.name && before.volumes &&
          before.volumes->last < entry.volumes->first)
        return entry.volumes->first - before.volumes->last;
    }
  }
  return std::nullopt;
}

struct RelatedBook {
  const Candidate* candidate = nullptr;
  Evidence evidence;
  const BoughtWith* co_purchase = nullptr;
  double score = 0;
  std::optional<double> distance;  // Set for a later volume of the anchor's series.
};

Reason reason_for(const RelatedBook& related, const Book& anchor) {
  const Book& book = related.candidate->book;
  if (related.evidence.series == kNextVolumeEvidence) return author_reason(book, anchor, false);
  if (related.co_purchase) return purchase_reason(anchor, related.co_purchase->buyers, false);
  if (related.evidence.author == kFirstAuthorEvidence) return author_reason(book, anchor, false);
  return similarity_reason(book, anchor, false);
}

std::vector<RelatedBook> related_books(const Book& book, const std::vector<Candidate>& candidates,
                                       double unrelated_cosine) {
  double best_co_purchase = 0;
  for (const Candidate& candidate : candidates) {
    if (const BoughtWith* pair = co_purchase_with(candidate, book))
      best_co_purchase = std::max(best_co_purchase, pair->score);
  }
  const Profile anchor(book);
  const Work work = work_of(book);
  std::vector<RelatedBook> related;
  for (const Candidate& candidate : candidates) {
    if (candidate.available <= 0 || candidate.book.id == book.id) continue;
    const Profile profile(candidate.book);
    const double cosine = cosine_to(candidate, book);
    const Evidence evidence = content_evidence(profile, anchor, cosine, unrelated_cosine);
    const BoughtWith* pair = co_purchase_with(candidate, book);
    if (!pair && evidence.total() < kEvidenceMin) continue;
    if (is_unsuitable(profile, anchor) || overlaps(work, work_of(candidate.book))) continue;
    double score = evidence.total() + kTitleCosineScore * std::max(0.0, cosine);
    const double recent_buyers = candidate.sales.decayed[kMediumTerm];
    score += kSalesScore * recent_buyers / (recent_buyers + kSalesScoreBuyers);
    if (evidence.series == 0 && is_later_volume(profile.position)) score *= kLaterVolumeFactor;
    if (pair)
      score += kCoPurchaseScore * (pair->score > 0 ? 1 + pair->score / best_co_purchase : 1);
    const auto distance =
        evidence.series > 0 ? volumes_after(profile.position, anchor.position) : std::nullopt;
    related.push_back({&candidate, evidence, pair, score / (1 + score), distance});
  }
  return related;
}

// Sorts the later volumes by distance among the positions that they occupy. Each position keeps its
// score.
void order_later_volumes(std::vector<RelatedBook>& related) {
  std::vector<RelatedBook> later;
  for (const RelatedBook& one : related)
    if (one.distance) later.push_back(one);
  std::ranges::stable_sort(later, {}, &RelatedBook::distance);
  auto next = later.begin();
  for (RelatedBook& one : related) {
    if (!one.distance) continue;
    next->score = one.score;
    one = *next++;
  }
}

bool is_related(const Profile& book, const Profile& anchor, double cosine,
                double unrelated_cosine) {
  return !is_unsuitable(book, anchor) &&
         content_evidence(book, anchor, cosine, unrelated_cosine).total() >= kEvidenceMin;
}

}  // namespace

bool languages_differ(const Book& a, const Book& b) {
  return !a.language.empty() && !b.language.empty() && a.language != b.language;
}

bool is_related_by_content(const Candidate& candidate, const Book& anchor,
                           double unrelated_cosine) {
  return is_related(Profile(candidate.book), Profile(anchor), cosine_to(candidate, anchor),
                    unrelated_cosine);
}

std::vector<Suggestion> rank_similar(const Book& book, const std::vector<Candidate>& candidates,
                                     size_t limit, double unrelated_cosine) {
  std::vector<RelatedBook> related = related_books(book, candidates, unrelated_cosine);
  std::ranges::sort(related, [](const RelatedBook& a, const RelatedBook& b) {
    return a.score != b.score ? a.score > b.score : a.candidate->book.id < b.candidate->book.id;
  });
  order_later_volumes(related);
  std::vector<Scored> scored;
  std::optional<size_t> previous_volume;
  for (const RelatedBook& one : related) {
    scored.push_back({&one.candidate->book, one.score});
    if (one.distance) scored.back().after = std::exchange(previous_volume, scored.size() - 1);
  }
  std::vector<size_t> chosen = choose_diverse(scored, limit, {.fill = true});
  std::ranges::sort(chosen);  // Restores score order after the diversity selection.
  std::vector<Suggestion> suggestions;
  for (const size_t index : chosen) {
    const RelatedBook& one = related[index];
    suggestions.push_back({one.candidate->book, one.score, reason_for(one, book)});
  }
  return suggestions;
}

void drop_unrelated(const std::vector<Anchor>& anchors, std::vector<Candidate>& candidates,
                    double unrelated_cosine) {
  std::vector<Profile> profiles;
  profiles.reserve(anchors.size());
  for (const Anchor& anchor : anchors) profiles.emplace_back(anchor.book);
  std::vector<Candidate> kept;
  for (Candidate& candidate : candidates) {
    const Profile profile(candidate.book);
    bool related = false;
    for (const Profile& anchor : profiles) {
      const std::string& id = anchor.book.id;
      const bool by_content =
          is_related(profile, anchor, cosine_to(candidate, anchor.book), unrelated_cosine);
      if (!by_content)
        std::erase_if(candidate.similarities, [&](const auto& pair) { return pair.first == id; });
      if (is_unsuitable(profile, anchor))
        std::erase_if(candidate.bought_with,
                      [&](const auto& pair) { return pair.anchor_id == id; });
      related = related || by_content || co_purchase_with(candidate, anchor.book) != nullptr;
    }
    if (related) kept.push_back(std::move(candidate));
  }
  candidates = std::move(kept);
}

}  // namespace bookstore::suggestions
