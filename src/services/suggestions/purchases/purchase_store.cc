#include "suggestions/purchases/purchase_store.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <string_view>
#include <unordered_map>

#include "base/status.h"
#include "postgres/decode.h"
#include "suggestions/ranking/demand.h"
#include "suggestions/vectors/store.h"

namespace bookstore::suggestions {
namespace {

using postgres::Statement;

// --- Counting ------------------------------------------------------------------------------------

constexpr Statement kCursor{"SELECT transaction, order_id FROM suggestions.purchase_cursor"};

// A row is `settled` if its transaction id is below that of every running transaction. No new row
// can then appear before it, so the cursor may pass it.
constexpr Statement kNext{
    "SELECT order_id, completed_transaction, coalesce(customer_id, '') AS customer_id, "
    " encode(customer_key, 'hex') AS customer_key, book_ids, "
    " extract(epoch FROM ordered_at)::float8 / 604800 AS week, "
    " completed_transaction < pg_snapshot_xmin(pg_current_snapshot())::text::bigint AS settled "
    "FROM orders.published_purchases WHERE (completed_transaction, order_id) > ($1, $2) "
    "ORDER BY completed_transaction, order_id LIMIT $3"};

constexpr Statement kAdvance{
    "UPDATE suggestions.purchase_cursor SET transaction = $3, order_id = $4 "
    "WHERE transaction = $1 AND order_id = $2"};

constexpr Statement kStillPublished{
    "SELECT count(*) AS orders FROM orders.published_purchases "
    "WHERE (completed_transaction, order_id) > ($1, $2) "
    "AND (completed_transaction, order_id) <= ($3, $4)"};

constexpr Statement kNames{
    "SELECT name, buyer FROM suggestions.buyer_name WHERE name = ANY($1::text[])"};
// The cursor's row lock excludes other writers, so this and kAddPurchases do without ON CONFLICT,
// which writes another WAL record per row. OFFSET 0 keeps the lookups on the index as tables grow.
constexpr Statement kAddNames{
    "INSERT INTO suggestions.buyer_name (name, buyer) "
    "SELECT name, buyer FROM unnest($1::text[], $2::text[]) AS n(name, buyer) "
    "WHERE NOT EXISTS (SELECT FROM suggestions.buyer_name WHERE name = n.name OFFSET 0)"};

constexpr Statement kBooksByBuyer{
    "SELECT DISTINCT buyer, book_id FROM suggestions.purchase WHERE buyer = ANY($1::text[])"};
constexpr Statement kAddPurchases{
    "INSERT INTO suggestions.purchase (buyer, book_id, customer_id, order_id) "
    "SELECT DISTINCT ON (buyer, book_id, customer_id) buyer, book_id, customer_id, order_id "
    "FROM unnest($1::text[], $2::text[], $3::text[], $4::text[]) WITH ORDINALITY "
    " AS p(buyer, book_id, customer_id, order_id, position) "
    "WHERE NOT EXISTS (SELECT FROM suggestions.purchase "
    " WHERE (buyer, book_id, customer_id) = (p.buyer, p.book_id, p.customer_id) OFFSET 0) "
    "ORDER BY buyer, book_id, customer_id, position"};

// Same formula as combine_demands(). exp() fails on underflow, so its argument is limited.
constexpr Statement kAddBuyers{
    "INSERT INTO suggestions.book_buyers AS b (book_id, buyers, short_demand, demand, long_demand) "
    "SELECT * FROM unnest($1::text[], $2::bigint[], $3::float8[], $4::float8[], $5::float8[]) "
    "ON CONFLICT (book_id) DO UPDATE SET buyers = b.buyers + excluded.buyers, "
    " short_demand = greatest(b.short_demand, excluded.short_demand) "
    "  + ln(1 + exp(-least(abs(b.short_demand - excluded.short_demand), 700))), "
    " demand = greatest(b.demand, excluded.demand) "
    "  + ln(1 + exp(-least(abs(b.demand - excluded.demand), 700))), "
    " long_demand = greatest(b.long_demand, excluded.long_demand) "
    "  + ln(1 + exp(-least(abs(b.long_demand - excluded.long_demand), 700)))"};

// $4 is the shrinkage, $5 the damping, and $6 the minimum number of buyers of a pair.
constexpr Statement kAddPairs{
    "WITH grown AS (INSERT INTO suggestions.pair_buyers AS p (book_id, other_id, buyers) "
    " SELECT book_id, other_id, buyers "
    " FROM unnest($1::text[], $2::text[], $3::bigint[]) AS pair(book_id, other_id, buyers) "
    " ON CONFLICT (book_id, other_id) DO UPDATE SET buyers = p.buyers + excluded.buyers "
    " RETURNING book_id, other_id, buyers), "
    "sides AS (SELECT book_id, other_id AS neighbour_id, buyers FROM grown WHERE buyers >= $6 "
    " UNION ALL SELECT other_id, book_id, buyers FROM grown WHERE buyers >= $6) "
    "INSERT INTO suggestions.neighbour (book_id, neighbour_id, buyers, score) "
    "SELECT side.book_id, side.neighbour_id, side.buyers, "
    " suggestions.co_purchase_score(side.buyers, book.buyers, neighbour.buyers, $4, $5) "
    "FROM sides side JOIN suggestions.book_buyers book ON book.book_id = side.book_id "
    "JOIN suggestions.book_buyers neighbour ON neighbour.book_id = side.neighbour_id "
    "ON CONFLICT (book_id, neighbour_id) DO UPDATE SET buyers = excluded.buyers, "
    " score = excluded.score RETURNING book_id"};

// Keeps the best $2 neighbours of each book. $3 is the shrinkage and $4 the damping. Ranks by
// recomputed scores, because a pair that was last counted when its book had few buyers has an
// inflated stored score until it is bought again. A dropped pair is restored the next time it is
// counted.
constexpr Statement kTrim{
    "WITH full_books AS (SELECT book_id FROM suggestions.neighbour "
    " WHERE book_id = ANY($1::text[]) GROUP BY book_id HAVING count(*) > $2), "
    "placed AS (SELECT n.book_id, n.neighbour_id, row_number() OVER (PARTITION BY n.book_id "
    "  ORDER BY suggestions.co_purchase_score(n.buyers, book.buyers, neighbour.buyers, $3, $4) "
    "   DESC, n.neighbour_id) AS place "
    " FROM suggestions.neighbour n JOIN full_books USING (book_id) "
    " JOIN suggestions.book_buyers book ON book.book_id = n.book_id "
    " JOIN suggestions.book_buyers neighbour ON neighbour.book_id = n.neighbour_id) "
    "DELETE FROM suggestions.neighbour n USING placed p "
    "WHERE p.place > $2 AND n.book_id = p.book_id AND n.neighbour_id = p.neighbour_id"};

constexpr Statement kRefreshScores{
    "WITH now AS (SELECT n.book_id, n.neighbour_id, "
    "  suggestions.co_purchase_score(n.buyers, book.buyers, neighbour.buyers, $1, $2) AS score "
    " FROM suggestions.neighbour n "
    " JOIN suggestions.book_buyers book ON book.book_id = n.book_id "
    " JOIN suggestions.book_buyers neighbour ON neighbour.book_id = n.neighbour_id) "
    "UPDATE suggestions.neighbour n SET score = now.score FROM now "
    "WHERE n.book_id = now.book_id AND n.neighbour_id = now.neighbour_id "
    " AND abs(n.score - now.score) > 0.01 * now.score"};

// --- Cancellations -------------------------------------------------------------------------------

// An order is subtracted only after it has been counted. One that is no longer published has no
// purchase rows or no effect, so its week does not matter.
constexpr Statement kCancellations{R"(
  SELECT c.order_id, coalesce(extract(epoch FROM p.ordered_at)::float8 / 604800, 0) AS week
  FROM suggestions.purchase_cursor counted, suggestions.cancellation c
  LEFT JOIN LATERAL (SELECT * FROM orders.published_purchases WHERE order_id = c.order_id OFFSET 0) p
    ON true
  WHERE p.order_id IS NULL
    OR (p.completed_transaction, p.order_id) <= (counted.transaction, counted.order_id)
  LIMIT $1)"};

constexpr Statement kLockCursor{"SELECT FROM suggestions.purchase_cursor FOR UPDATE"};

// Reverses the counting of the order $1, whose demand is $2. $3 is the minimum number of buyers of
// a pair. All subqueries see the purchases from before the deletion. A demand is stored as a
// logarithm. Its remainder has a lower bound, because rounding can make it zero if the other
// purchases are much older.
constexpr Statement kSubtract{R"(
  WITH taken AS (DELETE FROM suggestions.cancellation WHERE order_id = $1),
  deleted AS (
    DELETE FROM suggestions.purchase
    WHERE (buyer = $1 AND order_id = buyer) OR (order_id = $1 AND order_id <> buyer)
    RETURNING buyer, book_id),
  lost AS (
    SELECT * FROM deleted d WHERE NOT EXISTS (
      SELECT FROM suggestions.purchase p
      WHERE p.buyer = d.buyer AND p.book_id = d.book_id AND p.order_id <> $1)),
  side AS (
    SELECT DISTINCT side.* FROM lost JOIN suggestions.purchase p USING (buyer),
      LATERAL (VALUES (lost.book_id, p.book_id), (p.book_id, lost.book_id)) side(book_id, other_id)),
  fewer_pairs AS (
    UPDATE suggestions.pair_buyers SET buyers = buyers - 1
    WHERE (book_id, other_id) IN (TABLE side) AND buyers > 1),
  no_pairs AS (
    DELETE FROM suggestions.pair_buyers WHERE (book_id, other_id) IN (TABLE side) AND buyers = 1),
  weaker_neighbours AS (
    UPDATE suggestions.neighbour SET buyers = buyers - 1
    WHERE (book_id, neighbour_id) IN (TABLE side) AND buyers > $3),
  no_neighbours AS (
    DELETE FROM suggestions.neighbour WHERE (book_id, neighbour_id) IN (TABLE side) AND buyers <= $3),
  no_buyers AS (
    DELETE FROM suggestions.book_buyers WHERE book_id IN (SELECT book_id FROM lost) AND buyers = 1)
  UPDATE suggestions.book_buyers SET buyers = buyers - 1, (short_demand, demand, long_demand) = (
    SELECT rest[1], rest[2], rest[3] FROM (SELECT ARRAY(
      SELECT total + ln(greatest(1 - exp(least(greatest(own - total, -700), 0)), 1e-9))
      FROM unnest(ARRAY[short_demand, demand, long_demand], $2::float8[]) AS horizon(total, own))
      AS rest) demands)
  WHERE book_id IN (SELECT book_id FROM lost) AND buyers > 1)"};

// --- Queries -------------------------------------------------------------------------------------

constexpr Statement kBoughtBy{
    "SELECT p.book_id FROM suggestions.buyer_name n "
    "JOIN suggestions.purchase p ON p.buyer = n.buyer AND p.customer_id = n.name "
    "WHERE n.name = $1 ORDER BY p.order_id DESC, p.book_id LIMIT $2"};

constexpr Statement kBoughtWith{
    "SELECT b.book_id, anchor.book_id AS anchor_id, n.buyers, n.score, b.title, b.authors, "
    " b.subjects, b.work_id, b.subtitle, b.series, b.volume, b.language, s.free "
    "FROM unnest($1::text[]) AS anchor(book_id) CROSS JOIN LATERAL ("
    " SELECT neighbour_id, buyers, score FROM suggestions.neighbour "
    " WHERE book_id = anchor.book_id ORDER BY score DESC, neighbour_id LIMIT $3) n "
    "JOIN catalogue.published_books b ON b.book_id = n.neighbour_id "
    "CROSS JOIN suggestions.suggestible_stock(n.neighbour_id) s "
    "WHERE n.neighbour_id <> ALL($2::text[]) ORDER BY b.book_id, anchor.book_id"};

// $3 is the minimum number of buyers for sales to count. The sales columns are null below it.
// OFFSET 0 rules out a merge join, which would read the whole catalogue in the order of the ids.
constexpr Statement kByAuthors{
    "SELECT b.* FROM (SELECT DISTINCT unnest(authors) AS name FROM catalogue.published_books "
    "  WHERE book_id = ANY($1::text[]) ORDER BY name LIMIT $5) author "
    "CROSS JOIN LATERAL ("
    " SELECT c.book_id, c.title, c.authors, c.subjects, "
    " c.work_id, c.subtitle, c.series, c.volume, c.language, s.free, p.buyers, p.short_demand, "
    "  p.demand, p.long_demand "
    " FROM (SELECT * FROM catalogue.published_books "
    "  WHERE authors @> ARRAY[author.name] OFFSET 0) c "
    " CROSS JOIN suggestions.suggestible_stock(c.book_id) s "
    " LEFT JOIN suggestions.book_buyers p ON p.book_id = c.book_id AND p.buyers >= $3 "
    " WHERE c.stocked AND c.book_id <> ALL($2::text[]) "
    " ORDER BY p.demand DESC NULLS LAST, c.book_id LIMIT $4) b"};

constexpr Statement kTrending{
    "SELECT b.book_id, b.title, b.authors, b.subjects, "
    " b.work_id, b.subtitle, b.series, b.volume, b.language, s.free, "
    " p.buyers, p.short_demand, p.demand, p.long_demand "
    "FROM suggestions.book_buyers p JOIN catalogue.published_books b USING (book_id) "
    "CROSS JOIN suggestions.suggestible_stock(p.book_id) s "
    "WHERE p.buyers >= $2 AND p.book_id <> ALL($1::text[]) "
    "ORDER BY p.demand DESC, p.book_id LIMIT $3"};

constexpr Statement kSalesOfBooks{
    "SELECT book_id, buyers, short_demand, demand, long_demand FROM suggestions.book_buyers "
    "WHERE book_id = ANY($1::text[]) AND buyers >= $2"};

constexpr Statement kSellable{
    "SELECT book_id FROM unnest($1::text[]) book_id, suggestions.suggestible_stock(book_id)"};

Sales sales_of_row(const postgres::Row& row, double week) {
  if (row.is_null("buyers")) return {};
  return sales_at(row.int64("buyers"),
                  {row.real("short_demand"), row.real("demand"), row.real("long_demand")}, week);
}

// A book with two matching authors appears twice. merge() removes the duplicate.
std::vector<Candidate> read_sales_candidates(const postgres::Result& rows, double week) {
  std::vector<Candidate> candidates;
  postgres::read_each(rows, [&](const postgres::Row& row) {
    Candidate candidate{read_book(row), row.int64("free"), {}, {}, sales_of_row(row, week)};
    if (row.status().ok()) candidates.push_back(std::move(candidate));
  }).IgnoreError();
  return candidates;
}

}  // namespace

absl::StatusOr<PurchaseStore::OrderBatch> PurchaseStore::read_next(size_t limit,
                                                                   base::Deadline deadline) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto cursor, pool_.query(kCursor, {}, deadline));
  OrderBatch next;
  BOOKSTORE_RETURN_IF_ERROR(postgres::read_one(cursor, [&](const postgres::Row& row) {
    next.from_transaction = next.to_transaction = row.int64("transaction");
    next.from_order = next.to_order = row.text("order_id");
  }));
  BOOKSTORE_ASSIGN_OR_RETURN(
      const auto rows,
      pool_.query(kNext, {next.from_transaction, next.from_order, limit}, deadline));
  // A damaged order counts as one without books, so that the cursor passes it.
  postgres::read_each(rows, [&](const postgres::Row& row) {
    next.held_back |= !row.boolean("settled");
    if (next.held_back) return;
    next.purchases.push_back({row.text("order_id"), row.text("customer_id"),
                              row.text("customer_key"), row.texts("book_ids"), row.real("week")});
    if (!row.status().ok()) next.purchases.back().book_ids.clear();
    next.to_transaction = row.int64("completed_transaction");
    next.to_order = row.text("order_id");
  }).IgnoreError();
  return next;
}

