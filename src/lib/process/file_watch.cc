#include "process/file_watch.h"

#include <string>
#include <utility>

#include "base/file.h"

namespace bookstore::process {
namespace {

constexpr base::DurationMs kFilePollMs = 200;

using Paths = std::vector<std::filesystem::path>;
using Contents = std::vector<std::string>;  // an empty string for an unreadable file

Contents contents_of(const Paths& files) {
  Contents contents;
  for (const auto& file : files) contents.push_back(base::read_file(file).value_or(""));
  return contents;
}

}  // namespace

FileWatch::FileWatch(Paths files, std::function<void()> changed) {
  std::erase_if(files, [](const auto& file) { return file.empty(); });
  if (files.empty()) return;
  const Contents initial = contents_of(files);
  auto poll = [files, changed, last = initial, reported = initial](std::stop_token) mutable {
    // Editors write several times in a row, so a change counts only after two identical reads.
    const Contents before = std::exchange(last, contents_of(files));
    if (last == before && last != reported) {
      reported = last;
      changed();
    }
    return kFilePollMs;
  };
  task_.start({.initial_delay_ms = kFilePollMs}, std::move(poll));
}

}  // namespace bookstore::process
