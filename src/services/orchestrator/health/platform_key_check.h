#pragma once

#include "absl/status/status.h"
#include "keys/platform_key.h"
#include "postgres/pool.h"

namespace bookstore::orchestrator {

// Verifies at startup that the database was created with `platform_key`, in any of its
// versions. The first process stores a check value derived from the key. Returns
// FailedPrecondition on a mismatch, because stored values that were derived from the original key,
// such as hashed idempotency keys, would no longer match. Returns the database error if the query
// does not succeed within ten seconds.
absl::Status check_platform_key(postgres::Pool& pool, const keys::PlatformKey& platform_key);

}  // namespace bookstore::orchestrator
