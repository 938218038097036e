#include "catalogue/search/keyword_search.h"

#include <algorithm>
#include <numeric>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "base/status.h"
#include "catalogue/search/filter_sql.h"
#include "catalogue/search/qualifiers.h"
#include "catalogue/search/rank_fusion.h"
#include "catalogue/search/text_match.h"
#include "catalogue/search/trade_numbers.h"
#include "catalogue/search/vocabulary.h"
#include "postgres/decode.h"

namespace bookstore::catalogue {

BOOST_DESCRIBE_STRUCT(SeriesCandidate, (), (id, title, authors, series, volume, has_subtitle))

namespace {

// Coverage that counts as complete. Below 1 to allow for floating-point rounding.
constexpr double kFullCoverage = 0.99;
// The number of best keyword matches that rank_series() compares with the series.
constexpr size_t kSeriesRivalsMax = 10;
constexpr size_t kSeriesCandidatesMax = 150;  // Per lookup.

// Coverage from which a book matches if its whole title is in the query. It exceeds one half, so
// that "The Secret" does not match "the secret history".
constexpr double kTitleInQueryCoverageMin = 0.6;
// The correction of a one-term query has no other term that confirms it. This similarity allows one
// edit, or two in a word of at least nine letters.
constexpr double kLoneTermSimilarityMin = 0.8;
// A longer query describes a book, so its numbers are not those of a title.
constexpr ptrdiff_t kTitleWordsMax = 8;

constexpr size_t kPrefixMatchesMax = 24;
constexpr double kWordPrefixScore = 0.6, kTitleSimilarityScore = 0.2;

constexpr postgres::Statement kFoldQuery{"SELECT catalogue.fold($1) AS folded"};

// Returns an SQL expression for a book's coverage of the query: the sum of the weights ($4) of the
// terms ($3) that it matches.
std::string coverage_sql() {
  std::string sql;
  for (size_t term = 1; term <= KeywordSearch::kTermsMax; ++term) {
    absl::StrAppend(&sql, term == 1 ? "" : " + ", "CASE WHEN b.search @@ ($3::tsquery[])[", term,
                    "] THEN ($4::float8[])[", term, "] ELSE 0 END");
  }
  return sql;
}

// Ranks candidates by coverage, then by trigram similarity between title and query. An exact title
// or author match adds 1, the same as full coverage. Trigram similarity is expensive, so it is
// computed only for the top 30 candidates, preferring those with the terms in a short title or in
// the authors' names.
//
// `has_title` is true if the query contains the main title, which ends before a subtitle or series.
// The cheaper conditions come first.
//
// Many copies of one work do not displace other works, nor a supplier's titles those in stock.
const FilteredStatement& scoring_statement() {
  static const FilteredStatement statement(R"(
    WITH normalized AS MATERIALIZED (SELECT catalogue.plain($6) AS query_text),
    candidate AS (
      SELECT b.book_id, b.title, b.language, b.plain_title, b.sort_title, b.stocked, b.sales_rank,
        b.work_id, b.condition,
        b.search @@ $8::tsquery AS by_author, b.search @@ $9::tsquery AS by_name, )" +
                                               coverage_sql() + R"( AS share,
        ts_rank('{0,0,1,1}', b.search, $7::tsquery) / greatest(length(b.plain_title), 1) AS titled
      FROM catalogue.book b WHERE b.search @@ $1::tsquery FILTERS LIMIT $2),
    numbered AS (
      SELECT *, work_id IS NOT NULL AND row_number() OVER (
        PARTITION BY work_id ORDER BY stocked DESC, condition <> 'new') > 5 AS further_copy,
        share >= $10 AND strpos(query_text, split_part(sort_title, ' ', 1)) > 0
          AND strpos(' ' || query_text || ' ', ' ' || catalogue.sort_title(
                split_part(split_part(title, ' (', 1), ':', 1), language) || ' ') > 0 AS has_title
      FROM candidate, normalized),
    best AS (
      SELECT *, row_number() OVER (ORDER BY share DESC, by_name DESC, has_title DESC, further_copy,
                                   stocked DESC, sales_rank, titled DESC, book_id) AS place
      FROM numbered ORDER BY place LIMIT $5)
    SELECT book_id, share, by_author, by_name, has_title,
      NOT stocked AND (SELECT count(*) FROM candidate) = $2 AS may_displace_stock,
      share + 0.2 * CASE WHEN place <= 30 THEN public.similarity(plain_title, query_text) ELSE 0 END
        + CASE WHEN plain_title = query_text OR by_author THEN 1 ELSE 0 END AS score
    FROM best ORDER BY score DESC, place)",
                                           "b", 11);
  return statement;
}

