#pragma once

#include "absl/status/status.h"
#include "crypto/secret.h"
#include "postgres/pool.h"

namespace bookstore::orchestrator {

// Verifies at startup that the database was created with `platform_key`. The first process stores
// the key's check value. Returns FailedPrecondition on a mismatch, because idempotency keys,
// fingerprints and customers derived from another key would not be found. Returns the database
// error if the query does not succeed within ten seconds.
absl::Status check_platform_key(postgres::Pool& pool, const crypto::Secret& platform_key);

}  // namespace bookstore::orchestrator
