#include "tests/chaos/chaos_book.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "json/json.h"

namespace bookstore::chaos {
namespace {

constexpr int64_t kUsPerMs = 1'000;

int64_t mean_ready_us(const ChaosBook::Row& row) {
  return row.times > 0 ? row.ready_us_sum / row.times : 0;
}

int64_t longest_pause_us(const ChaosBook::Row& row) {
  const auto longest = std::max_element(row.paused_us.begin(), row.paused_us.end());
  return longest == row.paused_us.end() ? 0 : *longest;
}

std::string refusals_of(const ChaosBook::Row& row) {
  return absl::StrJoin(row.refused, ", ", [](std::string* text, const auto& refusal) {
    absl::StrAppend(text, refusal.first, " x", refusal.second);
  });
}

}  // namespace

const ChaosBook::Fault* ChaosBook::before(int64_t at_us) const {
  const auto after =
      std::upper_bound(faults_.begin(), faults_.end(), at_us,
                       [](int64_t at, const Fault& fault) { return at < fault.at_us; });
  return after == faults_.begin() ? nullptr : &*std::prev(after);
}

ChaosBook::Row* ChaosBook::row(const Fault* fault) {
  const std::string name = fault != nullptr ? fault->name : "no fault";
  for (Row& row : rows_)
    if (row.fault == name) return &row;
  return &*rows_.insert(std::prev(rows_.end()), Row{.fault = name});
}

ChaosBook::Row* ChaosBook::row_at(int64_t at_us) {
  const Fault* const fault = before(at_us);
  const bool lasts = fault != nullptr && (fault->ready_us == 0 || at_us < fault->ready_us);
  return lasts ? row(fault) : nullptr;
}

void ChaosBook::began(const std::string& fault, int64_t at_us) {
  const std::lock_guard lock(mutex_);
  faults_.push_back({fault, at_us, at_us});
  ++row(&faults_.back())->times;
}

void ChaosBook::over(int64_t at_us) {
  const std::lock_guard lock(mutex_);
  faults_.back().over_us = at_us;
}

void ChaosBook::ready(int64_t at_us) {
  const std::lock_guard lock(mutex_);
  Fault& fault = faults_.back();
  fault.ready_us = at_us;
  Row& entry = *row(&fault);
  entry.ready_us_sum += at_us - fault.over_us;
  entry.ready_us_max = std::max(entry.ready_us_max, at_us - fault.over_us);
}

void ChaosBook::accepted(const std::string& order_id, int64_t begun_us, int64_t at_us) {
  const std::lock_guard lock(mutex_);
  begun_us_[order_id] = begun_us;
  if (Row* const row = row_at(at_us)) ++row->accepted;
}

void ChaosBook::refused(const std::string& what, int64_t at_us) {
  const std::lock_guard lock(mutex_);
  ++refusals_[what];
  if (Row* const row = row_at(at_us)) ++row->refused[what];
}

void ChaosBook::ended(std::vector<int64_t> at_us) {
  std::sort(at_us.begin(), at_us.end());
  const std::lock_guard lock(mutex_);
  for (size_t i = 0; i < faults_.size(); ++i) {
    const Fault& fault = faults_[i];
    int64_t until_us = std::max(fault.over_us, fault.ready_us) + kHushUs;
    if (i + 1 < faults_.size()) until_us = std::min(until_us, faults_[i + 1].at_us);
    int64_t before_us = fault.at_us, longest_us = 0;
    for (auto end = std::upper_bound(at_us.begin(), at_us.end(), fault.at_us);
         end != at_us.end() && before_us < until_us; ++end) {
      longest_us = std::max(longest_us, *end - before_us);
      before_us = *end;
    }
    row(&fault)->paused_us.push_back(longest_us);
  }
}

void ChaosBook::violate(int64_t begun_us, const std::string& what) {
  ++row(before(begun_us))->violations;
  violations_.push_back(what);
}

void ChaosBook::violation_of(const std::string& order_id, const std::string& what) {
  const std::lock_guard lock(mutex_);
  const auto begun = begun_us_.find(order_id);
  violate(begun != begun_us_.end() ? begun->second : 0, what);
}

void ChaosBook::violation_at(int64_t begun_us, const std::string& what) {
  const std::lock_guard lock(mutex_);
  violate(begun_us, what);
}

std::vector<ChaosBook::Row> ChaosBook::rows() const {
  const std::lock_guard lock(mutex_);
  return rows_;
}

std::vector<std::string> ChaosBook::accepted_ids() const {
  const std::lock_guard lock(mutex_);
  std::vector<std::string> ids;
  for (const auto& [id, begun_us] : begun_us_) ids.push_back(id);
  return ids;
}

std::map<std::string, int64_t> ChaosBook::refusals() const {
  const std::lock_guard lock(mutex_);
  return refusals_;
}

std::vector<std::string> ChaosBook::violations() const {
  const std::lock_guard lock(mutex_);
  return violations_;
}

std::vector<std::vector<terminal::Cell>> chaos_cells(const std::vector<ChaosBook::Row>& rows) {
  std::vector<std::vector<terminal::Cell>> cells;
  for (const ChaosBook::Row& row : rows) {
    const bool happened = row.times > 0;
    if (!happened && row.violations == 0) continue;
    const auto lasted = [&](int64_t us) -> terminal::Cell {
      return {happened ? terminal::format_duration(us / kUsPerMs) : "-"};
    };
    cells.push_back({{row.fault},
                     {std::to_string(row.times)},
                     lasted(mean_ready_us(row)),
                     lasted(row.ready_us_max),
                     lasted(longest_pause_us(row)),
                     {std::to_string(row.accepted)},
                     {std::to_string(row.violations),
                      row.violations > 0 ? terminal::Colour::kRed : terminal::Colour::kGreen},
                     {refusals_of(row)}});
  }
  return cells;
}

json::Array chaos_json(const std::vector<ChaosBook::Row>& rows) {
  json::Array array;
  for (const ChaosBook::Row& row : rows) {
    json::Array paused;
    for (const int64_t pause_us : row.paused_us) paused.push_back(pause_us / kUsPerMs);
    json::Object refused;
    for (const auto& [what, count] : row.refused) refused[what] = count;
    array.push_back(json::Object{{"fault", row.fault},
                                 {"count", row.times},
                                 {"mean_recovery_ms", mean_ready_us(row) / kUsPerMs},
                                 {"max_recovery_ms", row.ready_us_max / kUsPerMs},
                                 {"accepted_during_fault", row.accepted},
                                 {"errors_during_fault", std::move(refused)},
                                 {"stalls_ms", std::move(paused)},
                                 {"violations", row.violations}});
  }
  return array;
}

}  // namespace bookstore::chaos
