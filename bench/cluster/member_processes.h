#pragma once

#include <filesystem>
#include <memory>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "platform/supervisor/subprocess.h"

namespace bookstore::bench {

// Owns the processes of a benchmark cluster and their temporary folder. The destructor kills the
// processes and deletes the folder. Not thread-safe.
class MemberProcesses {
 public:
  // Creates the temporary folder under `parent`. Starts no process.
  static absl::StatusOr<std::unique_ptr<MemberProcesses>> make(const std::string& parent);
  ~MemberProcesses();
  MemberProcesses(const MemberProcesses&) = delete;
  MemberProcesses& operator=(const MemberProcesses&) = delete;

  const std::filesystem::path& folder() const { return folder_; }
  // Starts a member and redirects its output to `name`.log in the folder.
  absl::Status start(const std::string& name, const std::vector<std::string>& argv);
  // Returns the total CPU time that the members have used so far.
  uint64_t cpu_ms() const;
  // Returns an Unavailable error with the last log line of a member that has exited, or with
  // `message` if all are running.
  absl::Status startup_error(const std::string& message) const;

 private:
  explicit MemberProcesses(std::filesystem::path folder) : folder_(std::move(folder)) {}

  struct Member {
    std::string name;
    platform::Subprocess process;
  };
  const std::filesystem::path folder_;
  std::vector<Member> members_;
};

}  // namespace bookstore::bench
