#include "bench/raft/log_bench.h"

#include <chrono>
#include <condition_variable>
#include <mutex>
#include <thread>
#include <vector>

#include "base/check.h"
#include "base/status.h"
#include "bench/raft/cpu_time.h"
#include "bench/raft/scratch_disk.h"
#include "bench/raft/single_node.h"

namespace bookstore::bench {
namespace {

using order_executor::DiskFile;
using order_executor::RaftStorage;
using Clock = std::chrono::steady_clock;

constexpr size_t kPayloadBytes = 256;
constexpr int kSyncsPerTurn = 25;     // Syncs before switching between baseline and WAL.
constexpr int kEntriesPerBatch = 64;  // For the log of the recovery benchmark.

double seconds_since(Clock::time_point start) {
  return std::chrono::duration<double>(Clock::now() - start).count();
}

// The baseline: sequentially writes and syncs blocks of the size of one WAL batch.
class RawWriter {
 public:
  static absl::StatusOr<RawWriter> start(order_executor::Disk& disk, size_t bytes) {
    BOOKSTORE_ASSIGN_OR_RETURN(auto file, disk.create("raw"));
    BOOKSTORE_RETURN_IF_ERROR(file->preallocate(kFileBytes));
    BOOKSTORE_RETURN_IF_ERROR(file->sync());
    return RawWriter(std::move(file), bytes);
  }
  absl::Status append() {
    BOOKSTORE_RETURN_IF_ERROR(file_->write(offset_, bytes_));
    offset_ = offset_ + 2 * bytes_.size() > kFileBytes ? 0 : offset_ + bytes_.size();
    return file_->sync();
  }

 private:
  static constexpr uint64_t kFileBytes = 16 << 20;  // The size of a WAL segment.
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
    completed_signal_.notify_all();
    for (std::thread& thread : threads_) thread.join();
  }

  // Blocks until a request is pending, then takes all pending requests and returns their number.
  uint64_t take() {
    std::unique_lock lock(mutex_);
    requested_signal_.wait(lock, [this] { return requested_ > taken_; });
    return requested_ - std::exchange(taken_, requested_);
  }
  // Wakes the writers of all taken requests. Call once their entries are durable and applied.
  void complete() {
    {
      const std::lock_guard lock(mutex_);
      completed_ = taken_;
    }
    completed_signal_.notify_all();
  }

 private:
  void write() {
    std::unique_lock lock(mutex_);
    while (!stopped_) {
      const uint64_t sequence = ++requested_;
      requested_signal_.notify_one();
      completed_signal_.wait(lock, [&] { return stopped_ || completed_ >= sequence; });
    }
  }

  std::mutex mutex_;  // Guards all members except `threads_`.
  std::condition_variable requested_signal_, completed_signal_;
  uint64_t requested_ = 0, taken_ = 0, completed_ = 0;  // completed_ <= taken_ <= requested_
  bool stopped_ = false;
  std::vector<std::thread> threads_;
};

}  // namespace

absl::StatusOr<SyncRates> measure_one_writer(const LogBenchOptions& options) {
  BOOKSTORE_ASSIGN_OR_RETURN(ScratchDisk scratch, ScratchDisk::make(options.folder));
  BOOKSTORE_ASSIGN_OR_RETURN(auto member, SingleNode::start(scratch.disk()));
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
    for (int i = 0; i < kSyncsPerTurn; ++i) BOOKSTORE_RETURN_IF_ERROR(raw.append());
    const auto middle = Clock::now();
    for (int i = 0; i < kSyncsPerTurn; ++i) BOOKSTORE_RETURN_IF_ERROR(append());
    raw_s += std::chrono::duration<double>(middle - start).count();
    log_s += seconds_since(middle);
  }
  const double count = static_cast<double>(turns * kSyncsPerTurn);
  return SyncRates{count / raw_s, count / log_s};
}

absl::StatusOr<GroupCommit> measure_group_commit(const LogBenchOptions& options, int writers) {
  BOOKSTORE_ASSIGN_OR_RETURN(ScratchDisk scratch, ScratchDisk::make(options.folder));
  BOOKSTORE_ASSIGN_OR_RETURN(auto member, SingleNode::start(scratch.disk()));
  const std::string payload(kPayloadBytes, 'x');
  const order_executor::Wal::Counters before = member->log();
  Writers writer_pool(writers);
  const auto start = Clock::now();
  while (seconds_since(start) < options.seconds) {
    for (uint64_t waiting = writer_pool.take(); waiting > 0; --waiting) {
      BOOKSTORE_RETURN_IF_ERROR(member->propose(payload));
    }
    BOOKSTORE_RETURN_IF_ERROR(member->flush());
    writer_pool.complete();
  }
  const double elapsed_s = seconds_since(start);
  const auto& after = member->log();
  return GroupCommit{static_cast<double>(after.entries - before.entries) / elapsed_s,
                     static_cast<double>(after.batches - before.batches) / elapsed_s};
}

namespace {

// Writes a follower's log of at least `bytes` bytes and returns its actual size.
absl::StatusOr<uint64_t> write_log(order_executor::Disk& disk, uint64_t bytes) {
  raft::ConfState config;
  config.voters = {1, 2, 3};
  BOOKSTORE_RETURN_IF_ERROR(RaftStorage::bootstrap(disk, config, "state"));
  std::vector<std::string> warnings;
  BOOKSTORE_ASSIGN_OR_RETURN(auto log, RaftStorage::open(disk, {}, warnings));
  std::string payload(kPayloadBytes, 'x');
  raft::Index index = log->storage().last_index();
  while (log->wal().counters().bytes < bytes) {
    RaftStorage::Write write;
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
  std::vector<std::string> warnings;
  BOOKSTORE_ASSIGN_OR_RETURN(auto log, RaftStorage::open(disk, {}, warnings));
  const double elapsed_s = seconds_since(start);
  BOOKSTORE_CHECK(warnings.empty(), warnings.front());
  *entries = log->storage().last_index() + 1 - log->storage().first_index();
  return elapsed_s;
}

}  // namespace

absl::StatusOr<Recovery> measure_recovery(const LogBenchOptions& options) {
  BOOKSTORE_ASSIGN_OR_RETURN(ScratchDisk scratch, ScratchDisk::make(options.folder));
  UnsyncedDisk unsynced(scratch.disk());
  Recovery recovery;
  BOOKSTORE_ASSIGN_OR_RETURN(recovery.bytes, write_log(unsynced, options.recovered_bytes));
  BOOKSTORE_RETURN_IF_ERROR(scratch.drop_page_cache());
  BOOKSTORE_ASSIGN_OR_RETURN(recovery.cold_s, open_log(scratch.disk(), &recovery.entries));
  const double before_s = thread_cpu_s();
  BOOKSTORE_ASSIGN_OR_RETURN(recovery.warm_s, open_log(scratch.disk(), &recovery.entries));
  recovery.cpu_s = thread_cpu_s() - before_s;
  return recovery;
}

}  // namespace bookstore::bench
