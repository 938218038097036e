#include "platform/postgres/temporary_database.h"

#include <sys/stat.h>
#include <sys/wait.h>

#include <cstdio>
#include <cstdlib>
#include <filesystem>

#include "base/clock.h"
#include "base/random.h"
#include "base/status.h"
#include "platform/postgres/embedded_postgres.h"
#include "platform/supervisor/signals.h"
#include "platform/supervisor/supervisor.h"
#include "platform/wait_ready.h"

namespace bookstore::platform {
namespace {

constexpr base::DurationMs kTemporaryDatabaseStartTimeoutMs = 30'000;

// A temporary folder that is removed recursively on destruction.
class TemporaryFolder {
 public:
  static absl::StatusOr<TemporaryFolder> make() {
    std::string path = "/tmp/bookstore-test-XXXXXX";
    if (mkdtemp(path.data()) == nullptr) return absl::UnavailableError("cannot create " + path);
    chmod(path.c_str(), 0755);  // the server's user must be able to traverse it
    return TemporaryFolder(path);
  }
  TemporaryFolder(TemporaryFolder&& other) noexcept : path_(std::exchange(other.path_, {})) {}
  TemporaryFolder& operator=(TemporaryFolder&&) = delete;
  ~TemporaryFolder() {
    std::error_code ignored;
    if (!path_.empty()) std::filesystem::remove_all(path_, ignored);
  }
  const std::filesystem::path& path() const { return path_; }

 private:
  explicit TemporaryFolder(std::filesystem::path path) : path_(std::move(path)) {}
  std::filesystem::path path_;
};

absl::StatusOr<int> run_program(const std::vector<std::string>& command, const std::string& url) {
  SubprocessSpec spec{.argv = {"/usr/bin/env"},
                      .environment = {"BOOKSTORE_TEST_DATABASE=" + url},
                      .inherit_output = true};
  spec.argv.insert(spec.argv.end(), command.begin(), command.end());
  BOOKSTORE_ASSIGN_OR_RETURN(const SubprocessResult finished, run_subprocess(spec));
  return WIFEXITED(finished.wait_status) ? WEXITSTATUS(finished.wait_status) : 1;
}

}  // namespace

absl::StatusOr<int> with_temporary_database(
    const std::function<absl::StatusOr<int>(const std::string& url)>& work) {
  StopSignal stop;
  BOOKSTORE_ASSIGN_OR_RETURN(const TemporaryFolder folder, TemporaryFolder::make());
  const StateDir state(folder.path());
  BOOKSTORE_RETURN_IF_ERROR(state.create());
  BOOKSTORE_ASSIGN_OR_RETURN(const EmbeddedPostgres database,
                             EmbeddedPostgres::prepare(state, {.durable = false}));
  const base::SystemClock clock;
  base::SystemRandom random;
  LogCollector logs(state.logs());
  Supervisor supervisor(logs, clock, random);
  supervisor.start(database.service(clock));
  const absl::Status ready =
      wait_for_postgres(database, supervisor, logs, stop, clock,
                        base::Deadline::after(clock, kTemporaryDatabaseStartTimeoutMs));
  const absl::StatusOr<int> result =
      ready.ok() ? work(database.url("postgres", "postgres")) : absl::StatusOr<int>(ready);
  supervisor.stop({"postgres"});
  database.remove_socket_folder();
  return result;
}

int run_with_temporary_database(const std::vector<std::string>& command) {
  const absl::StatusOr<int> exit_code =
      with_temporary_database([&](const std::string& url) { return run_program(command, url); });
  if (exit_code.ok()) return *exit_code;
  std::fprintf(stderr, "bookstore: %s\n", base::str(exit_code.status().message()).c_str());
  return 1;
}

}  // namespace bookstore::platform
