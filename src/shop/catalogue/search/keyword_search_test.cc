#include "catalogue/search/keyword_search.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <map>

#include "catalogue/store.h"
#include "tests/fakes/postgres/test_database.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::catalogue {
namespace {

using postgres::TestDatabase;
using testing::Contains;
using testing::ElementsAre;
using testing::IsEmpty;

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
    ASSERT_OK(store.upsert(books, deadline()));
    const auto refreshed = store.refresh_vocabulary(deadline());
    ASSERT_OK(refreshed);
  }
  static void run(const char* sql) {
    const auto done = TestDatabase::shared().pool().query({sql}, {}, deadline());
    ASSERT_OK(done);
  }
  static base::Deadline deadline() { return TestDatabase::shared().deadline(); }
  static KeywordSearch::Result search(const std::string& query, const Filters& filters = {}) {
    const auto result =
        KeywordSearch(TestDatabase::shared().pool()).search(query, filters, deadline());
    EXPECT_TRUE(result.ok()) << query << ": " << result.status();
    return result.value_or(KeywordSearch::Result{});
  }
  static std::vector<std::string> search_ids(const std::string& query,
                                             const Filters& filters = {}) {
    std::vector<std::string> ids;
    for (const ScoredBook& book : search(query, filters).matches) ids.push_back(book.id);
    return ids;
  }
  // Returns the books that are not merely related, in the order of a keyword search.
  static std::vector<std::string> matching_ids(const std::string& query) {
    const KeywordSearch::Result result = search(query);
    const SearchLists lists{.exact_matches = result.exact_matches, .keyword = result.matches};
    std::vector<std::string> ids = rank_results(SearchMode::kKeyword, lists);
    std::erase_if(ids, [&](const auto& id) { return match_of(lists, id) == Match::kRelated; });
    return ids;
  }
};

TEST_F(KeywordSearchTest, RefreshedVocabularyDoesNotWaitForAutovacuum) {
  put({book("new", "Zymurgy for Quokkas", "Xenia Oort", "en", "brewing", "Yeast.")});
  const auto state = TestDatabase::shared().pool().query({R"(
    SELECT (SELECT count(*) FROM catalogue.word) - reltuples::bigint AS words_without_statistics,
      gin_clean_pending_list('catalogue.word_by_trigram') AS pending_pages
    FROM pg_class WHERE oid = 'catalogue.word'::regclass)"},
                                                         {}, deadline());
  ASSERT_OK(state);
  EXPECT_EQ(state->row_or_die().int64("words_without_statistics"), 0);
  EXPECT_EQ(state->row_or_die().int64("pending_pages"), 0);
}

TEST_F(KeywordSearchTest, EveryPhraseMustOccurAsWholeWordsInOneField) {
  const std::string phrases = R"("white whale" "moby dick" "melville" "the" "the" "!" )";
  EXPECT_THAT(search_ids(phrases + R"("the oceans")"), ElementsAre("whale"));
  EXPECT_TRUE(search(phrases + R"("the oceans")").by_phrase);
  for (const char* absent : {R"("the ocean")", R"("whale herman")", R"("an")"})
    EXPECT_FALSE(search(phrases + absent).by_phrase) << absent;
  EXPECT_THAT(search_ids(R"("哈拉的" "desert")"), ElementsAre("sahara"));
  EXPECT_THAT(quoted_phrases(R"("a""b""a")"), ElementsAre("a", "b"));
}

TEST_F(KeywordSearchTest, PhraseWithoutAResultFallsBackToItsWordsAndSaysSo) {
  EXPECT_THAT(matching_ids(R"("whale herman")"), ElementsAre("whale"));
  EXPECT_EQ(search(R"("whale herman")").corrected_query, "whale herman");
  EXPECT_EQ(search("“moby dyck”").corrected_query, "moby dick");
  EXPECT_EQ(search(R"("moby dick")").corrected_query, "");
}

