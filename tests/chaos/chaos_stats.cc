#include "tests/chaos/chaos_stats.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "json/json.h"

namespace bookstore::chaos {
namespace {

constexpr int64_t kUsPerMs = 1'000;

int64_t mean_recovery_us(const ChaosStats::Row& row) {
  return row.injections > 0 ? row.total_recovery_us / row.injections : 0;
}

int64_t longest_stall_us(const ChaosStats::Row& row) {
  const auto longest = std::max_element(row.stalls_us.begin(), row.stalls_us.end());
  return longest == row.stalls_us.end() ? 0 : *longest;
}

std::string format_errors(const ChaosStats::Row& row) {
  return absl::StrJoin(row.errors, ", ", [](std::string* text, const auto& error) {
    absl::StrAppend(text, error.first, " x", error.second);
  });
}

}  // namespace

const ChaosStats::Fault* ChaosStats::last_fault_before(int64_t at_us) const {
  const auto after =
      std::upper_bound(faults_.begin(), faults_.end(), at_us,
                       [](int64_t at, const Fault& fault) { return at < fault.at_us; });
  return after == faults_.begin() ? nullptr : &*std::prev(after);
}

ChaosStats::Row* ChaosStats::row(const Fault* fault) {
  const std::string name = fault != nullptr ? fault->name : "no fault";
  for (Row& row : rows_)
    if (row.fault == name) return &row;
  return &*rows_.insert(std::prev(rows_.end()), Row{.fault = name});
}

ChaosStats::Row* ChaosStats::active_row_at(int64_t at_us) {
  const Fault* const fault = last_fault_before(at_us);
  const bool active = fault != nullptr && (fault->recovered_us == 0 || at_us < fault->recovered_us);
  return active ? row(fault) : nullptr;
}

void ChaosStats::record_fault_start(const std::string& fault, int64_t at_us) {
  const std::lock_guard lock(mutex_);
  faults_.push_back({fault, at_us, at_us});
  ++row(&faults_.back())->injections;
}

void ChaosStats::record_fault_end(int64_t at_us) {
  const std::lock_guard lock(mutex_);
  faults_.back().end_us = at_us;
}

void ChaosStats::record_recovery(int64_t at_us) {
  const std::lock_guard lock(mutex_);
  Fault& fault = faults_.back();
  fault.recovered_us = at_us;
  Row& entry = *row(&fault);
  entry.total_recovery_us += at_us - fault.end_us;
  entry.max_recovery_us = std::max(entry.max_recovery_us, at_us - fault.end_us);
}

void ChaosStats::record_accepted(const std::string& order_id, int64_t start_us, int64_t at_us) {
  const std::lock_guard lock(mutex_);
  order_start_us_[order_id] = start_us;
  if (Row* const row = active_row_at(at_us)) ++row->accepted;
}

void ChaosStats::record_error(const std::string& description, int64_t at_us) {
  const std::lock_guard lock(mutex_);
  ++errors_[description];
  if (Row* const row = active_row_at(at_us)) ++row->errors[description];
}

void ChaosStats::record_order_ends(const std::map<std::string, int64_t>& end_us) {
  const std::lock_guard lock(mutex_);
  std::vector<int64_t> times_us;
  for (const auto& [id, at_us] : end_us) {
    times_us.push_back(at_us);
    const int64_t start_us = order_start_us_.at(id);
    // The first fault from which the platform had not recovered when the order started.
    const auto fault = std::ranges::find_if(
        faults_, [&](const Fault& each) { return each.recovered_us > start_us; });
    if (fault == faults_.end() || fault->at_us > at_us) continue;
    int64_t& slowest_us = row(&*fault)->slowest_order_us;
    slowest_us = std::max(slowest_us, at_us - start_us);
  }
  add_stalls(std::move(times_us));
}

void ChaosStats::add_stalls(std::vector<int64_t> at_us) {
  std::sort(at_us.begin(), at_us.end());
  for (size_t i = 0; i < faults_.size(); ++i) {
    const Fault& fault = faults_[i];
    int64_t until_us = std::max(fault.end_us, fault.recovered_us) + kStallWindowUs;
    if (i + 1 < faults_.size()) until_us = std::min(until_us, faults_[i + 1].at_us);
    int64_t previous_us = fault.at_us, longest_us = 0;
    for (auto end = std::upper_bound(at_us.begin(), at_us.end(), fault.at_us);
         end != at_us.end() && previous_us < until_us; ++end) {
      longest_us = std::max(longest_us, *end - previous_us);
      previous_us = *end;
    }
    row(&fault)->stalls_us.push_back(longest_us);
  }
}

void ChaosStats::add_violation(int64_t start_us, const std::string& description) {
  ++row(last_fault_before(start_us))->violations;
  violations_.push_back(description);
}

void ChaosStats::record_order_violation(const std::string& order_id,
                                        const std::string& description) {
  const std::lock_guard lock(mutex_);
  const auto start = order_start_us_.find(order_id);
  add_violation(start != order_start_us_.end() ? start->second : 0, description);
}

void ChaosStats::record_violation_at(int64_t start_us, const std::string& description) {
  const std::lock_guard lock(mutex_);
  add_violation(start_us, description);
}

std::vector<ChaosStats::Row> ChaosStats::rows() const {
  const std::lock_guard lock(mutex_);
  return rows_;
}

std::vector<std::string> ChaosStats::accepted_ids() const {
  const std::lock_guard lock(mutex_);
  std::vector<std::string> ids;
  ids.reserve(order_start_us_.size());
  for (const auto& [id, start_us] : order_start_us_) ids.push_back(id);
  return ids;
}

std::map<std::string, int64_t> ChaosStats::errors() const {
  const std::lock_guard lock(mutex_);
  return errors_;
}

std::vector<std::string> ChaosStats::violations() const {
  const std::lock_guard lock(mutex_);
  return violations_;
}

std::vector<std::vector<terminal::Cell>> chaos_cells(const std::vector<ChaosStats::Row>& rows) {
  std::vector<std::vector<terminal::Cell>> cells;
  for (const ChaosStats::Row& row : rows) {
    const bool injected = row.injections > 0;
    if (!injected && row.violations == 0) continue;
    const auto duration_cell = [&](int64_t us) -> terminal::Cell {
      return {injected ? terminal::format_duration(us / kUsPerMs) : "-"};
    };
    cells.push_back({{row.fault},
                     {std::to_string(row.injections)},
                     duration_cell(mean_recovery_us(row)),
                     duration_cell(row.max_recovery_us),
                     duration_cell(longest_stall_us(row)),
                     duration_cell(row.slowest_order_us),
                     {std::to_string(row.accepted)},
                     {std::to_string(row.violations),
                      row.violations > 0 ? terminal::Colour::kRed : terminal::Colour::kGreen},
                     {format_errors(row)}});
  }
  return cells;
}

json::Array chaos_json(const std::vector<ChaosStats::Row>& rows) {
  json::Array array;
  for (const ChaosStats::Row& row : rows) {
    json::Array stalls;
    for (const int64_t stall_us : row.stalls_us) stalls.push_back(stall_us / kUsPerMs);
    json::Object errors;
    for (const auto& [description, count] : row.errors) errors[description] = count;
    array.push_back(json::Object{{"fault", row.fault},
                                 {"count", row.injections},
                                 {"mean_recovery_ms", mean_recovery_us(row) / kUsPerMs},
                                 {"max_recovery_ms", row.max_recovery_us / kUsPerMs},
                                 {"accepted_during_fault", row.accepted},
                                 {"errors_during_fault", std::move(errors)},
                                 {"stalls_ms", std::move(stalls)},
                                 {"slowest_order_ms", row.slowest_order_us / kUsPerMs},
                                 {"violations", row.violations}});
  }
  return array;
}

}  // namespace bookstore::chaos
