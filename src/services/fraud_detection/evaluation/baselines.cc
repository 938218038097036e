#include "fraud_detection/evaluation/baselines.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <numeric>
#include <unordered_map>

#include "base/status.h"
#include "learning/minimise.h"

namespace bookstore::fraud_detection {
namespace {

// The values of one subject's orders, with running sums for queries over a window.
class ValueSeries {
 public:
  void add(base::WallMs at_ms, double value) {
    times_ms_.push_back(at_ms);
    sums_.push_back(sums_.back() + value);
  }

  // Returns the number and the mean of the values in (end_ms − length_ms, end_ms].
  std::pair<double, double> window(base::WallMs end_ms, base::DurationMs length_ms) const {
    const size_t first = count_until(end_ms - length_ms), end = count_until(end_ms);
    const auto count = static_cast<double>(end - first);
    return {count, (sums_[end] - sums_[first]) / std::max(count, 1.0)};
  }

 private:
  size_t count_until(base::WallMs at_ms) const {
    return static_cast<size_t>(std::ranges::upper_bound(times_ms_, at_ms) - times_ms_.begin());
  }

  std::vector<base::WallMs> times_ms_;
  std::vector<double> sums_ = {0};
};

// The first input is the constant 1, whose weight is the intercept.
using PlainInputs = std::array<double, 16>;

std::vector<PlainInputs> plain_inputs(std::span<const Event> events, Period period,
                                      base::DurationMs label_delay_ms) {
  std::unordered_map<SubjectKey, ValueSeries> amounts_by_card, frauds_by_network;
  std::vector<PlainInputs> rows;
  for (const Event& event : events) {
    const SubjectKey card = event.keys[static_cast<size_t>(Subject::kCard)];
    const SubjectKey network = event.keys[static_cast<size_t>(Subject::kNetwork)];
    ValueSeries& amounts = amounts_by_card[card];
    ValueSeries& frauds = frauds_by_network[network];
    const double amount = in_euros(event.amount_minor, event.currency);
    if (card != kNoSubject) amounts.add(event.at_ms, amount);
    if (period.contains(event.at_ms)) {
      const bool weekend = (event.at_ms / kDayMs + 3) % 7 >= 5;  // Day 0 was a Thursday.
      const bool night = event.at_ms % kDayMs < 7 * kHourMs;
      PlainInputs& row = rows.emplace_back(PlainInputs{1, amount, 1.0 * weekend, 1.0 * night});
      size_t next = 4;
      for (const int64_t days : {1, 7, 30}) {
        for (const auto& [count, mean] :
             {amounts.window(event.at_ms, days * kDayMs),
              frauds.window(event.at_ms - label_delay_ms, days * kDayMs)}) {
          row[next++] = count;
          row[next++] = mean;
        }
      }
    }
    // Added last, so that an order does not see its own label if there is no delay.
    const bool known = event.fraud && event.known_ms.value_or(0) <= event.at_ms + label_delay_ms;
    if (network != kNoSubject) frauds.add(event.at_ms, known ? 1 : 0);
  }
  return rows;
}

// Gives each input the mean 0 and the variance 1 in the first `fitted` rows.
void standardise_inputs(std::vector<PlainInputs>& rows, size_t fitted) {
  const std::span<const PlainInputs> sample(rows.data(), fitted);
  const auto count = static_cast<double>(fitted);
  for (size_t i = 1; i < std::tuple_size_v<PlainInputs>; ++i) {
    double mean = 0, variance = 0;
    for (const PlainInputs& row : sample) mean += row[i] / count;
    for (const PlainInputs& row : sample) variance += (row[i] - mean) * (row[i] - mean) / count;
    for (PlainInputs& row : rows)
      row[i] = variance > 1e-12 ? (row[i] - mean) / std::sqrt(variance) : 0;
  }
}

double plain_margin(const PlainInputs& row, std::span<const double> weights) {
  return std::inner_product(row.begin(), row.end(), weights.begin(), 0.0);
}

}  // namespace

double score_by_amount(const Example& order) {
  return order.features[index_of(Feature::kAmount)];
}

double score_by_confirmed_fraud(const Example& order) {
  double frauds = 0;
  for (size_t subject = 0; subject < kSubjectCount; ++subject)
    frauds += order.features[index_of(static_cast<Subject>(subject), EvidenceFeature::kFrauds30d)];
  return frauds;
}

absl::StatusOr<std::vector<double>> score_by_plain_regression(std::span<const Event> events,
                                                              Period training,
                                                              base::DurationMs label_delay_ms,
                                                              base::WallMs until_ms) {
  std::vector<bool> labels;
  for (const Event& event : events) {
    if (training.contains(event.at_ms) && event.at_ms < until_ms)
      labels.push_back(event.fraud &&
                       event.known_ms.value_or(0) - label_delay_ms <= training.until_ms);
  }
  std::vector<PlainInputs> rows =
      plain_inputs(events, {training.from_ms, until_ms}, label_delay_ms);
  standardise_inputs(rows, labels.size());
  const auto loss = [&](std::span<const double> weights, std::span<double> gradient) {
    double sum = 0;
    for (size_t i = 1; i < weights.size(); ++i) {
      sum += weights[i] * weights[i] / 2;
      gradient[i] += weights[i];
    }
    for (size_t row = 0; row < labels.size(); ++row) {
      const double logit = plain_margin(rows[row], weights), label = labels[row] ? 1 : 0;
      sum += std::max(logit, 0.0) + std::log1p(std::exp(-std::abs(logit))) - label * logit;
      const double error = 1 / (1 + std::exp(-logit)) - label;
      for (size_t i = 0; i < weights.size(); ++i) gradient[i] += error * rows[row][i];
    }
    return sum;
  };
  BOOKSTORE_ASSIGN_OR_RETURN(
      const std::vector<double> weights,
      learning::minimise(loss, std::vector<double>(std::tuple_size_v<PlainInputs>)));
  std::vector<double> scores;
  scores.reserve(rows.size());
  for (const PlainInputs& row : rows) scores.push_back(plain_margin(row, weights));
  return scores;
}

}  // namespace bookstore::fraud_detection
