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
constexpr double kReleaseBoost = 6;  // Popularity is multiplied by 1 + this at release.
constexpr double kReleaseBoostWeeks = 12;
constexpr double kPopularitySigma = 1.2;
constexpr size_t kMotifs = std::tuple_size_v<decltype(SubjectWords::nouns)>;
constexpr double kThemeShare = 0.7;  // Otherwise any title of the theme's subject.
constexpr size_t kTitlesPerAuthor = 4;
constexpr size_t kAttemptsMax = 20;  // Attempts to find a released, unowned book.

// Random distributions. Those of <random> differ between standard libraries, but a seed must
// produce the same history everywhere.
class Distributions {
 public:
  explicit Distributions(uint64_t seed) : random_(seed) {}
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
struct WeightedPool {
  std::vector<Item> items;
  std::vector<double> cumulative_weights;

  void add(Item item, double weight) {
    items.push_back(item);
    cumulative_weights.push_back((cumulative_weights.empty() ? 0 : cumulative_weights.back()) +
                                 weight);
  }
  Item draw(Distributions& random) const {
    const double at = random.uniform() * cumulative_weights.back();
    const auto found = std::upper_bound(cumulative_weights.begin(), cumulative_weights.end(), at);
    return items[std::min<size_t>(static_cast<size_t>(found - cumulative_weights.begin()),
                                  items.size() - 1)];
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

class HistoryGenerator {
 public:
  explicit HistoryGenerator(const HistoryConfig& config) : config_(config), random_(config.seed) {
    make_titles();
    make_circles();
  }

  PurchaseHistory history() {
    std::vector<SimulatedOrder> orders = planned_orders();
    std::vector<Buyer> buyers;
    for (size_t i = 0; i < config_.buyers; ++i) buyers.push_back(make_buyer());
    for (SimulatedOrder& order : orders) {
      Buyer& buyer = buyers[order.buyer];
      const size_t books = 1 + (random_.chance(0.3) ? 1 : 0) + (random_.chance(0.1) ? 1 : 0);
      for (size_t i = 0; i < books; ++i) {
        const auto title = choose(buyer, order.week);
        if (!title) continue;
        buyer.bought.push_back(*title);
        buyer.owned.insert(*title);
        order.titles.push_back(*title);
      }
    }
    std::erase_if(orders, [](const SimulatedOrder& order) { return order.titles.empty(); });
    return {std::move(titles_), std::move(orders)};
  }

 private:
  void make_titles() {
    const size_t authors = std::max<size_t>(1, config_.titles / kTitlesPerAuthor);
    std::vector<Author> writers;
    for (size_t i = 0; i < authors; ++i) {
      writers.push_back({absl::StrCat(base::absl_view(random_.pick(kFirstNames)), " ",
                                      base::absl_view(random_.pick(kLastNames)), " ",
                                      base::absl_view(random_.pick(kLastNames))),
                         random_.below(kSubjects.size()), random_.below(kSubjects.size()),
                         random_.below(8)});
    }
    by_subject_.resize(kSubjects.size());
    by_motif_.resize(kSubjects.size() * kMotifs);
    by_author_.resize(authors);
    author_of_.resize(config_.titles);
    uint32_t series = 0;
    while (titles_.size() < config_.titles) {
      // Squaring favours low indices, so that a few authors are prolific.
      const double at = random_.uniform();
      const auto writer = static_cast<size_t>(at * at * static_cast<double>(authors));
      const bool is_series = random_.chance(0.1);
      const size_t volumes = is_series ? 3 + random_.below(4) : 1;
      if (is_series) ++series;
      const std::string name = is_series ? title_of(writers[writer].subject) : "";
      const std::string hero = is_series ? std::string(random_.pick(kFirstNames)) + " " +
                                               std::string(random_.pick(kLastNames))
                                         : "";
      double released = random_.chance(kReleasedLaterShare) ? random_.uniform() * config_.weeks : 0;
      for (size_t v = 1; v <= volumes && titles_.size() < config_.titles; ++v) {
        add_title(writers[writer], writer, name, hero, is_series ? series : 0,
                  static_cast<uint32_t>(v), std::min(released, config_.weeks));
        if (released > 0) released += 20;
      }
    }
  }

  std::string title_of(size_t subject) {
    const std::string noun(random_.pick(kSubjects[subject].nouns));
    const std::string adjective(random_.pick(kAdjectives));
    return absl::StrCat("The ", adjective, " ", absl::AsciiStrToUpper(noun.substr(0, 1)),
                        noun.substr(1));
  }

  void add_title(const Author& author, size_t writer, const std::string& series_name,
                 const std::string& hero, uint32_t series, uint32_t volume, double released_week) {
    const auto item = static_cast<Item>(titles_.size());
    const double popularity = std::exp(kPopularitySigma * random_.normal());
    const size_t subject = random_.chance(0.85) ? author.subject : author.other_subject;
    const auto& nouns = kSubjects[subject].nouns;
    Title title;
    title.book.id = absl::StrCat("t", item);
    title.book.title = title_of(subject);
    if (series != 0) absl::StrAppend(&title.book.title, " (", series_name, ", #", volume, ")");
    title.book.authors = {author.name};
    title.book.subjects = {std::string(kSubjects[subject].name)};
    if (random_.chance(0.5) && author.other_subject != subject) {
      title.book.subjects.emplace_back(kSubjects[author.other_subject].name);
    }
    const size_t motif = (author.motif + random_.below(3)) % kMotifs;
    title.book.description = absl::StrCat(
        "A ", base::absl_view(nouns[motif]), ", a ", base::absl_view(random_.pick(nouns)),
        " and the story of ",
        hero.empty() ? absl::StrCat("a ", base::absl_view(random_.pick(nouns))) : hero, ".");
    by_motif_[subject * kMotifs + motif].add(item, popularity);
    title.series = series;
    title.volume = volume;
    title.released_week = released_week;
    popularity_.push_back(popularity);
    author_of_[item] = writer;
    by_subject_[subject].add(item, popularity_.back());
    by_author_[writer].add(item, popularity_.back());
    all_.add(item, popularity_.back());
    titles_.push_back(std::move(title));
  }

  void make_circles() {
    for (size_t i = 0; i < config_.circles; ++i) {
      WeightedPool reading_list;
      for (size_t t = 0; t < config_.circle_titles; ++t) {
        const auto item = static_cast<Item>(random_.below(titles_.size()));
        reading_list.add(item, std::sqrt(popularity_[item]));
      }
      circles_.push_back(std::move(reading_list));
    }
  }

  // Returns the buyer and time of every order, in chronological order and still without titles.
  std::vector<SimulatedOrder> planned_orders() {
    std::vector<SimulatedOrder> orders;
    for (uint32_t buyer = 0; buyer < config_.buyers; ++buyer) {
      // Log-normal with mean `orders_mean`: many buyers order once, a few every month.
      const double mean = config_.orders_mean * std::exp(random_.normal() - 0.5);
      const auto visits = static_cast<size_t>(std::clamp(std::round(mean), 1.0, 60.0));
      for (size_t i = 0; i < visits; ++i) {
        orders.push_back({buyer, random_.uniform() * config_.weeks, {}});
      }
    }
    std::stable_sort(
        orders.begin(), orders.end(),
        [](const SimulatedOrder& a, const SimulatedOrder& b) { return a.week < b.week; });
    return orders;
  }

  Buyer make_buyer() {
    Buyer buyer;
    const size_t subjects = 1 + random_.below(4);
    for (size_t i = 0; i < subjects; ++i) {
      buyer.tastes.push_back({random_.below(kSubjects.size()), random_.below(kMotifs)});
    }
    buyer.circle = random_.below(config_.circles);
    return buyer;
  }

  // Returns a released title that `buyer` does not own, or nullopt after kAttemptsMax attempts.
  std::optional<Item> choose(const Buyer& buyer, double week) {
    for (size_t i = 0; i < kAttemptsMax; ++i) {
      const Item item = draw_candidate(buyer);
      const Title& title = titles_[item];
      if (title.released_week > week || buyer.owned.contains(item)) continue;
      // Pool weights exclude the boost for new titles, so rejection sampling applies it.
      if (!random_.chance(release_boost(title, week) / (1 + kReleaseBoost))) continue;
      return item;
    }
    return std::nullopt;
  }

  static double release_boost(const Title& title, double week) {
    if (title.released_week <= 0) return 1;
    return 1 + kReleaseBoost * std::exp(-(week - title.released_week) / kReleaseBoostWeeks);
  }

  Item draw_candidate(const Buyer& buyer) {
    double at = random_.uniform();
    if ((at -= config_.taste) < 0) return draw_by_taste(buyer);
    if ((at -= config_.loyalty) < 0) return draw_by_loyalty(buyer);
    if ((at -= config_.circle) < 0) return circles_[buyer.circle].draw(random_);
    if ((at -= config_.bestseller) < 0) return all_.draw(random_);
    return static_cast<Item>(random_.below(titles_.size()));
  }

  Item draw_by_taste(const Buyer& buyer) {
    const Taste taste = random_.pick(buyer.tastes);
    const WeightedPool& theme = by_motif_[taste.subject * kMotifs + taste.motif];
    if (random_.chance(kThemeShare) && !theme.items.empty()) return theme.draw(random_);
    const WeightedPool& pool = by_subject_[taste.subject];
    return pool.items.empty() ? all_.draw(random_) : pool.draw(random_);
  }

  Item draw_by_loyalty(const Buyer& buyer) {
    if (buyer.bought.empty()) return draw_by_taste(buyer);
    const Item last = random_.pick(buyer.bought);
    const Title& title = titles_[last];
    const size_t next = last + 1;  // Volumes of a series have consecutive indices.
    if (title.series != 0 && next < titles_.size() && titles_[next].series == title.series) {
      return static_cast<Item>(next);
    }
    return by_author_[author_of_[last]].draw(random_);
  }

  const HistoryConfig config_;
  Distributions random_;
  std::vector<Title> titles_;
  std::vector<double> popularity_;
  std::vector<size_t> author_of_;
  std::vector<WeightedPool> by_subject_, by_motif_, by_author_, circles_;
  WeightedPool all_;
};

}  // namespace

PurchaseHistory simulate(const HistoryConfig& config) {
  BOOKSTORE_CHECK(config.titles > 0 && config.circles > 0 && config.circle_titles > 0,
                  "titles, circles and circle_titles must be positive");
  return HistoryGenerator(config).history();
}

}  // namespace bookstore::recommend