TEST_F(KeywordSearchTest, TitleOrAuthorMatchesBesideAQualifier) {
  put({book("chance", "Reading", "Ann Moss", "en", "essays", "A book on Dune and on Camus.")});
  for (const std::string qualifier : {"book", "Novel", "(paperback)", "audiobook", "Bücher"}) {
    EXPECT_EQ(matching_ids("dune " + qualifier).at(0), "dune") << qualifier;
    EXPECT_EQ(matching_ids(qualifier + " by camus").at(0), "stranger") << qualifier;
    EXPECT_THAT(matching_ids("ernest hemingway " + qualifier), ElementsAre("sea")) << qualifier;
    EXPECT_THAT(matching_ids("ernest shackleton " + qualifier), IsEmpty()) << qualifier;
  }
}

TEST_F(KeywordSearchTest, QualifierThatIsPartOfATitleIsRequired) {
  put({book("kipling", "The Jungle Book", "Rudyard Kipling", "en", "tales", ""),
       book("sinclair", "The Jungle", "Upton Sinclair", "en", "labour", "")});
  EXPECT_THAT(matching_ids("the jungle book"), ElementsAre("kipling"));
  EXPECT_THAT(matching_ids("the jungle paperback"), ElementsAre("sinclair", "kipling"));
}

TEST_F(KeywordSearchTest, QualifierIsNotCorrectedIfTheOtherWordsMatch) {
  put({book("brook", "The Silver Brook", "Uma Roy", "en", "tales", ""),
       book("spoon", "The Silver Spoon", "Lev Orn", "en", "cooking", "")});
  EXPECT_EQ(search("silver book").corrected_query, "");
  EXPECT_EQ(matching_ids("silver book").size(), 2u);
}

TEST_F(KeywordSearchTest, OffersWithTheNamedBindingComeFirst) {
  std::vector<Book> books = {book("a-soft", "Tides", "Ida Falk", "en", "nature", ""),
                             book("b-hard", "Tides", "Ida Falk", "en", "nature", "")};
  books[0].binding = Binding::kPaperback;
  books[1].binding = Binding::kHardcover;
  put(books);
  EXPECT_THAT(matching_ids("tides hardback"), ElementsAre("b-hard", "a-soft"));
  EXPECT_THAT(matching_ids("falk paperback"), ElementsAre("a-soft", "b-hard"));
}

TEST_F(KeywordSearchTest, WholeTitleMatchesIfItIsMostOfTheQuery) {
  put({book("winter", "Winter Harbour Lights: A Memoir", "Uma Roy", "en", "memoir", ""),
       book("secret", "The Secret", "Lev Orn", "en", "advice", "")});
  EXPECT_THAT(matching_ids("winter harbour lights desert"), ElementsAre("winter"));
  EXPECT_THAT(matching_ids("the secret desert"), IsEmpty());
  put({book("sequel", "Winter Harbour Lights in the Desert", "Uma Roy", "en", "memoir", "")});
  EXPECT_THAT(matching_ids("winter harbour lights desert"), ElementsAre("sequel"));
}

TEST_F(KeywordSearchTest, TitleOfStopWordsPrecedesTheAuthorsOtherBooks) {
  std::vector<Book> books = {book("z", "It", "Uma Roy", "en", "horror", "")};
  for (size_t i = 0; i < 2 * kListDepth; ++i)
    books.push_back(book("other-" + std::to_string(i), "Ebb", "Uma Roy", "en", "horror", ""));
  put(books);
  EXPECT_EQ(matching_ids("it by uma roy").at(0), "z");
}

TEST_F(KeywordSearchTest, StopWordsDoNotCountTowardsTheLimitOnTerms) {
  EXPECT_THAT(matching_ids("it is about a very few of those who were there with him when he was "
                           "after a marlin"),
              ElementsAre("sea"));
}

TEST_F(KeywordSearchTest, CorrectionIsAWordOfTheBookAndNotItsStem) {
  put({book("lamp", "Keeper", "Charles Dickens", "en", "tales", "A terrible lighthouse.")});
  EXPECT_EQ(search("lighthuse").corrected_query, "lighthouse");
  EXPECT_EQ(search("teribl keeper").corrected_query, "terrible keeper");
}

TEST_F(KeywordSearchTest, UncertainCorrectionOfALoneTermIsNoMatch) {
  put({book("lamp", "Keeper", "Uma Jackson", "en", "tales", "They build a tower.")});
  EXPECT_THAT(search_ids("bujold"), IsEmpty());
  EXPECT_THAT(search_ids("jameson"), ElementsAre("lamp"));
  EXPECT_THAT(matching_ids("jameson"), IsEmpty());
  EXPECT_EQ(search("jameson").corrected_query, "jackson");
  EXPECT_THAT(matching_ids("uma jameson"), ElementsAre("lamp"));
  EXPECT_THAT(matching_ids("jakson"), ElementsAre("lamp"));
}

