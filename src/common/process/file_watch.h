#pragma once

#include <filesystem>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "base/concurrency/periodic_task.h"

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

}  // namespace bookstore::process
