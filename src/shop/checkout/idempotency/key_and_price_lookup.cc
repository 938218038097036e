#include "checkout/idempotency/key_and_price_lookup.h"

#include "base/status.h"

namespace bookstore::checkout {
namespace {

using Requests = std::span<const LookupRequest* const>;

absl::StatusOr<std::vector<KeyAndPrices>> look_up_all(postgres::Pool& pool, Requests requests,
                                                      base::Deadline deadline) {
  std::vector<const orders::KeyQuery*> keys;
  std::vector<std::string> book_ids;
  for (const LookupRequest* request : requests) {
    keys.push_back(&request->key);
    book_ids.insert(book_ids.end(), request->book_ids.begin(), request->book_ids.end());
  }
  BOOKSTORE_ASSIGN_OR_RETURN(const auto lease, pool.acquire(deadline));
  postgres::Batch batch(*lease);
  const size_t keys_at = orders::Store::add_find_keys(batch, keys);
  const size_t prices_at = catalogue::Store::add_prices(batch, book_ids);
  BOOKSTORE_ASSIGN_OR_RETURN(const auto results, batch.run(deadline));
  BOOKSTORE_ASSIGN_OR_RETURN(auto records, orders::Store::read_keys(results[keys_at], keys.size()));
  BOOKSTORE_ASSIGN_OR_RETURN(const auto prices, catalogue::Store::read_prices(results[prices_at]));
  std::vector<KeyAndPrices> lookups(requests.size());
  for (size_t i = 0; i < requests.size(); ++i) {
    lookups[i].key = std::move(records[i]);
    for (const std::string& book_id : requests[i]->book_ids) {
      if (const auto price = prices.find(book_id); price != prices.end())
        lookups[i].prices.insert(*price);
    }
  }
  return lookups;
}

}  // namespace

KeyAndPriceLookup::KeyAndPriceLookup(postgres::Pool& pool)
    : combiner_(pool.clock(), [&pool](Requests requests, base::Deadline deadline) {
        return look_up_all(pool, requests, deadline);
      }) {}

}  // namespace bookstore::checkout
