#pragma once

#include <string_view>

namespace bookstore::participant {

// Returns true, and logs a rate-limited error, if a call from the executor cluster `caller` must be
// rejected. `accepted` is the column cluster_id of the participant's locked fence row; an empty
// value accepts every caller. Thread-safe.
bool is_foreign_cluster(std::string_view accepted, std::string_view caller);

}  // namespace bookstore::participant