absl::StatusOr<PurchaseStore::Progress> PurchaseStore::count_next(size_t limit,
                                                                  base::Deadline deadline) {
  BOOKSTORE_ASSIGN_OR_RETURN(const OrderBatch next, read_next(limit, deadline));
  if (!next.purchases.empty()) {
    BOOKSTORE_RETURN_IF_ERROR(postgres::in_transaction(
        pool_, deadline,
        [&](postgres::Transaction& transaction) { return write(transaction, next); },
        // Safe because a database crash rolls back the cursor together with the counts.
        {.durability = postgres::Durability::kRelaxed}));
  }
  return Progress{next.purchases.size(), next.purchases.size() == limit, next.held_back};
}

absl::Status PurchaseStore::write(postgres::Transaction& transaction, const OrderBatch& next) {
  // Advances the cursor first. If two callers read the same orders, the second blocks on the row
  // lock here and then finds that the cursor has changed.
  BOOKSTORE_ASSIGN_OR_RETURN(const auto advanced,
                             transaction.query(kAdvance, {next.from_transaction, next.from_order,
                                                          next.to_transaction, next.to_order}));
  if (advanced.affected() == 0)
    return absl::CancelledError("another instance already counted these orders");
  // An erasure takes the same row lock, so it is either visible here or deletes what is written.
  BOOKSTORE_ASSIGN_OR_RETURN(
      const auto published,
      transaction.query(kStillPublished, {next.from_transaction, next.from_order,
                                          next.to_transaction, next.to_order}));
  BOOKSTORE_ASSIGN_OR_RETURN(const auto still_published, postgres::one<size_t>(published));
  if (still_published != next.purchases.size())
    return absl::CancelledError("an order of this batch has been anonymised");

  std::vector<std::string> batch_aliases;
  for (const Purchase& purchase : next.purchases) {
    for (const std::string* name : {&purchase.customer_id, &purchase.customer_key}) {
      if (!name->empty()) batch_aliases.push_back(*name);
    }
  }
  BOOKSTORE_ASSIGN_OR_RETURN(BuyerAliases aliases, postgres::by_key<std::string>(
                                                       transaction.query(kNames, {batch_aliases})));

  std::vector<std::string> buyers, book_buyers, books, customers, orders;
  for (const Purchase& purchase : next.purchases) {
    buyers.push_back(buyer_of(purchase, aliases));
    for (const std::string& book : purchase.book_ids) {
      book_buyers.push_back(buyers.back());
      books.push_back(book);
      customers.push_back(purchase.customer_id);
      orders.push_back(purchase.order_id);
    }
  }
  BOOKSTORE_ASSIGN_OR_RETURN(const auto purchase_rows, transaction.query(kBooksByBuyer, {buyers}));
  BooksByBuyer books_by_buyer;
  BOOKSTORE_RETURN_IF_ERROR(postgres::read_each(purchase_rows, [&](const postgres::Row& row) {
    books_by_buyer[row.text("buyer")].insert(row.text("book_id"));
  }));
  const CountDeltas deltas = count(next.purchases, aliases, books_by_buyer, config_);

  std::vector<std::string> alias_column, buyer_column;
  for (const auto& [name, buyer] : aliases) {
    alias_column.push_back(name);
    buyer_column.push_back(buyer);
  }
  BOOKSTORE_RETURN_IF_ERROR(transaction.query(kAddNames, {alias_column, buyer_column}).status());
  BOOKSTORE_RETURN_IF_ERROR(
      transaction.query(kAddPurchases, {book_buyers, books, customers, orders}).status());
  return write_deltas(transaction, deltas);
}

