#include "tests/fakes/order_executor/simulated_disk.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "base/check.h"
#include "base/status.h"
#include "order_executor/storage/wal_format.h"

namespace bookstore::order_executor {
class SimulatedFile final : public DiskFile {
 public:
  SimulatedFile(SimulatedDisk& disk, std::shared_ptr<SimulatedDisk::Inode> inode)
      : disk_(disk), inode_(std::move(inode)) {}

  absl::Status write(uint64_t offset, std::string_view bytes) override {
    const std::lock_guard lock(disk_.mutex_);
    BOOKSTORE_RETURN_IF_ERROR(disk_.check_space(*inode_, offset + bytes.size()));
    return disk_.change(*inode_, {SimulatedDisk::Change::Kind::kWrite, offset, std::string(bytes)});
  }
  absl::Status sync() override {
    const std::lock_guard lock(disk_.mutex_);
    return disk_.sync(*inode_);
  }
  absl::StatusOr<std::string> read(uint64_t offset, uint64_t size) override {
    const std::lock_guard lock(disk_.mutex_);
    if (disk_.crashed_) return absl::UnavailableError("the simulated process has crashed");
    if (offset >= inode_->cache.size()) return std::string();
    return inode_->cache.substr(offset, size);
  }
  absl::StatusOr<uint64_t> size() override {
    const std::lock_guard lock(disk_.mutex_);
    return inode_->cache.size();
  }
  absl::Status truncate(uint64_t size) override {
    const std::lock_guard lock(disk_.mutex_);
    return disk_.change(*inode_, {SimulatedDisk::Change::Kind::kTruncate, size, ""});
  }
  absl::Status preallocate(uint64_t size) override {
    const std::lock_guard lock(disk_.mutex_);
    BOOKSTORE_RETURN_IF_ERROR(disk_.check_space(*inode_, size));
    return disk_.change(*inode_, {SimulatedDisk::Change::Kind::kExtend, size, ""});
  }

