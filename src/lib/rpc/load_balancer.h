#pragma once

#include <cstddef>
#include <optional>
#include <span>

#include "base/random.h"

namespace bookstore::rpc {

// One of several processes that could be asked.
struct Candidate {
  bool lets_pass = true;  // its breaker does
  int under_way = 0;      // calls of ours there
};

// Whom to ask: of two that may be asked, taken at random, the one with fewer calls under way
// (Mitzenmacher 2001). Whoever stands still soon has some, and is left alone before any breaker
// knows. `but_not`, who has failed this caller, is asked again only if nobody else may be; when
// nobody may be asked at all it is anybody. Pure.
size_t choose(std::span<const Candidate> candidates, std::optional<size_t> but_not,
              base::Random& random);

}  // namespace bookstore::rpc