TEST_F(KeywordSearchTest, LoneTermIsComparedWithTheWordAndNotWithItsStem) {
  put({book("lamp", "Keeper", "Uma Roy", "en", "tales", "A marriage among dragons.")});
  for (const auto& [typed, word] : {std::pair{"marrige", "marriage"}, {"dragns", "dragons"}}) {
    EXPECT_THAT(matching_ids(typed), ElementsAre("lamp"));
    EXPECT_EQ(search(typed).corrected_query, word);
  }
}

TEST_F(KeywordSearchTest, OnlyTheShownCorrectionHasMatches) {
  put({book("hobbit", "The Hobbit", "Uma Roy", "en", "tales", ""),
       book("habit", "A Good Habit", "Lev Orn", "en", "advice", "")});
  EXPECT_EQ(search("the hobit").corrected_query, "the hobbit");
  EXPECT_THAT(matching_ids("the hobit"), ElementsAre("hobbit"));
  EXPECT_THAT(search_ids("the hobit"), Contains("habit"));
}

TEST_F(KeywordSearchTest, NumberIsSpelledOutBesideKnownTerms) {
  put({book("years", "One Hundred Years of Rain", "Uma Roy", "en", "tales", "")});
  EXPECT_THAT(matching_ids("100 years of rain"), ElementsAre("years"));
  EXPECT_EQ(search("100 years of rain").corrected_query, "one hundred years of rain");
}

TEST_F(KeywordSearchTest, IsbnInAnyNotationMatchesOnlyItsBook) {
  for (const char* isbn : {"9780441013593", "978-0-441-01359-3", "0441013597", "0-441-01359-7",
                           "ISBN 978 0441013593"}) {
    const auto result = search(isbn);
    EXPECT_THAT(result.exact_matches, ElementsAre("dune")) << isbn;
    EXPECT_THAT(result.matches, IsEmpty()) << isbn;
  }
  const auto unknown_isbn = search("9780306406157");
  EXPECT_THAT(unknown_isbn.exact_matches, IsEmpty());
  EXPECT_THAT(unknown_isbn.matches, IsEmpty()) << "an ISBN must not match fuzzily";
}

TEST_F(KeywordSearchTest, BookIdMatchesExactlyAndAsTerm) {
  const auto result = search("whale");
  EXPECT_THAT(result.exact_matches, ElementsAre("whale"));
  EXPECT_THAT(search_ids("whale"), ElementsAre("whale"));
}

TEST_F(KeywordSearchTest, IgnoresAccentsCaseAndPunctuation) {
  EXPECT_THAT(search_ids("CIEN ANOS DE SOLEDAD"), Contains("anos"));
  EXPECT_EQ(search_ids("garcia marquez").at(0), "anos");
  EXPECT_EQ(search_ids("l’etranger").at(0), "stranger");
  EXPECT_EQ(search_ids("moby dick").at(0), "whale");
  EXPECT_EQ(search_ids("tcp ip illustrated").at(0), "tcp");
  EXPECT_EQ(search_ids("E\u0301tranger").at(0), "stranger") << "combining accent";
}

TEST_F(KeywordSearchTest, MatchesTermsByStem) {
  EXPECT_EQ(search_ids("hunting whales").at(0), "whale");
  EXPECT_EQ(search_ids("generación", {.language = "es"}).at(0), "anos");
  EXPECT_EQ(search_ids("fishermen fight").at(0), "sea");
}

TEST_F(KeywordSearchTest, StemsInDetectedQueryLanguage) {
  EXPECT_THAT(search_ids("la historia de una familia"), ElementsAre("anos"))
      << "by the stem of familia";
  EXPECT_THAT(search_ids("l'histoire des plages et de la mer"), ElementsAre("stranger"));
  EXPECT_THAT(search_ids("der und die"), IsEmpty());
}

