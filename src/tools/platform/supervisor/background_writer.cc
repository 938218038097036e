#include "platform/supervisor/background_writer.h"

#include <chrono>
#include <condition_variable>
#include <map>
#include <mutex>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"

namespace bookstore::platform {

struct BackgroundWriter::Queue {
  using Line = std::pair<std::string, std::string>;  // service and text
  struct Batch {
    std::vector<Line> lines;
    size_t bytes = 0;
    std::map<std::string, size_t> dropped;  // per service; all of them came after `lines`
  };

  Queue(Sink to, size_t limit) : sink(std::move(to)), bytes_max(limit) {}

  void run() {
    std::unique_lock lock(mutex);
    for (;;) {
      changed.wait(lock, [this] { return closed || !pending.lines.empty(); });
      if (closed) return;
      const Batch batch = std::exchange(pending, {});
      writing = true;
      lock.unlock();
      for (const auto& [service, line] : batch.lines) sink(service, line);
      for (const auto& [service, count] : batch.dropped)
        sink(service, absl::StrCat("-- dropped ", count, " lines because this output was blocked"));
      lock.lock();
      writing = false;
      changed.notify_all();
    }
  }

  const Sink sink;
  const size_t bytes_max;
  std::mutex mutex;  // guards the fields below
  std::condition_variable changed;
  Batch pending;
  bool writing = false, closed = false;
};

BackgroundWriter::BackgroundWriter(Sink sink, size_t bytes_max)
    : queue_(std::make_shared<Queue>(std::move(sink), bytes_max)),
      thread_([queue = queue_] { queue->run(); }) {}

BackgroundWriter::~BackgroundWriter() {
  const bool flushed = flush();
  {
    const std::lock_guard lock(queue_->mutex);
    queue_->closed = true;
    queue_->changed.notify_all();
  }
  if (flushed)
    thread_.join();
  else
    thread_.detach();
}

void BackgroundWriter::add(const std::string& service, std::string line) {
  const std::lock_guard lock(queue_->mutex);
  Queue::Batch& batch = queue_->pending;
  if (batch.bytes >= queue_->bytes_max) {
    ++batch.dropped[service];
    return;
  }
  batch.bytes += sizeof(Queue::Line) + line.size();
  batch.lines.emplace_back(service, std::move(line));
  queue_->changed.notify_all();
}

bool BackgroundWriter::flush(base::DurationMs timeout_ms) {
  std::unique_lock lock(queue_->mutex);
  return queue_->changed.wait_for(lock, std::chrono::milliseconds(timeout_ms), [this] {
    return queue_->pending.lines.empty() && !queue_->writing;
  });
}

}  // namespace bookstore::platform
