#include "catalogue/search/browse_request.h"

#include <gtest/gtest.h>
#include <rapidcheck.h>
#include <rapidcheck/gtest.h>

namespace bookstore::catalogue {
namespace {

using Parameters = std::vector<std::pair<std::string, std::string>>;

std::string bad_name(const Parameters& parameters) {
  const auto read = read_browse_request(parameters);
  const auto* bad = std::get_if<BadParameter>(&read);
  return bad == nullptr ? "" : bad->name;
}

std::string as_is(std::string_view text) {
  return std::string(text);
}

TEST(BrowseRequest, DefaultsToFirstPageOfAllBooks) {
  const auto read = read_browse_request({});
  const auto& request = std::get<BrowseRequest>(read);
  EXPECT_EQ(request.query, "");
  EXPECT_EQ(request.limit, kPageSizeDefault);
  EXPECT_FALSE(request.filters.any());
}

TEST(BrowseRequest, ParsesEveryParameter) {
  const auto read = read_browse_request(Parameters{{"q", "  dune "},
                                                   {"mode", "keyword"},
                                                   {"language", "en"},
                                                   {"subject", "science fiction"},
                                                   {"author", "King, Stephen"},
                                                   {"max_price", "1999"},
                                                   {"in_stock", "true"},
                                                   {"sort", "newest"},
                                                   {"limit", "7"},
                                                   {"cursor", "abc"},
                                                   {"utm_source", "mail"}});
  const auto& request = std::get<BrowseRequest>(read);
  EXPECT_EQ(request.query, "dune");
  EXPECT_EQ(request.mode, SearchMode::kKeyword);
  EXPECT_EQ(request.filters, (Filters{"en", "science fiction", 1999, true, "King, Stephen"}));
  EXPECT_EQ(request.limit, 7u);
  EXPECT_EQ(request.cursor, "abc");
  EXPECT_EQ(browse_parameters(request, as_is),
            "q=dune&mode=keyword&language=en&subject=science fiction&author=King, Stephen"
            "&max_price=1999&in_stock=true&sort=-year&limit=7");
}

TEST(BrowseRequest, ErrorNamesInvalidParameter) {
  const Parameters invalid = {{"q", ""},
                              {"q", "   "},
                              {"q", "a\x01"},
                              {"q", "\xff"},
                              {"mode", "fuzzy"},
                              {"mode", ""},
                              {"language", "klingon"},
                              {"language", ""},
                              {"subject", ""},
                              {"subject", std::string(201, 'a')},
                              {"max_price", "-1"},
                              {"max_price", "9.99"},
                              {"max_price", "100000001"},
                              {"in_stock", "yes"},
                              {"in_stock", ""},
                              {"limit", "0"},
                              {"limit", "101"},
                              {"limit", "5 5"},
                              {"author", " "},
                              {"author", std::string(201, 'a')},
                              {"sort", "cheapest"},
                              {"sort", ""},
                              {"page", "0"},
                              {"page", "-1"},
                              {"page", "two"},
                              {"page", "1000001"},
                              {"cursor", ""},
                              {"cursor", std::string(65, 'a')},
                              {"cursor", std::string(1, '\0')}};
  for (const auto& parameter : invalid)
    EXPECT_EQ(bad_name({parameter}), parameter.first) << parameter.second;
  for (const char* name : {"q", "mode", "limit"})
    EXPECT_EQ(bad_name({{name, "keyword"}, {name, "keyword"}}), std::string(name));
}

TEST(BrowseRequest, NormalizesPastedText) {
  const auto read = read_browse_request(Parameters{{"q", "\u200bthe\u00a0 sea \n"},
                                                   {"language", "English"},
                                                   {"author", " Le\u00a0Guin"},
                                                   {"limit", " \uff15"}});
  const auto& request = std::get<BrowseRequest>(read);
  EXPECT_EQ(request.query, "the sea");
  EXPECT_EQ(request.filters.language, "en");
  EXPECT_EQ(request.filters.author, "Le Guin");
  EXPECT_EQ(request.limit, 5u);
}

TEST(BrowseRequest, PageAndCursorAreMutuallyExclusive) {
  EXPECT_EQ(std::get<BrowseRequest>(read_browse_request(Parameters{{"page", "3"}})).page, 3u);
  EXPECT_EQ(bad_name({{"page", "3"}, {"cursor", "b1"}}), "page");
}

TEST(BrowseRequest, LongQueryIsCutBetweenCharacters) {
  std::string query;
  for (int i = 0; i < 200; ++i) query += "\u96ea";
  const auto read = read_browse_request(Parameters{{"q", query + "\u96ea and more"}});
  EXPECT_EQ(std::get<BrowseRequest>(read).query, query);
}

RC_GTEST_PROP(BrowseRequest, ArbitraryValueYieldsValidRequestOrNamedError,
              (const std::string& value)) {
  const auto name =
      *rc::gen::element<std::string>("q", "mode", "language", "subject", "max_price", "in_stock",
                                     "limit", "cursor", "other", "author", "page", "sort");
  const auto read = read_browse_request(Parameters{{name, value}});
  if (const auto* bad = std::get_if<BadParameter>(&read)) {
    RC_ASSERT(bad->name == name);
    RC_ASSERT(!bad->reason.empty());
    return;
  }
  const auto& request = std::get<BrowseRequest>(read);
  RC_ASSERT(request.limit >= 1u && request.limit <= kPageSizeMax);
  RC_ASSERT(request.query.size() <= 4 * kQueryCharactersMax);
}

TEST(BrowseRequest, TradeFiltersAreParsedAndFormatted) {
  const auto read = read_browse_request(Parameters{{"publisher", "Kestrel"},
                                                   {"series", "Charts"},
                                                   {"binding", "board_book"},
                                                   {"condition", "used"},
                                                   {"supplier_availability", "forthcoming"}});
  EXPECT_EQ(browse_parameters(std::get<BrowseRequest>(read), as_is),
            "publisher=Kestrel&series=Charts&binding=board_book&condition=used"
            "&supplier_availability=forthcoming&limit=20");
  for (const char* value : {"", "scroll"}) EXPECT_EQ(bad_name({{"binding", value}}), "binding");
}

}  // namespace
}  // namespace bookstore::catalogue
