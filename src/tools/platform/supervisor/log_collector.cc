#include "platform/supervisor/log_collector.h"

#include <fcntl.h>
#include <sys/stat.h>

#include <algorithm>
#include <array>
#include <cerrno>

#include "telemetry/log_parser.h"

namespace bookstore::platform {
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

enum class LineKind { kError, kRoutine, kUnknown };

// Classifies a line in the services' log format or in PostgreSQL's.
LineKind classify_line(std::string_view line) {
  if (const auto parsed = telemetry::parse_log_line("", line))
    return parsed->level == "error" ? LineKind::kError : LineKind::kRoutine;
  const auto has = [&](std::string_view tag) { return line.find(tag) != std::string_view::npos; };
  if (has("FATAL:  ") || has("PANIC:  ")) return LineKind::kError;
  if (has("LOG:  ") || has("DETAIL:  ") || has("HINT:  ")) return LineKind::kRoutine;
  return LineKind::kUnknown;
}

std::string padded(std::string name) {
  name.resize(std::max(name.size(), kNameWidth), ' ');
  return name;
}

}  // namespace

RotatingFile::RotatingFile(std::filesystem::path path, uint64_t bytes_max)
    : path_(std::move(path)), bytes_max_(bytes_max) {
  reopen();
}

void RotatingFile::reopen() {
  file_ = Fd(open(path_.c_str(), O_WRONLY | O_APPEND | O_CREAT | O_CLOEXEC, 0640));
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
    : folder_(std::move(folder)),
      file_bytes_max_(file_bytes_max),
      combined_log_(folder_ / "platform.log", file_bytes_max) {}

LogCollector::Service& LogCollector::service(const std::string& name) {
  auto [entry, added] = services_.try_emplace(name);
  if (added) {
    entry->second.file = RotatingFile(folder_ / (name + ".log"), file_bytes_max_);
    entry->second.colour = static_cast<int>((services_.size() - 1) % kColours.size());
  }
  return entry->second;
}

void LogCollector::append(const std::string& name, std::string_view bytes) {
  const std::lock_guard lock(mutex_);
  Service& from = service(name);
  from.partial += bytes;
  size_t start = 0;
  for (;;) {
    const size_t end = from.partial.find('\n', start);
    if (end != std::string::npos) {
      write_line(name, from, std::string_view(from.partial).substr(start, end - start));
      start = end + 1;
    } else if (from.partial.size() - start >= kLogLineBytesMax) {
      write_line(name, from, std::string_view(from.partial).substr(start, kLogLineBytesMax));
      start += kLogLineBytesMax;
    } else {
      break;
    }
  }
  from.partial.erase(0, start);
}

void LogCollector::note(const std::string& name, std::string_view line) {
  const std::lock_guard lock(mutex_);
  Service& about = service(name);
  const std::string last = about.last_line;
  write_line(name, about, "-- " + std::string(line));
  about.last_line = last;  // last_line() reports only the service's own output
}

void LogCollector::write_line(const std::string& name, Service& from, std::string_view line) {
  if (!line.empty()) from.last_line = std::string(line);
  if (classify_line(line) == LineKind::kError) from.last_error_line = std::string(line);
  const std::string text = std::string(line) + "\n";
  from.file.append(text);
  combined_log_.append(padded(name) + " | " + text);
  if (echo_fd_ < 0) return;
  const std::string prefix = padded(name) + " | ";
  if (coloured_)
    write_or_drop(echo_fd_, "\x1b[" + std::string(kColours[static_cast<size_t>(from.colour)]) +
                                "m" + prefix + "\x1b[0m" + text);
  else
    write_or_drop(echo_fd_, prefix + text);
}

void LogCollector::echo_to(int fd, bool coloured) {
  const std::lock_guard lock(mutex_);
  echo_fd_ = fd;
  coloured_ = coloured;
}

std::string LogCollector::last_line(const std::string& name) const {
  const std::lock_guard lock(mutex_);
  const auto entry = services_.find(name);
  if (entry == services_.end()) return "";
  return entry->second.partial.empty() ? entry->second.last_line : entry->second.partial;
}

std::string LogCollector::failure_line(const std::string& name) const {
  std::string last = last_line(name);
  // Output in an unknown format is usually a crash message.
  if (classify_line(last) != LineKind::kRoutine) return last;
  const std::lock_guard lock(mutex_);
  const std::string& error = services_.at(name).last_error_line;
  return error.empty() ? last : error;
}

}  // namespace bookstore::platform