// Finds the titles that start with the query ($1), with or without their article, and the books of
// a PrefixMatch ($2, $3). Each lookup reads up to $4 books before the filters. A whole title may be
// followed by a series in brackets.
const FilteredStatement& prefix_statement() {
  static const FilteredStatement statement(R"(
    SELECT book_id, starts, public.similarity(plain_title, typed) AS similarity,
      starts AND typed IN (plain_title, sort_title, catalogue.plain(split_part(title, ' (', 1)),
                           catalogue.sort_title(split_part(title, ' (', 1), language)) AS is_whole
    FROM (SELECT nullif(catalogue.plain($1), '') COLLATE "C" AS typed OFFSET 0) normalized, LATERAL (
      SELECT *, plain_title ^@ typed OR sort_title ^@ typed AS starts
      FROM (SELECT * FROM catalogue.book WHERE book_id = ANY(ARRAY(
        (SELECT book_id FROM catalogue.book
         WHERE plain_title COLLATE "C" BETWEEN typed AND typed || chr(1114111)
         ORDER BY plain_title COLLATE "C" LIMIT $4) UNION ALL
        (SELECT book_id FROM catalogue.book WHERE sort_title BETWEEN typed AND typed || chr(1114111)
         ORDER BY sort_title LIMIT $4) UNION ALL
        SELECT book_id FROM (SELECT * FROM catalogue.book WHERE search @@ $2::tsquery LIMIT $4) found
        WHERE search @@ $3::tsquery)) OFFSET 0) b
      WHERE true FILTERS
      ORDER BY typed IN (plain_title, sort_title) DESC, starts DESC, stocked DESC, sales_rank,
        length(plain_title), condition <> 'new', book_id
      LIMIT $5) best)",
                                           "b", 6);
  return statement;
}

// Finds books by id ($1) or by code ($2). A match of the id comes first, then the most specific
// code, so that the add-on of a magazine selects its issue, and then new before used copies.
const FilteredStatement& exact_match_statement() {
  static const FilteredStatement statement(
      "SELECT b.book_id FROM ("
      " SELECT unnest($1::text[]) AS book_id, 0 AS place UNION ALL "
      " SELECT found.book_id, code.place FROM unnest($2::text[]) WITH ORDINALITY AS code(value, "
      "place), "
      "  LATERAL (SELECT book_id FROM catalogue.book WHERE isbn13 = code.value "
      "   OR (barcodes <> '{}' AND catalogue.barcode_keys(barcodes) @> "
      "ARRAY[catalogue.barcode_key(code.value)]) "
      "   OFFSET 0) found) hit "
      "JOIN catalogue.book b ON b.book_id = hit.book_id WHERE true FILTERS GROUP BY b.book_id "
      "ORDER BY min(hit.place), b.condition <> 'new', b.book_id LIMIT $3",
      "b", 4);
  return statement;
}

// Returns the books $2, and up to $3 books for each tsquery in $1.
const FilteredStatement& series_statement() {
  static const FilteredStatement statement(
      "SELECT book_id AS id, catalogue.fold(title) AS title, "
      " catalogue.fold(series) AS series, volume, "
      " catalogue.fold(array_to_string(authors, ' ')) AS authors, subtitle <> '' AS has_subtitle "
      "FROM catalogue.book WHERE book_id = ANY($2::text[] || ARRAY("
      " SELECT found.book_id FROM unnest($1::tsquery[]) AS lookup, LATERAL ("
      "  SELECT b.book_id FROM catalogue.book b WHERE b.search @@ lookup FILTERS LIMIT $3) found)) "
      " AND status = 'on_sale' "
      "ORDER BY condition <> 'new', array_position($2::text[], book_id), book_id",
      "b", 4);
  return statement;
}

