#include "platform/supervisor/log_collector.h"

#include <fcntl.h>
#include <sys/stat.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <chrono>
#include <condition_variable>
#include <map>
#include <memory>
#include <mutex>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "telemetry/log_parser.h"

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

namespace {

constexpr size_t kNameWidth = 24;
constexpr std::array<std::string_view, 6> kColours = {"36", "32", "33", "35", "34", "31"};

void write_or_drop(int fd, std::string_view text) {
  while (!text.empty()) {
    const ssize_t written = write(fd, text.data(), text.size());
    if (written < 0 && errno == EINTR) continue;
    if (written <= 0) return;
    text.remove_prefix(static_cast<size_t>(written));
  }
}

// Returns false for an error in the services' log format or in PostgreSQL's, and for output in an
// unknown format, which is usually a crash message.
bool is_routine(std::string_view line) {
  if (const auto parsed = telemetry::parse_log_line("", line)) return parsed->level != "error";
  const auto has = [&](std::string_view tag) { return line.find(tag) != std::string_view::npos; };
  return line.empty() || has("LOG:  ") || has("DETAIL:  ") || has("HINT:  ") || has("CONTEXT:  ") ||
         has("STATEMENT:  ");
}

std::string padded(std::string name) {
  name.resize(std::max(name.size(), kNameWidth), ' ');
  return name;
}

BackgroundWriter::Sink file_sink(std::filesystem::path folder, uint64_t bytes_max) {
  return [folder = std::move(folder), bytes_max,
          files = std::make_shared<std::map<std::string, RotatingFile>>()](
             const std::string& service, const std::string& line) {
    const auto file = [&](const std::string& name) -> RotatingFile& {
      return files->try_emplace(name, folder / (name + ".log"), bytes_max).first->second;
    };
    file(service).append(line + "\n");
    file("platform").append(padded(service) + " | " + line + "\n");
  };
}

BackgroundWriter::Sink terminal_sink(int fd, bool coloured) {
  return [fd, coloured, colours = std::map<std::string, std::string>()](
             const std::string& service, const std::string& line) mutable {
    const std::string& colour =
        colours.try_emplace(service, kColours[colours.size() % kColours.size()]).first->second;
    const std::string prefix = padded(service) + " | ";
    write_or_drop(fd,
                  (coloured ? "\x1b[" + colour + "m" + prefix + "\x1b[0m" : prefix) + line + "\n");
  };
}

}  // namespace

RotatingFile::RotatingFile(std::filesystem::path path, uint64_t bytes_max)
    : path_(std::move(path)), bytes_max_(bytes_max) {
  reopen();
}

void RotatingFile::reopen() {
  file_ = Fd(open(path_.c_str(), O_WRONLY | O_APPEND | O_CREAT | O_CLOEXEC, 0640));
  if (file_.open()) fchmod(file_.get(), 0640);  // The orchestrator reads it, whatever the umask.
  struct stat status {};
  size_ =
      file_.open() && fstat(file_.get(), &status) == 0 ? static_cast<uint64_t>(status.st_size) : 0;
}

void RotatingFile::append(std::string_view text) {
  if (size_ + text.size() > bytes_max_) {
    std::error_code ignored;
    std::filesystem::rename(path_, path_.string() + ".1", ignored);
    reopen();
  }
  write_or_drop(file_.get(), text);
  size_ += text.size();
}

LogCollector::LogCollector(std::filesystem::path folder, uint64_t file_bytes_max)
    : files_(file_sink(std::move(folder), file_bytes_max)) {}

void LogCollector::append(const std::string& name, std::string_view bytes) {
  const std::lock_guard lock(mutex_);
  Service& from = services_[name];
  from.partial += bytes;
  size_t start = 0;
  for (;;) {
    const size_t end = from.partial.find('\n', start);
    if (end != std::string::npos) {
      record_line(name, from, std::string_view(from.partial).substr(start, end - start));
      start = end + 1;
    } else if (from.partial.size() - start >= kLogLineBytesMax) {
      record_line(name, from, std::string_view(from.partial).substr(start, kLogLineBytesMax));
      start += kLogLineBytesMax;
    } else {
      break;
    }
  }
  from.partial.erase(0, start);
}

void LogCollector::note(const std::string& name, std::string_view line) {
  const std::lock_guard lock(mutex_);
  write_line(name, "-- " + std::string(line));
}

void LogCollector::record_line(const std::string& name, Service& from, std::string_view line) {
  if (!line.empty()) from.last_line = line;
  if (!is_routine(line)) from.last_error_line = line;
  write_line(name, std::string(line));
}

void LogCollector::write_line(const std::string& name, const std::string& line) {
  files_.add(name, line);
  if (terminal_.has_value()) terminal_->add(name, line);
}

void LogCollector::echo_to(int fd, bool coloured) {
  const std::lock_guard lock(mutex_);
  terminal_.emplace(terminal_sink(fd, coloured));
}

std::string LogCollector::last_line(const std::string& name) const {
  const std::lock_guard lock(mutex_);
  const auto entry = services_.find(name);
  if (entry == services_.end()) return "";
  return entry->second.partial.empty() ? entry->second.last_line : entry->second.partial;
}

std::string LogCollector::take_failure_line(const std::string& name) {
  const std::lock_guard lock(mutex_);
  Service& from = services_[name];
  if (!from.partial.empty()) record_line(name, from, std::exchange(from.partial, {}));
  return std::exchange(from.last_error_line, {});
}

}  // namespace bookstore::platform
