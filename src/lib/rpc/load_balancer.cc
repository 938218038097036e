#include "rpc/load_balancer.h"

#include "absl/container/inlined_vector.h"

namespace bookstore::rpc {

size_t choose(std::span<const Candidate> candidates, std::optional<size_t> but_not,
              base::Random& random) {
  if (candidates.size() == 1) return 0;
  absl::InlinedVector<size_t, 8> able;
  for (size_t at = 0; at < candidates.size(); ++at) {
    if (candidates[at].lets_pass && at != but_not) able.push_back(at);
  }
  if (able.empty()) {
    if (but_not && candidates[*but_not].lets_pass) return *but_not;
    return random.below(candidates.size());
  }
  const size_t first = random.below(able.size());
  if (able.size() == 1) return able[first];
  const size_t second = (first + 1 + random.below(able.size() - 1)) % able.size();
  const bool second_has_less =
      candidates[able[second]].under_way < candidates[able[first]].under_way;
  return able[second_has_less ? second : first];
}

}  // namespace bookstore::rpc
