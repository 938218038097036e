#include "catalogue/search/keyword_search.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <map>

#include "catalogue/store.h"
#include "tests/fakes/postgres/test_database.h"

namespace bookstore::catalogue {
namespace {

using postgres::TestDatabase;
using testing::Contains;
using testing::ElementsAre;
using testing::IsEmpty;
using testing::Not;

class KeywordSearchTest : public testing::Test {
 protected:
  void SetUp() override {
    if (!TestDatabase::available()) GTEST_SKIP() << TestDatabase::kSkipReason;
    run("TRUNCATE catalogue.book, inventory.stock");
    std::vector<Book> books = {
        book("dune", "Dune", "Frank Herbert", "en", "science fiction", "A desert planet."),
        book("whale", "Moby-Dick; or, The Whale", "Herman Melville", "en", "sea",
             "A captain hunts a white whale over the oceans."),
        book("sea", "The Old Man and the Sea", "Ernest Hemingway", "en", "sea",
             "A fisherman fights a marlin."),
        book("anos", "Cien años de soledad", "Gabriel García Márquez", "es", "magical realism",
             "Siete generaciones de una familia en Macondo."),
        book("stranger", "L'Étranger", "Albert Camus", "fr", "existentialism",
             "Un homme tue un Arabe sur une plage."),
        book("cpp", "The C++ Programming Language", "Bjarne Stroustrup", "en", "computing",
             "The creator of the language describes it."),
        book("sahara", "撒哈拉的故事", "三毛", "zh", "travel", "Life in the desert."),
        book("tcp", "TCP/IP Illustrated", "W. Richard Stevens", "en", "computing", "Packets.")};
    books[0].isbn13 = "9780441013593";
    put(books);
  }
  static Book book(const std::string& id, const std::string& title, const std::string& author,
                   const std::string& language, const std::string& subject,
                   const std::string& description) {
    return {id,       std::nullopt, title,       {author},      1950,
            language, {subject},    description, {"EUR", 1000}, 5};
  }
  static void put(const std::vector<Book>& books) {
    Store store(TestDatabase::shared().pool());
    ASSERT_TRUE(store.upsert(books, deadline()).ok());
    const auto refreshed = store.refresh_words(deadline());
    ASSERT_TRUE(refreshed.ok()) << refreshed;
  }
  static void run(const char* sql) {
    const auto done = TestDatabase::shared().pool().query({sql}, {}, deadline());
    ASSERT_TRUE(done.ok()) << done.status();
  }
  static base::Deadline deadline() { return TestDatabase::shared().deadline(); }
  static KeywordSearch::Answer search(const std::string& question, const Filters& filters = {}) {
    const auto answer =
        KeywordSearch(TestDatabase::shared().pool()).search(question, filters, deadline());
    EXPECT_TRUE(answer.ok()) << question << ": " << answer.status();
    return answer.value_or(KeywordSearch::Answer{});
  }
  static std::vector<std::string> found(const std::string& question, const Filters& filters = {}) {
    std::vector<std::string> ids;
    for (const Found& book : search(question, filters).found) ids.push_back(book.id);
    return ids;
  }
};

TEST_F(KeywordSearchTest, IsbnInAnyNotationMatchesOnlyItsBook) {
  for (const char* isbn : {"9780441013593", "978-0-441-01359-3", "0441013597", "0-441-01359-7",
                           "ISBN 978 0441013593"}) {
    const auto answer = search(isbn);
    EXPECT_THAT(answer.named, ElementsAre("dune")) << isbn;
    EXPECT_THAT(answer.found, IsEmpty()) << isbn;
  }
  const auto nobodys = search("9780306406157");
  EXPECT_THAT(nobodys.named, IsEmpty());
  EXPECT_THAT(nobodys.found, IsEmpty()) << "an ISBN must not match fuzzily";
}

TEST_F(KeywordSearchTest, BookIdMatchesExactlyAndAsTerm) {
  const auto answer = search("whale");
  EXPECT_THAT(answer.named, ElementsAre("whale"));
  EXPECT_THAT(found("whale"), ElementsAre("whale"));
}

TEST_F(KeywordSearchTest, IgnoresAccentsCaseAndPunctuation) {
  EXPECT_THAT(found("CIEN ANOS DE SOLEDAD"), Contains("anos"));
  EXPECT_EQ(found("garcia marquez").at(0), "anos");
  EXPECT_EQ(found("l’etranger").at(0), "stranger");
  EXPECT_EQ(found("moby dick").at(0), "whale");
  EXPECT_EQ(found("tcp ip illustrated").at(0), "tcp");
  EXPECT_EQ(found("E\u0301tranger").at(0), "stranger") << "combining accent";
}

TEST_F(KeywordSearchTest, MatchesTermsByStem) {
  EXPECT_EQ(found("hunting whales").at(0), "whale");
  EXPECT_EQ(found("generación", {.language = "es"}).at(0), "anos");
  EXPECT_EQ(found("fishermen fight").at(0), "sea");
}

TEST_F(KeywordSearchTest, StemsInDetectedQueryLanguage) {
  EXPECT_THAT(found("la historia de una familia"), ElementsAre("anos")) << "by the stem of familia";
  EXPECT_THAT(found("l'histoire des plages et de la mer"), ElementsAre("stranger"));
  EXPECT_THAT(found("der und die"), IsEmpty());
}

TEST_F(KeywordSearchTest, ScoreReflectsQueryCoverage) {
  const auto score = [](const std::string& question) { return search(question).found.at(0).score; };
  EXPECT_GE(score("moby dick"), 1);
  EXPECT_GE(score("melville whale"), 1);
  const double half = score("whale submarine");  // No book contains "submarine".
  EXPECT_GT(half, 0.2);
  EXPECT_LT(half, 0.8);
}

TEST_F(KeywordSearchTest, CorrectsMisspelledTerms) {
  EXPECT_EQ(found("Hemmingway").at(0), "sea");
  EXPECT_EQ(found("Strustrup").at(0), "cpp");
  EXPECT_EQ(found("marqez soledat").at(0), "anos");
  EXPECT_THAT(found("xqzvw"), IsEmpty());
}

TEST_F(KeywordSearchTest, NumberMatchesSpelledOutTitle) {
  put({book("big", "Nineteen Eighty-Four", "George Orwell", "en", "dystopia",
            "Somebody watches.")});
  EXPECT_THAT(found("1984"), ElementsAre("big"));
  EXPECT_EQ(search("1984").read_as, "nineteen eighty four");
  EXPECT_EQ(found("orwel 1984").at(0), "big");
  EXPECT_THAT(found("1977"), IsEmpty()) << "matching only 'nineteen' is not enough";
  EXPECT_EQ(search("1977").read_as, "");
}

TEST_F(KeywordSearchTest, LastTermMatchesAsPrefix) {
  EXPECT_THAT(found("her"), ElementsAre("dune", "whale")) << "Herbert and Herman";
  EXPECT_THAT(found("ernest hem"), ElementsAre("sea"));
  EXPECT_EQ(search("ernest hem").read_as, "") << "a prefix match is not a correction";
  EXPECT_THAT(found("hem ernest")[0], "sea") << "the complete term is enough";
  EXPECT_THAT(found("dun"), ElementsAre("dune"));
  EXPECT_EQ(found("gabriel garcía már").at(0), "anos");
  EXPECT_THAT(found("melv", {.language = "fr"}), IsEmpty());
}

TEST_F(KeywordSearchTest, FindsCPlusPlus) {
  EXPECT_EQ(found("C++").at(0), "cpp");
}

TEST_F(KeywordSearchTest, MatchesSubstringsInScriptsWithoutSpaces) {
  put({book("wolf", "狼图腾", "姜戎", "zh", "novel", "Herders and wolves."),
       book("kitchen", "キッチン", "吉本ばなな", "ja", "novel", "Grief and cooking."),
       book("heart", "こころ", "夏目漱石", "ja", "novel", "A student and his teacher."),
       book("snow", "雪", "Orhan Pamuk", "zh", "novel", "A poet in Kars."),
       book("four", "สี่แผ่นดิน", "คึกฤทธิ์ ปราโมช", "th", "novel", "Four reigns.")});
  for (const auto& [question, id] : std::map<std::string, std::string>{{"撒哈拉的故事", "sahara"},
                                                                       {"故事", "sahara"},
                                                                       {"三毛", "sahara"},
                                                                       {"图腾", "wolf"},
                                                                       {"雪", "snow"},
                                                                       {"漱石", "heart"},
                                                                       {"ばなな", "kitchen"},
                                                                       {"แผ่นดิน", "four"}}) {
    const auto ids = found(question);
    ASSERT_FALSE(ids.empty()) << question;
    EXPECT_EQ(ids[0], id) << question;
  }
}

TEST_F(KeywordSearchTest, IgnoresCaseInCyrillicAndGreek) {
  put({book("inspector", "Ревизор", "Николай Гоголь", "ru", "play", "An inspector comes."),
       book("odyssey", "Οδύσσεια", "Όμηρος", "el", "epic", "A man goes home.")});
  for (const char* question : {"ревизор", "РЕВИЗОР", "гоголь"})
    EXPECT_THAT(found(question), ElementsAre("inspector")) << question;
  for (const char* question : {"οδυσσεια", "ΟΔΥΣΣΕΙΑ", "ομηρος", "ΌΜΗΡΟΣ"})
    EXPECT_THAT(found(question), ElementsAre("odyssey")) << question;
}

TEST_F(KeywordSearchTest, MatchesAuthorInAnyOrderAndInitialsFormat) {
  put({book("wild", "A Mountain", "P. D. James", "en", "novel", "Somebody climbs."),
       book("james", "The James Brothers", "Other One", "en", "history", "P and D of them.")});
  for (const char* name : {"P. D. James", "James, P.D.", "pd james", "James PD", "P.D.James"})
    EXPECT_EQ(found(name).at(0), "wild") << name;
}

TEST_F(KeywordSearchTest, RanksExactTitleThenSurnameThenTermMatches) {
  put({book("poems", "North and South", "Elizabeth Bishop", "en", "poetry", "Poems."),
       book("more", "Questions of Travel", "Elizabeth Bishop", "en", "poetry", "More poems."),
       book("word", "The Bishop", "Somebody Else", "en", "novel", "A bishop and another bishop."),
       book("title", "Bishop", "Third One", "en", "novel", "About one.")});
  const auto ids = found("bishop");
  ASSERT_EQ(ids.size(), 4u);
  EXPECT_EQ(ids[0], "title") << "exact title match";
  EXPECT_EQ(ids[3], "word");
  EXPECT_EQ(search("bishop").read_as, "");
}

TEST_F(KeywordSearchTest, CorrectsNamePhoneticallyEvenIfEachTermExists) {
  put({book("mind", "A Mind", "Jon Grey", "en", "science", "Thinking."),
       book("law", "The Partner", "John Grisham", "en", "thriller", "A lawyer runs."),
       book("gray", "Grisham and Gray", "Anna Moss", "en", "travel", "Two villages."),
       book("stars", "Stars", "Geoffrey Moss", "en", "science", "The sky.")});
  const auto answer = search("jon grisham");
  ASSERT_FALSE(answer.found.empty());
  EXPECT_EQ(answer.found[0].id, "law");
  EXPECT_EQ(answer.read_as, "john grisham");
  EXPECT_EQ(found("jeffrey moss").at(0), "stars");
}

TEST_F(KeywordSearchTest, FindsTitleWithOneWrongTerm) {
  const auto answer = search("the old man and the see");
  ASSERT_FALSE(answer.found.empty());
  EXPECT_EQ(answer.found[0].id, "sea");
  EXPECT_EQ(search("The Old Man and the Sae").found.at(0).id, "sea");
}

TEST_F(KeywordSearchTest, GibberishHasNoKnownTermsAndNoResults) {
  for (const char* question : {"asdfgh", "lkjh poiu", "???", "qqq www"}) {
    const auto answer = search(question);
    EXPECT_FALSE(answer.known) << question;
    EXPECT_THAT(answer.found, IsEmpty()) << question;
  }
  EXPECT_TRUE(search("desert asdfgh").known);
}

TEST_F(KeywordSearchTest, TitleMatchRanksAboveDescriptionMatch) {
  EXPECT_EQ(found("sea").at(0), "sea");
  EXPECT_EQ(found("desert").size(), 2u);
  EXPECT_EQ(found("the whale").at(0), "whale");
}

TEST_F(KeywordSearchTest, FiltersApplyToTermAndIsbnMatches) {
  EXPECT_THAT(found("sea", {.subject = "computing"}), IsEmpty());
  EXPECT_THAT(found("desert", {.language = "zh"}), ElementsAre("sahara"));
  EXPECT_THAT(found("desert", {.price_minor_max = 999}), IsEmpty());
  EXPECT_THAT(search("9780441013593", {.language = "fr"}).named, IsEmpty());
  EXPECT_THAT(found("desert", {.in_stock = true}), IsEmpty());
  run("SELECT inventory.import_stock(ARRAY['dune', 'sahara'], ARRAY[1, 0])");
  EXPECT_THAT(found("desert", {.in_stock = true}), ElementsAre("dune"));
}

TEST_F(KeywordSearchTest, FindsNewBookBeforeVocabularyRefresh) {
  Store store(TestDatabase::shared().pool());
  ASSERT_TRUE(store
                  .upsert(std::vector<Book>{book("new", "Zweimal Quux", "Nemo", "de", "x", "y")},
                          deadline())
                  .ok());
  EXPECT_THAT(found("quux"), ElementsAre("new"));
}

TEST_F(KeywordSearchTest, SpecialCharactersAndLongQueriesDoNotFail) {
  for (const char* question : {"'", "\\", "!!! ???", "a & b | !c", "(", "'' OR 1=1", ":*", "\"",
                               "the", "%_", "<->", "a:b:c", "\xF0\x9F\x98\x80", "0", "--"}) {
    search(question);
  }
  std::string many;
  for (int i = 0; i < 66; ++i) many += "w" + std::to_string(i) + " ";
  search(many.substr(0, kQuestionCharactersMax));
}

}  // namespace
}  // namespace bookstore::catalogue
