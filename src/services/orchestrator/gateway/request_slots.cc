#include "orchestrator/gateway/request_slots.h"

namespace bookstore::orchestrator {
namespace {

template <class Key>
bool has_reached(const std::map<Key, int64_t>& counts, const Key& key, int64_t limit) {
  const auto found = counts.find(key);
  return limit > 0 && found != counts.end() && found->second >= limit;
}

template <class Key>
void decrement_count(std::map<Key, int64_t>& counts, const Key& key) {
  if (--counts[key] == 0) counts.erase(key);
}

}  // namespace

bool RequestSlots::acquire_stream(Client client, const std::string& order_id) {
  if (is_full() || streams_ >= options_.streams_max()) return false;
  if (has_reached(streams_by_order_, order_id, options_.order_streams)) return false;
  if (client && has_reached(streams_by_client_, *client, options_.client_streams)) return false;
  ++streams_;
  ++streams_by_order_[order_id];
  if (client) ++streams_by_client_[*client];
  return true;
}

void RequestSlots::release_stream(Client client, const std::string& order_id) {
  --streams_;
  decrement_count(streams_by_order_, order_id);
  if (client) decrement_count(streams_by_client_, *client);
}

RequestSlots::Verdict RequestSlots::acquire(Client client, api::Limit kind, Start start) {
  if (is_full()) return Verdict::kOverloaded;
  if (client && options_.client_concurrency > 0) {
    ClientRequests& own = requests_by_client_[{*client, kind}];
    if (own.running == options_.client_concurrency) {
      // Queued requests may take only half of what the streams leave, so that others can still run.
      const int64_t queued_max = (options_.public_connections() - options_.streams_max()) / 2;
      if (own.queued.size() == kQueuedPerClientMax || queued_ >= queued_max)
        return Verdict::kQueueFull;
      own.queued.push_back(std::move(start));
      ++queued_;
      return Verdict::kQueued;
    }
    ++own.running;
  }
  ++running_;
  return Verdict::kRun;
}

RequestSlots::Start RequestSlots::release(Client client, api::Limit kind) {
  if (client && options_.client_concurrency > 0) {
    ClientRequests& own = requests_by_client_.at({*client, kind});
    if (!own.queued.empty()) {
      Start next = std::move(own.queued.front());
      own.queued.pop_front();
      --queued_;
      return next;
    }
    if (--own.running == 0) requests_by_client_.erase({*client, kind});
  }
  --running_;
  return nullptr;
}

}  // namespace bookstore::orchestrator
