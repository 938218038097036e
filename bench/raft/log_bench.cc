#include "bench/raft/log_bench.h"

#include <chrono>
#include <condition_variable>
#include <mutex>
#include <thread>
#include <vector>

#include "base/check.h"
#include "base/status.h"
#include "bench/raft/lone_member.h"
#include "bench/raft/processor_time.h"
#include "bench/raft/scratch_disk.h"

namespace bookstore::bench {
namespace {

using order_executor::DiskFile;
using order_executor::GroupLog;
using Clock = std::chrono::steady_clock;

constexpr size_t kPayloadBytes = 256;
constexpr int kTurn = 25;  // Syncs before switching between baseline and WAL.
constexpr int kEntriesPerBatch = 64;  // For the log of the recovery benchmark.

double seconds_since(Clock::time_point start) {
  return std::chrono::duration<double>(Clock::now() - start).count();
}

// The baseline: sequentially writes and syncs blocks of the size of one WAL batch.
class RawWriter {
 public:
  static absl::StatusOr<RawWriter> start(order_executor::Disk& disk, size_t bytes) {
    BOOKSTORE_ASSIGN_OR_RETURN(auto file, disk.create("raw"));
    BOOKSTORE_RETURN_IF_ERROR(file->preallocate(kSpace));
    BOOKSTORE_RETURN_IF_ERROR(file->sync());
    return RawWriter(std::move(file), bytes);
  }
  absl::Status append() {
    BOOKSTORE_RETURN_IF_ERROR(file_->write(offset_, bytes_));
    offset_ = offset_ + 2 * bytes_.size() > kSpace ? 0 : offset_ + bytes_.size();
    return file_->sync();
  }

 private:
  static constexpr uint64_t kSpace = 16 << 20;  // The size of a WAL segment.
  RawWriter(std::unique_ptr<DiskFile> file, size_t bytes)
      : file_(std::move(file)), bytes_(bytes, 'x') {}
  std::unique_ptr<DiskFile> file_;
  std::string bytes_;
  uint64_t offset_ = 0;
};

// Simulates closed-loop writers. Each thread requests one entry and waits for its completion. The
// thread that drives the Raft member takes the pending requests in batches.
class Writers {
 public:
  explicit Writers(int count) {
    for (int i = 0; i < count; ++i) threads_.emplace_back([this] { write(); });
  }
  ~Writers() {
    {
      const std::lock_guard lock(mutex_);
      stopped_ = true;
    }
    answered_.notify_all();
    for (std::thread& thread : threads_) thread.join();
  }

  // Blocks until a request is pending, then takes all pending requests and returns their number.
  uint64_t take() {
    std::unique_lock lock(mutex_);
    came_.wait(lock, [this] { return asked_ > taken_; });
    return asked_ - std::exchange(taken_, asked_);
  }
  // Wakes the writers of all taken requests. Call once their entries are durable and applied.
  void answer() {
    {
      const std::lock_guard lock(mutex_);
      done_ = taken_;
    }
    answered_.notify_all();
  }

 private:
  void write() {
    std::unique_lock lock(mutex_);
    while (!stopped_) {
      const uint64_t mine = ++asked_;
      came_.notify_one();
      answered_.wait(lock, [&] { return stopped_ || done_ >= mine; });
    }
  }

