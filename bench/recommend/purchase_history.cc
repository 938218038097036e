#include "bench/recommend/purchase_history.h"

#include <algorithm>
#include <cmath>
#include <numbers>
#include <optional>
#include <set>
#include <tuple>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "base/check.h"
#include "base/random.h"
#include "base/status.h"
#include "bench/recommend/title_words.h"

namespace bookstore::recommend {
namespace {

constexpr double kReleasedLaterShare = 1.0 / 3;
constexpr double kNewness = 6;  // Popularity is multiplied by 1 + this at release.
constexpr double kNewnessWeeks = 12;
constexpr double kPullSigma = 1.2;
constexpr size_t kMotifs = std::tuple_size_v<decltype(SubjectWords::nouns)>;
constexpr double kThemeShare = 0.7;  // Otherwise any title of the theme's subject.
constexpr size_t kTitlesPerAuthor = 4;
constexpr size_t kTriesMax = 20;  // Attempts to find a released, unowned book.

// Random distributions. Those of <random> differ between standard libraries, but a seed must
// produce the same history everywhere.
class Dice {
 public:
  explicit Dice(uint64_t seed) : random_(seed) {}
  double uniform() { return static_cast<double>(random_.next() >> 11) * 0x1p-53; }
  size_t below(size_t bound) { return random_.below(bound); }
  bool chance(double share) { return uniform() < share; }
  double normal() {
    const double radius = std::sqrt(-2 * std::log(1 - uniform()));
    return radius * std::cos(2 * std::numbers::pi * uniform());
  }
  template <class Range>
  auto pick(const Range& range) {
    return range[below(range.size())];
  }

 private:
  base::SeededRandom random_;
};

// A set of titles with fixed weights, sampled by binary search over the cumulative weights.
struct Pool {
  std::vector<Item> items;
  std::vector<double> sums;

  void add(Item item, double weight) {
    items.push_back(item);
    sums.push_back((sums.empty() ? 0 : sums.back()) + weight);
  }
  Item draw(Dice& dice) const {
    const double at = dice.uniform() * sums.back();
    const auto found = std::upper_bound(sums.begin(), sums.end(), at);
    return items[std::min<size_t>(static_cast<size_t>(found - sums.begin()), items.size() - 1)];
  }
};

struct Author {
  std::string name;
  size_t subject = 0, other_subject = 0;
  size_t motif = 0;  // First of the three subject nouns that recur in this author's books.
};

// A theme within a subject that a buyer prefers.
struct Taste {
  size_t subject = 0, motif = 0;
};

struct Buyer {
  std::vector<Taste> tastes;
  size_t circle = 0;
  std::vector<Item> bought;
  std::set<Item> owned;
};

class Shop {
 public:
  explicit Shop(const HistoryRule& rule) : rule_(rule), dice_(rule.seed) {
    make_titles();
    make_circles();
  }

  PurchaseHistory history() {
    std::vector<BoughtOrder> orders = planned_orders();
    std::vector<Buyer> buyers;
    for (size_t i = 0; i < rule_.buyers; ++i) buyers.push_back(make_buyer());
    for (BoughtOrder& order : orders) {
      Buyer& buyer = buyers[order.buyer];
      const size_t books = 1 + (dice_.chance(0.3) ? 1 : 0) + (dice_.chance(0.1) ? 1 : 0);
      for (size_t i = 0; i < books; ++i) {
        const auto title = choose(buyer, order.week);
        if (!title) continue;
        buyer.bought.push_back(*title);
        buyer.owned.insert(*title);
        order.titles.push_back(*title);
      }
    }
    std::erase_if(orders, [](const BoughtOrder& order) { return order.titles.empty(); });
    return {std::move(titles_), std::move(orders)};
  }

