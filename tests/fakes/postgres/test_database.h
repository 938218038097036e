#pragma once

#include <filesystem>
#include <memory>
#include <string>

#include "base/clock.h"
#include "postgres/pool.h"

namespace bookstore::postgres {

// A temporary database for tests. It is created with a random name on the server that
// BOOKSTORE_TEST_DATABASE names (a libpq URL or conninfo whose role may create databases), migrated
// from db/migrations, and dropped by the destructor. Use it in a fixture like this:
//   void SetUp() override {
//     if (!TestDatabase::available()) GTEST_SKIP() << TestDatabase::kSkipReason;
//     ... TestDatabase::shared().conninfo() ...
//   }
class TestDatabase {
 public:
  static constexpr char kSkipReason[] = "BOOKSTORE_TEST_DATABASE is not set";

  static bool available();
  // Returns a database shared by the whole test binary, created on first use and dropped at exit.
  static TestDatabase& shared();

  // CHECK-fails if the database cannot be created or migrated.
  explicit TestDatabase(bool migrated = true);
  ~TestDatabase();

  const std::string& conninfo() const { return conninfo_; }
  const base::Clock& clock() const { return clock_; }
  // With false, terminates all sessions and refuses new ones, to simulate an outage.
  void allow_connections(bool enabled) const;
  // Returns a pool of up to 8 connections to this database.
  Pool& pool() { return *pool_; }
  // Returns a deadline 20 s from now.
  base::Deadline deadline() const { return base::Deadline::after(clock_, 20'000); }

 private:
  base::SystemClock clock_;
  std::string name_;
  std::string conninfo_;
  std::unique_ptr<Pool> pool_;
};

// Returns the number of table and index rows read in this database so far. `pool` must have a
// single connection, whose pending statistics are flushed first.
int64_t rows_read(Pool& pool);

// Returns `conninfo` (URL or key=value) with the database name replaced.
std::string with_database(const std::string& conninfo, const std::string& database);
// Returns the Unix socket that a TestDatabase's conninfo uses, or empty if it uses TCP.
std::filesystem::path socket_of(const std::string& conninfo);
// Returns `conninfo` with the socket's folder replaced by `folder`.
std::string with_socket_in(const std::string& conninfo, const std::filesystem::path& folder);

}  // namespace bookstore::postgres
