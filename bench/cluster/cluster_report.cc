#include "bench/cluster/cluster_report.h"

#include <algorithm>

#include "absl/strings/str_format.h"
#include "json/json.h"

namespace bookstore::bench {
namespace {

using Rounds = std::vector<ClusterFigures>;

template <class Pick>
double median(const Rounds& rounds, const Pick& pick) {
  std::vector<double> values;
  for (const ClusterFigures& round : rounds) values.push_back(pick(round));
  std::sort(values.begin(), values.end());
  const size_t middle = values.size() / 2;
  return values.size() % 2 == 1 ? values[middle] : (values[middle - 1] + values[middle]) / 2;
}

// Takes the median of each metric separately, because a round with good throughput may have a bad
// tail latency.
ClusterFigures medians(const Rounds& rounds) {
  ClusterFigures all;
  all.load.per_s = median(rounds, [](const auto& round) { return round.load.per_s; });
  all.load.p50_ms = median(rounds, [](const auto& round) { return round.load.p50_ms; });
  all.load.p99_ms = median(rounds, [](const auto& round) { return round.load.p99_ms; });
  all.cpu_us = median(rounds, [](const auto& round) { return round.cpu_us; });
  return all;
}

// Returns the median throughput ratio of adjacent runs, so that background load affects both sides
// alike.
double ratio(const ClusterRow& row) {
  Rounds ratios;
  for (size_t round = 0; round < row.etcd.size(); ++round)
    ratios.push_back({{row.ours[round].load.per_s / row.etcd[round].load.per_s}});
  return medians(ratios).load.per_s;
}

std::vector<terminal::Cell> cells_of(const ClusterRow& row, const char* who, const Rounds& rounds) {
  const ClusterFigures figures = medians(rounds);
  return {{std::to_string(row.clients)},
          {who},
          {absl::StrFormat("%.0f", figures.load.per_s)},
          {absl::StrFormat("%.2f ms", figures.load.p50_ms)},
          {absl::StrFormat("%.2f ms", figures.load.p99_ms)},
          {absl::StrFormat("%.0f us", figures.cpu_us)}};
}

json::Object figures_json(const Rounds& rounds) {
  const ClusterFigures figures = medians(rounds);
  json::Array rates;
  for (const ClusterFigures& round : rounds) rates.emplace_back(round.load.per_s);
  return {{"writes_per_s", figures.load.per_s},
          {"p50_ms", figures.load.p50_ms},
          {"p99_ms", figures.load.p99_ms},
          {"cpu_us_per_write", figures.cpu_us},
          {"rounds_writes_per_s", std::move(rates)}};
}

}  // namespace

void print_table(const std::vector<ClusterRow>& rows, terminal::Console& console) {
  std::vector<std::vector<terminal::Cell>> cells;
  for (const ClusterRow& row : rows) {
    cells.push_back(cells_of(row, "order executors", row.ours));
    if (row.etcd.empty()) continue;
    cells.back().push_back({absl::StrFormat("%.2f x", ratio(row))});
    cells.push_back(cells_of(row, "etcd", row.etcd));
  }
  std::vector<std::string> header = {"clients", "system", "writes/s", "p50",
                                     "p99",     "CPU per write"};
  if (!rows.front().etcd.empty()) header.emplace_back("vs. etcd");
  console.table(header, cells);
}

std::string to_json(const std::vector<ClusterRow>& rows) {
  json::Array all;
  for (const ClusterRow& row : rows) {
    json::Object object{{"clients", row.clients}, {"order_executors", figures_json(row.ours)}};
    if (!row.etcd.empty()) {
      object["etcd"] = figures_json(row.etcd);
      object["ratio"] = ratio(row);
    }
    all.push_back(std::move(object));
  }
  return json::write(all);
}

}  // namespace bookstore::bench