TEST_F(KeywordSearchTest, ScoreReflectsQueryCoverage) {
  const auto score = [](const std::string& query) { return search(query).matches.at(0).score; };
  EXPECT_GE(score("moby dick"), 1);
  EXPECT_GE(score("melville whale"), 1);
  const double half = score("whale submarine");  // No book contains "submarine".
  EXPECT_GT(half, 0.2);
  EXPECT_LT(half, 0.8);
}

TEST_F(KeywordSearchTest, CorrectsMisspelledTerms) {
  EXPECT_EQ(search_ids("Hemmingway").at(0), "sea");
  EXPECT_EQ(search_ids("Strustrup").at(0), "cpp");
  EXPECT_EQ(search_ids("marqez soledat").at(0), "anos");
  EXPECT_THAT(search_ids("xqzvw"), IsEmpty());
}

TEST_F(KeywordSearchTest, NumberMatchesSpelledOutTitle) {
  put({book("big", "Nineteen Eighty-Four", "George Orwell", "en", "dystopia",
            "Somebody watches.")});
  EXPECT_THAT(search_ids("1984"), ElementsAre("big"));
  EXPECT_EQ(search("1984").corrected_query, "nineteen eighty four");
  EXPECT_EQ(search_ids("orwel 1984").at(0), "big");
  EXPECT_THAT(search_ids("1977"), IsEmpty()) << "matching only 'nineteen' is not enough";
  EXPECT_EQ(search("1977").corrected_query, "");
}

TEST_F(KeywordSearchTest, LastTermMatchesAsPrefix) {
  EXPECT_THAT(search_ids("her"), ElementsAre("dune", "whale")) << "Herbert and Herman";
  EXPECT_THAT(search_ids("ernest hem"), ElementsAre("sea"));
  EXPECT_EQ(search("ernest hem").corrected_query, "") << "a prefix match is not a correction";
  EXPECT_THAT(search_ids("hem ernest")[0], "sea") << "the complete term is enough";
  EXPECT_THAT(search_ids("dun"), ElementsAre("dune"));
  EXPECT_EQ(search_ids("gabriel garcía már").at(0), "anos");
  EXPECT_THAT(search_ids("melv", {.language = "fr"}), IsEmpty());
}

TEST_F(KeywordSearchTest, FindsCPlusPlus) {
  EXPECT_EQ(search_ids("C++").at(0), "cpp");
}

TEST_F(KeywordSearchTest, MatchesSubstringsInScriptsWithoutSpaces) {
  put({book("wolf", "狼图腾", "姜戎", "zh", "novel", "Herders and wolves."),
       book("kitchen", "キッチン", "吉本ばなな", "ja", "novel", "Grief and cooking."),
       book("heart", "こころ", "夏目漱石", "ja", "novel", "A student and his teacher."),
       book("snow", "雪", "Orhan Pamuk", "zh", "novel", "A poet in Kars."),
       book("four", "สี่แผ่นดิน", "คึกฤทธิ์ ปราโมช", "th", "novel", "Four reigns.")});
  for (const auto& [query, id] : std::map<std::string, std::string>{{"撒哈拉的故事", "sahara"},
                                                                    {"故事", "sahara"},
                                                                    {"三毛", "sahara"},
                                                                    {"图腾", "wolf"},
                                                                    {"雪", "snow"},
                                                                    {"漱石", "heart"},
                                                                    {"ばなな", "kitchen"},
                                                                    {"แผ่นดิน", "four"}}) {
    const auto ids = search_ids(query);
    ASSERT_FALSE(ids.empty()) << query;
    EXPECT_EQ(ids[0], id) << query;
  }
}

TEST_F(KeywordSearchTest, IgnoresCaseInCyrillicAndGreek) {
  put({book("inspector", "Ревизор", "Николай Гоголь", "ru", "play", "An inspector comes."),
       book("odyssey", "Οδύσσεια", "Όμηρος", "el", "epic", "A man goes home.")});
  for (const char* query : {"ревизор", "РЕВИЗОР", "гоголь"})
    EXPECT_THAT(search_ids(query), ElementsAre("inspector")) << query;
  for (const char* query : {"οδυσσεια", "ΟΔΥΣΣΕΙΑ", "ομηρος", "ΌΜΗΡΟΣ"})
    EXPECT_THAT(search_ids(query), ElementsAre("odyssey")) << query;
}

