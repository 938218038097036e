#pragma once

#include <filesystem>
#include <functional>
#include <vector>

#include "base/concurrency/periodic_task.h"

namespace bookstore::process {

// Detects within half a second that one of a few small files was changed, deleted or recreated.
// Used to reload configuration files. It polls the contents on its own thread, because inotify
// misses changes behind a symbolic link (a Kubernetes ConfigMap) or on another host.
class FileWatch {
 public:
  // Calls `changed` on the polling thread, with no lock held, once per burst of writes. The
  // destructor waits for a running call. Ignores empty paths, and treats an unreadable file as
  // empty.
  FileWatch(std::vector<std::filesystem::path> files, std::function<void()> changed);

 private:
  base::PeriodicTask task_;
};

}  // namespace bookstore::process