 private:
  void make_titles() {
    const size_t authors = std::max<size_t>(1, rule_.titles / kTitlesPerAuthor);
    std::vector<Author> writers;
    for (size_t i = 0; i < authors; ++i) {
      writers.push_back({absl::StrCat(base::absl_view(dice_.pick(kFirstNames)), " ",
                                      base::absl_view(dice_.pick(kLastNames)), " ",
                                      base::absl_view(dice_.pick(kLastNames))),
                         dice_.below(kSubjects.size()), dice_.below(kSubjects.size()),
                         dice_.below(8)});
    }
    by_subject_.resize(kSubjects.size());
    by_motif_.resize(kSubjects.size() * kMotifs);
    by_author_.resize(authors);
    author_of_.resize(rule_.titles);
    uint32_t series = 0;
    while (titles_.size() < rule_.titles) {
      // Squaring favours low indices, so that a few authors are prolific.
      const double at = dice_.uniform();
      const auto writer = static_cast<size_t>(at * at * static_cast<double>(authors));
      const bool is_series = dice_.chance(0.1);
      const size_t volumes = is_series ? 3 + dice_.below(4) : 1;
      if (is_series) ++series;
      const std::string name = is_series ? title_of(writers[writer].subject) : "";
      const std::string hero = is_series ? std::string(dice_.pick(kFirstNames)) + " " +
                                               std::string(dice_.pick(kLastNames))
                                         : "";
      double released = dice_.chance(kReleasedLaterShare) ? dice_.uniform() * rule_.weeks : 0;
      for (size_t v = 1; v <= volumes && titles_.size() < rule_.titles; ++v) {
        add_title(writers[writer], writer, name, hero, is_series ? series : 0,
                  static_cast<uint32_t>(v), std::min(released, rule_.weeks));
        if (released > 0) released += 20;
      }
    }
  }

  std::string title_of(size_t subject) {
    const std::string noun(dice_.pick(kSubjects[subject].nouns));
    const std::string adjective(dice_.pick(kAdjectives));
    return absl::StrCat("The ", adjective, " ", absl::AsciiStrToUpper(noun.substr(0, 1)),
                        noun.substr(1));
  }

  void add_title(const Author& author, size_t writer, const std::string& series_name,
                 const std::string& hero, uint32_t series, uint32_t volume, double released_week) {
    const auto item = static_cast<Item>(titles_.size());
    const double pull = std::exp(kPullSigma * dice_.normal());
    const size_t subject = dice_.chance(0.85) ? author.subject : author.other_subject;
    const auto& nouns = kSubjects[subject].nouns;
    Title title;
    title.book.id = absl::StrCat("t", item);
    title.book.title = title_of(subject);
    if (series != 0) absl::StrAppend(&title.book.title, " (", series_name, ", #", volume, ")");
    title.book.authors = {author.name};
    title.book.subjects = {std::string(kSubjects[subject].name)};
    if (dice_.chance(0.5) && author.other_subject != subject) {
      title.book.subjects.emplace_back(kSubjects[author.other_subject].name);
    }
    const size_t motif = (author.motif + dice_.below(3)) % kMotifs;
    title.book.description = absl::StrCat(
        "A ", base::absl_view(nouns[motif]), ", a ", base::absl_view(dice_.pick(nouns)),
        " and the story of ",
        hero.empty() ? absl::StrCat("a ", base::absl_view(dice_.pick(nouns))) : hero, ".");
    by_motif_[subject * kMotifs + motif].add(item, pull);
    title.series = series;
    title.volume = volume;
    title.released_week = released_week;
    pull_.push_back(pull);
    author_of_[item] = writer;
    by_subject_[subject].add(item, pull_.back());
    by_author_[writer].add(item, pull_.back());
    all_.add(item, pull_.back());
    titles_.push_back(std::move(title));
  }

  void make_circles() {
    for (size_t i = 0; i < rule_.circles; ++i) {
      Pool list;
      for (size_t t = 0; t < rule_.circle_titles; ++t) {
        const auto item = static_cast<Item>(dice_.below(titles_.size()));
        list.add(item, std::sqrt(pull_[item]));
      }
      circles_.push_back(std::move(list));
    }
  }