  std::mutex mutex_;  // Guards all members except `threads_`.
  std::condition_variable came_, answered_;
  uint64_t asked_ = 0, taken_ = 0, done_ = 0;  // completed_ <= taken_ <= requested_
  bool stopped_ = false;
  std::vector<std::thread> threads_;
};

}  // namespace

absl::StatusOr<SyncRates> measure_one_writer(const LogBenchOptions& options) {
  BOOKSTORE_ASSIGN_OR_RETURN(ScratchDisk scratch, ScratchDisk::make(options.folder));
  BOOKSTORE_ASSIGN_OR_RETURN(auto member, LoneMember::start(scratch.disk()));
  const std::string payload(kPayloadBytes, 'x');
  const auto append = [&]() -> absl::Status {
    BOOKSTORE_RETURN_IF_ERROR(member->propose(payload));
    return member->flush();
  };
  const uint64_t before = member->log().bytes;
  BOOKSTORE_RETURN_IF_ERROR(append());
  // The extra file in the member's folder is harmless, because the member never restarts.
  BOOKSTORE_ASSIGN_OR_RETURN(RawWriter raw,
                             RawWriter::start(scratch.disk(), member->log().bytes - before));
  double raw_s = 0, log_s = 0;
  int64_t turns = 0;
  for (; raw_s + log_s < 2 * options.seconds; ++turns) {
    const auto start = Clock::now();
    for (int i = 0; i < kTurn; ++i) BOOKSTORE_RETURN_IF_ERROR(raw.append());
    const auto middle = Clock::now();
    for (int i = 0; i < kTurn; ++i) BOOKSTORE_RETURN_IF_ERROR(append());
    raw_s += std::chrono::duration<double>(middle - start).count();
    log_s += seconds_since(middle);
  }
  const double count = static_cast<double>(turns * kTurn);
  return SyncRates{count / raw_s, count / log_s};
}

absl::StatusOr<GroupCommit> measure_group_commit(const LogBenchOptions& options, int writers) {
  BOOKSTORE_ASSIGN_OR_RETURN(ScratchDisk scratch, ScratchDisk::make(options.folder));
  BOOKSTORE_ASSIGN_OR_RETURN(auto member, LoneMember::start(scratch.disk()));
  const std::string payload(kPayloadBytes, 'x');
  const order_executor::Wal::Counters before = member->log();
  Writers crowd(writers);
  const auto start = Clock::now();
  while (seconds_since(start) < options.seconds) {
    for (uint64_t waiting = crowd.take(); waiting > 0; --waiting) {
      BOOKSTORE_RETURN_IF_ERROR(member->propose(payload));
    }
    BOOKSTORE_RETURN_IF_ERROR(member->flush());
    crowd.answer();
  }
  const double took_s = seconds_since(start);
  const auto& after = member->log();
  return GroupCommit{static_cast<double>(after.entries - before.entries) / took_s,
                     static_cast<double>(after.batches - before.batches) / took_s};
}

namespace {

// Writes a follower's log of at least `bytes` bytes and returns its actual size.
absl::StatusOr<uint64_t> write_log(order_executor::Disk& disk, uint64_t bytes) {
  raft::ConfState config;
  config.voters = {1, 2, 3};
  BOOKSTORE_RETURN_IF_ERROR(GroupLog::found(disk, config, "state"));
  std::vector<std::string> notes;
  BOOKSTORE_ASSIGN_OR_RETURN(auto log, GroupLog::open(disk, {}, notes));
  std::string payload(kPayloadBytes, 'x');
  raft::Index index = log->storage().last_index();
  while (log->wal().counters().bytes < bytes) {
    GroupLog::Write write;
    raft::Message& append = write.appends.emplace_back();
    append.type = raft::MessageType::kStorageAppend;
    append.term = 1;
    append.commit = index;
    for (int i = 0; i < kEntriesPerBatch; ++i) {
      payload[i] = static_cast<char>('a' + i % 26);
      append.entries.push_back({1, ++index, raft::EntryKind::kNormal, raft::Payload(payload)});
    }
    BOOKSTORE_RETURN_IF_ERROR(log->write(write));
  }
  return log->wal().counters().bytes;
}

absl::StatusOr<double> open_log(order_executor::Disk& disk, uint64_t* entries) {
  const auto start = Clock::now();
  std::vector<std::string> notes;
  BOOKSTORE_ASSIGN_OR_RETURN(auto log, GroupLog::open(disk, {}, notes));
  const double took_s = seconds_since(start);
  BOOKSTORE_CHECK(notes.empty(), notes.front());
  *entries = log->storage().last_index() + 1 - log->storage().first_index();
  return took_s;
}

}  // namespace

absl::StatusOr<Recovery> measure_recovery(const LogBenchOptions& options) {
  BOOKSTORE_ASSIGN_OR_RETURN(ScratchDisk scratch, ScratchDisk::make(options.folder));
  UnsyncedDisk quick(scratch.disk());
  Recovery recovery;
  BOOKSTORE_ASSIGN_OR_RETURN(recovery.bytes, write_log(quick, options.recovered_bytes));
  BOOKSTORE_RETURN_IF_ERROR(scratch.forget_cached_pages());
  BOOKSTORE_ASSIGN_OR_RETURN(recovery.cold_s, open_log(scratch.disk(), &recovery.entries));
  const double before_s = processor_s();
  BOOKSTORE_ASSIGN_OR_RETURN(recovery.warm_s, open_log(scratch.disk(), &recovery.entries));
  recovery.processor_s = processor_s() - before_s;
  return recovery;
}

}  // namespace bookstore::bench
