#pragma once

#include <filesystem>
#include <functional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "platform/supervisor/signals.h"
#include "postgres/connection.h"

namespace bookstore::platform {

// Runs pg_dump and pg_restore as the calling user, who therefore needs access to the archive; the
// server does not. The methods block without a deadline, because their duration depends on the
// size of the database. They return Cancelled on a stop signal, or Unavailable with the program's
// error message. Not thread-safe.
class DumpPrograms {
 public:
  // Called with the number of tables whose rows have been started.
  using OnTable = std::function<void(int)>;

  // Selects the programs for a server or an archive of this major version. `stop` must outlive
  // them.
  static absl::StatusOr<DumpPrograms> find(int major_version, StopSignal& stop);

  int major_version() const { return major_version_; }

  // Returns the `selection` for dump(), or FailedPrecondition if the dump could not be restored.
  static absl::StatusOr<std::vector<std::string>> select(postgres::Connection& connection,
                                                         base::Deadline deadline);
  // Writes and syncs a custom-format archive of `snapshot`, a result of pg_export_snapshot().
  absl::Status dump(const std::string& url, const std::string& snapshot,
                    std::vector<std::string> selection, const std::filesystem::path& archive,
                    const OnTable& on_table) const;
  // Loads the archive in one transaction. The role in `url` becomes the owner of all objects.
  absl::Status load(const std::filesystem::path& archive, const std::string& url,
                    const OnTable& on_table) const;
  // Decompresses and decodes the whole archive without a database.
  absl::Status read(const std::filesystem::path& archive, const OnTable& on_table) const;

 private:
  DumpPrograms(int major_version, std::filesystem::path bin, StopSignal& stop)
      : major_version_(major_version), bin_(std::move(bin)), stop_(stop) {}

  absl::Status run(const std::string& program, const std::string& url,
                   std::vector<std::string> arguments, const OnTable& on_table) const;

  int major_version_;
  std::filesystem::path bin_;
  StopSignal& stop_;
};

}  // namespace bookstore::platform