constexpr postgres::Statement kBooksWithPhrases{
    "SELECT book_id FROM catalogue.book WHERE book_id = ANY($1::text[]) AND catalogue.has_phrases("
    " ARRAY[title || ' ' || subtitle, series, publisher] || other_titles || authors || "
    " contributor_names || subjects || description || condition_note, "
    " (SELECT catalogue.plain_each($2::text[])))"};

// The index only approximates a phrase. The exact check is too costly for more than the results.
absl::StatusOr<KeywordSearch::Result> keep_phrases(postgres::Pool& pool,
                                                   KeywordSearch::Result result,
                                                   const std::vector<std::string>& phrases,
                                                   base::Deadline deadline) {
  std::vector<std::string> ids = result.exact_matches;
  for (const ScoredBook& book : result.matches) ids.push_back(book.id);
  BOOKSTORE_ASSIGN_OR_RETURN(
      ids, postgres::all<std::string>(pool.query(kBooksWithPhrases, {ids, phrases}, deadline)));
  const auto lacks_phrase = [&](const std::string& id) { return std::ranges::count(ids, id) == 0; };
  if (result.identified == 0) std::erase_if(result.exact_matches, lacks_phrase);
  std::erase_if(result.matches, [&](const ScoredBook& book) {
    return book.match == Match::kRelated || lacks_phrase(book.id);
  });
  return result;
}

// Converts "dune3" to "dune 3". Returns "" unless the query ends with a word and a short number.
std::string with_volume_apart(std::string query) {
  constexpr size_t kLettersMin = 3, kDigitsMax = 3;
  const size_t number = query.find_last_not_of("0123456789") + 1;
  if (number < kLettersMin || number == query.size() || query.size() - number > kDigitsMax ||
      !std::ranges::all_of(query.substr(number - kLettersMin, kLettersMin), absl::ascii_isalpha))
    return "";
  return query.insert(number, " ");
}

// Keeps the better score and match of a duplicate, and at most kListDepth books, best first.
void merge_match(ScoredBook book, std::vector<ScoredBook>& matches) {
  if (const auto before = std::ranges::find(matches, book.id, &ScoredBook::id);
      before != matches.end()) {
    before->score = std::max(before->score, book.score);
    before->match = std::max(before->match, book.match);
  } else {
    matches.push_back(std::move(book));
  }
  std::ranges::stable_sort(matches, std::greater(), &ScoredBook::score);
  if (matches.size() > kListDepth)
    matches.erase(
        std::ranges::min_element(matches.rbegin(), matches.rend(), {}, &ScoredBook::match).base() -
        1);
}

double total_weight(const TextMatch& match) {
  return std::accumulate(match.weights.begin(), match.weights.end(), 0.0);
}

// `row` is from scoring_statement(). `is_full_name` is as in SearchContext.
Match read_match(const postgres::Row& row, const TextMatch& match, std::span<const QueryTerm> terms,
                 bool is_full_name) {
  const double share = row.real("share");
  if (row.boolean("has_title") && row.boolean("by_name") && !is_full_name) return Match::kTitle;
  // "the king of" names no author, unless the stop words are part of the name.
  if (row.boolean("by_author") &&
      (share > 1 / kFullCoverage || std::ranges::none_of(terms, &QueryTerm::stop_word)))
    return Match::kAuthor;
  if (row.boolean("by_name")) return Match::kNameTerms;
  if (share >= kFullCoverage * total_weight(match)) return Match::kAllTerms;
  return row.boolean("has_title") ? Match::kTitleInQuery : Match::kRelated;
}

// Returns the first book with the best match, or no id and kRelated if there is no book.
ScoredBook best_book(const KeywordSearch::Result& result) {
  if (!result.exact_matches.empty())
    return {result.exact_matches[0], 0,
            result.identified > 0 ? Match::kIdentifier : Match::kSeries};
  const auto best = std::ranges::max_element(result.matches, {}, &ScoredBook::match);
  return best == result.matches.end() ? ScoredBook() : *best;
}

