#pragma once

#include <filesystem>
#include <string>
#include <vector>

namespace bookstore::raft_conformance {

// Runs conformance scripts and collects the results, for both the test and the command.
struct FileResult {
  std::string file;  // For example "quorum/joint_vote.txt".
  size_t commands = 0;
  size_t passed = 0;
  std::string first_difference;  // Empty if all commands passed.
};

struct Results {
  std::vector<FileResult> files;  // Sorted by folder (quorum, confchange, interaction), then name.
  size_t commands() const;
  size_t passed() const;
  bool all_passed() const { return !files.empty() && passed() == commands(); }
};

// Returns $BOOKSTORE_RAFT_CONFORMANCE if set, otherwise ../shared/conformance/etcd-raft relative to
// `source_dir`.
std::filesystem::path default_folder(const std::filesystem::path& source_dir);

// Runs every *.txt in the quorum, confchange and interaction sub-folders. Returns no results if
// `folder` does not exist.
Results run_folder(const std::filesystem::path& folder);
// Runs one script. The name of its parent folder selects the Suite.
FileResult run_file(const std::filesystem::path& file);

}  // namespace bookstore::raft_conformance
