#pragma once

#include <string>

#include "absl/status/status.h"
#include "platform/state/state_dir.h"

// Prevents a copy of a state folder from using the database of the original, which it refers to if
// the database is external or `postgres` is a symbolic link. The file `location` records the
// folder's path and its own inode number and creation time, which cp and tar cannot preserve.
namespace bookstore::platform {

// Call it with the StateLock held, before using the folder's database. `external_url` is the
// database that will be used, or empty for the embedded one. Returns FailedPrecondition if
//   - a restore into the folder has not finished, or
//   - the folder is a copy or was moved, and refers to the original's database. With `moved`, this
//     is accepted unless the original still exists and refers to the same database.
// Otherwise records the folder as the original.
absl::Status check_original_folder(const StateDir& state, const std::string& external_url,
                                   bool moved);

// Durably records the folder as the original.
absl::Status mark_as_original(const StateDir& state);

}  // namespace bookstore::platform