TEST_F(KeywordSearchTest, MatchesAuthorInAnyOrderAndInitialsFormat) {
  put({book("wild", "A Mountain", "P. D. James", "en", "novel", "Somebody climbs."),
       book("james", "The James Brothers", "Other One", "en", "history", "P and D of them.")});
  for (const char* name : {"P. D. James", "James, P.D.", "pd james", "James PD", "P.D.James"})
    EXPECT_EQ(search_ids(name).at(0), "wild") << name;
}

TEST_F(KeywordSearchTest, RanksExactTitleThenSurnameThenTermMatches) {
  put({book("poems", "North and South", "Elizabeth Bishop", "en", "poetry", "Poems."),
       book("more", "Questions of Travel", "Elizabeth Bishop", "en", "poetry", "More poems."),
       book("word", "The Bishop", "Somebody Else", "en", "novel", "A bishop and another bishop."),
       book("title", "Bishop", "Third One", "en", "novel", "About one.")});
  const auto ids = search_ids("bishop");
  ASSERT_EQ(ids.size(), 4u);
  EXPECT_EQ(ids[0], "title") << "exact title match";
  EXPECT_EQ(ids[3], "word");
  EXPECT_EQ(search("bishop").corrected_query, "");
}

TEST_F(KeywordSearchTest, CorrectsNamePhoneticallyEvenIfEachTermExists) {
  put({book("mind", "A Mind", "Jon Grey", "en", "science", "Thinking."),
       book("law", "The Partner", "John Grisham", "en", "thriller", "A lawyer runs."),
       book("gray", "Grisham and Gray", "Anna Moss", "en", "travel", "Two villages."),
       book("stars", "Stars", "Geoffrey Moss", "en", "science", "The sky.")});
  const auto result = search("jon grisham");
  ASSERT_FALSE(result.matches.empty());
  EXPECT_EQ(result.matches[0].id, "law");
  EXPECT_EQ(result.corrected_query, "john grisham");
  EXPECT_EQ(search_ids("jeffrey moss").at(0), "stars");
}

TEST_F(KeywordSearchTest, FindsTitleWithOneWrongTerm) {
  const auto result = search("the old man and the see");
  ASSERT_FALSE(result.matches.empty());
  EXPECT_EQ(result.matches[0].id, "sea");
  EXPECT_EQ(search("The Old Man and the Sae").matches.at(0).id, "sea");
}

TEST_F(KeywordSearchTest, GibberishHasNoKnownTermsAndNoResults) {
  for (const char* query : {"asdfgh", "lkjh poiu", "???", "qqq www"}) {
    const auto result = search(query);
    EXPECT_FALSE(result.has_known_term) << query;
    EXPECT_THAT(result.matches, IsEmpty()) << query;
  }
  EXPECT_TRUE(search("desert asdfgh").has_known_term);
}

TEST_F(KeywordSearchTest, KnownTermShareIgnoresStopWordsAndCorrections) {
  EXPECT_EQ(search("the desert").known_term_share, 1);
  EXPECT_EQ(search("the desert asdfgh").known_term_share, 0.5);
  EXPECT_EQ(search("the dessert").known_term_share, 0);
  EXPECT_EQ(search("the").known_term_share, 1);
  EXPECT_EQ(search("les desert asdfgh").known_term_share, 0) << "a French stop word";
  EXPECT_EQ(search("les desert").known_term_share, 1);
}

TEST_F(KeywordSearchTest, TitleMatchRanksAboveDescriptionMatch) {
  EXPECT_EQ(search_ids("sea").at(0), "sea");
  EXPECT_EQ(search_ids("desert").size(), 2u);
  EXPECT_EQ(search_ids("the whale").at(0), "whale");
}

TEST_F(KeywordSearchTest, FiltersApplyToTermAndIsbnMatches) {
  EXPECT_THAT(search_ids("sea", {.subject = "computing"}), IsEmpty());
  EXPECT_THAT(search_ids("desert", {.language = "zh"}), ElementsAre("sahara"));
  EXPECT_THAT(search_ids("desert", {.price_minor_max = 999}), IsEmpty());
  EXPECT_THAT(search("9780441013593", {.language = "fr"}).exact_matches, IsEmpty());
  EXPECT_THAT(search_ids("desert", {.in_stock = true}), IsEmpty());
  run("SELECT inventory.import_stock(ARRAY['dune', 'sahara'], ARRAY[1, 0])");
  EXPECT_THAT(search_ids("desert", {.in_stock = true}), ElementsAre("dune"));
}

