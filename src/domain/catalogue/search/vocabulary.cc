#include "catalogue/search/vocabulary.h"

#include <algorithm>
#include <map>

#include "base/status.h"
#include "catalogue/search/spelling.h"

namespace bookstore::catalogue {
namespace {

// Selects the vocabulary words that are similar to `term` by trigrams or Double Metaphone.
// spelling_similarity() rescores them, because trigram similarity is too coarse: it rates "asdf"
// and "as" like "camu" and "camus".
#define NEAR_WORDS(term)                                                             \
  " SELECT w.word, w.books, public.similarity(w.word, " term                         \
  ") AS similarity, "                                                                 \
  "  coalesce(w.sound = public.dmetaphone(" term                                     \
  "), false) AS sounds "                                                              \
  " FROM catalogue.word w "                                                           \
  " WHERE (w.word OPERATOR(public.%) " term " OR w.sound = public.dmetaphone(" term \
  ")) AND w.word !~ '^@' "

// Tokenizes the query ($1, at most $3 terms) and expands each term to the vocabulary words that
// equal it or one of its stems. A term without such a match expands to words with similar spelling;
// if it is the last term, which may be incomplete, it also expands to words that start with it. The
// query's language is detected as the one with the most stop words among its short terms, with
// English winning ties.
constexpr postgres::Statement kWords{
    "WITH term AS MATERIALIZED ("
    " SELECT lexeme AS word, positions[1] AS place "
    " FROM unnest(CASE WHEN $1 ~ '[\\u0e00-\\U0003ffff]' THEN catalogue.question_words($1) "
    "  ELSE to_tsvector('pg_catalog.simple', catalogue.plain($1)) END) "
    " ORDER BY place LIMIT $3), "
    "detected AS MATERIALIZED ("
    " SELECT catalogue.text_configuration($2) AS wanted, ("
    "  SELECT stems FROM unnest("
    "   '{english,german,french,spanish,italian,portuguese,dutch,swedish,finnish,russian}'"
    "   ::regconfig[], '{english_stem,german_stem,french_stem,spanish_stem,italian_stem,"
    "portuguese_stem,dutch_stem,swedish_stem,finnish_stem,russian_stem}'::regdictionary[]) "
    "   WITH ORDINALITY AS language(stems, dictionary, place) "
    "  ORDER BY (SELECT count(*) FROM term a "
    "   WHERE length(a.word) < 6 AND ts_lexize(dictionary, a.word) = '{}') DESC, place "
    "  LIMIT 1) AS stems), "
    "stemmed AS MATERIALIZED ("
    " SELECT a.word, a.place, tsvector_to_array(to_tsvector(s.stems, a.word)) AS detected, "
    "  tsvector_to_array(to_tsvector('pg_catalog.english', a.word)) "
    "   || tsvector_to_array(to_tsvector(s.wanted, a.word)) AS others "
    " FROM term a CROSS JOIN detected s), "
    "known AS MATERIALIZED ("
    " SELECT a.word AS term, w.word, w.books FROM stemmed a, catalogue.word w "
    " WHERE w.word COLLATE \"C\" = ANY(a.word || a.detected || a.others)) "
    "SELECT a.word AS term, a.place, cardinality(a.detected) = 0 AS stop, "
    " k.word, k.books, false AS guess, false AS sounds, 1::float8 AS similarity "
    "FROM stemmed a JOIN known k ON k.term = a.word "
    "UNION ALL "
    "SELECT a.word, a.place, cardinality(a.detected) = 0, completion.word, completion.books, false, false, 1 "
    "FROM stemmed a CROSS JOIN LATERAL ("
    " SELECT w.word, w.books FROM catalogue.word w "
    " WHERE w.word COLLATE \"C\" > a.word AND w.word COLLATE \"C\" < a.word || chr(1114111) "
    " ORDER BY w.books DESC, w.word LIMIT 8) completion "
    "WHERE a.place = (SELECT max(place) FROM term) AND length(a.word) > 1 "
    " AND NOT EXISTS (SELECT FROM known k WHERE k.term = a.word) "
    "UNION ALL "
    "SELECT a.word, a.place, cardinality(a.detected) = 0, near.word, near.books, true, near.sounds, "
    " near.similarity "
    "FROM stemmed a LEFT JOIN LATERAL (" NEAR_WORDS("a.word") " AND cardinality(a.detected) > 0 "
    " ORDER BY similarity DESC, w.books DESC, w.word LIMIT 8) near ON true "
    "WHERE NOT EXISTS (SELECT FROM known k WHERE k.term = a.word) "
    "ORDER BY place, similarity DESC, word"};

constexpr postgres::Statement kBooks{
    "SELECT books FROM catalogue.word WHERE word COLLATE \"C\" = ''"};

constexpr postgres::Statement kPlain{"SELECT catalogue.plain($1) AS query_text"};

constexpr postgres::Statement kOthers{
    "SELECT term.place, near.word, near.books, near.sounds "
    "FROM unnest($1::text[]) WITH ORDINALITY AS term(word, place) "
    "CROSS JOIN LATERAL (" NEAR_WORDS("term.word")
    " ORDER BY sounds DESC, similarity DESC, w.books DESC, w.word LIMIT 16) near "
    "ORDER BY term.place"};

constexpr postgres::Statement kReadForBook{
    "SELECT pair.term, pair.correction FROM catalogue.book b, "
    " unnest($2::text[], $3::text[]) WITH ORDINALITY AS pair(term, correction, place) "
    "WHERE b.book_id = $1 AND b.search @@ (quote_literal(pair.correction) || ':AB')::tsquery "
    " AND NOT b.search @@ (quote_literal(pair.term) || ':AB')::tsquery ORDER BY pair.place"};

constexpr size_t kGuessesMax = 3;  // Corrections kept per unknown term.
constexpr size_t kOthersMax = 8;  // Alternatives tried per term of a name or title.

Meaning read_guess(const std::string& asked, const postgres::Row& row) {
  const std::string word = row.text("word");
  return {word, row.int64("books"), spelling_likeness(asked, word, row.boolean("sounds"))};
}

// Returns up to `limit` plausible corrections of `typed`, by similarity and then by frequency.
std::vector<Meaning> likeliest(const std::string& asked, std::vector<Meaning> guesses,
                               size_t most) {
  std::erase_if(guesses,
                [&](const Meaning& guess) { return guess.similarity <= 0 || guess.word == asked; });
  std::stable_sort(guesses.begin(), guesses.end(), [](const Meaning& a, const Meaning& b) {
    return a.similarity != b.similarity ? a.similarity > b.similarity : a.books > b.books;
  });
  guesses.resize(std::min(guesses.size(), most));
  return guesses;
}

// Returns the normalized query with `corrections` applied, or an empty string if there are none.
absl::StatusOr<std::string> replace_words(postgres::Connection& connection,
                                          const std::string& question,
                                          const std::map<std::string, std::string>& meant,
                                          base::Deadline deadline) {
  std::string text;
  if (meant.empty()) return text;
  BOOKSTORE_ASSIGN_OR_RETURN(const auto rows, connection.query(kPlain, {question}, deadline));
  const std::string plain = rows[0].text("query_text");  // Words are separated by one space.
  for (size_t at = 0; at < plain.size();) {
    const size_t end = std::min(plain.find(' ', at), plain.size());
    const std::string word = plain.substr(at, end - at);
    const auto found = meant.find(word);
    text += (text.empty() ? "" : " ") + (found == meant.end() ? word : found->second);
    at = end + 1;
  }
  return text;
}

}  // namespace

bool AskedWords::known() const {
  return std::any_of(words.begin(), words.end(), [](const QuestionWord& word) {
    return word.stop || (word.meanings[0].similarity == 1 && word.meanings[0].books > 0);
  });
}

size_t add_asked_words(postgres::Batch& batch, const std::string& question,
                       const std::string& language, size_t words_max) {
  const size_t at = batch.add(
      kWords, {question, language.empty() ? "en" : language, static_cast<int64_t>(words_max)});
  batch.add(kBooks, {});
  return at;
}

AskedWords read_asked_words(const std::vector<postgres::Result>& results, size_t at) {
  AskedWords asked;
  std::vector<Meaning> guesses;
  const auto finish_word = [&] {
    if (asked.words.empty()) return;
    QuestionWord& word = asked.words.back();
    if (word.meanings.empty())
      word.meanings = likeliest(word.text, std::move(guesses), kGuessesMax);
    // Keeps an unknown term, because it may occur in a book added since the last vocabulary
    // refresh.
    if (word.meanings.empty()) word.meanings.push_back({word.text, 0, 1});
    guesses.clear();
  };
  for (const postgres::Row& row : results[at]) {
    if (asked.words.empty() || asked.words.back().text != row.text("term")) {
      finish_word();
      asked.words.push_back({row.text("term"), row.boolean("stop"), {}});
    }
    if (row.is_null("word")) continue;
    QuestionWord& word = asked.words.back();
    if (row.boolean("guess")) {
      guesses.push_back(read_guess(word.text, row));
    } else {
      word.meanings.push_back({row.text("word"), row.int64("books"), 1});
    }
  }
  finish_word();
  const postgres::Result& books = results[at + 1];
  if (!books.empty()) asked.books = books[0].int64("books");
  return asked;
}

absl::StatusOr<std::vector<std::vector<Meaning>>> other_meanings(
    postgres::Connection& connection, const std::vector<QuestionWord>& words,
    base::Deadline deadline) {
  std::vector<std::string> texts;
  for (const QuestionWord& word : words) texts.push_back(word.text);
  BOOKSTORE_ASSIGN_OR_RETURN(const auto rows, connection.query(kOthers, {texts}, deadline));
  std::vector<std::vector<Meaning>> others(texts.size());
  for (const postgres::Row& row : rows) {
    const auto place = static_cast<size_t>(row.int64("place")) - 1;
    others[place].push_back(read_guess(texts[place], row));
  }
  for (size_t i = 0; i < others.size(); ++i)
    others[i] = likeliest(texts[i], std::move(others[i]), kOthersMax);
  return others;
}

absl::StatusOr<std::string> read_with_guesses(postgres::Connection& connection,
                                              const std::string& question,
                                              const std::vector<QuestionWord>& words,
                                              base::Deadline deadline) {
  std::map<std::string, std::string> meant;
  for (const QuestionWord& word : words)
    if (word.meanings[0].similarity < 1) meant[word.text] = word.meanings[0].word;
  return replace_words(connection, question, meant, deadline);
}

absl::StatusOr<std::string> read_for_book(postgres::Connection& connection,
                                          const std::string& question,
                                          const std::vector<QuestionWord>& words,
                                          const std::vector<std::vector<Meaning>>& others,
                                          const std::string& book_id, base::Deadline deadline) {
  std::vector<std::string> texts, meanings;
  for (size_t i = 0; i < others.size(); ++i) {
    for (const Meaning& meaning : others[i]) {
      texts.push_back(words[i].text);
      meanings.push_back(meaning.word);
    }
  }
  BOOKSTORE_ASSIGN_OR_RETURN(const auto rows,
                             connection.query(kReadForBook, {book_id, texts, meanings}, deadline));
  std::map<std::string, std::string> meant;
  for (const postgres::Row& row : rows) meant.emplace(row.text("term"), row.text("correction"));
  return replace_words(connection, question, meant, deadline);
}

}  // namespace bookstore::catalogue
