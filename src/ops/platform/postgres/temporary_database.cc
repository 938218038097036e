#include "platform/postgres/temporary_database.h"

#include <sys/stat.h>
#include <sys/wait.h>

#include <cstdio>
#include <cstdlib>
#include <filesystem>

#include "base/clock.h"
#include "base/random.h"
#include "base/status.h"
#include "platform/supervisor/supervisor.h"
#include "platform/wait_ready.h"

namespace bookstore::platform {
namespace {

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

absl::Status with_embedded_postgres(const StateDir& state, const EmbeddedPostgresOptions& options,
                                    StopSignal& stop, const ServerWork& work,
                                    terminal::Console* console) {
  BOOKSTORE_ASSIGN_OR_RETURN(const EmbeddedPostgres database,
                             EmbeddedPostgres::prepare(state, options));
  const base::SystemClock clock;
  base::SystemRandom random;
  LogCollector logs(state.logs());
  Supervisor supervisor(logs, clock, random);
  supervisor.start(database.service(clock));
  absl::Status status =
      wait_for_postgres(database, supervisor, logs, stop, clock,
                        base::Deadline::after(clock, kCheckpointTimeoutMs), console);
  const bool started = status.ok();
  if (started) status = work(database);
  supervisor.stop({"postgres"});
  // After a failed start, the socket may belong to another server on the same data.
  if (started || !options.durable) database.remove_socket_folder();
  return status;
}

absl::Status with_temporary_postgres(StopSignal& stop, const ServerWork& work) {
  BOOKSTORE_ASSIGN_OR_RETURN(const TemporaryFolder folder, TemporaryFolder::make());
  const StateDir state(folder.path());
  BOOKSTORE_RETURN_IF_ERROR(state.create());
  return with_embedded_postgres(state, {.durable = false}, stop, work);
}

absl::StatusOr<int> with_temporary_database(
    const std::function<absl::StatusOr<int>(const std::string& url)>& work) {
  StopSignal stop;
  absl::StatusOr<int> result;
  BOOKSTORE_RETURN_IF_ERROR(with_temporary_postgres(stop, [&](const EmbeddedPostgres& database) {
    result = work(database.url("postgres", "postgres"));
    return absl::OkStatus();
  }));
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