absl::Status PurchaseStore::write_deltas(postgres::Transaction& transaction,
                                         const CountDeltas& deltas) {
  if (deltas.buyers.empty()) return absl::OkStatus();
  std::vector<std::string> books;
  std::vector<int64_t> buyers;
  std::array<std::vector<double>, kHorizons> demands;
  for (const auto& [book, increment] : deltas.buyers) {
    books.push_back(book);
    buyers.push_back(increment);
    for (size_t i = 0; i < kHorizons; ++i) demands[i].push_back(deltas.demand.at(book)[i]);
  }
  BOOKSTORE_RETURN_IF_ERROR(transaction
                                .query(kAddBuyers, {books, buyers, demands[kShortTerm],
                                                    demands[kMediumTerm], demands[kLongTerm]})
                                .status());
  if (deltas.pairs.empty()) return absl::OkStatus();
  std::vector<std::string> firsts, seconds;
  std::vector<int64_t> pairs;
  for (const auto& [pair, increment] : deltas.pairs) {
    firsts.push_back(pair.first);
    seconds.push_back(pair.second);
    pairs.push_back(increment);
  }
  BOOKSTORE_ASSIGN_OR_RETURN(
      const auto neighbour_rows,
      transaction.query(kAddPairs, {firsts, seconds, pairs, config_.shrinkage, config_.damping,
                                    config_.buyers_min}));
  std::set<std::string> touched;
  BOOKSTORE_RETURN_IF_ERROR(postgres::read_each(
      neighbour_rows, [&](const postgres::Row& row) { touched.insert(row.text("book_id")); }));
  if (touched.empty()) return absl::OkStatus();
  return transaction
      .query(kTrim, {std::vector<std::string>(touched.begin(), touched.end()),
                     config_.neighbours_max, config_.shrinkage, config_.damping})
      .status();
}

