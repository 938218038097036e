#include "bench/load/disk_probe.h"

#include <fcntl.h>
#include <unistd.h>

#include <array>
#include <chrono>

namespace bookstore::bench {
namespace {

constexpr std::chrono::milliseconds kInterval(50);
constexpr off_t kFileMax = 4 << 20;  // Writes wrap around at this offset.

}  // namespace

DiskProbe::DiskProbe(const std::filesystem::path& folder)
    : file_(folder / "disk-probe.tmp"), thread_([this] { run(); }) {}

DiskProbe::~DiskProbe() {
  stop();
}

LatencyHistogram DiskProbe::stop() {
  stopping_ = true;
  if (thread_.joinable()) thread_.join();
  return syncs_;
}

void DiskProbe::run() {
  using Clock = std::chrono::steady_clock;
  const int file = open(file_.c_str(), O_CREAT | O_TRUNC | O_WRONLY | O_CLOEXEC, 0600);
  if (file < 0) return;
  const std::array<char, 4096> block{};
  off_t at = 0;
  while (!stopping_) {
    const auto start = Clock::now();
    if (pwrite(file, block.data(), block.size(), at) < 0 || fdatasync(file) != 0) break;
    const auto elapsed = Clock::now() - start;
    syncs_.record(std::chrono::duration_cast<std::chrono::microseconds>(elapsed).count());
    at = (at + static_cast<off_t>(block.size())) % kFileMax;
    std::this_thread::sleep_for(kInterval);
  }
  close(file);
  unlink(file_.c_str());
}

}  // namespace bookstore::bench
