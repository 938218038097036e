#include "suggestions/training/replay.h"

#include <algorithm>
#include <array>
#include <functional>
#include <numeric>
#include <unordered_map>
#include <utility>

namespace bookstore::suggestions {

double NearestBooks::similarity(Item a, Item b) const {
  const float* const x = vectors_[a].data();
  const float* const y = vectors_[b].data();
  const size_t size = vectors_[a].size();
  // Independent sums let the compiler use vector instructions.
  std::array<float, 8> sums = {};
  size_t i = 0;
  for (; i + sums.size() <= size; i += sums.size()) {
    for (size_t lane = 0; lane < sums.size(); ++lane) sums[lane] += x[i + lane] * y[i + lane];
  }
  return std::inner_product(x + i, x + size, y + i, std::reduce(sums.begin(), sums.end()));
}

std::vector<Item> NearestBooks::scan(Item item, size_t count) const {
  std::vector<std::pair<double, Item>> distances;
  for (Item other = 0; other < vectors_.size(); ++other)
    if (has_embedding(other)) distances.emplace_back(-similarity(item, other), other);
  std::vector<Item> sorted(std::min(count, distances.size()));
  std::ranges::partial_sort(distances, distances.begin() + std::ssize(sorted));
  for (size_t i = 0; i < sorted.size(); ++i) sorted[i] = distances[i].second;
  return sorted;
}

std::vector<Item> NearestBooks::nearest(Item item, size_t limit, const std::vector<bool>& allowed) {
  std::vector<Item>& sorted = sorted_[item];
  for (size_t count = 8 * limit;; count *= 4) {
    if (sorted.size() < count) sorted = scan(item, count);
    std::vector<Item> found;
    for (size_t i = 0; i < sorted.size() && found.size() < limit; ++i)
      if (allowed[sorted[i]]) found.push_back(sorted[i]);
    if (found.size() == limit || sorted.size() < count) return found;
  }
}

namespace {

std::vector<Item> first_allowed(std::span<const Item> items, const std::vector<bool>& allowed,
                                size_t limit) {
  std::vector<Item> found;
  for (size_t i = 0; i < items.size() && found.size() < limit; ++i)
    if (allowed[items[i]]) found.push_back(items[i]);
  return found;
}

}  // namespace

// Collects each candidate once.
class Replay::CandidateList {
 public:
  CandidateList(const Replay& replay, Retrieved& out) : replay_(replay), out_(out) {}

  // The reference is valid until the next call.
  Candidate& add(Item item) {
    const auto [position, is_new] = positions_.emplace(item, out_.items.size());
    if (is_new) {
      const Sales& sales = replay_.sales_[item];
      out_.items.push_back(item);
      out_.candidates.push_back(
          {.book = replay_.history_.books[item],
           .available = 1,
           .sales = sales.buyers >= replay_.config_.buyers_min ? sales : Sales{}});
    }
    return out_.candidates[position->second];
  }

