#pragma once

#include <filesystem>
#include <functional>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "base/concurrency/periodic_task.h"
#include "base/health_issue.h"

namespace bookstore::process {

// Detects within half a second that one of a few small files was changed, deleted or recreated.
// Used to reload configuration files. It polls the contents on its own thread, because inotify
// misses changes behind a symbolic link (a Kubernetes ConfigMap) or on another host.
class FileWatch {
 public:
  using Paths = std::vector<std::filesystem::path>;

  // Calls `changed` on the polling thread, with no lock held, once per burst of writes. The
  // destructor waits for a running call. Ignores empty paths.
  FileWatch(Paths files, std::function<void()> changed);
  // Watches the files that `list_files` returns, which is called on the polling thread. The first
  // read counts as a change, so that no write since the caller's own read is missed.
  FileWatch(std::function<Paths()> list_files, std::function<void()> changed);

 private:
  using Contents = std::vector<std::optional<std::string>>;  // nullopt for an unreadable file

  static Contents contents_of(const Paths& files);
  void start(std::function<Paths()> list_files, const Contents& initial,
             std::function<void()> changed);

  base::PeriodicTask task_;
};

// Reloads a key file twice per second, so that keys can be replaced without a restart. Unlike
// FileWatch, it keeps no copy of the contents and notices a corrected owner or mode. Thread-safe.
class KeyWatch {
 public:
  // Calls `reload` once before returning, and then on its own thread. After an error, `reload` must
  // leave the previous key in use.
  explicit KeyWatch(std::function<absl::Status()> reload);

  // Returns the error of the last reload, for a readiness warning.
  base::HealthIssue issue() const;

 private:
  void record(const absl::Status& status);

  mutable std::mutex mutex_;  // Guards error_.
  std::string error_;
  base::PeriodicTask task_;
};

}  // namespace bookstore::process