  // Returns the buyer and time of every order, in chronological order and still without titles.
  std::vector<BoughtOrder> planned_orders() {
    std::vector<BoughtOrder> orders;
    for (uint32_t buyer = 0; buyer < rule_.buyers; ++buyer) {
      // Log-normal with mean `orders_mean`: many buyers order once, a few every month.
      const double mean = rule_.orders_mean * std::exp(dice_.normal() - 0.5);
      const auto visits = static_cast<size_t>(std::clamp(std::round(mean), 1.0, 60.0));
      for (size_t i = 0; i < visits; ++i) {
        orders.push_back({buyer, dice_.uniform() * rule_.weeks, {}});
      }
    }
    std::stable_sort(orders.begin(), orders.end(),
                     [](const BoughtOrder& a, const BoughtOrder& b) { return a.week < b.week; });
    return orders;
  }

  Buyer make_buyer() {
    Buyer buyer;
    const size_t subjects = 1 + dice_.below(4);
    for (size_t i = 0; i < subjects; ++i) {
      buyer.tastes.push_back({dice_.below(kSubjects.size()), dice_.below(kMotifs)});
    }
    buyer.circle = dice_.below(rule_.circles);
    return buyer;
  }

  // Returns a released title that `buyer` does not own, or nullopt after kAttemptsMax attempts.
  std::optional<Item> choose(const Buyer& buyer, double week) {
    for (size_t i = 0; i < kTriesMax; ++i) {
      const Item item = wish(buyer);
      const Title& title = titles_[item];
      if (title.released_week > week || buyer.owned.contains(item)) continue;
      // Pool weights exclude the boost for new titles, so rejection sampling applies it.
      if (!dice_.chance(newness(title, week) / (1 + kNewness))) continue;
      return item;
    }
    return std::nullopt;
  }

  static double newness(const Title& title, double week) {
    if (title.released_week <= 0) return 1;
    return 1 + kNewness * std::exp(-(week - title.released_week) / kNewnessWeeks);
  }

  Item wish(const Buyer& buyer) {
    double at = dice_.uniform();
    if ((at -= rule_.taste) < 0) return to_taste(buyer);
    if ((at -= rule_.loyalty) < 0) return loyal(buyer);
    if ((at -= rule_.circle) < 0) return circles_[buyer.circle].draw(dice_);
    if ((at -= rule_.bestseller) < 0) return all_.draw(dice_);
    return static_cast<Item>(dice_.below(titles_.size()));
  }

  Item to_taste(const Buyer& buyer) {
    const Taste taste = dice_.pick(buyer.tastes);
    const Pool& theme = by_motif_[taste.subject * kMotifs + taste.motif];
    if (dice_.chance(kThemeShare) && !theme.items.empty()) return theme.draw(dice_);
    const Pool& pool = by_subject_[taste.subject];
    return pool.items.empty() ? all_.draw(dice_) : pool.draw(dice_);
  }

  Item loyal(const Buyer& buyer) {
    if (buyer.bought.empty()) return to_taste(buyer);
    const Item last = dice_.pick(buyer.bought);
    const Title& title = titles_[last];
    const size_t next = last + 1;  // Volumes of a series have consecutive indices.
    if (title.series != 0 && next < titles_.size() && titles_[next].series == title.series) {
      return static_cast<Item>(next);
    }
    return by_author_[author_of_[last]].draw(dice_);
  }

  const HistoryRule rule_;
  Dice dice_;
  std::vector<Title> titles_;
  std::vector<double> pull_;
  std::vector<size_t> author_of_;
  std::vector<Pool> by_subject_, by_motif_, by_author_, circles_;
  Pool all_;
};

}  // namespace

PurchaseHistory simulate(const HistoryRule& rule) {
  BOOKSTORE_CHECK(rule.titles > 0 && rule.circles > 0 && rule.circle_titles > 0, "titles, circles and circle_titles must be positive");
  return Shop(rule).history();
}

}  // namespace bookstore::recommend
