#pragma once

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <string_view>

#include "absl/container/inlined_vector.h"
#include "base/clock.h"
#include "fraud_detection/lru_map.h"

namespace bookstore::fraud_detection {

// Sliding-window counter of events such as purchase attempts, for fraud scoring: a ring of
// `kBuckets` buckets, each covering `kSpanMs` of event time. Memory is fixed and old events expire
// without cleanup. The newest bucket is partial, so the window is between kBuckets - 1 and kBuckets
// spans long. Events may arrive in any order. A bucket saturates at 65,535. Not thread-safe.
template <base::DurationMs kSpanMs, size_t kBuckets>
class RingCounter {
 public:
  // Counts one event. Ignores it if it is older than the window that ends at the newest event.
  void add(base::WallMs at_ms) {
    const int64_t span = at_ms / kSpanMs;
    if (span - newest_ >= static_cast<int64_t>(kBuckets)) {
      counts_.fill(0);
      newest_ = span;
    }
    while (newest_ < span) bucket(++newest_) = 0;
    if (span <= newest_ - static_cast<int64_t>(kBuckets)) return;
    if (bucket(span) < UINT16_MAX) ++bucket(span);
  }
  // Returns the number of events in the window that ends at `now_ms`.
  uint32_t count(base::WallMs now_ms) const {
    const int64_t now_span = now_ms / kSpanMs;
    const int64_t buckets = static_cast<int64_t>(kBuckets);
    uint32_t sum = 0;
    const int64_t last = std::min(now_span, newest_);
    for (int64_t span = std::max(now_span, newest_) - buckets + 1; span <= last; ++span) {
      if (span > now_span - buckets) sum += counts_[index(span)];
    }
    return sum;
  }

 private:
  // A window that begins before 1970 has negative spans.
  static size_t index(int64_t span) {
    constexpr auto kSize = static_cast<int64_t>(kBuckets);
    return static_cast<size_t>((span % kSize + kSize) % kSize);
  }
  uint16_t& bucket(int64_t span) { return counts_[index(span)]; }

  // Invariant: counts_ holds the spans (newest_ - kBuckets, newest_].
  int64_t newest_ = 0;
  std::array<uint16_t, kBuckets> counts_{};
};

enum class Window : uint8_t { k1min, k10min, k1h, k24h, k7d };
inline constexpr size_t kWindowCount = 5;
inline constexpr std::array<std::string_view, kWindowCount> kWindowNames = {"1min", "10min", "1h",
                                                                            "24h", "7d"};
inline constexpr base::DurationMs kSecondMs = 1'000;
inline constexpr base::DurationMs kMinuteMs = 60 * kSecondMs;
inline constexpr base::DurationMs kHourMs = 60 * kMinuteMs;
inline constexpr base::DurationMs kDayMs = 24 * kHourMs;
inline constexpr std::array<base::DurationMs, kWindowCount> kWindowMs = {
    kMinuteMs, 10 * kMinuteMs, kHourMs, kDayMs, 7 * kDayMs};

// Indexed by Window.
using WindowCounts = std::array<uint32_t, kWindowCount>;

// Counts one kind of event in all five sliding windows. Not thread-safe.
class WindowCounter {
 public:
  void add(base::WallMs at_ms) {
    minute_.add(at_ms);
    ten_minutes_.add(at_ms);
    hour_.add(at_ms);
    day_.add(at_ms);
    week_.add(at_ms);
  }
  WindowCounts counts(base::WallMs now_ms) const {
    return {minute_.count(now_ms), ten_minutes_.count(now_ms), hour_.count(now_ms),
            day_.count(now_ms), week_.count(now_ms)};
  }

