#pragma once

#include <filesystem>
#include <functional>
#include <vector>

#include "base/concurrency/periodic_task.h"

namespace bookstore::process {

// Tells within half a second when one of some small files says something else, is gone or is back.
// It reads them again and again: the kernel's notifications miss what changes behind a symbolic
// link (a Kubernetes ConfigMap) or at another machine. Owns its thread.
class FileWatch {
 public:
  // `changed` runs on the watch's thread, once for several writes in a row. Empty paths are none.
  FileWatch(std::vector<std::filesystem::path> files, std::function<void()> changed);

 private:
  base::PeriodicTask task_;
};

}  // namespace bookstore::process
