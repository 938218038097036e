#include "catalogue/work.h"

#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>

#include <algorithm>

namespace bookstore::catalogue {
namespace {

// Names the books a, b, c and so on. Returns their work ids, with "-" for an only offer.
std::string works_of(std::vector<Book> books) {
  char id = 'a';
  for (Book& book : books) {
    book.id = std::string(1, id++);
    if (book.authors.empty()) book.authors = {"Mara J. Lind"};
  }
  std::string text;
  for (const std::string& work : group_works(books)) text += work.empty() ? "-" : work;
  return text;
}

TEST(Work, EditionsShareWork) {
  for (const char* title :
       {"Tides", "The Tides: A Novel", "TIDES (Deluxe Hardcover)", "Tides (Sea, #2)",
        "Tides; or, The Return", "The Annotated Tides", "Tides, The", "Tides. Roman",
        "Tides, Ninth Edition", "Tides (Penguin Classics)", "Tides: A Short History"})
    EXPECT_EQ(works_of({{.title = "Tides", .authors = {"Lind, M."}}, {.title = title}}), "aa")
        << title;
}

TEST(Work, SequelsSetsAndOtherAuthorsStayApart) {
  for (const char* title :
       {"Tides 2", "Tides (Workbook)", "Tides (Zweiter Teil)", "Tides: A Guided Journal",
        "Tides: Dog Days", "Tides (Sea, #1-3)", "The Essential Tides", "Tides: Volume 2"})
    EXPECT_EQ(works_of({{.title = "Tides"}, {.title = title}}), "--") << title;
  EXPECT_EQ(works_of({{.title = "Learn C"}, {.title = "Learn C++"}, {.title = "Learn C#"}}), "---");
  EXPECT_EQ(works_of({{.title = "Poems"}, {.title = "Poems", .authors = {"Ivo Lind"}}}), "--");
  const Book anonymous{.title = "Poems", .authors = {"Various"}};
  EXPECT_EQ(works_of({anonymous, anonymous}), "--");
}

TEST(Work, BareTitleDoesNotLinkDifferentBooks) {
  EXPECT_EQ(works_of({{.title = "Knots"},
                      {.title = "Knots: A Primer"},
                      {.title = "Knots", .subtitle = "A Workbook"}}),
            "---");
  EXPECT_EQ(works_of({{.title = "Charts"},
                      {.title = "Charts", .series = "Sea", .volume = "1"},
                      {.title = "Charts", .series = "Sea", .volume = "2"}}),
            "aa-");
}

TEST(Work, IsbnAndOtherTitlesLinkTransitively) {
  EXPECT_EQ(works_of({{.isbn13 = "9780306406157", .title = "Signed copy"},
                      {.isbn13 = "9780306406157", .title = "Northern Lights"},
                      {.title = "The Compass", .other_titles = {"Northern Lights"}}}),
            "aaa");
}

RC_GTEST_PROP(Work, GroupsDoNotDependOnOrder, ()) {
  const auto title = rc::gen::element<std::string>(
      "Ebb", "Ebb: A Tale", "Ebb: Two", "Ebb (Sea, #1)", "Ebb (Sea, #2)", "Flow", "(", ":", "\xff");
  std::vector<Book> books;
  for (int i = *rc::gen::inRange(0, 8); i > 0; --i)
    books.push_back({.id = std::to_string(i),
                     .title = *title,
                     .authors = {"Mara Lind"},
                     .other_titles = {*title}});
  std::vector<std::string> works = group_works(books);
  std::ranges::reverse(books);
  std::ranges::reverse(works);
  RC_ASSERT(group_works(books) == works);
}

}  // namespace
}  // namespace bookstore::catalogue
