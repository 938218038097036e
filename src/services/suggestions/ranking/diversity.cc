#include "suggestions/ranking/diversity.h"

#include <algorithm>
#include <cmath>

#include "absl/strings/match.h"
#include "suggestions/ranking/overlap.h"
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

struct ParsedBook {
  const Book* book = nullptr;
  Work work;
};

// Returns true if the book is within the author and series limits and is not the same work as a
// chosen book.
bool within_limits(const ParsedBook& next, const std::vector<const ParsedBook*>& chosen,
                   size_t author_max, size_t series_max) {
  for (const std::string& author : next.book->authors) {
    const auto has = [&](const ParsedBook* other) { return has_author(*other->book, author); };
    if (static_cast<size_t>(std::ranges::count_if(chosen, has)) >= author_max &&
        !is_placeholder_author(author)) {
      return false;
    }
  }
  size_t in_series = 0;
  for (const ParsedBook* other : chosen) {
    if (overlaps(next.work, other->work)) return false;
    if (same_series(next.work.position, other->work.position,
                    share_author(*next.book, *other->book)))
      ++in_series;
  }
  return in_series < series_max;
}

}  // namespace

double metadata_similarity(const Book& a, const Book& b) {
  const double authors = count_shared(a.authors, b.authors) > 0 ? 0.5 : 0;
  const size_t both = count_shared(a.subjects, b.subjects);
  const size_t all = a.subjects.size() + b.subjects.size() - both;
  return authors + (all == 0 ? 0 : 0.5 * static_cast<double>(both) / static_cast<double>(all));
}

std::vector<size_t> choose_diverse(const std::vector<Scored>& candidates, size_t limit,
                                   const DiversityConfig& config,
                                   const std::function<bool(const Book&)>& is_allowed) {
  const size_t author_max = share_of(limit, config.author_share);
  const size_t series_max = share_of(limit, config.series_share);
  std::vector<double> nearest(candidates.size(), 0);  // Highest similarity to a chosen book.
  std::vector<bool> removed(candidates.size(), false);
  std::vector<size_t> chosen;
  std::vector<ParsedBook> parsed(candidates.size());  // Filled on first use.
  std::vector<const ParsedBook*> books;
  while (chosen.size() < limit) {
    size_t best = candidates.size();
    double best_value = 0;
    for (size_t i = 0; i < candidates.size(); ++i) {
      if (removed[i] || (candidates[i].after && !removed[*candidates[i].after])) continue;
      const double value =
          config.relevance * candidates[i].score - (1 - config.relevance) * nearest[i];
      if (best != candidates.size() && value <= best_value) continue;
      if (!parsed[i].book) parsed[i] = {candidates[i].book, work_of(*candidates[i].book)};
      if (!within_limits(parsed[i], books, author_max, series_max)) {
        removed[i] = true;
        continue;
      }
      best = i;
      best_value = value;
    }
    if (best == candidates.size()) break;
    removed[best] = true;
    if (is_allowed && !is_allowed(*candidates[best].book)) continue;
    chosen.push_back(best);
    books.push_back(&parsed[best]);
    for (size_t i = 0; i < candidates.size(); ++i) {
      if (!removed[i]) {
        nearest[i] =
            std::max(nearest[i], metadata_similarity(*candidates[i].book, *candidates[best].book));
      }
    }
  }
  for (size_t i = 0; config.fill && i < candidates.size() && chosen.size() < limit; ++i) {
    if (std::ranges::count(chosen, i) > 0 || !within_limits(parsed[i], books, limit, limit) ||
        (is_allowed && !is_allowed(*candidates[i].book)))
      continue;
    chosen.push_back(i);
    books.push_back(&parsed[i]);
  }
  return chosen;
}

}  // namespace bookstore::suggestions
