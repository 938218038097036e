#include "suggestions/ranking/diversity.h"

#include <algorithm>
#include <cmath>

#include "absl/strings/match.h"
#include "suggestions/ranking/edition.h"
#include "suggestions/ranking/series.h"

namespace bookstore::suggestions {
namespace {

size_t count_shared(const std::vector<std::string>& a, const std::vector<std::string>& b) {
  return static_cast<size_t>(std::count_if(a.begin(), a.end(), [&](const std::string& item) {
    return std::any_of(b.begin(), b.end(), [&](const std::string& other) {
      return absl::EqualsIgnoreCase(item, other);
    });
  }));
}

size_t share_of(size_t limit, double share) {
  return std::max<size_t>(1, static_cast<size_t>(std::ceil(static_cast<double>(limit) * share)));
}

// Returns true if `book` is within the author and series limits and is not an edition of a chosen
// book.
bool within_limits(const Book& book, const std::vector<const Book*>& chosen, size_t author_max,
                   size_t series_max) {
  for (const std::string& author : book.authors) {
    const auto has = [&](const Book* other) {
      return std::find(other->authors.begin(), other->authors.end(), author) !=
             other->authors.end();
    };
    if (static_cast<size_t>(std::count_if(chosen.begin(), chosen.end(), has)) >= author_max) {
      return false;
    }
  }
  const Work work = work_of(book);
  if (std::any_of(chosen.begin(), chosen.end(),
                  [&](const Book* other) { return same_work(work, work_of(*other)); }))
    return false;
  const auto same = [&](const Book* other) { return same_series(book, *other); };
  return static_cast<size_t>(std::count_if(chosen.begin(), chosen.end(), same)) < series_max;
}

}  // namespace

double metadata_similarity(const Book& a, const Book& b) {
  const double authors = count_shared(a.authors, b.authors) > 0 ? 0.5 : 0;
  const size_t both = count_shared(a.subjects, b.subjects);
  const size_t all = a.subjects.size() + b.subjects.size() - both;
  return authors + (all == 0 ? 0 : 0.5 * static_cast<double>(both) / static_cast<double>(all));
}

std::vector<size_t> choose_diverse(const std::vector<Scored>& candidates, size_t limit,
                                   const DiversityConfig& config) {
  const size_t author_max = share_of(limit, config.author_share);
  const size_t series_max = share_of(limit, config.series_share);
  std::vector<double> nearest(candidates.size(), 0);  // Highest similarity to a chosen book.
  std::vector<bool> removed(candidates.size(), false);
  std::vector<size_t> chosen;
  std::vector<const Book*> books;
  while (chosen.size() < limit) {
    size_t best = candidates.size();
    double best_value = 0;
    for (size_t i = 0; i < candidates.size(); ++i) {
      if (removed[i]) continue;
      const double value =
          config.relevance * candidates[i].score - (1 - config.relevance) * nearest[i];
      if (best != candidates.size() && value <= best_value) continue;
      if (!within_limits(*candidates[i].book, books, author_max, series_max)) {
        removed[i] = true;
        continue;
      }
      best = i;
      best_value = value;
    }
    if (best == candidates.size()) break;
    removed[best] = true;
    chosen.push_back(best);
    books.push_back(candidates[best].book);
    for (size_t i = 0; i < candidates.size(); ++i) {
      if (!removed[i]) {
        nearest[i] =
            std::max(nearest[i], metadata_similarity(*candidates[i].book, *candidates[best].book));
      }
    }
  }
  return chosen;
}

}  // namespace bookstore::suggestions
