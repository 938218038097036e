#pragma once

#include <cstdint>
#include <memory>
#include <optional>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "order_executor/storage/disk.h"

namespace bookstore::order_executor {

// What a member has promised the others, kept a second time beside its log: its term, its vote in
// that term, and which entries of its log it may have lost. Were the term only in the log, damage
// to one record there could make a member forget it, take entries of a leader that was deposed, and
// so help to commit what a newer leader does not have (docs/adr/0025).
//
// Two files of one record each, written in turn and synced, so that one of them is always whole:
//   magic[8], version u32, sequence u64, term u64, vote u64, flags u64 (1: lost, 2: alone),
//   lost after u64, sum u64
// Their space is there from the start: a full disk keeps nobody from voting or stepping down. One
// thread.
class Promises {
 public:
  struct Kept {
    uint64_t term = 0;
    uint64_t vote = 0;
    // What was acknowledged after this entry may be lost.
    std::optional<uint64_t> lost_after;
    // It was always the only member of its group: nobody else knows what it may lose.
    bool alone = false;
    friend bool operator==(const Kept&, const Kept&) = default;
  };

  // A member has used this directory.
  static absl::StatusOr<bool> made(Disk& disk);
  // Makes the files where there are none. DataLoss when neither can be read.
  static absl::StatusOr<std::unique_ptr<Promises>> open(Disk& disk);

  const Kept& kept() const { return kept_; }
  // One of the two could not be read at the start: it may have been the newer one.
  bool may_be_outdated() const { return may_be_outdated_; }
  // Durable when it returns OK. After an error the process has to start again.
  absl::Status keep(const Kept& kept);

 private:
  explicit Promises(Disk& disk) : disk_(disk) {}
  absl::Status make(int slot);

  Disk& disk_;
  std::unique_ptr<DiskFile> files_[2];
  uint64_t sequence_ = 0;  // of the newest record; it lies in files_[sequence_ % 2]
  Kept kept_;
  bool may_be_outdated_ = false;
};

}  // namespace bookstore::order_executor
