#include "orchestrator/health/platform_key_check.h"

#include "base/status.h"
#include "keys/platform_key.h"
#include "postgres/decode.h"

namespace bookstore::orchestrator {
namespace {

constexpr base::DurationMs kCheckTimeoutMs = 10'000;

constexpr postgres::Statement kCheck{"SELECT orders.remember_key_check($1) AS value"};

}  // namespace

absl::Status check_platform_key(postgres::Pool& pool, const keys::PlatformKey& platform_key) {
  const auto deadline = base::Deadline::after(pool.clock(), kCheckTimeoutMs);
  const std::string ours = keys::key_check_value(platform_key);
  BOOKSTORE_ASSIGN_OR_RETURN(const auto stored,
                             postgres::one<std::string>(pool.query(kCheck, {ours}, deadline)));
  if (crypto::equal_constant_time(stored, ours)) return absl::OkStatus();
  return absl::FailedPreconditionError(
      "this database was made with another platform key: start with the key file (or "
      "BOOKSTORE_PLATFORM_KEY) that belongs to it; if that key is lost, see 'bookstore keys reset "
      "--help'");
}

}  // namespace bookstore::orchestrator
