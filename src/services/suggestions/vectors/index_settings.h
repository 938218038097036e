#pragma once

#include "postgres/connection.h"

namespace bookstore::suggestions {

// Added to a batch before a statement that goes by the vectors' index. $1: HNSW's list of
// candidates, as text. $2: kUntilEnough where a filter may drop candidates, so that it looks on
// until enough have passed; kOnce where it cannot, which takes a third less. The index gives the
// order, and whoever sorts or hashes instead has looked at everything; the planner is not left to
// choose. Holds for the transaction.
inline constexpr postgres::Statement kByIndex{
    "SELECT set_config('hnsw.ef_search', $1, true), "
    " set_config('hnsw.iterative_scan', $2, true), "
    " set_config('enable_sort', 'off', true), set_config('enable_hashjoin', 'off', true), "
    " set_config('enable_mergejoin', 'off', true)"};
inline constexpr char kUntilEnough[] = "relaxed_order", kOnce[] = "off";
// And after it, where others follow: their plans, too, are made once and kept.
inline constexpr postgres::Statement kAsUsual{
    "SELECT set_config('enable_sort', 'on', true), set_config('enable_hashjoin', 'on', true), "
    " set_config('enable_mergejoin', 'on', true)"};

// HNSW's list of candidates: a longer one finds more and takes longer.
inline constexpr int kEfSearch = 72;

}  // namespace bookstore::suggestions
