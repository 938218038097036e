#include "fraud_detection/counters.h"

#include <algorithm>

namespace bookstore::fraud_detection {
namespace {

// The kinds of subject that have distinct counts, in the order of SubjectCounts::distinct.
constexpr std::array<Subject, 3> kPartnerSubjects = {Subject::kCard, Subject::kEmail,
                                                     Subject::kAddress};
constexpr size_t kEmailAt = static_cast<size_t>(Subject::kEmail);

}  // namespace

void Counters::Partners::see(SubjectKey partner, base::WallMs at_ms) {
  const auto found = std::find_if(seen_.begin(), seen_.end(),
                                  [&](const Seen& seen) { return seen.partner == partner; });
  if (found != seen_.end()) {
    found->at_ms = std::max(found->at_ms, at_ms);
  } else if (seen_.size() < kPartnersMax) {
    seen_.push_back({partner, at_ms});
  } else {
    // Evicts the oldest entry. Ties are broken by key, so that the result does not depend on the
    // order of arrival.
    const auto oldest =
        std::min_element(seen_.begin(), seen_.end(), [](const Seen& a, const Seen& b) {
          return std::pair(a.at_ms, a.partner) < std::pair(b.at_ms, b.partner);
        });
    if (std::pair(oldest->at_ms, oldest->partner) < std::pair(at_ms, partner)) {
      *oldest = {partner, at_ms};
    }
  }
}

WindowCounts Counters::Partners::different(base::WallMs now_ms) const {
  WindowCounts counts{};
  for (const Seen& seen : seen_) {
    for (size_t window = 0; window < kWindowCount; ++window) {
      if (now_ms - seen.at_ms < kWindowMs[window]) ++counts[window];
    }
  }
  return counts;
}

Counters::Counters(Config config) : intents_(config.intents_max), orders_(config.intents_max) {
  for (auto& records : records_) records = std::make_unique<Recent<Record>>(config.subjects_max);
}

bool Counters::record(const Attempt& attempt) {
  bool is_new = true;
  if (attempt.intent != 0) {
    Intent& intent = intents_.use(attempt.intent, &is_new);
    if (is_new) intent.attempt = attempt;
    if (attempt.order != 0) orders_.use(attempt.order) = attempt.intent;
  }
  if (!is_new) return false;
  for (size_t subject = 0; subject < kSubjectCount; ++subject) {
    if (attempt.keys[subject] == kNobody) continue;
    bool first = false;
    Record& record = records(subject).use(attempt.keys[subject], &first);
    if (first || attempt.at_ms < record.first_ms) {
      record.first_ms = attempt.at_ms;
      record.first_intent = attempt.intent;
    }
    record.attempts.add(attempt.at_ms);
    for (size_t kind = 0; kind < kPartnerSubjects.size(); ++kind) {
      const SubjectKey partner = attempt.keys[static_cast<size_t>(kPartnerSubjects[kind])];
      if (partner != kNobody) record.partners[kind].see(partner, attempt.at_ms);
    }
    if (subject != kEmailAt) continue;
    if (record.currency == 0) record.currency = attempt.currency;
    if (record.currency == attempt.currency) {
      ++record.orders;
      record.amount_minor += attempt.amount_minor;
    }
  }
  return true;
}

bool Counters::decline(uint64_t order, base::WallMs at_ms) {
  const uint64_t* intent_key = orders_.find(order);
  Intent* intent = intent_key == nullptr ? nullptr : intents_.find(*intent_key);
  if (intent == nullptr || intent->declined) return false;
  intent->declined = true;
  const Attempt& attempt = intent->attempt;
  for (size_t subject = 0; subject < kSubjectCount; ++subject) {
    Record* record = records(subject).find(attempt.keys[subject]);
    if (record == nullptr) continue;
    if (record->declines == nullptr) record->declines = std::make_unique<WindowCounter>();
    record->declines->add(at_ms);
    if (subject == kEmailAt && record->currency == attempt.currency && record->orders > 0) {
      --record->orders;
      record->amount_minor -= attempt.amount_minor;
    }
  }
  return true;
}

uint64_t Counters::intent_of(uint64_t order) const {
  const uint64_t* intent = orders_.find(order);
  return intent == nullptr ? 0 : *intent;
}

Counts Counters::look(const Attempt& attempt, base::WallMs now_ms) const {
  Counts counts;
  for (size_t subject = 0; subject < kSubjectCount; ++subject) {
    const Record* record = records_[subject]->find(attempt.keys[subject]);
    if (record == nullptr) continue;
    SubjectCounts& of = counts.of[subject];
    of.attempts = record->attempts.counts(now_ms);
    if (record->declines != nullptr) of.declines = record->declines->counts(now_ms);
    for (size_t kind = 0; kind < record->partners.size(); ++kind) {
      of.distinct[kind] = record->partners[kind].different(now_ms);
    }
    of.first_use = record->first_intent == attempt.intent;
    if (subject != kEmailAt || record->currency != attempt.currency) continue;
    const Intent* intent = intents_.find(attempt.intent);
    if (intent == nullptr || intent->declined || record->orders == 0) continue;
    // Excludes this attempt from the mean.
    counts.customer_orders = record->orders - 1;
    if (counts.customer_orders == 0) continue;
    counts.customer_mean_minor =
        static_cast<double>(record->amount_minor - intent->attempt.amount_minor) /
        counts.customer_orders;
  }
  return counts;
}

size_t Counters::subjects() const {
  size_t sum = 0;
  for (const auto& records : records_) sum += records->size();
  return sum;
}

uint64_t Counters::forgotten() const {
  uint64_t sum = intents_.forgotten();
  for (const auto& records : records_) sum += records->forgotten();
  return sum;
}

}  // namespace bookstore::fraud_detection
