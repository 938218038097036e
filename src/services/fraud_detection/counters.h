#pragma once

#include <array>
#include <cstdint>
#include <memory>
#include <string_view>

#include "absl/container/inlined_vector.h"
#include "base/clock.h"
#include "fraud_detection/lru_map.h"
#include "fraud_detection/windows.h"

namespace bookstore::fraud_detection {

// Whose attempts are counted. Each is a 64-bit HMAC under the platform's key: a card number, an
// e-mail, a billing address, a network (IPv4 /24, IPv6 /48) and who gets a gift are here under no
// other name.
enum class Subject : uint8_t { kCard, kEmail, kAddress, kNetwork, kRecipient };
inline constexpr size_t kSubjectCount = 5;
inline constexpr std::array<std::string_view, kSubjectCount> kSubjectNames = {
    "card", "email", "address", "network", "recipient"};
using SubjectKey = uint64_t;
inline constexpr SubjectKey kNobody = 0;  // takes no part

// One shopper's one try to buy. `intent` stays the same for every repetition of one purchase, also
// after its idempotency key was freed: an outage never counts against an honest shopper.
struct Attempt {
  uint64_t intent = 0;  // HMAC; 0 is always new
  uint64_t order = 0;   // HMAC of the order id, by which a decline is reported
  base::WallMs at_ms = 0;
  std::array<SubjectKey, kSubjectCount> keys{};
  uint32_t currency = 0;  // ISO 4217 as three bytes
  int64_t amount_minor = 0;
};

// What is known of one of the attempt's subjects, the attempt included.
struct SubjectCounts {
  WindowCounts attempts{};
  WindowCounts declines{};
  // Different cards, e-mails and addresses seen with it, at most kPartnersMax of each.
  std::array<WindowCounts, 3> distinct{};
  bool first_use = false;  // nothing older is remembered
};
struct Counts {
  std::array<SubjectCounts, kSubjectCount> of{};
  // Of the e-mail's earlier attempts in this currency that were not declined.
  uint32_t customer_orders = 0;
  double customer_mean_minor = 0;
};

// The counters in memory: a pure fold of attempts and declines, in any order, each counted once.
// So what is rebuilt from a store equals what was live. Memory is bounded: at the limit the subject
// or intent unused for longest is forgotten, which lowers counts and never raises them. One thread
// at a time.
class Counters {
 public:
  struct Config {
    size_t subjects_max = 50'000;  // of each kind; about 0.35 KB each
    size_t intents_max = 200'000;  // about 0.2 KB each
  };
  static constexpr size_t kPartnersMax = 16;

  explicit Counters(Config config);

  // False when the intent was counted before; the order is then known by its new id as well.
  bool record(const Attempt& attempt);
  // False when the order is unknown or was counted as declined before.
  bool decline(uint64_t order, base::WallMs at_ms);
  // The attempt's intent, for whoever stores a decline; 0 when the order is unknown.
  uint64_t intent_of(uint64_t order) const;
  Counts look(const Attempt& attempt, base::WallMs now_ms) const;

  size_t subjects() const;
  size_t intents() const { return intents_.size(); }
  uint64_t forgotten() const;

 private:
  // The last few different partners of a subject, with when each was last seen.
  class Partners {
   public:
    void see(SubjectKey partner, base::WallMs at_ms);
    WindowCounts different(base::WallMs now_ms) const;

   private:
    struct Seen {
      SubjectKey partner;
      base::WallMs at_ms;
    };
    absl::InlinedVector<Seen, 1> seen_;  // at most kPartnersMax; most subjects have one
  };
  struct Record {
    WindowCounter attempts;
    std::unique_ptr<WindowCounter> declines;  // most subjects have none
    std::array<Partners, 3> partners;
    base::WallMs first_ms = 0;
    uint64_t first_intent = 0;
    // Of an e-mail: what was bought in the currency that came first.
    uint32_t currency = 0;
    uint32_t orders = 0;
    int64_t amount_minor = 0;
  };
  struct Intent {
    Attempt attempt;
    bool declined = false;
  };

  Recent<Record>& records(size_t subject) { return *records_[subject]; }

  std::array<std::unique_ptr<Recent<Record>>, kSubjectCount> records_;
  Recent<Intent> intents_;
  Recent<uint64_t> orders_;  // order → intent
};

}  // namespace bookstore::fraud_detection
