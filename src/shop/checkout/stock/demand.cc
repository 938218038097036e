#include "checkout/stock/demand.h"

#include <algorithm>
#include <set>
#include <string_view>
#include <utility>

namespace bookstore::checkout {
namespace {

// A caller of try_start() may have read the stock just before an order was settled, so the order
// stays in the upper bound for this long.
constexpr base::DurationMs kSettledLingerMs = 1'000;

bool has_copies(const CopiesByBook& available, const CopiesByBook& wanted) {
  return std::ranges::all_of(
      wanted, [&](const auto& line) { return available.at(line.first) >= line.second; });
}

}  // namespace

// The available copies less those of the started requests.
class StockDemand::Remainder {
 public:
  explicit Remainder(CopiesByBook available) : copies_(std::move(available)) {}

  void subtract(const Request& request) {
    for (const auto& [book_id, quantity] : request.copies) {
      const auto book = copies_.find(book_id);
      if (book == copies_.end()) continue;
      book->second -= quantity;
      keys_.insert(request.key_hash);
    }
  }
  // A second request with the same key becomes a replay, and needs no copy of its own.
  bool suffices_for(const Request& request) const {
    return keys_.contains(request.key_hash) || has_copies(copies_, request.copies);
  }

 private:
  CopiesByBook copies_;
  std::set<std::string_view> keys_;
};

StockDemand::Ticket StockDemand::start(Request request) {
  for (const auto& [book_id, quantity] : request.copies) upper_bound_[book_id] += quantity;
  entries_[++last_ticket_].request = std::move(request);
  return last_ticket_;
}

std::optional<StockDemand::Ticket> StockDemand::try_start(const Request& request,
                                                          const CopiesByBook& available,
                                                          base::SteadyMs now_ms) {
  expire(now_ms);
  for (const auto& [book_id, quantity] : request.copies) {
    const auto others = upper_bound_.find(book_id);
    if (others != upper_bound_.end() && others->second + quantity > available.at(book_id))
      return std::nullopt;
  }
  return start(request);
}

std::optional<StockDemand::Ticket> StockDemand::enqueue(const Request& request,
                                                        base::SteadyMs now_ms) {
  if (queue_.size() >= kQueuedMax) return std::nullopt;
  const Ticket ticket = start(request);
  queue_[ticket].until_ms = now_ms + kWaitMaxMs;
  return ticket;
}

void StockDemand::finish(Ticket ticket) {
  const auto entry = entries_.find(ticket);
  if (entry == entries_.end()) return;  // A settled order has two expiries.
  for (const auto& [book_id, quantity] : entry->second.request.copies) {
    upper_bound_[book_id] -= quantity;
    if (upper_bound_[book_id] == 0) upper_bound_.erase(book_id);
  }
  entries_.erase(entry);
}

void StockDemand::submitted(Ticket ticket, std::string order_id, base::SteadyMs now_ms) {
  entries_.at(ticket).order_id = std::move(order_id);
  expiries_.emplace(now_ms + kSubmittedMaxMs, ticket);
}

StockDemand::Query StockDemand::query() const {
  std::set<std::string> books;
  for (const auto& [ticket, queued] : queue_) {
    for (const auto& [book_id, quantity] : entries_.at(ticket).request.copies)
      books.insert(book_id);
  }
  const auto is_wanted = [&](const auto& line) { return books.contains(line.first); };
  Query query;
  query.book_ids.assign(books.begin(), books.end());
  for (const auto& [ticket, entry] : entries_) {
    if (entry.order_id.empty() || entry.settled) continue;
    if (std::ranges::any_of(entry.request.copies, is_wanted))
      query.order_ids.push_back(entry.order_id);
  }
  return query;
}

std::vector<StockDemand::Started> StockDemand::advance(const Reading& reading,
                                                       base::SteadyMs now_ms) {
  expire(now_ms);
  settle(reading.settled_order_ids, now_ms);
  Remainder remainder(reading.available);
  for (const auto& [ticket, entry] : entries_) {
    if (!entry.settled && !queue_.contains(ticket)) remainder.subtract(entry.request);
  }
  const auto was_read = [&](const auto& line) { return reading.available.contains(line.first); };
  std::vector<Started> started;
  for (auto& [ticket, queued] : queue_) {
    const Request& request = entries_.at(ticket).request;
    const bool known = std::ranges::all_of(request.copies, was_read);
    const bool overdue = now_ms >= queued.until_ms;
    if (known && !has_copies(reading.available, request.copies)) {
      if (overdue || started.size() < kSoldOutPerReadingMax)
        started.push_back({ticket, Reason::kSoldOut, queued.waited});
    } else if (known && remainder.suffices_for(request)) {
      started.push_back({ticket, Reason::kAvailable, queued.waited});
      remainder.subtract(request);
    } else if (overdue) {
      started.push_back({ticket, Reason::kTimeout, true});
      remainder.subtract(request);
    }
    if (known) queued.waited = true;
  }
  for (const Started& each : started) queue_.erase(each.ticket);
  return started;
}

size_t StockDemand::waiting() const {
  return static_cast<size_t>(
      std::ranges::count_if(queue_, [](const auto& queued) { return queued.second.waited; }));
}

void StockDemand::expire(base::SteadyMs now_ms) {
  while (!expiries_.empty() && expiries_.begin()->first <= now_ms) {
    finish(expiries_.begin()->second);
    expiries_.erase(expiries_.begin());
  }
}

void StockDemand::settle(const std::vector<std::string>& order_ids, base::SteadyMs now_ms) {
  const std::set<std::string_view> settled(order_ids.begin(), order_ids.end());
  for (auto& [ticket, entry] : entries_) {
    if (!settled.contains(entry.order_id)) continue;
    entry.settled = true;
    expiries_.emplace(now_ms + kSettledLingerMs, ticket);
  }
}

}  // namespace bookstore::checkout