// "Dune" is no match for "dune messiah" if a title has both words.
void demote_shorter_titles(KeywordSearch::Result& result) {
  if (best_book(result).match < Match::kNameTerms) return;
  for (ScoredBook& book : result.matches)
    if (book.match == Match::kTitleInQuery) book.match = Match::kRelated;
}

}  // namespace

struct KeywordSearch::SearchContext {
  postgres::Connection& connection;
  const std::string& query;
  Filters filters;
  const base::Deadline deadline;
  const ParsedQuery parsed;
  const std::string folded_query;
  bool may_lack_stock = false;  // A lookup reached its limit with books that have no copies.
  // An author has all words of the query, so "el james" does not mean the title "James".
  bool is_full_name = false;
  std::vector<std::vector<Expansion>> substitutes = {};  // Per term; see retry_with_substitution().
};

// Scores the books that match the tsquery `candidates` and merges them into `result`, keeping the
// higher score of a duplicate. Returns the highest coverage among them.
absl::StatusOr<double> KeywordSearch::score_candidates(SearchContext& context,
                                                       const TextMatch& match,
                                                       const std::string& candidates,
                                                       Result& result) {
  std::vector<std::string> term_queries = match.term_queries;
  std::vector<double> weights = match.weights;
  if (!match.full_name.empty()) {
    term_queries.push_back(match.full_name);
    weights.push_back(1);
  }
  std::vector<postgres::Param> params = {candidates,
                                         static_cast<int64_t>(kCandidatesMax),
                                         term_queries,
                                         weights,
                                         static_cast<int64_t>(kListDepth),
                                         context.query,
                                         match.any_term,
                                         match.author,
                                         match.name_terms,
                                         kTitleInQueryCoverageMin * total_weight(match)};
  FilteredStatement::add_params(context.filters, params);
  BOOKSTORE_ASSIGN_OR_RETURN(const auto rows,
                             context.connection.query(scoring_statement()(context.filters),
                                                      std::move(params), context.deadline));
  double coverage = 0;
  BOOKSTORE_RETURN_IF_ERROR(postgres::read_each(rows, [&](const postgres::Row& row) {
    coverage = std::max(coverage, row.real("share"));
    context.may_lack_stock |= row.boolean("may_displace_stock");
    merge_match({row.text("book_id"), row.real("score"),
                 read_match(row, match, context.parsed.terms, context.is_full_name)},
                result.matches);
  }));
  return coverage;
}

// Runs the lookups of `match`, and returns the highest coverage.
absl::StatusOr<double> KeywordSearch::add_matches(SearchContext& context, const TextMatch& match,
                                                  Result& result) {
  double coverage = 0;
  for (const std::string* candidates :
       {&match.full_name, &match.surname, &match.candidates, &match.rarest_term}) {
    if (candidates->empty() || result.matches.size() == kListDepth) continue;
    if (candidates == &match.rarest_term && !result.matches.empty()) continue;
    BOOKSTORE_ASSIGN_OR_RETURN(const double lookup_coverage,
                               score_candidates(context, match, *candidates, result));
    coverage = std::max(coverage, lookup_coverage);
    context.is_full_name |= candidates == &match.full_name && lookup_coverage > 0;
    if (!context.may_lack_stock) continue;
    SearchContext in_stock = context;
    in_stock.filters.in_stock = true;
    BOOKSTORE_RETURN_IF_ERROR(score_candidates(in_stock, match, *candidates, result).status());
  }
  return coverage;
}

// An uncertain correction yields only related books, and only by their titles and authors.
absl::Status KeywordSearch::demote_uncertain_correction(SearchContext& context, Result& result) {
  const std::vector<QueryTerm>& terms = context.parsed.terms;
  if (terms.size() != 1 || terms[0].expansions[0].similarity >= kLoneTermSimilarityMin ||
      result.matches.empty())
    return absl::OkStatus();
  // Descriptions are indexed by stems, and "marrige" is nearer to "marriage" than to "marriag".
  BOOKSTORE_ASSIGN_OR_RETURN(const std::string word,
                             correct_for_book(context.connection, context.query, terms, {},
                                              best_book(result).id, context.deadline));
  if (spelling_similarity(terms[0].text, word, false) >= kLoneTermSimilarityMin)
    return absl::OkStatus();
  std::erase_if(result.matches,
                [](const ScoredBook& book) { return book.match < Match::kNameTerms; });
  for (ScoredBook& book : result.matches) book.match = Match::kRelated;
  return absl::OkStatus();
}

