#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include "base/random.h"
#include "order_executor/storage/disk.h"

namespace bookstore::order_executor {

// An in-memory Disk with fault injection, for crash-recovery tests of the executor's storage. Each
// file has a cached image, which reads return, and a durable image. power_loss() drops a random
// part of the unsynced changes: writes in independent units of 64 bytes, and directory changes from
// some point on, like a journalling file system. A test can also crash the process at any operation
// or fail any file sync.
// Thread-safe. Inject faults from one thread only.
class SimulatedDisk final : public Disk {
 public:
  explicit SimulatedDisk(uint64_t seed) : random_(seed) {}

  absl::StatusOr<std::vector<std::string>> list() override;
  absl::StatusOr<std::unique_ptr<DiskFile>> create(const std::string& name) override;
  absl::StatusOr<std::unique_ptr<DiskFile>> open(const std::string& name) override;
  absl::Status rename(const std::string& from, const std::string& to) override;
  absl::Status remove(const std::string& name) override;
  absl::Status sync_directory() override;
  Space space() const override;

  // Simulates a process crash after `operations` more operations (file changes, directory changes
  // and syncs; reads do not count). The next one fails but may take partial effect, and all later
  // ones fail until power_loss().
  void crash_after(uint64_t operations) {
    const std::lock_guard lock(mutex_);
    crash_at_ = operations_ + operations;
  }
  bool crashed() const {
    const std::lock_guard lock(mutex_);
    return crashed_;
  }
  // Fails the next file sync with Internal. As on Linux, its pages are then marked clean although
  // they may not be durable.
  void fail_next_sync() {
    const std::lock_guard lock(mutex_);
    fail_sync_ = true;
  }
  // Simulates a full disk on which files cannot be created or extended. Preallocated space stays
  // writable.
  void set_no_space(bool no_space) {
    const std::lock_guard lock(mutex_);
    no_space_ = no_space;
  }
  // Silent faults of the next write; both the write and the sync report success. A lost write stays
  // readable only until power_loss(). A misdirected write is persisted at another offset of the
  // same file.
  enum class WriteFault : uint8_t { kLost, kMisdirected };
  void inject_write_fault(WriteFault fault) {
    const std::lock_guard lock(mutex_);
    write_fault_ = fault;
  }
  // Returns true if any write has been affected by inject_write_fault().
  bool write_fault_injected() const {
    const std::lock_guard lock(mutex_);
    return write_fault_injected_;
  }
  // Fails every write with ResourceExhausted, even to preallocated space.
  void set_full(bool full) {
    const std::lock_guard lock(mutex_);
    full_ = full;
  }

  // Drops a random part of the unsynced changes and ends a crash. Files opened earlier must not be
  // used afterwards.
  void power_loss();

  uint64_t operations() const {
    const std::lock_guard lock(mutex_);
    return operations_;
  }
  // Flips one bit of the byte at `offset` in both images. The file must have no unsynced changes.
  void flip_bit(const std::string& name, uint64_t offset);
  // Returns the cached image of the file, which must exist.
  std::string contents(const std::string& name) const;

  // Returns a disk on which the cached images of all files are durable, like a file system
  // snapshot.
  std::unique_ptr<SimulatedDisk> copy(uint64_t seed) const;

 private:
  friend class SimulatedFile;
  struct Change {
    enum class Kind { kWrite, kTruncate, kExtend } kind;
    uint64_t offset = 0;  // For kTruncate and kExtend, the new size.
    std::string bytes;
    std::optional<WriteFault> fault = std::nullopt;
  };
  struct Inode {
    std::string durable;
    std::string cache;
    std::vector<Change> unsynced;
  };
  using Names = std::map<std::string, std::shared_ptr<Inode>>;

  // Counts an operation and sets crashed_ if it is the one to crash. Returns an error if the
  // process had already crashed.
  absl::Status begin_operation();
  absl::Status check_space(const Inode& inode, uint64_t size) const;
  absl::Status change(Inode& inode, Change change);
  absl::Status sync(Inode& inode);
  absl::Status change_names(Names names);
  static void apply(const Change& change, std::string& contents);
  void persist(const Change& change, std::string& durable);
  void apply_some(const Inode& inode, std::string& durable);

  mutable std::mutex mutex_;  // Guards all members below.
  base::SeededRandom random_;
  Names cached_names_;
  // The directory's states since its last sync, starting with the durable one. Never empty.
  std::vector<Names> name_history_ = {Names{}};
  uint64_t operations_ = 0;
  std::optional<uint64_t> crash_at_;
  bool crashed_ = false;
  bool fail_sync_ = false;
  bool full_ = false;
  bool no_space_ = false;
  std::optional<WriteFault> write_fault_;
  bool write_fault_injected_ = false;
};

}  // namespace bookstore::order_executor
