#pragma once

#include <map>
#include <mutex>
#include <optional>
#include <string>

#include "absl/status/status.h"
#include "base/concurrency/periodic_task.h"
#include "base/deadline.h"
#include "postgres/pool.h"
#include "resilience/failure_policy.h"

namespace bookstore::orders {

// What operators have said over the failure policy, kept in the database: it holds for every
// process of the shop, also one that starts later, until it is released (ADR 54). While the
// database is away the last that was read stays in force. Any thread.
class ForcedBreakers {
 public:
  struct Word {
    resilience::PolicyInForce::Mode mode =
        resilience::PolicyInForce::Mode::kAutomatic;  // which releases
    std::string by, reason;
  };
  using Words = std::map<resilience::PolicyInForce::Target, Word>;
  static constexpr base::DurationMs kFollowMs = 500;

  // Both outlive this.
  ForcedBreakers(postgres::Pool& pool, resilience::PolicyInForce& policies)
      : pool_(pool), policies_(policies) {}

  // Reads before it returns, and from then on every kFollowMs on a thread of its own. Once.
  void follow();
  // OK: durable, and in force in this process. Else nobody knows whether it was stored.
  absl::Status say(const resilience::PolicyInForce::Target& target, const Word& word,
                   base::Deadline deadline);

  // The database has answered once.
  bool known() const;
  Words words() const;

 private:
  absl::Status read(base::Deadline deadline);
  void read_if_possible();
  void put_in_force(Words words);

  postgres::Pool& pool_;
  resilience::PolicyInForce& policies_;
  std::mutex reading_;  // one at a time, lest an older answer undo a newer; taken before mutex_
  mutable std::mutex mutex_;  // guards words_
  std::optional<Words> words_;
  base::PeriodicTask task_;
};

}  // namespace bookstore::orders