absl::StatusOr<bool> PurchaseStore::subtract_canceled(size_t limit, base::Deadline deadline) {
  BOOKSTORE_ASSIGN_OR_RETURN(
      const auto weeks, postgres::by_key<double>(pool_.query(kCancellations, {limit}, deadline)));
  if (weeks.empty()) return false;
  const auto subtract = [&](postgres::Transaction& transaction) -> absl::Status {
    BOOKSTORE_RETURN_IF_ERROR(transaction.query(kLockCursor, {}).status());
    for (const auto& [order_id, week] : weeks) {
      const Demand demand = demand_of(week);
      const std::vector<double> horizons(demand.begin(), demand.end());
      BOOKSTORE_RETURN_IF_ERROR(
          transaction.query(kSubtract, {order_id, horizons, config_.buyers_min}).status());
    }
    return absl::OkStatus();
  };
  BOOKSTORE_RETURN_IF_ERROR(postgres::in_transaction(pool_, deadline, subtract));
  return weeks.size() == limit;
}

absl::StatusOr<int64_t> PurchaseStore::refresh_scores(base::Deadline deadline) {
  BOOKSTORE_ASSIGN_OR_RETURN(
      const auto rows, pool_.query(kRefreshScores, {config_.shrinkage, config_.damping}, deadline));
  return rows.affected();
}

