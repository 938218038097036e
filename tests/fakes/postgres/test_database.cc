#include "tests/fakes/postgres/test_database.h"

#include <libpq-fe.h>

#include <cstdlib>
#include <map>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "base/check.h"
#include "base/random.h"
#include "base/status.h"
#include "postgres/migrate.h"

namespace bookstore::postgres {
namespace {

constexpr base::DurationMs kSetUpMs = 30'000;

std::string server_conninfo() {
  const char* text = std::getenv("BOOKSTORE_TEST_DATABASE");
  return text == nullptr ? "" : text;
}

void run_on_server(const std::string& sql, const base::Clock& clock) {
  const auto deadline = base::Deadline::after(clock, kSetUpMs);
  auto connection = Connection::open(server_conninfo(), clock, deadline);
  BOOKSTORE_CHECK(connection.ok(), base::describe(connection.status()));
  const absl::Status status = (*connection)->run(sql, deadline);
  BOOKSTORE_CHECK(status.ok(), base::describe(status));
}

std::string random_database_name() {
  base::SystemRandom random;
  return absl::StrFormat("bookstore_test_%016x", random.next());
}

// A migrated database on the current server. Copying it is several times faster than migrating.
class TemplateDatabase {
 public:
  TemplateDatabase() {
    run_on_server(absl::StrCat("CREATE DATABASE ", name_), clock_);
    const auto deadline = base::Deadline::after(clock_, kSetUpMs);
    auto connection = Connection::open(with_database(server_, name_), clock_, deadline);
    BOOKSTORE_CHECK(connection.ok(), base::describe(connection.status()));
    const auto report = migrate(**connection, BOOKSTORE_SOURCE_DIR "/db/migrations", deadline);
    BOOKSTORE_CHECK(report.ok(), base::describe(report.status()));
  }
  // Runs at exit, when a server that a test has started no longer exists.
  ~TemplateDatabase() {
    const auto deadline = base::Deadline::after(clock_, 5'000);
    if (const auto connection = Connection::open(server_, clock_, deadline); connection.ok())
      (*connection)->run(absl::StrCat("DROP DATABASE ", name_), deadline).IgnoreError();
  }
  const std::string& name() const { return name_; }

 private:
  const base::SystemClock clock_;
  const std::string server_ = server_conninfo();
  const std::string name_ = random_database_name();
};

}  // namespace

std::string with_database(const std::string& conninfo, const std::string& database) {
  char* error = nullptr;
  PQconninfoOption* options = PQconninfoParse(conninfo.c_str(), &error);
  PQfreemem(error);
  BOOKSTORE_CHECK(options != nullptr, "BOOKSTORE_TEST_DATABASE is not a libpq URL or conninfo");
  std::string out = absl::StrCat("dbname='", database, "'");
  for (const PQconninfoOption* option = options; option->keyword != nullptr; ++option) {
    if (option->val == nullptr || std::string_view(option->keyword) == "dbname") continue;
    absl::StrAppend(&out, " ", option->keyword, "='");
    for (const char c : std::string_view(option->val)) {
      if (c == '\'' || c == '\\') out += '\\';
      out += c;
    }
    out += '\'';
  }
  PQconninfoFree(options);
  return out;
}

std::filesystem::path socket_of(const std::string& conninfo) {
  constexpr std::string_view kHost = " host='";
  const size_t host = conninfo.find(kHost) + kHost.size();
  const std::filesystem::path folder = conninfo.substr(host, conninfo.find('\'', host) - host);
  return folder.is_absolute() ? folder / ".s.PGSQL.5432" : std::filesystem::path();
}

std::string with_socket_in(const std::string& conninfo, const std::filesystem::path& folder) {
  return absl::StrCat(conninfo, " host='", folder.string(), "'");  // The last value wins.
}

bool TestDatabase::available() {
  return !server_conninfo().empty();
}

TestDatabase& TestDatabase::shared() {
  static TestDatabase database;
  return database;
}

TestDatabase::TestDatabase(bool migrated) {
  static std::map<std::string, TemplateDatabase> templates;  // By server.
  name_ = random_database_name();
  std::string create = absl::StrCat("CREATE DATABASE ", name_);
  if (migrated) absl::StrAppend(&create, " TEMPLATE ", templates[server_conninfo()].name());
  run_on_server(create, clock_);
  conninfo_ = with_database(server_conninfo(), name_);
  pool_ = std::make_unique<Pool>(PoolOptions{conninfo_, 8}, clock_);
}

void TestDatabase::allow_connections(bool enabled) const {
  run_on_server(
      absl::StrCat("ALTER DATABASE ", name_, " ALLOW_CONNECTIONS ", enabled ? "on" : "off"),
      clock_);
  if (enabled) return;
  run_on_server(absl::StrCat("SELECT pg_terminate_backend(pid, 5000) FROM pg_stat_activity",
                             " WHERE datname = '", name_, "'"),
                clock_);
}

int64_t rows_read(Pool& pool) {
  const auto deadline = base::Deadline::after(pool.clock(), 20'000);
  const auto flushed = pool.query({"SELECT pg_stat_force_next_flush()"}, {}, deadline);
  BOOKSTORE_CHECK(flushed.ok(), base::describe(flushed.status()));
  const auto read =
      pool.query({"SELECT (SELECT sum(idx_tup_read) FROM pg_stat_user_indexes)::bigint"
                  " + (SELECT sum(seq_tup_read) FROM pg_stat_user_tables)::bigint AS n"},
                 {}, deadline);
  BOOKSTORE_CHECK(read.ok(), base::describe(read.status()));
  return read->row_or_die().int64("n");
}

TestDatabase::~TestDatabase() {
  pool_.reset();
  run_on_server(absl::StrCat("DROP DATABASE ", name_, " WITH (FORCE)"), clock_);
}

}  // namespace bookstore::postgres