 private:
  SimulatedDisk& disk_;
  const std::shared_ptr<SimulatedDisk::Inode> inode_;
};

absl::StatusOr<std::vector<std::string>> SimulatedDisk::list() {
  const std::lock_guard lock(mutex_);
  std::vector<std::string> names;
  for (const auto& [name, inode] : cached_names_) names.push_back(name);
  return names;
}

absl::StatusOr<std::unique_ptr<DiskFile>> SimulatedDisk::create(const std::string& name) {
  const std::lock_guard lock(mutex_);
  if (no_space_) return absl::ResourceExhaustedError("no space left on the simulated disk");
  Names names = cached_names_;
  auto inode = std::make_shared<Inode>();
  names[name] = inode;
  BOOKSTORE_RETURN_IF_ERROR(change_names(std::move(names)));
  return std::unique_ptr<DiskFile>(new SimulatedFile(*this, std::move(inode)));
}

absl::StatusOr<std::unique_ptr<DiskFile>> SimulatedDisk::open(const std::string& name) {
  const std::lock_guard lock(mutex_);
  if (crashed_) return absl::UnavailableError("the simulated process has crashed");
  const auto found = cached_names_.find(name);
  if (found == cached_names_.end()) return absl::NotFoundError(name);
  return std::unique_ptr<DiskFile>(new SimulatedFile(*this, found->second));
}

absl::Status SimulatedDisk::rename(const std::string& from, const std::string& to) {
  const std::lock_guard lock(mutex_);
  Names names = cached_names_;
  auto moved = names.extract(from);
  if (moved.empty()) return absl::NotFoundError(from);
  names[to] = moved.mapped();
  return change_names(std::move(names));
}

absl::Status SimulatedDisk::remove(const std::string& name) {
  const std::lock_guard lock(mutex_);
  Names names = cached_names_;
  if (names.erase(name) == 0) return absl::NotFoundError(name);
  return change_names(std::move(names));
}

absl::Status SimulatedDisk::sync_directory() {
  const std::lock_guard lock(mutex_);
  BOOKSTORE_RETURN_IF_ERROR(begin_operation());
  if (crashed_)
    return absl::UnavailableError("the simulated process crashed during a directory sync");
  name_history_ = {cached_names_};
  return absl::OkStatus();
}

void SimulatedDisk::power_loss() {
  const std::lock_guard lock(mutex_);
  cached_names_ = name_history_[random_.below(name_history_.size())];
  name_history_ = {cached_names_};
  for (auto& [name, inode] : cached_names_) {
    apply_some(*inode, inode->durable);
    inode->cache = inode->durable;
    inode->unsynced.clear();
  }
  crash_at_.reset();
  crashed_ = false;
  fail_sync_ = false;
}

void SimulatedDisk::flip_bit(const std::string& name, uint64_t offset) {
  const std::lock_guard lock(mutex_);
  Inode& inode = *cached_names_.at(name);
  BOOKSTORE_CHECK(inode.unsynced.empty() && offset < inode.durable.size(), name, " at ", offset);
  inode.durable[offset] = static_cast<char>(inode.durable[offset] ^ 0x40);
  inode.cache = inode.durable;
}

std::string SimulatedDisk::contents(const std::string& name) const {
  const std::lock_guard lock(mutex_);
  return cached_names_.at(name)->cache;
}

std::unique_ptr<SimulatedDisk> SimulatedDisk::copy(uint64_t seed) const {
  const std::lock_guard lock(mutex_);
  auto image = std::make_unique<SimulatedDisk>(seed);
  for (const auto& [name, inode] : cached_names_) {
    image->cached_names_[name] = std::make_shared<Inode>(Inode{inode->cache, inode->cache, {}});
  }
  image->name_history_ = {image->cached_names_};
  return image;
}

absl::Status SimulatedDisk::begin_operation() {
  if (crashed_) return absl::UnavailableError("the simulated process has crashed");
  crashed_ = crash_at_ && operations_ == *crash_at_;
  ++operations_;
  return absl::OkStatus();
}

absl::Status SimulatedDisk::change(Inode& inode, Change change) {
  BOOKSTORE_RETURN_IF_ERROR(begin_operation());
  apply(change, inode.cache);
  if (change.kind == Change::Kind::kWrite && write_fault_) {
    change.fault = std::exchange(write_fault_, std::nullopt);
    write_fault_injected_ = true;
  }
  inode.unsynced.push_back(std::move(change));
  if (crashed_) return absl::UnavailableError("the simulated process crashed during a write");
  return absl::OkStatus();
}

absl::Status SimulatedDisk::sync(Inode& inode) {
  BOOKSTORE_RETURN_IF_ERROR(begin_operation());
  if (crashed_) return absl::UnavailableError("the simulated process crashed during a sync");
  if (fail_sync_) {
    fail_sync_ = false;
    apply_some(inode, inode.durable);
    inode.unsynced.clear();
    return absl::InternalError("input/output error of the simulated disk");
  }
  for (const Change& change : inode.unsynced) persist(change, inode.durable);
  inode.unsynced.clear();
  return absl::OkStatus();
}

Disk::Space SimulatedDisk::space() const {
  const std::lock_guard lock(mutex_);
  return {full_ || no_space_ ? 0 : UINT64_MAX, "the simulated disk"};
}

absl::Status SimulatedDisk::check_space(const Inode& inode, uint64_t size) const {
  if (full_ || (no_space_ && size > inode.cache.size())) {
    return absl::ResourceExhaustedError("no space left on the simulated disk");
  }
  return absl::OkStatus();
}

void SimulatedDisk::persist(const Change& change, std::string& durable) {
  if (!change.fault) return apply(change, durable);
  if (*change.fault == WriteFault::kLost || durable.size() <= change.bytes.size()) return;
  // Redirect the write to a random earlier offset, or to offset 0.
  const uint64_t elsewhere = random_.below(std::max<uint64_t>(change.offset, 1));
  apply({change.kind, elsewhere, change.bytes}, durable);
}

absl::Status SimulatedDisk::change_names(Names names) {
  BOOKSTORE_RETURN_IF_ERROR(begin_operation());
  cached_names_ = names;
  name_history_.push_back(std::move(names));
  if (crashed_)
    return absl::UnavailableError("the simulated process crashed during a directory change");
  return absl::OkStatus();
}

void SimulatedDisk::apply(const Change& change, std::string& contents) {
  switch (change.kind) {
    case Change::Kind::kWrite:
      contents.resize(std::max<size_t>(contents.size(), change.offset + change.bytes.size()));
      contents.replace(change.offset, change.bytes.size(), change.bytes);
      return;
    case Change::Kind::kTruncate:
      contents.resize(change.offset);
      return;
    case Change::Kind::kExtend:
      contents.resize(std::max<size_t>(contents.size(), change.offset));
      return;
  }
}

// Persists a random part of the unsynced changes. Chooses among four loss patterns, because
// independent loss per unit would almost never produce the extreme cases.
void SimulatedDisk::apply_some(const Inode& inode, std::string& durable) {
  enum : uint64_t { kNothing, kEverything, kPrefix, kAnySectors };
  const uint64_t loss = random_.below(4);
  for (const Change& change : inode.unsynced) {
    if (loss == kNothing) return;
    if (change.fault) continue;
    if (loss == kEverything || change.kind != Change::Kind::kWrite) {
      // Size changes are atomic.
      if (loss == kEverything || random_.below(2) == 0) apply(change, durable);
      continue;
    }
    const bool in_order = loss == kPrefix;
    for (size_t at = 0; at < change.bytes.size();) {
      // Bytes up to the end of the current tear unit.
      const size_t size = kTearUnit - (change.offset + at) % kTearUnit;
      if (random_.below(in_order ? 8 : 2) != 0 || (!in_order && random_.below(2) == 0)) {
        apply({change.kind, change.offset + at, change.bytes.substr(at, size)}, durable);
      } else if (in_order) {
        return;
      }
      at += size;
    }
  }
}

}  // namespace bookstore::order_executor
