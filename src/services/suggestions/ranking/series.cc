#include "suggestions/ranking/series.h"

#include <algorithm>
#include <cmath>

#include "absl/strings/ascii.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"

namespace bookstore::suggestions {
namespace {

using Tokens = std::vector<absl::string_view>;

}  // namespace

SeriesPosition parse_series(const std::string& title) {
  const std::string lower = absl::AsciiStrToLower(title);
  SeriesPosition position;
  const Tokens words = absl::StrSplit(lower, absl::ByAnyChar(" ,:"), absl::SkipEmpty());
  if (words.size() >= 3) position.title_prefix = absl::StrJoin({words[0], words[1]}, " ");
  position.entries = catalogue::series_in_title(title);
  return position;
}

SeriesPosition series_position(const Book& book) {
  SeriesPosition position = parse_series(book.title);
  if (book.series.empty()) return position;
  SeriesEntry stated = catalogue::series_of_fields(book.series, book.volume);
  for (const SeriesEntry& entry : position.entries)
    if (!stated.volumes && entry.name == stated.name) stated.volumes = entry.volumes;
  std::erase_if(position.entries, [&](const SeriesEntry& entry) {
    return !entry.bracketed || entry.name == stated.name;
  });
  position.entries.insert(position.entries.begin(), std::move(stated));
  return position;
}

std::string series_of(const std::string& title) {
  const SeriesPosition position = parse_series(title);
  return position.entries.empty() ? "" : position.entries.front().name;
}

bool follows(const SeriesPosition& book, const SeriesPosition& other) {
  for (const SeriesEntry& entry : book.entries) {
    if (!entry.volumes || entry.volumes->first != entry.volumes->last) continue;
    for (const SeriesEntry& before : other.entries) {
      if (before.volumes && entry.volumes->first == std::floor(before.volumes->last) + 1 &&
          before.name == entry.name) {
        return true;
      }
    }
  }
  return false;
}

bool is_next_volume(const Book& book, const Book& other) {
  return share_author(book, other) && follows(series_position(book), series_position(other));
}

bool same_series(const SeriesPosition& a, const SeriesPosition& b, bool author_shared) {
  for (const SeriesEntry& entry : a.entries) {
    if (std::ranges::find(b.entries, entry.name, &SeriesEntry::name) != b.entries.end())
      return true;
  }
  return author_shared && !a.title_prefix.empty() && a.title_prefix == b.title_prefix;
}

bool same_series(const Book& a, const Book& b) {
  return same_series(series_position(a), series_position(b), share_author(a, b));
}

bool same_name(std::string_view a, std::string_view b) {
  while (!a.empty() && !b.empty() && a.front() == b.front()) {
    const bool after_initial = a.front() == '.';
    for (std::string_view* name : {&a, &b}) {
      name->remove_prefix(1);
      while (after_initial && name->starts_with(' ')) name->remove_prefix(1);
    }
  }
  return a.empty() && b.empty();
}

bool has_author(const Book& book, std::string_view author) {
  return std::ranges::any_of(book.authors,
                             [&](const std::string& name) { return same_name(name, author); });
}

bool share_author(const Book& a, const Book& b) {
  return std::ranges::any_of(a.authors, [&](const std::string& author) {
    return has_author(b, author) && !is_placeholder_author(author);
  });
}

}  // namespace bookstore::suggestions