 private:
  const Replay& replay_;
  Retrieved& out_;
  std::unordered_map<Item, size_t> positions_;
};

Replay::Replay(const History& history, NearestBooks& nearest, size_t begin, size_t end, double week)
    : history_(history),
      nearest_(nearest),
      begin_(begin),
      end_(end),
      customers_(history.customers),
      sales_(history.books.size()),
      on_sale_(history.books.size(), true),
      paired_buyers_(history.books.size()),
      bought_with_(history.books.size()) {
  // Runs backwards, so that each book's first order decides.
  for (size_t i = history.orders.size(); i-- > 0;) {
    for (const Item item : history.orders[i].items) on_sale_[item] = i < end;
  }
  count_orders(week);
  index_by_sales();
}

// Counts like count() in co_purchase.h, but leaves the pairs to bought_with(). Storing all pairs of
// a long history would take gigabytes.
void Replay::count_orders(double week) {
  std::vector<Demand> demands(sales_.size());
  for (const History::Order& order : std::span(history_.orders).first(begin_)) {
    Customer& customer = customers_[order.customer];
    // The service lists the books of one order by ascending id, starting with the most recent.
    std::vector<Item>& list = order.known ? customer.owned : customer.elsewhere;
    list.insert(list.end(), order.items.rbegin(), order.items.rend());
    if (!order.known) continue;
    const Demand demand = demand_of(order.week);
    for (const Item item : order.items) {
      demands[item] = sales_[item].buyers++ == 0 ? demand : combine_demands(demands[item], demand);
      if (customer.paired.size() == config_.books_paired_max) continue;
      customer.paired.push_back(item);
      paired_buyers_[item].push_back(order.customer);
    }
  }
  for (size_t i = 0; i < sales_.size(); ++i)
    sales_[i] = sales_at(sales_[i].buyers, demands[i], week);
}

void Replay::index_by_sales() {
  std::vector<Item> all(sales_.size());
  std::iota(all.begin(), all.end(), Item{0});
  by_sales_.assign(kHorizons + 1, all);
  for (size_t horizon = 0; horizon <= kHorizons; ++horizon) {
    std::ranges::stable_sort(by_sales_[horizon], std::greater(), [&](Item item) {
      const Sales& sales = sales_[item];
      return horizon < kHorizons ? sales.decayed[horizon] : static_cast<double>(sales.buyers);
    });
  }
  const auto has_sales = [&](Item item) { return sales_[item].buyers >= config_.buyers_min; };
  const auto index_authors = [&](Item item) {
    for (const std::string& author : history_.books[item].authors)
      by_author_[author].push_back(item);
  };
  for (const Item item : by_sales_[kMediumTerm])
    if (has_sales(item)) trending_.push_back(item);
  std::ranges::for_each(trending_, index_authors);
  for (const Item item : all)
    if (!has_sales(item)) index_authors(item);
}

std::vector<Replay::Query> Replay::queries(size_t limit) const {
  std::map<uint32_t, std::set<Item>> bought;
  for (const History::Order& order : std::span(history_.orders).subspan(begin_, end_ - begin_)) {
    if (!customers_[order.customer].owned.empty())
      bought[order.customer].insert(order.items.begin(), order.items.end());
  }
  std::vector<Query> sample;
  size_t seen = 0;
  for (auto& [customer, items] : bought) {
    if (sample.size() < ++seen * limit / bought.size())
      sample.push_back({customer, std::move(items)});
  }
  return sample;
}

std::vector<bool> Replay::allowed_for(uint32_t customer) const {
  std::vector<bool> allowed = on_sale_;
  for (const Item item : customers_[customer].owned) allowed[item] = false;
  for (const Item item : customers_[customer].elsewhere) allowed[item] = false;
  return allowed;
}

const std::vector<Replay::Pairing>& Replay::bought_with(Item item) {
  if (bought_with_[item]) return *bought_with_[item];
  std::vector<int64_t> both(sales_.size());
  for (const uint32_t buyer : paired_buyers_[item])
    for (const Item other : customers_[buyer].paired) ++both[other];
  std::vector<Pairing> pairs;
  for (Item other = 0; other < both.size(); ++other) {
    if (other == item || both[other] < config_.buyers_min) continue;
    pairs.push_back(
        {other, both[other],
         co_purchase_score(both[other], sales_[item].buyers, sales_[other].buyers, config_)});
  }
  std::ranges::stable_sort(pairs, std::greater(), &Pairing::score);
  pairs.resize(std::min(pairs.size(), kBoughtWithMax));
  pairs.shrink_to_fit();
  return bought_with_[item].emplace(std::move(pairs));
}

void Replay::add_by_authors(std::span<const Item> anchors, const std::vector<bool>& allowed,
                            CandidateList& list) const {
  std::set<std::string_view> authors;
  for (const Item anchor : anchors)
    authors.insert(history_.books[anchor].authors.begin(), history_.books[anchor].authors.end());
  size_t used = 0;
  for (const std::string_view author : authors) {
    if (++used > kAuthorsMax) break;
    for (const Item item : first_allowed(by_author_.at(author), allowed, kByAuthorMax))
      list.add(item);
  }
}

void Replay::add_nearest(std::span<const Item> anchors, const std::vector<bool>& allowed,
                         CandidateList& list) {
  std::vector<Item> embedded;
  std::set<Item> near;
  for (const Item anchor : anchors.first(std::min(anchors.size(), kTextAnchorsMax))) {
    if (!nearest_.has_embedding(anchor)) continue;
    embedded.push_back(anchor);
    for (const Item item : nearest_.nearest(anchor, kNearestPerAnchor, allowed)) near.insert(item);
  }
  for (const Item item : near) {
    auto& similarities = list.add(item).similarities;
    for (const Item anchor : embedded)
      similarities.emplace_back(history_.books[anchor].id, nearest_.similarity(anchor, item));
  }
}

Replay::Retrieved Replay::retrieve(uint32_t customer) {
  const std::vector<bool> allowed = allowed_for(customer);
  std::vector<Item> anchors(customers_[customer].owned.rbegin(), customers_[customer].owned.rend());
  anchors.resize(std::min(anchors.size(), kPurchaseAnchorsMax));
  Retrieved retrieved;
  CandidateList list(*this, retrieved);
  for (size_t i = 0; i < anchors.size(); ++i) {
    const Book& anchor = history_.books[anchors[i]];
    retrieved.anchors.push_back({anchor, /*owned=*/true, /*later_purchases=*/i});
    for (const Pairing& pair : bought_with(anchors[i])) {
      if (allowed[pair.item])
        list.add(pair.item).bought_with.push_back({anchor.id, pair.buyers, pair.score});
    }
  }
  add_by_authors(anchors, allowed, list);
  add_nearest(anchors, allowed, list);
  for (const Item item : first_allowed(trending_, allowed, kTrendingMax)) list.add(item);
  return retrieved;
}

std::vector<Item> Replay::bestsellers(uint32_t customer, std::optional<Horizon> horizon,
                                      size_t limit) const {
  return first_allowed(by_sales_[horizon.value_or(kHorizons)], allowed_for(customer), limit);
}

std::vector<Item> Replay::item_to_item(uint32_t customer, size_t limit) {
  std::map<Item, double> scores;
  for (const Item owned : customers_[customer].owned)
    for (const Pairing& pair : bought_with(owned)) scores[pair.item] += pair.score;
  std::vector<Item> items;
  items.reserve(scores.size());
  for (const auto& [item, score] : scores) items.push_back(item);
  std::ranges::stable_sort(items, std::greater(), [&](Item item) { return scores[item]; });
  return first_allowed(items, allowed_for(customer), limit);
}

}  // namespace bookstore::suggestions