absl::StatusOr<std::vector<std::string>> PurchaseStore::bought_by(const std::string& customer_id,
                                                                  base::Deadline deadline) {
  if (customer_id.empty()) return std::vector<std::string>();
  return postgres::all<std::string>(pool_.query(kBoughtBy, {customer_id, kOwnedMax}, deadline));
}

PurchaseStore::ResultIndices PurchaseStore::add_candidate_queries(
    postgres::Batch& batch, const CandidateQuery& query) const {
  const auto& [anchors, excluded, trending] = query;
  ResultIndices indices;
  indices.bought_with = batch.add(kBoughtWith, {anchors, excluded, kBoughtWithMax});
  indices.by_authors =
      batch.add(kByAuthors, {anchors, excluded, config_.buyers_min, kByAuthorMax, kAuthorsMax});
  if (trending > 0) {
    indices.trending = batch.add(kTrending, {excluded, config_.buyers_min, trending});
  }
  return indices;
}

std::vector<Candidate> PurchaseStore::read_candidates(const std::vector<postgres::Result>& results,
                                                      ResultIndices indices) const {
  const double week = week_of(pool_.clock().wall_ms());
  std::vector<Candidate> bought_with;
  postgres::read_each(results[indices.bought_with], [&](const postgres::Row& row) {
    if (bought_with.empty() || bought_with.back().book.id != row.raw("book_id")) {
      bought_with.push_back({read_book(row), row.int64("free"), {}, {}});
    }
    bought_with.back().bought_with.push_back(
        {row.text("anchor_id"), row.int64("buyers"), row.real("score")});
    if (!row.status().ok()) bought_with.pop_back();
  }).IgnoreError();
  auto found =
      merge(std::move(bought_with), read_sales_candidates(results[indices.by_authors], week));
  if (!indices.trending) return found;
  return merge(std::move(found), read_sales_candidates(results[*indices.trending], week));
}

