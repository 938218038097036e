#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string>

#include "absl/status/statusor.h"
#include "base/clock.h"
#include "platform/state/endpoints.h"
#include "postgres/connection.h"

namespace bookstore::bench {

// What one order costs the database. All values are averages per accepted order.
struct OrderAccount {
  struct Relation {
    double wal_bytes = 0;     // Includes `image_bytes`.
    double image_bytes = 0;   // Full-page images.
    double growth_bytes = 0;  // Growth of the file, including dead row versions.
    double stored_bytes = 0;  // Growth minus the space that new rows can reuse after a vacuum.
  };
  // By table or index. "(system catalogs)" and "(no relation)" sum the other WAL records.
  std::map<std::string, Relation> relations;
  std::map<std::string, double> commits;  // By the tables that the transaction wrote.
  int64_t checkpoints = 0;                // Completed during the whole run.
  bool has_stored_bytes = false;

  Relation total() const;
};

// Returns the URL of `database` for the superuser of the platform's embedded PostgreSQL server.
// Returns FailedPrecondition for an external database.
absl::StatusOr<std::string> superuser_url(const platform::Endpoints& endpoints,
                                          const std::string& database);

// Measures an OrderAccount with extensions that PostgreSQL includes. Call the methods
// once each, in the order of their declaration. They block. Not thread-safe.
class AccountProbe {
 public:
  // Connects as the superuser. With `vacuum`, it also measures the stored bytes of all orders from
  // now on, for which it adds extensions to the database and vacuums it, also in finish(). `clock`
  // must outlive the probe.
  static absl::StatusOr<std::unique_ptr<AccountProbe>> open(const platform::Endpoints& endpoints,
                                                            bool vacuum, const base::Clock& clock);

  // Starts the measurement of WAL and growth. The server keeps all WAL from here on until the
  // probe is destroyed.
  absl::Status start();

  struct Run {
    int64_t wal_from = 0, wal_to = 0;  // WAL positions after start().
    uint64_t orders = 0;               // Accepted since start().
    uint64_t orders_with_warm_up = 0;  // Accepted since open().
  };
  absl::StatusOr<OrderAccount> finish(const Run& run);

 private:
  using Sizes = std::map<std::string, int64_t>;  // Bytes by relation.

  AccountProbe(std::unique_ptr<postgres::Connection> connection, bool vacuum)
      : connection_(std::move(connection)), vacuum_(vacuum) {}
  base::Deadline deadline() const;
  absl::StatusOr<Sizes> read_sizes(const postgres::Statement& query);
  absl::StatusOr<Sizes> vacuum_and_read_stored();
  absl::Status read_wal(const Run& run, OrderAccount& account);

  const std::unique_ptr<postgres::Connection> connection_;
  const bool vacuum_;
  Sizes files_before_, stored_before_;
};

}  // namespace bookstore::bench
