#include "bench/checkout/checkout_report.h"

#include <algorithm>
#include <cstdio>

#include "base/status.h"
#include "json/json.h"

namespace bookstore::bench {
namespace {

constexpr char kServedMetric[] = "bookstore_rpc_served_total";
constexpr double kListedBytesMin = 20;  // Smaller relations are printed as one row.
constexpr double kCheckers = 3;         // verification, fraud, suggestions

using Sample = PlatformSample;

std::string fixed(double value, int digits) {
  char text[64];
  std::snprintf(text, sizeof text, "%.*f", digits, value);
  return text;
}
std::string ms(int64_t us) {
  return fixed(static_cast<double>(us) / 1'000.0, 1) + " ms";
}

// Returns the CPU time that `service` used during the run, or since its restart if it restarted.
double cpu_ms(const BenchReport& report, const std::string& service) {
  const Sample::Service& after = report.after.services.at(service);
  const auto before = report.before.services.find(service);
  const bool same = before != report.before.services.end() && before->second.pid == after.pid;
  return static_cast<double>(after.cpu_ms - (same ? before->second.cpu_ms : 0));
}

// Returns the increase of a counter during the run, summed over all services.
double counter_increase(const BenchReport& report, const std::string& name) {
  double sum = 0;
  for (const auto& [service, after] : report.after.services) {
    const auto before = report.before.services.find(service);
    const bool same = before != report.before.services.end() && before->second.pid == after.pid;
    sum += sum_of(after.metrics, name) - (same ? sum_of(before->second.metrics, name) : 0);
  }
  return sum;
}

// Returns the number of calls served during the run, keyed by "service.Method".
std::map<std::string, double> calls(const BenchReport& report) {
  std::map<std::string, double> by_method;
  for (const auto& [service, after] : report.after.services) {
    for (const auto& [metric, value] : after.metrics) {
      if (!metric.starts_with(kServedMetric)) continue;
      const auto before = report.before.services.find(service);
      double increase = value;
      if (before != report.before.services.end() && before->second.pid == after.pid &&
          before->second.metrics.contains(metric))
        increase -= before->second.metrics.at(metric);
      const size_t from = metric.find("method=\"") + 8;
      by_method[service + "." + metric.substr(from, metric.find('"', from) - from)] += increase;
    }
  }
  return by_method;
}

// Returns true for long polls and index status calls, which are not made on behalf of an order.
bool is_background_call(const std::string& method) {
  return method.ends_with(".IndexStatus") || method.ends_with(".Status");
}

// Returns the calls per order by "service.Method", summed over the instances of each service.
std::map<std::string, double> rpcs_by_purpose(const BenchReport& report) {
  std::map<std::string, double> rpcs;
  for (const auto& [method, count] : calls(report)) {
    if (count == 0 || is_background_call(method)) continue;
    rpcs[method.substr(0, method.find_first_of("-.")) + method.substr(method.find('.'))] +=
        count / static_cast<double>(std::max<uint64_t>(1, report.accepted));
  }
  return rpcs;
}

json::Object quantiles(const LatencyHistogram& histogram) {
  const auto at = [&](double fraction) {
    return static_cast<double>(histogram.quantile_us(fraction)) / 1'000.0;
  };
  return {{"count", histogram.count()}, {"p50_ms", at(0.5)},    {"p90_ms", at(0.9)},
          {"p99_ms", at(0.99)},         {"p999_ms", at(0.999)}, {"max_ms", at(1)}};
}

std::vector<terminal::Cell> quantile_row(const std::string& name,
                                         const LatencyHistogram& histogram) {
  std::vector<terminal::Cell> row = {{name}};
  for (const double fraction : {0.5, 0.9, 0.99, 0.999, 1.0})
    row.push_back({ms(histogram.quantile_us(fraction))});
  return row;
}

json::Array per_second_json(const BenchReport& report) {
  json::Array seconds;
  for (const IntervalStats& second : report.seconds) {
    seconds.push_back(json::Object{{"scheduled", second.scheduled},
                                   {"accepted", quantiles(second.accepted)},
                                   {"completed", second.completed}});
  }
  return seconds;
}

void print_processes(const BenchReport& report, terminal::Console& console) {
  std::vector<std::vector<terminal::Cell>> rows;
  double total_ms = 0;
  for (const auto& [name, service] : report.after.services) {
    const double used_ms = cpu_ms(report, name);
    total_ms += used_ms;
    const auto before = report.before.services.find(name);
    const bool same = before != report.before.services.end() && before->second.pid == service.pid;
    rows.push_back(
        {{name + (same ? "" : " (restarted)")},
         {fixed(used_ms / 1'000.0, 2) + " s"},
         {fixed(used_ms / static_cast<double>(std::max<uint64_t>(1, report.accepted)), 3) + " ms"},
         {terminal::format_bytes(service.memory_bytes)}});
  }
  rows.push_back(
      {{"total", terminal::Colour::kBold},
       {fixed(total_ms / 1'000.0, 2) + " s"},
       {fixed(total_ms / static_cast<double>(std::max<uint64_t>(1, report.accepted)), 3) + " ms"},
       {""}});
  console.table({"process", "CPU", "CPU per order", "memory (PSS; RSS without root)"}, rows);
}

void print_connections(const BenchReport& report, terminal::Console& console) {
  std::vector<std::vector<terminal::Cell>> rows;
  rows.reserve(report.after.database.connections.size());
  for (const auto& [role, count] : report.after.database.connections)
    rows.push_back({{role}, {std::to_string(count)}});
  console.table({"database role", "open connections"}, rows);
}

void print_costs(const BenchReport& report, terminal::Console& console) {
  std::vector<std::vector<terminal::Cell>> rows;
  for (const auto& [name, cost] : costs_per_order(report))
    rows.push_back({{name}, {fixed(cost, 2)}});
  console.table({"cost per order", ""}, rows);
}

void print_counts(const std::string& title, const std::map<std::string, double>& counts,
                  terminal::Console& console) {
  std::vector<std::vector<terminal::Cell>> rows;
  double total = 0;
  for (const auto& [name, count] : counts) {
    rows.push_back({{fixed(count, 2)}, {name}});
    total += count;
  }
  rows.push_back({{fixed(total, 2)}, {"total", terminal::Colour::kBold}});
  console.table({"per order", title}, rows);
}

void print_relations(const OrderAccount& account, terminal::Console& console) {
  std::vector<std::vector<terminal::Cell>> rows;
  const auto add = [&](terminal::Cell name, const OrderAccount::Relation& bytes) {
    rows.push_back({std::move(name),
                    {fixed(bytes.wal_bytes, 0)},
                    {fixed(bytes.image_bytes, 0)},
                    {fixed(bytes.growth_bytes, 0)},
                    {account.has_stored_bytes ? fixed(bytes.stored_bytes, 0) : "-"}});
  };
  OrderAccount small;
  for (const auto& [name, bytes] : account.relations) {
    if (std::max({bytes.wal_bytes, bytes.growth_bytes, bytes.stored_bytes}) < kListedBytesMin) {
      small.relations[name] = bytes;
    } else {
      add({name}, bytes);
    }
  }
  add({std::to_string(small.relations.size()) + " others"}, small.total());
  add({"total", terminal::Colour::kBold}, account.total());
  console.table({"bytes per order", "WAL", "of which page images", "growth", "stored"}, rows);
}

double image_share(const OrderAccount& account) {
  return account.total().image_bytes / std::max(1.0, account.total().wal_bytes);
}

void print_account(const BenchReport& report, terminal::Console& console) {
  print_counts("RPCs by method", rpcs_by_purpose(report), console);
  if (report.account.ok()) {
    print_counts("commits by the tables written", report.account->commits, console);
    print_relations(*report.account, console);
  }
  print_costs(report, console);
  const std::string timeout = "checkpoint_timeout is " +
                              std::to_string(report.after.database.checkpoint_timeout_s) + " s; ";
  if (!report.account.ok())
    return console.line(timeout +
                        "no figures by table: " + base::describe(report.account.status()));
  console.line(timeout + "checkpoints completed: " + std::to_string(report.account->checkpoints) +
               "; full-page images are " + fixed(100 * image_share(*report.account), 1) +
               " % of the WAL");
  if (!report.account->has_stored_bytes)
    console.line("stored bytes need a vacuum and are measured only on a temporary platform");
}

json::Object relation_json(const OrderAccount::Relation& bytes, bool has_stored_bytes) {
  return {{"wal_bytes", bytes.wal_bytes},
          {"image_bytes", bytes.image_bytes},
          {"growth_bytes", bytes.growth_bytes},
          {"stored_bytes", has_stored_bytes ? json::Value(bytes.stored_bytes) : json::Value()}};
}

json::Object account_json(const BenchReport& report) {
  json::Object rpcs, commits, relations;
  for (const auto& [method, count] : rpcs_by_purpose(report)) rpcs[method] = count;
  json::Object result{{"checkpoint_timeout_s", report.after.database.checkpoint_timeout_s},
                      {"rpcs", std::move(rpcs)}};
  if (!report.account.ok()) {
    result["incomplete"] = base::describe(report.account.status());
    return result;
  }
  const OrderAccount& account = *report.account;
  for (const auto& [tables, count] : account.commits) commits[tables] = count;
  for (const auto& [name, bytes] : account.relations)
    relations[name] = relation_json(bytes, account.has_stored_bytes);
  result["commits"] = std::move(commits);
  result["relations"] = std::move(relations);
  result["total"] = relation_json(account.total(), account.has_stored_bytes);
  result["checkpoints"] = account.checkpoints;
  result["image_share"] = image_share(account);
  return result;
}

}  // namespace

std::map<std::string, double> costs_per_order(const BenchReport& report) {
  std::map<std::string, double> costs;
  const double orders = static_cast<double>(std::max<uint64_t>(1, report.accepted));
  const auto& before = report.before.database;
  const auto& after = report.after.database;
  const auto per_order = [&](int64_t from, int64_t to) {
    return static_cast<double>(to - from) / orders;
  };
  costs["database commits"] = per_order(before.commits, after.commits);
  costs["database transactions, including read-only"] =
      per_order(before.transactions, after.transactions);
  costs["PostgreSQL fsyncs"] = per_order(before.syncs, after.syncs);
  costs["executor WAL fsyncs"] =
      counter_increase(report, "bookstore_executor_log_batches_total") / orders;
  costs["PostgreSQL WAL, kB"] = per_order(before.wal_bytes, after.wal_bytes) / 1'000.0;
  costs["database growth, kB"] = per_order(before.size_bytes, after.size_bytes) / 1'000.0;
  if (report.account.ok() && report.account->has_stored_bytes)
    costs["database stored after vacuum, kB"] = report.account->total().stored_bytes / 1'000.0;
  costs["executor WAL of all members, kB"] =
      counter_increase(report, "bookstore_executor_log_bytes_total") / orders / 1'000.0;
  double rpcs = 0, background = 0, cleanup = 0;
  for (const auto& [method, count] : calls(report)) {
    (is_background_call(method) ? background : rpcs) += count;
    if (method.ends_with(".Seal") || method.ends_with(".Clear")) cleanup += count;
  }
  costs["RPCs"] = rpcs / orders;
  costs["background RPCs (long polls)"] = background / orders;
  costs["cleanup RPCs per checker and 10 orders"] = 10 * cleanup / kCheckers / orders;
  return costs;
}

double cpu_ms_per_order(const BenchReport& report) {
  double used_ms = 0;
  for (const auto& [name, service] : report.after.services)
    if (name != "bench") used_ms += cpu_ms(report, name);
  return used_ms / static_cast<double>(std::max<uint64_t>(1, report.accepted));
}

std::string audit_summary(const BenchReport& report) {
  return report.audit.ok() ? "all invariants hold"
                           : "INVARIANT VIOLATED: " + report.audit.to_string();
}

void print_report(const BenchReport& report, terminal::Console& console) {
  console.table({"latency from scheduled start", "p50", "p90", "p99", "p99.9", "max"},
                {quantile_row("until response", report.post),
                 quantile_row("until outcome", report.completion),
                 quantile_row("disk fdatasync", report.syncs)});
  std::vector<std::vector<terminal::Cell>> counts;
  counts.reserve(report.responses.size());
  for (const auto& [response, count] : report.responses)
    counts.push_back({{"response " + response}, {std::to_string(count)}});
  for (const auto& [outcome, count] : report.outcomes)
    counts.push_back({{"outcome " + outcome}, {std::to_string(count)}});
  if (!report.unfinished.empty())
    counts.push_back({{"accepted but unfinished", terminal::Colour::kRed},
                      {std::to_string(report.unfinished.size()), terminal::Colour::kRed}});
  console.table({"orders", ""}, counts);
  print_processes(report, console);
  print_connections(report, console);
  print_account(report, console);
  console.line(fixed(report.rate_per_s, 1) + "/s for " + fixed(report.load_s, 0) +
               " s: " + fixed(report.accepted_per_s(), 1) + "/s accepted, " +
               fixed(report.completed_per_s(), 1) + "/s completed, drained in " +
               fixed(report.drain_s, 2) + " s; " + std::to_string(report.connections) +
               " connections, " + std::to_string(report.books) + " books");
  if (report.causality) {
    console.line(cli::causality_summary(*report.causality));
    for (const std::string& problem : report.causality->problems) console.line(problem);
  }
  console.line(audit_summary(report));
}

json::Object to_json(const BenchReport& report) {
  json::Object responses, outcomes, processes, costs, methods, connections;
  for (const auto& [response, count] : report.responses) responses[response] = count;
  for (const auto& [outcome, count] : report.outcomes) outcomes[outcome] = count;
  for (const auto& [name, service] : report.after.services)
    processes[name] =
        json::Object{{"cpu_ms", cpu_ms(report, name)}, {"memory_bytes", service.memory_bytes}};
  for (const auto& [name, cost] : costs_per_order(report)) costs[name] = cost;
  const double orders = static_cast<double>(std::max<uint64_t>(1, report.accepted));
  for (const auto& [method, count] : calls(report)) methods[method] = count / orders;
  for (const auto& [role, count] : report.after.database.connections) connections[role] = count;
  json::Array unfinished;
  for (const std::string& id : report.unfinished) unfinished.emplace_back(id);
  return {{"rate_per_s", report.rate_per_s},
          {"load_s", report.load_s},
          {"orchestrators", report.orchestrators},
          {"connections", report.connections},
          {"books", report.books},
          {"posted", report.posted},
          {"accepted", report.accepted},
          {"accepted_per_s", report.accepted_per_s()},
          {"completed_per_s", report.completed_per_s()},
          {"drain_s", report.drain_s},
          {"responses", std::move(responses)},
          {"outcomes", std::move(outcomes)},
          {"unfinished", std::move(unfinished)},
          {"post", quantiles(report.post)},
          {"completion", quantiles(report.completion)},
          {"syncs", quantiles(report.syncs)},
          {"seconds", per_second_json(report)},
          {"processes", std::move(processes)},
          {"database_connections", std::move(connections)},
          {"costs_per_order", std::move(costs)},
          {"calls_per_order", std::move(methods)},
          {"account", account_json(report)},
          {"audit", report.audit.to_json()}};
}

}  // namespace bookstore::bench
