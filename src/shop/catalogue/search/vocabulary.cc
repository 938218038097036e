#include "catalogue/search/vocabulary.h"

#include <algorithm>
#include <map>

#include "base/status.h"
#include "catalogue/search/text_match.h"
#include "postgres/decode.h"

namespace bookstore::catalogue {
namespace {

// Selects the vocabulary words that are similar to a.word by trigrams or Double Metaphone.
// spelling_similarity() rescores them, because trigram similarity is too coarse: it rates "asdf"
// and "as" like "camu" and "camus".
constexpr char kNearWords[] = R"(
  SELECT w.word, w.books, public.similarity(w.word, a.word) AS similarity,
    coalesce(w.sound = public.dmetaphone(a.word), false) AS sounds
  FROM catalogue.word w
  WHERE (w.word OPERATOR(public.%) a.word OR w.sound = public.dmetaphone(a.word))
    AND w.word !~ '^@' )";

// Tokenizes the query ($1, at most $3 terms other than stop words) and expands each term to the
// vocabulary words that equal it or one of its stems. A term without such a match expands to words
// with similar spelling; if it is the last term, which may be incomplete, it also expands to words
// that start with it. The query's language is detected as the one with the most stop words among
// its short terms, with English winning ties. Other transliterations of a surname
// (catalogue.name_key()) are added for an unknown term, and for a known one with a Slavic ending.
// In them, "j" may also be a fricative.
constexpr postgres::JoinedStatement kExpandQuery{
    "WITH term AS MATERIALIZED ("
    " SELECT lexeme AS word, positions[1] AS place "
    " FROM unnest(CASE WHEN $1 ~ '[\\u0e00-\\U0003ffff]' THEN catalogue.query_words($1) "
    "  ELSE to_tsvector('pg_catalog.simple', catalogue.plain($1)) END)), "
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
    "counted AS ("
    " SELECT *, count(*) FILTER (WHERE detected <> '{}') OVER (ORDER BY place) AS significant "
    " FROM (SELECT a.*, s.wanted, tsvector_to_array(to_tsvector(s.stems, a.word)) AS detected "
    "  FROM term a CROSS JOIN detected s OFFSET 0) each), "
    "stemmed AS MATERIALIZED ("
    " SELECT word, place, detected, tsvector_to_array(to_tsvector('pg_catalog.english', word)) "
    "   || tsvector_to_array(to_tsvector(wanted, word)) AS others "
    " FROM counted WHERE significant <= $3), "
    "known AS MATERIALIZED ("
    " SELECT a.word AS term, w.word, w.books FROM stemmed a, catalogue.word w "
    " WHERE w.word COLLATE \"C\" = ANY(a.word || a.detected || a.others)) "
    "SELECT a.word AS term, a.place, cardinality(a.detected) = 0 AS stop, "
    " k.word, k.books, false AS guess, false AS sounds, 1::float8 AS similarity, "
    " (SELECT stems <> 'english'::regconfig FROM detected) AS foreign_language "
    "FROM stemmed a JOIN known k ON k.term = a.word "
    "UNION ALL "
    "SELECT a.word, a.place, cardinality(a.detected) = 0, completion.word, completion.books, "
    " false, false, 1, "
    " (SELECT stems <> 'english'::regconfig FROM detected) "
    "FROM stemmed a CROSS JOIN LATERAL ("
    " SELECT w.word, w.books FROM catalogue.word w "
    " WHERE w.word COLLATE \"C\" > a.word AND w.word COLLATE \"C\" < a.word || chr(1114111) "
    " ORDER BY w.books DESC, w.word LIMIT 8) completion "
    "WHERE a.place = (SELECT max(place) FROM term) AND length(a.word) > 1 "
    " AND NOT EXISTS (SELECT FROM known k WHERE k.term = a.word) "
    "UNION ALL "
    "SELECT a.word, a.place, cardinality(a.detected) = 0, near.word, near.books, true, "
    "near.sounds, "
    " near.similarity, (SELECT stems <> 'english'::regconfig FROM detected) "
    "FROM stemmed a LEFT JOIN LATERAL (",
    kNearWords,
    " AND cardinality(a.detected) > 0 "
    " ORDER BY similarity DESC, w.books DESC, w.word LIMIT 8) near ON true "
    "WHERE NOT EXISTS (SELECT FROM known k WHERE k.term = a.word) "
    "UNION ALL "
    "SELECT a.word, a.place, false, name.word, name.books, false, false, 0.9, "
    " (SELECT stems <> 'english'::regconfig FROM detected) "
    "FROM stemmed a CROSS JOIN LATERAL ("
    " SELECT w.word, w.books FROM catalogue.word s "
    " JOIN catalogue.word w ON w.word COLLATE \"C\" = substr(s.word, 2) "
    " WHERE s.word ~ '^@[^@]' AND w.word <> a.word AND catalogue.name_key(s.word) = ANY(ARRAY["
    "  catalogue.name_key(a.word), catalogue.name_key(replace(a.word, 'j', 'zh'))]) "
    " ORDER BY w.books DESC, w.word LIMIT 4) name "
    "WHERE length(a.word) > 4 AND cardinality(a.detected) > 0 "
    " AND (a.word ~ '([eo](v|w|ff)a?|sk[iy][ijy]?|sto[ijy])$' "
    " OR NOT EXISTS (SELECT FROM known k WHERE k.term = a.word)) "
    "ORDER BY place, guess, similarity DESC, word"};

constexpr postgres::Statement kBookCount{
    "SELECT books FROM catalogue.word WHERE word COLLATE \"C\" = ''"};

constexpr postgres::Statement kNormalizeQuery{"SELECT catalogue.plain($1) AS query_text"};

constexpr postgres::JoinedStatement kFindAlternatives{
    "SELECT a.place, near.word, near.books, near.sounds "
    "FROM unnest($1::text[]) WITH ORDINALITY AS a(word, place) "
    "CROSS JOIN LATERAL (",
    kNearWords,
    " ORDER BY sounds DESC, similarity DESC, w.books DESC, w.word LIMIT 16) near "
    "ORDER BY a.place"};

// Returns the word of the book $1 that each term ($2) stands for: its first correction ($3) that
// the book has with the weights $4. A correction may be a stem, which shoppers must not see.
constexpr postgres::Statement kCorrectionsForBook{R"(
  SELECT DISTINCT ON (pair.term) pair.term, own.word AS correction
  FROM catalogue.book b,
    string_to_table(catalogue.plain(array_to_string(
      ARRAY[title, subtitle, series] || other_titles || authors || contributor_names || subjects
        || ARRAY[publisher, description, binding, condition_note], ' ')), ' ')
      WITH ORDINALITY AS own(word, place),
    unnest($2::text[], $3::text[]) WITH ORDINALITY AS pair(term, correction, place)
  WHERE b.book_id = $1 AND left(own.word, 1) = left(pair.correction, 1)
    AND ($4 = '' OR b.search @@ (quote_literal(pair.correction) || $4)::tsquery)
    AND NOT b.search @@ (quote_literal(pair.term) || $4)::tsquery
    AND (own.word = pair.correction OR pair.correction = ANY(tsvector_to_array(
      to_tsvector('pg_catalog.english', own.word)
        || to_tsvector(catalogue.text_configuration(b.language), own.word))))
  ORDER BY pair.term, pair.place, own.word = pair.correction DESC, own.place)"};

constexpr size_t kCorrectionsMax = 3;   // Corrections kept per unknown term.
constexpr size_t kAlternativesMax = 8;  // Alternatives tried per term of a name or title.

Expansion read_correction(const std::string& typed, const postgres::Row& row) {
  const std::string word = row.text("word");
  return {word, row.int64("books"), spelling_similarity(typed, word, row.boolean("sounds"))};
}

// Returns up to `limit` plausible corrections of `typed`, by similarity and then by frequency.
std::vector<Expansion> best_corrections(const std::string& typed, std::vector<Expansion> candidates,
                                        size_t limit) {
  std::erase_if(candidates, [&](const Expansion& candidate) {
    return candidate.similarity <= 0 || candidate.word == typed;
  });
  std::stable_sort(
      candidates.begin(), candidates.end(), [](const Expansion& a, const Expansion& b) {
        return a.similarity != b.similarity ? a.similarity > b.similarity
                                            : a.document_frequency > b.document_frequency;
      });
  candidates.resize(std::min(candidates.size(), limit));
  return candidates;
}

// Returns the normalized query with `corrections` applied, or an empty string if there are none.
absl::StatusOr<std::string> replace_terms(postgres::Connection& connection,
                                          const std::string& query,
                                          const std::map<std::string, std::string>& corrections,
                                          base::Deadline deadline) {
  std::string text;
  if (corrections.empty()) return text;
  // Words are separated by one space.
  BOOKSTORE_ASSIGN_OR_RETURN(const auto plain, postgres::one<std::string>(connection.query(
                                                   kNormalizeQuery, {query}, deadline)));
  for (size_t at = 0; at < plain.size();) {
    const size_t end = std::min(plain.find(' ', at), plain.size());
    const std::string word = plain.substr(at, end - at);
    const auto found = corrections.find(word);
    text += (text.empty() ? "" : " ") + (found == corrections.end() ? word : found->second);
    at = end + 1;
  }
  return text;
}

bool occurs_uncorrected(const QueryTerm& term) {
  return term.expansions[0].similarity == 1 && term.expansions[0].document_frequency > 0;
}

}  // namespace