TEST_F(KeywordSearchTest, FindsNewBookBeforeVocabularyRefresh) {
  Store store(TestDatabase::shared().pool());
  ASSERT_OK(store.upsert(std::vector<Book>{book("new", "Zweimal Quux", "Nemo", "de", "x", "y")},
                         deadline()));
  EXPECT_THAT(search_ids("quux"), ElementsAre("new"));
}

TEST_F(KeywordSearchTest, FindsVolumeOfLongSeriesByFieldOrTitle) {
  std::vector<Book> books;
  for (int volume = 1; volume <= 170; ++volume) {
    const std::string number = std::to_string(volume);
    books.push_back(book("orbit-" + number, "Episode", "Lev Orn", "en", "space", ""));
    books.back().series = "Orbit Café";
    books.back().volume = number;
  }
  books.push_back(book("titled", "Eclipse (Orbit Café, #171)", "Lev Orn", "de", "space", ""));
  books[0].title = "Lift-Off";
  books.push_back(book("manga", "銀河食堂 03", "Uma Roy", "ja", "space", ""));
  put(books);
  for (const auto& [query, id] :
       std::map<std::string, std::string>{{"orbit cafe", "orbit-1"},
                                          {"lift off 2", "orbit-2"},
                                          {"Orbit Café #169", "orbit-169"},
                                          {"orbitt cafe vol. IX", "orbit-9"},
                                          {"orn orbit cafe 171", "titled"},
                                          {"銀河食堂 ３巻", "manga"}}) {
    const auto ids = search(query).exact_matches;
    ASSERT_FALSE(ids.empty()) << query;
    EXPECT_EQ(ids[0], id) << query;
    EXPECT_LE(ids.size(), kListDepth);
  }
  EXPECT_THAT(search("orbit cafe", {.language = "de"}).exact_matches, ElementsAre("titled"));
  EXPECT_THAT(search_ids("171"), ElementsAre("titled"));
}

TEST_F(KeywordSearchTest, VolumeAndIsbnAreRecognisedBesideUsedAndWithoutSpace) {
  std::vector<Book> books = {book("one", "Ebb (Tidewater, #1)", "Uma Roy", "en", "sea", ""),
                             book("two", "Flood (Tidewater, #2)", "Uma Roy", "en", "sea", ""),
                             book("worn", "Flood (Tidewater, #2)", "Uma Roy", "en", "sea", "")};
  books[1].isbn13 = books[2].isbn13 = "9780306406157";
  books[2].condition = Condition::kGood;
  put(books);
  for (const char* query : {"tidewater 2 used", "Used tidewater 2", "tidewater 2 gebraucht"})
    EXPECT_THAT(search(query).exact_matches, ElementsAre("worn", "two", "one")) << query;
  EXPECT_THAT(search("tidewater 1 used").exact_matches, ElementsAre("one", "two", "worn"));
  EXPECT_THAT(search("9780306406157 used").exact_matches, ElementsAre("worn", "two"));
  EXPECT_THAT(search("tidewater2").exact_matches, ElementsAre("two", "worn", "one"));
  put({book("title", "Used Tidewater", "Lev Orn", "en", "sea", "")});
  EXPECT_THAT(search("used tidewater").exact_matches, IsEmpty());
  EXPECT_EQ(search_ids("used tidewater").at(0), "title");
}

TEST_F(KeywordSearchTest, SharpSignBelongsOnlyToSingleLetter) {
  put({book("sharp", "C# in Brief", "Uma Roy", "en", "computing", ""),
       book("tag", "#Harvest", "Uma Roy", "en", "farming", "")});
  EXPECT_THAT(search_ids("c#"), ElementsAre("sharp"));
  EXPECT_THAT(search_ids("harvest"), ElementsAre("tag"));
  EXPECT_EQ(search("harvest").corrected_query, "");
}

