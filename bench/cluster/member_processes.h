#pragma once

#include <filesystem>
#include <memory>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "platform/supervisor/subprocess.h"

namespace bookstore::bench {

// The processes of a cluster in a folder of their own. The end kills them and removes it: what they
// wrote was only for the measurement.
class MemberProcesses {
 public:
  static absl::StatusOr<std::unique_ptr<MemberProcesses>> make(const std::string& parent);
  ~MemberProcesses();
  MemberProcesses(const MemberProcesses&) = delete;
  MemberProcesses& operator=(const MemberProcesses&) = delete;

  const std::filesystem::path& folder() const { return folder_; }
  // What it says goes to NAME.log in the folder.
  absl::Status start(const std::string& name, const std::vector<std::string>& argv);
  uint64_t cpu_ms() const;
  // `why`, and the last line of whoever has ended meanwhile.
  absl::Status explain(const std::string& why) const;

 private:
  explicit MemberProcesses(std::filesystem::path folder) : folder_(std::move(folder)) {}

  struct Member {
    std::string name;
    platform::Child process;
  };
  const std::filesystem::path folder_;
  std::vector<Member> members_;
};

}  // namespace bookstore::bench