bool ParsedQuery::has_known_term() const {
  return std::any_of(terms.begin(), terms.end(), [](const QueryTerm& word) {
    return word.stop_word || occurs_uncorrected(word);
  });
}

double ParsedQuery::known_term_share() const {
  double significant = 0, known = 0;
  for (const QueryTerm& term : terms) {
    if (term.stop_word) continue;
    ++significant;
    if (occurs_uncorrected(term)) ++known;
  }
  if (known == significant) return 1;
  return foreign_stop_words ? 0 : known / significant;
}

size_t add_query_expansion(postgres::Batch& batch, const std::string& query,
                           const std::string& language, size_t terms_max) {
  const size_t at = batch.add(
      kExpandQuery, {query, language.empty() ? "en" : language, static_cast<int64_t>(terms_max)});
  batch.add(kBookCount, {});
  return at;
}

absl::StatusOr<ParsedQuery> read_query_expansion(const std::vector<postgres::Result>& results,
                                                 size_t first_index) {
  ParsedQuery parsed;
  std::vector<Expansion> candidates;
  const auto finish_term = [&] {
    if (parsed.terms.empty()) return;
    QueryTerm& word = parsed.terms.back();
    if (word.expansions.empty())
      word.expansions = best_corrections(word.text, std::move(candidates), kCorrectionsMax);
    // Keeps an unknown term, because it may occur in a book added since the last vocabulary
    // refresh.
    if (word.expansions.empty()) word.expansions.push_back({word.text, 0, 1});
    candidates.clear();
  };
  BOOKSTORE_RETURN_IF_ERROR(
      postgres::read_each(results[first_index], [&](const postgres::Row& row) {
        if (parsed.terms.empty() || parsed.terms.back().text != row.text("term")) {
          finish_term();
          parsed.terms.push_back({row.text("term"), row.boolean("stop"), {}});
        }
        parsed.foreign_stop_words = row.boolean("foreign_language");
        if (row.is_null("word")) return;
        QueryTerm& word = parsed.terms.back();
        if (row.boolean("guess")) {
          Expansion correction = read_correction(word.text, row);
          if (std::ranges::find(candidates, correction.word, &Expansion::word) == candidates.end())
            candidates.push_back(std::move(correction));
        } else if (const double similarity = row.real("similarity"); similarity < 1) {
          // A transliteration competes with the spelling corrections of an unknown term.
          (word.expansions.empty() ? candidates : word.expansions)
              .push_back({row.text("word"), row.int64("books"), similarity});
        } else {
          word.expansions.push_back({row.text("word"), row.int64("books"), 1});
        }
      }));
  finish_term();
  const postgres::Result& books = results[first_index + 1];
  if (books.empty()) return parsed;
  BOOKSTORE_ASSIGN_OR_RETURN(parsed.book_count, postgres::one<int64_t>(books));
  return parsed;
}