TEST_F(KeywordSearchTest, FindsBookByEachTradeField) {
  Book full = book("full", "Tides", "Ida Falk", "en", "nature", "");
  full.subtitle = "A Lunar Almanac";
  full.other_titles = {"Gezeiten"};
  full.series = "Shorelines";
  full.contributors = {{"Noor Haddad", Role::kTranslator}};
  full.publisher = "Pelorus Press";
  full.binding = Binding::kHardcover;
  full.condition = Condition::kGood;
  full.condition_note = "Signed";
  put({full});
  for (const char* query :
       {"almanac", "gezeiten", "shorelines", "haddad", "pelorus", "hardcover", "used", "signed"})
    EXPECT_THAT(search_ids(query), ElementsAre("full")) << query;
}

TEST_F(KeywordSearchTest, ScannedCodeFindsMostSpecificBookFirstAndNewBeforeUsed) {
  std::vector<Book> books;
  for (const char* id : {"a-used", "issue-1", "issue-2", "journal"})
    books.push_back(book(id, "Scanned", "Uma Roy", "en", "comics", ""));
  books[0].isbn13 = "9780441013593";
  books[0].condition = Condition::kGood;
  books[0].barcodes = {"Shelf-0042"};
  books[1].barcodes = {"03600029145200111"};
  books[2].barcodes = {"036000291452 00211"};
  books[3].barcodes = {"0317-8471"};
  put(books);
  EXPECT_THAT(search("]E3978044101359350999").exact_matches, ElementsAre("dune", "a-used"));
  EXPECT_THAT(search("SHELF0042").exact_matches, ElementsAre("a-used"));
  EXPECT_THAT(search("03600029145200211").exact_matches, ElementsAre("issue-2", "issue-1"));
  EXPECT_THAT(search("0036000291452").exact_matches, ElementsAre("issue-1", "issue-2"));
  EXPECT_THAT(search("977031784700105").exact_matches, ElementsAre("journal"));
  EXPECT_THAT(search("ISSUE-1").exact_matches, ElementsAre("issue-1"));
}

TEST_F(KeywordSearchTest, InitialsThatSpellStopWordIdentifyAuthor) {
  put({book("initials", "A Long Winter in the Hills", "A. S. Marlow", "en", "novel", ""),
       book("joined", "A Long Summer in the Hills", "TJ Marlow", "en", "novel", ""),
       book("other", "Marlow", "Ida Marlow", "en", "novel", "")});
  EXPECT_EQ(matching_ids("as marlow").at(0), "initials");
  EXPECT_EQ(search_ids("t. j. marlow").at(0), "joined");
}

TEST_F(KeywordSearchTest, FindsSurnameInOtherTransliterations) {
  const std::map<std::string, std::vector<std::string>> spellings = {
      {"Pushkin", {"Puschkin", "Pouchkine", "Puszkin", "Пушкин"}},
      {"Solzhenitsyn", {"Solschenizyn", "Soljenitsyne", "Solženicyn"}},
      {"Tsvetaeva", {"Zwetajewa", "Цветаева"}},
      {"Turgenjew", {"Turgenev", "Tourgueniev"}},
      {"Шолохов", {"Sholokhov", "Scholochow", "Cholokhov", "Sjolochov"}}};
  std::vector<Book> books;
  books.reserve(spellings.size());
  for (const auto& [name, others] : spellings)
    books.push_back(book("name-" + std::to_string(books.size()), "Works", name, "en", "x", ""));
  put(books);
  for (const Book& wanted : books) {
    for (const std::string& query : spellings.at(wanted.authors[0]))
      EXPECT_THAT(search_ids(query), ElementsAre(wanted.id)) << query;
  }
  EXPECT_EQ(search("Pouchkine").corrected_query, "pushkin");
  put({book("english", "Works", "Turgenev", "en", "x", "")});
  EXPECT_THAT(search_ids("turgenev"), testing::UnorderedElementsAre("english", "name-3"));
}

TEST_F(KeywordSearchTest, SpecialCharactersAndLongQueriesDoNotFail) {
  for (const char* query : {"'", "\\", "!!! ???", "a & b | !c", "(", "'' OR 1=1", ":*", "\"", "the",
                            "%_", "<->", "a:b:c", "\xF0\x9F\x98\x80", "0", "--"}) {
    search(query);
  }
  std::string many;
  for (int i = 0; i < 66; ++i) many += "w" + std::to_string(i) + " ";
  search(many.substr(0, kQueryCharactersMax));
}

}  // namespace
}  // namespace bookstore::catalogue
