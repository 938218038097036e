#include "process/file_watch.h"

#include <chrono>
#include <condition_variable>
#include <fstream>
#include <mutex>
#include <sstream>
#include <string>
#include <utility>

namespace bookstore::process {
namespace {

constexpr std::chrono::milliseconds kLookEvery(200);

using Paths = std::vector<std::filesystem::path>;
using Contents = std::vector<std::string>;  // empty where a file cannot be read

Contents contents_of(const Paths& files) {
  Contents contents;
  for (const auto& file : files) {
    std::ostringstream text;
    text << std::ifstream(file, std::ios::binary).rdbuf();
    contents.push_back(std::move(text).str());
  }
  return contents;
}

void watch(std::stop_token stop, const Paths& files, Contents told,
           const std::function<void()>& changed) {
  std::mutex mutex;
  std::unique_lock lock(mutex);
  std::condition_variable_any pause;
  Contents last = told;
  while (!pause.wait_for(lock, stop, kLookEvery, [&] { return stop.stop_requested(); })) {
    // An editor writes several times in a row: only what has stayed for a look counts.
    const Contents before = std::exchange(last, contents_of(files));
    if (last != before || last == told) continue;
    told = last;
    changed();
  }
}

}  // namespace

FileWatch::FileWatch(Paths files, std::function<void()> changed) {
  std::erase_if(files, [](const auto& file) { return file.empty(); });
  if (!files.empty()) thread_ = std::jthread(watch, files, contents_of(files), std::move(changed));
}

}  // namespace bookstore::process