absl::StatusOr<std::vector<std::vector<Expansion>>> find_alternatives(
    postgres::Connection& connection, const std::vector<QueryTerm>& terms,
    base::Deadline deadline) {
  std::vector<std::string> texts;
  texts.reserve(terms.size());
  for (const QueryTerm& word : terms) texts.push_back(word.text);
  BOOKSTORE_ASSIGN_OR_RETURN(const auto rows,
                             connection.query(kFindAlternatives, {texts}, deadline));
  std::vector<std::vector<Expansion>> alternatives(texts.size());
  BOOKSTORE_RETURN_IF_ERROR(postgres::read_each(rows, [&](const postgres::Row& row) {
    const auto place = static_cast<size_t>(row.int64("place")) - 1;
    alternatives[place].push_back(read_correction(texts[place], row));
  }));
  for (size_t i = 0; i < alternatives.size(); ++i)
    alternatives[i] = best_corrections(texts[i], std::move(alternatives[i]), kAlternativesMax);
  return alternatives;
}

absl::StatusOr<std::string> correct_for_book(postgres::Connection& connection,
                                             const std::string& query,
                                             const std::vector<QueryTerm>& terms,
                                             const std::vector<std::vector<Expansion>>& substitutes,
                                             const std::string& book_id, base::Deadline deadline) {
  std::vector<std::string> texts, candidates;
  for (size_t i = 0; i < terms.size(); ++i) {
    if (substitutes.empty() && terms[i].expansions[0].similarity == 1) continue;
    for (const Expansion& expansion : substitutes.empty() ? terms[i].expansions : substitutes[i]) {
      texts.push_back(terms[i].text);
      candidates.push_back(expansion.word);
    }
  }
  if (texts.empty()) return "";
  const std::string weights = substitutes.empty() ? "" : ":AB";
  BOOKSTORE_ASSIGN_OR_RETURN(
      const auto rows,
      connection.query(kCorrectionsForBook, {book_id, texts, candidates, weights}, deadline));
  std::map<std::string, std::string> corrections;
  BOOKSTORE_RETURN_IF_ERROR(postgres::read_each(rows, [&](const postgres::Row& row) {
    corrections.emplace(row.text("term"), row.text("correction"));
  }));
  return replace_terms(connection, query, corrections, deadline);
}

}  // namespace bookstore::catalogue
