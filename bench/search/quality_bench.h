#pragma once

#include <filesystem>
#include <vector>

#include "absl/status/statusor.h"
#include "bench/search/ranking_quality.h"
#include "bench/search/search_bench.h"
#include "bench/search/searcher.h"
#include "bench/search/shop_search.h"

namespace bookstore::bench {

struct QueryFile {
  std::filesystem::path path;
  std::vector<LabelledQuery> queries;
};

// Measures the ranking quality of the shop's search and of the baselines on each file, prints the
// results to stdout and writes the chart that `options` names.
absl::Status bench_quality(Searcher& searcher, ShopSearch& shop,
                           const std::vector<QueryFile>& files, const BenchSearchOptions& options);

}  // namespace bookstore::bench
