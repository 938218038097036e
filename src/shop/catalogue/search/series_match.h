#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "catalogue/search/text_match.h"

// Recognises queries that name a series or one of its volumes, for KeywordSearch (docs/adr/0085).
// All texts are results of the SQL function catalogue.fold(): lowercase, without accents, with
// punctuation. All functions are pure.
namespace bookstore::catalogue {

struct SeriesCandidate {
  std::string id;
  std::string title;
  std::string authors = {};  // All names in one text.
  std::string series = {};   // If empty, the series is read from the title.
  std::string volume = {};
  bool has_subtitle = false;
};

// Returns tsquery expressions for the books that may belong to the series that `terms` name, or
// nothing if they cannot name one. The first also requires the volume number, so that a limit on
// each lookup cannot exclude that volume from a long series.
std::vector<std::string> plan_series_lookups(std::span<const QueryTerm> terms);

// Returns the ids of the books that must lead the results, or nothing if `query` names no series or
// volume among `candidates`. `terms` provide the stems and spelling corrections of its words.
//
// Books whose whole title is the query come first. A query with a number ("dune 3", "dune book
// III", "third dune novel") then returns that volume and the sets that contain it. The other books
// of the series follow: volumes by number, interludes ("#2.5"), sets, and books without a number.
// Ties keep the order of `candidates`, which should also hold the best keyword matches: they show
// whether the query is rather a title ("second foundation") or an author's name ("king").
std::vector<std::string> rank_series(std::string_view query, std::span<const QueryTerm> terms,
                                     std::span<const SeriesCandidate> candidates);

// Many people call a series by the title of its first volume. If `query` is such a title among
// `candidates` and a number, returns the terms of the same query with the real name: "game of
// thrones 2" becomes "a song of ice and fire book 2". Otherwise returns nothing.
std::vector<QueryTerm> rename_by_first_volume(std::string_view query,
                                              std::span<const QueryTerm> terms,
                                              std::span<const SeriesCandidate> candidates);

}  // namespace bookstore::catalogue
