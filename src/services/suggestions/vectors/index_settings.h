#pragma once

#include "postgres/connection.h"

namespace bookstore::suggestions {

// Transaction-local settings for queries that use the HNSW index. Add this statement to the batch
// before such a query. It disables sorts, hash joins and merge joins, because plans with them would
// scan all rows instead of following the index order.
//
// $1 is hnsw.ef_search as text. $2 is hnsw.iterative_scan: kIterativeScanOn if a filter can drop
// candidates, so that the scan continues until enough rows match, or else kIterativeScanOff, which
// takes a third less time.
inline constexpr postgres::Statement kHnswSettings{
    "SELECT set_config('hnsw.ef_search', $1, true), "
    " set_config('hnsw.iterative_scan', $2, true), "
    " set_config('enable_sort', 'off', true), set_config('enable_hashjoin', 'off', true), "
    " set_config('enable_mergejoin', 'off', true)"};
inline constexpr char kIterativeScanOn[] = "relaxed_order", kIterativeScanOff[] = "off";
// Restores the planner settings. Add it if other statements follow in the batch, which would
// otherwise be planned, and their plans cached, without sorts and those joins.
inline constexpr postgres::Statement kRestoreSettings{
    "SELECT set_config('enable_sort', 'on', true), set_config('enable_hashjoin', 'on', true), "
    " set_config('enable_mergejoin', 'on', true)"};

// Default hnsw.ef_search, the size of the candidate list. Larger values raise recall and latency.
inline constexpr int kEfSearch = 72;

}  // namespace bookstore::suggestions
