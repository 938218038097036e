#include "bench/cluster/cluster_report.h"

#include <algorithm>

#include "absl/strings/str_format.h"
#include "json/json.h"

namespace bookstore::bench {
namespace {

using Rounds = std::vector<ClusterResult>;

template <class Pick>
double median(const Rounds& rounds, const Pick& pick) {
  std::vector<double> values;
  for (const ClusterResult& round : rounds) values.push_back(pick(round));
  std::sort(values.begin(), values.end());
  const size_t middle = values.size() / 2;
  return values.size() % 2 == 1 ? values[middle] : (values[middle - 1] + values[middle]) / 2;
}

// Takes the median of each metric separately, because a round with good throughput may have a bad
// tail latency.
ClusterResult medians(const Rounds& rounds) {
  ClusterResult all;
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

std::vector<terminal::Cell> cells_of(const ClusterRow& row, const char* system_name,
                                     const Rounds& rounds) {
  const ClusterResult result = medians(rounds);
  return {{std::to_string(row.clients)},
          {system_name},
          {absl::StrFormat("%.0f", result.load.per_s)},
          {absl::StrFormat("%.2f ms", result.load.p50_ms)},
          {absl::StrFormat("%.2f ms", result.load.p99_ms)},
          {absl::StrFormat("%.0f us", result.cpu_us)}};
}

json::Object result_json(const Rounds& rounds) {
  const ClusterResult result = medians(rounds);
  json::Array rates;
  for (const ClusterResult& round : rounds) rates.emplace_back(round.load.per_s);
  return {{"writes_per_s", result.load.per_s},
          {"p50_ms", result.load.p50_ms},
          {"p99_ms", result.load.p99_ms},
          {"cpu_us_per_write", result.cpu_us},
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
  std::vector<std::string> header = {"clients", "system", "writes/s",
                                     "p50",     "p99",    "CPU per write"};
  if (!rows.front().etcd.empty()) header.emplace_back("vs. etcd");
  console.table(header, cells);
}

std::string to_json(const std::vector<ClusterRow>& rows) {
  json::Array all;
  for (const ClusterRow& row : rows) {
    json::Object object{{"clients", row.clients}, {"order_executors", result_json(row.ours)}};
    if (!row.etcd.empty()) {
      object["etcd"] = result_json(row.etcd);
      object["ratio"] = ratio(row);
    }
    all.push_back(std::move(object));
  }
  return json::write(all);
}

}  // namespace bookstore::bench
