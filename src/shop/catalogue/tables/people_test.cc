#include "catalogue/tables/people.h"

#include <gtest/gtest.h>

#include "catalogue/tables/test_tables.h"

namespace bookstore::catalogue::tables {
namespace {

std::string people_in(std::string_view cell, NameStyle style = NameStyle::kUnknown) {
  std::string text;
  for (const Person& person : read_people(cell, style))
    text +=
        (text.empty() ? "" : "|") + person.name + (person.role.empty() ? "" : "=" + person.role);
  return text;
}

TEST(People, CommonNotationsYieldNamesWithGivenNameFirst) {
  const std::pair<const char*, const char*> cases[] = {
      {"Mann, Thomas; Plato", "Thomas Mann|Plato"},
      {"García Márquez, Gabriel", "Gabriel García Márquez"},
      {"Le Guin, Ursula K.", "Ursula K. Le Guin"},
      {"Saint Exupéry, Antoine de", "Antoine de Saint Exupéry"},
      {"Tolkien, J.R.R.", "J.R.R. Tolkien"},
      {"Ward, J.R.", "J.R. Ward"},
      {"McBain, Ed", "Ed McBain"},
      {"Sammy Davis, Jr.", "Sammy Davis, Jr."},
      {"King, Martin Luther, Jr., 1929-1968", "Martin Luther King, Jr."},
      {"Neil Gaiman, Terry Pratchett", "Neil Gaiman|Terry Pratchett"},
      {"Ada Reed, Tom Hale, and Una Bell", "Ada Reed|Tom Hale|Una Bell"},
      {"Reed, Ada, Hale, Tom", "Ada Reed|Tom Hale"},
      {"Goscinny, René / Uderzo, Albert", "René Goscinny|Albert Uderzo"},
      {"Mann, Erika und Mann, Klaus", "Erika Mann|Klaus Mann"},
      {"Ovid/Ada Reed", "Ovid|Ada Reed"},
      {"['Ada Reed', \"Tom O'Hale\"]", "Ada Reed|Tom O'Hale"},
      {"Science and Technology", "Science and Technology"},
      {"Reed, Hale & Co.;", "Reed, Hale & Co."},
      {"Office of Roads and Inland Waters; Hale, Tom",
       "Office of Roads and Inland Waters|Tom Hale"},
      {"Ada Reed et al.", "Ada Reed"}};
  for (const auto& [cell, expected] : cases) EXPECT_EQ(people_in(cell), expected);
}

TEST(People, RoleIsSeparatedFromName) {
  EXPECT_EQ(people_in("Ada Reed (Goodreads Author), Tom Hale (Editor, Translator)"),
            "Ada Reed=author|Tom Hale=editor");
  EXPECT_EQ(people_in("Hale, Tom (Hrsg.); illustrated by Una Bell; Reed, Ada, translator"),
            "Tom Hale=editor|Una Bell=illustrator|Ada Reed=translator");
  EXPECT_EQ(people_in("Museum (Tartu)"), "Museum (Tartu)");
}

TEST(People, OtherRowsDecideAmbiguousComma) {
  const auto last_authors = [](const std::string& rows) {
    return row_of(read_table("id,author\n" + rows).records.back()).book.authors;
  };
  EXPECT_EQ(last_authors("a,\"Ada Reed, Tom Hale\"\nb,\"Ovid, Una Bell\"\n"),
            (Fields{"Ovid", "Una Bell"}));
  EXPECT_EQ(last_authors("a,Ada Reed\nb,\"Poe, Edgar Allan\"\n"), Fields{"Edgar Allan Poe"});
  EXPECT_EQ(last_authors("a,\"Reed, Ada\"\nb,\"Hale, Tom\"\nc,\"Vargas Llosa, Jorge Mario\"\n"),
            Fields{"Jorge Mario Vargas Llosa"});
}

}  // namespace
}  // namespace bookstore::catalogue::tables
