#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "base/random.h"

namespace bookstore::cluster_record {

// Identifies one Raft cluster of the order executor. The text form is
// "9f3a51c07be2d846-1798268400".
//
// The lineage is random and is chosen at a shop's first bootstrap. A cluster that replaces another
// one after a disaster keeps the lineage and has a higher generation. A member can therefore
// distinguish a foreign database, a database that has replaced its cluster, and an older database.
struct ClusterId {
  std::string lineage;     // 16 hexadecimal digits
  int64_t generation = 0;  // creation time in Unix seconds, but above every earlier generation

  static ClusterId create(base::Random& random, int64_t generation);

  // Returns nullopt for an empty or malformed text.
  static std::optional<ClusterId> parse(std::string_view text);
  std::string to_string() const;
};

}  // namespace bookstore::cluster_record