absl::Status KeywordSearch::add_prefix_matches(SearchContext& context, Result& result) {
  const std::vector<QueryTerm>& terms = context.parsed.terms;
  const PrefixMatch match = plan_prefix_match(terms);
  std::vector<postgres::Param> params = {context.query, match.candidates, match.condition,
                                         kCandidatesMax, kPrefixMatchesMax};
  FilteredStatement::add_params(context.filters, params);
  BOOKSTORE_ASSIGN_OR_RETURN(const auto rows,
                             context.connection.query(prefix_statement()(context.filters),
                                                      std::move(params), context.deadline));
  // The other lookups ignored the last word as a stop word, but it starts a word of these books.
  if (!rows.empty() && context.filters.phrases.empty() && terms.size() > 1 &&
      terms.back().stop_word)
    for (ScoredBook& book : result.matches)
      if (book.match != Match::kAuthor) book.match = Match::kRelated;
  return postgres::read_each(rows, [&](const postgres::Row& row) {
    ScoredBook book{row.text("book_id"), kWordPrefixScore, Match::kWordPrefix};
    // A single word, such as "war", is as likely a topic as the start of a title.
    if (row.boolean("starts") && terms.size() > 1) book = {book.id, 1, Match::kTitlePrefix};
    if (row.boolean("is_whole")) book = {book.id, 1, Match::kTitle};
    book.score += kTitleSimilarityScore * row.real("similarity");
    merge_match(std::move(book), result.matches);
  });
}

// Retries a possible name or title with one term replaced by a similar one. Sets
// `context.substitutes` if that finds a better match.
absl::Status KeywordSearch::retry_with_substitution(SearchContext& context, Result& result) {
  if (!may_be_name(context.parsed.terms)) return absl::OkStatus();
  BOOKSTORE_ASSIGN_OR_RETURN(
      const auto alternatives,
      find_alternatives(context.connection, context.parsed.terms, context.deadline));
  const TextMatch match =
      plan_substitution_match(context.parsed.terms, alternatives, context.parsed.book_count);
  if (match.candidates.empty()) return absl::OkStatus();
  const Match before = best_book(result).match;
  BOOKSTORE_RETURN_IF_ERROR(score_candidates(context, match, match.candidates, result).status());
  if (best_book(result).match > before) context.substitutes = alternatives;
  return absl::OkStatus();
}

// Returns the books that may belong to the series that `terms` name, and the best of `matches`.
absl::StatusOr<std::vector<SeriesCandidate>> KeywordSearch::find_series_candidates(
    SearchContext& context, std::span<const QueryTerm> terms, std::span<const ScoredBook> matches) {
  const std::vector<std::string> lookups = plan_series_lookups(terms);
  if (lookups.empty()) return std::vector<SeriesCandidate>();
  std::vector<std::string> rivals;
  for (const ScoredBook& book : matches)
    if (rivals.size() < kSeriesRivalsMax) rivals.push_back(book.id);
  std::vector<postgres::Param> params = {lookups, rivals,
                                         static_cast<int64_t>(kSeriesCandidatesMax)};
  FilteredStatement::add_params(context.filters, params);
  BOOKSTORE_ASSIGN_OR_RETURN(const auto rows,
                             context.connection.query(series_statement()(context.filters),
                                                      std::move(params), context.deadline));
  return postgres::undamaged<SeriesCandidate>(rows);
}

absl::Status KeywordSearch::add_series_matches(SearchContext& context, Result& result) {
  const std::vector<QueryTerm>& terms = context.parsed.terms;
  BOOKSTORE_ASSIGN_OR_RETURN(auto candidates,
                             find_series_candidates(context, terms, result.matches));
  std::vector<std::string> found = rank_series(context.folded_query, terms, candidates);
  if (found.empty()) {
    const auto renamed = rename_by_first_volume(context.folded_query, terms, candidates);
    BOOKSTORE_ASSIGN_OR_RETURN(candidates, find_series_candidates(context, renamed, {}));
    std::string query;
    for (const QueryTerm& term : renamed) query += term.text + " ";
    found = rank_series(query, renamed, candidates);
  }
  result.exact_matches = put_first(std::move(result.exact_matches), found);
  result.exact_matches.resize(std::min(result.exact_matches.size(), kListDepth));
  return absl::OkStatus();
}