 private:
  RingCounter<10 * kSecondMs, 6> minute_;
  RingCounter<kMinuteMs, 10> ten_minutes_;
  RingCounter<5 * kMinuteMs, 12> hour_;
  RingCounter<kHourMs, 24> day_;
  RingCounter<6 * kHourMs, 28> week_;
};

// Velocity counters count recent purchase attempts and card declines per subject, as input to fraud
// scoring. The kinds of subject are card number, e-mail address, billing address, client network
// (IPv4 /24, IPv6 /48) and gift recipient. A subject is identified only by a 64-bit HMAC
// (subject_keys.h), so the counters hold no personal data in clear.
enum class Subject : uint8_t { kCard, kEmail, kAddress, kNetwork, kRecipient };
inline constexpr size_t kSubjectCount = 5;
inline constexpr std::array<std::string_view, kSubjectCount> kSubjectNames = {
    "card", "email", "address", "network", "recipient"};
inline constexpr int kIpv4NetworkBits = 24, kIpv6NetworkBits = 48;
using SubjectKey = uint64_t;
inline constexpr SubjectKey kNoSubject = 0;  // Key of an absent subject, which is not counted.

// One attempt by a shopper to buy. `intent` identifies the purchase: it is derived from the
// Idempotency-Key and stays the same when a retry creates a new order, so retries during an outage
// do not raise a shopper's counts.
struct Attempt {
  uint64_t intent = 0;     // HMAC. Attempts with intent 0 are never deduplicated.
  uint64_t order_key = 0;  // HMAC of the order id. Declines are reported by this key.
  base::WallMs at_ms = 0;
  // Indexed by Subject.
  std::array<SubjectKey, kSubjectCount> keys{};
  // The three ASCII letters of the ISO 4217 code, the first in the highest used byte.
  uint32_t currency = 0;
  int64_t amount_minor = 0;
};

// Returns the value of Attempt::currency for an ISO 4217 code.
uint32_t pack_currency(std::string_view currency);

// Velocity counts of one subject of an attempt, including that attempt. A WindowCounts has one
// count each for the last minute, 10 minutes, hour, 24 hours and 7 days.
struct SubjectCounts {
  WindowCounts attempts{};
  WindowCounts declines{};
  // Distinct cards, e-mails and addresses seen with the subject, each capped at kLinkedMax.
  std::array<WindowCounts, 3> distinct{};
  bool first_use = false;  // True if this attempt is the subject's oldest on record.
  // Number and mean amount (in minor units) of the subject's other attempts that were not declined.
  // Both are 0 unless this attempt is in the first currency seen for the subject.
  uint32_t other_orders = 0;
  double mean_minor = 0;
};
// The counts from which the features of one attempt are computed.
struct Counts {
  // Indexed by Subject.
  std::array<SubjectCounts, kSubjectCount> by_subject{};
};

// In-memory velocity counters. Attempts and declines are deduplicated, and the window counts do not
// depend on the order of arrival as long as a decline follows its attempt. They can therefore be
// rebuilt from the attempts stored in the database (history.h).
// Memory is bounded: at the limit, the least recently recorded subject or intent is evicted. An
// evicted subject starts again from zero, and a retry of an evicted intent is counted again. Not
// thread-safe.
class Counters {
 public:
  struct Config {
    size_t subjects_max = 50'000;  // Per kind of subject. About 0.35 KB each.
    size_t intents_max = 200'000;  // About 0.2 KB each.
  };
  // Maximum distinct cards, e-mails or addresses kept per subject. The oldest is dropped first.
  static constexpr size_t kLinkedMax = 16;

  explicit Counters(Config config);

  // Counts an attempt. Returns false if its intent was already counted, in which case only the new
  // order key is linked to that intent.
  bool record(const Attempt& attempt);
  // Counts a decline for every subject of the order's attempt. Returns false if the order is
  // unknown or its intent was already counted as declined.
  bool decline(uint64_t order, base::WallMs at_ms);
  // Returns the intent of the order's attempt, or 0 if the order is unknown.
  uint64_t intent_of(uint64_t order) const;
  // Returns the counts of the attempt's subjects for the sliding windows that end at `now_ms`.
  Counts get_counts(const Attempt& attempt, base::WallMs now_ms) const;

  size_t subject_count() const;
  size_t intent_count() const { return intents_.size(); }
  // Returns the total number of subjects and intents evicted.
  uint64_t evictions() const;

 private:
  // The most recent distinct subjects of one kind that appeared in an attempt with a given subject,
  // such as the cards used with an e-mail, and when each was last seen.
  class LinkedSubjects {
   public:
    void add(SubjectKey linked_key, base::WallMs at_ms);
    WindowCounts distinct_counts(base::WallMs now_ms) const;

   private:
    struct Entry {
      SubjectKey linked_key;
      base::WallMs at_ms;
    };
    absl::InlinedVector<Entry, 1> entries_;  // At most kLinkedMax. Most subjects have one.
  };
  struct Record {
    WindowCounter attempts;
    std::unique_ptr<WindowCounter> declines;  // Allocated on first use; most subjects have none.
    std::array<LinkedSubjects, 3> linked;
    base::WallMs first_ms = 0;
    uint64_t first_intent = 0;
    // Totals of the orders in the first currency seen.
    uint32_t currency = 0;
    uint32_t orders = 0;
    int64_t amount_minor = 0;
  };
  struct Intent {
    Attempt attempt;
    bool declined = false;
  };

  LruMap<Record>& records(size_t subject) { return *records_[subject]; }

  std::array<std::unique_ptr<LruMap<Record>>, kSubjectCount> records_;
  LruMap<Intent> intents_;
  LruMap<uint64_t> orders_;  // Maps an order key to its intent.
};

}  // namespace bookstore::fraud_detection
