#include "participant/cluster_check.h"

#include <string>

#include "telemetry/throttle.h"

namespace bookstore::participant {
namespace {

constexpr base::DurationMs kForeignLogWindowMs = 10'000;
constexpr size_t kLoggedIdBytesMax = 64;

}  // namespace

bool is_foreign_cluster(std::string_view accepted, std::string_view caller) {
  if (accepted.empty() || accepted == caller) return false;
  telemetry::Throttle("foreign_cluster_refused", "", kForeignLogWindowMs)
      .log(telemetry::Level::kError,
           {{"caller_cluster_id", std::string(caller.substr(0, kLoggedIdBytesMax))},
            {"database_cluster_id", std::string(accepted)},
            {"reason",
             "the calling executor does not belong to this database's cluster, or a recovery has "
             "fenced its cluster; run './bookstore cluster why'"}});
  return true;
}

}  // namespace bookstore::participant
