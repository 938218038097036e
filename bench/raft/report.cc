#include "bench/raft/report.h"

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "json/json.h"
#include "terminal/text.h"

namespace bookstore::bench {
namespace {

using terminal::Cell;

std::string rate(double per_s) {
  return absl::StrFormat("%.0f", per_s);
}
std::string with_digits(double value, int digits) {
  return absl::StrFormat("%.*f", digits, value);
}

std::string core_table(const std::vector<CoreRow>& rows) {
  const bool compared = rows.front().peer.has_value();
  std::vector<std::string> header = {"Raft core, in memory, one thread", "entries/s", "allocations",
                                     "bytes"};
  if (compared) {
    for (const char* name : {"etcd/raft: entries/s", "allocations", "bytes", "speedup"}) {
      header.emplace_back(name);
    }
  }
  std::vector<std::vector<Cell>> cells;
  for (const CoreRow& row : rows) {
    std::vector<Cell> line = {{row.workload->description}};
    const auto add = [&](const CoreCost& cost) {
      line.push_back({rate(cost.entries_per_s)});
      line.push_back({with_digits(cost.allocations, 2)});
      line.push_back({rate(cost.allocated_bytes)});
    };
    add(row.ours);
    if (row.peer) {
      add(*row.peer);
      line.push_back({with_digits(row.ours.entries_per_s / row.peer->entries_per_s, 1) + " x"});
    }
    cells.push_back(std::move(line));
  }
  return terminal::format_table(header, cells, false) +
         "allocations and bytes: heap use per committed entry and node\n";
}

std::string log_text(const LogReport& log) {
  const SyncRates& one = log.one_writer;
  const GroupCommit& many = log.many_writers;
  const std::vector<std::vector<Cell>> rows = {
      {{"raw disk, fdatasync/s"}, {rate(one.raw_per_s)}},
      {{"1 writer, entries/s"},
       {absl::StrCat(rate(one.appends_per_s), "  (", rate(100 * one.appends_per_s / one.raw_per_s),
                     " % of the raw disk)")}},
      {{absl::StrCat(log.writers, " writers, entries/s")}, {rate(many.entries_per_s)}},
      {{absl::StrCat(log.writers, " writers, entries per fdatasync")},
       {with_digits(many.entries_per_sync(), 1)}},
      {{absl::StrCat("recovery of ", terminal::format_bytes(log.recovery.bytes), ", ",
                     log.recovery.entries, " entries")},
       {absl::StrCat(with_digits(log.recovery.cold_s, 2), " s from disk, ",
                     with_digits(log.recovery.warm_s, 2), " s from the page cache, ",
                     with_digits(log.recovery.cpu_s, 2), " s of CPU time")}},
  };
  return terminal::format_table({"WAL on disk", ""}, rows, false);
}

json::Object cost_json(const CoreCost& cost) {
  return {{"entries_per_s", cost.entries_per_s},
          {"allocations_per_entry_and_node", cost.allocations},
          {"bytes_per_entry_and_node", cost.allocated_bytes}};
}

}  // namespace

std::string to_text(const RaftReport& report) {
  std::string text;
  if (!report.core.empty()) text += core_table(report.core);
  if (!report.core.empty() && report.log) text += "\n";
  if (report.log) text += log_text(*report.log);
  return text;
}

std::string to_json(const RaftReport& report) {
  json::Object document;
  if (!report.core.empty()) {
    json::Array core;
    for (const CoreRow& row : report.core) {
      json::Object workload{{"workload", row.workload->name}, {"ours", cost_json(row.ours)}};
      if (row.peer) workload["etcd_raft"] = cost_json(*row.peer);
      core.push_back(std::move(workload));
    }
    document["core"] = std::move(core);
  }
  if (report.log) {
    const LogReport& log = *report.log;
    document["log"] = json::Object{{"fdatasync_per_s", log.one_writer.raw_per_s},
                                   {"one_writer_entries_per_s", log.one_writer.appends_per_s},
                                   {"writers", log.writers},
                                   {"entries_per_s", log.many_writers.entries_per_s},
                                   {"entries_per_fdatasync", log.many_writers.entries_per_sync()},
                                   {"recovered_bytes", log.recovery.bytes},
                                   {"recovered_entries", log.recovery.entries},
                                   {"recovery_from_disk_s", log.recovery.cold_s},
                                   {"recovery_from_cache_s", log.recovery.warm_s},
                                   {"recovery_cpu_s", log.recovery.cpu_s}};
  }
  return json::write(document) + "\n";
}

}  // namespace bookstore::bench