absl::StatusOr<KeywordSearch::Result> KeywordSearch::search(const std::string& query,
                                                            const Filters& filters,
                                                            base::Deadline deadline) {
  Filters with_phrases = filters;
  with_phrases.phrases = quoted_phrases(query);
  if (with_phrases.phrases.empty()) return search_with_qualifiers(query, filters, deadline);
  BOOKSTORE_ASSIGN_OR_RETURN(Result result, search_once(query, with_phrases, deadline));
  BOOKSTORE_ASSIGN_OR_RETURN(
      result, keep_phrases(pool_, std::move(result), with_phrases.phrases, deadline));
  result.by_phrase = best_book(result).match != Match::kRelated;
  if (result.by_phrase) return result;
  const std::string words = without_quotation_marks(query);
  BOOKSTORE_ASSIGN_OR_RETURN(result, search_with_qualifiers(words, filters, deadline));
  if (result.corrected_query.empty() && best_book(result).match != Match::kRelated)
    result.corrected_query = words;
  return result;
}

// Ignores the qualifiers unless the whole query matches equally well, as "the jungle book" does.
// The search without them comes first, so that a query without a match, such as a plot, needs only
// one.
absl::StatusOr<KeywordSearch::Result> KeywordSearch::search_with_qualifiers(
    const std::string& query, const Filters& filters, base::Deadline deadline) {
  const QualifiedQuery split = split_qualifiers(query);
  if (split.rest.empty()) return search_with_numbers(query, filters, deadline);
  BOOKSTORE_ASSIGN_OR_RETURN(Result rest, search_with_numbers(split.rest, filters, deadline));
  const Match best = best_book(rest).match;
  if (best == Match::kRelated) return rest;
  BOOKSTORE_ASSIGN_OR_RETURN(Result whole, search_corrected(query, filters, deadline));
  const bool corrects_more = !whole.corrected_query.empty() && rest.corrected_query.empty();
  if (best_book(whole).match >= std::min(best, Match::kTitle) && !corrects_more) return whole;

  Filters wanted = filters;
  if (!wanted.binding) wanted.binding = split.binding;
  if (!wanted.condition) wanted.condition = split.condition;
  if (wanted == filters) return rest;
  BOOKSTORE_ASSIGN_OR_RETURN(Result offers, search_with_numbers(split.rest, wanted, deadline));
  for (const ScoredBook& book : offers.matches)
    if (book.match >= best) offers.exact_matches.push_back(book.id);
  rest.exact_matches = put_first(std::move(offers.exact_matches), rest.exact_matches);
  rest.exact_matches.resize(std::min(rest.exact_matches.size(), kListDepth));
  return rest;
}

// Retries "dune3" as "dune 3", and "1984" as "nineteen eighty four".
absl::StatusOr<KeywordSearch::Result> KeywordSearch::search_with_numbers(const std::string& query,
                                                                         const Filters& filters,
                                                                         base::Deadline deadline) {
  BOOKSTORE_ASSIGN_OR_RETURN(Result result, search_corrected(query, filters, deadline));
  if (const std::string apart = with_volume_apart(query);
      !apart.empty() && result.known_term_share < 1) {
    BOOKSTORE_ASSIGN_OR_RETURN(Result volumes, search_once(apart, filters, deadline));
    // Spelling correction may have found the same series. Any other exact match is an id or code.
    const auto& series = volumes.exact_matches;
    if (!series.empty() &&
        (result.exact_matches.empty() || std::ranges::count(series, result.exact_matches[0]) > 0))
      return volumes;
  }
  const Match best = best_book(result).match;
  const std::string spelled = spell_numbers(query);
  if (best > Match::kTitleInQuery || spelled.empty() ||
      std::ranges::count(query, ' ') >= kTitleWordsMax)
    return result;
  BOOKSTORE_ASSIGN_OR_RETURN(Result retry, search_once(spelled, filters, deadline));
  if (best_book(retry).match < Match::kNameTerms) return result;
  if (retry.corrected_query.empty()) retry.corrected_query = spelled;
  return retry;
}