size_t PurchaseStore::add_sales_query(postgres::Batch& batch,
                                      const std::vector<Candidate>& candidates) const {
  std::vector<std::string_view> book_ids;
  for (const Candidate& candidate : candidates)
    if (candidate.sales.buyers == 0) book_ids.push_back(candidate.book.id);
  return batch.add(kSalesOfBooks, {book_ids, config_.buyers_min});
}

void PurchaseStore::read_sales(const postgres::Result& rows,
                               std::vector<Candidate>& candidates) const {
  const double week = week_of(pool_.clock().wall_ms());
  std::unordered_map<std::string_view, Sales> sales;
  postgres::read_each(rows, [&](const postgres::Row& row) {
    const Sales of_book = sales_of_row(row, week);
    if (row.status().ok()) sales[row.raw("book_id")] = of_book;
  }).IgnoreError();
  for (Candidate& candidate : candidates) {
    const auto found = sales.find(candidate.book.id);
    if (found != sales.end()) candidate.sales = found->second;
  }
}

absl::StatusOr<std::vector<Suggestion>> PurchaseStore::popular(
    const std::vector<std::string>& excluded, size_t limit, base::Deadline deadline) {
  BOOKSTORE_ASSIGN_OR_RETURN(
      const auto rows, pool_.query(kTrending, {excluded, config_.buyers_min, limit}, deadline));
  std::vector<Suggestion> suggestions;
  double best_demand = 0;
  postgres::read_each(rows, [&](const postgres::Row& row) {
    if (suggestions.empty()) best_demand = row.real("demand");
    const double share_of_best = std::exp(row.real("demand") - best_demand);
    suggestions.push_back({read_book(row), share_of_best, popularity_reason(row.int64("buyers"))});
    if (!row.status().ok()) suggestions.pop_back();
  }).IgnoreError();
  return suggestions;
}

absl::StatusOr<std::set<std::string>> PurchaseStore::sellable(
    const std::vector<std::string>& book_ids, base::Deadline deadline) {
  BOOKSTORE_ASSIGN_OR_RETURN(
      const auto ids, postgres::all<std::string>(pool_.query(kSellable, {book_ids}, deadline)));
  return std::set(ids.begin(), ids.end());
}

std::vector<Candidate> merge(std::vector<Candidate> first, std::vector<Candidate> second) {
  std::unordered_map<std::string, size_t> indices;
  for (size_t i = 0; i < first.size(); ++i) indices.emplace(first[i].book.id, i);
  for (Candidate& other : second) {
    const auto [entry, is_new] = indices.emplace(other.book.id, first.size());
    if (is_new) {
      first.push_back(std::move(other));
      continue;
    }
    Candidate& same = first[entry->second];
    if (same.similarities.empty()) same.similarities = std::move(other.similarities);
    if (same.bought_with.empty()) same.bought_with = std::move(other.bought_with);
    if (same.sales.buyers == 0) same.sales = other.sales;
  }
  return first;
}

}  // namespace bookstore::suggestions
