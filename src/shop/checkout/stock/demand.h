#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "base/clock.h"

namespace bookstore::checkout {

using CopiesByBook = std::map<std::string, int64_t>;

// Counts the copies that this process's checkouts want and inventory does not hold yet, and decides
// which new checkouts wait for them (docs/adr/0107). It reserves nothing (docs/protocol.md P5).
// Not thread-safe.
//
// A submitted order is "settled" once inventory has voted on it or it has ended. That is read only
// while a checkout is queued, so that ample stock costs no query. try_start() therefore uses an
// upper bound of the demand, and advance() the exact figure.
class StockDemand {
 public:
  static constexpr base::DurationMs kWaitMaxMs = 3'000;
  // Each queued checkout occupies an HTTP connection. This is half of their default number.
  static constexpr size_t kQueuedMax = 512;
  // How long a submitted order counts if no reading shows it as settled.
  static constexpr base::DurationMs kSubmittedMaxMs = 10'000;
  // Admission control would shed a whole queue that returned at once.
  static constexpr size_t kSoldOutPerReadingMax = 32;

  using Ticket = uint64_t;  // Increases in the order of arrival.
  struct Request {
    std::string key_hash;
    CopiesByBook copies;
  };

  // Counts the request until finish() or submitted().
  Ticket start(Request request);
  // Like start(), but only if `available`, which must have each book of the request, suffices for
  // it and for all others, including the queued ones.
  std::optional<Ticket> try_start(const Request& request, const CopiesByBook& available,
                                  base::SteadyMs now_ms);
  // Queues the request until advance() starts it. Returns nullopt if the queue is full.
  std::optional<Ticket> enqueue(const Request& request, base::SteadyMs now_ms);
  // The copies of a started request no longer count.
  void finish(Ticket ticket);
  // The copies of a started request count until its order is settled.
  void submitted(Ticket ticket, std::string order_id, base::SteadyMs now_ms);

  // What advance() needs to be read for the requests that are queued now.
  struct Query {
    std::vector<std::string> book_ids;
    std::vector<std::string> order_ids;
  };
  Query query() const;

  // The result of a Query, from one snapshot of the database. Empty if the read has failed.
  struct Reading {
    CopiesByBook available;
    std::vector<std::string> settled_order_ids = {};
  };
  enum class Reason { kAvailable, kSoldOut, kTimeout };
  struct Started {
    Ticket ticket = 0;
    Reason reason = Reason::kAvailable;
    bool waited = false;  // False if the first reading has started it.
    friend bool operator==(const Started&, const Started&) = default;
  };
  // Starts the queued requests that need not wait any longer. The oldest gets a copy first.
  std::vector<Started> advance(const Reading& reading, base::SteadyMs now_ms);

  // Returns the number of queued requests for which a reading has left no copy.
  size_t waiting() const;

 private:
  struct Entry {
    Request request;
    std::string order_id = {};  // Set once it is submitted.
    bool settled = false;
  };
  struct Queued {
    base::SteadyMs until_ms = 0;
    bool waited = false;
  };
  class Remainder;

  void expire(base::SteadyMs now_ms);
  void settle(const std::vector<std::string>& order_ids, base::SteadyMs now_ms);

  Ticket last_ticket_ = 0;
  std::map<Ticket, Entry> entries_;  // Includes the queued requests.
  CopiesByBook upper_bound_;         // The sum over entries_.
  std::map<Ticket, Queued> queue_;
  std::multimap<base::SteadyMs, Ticket> expiries_;
};

}  // namespace bookstore::checkout