// A term has several corrections, but the shopper sees one. Only the books that match the shown
// query therefore count as matches, and those of the other corrections are related.
absl::StatusOr<KeywordSearch::Result> KeywordSearch::search_corrected(const std::string& query,
                                                                      const Filters& filters,
                                                                      base::Deadline deadline) {
  BOOKSTORE_ASSIGN_OR_RETURN(Result result, search_once(query, filters, deadline));
  const Match best = best_book(result).match;
  if (result.corrected_query.empty() || best == Match::kRelated || best >= Match::kSeries)
    return result;
  BOOKSTORE_ASSIGN_OR_RETURN(Result shown, search_once(result.corrected_query, filters, deadline));
  if (best_book(shown).match == Match::kRelated) return result;
  for (ScoredBook& book : result.matches) book.match = Match::kRelated;
  for (ScoredBook& book : shown.matches) merge_match(std::move(book), result.matches);
  return result;
}

absl::StatusOr<KeywordSearch::Result> KeywordSearch::search_once(const std::string& query,
                                                                 const Filters& filters,
                                                                 base::Deadline deadline) {
  BOOKSTORE_ASSIGN_OR_RETURN(auto lease, pool_.acquire(deadline));
  postgres::Batch batch(*lease);
  const TradeNumbers numbers = read_trade_numbers(query);
  const bool may_be_identifier = !numbers.codes.empty();
  if (may_be_identifier) {
    std::vector<postgres::Param> exact_params = {numbers.ids, numbers.codes,
                                                 static_cast<int64_t>(kListDepth)};
    Filters by_code = filters;  // A code also finds a sold copy, and may be in quotation marks.
    by_code.by_work = false;
    by_code.phrases.clear();
    FilteredStatement::add_params(by_code, exact_params);
    batch.add(exact_match_statement()(by_code), std::move(exact_params));
  }
  size_t expansion_index = 0;
  if (!numbers.certain) {
    expansion_index = add_query_expansion(batch, query, filters.language.value_or(""), kTermsMax);
    batch.add(kFoldQuery, {query});
  }
  BOOKSTORE_ASSIGN_OR_RETURN(const auto first, batch.run(deadline));
  Result result;
  if (may_be_identifier) result.exact_matches = postgres::undamaged<std::string>(first[0]);
  result.identified = result.exact_matches.size();
  if (numbers.certain) return result;

  BOOKSTORE_ASSIGN_OR_RETURN(ParsedQuery parsed, read_query_expansion(first, expansion_index));
  BOOKSTORE_ASSIGN_OR_RETURN(std::string folded, postgres::one<std::string>(first.back()));
  SearchContext context{*lease, query, filters, deadline, std::move(parsed), std::move(folded)};
  const TextMatch match = plan_text_match(context.parsed.terms, context.parsed.book_count,
                                          static_cast<int64_t>(kCandidatesMax));
  result.has_known_term = context.parsed.has_known_term();
  result.known_term_share = context.parsed.known_term_share();
  BOOKSTORE_ASSIGN_OR_RETURN(const double coverage, add_matches(context, match, result));
  const bool has_all_terms = coverage >= kFullCoverage * total_weight(match);
  BOOKSTORE_RETURN_IF_ERROR(demote_uncertain_correction(context, result));
  BOOKSTORE_RETURN_IF_ERROR(add_prefix_matches(context, result));
  if (!has_all_terms && best_book(result).match < Match::kTitlePrefix)
    BOOKSTORE_RETURN_IF_ERROR(retry_with_substitution(context, result));
  BOOKSTORE_RETURN_IF_ERROR(add_series_matches(context, result));
  demote_shorter_titles(result);
  const ScoredBook best = best_book(result);
  if (best.match == Match::kRelated && !has_all_terms) return result;
  BOOKSTORE_ASSIGN_OR_RETURN(result.corrected_query,
                             correct_for_book(*lease, query, context.parsed.terms,
                                              context.substitutes, best.id, deadline));
  return result;
}

}  // namespace bookstore::catalogue
