#pragma once

#include <string>
#include <string_view>

namespace bookstore::cluster_record {

// The reason why checkout is closed until an operator acts. An empty code means that it is open.
struct Closure {
  std::string code;
  std::string reason;  // what is wrong and which command to run

  friend bool operator==(const Closure&, const Closure&) = default;
};

// Codes that a member derives by comparing its log with the database.
inline constexpr char kLogOlder[] = "log_older";
inline constexpr char kDatabaseOlder[] = "database_older";
inline constexpr char kLogMissing[] = "log_missing";            // the member has no log
inline constexpr char kClusterMismatch[] = "cluster_mismatch";  // the log is another shop's

// Codes that are stored in executor.cluster.closed_code until `reconcile` clears them.
inline constexpr char kProviderAhead[] = "provider_ahead";
inline constexpr char kRestored[] = "restored";
inline constexpr char kReconciling[] = "reconciling";

// Returns the closure for one of the codes above. `evidence` may be empty.
Closure make_closure(std::string_view code, std::string_view evidence = "");

}  // namespace bookstore::cluster_record
