#include "tests/history/order_places.h"

#include <array>

namespace bookstore::history {
namespace {

using orders::State;

struct Place {
  std::optional<State> state = {};  // Empty if the order has not been submitted.
  bool given_up = false;  // A cancel succeeded after execution had started.
};

constexpr std::array<Place, 9> kPlaces = {{
    {},
    {State::kAccepted},
    {State::kExecuting},
    {State::kNeedsAttention},
    {State::kCompleted},
    {State::kFailed},
    {State::kCanceled},
    {State::kExecuting, true},
    {State::kNeedsAttention, true},
}};
constexpr size_t kSets = size_t{1} << kPlaces.size();

constexpr Places bit(size_t place) {
  return Places{1} << place;
}
constexpr Places kAccepted = bit(1), kUnderWay = bit(2) | bit(3), kCanceled = bit(6),
                 kGivenUp = bit(7);

bool moves_by_itself(const Place& from, const Place& to) {
  if (!from.state || !to.state || !legal_move(*from.state, *to.state)) return false;
  if (to.state == State::kCanceled) return false;
  if (from.given_up && to.state == State::kCompleted) return false;
  return from.given_up == to.given_up || orders::terminal(*to.state);
}

Places submitted(Places from) {
  return (from & kNotSubmitted) == 0 ? from : (from & ~kNotSubmitted) | kAccepted;
}

Places canceled(Places from) {
  return ((from & kAccepted) != 0 ? kCanceled : 0) | ((from & kUnderWay) != 0 ? kGivenUp : 0);
}

Places moved_once(Places from, Unanswered unanswered) {
  Places to = from;
  for (size_t i = 0; i < kPlaces.size(); ++i) {
    for (size_t j = 0; j < kPlaces.size(); ++j) {
      if ((from & bit(i)) != 0 && moves_by_itself(kPlaces[i], kPlaces[j])) to |= bit(j);
    }
  }
  if (unanswered.submit) to |= submitted(from);
  if (unanswered.cancel) to |= canceled(from);
  return to;
}

size_t row_of(Unanswered unanswered) {
  return (unanswered.submit ? 1u : 0u) + (unanswered.cancel ? 2u : 0u);
}

// The transitive closure of every state set, for each of the four values of Indeterminate.
using Table = std::array<std::array<Places, kSets>, 4>;

Table make_table() {
  Table table{};
  for (const Unanswered unanswered :
       {Unanswered{}, Unanswered{true, false}, Unanswered{false, true}, Unanswered{true, true}}) {
    for (size_t from = 0; from < kSets; ++from) {
      Places all = static_cast<Places>(from);
      for (Places more = moved_once(all, unanswered); more != all;) {
        all = more;
        more = moved_once(all, unanswered);
      }
      table[row_of(unanswered)][from] = all;
    }
  }
  return table;
}

Places places_called(const std::optional<State>& state) {
  Places all = 0;
  for (size_t i = 0; i < kPlaces.size(); ++i) {
    if (kPlaces[i].state == state) all |= bit(i);
  }
  return all;
}

}  // namespace

Places reachable(Places from, Unanswered unanswered) {
  static const Table kTable = make_table();
  return kTable[row_of(unanswered)][from];
}

Places after(const Call& call, Places from, Unanswered unanswered) {
  Places to = reachable(from, unanswered);
  if (call.op == Op::kSubmit) to = submitted(to);
  if (call.op == Op::kCancel) to = canceled(to);
  return reachable(to, unanswered) & places_called(call.state);
}

}  // namespace bookstore::history
