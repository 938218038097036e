#include "rpc/load_balancer.h"

#include "absl/container/inlined_vector.h"

namespace bookstore::rpc {

size_t choose(std::span<const Candidate> candidates, std::optional<size_t> avoid,
              base::Random& random) {
  if (candidates.size() == 1) return 0;
  absl::InlinedVector<size_t, 8> eligible;
  for (size_t index = 0; index < candidates.size(); ++index) {
    if (candidates[index].would_admit && index != avoid) eligible.push_back(index);
  }
  if (eligible.empty()) {
    if (avoid && candidates[*avoid].would_admit) return *avoid;
    return random.below(candidates.size());
  }
  const size_t first = random.below(eligible.size());
  if (eligible.size() == 1) return eligible[first];
  const size_t second = (first + 1 + random.below(eligible.size() - 1)) % eligible.size();
  const bool second_has_less =
      candidates[eligible[second]].in_flight < candidates[eligible[first]].in_flight;
  return eligible[second_has_less ? second : first];
}

}  // namespace bookstore::rpc
